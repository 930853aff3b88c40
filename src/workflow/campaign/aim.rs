//! Chooses further runs for a gate that has found no regression yet: those of the tests that execute the changed code.

use std::sync::Arc;

use super::plan::Plan;
use super::round::ROUND_WORK;
use crate::gate::Reach;
use crate::lab::TestInfo;
use crate::runner::internal::{StoredCampaign, Work, usual_work};

/// Maximum number of further runs of one test, so that a gate for a few quick tests ends soon.
const MOST_RUNS: u64 = 100;

/// A long search also finds rare bugs that the old code already had. To tell those from regressions, the gate must be able to
/// search the old code for this multiple of the time that a test has needed to show a problem.
const RESERVE: Work = 5;

/// The runs that one test has had beyond its first ones.
#[derive(Clone, Copy, Default)]
struct Account {
    runs: u64,
    work: Work,
}

pub(super) struct Aim {
    accounts: Vec<Account>,
}

impl Aim {
    pub(super) fn new(plan: &Plan) -> Aim {
        Aim { accounts: vec![Account::default(); plan.selection.tests.len()] }
    }

    /// Returns the number of further runs that the test with this index has had.
    pub(super) fn runs_of(&self, test: usize) -> u64 {
        self.accounts[test].runs
    }

    pub(super) fn add(&mut self, runs: &[u64], work: &[Work]) {
        for (account, (runs, work)) in self.accounts.iter_mut().zip(runs.iter().zip(work)) {
            account.runs += runs;
            account.work = account.work.saturating_add(*work);
        }
    }

    /// Returns the number of runs that each test gets in the next round, or none if the search is over. Only `working` tests
    /// can show a regression. `budget` is for all rounds together.
    pub(super) fn next_round(
        &self,
        plan: &Plan,
        reach: &Reach,
        working: &[Arc<TestInfo>],
        budget: Work,
    ) -> Option<Vec<u64>> {
        let mut candidates = Vec::new();
        for (place, (planned, account)) in plan.selection.tests.iter().zip(&self.accounts).enumerate() {
            let test = &planned.test;
            let value = reach.value_of_run(&test.path()) * test.prospect().weight as f64;
            // A test with a fixed seed has only one run.
            if value > 0.0 && working.contains(&test.info) && test.info.seed.is_none() {
                let each = account.work.checked_div(account.runs).unwrap_or(usual_work(test)).max(1);
                candidates.push(Candidate { place, value, each, account: *account });
            }
        }
        // In Rust, a copy of the crate plays each run again to measure it.
        let plays: Work = if plan.subject.is_in_go() { 1 } else { 2 };
        let spent = self.accounts.iter().map(|account| account.work).fold(0, Work::saturating_add);
        let mut left = ((budget - first_runs_charge(plan, budget)) / plays).saturating_sub(spent).min(ROUND_WORK);
        let mut round = vec![0; self.accounts.len()];
        while left > 0 {
            candidates.retain(|one| one.account.runs < MOST_RUNS && one.work_with_next_run() <= budget / RESERVE);
            let Some(best) = candidates.iter_mut().max_by(|one, other| one.priority().total_cmp(&other.priority()))
            else {
                break;
            };
            round[best.place] += 1;
            best.account = Account { runs: best.account.runs + 1, work: best.work_with_next_run() };
            left = left.saturating_sub(best.each);
        }
        round.iter().any(|runs| *runs > 0).then_some(round)
    }
}

/// Adds the runs that an earlier gate has chosen to the plan. Otherwise, `--resume` would refuse that gate's campaign, because
/// its tests have more runs than planned.
pub(super) fn plan_stored_runs(plan: &mut Plan) {
    // The store reports a campaign that it cannot read, and begins one if there is none.
    let Ok(stored) = StoredCampaign::open(&plan.storage.traces.folder) else { return };
    for test in &stored.manifest.tests {
        if let Some(place) = plan.selection.place_of(&test.info.path()) {
            let planned = &mut plan.selection.tests[place];
            planned.iterations = planned.iterations.max(test.iterations);
        }
    }
}

/// Returns how much of the `budget` is charged for the first runs. In Go, those of a whole Raft or of a service already take
/// about a minute, and a gate should end within two. At least half of the budget always remains.
fn first_runs_charge(plan: &Plan, budget: Work) -> Work {
    if !plan.subject.is_in_go() {
        return 0;
    }
    let works = plan.selection.tests.iter().map(|planned| usual_work(&planned.test) * planned.iterations.unwrap_or(0));
    works.sum::<Work>().saturating_sub(budget / 2).min(budget / 2)
}

struct Candidate {
    place: usize,
    /// How much changed code its runs execute, times how often it has found planted bugs.
    value: f64,
    /// The work of one run.
    each: Work,
    /// It includes the runs that are planned for this round.
    account: Account,
}

impl Candidate {
    fn work_with_next_run(&self) -> Work {
        self.account.work.saturating_add(self.each)
    }

    /// Over time, each test gets a share of the work that is proportional to its value.
    fn priority(&self) -> f64 {
        self.value / self.work_with_next_run() as f64
    }
}
