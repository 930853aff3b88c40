//! Plays runs for a gate in this process, without traces.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::commands::campaign::plan::Plan;
use crate::project::error::CommandError;
use crate::runner::{
    Cache, CampaignControls, CampaignListener, CampaignProgress, CampaignRunner, CampaignSpec, RunRequest,
    SessionOptions, WorkUnits,
};

/// How the runs have ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RunsEnding {
    /// With the work of the runs, if they were chosen by their iterations.
    Complete(WorkUnits),
    Interrupted,
    /// Its process has died, as after a stack overflow, or it no longer compiles.
    Crashed,
}

/// Some runs without traces.
pub(crate) struct RunBatch {
    pub(crate) spec: CampaignSpec,
    /// The iterations of its only test, or none for all planned runs.
    pub(crate) iterations: Option<RangeInclusive<u64>>,
}

pub(crate) fn run_here(
    plan: &Plan,
    RunBatch { spec, iterations }: RunBatch,
    cache: Option<Arc<dyn Cache>>,
    interrupted: &Arc<AtomicBool>,
    listener: &mut CampaignListener<'_>,
) -> Result<RunsEnding, CommandError> {
    let mut progress = CampaignProgress::new(&spec);
    progress.repeats_first = !plan.schedule.verdict_only;
    // All labs are built. A builder would compile faster code for the planned runs, even if the cache has them.
    let options = SessionOptions { cache, ..SessionOptions::default() };
    let mut runner =
        CampaignRunner::new(spec, progress, CampaignControls::without_traces(interrupted.clone()), options);
    let mut work = 0;
    let played = match iterations {
        None => runner.run_iterations(listener),
        Some(iterations) => {
            let step = runner.run(RunRequest::Play(iterations.map(|iteration| (0, iteration)).collect()), listener);
            runner.finish(step.map(|spent| work = spent), listener)
        }
    };
    played.map_err(CommandError::environment)?;
    Ok(if interrupted.load(Ordering::Relaxed) { RunsEnding::Interrupted } else { RunsEnding::Complete(work) })
}
