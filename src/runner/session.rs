//! Plays the runs of a campaign in this process.
#![expect(clippy::disallowed_types, reason = "a campaign measures real time, which no run sees")]

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use super::attempt::{Attempt, Played};
use super::campaign::{Campaign, Planned, RunResult};
use super::ending::Ending;
use super::engine::{Event, Worker, Workers};
use super::play::Run;
use super::progress::Progress;
use super::schedule::{Next, Order, Schedule, Todo};
use super::search::Claim;
use super::stop::Stop;
use super::summary::Summary;
use super::suspects::Suspects;
use super::traces::TraceFolder;
use crate::api::install_logger;
use crate::base::Seed;

/// Things that a campaign shares with its surroundings.
pub struct Controls {
    /// The caller sets this flag to end the campaign early.
    pub interrupted: Arc<AtomicBool>,
    /// The folder for traces.
    pub traces: Arc<TraceFolder>,
}

/// Receives the events of a campaign, in the thread that called [`run`].
pub trait Listener {
    /// A run has finished.
    fn run_finished(&mut self, result: &RunResult, summary: &Summary);
    /// All runs that had to be played first have finished. `played` is their number, and `failed` of them did not
    /// pass.
    fn first_finished(&mut self, _played: u64, _failed: u64) {}
    /// A trace could not be stored. No more traces will be written.
    fn trace_failed(&mut self, error: &io::Error);
    /// Nothing has happened for a moment. A progress display can redraw itself.
    fn tick(&mut self) {}
}

/// What a worker reports: the result of a run, and why its trace could not be stored.
type Report = Box<(RunResult, Option<io::Error>)>;

/// Plays the runs of a campaign that `progress` lacks, and reports them to `listener`. Returns the summary of all
/// runs.
///
/// Runs that come first are all played before any other run starts. If one of them fails, no other run is played.
///
/// # Errors
/// If the worker threads cannot be started.
pub fn run(
    campaign: Campaign,
    mut progress: Progress,
    controls: Controls,
    listener: &mut dyn Listener,
) -> io::Result<Summary> {
    install_logger();
    let (first, mut done, suspected) = (progress.take_first(), progress.take_done(), progress.take_suspected());
    let (mut summary, repeats_first) = (progress.summary, progress.repeats_first);
    let deadline = campaign.time_budget.and_then(|budget| Instant::now().checked_add(budget));
    let stop = Stop::new(&controls.interrupted, deadline).after_failures(campaign.max_failures, summary.failed());
    let session =
        Arc::new(Session { campaign, traces: controls.traces, stop, suspects: Suspects::default(), repeats_first });
    let runs: u64 = first.iter().map(|iterations| iterations.len() as u64).sum();
    if runs > 0 {
        let before = summary.played();
        let todo = first.iter().cloned().map(|iterations| Box::new(iterations.into_iter()) as Todo);
        session.perform(Schedule::new(Order::InTurn, todo), &mut summary, listener)?;
        let (played, failed) = (summary.played() - before, summary.failed());
        if played == runs {
            listener.first_finished(played, failed);
        }
        if failed > 0 {
            // Other runs are left, so the ending is `Stuck`. But all first runs were played, and the campaign ends
            // because some of them failed.
            if played == runs && summary.ending == Some(Ending::Stuck) {
                summary.ending = Some(Ending::Failures);
            }
            return Ok(summary);
        }
        done.iter_mut().zip(first).for_each(|(done, mut first)| done.append(&mut first));
    }
    session.perform(session.rest(done, suspected), &mut summary, listener)?;
    Ok(summary)
}

/// What all workers share.
struct Session {
    campaign: Campaign,
    traces: Arc<TraceFolder>,
    stop: Stop,
    suspects: Suspects,
    repeats_first: bool,
}

