//! Runs raft-rs under raftlab.

mod storage;

use std::collections::VecDeque;
use std::process::ExitCode;
use std::time::Duration;

use protobuf::Message as _;
use raft::eraftpb::{self as pb, ConfChangeType, EntryType, MessageType};
use raft::{Config, RawNode, SnapshotStatus, StateRole};
use raftlab::library::{Bytes, Change, Entry, Env, Feature, Id, Library, Meaning, Message, Node, Role, State, origin};
use storage::Storage;

fn main() -> ExitCode {
    use Feature::*;
    let library = Library::new(Duration::from_secs(1), Server::start)
        .with_features([Transfers, Reads, FollowerReads, Changes, Learners, JointChanges, Rejoins])
        .with_choices("pre_vote", [true, false])
        .with_choices("check_quorum", [true, false])
        .with_choices("max_inflight_msgs", [256, 4, 1])
        .with_choices("max_size_per_msg", [1 << 20, 64])
        .with_choices("late_changes", [false, true])
        // The README describes what the tests find without these.
        .with_choices("workarounds", [true]);
    raftlab::cli::main_of_library(
        &origin("raft", include_str!("../Cargo.toml"), include_str!("../Cargo.lock")),
        library,
    )
}

struct Server {
    env: Env,
    raw: RawNode<Storage>,
    /// The election timeout in ticks.
    timeout: usize,
    /// The committed entries that are not applied yet, and for how many more ticks they wait.
    committed: VecDeque<pb::Entry>,
    delay: u64,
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
            pre_vote: env.option("pre_vote"),
            check_quorum: env.option("check_quorum"),
            max_inflight_msgs: env.option("max_inflight_msgs"),
            max_size_per_msg: env.option("max_size_per_msg"),
            ..Config::new(env.id())
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let raw = RawNode::new(&config, Storage(env.clone()), &logger).expect("the configuration is valid");
        let server = Server { env, raw, timeout: config.election_tick, committed: VecDeque::new(), delay: 0 };
        server.show_members();
        server.show();
        server
    }

    fn advance(&mut self) {
        while self.raw.has_ready() {
            let (mut ready, store) = (self.raw.ready(), self.env.store());
            let is_new_term = self.raw.raft.term > store.vote().0;
            if let Some(state) = ready.hs() {
                store.set_vote(state.term, state.vote);
            }
            if let Some(metadata) = ready.snapshot().metadata.as_ref() {
                self.raw.store().compact(
                    metadata.index,
                    metadata.term,
                    metadata.get_conf_state(),
                    &ready.snapshot().data,
                );
                self.committed.clear();
                self.show_members();
                self.env.restore(&ready.snapshot().data);
            }
            store.append(
                ready
                    .entries()
                    .iter()
                    .map(|entry| Entry::new(entry.index, entry.term, entry.entry_type as u8, entry.data.clone())),
            );
            self.show();
            for read in ready.take_read_states() {
                let id = read.request_ctx[..8].try_into().expect("`read` has encoded it");
                self.env.finish_read(u64::from_le_bytes(id), read.index);
            }
            // A leader sends its entries before they are durable. If it is the only voter, its term can be new, too.
            if is_new_term && self.env.option("workarounds") {
                self.env.store().sync();
            }
            self.send(ready.take_messages());
            self.env.store().sync();
            self.send(ready.take_persisted_messages());
            let mut committed = ready.take_committed_entries();
            let mut rest = self.raw.advance_append(ready);
            self.show();
            self.send(rest.take_messages());
            committed.extend(rest.take_committed_entries());
            self.commit(committed);
        }
    }

    fn show(&self) {
        let raft = &self.raw.raft;
        let role = match raft.state {
            StateRole::Leader => Role::Leader,
            StateRole::Candidate => Role::Candidate,
            StateRole::Follower | StateRole::PreCandidate => Role::Follower,
        };
        let progress = self.env.ids().map(|id| raft.prs().get(id).map_or((0, 1), |peer| (peer.matched, peer.next_idx)));
        self.env.show(State::new(raft.term, raft.vote, role, raft.raft_log.committed).with_progress(progress));
    }

    fn send(&self, messages: Vec<pb::Message>) {
        for message in messages {
            self.env.send(message.to, meaning(&message), &message.write_to_bytes().expect("all fields are optional"));
        }
    }

    /// Gives each copy of a read its own context. Otherwise, late replies for the first copy confirm later reads.
    fn unique(&self, mut context: Vec<u8>) -> Vec<u8> {
        if self.env.option("workarounds") {
            context.extend(self.env.ctx().random(0..=u64::MAX >> 1).to_le_bytes());
        }
        context
    }

    fn show_members(&self) {
        let members = self.raw.raft.prs().conf().to_conf_state();
        self.env.show_members(&members.voters, &members.voters_outgoing, &members.learners);
    }

    fn commit(&mut self, entries: Vec<pb::Entry>) {
        if let Some(change) = entries.iter().rfind(|entry| entry.entry_type != EntryType::EntryNormal) {
            self.raw.store().save_change(change.index);
            // Services often apply in another thread, which can lag by more than an election timeout.
            if self.env.option("late_changes") && self.delay == 0 {
                self.delay = self.env.ctx().random(0..=25);
            }
        }
        self.committed.extend(entries);
        self.apply();
    }

    fn apply(&mut self) {
        let mut applied = self.raw.raft.raft_log.applied.max(self.env.store().snapshot().index);
        while self.delay == 0
            && let Some(entry) = self.committed.pop_front()
        {
            let is_change = entry.entry_type != EntryType::EntryNormal;
            self.env.apply(entry.index, if is_change { &[] } else { &entry.data });
            if is_change {
                self.apply_change(&entry.data);
            }
            // A new member refuses a snapshot that does not have it.
            let base = self.env.store().snapshot().index;
            if entry.index >= base + self.env.snapshot_interval() || is_change && base > 0 {
                let members = self.raw.raft.prs().conf().to_conf_state();
                self.raw.store().compact(entry.index, entry.term, &members, &self.env.snapshot(entry.index));
            }
            applied = entry.index;
        }
        self.raw.advance_apply_to(applied);
    }

    fn apply_change(&mut self, data: &[u8]) {
        let change = pb::ConfChangeV2::parse_from_bytes(data).expect("a leader has encoded it");
        self.raw.apply_conf_change(&change).expect("the leader has checked it");
        self.show_members();
        // The library leaves this to the service.
        let raft = &mut self.raw.raft;
        if raft.state == StateRole::Leader && !raft.promotable() {
            raft.become_follower(raft.term, raft::INVALID_ID);
        }
    }
}

