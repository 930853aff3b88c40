//! What a campaign tells its caller, and what a check asks of it.

use std::io;
use std::time::Duration;

use super::budget::Work;
use super::phase::Phase;
use crate::base::Seed;
use crate::lab::Test;
use crate::runner::campaign::RunResult;
use crate::runner::results::summary::Summary;

/// Runs that a check plays for its listener.
pub(crate) enum Request {
    /// Each is the index of a test, and an iteration. Those that the check has played are not played again.
    Play(Vec<(usize, u64)>),
    /// The run of the test with this index and this seed, which comes from another campaign. It gets the iteration 0.
    Repeat(usize, Seed),
}

/// How long the planned runs of a check will probably take.
#[derive(Clone, Copy, Default)]
pub(crate) struct Outlook {
    /// None once each of the course's tests has had a run.
    pub(crate) until_verdict: Option<Duration>,
    pub(crate) in_all: Duration,
}

/// What a worker is doing for the test with an index.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Activity {
    Compiling(usize),
    Running(usize),
}

/// Receives the events of a campaign, in the thread that has started it.
pub(crate) trait Listener {
    /// A run has finished.
    fn run_finished(&mut self, result: &RunResult, summary: &Summary);
    /// All runs that had to be played first have finished. `played` is their number, and `failed` of them did not
    /// pass.
    fn first_finished(&mut self, _played: u64, _failed: u64) {}
    /// A check has reached a phase. Returns false to leave it out.
    fn begins(&mut self, _phase: Phase, _summary: &Summary) -> bool {
        true
    }
    /// Returns the next runs of [`Phase::ReportedRuns`] or [`Phase::Fixes`], or none to end that phase. Its runs so far have cost so
    /// much work.
    fn request(&mut self, _summary: &Summary, _spent: Work) -> Option<Request> {
        None
    }
    /// A run of a check has its verdict, but waits for the slow machine. The summary only gets it when it has finished.
    fn run_held(&mut self, _result: &RunResult, _is_cached: bool, _summary: &Summary) {}
    /// A check has planned more runs. The summary has the new numbers.
    fn planned(&mut self, _summary: &Summary) {}
    /// A run of a check takes so long that it waits for others.
    fn put_off(&mut self, _test: &Test) {}
    /// A check has a new estimate of its time.
    fn expects(&mut self, _outlook: Outlook) {}
    /// The workers of a check are doing this.
    fn working(&mut self, _activities: &[Activity]) {}
    /// Ctrl-C has stopped a run that had an error already. The summary does not contain it.
    fn run_interrupted(&mut self, _result: RunResult) {}
    /// A trace could not be stored. No more traces will be written.
    fn trace_failed(&mut self, error: &io::Error);
    /// Returns whether the runs so far have shown the failure that the campaign searches.
    fn has_found_failure(&self) -> bool {
        false
    }
    /// Nothing has happened for a moment. A progress display can redraw itself.
    fn tick(&mut self) {}
}
