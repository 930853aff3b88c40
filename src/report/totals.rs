//! The numbers of a campaign in a few words.

use super::failure::some_of;
use super::units::{count, percent};
use crate::analysis::diagnosis::ProblemHarm;
use crate::analysis::verdict::Verdict;
use crate::runner::{
    CampaignEnding, CampaignResults, Finding, RunOutcome, RunResult, TestResults, failure_rate_upper_95,
};
use crate::sim::base::OrderBy as _;

/// Maximum number of failing tests whose failure rate is named.
const TOLD: usize = 4;

/// With fewer runs, the upper bound of a failure rate is above a quarter, and tells nobody anything.
pub(super) const RUNS_FOR_A_RATE: u64 = 10;

/// Says how many runs passed and how many failed. A run that has only broken a rule has not failed its test.
pub(crate) fn verdict(Verdict { summary, problems, .. }: &Verdict<'_>) -> String {
    let (played, failed) = (count(summary.run_count(), "run"), summary.failed());
    let failed_test: u64 = summary.tests.iter().map(TestResults::checks_failed).sum();
    if failed == 0 {
        return match problems.iter().filter(|problem| problem.is_error).count() as u64 {
            0 => format!("{played} passed, 0 failed"),
            errors => format!("{played}: {} that a later part forbids", count(errors, "error")),
        };
    }
    if failed == failed_test {
        return format!("{played}: {} passed, {failed} failed", summary.run_count() - failed);
    }
    let met: u64 = summary.tests.iter().map(|test| test.checks_met).sum();
    let only_rules = met.saturating_sub(summary.run_count() - failed);
    let is_random = summary
        .symptoms
        .groups()
        .iter()
        .any(|group| matches!(group.shortest.run.outcome, RunOutcome::Nondeterministic(_)));
    let their = |runs: u64| if runs == 1 { "its" } else { "their" };
    let mut parts = Vec::new();
    if failed_test > 0 {
        parts.push(format!("{failed_test} failed {} test", their(failed_test)));
    }
    if met > 0 {
        let all = if met == summary.run_count() && met > 1 { "all " } else { "" };
        let which = if only_rules == met { String::new() } else { format!("{only_rules} of them ") };
        let what = if is_random || summary.measured.slow_runs > 0 { "had an error" } else { "broke a rule" };
        let but = if only_rules > 0 { format!(", but {which}{what}") } else { String::new() };
        parts.push(format!("{all}{met} passed {} test{but}", their(met)));
    }
    let ended_early = failed.saturating_sub(failed_test + only_rules);
    if ended_early > 0 {
        parts.push(format!("{ended_early} ended early with an error"));
    }
    format!("{played}: {}", parts.join("; "))
}

/// What [`verdict`] says about one run.
#[derive(serde::Serialize)]
pub(super) struct RunVerdict {
    /// Chooses the colour: `passed`, `rule` or `failed`.
    pub(super) kind: &'static str,
    pub(super) words: &'static str,
}

/// `finding` is the one that the reader sees. It can be a warning in a run that passed.
pub(super) fn verdict_of_run(result: &RunResult, finding: Option<&Finding>) -> RunVerdict {
    let has_error = result.run.findings().any(|finding| finding.severity_in(&result.test).is_error());
    let (kind, words) = match result.run.checks_met {
        _ if finding.is_none() => ("passed", "passed"),
        Some(false) => ("failed", "failed its test"),
        Some(true) if has_error => ("rule", "passed its test, but broke a rule"),
        Some(true) => ("rule", "passed its test, with a warning"),
        None => ("failed", "ended early with an error"),
    };
    RunVerdict { kind, words }
}

/// Says how many runs of a test have failed its own checks, and how many others have an error.
pub(super) fn failed_runs(test: &TestResults) -> String {
    let runs = count(test.played, "run");
    match (test.checks_failed(), test.failed().saturating_sub(test.checks_failed())) {
        (failed, 0) => format!("{failed} of {runs} failed"),
        (0, others) if test.cut_short == 0 => format!("{others} of {runs} passed the test, but broke a rule"),
        (failed, others) => format!("{failed} of {runs} failed, and {others} more had an error"),
    }
}

/// Returns separate verdicts of the tests and the rules, or none if no run was played. An example is
/// `course tests: 500/500 passed · rules: broken in 37 runs`.
pub(super) fn verdicts(verdict: &Verdict<'_>) -> Option<String> {
    let summary = verdict.summary;
    if summary.run_count() == 0 {
        return None;
    }
    let (course, others): (Vec<&TestResults>, Vec<&TestResults>) =
        summary.tests.iter().filter(|test| test.played > 0).partition(|test| test.test.is_of_course());
    let mut parts = Vec::new();
    if !course.is_empty() {
        parts.push(format!("course tests: {}", checks(&course)));
    }
    if !others.is_empty() {
        parts.push(format!("{}: {}", if course.is_empty() { "tests" } else { "other tests" }, checks(&others)));
    }
    if summary.shown.is_watched() {
        parts.push(format!("rules: {}", broken_rules(verdict)));
    }
    Some(parts.join(" · "))
}

