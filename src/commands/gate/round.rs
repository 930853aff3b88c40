//! Runs that a gate plays beside its campaign. They have no traces, and are not stored with the campaign.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::base::Base;
use super::old_program::{RunBatch, RunsEnding, play_here};
use crate::commands::campaign::plan::Plan;
use crate::project::error::CommandError;
use crate::report::ReportEvent;
use crate::runner::{CampaignEvent, CampaignListener, CampaignSpec, PlannedTest, RunResult, WorkUnits, usual_work};

/// A gate judges its results again after about this much work, which is two seconds of CPU time.
pub(super) const ROUND_WORK: WorkUnits = 2_000_000_000;

/// Converts CPU time to work. A gate counts work instead of measuring time, so that every machine plays the same runs.
pub(super) fn work_of(time: Duration) -> WorkUnits {
    WorkUnits::try_from(time.as_nanos()).unwrap_or(WorkUnits::MAX)
}

/// The runs that one test has had beyond its first runs, and their work.
#[derive(Clone, Copy, Default)]
pub(super) struct SpentRuns {
    pub(super) runs: u64,
    pub(super) work: WorkUnits,
}

impl SpentRuns {
    /// Returns the work that the next run will probably take.
    pub(super) fn per_run(&self, planned: &PlannedTest) -> WorkUnits {
        self.work.checked_div(self.runs).unwrap_or(usual_work(&planned.test)).max(1)
    }
}

/// Some runs of one test.
pub(super) struct ExtraRuns<'a> {
    pub(super) plan: &'a Plan,
    pub(super) test: &'a PlannedTest,
    pub(super) iterations: RangeInclusive<u64>,
    pub(super) interrupted: &'a Arc<AtomicBool>,
}

impl ExtraRuns<'_> {
    pub(super) fn play_new_code(&self, listener: &mut CampaignListener<'_>) -> Result<RunsEnding, CommandError> {
        let spec = CampaignSpec { tests: vec![self.test.clone()], ..self.plan.campaign() };
        let runs = RunBatch { spec, iterations: Some(self.iterations.clone()) };
        play_here(self.plan, runs, self.plan.cache.clone(), self.interrupted, listener)
    }

    pub(super) fn play_base(
        &self,
        base: &Base,
        listener: &mut CampaignListener<'_>,
    ) -> Result<RunsEnding, CommandError> {
        base.run(self.plan, vec![self.test.clone()], Some(self.iterations.clone()), self.interrupted, listener)
    }
}

/// Returns a listener that shows the progress of runs, and passes their results to `each`.
pub(super) fn showing(plan: &Plan, mut each: impl FnMut(&RunResult)) -> impl FnMut(CampaignEvent<'_>) {
    move |event| match event {
        CampaignEvent::RunFinished(result, _) => {
            each(result);
            plan.reporter.report(ReportEvent::ExtraRun(result));
        }
        CampaignEvent::Tick => plan.reporter.report(ReportEvent::Runner(&event)),
        _ => {}
    }
}
