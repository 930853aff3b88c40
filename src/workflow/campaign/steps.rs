//! The steps of a campaign: open it, run it, and locate its findings. The caller prints between them.
#![expect(clippy::disallowed_types, reason = "a campaign measures real time, which no run sees")]

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use indicatif::ProgressBar;

use super::gate::Gate;
use super::locate::locate;
use super::memory::Memory;
use super::plan::Plan;
use super::results::Results;
use super::revisit::Revisit;
use crate::memory::Tracker;
use crate::runner::internal::{
    Controls, Ending, Listener, Locations, MANIFEST, Manifest, Options, Progress, Summary, TraceFolder, run_with,
};
use crate::workflow::error::Failed;
use crate::workflow::interrupt::stop_on_signals;
use crate::workflow::output;

/// A campaign whose subject is built, and whose folder exists.
pub(crate) struct Campaign {
    pub(crate) plan: Plan,
    manifest: Manifest,
    pub(crate) traces: Arc<TraceFolder>,
    pub(crate) interrupted: Arc<AtomicBool>,
}

/// What changes while a campaign runs.
pub(crate) struct Start {
    /// The runs that are left.
    pub(crate) progress: Progress,
    pub(crate) results: Results,
    pub(crate) memory: Memory,
    pub(crate) tracker: Tracker,
    /// None unless it goes back to earlier problems.
    pub(crate) revisit: Option<Revisit>,
}

/// What the runs of a campaign have found.
pub(crate) struct Finished {
    pub(crate) manifest: Manifest,
    pub(crate) summary: Summary,
    pub(crate) elapsed: Duration,
    /// The cover profile, and its summary.
    pub(crate) coverage: Option<(String, String)>,
    /// The error of a lab that was only compiled when its first run was due.
    pub(crate) failed_build: Option<Failed>,
}

impl Campaign {
    /// Does all that can fail before the first run.
    pub(crate) fn open(mut plan: Plan) -> Result<(Campaign, Start), Failed> {
        let mut memory = Memory::open(&plan, &plan.manifest(), plan.storage.keeps_results);
        if plan.schedule.going_back.is_some() {
            memory.adapt(&mut plan);
        }
        let tracker = memory.tracker(&plan);
        let revisit = Revisit::plan(&plan, &tracker);
        if revisit.is_none() && plan.schedule.going_back.is_some_and(|how| how.only_confirms) {
            return Err(Failed::usage("these tests have no earlier problem that is still open; leave out --confirm"));
        }
        let first = revisit.as_ref().and_then(Revisit::first_test).map(|test| plan.selection.tests[test].test.clone());
        let shows_progress = plan.output.progress && !plan.output.quiet && plan.subject.is_in_go();
        let spinner = shows_progress.then(|| output::spinner("compiling"));
        plan.subject.builder(spinner.clone());
        let built = plan.build(first.as_slice());
        spinner.inspect(ProgressBar::finish_and_clear);
        built?;
        plan.cache = plan.cache_of(&plan.subject);
        // A wrong baseline must not leave an empty folder behind.
        let gate = Gate::open(&mut plan)?;
        // The name of a library is only known once it is built, and a gate can leave out tests.
        let manifest = plan.manifest();
        plan.reserve_folder().map_err(|error| cannot_trace(&plan, &error))?;
        let is_continued = plan.storage.traces.folder.join(MANIFEST).exists();
        let traces = TraceFolder::create(plan.storage.traces.clone()).map_err(|error| cannot_trace(&plan, &error))?;
        let traces = Arc::new(traces.compressing(!plan.storage.plain_traces));
        let mut progress = order_runs(&plan);
        let results = Results::open(&plan, &manifest, gate, &mut progress)?;
        let interrupted = stop_on_signals()?;
        plan.note_folder(is_continued);
        if let Some(folder) = results.folder() {
            memory.begin(folder);
        }
        Ok((Campaign { plan, manifest, traces, interrupted }, Start { progress, results, memory, tracker, revisit }))
    }

    pub(crate) fn is_interrupted(&self) -> bool {
        self.interrupted.load(Ordering::Relaxed)
    }

    /// Runs what `progress` lacks. Builds that are due meanwhile report to `bar`.
    pub(crate) fn run(
        &self,
        progress: Progress,
        bar: ProgressBar,
        listener: &mut impl Listener,
    ) -> Result<Finished, Failed> {
        let plan = &self.plan;
        let began = Instant::now();
        let controls = Controls { interrupted: self.interrupted.clone(), traces: self.traces.clone() };
        // A limit on failures must also count those that only the slow machine shows.
        let options = Options { holds_runs: plan.schedule.max_failures.is_none(), ..plan.run_options(Some(bar)) };
        let mut summary = run_with(plan.campaign(), progress, controls, options, listener).map_err(Failed::trouble)?;

        let failed_build = plan.subject.failed_build();
        if failed_build.is_some() {
            summary.ending = Some(Ending::Interrupted);
        }
        // Ctrl-C also ends Go's compiler, which is no error of the solution.
        let failed_build = failed_build.filter(|_| !self.is_interrupted());
        summary.has_failed_build = failed_build.is_some();
        let mut manifest = self.manifest.clone();
        if !plan.schedule.has_fixed_runs() {
            manifest.set_iterations(&summary);
        }
        self.traces.tidy();
        let elapsed = began.elapsed();
        // The later steps repeat runs, which must not count.
        let coverage = plan.subject.coverage(plan.output.verbose).filter(|_| summary.played() > 0);
        Ok(Finished { manifest, summary, elapsed, coverage, failed_build })
    }

    /// Adds the source lines of the findings. Those that are `known` are not searched again.
    pub(crate) fn locate(&self, summary: &mut Summary, known: Locations) {
        if !self.plan.schedule.verdict_only {
            summary.set_locations(locate(&self.plan, summary, known, &self.interrupted));
        }
    }
}

fn order_runs(plan: &Plan) -> Progress {
    let mut progress = Progress::new(&plan.campaign());
    progress.summary.mode = plan.schedule.mode;
    progress.summary.differences = plan.selection.differences.clone();
    progress.repeats_first = !plan.schedule.verdict_only;
    for &(test, iteration) in &plan.schedule.first {
        progress.put_first(test, iteration);
    }
    for &(test, iteration) in &plan.schedule.suspected {
        progress.suspect(test, iteration);
    }
    progress
}

fn cannot_trace(plan: &Plan, error: &io::Error) -> Failed {
    Failed::trouble(format!(
        "cannot write traces to {}: {error}; choose another folder with --out, or --traces none",
        plan.storage.traces.folder.display()
    ))
}
