//! The result of a campaign in a few words.

use super::units::{count, percent};
use crate::runner::{Ending, Summary, TestSummary};

/// Maximum number of failing tests whose failure rate is named.
const TOLD: usize = 4;

/// Says how many runs passed and how many failed.
pub(super) fn verdict(summary: &Summary) -> String {
    let (played, failed) = (summary.played(), summary.failed());
    if failed == 0 {
        return format!("{} passed, 0 failed", count(played, "run"));
    }
    format!("{}: {} passed, {failed} failed", count(played, "run"), played - failed)
}

/// Returns separate verdicts of the tests and the rules, or none if no run was played. An example is
/// `course tests: 500/500 passed · rules: 2 errors in 37 runs, 1 warning`.
pub(super) fn verdicts(summary: &Summary) -> Option<String> {
    let sum = |of: fn(&TestSummary) -> u64| summary.tests.iter().map(of).sum::<u64>();
    let (played, met, cut_short) = (summary.played(), sum(|test| test.checks_met), sum(|test| test.cut_short));
    if played == 0 {
        return None;
    }
    let whose = if summary.tests.iter().all(|test| test.test.is_of_course()) { "course tests" } else { "tests" };
    let mut text = format!("{whose}: {met}/{} passed", played - cut_short);
    if cut_short > 0 {
        text.push_str(&format!(", {} cut short (--keep-going plays them to their end)", count(cut_short, "run")));
    }
    if summary.shown.is_watched() {
        text.push_str(&format!(" · rules: {}", broken_rules(summary)));
    }
    let course = || summary.tests.iter().filter(|test| test.test.is_of_course());
    if (1..summary.tests.len()).contains(&course().count()) {
        let (met, ended) =
            course().fold((0, 0), |(met, ended), test| (met + test.checks_met, ended + test.played - test.cut_short));
        text.push_str(&format!(" · course tests alone: {met}/{ended} passed"));
    }
    Some(text)
}

fn broken_rules(summary: &Summary) -> String {
    let number = |is_error| summary.broken_rules().filter(|rule| rule.severity.is_error() == is_error).count() as u64;
    let errors = match number(true) {
        0 => None,
        errors => Some(format!("{} in {}", count(errors, "error"), count(summary.runs_with_errors(), "run"))),
    };
    let warnings = Some(number(false)).filter(|warnings| *warnings > 0).map(|warnings| count(warnings, "warning"));
    let all: Vec<String> = errors.into_iter().chain(warnings).collect();
    if all.is_empty() { "no findings".to_owned() } else { all.join(", ") }
}

/// Says why runs are missing. Returns none if all were played.
pub(super) fn note(summary: &Summary) -> Option<String> {
    let planned = summary.planned().map(|planned| format!("{planned} runs were planned"));
    if summary.ending == Some(Ending::TimeBudget) {
        let planned = planned.map_or_else(String::new, |planned| format!("; {planned}"));
        return Some(format!("ended by its time budget{planned}"));
    }
    let incomplete = planned.map_or_else(|| "interrupted".to_owned(), |planned| format!("incomplete: {planned}"));
    summary.is_incomplete().then_some(incomplete)
}

/// Says how many of the failures are shown. Returns none if all are.
pub(super) fn share_of_failures(shown: usize, failed: u64) -> Option<String> {
    (failed > shown as u64).then(|| format!("{shown} of {failed} shown"))
}

/// Returns an upper bound of each test's failure rate. Returns none if no run was played. Also returns none if all
/// runs failed, because there is nothing to estimate.
pub(super) fn rates(summary: &Summary) -> Option<String> {
    let played = || summary.tests.iter().filter(|test| test.played > 0);
    let failing = || played().filter(|test| test.failed() > 0 && test.failed() < test.played);
    let told: Vec<String> = failing().take(TOLD).map(told).collect();
    let sound = played().filter(|test| test.failed() == 0).filter_map(TestSummary::failure_rate_upper_95);
    let sound = sound.reduce(f64::max).map(|bound| {
        let who = if played().all(|test| test.failed() == 0) { "each test" } else { "each other test" };
        format!("{who} at most {}", percent(bound))
    });
    let more = failing().skip(TOLD).count() as u64;
    let more = (more > 0).then(|| format!("{} failed, too", count(more, "other test")));
    let all: Vec<String> = told.into_iter().chain(more).chain(sound).collect();
    (!all.is_empty()).then(|| format!("failure rate (95 % confidence): {}", all.join("; ")))
}

fn told(test: &TestSummary) -> String {
    let seen = test.failed() as f64 / test.played as f64;
    let bound = test.failure_rate_upper_95().unwrap_or(1.0);
    format!("{} {} seen, at most {}", test.test.path(), percent(seen), percent(bound))
}
