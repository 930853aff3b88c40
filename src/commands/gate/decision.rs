//! Repeats tests with both versions until it is clear whether a difference is a regression.
//!
//! An edit gives the seeds other runs, so it can uncover a rare failure that has always been there.

use std::collections::BTreeSet;

use super::old_program::RunsEnding;
use super::request::GateRequest;
use super::round::{ExtraRuns, ROUND_WORK, SpentRuns, showing, work_of};
use super::sides::OldAndNewRuns;
use super::uncovered::{is_of_growing_lab, uncovered_problems};
use crate::analysis::compare::{Judgements, Retest, RetestReason};
use crate::analysis::diagnosis::Diagnoses;
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::steps::Campaign;
use crate::lang::source::CodeChange;
use crate::project::error::CommandError;
use crate::report::{Notice, ReportEvent, suspicion_line};
use crate::runner::{RunResult, WorkUnits, usual_work};

/// Once the gate has a regression, further runs only improve its report. They then get this fraction of the search budget.
const HURRY: WorkUnits = 4;

/// Maximum number of possible regressions that are shown before the verdict.
const ANNOUNCED: usize = 3;

/// Minimum number of runs on each side in a round.
const FEWEST_RUNS: u64 = 2;

/// The work that counts for a round in which a run was stuck.
const STUCK_WORK: WorkUnits = 15 * ROUND_WORK;

/// The least work that counts for a run. The gate keeps each result, so it cannot play millions of tiny runs.
const LEAST_WORK: WorkUnits = ROUND_WORK / 100;

pub(super) struct RetestLoop {
    /// By the index of the test.
    spent: Vec<SpentRuns>,
    /// The work of the runs that no verdict was waiting for. It counts against the search budget.
    optional_work: WorkUnits,
    search_budget: WorkUnits,
    /// The work after which the gate says that it could not decide.
    limit: WorkUnits,
    /// The possible regressions that the user has heard of.
    announced: BTreeSet<String>,
}

impl RetestLoop {
    pub(super) fn new(plan: &Plan, request: &GateRequest) -> RetestLoop {
        RetestLoop {
            spent: vec![SpentRuns::default(); plan.selection.tests.len()],
            optional_work: 0,
            search_budget: work_of(request.search_budget()),
            limit: work_of(request.deciding_time()),
            announced: BTreeSet::new(),
        }
    }

    pub(super) fn optional_work(&self) -> WorkUnits {
        self.optional_work
    }

    /// Adds runs to both sides where they differ. The `lines` get any diagnoses that this needs.
    pub(super) fn decide(
        &mut self,
        campaign: &Campaign,
        sides: &mut OldAndNewRuns<'_>,
        change: &CodeChange,
        lines: &mut Diagnoses,
    ) -> Result<(), CommandError> {
        let uncovered = uncovered_problems(campaign, &sides.judge(), &sides.campaign.examples, change, lines);
        sides.new.uncovered.extend(uncovered);
        loop {
            let judgements = self.repeat_tests(campaign, sides)?;
            // Further runs can show that a test has only seemed to begin passing.
            let excused = sides.new.uncovered.len();
            sides.new.uncovered.retain(|(_, test)| is_of_growing_lab(&campaign.plan, &judgements, test));
            if sides.new.uncovered.len() == excused {
                return Ok(());
            }
        }
    }

    /// Returns the judgements after the last run.
    fn repeat_tests(&mut self, campaign: &Campaign, sides: &mut OldAndNewRuns<'_>) -> Result<Judgements, CommandError> {
        let plan = &campaign.plan;
        plan.reporter.report(ReportEvent::RunsBegin(None));
        let mut judgements = sides.judge();
        while let Some((place, doubt)) = self.next_doubt(plan, &judgements) {
            self.announce(plan, &judgements, &sides.name);
            let end = self.play_round(campaign, place, doubt, sides)?;
            if let RunsEnding::Complete(work) = end
                && !is_awaited(doubt, &judgements)
            {
                self.optional_work += work;
            }
            judgements = sides.judge();
            if !matches!(end, RunsEnding::Complete(_)) {
                break;
            }
        }
        plan.reporter.report(ReportEvent::WorkEnds);
        Ok(judgements)
    }

