//! Adds the bases and the verdict of a gate to the history.

use std::collections::BTreeMap;

use super::choice::{BaseOfTests, ChosenBases};
use super::history;
use super::history::{BaseEntry, BaseStatus, GateHistory, RecordedRegression};
use super::request::GateRequest;
use super::sides::OldAndNewRuns;
use super::version::CurrentVersion;
use crate::analysis::verdict::{CampaignStatus, Verdict};
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::steps::Campaign;
use crate::project::error::CommandError;
use crate::report::Notice;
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

fn is_complete(campaign: &Campaign, verdict: &Verdict<'_>) -> bool {
    !campaign.is_interrupted() && !verdict.summary.is_incomplete()
}

fn has_failed(verdict: &Verdict<'_>) -> bool {
    matches!(verdict.status, CampaignStatus::Failed | CampaignStatus::Worse | CampaignStatus::Undecided)
}

/// Returns whether `--accept` has anything to turn into a pass.
pub(super) fn needs_acceptance(campaign: &Campaign, verdict: &Verdict<'_>, bases: &ChosenBases) -> bool {
    is_complete(campaign, verdict) && (has_failed(verdict) || bases.lost_lab(&campaign.plan).is_some())
}

#[derive(Clone, Copy)]
pub(super) struct JudgedVersion<'a> {
    pub(super) campaign: &'a Campaign,
    pub(super) verdict: &'a Verdict<'a>,
    pub(super) request: &'a GateRequest,
    pub(super) version: &'a CurrentVersion,
    pub(super) bases: &'a ChosenBases,
}

impl JudgedVersion<'_> {
    /// `lost_something` says that an error of raftlab may have kept the gate from seeing a regression.
    pub(super) fn save(
        self,
        history: &mut GateHistory,
        sides: Option<&OldAndNewRuns<'_>>,
        lost_something: bool,
    ) -> Result<(), CommandError> {
        let JudgedVersion { campaign, verdict, request, version, bases } = self;
        if verdict.is_accepted {
            return pass(history, BaseStatus::Accepted, self);
        }
        if has_failed(verdict) || !is_complete(campaign, verdict) {
            return failure(history, &regressions(self, sides), version, bases);
        }
        let has_passed = verdict.status == CampaignStatus::Passed && !lost_something;
        if has_passed && request.needs_history() && (request.accepts || is_thorough(&campaign.plan, bases)) {
            return pass(history, BaseStatus::Passed, self);
        }
        Ok(())
    }
}

/// Returns whether a pass had enough runs to become a base.
fn is_thorough(plan: &Plan, bases: &ChosenBases) -> bool {
    for planned in &plan.selection.tests {
        let (path, needed) = (planned.test.path(), bases.runs_for_regression(&planned.test.path()));
        if planned.iterations < Some(needed) {
            plan.reporter.notice(Notice::TooFewRunsForBase { test: path, needed });
            return false;
        }
    }
    plan.schedule.slice == Slice::WHOLE
}

fn pass(
    history: &mut GateHistory,
    standing: BaseStatus,
    JudgedVersion { campaign, version, bases, .. }: JudgedVersion<'_>,
) -> Result<(), CommandError> {
    if let Some(file) = version.file_edited_after_build() {
        campaign.plan.reporter.notice(Notice::EditedAfterBuild(file));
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
    JudgedVersion { campaign, verdict, request, .. }: JudgedVersion<'_>,
    sides: Option<&OldAndNewRuns<'_>>,
) -> BTreeMap<String, u64> {
    let (plan, summary) = (&campaign.plan, verdict.summary);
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
        if !campaign.is_interrupted() {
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
