//! Decides how many runs each test of a check gets.
//!
//! Each named test brings the same share of work. X tests pool theirs, and divide it by their weights. If the check adds X
//! tests, the others pay for them with half of their runs.
//!
//! Work is counted, not timed. The runs are planned in rounds, each from the work of all earlier ones. So a campaign plays the
//! same runs on every machine, and with any number of workers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::runner::campaign::PlannedTest;
use crate::runner::results::campaign_results::SkipReason;
use crate::runner::run::run_result::Run;
use crate::tester::cluster::{Check, LabKind};
use crate::tester::lab::Test;
use crate::tester::scenario::TestVariant;

/// Work, in units that take about a nanosecond.
pub(crate) type WorkUnits = u64;

/// The work of an event of the simulation, and of a byte in a message. An instruction of a solution in Go counts as one.
const EVENT: WorkUnits = 3_000;
const BYTE: WorkUnits = 10;

/// Comparing the steps of a run adds this multiple of its work.
pub(super) const COMPARISON: WorkUnits = 2;

/// The work that all tests share, and the largest share of one.
const TOTAL: WorkUnits = 240_000_000_000;
const LARGEST_SHARE: WorkUnits = 4_000_000_000;

/// The default limit of runs. A lower one already saves work, so it is not halved again for X tests.
const USUAL_LIMIT: u64 = 100;

/// A round multiplies the runs of a test by at most this factor, because its first runs can be unusually short.
const GROWTH: u64 = 4;

/// A test that has failed this often in the same way gets no more runs.
const ENOUGH_FAILURES: u64 = 3;

/// While a test always fails, rare failures can wait. The shares of its part and of those that build on it are then this
/// much smaller, and the same for the others.
const HURRY: WorkUnits = 16;
const HURRY_OF_OTHERS: WorkUnits = 4;

/// No test waits for one with more events than this, whose run takes seconds.
const LONG_TEST: u64 = 50_000;

/// A test of a service with up to this many events runs before the X tests, and shows whether the service works at all.
const SHORT_TEST: u64 = 5_400;

/// The work of the reference in Go for each event, with all that belongs to it.
const USUAL_EVENT: WorkUnits = 25_000;

/// A run is put off once its instructions exceed this multiple of its usual work, and this much more.
const EXCESS: u64 = 5;
const LEAST_ALLOWANCE: u64 = 5_000_000_000;

/// The instructions that a run may take before it is put off, by the index of its test. Other tests have no limit.
pub(super) type InstructionLimits = BTreeMap<usize, u64>;

/// Runs that are played together.
pub(super) struct RunRound {
    /// Each is the index of a test, and an iteration.
    pub(super) runs: BTreeSet<(usize, u64)>,
    pub(super) allowances: InstructionLimits,
}

/// Returns the work of a run of the reference in Go.
pub(crate) fn usual_work(test: &Test) -> WorkUnits {
    test.cost().events * USUAL_EVENT
}

/// Returns the work of a run in which a solution in Go has executed this many instructions.
pub(in crate::runner) fn work(run: &Run, instructions: u64) -> WorkUnits {
    run.events * EVENT + run.figures.bytes * BYTE + instructions
}

/// The shares of a campaign's tests.
pub(super) struct WorkBudget {
    share: WorkUnits,
    accounts: Vec<TestUsage>,
}

/// What one test has got so far.
struct TestUsage {
    test: Arc<Test>,
    /// The tests that must not always fail if this one is to run.
    foundations: Vec<usize>,
    /// Whether it is an X test that comes with a named part.
    is_added: bool,
    /// Maximum number of runs.
    limit: u64,
    /// Number of planned runs, and of those that have been counted.
    runs: u64,
    finished: u64,
    /// The iterations that have been put off. The test gets no others meanwhile.
    put_off: BTreeSet<u64>,
    spent: WorkUnits,
    /// The numbers of runs that have not passed the test's own checks, by the rule or check of their outcome.
    failures: BTreeMap<String, u64>,
    /// Whether a run has shown that the solution does what the test demands, even if it is too slow or sends too much.
    has_worked: bool,
    skip: Option<SkipReason>,
}

