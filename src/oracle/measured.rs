//! The worst timings of one run or of many, and other figures that the course's tester does not count.

use crate::trace::pairs::Pairs;

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, serde::Serialize, serde::Deserialize)]
pub(crate) struct Measured {
    /// The most heartbeats that a leader has sent to one server in a second.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) heartbeats_per_second: Option<usize>,
    /// The longest time without a leader to which the five-second limit applied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) limited_election_us: Option<u64>,
    /// What aimed faults have reached.
    #[serde(default, skip_serializing_if = "Pairs::is_empty")]
    pub(crate) pairs: Pairs,
    /// How many of a single run's bytes were gob's descriptions of types.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) type_bytes: Option<u64>,
}

impl Measured {
    /// Combines the figures of different groups or runs.
    pub(crate) fn or(self, other: Measured) -> Measured {
        Measured {
            heartbeats_per_second: self.heartbeats_per_second.max(other.heartbeats_per_second),
            limited_election_us: self.limited_election_us.max(other.limited_election_us),
            pairs: self.pairs.or(other.pairs),
            type_bytes: None,
        }
    }
}
