//! The situations for which a test has a round of its own, and which of them have arisen.

use serde::{Deserialize, Serialize};

/// Stored results contain the numbers of these variants.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum FaultTarget {
    Rivals,
    OvertakenService,
    FollowerBehind,
    SnapshotAhead,
    SlowSnapshot,
    SnapshotAgain,
    OvertakenSnapshot,
    LeaderAgain,
    SameIndex,
    RetryAfterRestore,
    OvertakenCall,
    SnapshotWhileBlocked,
    ResultAfterTimeout,
    OutageOfServers,
    OutageOfClerks,
    LateGroup,
    OutageOfSender,
    CopiesEarlyInMove,
    CopiesLateInMove,
    WritesBehindMove,
    Figure8,
    RepairedFollowerLeads,
    ReadAtDeposedLeader,
    /// Only stored results have this. The situation is now a row of the table in `pairs`.
    ReadAtNewLeader,
    CopiesAtRestoredLeader,
    RetryAfterMove,
    SnapshotOfStoredEntries,
}

const AIMS: [(FaultTarget, &str); 27] = [
    (FaultTarget::Rivals, "a candidate's requests arrive after its rival has won"),
    (FaultTarget::OvertakenService, "a snapshot reaches a follower whose service is slow"),
    (FaultTarget::FollowerBehind, "a follower lacks entries when the leader changes"),
    (FaultTarget::SnapshotAhead, "a server restarts with a snapshot that is ahead of the leader"),
    (FaultTarget::SlowSnapshot, "a follower only gets late snapshots"),
    (FaultTarget::SnapshotAgain, "a snapshot arrives again after later entries"),
    (FaultTarget::OvertakenSnapshot, "a snapshot reaches a follower that has applied its entries"),
    (FaultTarget::LeaderAgain, "a leader is elected again after its entries were replaced"),
    (FaultTarget::SameIndex, "a clerk's next call gets the index of its last one"),
    (FaultTarget::RetryAfterRestore, "a clerk repeats a write that only the snapshots remember"),
    (FaultTarget::OvertakenCall, "a clerk's earlier request reaches a new leader"),
    (FaultTarget::SnapshotWhileBlocked, "servers take a snapshot while work is blocked"),
    (FaultTarget::ResultAfterTimeout, "a result arrives just after its handler's timeout"),
    (FaultTarget::OutageOfServers, "all servers are down for seconds while calls are open"),
    (FaultTarget::OutageOfClerks, "a clerk repeats its request after seconds"),
    (FaultTarget::LateGroup, "a group starts seconds after it has joined"),
    (FaultTarget::OutageOfSender, "shards move away from a group that is down for seconds"),
    (FaultTarget::CopiesEarlyInMove, "old requests arrive early in a move"),
    (FaultTarget::CopiesLateInMove, "old requests arrive late in a move"),
    (FaultTarget::WritesBehindMove, "writes arrive while the beginning of a move is not committed"),
    (FaultTarget::Figure8, "a new leader replicates an old entry that can still be replaced"),
    (FaultTarget::RepairedFollowerLeads, "a follower is elected after its entries were replaced"),
    (FaultTarget::ReadAtDeposedLeader, "a clerk reads from a deposed leader"),
    (FaultTarget::ReadAtNewLeader, "a clerk reads a write whose commit only a crashed leader knew"),
    (FaultTarget::CopiesAtRestoredLeader, "old requests reach a leader that has restarted or caught up"),
    (FaultTarget::RetryAfterMove, "a clerk repeats a write whose shard has moved since"),
    (FaultTarget::SnapshotOfStoredEntries, "a snapshot reaches a follower that has only stored its entries"),
];

impl FaultTarget {
    pub(crate) fn text(self) -> &'static str {
        AIMS[self as usize].1
    }
}

/// The aims of one run, or of many. Each has one bit.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub(crate) struct FaultTargets {
    tried: u64,
    arisen: u64,
}

impl FaultTargets {
    pub(crate) fn is_empty(&self) -> bool {
        self.tried == 0
    }

    pub(crate) fn add(&mut self, aim: FaultTarget, has_arisen: bool) {
        self.tried |= 1 << aim as u8;
        self.arisen |= u64::from(has_arisen) << aim as u8;
    }

    pub(crate) fn or(self, other: FaultTargets) -> FaultTargets {
        FaultTargets { tried: self.tried | other.tried, arisen: self.arisen | other.arisen }
    }

    /// Returns the text of each one that was tried, and whether it has arisen.
    pub(crate) fn tried(self) -> impl Iterator<Item = (&'static str, bool)> {
        let has = |bits: u64, aim: FaultTarget| bits & 1 << aim as u8 != 0;
        AIMS.into_iter()
            .filter(move |(aim, _)| has(self.tried, *aim))
            .map(move |(aim, text)| (text, has(self.arisen, aim)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn aim_has_arisen_if_it_has_in_any_try() {
        for (aim, text) in AIMS {
            let (mut missed, mut hit) = (FaultTargets::default(), FaultTargets::default());
            missed.add(aim, false);
            hit.add(aim, true);
            hit.add(aim, false);
            assert_eq!(Vec::from_iter(missed.tried()), [(aim.text(), false)]);
            assert_eq!(Vec::from_iter(missed.or(hit).tried()), [(text, true)]);
        }
    }
}
