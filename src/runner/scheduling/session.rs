//! Hands the runs of a campaign to the workers of this process, and passes their results on.
#![expect(clippy::disallowed_types, reason = "a campaign measures real time, which no run sees")]

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use crossbeam::atomic::AtomicCell;

use super::budget::{InstructionLimits, WorkUnits};
use super::cache::{Cache, FinishedRun};
use super::engine::{WorkerEvent, WorkerHandle, WorkerReports};
use super::listener::{CampaignEvent, CampaignListener};
use super::schedule::{NextRun, PendingIterations, RunQueue};
use super::search::TestPriority;
use super::stop::StopCondition;
use crate::api::install_logger;
use crate::runner::campaign::{CampaignSpec, PlannedTest, RunResult};
use crate::runner::ending::CampaignEnding;
use crate::runner::results::campaign_results::{CampaignResults, UnfinishedRun};
use crate::runner::run::run_result::Run;
use crate::runner::run::suspects::NondeterminismSuspects;
use crate::runner::run::traces::{KeepTraces, TraceDir, TraceOptions};
use crate::runner::storage::progress::CampaignProgress;
use crate::sim::base::Seed;
use crate::tester::lab::Test;

/// Compiles the parts of an implementation while a campaign runs.
pub(crate) trait OnDemandBuilder: Send + Sync {
    /// Returns whether a test can be played at once.
    fn is_built(&self, test: &Test) -> bool;
    /// Compiles what a test needs. Returns false if that fails.
    fn build(&self, test: &Test) -> bool;
    /// Returns whether that has failed.
    fn is_broken(&self, test: &Test) -> bool;
    /// Learns how much work is left for some tests, and decides whether faster code pays for their programs.
    fn expect(&self, work: &[(&Test, WorkUnits)]);
    /// Begins to compile that code for a test, if it pays. Returns whether that is still going on.
    fn optimise(&self, test: &Test) -> bool;
}

/// How a campaign is played.
#[derive(Clone, Default)]
pub(crate) struct SessionOptions {
    /// Whether each test gets an equal share of work. Its iterations are then an upper limit.
    pub(crate) has_budget: bool,
    /// Whether a check leaves out the tests that build on one that always fails.
    pub(crate) skips_later_parts: bool,
    /// The paths of the tests that bring no share of their own, because the user has not named them.
    pub(crate) added: Vec<String>,
    /// Whether the runs for its verdict wait for the slow machine until the verdict is known.
    pub(crate) holds_runs: bool,
    /// None if everything is compiled.
    pub(crate) builder: Option<Arc<dyn OnDemandBuilder>>,
    /// None if each run is played.
    pub(crate) cache: Option<Arc<dyn Cache>>,
    /// A search sets this flag once it has found its failure. No further run starts then.
    pub(crate) has_found_failure: Arc<AtomicBool>,
}

/// Things that a campaign shares with its surroundings.
pub(crate) struct CampaignControls {
    /// The caller sets this flag to end the campaign early.
    pub interrupted: Arc<AtomicBool>,
    /// The folder for traces.
    pub traces: Arc<TraceDir>,
}

impl CampaignControls {
    pub(crate) fn without_traces(interrupted: Arc<AtomicBool>) -> CampaignControls {
        let options = TraceOptions { keep: KeepTraces::Nothing, folder: Default::default(), budget: 0 };
        let traces = TraceDir::create(options).expect("without traces, it touches no file");
        CampaignControls { interrupted, traces: Arc::new(traces) }
    }
}

/// How the runs of one schedule are played.
#[derive(Default)]
pub(super) struct RunConditions {
    pub(super) allowances: InstructionLimits,
    /// Whether a student waits for their verdicts. The slow machine can then wait, but the explanation of a failure cannot.
    pub(super) is_for_verdict: bool,
}

/// What a worker reports.
pub(super) enum WorkerReport {
    Finished {
        result: Box<RunResult>,
        work: WorkUnits,
        is_cached: bool,
        trace_error: Option<io::Error>,
    },
    /// It lacks its run on the slow machine.
    Held {
        run: Box<FinishedRun>,
        is_cached: bool,
    },
    PutOff,
    /// Ctrl-C has stopped a run that had an error already.
    Interrupted(Box<RunResult>),
}

/// What has become of a run.
pub(super) enum FinishedAttempt<'a> {
    /// The slow machine may follow, but changes neither the verdict nor the work.
    Finished { result: &'a RunResult, work: WorkUnits, is_cached: bool },
    /// It has exceeded its allowance, and has no result yet.
    PutOff,
}

