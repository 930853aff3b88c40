//! What raft-rs reads from the store.

use protobuf::{Message as _, ProtobufEnum as _};
use raft::{GetEntriesContext, RaftState, StorageError, eraftpb as pb};
use raftlab::library::{Entry, Env};

/// The key of the index of the last committed change of the members.
const CHANGE: &str = "change";

pub struct Storage(pub Env);

impl Storage {
    pub fn compact(&self, index: u64, term: u64, members: &pb::ConfState, data: &[u8]) {
        self.0.store().set_snapshot_members(index, members.write_to_bytes().expect("all fields are optional"));
        self.0.store().compact(index, term, data.to_vec());
    }

    pub fn save_change(&self, index: u64) {
        self.0.store().set(CHANGE, index.max(self.last_change()).to_string());
        self.0.store().sync();
    }

    fn last_change(&self) -> u64 {
        String::from_utf8_lossy(&self.0.store().get(CHANGE).unwrap_or_default()).parse().unwrap_or(0)
    }

    fn snapshot_members(&self) -> pb::ConfState {
        match self.0.store().snapshot_members(self.0.store().snapshot().index) {
            Some(saved) => pb::ConfState::parse_from_bytes(&saved).expect("`compact` has encoded them"),
            None => (self.0.first_voters(), []).into(),
        }
    }
}

impl raft::Storage for Storage {
    /// Only restores as much of the commit index as the members need. The leader sends it again.
    fn initial_state(&self) -> raft::Result<RaftState> {
        let store = self.0.store();
        let (term, vote) = store.vote();
        // A leader only appends a change when the one before it is committed. A crash can come before that is saved.
        let implied = store.log().iter().rev().filter(|entry| entry.kind != 0).nth(1).map_or(0, |entry| entry.index);
        let commit = store.snapshot().index.max(self.last_change()).max(implied);
        Ok(RaftState::new(pb::HardState { term, vote, commit, ..Default::default() }, self.snapshot_members()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> raft::Result<Vec<pb::Entry>> {
        self.term(low - 1)?;
        let convert = |Entry { index, term, kind, data, .. }| {
            let entry_type = pb::EntryType::from_i32(kind.into()).unwrap_or_default();
            pb::Entry { index, term, entry_type, data, ..Default::default() }
        };
        let mut entries = self.0.store().entries(low..high).into_iter().map(convert).collect();
        raft::util::limit_size(&mut entries, size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        let missing = if index < self.first_index()? { StorageError::Compacted } else { StorageError::Unavailable };
        Ok(self.0.store().term(index).ok_or(missing)?)
    }

    fn first_index(&self) -> raft::Result<u64> {
        Ok(self.0.store().snapshot().index + 1)
    }

    fn last_index(&self) -> raft::Result<u64> {
        Ok(self.0.store().last_index())
    }

    fn snapshot(&self, _: u64, _: u64) -> raft::Result<pb::Snapshot> {
        let saved = self.0.store().snapshot();
        let conf_state = Some(self.snapshot_members()).into();
        let metadata = pb::SnapshotMetadata { index: saved.index, term: saved.term, conf_state, ..Default::default() };
        Ok(pb::Snapshot { data: saved.data, metadata: Some(metadata).into(), ..Default::default() })
    }
}
