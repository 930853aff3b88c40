//! Plays the runs of a campaign in this process.
#![expect(clippy::disallowed_types, reason = "a campaign measures real time, which no run sees")]

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use super::budget::{self, Budget, Work};
use super::engine::{Event, Worker, Workers};
use super::schedule::{Next, Order, Schedule, Todo};
use super::search::Claim;
use super::stop::Stop;
use crate::api::install_logger;
use crate::base::Seed;
use crate::lab::Test;
use crate::runner::campaign::{CampaignSpec, Planned, RunResult};
use crate::runner::ending::Ending;
use crate::runner::results::summary::Summary;
use crate::runner::run::attempt::{Played, PreparedRun};
use crate::runner::run::run_result::Run;
use crate::runner::run::suspects::Suspects;
use crate::runner::run::traces::TraceFolder;
use crate::runner::storage::progress::Progress;

/// Number of instructions from which a first run is not repeated. A solution in Go has no way to depend on more than the seed,
/// so this check is only worth a little time there. One in Rust counts no instructions.
const EXPENSIVE: u64 = 50_000_000;

/// Compiles the parts of an implementation while a campaign runs.
pub(crate) trait Builder: Send + Sync {
    /// Returns whether a test can be played at once.
    fn is_built(&self, test: &Test) -> bool;
    /// Compiles what a test needs. Returns false if that fails.
    fn build(&self, test: &Test) -> bool;
    /// Returns whether that has failed.
    fn is_broken(&self, test: &Test) -> bool;
}

/// How a campaign is played.
#[derive(Clone, Default)]
pub(crate) struct Options {
    /// Whether each test gets an equal share of work. Its iterations are then an upper limit.
    pub(crate) has_budget: bool,
    /// Whether such a campaign leaves out the tests that build on one that always fails.
    pub(crate) skips_later_parts: bool,
    /// The paths of the tests that bring no share of their own, because the user has not named them.
    pub(crate) added: Vec<String>,
    /// None if everything is compiled.
    pub(crate) builder: Option<Arc<dyn Builder>>,
}

/// Things that a campaign shares with its surroundings.
pub struct Controls {
    /// The caller sets this flag to end the campaign early.
    pub interrupted: Arc<AtomicBool>,
    /// The folder for traces.
    pub traces: Arc<TraceFolder>,
}

/// Receives the events of a campaign, in the thread that has started it.
pub(crate) trait Listener {
    /// A run has finished.
    fn run_finished(&mut self, result: &RunResult, summary: &Summary);
    /// All runs that had to be played first have finished. `played` is their number, and `failed` of them did not
    /// pass.
    fn first_finished(&mut self, _played: u64, _failed: u64) {}
    /// A campaign with a budget of work has planned more runs. The summary has the new numbers.
    fn planned(&mut self, _summary: &Summary) {}
    /// A trace could not be stored. No more traces will be written.
    fn trace_failed(&mut self, error: &io::Error);
    /// Returns whether the runs so far have shown the failure that the campaign searches.
    fn has_found_failure(&self) -> bool {
        false
    }
    /// Nothing has happened for a moment. A progress display can redraw itself.
    fn tick(&mut self) {}
}

/// What a worker reports: the result of a run, its work, and why its trace could not be stored.
type Report = Box<(RunResult, Work, Option<io::Error>)>;