/// The same by tests instead of runs, for commands that give each test another number of runs. An example is
/// `course tests: 20 of 28 passed, 2 failed, 6 not run`.
pub(super) fn passing_tests(summary: &CampaignResults) -> String {
    let (course, others): (Vec<&TestResults>, Vec<_>) = summary.tests.iter().partition(|test| test.test.is_of_course());
    let of_others = if course.is_empty() { "tests" } else { "other tests" };
    let mut groups = Vec::new();
    for (title, tests) in [("course tests", course), (of_others, others)] {
        if !tests.is_empty() {
            let TestCounts { passed, failed, undecided, all } = TestCounts::of(tests);
            let mut parts = vec![format!("{passed} of {all} passed")];
            let rest = [(failed, "failed"), (undecided, "unknown"), (all - passed - failed - undecided, "not run")];
            parts.extend(rest.iter().filter(|(tests, _)| *tests > 0).map(|(tests, what)| format!("{tests} {what}")));
            groups.push(format!("{title}: {}", parts.join(", ")));
        }
    }
    groups.join(" · ")
}

/// Numbers of tests. A test has passed if all its runs have, and it has failed if any run has.
#[derive(Clone, Copy, Default)]
pub(super) struct TestCounts {
    pub(super) passed: u64,
    pub(super) failed: u64,
    undecided: u64,
    pub(super) all: u64,
}

impl TestCounts {
    pub(super) fn of(tests: Vec<&TestResults>) -> TestCounts {
        let mut tally = TestCounts { all: tests.len() as u64, ..TestCounts::default() };
        for test in tests.iter().filter(|test| test.played > 0) {
            if test.checks_failed() > 0 {
                tally.failed += 1;
            } else if test.checks_met == test.played {
                tally.passed += 1;
            } else {
                tally.undecided += 1;
            }
        }
        tally
    }
}

/// Says how many runs of these tests have passed the tests' own checks.
fn checks(tests: &[&TestResults]) -> String {
    let sum = |of: fn(&TestResults) -> u64| tests.iter().map(|test| of(test)).sum::<u64>();
    let text = format!("{}/{} passed", sum(|test| test.checks_met), sum(|test| test.played));
    match sum(|test| test.cut_short) {
        0 => text,
        unknown => format!("{text}, {unknown} unknown"),
    }
}

/// Names each test of the course that has failed, and each whose verdict is unknown, with its number of such runs.
/// Each line names `most` tests, and counts the others.
pub(super) fn course_failures(summary: &CampaignResults, most: usize) -> Vec<String> {
    let line = |title: &str, runs: fn(&TestResults) -> u64| {
        let tests = summary.tests.iter().filter(|test| test.test.is_of_course() && runs(test) > 0);
        let names: Vec<String> =
            tests.map(|test| format!("{} ({} of {})", test.test.course_name, runs(test), test.played)).collect();
        (!names.is_empty()).then(|| format!("{title}: {}", some_of(names, most)))
    };
    let unknown = "unknown, because raftlab has stopped the run or cannot decide it";
    [line("failing", TestResults::checks_failed), line(unknown, |test| test.cut_short)].into_iter().flatten().collect()
}

/// This counts runs. A number of rules would contradict the number of problems, because one bug can break several rules.
fn broken_rules(Verdict { summary, problems, .. }: &Verdict<'_>) -> String {
    let mut runs = summary.runs_with_errors();
    let mut at_least = "";
    for problem in problems.iter().filter(|problem| problem.harm() == ProblemHarm::ErrorInLaterPart) {
        // The summary does not say which runs have several of these.
        if runs > 0 {
            at_least = "at least ";
        }
        runs = runs.max(problem.runs().values().sum());
    }
    match runs {
        0 if summary.symptoms.broken_rules().next().is_none() => "no findings".to_owned(),
        0 => "only warnings".to_owned(),
        runs => format!("broken in {at_least}{}", count(runs, "run")),
    }
}

/// Says why runs are missing. Returns none if all were played.
pub(super) fn note(summary: &CampaignResults) -> Option<String> {
    let planned = summary.planned().map(|planned| format!("{planned} runs were planned"));
    if summary.ending == Some(CampaignEnding::TimeBudget) {
        let planned = planned.map_or_else(String::new, |planned| format!("; {planned}"));
        return Some(format!("ended by its time budget{planned}"));
    }
    let incomplete = planned.map_or_else(|| "interrupted".to_owned(), |planned| format!("incomplete: {planned}"));
    summary.is_incomplete().then_some(incomplete)
}

