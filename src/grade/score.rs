//! The grade of one submission.

use crate::lab::{Grading, Points};
use crate::runner::{Manifest, Summary, TestSummary};

/// The rule for runs that could not start, because the submission lacks something that the test needs.
pub(crate) const NOT_STARTED: &str = "not started";

/// The grade of one submission, which may be incomplete. The same submission always gets the same grade, so this
/// contains nothing that depends on the machine, such as processor time.
#[derive(Debug)]
pub struct Grade {
    /// Name of the submission, which is that of its folder.
    pub name: String,
    /// Why the build failed, if it did. Usually the compiler's output.
    pub build_error: Option<String>,
    /// The campaign that was played.
    pub manifest: Manifest,
    /// Results of the runs. All processor times are 0.
    pub summary: Summary,
    /// Scores of the tests, in the order of `summary.tests`.
    pub marks: Vec<Mark>,
    /// Remarks on the sources and the runs for the grader, one sentence each.
    pub remarks: Vec<String>,
}

/// The score of one test.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Mark {
    /// How the test is graded.
    pub grading: Grading,
    /// The state of grading.
    pub state: State,
    /// Points that the submission has earned. 0 while the state is [`State::Open`].
    pub score: Points,
    /// Maximum number of points.
    pub max: Points,
}

/// How far a test has been graded.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    /// Some runs still have to be played.
    Open,
    /// The time budget ended before all runs were played. Only the runs that were played count.
    Cut,
    /// The program did not start, too many runs only ended at a limit, or all runs together took too long. The
    /// remaining runs were not played, and count as failed.
    GivenUp,
    /// The test has lost its points, and several runs have failed. The remaining runs were not played.
    Lost,
    /// All runs were played.
    Complete,
    /// The build failed, so there is no program to test.
    NotBuilt,
}

impl Mark {
    /// Returns whether the score can no longer change.
    pub fn is_final(&self) -> bool {
        matches!(self.state, State::GivenUp | State::Lost | State::Complete | State::NotBuilt)
    }

    /// Returns whether the test earned all its points.
    pub fn is_full(&self) -> bool {
        self.state != State::Open && self.score == self.max
    }
}

impl Grade {
    /// Records that the build failed, and why.
    pub(super) fn set_build_error(&mut self, said: String) {
        self.build_error = Some(said);
        self.marks.iter_mut().for_each(|mark| mark.state = State::NotBuilt);
    }

    /// Returns why the submission has no score, if that is not its fault.
    pub fn not_graded(&self) -> Option<&str> {
        self.summary.obstacle.as_deref()
    }

    /// Returns the score for a gradebook, or none if the submission is not graded, or not yet.
    pub fn final_score(&self) -> Option<Points> {
        let is_open = self.marks.iter().any(|mark| mark.state == State::Open);
        (!is_open && self.not_graded().is_none()).then(|| self.score())
    }

    /// Returns the points that all tests earned.
    pub fn score(&self) -> Points {
        self.marks.iter().map(|mark| mark.score).sum()
    }

    /// Returns the maximum number of points for all tests.
    pub fn max(&self) -> Points {
        self.marks.iter().map(|mark| mark.max).sum()
    }

    /// Returns whether no score can change any more.
    pub fn is_final(&self) -> bool {
        self.marks.iter().all(Mark::is_final)
    }

    /// Returns the tests with their scores.
    pub fn tests(&self) -> impl Iterator<Item = (&TestSummary, &Mark)> {
        self.summary.tests.iter().zip(&self.marks)
    }
}
