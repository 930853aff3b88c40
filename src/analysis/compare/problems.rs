//! Decides for each problem whether it is new, for a gate that allows those of its baseline.

use crate::analysis::diagnosis::title_of;
use std::collections::BTreeSet;

use super::baseline::Baseline;
use super::each_test::{self, ALWAYS, chance_of};
use super::judgement::{Judgement, JudgementKind, JudgementRow, Judgements, Retest, RetestReason};
use super::outcomes::{ComparedRun, OutcomesOfBothSides, TestOutcomes};
use super::thresholds::Thresholds;
use crate::runner::{Finding, NOT_WRITTEN};
use crate::sim::base::OrderBy as _;
use crate::sim::trace::Digest;
use crate::tester::cluster::{Check, RunLimit};

/// A problem is new once chance would give all its sightings to the new code at most this often. For example, that takes a
/// problem in 5 of 5 runs against 0 of 5, or in 5 of 100 runs against 0 of 200.
const CHANCE_OF_NEW_PROBLEM: f64 = 0.005;

/// The same for a run that never ended. Each repetition would block a worker, so only the old code gets further runs.
const CHANCE_OF_NEW_HANG: f64 = 0.05;

/// The old code gets this multiple of the new code's runs. That needs the fewest runs for a new problem, and finds an old one soon.
const OLD_RUNS_FOR_EACH_NEW: u64 = 2;

/// A warning in fewer of its tests' runs is only repeated within the search budget. Unfinished solutions have many of those.
const FREQUENT_WARNING: f64 = 0.25;

/// Judges all tests and problems of two campaigns. The baseline comes first, and has this `name`.
pub(crate) fn judge_changes(sides: [&Baseline; 2], name: &str, thresholds: &Thresholds) -> Judgements {
    let outcomes = OutcomesOfBothSides::of(sides);
    let mut judgements = each_test::judge(&outcomes.tests, thresholds.false_alarms, sides[0].can_add_runs);
    let is_strict = sides[1].manifest.options.iter().any(|option| option == "--strict");
    let is_progress = judgements.all.iter().any(|one| one.judgement.kind == JudgementKind::RepairedTest);
    judgements.excuses_warnings = is_progress && !is_strict;
    judgements.lacks_persistence = outcomes.tests.iter().any(TestOutcomes::lacks_persistence);

    let mut problems = outcomes.seen();
    let paired = outcomes.tests.iter().flat_map(TestOutcomes::pairs);
    problems.extend(paired.flat_map(|(old, _)| &old.problems).cloned());
    for problem in &problems {
        let mut judge = ProblemJudge {
            problem,
            outcomes: &outcomes,
            uncovered: &sides[1].uncovered,
            old_name: name,
            is_strict,
            can_add_runs: sides[0].can_add_runs,
            false_alarms: thresholds.false_alarms,
            judgements: &mut judgements,
        };
        if !judge.add_if_new() {
            judge.add_known();
        }
    }
    judgements
}

/// Judges one problem.
struct ProblemJudge<'a> {
    problem: &'a str,
    outcomes: &'a OutcomesOfBothSides<'a>,
    uncovered: &'a BTreeSet<(String, String)>,
    old_name: &'a str,
    /// Whether warnings count as errors.
    is_strict: bool,
    /// Whether the old side is a base, and no saved baseline.
    can_add_runs: bool,
    false_alarms: f64,
    judgements: &'a mut Judgements,
}

impl<'a> ProblemJudge<'a> {
    fn is_in(&self, run: &ComparedRun<'_>) -> bool {
        run.problems.contains(self.problem)
    }

    fn is_error_in(&self, test: &TestOutcomes<'_>) -> bool {
        let is_error = |one: &ComparedRun<'_>| self.is_strict || !one.detail.warnings.contains(self.problem);
        test.reported().any(|one| self.is_in(one) && one.run.failure.is_some() && is_error(one))
    }

    /// Returns whether it only says that a test has failed. Most tests share these names, whatever the cause.
    fn is_failure_of_test(&self) -> bool {
        Check::named(self.problem).is_some() || RunLimit::named(self.problem).is_some() || self.problem == NOT_WRITTEN
    }

    /// Returns the tests in which it can be a regression, those with an error first.
    fn blamed_tests(&self) -> Vec<&'a TestOutcomes<'a>> {
        let mut tests = Vec::from_iter(&self.outcomes.tests);
        tests.retain(|test| test.reported().any(|run| self.is_in(run)) && self.counts_in(test));
        tests.order_by_key(|test| !self.is_error_in(test));
        tests
    }

