//! Describes failed runs for people.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use colored::Colorize as _;

use super::ReplayCommand;
use super::explanation::explanation_text;
use super::finding::{beside, contradiction, rule_line};
use super::likely::likely;
use super::snippet::locations_text;
use super::units::{count, percent};
use crate::cluster::Circumstances;
use crate::fact::Fact;
use crate::lab::Mistake;
use crate::runner::{BrokenRule, Explanation, Group, Location, RunResult, Summary, failure_rate_upper_95};

/// Maximum number of likely mistakes that are named.
const MISTAKES: usize = 3;

/// Maximum number of tests that are named if several failed for the same cause.
const NAMED: usize = 3;

/// Describes a failed run: rule or check, time, servers, evidence, and the command that repeats the run. Returns
/// several lines, or an empty text if the run passed.
pub fn failure_block(result: &RunResult, replay: &ReplayCommand) -> String {
    block(result, replay, &[], "")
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
    block(result, replay, locations, &surroundings(result, explanation, locations))
}

/// Describes the failures of one cause: how many there are, and all details of the shortest one.
pub fn group_block(
    group: &Group,
    summary: &Summary,
    explanation: Option<&Explanation>,
    replay: &ReplayCommand,
) -> String {
    let share = format!("  {}\n", share(group, summary).dimmed());
    // The campaign lists its races separately.
    let mut shortest = group.shortest.clone();
    shortest.run.also.retain(|finding| !finding.is_race());
    let locations = summary.locations_of(&group.shortest);
    block(&shortest, replay, locations, &(share + &surroundings(&group.shortest, explanation, locations)))
}

/// Describes a failed run in one line.
pub fn failure_line(result: &RunResult) -> String {
    let Some(finding) = result.run.outcome.finding() else { return String::new() };
    format!("{}: {}", head(result), rule_line(finding))
}

/// Describes the failures of one cause in one line: rule, frequency, circumstances, and an example.
pub fn group_line(group: &Group, summary: &Summary) -> String {
    let Group { cause, shortest, .. } = group;
    let (test, iteration) = (shortest.test.path(), shortest.iteration);
    format!("{}: {}; {test} iteration {iteration}", cause.rule.bold(), share(group, summary))
}

/// Describes a failed run, and names these mistakes as likely causes.
#[cfg(feature = "grade")]
pub(super) fn block_with_mistakes(
    result: &RunResult,
    replay: &ReplayCommand,
    locations: &[Location],
    mistakes: &[&Mistake],
) -> String {
    block(result, replay, locations, &usual_mistakes(mistakes))
}

pub(super) fn block(result: &RunResult, replay: &ReplayCommand, locations: &[Location], middle: &str) -> String {
    let Some(finding) = result.run.outcome.finding() else { return String::new() };
    let also: String = result.run.also.iter().map(beside).collect();
    let mut block = format!("{}\n{}{}{also}{middle}", head(result), locations_text(locations), contradiction(finding));
    if let Some(trace) = &result.trace {
        let _ = writeln!(block, "  trace   {}", trace.display());
    }
    block + &repeat(result, replay)
}

/// Formats the first line, such as `VIOLATED 2C/persist1  iteration 7, seed 0x000000000005eed0`.
pub(super) fn head(result: &RunResult) -> String {
    // The iteration is 0 if only the run's seed is known.
    let iteration = if result.iteration > 0 { format!("iteration {}, ", result.iteration) } else { String::new() };
    format!("{}  {iteration}seed {}", title(result), result.seed)
}

/// Formats outcome and test, such as `VIOLATED 2C/persist1`.
pub(super) fn title(result: &RunResult) -> String {
    let name = match result.run.outcome.finding().and_then(|finding| finding.evidence.first()) {
        Some(Fact::WaitsWithLock { .. } | Fact::EndedWithLock { .. }) => "deadlock",
        _ => result.run.outcome.name(),
    };
    format!("{} {}", name.to_uppercase(), result.test.path()).red().bold().to_string()
}

/// Describes a rule that was broken but made no run fail: how often that happened, and all details of the first run.
pub fn warning_block(broken: &BrokenRule, summary: &Summary, replay: &ReplayCommand) -> String {
    let BrokenRule { severity, runs, tests, first, finding, .. } = broken;
    let what = format!("{} {}", severity.name().to_uppercase(), first.test.path()).yellow().bold();
    let (played, tests) = (summary.played_of(tests), names(tests, summary));
    let seen = format!("seen in {runs} of {} of {tests}{}", count(played, "run"), rate(*runs, played));
    let (iteration, seed) = (first.iteration, first.seed);
    let mistakes = usual_mistakes(&likely(finding, &first.test));
    let text = format!(
        "{what}  iteration {iteration}, seed {seed}\n{}{}  {}\n",
        locations_text(summary.locations.of(seed, finding)),
        contradiction(finding),
        seen.dimmed()
    );
    text + &mistakes + &repeat(first, replay)
}

/// Returns the line with the command that repeats a run.
pub(super) fn repeat(result: &RunResult, replay: &ReplayCommand) -> String {
    format!("  repeat  {}\n", replay.of(result))
}

fn surroundings(result: &RunResult, explanation: Option<&Explanation>, locations: &[Location]) -> String {
    let Some(finding) = result.run.outcome.finding() else { return String::new() };
    let explained =
        explanation.map_or_else(String::new, |explanation| explanation_text(explanation, finding, locations));
    explained + &usual_mistakes(&likely(finding, &result.test))
}

/// Lists the likely mistakes.
pub(super) fn usual_mistakes(mistakes: &[&Mistake]) -> String {
    let mut text = String::new();
    if !mistakes.is_empty() {
        let _ = writeln!(text, "  {}", "usually this is".cyan());
    }
    for Mistake { id, title, paper, look, .. } in mistakes.iter().take(MISTAKES) {
        let _ = writeln!(text, "    {} ({id})", title.to_string().bold());
        let _ = writeln!(text, "      look    {}", look);
        let _ = writeln!(text, "      paper   {paper}");
    }
    text
}

/// Formats the frequency and the circumstances of a cause, such as
/// `seen in 38 of 500 runs of 2C/persist1: 7.6 % (95 % confidence: at most 9.9 %); restarted follower, during faults`.
fn share(group: &Group, summary: &Summary) -> String {
    let (played, tests) = (summary.played_of(&group.tests), names(&group.tests, summary));
    let seen = format!("seen in {} of {} of {tests}", group.count, count(played, "run"));
    format!("{seen}{}{}", rate(group.count, played), circumstances(group.cause.circumstances.as_ref()))
}

/// Formats the failure rate and its upper bound. Returns an empty text if all runs failed.
fn rate(seen: u64, played: u64) -> String {
    match failure_rate_upper_95(seen, played) {
        Some(bound) if seen < played => {
            let share = seen as f64 / played as f64;
            format!(": {} (95 % confidence: at most {})", percent(share), percent(bound))
        }
        _ => String::new(),
    }
}

pub(super) fn names(tests: &BTreeSet<usize>, summary: &Summary) -> String {
    let mut names: Vec<String> = tests.iter().take(NAMED).map(|place| summary.tests[*place].test.path()).collect();
    if tests.len() > NAMED {
        names.push(format!("{} more", tests.len() - NAMED));
    }
    names.join(", ")
}

pub(super) fn circumstances(circumstances: Option<&Circumstances>) -> String {
    let Some(circumstances) = circumstances else { return String::new() };
    let mut words = circumstances.roles.clone();
    words.push(circumstances.phase.to_string());
    format!("; {}", words.join(", "))
}
