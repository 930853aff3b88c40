//! What a worker of a [`CampaignSession`] does with one run: it waits for its program, and takes it from the cache or plays it.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use super::budget;
use super::budget::WorkUnits;
use super::cache::{CachedCost, CachedRunKey, FinishedRun};
use super::engine::WorkerHandle;
use super::schedule::NextRun;
use super::session::{CampaignSession, RunConditions, WorkerReport};
use crate::runner::campaign::RunResult;
use crate::runner::run::attempt::PreparedRun;
use crate::runner::run::traces::TraceInMemory;
use crate::sim::base::Seed;
use crate::tester::lab::Test;

/// Number of instructions from which a first run is not repeated. A solution in Go has no way to depend on more than the seed,
/// so this check is only worth a little time there. One in Rust counts no instructions.
const EXPENSIVE: u64 = 50_000_000;

/// How often a worker looks whether the faster code, or an explanation, is ready.
const LOOK_INTERVAL: Duration = Duration::from_millis(5);

impl CampaignSession {
    /// Gets the result of a run in a worker, unless it needs more instructions than its allowance. Returns false if the worker
    /// is no longer needed.
    pub(super) fn run(
        &self,
        next: NextRun,
        conditions: &RunConditions,
        worker: &WorkerHandle<'_, (NextRun, WorkerReport)>,
    ) -> bool {
        let test = &self.campaign.tests[next.list].test;
        // The listener may be explaining a failure, and gets the core of one worker for that.
        if conditions.is_for_verdict && worker.is_first() {
            worker.unwatched(next, || self.wait_while(|| self.unheard_failures.load(Ordering::Relaxed) > 0));
        }
        if !self.build(next, worker) {
            // A check still gives the other labs their verdicts.
            if !self.options.has_budget {
                self.stop.end_with_failure();
            }
            return worker.finish();
        }
        // Most code that depends on more than the seed shows this in its first run.
        let is_checked = self.repeats_first && next.item == 1;
        let key = CachedRunKey { iteration: next.item, seed: self.seed_of(next), is_checked, is_held: false };
        let held_key = CachedRunKey { is_held: true, ..key };
        let allowance = conditions.allowances.get(&next.list).copied().unwrap_or(u64::MAX);
        let mut trace_error = None;
        // With the held run from the cache, a check has the same order as without the cache.
        let may_hold = conditions.is_for_verdict && self.options.holds_runs;
        let cached_held = may_hold.then(|| self.cached(test, held_key)).flatten();
        let cached = if cached_held.is_some() { None } else { self.cached(test, key) };
        let is_cached = cached.is_some();
        let known = cached.or(cached_held).or_else(|| self.held().get(&(next.list, next.item)).cloned());
        let is_known = known.is_some();
        let mut finished = known.or_else(|| self.play_normal(next, key, allowance, worker, &mut trace_error));
        let slow_seed =
            finished.as_ref().filter(|_| !is_cached).and_then(|run| run.result.run.slow_seed(test, key.seed));
        let is_held = slow_seed.is_some() && may_hold;
        if let Some(seed) = slow_seed.filter(|_| !is_held) {
            finished = finished.map(|normal| self.play_slow(next, normal, seed, worker, &mut trace_error));
        }
        if worker.pulse().is_cancelled() {
            if let Some(FinishedRun { result, .. }) = finished
                && !self.held().contains_key(&(next.list, next.item))
                && let Some(run) = result.run.until_interruption()
                && worker.finish()
            {
                worker.report((next, WorkerReport::Interrupted(Box::new(RunResult { run, ..result }))));
            }
            return false;
        }
        let Some(finished) = finished.filter(|finished| finished.cost.instructions <= allowance) else {
            return !worker.finish() || worker.report((next, WorkerReport::PutOff));
        };
        let cache = self.options.cache.as_deref();
        if is_held {
            // Many checks end with Ctrl-C before they get to the slow machine.
            cache.filter(|_| !is_known).inspect(|cache| finished.write(*cache, test, held_key));
            if !worker.finish() {
                return true;
            }
            self.note_unheard(&finished.result);
            return worker.report((next, WorkerReport::Held { run: Box::new(finished), is_cached: is_known }));
        }
        if let Some(cache) = cache.filter(|_| !is_cached) {
            finished.write(cache, test, key);
        }
        let FinishedRun { mut result, cost, trace } = finished;
        worker.counted(next, result.run.events);
        let shared = cache.and_then(|cache| cache.trace_path(test, &key.name()));
        let trace_error = self.store_trace(&mut result, trace, shared.as_deref()).err().or(trace_error);
        // If the run was aborted, its result has been reported already.
        if !worker.finish() {
            return true;
        }
        let result = Box::new(self.counted(result));
        self.note_unheard(&result);
        worker.report((next, WorkerReport::Finished { result, work: cost.work, is_cached, trace_error }))
    }

