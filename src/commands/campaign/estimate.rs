//! Estimates how long a campaign will take, and how much disk space its traces will need.

use std::time::Duration;

use super::plan::Plan;
use crate::project::workers::cores;
use crate::report::Notice;
use crate::runner::{CampaignResults, KeepTraces, RunResult, TestResults};

/// A campaign needs no warning if it takes less time and less space than this.
const LONG: Duration = Duration::from_secs(120);
const LARGE: u64 = 1 << 30;

/// Learns the size of each test's traces from its first runs.
pub(crate) struct TraceSizeForecast {
    /// For each test, the number of its runs in this process, and the bytes of their traces.
    samples: Vec<(u64, u64)>,
}

impl TraceSizeForecast {
    /// Returns none if the campaign has no fixed end.
    pub(crate) fn of(plan: &Plan) -> Option<TraceSizeForecast> {
        let has_end = plan.runs().is_some() && plan.schedule.time_budget.is_none();
        has_end.then(|| TraceSizeForecast { samples: vec![(0, 0); plan.selection.tests.len()] })
    }

    /// Returns whether each test that has runs left has now had one.
    pub(crate) fn add(&mut self, result: &RunResult, summary: &CampaignResults) -> bool {
        let (runs, bytes) = &mut self.samples[summary.index_of(result)];
        *runs += 1;
        *bytes += result.trace.as_ref().and_then(|trace| trace.metadata().ok()).map_or(0, |file| file.len());
        summary.tests.iter().zip(&self.samples).all(|(test, (runs, _))| *runs > 0 || runs_left(test) == 0)
    }

    /// Returns the note about the runs that are left, unless they need little time and space.
    pub(crate) fn notice(&self, plan: &Plan, summary: &CampaignResults) -> Option<Notice> {
        let time = time_left(plan, summary)?;
        let of_test = |(test, &(runs, bytes)): (&TestResults, &(u64, u64))| {
            bytes.checked_div(runs).unwrap_or(0).saturating_mul(runs_left(test))
        };
        let bytes = summary.tests.iter().zip(&self.samples).map(of_test).fold(0, u64::saturating_add);
        if time < LONG && bytes < LARGE {
            return None;
        }
        let traces = &plan.storage.traces;
        let fewer = if traces.keep == KeepTraces::All && summary.failed() == 0 { "failed" } else { "none" };
        Some(Notice::Forecast { time, bytes, budget: traces.budget, fewer_traces: (bytes >= LARGE).then_some(fewer) })
    }
}

fn runs_left(test: &TestResults) -> u64 {
    test.planned.unwrap_or_default().saturating_sub(test.played)
}

/// Returns the real time that the remaining runs need at the pace of each test so far. None until each test has had a run.
pub(crate) fn time_left(plan: &Plan, summary: &CampaignResults) -> Option<Duration> {
    let mut seconds = 0.0;
    for test in summary.tests.iter().filter(|test| runs_left(test) > 0) {
        let each = (test.played > 0).then(|| test.cpu.as_secs_f64() / test.played as f64)?;
        seconds += each * runs_left(test) as f64;
    }
    Duration::try_from_secs_f64(seconds / plan.schedule.jobs.min(cores()) as f64).ok()
}