impl Session {
    /// Returns the planned iterations that are not done. A search begins with the `suspected` ones among them.
    fn rest(&self, done: Vec<BTreeSet<u64>>, suspected: Vec<BTreeSet<u64>>) -> Schedule {
        let (campaign, mut claims) = (&self.campaign, vec![]);
        let todo = |((planned, mut done), mut suspected): ((&Planned, BTreeSet<u64>), BTreeSet<u64>)| {
            let planned_range = 1..=planned.iterations.unwrap_or(u64::MAX);
            suspected.retain(|one| planned_range.contains(one) && campaign.slice.has(*one) && done.insert(*one));
            claims.push(Claim::new(planned.test.prospect(), suspected.len() as u64));
            let others = campaign.slice.iterations(planned.iterations).filter(move |other| !done.contains(other));
            Box::new(suspected.into_iter().chain(others)) as Todo
        };
        let lists: Vec<Todo> = campaign.tests.iter().zip(done).zip(suspected).map(todo).collect();
        if campaign.is_search() {
            Schedule::searching(lists.into_iter(), claims.into_iter())
        } else {
            Schedule::new(Order::LongestFirst, lists.into_iter())
        }
    }

    /// Plays the runs of a schedule. Returns when every worker has left or is stuck.
    fn perform(
        self: &Arc<Session>,
        schedule: Schedule,
        summary: &mut Summary,
        listener: &mut dyn Listener,
    ) -> io::Result<()> {
        let Campaign { jobs, patience, .. } = self.campaign;
        let session = self.clone();
        let play = move |next, (): &mut (), worker: &Worker<'_, Report>| session.play(next, worker);
        let mut finish = |result: &RunResult, listener: &mut dyn Listener| {
            summary.add(result);
            listener.run_finished(result, summary);
        };
        let mut trace_failed = false;
        let mut workers = Workers::start(jobs, schedule, &self.stop, play)?.with_patience(patience);
        while let Some(event) = workers.next() {
            // One run in Go can take minutes.
            if self.stop.reason() == Some(Ending::Interrupted) {
                workers.cancel();
            }
            match event {
                Event::Report(report) => {
                    let (result, trace_error) = *report;
                    if let Some(error) = trace_error.filter(|_| !trace_failed) {
                        trace_failed = true;
                        listener.trace_failed(&error);
                    }
                    finish(&result, listener);
                }
                Event::Stuck(next, run) => finish(&self.result(next, *run, patience), listener),
                Event::Idle => listener.tick(),
            }
        }
        let ending = || self.stop.reason().unwrap_or(Ending::Stuck);
        summary.ending = Some(if summary.has_all() { Ending::Complete } else { ending() });
        Ok(())
    }

    /// Plays a run in a worker. Returns false if nobody needs its result.
    fn play(&self, next: Next, worker: &Worker<'_, Report>) -> bool {
        let test = &self.campaign.tests[next.list].test;
        let (player, seed, suspects) = (self.campaign.player, self.seed_of(next), &self.suspects);
        let attempt = Attempt { test, player, seed, pulse: worker.pulse(), suspects };
        // Most code that depends on more than the seed shows this in its first run.
        let twice = self.campaign.check_determinism || self.repeats_first && next.item == 1;
        let Played { run, cpu, trace: recorded, mut error } = attempt.play(self.traces.recording(), twice);
        if attempt.pulse.is_cancelled() {
            return false;
        }
        worker.counted(next, run.events);
        let (mut trace, passed) = (None, run.outcome.passed());
        match recorded.map(|recorded| self.traces.store(&test.info, next.item, seed, passed, recorded)) {
            Some(Ok(path)) => trace = Some(path),
            Some(Err(wrong)) => error = Some(wrong),
            None => self.traces.note_unrecorded(passed),
        }
        // If the run was aborted, its result has been reported already.
        !worker.finish() || worker.report(Box::new((RunResult { trace, ..self.result(next, run, cpu) }, error)))
    }

    /// Returns the result of a run without a trace. Counts it if it failed.
    fn result(&self, next: Next, run: Run, cpu: Duration) -> RunResult {
        if !run.outcome.passed() {
            self.stop.count_failure();
        }
        let test = self.campaign.tests[next.list].test.info.clone();
        RunResult { test, iteration: next.item, seed: self.seed_of(next), run, cpu, trace: None }
    }

    fn seed_of(&self, next: Next) -> Seed {
        self.campaign.tests[next.list].test.info.seed_of_run(self.campaign.seed, next.item)
    }
}
