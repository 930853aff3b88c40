//! Finds the smallest scenario that fails in the same way as a run.
//!
//! The search plays in threads of its own. If time runs out, or a run never ends, the caller still has the best result.
//! `start` finds the first steps, `search` makes them smaller, and `alike` compares their failures.
//! If no steps repeat the run, `fewer_faults` removes faults from its scenario.
//! `story` tells what the servers do during each step of the result.
#![expect(clippy::disallowed_types, reason = "the search has a budget of real time, which no run sees")]

mod alike;
mod fewer_faults;
mod search;
mod start;
mod story;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

pub(crate) use alike::fails_alike;
use fewer_faults::FaultSearch;
pub(crate) use fewer_faults::FewerFaults;
pub(crate) use search::FailedSteps;
use search::ShrinkSearch;
pub(crate) use story::{Milestone, RunMilestones, story};

use crate::runner::{
    Run, RunConfig, RunQueue, StopCondition, WorkerEvent, WorkerHandle, WorkerReports, run_recorded, with_latency,
};
use crate::sim::base::{Seed, Streams};

use crate::tester::cluster::RecordedAction;
use crate::tester::lab::Test;

/// How to search.
pub(crate) struct ShrinkSettings {
    /// Number of threads.
    pub jobs: usize,
    /// Real time after which the search ends.
    pub time_budget: Duration,
    /// The caller sets this flag to end the search early.
    pub interrupted: Arc<AtomicBool>,
}

/// The result of [`shrink`].
pub(crate) enum ShrinkResult {
    /// The smallest scenario that was found, and the run from which the search began.
    Found(Box<FailedSteps>, Box<Run>),
    /// The run passes.
    Passes,
    /// Steps have not repeated this run, so its test has fewer faults instead. Without an obstacle, the time was too short.
    WithoutSteps(Box<FewerFaults>, Box<Run>, Option<ShrinkObstacle>),
    /// There was not enough time to repeat the run.
    Unfinished,
}

/// Why steps cannot repeat a failure.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum ShrinkObstacle {
    /// The test has a second shard controller, which steps cannot use.
    Sharded,
    /// The test's own check failed, and no step does the same check.
    Check,
    /// A correct implementation may fail this step, too.
    Unfair(String),
    /// Steps that do the same as the scenario do not fail in the same way.
    Other,
}

/// What the search reports.
enum ShrinkProgress {
    Original(Box<Run>),
    Failed(ShrinkObstacle),
    Fewer(Box<FewerFaults>),
    Better(Box<FailedSteps>, u64),
}

/// Searches the smallest scenario that fails in the same way as this run. Calls `tell` for each better one with the
/// number of runs played so far.
pub(crate) fn shrink(
    test: Arc<Test>,
    config: impl Into<RunConfig>,
    seed: Seed,
    effort: &ShrinkSettings,
    mut tell: impl FnMut(&FailedSteps, u64),
) -> ShrinkResult {
    let config = config.into();
    let test = with_drawn_options(test, &config, seed);
    let (jobs, time_budget, interrupted) = (effort.jobs, effort.time_budget, effort.interrupted.clone());
    // A run that hangs can take most of the budget. So the search gets all of it again.
    let new_stop = move |time| StopCondition::new(&interrupted, Instant::now().checked_add(time));
    let mut stop = new_stop(time_budget);
    let stop_of_search = new_stop.clone();
    let search = move |_, (): &mut (), worker: &WorkerHandle<'_, ShrinkProgress>| {
        let (whole, recording) = run_recorded(&test, &config, seed);
        worker.report(ShrinkProgress::Original(whole.clone().into()));
        if !whole.outcome.passed() {
            search(
                &test,
                &config,
                seed,
                (whole, recording),
                jobs,
                &[time_budget / 2, time_budget / 4 * 3, time_budget].map(&stop_of_search),
                worker,
            );
        }
        true
    };
    let (mut original, mut best, mut failed, mut fewer) = (None, None, None, None);
    for event in
        WorkerReports::start(1, RunQueue::in_order(0..1), &StopCondition::default(), search).into_iter().flatten()
    {
        match event {
            WorkerEvent::Report(ShrinkProgress::Original(run)) => {
                original = Some(run);
                stop = new_stop(time_budget);
            }
            WorkerEvent::Report(ShrinkProgress::Failed(obstacle)) => failed = Some(obstacle),
            WorkerEvent::Report(ShrinkProgress::Fewer(found)) => fewer = Some(found),
            WorkerEvent::Report(ShrinkProgress::Better(found, played)) => {
                tell(&found, played);
                best = Some(found);
            }
            WorkerEvent::Stuck(..) | WorkerEvent::Idle if stop.reason().is_some() => break,
            WorkerEvent::Stuck(..) | WorkerEvent::Idle => {}
        }
    }
    match (original, best, fewer) {
        (Some(run), _, _) if run.outcome.passed() => ShrinkResult::Passes,
        (Some(run), Some(best), _) => ShrinkResult::Found(best, run),
        (Some(run), None, Some(fewer)) => ShrinkResult::WithoutSteps(fewer, run, failed),
        _ => ShrinkResult::Unfinished,
    }
}

/// Fixes the options of a library, because the search also tries other seeds.
fn with_drawn_options(mut test: Arc<Test>, config: &RunConfig, seed: Seed) -> Arc<Test> {
    let offer = config.factory.offer();
    if !offer.choices.is_empty() {
        let options = offer.options(test.fixed_options.as_ref(), &Streams::from(seed));
        Arc::make_mut(&mut test).fixed_options = Some(offer.unusual(options));
    }
    test
}

/// Repeats a recorded run with steps, and makes them smaller.
fn search(
    test: &Test,
    config: &RunConfig,
    seed: Seed,
    (whole, recording): (Run, Vec<RecordedAction>),
    jobs: usize,
    [halfway, late, stop]: &[StopCondition; 3],
    worker: &WorkerHandle<'_, ShrinkProgress>,
) {
    let tell_fewer = |found: &FewerFaults| {
        worker.report(ShrinkProgress::Fewer(Box::new(found.clone())));
    };
    let unchanged = FewerFaults::whole(test, config, seed, whole.clone());
    tell_fewer(&unchanged);
    let config = &config.with_rules(config.rules.focused_on(&whole));
    // With these rules, the run can end earlier, and with another outcome.
    let (run, actions) = if whole.also.is_empty() && test.service().is_some() {
        (whole, recording)
    } else {
        run_recorded(test, config, seed)
    };
    // The result is a test of the user. So the machine becomes its latency, and its first step.
    let test = &*with_latency(test, config, seed);
    let config = &config.without_delayed_schedules();
    let short = start::single_round(test, config, seed, &run, jobs, halfway);
    let start = match short.map_or_else(|| start::repeated(test, config, seed, &run, &actions, jobs, late), Ok) {
        Ok(start) => start,
        Err(obstacle) => {
            // More seeds might have repeated the failure. The other obstacles do not depend on time.
            if obstacle != ShrinkObstacle::Other || late.reason().is_none() {
                worker.report(ShrinkProgress::Failed(obstacle));
            }
            let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build().ok();
            return FaultSearch { best: unchanged, config, pool, stop, tell: &tell_fewer }.run();
        }
    };
    let better = |found: &FailedSteps, played| {
        worker.report(ShrinkProgress::Better(Box::new(found.clone()), played));
    };
    better(&start, 2);
    ShrinkSearch::new(start, config, jobs, &|| stop.reason().is_some(), &better).run();
}
