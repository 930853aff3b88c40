//! Chooses the first runs of a gate: the parts that a student has started, in the labs that have changed, and how often each
//! test runs.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::base::CanRunTest;
use super::choice::ChosenBases;
use super::request::GateRequest;
use super::round::{ExtraRuns, showing};
use crate::analysis::diagnosis::{Diagnoses, Problem};
use crate::commands::campaign::locate::diagnose;
use crate::commands::campaign::plan::Plan;
use crate::project::error::CommandError;
use crate::report::{Notice, ReportEvent};
use crate::runner::{PlannedTest, RunOutcome, RunResult, StoredCampaign};
use crate::tester::cluster::LabKind;
use crate::tester::lab::Test;
use crate::tester::rules::RaftStage;

/// The first runs of a test have about this many events together, and there are at most this many runs.
const EVENTS: u64 = 6_000;
const MOST_RUNS: u64 = 5;

/// The course's tests of Raft run at least this often. One run would often miss a test that mostly fails.
const COURSE_RUNS: u64 = 3;

/// Runs in Rust are so cheap that the gate plays this multiple of them.
const RUST_FACTOR: u64 = 4;

/// The base gets so many chances to pass the first test of a part.
const OLD_RUNS: u64 = 3;

/// Sets the number of runs of each test, unless the user has. A gate runs for each push, so only short tests get several.
pub(super) fn plan_first_runs(plan: &mut Plan, request: &GateRequest, bases: &ChosenBases) {
    if !request.chooses_iterations {
        return;
    }
    let is_resumed = plan.storage.resume && StoredCampaign::open(&plan.storage.traces.folder).is_ok();
    for PlannedTest { test, iterations } in &mut plan.selection.tests {
        let mut runs = (EVENTS / test.cost().events.max(1)).clamp(1, MOST_RUNS);
        if test.info.is_of_course() && test.lab() == LabKind::Raft {
            runs = runs.max(COURSE_RUNS);
        }
        if !plan.solution.is_in_go() {
            runs *= RUST_FACTOR;
        }
        // A stored campaign can only be continued with its own runs.
        if !is_resumed {
            runs = runs.max(bases.runs_for_regression(&test.path()));
        }
        *iterations = Some(runs);
    }
    if is_resumed {
        plan_stored_runs(plan);
    }
}

/// Adds the runs that an earlier gate has chosen to the plan. Otherwise, `--resume` would refuse that gate's campaign, because
/// its tests have more runs than planned.
fn plan_stored_runs(plan: &mut Plan) {
    // The store reports a campaign that it cannot read, and begins one if there is none.
    let Ok(stored) = StoredCampaign::open(&plan.storage.traces.folder) else { return };
    for test in &stored.manifest.tests {
        if let Some(place) = plan.selection.index_of(&test.info.path()) {
            let planned = &mut plan.selection.tests[place];
            planned.iterations = planned.iterations.max(test.iterations);
        }
    }
}

/// Removes the tests whose code is that of their base, and returns them. Their labs need not even be compiled.
pub(super) fn leave_out_unchanged_labs(
    plan: &mut Plan,
    request: &GateRequest,
    bases: &ChosenBases,
) -> Vec<PlannedTest> {
    if !request.chooses_parts {
        return Vec::new();
    }
    let mut unchanged = BTreeSet::new();
    for choice in &bases.choices {
        let Some(base) = &choice.base else { continue };
        let mut paths = base.unchanged_tests(plan);
        // Until 2024, the program of lab 2 contains Raft's package, but only for its persister.
        let without_raft = Vec::from_iter(choice.planned(plan).filter(|planned| !planned.test.lab().has_raft()));
        if without_raft.iter().any(|planned| !paths.contains(&planned.test.path())) && base.only_differs_in_raft(plan) {
            let has_same_data = without_raft.into_iter().filter(|planned| base.has_same_data(plan, &planned.test));
            paths.extend(has_same_data.map(|planned| planned.test.path()));
        }
        unchanged.extend(&paths & &choice.tests);
    }
    // If nothing has changed, the runs still show which errors remain.
    if unchanged.len() == plan.selection.tests.len() {
        return Vec::new();
    }
    plan.selection.tests.extract_if(.., |planned| unchanged.contains(&planned.test.path())).collect()
}