/// What all workers share.
pub(super) struct CampaignSession {
    pub(super) campaign: CampaignSpec,
    pub(super) options: SessionOptions,
    pub(super) stop: StopCondition,
    pub(super) traces: Arc<TraceDir>,
    pub(super) suspects: NondeterminismSuspects,
    pub(super) repeats_first: bool,
    /// The seed of the iteration 0, while a check repeats a run of another campaign.
    pub(super) repeated_seed: AtomicCell<Option<Seed>>,
    /// The runs that wait for the slow machine, by test and iteration.
    held: Mutex<BTreeMap<(usize, u64), FinishedRun>>,
    /// Number of failed runs that the listener has not dealt with yet.
    pub(super) unheard_failures: AtomicU64,
}

impl CampaignSession {
    /// `progress` has the runs of earlier sessions.
    pub(super) fn new(
        campaign: CampaignSpec,
        progress: &CampaignProgress,
        controls: CampaignControls,
        options: SessionOptions,
    ) -> Arc<CampaignSession> {
        install_logger();
        let deadline = campaign.time_budget.and_then(|budget| Instant::now().checked_add(budget));
        let stop = StopCondition::new(&controls.interrupted, deadline);
        Arc::new(CampaignSession {
            stop: stop.after_failures(campaign.max_failures, progress.summary.failed(), &options.has_found_failure),
            campaign,
            options,
            traces: controls.traces,
            suspects: NondeterminismSuspects::default(),
            repeats_first: progress.repeats_first,
            repeated_seed: AtomicCell::new(None),
            held: Mutex::default(),
            unheard_failures: AtomicU64::new(0),
        })
    }

    /// Returns the planned iterations that are not done. A search begins with the `suspected` ones among them.
    pub(super) fn rest(&self, done: Vec<BTreeSet<u64>>, suspected: Vec<BTreeSet<u64>>) -> RunQueue {
        let (campaign, mut claims, mut lengths) = (&self.campaign, vec![], vec![]);
        let todo = |((planned, mut done), mut suspected): ((&PlannedTest, BTreeSet<u64>), BTreeSet<u64>)| {
            let all = campaign.slice.count(planned.iterations).unwrap_or(u64::MAX);
            lengths.push(all.saturating_sub(done.len() as u64));
            let planned_range = 1..=planned.iterations.unwrap_or(u64::MAX);
            suspected.retain(|one| planned_range.contains(one) && campaign.slice.has(*one) && done.insert(*one));
            claims.push(self.claim(&planned.test, suspected.len() as u64));
            let others = campaign.slice.iterations(planned.iterations).filter(move |other| !done.contains(other));
            Box::new(suspected.into_iter().chain(others)) as PendingIterations
        };
        let lists: Vec<PendingIterations> = campaign.tests.iter().zip(done).zip(suspected).map(todo).collect();
        if campaign.is_search() {
            RunQueue::searching(lists.into_iter(), claims.into_iter())
        } else {
            RunQueue::together(lists.into_iter(), &lengths, campaign.jobs)
        }
    }

    fn is_built(&self, test: &Test) -> bool {
        self.options.builder.as_ref().is_none_or(|builder| builder.is_built(test))
    }

    /// Returns the claim of a test in a search. `earlier` of its runs have failed in the campaign before.
    fn claim(&self, test: &Test, earlier: u64) -> TestPriority {
        let claim = TestPriority::new(test.cost(), earlier);
        if self.is_built(test) {
            return claim;
        }
        let tests = self.campaign.tests.iter().map(|planned| &planned.test);
        let of_lab = tests.filter(|other| other.lab() == test.lab());
        claim.unbuilt(of_lab.map(|other| other.cost().weight).sum())
    }

