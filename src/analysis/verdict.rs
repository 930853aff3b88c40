//! The result of a campaign. The exit code, the screen and all formats only print it.

use std::time::Duration;

use crate::analysis::compare;
use crate::analysis::compare::CampaignComparison;
use crate::analysis::diagnosis::{DiagnosedResults, Location, Problem};
use crate::analysis::history::{ChangedProblem, HistoryChanges};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum CampaignStatus {
    /// There is no error, or the gate allows all of them.
    Passed,
    /// There is no error so far, but runs are missing.
    Incomplete,
    /// There is no error, but the user has named tests for which the solution has no code.
    Untested,
    /// Runs have failed, but only because of something that raftlab lacks.
    Unsupported,
    /// The gate found a problem, but ran out of time before it knew whether the problem is new.
    Undecided,
    Failed,
    /// No error counts, but the campaign is worse than its baseline.
    Worse,
    /// One of the labs does not compile.
    NotCompiled,
}

/// The handout's limit for all tests of Raft together. `go test` also ends after this time.
pub(crate) const LAB_TIME: Duration = Duration::from_secs(600);

/// Why the course's own command would fail, even if each single run passes.
pub(crate) enum CourseError<'a> {
    InCode(&'a Location),
    /// The tests of Raft take this long together.
    TooSlow(Duration),
}

/// What a verdict needs besides the runs.
#[derive(Clone, Copy, Default)]
pub(crate) struct VerdictContext<'a> {
    pub(crate) comparison: Option<&'a CampaignComparison>,
    /// Whether the problems of the baseline pass.
    pub(crate) allows_known: bool,
    /// Whether the user has accepted all errors with `raftlab gate --accept`.
    pub(crate) is_accepted: bool,
    /// Whether the base of a gate has all lines that make the course's own command fail, too.
    pub(crate) has_old_course_errors: bool,
    /// Ctrl-C can also come after the last run, while another revision is compared.
    pub(crate) is_interrupted: bool,
}

pub(crate) struct Verdict<'a> {
    pub(crate) summary: &'a DiagnosedResults,
    pub(crate) status: CampaignStatus,
    /// In the order in which to fix them, each with its severity and its evidence.
    pub(crate) problems: Vec<Problem<'a>>,
    pub(crate) course_errors: Vec<CourseError<'a>>,
    /// The name of each problem, and what has become of them and of earlier ones.
    pub(crate) changes: HistoryChanges,
    /// Whether there are errors, but the baseline has them, too, and so they fail nothing.
    pub(crate) allows_errors: bool,
    pub(crate) is_accepted: bool,
}

impl<'a> Verdict<'a> {
    pub(crate) fn new(summary: &'a DiagnosedResults, context: VerdictContext<'_>) -> Verdict<'a> {
        let problems = summary.problems();
        let mut course_errors = Vec::from_iter(summary.diagnoses.course_errors().iter().map(CourseError::InCode));
        if summary.time_of_raft_lab() > LAB_TIME {
            course_errors.push(CourseError::TooSlow(summary.time_of_raft_lab()));
        }
        // A command that knows the problem history replaces these.
        let current = problems.iter().map(|problem| ChangedProblem::of(problem, None)).collect();
        let changes = HistoryChanges { current, earlier: Vec::new() };
        let status = CampaignStatus::Incomplete;
        let mut verdict =
            Verdict { summary, status, problems, course_errors, changes, allows_errors: false, is_accepted: false };
        verdict.judge(context);
        verdict
    }

    /// Decides the status again, for example after the user has accepted the errors.
    pub(crate) fn judge(&mut self, context: VerdictContext<'_>) {
        let VerdictContext { comparison, allows_known, is_accepted, has_old_course_errors, is_interrupted } = context;
        let summary = self.summary;
        // In a gate, the metrics decide whether a slower Raft is a regression.
        let has_new_course_error = !summary.diagnoses.course_errors().is_empty() && !has_old_course_errors;
        let has_errors = summary.failed() > 0 || self.has_error();
        let are_known = allows_known
            && !has_new_course_error
            && comparison.is_some_and(|comparison| !comparison.has_more_problems());
        self.status = if summary.has_failed_build {
            CampaignStatus::NotCompiled
        } else if summary.is_only_unsupported() {
            CampaignStatus::Unsupported
        } else if has_errors && !are_known && !is_accepted {
            CampaignStatus::Failed
        } else if comparison.is_some_and(|comparison| comparison.verdict() == compare::ComparisonVerdict::Worse) {
            CampaignStatus::Worse
        } else if comparison.is_some_and(CampaignComparison::is_undecided) {
            CampaignStatus::Undecided
        } else if summary.is_incomplete() || is_interrupted {
            CampaignStatus::Incomplete
        } else if !summary.differences.refused.is_empty() {
            CampaignStatus::Unsupported
        } else if !summary.differences.without_code.is_empty() && !is_accepted {
            CampaignStatus::Untested
        } else {
            CampaignStatus::Passed
        };
        self.allows_errors = has_errors && matches!(self.status, CampaignStatus::Passed | CampaignStatus::Worse);
        self.is_accepted = is_accepted;
    }

    /// Judges the runs alone.
    pub(crate) fn of_runs(summary: &'a DiagnosedResults) -> Verdict<'a> {
        Verdict::new(summary, VerdictContext::default())
    }

    pub(crate) fn has_error(&self) -> bool {
        self.problems.iter().any(|problem| problem.is_error) || !self.course_errors.is_empty()
    }

    /// Gives a problem of a single run the severity that it has had in its campaign.
    pub(crate) fn keep_error(&mut self, place: usize) {
        self.problems[place].is_error = true;
        if self.status == CampaignStatus::Passed {
            self.status = CampaignStatus::Failed;
        }
    }

    /// Returns the earlier problems, and then those of the campaign.
    pub(crate) fn all_changes(&self) -> impl Iterator<Item = &ChangedProblem> {
        self.changes.earlier.iter().chain(&self.changes.current)
    }
}
