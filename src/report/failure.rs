//! Describes single runs, groups of them and broken rules in full.

use std::collections::BTreeSet;

use super::ReplayCommand;
use super::description::{DetailLevel, FindingDescription, Frequency};
use super::finding::rule_line;
use crate::analysis::diagnosis::Diagnosis;
use crate::runner::{CampaignResults, RunResult};
use crate::tester::lab::KnownBug;

/// Maximum number of tests that are named if several failed for the same cause.
const NAMED: usize = 3;

/// Describes a failed run in one line.
pub(super) fn failure_line(result: &RunResult) -> String {
    of_run(result, &Diagnosis::UNKNOWN)
        .map_or_else(String::new, |run| format!("{}: {}", run.run_line(), rule_line(run.finding)))
}

/// Returns the sentence with which the report of a failed run begins.
pub(crate) fn failure_title(result: &RunResult, diagnosis: &Diagnosis) -> String {
    of_run(result, diagnosis).map_or_else(String::new, |run| run.title())
}

/// Describes a failed run in full, and names these mistakes as likely causes. Returns an empty text if the run passed.
pub(crate) fn failure_block(
    result: &RunResult,
    replay: &ReplayCommand,
    diagnosis: &Diagnosis,
    mistakes: &[&KnownBug],
) -> String {
    let Some(run) = of_run(result, diagnosis) else { return String::new() };
    FindingDescription { mistakes: mistakes.to_vec(), ..run }.text(DetailLevel::Full, replay)
}

/// Returns the description of a run's outcome with its other findings, or none if it passed.
pub(crate) fn of_run<'a>(result: &'a RunResult, diagnosis: &'a Diagnosis) -> Option<FindingDescription<'a>> {
    let own = FindingDescription::of(result, result.run.outcome.finding()?, diagnosis);
    Some(FindingDescription { others: result.run.also.iter().collect(), ..own })
}

/// Returns the frequency of a finding that so many runs of these tests have.
pub(crate) fn frequency(runs: u64, tests: &BTreeSet<usize>, summary: &CampaignResults) -> Frequency {
    let names = tests.iter().map(|place| summary.tests[*place].test.path());
    Frequency { runs, played: summary.runs_of_tests(tests), tests: some_of(names.collect(), NAMED) }
}

/// Joins the first items, and says how many more there are.
pub(super) fn some_of(mut items: Vec<String>, most: usize) -> String {
    if items.len() > most {
        let more = items.len() - most;
        items.truncate(most);
        items.push(format!("{more} more"));
    }
    items.join(", ")
}
