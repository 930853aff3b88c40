//! The released keys of a run in JSON.

use std::path::Path;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::outcome::RunResult;
use crate::cluster::Phase;
use crate::compat::view::{View, view};
use crate::fact::Fact;
use crate::lab::{TestInfo, Wording};
use crate::oracle::Shown;
use crate::runner::internal as own;

/// One run in `results.jsonl`. Times are in microseconds.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Record {
    /// The test's part.
    pub part: String,
    /// The test's name.
    pub test: String,
    /// The course's name for the test.
    pub course_name: String,
    /// The iteration, counted from 1.
    pub iteration: u64,
    /// The run's seed.
    pub seed: String,
    /// The outcome's name. See [`Outcome::name`](super::Outcome::name).
    pub outcome: String,
    /// The digest of all events.
    pub digest: String,
    /// Number of events.
    pub events: u64,
    /// Virtual time that the run took.
    pub virtual_time_us: u64,
    /// Number of RPCs, counted as in the course's tester.
    pub rpcs: u64,
    /// Number of bytes, counted as in the course's tester.
    pub bytes: u64,
    /// Number of ops, counted as in the course's tester.
    pub ops: u64,
    /// For each election, the time until a leader served again.
    pub reelections_us: Vec<u64>,
    /// Processor time. Only this field differs when the run is repeated.
    pub cpu_us: u64,
    /// Which information the implementation gave to the rules.
    pub gives: Shown,
    /// Path of the trace, if the run wrote one.
    pub trace: Option<String>,
    /// What is wrong, if the run did not pass.
    pub failure: Option<FindingRecord>,
    /// Whether the test's own checks passed, regardless of the rules. None if that is unknown.
    #[serde(default)]
    pub checks_met: Option<bool>,
    /// All other findings: warnings, and errors after which the run continued.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub also: Vec<FindingRecord>,
}

view! {
    Record
    same: part, test, course_name, iteration, seed, outcome, digest, events, virtual_time_us, rpcs, bytes, ops,
        reelections_us, cpu_us, trace, checks_met;
    viewed: gives, failure, also;
    others: not_applicable = Default::default(), judged = Default::default();
}

/// A finding in JSON.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct FindingRecord {
    /// The broken rule or the failed check.
    pub rule: String,
    /// `error` or `warning`.
    #[serde(default)]
    pub severity: String,
    /// The instant, or none if it is unknown.
    pub at_us: Option<u64>,
    /// The servers that are involved, such as `S0`.
    pub servers: Vec<String>,
    /// The evidence.
    pub facts: Vec<Fact>,
    /// The same facts as sentences. They are only for people, and no code reads them.
    pub evidence: Vec<String>,
    /// The place in the implementation's source, if it is known.
    pub place: Option<String>,
    /// How far the test's faults had gone. None if that is unknown.
    pub phase: Option<Phase>,
    /// The roles of the servers, such as `restarted follower`.
    #[serde(default)]
    pub roles: Vec<String>,
}

view! {
    FindingRecord
    same: rule, severity, at_us, servers, evidence, place, phase, roles;
    viewed: facts;
    others: typed_facts = None, function = None, recovered_us = None;
}

impl Record {
    /// Creates the record of a run.
    pub fn of(result: &RunResult) -> Record {
        View::of(&own::Record::of(&result.own()))
    }

    /// Converts the record back into a run of `test`. The trace's path is relative to `folder`. Returns none if a
    /// field is invalid.
    pub fn result(self, test: Arc<TestInfo>, folder: &Path) -> Option<RunResult> {
        View::of(&self.own().result(test, folder, Wording::default()))
    }
}