impl WorkBudget {
    /// The iterations of the tests are upper limits. With `skips_later_parts`, a test waits for those on which it builds.
    /// The tests with the `added` paths always do.
    pub(in crate::runner) fn new(tests: &[PlannedTest], skips_later_parts: bool, added: &[String]) -> WorkBudget {
        let is_added = |test: &Test| added.contains(&test.path());
        let account = |PlannedTest { test, iterations }: &PlannedTest| TestUsage {
            test: test.clone(),
            foundations: (0..tests.len())
                .filter(|other| {
                    (skips_later_parts || is_added(test))
                        && comes_first(&tests[*other].test)
                        && test.builds_on(&tests[*other].test)
                })
                .collect(),
            is_added: is_added(test),
            limit: iterations.unwrap_or(u64::MAX),
            runs: 0,
            finished: 0,
            put_off: BTreeSet::new(),
            spent: 0,
            failures: BTreeMap::new(),
            has_worked: false,
            skip: None,
        };
        let named = tests.iter().filter(|planned| !is_added(&planned.test)).count();
        let share = LARGEST_SHARE.min(TOTAL / named.max(1) as u64);
        WorkBudget { share, accounts: tests.iter().map(account).collect() }
    }

    /// Counts a run of the campaign's `test`-th test.
    pub(super) fn count(&mut self, test: usize, run: &Run, work: WorkUnits) {
        let account = &mut self.accounts[test];
        account.finished += 1;
        account.spent = account.spent.saturating_add(work);
        match run.outcome.finding().filter(|_| run.checks_met != Some(true)) {
            Some(failure) => {
                *account.failures.entry(failure.rule.clone()).or_default() += 1;
                account.has_worked |=
                    run.checks_met.is_some() && (failure.is_only_traffic() || failure.rule == Check::Speed.name());
            }
            None => account.has_worked = true,
        }
    }

    /// Notes that a run has exceeded its allowance.
    pub(super) fn put_off(&mut self, test: usize, iteration: u64) {
        self.accounts[test].put_off.insert(iteration);
    }

    /// Takes back the runs of a test whose lab does not compile.
    pub(super) fn withdraw(&mut self, test: usize) {
        self.accounts[test].runs = 0;
        self.accounts[test].skip = Some(SkipReason::NotCompiled);
    }

    /// Returns the number of a test's runs in all rounds so far.
    pub(super) fn planned(&self, test: usize) -> u64 {
        self.accounts[test].runs
    }

    /// Returns the number of runs in all rounds so far, without those that are put off.
    pub(super) fn due(&self) -> u64 {
        self.accounts.iter().map(|account| account.runs - account.put_off.len() as u64).sum()
    }

    /// Estimates the work of a test's runs that have not been counted yet.
    pub(super) fn work_left(&self, test: usize) -> WorkUnits {
        let account = &self.accounts[test];
        let finished = account.finished;
        if account.skip.is_some() || account.failures.values().any(|alike| *alike >= account.enough_failures()) {
            return 0;
        }
        let each = account.spent.checked_div(finished).unwrap_or_else(|| self.work_of_first_run(test)).max(1);
        let runs = (self.share_of(test) / each).clamp(1, account.limit.max(1));
        runs.saturating_sub(finished).saturating_mul(each)
    }

    /// Estimates the work of a test's first run from the other tests of its lab. Returns 0 if that run is not to come.
    pub(super) fn work_of_first_run(&self, test: usize) -> WorkUnits {
        let account = &self.accounts[test];
        if account.finished > 0 || account.skip.is_some() {
            return 0;
        }
        let is_alike = |other: &&TestUsage| other.test.lab() == account.test.lab() && other.spent != WorkUnits::MAX;
        let own = usual_work(&account.test) as f64;
        // A few short runs say little about a long one, so this test counts as if it had been usual once.
        let (mut spent, mut usual) = (own, own);
        for other in self.accounts.iter().filter(is_alike) {
            spent += other.spent as f64;
            usual += other.finished as f64 * usual_work(&other.test) as f64;
        }
        (own * spent / usual) as WorkUnits
    }

    /// Estimates the work until each of the course's tests has had a run. Returns none if they have.
    pub(super) fn work_until_verdict(&self) -> Option<WorkUnits> {
        let mut work: WorkUnits = 0;
        let mut is_pending = false;
        for (test, account) in self.accounts.iter().enumerate() {
            let first_run = self.work_of_first_run(test);
            is_pending |= account.test.info.is_of_course() && first_run > 0;
            // The X tests of a service come between its other tests.
            if account.test.info.is_of_course() || account.test.lab() != LabKind::Raft {
                work = work.saturating_add(first_run);
            }
        }
        is_pending.then_some(work)
    }