    /// Plays the runs of a schedule, until every worker has left or is stuck. `each` hears of a run before the listener.
    pub(super) fn perform(
        self: &Arc<CampaignSession>,
        schedule: RunQueue,
        conditions: RunConditions,
        summary: &mut CampaignResults,
        listener: &mut CampaignListener<'_>,
        each: &mut dyn FnMut(NextRun, FinishedAttempt<'_>, &mut CampaignListener<'_>),
    ) -> io::Result<()> {
        let CampaignSpec { jobs, step_timeout, .. } = self.campaign;
        let session = self.clone();
        let play = move |next: NextRun, (): &mut (), worker: &WorkerHandle<'_, (NextRun, WorkerReport)>| {
            session.run(next, &conditions, worker)
        };
        let (mut trace_failed, mut unfinished) = (false, None);
        let mut workers = WorkerReports::start(jobs, schedule, &self.stop, play)?.with_patience(step_timeout);
        while let Some(event) = workers.next() {
            // One run in Go can take minutes.
            if self.stop.reason() == Some(CampaignEnding::Interrupted) {
                unfinished.get_or_insert_with(|| workers.cancel());
            }
            if self.options.has_budget {
                listener(CampaignEvent::Working(&workers.activities()));
            }
            let (next, result, work, is_cached) = match event {
                WorkerEvent::Report((next, WorkerReport::Finished { result, work, is_cached, trace_error })) => {
                    if let Some(error) = trace_error.filter(|_| !trace_failed) {
                        trace_failed = true;
                        listener(CampaignEvent::TraceFailed(&error));
                    }
                    summary.tests[next.list].cached += u64::from(is_cached);
                    (next, *result, work, is_cached)
                }
                WorkerEvent::Report((next, WorkerReport::Held { run: held, is_cached })) => {
                    let result = &held.result;
                    each(next, FinishedAttempt::Finished { result, work: held.cost.work, is_cached }, listener);
                    listener(CampaignEvent::RunHeld { result, is_cached, summary });
                    self.note_heard(result);
                    self.held().insert((next.list, next.item), *held);
                    continue;
                }
                WorkerEvent::Report((next, WorkerReport::PutOff)) => {
                    each(next, FinishedAttempt::PutOff, listener);
                    listener(CampaignEvent::PutOff(&self.campaign.tests[next.list].test));
                    continue;
                }
                WorkerEvent::Report((_, WorkerReport::Interrupted(result))) => {
                    listener(CampaignEvent::RunInterrupted(&result));
                    continue;
                }
                WorkerEvent::Stuck(next, run) => {
                    let result = self.counted(self.result(next, *run, step_timeout));
                    self.note_unheard(&result);
                    (next, result, WorkUnits::MAX, false)
                }
                WorkerEvent::Idle => {
                    listener(CampaignEvent::Tick);
                    continue;
                }
            };
            self.held().remove(&(next.list, next.item));
            unfinished.iter_mut().for_each(|runs| runs.retain(|(other, _)| *other != next));
            each(next, FinishedAttempt::Finished { result: &result, work, is_cached }, listener);
            summary.add(&result);
            listener(CampaignEvent::RunFinished(&result, summary));
            self.note_heard(&result);
        }
        for (next, reached) in unfinished.unwrap_or_default() {
            if !self.held().contains_key(&(next.list, next.item)) {
                summary.unfinished.push(UnfinishedRun { test: next.list, seed: self.seed_of(next), reached });
            }
        }
        let ending = || self.stop.reason().unwrap_or(CampaignEnding::Stuck);
        summary.ending = Some(if summary.has_all() { CampaignEnding::Complete } else { ending() });
        Ok(())
    }

    /// Returns the runs that wait for the slow machine. Playing one of them again finishes it.
    pub(super) fn held_runs(&self) -> BTreeSet<(usize, u64)> {
        self.held().keys().copied().collect()
    }

    /// Adds these runs to the summary as they are, because the campaign ends early.
    pub(super) fn release_held(&self, summary: &mut CampaignResults, listener: &mut CampaignListener<'_>) {
        let held = std::mem::take(&mut *self.held());
        for FinishedRun { mut result, trace, .. } in held.into_values() {
            if let Err(error) = self.store_trace(&mut result, trace, None) {
                listener(CampaignEvent::TraceFailed(&error));
            }
            summary.add(&result);
            listener(CampaignEvent::RunFinished(&result, summary));
        }
    }

    pub(super) fn held(&self) -> MutexGuard<'_, BTreeMap<(usize, u64), FinishedRun>> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// `shared` is the file in which the cache has the same trace.
    pub(super) fn store_trace(
        &self,
        result: &mut RunResult,
        trace: Option<Vec<u8>>,
        shared: Option<&Path>,
    ) -> io::Result<()> {
        let passed = result.run.outcome.passed();
        match trace {
            Some(trace) => {
                let path = self.traces.store(&result.test, result.iteration, result.seed, passed, trace, shared)?;
                result.trace = Some(path);
            }
            None => self.traces.note_unrecorded(passed),
        }
        Ok(())
    }

    pub(super) fn note_unheard(&self, result: &RunResult) {
        self.unheard_failures.fetch_add(u64::from(!result.run.outcome.passed()), Ordering::Relaxed);
    }

    fn note_heard(&self, result: &RunResult) {
        self.unheard_failures.fetch_sub(u64::from(!result.run.outcome.passed()), Ordering::Relaxed);
    }

    /// Counts a run if it has failed.
    pub(super) fn counted(&self, result: RunResult) -> RunResult {
        if !result.run.outcome.passed() {
            self.stop.count_failure();
        }
        result
    }

    /// Returns the result of a run without a trace.
    pub(super) fn result(&self, next: NextRun, run: Run, cpu: Duration) -> RunResult {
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

    pub(super) fn seed_of(&self, next: NextRun) -> Seed {
        match self.repeated_seed.load() {
            Some(seed) if next.item == 0 => seed,
            _ => self.campaign.tests[next.list].test.info.seed_of_run(self.campaign.seed, next.item),
        }
    }
}
