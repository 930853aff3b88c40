//! openraft's log and state machine. Its metrics lag behind its messages, so the shown state follows from its writes.

use std::cell::{Cell, RefCell};
use std::io::Result;
use std::ops::RangeBounds;
use std::rc::Rc;

use futures_util::{Stream, TryStreamExt};
use openraft::storage::{EntryResponder, IOFlushed, LogState, RaftLogStorage, RaftStateMachine};
use openraft::type_config::alias::{EntryOf, LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf, VoteOf};
use openraft::{EntryPayload, Membership, RaftLogReader, RaftSnapshotBuilder, StoredMembership};
use raftlab::library::{Bytes, Entry, Env, Role, State};

use crate::Types;

pub type Snapshot = SnapshotOf<Types, Bytes>;
type LogId = LogIdOf<Types>;
type Members = StoredMembershipOf<Types>;

/// The kind of an entry with members.
const MEMBERS: u8 = 1;

/// Returns the index and the term.
pub fn position(id: Option<LogId>) -> (u64, u64) {
    id.map_or((0, 0), |id| (id.index, id.leader_id.term))
}

#[derive(Clone)]
pub struct Storage {
    pub env: Env,
    memory: Rc<Memory>,
}

#[derive(Default)]
struct Memory {
    role: Cell<Role>,
    commit: Cell<u64>,
    applied: Cell<(u64, u64)>,
    applied_members: RefCell<Members>,
    /// The newest members in the log, which the server uses.
    members: RefCell<Members>,
    /// The votes that this incarnation has read or synced.
    votes: RefCell<Vec<VoteOf<Types>>>,
}

impl Storage {
    pub fn open(env: Env) -> Storage {
        let (saved, memory) = (env.store().snapshot(), Rc::<Memory>::default());
        if saved.index > 0 {
            env.restore(&saved.data);
            env.store().compact(saved.index, saved.term, saved.data);
        }
        memory.applied.set((saved.index, saved.term));
        if let Ok(vote) = postcard::from_bytes::<VoteOf<Types>>(&env.store().get("vote").unwrap_or_default()) {
            memory.votes.borrow_mut().push(vote);
            // A crash can come between the two writes of `save_vote`.
            if vote.leader_id.term > env.store().vote().0 {
                env.store().set_vote(vote.leader_id.term, 0);
                env.store().sync();
                env.show(State::new(vote.leader_id.term, 0, Role::Follower, 0));
            }
        }
        let storage = Storage { env, memory };
        storage.memory.applied_members.replace(storage.snapshot().meta.last_membership);
        storage.show_members();
        storage
    }

    fn show_members(&self) {
        let newest = self.env.store().log().iter().rev().find_map(members_in);
        let members = newest.unwrap_or_else(|| self.snapshot().meta.last_membership);
        let mut configs = members.get_joint_config().iter().rev().map(|ids| Vec::from_iter(ids.iter().copied()));
        let (voters, outgoing) = (configs.next().unwrap_or_default(), configs.next().unwrap_or_default());
        self.env.show_members(&voters, &outgoing, &Vec::from_iter(members.membership().learner_ids()));
        self.memory.members.replace(members);
    }

    pub fn is_voter(&self, id: u64) -> bool {
        self.memory.members.borrow().voter_ids().any(|voter| voter == id)
    }

    pub fn leads_unfinished_change(&self) -> bool {
        let members = self.memory.members.borrow();
        let is_inherited = position(*members.log_id()).1 < self.env.store().vote().0;
        self.memory.role.get() == Role::Leader && members.get_joint_config().len() > 1 && is_inherited
    }

    fn set_snapshot(&self, (index, term): (u64, u64), data: Bytes) {
        let members = postcard::to_stdvec(&*self.memory.applied_members.borrow()).expect("it is plain data");
        self.env.store().set_snapshot_members(index, members);
        self.env.store().set_snapshot(index, term, data);
    }

    pub fn show(&self, commit: u64) {
        let ((term, vote), Memory { role, commit: known, .. }) = (self.env.store().vote(), &*self.memory);
        known.set(known.get().max(commit));
        self.env.show(State::new(term, vote, role.get(), known.get()));
    }

    /// openraft also saves votes of which it has only heard. One is a vote of the paper when it is granted.
    pub fn confirm_vote(&self, vote: VoteOf<Types>) {
        if self.memory.votes.borrow().contains(&vote) && self.env.store().vote().0 == vote.leader_id.term {
            self.env.store().set_vote(vote.leader_id.term, vote.leader_id.voted_for);
            let _ = self.sync();
        }
    }

    fn sync(&self) -> Result<()> {
        self.show(0);
        self.env.store().sync();
        Ok(())
    }

    /// All servers begin with the membership in a snapshot through index 0.
    fn snapshot(&self) -> Snapshot {
        let saved = self.env.store().snapshot();
        let last_membership = match self.env.store().snapshot_members(saved.index) {
            Some(members) => postcard::from_bytes(&members).expect("`set_snapshot` has encoded them"),
            None => {
                let members = Membership::new_with_defaults(vec![self.env.first_voters().collect()], []);
                StoredMembership::new(Some(LogId::new_term_index(0, 0)), members)
            }
        };
        let last_log_id = Some(LogId::new_term_index(saved.term, saved.index));
        Snapshot { meta: SnapshotMetaOf::<Types> { last_log_id, last_membership }, snapshot: saved.data }
    }
}

