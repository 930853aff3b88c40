//! Feedback for students: how many runs passed, what that earns, what went wrong, and how to repeat it at home.
//!
//! Feedback never contains paths of traces, because students do not have these files. If seeds are secret, it never
//! contains anything that reveals a run's seed: the seed itself, the iteration, or the command that repeats the run.
//! The caller decides which tests students may see. No text here names a test that students do not see immediately.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use super::advice::advice;
use super::seen_bugs::AlreadyShownBugs;
use super::verdicts::SubmissionVerdicts;
use super::{arithmetic, mark};
use crate::analysis::diagnosis::{DiagnosedResults, Diagnosis};
use crate::grade::auto::{FIRST_RUNS, MOST_RUNS};
use crate::grade::{BugCost, Grade, GradingState, TestScore};
use crate::report::ReplayCommand;
use crate::report::description::{DetailLevel, FindingDescription, usual_bugs};
use crate::report::input::BLOCK_MAX;
use crate::report::plain::{clipped, plain, rule_name};
use crate::report::units::count;
use crate::runner::{FailureCause, RunResult, TestResults};
use crate::tester::lab::{Points, SeedSource};

/// Maximum number of causes per test, and of other errors.
const SHOWN: usize = 3;
/// Maximum number of characters of compiler output. The first error matters most.
const BUILD_ERROR_MAX: usize = 8_000;

/// What failures of the same cause have in common.
type CauseKey = (&'static str, String, Option<String>);

fn key(result: &RunResult) -> Option<CauseKey> {
    FailureCause::of_run(result).map(|FailureCause { outcome, rule, place, .. }| (outcome, rule, place))
}

/// Returns the first failure of each cause in a test.
fn first_of_each_cause(test: &TestResults) -> impl Iterator<Item = &RunResult> {
    let mut seen = BTreeSet::new();
    test.failures.iter().filter(move |result| seen.insert(key(result)))
}

/// Writes the feedback for one student, which describes each cause once.
pub(super) struct FeedbackWriter<'a> {
    replay: &'a ReplayCommand,
    summary: &'a DiagnosedResults,
    mistakes: AlreadyShownBugs,
    /// The visible test that has described each cause.
    described: BTreeMap<CauseKey, String>,
    is_adjusted: bool,
}

impl<'a> FeedbackWriter<'a> {
    pub(super) fn new(grade: &'a Grade, replay: &'a ReplayCommand) -> FeedbackWriter<'a> {
        FeedbackWriter {
            replay,
            summary: &grade.summary,
            mistakes: AlreadyShownBugs::default(),
            described: BTreeMap::new(),
            is_adjusted: !grade.adjustments.is_empty(),
        }
    }

    /// Returns the feedback on a test, as plain text. `net` is its score after the deductions.
    pub(super) fn of_test(&mut self, test: &TestResults, mark: &TestScore, net: Points) -> String {
        let less = if net != mark.score && self.is_adjusted {
            format!(" After this test's share of the deductions and the adjustment, it earns {net}.")
        } else if net < mark.score {
            format!(" After the submission's deductions, that is {net}.")
        } else {
            String::new()
        };
        let mut text = format!("{} {}{less}\n", mark::runs(test, mark), mark::credit(mark));
        // Students must not depend on a test that they do not see.
        let mut hidden =
            FeedbackWriter { mistakes: AlreadyShownBugs::default(), described: self.described.clone(), ..*self };
        let feedback = if mark::is_shown(mark) { self } else { &mut hidden };
        for result in first_of_each_cause(test).take(SHOWN) {
            let block = match key(result).and_then(|key| feedback.described.get(&key)) {
                Some(first) => {
                    let rule =
                        result.run.outcome.finding().map_or_else(String::new, |finding| rule_name(&finding.rule));
                    feedback.framed(result, mark, &format!("  {rule}, as described for {first}\n"))
                }
                None => feedback.block(result, mark),
            };
            let _ = write!(text, "\n{block}");
        }
        text
    }

    /// Describes a failed run. Long evidence is shortened, so that the advice and the command below it are never lost.
    fn block(&mut self, result: &RunResult, mark: &TestScore) -> String {
        let Some(finding) = result.run.outcome.finding() else { return String::new() };
        self.described.extend(key(result).map(|key| (key, result.test.path())));
        let mut description = FindingDescription::of(result, finding, self.summary.diagnosis_of(result));
        description.mistakes = self.mistakes.new_ones(result, self.summary);
        let mut told = clipped(&plain(&description.body(DetailLevel::Full)), BLOCK_MAX);
        told.push_str(&usual_bugs(&description.mistakes, &result.wording));
        self.framed(result, mark, &told)
    }

    /// Adds the title and the command. If the run is secret, they do not reveal its seed.
    fn framed(&self, result: &RunResult, mark: &TestScore, told: &str) -> String {
        let Some(finding) = result.run.outcome.finding() else { return String::new() };
        let description = FindingDescription::of(result, finding, const { &Diagnosis::UNKNOWN });
        plain(&match mark.grading.seeds {
            SeedSource::Public => {
                format!("{}\n{told}  repeat  {}\n", description.run_line(), self.replay.of_run(result))
            }
            SeedSource::Secret => {
                format!("{}\n{told}", FindingDescription { is_secret: true, ..description }.run_line())
            }
        })
    }
}

