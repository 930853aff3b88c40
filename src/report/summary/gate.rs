//! What the summary of a gate says about the two versions.

use std::collections::BTreeSet;

use colored::Colorize as _;

use super::change;
use super::parts::name_of;
use crate::analysis::compare;
use crate::analysis::compare::{
    CampaignComparison, ChangeCoverage, Judgement, JudgementKind, MetricComparison, TestComparison,
};
use crate::analysis::diagnosis::{Problem, ProblemId, title_of};
use crate::analysis::verdict::{CampaignStatus, Verdict};
use crate::report::list::ProblemList;
use crate::report::plain::line;
use crate::report::side_by_side;
use crate::report::units::count;
use crate::report::wrap::{terminal_width, wrap};
use crate::sim::base::OrderBy as _;
use crate::tester::lab::TestInfo;

/// Maximum number of reasons below the headline.
const REASONS: usize = 3;

/// A title, and the names of what it applies to.
pub(super) type TitledList = (String, Vec<String>);

#[derive(Clone, Copy)]
pub(crate) struct GateChanges<'a> {
    pub(crate) comparison: &'a CampaignComparison,
    pub(crate) has_same_code: bool,
    /// None unless the gate has compared with a commit.
    pub(crate) reach: Option<&'a ChangeCoverage>,
}

