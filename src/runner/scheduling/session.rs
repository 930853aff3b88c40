//! Plays the runs of a campaign in this process.
#![expect(clippy::disallowed_types, reason = "a campaign measures real time, which no run sees")]

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use crossbeam::atomic::AtomicCell;

use super::budget::{self, Allowances, Work};
use super::cache::{Cache, Cost, FinishedRun, Key};
use super::engine::{Event, Worker, Workers};
use super::schedule::{Next, Order, Schedule, Todo};
use super::search::Claim;
use super::stop::Stop;
use crate::base::Seed;
use crate::lab::Test;
use crate::runner::campaign::{CampaignSpec, Planned, RunResult};
use crate::runner::ending::Ending;
use crate::runner::results::summary::{Summary, UnfinishedRun};
use crate::runner::run::attempt::{self, PreparedRun};
use crate::runner::run::run_result::Run;
use crate::runner::run::suspects::Suspects;
use crate::runner::run::traces::{Recorded, TraceFolder};
use crate::runner::storage::progress::Progress;

/// Number of instructions from which a first run is not repeated. A solution in Go has no way to depend on more than the seed,
/// so this check is only worth a little time there. One in Rust counts no instructions.
const EXPENSIVE: u64 = 50_000_000;

/// How often a worker looks whether the faster code is ready.
const LOOK_INTERVAL: Duration = Duration::from_millis(20);

/// Compiles the parts of an implementation while a campaign runs.
pub(crate) trait Builder: Send + Sync {
    /// Returns whether a test can be played at once.
    fn is_built(&self, test: &Test) -> bool;
    /// Compiles what a test needs. Returns false if that fails.
    fn build(&self, test: &Test) -> bool;
    /// Returns whether that has failed.
    fn is_broken(&self, test: &Test) -> bool;
    /// Learns how much work is left for some tests. It compiles their programs to faster code if that pays.
    fn expect(&self, work: &[(&Test, Work)]);
    /// Returns whether it is doing this for a test.
    fn is_optimising(&self, test: &Test) -> bool;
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
    /// None if each run is played.
    pub(crate) cache: Option<Arc<dyn Cache>>,
}

/// Things that a campaign shares with its surroundings.
pub struct Controls {
    /// The caller sets this flag to end the campaign early.
    pub interrupted: Arc<AtomicBool>,
    /// The folder for traces.
    pub traces: Arc<TraceFolder>,
}

/// What a check does before its own rounds.
pub(crate) enum Opening {
    /// It plays these iterations of the test with this index, and asks again.
    Play(usize, Vec<u64>),
    /// The same for the run with this seed, which comes from another campaign. It gets the iteration 0.
    Repeat(usize, Seed),
    GoOn,
    /// It plays nothing else.
    End,
}

/// Receives the events of a campaign, in the thread that has started it.
pub(crate) trait Listener {
    /// A run has finished.
    fn run_finished(&mut self, result: &RunResult, summary: &Summary);
    /// All runs that had to be played first have finished. `played` is their number, and `failed` of them did not
    /// pass.
    fn first_finished(&mut self, _played: u64, _failed: u64) {}
    /// A campaign with a budget of work is about to begin. The runs of its opening have cost so much work.
    fn opening(&mut self, _summary: &Summary, _spent: Work) -> Opening {
        Opening::GoOn
    }
    /// A campaign with a budget of work has planned more runs. The summary has the new numbers.
    fn planned(&mut self, _summary: &Summary) {}
    /// A run of such a campaign takes so long that it waits for others.
    fn put_off(&mut self, _test: &Test) {}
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

/// What a worker reports.
enum Report {
    Finished {
        result: Box<RunResult>,
        work: Work,
        is_cached: bool,
        trace_error: Option<io::Error>,
    },
    PutOff,
    /// Ctrl-C has stopped a run that had an error already.
    Interrupted(Box<RunResult>),
}

/// What has become of a run.
pub(super) enum Played<'a> {
    Finished(&'a Run, Work),
    /// It has exceeded its allowance, and has no result yet.
    PutOff,
}

/// What all workers share.
pub(super) struct Session {
    pub(super) campaign: CampaignSpec,
    pub(super) options: Options,
    pub(super) stop: Stop,
    traces: Arc<TraceFolder>,
    suspects: Suspects,
    repeats_first: bool,
    /// The seed of the current [`Opening::Repeat`].
    pub(super) repeated_seed: AtomicCell<Option<Seed>>,
}

impl Session {
    /// `progress` has the runs of earlier sessions.
    pub(super) fn new(
        campaign: CampaignSpec,
        progress: &Progress,
        controls: Controls,
        options: Options,
    ) -> Arc<Session> {
        let deadline = campaign.time_budget.and_then(|budget| Instant::now().checked_add(budget));
        let stop = Stop::new(&controls.interrupted, deadline);
        Arc::new(Session {
            stop: stop.after_failures(campaign.max_failures, progress.summary.failed()),
            campaign,
            options,
            traces: controls.traces,
            suspects: Suspects::default(),
            repeats_first: progress.repeats_first,
            repeated_seed: AtomicCell::new(None),
        })
    }

