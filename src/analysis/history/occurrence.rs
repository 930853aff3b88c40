//! How one test has shown a problem, and which of its runs speak for a fix.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::code::CodeVersion;
use crate::runner::runs_to_confirm;
use crate::sim::base::{Instant, Seed};
use crate::tester::rules::SAMPLED_RULES;

/// A rate that rests on so many failures replaces the earlier ones, even if it asks for fewer runs.
const ENOUGH_FAILURES: u64 = 3;

/// Among many tests, some show a rare problem in their first run by luck. So a rate with fewer failures counts as if so many
/// further runs had passed.
const DOUBT: u64 = 4;

/// Maximum number of campaigns whose iterations are remembered for a test.
pub(super) const CAMPAIGNS: usize = 32;

/// Maximum number of runs with a problem that are remembered for a test.
const FAILING_RUNS: usize = 64;

/// Identifies a run of a test. It is the same on the slow machine.
pub(super) fn run_key(seed: Seed) -> u64 {
    seed.0 & u64::from(u32::MAX)
}

/// A run that has shown a problem.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct ExampleRun {
    /// Its own seed, on the normal machine.
    pub(crate) seed: Seed,
    pub(crate) iteration: u64,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct FailureRate {
    pub(crate) failed: u64,
    pub(crate) played: u64,
}

impl FailureRate {
    pub(super) fn runs_to_confirm(self) -> u64 {
        let doubt = if self.failed < ENOUGH_FAILURES { DOUBT } else { 0 };
        // The time grows with the number, and a damaged file can have any.
        runs_to_confirm(self.failed, self.played.min(10_000_000) + doubt)
    }
}

/// The iterations up to `last` of a campaign.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct TriedIterations {
    pub(super) seed: Seed,
    pub(super) last: u64,
}

/// The runs of one changed program.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct RunsSinceEdit {
    program: String,
    /// The keys of the runs that could have shown the problem, and have not.
    pub(super) passed: BTreeSet<u64>,
    /// Whether the example has been repeated without it.
    pub(super) has_example: bool,
    /// Whether a run has had a finding that can be this problem, or can hide it.
    pub(super) is_ambiguous: bool,
    /// Whether a known edit has followed that program.
    #[serde(default)]
    is_edited: bool,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Occurrence {
    pub(crate) test: String,
    /// Identifies the content of that test. Release 0.1.6 and earlier ones did not store it.
    pub(super) test_digest: Option<String>,
    /// The rule or the check that has found the problem there.
    pub(crate) rule: String,
    pub(crate) example: ExampleRun,
    pub(crate) rate: FailureRate,
    /// The last instant at which it has occurred.
    pub(super) latest: Instant,
    /// The runs of programs with the problem. An edit leaves many runs as they are, so one that has passed there says
    /// nothing about a fix.
    pub(super) tried: Vec<TriedIterations>,
    /// The keys of some of those that have not passed.
    pub(super) failing: BTreeSet<u64>,
    pub(super) evidence: RunsSinceEdit,
    /// The keys of the runs that have counted for earlier programs, each with the number of the entry's edits until then.
    #[serde(default)]
    pub(super) passed_before: BTreeMap<u64, usize>,
}

impl Occurrence {
    /// Returns whether its test now has another content. The runs of that test say nothing about this occurrence.
    pub(crate) fn has_changed_test(&self, code: &CodeVersion) -> bool {
        self.test_digest.as_ref().zip(code.tests.get(&self.test)).is_some_and(|(then, now)| then != now)
    }

    pub(crate) fn has_sampled_rule(&self) -> bool {
        SAMPLED_RULES.contains(&&*self.rule)
    }

    /// Returns the last iteration that a program with the problem has played in a campaign with this seed.
    pub(crate) fn last_tried(&self, campaign: Seed) -> u64 {
        self.tried.iter().find(|tried| tried.seed == campaign).map_or(0, |tried| tried.last)
    }