    /// Returns whether the short tests of a service have shown that it works. Without short tests, any other one does.
    pub(super) fn has_passed_short_tests(&self, lab: LabKind) -> bool {
        let own = || self.accounts.iter().filter(|account| account.test.lab() == lab);
        // The tests of a service without Raft come between those of Raft, which should not wait for its compiler.
        let most_events = if lab.has_raft() { SHORT_TEST } else { u64::MAX };
        let is_short = |account: &&TestUsage| comes_first(&account.test) && account.test.cost().events <= most_events;
        let has_any_pass = own().any(|account| account.has_worked);
        lab != LabKind::Raft && has_any_pass && own().filter(is_short).all(|account| account.has_worked)
    }

    pub(super) fn skipped(&self) -> BTreeMap<usize, SkipReason> {
        self.accounts.iter().enumerate().filter_map(|(test, account)| Some((test, account.skip?))).collect()
    }

    /// Returns the next round, or none if all shares are used up. Call it when all runs of the last round are counted.
    pub(super) fn next_round(&mut self) -> Option<RunRound> {
        self.round_for_verdict()
            .or_else(|| self.plan(|budget, test| budget.accounts[test].more(budget.share_of(test))))
            .or_else(|| self.resume(|_| true))
    }

    /// The same, but returns none once each test has had its first run, and it is known which ones always fail.
    pub(super) fn round_for_verdict(&mut self) -> Option<RunRound> {
        for test in 0..self.accounts.len() {
            self.accounts[test].skip = self.accounts[test].skip.or_else(|| self.obstacle(test));
        }
        let lacks_run = |account: &TestUsage| account.runs == 0 && account.skip.is_none();
        self.plan(|budget, test| if budget.waits_for_x_tests(test) { 0 } else { budget.runs_for_verdict(test) })
            .or_else(|| {
                self.plan(|budget, test| budget.runs_for_verdict(test) + u64::from(budget.is_early_x_test(test)))
            })
            // Other tests wait for such a verdict.
            .or_else(|| self.resume(|account| comes_first(&account.test) && !account.has_worked))
            .or_else(|| self.plan(|budget, test| u64::from(lacks_run(&budget.accounts[test]))))
    }

    /// Plans as many further runs of each test as `more` says. Returns none if there are none.
    fn plan(&mut self, more: impl Fn(&WorkBudget, usize) -> u64) -> Option<RunRound> {
        let mut round = RunRound { runs: BTreeSet::new(), allowances: InstructionLimits::new() };
        for (test, account) in self.accounts.iter().enumerate().filter(|(_, account)| account.put_off.is_empty()) {
            round.runs.extend((1..=more(self, test)).map(|number| (test, account.runs + number)));
            // A single test has nothing to wait for.
            if self.accounts.len() > 1 {
                round.allowances.insert(test, account.allowance(self.slowness(account.test.lab())));
            }
        }
        round.runs.iter().for_each(|(test, _)| self.accounts[*test].runs += 1);
        (!round.runs.is_empty()).then_some(round)
    }

    /// Returns how many times the reference's work a service needs in its best test. If it is slow everywhere, putting off a
    /// run only wastes its work.
    fn slowness(&self, lab: LabKind) -> u64 {
        let own = self.accounts.iter().filter(|account| account.test.lab() == lab && lab != LabKind::Raft);
        let ratios = own.filter_map(|account| account.spent.checked_div(account.finished * usual_work(&account.test)));
        ratios.min().unwrap_or(1).max(1)
    }

    /// Returns the runs that the `chosen` tests have put off, without a limit.
    fn resume(&mut self, chosen: impl Fn(&TestUsage) -> bool) -> Option<RunRound> {
        let mut runs = BTreeSet::new();
        for (test, account) in self.accounts.iter_mut().enumerate().filter(|(_, account)| chosen(account)) {
            runs.extend(std::mem::take(&mut account.put_off).into_iter().map(|iteration| (test, iteration)));
        }
        (!runs.is_empty()).then_some(RunRound { runs, allowances: InstructionLimits::new() })
    }

    /// Returns why the foundations of a test make its runs pointless.
    fn obstacle(&self, test: usize) -> Option<SkipReason> {
        self.accounts[test].foundations.iter().find_map(|&other| match self.accounts[other].skip {
            Some(SkipReason::NotCompiled) => Some(SkipReason::After(other)),
            None if self.accounts[other].always_fails() => Some(SkipReason::After(other)),
            earlier => earlier,
        })
    }

