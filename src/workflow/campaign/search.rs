//! What a gate does after both versions have had their first runs: it settles their differences, and tests the changed code.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::against::OldCode;
use super::aim::Aim;
use super::doubts::Doubts;
use super::executions::{Uncounted, executions};
use super::locate::diagnose;
use super::plan::Plan;
use crate::gate::{Detailed, Examples, Judgements, Kind, Reach, Thresholds, judge_changes};
use crate::runner::internal::{Locations, RunResult, Work};
use crate::trace::Digest;
use crate::workflow::error::Failed;

/// Maximum number of runs that are diagnosed to see whether a new problem is in unchanged code.
const DIAGNOSED: usize = 8;

pub(super) struct Search {
    old: OldCode,
    pub(super) reach: Reach,
    doubts: Doubts,
    aim: Aim,
    /// The judgements after the most recent runs.
    judgements: Judgements,
}

impl Search {
    pub(super) fn new(plan: &Plan, old: OldCode) -> Search {
        let reach = Reach::of(old.change(plan));
        Search { old, reach, doubts: Doubts::new(plan), aim: Aim::new(plan), judgements: Judgements::default() }
    }

    /// Plays further runs of the `old` and the `new` side where they differ. The `lines` get any diagnoses that this needs.
    pub(super) fn settle(
        &mut self,
        plan: &Plan,
        [old, new]: [&mut Detailed; 2],
        (thresholds, examples): (&Thresholds, &Examples),
        lines: &mut Locations,
        interrupted: &Arc<AtomicBool>,
    ) -> Result<(), Failed> {
        self.judgements = judge_changes([old, new], &self.old.revision, thresholds);
        new.uncovered.extend(self.uncovered_problems(plan, examples, lines, interrupted));
        loop {
            self.judgements = self.doubts.settle(plan, &self.old, [old, new], thresholds, interrupted)?;
            // Further runs can show that a test has only seemed to begin passing.
            let excused = new.uncovered.len();
            new.uncovered.retain(|(_, test)| self.is_of_growing_lab(plan, test));
            if new.uncovered.len() == excused {
                return Ok(());
            }
        }
    }

    /// Returns whether the lab of the test with this path has a course test that has begun to pass.
    fn is_of_growing_lab(&self, plan: &Plan, test: &str) -> bool {
        let lab_of = |path: &str| plan.selection.place_of(path).map(|place| plan.selection.tests[place].test.lab());
        self.judgements.newly_passing_tests.iter().any(|passing| lab_of(&passing.path()) == lab_of(test))
    }

    /// Counts which changed lines these runs of the campaign have executed, and the runs that settled its differences.
    pub(super) fn count(&mut self, plan: &Plan, runs: Uncounted, interrupted: &AtomicBool) {
        let lines = self.reach.change.lines();
        let repeated = std::mem::take(&mut self.doubts.uncounted);
        for planned in &plan.selection.tests {
            let path = planned.test.path();
            let runs =
                Vec::from_iter([&runs, &repeated].into_iter().filter_map(|all| all.0.get(&path)).flatten().copied());
            let seeds = Vec::from_iter(runs.iter().flatten().copied());
            self.reach.unmeasured_runs += (runs.len() - seeds.len()) as u64;
            for execution in executions(plan, &planned.test, &seeds, &lines, interrupted) {
                self.reach.add(&path, &execution);
            }
        }
    }

    /// Notes which changed lines the run of the first report has executed.
    pub(super) fn measure_reported_run(&mut self, plan: &Plan, result: &RunResult, interrupted: &AtomicBool) {
        let test = plan.selection.place_of(&result.test.path()).filter(|_| result.run.digest != Digest::EMPTY);
        if let Some(test) = test.map(|place| &plan.selection.tests[place].test) {
            let mut measured = executions(plan, test, &[result.seed], &self.reach.change.lines(), interrupted);
            self.reach.reported_run = measured.remove(0);
        }
    }

    /// Returns the number of further runs for each test, or none if the budget is spent.
    pub(super) fn next_round(&self, plan: &Plan) -> Option<Vec<u64>> {
        self.aim.next_round(plan, &self.reach, &self.judgements.working_tests, self.doubts.work_left(plan))
    }

    pub(super) fn add_round(&mut self, runs: &[u64], work: &[Work]) {
        self.aim.add(runs, work);
        (0..runs.len()).for_each(|test| self.doubts.skip_new_runs(test, self.aim.runs_of(test)));
    }

    /// Returns the new problems that a newly working part has uncovered in an unchanged package, each with the path of its
    /// test. For example, a service that begins to take snapshots is the first code to run an old bug in `InstallSnapshot`.
    ///
    /// The old code cannot show such a problem, however long the gate searches. So the diagnosis has to tell where it is.
    fn uncovered_problems(
        &self,
        plan: &Plan,
        examples: &Examples,
        lines: &mut Locations,
        interrupted: &AtomicBool,
    ) -> BTreeSet<(String, String)> {
        let (mut uncovered, mut diagnosed) = (BTreeSet::new(), BTreeSet::new());
        for (problem, judgement) in self.judgements.suspects().filter(|(_, one)| one.kind == Kind::NewProblem) {
            for test in judgement.tests.iter().filter(|test| self.is_of_growing_lab(plan, &test.path())) {
                let Some((result, finding)) = examples.of(test, problem) else { continue };
                // A test that has passed and now fails is a regression, wherever the bug is.
                if result.run.checks_met == Some(false) && self.judgements.working_tests.contains(test) {
                    continue;
                }
                diagnosed.insert(result.seed);
                if diagnosed.len() > DIAGNOSED {
                    return uncovered;
                }
                let summary = diagnose(plan, result, std::mem::take(lines), interrupted);
                let is_in_unchanged_package = summary.problems().iter().any(|found| {
                    let has_finding = found.all_symptoms().any(|symptom| symptom.finding.rule == finding.rule);
                    // Either access of a race can be the wrong one.
                    let mut blamed = found.locations().iter().take(if finding.is_race() { 2 } else { 1 });
                    let is_changed = blamed.any(|location| self.reach.change.touches_folder_of(&location.file));
                    has_finding && !found.locations().is_empty() && !is_changed
                });
                if is_in_unchanged_package {
                    uncovered.insert((problem.to_owned(), test.path()));
                }
                *lines = summary.locations;
            }
        }
        uncovered
    }
}