    /// Returns whether a pass of this run would be further evidence.
    pub(crate) fn would_count(&self, code: &CodeVersion, campaign: Seed, iteration: u64, seed: Seed) -> bool {
        let key = run_key(seed);
        let has_passed_now = self.evidence_of(code).is_some_and(|evidence| evidence.passed.contains(&key));
        let is_counted = has_passed_now || self.passed_before.contains_key(&key);
        !is_counted && (iteration > self.last_tried(campaign) || self.failing.contains(&key))
    }

    pub(crate) fn passes(&self, code: &CodeVersion) -> u64 {
        (self.evidence_of(code).map_or(0, |evidence| evidence.passed.len()) + self.passed_before.len()) as u64
    }

    /// Keeps the passes so far for the programs after an edit. `earlier` edits have come before that one.
    pub(super) fn carry_passes(&mut self, earlier: usize) {
        let passed = std::mem::take(&mut self.evidence.passed);
        self.passed_before.extend(passed.into_iter().map(|key| (key, earlier)));
        self.evidence.is_edited = true;
        // The problem may have been back.
        if self.evidence.is_ambiguous {
            self.passed_before.clear();
        }
    }

    pub(super) fn forget_passes(&mut self) {
        self.evidence.passed.clear();
        self.passed_before.clear();
    }

    pub(crate) fn is_ambiguous(&self, code: &CodeVersion) -> bool {
        self.evidence_of(code).is_some_and(|evidence| evidence.is_ambiguous)
    }

    pub(super) fn evidence_of(&self, code: &CodeVersion) -> Option<&RunsSinceEdit> {
        (self.evidence.program == code.program_of(&self.test)).then_some(&self.evidence)
    }

    pub(super) fn evidence_mut(&mut self, code: &CodeVersion) -> &mut RunsSinceEdit {
        if self.evidence_of(code).is_none() {
            // Something that raftlab does not read has changed, such as a library. That may have removed the fix.
            if !self.evidence.is_edited {
                self.passed_before.clear();
            }
            self.evidence =
                RunsSinceEdit { program: code.program_of(&self.test).to_owned(), ..RunsSinceEdit::default() };
        }
        self.evidence.is_edited = false;
        &mut self.evidence
    }

    pub(super) fn add_tried(&mut self, tried: &TriedIterations) {
        let last = tried.last.max(self.last_tried(tried.seed));
        self.tried.retain(|other| other.seed != tried.seed);
        self.tried.insert(0, TriedIterations { seed: tried.seed, last });
        self.tried.truncate(CAMPAIGNS);
    }

    /// Notes if `other` has had an ambiguous run of the same program, and returns whether either has.
    pub(super) fn share_ambiguity(&mut self, other: &Occurrence) -> bool {
        if self.test != other.test || self.evidence.program != other.evidence.program {
            return false;
        }
        self.evidence.is_ambiguous |= other.evidence.is_ambiguous;
        self.evidence.is_ambiguous
    }

    /// Adds what was known before. `is_fair` says that no run of this occurrence was chosen because it had failed.
    pub(super) fn inherit(&mut self, earlier: &Occurrence, is_fair: bool) {
        if earlier.test_digest.is_some() && earlier.test_digest != self.test_digest {
            return;
        }
        let is_reliable = is_fair && self.rate.failed >= ENOUGH_FAILURES;
        // Only a run that passes can show that the problem has become rarer.
        let is_rarer =
            self.rate.failed < self.rate.played && self.rate.runs_to_confirm() >= earlier.rate.runs_to_confirm();
        if !is_reliable && !is_rarer {
            self.rate = earlier.rate;
        }
        for tried in earlier.tried.iter().rev() {
            self.add_tried(tried);
        }
        let room = FAILING_RUNS.saturating_sub(self.failing.len());
        self.failing.extend(earlier.failing.iter().take(room));
    }
}