/// Says how many of the failures are shown. Returns none if all are.
pub(crate) fn share_of_failures(shown: usize, failed: u64) -> Option<String> {
    (failed > shown as u64).then(|| format!("{shown} of {failed} shown"))
}

/// Returns an upper bound of how often a test's own checks fail. A run with an unknown verdict may have failed.
pub(super) fn bound(test: &TestResults) -> Option<f64> {
    failure_rate_upper_95(test.played - test.checks_met, test.played)
}

/// Returns that bound for each test. Leaves out the tests with few runs and those that never pass, because there is
/// nothing to estimate.
pub(super) fn rates(summary: &CampaignResults) -> Option<String> {
    let played = || summary.tests.iter().filter(|test| test.played >= RUNS_FOR_A_RATE);
    let is_sound = |test: &&TestResults| test.checks_met == test.played;
    let failing = || played().filter(|test| !is_sound(test) && test.checks_met > 0);
    let told: Vec<String> = failing().take(TOLD).map(told).collect();
    let mut bounds: Vec<f64> = played().filter(is_sound).filter_map(bound).collect();
    bounds.order_by(f64::total_cmp);
    // Alone, a low bound for the checks would distract from the rules that these runs have broken.
    let is_misleading = summary.failed() > 0 && told.is_empty();
    let sound = bounds.last().filter(|_| !is_misleading).map(|&highest| {
        let who = if played().all(|test| is_sound(&test)) { "each test" } else { "each other test" };
        let has_all = played().count() == summary.tests.len();
        let which = if has_all { String::new() } else { format!(" with {RUNS_FOR_A_RATE} or more runs") };
        // If tests have had different numbers of runs, the most expensive one would hide what is known about the others.
        let median = bounds[(bounds.len() - 1) / 2];
        let half =
            if median < highest { format!(", and half of them at most {}", percent(median)) } else { String::new() };
        format!("{who}{which} at most {}{half}", percent(highest))
    });
    let more = failing().skip(TOLD).count() as u64;
    let more = (more > 0).then(|| format!("{} failed, too", count(more, "other test")));
    let all: Vec<String> = told.into_iter().chain(more).chain(sound).collect();
    (!all.is_empty()).then(|| format!("failure rate (95 % confidence): {}", all.join("; ")))
}

fn told(test: &TestResults) -> String {
    let seen = test.checks_failed() as f64 / test.played as f64;
    format!("{} {} seen, at most {}", test.test.path(), percent(seen), percent(bound(test).unwrap_or(1.0)))
}

/// Names the runs that Ctrl-C has stopped. One of them may have been about to fail.
pub(super) fn unfinished_runs(summary: &CampaignResults) -> Vec<String> {
    /// With many workers, the others are only counted.
    const NAMED: usize = 3;
    let mut runs = summary.unfinished.clone();
    runs.order_by_key(|run| std::cmp::Reverse(run.reached));
    let mut lines = Vec::new();
    for run in runs.iter().take(NAMED) {
        let (test, seconds) = (summary.tests[run.test].test.path(), run.reached.as_micros() as f64 / 1e6);
        lines.push(format!("Unfinished after {seconds:.1} s of virtual time: {test} --seed {}", run.seed));
    }
    if runs.len() > NAMED {
        lines.push(format!("Also unfinished: {}", count((runs.len() - NAMED) as u64, "other run")));
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::UnfinishedRun;
    use crate::sim::base::{Instant, Seed};
    use crate::tester::lab::{Edition, Lab};

    #[test]
    fn longest_unfinished_runs_are_named_and_the_others_counted() {
        let test = Lab::course(Edition::To2023).tests().next().expect("there are tests").info.clone();
        let mut summary = CampaignResults::new(Seed(1), std::iter::once((test, None)));
        for seconds in [2, 5, 1, 4, 3] {
            let reached = Instant::from_millis(seconds * 1000);
            summary.unfinished.push(UnfinishedRun { test: 0, seed: Seed(seconds), reached });
        }
        let expected = [
            "Unfinished after 5.0 s of virtual time: 2A/initial-election --seed 0x0000000000000005",
            "Unfinished after 4.0 s of virtual time: 2A/initial-election --seed 0x0000000000000004",
            "Unfinished after 3.0 s of virtual time: 2A/initial-election --seed 0x0000000000000003",
            "Also unfinished: 2 other runs",
        ];
        assert_eq!(unfinished_runs(&summary), expected);
    }
}
