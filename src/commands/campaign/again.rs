//! Finds a problem of an earlier campaign again, after the code has changed.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use crate::analysis::diagnosis::ProblemId;
use crate::runner::{
    CampaignControls, CampaignEvent, CampaignProgress, CampaignRunner, CampaignSpec, Finding, PlannedTest, RunConfig,
    RunResult, SessionOptions, Slice,
};
use crate::sim::base::Seed;
use crate::tester::lab::Test;

/// A search ends after this many runs, and starts none after this real time.
pub(crate) const RUNS: u64 = 200;
pub(crate) const TIME: Duration = Duration::from_secs(30);

/// Returns whether two findings can be the same problem, although the code has changed between them.
pub(crate) fn is_alike(one: &Finding, other: &Finding) -> bool {
    ProblemId::of(one).can_be(ProblemId::of(other))
}

/// Runs a test until it has a finding like `wanted`. Returns the earliest such run, and the number of all runs.
pub(crate) fn search(
    test: &Arc<Test>,
    config: &RunConfig,
    seed: Seed,
    step_timeout: Duration,
    wanted: &Finding,
) -> io::Result<(Option<RunResult>, u64)> {
    let spec = CampaignSpec {
        tests: vec![PlannedTest { test: test.clone(), iterations: Some(RUNS) }],
        config: config.clone(),
        seed,
        slice: Slice::WHOLE,
        jobs: rayon::current_num_threads(),
        check_determinism: false,
        max_failures: None,
        time_budget: Some(TIME),
        step_timeout,
    };
    let mut progress = CampaignProgress::new(&spec);
    progress.repeats_first = false;
    let controls = CampaignControls::without_traces(Arc::default());
    let options = SessionOptions::default();
    let has_found = options.has_found_failure.clone();
    let mut found: Option<RunResult> = None;
    let summary = CampaignRunner::new(spec, progress, controls, options).run_iterations(&mut |event| {
        let CampaignEvent::RunFinished(result, _) = event else { return };
        let is_earlier = found.as_ref().is_none_or(|found| result.iteration < found.iteration);
        if is_earlier && result.run.findings().any(|finding| is_alike(finding, wanted)) {
            found = Some(result.clone());
            has_found.store(true, Ordering::Relaxed);
        }
    })?;
    Ok((found, summary.run_count()))
}