    /// Returns the runs that come before all others: the first one of each of the course's tests, and those that show
    /// whether a failure is certain.
    fn runs_for_verdict(&self, test: usize) -> u64 {
        let account = &self.accounts[test];
        let is_due = account.foundations.iter().all(|other| self.accounts[*other].has_worked);
        if !is_due || account.skip.is_some() || account.has_worked || !comes_first(&account.test) {
            return 0;
        }
        if account.runs == 0 {
            return 1;
        }
        let is_awaited = self.accounts.iter().any(|other| other.skip.is_none() && other.foundations.contains(&test));
        let missing = ENOUGH_FAILURES.min(account.limit).saturating_sub(account.runs);
        if is_awaited { missing } else { missing.min(account.more(self.share)) }
    }

    /// Most of the course's tests of a service take long, and find less than its X tests. So they share a round with those.
    fn waits_for_x_tests(&self, test: usize) -> bool {
        let own = &self.accounts[test].test;
        let is_pending = |other: &TestUsage| {
            other.is_added && other.runs == 0 && other.skip.is_none() && other.test.lab() == own.lab()
        };
        own.lab() != LabKind::Raft && own.cost().events > SHORT_TEST && self.accounts.iter().any(is_pending)
    }

    /// Returns whether it is time for the first run of a service's X test, because the short tests of the course have passed.
    fn is_early_x_test(&self, test: usize) -> bool {
        let account = &self.accounts[test];
        let is_due =
            account.foundations.iter().all(|other| self.accounts[*other].has_worked || self.waits_for_x_tests(*other));
        account.is_added && account.test.lab() != LabKind::Raft && account.runs == 0 && account.skip.is_none() && is_due
    }

    fn share_of(&self, test: usize) -> WorkUnits {
        let own = &self.accounts[test].test;
        let failing = self.accounts.iter().filter(|other| other.test.info.is_of_course() && other.always_fails());
        let failing = failing.filter(|other| !other.test.has(TestVariant::Optional));
        let is_affected = |other: &TestUsage| other.test.info.part == own.info.part || own.builds_on(&other.test);
        let hurry = failing.map(|other| if is_affected(other) { HURRY } else { HURRY_OF_OTHERS }).max().unwrap_or(1);
        let account = &self.accounts[test];
        let share = if own.info.is_x_test() { self.share_of_x_test(account) } else { self.share_kept_by(account) };
        share / hurry
    }

    fn share_kept_by(&self, account: &TestUsage) -> WorkUnits {
        let pays = self.accounts.iter().any(|other| other.is_added && other.skip.is_none());
        if pays { account.usable(self.share) / 2 } else { self.share }
    }

    fn share_of_x_test(&self, account: &TestUsage) -> WorkUnits {
        let (x_tests, others): (Vec<&TestUsage>, Vec<&TestUsage>) =
            self.accounts.iter().partition(|other| other.test.info.is_x_test());
        let mut pool = self.share * x_tests.iter().filter(|other| !other.is_added).count() as u64;
        for other in others {
            pool += other.usable(self.share).saturating_sub(self.share_kept_by(other).max(other.spent));
        }
        // A test gets its first run whatever that costs. What this takes beyond its share is missing for the others.
        let weights: u64 = x_tests.iter().map(|other| other.test.cost().weight).sum();
        let part = |pool: WorkUnits, of: &TestUsage| pool * of.test.cost().weight / weights;
        let excess = x_tests.iter().map(|other| other.spent.min(pool).saturating_sub(part(pool, other))).sum();
        part(pool.saturating_sub(excess), account)
    }
}

pub(super) fn is_expensive(test: &Test) -> bool {
    test.cost().price() > LONG_TEST
}

fn comes_first(test: &Test) -> bool {
    test.info.is_of_course() && !is_expensive(test) && !test.has(TestVariant::Optional)
}

impl TestUsage {
    /// Most solutions skip the optional tests, and hang in them. No other test waits for their verdict.
    fn enough_failures(&self) -> u64 {
        if self.test.has(TestVariant::Optional) { 1 } else { ENOUGH_FAILURES }
    }

    /// A run that is stuck has spent everything. It keeps its worker, so it is not tried again.
    fn always_fails(&self) -> bool {
        !self.has_worked && (self.finished >= ENOUGH_FAILURES.min(self.limit) || self.spent == WorkUnits::MAX)
    }

    /// Returns the instructions that its next runs may take.
    fn allowance(&self, slowness: u64) -> u64 {
        let expected = usual_work(&self.test).saturating_mul(slowness);
        let each = self.spent.checked_div(self.runs).unwrap_or_default().max(expected);
        each.saturating_mul(EXCESS).saturating_add(LEAST_ALLOWANCE)
    }

