//! Counts the failed and the passed runs in which a pattern has matched. A pattern that only failed runs contain is a lead.

use crate::commands::traces::files::TraceOutcome;
use crate::report::count;

#[derive(Clone, Copy, Default)]
pub(super) struct MatchShare {
    matched: u64,
    searched: u64,
}

#[derive(Default)]
pub(super) struct MatchCounts {
    failed: MatchShare,
    /// These are among the failed runs.
    failed_test: MatchShare,
    passed: MatchShare,
    pub(super) all: MatchShare,
}

impl MatchShare {
    pub(super) fn add(&mut self, has_matched: bool) {
        self.matched += u64::from(has_matched);
        self.searched += 1;
    }

    fn text(self, noun: &str) -> String {
        format!("{} of {}", self.matched, count(self.searched, noun))
    }
}

/// Compares the runs that have a problem with the other runs of the same tests.
pub(super) fn problem_sentence(number: usize, with: MatchShare, without: MatchShare) -> String {
    let others = match without.searched {
        0 => "; its tests have no trace without it to compare".to_owned(),
        _ => format!(" and {} of the same tests without it", without.text("run")),
    };
    format!("matched in {} with problem {number}{others}", with.text("run"))
}

impl MatchCounts {
    pub(super) fn add(&mut self, outcome: Option<TraceOutcome>, has_matched: bool) {
        self.all.add(has_matched);
        match outcome {
            Some(TraceOutcome::Passed) => self.passed.add(has_matched),
            Some(TraceOutcome::BrokeRule) => self.failed.add(has_matched),
            Some(TraceOutcome::FailedTest) => {
                self.failed.add(has_matched);
                self.failed_test.add(has_matched);
            }
            // No stored result says how the run has ended.
            None => {}
        }
    }

    /// Returns none if all searched runs have ended in the same way, because then there is nothing to compare.
    pub(super) fn sentence(&self) -> Option<String> {
        let has_both_failures = (1..self.failed.searched).contains(&self.failed_test.searched);
        let has_both_outcomes = self.failed.searched > 0 && self.passed.searched > 0;
        let mut sentence = format!("matched in {}", self.failed.text("failed run"));
        if has_both_failures {
            let MatchShare { matched, searched } = self.failed_test;
            sentence += &format!(" ({matched} of the {searched} that failed the test itself)");
        }
        if has_both_outcomes {
            sentence += &format!(" and {}", self.passed.text("passed run"));
        }
        (has_both_failures || has_both_outcomes).then_some(sentence)
    }
}