    fn cached(&self, test: &Arc<Test>, key: CachedRunKey) -> Option<FinishedRun> {
        let cache = self.options.cache.as_deref()?;
        FinishedRun::read(cache, test, key, self.traces.recording(), self.campaign.config.wording())
    }

    /// Waits until the program of a run is ready. Returns false if it does not compile.
    fn build(&self, next: NextRun, worker: &WorkerHandle<'_, (NextRun, WorkerReport)>) -> bool {
        let test = &self.campaign.tests[next.list].test;
        let Some(builder) = self.options.builder.as_ref().filter(|builder| !builder.is_built(test)) else {
            return true;
        };
        // On a thread outside of the workers' pool, the compilers can use all cores.
        let built = worker.compiling(next, || std::thread::scope(|scope| scope.spawn(|| builder.build(test)).join()));
        built.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    }

    /// Waits for the faster code of a run, if it gets any. Runs in the slower code would take the cores from the compiler.
    fn optimise(&self, next: NextRun, worker: &WorkerHandle<'_, (NextRun, WorkerReport)>) {
        let test = &self.campaign.tests[next.list].test;
        if let Some(builder) = self.options.builder.as_ref().filter(|builder| builder.optimise(test)) {
            worker.compiling(next, || self.wait_while(|| builder.optimise(test)));
        }
    }

    fn wait_while(&self, is_busy: impl Fn() -> bool) {
        while is_busy() && self.stop.reason().is_none() {
            std::thread::sleep(LOOK_INTERVAL);
        }
    }

    /// Plays a run on the normal machine with its repetitions. Returns none if it exceeds its allowance.
    fn play_normal(
        &self,
        next: NextRun,
        CachedRunKey { seed, is_checked, .. }: CachedRunKey,
        allowance: u64,
        worker: &WorkerHandle<'_, (NextRun, WorkerReport)>,
        trace_error: &mut Option<io::Error>,
    ) -> Option<FinishedRun> {
        self.optimise(next, worker);
        let attempt = self.prepared(next, worker);
        let twice = || self.campaign.check_determinism || is_checked && attempt.pulse.instructions() < EXPENSIVE;
        attempt.pulse.set_allowance(allowance);
        let normal = attempt.play_twice_if(self.traces.recording(), twice);
        attempt.pulse.set_allowance(u64::MAX);
        let instructions = attempt.pulse.instructions();
        if instructions > allowance {
            return None;
        }
        // A run on the slow machine costs about as much again.
        let machines = 1 + WorkUnits::from(normal.run.slow_seed(attempt.test, seed).is_some());
        let comparison =
            if attempt.config.step_watch_of(attempt.test, seed).is_some() { budget::COMPARISON } else { 0 };
        let work = (machines + comparison) * budget::work(&normal.run, instructions);
        *trace_error = normal.error;
        let trace = compressed(normal.trace, trace_error);
        Some(FinishedRun {
            result: self.result(next, normal.run, normal.cpu),
            cost: CachedCost { work, instructions },
            trace,
        })
    }

    /// Plays the run with this seed on the slow machine. Returns the result of the iteration.
    fn play_slow(
        &self,
        next: NextRun,
        mut finished: FinishedRun,
        seed: Seed,
        worker: &WorkerHandle<'_, (NextRun, WorkerReport)>,
        trace_error: &mut Option<io::Error>,
    ) -> FinishedRun {
        self.optimise(next, worker);
        let slow = self.prepared(next, worker).play_slow(seed, self.traces.recording());
        let result = &mut finished.result;
        result.cpu += slow.cpu;
        // Half a run must not replace a whole one.
        if !worker.pulse().is_cancelled()
            && let Some(run) = result.run.replaced_by(slow.run, &result.test)
        {
            result.run = run;
            result.seed = seed;
            *trace_error = slow.error;
            finished.trace = compressed(slow.trace, trace_error);
        }
        finished
    }

    fn prepared(&self, next: NextRun, worker: &WorkerHandle<'_, (NextRun, WorkerReport)>) -> PreparedRun<'_> {
        let (test, config) = (&self.campaign.tests[next.list].test, &self.campaign.config);
        PreparedRun { test, config, seed: self.seed_of(next), pulse: worker.pulse(), suspects: &self.suspects }
    }
}

fn compressed(trace: Option<TraceInMemory>, trace_error: &mut Option<io::Error>) -> Option<Vec<u8>> {
    trace?.compressed().map_err(|error| *trace_error = Some(error)).ok()
}
