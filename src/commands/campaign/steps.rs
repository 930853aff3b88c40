//! The steps of a campaign: prepare it, open it, and finish it. `commands` plays its runs between them.
#![expect(clippy::disallowed_types, reason = "a campaign measures real time, which no run sees")]

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use super::history::HistoryStore;
use super::plan::Plan;
use super::results::ResultWriter;
use super::revisit::ProblemRerunPlan;
use crate::analysis::diagnosis::DiagnosedResults;
use crate::analysis::history::ProblemTracker;
use crate::analysis::verdict::VerdictContext;
use crate::project::error::CommandError;
use crate::project::interrupt::stop_on_signals;
use crate::report::ReportEvent;
use crate::runner::{
    CampaignControls, CampaignEnding, CampaignManifest, CampaignProgress, CampaignResults, CampaignRunner, MANIFEST,
    RunResult, SessionOptions, TraceDir,
};

/// A campaign whose solution is built, and whose folder exists.
pub(crate) struct Campaign {
    pub(crate) plan: Plan,
    manifest: CampaignManifest,
    pub(crate) traces: Arc<TraceDir>,
    pub(crate) interrupted: Arc<AtomicBool>,
    /// A search sets this once it has found its failure. No further run starts then.
    pub(crate) has_found_failure: Arc<AtomicBool>,
    began: Instant,
}

/// A campaign whose solution is built. Nothing is written yet.
pub(crate) struct PreparedCampaign {
    pub(crate) plan: Plan,
    history: HistoryStore,
    tracker: ProblemTracker,
    /// None unless it goes back to earlier problems.
    pub(crate) revisit: Option<ProblemRerunPlan>,
}

/// What changes while a campaign runs.
pub(crate) struct CampaignState {
    /// The runs that are left.
    pub(crate) progress: CampaignProgress,
    pub(crate) results: ResultWriter,
    pub(crate) history: HistoryStore,
    pub(crate) tracker: ProblemTracker,
}

/// What the runs of a campaign have found.
pub(crate) struct FinishedCampaign {
    pub(crate) manifest: CampaignManifest,
    pub(crate) summary: DiagnosedResults,
    pub(crate) elapsed: Duration,
    /// The cover profile, and its summary.
    pub(crate) coverage: Option<(String, String)>,
    /// The error of a lab that was only compiled when its first run was due.
    pub(crate) failed_build: Option<CommandError>,
}

impl PreparedCampaign {
    /// Reads the solution's earlier problems, and compiles what the first runs need.
    pub(crate) fn new(mut plan: Plan) -> Result<PreparedCampaign, CommandError> {
        let history = HistoryStore::open(&plan, &plan.manifest(), plan.storage.keeps_results);
        if plan.schedule.going_back.is_some() {
            history.adapt(&mut plan);
        }
        let tracker = history.tracker(&plan);
        let revisit = ProblemRerunPlan::plan(&plan, &tracker);
        if revisit.is_none() && plan.schedule.going_back.is_some_and(|how| how.only_confirms) {
            return Err(CommandError::usage(
                "these tests have no earlier problem that is still open; leave out --confirm",
            ));
        }
        let first =
            revisit.as_ref().and_then(ProblemRerunPlan::first_test).map(|test| plan.selection.tests[test].test.clone());
        if plan.solution.builder().is_some() {
            plan.reporter.report(ReportEvent::BuildBegins);
        }
        let built = plan.build(first.as_slice());
        plan.reporter.report(ReportEvent::WorkEnds);
        built?;
        plan.cache = plan.cache_of(&*plan.solution);
        Ok(PreparedCampaign { plan, history, tracker, revisit })
    }

    /// Creates the campaign's folder. With `--resume`, `on_stored` gets each run that the folder already has.
    pub(crate) fn open(self, on_stored: &mut dyn FnMut(&RunResult)) -> Result<(Campaign, CampaignState), CommandError> {
        let PreparedCampaign { mut plan, mut history, tracker, .. } = self;
        // The name of a library is only known once it is built, and a gate can leave out tests.
        let manifest = plan.manifest();
        plan.reserve_dir().map_err(|error| cannot_trace(&plan, &error))?;
        let is_continued = plan.storage.traces.folder.join(MANIFEST).exists();
        let traces = TraceDir::create(plan.storage.traces.clone()).map_err(|error| cannot_trace(&plan, &error))?;
        let traces = Arc::new(traces.compressing(!plan.storage.plain_traces));
        let mut progress = order_runs(&plan);
        let results = ResultWriter::open(&plan, &manifest, &mut progress, on_stored)?;
        let interrupted = stop_on_signals()?;
        plan.note_dir(is_continued);
        if let Some(folder) = results.dir() {
            history.begin(folder);
        }
        let campaign =
            Campaign { plan, manifest, traces, interrupted, has_found_failure: Arc::default(), began: Instant::now() };
        Ok((campaign, CampaignState { progress, results, history, tracker }))
    }
}

impl Campaign {
    pub(crate) fn is_interrupted(&self) -> bool {
        self.interrupted.load(Ordering::Relaxed)
    }

    /// Returns what its verdict needs, unless it is compared with something.
    pub(crate) fn verdict_context(&self) -> VerdictContext<'static> {
        let (allows_known, is_interrupted) = (self.plan.output.allows_known(), self.is_interrupted());
        VerdictContext { allows_known, is_interrupted, ..VerdictContext::default() }
    }

    pub(crate) fn runner(&self, progress: CampaignProgress) -> CampaignRunner {
        let controls = CampaignControls { interrupted: self.interrupted.clone(), traces: self.traces.clone() };
        let options = SessionOptions {
            // A limit on failures must also count those that only the slow machine shows.
            holds_runs: self.plan.schedule.max_failures.is_none(),
            has_found_failure: self.has_found_failure.clone(),
            ..self.plan.run_options()
        };
        CampaignRunner::new(self.plan.campaign(), progress, controls, options)
    }

    /// Adds to the engine's summary what only the solution knows.
    pub(crate) fn finish(&self, played: io::Result<CampaignResults>) -> Result<FinishedCampaign, CommandError> {
        let (plan, mut summary) = (&self.plan, played.map_err(CommandError::environment)?);
        let failed_build = plan.solution.failed_build();
        if failed_build.is_some() {
            summary.ending = Some(CampaignEnding::Interrupted);
        }
        // Ctrl-C also ends Go's compiler, which is no error of the solution.
        let failed_build = failed_build.filter(|_| !self.is_interrupted());
        summary.has_failed_build = failed_build.is_some();
        let mut manifest = self.manifest.clone();
        if !plan.schedule.has_fixed_runs() {
            manifest.set_iterations(&summary);
        }
        self.traces.tidy();
        let elapsed = self.began.elapsed();
        // The later steps repeat runs, which must not count.
        let coverage = plan.solution.coverage(plan.output.verbosity.is_verbose).filter(|_| summary.run_count() > 0);
        Ok(FinishedCampaign { manifest, summary: summary.into(), elapsed, coverage, failed_build })
    }
}

fn order_runs(plan: &Plan) -> CampaignProgress {
    let mut progress = CampaignProgress::new(&plan.campaign());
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

fn cannot_trace(plan: &Plan, error: &io::Error) -> CommandError {
    CommandError::environment(format!(
        "cannot write traces to {}: {error}; choose another directory with --out, or --traces none",
        plan.storage.traces.folder.display()
    ))
}
