//! Adds the bases and the verdict of a gate to the history.

use std::collections::BTreeMap;

use super::choice::{BaseOfTests, ChosenBases};
use super::history;
use super::history::{BaseEntry, BaseStatus, GateHistory, RecordedRegression};
use super::request::GateRequest;
use super::sides::OldAndNewRuns;
use super::version::CurrentVersion;
use crate::analysis::verdict::CampaignStatus;
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::recorder::CommandOutcome;
use crate::project::error::CommandError;
use crate::report::console;
use crate::runner::Slice;

/// A later gate runs a test often enough to expect this many runs with its regression. It then misses that regression less
/// than once in 100 times.
const EXPECTED_SIGHTINGS: u64 = 5;

/// Keeps the chosen commits before the first run, so that they also stay the base if the gate is killed.
pub(super) fn keep_bases(
    history: &mut GateHistory,
    request: &GateRequest,
    bases: &ChosenBases,
) -> Result<(), CommandError> {
    if request.against.is_some() {
        return Ok(());
    }
    history.update(&mut |entries| {
        for choice in bases.choices.iter().filter(|choice| choice.is_remembered && choice.entry.tree.is_none()) {
            history::add(entries, with_tests(choice));
        }
    })
}

fn with_tests(choice: &BaseOfTests) -> BaseEntry {
    let mut entry = choice.entry.clone();
    for test in &choice.tests {
        entry.tests.entry(test.clone()).or_default();
    }
    entry
}

/// Records the verdict of the `outcome`. With `--accept`, it first turns a failure into a pass.
pub(super) fn verdict(
    history: &mut GateHistory,
    outcome: &mut CommandOutcome,
    request: &GateRequest,
    version: &CurrentVersion,
    bases: &ChosenBases,
    sides: Option<&OldAndNewRuns<'_>>,
) -> Result<(), CommandError> {
    let is_complete = !outcome.campaign.is_interrupted() && !outcome.finished.summary.is_incomplete();
    let has_failed =
        matches!(outcome.verdict().status, CampaignStatus::Failed | CampaignStatus::Worse | CampaignStatus::Undecided);
    if request.accepts && is_complete && (has_failed || bases.lost_lab(&outcome.campaign.plan).is_some()) {
        outcome.accept();
        return pass(history, BaseStatus::Accepted, version, bases);
    }
    if has_failed || !is_complete {
        return failure(history, &regressions(outcome, request, sides), version, bases);
    }
    let has_passed = outcome.verdict().status == CampaignStatus::Passed && !outcome.recorder.lost_something;
    if has_passed && request.needs_history() && (request.accepts || is_thorough(&outcome.campaign.plan, bases)) {
        return pass(history, BaseStatus::Passed, version, bases);
    }
    Ok(())
}

/// Returns whether a pass had enough runs to become a base.
fn is_thorough(plan: &Plan, bases: &ChosenBases) -> bool {
    for planned in &plan.selection.tests {
        let (path, needed) = (planned.test.path(), bases.runs_for_regression(&planned.test.path()));
        if planned.iterations < Some(needed) {
            console::warning(&format!(
                "the gate does not remember this pass, because it takes {needed} runs of {path} to rule out the regression that it reported earlier. Leave out --iterations and --resume"
            ));
            return false;
        }
    }
    plan.schedule.slice == Slice::WHOLE
}

fn pass(
    history: &mut GateHistory,
    standing: BaseStatus,
    version: &CurrentVersion,
    bases: &ChosenBases,
) -> Result<(), CommandError> {
    if !version.is_what_ran() {
        return Ok(());
    }
    // As a pass, an accepted version would be compared with the base before it again.
    let is_accepted =
        |choice: &BaseOfTests| choice.entry.standing == BaseStatus::Accepted && version.is_same_as(&choice.entry);
    let standing = if bases.choices.iter().any(is_accepted) { BaseStatus::Accepted } else { standing };
    let tree = Some(version.snapshot.tree.clone());
    let passed = BaseEntry { tree, tests: version.digests.clone(), ..version.entry(standing) };
    history.update(&mut |entries| {
        for choice in &bases.choices {
            let Some(base) = entries.iter_mut().find(|entry| entry.is_same_version(&choice.entry)) else { continue };
            for (_, regression) in base.regressions.iter_mut().filter(|(test, _)| choice.tests.contains(*test)) {
                regression.open_at = None;
            }
        }
        history::add(entries, passed.clone());
    })
}

/// `regressions` has the number of runs that a later gate needs, by the path of each test.
fn failure(
    history: &mut GateHistory,
    regressions: &BTreeMap<String, u64>,
    version: &CurrentVersion,
    bases: &ChosenBases,
) -> Result<(), CommandError> {
    if regressions.is_empty() {
        return Ok(());
    }
    history.update(&mut |entries| {
        // The same version can have passed with another seed, or with fewer runs.
        for entry in
            entries.iter_mut().filter(|entry| bases.earlier_passes.iter().any(|own| own.is_same_version(entry)))
        {
            entry.tests.retain(|test, _| !version.digests.contains_key(test));
        }
        for choice in bases.choices.iter().filter(|choice| choice.is_remembered) {
            let mut base = with_tests(choice);
            for (test, runs) in regressions.iter().filter(|(test, _)| choice.tests.contains(*test)) {
                let runs = bases.runs_for_regression(test).max(*runs);
                base.regressions.insert(test.clone(), RecordedRegression { open_at: Some(version.head.clone()), runs });
            }
            history::add(entries, base);
        }
    })
}

/// Returns the tests that failed the gate, or that may have, each with the number of runs that would show this again.
fn regressions(
    outcome: &CommandOutcome,
    request: &GateRequest,
    sides: Option<&OldAndNewRuns<'_>>,
) -> BTreeMap<String, u64> {
    let (plan, summary) = (&outcome.campaign.plan, &outcome.finished.summary);
    let mut all = BTreeMap::new();
    let mut add = |path: String, sightings: u64, runs: u64| {
        let mut needed = if sightings >= runs { 1 } else { (EXPECTED_SIGHTINGS * runs).div_ceil(sightings.max(1)) };
        if !request.chooses_iterations {
            // The same command must be able to pass after the fix.
            let planned = plan.selection.index_of(&path).and_then(|place| plan.selection.tests[place].iterations);
            needed = needed.min(planned.unwrap_or(needed));
        }
        let known: &mut u64 = all.entry(path).or_insert(needed);
        *known = needed.min(*known);
    };
    let Some(comparison) = sides.and_then(|sides| sides.compare().ok()) else {
        // A base may have the same failures, unless it is known that there is none.
        if !outcome.campaign.is_interrupted() {
            for test in summary.tests.iter().filter(|test| test.failed() > 0) {
                add(test.test.path(), test.failed(), test.played);
            }
        }
        return all;
    };
    for (own, row) in comparison.obstacles() {
        let [_, new] = row.judgement.counts;
        for test in &row.judgement.tests {
            // The runs of a problem's tests count together.
            add(test.path(), new.with * row.judgement.tests.len() as u64, new.runs);
        }
        if row.judgement.tests.is_empty() {
            // A worse metric shows in the usual runs.
            for test in own.map_or(&comparison.tests[..], std::slice::from_ref) {
                add(test.test.path(), 1, 1);
            }
        }
    }
    all
}
