//! The runs of the base and of the current version, and their comparison.

use std::time::Duration;

use super::base::CanRunTest;
use super::choice::ChosenBases;
use super::coverage::UnmeasuredRuns;
use super::old_program::RunsEnding;
use super::round::showing;
use crate::analysis::compare::{
    Baseline, BaselineBuilder, CampaignComparison, ExampleRuns, Judgements, Thresholds, compare, judge_changes,
};
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::steps::Campaign;
use crate::commands::test::baseline::{HERE, with_program};
use crate::project::error::CommandError;
use crate::report::{Notice, ReportEvent};
use crate::runner::{
    CampaignManifest, CampaignProgress, CampaignResults, CampaignSpec, Finding, NOT_WRITTEN, PlannedTest, Run,
    RunOutcome, RunResult,
};

/// What the gate keeps of the runs of its campaign.
pub(super) struct CampaignRuns {
    played: BaselineBuilder,
    pub(super) examples: ExampleRuns,
    pub(super) unmeasured: UnmeasuredRuns,
    /// The numbers of all runs, and of those that ended at a `todo!`.
    count: u64,
    unwritten: u64,
}

impl CampaignRuns {
    pub(super) fn new(plan: &Plan) -> CampaignRuns {
        let played = BaselineBuilder::new(plan.manifest());
        CampaignRuns {
            played,
            examples: ExampleRuns::default(),
            unmeasured: UnmeasuredRuns::default(),
            count: 0,
            unwritten: 0,
        }
    }

    pub(super) fn add(&mut self, result: &RunResult) {
        self.played.add_run(result);
        self.examples.add(result);
        self.unmeasured.add(result);
        self.count += 1;
        self.unwritten += u64::from(result.run.outcome.finding().is_some_and(|finding| finding.rule == NOT_WRITTEN));
    }
}

pub(super) struct OldAndNewRuns<'a> {
    pub(super) bases: &'a ChosenBases,
    /// The name of the old side in messages.
    pub(super) name: String,
    pub(super) old: Baseline,
    pub(super) new: Baseline,
    pub(super) campaign: CampaignRuns,
    thresholds: Thresholds,
}

impl<'a> OldAndNewRuns<'a> {
    /// Gets the runs of the bases for the seeds of the campaign. Returns none if there is nothing to compare.
    pub(super) fn with_base_runs(
        campaign: &Campaign,
        summary: &CampaignResults,
        bases: &'a ChosenBases,
        runs: CampaignRuns,
        thresholds: Thresholds,
    ) -> Result<Option<OldAndNewRuns<'a>>, CommandError> {
        let plan = &campaign.plan;
        // The missing runs of an incomplete campaign could be those that have become worse.
        if summary.is_incomplete() || bases.in_use(plan).is_empty() {
            return Ok(None);
        }
        let name = bases.name(plan);
        // Go refuses an empty solution before its first run.
        if runs.count > 0 && runs.unwritten == runs.count && !plan.solution.is_in_go() {
            plan.reporter.notice(Notice::NothingWritten(name));
            return Ok(None);
        }
        if runs.count > 0 && summary.tests.iter().all(|test| test.cached == test.played) {
            plan.reporter.notice(Notice::CachedVersion);
        }
        let Some(old) = base_runs(campaign, bases, &name)? else { return Ok(None) };
        let new = with_program(&runs.played, plan);
        Ok(Some(OldAndNewRuns { bases, name, old, new, campaign: runs, thresholds }))
    }

    /// Takes the runs that the search has added to the campaign.
    pub(super) fn update(&mut self) {
        self.new.update(&self.campaign.played);
    }

    pub(super) fn take_unmeasured(&mut self) -> UnmeasuredRuns {
        std::mem::take(&mut self.campaign.unmeasured)
    }

    pub(super) fn judge(&self) -> Judgements {
        judge_changes([&self.old, &self.new], &self.name, &self.thresholds)
    }

    pub(super) fn compare(&self) -> Result<CampaignComparison, CommandError> {
        compare([&self.old, &self.new], [&self.name, HERE], &self.thresholds, true).map_err(CommandError::usage)
    }

    /// Returns whether the gate would pass now.
    pub(super) fn show_no_regression(&self) -> bool {
        self.compare().is_ok_and(|comparison| comparison.obstacles().is_empty())
    }

    /// Returns the final comparison, and marks its regressions in the summary. After Ctrl-C, the gate has no verdict.
    pub(super) fn conclude(
        &self,
        campaign: &Campaign,
        summary: &mut CampaignResults,
    ) -> Result<Option<CampaignComparison>, CommandError> {
        if campaign.is_interrupted() {
            return Ok(None);
        }
        let comparison = self.compare()?;
        self.campaign.examples.mark_regressions(&comparison, summary);
        Ok(Some(comparison))
    }
}

