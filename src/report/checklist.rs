//! The lines with which `raftlab check` shows its results as they come.

use std::collections::BTreeSet;

use colored::Colorize as _;

use super::headline::name_of_finding;
use super::plain::{clipped, line};
use super::units::count;
use super::wrap::{terminal_width, wrap};
use crate::analysis::diagnosis::Diagnosis;
use crate::runner::{CampaignResults, Finding, RunResult};

/// The column at which the name of a test begins.
const INDENT: usize = 8;

/// Maximum number of characters in the name of a failure, which can quote the solution.
const LONGEST_NAME: usize = 300;

/// Names the failure of a run, unless it is among the `named` ones. Its report needs a diagnosis, which can take long.
pub(super) fn failure_name(result: &RunResult, named: &mut BTreeSet<String>) -> Option<String> {
    let name = name_of_finding(result.run.outcome.finding()?, &Diagnosis::UNKNOWN, &result.wording.terms);
    let row = format!("{:INDENT$}{}", "", line(&clipped(&name, LONGEST_NAME)));
    named.insert(name).then(|| wrap(&row, terminal_width(), INDENT + 2))
}

/// Returns the line about a run that `summary` already contains. Only the first run of a course's test has one, the first
/// failure of any test, and each new kind of failure.
pub(super) fn result_line(result: &RunResult, summary: &CampaignResults, has_new_failure: bool) -> Option<String> {
    let RunResult { test, iteration, run, .. } = result;
    let sums = &summary.tests[summary.index_of(result)];
    let is_first_run = test.is_of_course() && *iteration == 1;
    let is_first_failure = match run.checks_met {
        Some(false) => sums.checks_failed() == 1,
        _ => !run.outcome.passed() && sums.failed() == 1,
    };
    if !is_first_run && !is_first_failure && !has_new_failure {
        return None;
    }
    let verdict = match run.checks_met {
        Some(true) if run.outcome.passed() => "passed ".green(),
        Some(true) => "VIOLATED".yellow(),
        Some(false) => "FAILED ".red().bold(),
        None => "unknown".yellow(),
    };
    let mut line = format!("{verdict} ");
    if test.is_of_course() {
        line += &format!("{} ({})", test.course_name, test.path());
    } else {
        line += &test.path();
    }
    match iteration {
        0 => line += " with the seed of an earlier campaign",
        // Another run of this test can have failed before its first one passes.
        1 if !run.outcome.passed() || sums.failed() == 0 => {}
        _ => line += &format!(" in run {iteration}"),
    }
    if run.checks_met == Some(true) && !run.outcome.passed() {
        // A run of the slow machine also has the errors of the normal one.
        let needs_slow_machine = run.outcome.finding().is_some_and(Finding::has_delayed_schedule);
        line += ": the test passed, but broke a rule";
        line += if needs_slow_machine { " in a rerun with scheduling delays" } else { "" };
    }
    Some(line + cache_mark(sums.cached == sums.played))
}

/// Marks results as `go test` does.
pub(super) fn cache_mark(is_cached: bool) -> &'static str {
    if is_cached { " (cached)" } else { "" }
}

/// Returns the course's verdict, once each of its tests has had its first run.
pub(super) fn verdict_line(summary: &CampaignResults) -> Option<String> {
    let course: Vec<_> = summary.tests.iter().filter(|test| test.test.is_of_course()).collect();
    if course.is_empty() || course.iter().any(|test| !test.has_first_run) {
        return None;
    }
    let passed = course.iter().filter(|test| test.checks_met == test.played).count();
    let verdict = format!("{passed} of {} passed so far", count(course.len() as u64, "course test"));
    let rest = if course.len() < summary.tests.len() { " and raftlab's own tests" } else { "" };
    Some(format!("\n{}.\nMore runs{rest} follow; Ctrl-C shows the results so far", verdict.bold()))
}