impl Node for Server {
    fn receive(&mut self, message: Message) {
        let mut message = pb::Message::parse_from_bytes(&message.data).expect("a server has encoded it");
        if message.msg_type == MessageType::MsgReadIndex {
            message.entries[0].data = self.unique(message.entries[0].data.to_vec()).into();
        }
        match self.raw.step(message) {
            // A removed server can still answer.
            Err(raft::Error::StepPeerNotFound) => {}
            result => result.expect("the message is valid"),
        }
        self.advance();
    }

    fn propose(&mut self, command: Bytes) {
        // A leader drops it during a transfer.
        let _ = self.raw.propose(vec![], command.to_vec());
        self.advance();
    }

    fn tick(&mut self) {
        if self.delay > 0 {
            self.delay -= 1;
            self.apply();
            self.advance();
        }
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

    fn read(&mut self, id: u64) {
        self.raw.read_index(self.unique(id.to_le_bytes().to_vec()));
        self.advance();
    }

    fn change(&mut self, change: Change) {
        let single = |change_type| move |node_id| pb::ConfChangeSingle { change_type, node_id, ..Default::default() };
        let voters = change.voters().map(single(ConfChangeType::AddNode));
        let learners = change.learners().map(single(ConfChangeType::AddLearnerNode));
        let removed = change.removed().map(single(ConfChangeType::RemoveNode));
        let changes = voters.chain(learners).chain(removed).collect();
        let _ = self.raw.propose_conf_change(vec![], pb::ConfChangeV2 { changes, ..Default::default() });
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
