//! Adds runs to a gate that has found no regression yet: those of the tests that execute the changed code.
//!
//! The search ends when every changed statement that runs at all has run often enough, or when its budget is spent.

use super::request::GateRequest;
use super::round::{ROUND_WORK, SpentRuns, work_of};
use super::sides::OldAndNewRuns;
use crate::analysis::compare::ChangeCoverage;
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::recorder::CampaignRecorder;
use crate::commands::campaign::steps::{Campaign, FinishedCampaign};
use crate::project::error::CommandError;
use crate::report::{Notice, ReportEvent};
use crate::runner::{CampaignEvent, CampaignProgress, Slice, WorkUnits};

/// Maximum number of further runs of one test, so that a gate for a few quick tests ends soon.
const MOST_RUNS: u64 = 100;

/// One test gets at most this fraction of the budget. A long search finds rare old bugs, and each of those takes several
/// times as long again to be recognised as old.
const SHARE_OF_ONE_TEST: WorkUnits = 3;

pub(super) struct ChangedCodeSearch {
    /// By the index of the test.
    spent: Vec<SpentRuns>,
    budget: WorkUnits,
    /// Whether the user has set the budget. The search then uses all of it, even for statements that ran often.
    is_exhaustive: bool,
}

impl ChangedCodeSearch {
    pub(super) fn new(plan: &Plan, request: &GateRequest) -> ChangedCodeSearch {
        let has_fixed_runs = !request.chooses_iterations || plan.schedule.slice != Slice::WHOLE;
        let budget = if has_fixed_runs { 0 } else { work_of(request.search_budget()) };
        let is_exhaustive = request.search_budget.is_some();
        ChangedCodeSearch { spent: vec![SpentRuns::default(); plan.selection.tests.len()], budget, is_exhaustive }
    }

    /// Returns the number of runs that each test gets in the next round, or none if the search is over. `other_work` also
    /// counts against the budget.
    pub(super) fn next_round(
        &self,
        plan: &Plan,
        reach: &ChangeCoverage,
        sides: &OldAndNewRuns<'_>,
        other_work: WorkUnits,
    ) -> Option<Vec<u64>> {
        // Only a test that works in both versions can show a regression.
        let working = sides.judge().working_tests;
        let mut candidates = Vec::new();
        for (place, (planned, spent)) in plan.selection.tests.iter().zip(&self.spent).enumerate() {
            let test = &planned.test;
            let value = reach.value_of_run(&test.path(), self.is_exhaustive) * test.cost().weight as f64;
            // A test with a fixed seed has only one run.
            if value > 0.0 && working.contains(&test.info) && test.info.seed.is_none() {
                let each = spent.per_run(planned);
                candidates.push(CandidateTest { place, value, each, spent: *spent });
            }
        }
        // In Rust, a copy of the crate plays each run again to measure it.
        let plays: WorkUnits = if plan.solution.measures_each_run() { 1 } else { 2 };
        let spent = self.spent.iter().map(|spent| spent.work).fold(0, WorkUnits::saturating_add);
        let mut left = (self.budget.saturating_sub(other_work) / plays).saturating_sub(spent).min(ROUND_WORK);
        let mut round = vec![0; self.spent.len()];
        while left > 0 {
            candidates.retain(|one| {
                one.spent.runs < MOST_RUNS && one.work_with_next_run() <= self.budget / SHARE_OF_ONE_TEST
            });
            let Some(best) = candidates.iter_mut().max_by(|one, other| one.priority().total_cmp(&other.priority()))
            else {
                break;
            };
            round[best.place] += 1;
            best.spent = SpentRuns { runs: best.spent.runs + 1, work: best.work_with_next_run() };
            left = left.saturating_sub(best.each);
        }
        round.iter().any(|runs| *runs > 0).then_some(round)
    }

    /// Adds the runs of a round to the campaign. So they have traces, and reports can show them.
    pub(super) fn run(
        &mut self,
        campaign: &Campaign,
        round: &[u64],
        finished: FinishedCampaign,
        sides: &mut OldAndNewRuns<'_>,
        recorder: &mut CampaignRecorder,
    ) -> Result<FinishedCampaign, CommandError> {
        let plan = &campaign.plan;
        plan.reporter.report(ReportEvent::RunsBegin(None));
        if self.spent.iter().all(|spent| spent.runs == 0) {
            plan.reporter.notice(Notice::SearchingChange);
        }
        let mut progress = CampaignProgress::new(&plan.campaign());
        progress.summary = finished.summary.results;
        let played = campaign.runner(progress).run_further_iterations(round, &mut |event| {
            recorder.record(plan, &event);
            if let CampaignEvent::RunFinished(result, _) = event {
                sides.campaign.add(result);
            }
        });
        plan.reporter.report(ReportEvent::WorkEnds);
        let (summary, work) = played.map_err(CommandError::environment)?;
        for (spent, (runs, work)) in self.spent.iter_mut().zip(round.iter().zip(work)) {
            spent.runs += runs;
            spent.work = spent.work.saturating_add(work);
        }
        sides.update();
        if summary.is_incomplete() {
            // Stuck runs have taken all workers.
            self.budget = 0;
        }
        let mut longer = recorder.end_runs(campaign, Ok(summary))?;
        longer.summary.diagnoses = finished.summary.diagnoses;
        longer.manifest.set_iterations(&longer.summary);
        Ok(longer)
    }
}

struct CandidateTest {
    place: usize,
    /// How much changed code its runs execute, times how often it has found planted bugs.
    value: f64,
    /// The work of one run.
    each: WorkUnits,
    /// It includes the runs that are planned for this round.
    spent: SpentRuns,
}

impl CandidateTest {
    fn work_with_next_run(&self) -> WorkUnits {
        self.spent.work.saturating_add(self.each)
    }

    /// Over time, each test gets a share of the work that is proportional to its value.
    fn priority(&self) -> f64 {
        self.value / self.work_with_next_run() as f64
    }
}
