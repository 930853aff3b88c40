//! When a test of a submission ends early, because further runs would be too expensive or could not earn any points.
#![cfg(unix)]

use std::collections::BTreeSet;

use super::death::{COSTLY, FINAL};
use super::score::State;
use crate::lab::Credit;
use crate::runner::RunResult;

/// Number of runs of a test that may end only at a limit. After that, the test is not played any further.
const COSTLY_MAX: usize = 3;

/// Number of failures after which a test that has lost its points is not played any further. They show how often it
/// fails.
const FAILURES: u64 = 5;

/// The failures of a test that can end it early. The order in which the runs were played does not affect the result.
#[derive(Clone, Default)]
pub(super) struct Cut {
    /// Number of failures after which the test has lost its points. None if each run counts.
    failures_max: Option<usize>,
    failed: BTreeSet<u64>,
    /// Iterations that only ended at a limit.
    costly: BTreeSet<u64>,
    /// Iterations that could not be played.
    not_played: BTreeSet<u64>,
}

impl Cut {
    /// Returns the cut of a test with `planned` runs, none of which has been played.
    pub(super) fn new(credit: Credit, planned: u64) -> Cut {
        let failures = credit.failures_to_lose(planned).map(|failures| failures.max(FAILURES));
        Cut { failures_max: failures.and_then(|failures| usize::try_from(failures).ok()), ..Cut::default() }
    }

    /// Adds a run.
    pub(super) fn add(&mut self, result: &RunResult) {
        let Some(finding) = result.run.outcome.finding() else { return };
        let (rule, iteration) = (&*finding.rule, result.iteration);
        self.failed.insert(iteration);
        // Only the first failures can end the test.
        if self.failed.len() > self.failures_max.unwrap_or(0) {
            self.failed.pop_last();
        }
        if COSTLY.contains(&rule) {
            self.costly.insert(iteration);
        } else if FINAL.contains(&rule) {
            self.not_played.insert(iteration);
        }
    }

    /// Returns the last iteration that counts, and the state of the test after it. None if all iterations count.
    pub(super) fn end(&self) -> Option<(u64, State)> {
        let given_up = [self.not_played.first(), self.costly.iter().nth(COSTLY_MAX - 1)];
        let lost = self.failures_max.and_then(|max| self.failed.iter().nth(max - 1));
        let ends = given_up.into_iter().flatten().map(|last| (*last, State::GivenUp));
        ends.chain(lost.map(|last| (*last, State::Lost))).min_by_key(|(last, _)| *last)
    }

    /// Returns whether a run counts. If it does not, no later run can change that.
    pub(super) fn counts(&self, iteration: u64) -> bool {
        self.end().is_none_or(|(last, _)| iteration <= last)
    }
}