/// Plays the runs of a campaign that `progress` lacks, and reports them to `listener`. Returns the summary of all
/// runs.
///
/// Runs that come first are all played before any other run starts. If one of them fails, no other run is played.
///
/// # Errors
/// If the worker threads cannot be started.
pub(crate) fn run_with(
    campaign: CampaignSpec,
    mut progress: Progress,
    controls: Controls,
    Options { has_budget, skips_later_parts, added, builder }: Options,
    listener: &mut dyn Listener,
) -> io::Result<Summary> {
    install_logger();
    let (first, mut done, suspected) = (progress.take_first(), progress.take_done(), progress.take_suspected());
    let (mut summary, repeats_first) = (progress.summary, progress.repeats_first);
    let deadline = campaign.time_budget.and_then(|budget| Instant::now().checked_add(budget));
    let stop = Stop::new(&controls.interrupted, deadline).after_failures(campaign.max_failures, summary.failed());
    let session = Arc::new(Session {
        campaign,
        traces: controls.traces,
        stop,
        suspects: Suspects::default(),
        repeats_first,
        has_budget,
        builder,
    });
    if has_budget {
        let budget = Budget::new(&session.campaign.tests, skips_later_parts, &added);
        session.perform_in_rounds(budget, &mut summary, listener)?;
        return Ok(summary);
    }
    let runs: u64 = first.iter().map(|iterations| iterations.len() as u64).sum();
    if runs > 0 {
        let before = summary.played();
        let todo = first.iter().cloned().map(|iterations| Box::new(iterations.into_iter()) as Todo);
        session.perform(Schedule::new(Order::InTurn, todo), None, &mut summary, listener)?;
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
    session.perform(session.rest(done, suspected), None, &mut summary, listener)?;
    Ok(summary)
}

/// What all workers share.
struct Session {
    campaign: CampaignSpec,
    traces: Arc<TraceFolder>,
    stop: Stop,
    suspects: Suspects,
    repeats_first: bool,
    has_budget: bool,
    builder: Option<Arc<dyn Builder>>,
}

impl Session {
    /// Returns the planned iterations that are not done. A search begins with the `suspected` ones among them.
    fn rest(&self, done: Vec<BTreeSet<u64>>, suspected: Vec<BTreeSet<u64>>) -> Schedule {
        let (campaign, mut claims) = (&self.campaign, vec![]);
        let todo = |((planned, mut done), mut suspected): ((&Planned, BTreeSet<u64>), BTreeSet<u64>)| {
            let planned_range = 1..=planned.iterations.unwrap_or(u64::MAX);
            suspected.retain(|one| planned_range.contains(one) && campaign.slice.has(*one) && done.insert(*one));
            claims.push(self.claim(&planned.test, suspected.len() as u64));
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

    fn is_built(&self, test: &Test) -> bool {
        self.builder.as_ref().is_none_or(|builder| builder.is_built(test))
    }

    /// Returns the claim of a test in a search. `earlier` of its runs have failed in the campaign before.
    fn claim(&self, test: &Test, earlier: u64) -> Claim {
        let claim = Claim::new(test.prospect(), earlier);
        if self.is_built(test) {
            return claim;
        }
        let tests = self.campaign.tests.iter().map(|planned| &planned.test);
        let of_lab = tests.filter(|other| other.lab() == test.lab());
        claim.unbuilt(of_lab.map(|other| other.prospect().weight).sum())
    }

    /// Plays the rounds of a [`Budget`], each in the order of the parts, and there with the cheapest test first.
    fn perform_in_rounds(
        self: &Arc<Session>,
        mut budget: Budget,
        summary: &mut Summary,
        listener: &mut dyn Listener,
    ) -> io::Result<()> {
        let tests = &self.campaign.tests;
        let order: Vec<_> =
            tests.iter().map(|Planned { test, .. }| (&test.info.part, test.prospect().events)).collect();
        let ranks: Vec<u64> =
            order.iter().map(|own| order.iter().filter(|other| *other < own).count() as u64).collect();
        while let Some(round) = budget.next_round() {
            // A test that waits for a later round is still planned.
            for (test, iterations) in summary.tests.iter_mut().zip(&round) {
                test.planned = Some((*iterations.end()).max(1));
            }
            listener.planned(summary);
            let schedule = Schedule::ranked(round.into_iter().map(|iterations| Box::new(iterations) as Todo), &ranks);
            self.perform(schedule, Some(&mut budget), summary, listener)?;
            // Ctrl-C also ends Go's compiler, which is no error of the solution.
            if let Some(builder) = self.builder.as_ref().filter(|_| self.stop.reason() != Some(Ending::Interrupted)) {
                (0..tests.len())
                    .filter(|test| builder.is_broken(&tests[*test].test))
                    .for_each(|test| budget.withdraw(test));
            }
            if summary.played() < budget.runs() {
                break;
            }
        }
        summary.skipped = budget.skipped();
        if summary.played() == budget.runs() && !summary.has_all() {
            summary.ending = Some(Ending::Failures);
        }
        Ok(())
    }

    /// Plays the runs of a schedule, until every worker has left or is stuck.
    fn perform(
        self: &Arc<Session>,
        schedule: Schedule,
        mut budget: Option<&mut Budget>,
        summary: &mut Summary,
        listener: &mut dyn Listener,
    ) -> io::Result<()> {
        let CampaignSpec { jobs, patience, .. } = self.campaign;
        let session = self.clone();
        let play = move |next, (): &mut (), worker: &Worker<'_, Report>| session.play(next, worker);
        let mut finish = |result: &RunResult, work: Work, listener: &mut dyn Listener| {
            if let Some(budget) = &mut budget {
                budget.count(summary.place_of(result), &result.run, work);
            }
            summary.add(result);
            listener.run_finished(result, summary);
            if listener.has_found_failure() {
                self.stop.end_with_failure();
            }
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
                    let (result, work, trace_error) = *report;
                    if let Some(error) = trace_error.filter(|_| !trace_failed) {
                        trace_failed = true;
                        listener.trace_failed(&error);
                    }
                    finish(&result, work, listener);
                }
                Event::Stuck(next, run) => finish(&self.result(next, *run, patience), Work::MAX, listener),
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
        if let Some(builder) = self.builder.as_ref().filter(|builder| !builder.is_built(test)) {
            // On a thread outside of the workers' pool, the compilers can use all cores.
            let build = || std::thread::scope(|scope| scope.spawn(|| builder.build(test)).join());
            if !worker.unwatched(next, build).unwrap_or_else(|panic| std::panic::resume_unwind(panic)) {
                // A check still gives the other labs their verdicts.
                if !self.has_budget {
                    self.stop.end_with_failure();
                }
                return worker.finish();
            }
        }
        let seed = self.seed_of(next);
        let attempt =
            PreparedRun { test, config: &self.campaign.config, seed, pulse: worker.pulse(), suspects: &self.suspects };
        // Most code that depends on more than the seed shows this in its first run.
        let is_checked = self.repeats_first && next.item == 1;
        let twice = || self.campaign.check_determinism || is_checked && attempt.pulse.instructions() < EXPENSIVE;
        let normal = attempt.play_twice_if(self.traces.recording(), twice);
        // A run on the slow machine costs about as much again.
        let machines = 1 + Work::from(normal.run.slow_seed(test, seed).is_some());
        let comparison = if self.campaign.config.step_watch_of(test, seed).is_some() { budget::COMPARISON } else { 0 };
        let work = (machines + comparison) * budget::work(&normal.run, attempt.pulse.instructions());
        let (seed, Played { run, cpu, trace: recorded, mut error }) =
            attempt.play_slow(normal, self.traces.recording());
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
        !worker.finish()
            || worker.report(Box::new((RunResult { seed, trace, ..self.result(next, run, cpu) }, work, error)))
    }

    /// Returns the result of a run without a trace. Counts it if it failed.
    fn result(&self, next: Next, run: Run, cpu: Duration) -> RunResult {
        if !run.outcome.passed() {
            self.stop.count_failure();
        }
        let test = self.campaign.tests[next.list].test.info.clone();
        RunResult {
            test,
            iteration: next.item,
            seed: self.seed_of(next),
            run,
            cpu,
            trace: None,
            wording: self.campaign.config.wording(),
        }
    }

    fn seed_of(&self, next: Next) -> Seed {
        self.campaign.tests[next.list].test.info.seed_of_run(self.campaign.seed, next.item)
    }
}