impl GateChanges<'_> {
    /// Returns a few words such as `worse than main`.
    pub(crate) fn verdict(&self) -> String {
        if self.hides_change() && self.comparison.verdict() == compare::ComparisonVerdict::Same {
            return format!("neither better nor worse than {}", self.old_name());
        }
        side_by_side::verdict(self.comparison).0
    }

    /// Returns whether the code differs, although all compared runs are identical. That is no sign of a correct change.
    fn hides_change(&self) -> bool {
        self.reach.is_some() && !self.has_same_code && self.comparison.identical() == self.comparison.pairs()
    }

    fn old_name(&self) -> String {
        line(&self.comparison.names[0])
    }

    /// Returns the headline and its reasons.
    pub(super) fn rows(&self, verdict: &Verdict<'_>) -> Vec<String> {
        if verdict.status == CampaignStatus::Undecided {
            return self.rows_of_undecided();
        }
        let mut reasons = self.comparison.regressions();
        let Some(&(_, first)) = reasons.first() else {
            let reach = self.reach.filter(|_| verdict.status == CampaignStatus::Passed);
            let covered = reach.and_then(|reach| change::of_pass(reach, self.hides_change()));
            return [self.headline_of_pass(verdict)].into_iter().chain(covered).collect();
        };
        // A broken test usually has new problems and worse figures, too.
        let class = |row: &MetricComparison| (row.judgement.is_failed_test(), row.problem.is_some());
        reasons.retain(|(_, row)| class(row) == class(first));
        // One bug can break several rules, and the same rule in several tests. Name it as its report does.
        reasons.order_by_key(|(_, row)| !counts_lead(row, verdict));
        let mut named = BTreeSet::new();
        let mut is_repeated = |row: &MetricComparison| {
            !row.judgement.is_failed_test() && place_of(row, verdict).is_some_and(|place| !named.insert(place))
        };
        reasons.retain(|(_, row)| !is_repeated(row));
        let old = self.old_name();
        let headline = match class(first) {
            (true, _) => format!("The gate fails for {}:", count(reasons.len() as u64, "test")),
            (false, true) => format!("The gate fails, because a problem is new or more frequent since {old}:"),
            (false, false) => format!("The gate fails, because a metric is worse than with {old}:"),
        };
        let mut rows = vec![headline.red().bold().to_string()];
        rows.extend(reasons.iter().take(REASONS).map(|(test, row)| format!("  {}", self.reason(*test, row))));
        if reasons.len() > REASONS {
            rows.push(format!("  and {} more; --verbose shows all", reasons.len() - REASONS));
        }
        let reported = verdict.problems.first().filter(|first| first.is_regression());
        rows.extend(self.reach.and_then(|reach| change::of_failure(reach, reported)));
        rows
    }

    fn rows_of_undecided(&self) -> Vec<String> {
        let headline = format!("The gate could not decide whether {} has the same problem:", self.old_name());
        let reasons = self.comparison.undecided().into_iter().take(REASONS);
        let reasons = reasons.map(|(test, row)| format!("  {}", self.reason(test, row)));
        [headline.yellow().bold().to_string()].into_iter().chain(reasons).collect()
    }

    fn headline_of_pass(&self, verdict: &Verdict<'_>) -> String {
        if verdict.is_accepted {
            return headline_without_base(verdict).expect("an accepted version has a headline");
        }
        if verdict.status == CampaignStatus::Failed && !verdict.course_errors.is_empty() {
            return "The gate fails, because the course's own command would now fail.".red().bold().to_string();
        }
        if verdict.status != CampaignStatus::Passed {
            return no_verdict();
        }
        let headline =
            match verdict.problems.iter().filter(|problem| problem.is_error).count() + verdict.course_errors.len() {
                0 => "The gate passes.".green(),
                1 => "The gate passes, but 1 error remains.".yellow(),
                errors => format!("The gate passes, but {errors} errors remain.").yellow(),
            };
        let old = self.old_name();
        if self.has_same_code {
            return format!(
                "{} Both sides are the same program: your code has not changed since {old}.",
                headline.bold()
            );
        }
        format!("{} It has found no regression since {old}.", headline.bold())
    }

    /// Returns why the gate fails, in one line.
    pub(in crate::report) fn reasons(&self) -> String {
        let reasons = self.comparison.regressions();
        side_by_side::summed_up(&Vec::from_iter(reasons.iter().map(|(test, row)| self.reason(*test, row))))
    }

    fn reason(&self, test: Option<&TestComparison>, row: &MetricComparison) -> String {
        match &row.problem {
            Some(problem) if !row.judgement.tests.is_empty() => {
                counts_line(problem, &row.judgement, test.map(|test| &*test.test), &self.old_name())
            }
            _ => side_by_side::named(test, row),
        }
    }

    fn rows_of(&self, kind: JudgementKind) -> impl Iterator<Item = &MetricComparison> {
        self.comparison.rows().map(|(_, row)| row).filter(move |row| row.judgement.kind == kind)
    }

    /// Returns what has become better, and what is worse without failing the gate.
    pub(super) fn other_changes(&self) -> Vec<TitledList> {
        let tests = |kind| Vec::from_iter(self.rows_of(kind).map(|row| name_of(&row.judgement.tests[0])));
        let repaired = tests(JudgementKind::RepairedTest);
        let mut better = Vec::new();
        for (test, row) in
            self.comparison.rows().filter(|(_, row)| row.verdict == Some(compare::ComparisonVerdict::Better))
        {
            let name = match &row.problem {
                Some(problem) => format!("fewer runs with \u{201c}{}\u{201d}", name_of_problem(problem)),
                None => side_by_side::named(test, row),
            };
            if repaired.is_empty() && !better.contains(&name) {
                better.push(name);
            }
        }
        let costs = self.comparison.rows().filter(|(_, row)| row.is_excused_cost());
        vec![
            (format!("Better: your code passes {}:", count(repaired.len() as u64, "more test")), repaired),
            ("Better:".to_owned(), better),
            ("The new part costs more:".to_owned(), costs.map(|(test, row)| side_by_side::named(test, row)).collect()),
            (
                "More failures, which can be chance:".to_owned(),
                [tests(JudgementKind::UnclearTest), tests(JudgementKind::UndecidedTest)].concat(),
            ),
        ]
    }

    /// Lists the problems from the place `first` on, in groups.
    pub(super) fn problems(&self, list: ProblemList<'_>, first: usize) -> String {
        let verdict = list.verdict;
        let [mut new, mut undecided, mut unwritten, mut reported, mut old] = [const { Vec::new() }; 5];
        for (place, problem) in verdict.problems.iter().enumerate().skip(first) {
            let is_new =
                self.has_kind(problem, JudgementKind::NewProblem) || self.has_kind(problem, JudgementKind::Accepted);
            let group = if !is_new && self.has_kind(problem, JudgementKind::UndecidedProblem) {
                &mut undecided
            } else if problem.is_regression() || is_new {
                &mut new
            } else if problem.is_unwritten() {
                &mut unwritten
            } else if self.has_kind(problem, JudgementKind::OnlyReported) {
                &mut reported
            } else {
                &mut old
            };
            group.push(list.row(place));
        }
        let remain = if old.len() == 1 { "remains" } else { "remain" };
        let lists = [
            ("Also new or more frequent:".to_owned(), new),
            ("Perhaps new, but too rare to tell:".to_owned(), undecided),
            ("Still to do:".to_owned(), unwritten),
            ("Not seen in its test before, but no regression:".to_owned(), reported),
            (format!("{} {remain}:", count(old.len() as u64, "old problem")), old),
        ];
        lists
            .iter()
            .filter(|(_, rows)| !rows.is_empty())
            .map(|(title, rows)| format!("{title}\n{}", rows.concat()))
            .collect()
    }

    /// Returns whether the gate has judged a problem like this in the test of its example.
    fn has_kind(&self, problem: &Problem<'_>, kind: JudgementKind) -> bool {
        let names = ProblemId::of(&problem.lead().finding).names();
        let mut rows = self.rows_of(kind).filter(|row| row.verdict != Some(compare::ComparisonVerdict::Same));
        rows.any(|row| {
            let has_name = row.problem.as_ref().is_some_and(|name| names.contains(name));
            has_name && row.judgement.tests.contains(&problem.lead().result.test)
        })
    }
}

