//! Counts which runs of the current version executed the changed code.

use std::collections::{BTreeMap, BTreeSet};

use crate::analysis::compare::ChangeCoverage;
use crate::analysis::verdict::Verdict;
use crate::commands::campaign::executions::executions;
use crate::commands::campaign::steps::Campaign;
use crate::lang::source::{CodeChange, ExecutedLines};
use crate::project::dirs::hash_of;
use crate::runner::RunResult;
use crate::sim::base::{Seed, SourceLocation};
use crate::sim::trace::Digest;
use crate::tester::lab::Test;

/// In Rust, a slow copy of the crate repeats a run to measure it. So each test begins with a sample of this many runs.
const SAMPLE: usize = 4;

/// The runs whose lines are not counted yet.
#[derive(Default)]
pub(super) struct UnmeasuredRuns {
    /// By the path of the test.
    iterations: BTreeMap<String, BTreeSet<u64>>,
    /// Number of runs that never ended, and so cannot be measured.
    endless: u64,
}

impl UnmeasuredRuns {
    pub(super) fn add(&mut self, result: &RunResult) {
        if result.run.digest == Digest::EMPTY {
            self.endless += 1;
        } else {
            self.iterations.entry(result.test.path()).or_default().insert(result.iteration);
        }
    }
}

pub(super) struct CoverageCounter {
    pub(super) reach: ChangeCoverage,
    /// All lines of the changed functions, and their digest.
    lines: BTreeSet<SourceLocation>,
    digest: String,
}

impl CoverageCounter {
    pub(super) fn of(change: CodeChange) -> CoverageCounter {
        let lines = change.lines();
        CoverageCounter { reach: ChangeCoverage::of(change), digest: hash_of(format!("{lines:?}").as_bytes()), lines }
    }

    pub(super) fn count(&mut self, campaign: &Campaign, mut runs: UnmeasuredRuns) {
        let plan = &campaign.plan;
        if plan.schedule.verdict_only {
            return;
        }
        self.reach.unmeasured_runs += runs.endless;
        let sample = if plan.solution.measures_each_run() { usize::MAX } else { SAMPLE };
        for (most, is_optional) in [(sample, false), (usize::MAX, true)] {
            for planned in &plan.selection.tests {
                let test = &planned.test;
                let Some(left) = runs.iterations.get_mut(&test.path()).filter(|left| !left.is_empty()) else {
                    continue;
                };
                if is_optional && !self.reach.needs_runs_of(&test.path()) {
                    self.reach.is_sample = true;
                    continue;
                }
                let iterations = std::iter::from_fn(|| left.pop_first()).take(most);
                let seeds = Vec::from_iter(iterations.map(|run| test.info.seed_of_run(plan.schedule.seed, run)));
                for execution in self.measure(campaign, test, &seeds) {
                    self.reach.add(&test.path(), &execution);
                }
            }
        }
    }

    /// Returns one execution for each seed. The cache keeps them, so that a repeated gate need not play its runs again.
    fn measure(
        &self,
        Campaign { plan, interrupted, .. }: &Campaign,
        test: &Test,
        seeds: &[Seed],
    ) -> Vec<ExecutedLines> {
        let name = |seed: &Seed| format!("lines {seed} {}", self.digest);
        let (mut all, mut missing) = (Vec::new(), Vec::new());
        for seed in seeds {
            let bytes = plan.cache.as_ref().and_then(|cache| cache.read(test, &name(seed)));
            match bytes.and_then(|bytes| serde_json::from_slice(&bytes).ok()) {
                Some(execution) => all.push(execution),
                None => missing.push(*seed),
            }
        }
        for (seed, execution) in missing.iter().zip(executions(plan, test, &missing, &self.lines, interrupted)) {
            if let Some(cache) = plan.cache.as_ref().filter(|_| execution.is_measured) {
                cache.write(test, &name(seed), &serde_json::to_vec(&execution).expect("all keys are text or numbers"));
            }
            all.push(execution);
        }
        all
    }

    /// Returns the counts. If the gate fails, they include the changed lines that the run of the first report executed.
    pub(super) fn with_reported_run(mut self, campaign: &Campaign, verdict: &Verdict<'_>) -> ChangeCoverage {
        let plan = &campaign.plan;
        if let Some(first) = verdict.problems.first().filter(|first| first.is_regression())
            && let result = &first.lead().result
            && result.run.digest != Digest::EMPTY
            && !plan.schedule.verdict_only
            && let Some(place) = plan.selection.index_of(&result.test.path())
        {
            self.reach.reported_run =
                self.measure(campaign, &plan.selection.tests[place].test, &[result.seed]).remove(0);
        }
        self.reach
    }
}
