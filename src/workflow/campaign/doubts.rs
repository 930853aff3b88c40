//! Plays further runs until a gate knows whether a difference is real.
//!
//! An edit gives the seeds other runs, so it can uncover a rare failure that has always been there.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::against::OldCode;
use super::executions::Uncounted;
use super::old_program::End;
use super::plan::Plan;
use super::round::{ROUND_WORK, Round, display, showing};
use crate::gate::{Detailed, Doubt, Judgements, Need, Thresholds, judge_changes};
use crate::report::{Human, suspicion_line};
use crate::runner::internal::{Planned, RunResult, Work, usual_work};
use crate::workflow::error::Failed;

/// The default of `--search-budget`. It is counted as work, so every machine plays the same runs.
const BUDGET: Duration = Duration::from_secs(60);

/// Once a test is clearly broken, further runs only improve the report. The budget is then this much smaller.
const HURRY: Work = 12;

/// Maximum number of possible regressions that are shown before the verdict.
const ANNOUNCED: usize = 3;

/// Minimum number of runs on each side in a round.
const FEWEST_RUNS: u64 = 2;

/// What one test has had so far.
#[derive(Clone, Copy, Default)]
struct Account {
    work: Work,
    /// The runs that have cost this work.
    runs: u64,
    /// How far the old code and the new code have got beyond the first runs.
    last_runs: [u64; 2],
}

impl Account {
    fn work_per_run(&self, planned: &Planned) -> Work {
        self.work.checked_div(self.runs).unwrap_or(usual_work(&planned.test)).max(1)
    }
}

/// The further runs that a gate has played because the sides differ.
pub(super) struct Doubts {
    accounts: Vec<Account>,
    /// The possible regressions that the user has heard of.
    announced: BTreeSet<String>,
    /// The runs of the new code whose executed lines are not counted yet.
    pub(super) uncounted: Uncounted,
}

impl Doubts {
    pub(super) fn new(plan: &Plan) -> Doubts {
        Doubts {
            accounts: vec![Account::default(); plan.selection.tests.len()],
            announced: BTreeSet::new(),
            uncounted: Uncounted::default(),
        }
    }

    fn spent(&self) -> Work {
        self.accounts.iter().map(|account| account.work).fold(0, Work::saturating_add)
    }

    /// Returns what is left of the search budget.
    pub(super) fn work_left(&self, plan: &Plan) -> Work {
        whole_budget(plan).saturating_sub(self.spent())
    }

    /// Notes that the campaign itself has played so many further runs of a test.
    pub(super) fn skip_new_runs(&mut self, test: usize, runs: u64) {
        let played = &mut self.accounts[test].last_runs[1];
        *played = runs.max(*played);
    }

    /// Adds runs to both `sides`, of which the old one comes first. Returns the judgements after the last of these runs.
    pub(super) fn settle(
        &mut self,
        plan: &Plan,
        old: &OldCode,
        sides: [&mut Detailed; 2],
        thresholds: &Thresholds,
        interrupted: &Arc<AtomicBool>,
    ) -> Result<Judgements, Failed> {
        let mut human = display(plan, None);
        let mut end = End::Complete(0);
        loop {
            let judgements = judge_changes([sides[0], sides[1]], &old.revision, thresholds);
            let budget = whole_budget(plan) / if judgements.is_clearly_worse { HURRY } else { 1 };
            let is_due = |(_, doubt): &(usize, &Doubt)| {
                let decides_verdict = doubt.need == Need::SeemsBroken && !judgements.is_clearly_worse;
                matches!(end, End::Complete(_)) && (self.spent() < budget || decides_verdict)
            };
            let Some((place, doubt)) = next(plan, &judgements.doubts, &self.accounts).filter(is_due) else {
                human.bar().finish_and_clear();
                return Ok(judgements);
            };
            self.announce(plan, &human, &judgements, &old.revision);

            let (test, account) = (&plan.selection.tests[place], &mut self.accounts[place]);
            let size = doubt.runs.min(ROUND_WORK / account.work_per_run(test)).max(FEWEST_RUNS);
            for side in if doubt.need == Need::Search { 0..1 } else { 0..2 } {
                let last = test.iterations.unwrap_or_default() + account.last_runs[side];
                let round = Round { plan, test, iterations: last + 1..=last + size, interrupted };
                let listener = &mut showing(&mut human, |result: &RunResult| {
                    sides[side].add_further_run(result);
                    if side == 1 {
                        self.uncounted.add(result);
                    }
                });
                end = if side == 0 { old.play(&round, listener)? } else { round.play_new_code(listener)? };
                let End::Complete(work) = end else { break };
                account.last_runs[side] += size;
                account.runs += size;
                account.work = account.work.saturating_add(work);
            }
        }
    }

    /// The further runs can take a minute, in which the user can already look at the suspect.
    fn announce(&mut self, plan: &Plan, human: &Human, judgements: &Judgements, old_name: &str) {
        for (problem, judgement) in judgements.suspects() {
            if self.announced.len() < ANNOUNCED && self.announced.insert(problem.to_owned()) {
                human.begin(&suspicion_line(problem, judgement, old_name));
            }
        }
        if self.spent() == 0 {
            let seconds = budget_time(plan).as_secs();
            human.begin(&format!("repeating the tests that differ, for up to about {seconds} s of CPU time"));
        }
    }
}

fn budget_time(plan: &Plan) -> Duration {
    plan.output.gate.search_budget.unwrap_or(BUDGET)
}

fn whole_budget(plan: &Plan) -> Work {
    Work::try_from(budget_time(plan).as_nanos()).unwrap_or(Work::MAX)
}

/// Returns the doubt that gets the next round, with the index of its test.
fn next<'a>(plan: &Plan, doubts: &'a [Doubt], accounts: &[Account]) -> Option<(usize, &'a Doubt)> {
    let placed = doubts.iter().filter_map(|doubt| Some((plan.selection.place_of(&doubt.test.path())?, doubt)));
    placed.min_by_key(|&(place, doubt)| {
        let each = accounts[place].work_per_run(&plan.selection.tests[place]);
        // One broken test decides the verdict, so the cheapest gets all its runs first. The others take turns.
        match doubt.need {
            Need::SeemsBroken => (0, usual_work(&plan.selection.tests[place].test)),
            Need::Repetition | Need::Search => (1, accounts[place].work.saturating_add(each)),
        }
    })
}
