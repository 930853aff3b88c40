//! Finds the smallest scenario that fails in the same way as a run.
//!
//! The search plays in threads of its own. If time runs out, or a run never ends, the caller still has the best result.
//! `search` makes steps smaller, and `story` tells what the servers do during each step of the result.
#![expect(clippy::disallowed_types, reason = "the search has a budget of real time, which no run sees")]

mod search;
mod story;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use super::run::config::RunConfig;
use super::run::outcome::Outcome;
use super::run::play::{play, play_recorded};
use super::run::run_result::Run;
use super::scheduling::engine::{Event, Worker, Workers};
use super::scheduling::schedule::Schedule;
pub use search::{FailedSteps, fails_alike};
use search::{Search, try_steps};
pub use story::{Milestone, Story, story};

use super::scheduling::stop::Stop;
use crate::base::{self, Seed};
use crate::cluster::{Action, LabKind};
use crate::lab::Test;
use crate::scenario::{Check, Steps};

/// Number of seeds with which the search tries to repeat the run. The original one nearly always suffices.
const SEEDS: u64 = 50;

/// How to search.
pub struct Effort {
    /// Number of threads.
    pub jobs: usize,
    /// Real time after which the search ends.
    pub time_budget: Duration,
    /// The caller sets this flag to end the search early.
    pub interrupted: Arc<AtomicBool>,
}

/// The result of [`shrink`].
pub enum Shrunk {
    /// The smallest scenario that was found, and the run from which the search began.
    Found(Box<FailedSteps>, Box<Run>),
    /// The run passes.
    Passes,
    /// Steps cannot repeat this failure.
    NotRepeated(Box<Run>, Obstacle),
    /// There was not enough time to repeat the run.
    Unfinished,
}

/// Why steps cannot repeat a failure.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Obstacle {
    /// The test needs the sharded service or a lab that only exists in Go, whose calls steps cannot repeat.
    Sharded,
    /// The test's own check failed, and no step does the same check.
    Check,
    /// A correct implementation may fail this step, too.
    Unfair(String),
    /// Steps that do the same as the scenario do not fail in the same way.
    Other,
}

/// What the search reports.
enum Report {
    Original(Box<Run>),
    Failed(Obstacle),
    Better(Box<FailedSteps>, u64),
}

/// Searches the smallest scenario that fails in the same way as this run. Calls `tell` for each better one with the
/// number of runs played so far.
pub fn shrink(
    test: Arc<Test>,
    config: impl Into<RunConfig>,
    seed: Seed,
    effort: &Effort,
    mut tell: impl FnMut(&FailedSteps, u64),
) -> Shrunk {
    let config = config.into();
    let stop = Stop::new(&effort.interrupted, Instant::now().checked_add(effort.time_budget));
    let (jobs, stops) = (effort.jobs, stop.clone());
    let search = move |_, (): &mut (), worker: &Worker<'_, Report>| {
        search(&test, &config, seed, jobs, &stops, worker);
        true
    };
    let (mut original, mut best, mut failed) = (None, None, None);
    for event in Workers::start(1, Schedule::in_order(0..1), &Stop::default(), search).into_iter().flatten() {
        match event {
            Event::Report(Report::Original(run)) => original = Some(run),
            Event::Report(Report::Failed(obstacle)) => failed = Some(obstacle),
            Event::Report(Report::Better(found, played)) => {
                tell(&found, played);
                best = Some(found);
            }
            Event::Stuck(..) | Event::Idle if stop.reason().is_some() => break,
            Event::Stuck(..) | Event::Idle => {}
        }
    }
    match (original, best, failed) {
        (Some(run), _, _) if run.outcome.passed() => Shrunk::Passes,
        (Some(run), Some(best), _) => Shrunk::Found(best, run),
        (Some(run), None, Some(obstacle)) => Shrunk::NotRepeated(run, obstacle),
        _ => Shrunk::Unfinished,
    }
}

/// Plays the run, repeats it with steps, and makes them smaller.
fn search(test: &Test, config: &RunConfig, seed: Seed, jobs: usize, stop: &Stop, worker: &Worker<'_, Report>) {
    let whole = play(test, config, seed, None, None);
    worker.report(Report::Original(whole.clone().into()));
    if whole.outcome.passed() {
        return;
    }
    let config = &config.with_rules(config.rules.focused_on(&whole));
    let (run, actions) = play_recorded(test, config, seed);
    let start = match repeated(test, config, seed, &run, &actions) {
        Ok(start) => start,
        Err(obstacle) => {
            worker.report(Report::Failed(obstacle));
            return;
        }
    };
    let better = |found: &FailedSteps, played| {
        worker.report(Report::Better(Box::new(found.clone()), played));
    };
    better(&start, 2);
    Search::new(start, config, jobs, &|| stop.reason().is_some(), &better).run();
}

/// Plays steps that do the same as the recorded scenario, until they fail in the same way.
fn repeated(
    test: &Test,
    config: &RunConfig,
    seed: Seed,
    run: &Run,
    actions: &[(base::Instant, Action)],
) -> Result<FailedSteps, Obstacle> {
    if test.lab() == LabKind::Sharded || test.lab().is_go_only() {
        return Err(Obstacle::Sharded);
    }
    let failed = if let Outcome::Failed(finding) = &run.outcome { Some(finding) } else { None };
    let check = failed.and_then(|finding| Check::of(&finding.rule, &finding.evidence));
    let end = base::Instant::START + run.figures.virtual_time;
    let steps = Steps::recorded(actions, end, check, test.servers);
    let (steps, obstacle) = match steps.unfair_step(test.servers, test.unreliable) {
        // The steps are complete except for commands that only the check of an index needs.
        Some(_) if matches!(check, Some(Check::Index(_))) => return Err(Obstacle::Check),
        Some(step) => (steps.with_easier_agreement(), Obstacle::Unfair(step)),
        None if failed.is_some() && check.is_none() => (steps, Obstacle::Check),
        None => (steps, Obstacle::Other),
    };
    let others = (1..SEEDS).map(|number| seed.of_run("shrink", number));
    let mut seeds = std::iter::once(seed).chain(others);
    seeds.find_map(|seed| try_steps(test.clone(), steps.clone(), config, seed, run)).ok_or(obstacle)
}
