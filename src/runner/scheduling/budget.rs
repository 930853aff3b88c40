//! Decides how many runs each test gets if they all have the same share of work.
//!
//! Work is counted, not timed. The runs are planned in rounds, each from the work of all earlier ones. So a campaign plays the
//! same runs on every machine, and with any number of workers.

use std::ops::RangeInclusive;

use crate::runner::campaign::Planned;
use crate::runner::run::run_result::Run;

/// Work, in units that take about a nanosecond.
pub(crate) type Work = u64;

/// The work of an event of the simulation, and of a byte in a message. An instruction of a solution in Go counts as one.
const EVENT: Work = 3_000;
const BYTE: Work = 10;

/// The work that all tests share, and the largest share of one.
const TOTAL: Work = 240_000_000_000;
const LARGEST_SHARE: Work = 4_000_000_000;

/// A round multiplies the runs of a test by at most this factor, because its first runs can be unusually short.
const GROWTH: u64 = 4;

/// Returns the work of a run in which a solution in Go has executed this many instructions.
pub(in crate::runner) fn work(run: &Run, instructions: u64) -> Work {
    run.events * EVENT + run.figures.bytes * BYTE + instructions
}

/// The shares of a campaign's tests.
pub(super) struct Budget {
    share: Work,
    accounts: Vec<Account>,
}

/// What one test has got so far.
struct Account {
    is_of_course: bool,
    /// Maximum number of runs.
    limit: u64,
    runs: u64,
    spent: Work,
}

impl Budget {
    /// The iterations of the tests are upper limits.
    pub(in crate::runner) fn new(tests: &[Planned]) -> Budget {
        let account = |planned: &Planned| Account {
            is_of_course: planned.test.info.is_of_course(),
            limit: planned.iterations.unwrap_or(u64::MAX),
            runs: 0,
            spent: 0,
        };
        let share = LARGEST_SHARE.min(TOTAL / tests.len().max(1) as u64);
        Budget { share, accounts: tests.iter().map(account).collect() }
    }

    /// Counts a run of the campaign's `test`-th test.
    pub(super) fn spend(&mut self, test: usize, work: Work) {
        let spent = &mut self.accounts[test].spent;
        *spent = spent.saturating_add(work);
    }

    /// Returns the iterations of each test in the next round, or none if all shares are used up. Call it when all runs of the
    /// last round are counted. The first round only has the course's tests.
    pub(super) fn next_round(&mut self) -> Option<Vec<RangeInclusive<u64>>> {
        let is_for_course = self.accounts.iter().any(|account| account.is_of_course && account.runs == 0);
        let mut round = Vec::new();
        for account in &mut self.accounts {
            let more = if is_for_course && !account.is_of_course { 0 } else { account.more(self.share) };
            round.push(account.runs + 1..=account.runs + more);
            account.runs += more;
        }
        round.iter().any(|iterations| !iterations.is_empty()).then_some(round)
    }
}

impl Account {
    /// Returns the number of further runs. Every test gets one, whatever it costs.
    fn more(&self, share: Work) -> u64 {
        let affordable = match self.spent.checked_div(self.runs) {
            None => 1,
            Some(each) => (share.saturating_sub(self.spent) / each.max(1)).min(self.runs * (GROWTH - 1)),
        };
        affordable.min(self.limit - self.runs)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns each test's number of runs after each round. A test has its kind, and the work of its first and its other runs.
    fn rounds(tests: &[(bool, Work, Work)]) -> Vec<Vec<u64>> {
        let accounts = tests.iter().map(|test| Account { is_of_course: test.0, limit: 100, runs: 0, spent: 0 });
        let mut budget = Budget { share: 1_000, accounts: accounts.collect() };
        let mut all = Vec::new();
        while let Some(round) = budget.next_round() {
            all.push(round.iter().map(|iterations| *iterations.end()).collect());
            for (test, iterations) in round.into_iter().enumerate() {
                let (_, first, other) = tests[test];
                iterations.for_each(|iteration| budget.spend(test, if iteration == 1 { first } else { other }));
            }
        }
        all
    }

    #[test]
    fn course_comes_first_and_shares_are_equal() {
        let played = rounds(&[(true, 100, 100), (false, 50, 50), (true, 5_000, 5_000), (true, 0, 0)]);
        assert_eq!(played[0], [1, 0, 1, 1]);
        assert_eq!(played[played.len() - 1], [10, 20, 1, 100]);
    }

    #[test]
    fn short_first_run_buys_few_long_ones() {
        assert_eq!(rounds(&[(false, 1, 900)]), [[1], [4]]);
        assert_eq!(rounds(&[(true, 1, Work::MAX)]), [[1], [4]]);
    }
}
