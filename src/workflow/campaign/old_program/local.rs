//! Plays runs for a gate in this process, without traces.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::runner::internal::{
    CampaignSpec, Controls, Keep, Listener, Options, Progress, TraceFolder, TraceOptions, run_with,
};
use crate::workflow::campaign::plan::Plan;
use crate::workflow::campaign::subject::Subject;
use crate::workflow::error::Failed;

/// How the runs of another commit have ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum End {
    Complete,
    Interrupted,
    /// Its process has died, as after a stack overflow.
    Crashed,
}

/// In a search, the listener chooses the runs.
pub(crate) fn play(
    subject: &Subject,
    plan: &Plan,
    spec: CampaignSpec,
    is_search: bool,
    interrupted: &Arc<AtomicBool>,
    listener: &mut dyn Listener,
) -> Result<End, Failed> {
    let mut progress = Progress::new(&spec);
    progress.repeats_first = !plan.schedule.verdict_only;
    let traces = TraceFolder::create(TraceOptions { keep: Keep::Nothing, ..plan.storage.traces.clone() });
    let controls = Controls { interrupted: interrupted.clone(), traces: Arc::new(traces.map_err(Failed::trouble)?) };
    let cache = subject.cache(&spec.config, spec.seed, &plan.subject, false);
    // All labs are built. A builder would compile faster code for the planned runs, even if the cache has them.
    let options = Options { has_budget: is_search, cache, ..Options::default() };
    run_with(spec, progress, controls, options, listener).map_err(Failed::trouble)?;
    Ok(if interrupted.load(Ordering::Relaxed) { End::Interrupted } else { End::Complete })
}
