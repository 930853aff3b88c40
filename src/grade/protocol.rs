//! The protocol between the grader and a player process. Each message is a frame with JSON. They use a socket that no
//! other process can access.
//!
//! ```text
//! grader   Hello      how to confine the process, and which labs there are
//! player   Confined   what could not be enforced
//! player   Serving    what it can play
//! grader   Request    play this run
//! player   Answer     what it came to, and then its trace
//! ```
#![cfg(unix)]

use serde::{Deserialize, Serialize};

use crate::base::Seed;
use crate::lab::LabTexts;
use crate::runner::Record;
use crate::sandbox::{Confinement, Gap};

/// Maximum size of a frame in bytes.
pub(super) const FRAME_MAX: usize = 64 << 20;

/// The first message from the grader.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Hello {
    pub(super) confinement: Confinement,
    pub(super) labs: LabTexts,
    /// The rules that cost points.
    pub(super) rules: String,
    /// Memory limit of the process in bytes.
    pub(super) memory: u64,
    /// Processor time limit of one step of a run, in milliseconds.
    pub(super) step_ms: u64,
}

/// The first message from the player: it is confined.
#[derive(Serialize, Deserialize)]
pub(super) struct Confined {
    pub(super) gaps: Vec<Gap>,
}

/// The second message from the player: the submission is ready.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub(super) struct Serving {
    /// Whether the submission has a key/value service.
    pub(super) kv: bool,
    /// Its labs that only exist in Go, with one bit for each `GoLab`.
    #[serde(default)]
    pub(super) labs: u8,
    /// Whether it has a shard controller.
    pub(super) controller: bool,
    /// Whether it has a sharded key/value service.
    pub(super) shards: bool,
    /// Whether its Raft supports snapshots.
    pub(super) snapshots: bool,
}

/// A request to play a run.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Request {
    /// Path of the test, `part/name`.
    pub(super) test: String,
    /// Digest of everything that decides how the test is played.
    pub(super) digest: String,
    pub(super) iteration: u64,
    #[serde(with = "seed")]
    pub(super) seed: Seed,
    /// Whether to play the run twice and compare the results.
    pub(super) twice: bool,
    /// Whether to send a trace if the run does not pass.
    pub(super) trace: bool,
}

/// The result of a run.
#[derive(Serialize, Deserialize)]
pub(super) struct Answer {
    pub(super) record: Record,
    /// The source lines of a failure whose trace was requested.
    #[serde(default)]
    pub(super) locations: Vec<crate::runner::Location>,
    /// Whether another frame with the compressed trace follows.
    pub(super) trace: bool,
    /// Whether the process cannot play any more runs.
    pub(super) last: bool,
}

/// Encodes a seed in the form that users see.
mod seed {
    use serde::de::Error as _;
    use serde::{Deserialize as _, Deserializer, Serializer};

    use crate::base::Seed;

    pub(super) fn serialize<S: Serializer>(seed: &Seed, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(seed)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Seed, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}
