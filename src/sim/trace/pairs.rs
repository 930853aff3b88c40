//! The situations at which tests aim faults, and which of them have met which disturbance.

use serde::{Deserialize, Serialize};

/// Stored results contain the numbers of these variants, and of the disturbances.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Situation {
    Batch,
    SnapshotSent,
    SnapshotInstalled,
    Elected,
    Deposed,
    CallOpen,
    ShardInTransit,
    Restored,
    CommitUnknown,
    DepartureUnknown,
    LeftBehind,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Disturbance {
    HeldMessages,
    Retry,
    Snapshot,
    SameLeader,
    Crash,
    Move,
    Stall,
    CutOff,
    Burst,
}

impl Situation {
    /// Returns whether the leader does not know of a commit. Any new entry ends such a situation.
    pub(crate) fn hides_commit(self) -> bool {
        matches!(self, Situation::CommitUnknown | Situation::DepartureUnknown)
    }
}

pub(crate) type DisturbedSituation = (Situation, Disturbance);

pub(crate) const SITUATIONS: [(Situation, &str); 11] = [
    (Situation::Batch, "applier in a batch"),
    (Situation::SnapshotSent, "snapshot under way"),
    (Situation::SnapshotInstalled, "snapshot just installed"),
    (Situation::Elected, "leader just elected"),
    (Situation::Deposed, "leader just deposed"),
    (Situation::CallOpen, "call open"),
    (Situation::ShardInTransit, "shard in transit"),
    (Situation::Restored, "server just restored"),
    (Situation::CommitUnknown, "last commit unknown"),
    (Situation::DepartureUnknown, "shard's removal unknown"),
    (Situation::LeftBehind, "clerks ask old follower"),
];

pub(crate) const DISTURBANCES: [(Disturbance, &str); 9] = [
    (Disturbance::HeldMessages, "held messages"),
    (Disturbance::Retry, "retry"),
    (Disturbance::Snapshot, "snapshot"),
    (Disturbance::SameLeader, "same leader"),
    (Disturbance::Crash, "crash"),
    (Disturbance::Move, "move"),
    (Disturbance::Stall, "stall"),
    (Disturbance::CutOff, "cut off"),
    (Disturbance::Burst, "burst"),
];

/// A set of pairs. Each situation has one bit for each disturbance.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(from = "Vec<u64>")]
pub(crate) struct PairSet([u64; SITUATIONS.len()]);

const _: () = assert!(DISTURBANCES.len() <= u64::BITS as usize);

/// Other releases have stored more or fewer situations.
impl From<Vec<u64>> for PairSet {
    fn from(stored: Vec<u64>) -> PairSet {
        PairSet(std::array::from_fn(|place| stored.get(place).copied().unwrap_or(0)))
    }
}

impl PairSet {
    pub(crate) fn insert(&mut self, (situation, disturbance): DisturbedSituation) {
        self.0[situation as usize] |= 1 << disturbance as u8;
    }

    pub(crate) fn contains(self, (situation, disturbance): DisturbedSituation) -> bool {
        self.0[situation as usize] & 1 << disturbance as u8 != 0
    }

    pub(crate) fn has(self, situation: Situation) -> bool {
        self.0[situation as usize] != 0
    }

    pub(crate) fn len(self) -> u32 {
        self.0.iter().map(|bits| bits.count_ones()).sum()
    }

    fn or(self, other: PairSet) -> PairSet {
        PairSet(std::array::from_fn(|place| self.0[place] | other.0[place]))
    }
}

/// The pairs of one run, or of many.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub(crate) struct DisturbedSituations {
    pub(crate) possible: PairSet,
    pub(crate) reached: PairSet,
    /// The pairs whose situation arose, even if their disturbance did not work. Earlier releases did not store this.
    #[serde(default)]
    pub(crate) arisen: PairSet,
}

impl DisturbedSituations {
    pub(crate) fn is_empty(&self) -> bool {
        self.possible.len() == 0
    }

    pub(crate) fn has_arisen(&self, situation: Situation) -> bool {
        self.arisen.has(situation) || self.reached.has(situation)
    }

    pub(crate) fn or(self, other: DisturbedSituations) -> DisturbedSituations {
        DisturbedSituations {
            possible: self.possible.or(other.possible),
            reached: self.reached.or(other.reached),
            arisen: self.arisen.or(other.arisen),
        }
    }
}
