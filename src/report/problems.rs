//! Describes the problems of a campaign, which have more to say than a single finding.

use std::collections::BTreeSet;

use colored::Colorize as _;

use super::ReplayCommand;
use super::description::{DetailLevel, FindingDescription};
use super::failure::{frequency, some_of};
use super::headline::{headline, name_of_symptom, short_name};
use super::list::{ProblemList, ReplayHint};
use super::snippet::{other_location, snippet};
use super::summary::parts::name_of;
use super::units::count;
use super::wrap::report_width;
use crate::analysis::diagnosis::{Location, Problem, ProblemHarm, ProblemId, possible_bugs};
use crate::analysis::explain::Explanation;
use crate::analysis::verdict::{CampaignStatus, Verdict};
use crate::lang::source::Listing;
use crate::runner::{CampaignResults, FindingGroup};
use crate::tester::rules::properties;

/// Maximum number of problems that `replay` describes, and whose runs `--verbose` explains.
pub(crate) const EXPLAINED: usize = 5;

/// Maximum number of items in a line.
const NAMED: usize = 4;

/// Where problems are shown.
pub(crate) struct ProblemPage {
    pub(crate) width: usize,
    listing: Listing,
    shows_trace_paths: bool,
}

/// The report of a problem that a command shows while it goes on.
pub(crate) struct EarlyProblem {
    pub(crate) text: String,
    /// The file and the line at which the report begins.
    pub(super) place: Option<String>,
    rule: String,
}

impl ProblemPage {
    /// Returns the page for stderr.
    pub(crate) fn new(listing: &Listing) -> ProblemPage {
        ProblemPage { width: report_width(), listing: listing.clone(), shows_trace_paths: false }
    }

    pub(crate) fn with_width(self, width: usize) -> ProblemPage {
        ProblemPage { width, ..self }
    }

    pub(crate) fn with_trace_paths(self) -> ProblemPage {
        ProblemPage { shows_trace_paths: true, ..self }
    }

    fn describe<'a>(&self, verdict: &Verdict<'a>, place: usize) -> FindingDescription<'a> {
        let mut description = describe(&verdict.problems, place, verdict.summary);
        description.width = self.width;
        description.shows_trace_path = self.shows_trace_paths;
        description.is_allowed =
            description.is_error && verdict.allows_errors && verdict.status == CampaignStatus::Passed;
        description.locations = self.seen_from_here(&description.locations);
        description
    }

    /// Gives lines the paths that the reader can open.
    pub(super) fn seen_from_here(&self, locations: &[Location]) -> Vec<Location> {
        let mut locations = locations.to_vec();
        for location in &mut locations {
            location.file = self.listing.path_from_here(&location.file).display().to_string();
        }
        locations
    }

    /// Returns the short report of the problem at `place`.
    pub(crate) fn problem(&self, verdict: &Verdict<'_>, place: usize, replay: &ReplayCommand) -> String {
        let mut description = self.describe(verdict, place);
        // The evidence has the times that matter.
        description.locations.iter_mut().for_each(|location| location.at = None);
        description.text(DetailLevel::Short, replay)
    }

    /// Describes all problems in full. The first ones can have `explanations` of their runs.
    pub(super) fn all_problems(
        &self,
        verdict: &Verdict<'_>,
        explanations: &[Option<Explanation>],
        replay: &ReplayCommand,
    ) -> String {
        let mut blocks = Vec::new();
        for (place, problem) in verdict.problems.iter().enumerate() {
            let mut description = self.describe(verdict, place);
            description.explanation = explanations.get(place).and_then(Option::as_ref);
            description.mistakes = possible_bugs(description.result, description.finding, description.diagnosis);
            // A missing lock is often missing in more places.
            let races = problem.symptoms.iter().skip(1).filter(|(symptom, _)| symptom.variable().is_some());
            description.others = races.map(|(race, _)| &race.finding).collect();
            blocks.push(description.text(DetailLevel::Full, replay));
        }
        blocks.join("\n")
    }

    /// Describes the problems of a single run. The one that is its outcome gets all details.
    pub(crate) fn run(
        &self,
        verdict: &Verdict<'_>,
        explanation: Option<&Explanation>,
        replay: &ReplayCommand,
    ) -> String {
        let mut blocks = Vec::new();
        for (place, problem) in verdict.problems.iter().enumerate().take(EXPLAINED) {
            let mut description = self.describe(verdict, place);
            let outcome = description.result.run.outcome.finding();
            if !problem.all_groups().any(|symptom| outcome == Some(&symptom.finding)) {
                blocks.push(self.problem(verdict, place, replay));
                continue;
            }
            description.others = problem.all_groups().skip(1).map(|symptom| &symptom.finding).collect();
            description.explanation = explanation;
            description.mistakes = possible_bugs(description.result, description.finding, description.diagnosis);
            blocks.push(description.text(DetailLevel::Run, replay));
        }
        let list = ProblemList { page: self, verdict, repeat: ReplayHint::BySeed };
        blocks.join("\n") + &list.titled(&Vec::from_iter(EXPLAINED..verdict.problems.len()))
    }

    pub(crate) fn early_problem(&self, verdict: &Verdict<'_>, replay: &ReplayCommand) -> Option<EarlyProblem> {
        let first = verdict.problems.first()?;
        let (text, place) = (self.problem(verdict, 0, replay), self.place_of(first));
        Some(EarlyProblem { text, place, rule: first.lead().finding.rule.clone() })
    }

    /// Returns whether an early report has shown the same rule at the same line.
    pub(super) fn has_shown(&self, early: &EarlyProblem, problem: &Problem<'_>) -> bool {
        self.place_of(problem) == early.place && problem.lead().finding.rule == early.rule
    }

    /// Returns the file and the line at which the report of a problem begins.
    pub(super) fn place_of(&self, problem: &Problem<'_>) -> Option<String> {
        let first = problem.locations().first()?;
        Some(format!("{}:{}", self.listing.path_from_here(&first.file).display(), first.line))
    }
}