/// Removes the parts that neither version has started. Names all parts in the plan's opening, including the `unchanged` ones.
pub(super) fn leave_out_unstarted_parts(
    plan: &mut Plan,
    request: &GateRequest,
    bases: &ChosenBases,
    unchanged: &[PlannedTest],
) -> Result<(), CommandError> {
    if !request.chooses_parts {
        return Ok(());
    }
    let left_out = first_tests_of_other_parts(plan, bases)?;
    let belongs_to = |test: &Test, first: &Test| {
        if test.info.is_x_test() { test.builds_on(first) } else { test.info.part == first.info.part }
    };
    plan.selection.tests.retain(|planned| !left_out.iter().any(|first| belongs_to(&planned.test, &first.test)));
    plan.output.opening = Some(Notice::ChosenParts {
        running: parts_of(&plan.selection.tests),
        unchanged: parts_of(unchanged),
        unstarted: parts_of(&left_out),
    });
    Ok(())
}

fn parts_of(tests: &[PlannedTest]) -> Vec<String> {
    let mut parts = Vec::from_iter(tests.iter().map(|planned| planned.test.info.part.clone()));
    parts.dedup();
    parts
}

/// The parts of a lab share their files, so only runs can tell which are started. Returns the first tests that fail on both
/// sides, because of unwritten code or of an earlier part.
fn first_tests_of_other_parts(plan: &Plan, bases: &ChosenBases) -> Result<Vec<PlannedTest>, CommandError> {
    let mut first_tests =
        Vec::from_iter(plan.selection.tests.iter().filter(|planned| planned.test.info.is_of_course()));
    first_tests.dedup_by_key(|planned| planned.test.info.part.clone());
    let mut failing: Vec<&Test> = Vec::new();
    let mut left_out = Vec::new();
    for (place, planned) in first_tests.into_iter().enumerate() {
        let Some(failure) = failure_on_both_sides(plan, planned, bases)? else { continue };
        // raftlab has given up on an endless step. Each further part would take as long.
        if failure.run.events == 0 {
            break;
        }
        let must_wait = failing.iter().any(|earlier| planned.test.builds_on(earlier));
        // A gate without tests would pass anything.
        if place > 0 && (must_wait || is_unwritten(plan, &failure)) {
            left_out.push(planned.clone());
        }
        failing.push(&planned.test);
    }
    Ok(left_out)
}

/// Returns a failed run of the new code, unless one side passes the test.
fn failure_on_both_sides(
    plan: &Plan,
    test: &PlannedTest,
    bases: &ChosenBases,
) -> Result<Option<RunResult>, CommandError> {
    let round = ExtraRuns { plan, test, iterations: 1..=1, interrupted: &Arc::default() };
    let passes = |RunResult { run, .. }: &RunResult| {
        let is_stopped_by_rule = !plan.selection.rules.keep_going && matches!(run.outcome, RunOutcome::Violated(_));
        run.checks_met.unwrap_or(is_stopped_by_rule) && !run.lacks_persistence()
    };
    plan.reporter.report(ReportEvent::RunsBegin(None));
    let mut failure = None;
    let keep = |result: &RunResult| failure = (!passes(result)).then(|| result.clone());
    round.play_new_code(&mut showing(plan, keep))?;
    if failure.is_some()
        && let Some(base) = bases.of(&test.test.path())
        && base.ability(plan, &test.test)? == CanRunTest::Ready
    {
        let withdraw = |result: &RunResult| drop(failure.take_if(|_| passes(result)));
        ExtraRuns { iterations: 1..=OLD_RUNS, ..round }.play_base(base, &mut showing(plan, withdraw))?;
    }
    plan.reporter.report(ReportEvent::WorkEnds);
    Ok(failure)
}

fn is_unwritten(plan: &Plan, failure: &RunResult) -> bool {
    // Another mistake can end the run before its first restart.
    if failure.test.stage() >= RaftStage::Persistence && failure.run.shown.lacks_saves() {
        return true;
    }
    diagnose(plan, failure, Diagnoses::default(), &false.into()).problems().iter().any(Problem::is_unwritten)
}