    /// Returns the planned iterations that are not done. A search begins with the `suspected` ones among them.
    pub(super) fn rest(&self, done: Vec<BTreeSet<u64>>, suspected: Vec<BTreeSet<u64>>) -> Schedule {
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
        self.options.builder.as_ref().is_none_or(|builder| builder.is_built(test))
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

    /// Plays the runs of a schedule, until every worker has left or is stuck. `each` hears of a run before the listener.
    pub(super) fn perform(
        self: &Arc<Session>,
        schedule: Schedule,
        allowances: Allowances,
        summary: &mut Summary,
        listener: &mut dyn Listener,
        each: &mut dyn FnMut(Next, Played<'_>),
    ) -> io::Result<()> {
        let CampaignSpec { jobs, patience, .. } = self.campaign;
        let session = self.clone();
        let play = move |next: Next, (): &mut (), worker: &Worker<'_, (Next, Report)>| {
            session.play(next, allowances.get(&next.list).copied().unwrap_or(u64::MAX), worker)
        };
        let (mut trace_failed, mut unfinished) = (false, None);
        let mut workers = Workers::start(jobs, schedule, &self.stop, play)?.with_patience(patience);
        while let Some(event) = workers.next() {
            // One run in Go can take minutes.
            if self.stop.reason() == Some(Ending::Interrupted) {
                unfinished.get_or_insert_with(|| workers.cancel());
            }
            let (next, result, work) = match event {
                Event::Report((next, Report::Finished { result, work, is_cached, trace_error })) => {
                    if let Some(error) = trace_error.filter(|_| !trace_failed) {
                        trace_failed = true;
                        listener.trace_failed(&error);
                    }
                    summary.tests[next.list].cached += u64::from(is_cached);
                    (next, *result, work)
                }
                Event::Report((next, Report::PutOff)) => {
                    each(next, Played::PutOff);
                    listener.put_off(&self.campaign.tests[next.list].test);
                    continue;
                }
                Event::Report((_, Report::Interrupted(result))) => {
                    listener.run_interrupted(*result);
                    continue;
                }
                Event::Stuck(next, run) => (next, self.counted(self.result(next, *run, patience)), Work::MAX),
                Event::Idle => {
                    listener.tick();
                    continue;
                }
            };
            unfinished.iter_mut().for_each(|runs| runs.retain(|(other, _)| *other != next));
            each(next, Played::Finished(&result.run, work));
            summary.add(&result);
            listener.run_finished(&result, summary);
            if listener.has_found_failure() {
                self.stop.end_with_failure();
            }
        }
        for (next, reached) in unfinished.unwrap_or_default() {
            summary.unfinished.push(UnfinishedRun { test: next.list, seed: self.seed_of(next), reached });
        }
        let ending = || self.stop.reason().unwrap_or(Ending::Stuck);
        summary.ending = Some(if summary.has_all() { Ending::Complete } else { ending() });
        Ok(())
    }

    /// Gets the result of a run in a worker, unless it needs more instructions than its `allowance`. Returns false if the worker
    /// is no longer needed.
    fn play(&self, next: Next, allowance: u64, worker: &Worker<'_, (Next, Report)>) -> bool {
        let test = &self.campaign.tests[next.list].test;
        if !self.build(next, worker) {
            // A check still gives the other labs their verdicts.
            if !self.options.has_budget {
                self.stop.end_with_failure();
            }
            return worker.finish();
        }
        // Most code that depends on more than the seed shows this in its first run.
        let is_checked = self.repeats_first && next.item == 1;
        let key = Key { iteration: next.item, seed: self.seed_of(next), is_checked };
        let (cache, recording) = (self.options.cache.as_deref(), self.traces.recording());
        let cached =
            cache.and_then(|cache| FinishedRun::read(cache, test, key, recording, self.campaign.config.wording()));
        let (is_cached, mut trace_error) = (cached.is_some(), None);
        let finished = cached.or_else(|| self.play_anew(next, key, allowance, worker, &mut trace_error));
        if worker.pulse().is_cancelled() {
            if let Some(FinishedRun { result, .. }) = finished
                && let Some(run) = result.run.until_interruption()
                && worker.finish()
            {
                worker.report((next, Report::Interrupted(Box::new(RunResult { run, ..result }))));
            }
            return false;
        }
        let Some(finished) = finished.filter(|finished| finished.cost.instructions <= allowance) else {
            return !worker.finish() || worker.report((next, Report::PutOff));
        };
        if let Some(cache) = cache.filter(|_| !is_cached) {
            finished.write(cache, test, key);
        }
        let FinishedRun { mut result, cost, trace } = finished;
        worker.counted(next, result.run.events);
        let passed = result.run.outcome.passed();
        let shared = cache.and_then(|cache| cache.trace_path(test, &key.name()));
        match trace.map(|trace| self.traces.store(&test.info, next.item, result.seed, passed, trace, shared.as_deref()))
        {
            Some(Ok(path)) => result.trace = Some(path),
            Some(Err(error)) => trace_error = Some(error),
            None => self.traces.note_unrecorded(passed),
        }
        // If the run was aborted, its result has been reported already.
        if !worker.finish() {
            return true;
        }
        let result = Box::new(self.counted(result));
        worker.report((next, Report::Finished { result, work: cost.work, is_cached, trace_error }))
    }

    /// Waits until the program of a run is ready. Returns false if it does not compile.
    fn build(&self, next: Next, worker: &Worker<'_, (Next, Report)>) -> bool {
        let test = &self.campaign.tests[next.list].test;
        let Some(builder) = &self.options.builder else { return true };
        if builder.is_built(test) && !builder.is_optimising(test) {
            return true;
        }
        worker.unwatched(next, || {
            // On a thread outside of the workers' pool, the compilers can use all cores.
            let built = std::thread::scope(|scope| scope.spawn(|| builder.build(test)).join());
            // Runs in the slower code would take the cores from the compiler.
            while builder.is_optimising(test) && self.stop.reason().is_none() {
                std::thread::sleep(LOOK_INTERVAL);
            }
            built.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })
    }

    /// Plays a run, and its repetitions. Returns none if it exceeds its allowance.
    fn play_anew(
        &self,
        next: Next,
        Key { seed, is_checked, .. }: Key,
        allowance: u64,
        worker: &Worker<'_, (Next, Report)>,
        trace_error: &mut Option<io::Error>,
    ) -> Option<FinishedRun> {
        let (test, config) = (&self.campaign.tests[next.list].test, &self.campaign.config);
        let attempt = PreparedRun { test, config, seed, pulse: worker.pulse(), suspects: &self.suspects };
        let twice = || self.campaign.check_determinism || is_checked && attempt.pulse.instructions() < EXPENSIVE;
        let recording = self.traces.recording();
        attempt.pulse.set_allowance(allowance);
        let normal = attempt.play_twice_if(recording, twice);
        attempt.pulse.set_allowance(u64::MAX);
        let instructions = attempt.pulse.instructions();
        if instructions > allowance {
            return None;
        }
        // A run on the slow machine costs about as much again.
        let machines = 1 + Work::from(normal.run.slow_seed(test, seed).is_some());
        let comparison = if config.step_watch_of(test, seed).is_some() { budget::COMPARISON } else { 0 };
        let work = (machines + comparison) * budget::work(&normal.run, instructions);
        let (seed, attempt::Played { run, cpu, trace, error }) = attempt.play_slow(normal, recording);
        *trace_error = error;
        let trace = trace.map(Recorded::compressed).transpose().unwrap_or_else(|error| {
            *trace_error = Some(error);
            None
        });
        let result = RunResult { seed, ..self.result(next, run, cpu) };
        Some(FinishedRun { result, cost: Cost { work, instructions }, trace })
    }

    /// Counts a run if it has failed.
    fn counted(&self, result: RunResult) -> RunResult {
        if !result.run.outcome.passed() {
            self.stop.count_failure();
        }
        result
    }

    /// Returns the result of a run without a trace.
    fn result(&self, next: Next, run: Run, cpu: Duration) -> RunResult {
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
        match self.repeated_seed.load() {
            Some(seed) if next.item == 0 => seed,
            _ => self.campaign.tests[next.list].test.info.seed_of_run(self.campaign.seed, next.item),
        }
    }
}
