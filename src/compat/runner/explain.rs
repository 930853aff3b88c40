//! Explains and shrinks released runs.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::outcome::{Finding, Run};
use crate::base::{Seed, ServerId};
use crate::compat::view::{View, view};
use crate::diagnosis::loss_behind;
use crate::lab::Test;
use crate::runner::{Effort, Inevitable, LastLines, Obstacle, RunConfig, Story, internal as own};
use crate::scenario::Steps;
use crate::trace::Scene;

/// The surroundings of a failure.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Explanation {
    /// The trace lines of the events that the evidence refers to, in order.
    pub cited: Vec<String>,
    /// The state of every server.
    pub scene: Scene,
    /// The tester's last lines.
    pub tester: LastLines,
    /// The last lines of each server that is involved in the failure. Contains all servers if none is known to be
    /// involved.
    pub servers: Vec<(ServerId, LastLines)>,
    /// The outcome of the second play, if it was not the same run.
    pub otherwise: Option<String>,
    /// What would have happened later, if a broken rule ended the run.
    pub later: Option<Later>,
    /// The event after which the run had to fail. None if the search took too long.
    pub inevitable: Option<Inevitable>,
}

view! {
    Explanation
    same: cited, scene, tester, servers, otherwise, inevitable;
    viewed: later;
}

/// The rest of a run that continues after a rule was broken.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Later {
    /// Whether the test's own checks pass, or none if that is unknown.
    pub checks_met: Option<bool>,
    /// All other findings, the most serious first.
    pub findings: Vec<Finding>,
}

view! {
    Later
    same: checks_met;
    viewed: findings;
}

/// Plays a failed run again to explain it.
///
/// Returns none in these cases:
/// - A run does not end within `patience` of real time.
/// - The instant of the failure is unknown.
/// - The run was aborted, or is nondeterministic.
/// - A rule about goroutines has already named the lines.
/// - The run only failed because the implementation is not written yet.
pub fn explain(
    test: &Arc<Test>,
    config: impl Into<RunConfig>,
    seed: Seed,
    run: &Run,
    patience: Duration,
) -> Option<Explanation> {
    View::of(&own::explain(test, config, seed, &run.own(), None, patience, &AtomicBool::new(false)))
}

/// Returns the finding that leads to the line of a run's failure. A value that gob loses comes before any rule about Raft.
pub fn finding_behind(run: &Run) -> Option<&Finding> {
    let own = run.own();
    let outcome = own.outcome.finding()?;
    let behind = Finding::of(loss_behind(&own, outcome).unwrap_or(outcome));
    run.findings().find(|finding| **finding == behind)
}

/// Finds the failure in a stored trace. Returns it with the lines that its evidence refers to, or none if the trace
/// contains no failure.
pub fn failure_in(trace: &str) -> Option<(Finding, Vec<String>)> {
    own::failure_in(trace).map(|(finding, lines)| (Finding::of(&finding), lines))
}

/// A failed run of a test that consists of steps.
#[derive(Clone)]
pub struct FailedSteps {
    /// The test.
    pub test: Arc<Test>,
    /// Its steps.
    pub steps: Arc<Steps>,
    /// The seed with which it fails.
    pub seed: Seed,
    /// The run.
    pub run: Run,
}

view! {
    FailedSteps
    same: test, steps, seed;
    viewed: run;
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

/// Searches the smallest scenario that fails in the same way as this run. Calls `tell` for each better one with the
/// number of runs played so far.
pub fn shrink(
    test: Arc<Test>,
    config: impl Into<RunConfig>,
    seed: Seed,
    effort: &Effort,
    mut tell: impl FnMut(&FailedSteps, u64),
) -> Shrunk {
    match own::shrink(test, config, seed, effort, |found, runs| tell(&FailedSteps::of(found), runs)) {
        own::Shrunk::Found(found, run) => Shrunk::Found(Box::new(FailedSteps::of(&found)), Box::new(Run::of(&run))),
        own::Shrunk::Passes => Shrunk::Passes,
        own::Shrunk::WithoutSteps(_, run, Some(obstacle)) => Shrunk::NotRepeated(Box::new(Run::of(&run)), obstacle),
        own::Shrunk::WithoutSteps(_, _, None) | own::Shrunk::Unfinished => Shrunk::Unfinished,
    }
}

/// Returns whether both runs have broken the same rule in the same way.
pub fn fails_alike(run: &Run, other: &Run) -> bool {
    own::fails_alike(&run.own(), &other.own())
}

/// Plays the steps again, and returns what happens until they fail.
pub fn story(found: &FailedSteps, config: impl Into<RunConfig>) -> Story {
    own::story(&found.own(), config)
}
