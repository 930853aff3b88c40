//! Describes released runs, groups of them, and broken rules.

use colored::Colorize as _;

use crate::base::Seed;
use crate::compat::view::View;
use crate::compat::wording::{terms, wording};
use crate::diagnosis;
use crate::lab::{Mistake, TestInfo};
use crate::report::description::{Description, Detail, Frequency, circumstances};
use crate::report::failure::{frequency, of_run};
use crate::report::{Diagram, Recording, ReplayCommand, count, internal as own};
use crate::runner::{
    BrokenRule, Diagnosis, Explanation, FailedSteps, Finding, Group, Location, Run, RunResult, Story, Summary,
};
use crate::sources::Listing;

/// Describes a failed run: rule or check, time, servers, evidence, and the command that repeats the run. Returns
/// several lines, or an empty text if the run passed.
pub fn failure_block(result: &RunResult, replay: &ReplayCommand) -> String {
    own::failure_block(&result.own(), replay, &Diagnosis::UNKNOWN, &[])
}

/// Like [`explained_block`], but begins with the source lines of the failure.
pub fn located_block(
    result: &RunResult,
    explanation: Option<&Explanation>,
    locations: &[Location],
    replay: &ReplayCommand,
) -> String {
    let result = result.own();
    let lines = Diagnosis::at(locations);
    let Some(run) = of_run(&result, &lines) else { return String::new() };
    let mistakes = diagnosis::likely(run.finding, &result.test, &result.wording.terms, result.run.shown);
    let explanation = explanation.map(Explanation::own);
    Description { explanation: explanation.as_ref(), mistakes, ..run }.text(Detail::Full, replay)
}

/// Describes a failed run in one line.
pub fn failure_line(result: &RunResult) -> String {
    own::failure_line(&result.own())
}

/// Describes the failures of one cause: how many there are, and all details of the shortest one.
pub fn group_block(
    group: &Group,
    summary: &Summary,
    explanation: Option<&Explanation>,
    replay: &ReplayCommand,
) -> String {
    let shortest = group.shortest.own();
    let lines = Diagnosis::at(summary.locations_of(&group.shortest));
    let Some(run) = of_run(&shortest, &lines) else { return String::new() };
    let frequency = Some(frequency(group.count, &group.tests, &summary.own()));
    let mistakes = diagnosis::likely(run.finding, &shortest.test, &shortest.wording.terms, shortest.run.shown);
    let explanation = explanation.map(Explanation::own);
    Description { frequency, explanation: explanation.as_ref(), mistakes, ..run }.text(Detail::Full, replay)
}

/// Describes a rule that was broken but made no run fail: how often that happened, and all details of the first run.
pub fn warning_block(broken: &BrokenRule, summary: &Summary, replay: &ReplayCommand) -> String {
    let summary = summary.own();
    let first = broken.first.own();
    let finding = broken.finding.own();
    let lines = Diagnosis::at(summary.locations_for(&first, &finding));
    let rule = Description::of(&first, &finding, &lines);
    let frequency = Some(frequency(broken.runs, &broken.tests, &summary));
    Description { frequency, mistakes: diagnosis::likely(&finding, &first.test, &terms(), Default::default()), ..rule }
        .text(Detail::Full, replay)
}

/// Like [`failure_block`], but also explains the failure and names likely mistakes.
pub fn explained_block(result: &RunResult, explanation: Option<&Explanation>, replay: &ReplayCommand) -> String {
    located_block(result, explanation, &[], replay)
}

/// Describes the failures of one cause in one line: rule, frequency, circumstances, and an example.
pub fn group_line(group: &Group, summary: &Summary) -> String {
    let Group { cause, shortest, .. } = group;
    let Frequency { runs, played, tests } = frequency(group.count, &group.tests, &summary.own());
    let seen =
        format!("seen in {runs} of {} of {tests}{}", count(played, "run"), circumstances(cause.circumstances.as_ref()));
    format!("{}: {seen}; {} iteration {}", cause.rule.bold(), shortest.test.path(), shortest.iteration)
}

/// Describes a finding that is not the reason why the run failed.
pub fn beside(finding: &Finding) -> String {
    own::beside(&finding.own(), &terms())
}

/// Returns the mistakes that usually cause this finding in this test. The most likely one comes first. Equally likely
/// ones are in the order of `labs/mistakes.toml`.
pub fn likely(finding: &Finding, test: &TestInfo) -> Vec<&'static Mistake> {
    diagnosis::likely(&finding.own(), test, &terms(), Default::default())
}

/// Returns the most likely mistake if it is the only one that causes this finding, or if the facts of the evidence
/// indicate it clearly more than any other.
pub fn supported(finding: &Finding, test: &TestInfo) -> Option<&'static Mistake> {
    diagnosis::supported(&finding.own(), test, &terms(), Default::default())
}

/// The run from which a search began.
pub struct Origin<'a> {
    /// Its test.
    pub test: &'a TestInfo,
    /// Its seed.
    pub seed: Seed,
    /// The run itself.
    pub run: &'a Run,
}

/// Formats a shrunk scenario as a lab file with one test. Comments explain the failure, and tell its `story`.
pub fn scenario_file(found: &FailedSteps, story: &Story, origin: &Origin<'_>) -> String {
    own::scenario_file(
        &found.own(),
        story,
        &own::Origin { test: origin.test, seed: origin.seed, run: &origin.run.own(), wording: wording(origin.test) },
    )
}

/// Returns the name of the test for a finding: that of the rule, with hyphens.
pub fn scenario_name(finding: &Finding) -> String {
    own::scenario_name(&finding.own())
}

impl Diagram {
    /// Creates the diagram of a run that was just played and recorded.
    pub fn of_run(
        result: &RunResult,
        explanation: Option<&Explanation>,
        replay: &ReplayCommand,
        recording: Recording,
    ) -> Diagram {
        Diagram::with_sources(result, explanation, replay, recording, &Listing::default(), &[])
    }

    /// Like [`Diagram::of_run`], but also shows the lines of `listing` behind events, and the `locations` of the failure.
    pub fn with_sources(
        result: &RunResult,
        explanation: Option<&Explanation>,
        replay: &ReplayCommand,
        recording: Recording,
        listing: &Listing,
        locations: &[Location],
    ) -> Diagram {
        let explanation = explanation.map(Explanation::own);
        Diagram::of_recording(
            &result.own(),
            explanation.as_ref(),
            replay,
            recording,
            listing,
            &Diagnosis::at(locations),
        )
    }
}

impl ReplayCommand {
    /// Returns the command that repeats a run with the same outcome.
    pub fn of(&self, result: &RunResult) -> String {
        self.of_run(&result.own())
    }

    /// Returns the command that draws a run as a diagram.
    pub fn view_of(&self, result: &RunResult) -> String {
        self.view_of_run(&result.own())
    }
}
