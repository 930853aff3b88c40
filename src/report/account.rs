//! The input of reports.

use super::ReplayCommand;
#[cfg(feature = "grade")]
use super::failure::block_with_mistakes;
use super::failure::{block, warning_block};
use super::plain::{clipped, line, plain};
use super::side_by_side::SideBySide;
use crate::gate::Comparison;
#[cfg(feature = "grade")]
use crate::lab::Mistake;
use crate::runner::{Manifest, RunResult, Summary, TestSummary};

/// Maximum number of characters per failure in a report. A panic's message can have any length.
pub(super) const BLOCK_MAX: usize = 4_000;

/// The input of a report: a campaign and its results.
#[derive(Clone, Copy)]
pub struct Account<'a> {
    /// Describes the campaign.
    pub manifest: &'a Manifest,
    /// The campaign's results.
    pub summary: &'a Summary,
    /// Creates the commands that repeat runs.
    pub replay: &'a ReplayCommand,
    /// The comparison with an earlier campaign, if requested.
    pub comparison: Option<&'a Comparison>,
}

impl Account<'_> {
    /// Returns the report's title with the implementation's name, in one line.
    pub(super) fn name(&self) -> String {
        format!("raftlab: {}", line(&self.manifest.implementation))
    }

    /// Returns the campaign's state in one word.
    pub(super) fn state(&self) -> &'static str {
        match (self.summary.failed(), self.summary.is_incomplete()) {
            (0, false) => "passed",
            (0, true) => "incomplete",
            _ => "failed",
        }
    }

    /// Returns the comparison with an earlier campaign, if there is one.
    pub(super) fn side_by_side(&self) -> Option<SideBySide> {
        self.comparison.map(|comparison| SideBySide::of(comparison, false, self.replay))
    }

    /// Returns the tests with failed runs.
    pub(super) fn failing(&self) -> impl Iterator<Item = &TestSummary> {
        self.summary.tests.iter().filter(|test| test.failed() > 0)
    }

    /// Returns at most `wanted` failures: the first failure of every test, then the second ones, and so on.
    pub(super) fn first_failures(&self, wanted: usize) -> Vec<&RunResult> {
        let tests = self.summary.tests.iter().map(|test| (test, ()));
        first_failures(tests, wanted).into_iter().map(|(result, ())| result).collect()
    }

    /// Describes each rule that was broken but made no run fail. Each description is plain text with several lines.
    pub(super) fn warnings(&self) -> impl Iterator<Item = String> {
        let broken = self.summary.broken_rules().filter(|broken| broken.failed == 0);
        broken.map(|broken| clipped(&plain(&warning_block(broken, self.summary, self.replay)), BLOCK_MAX))
    }

    /// Describes a failed run and how to repeat it, as several lines of plain text.
    pub(super) fn block(&self, result: &RunResult) -> String {
        clipped(&plain(&block(result, self.replay, self.summary.locations_of(result), "")), BLOCK_MAX)
    }

    /// Like `block`, but also names these mistakes as likely causes.
    #[cfg(feature = "grade")]
    pub(super) fn block_with_mistakes(&self, result: &RunResult, mistakes: &[&Mistake]) -> String {
        clipped(
            &plain(&block_with_mistakes(result, self.replay, self.summary.locations_of(result), mistakes)),
            BLOCK_MAX,
        )
    }

    /// Returns the seed, slice, digest and version that are needed to reproduce the campaign.
    pub(super) fn origin(&self) -> String {
        let Account { manifest, summary, .. } = self;
        let slice = if manifest.slice().of() > 1 { format!(", {}", manifest.slice()) } else { String::new() };
        let (version, seed, digest) = (line(&manifest.raftlab), summary.seed, summary.digest());
        format!("seed {seed}{slice}, digest {digest}, raftlab {version}")
    }
}

/// Returns at most `wanted` failures: the first failure of every test, then the second ones, and so on. Each failure
/// comes with the value that was given for its test.
fn first_failures<'a, T: Copy>(
    tests: impl Iterator<Item = (&'a TestSummary, T)>,
    wanted: usize,
) -> Vec<(&'a RunResult, T)> {
    let of_test = |(test, known): (&'a TestSummary, T)| {
        test.failures.iter().enumerate().map(move |(place, result)| (place, (result, known)))
    };
    let mut all: Vec<(usize, (&RunResult, T))> = tests.flat_map(of_test).collect();
    all.sort_by_key(|(place, _)| *place);
    all.into_iter().take(wanted).map(|(_, failure)| failure).collect()
}