/// Returns none after Ctrl-C, and if the bases cannot run the tests.
fn base_runs(campaign: &Campaign, bases: &ChosenBases, name: &str) -> Result<Option<Baseline>, CommandError> {
    let plan = &campaign.plan;
    // The old side lacks a test without a usable base, so all errors of that test count.
    let (mut ready, mut not_started) = (Vec::new(), Vec::new());
    for planned in &plan.selection.tests {
        let Some(base) = bases.of(&planned.test.path()) else { continue };
        match base.ability(plan, &planned.test)? {
            CanRunTest::Ready => ready.push(planned.clone()),
            CanRunTest::NotStarted => not_started.push(planned.clone()),
            CanRunTest::NotCompiled(_) | CanRunTest::Unknown => {}
        }
    }
    let spec = CampaignSpec { tests: [&ready[..], &not_started].concat(), ..plan.campaign() };
    if spec.tests.is_empty() {
        plan.reporter.notice(Notice::BaseNotCompiled(name.to_owned()));
        return Ok(None);
    }
    let mut manifest = CampaignManifest::new(&spec, plan.solution.name(), &plan.selection.options);
    manifest.program += name;
    let mut collector = BaselineBuilder::new(manifest);
    for planned in &not_started {
        add_unwritten_runs(&mut collector, planned, plan);
    }

    let planned = CampaignProgress::new(&CampaignSpec { tests: ready.clone(), ..spec }).summary.planned();
    plan.reporter.report(ReportEvent::RunsBegin(planned));
    if !ready.is_empty() {
        plan.reporter.notice(Notice::RunningBase(name.to_owned()));
    }
    let mut end = RunsEnding::Complete(0);
    for choice in &bases.choices {
        let tests = Vec::from_iter(ready.iter().filter(|planned| choice.tests.contains(&planned.test.path())).cloned());
        if let (Some(base), RunsEnding::Complete(_)) = (&choice.base, end) {
            let listener = &mut showing(plan, |result: &RunResult| collector.add_run(result));
            end = base.run(plan, tests, None, &campaign.interrupted, listener)?;
        }
    }
    plan.reporter.report(ReportEvent::WorkEnds);
    if end == RunsEnding::Crashed {
        plan.reporter.notice(Notice::BaseCrashed(name.to_owned()));
    }
    if !matches!(end, RunsEnding::Complete(_)) {
        return Ok(None);
    }
    let mut old = collector.baseline();
    old.can_add_runs = true;
    old.program.functions = bases.in_use(plan)[0].functions();
    Ok(Some(old))
}

/// A base that has not started a lab fails all its runs, as one with a `todo!` does.
fn add_unwritten_runs(collector: &mut BaselineBuilder, planned: &PlannedTest, plan: &Plan) {
    let test = &planned.test.info;
    assert!(planned.iterations.is_some(), "a gate plans its runs");
    for iteration in plan.schedule.slice.iterations(planned.iterations) {
        collector.add_run(&RunResult {
            test: test.clone(),
            iteration,
            seed: test.seed_of_run(plan.schedule.seed, iteration),
            run: Run::without_end(RunOutcome::Failed(Finding::new(NOT_WRITTEN, vec![]))),
            cpu: Duration::ZERO,
            trace: None,
            wording: plan.config().wording(),
        });
    }
}