    fn counts_in(&self, test: &TestOutcomes<'_>) -> bool {
        let is_excused_warning = self.judgements.excuses_warnings && !self.is_error_in(test);
        let is_uncovered = self.uncovered.contains(&(self.problem.to_owned(), test.test.path()));
        if is_excused_warning || is_uncovered || test.lacks_persistence() {
            return false;
        }
        // A test that has failed before can fail at another check. That only matters if it now fails more often.
        if self.is_failure_of_test() {
            let [old, new] = test.failures();
            let fails_more_often = test.has_worked() && new.share() > old.share();
            return old.with == 0 || fails_more_often;
        }
        // Otherwise, the errors of a test that the baseline lacks would pass the gate.
        test.old.is_empty() || test.has_worked() || test.pairs().any(|(old, new)| self.precedes_failure(old, new))
    }

    /// Returns whether a new run has it before the point at which its partner has failed.
    fn precedes_failure(&self, old: &ComparedRun<'_>, new: &ComparedRun<'_>) -> bool {
        // A run that waits in vain gets no further, however much time passes.
        let has_stood_still = old.has_finding(Finding::is_standstill);
        let is_earlier = new.detail.times_us.get(self.problem).is_some_and(|at| *at < old.run.virtual_time_us);
        // Code that does more can fail sooner, so the time alone is not enough.
        let does_no_more = new.run.failure == old.run.failure && new.run.ops == old.run.ops;
        let does_less = new.run.ops < old.run.ops;
        is_earlier && !has_stood_still && (does_no_more || does_less)
    }

