//! Describes single runs, groups of them and broken rules in full.

use std::collections::BTreeSet;

use colored::Colorize as _;

use super::ReplayCommand;
use super::description::{Description, Detail, Frequency, circumstances};
use super::finding::rule_line;
use super::likely::likely;
use super::units::count;
use crate::lab::Mistake;
use crate::runner::{BrokenRule, Explanation, Group, Location, RunResult, Summary};

/// Maximum number of tests that are named if several failed for the same cause.
const NAMED: usize = 3;

/// Describes a failed run: rule or check, time, servers, evidence, and the command that repeats the run. Returns
/// several lines, or an empty text if the run passed.
pub fn failure_block(result: &RunResult, replay: &ReplayCommand) -> String {
    block(result, replay, &[], &[])
}

/// Like [`failure_block`], but also explains the failure and names likely mistakes.
pub fn explained_block(result: &RunResult, explanation: Option<&Explanation>, replay: &ReplayCommand) -> String {
    located_block(result, explanation, &[], replay)
}

/// Like [`explained_block`], but begins with the source lines of the failure.
pub fn located_block(
    result: &RunResult,
    explanation: Option<&Explanation>,
    locations: &[Location],
    replay: &ReplayCommand,
) -> String {
    let Some(run) = of_run(result, locations) else { return String::new() };
    Description { explanation, mistakes: likely(run.finding, &result.test), ..run }.text(Detail::Full, replay)
}

/// Describes the failures of one cause: how many there are, and all details of the shortest one.
pub fn group_block(
    group: &Group,
    summary: &Summary,
    explanation: Option<&Explanation>,
    replay: &ReplayCommand,
) -> String {
    let Some(run) = of_run(&group.shortest, summary.locations_of(&group.shortest)) else { return String::new() };
    let frequency = Some(frequency(group.count, &group.tests, summary));
    let mistakes = likely(run.finding, &group.shortest.test);
    Description { frequency, explanation, mistakes, ..run }.text(Detail::Full, replay)
}

/// Describes a failed run in one line.
pub fn failure_line(result: &RunResult) -> String {
    of_run(result, &[]).map_or_else(String::new, |run| format!("{}: {}", run.head(), rule_line(run.finding)))
}

/// Describes the failures of one cause in one line: rule, frequency, circumstances, and an example.
pub fn group_line(group: &Group, summary: &Summary) -> String {
    let Group { cause, shortest, .. } = group;
    let Frequency { runs, played, tests } = frequency(group.count, &group.tests, summary);
    let seen =
        format!("seen in {runs} of {} of {tests}{}", count(played, "run"), circumstances(cause.circumstances.as_ref()));
    format!("{}: {seen}; {} iteration {}", cause.rule.bold(), shortest.test.path(), shortest.iteration)
}

/// Describes a rule that was broken but made no run fail: how often that happened, and all details of the first run.
pub fn warning_block(broken: &BrokenRule, summary: &Summary, replay: &ReplayCommand) -> String {
    let BrokenRule { runs, tests, first, finding, .. } = broken;
    let rule = Description::of(first, finding, summary.locations_for(first, finding));
    let frequency = Some(frequency(*runs, tests, summary));
    Description { frequency, mistakes: likely(finding, &first.test), ..rule }.text(Detail::Full, replay)
}

/// Describes a failed run, and names these mistakes as likely causes.
pub(super) fn block(
    result: &RunResult,
    replay: &ReplayCommand,
    locations: &[Location],
    mistakes: &[&Mistake],
) -> String {
    let Some(run) = of_run(result, locations) else { return String::new() };
    Description { mistakes: mistakes.to_vec(), ..run }.text(Detail::Full, replay)
}

/// Returns the description of a run's outcome with its other findings, or none if it passed.
fn of_run<'a>(result: &'a RunResult, locations: &'a [Location]) -> Option<Description<'a>> {
    let own = Description::of(result, result.run.outcome.finding()?, locations);
    Some(Description { others: result.run.also.iter().collect(), ..own })
}

/// Returns the frequency of a finding that so many runs of these tests have.
pub(super) fn frequency(runs: u64, tests: &BTreeSet<usize>, summary: &Summary) -> Frequency {
    let names = tests.iter().map(|place| summary.tests[*place].test.path());
    Frequency { runs, played: summary.played_of(tests), tests: some_of(names.collect(), NAMED) }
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
