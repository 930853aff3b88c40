//! Runs raft-rs under raftlab, with pre-vote and check-quorum.

use std::process::ExitCode;
use std::time::Duration;

use protobuf::Message as _;
use raft::eraftpb::{self as pb, MessageType};
use raft::{Config, GetEntriesContext, RaftState, RawNode, SnapshotStatus, StateRole, StorageError};
use raftlab::library::{Bytes, Entry, Env, Id, Library, Meaning, Message, Node, Role, State};

fn main() -> ExitCode {
    raftlab::cli::main_of_library("raft-rs", Library::new(Duration::from_secs(1), Server::start))
}

struct Server {
    env: Env,
    raw: RawNode<Storage>,
    /// The election timeout in ticks.
    timeout: usize,
}

impl Server {
    fn start(env: Env) -> Server {
        let snapshot = env.store().snapshot();
        if snapshot.index > 0 {
            env.restore(&snapshot.data);
        }
        let config = Config {
            election_tick: 10,
            heartbeat_tick: 2,
            pre_vote: true,
            check_quorum: true,
            max_size_per_msg: 1 << 20,
            ..Config::new(env.id())
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let raw = RawNode::new(&config, Storage(env.clone()), &logger).expect("the configuration is valid");
        let server = Server { env, raw, timeout: config.election_tick };
        server.show();
        server
    }

    fn advance(&mut self) {
        while self.raw.has_ready() {
            let (mut ready, store) = (self.raw.ready(), self.env.store());
            if let Some(state) = ready.hs() {
                store.set_vote(state.term, state.vote);
            }
            if let Some(metadata) = ready.snapshot().metadata.as_ref() {
                store.compact(metadata.index, metadata.term, ready.snapshot().data.clone());
                self.env.restore(&ready.snapshot().data);
            }
            store
                .append(ready.entries().iter().map(|entry| Entry::new(entry.index, entry.term, 0, entry.data.clone())));
            self.show();
            // A leader sends its entries before they are durable.
            self.send(ready.take_messages());
            self.env.store().sync();
            self.send(ready.take_persisted_messages());
            let mut committed = ready.take_committed_entries();
            let mut rest = self.raw.advance_append(ready);
            self.show();
            self.send(rest.take_messages());
            committed.extend(rest.take_committed_entries());
            self.apply(committed);
        }
    }

    fn show(&self) {
        let raft = &self.raw.raft;
        let role = match raft.state {
            StateRole::Leader => Role::Leader,
            StateRole::Candidate => Role::Candidate,
            StateRole::Follower | StateRole::PreCandidate => Role::Follower,
        };
        let progress = self.env.ids().filter_map(|id| raft.prs().get(id)).map(|peer| (peer.matched, peer.next_idx));
        self.env.show(State::new(raft.term, raft.vote, role, raft.raft_log.committed).with_progress(progress));
    }

    fn send(&self, messages: Vec<pb::Message>) {
        for message in messages {
            self.env.send(message.to, meaning(&message), &message.write_to_bytes().expect("all fields are optional"));
        }
    }

    fn apply(&mut self, entries: Vec<pb::Entry>) {
        for entry in entries {
            self.env.apply(entry.index, &entry.data);
            if entry.index >= self.env.store().snapshot().index + self.env.snapshot_interval() {
                self.env.store().compact(entry.index, entry.term, self.env.snapshot(entry.index));
            }
        }
        self.raw.advance_apply();
    }
}

impl Node for Server {
    fn receive(&mut self, message: Message) {
        let message = pb::Message::parse_from_bytes(&message.data).expect("a server has encoded it");
        self.raw.step(message).expect("the sender is a member");
        self.advance();
    }

    fn propose(&mut self, command: Bytes) {
        // A leader drops it during a transfer.
        let _ = self.raw.propose(vec![], command.to_vec());
        self.advance();
    }

    fn tick(&mut self) {
        // raft-rs draws its timeouts from the system's random numbers. They must come from the seed.
        if self.raw.raft.election_elapsed == 0 {
            self.timeout = self.env.ctx().random(10..=19) as usize;
            // A snapshot without an answer has failed. For other followers, this has no effect.
            for id in self.env.ids() {
                self.raw.report_snapshot(id, SnapshotStatus::Failure);
            }
        }
        self.raw.raft.set_randomized_election_timeout(self.timeout);
        self.raw.tick();
        self.advance();
    }

    fn transfer(&mut self, to: Id) {
        self.raw.transfer_leader(to);
        self.advance();
    }
}

fn meaning(message: &pb::Message) -> Meaning {
    let pb::Message { term, index, log_term, commit, reject, .. } = *message;
    let snapshot = message.get_snapshot().get_metadata();
    match message.msg_type {
        MessageType::MsgRequestVote => Meaning::Vote { term, index, log_term },
        MessageType::MsgRequestVoteResponse => Meaning::VoteReply { term, granted: !reject },
        MessageType::MsgRequestPreVote => Meaning::PreVote { term },
        MessageType::MsgRequestPreVoteResponse => Meaning::PreVoteReply { term, granted: !reject },
        MessageType::MsgAppend => Meaning::Append { term, index, log_term, entries: message.entries.len(), commit },
        MessageType::MsgSnapshot => Meaning::Snapshot { term, index: snapshot.index, log_term: snapshot.term },
        MessageType::MsgAppendResponse if reject => Meaning::Rejected { term },
        MessageType::MsgAppendResponse => Meaning::Accepted { term, index },
        MessageType::MsgHeartbeat => Meaning::Heartbeat { term, commit },
        MessageType::MsgHeartbeatResponse => Meaning::HeartbeatReply { term },
        _ => Meaning::Other,
    }
}

struct Storage(Env);

impl raft::Storage for Storage {
    /// Does not restore the commit index, which the leader sends again.
    fn initial_state(&self) -> raft::Result<RaftState> {
        let ((term, vote), commit) = (self.0.store().vote(), self.0.store().snapshot().index);
        Ok(RaftState::new(pb::HardState { term, vote, commit, ..Default::default() }, (self.0.ids(), []).into()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> raft::Result<Vec<pb::Entry>> {
        self.term(low - 1)?;
        let convert = |Entry { index, term, data, .. }| pb::Entry { index, term, data, ..Default::default() };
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
        let conf_state = Some(self.initial_state()?.conf_state).into();
        let metadata = pb::SnapshotMetadata { index: saved.index, term: saved.term, conf_state, ..Default::default() };
        Ok(pb::Snapshot { data: saved.data, metadata: Some(metadata).into(), ..Default::default() })
    }
}