    /// Returns the work of the whole runs that fit into a share.
    fn usable(&self, share: WorkUnits) -> WorkUnits {
        let each = self.spent.checked_div(self.runs).unwrap_or(share).max(1);
        (share / each).min(self.limit.max(USUAL_LIMIT)) * each
    }

    /// Returns the number of further runs. Every test gets one, whatever it costs.
    fn more(&self, share: WorkUnits) -> u64 {
        if self.skip.is_some() {
            return 0;
        }
        let affordable = match self.spent.checked_div(self.runs) {
            None => 1,
            Some(each) => (share.saturating_sub(self.spent) / each.max(1)).min(self.runs * (GROWTH - 1)),
        };
        // At the rate so far, so many runs bring the missing failures.
        let useful = match self.failures.values().max() {
            Some(alike) => (self.enough_failures().saturating_sub(*alike) * self.runs).div_ceil(*alike),
            None => u64::MAX,
        };
        affordable.min(useful).min(self.limit - self.runs)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::run::outcome::{Finding, RunOutcome};
    use crate::tester::lab::{Edition, Lab};

    fn budget(names: &[&str], skips_later_parts: bool) -> WorkBudget {
        let lab = Lab::course(Edition::To2023);
        let plan = |name: &&str| {
            let test = lab.tests().find(|test| test.info.name == *name).expect("there is such a test");
            PlannedTest { test: test.clone(), iterations: Some(100) }
        };
        let added = ["2X/swarm-log", "2X/quiet-minute", "3X/kv-chained"].map(str::to_owned);
        WorkBudget {
            share: 1_000,
            ..WorkBudget::new(&names.iter().map(plan).collect::<Vec<_>>(), skips_later_parts, &added)
        }
    }

    /// Returns each test's number of runs after each round. `play` gives the work and the failed check of an iteration.
    fn rounds(
        budget: &mut WorkBudget,
        play: impl Fn(usize, u64) -> (WorkUnits, Option<&'static str>),
    ) -> Vec<Vec<u64>> {
        let mut all = Vec::new();
        while let Some(round) = budget.next_round() {
            all.push((0..budget.accounts.len()).map(|test| budget.planned(test)).collect());
            for (test, iteration) in round.runs {
                let (work, check) = play(test, iteration);
                let outcome = check.map_or(RunOutcome::Passed, |check| RunOutcome::Failed(Finding::new(check, vec![])));
                budget.count(test, &Run { checks_met: Some(check.is_none()), ..Run::without_end(outcome) }, work);
            }
        }
        all
    }

    #[test]
    fn course_comes_first_and_shares_are_equal() {
        let mut budget = budget(&["rejoin", "pauses", "backup", "count"], false);
        let played = rounds(&mut budget, |test, _| ([100, 50, 5_000, 0][test], None));
        assert_eq!(played[0], [1, 0, 1, 1]);
        assert_eq!(played[played.len() - 1], [10, 20, 1, 100]);
    }

    #[test]
    fn added_tests_take_half_of_the_work_and_wait_for_the_course() {
        let names = ["rejoin", "backup", "swarm-log", "quiet-minute"];
        let last = rounds(&mut budget(&names, false), |_, _| (20, None)).pop().expect("there are rounds");
        assert_eq!(last[..2], [25, 25]);
        assert!(last[2] > last[3] && (49..=50).contains(&(last[2] + last[3])), "{last:?}");
        let failed = rounds(&mut budget(&names, false), |test, _| (20, (test == 0).then_some("one")));
        assert_eq!(failed[failed.len() - 1], [3, 3, 0, 0]);
    }

    /// Returns the runs of each round. The first run of the first test exceeds any allowance.
    fn with_long_run(mut budget: WorkBudget) -> Vec<Vec<(usize, u64)>> {
        let mut all = Vec::new();
        while let Some(round) = budget.next_round() {
            for &(test, iteration) in &round.runs {
                if (test, iteration) == (0, 1) && round.allowances.contains_key(&0) {
                    budget.put_off(test, iteration);
                } else {
                    budget.count(test, &Run { checks_met: Some(true), ..Run::without_end(RunOutcome::Passed) }, 500);
                }
            }
            all.push(Vec::from_iter(round.runs));
        }
        all
    }

    #[test]
    fn long_run_waits_for_others_but_not_for_those_that_build_on_it() {
        let played = with_long_run(budget(&["rejoin", "backup", "persist1"], true));
        assert_eq!(played[..3], [vec![(0, 1), (1, 1)], vec![(0, 1)], vec![(2, 1)]]);
        let played = with_long_run(budget(&["pauses", "backup"], false));
        assert_eq!(played[..4], [[(1, 1)], [(0, 1)], [(1, 2)], [(0, 1)]]);
    }

    #[test]
    fn expensive_test_of_the_course_has_its_first_run_with_the_x_tests() {
        let played = rounds(&mut budget(&["kv-speed", "kv-restarts", "kv-swarm"], false), |_, _| (100, None));
        assert_eq!(played[..2], [[1, 0, 0], [1, 1, 1]]);
    }

    #[test]
    fn optional_test_comes_after_the_required_ones_and_only_fails_once() {
        let mut budget = budget(&["shards-partial", "shards-join-leave", "shards-snapshot"], false);
        let played = rounds(&mut budget, |test, _| (10, (test == 0).then_some("completion")));
        assert_eq!(played[..2], [[0, 1, 1], [1, 1, 1]]);
        assert_eq!(played[played.len() - 1], [1, 100, 100]);
    }

    #[test]
    fn x_test_of_a_service_only_waits_for_its_short_tests() {
        let names = ["kv-one-key", "kv-basic", "kv-chained"];
        assert_eq!(rounds(&mut budget(&names, false), |_, _| (100, None))[..2], [[1, 0, 0], [1, 1, 1]]);
        let failed = rounds(&mut budget(&names, false), |test, _| (100, (test == 0).then_some("one")));
        assert_eq!(failed[failed.len() - 1], [3, 1, 0]);
    }

    #[test]
    fn service_that_is_slow_in_all_tests_gets_larger_allowances() {
        let allowance = |slowness: u64| {
            let mut budget = budget(&["kv-one-key", "kv-chained"], false);
            budget.next_round();
            budget.count(0, &Run::without_end(RunOutcome::Passed), slowness * usual_work(&budget.accounts[0].test));
            budget.next_round().expect("the X test follows").allowances[&1] - LEAST_ALLOWANCE
        };
        assert_eq!(allowance(10), 10 * allowance(1));
    }

    #[test]
    fn verdict_has_one_run_of_each_test_and_knows_the_work_until_then() {
        let mut budget = budget(&["kv-one-key", "kv-basic", "kv-chained"], false);
        let mut left = vec![budget.work_until_verdict()];
        while let Some(round) = budget.round_for_verdict() {
            let lab = budget.accounts[0].test.lab();
            assert_eq!(budget.has_passed_short_tests(lab), left.len() > 1);
            for (test, _) in round.runs {
                budget.count(test, &Run::without_end(RunOutcome::Passed), usual_work(&budget.accounts[test].test));
            }
            left.push(budget.work_until_verdict());
        }
        assert_eq!([0, 1, 2].map(|test| budget.planned(test)), [1, 1, 1]);
        assert!(matches!(left[..], [Some(first), Some(second), None] if first > second), "{left:?}");
    }

    #[test]
    fn short_first_run_buys_few_long_ones() {
        for long in [900, WorkUnits::MAX] {
            let play = |_, iteration| (if iteration == 1 { 1 } else { long }, None);
            assert_eq!(rounds(&mut budget(&["rejoin"], false), play), [[1], [4]]);
        }
    }

    #[test]
    fn certain_failure_ends_its_test_hurries_its_part_and_skips_later_ones() {
        let mut budget = budget(&["re-election", "rejoin", "backup", "persist1", "kv-basic"], true);
        let played = rounds(&mut budget, |test, _| (10, (test == 2).then_some("one")));
        assert_eq!(played[..2], [[1, 0, 0, 0, 0], [1, 1, 1, 0, 0]]);
        assert_eq!(played[played.len() - 1], [25, 6, 3, 0, 0]);
        assert_eq!(budget.skipped(), [(3, SkipReason::After(2)), (4, SkipReason::After(2))].into());
    }

    #[test]
    fn occasional_failure_traffic_and_unneeded_snapshots_skip_nothing() {
        let mut budget = budget(&["backup", "count", "snapshot-basic", "kv-basic"], true);
        let play = |test: usize, iteration| {
            (10, [(iteration % 2 == 1).then_some("one"), Some("RPC count"), Some("log size"), None][test])
        };
        assert_eq!(rounds(&mut budget, play).pop(), Some(vec![5, 3, 3, 25]));
    }
}
