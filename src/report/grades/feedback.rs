//! Feedback for students: how many runs passed, what that earns, what went wrong, and how to repeat it at home.
//!
//! Feedback never contains paths of traces, because students do not have these files. If seeds are secret, it never
//! contains anything that reveals a run's seed: the seed itself, the iteration, or the command that repeats the run.
//! The caller decides which tests students may see. No text here names a test that students do not see immediately.

use std::fmt::Write as _;

use super::mark;
use super::mistakes::Mistakes;
use crate::grade::{Grade, Mark, State};
use crate::lab::{Mistake, Seeds};
use crate::report::ReplayCommand;
use crate::report::account::BLOCK_MAX;
use crate::report::failure::{head, repeat, title, usual_mistakes};
use crate::report::finding::contradiction;
use crate::report::plain::{clipped, plain};
use crate::report::verdict::share_of_failures;
use crate::runner::{RunResult, TestSummary};

/// Maximum number of failures per test that are shown in full.
const SHOWN: usize = 3;
/// Maximum number of characters of compiler output. The first error matters most.
const BUILD_ERROR_MAX: usize = 8_000;

/// Returns the feedback on a test, as plain text.
pub(super) fn of_test(test: &TestSummary, mark: &Mark, replay: &ReplayCommand) -> String {
    let mut text = format!("{} {}\n", mark::runs(test, mark), mark::credit(mark));
    for block in blocks(test.failures.iter().take(SHOWN).map(|result| (result, mark)), replay) {
        let _ = write!(text, "\n{block}");
    }
    if let Some(share) = share_of_failures(test.failures.len().min(SHOWN), test.failed()) {
        let _ = writeln!(text, "\n{share}");
    }
    text
}

/// Describes failed runs, as plain text. Each run comes with the mark of its test.
pub(super) fn blocks<'a>(
    failures: impl IntoIterator<Item = (&'a RunResult, &'a Mark)>,
    replay: &ReplayCommand,
) -> Vec<String> {
    let mut mistakes = Mistakes::default();
    let block = |(result, mark): (&RunResult, &Mark)| {
        let replay = (mark.grading.seeds == Seeds::Public).then_some(replay);
        plain(&block(result, replay, &mistakes.new_ones(result)))
    };
    failures.into_iter().map(block).collect()
}

/// Describes a failed run. Without `replay`, the text does not reveal the run's seed. Long evidence is shortened, so
/// that the advice and the command below it are never lost.
fn block(result: &RunResult, replay: Option<&ReplayCommand>, mistakes: &[&Mistake]) -> String {
    let Some(finding) = result.run.outcome.finding() else { return String::new() };
    let told = clipped(&plain(&contradiction(finding)), BLOCK_MAX) + &usual_mistakes(mistakes);
    match replay {
        Some(replay) => format!("{}\n{told}{}", head(result), repeat(result, replay)),
        None => format!("{}\n{told}", title(result)),
    }
}

/// Returns the feedback on the whole submission, as plain text.
pub(super) fn of_submission(grade: &Grade) -> String {
    let mut text = format!("{}\n", progress(grade));
    if let Some(error) = &grade.build_error {
        let _ = write!(text, "\n{}", build_error(error));
    }
    for line in unfinished(grade) {
        let _ = write!(text, "\n{line}");
    }
    for race in races(grade) {
        let _ = write!(text, "\n{race}");
    }
    text
}

/// Describes data races in passed runs of the visible tests, as plain text.
pub(super) fn races(grade: &Grade) -> Vec<String> {
    let is_shown =
        |run: &RunResult| grade.tests().any(|(test, mark)| test.test.path() == run.test.path() && mark::is_shown(mark));
    let free =
        grade.summary.races().into_iter().filter(|race| race.first.run.outcome.passed() && is_shown(&race.first));
    free.take(SHOWN)
        .map(|race| format!("This costs no points:\n{}", clipped(&plain(&contradiction(&race.finding)), BLOCK_MAX)))
        .collect()
}

/// Says whether the submission builds, and how far it has been graded.
pub(super) fn progress(grade: &Grade) -> &'static str {
    let is_any = |state| grade.marks.iter().any(|mark| mark.state == state);
    if grade.build_error.is_some() {
        "The submission does not build, so no test could run."
    } else if is_any(State::Open) {
        "The submission builds. Some runs are still missing."
    } else if is_any(State::Cut) {
        "The submission builds. The time budget ended before all runs were played."
    } else {
        "The submission builds, and all tests are graded."
    }
}

/// Lists the visible tests of which not all runs were played.
pub(super) fn unfinished(grade: &Grade) -> Vec<String> {
    let is_unfinished = |mark: &Mark| matches!(mark.state, State::Open | State::Cut | State::GivenUp);
    let tests = grade.tests().filter(|(_, mark)| mark::is_shown(mark) && is_unfinished(mark));
    tests.map(|(test, mark)| format!("{}: {}", test.test.path(), mark::runs(test, mark))).collect()
}

/// Returns the compiler's output as plain text. The output quotes the sources, so students control part of it.
pub(super) fn build_error(error: &str) -> String {
    clipped(&plain(error), BUILD_ERROR_MAX)
}
