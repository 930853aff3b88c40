//! The steps of a campaign: open it, run it, and locate its findings. The caller prints between them.
#![expect(clippy::disallowed_types, reason = "a campaign measures real time, which no run sees")]

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use indicatif::ProgressBar;

use super::earlier::{self, Earlier};
use super::gate::Gate;
use super::known::KnownProblems;
use super::locate::locate;
use super::plan::Plan;
use super::results::Results;
use super::revisit::Revisit;
use crate::base::Seed;
use crate::diagnosis::{OpenProblem, Recheck};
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
    /// None if the solution has no earlier campaign, or if this one is continued.
    pub(crate) earlier: Option<Earlier>,
    /// The seeds of the runs of other campaigns that it repeats.
    foreign_seeds: BTreeMap<usize, Seed>,
    /// None unless the campaign searches for a new error.
    pub(crate) known: Option<KnownProblems>,
    pub(crate) traces: Arc<TraceFolder>,
    pub(crate) interrupted: Arc<AtomicBool>,
}

/// What changes while a campaign runs.
pub(crate) struct Start {
    /// The runs that are left.
    pub(crate) progress: Progress,
    pub(crate) results: Results,
    pub(crate) recheck: Recheck,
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
        let describe = |plan: &Plan| {
            let mut manifest = Manifest::new(&plan.campaign(), &plan.subject.full_name(), &plan.selection.options);
            manifest.program.extend(plan.subject.program.as_deref());
            manifest
        };
        let manifest = describe(&plan);
        let earlier = if plan.storage.resume { None } else { Earlier::read(&plan, &manifest) };
        let problems = earlier.as_ref().map(|earlier| earlier.problems.clone()).unwrap_or_default();
        let revisit = Revisit::plan(&plan, &problems, &manifest.program);
        if revisit.is_none() && plan.schedule.going_back.is_some_and(|how| how.only_confirms) {
            return Err(Failed::usage("these tests have no earlier problem that is still open; leave out --confirm"));
        }
        plan.build(&Vec::from_iter(
            revisit.as_ref().map(|revisit| plan.selection.tests[revisit.first_test()].test.clone()),
        ))?;
        // The name of a library is only known once it is built.
        let manifest = describe(&plan);
        plan.cache = plan.cache_of(&plan.subject);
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
        let foreign_seeds = revisit.as_ref().map(Revisit::foreign_seeds).unwrap_or_default();
        let recheck = Recheck::new(problems, plan.schedule.seed, plan.selection.rules.watching);
        let campaign = Campaign { plan, manifest, earlier, foreign_seeds, known, traces, interrupted };
        campaign.store_open_problems(&recheck.problems, revisit.as_ref());
        Ok((campaign, Start { progress, results, recheck, revisit }))
    }

    /// Stores the problems with which it has begun, and how far it has gone back to them.
    pub(crate) fn store_open_problems(&self, problems: &[OpenProblem], revisit: Option<&Revisit>) {
        let storage = &self.plan.storage;
        if !storage.keeps_results || storage.resume {
            return;
        }
        let has_gone_back = revisit.is_some_and(Revisit::has_tried_all);
        let ends_there = revisit.is_some_and(|revisit| revisit.waiting() > 0 || revisit.ends_check());
        if let Err(error) = earlier::store(&storage.traces.folder, problems, has_gone_back, ends_there) {
            output::warning(&format!("the next check will not know the earlier problems: {error}"));
        }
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
        let options = Options { foreign_seeds: self.foreign_seeds.clone(), ..plan.run_options(Some(bar)) };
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
