//! The steps of a campaign: open it, run it, and locate its findings. The caller prints between them.
#![expect(clippy::disallowed_types, reason = "a campaign measures real time, which no run sees")]

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use indicatif::ProgressBar;

use super::gate::Gate;
use super::known::KnownProblems;
use super::locate::locate;
use super::plan::Plan;
use super::results::Results;
use crate::runner::internal::{
    Controls, Ending, Listener, Locations, MANIFEST, Manifest, Progress, StoredCampaign, Summary, TraceFolder, run_with,
};
use crate::workflow::error::Failed;
use crate::workflow::folders::history::previous_campaign;
use crate::workflow::interrupt::stop_on_signals;

/// A campaign whose subject is built, and whose folder exists.
pub(crate) struct Campaign {
    pub(crate) plan: Plan,
    manifest: Manifest,
    /// The last campaign of the same solution, if the report compares their mistakes.
    pub(crate) previous: Option<StoredCampaign>,
    /// None unless the campaign searches for a new error.
    pub(crate) known: Option<KnownProblems>,
    pub(crate) traces: Arc<TraceFolder>,
    pub(crate) interrupted: Arc<AtomicBool>,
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
    /// Does all that can fail before the first run. Also returns the runs that are left, and where their results go.
    pub(crate) fn open(mut plan: Plan) -> Result<(Campaign, Progress, Results), Failed> {
        plan.build(&[])?;
        let mut manifest = Manifest::new(&plan.campaign(), &plan.subject.full_name(), &plan.selection.options);
        manifest.program.extend(plan.subject.program.as_deref());
        let previous = previous_campaign(&plan.storage.traces.folder, plan.subject.sources().as_deref(), &manifest)
            .filter(|_| !plan.output.quiet && !plan.storage.resume);
        let known = plan.schedule.until_new.then(|| KnownProblems::read(&plan, &manifest));
        // A wrong baseline must not leave an empty folder behind.
        let gate = Gate::open(&plan.output.gate, &manifest)?;
        plan.reserve_folder().map_err(|error| cannot_trace(&plan, &error))?;
        let is_continued = plan.storage.traces.folder.join(MANIFEST).exists();
        let traces = TraceFolder::create(plan.storage.traces.clone()).map_err(|error| cannot_trace(&plan, &error))?;
        let traces = Arc::new(traces.compressing(!plan.storage.plain_traces));
        let mut progress = order_runs(&plan);
        let results = Results::open(&plan, &manifest, gate, &mut progress)?;
        let interrupted = stop_on_signals()?;
        plan.note_folder(is_continued);
        Ok((Campaign { plan, manifest, previous, known, traces, interrupted }, progress, results))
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
        let options = plan.run_options(Some(bar));
        let mut summary = run_with(plan.campaign(), progress, controls, options, listener).map_err(Failed::trouble)?;

        let failed_build = plan.subject.failed_build();
        if failed_build.is_some() {
            summary.ending = Some(Ending::Interrupted);
        }
        // Ctrl-C also ends Go's compiler, which is no error of the solution.
        let failed_build = failed_build.filter(|_| !self.is_interrupted());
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