    /// Returns the doubt that gets the next round, with the index of its test.
    fn next_doubt<'a>(&self, plan: &Plan, judgements: &'a Judgements) -> Option<(usize, &'a Retest)> {
        let can_decide = self.total_work() < self.limit;
        let budget = if judgements.has_regression() { self.search_budget / HURRY } else { self.search_budget };
        let mut due = Vec::new();
        for doubt in &judgements.doubts {
            let has_time = if is_awaited(doubt, judgements) { can_decide } else { self.optional_work < budget };
            if has_time && let Some(place) = plan.selection.index_of(&doubt.test.path()) {
                due.push((place, doubt));
            }
        }
        due.into_iter().min_by_key(|&(place, doubt)| {
            let (test, spent) = (&plan.selection.tests[place], self.spent[place]);
            if doubt.need == RetestReason::SeemsBroken {
                // One broken test decides the verdict, so the cheapest gets all its runs first.
                (0, usual_work(&test.test))
            } else {
                // The others take turns.
                (if doubt.is_decisive { 1 } else { 2 }, spent.work + spent.per_run(test))
            }
        })
    }

    fn play_round(
        &mut self,
        Campaign { plan, interrupted, .. }: &Campaign,
        place: usize,
        doubt: &Retest,
        sides: &mut OldAndNewRuns<'_>,
    ) -> Result<RunsEnding, CommandError> {
        let (test, spent) = (&plan.selection.tests[place], &mut self.spent[place]);
        let (path, before) = (test.test.path(), spent.work);
        let base = sides.bases.of(&path).expect("a test without a base has no doubts");
        let size = doubt.runs.min(ROUND_WORK / spent.per_run(test)).max(FEWEST_RUNS);
        let plays_base: &[bool] = match doubt.need {
            RetestReason::OldRuns => &[true],
            RetestReason::NewRuns => &[false],
            RetestReason::SeemsBroken | RetestReason::Repetition => &[true, false],
        };
        for &is_base in plays_base {
            let side = if is_base { &mut sides.old } else { &mut sides.new };
            let last = side.last_iteration(&path);
            let round = ExtraRuns { plan, test, iterations: last + 1..=last + size, interrupted };
            let listener = &mut showing(plan, |result: &RunResult| {
                side.add_further_run(result);
                if !is_base {
                    sides.campaign.unmeasured.add(result);
                }
            });
            let end = if is_base { round.play_base(base, listener)? } else { round.play_new_code(listener)? };
            let RunsEnding::Complete(work) = end else { return Ok(end) };
            spent.runs += size;
            spent.work += if work == WorkUnits::MAX { STUCK_WORK } else { work.max(size * LEAST_WORK) };
        }
        Ok(RunsEnding::Complete(spent.work - before))
    }

    fn total_work(&self) -> WorkUnits {
        self.spent.iter().map(|spent| spent.work).sum()
    }

    /// The further runs can take a while, in which the user can already look at the suspect.
    fn announce(&mut self, plan: &Plan, judgements: &Judgements, old_name: &str) {
        for (problem, judgement) in judgements.suspects() {
            if self.announced.len() < ANNOUNCED && self.announced.insert(problem.to_owned()) {
                plan.reporter.notice(Notice::Text(suspicion_line(problem, judgement, old_name)));
            }
        }
        if self.total_work() == 0 {
            plan.reporter.notice(Notice::Retesting);
        }
    }
}

/// Returns whether the verdict waits for these runs. A broken test is the clearest report, so it beats a new problem.
fn is_awaited(doubt: &Retest, judgements: &Judgements) -> bool {
    if doubt.need == RetestReason::SeemsBroken {
        !judgements.is_clearly_worse
    } else {
        doubt.is_decisive && !judgements.has_regression()
    }
}
