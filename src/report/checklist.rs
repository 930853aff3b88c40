//! The lines with which `raftlab check` shows its results as they come.

use colored::Colorize as _;

use super::units::count;
use crate::runner::internal::{RunResult, Summary};

/// Returns the line about a run that `summary` already contains. Only the first run of a course's test has one, and the first
/// failure of any test.
pub(super) fn result_line(result: &RunResult, summary: &Summary) -> Option<String> {
    let RunResult { test, iteration, run, .. } = result;
    let sums = &summary.tests[summary.place_of(result)];
    let is_first_run = test.is_of_course() && *iteration == 1;
    let is_first_failure = match run.checks_met {
        Some(false) => sums.checks_failed() == 1,
        _ => !run.outcome.passed() && sums.failed() == 1,
    };
    if !is_first_run && !is_first_failure {
        return None;
    }
    let verdict = match run.checks_met {
        Some(true) if run.outcome.passed() => "passed ".green(),
        Some(true) => "passed ".yellow(),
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
        1 => {}
        _ => line += &format!(" in run {iteration}"),
    }
    if run.checks_met == Some(true) && !run.outcome.passed() {
        line += ", with an error";
    }
    Some(line + cache_mark(sums.cached == sums.played))
}

/// Marks results as `go test` does.
pub(super) fn cache_mark(is_cached: bool) -> &'static str {
    if is_cached { " (cached)" } else { "" }
}

/// Returns the course's verdict if this run has completed the first pass.
pub(super) fn first_pass_line(result: &RunResult, summary: &Summary) -> Option<String> {
    let course: Vec<_> = summary.tests.iter().filter(|test| test.test.is_of_course()).collect();
    if !result.test.is_of_course() || result.iteration != 1 || course.iter().any(|test| !test.has_first_run) {
        return None;
    }
    let passed = course.iter().filter(|test| test.checks_met == test.played).count();
    let verdict = format!("{passed} of {} passed so far", count(course.len() as u64, "course test"));
    let rest = if course.len() < summary.tests.len() { " and raftlab's own tests" } else { "" };
    Some(format!("\n{}.\nMore runs{rest} follow; Ctrl-C shows the results so far", verdict.bold()))
}
