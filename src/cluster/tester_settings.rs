//! The details in which the testers of courses and editions differ, apart from their tests.

use std::time::Duration;

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct TesterSettings {
    /// Whether the tester already reads the apply channel while `Make` runs.
    pub(crate) listens_first: bool,
    /// The capacity of that channel.
    pub(crate) buffer: u16,
    /// How long `one` keeps submitting, and how long it waits for one submission to be applied.
    pub(crate) agreement: Duration,
    pub(crate) attempt: Duration,
    /// How many times `maxraftstate` a Raft may save below the key/value service, and below the sharded one.
    pub(crate) kv_factor: usize,
    pub(crate) shards_factor: usize,
}

impl TesterSettings {
    /// Those of MIT since 2022.
    pub(crate) const USUAL: TesterSettings = TesterSettings {
        listens_first: false,
        buffer: 0,
        agreement: Duration::from_secs(10),
        attempt: Duration::from_secs(2),
        kv_factor: 8,
        shards_factor: 8,
    };

    /// Returns the settings for tests that are not the course's. They were not written for tighter limits than the usual ones.
    pub(crate) fn outside_of_course(self) -> TesterSettings {
        let usual = TesterSettings::USUAL;
        let (agreement, attempt) = (self.agreement.max(usual.agreement), self.attempt.max(usual.attempt));
        TesterSettings { listens_first: self.listens_first, buffer: self.buffer, agreement, attempt, ..usual }
    }

    /// Returns what the digest of a program gains, so that no campaign mixes the runs of two testers. It has no spaces.
    #[cfg(feature = "go")]
    pub(crate) fn mark(self) -> String {
        let mut digest = crate::trace::Digest::EMPTY;
        digest.bytes(format!("{self:?}").as_bytes());
        if self == TesterSettings::USUAL { String::new() } else { format!("+{digest}") }
    }
}