pub(super) fn no_verdict() -> String {
    "The gate has no verdict.".yellow().bold().to_string()
}

/// Returns the headline of a gate whose verdict does not depend on a comparison, unless it has no verdict.
pub(super) fn headline_without_base(verdict: &Verdict<'_>) -> Option<String> {
    let headline = match verdict.status {
        _ if verdict.is_accepted => "The gate passes, because you accepted this version. It is now the base.".yellow(),
        CampaignStatus::Passed => "The gate passes. It had no base to compare with, and found no error.".green(),
        CampaignStatus::Failed => "The gate fails. It had no base to compare with, so every error counts.".red(),
        _ => return None,
    };
    Some(headline.bold().to_string())
}

/// Names a regression while further runs can still show that it is none.
pub(crate) fn suspicion_line(problem: &str, judgement: &Judgement, old_name: &str) -> String {
    let test = judgement.tests.first().filter(|_| judgement.tests.len() == 1);
    let counts = counts_line(problem, judgement, test.map(|test| &**test), &line(old_name));
    wrap(&format!("{} {counts}", "possible regression:".yellow().bold()), terminal_width(), 2)
}

/// Says how many runs of each side have a problem, in one `test` or in several.
fn counts_line(problem: &str, judgement: &Judgement, test: Option<&TestInfo>, old_name: &str) -> String {
    let [before, now] = judgement.counts;
    let runs = format!("{} of {}", now.with, count(now.runs, "run"));
    let earlier = match before.runs {
        0 => format!("{old_name} has no runs of it"),
        all => format!("{old_name}: {} of {all}", before.with),
    };
    if judgement.is_about_failures() {
        return format!("{} fails {runs} ({earlier})", name_of(&judgement.tests[0]));
    }
    let of = test.map(|test| format!(" of {}", name_of(test))).unwrap_or_default();
    format!("{}, in {runs}{of} ({earlier})", name_of_problem(problem))
}

/// Returns whether a row counts the symptom with which the report of a problem begins.
fn counts_lead(row: &MetricComparison, verdict: &Verdict<'_>) -> bool {
    let Some(name) = &row.problem else { return false };
    verdict.problems.iter().any(|problem| ProblemId::of(&problem.lead().finding).names().contains(name))
}

/// Returns the place of the problem whose symptom a row counts, unless several problems have that symptom.
fn place_of(row: &MetricComparison, verdict: &Verdict<'_>) -> Option<usize> {
    let name = row.problem.as_ref()?;
    let has_it = |place: &usize| {
        verdict.problems[*place].all_groups().any(|symptom| ProblemId::of(&symptom.finding).names().contains(name))
    };
    let mut places = (0..verdict.problems.len()).filter(has_it);
    places.next().filter(|_| places.next().is_none())
}

/// The names of checks, such as `one`, mean nothing to most readers.
fn name_of_problem(name: &str) -> String {
    title_of(name).unwrap_or_else(|| line(name))
}
