//! The mistakes that a student may know about, in the order in which to fix them, and what each one costs.

use std::path::PathBuf;

use super::{mark, names};
use crate::analysis::diagnosis::Location;
use crate::grade::{BugCost, Grade, diagram_of};
use crate::report::ReplayCommand;
use crate::report::description::{DetailLevel, FindingDescription};
use crate::report::headline::headline;
use crate::report::plain::{clipped, line, plain};
use crate::report::problems::describe;
use crate::tester::lab::SeedSource;

/// Maximum number of mistakes.
const SHOWN: usize = 8;

/// Maximum number of characters in a line of a description.
const LINE_MAX: usize = 600;

/// One mistake.
pub(super) struct BugAdvice {
    pub(super) title: String,
    /// The sentence with which the report in the terminal begins.
    pub(super) headline: String,
    /// What its rule demands. Empty if it is not about a rule.
    pub(super) demand: &'static str,
    pub(super) cost: BugCost,
    /// The line that has done wrong, if it is known.
    pub(super) location: Option<Location>,
    /// The description that `raftlab test` prints, as plain text.
    pub(super) block: String,
    /// Where its diagram is if it has one, below the folder of the submission. None for a secret run.
    pub(super) diagram: Option<PathBuf>,
}

impl BugCost {
    pub(super) fn text(&self) -> String {
        match self {
            BugCost::FailsRuns => "This fails runs".to_owned(),
            BugCost::Deduction(percent) => format!("This has a deduction of {percent}"),
            BugCost::RelatedDeduction(offence, percent) => {
                format!("This was seen with {offence}, which has a deduction of {percent}")
            }
            BugCost::Nothing => "This costs no points".to_owned(),
        }
    }

    /// Returns the name of its style.
    pub(super) fn kind(&self) -> &'static str {
        match self {
            BugCost::FailsRuns => "failed",
            BugCost::Deduction(_) | BugCost::RelatedDeduction(..) => "deduction",
            BugCost::Nothing => "free",
        }
    }
}

/// Returns the first mistakes in the visible tests.
pub(super) fn advice(grade: &Grade, replay: &ReplayCommand) -> Vec<BugAdvice> {
    let summary = grade.summary.problems_of(|test| mark::is_shown(&grade.marks[test]));
    let problems = summary.problems();
    let mut all = Vec::new();
    for (place, cost) in grade.bug_costs(&problems).into_iter().take(SHOWN) {
        let problem = &problems[place];
        let lead = problem.lead();
        let is_secret = grade.marks[summary.index_of(&lead.result)].grading.seeds == SeedSource::Secret;
        let description = FindingDescription { priority: None, is_secret, ..describe(&problems, place, &summary) };
        let text = plain(&description.text(DetailLevel::Full, replay));
        all.push(BugAdvice {
            title: names::title_of_problem(problem),
            headline: line(&clipped(
                &headline(&lead.finding, problem.diagnosis(), &lead.result.wording.terms),
                LINE_MAX,
            )),
            demand: names::demand(&lead.finding.rule),
            cost,
            location: problem.locations().first().cloned(),
            block: text.lines().map(shortened).collect(),
            diagram: (!is_secret).then(|| diagram_of(lead)),
        });
    }
    all
}

/// Shortens each line by itself, so that long evidence never displaces the command below it.
fn shortened(line: &str) -> String {
    clipped(line, LINE_MAX).trim_end().to_owned() + "\n"
}