    /// Unfinished solutions have many rare warnings. To show that one is new would take the whole search.
    fn is_rare_warning(&self, tests: &[&TestOutcomes<'_>]) -> bool {
        let [only] = tests else { return false };
        let [_, new] = only.count(&|run| self.is_in(run));
        !self.is_error_in(only) && new.with == 1 && new.runs > 1
    }

    /// Returns false if the old code has it, too.
    fn add_if_new(&mut self) -> bool {
        let in_old_code = |test: &&TestOutcomes<'_>| test.old.values().any(|run| self.is_in(run));
        let earlier = Vec::from_iter(self.outcomes.tests.iter().filter(in_old_code));
        let blamed = self.blamed_tests();
        let is_known = if earlier.is_empty() {
            self.outcomes.known.contains(self.problem)
        } else {
            // The rare failure of a test that works can also strike another. A test that does not work shows nothing.
            let has_baseline = blamed.iter().any(|test| !test.old.is_empty());
            !self.is_failure_of_test() || !has_baseline || earlier.iter().any(|test| test.has_worked())
        };
        if is_known {
            self.remark_if_found_later(&earlier);
        } else if blamed.is_empty() || self.is_rare_warning(&blamed) {
            let tests = self.outcomes.tests.iter().filter(|test| test.reported().any(|run| self.is_in(run)));
            self.add(JudgementKind::OnlyReported, None, &Vec::from_iter(tests));
        } else {
            self.add_suspect(None, &blamed);
        }
        !is_known
    }

    /// Adds a row for each test with it, and one for all tests.
    fn add_known(&mut self) {
        let mut overall = Vec::new();
        let paired = Vec::from_iter(self.outcomes.tests.iter().filter(|test| test.pairs().next().is_some()));
        for test in &paired {
            let is_free: Vec<_> = test.pairs().map(|(old, new)| (!self.is_in(old), !self.is_in(new))).collect();
            let counts = test.has_worked() && self.counts_in(test);
            // A sum of only the tests in which it counts would leave out those that have lost it.
            let fails_now = test.failures()[1].is_most();
            if test.has_worked() && !test.lacks_persistence() && !fails_now {
                overall.extend(&is_free);
            }
            let [old, new] = test.count(&|run| self.is_in(run));
            // The further runs of a gate have no partners, but can still show that the problem has become more frequent.
            let is_reported = test.reported().any(|run| self.is_in(run));
            if counts && is_reported && self.can_add_runs && chance_of([old, new]) <= self.false_alarms {
                self.add(JudgementKind::NewProblem, Some(test), &[test]);
                continue;
            }
            if is_free.iter().all(|pair| *pair == (true, true)) {
                continue;
            }
            // Statistics would need twenty runs to notice that a test now always has it.
            let is_in_all = test.reported().all(|run| self.is_in(run));
            if counts && old.with == 0 && is_in_all && is_free.len() as u64 >= ALWAYS {
                self.add_suspect(Some(test), &[test]);
            } else if self.is_failure_of_test() && old.with == 0 && !test.has_worked() {
                // Another test has failed the same check, which says nothing about the cause in this one.
                self.add(JudgementKind::OnlyReported, Some(test), &[test]);
            } else if fails_now {
                self.add(JudgementKind::NotJudged, Some(test), &[test]).is_free = is_free;
            } else {
                self.add(if counts { JudgementKind::Counted } else { JudgementKind::Excused }, Some(test), &[test])
                    .is_free = is_free;
            }
        }
        if paired.len() > 1 && !overall.is_empty() {
            let blamed = self.blamed_tests();
            self.add(if blamed.is_empty() { JudgementKind::Excused } else { JudgementKind::Counted }, None, &blamed)
                .is_free = overall;
        }
    }

    /// Adds a judgement of the runs of some `tests`, in the row of one test or of all.
    fn add(
        &mut self,
        kind: JudgementKind,
        row: Option<&TestOutcomes<'_>>,
        tests: &[&TestOutcomes<'_>],
    ) -> &mut JudgementRow {
        let mut judgement = Judgement { kind, ..Judgement::default() };
        for test in tests {
            judgement.tests.push(test.test.clone());
            for (sum, count) in judgement.counts.iter_mut().zip(test.count(&|run| self.is_in(run))) {
                sum.with += count.with;
                sum.runs += count.runs;
            }
        }
        let test = row.map(|row| row.test.clone());
        self.judgements.all.push_mut(JudgementRow {
            problem: self.problem.to_owned(),
            test,
            judgement,
            is_free: Vec::new(),
        })
    }

    /// Judges a problem that only the new code has shown in these `tests`, and asks for the runs that would settle it.
    fn add_suspect(&mut self, row: Option<&TestOutcomes<'_>>, tests: &[&TestOutcomes<'_>]) {
        let counts = Vec::from_iter(tests.iter().map(|test| test.count(&|run| self.is_in(run))));
        let hangs = tests.iter().flat_map(|test| test.new.values()).any(|one| one.run.digest == Digest::EMPTY);
        // Each test has its own rate, so the chances of the tests multiply.
        let chance: f64 = counts.iter().map(|counts| chance_of(*counts)).product();
        let is_clear = chance <= if hangs { CHANCE_OF_NEW_HANG } else { CHANCE_OF_NEW_PROBLEM };
        let lacks_old_runs = tests.iter().any(|test| test.old.is_empty());
        if is_clear || lacks_old_runs || !self.can_add_runs {
            self.add(JudgementKind::NewProblem, row, tests);
            self.remark_on_further_runs(tests);
            return;
        }
        let is_error = tests.iter().any(|test| self.is_error_in(test));
        let is_decisive = is_error || counts.iter().any(|[_, new]| new.share() >= FREQUENT_WARNING);
        self.add(if is_decisive { JudgementKind::UndecidedProblem } else { JudgementKind::OnlyReported }, row, tests);
        if self.is_failure_of_test() && self.judgements.is_clearly_worse {
            return;
        }
        for (test, [old, new]) in tests.iter().zip(counts) {
            let (need, runs) = match (OLD_RUNS_FOR_EACH_NEW * new.runs).checked_sub(old.runs) {
                Some(missing @ 1..) => (RetestReason::OldRuns, missing),
                _ if hangs => (RetestReason::OldRuns, old.runs),
                _ => (RetestReason::NewRuns, new.runs / 2),
            };
            self.judgements.doubts.push(Retest { test: test.test.clone(), need, runs, is_decisive });
        }
    }

    fn title(&self) -> String {
        title_of(self.problem).unwrap_or_else(|| self.problem.to_owned())
    }

    fn remark_on_further_runs(&mut self, tests: &[&TestOutcomes<'_>]) {
        let played: u64 = tests.iter().map(|test| test.further_old_runs()).sum();
        if played > 0 {
            let (problem, old_name) = (self.title(), self.old_name);
            let of = if let [only] = tests { only.test.path() } else { "its tests".to_owned() };
            self.judgements
                .remarks
                .push(format!("{old_name} does not show \u{201c}{problem}\u{201d} in {played} further runs of {of}"));
        }
    }

    fn remark_if_found_later(&mut self, tests: &[&TestOutcomes<'_>]) {
        let runs = tests.iter().flat_map(|test| test.old.values().map(|run| (&test.test, run)));
        let first = runs.filter(|(_, run)| self.is_in(run)).min_by_key(|(_, run)| run.is_further);
        if let Some((test, ComparedRun { run, is_further: true, .. })) = first {
            let (problem, old_name) = (self.title(), self.old_name);
            let (iteration, path) = (run.iteration, test.path());
            self.judgements.remarks.push(format!(
                "\u{201c}{problem}\u{201d} is not new: {old_name} has it in iteration {iteration} of {path}"
            ));
        }
    }
}