/// Returns the feedback on the whole submission, as plain text.
pub(super) fn of_submission(grade: &Grade, replay: &ReplayCommand) -> String {
    let mut text = format!("{}\n", progress(grade));
    if let Some(sentence) = arithmetic::sentence_for_student(grade) {
        let _ = writeln!(text, "{sentence}");
    }
    if let Some(verdicts) = SubmissionVerdicts::of(grade, mark::is_shown).text() {
        let _ = writeln!(text, "{verdicts}");
    }
    if let Some(error) = grade.not_graded().or(grade.build_error.as_deref()) {
        let _ = write!(text, "\n{}", build_error(error));
    }
    for line in unfinished(grade) {
        let _ = write!(text, "\n{line}");
    }
    for error in other_errors(grade, replay) {
        let _ = write!(text, "\n{error}");
    }
    text
}

/// Describes the mistakes in the visible tests that fail no run, as plain text.
pub(super) fn other_errors(grade: &Grade, replay: &ReplayCommand) -> Vec<String> {
    let others = advice(grade, replay).into_iter().filter(|advice| advice.cost != BugCost::FailsRuns);
    others.take(SHOWN).map(|advice| format!("{}:\n{}", advice.cost.text(), advice.block)).collect()
}

/// Says whether the submission builds, how far it has been graded, and how `-n auto` has chosen its runs.
pub(super) fn progress(grade: &Grade) -> String {
    let runs: u64 = grade.tests().filter(|(_, mark)| mark::is_shown(mark)).map(|(test, _)| test.played).sum();
    let mut state = state(grade).to_owned();
    if grade.manifest.has_reference_raft() {
        state.push_str(" This grading uses the reference Raft instead of yours.");
    }
    if !grade.is_auto() || runs == 0 || grade.final_score().is_none() {
        return state;
    }
    format!(
        "{state} {} decided these points: a test gets {FIRST_RUNS} runs, or {MOST_RUNS} if some of those pass and some fail.",
        count(runs, "run")
    )
}

fn state(grade: &Grade) -> &'static str {
    let is_any = |state| grade.marks.iter().any(|mark| mark.state == state);
    if grade.has_set_score() && (grade.not_graded().is_some() || is_any(GradingState::Open)) {
        "raftlab has not graded the submission, so an instructor has set its score."
    } else if grade.not_graded().is_some() {
        "The submission is not graded, and has no score yet. Please tell your instructor."
    } else if grade.build_error.is_some() {
        "The submission does not build, so no test could run."
    } else if is_any(GradingState::Open) {
        "The submission builds. Some runs are still missing."
    } else if is_any(GradingState::Cut) {
        "The submission builds. The time budget ended before all runs were done."
    } else {
        "The submission builds, and all tests are graded."
    }
}

/// Lists the visible tests of which not all runs were played.
pub(super) fn unfinished(grade: &Grade) -> Vec<String> {
    let is_unfinished =
        |mark: &TestScore| matches!(mark.state, GradingState::Open | GradingState::Cut | GradingState::GivenUp);
    let tests =
        grade.tests().filter(|(_, mark)| grade.not_graded().is_none() && mark::is_shown(mark) && is_unfinished(mark));
    let tests = tests.filter(|(test, _)| !mark::is_not_started(test));
    tests.map(|(test, mark)| format!("{}: {}", test.test.path(), mark::runs(test, mark))).collect()
}

/// Returns the compiler's output as plain text. The output quotes the sources, so students control part of it.
pub(super) fn build_error(error: &str) -> String {
    clipped(&plain(error), BUILD_ERROR_MAX)
}