pub(crate) fn describe<'a>(
    problems: &[Problem<'a>],
    place: usize,
    summary: &'a CampaignResults,
) -> FindingDescription<'a> {
    let problem = &problems[place];
    let (FindingGroup { result, finding, .. }, runs) = (problem.lead(), problem.runs());
    let tests: BTreeSet<usize> = runs.keys().copied().collect();
    let failed: Vec<String> =
        problem.failed_tests().iter().map(|test| summary.tests[*test].test.course_name.clone()).collect();
    let consequences = rules_of(problem.consequences.iter().copied(), problem);
    FindingDescription {
        priority: (problems.len() > 1).then(|| format!("{} of {}: {}", place + 1, problems.len(), reason(problem))),
        frequency: Some(frequency(runs.values().sum(), &tests, summary)),
        fails: (!failed.is_empty()).then(|| some_of(failed, NAMED)),
        also: also(problem),
        is_error: problem.is_error,
        effect: Some(effect(problem, summary)),
        options: problem
            .lead()
            .telling_options()
            .map(|(runs, options)| format!("all {runs} runs with this finding have {}", options.join(", "))),
        leads_to: (!consequences.is_empty()).then(|| some_of(consequences, NAMED)),
        ..FindingDescription::of(result, finding, problem.diagnosis())
    }
}

/// Says what a problem does to the tests.
fn effect(problem: &Problem<'_>, summary: &CampaignResults) -> String {
    let FindingGroup { result, finding, .. } = problem.lead();
    // One mistake can have several symptoms. Only one that a failing run had may be named beside its test.
    let failing = problem.symptoms.iter().find_map(|&(symptom, diagnosis)| {
        let own = symptom.failed_tests.get(&summary.index_of(&symptom.result));
        Some((own.or(symptom.failed_tests.first())?, name_of_symptom(symptom, diagnosis)))
    });
    let (mut effect, name, tests) = match failing {
        Some((test, name)) => {
            (format!("This fails {}", name_of(&summary.tests[*test].test)), name, problem.failed_tests().len())
        }
        None => (format!("Seen in {}", name_of(&result.test)), name_beside_headline(problem), problem.runs().len()),
    };
    if tests > 1 {
        effect += &format!(" and {}", count(tests as u64 - 1, "other test"));
    }
    if problem.is_only_of_challenges(summary) {
        effect += ", which the course calls optional";
    }
    if name != headline(finding, problem.diagnosis(), &result.wording.terms) {
        effect += &format!(": {name}");
    }
    effect += match problem.harm() {
        ProblemHarm::SeenByClient => ". A client saw this.",
        ProblemHarm::LosesData => ". This can lose data.",
        ProblemHarm::AgainstHandout => ". The lab handout forbids this.",
        _ => ".",
    };
    effect
}

/// One wrong step can break several rules. The name of another rule than its own would suggest another repair.
fn name_beside_headline(problem: &Problem<'_>) -> String {
    let rules = problem.diagnosis().step.as_ref().map(|step| step.duty.rules()).unwrap_or_default();
    match problem.symptoms.iter().find(|(symptom, _)| rules.contains(&symptom.finding.rule.as_str())) {
        Some((symptom, diagnosis)) => name_of_symptom(symptom, diagnosis),
        None => short_name(problem),
    }
}