impl RaftLogReader<Types> for Storage {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Result<Vec<EntryOf<Types>>> {
        let convert = |entry: Entry| EntryOf::<Types> {
            log_id: LogId::new_term_index(entry.term, entry.index),
            payload: match members_in(&entry) {
                Some(members) => EntryPayload::Membership(members.membership().clone()),
                None if entry.data.is_empty() => EntryPayload::Blank,
                None => EntryPayload::Normal(entry.data.into()),
            },
        };
        Ok(self.env.store().entries(range).into_iter().map(convert).collect())
    }
    async fn read_vote(&mut self) -> Result<Option<VoteOf<Types>>> {
        Ok(self.memory.votes.borrow().last().copied())
    }
}

fn stored(entry: EntryOf<Types>) -> Entry {
    let (kind, data) = match entry.payload {
        EntryPayload::Blank => (0, vec![]),
        EntryPayload::Normal(command) => (0, command.as_bytes().to_vec()),
        EntryPayload::Membership(members) => (MEMBERS, postcard::to_stdvec(&members).expect("it is plain data")),
    };
    Entry::new(entry.log_id.index, entry.log_id.leader_id.term, kind, data)
}

fn members_in(entry: &Entry) -> Option<Members> {
    let members =
        (entry.kind == MEMBERS).then(|| postcard::from_bytes(&entry.data).expect("`stored` has encoded them"))?;
    Some(StoredMembership::new(Some(LogId::new_term_index(entry.term, entry.index)), members))
}

impl RaftLogStorage<Types> for Storage {
    type LogReader = Storage;

    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        let last = self.env.store().last_index();
        let last_log_id = self.env.store().term(last).map(|term| LogId::new_term_index(term, last));
        Ok(LogState { last_purged_log_id: self.snapshot().meta.last_log_id, last_log_id })
    }
    async fn get_log_reader(&mut self) -> Storage {
        self.clone()
    }
    async fn save_vote(&mut self, vote: &VoteOf<Types>) -> Result<()> {
        let (store, is_own) = (self.env.store(), vote.leader_id.voted_for == self.env.id());
        let is_new_term = vote.leader_id.term != store.vote().0;
        store.set("vote", postcard::to_stdvec(vote).expect("it is plain data"));
        if is_new_term {
            store.set_vote(vote.leader_id.term, if is_own { self.env.id() } else { 0 });
        }
        self.memory.votes.borrow_mut().push(*vote);
        self.memory.role.set(match is_own {
            true if vote.committed => Role::Leader,
            true if is_new_term => Role::Candidate,
            _ => Role::Follower,
        });
        self.sync()
    }
    async fn save_committed(&mut self, committed: Option<LogId>) -> Result<()> {
        self.show(position(committed).0);
        Ok(())
    }
    async fn append<I: IntoIterator<Item = EntryOf<Types>>>(&mut self, new: I, done: IOFlushed<Types>) -> Result<()> {
        let entries: Vec<Entry> = new.into_iter().map(stored).collect();
        let has_members = entries.iter().any(|entry| entry.kind == MEMBERS);
        self.env.store().append(entries);
        if has_members {
            self.show_members();
        }
        done.io_completed(self.sync());
        Ok(())
    }
    async fn truncate_after(&mut self, last: Option<LogId>) -> Result<()> {
        self.env.store().truncate(position(last).0 + 1..);
        self.show_members();
        self.sync()
    }
    async fn purge(&mut self, last: LogId) -> Result<()> {
        self.env.store().truncate(..=last.index);
        self.sync()
    }
}

impl RaftSnapshotBuilder<Types> for Storage {
    type SnapshotData = Bytes;

    async fn build_snapshot(&mut self) -> Result<Snapshot> {
        let (index, term) = self.memory.applied.get();
        self.set_snapshot((index, term), self.env.snapshot(index));
        self.sync().map(|()| self.snapshot())
    }
}

impl RaftStateMachine<Types> for Storage {
    type SnapshotData = Bytes;
    type SnapshotBuilder = Storage;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, StoredMembershipOf<Types>)> {
        let (index, term) = self.memory.applied.get();
        Ok((Some(LogId::new_term_index(term, index)), self.memory.applied_members.borrow().clone()))
    }
    async fn apply<S: Stream<Item = Result<EntryResponder<Types>>> + Unpin>(&mut self, mut entries: S) -> Result<()> {
        while let Some((entry, responder)) = entries.try_next().await? {
            let entry = stored(entry);
            self.env.apply(entry.index, if entry.kind == MEMBERS { &[] } else { &entry.data });
            self.memory.applied.set((entry.index, entry.term));
            if let Some(members) = members_in(&entry) {
                self.memory.applied_members.replace(members);
            }
            responder.into_iter().for_each(|responder| responder.send(()));
        }
        Ok(())
    }
    async fn get_snapshot_builder(&mut self) -> Storage {
        self.clone()
    }
    async fn install_snapshot(&mut self, meta: &SnapshotMetaOf<Types>, data: Bytes) -> Result<()> {
        let (index, term) = position(meta.last_log_id);
        self.memory.applied_members.replace(meta.last_membership.clone());
        self.set_snapshot((index, term), data.clone());
        self.show_members();
        self.env.restore(&data);
        self.memory.applied.set((index, term));
        self.sync()
    }
    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot>> {
        Ok(Some(self.snapshot()))
    }
}