/// Says why a mistake has its place in the order.
fn reason(problem: &Problem<'_>) -> &'static str {
    match problem.harm() {
        ProblemHarm::Unwritten => "not written yet",
        ProblemHarm::FailsCourseTest => "fails a course test",
        ProblemHarm::SeenByClient => "a client saw this",
        ProblemHarm::AgainstHandout => "the handout forbids this",
        ProblemHarm::LosesData => "can lose data",
        ProblemHarm::LeavesNoVerdict => "leaves a test without a verdict",
        ProblemHarm::FailsTest => "fails a test",
        ProblemHarm::Race => "race",
        ProblemHarm::BreaksLimit => "breaks a limit",
        ProblemHarm::ErrorInLaterPart => "a later part forbids it",
        ProblemHarm::StrictWarning => "fails with --strict",
        ProblemHarm::Warning => "warning",
    }
}

/// Names the other rules that a mistake breaks, and the other lines at which it breaks the same rule.
fn also(problem: &Problem<'_>) -> Option<String> {
    let lead = problem.lead();
    let mut items = rules_of(problem.symptoms.iter().map(|(symptom, _)| *symptom), problem);
    let mut places: Vec<String> = problem.locations().iter().take(1).map(Location::location).collect();
    for (symptom, diagnosis) in problem.symptoms.iter().filter(|(symptom, _)| symptom.finding.rule == lead.finding.rule)
    {
        // The lines of a standstill are only the last steps of one run.
        let is_exact =
            symptom.finding.place.is_some() || properties(&lead.finding.rule).is_some_and(|rule| rule.is_at_once);
        if let Some(first) = diagnosis.locations.first().filter(|first| is_exact && !places.contains(&first.location()))
        {
            places.push(first.location());
            let variable = symptom.variable().map(|variable| format!("{variable} ")).unwrap_or_default();
            items.push(format!("{variable}at {} in {}", first.location(), first.function));
        }
    }
    (!items.is_empty()).then(|| some_of(items, NAMED))
}

/// Names the rules of some symptoms of a problem with their numbers of runs, except the rule that describes the problem.
fn rules_of<'a>(symptoms: impl Iterator<Item = &'a FindingGroup>, problem: &Problem<'_>) -> Vec<String> {
    let mut rules: Vec<(&str, u64)> = Vec::new();
    for symptom in symptoms.filter(|symptom| symptom.finding.rule != problem.lead().finding.rule) {
        match rules.iter_mut().find(|(rule, _)| *rule == symptom.finding.rule) {
            Some((_, runs)) if symptom.variable().is_some() => *runs = symptom.count().max(*runs),
            Some((_, runs)) => *runs += symptom.count(),
            None => rules.push((&symptom.finding.rule, symptom.count())),
        }
    }
    rules.into_iter().map(|(rule, runs)| format!("{rule} in {}", count(runs, "run"))).collect()
}

/// Names a mistake without its line, which can move: the rule, the variable of a race, and the function.
fn name(problem: &Problem<'_>) -> String {
    let (finding, diagnosis) = (&problem.lead().finding, problem.diagnosis());
    let variable = finding.variable().map(|variable| format!(" on {variable}"));
    let first = diagnosis.locations.first().map(|first| &*first.function).filter(|function| !function.is_empty());
    let function = ProblemId::with(finding, diagnosis).functions().next().or(first);
    let function = function.map(|function| format!(" in {function}"));
    finding.rule.clone() + &variable.unwrap_or_default() + &function.unwrap_or_default()
}

/// Describes a mistake in one line.
pub(super) fn line(problem: &Problem<'_>, summary: &CampaignResults) -> String {
    let (result, runs) = (&problem.lead().result, problem.runs());
    let place = problem.locations().first().map(|first| format!(", {}", first.location())).unwrap_or_default();
    let played = count(summary.runs_of_tests(&runs.keys().copied().collect()), "run");
    let seen =
        format!("{} of {played}, such as {} --seed {}", runs.values().sum::<u64>(), result.test.path(), result.seed);
    format!("{}{place} ({}): {seen}", name(problem), reason(problem))
}

/// Describes what `go vet` has found.
pub(crate) fn vet_text(remarks: &[Location]) -> String {
    let Some((first, others)) = remarks.split_first() else { return String::new() };
    let others: String = others.iter().map(|other| other_location(other, first)).collect();
    format!(
        "{} {}\n{}{others}\n",
        "warning:".yellow().bold(),
        "`go vet` finds suspicious code".bold(),
        snippet(first, report_width())
    )
}
