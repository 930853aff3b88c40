//! A Raft for parts 2A to 2D, in the style of a solution in Go: one shared state, a ticker that polls, one task per
//! RPC, and an applier.

use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;
use std::time::Duration;

use raftlab::api::{
    ApplyMsg, ApplySender, Boot, Bytes, Command, Ctx, Description, Index, Inspect, Inspection, Instant, Notify, Peers,
    Persister, Progress, Raft, ReplyDescription, Role, Rpc, SavedState, ServerId, ServerState, Started, Term,
};
use serde::{Deserialize, Serialize};

const TICK_MS: u64 = 5;
const HEARTBEAT_MS: u64 = 110;
const ELECTION_TIMEOUT_MS: Range<u64> = 300..600;

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Entry {
    term: Term,
    command: Command,
}

impl Entry {
    fn dummy(term: Term) -> Entry {
        Entry { term, command: Command::default() }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct RequestVoteArgs {
    term: Term,
    candidate_id: ServerId,
    last_log_index: Index,
    last_log_term: Term,
}

#[derive(Debug, Serialize, Deserialize)]
struct RequestVoteReply {
    term: Term,
    vote_granted: bool,
}

impl Rpc for RequestVoteArgs {
    const NAME: &'static str = "RequestVote";
    type Reply = RequestVoteReply;

    fn describe(&self) -> Description {
        Description::RequestVote {
            term: self.term,
            candidate: self.candidate_id,
            last_log_index: self.last_log_index,
            last_log_term: self.last_log_term,
        }
    }

    fn describe_reply(reply: &RequestVoteReply) -> ReplyDescription {
        ReplyDescription::RequestVote { term: reply.term, vote_granted: reply.vote_granted }
    }
}

#[derive(Debug, Serialize, Deserialize)]
struct AppendEntriesArgs {
    term: Term,
    prev_log_index: Index,
    prev_log_term: Term,
    entries: Vec<Entry>,
    leader_commit: Index,
}

#[derive(Debug, Serialize, Deserialize)]
struct AppendEntriesReply {
    term: Term,
    success: bool,
    /// The term of the conflicting entry, or none if the log is too short.
    conflict_term: Option<Term>,
    /// The first index of that term, or the index after the end of the log.
    conflict_index: Index,
}

impl Rpc for AppendEntriesArgs {
    const NAME: &'static str = "AppendEntries";
    type Reply = AppendEntriesReply;

    fn describe(&self) -> Description {
        Description::AppendEntries {
            term: self.term,
            prev_log_index: self.prev_log_index,
            prev_log_term: self.prev_log_term,
            entries: self.entries.len(),
            leader_commit: self.leader_commit,
        }
    }

    fn describe_reply(reply: &AppendEntriesReply) -> ReplyDescription {
        ReplyDescription::AppendEntries { term: reply.term, success: reply.success }
    }
}

#[derive(Debug, Serialize, Deserialize)]
struct InstallSnapshotArgs {
    term: Term,
    last_included_index: Index,
    last_included_term: Term,
    data: Bytes,
}

#[derive(Debug, Serialize, Deserialize)]
struct InstallSnapshotReply {
    term: Term,
}

impl Rpc for InstallSnapshotArgs {
    const NAME: &'static str = "InstallSnapshot";
    type Reply = InstallSnapshotReply;

    fn describe(&self) -> Description {
        Description::InstallSnapshot {
            term: self.term,
            last_included_index: self.last_included_index,
            last_included_term: self.last_included_term,
            size: self.data.len(),
        }
    }

    fn describe_reply(reply: &InstallSnapshotReply) -> ReplyDescription {
        ReplyDescription::InstallSnapshot { term: reply.term }
    }
}

/// The start of the saved state. The entries come after it, so that it can be decoded without them.
#[derive(Default, Serialize, Deserialize)]
struct Header {
    current_term: Term,
    voted_for: Option<ServerId>,
    snapshot_index: Index,
    snapshot_term: Term,
}

struct State {
    current_term: Term,
    voted_for: Option<ServerId>,
    /// Position 0 is a dummy with the term of the entry at `snapshot_index`, so every entry has one before it.
    log: Vec<Entry>,
    snapshot_index: Index,

    role: Role,
    votes: usize,
    commit_index: Index,
    last_applied: Index,
    election_deadline: Instant,

    heartbeat_deadline: Instant,
    next_index: Vec<Index>,
    match_index: Vec<Index>,
}

impl State {
    fn position(&self, index: Index) -> usize {
        (index - self.snapshot_index) as usize
    }

    fn term_at(&self, index: Index) -> Term {
        self.log[self.position(index)].term
    }

    fn last_index(&self) -> Index {
        self.snapshot_index + self.log.len() as Index - 1
    }

    fn last_term(&self) -> Term {
        self.term_at(self.last_index())
    }

    fn needs_snapshot(&self, peer: ServerId) -> bool {
        self.next_index[peer.number()] <= self.snapshot_index
    }

    /// Drops the log through `index`. Later entries only stay if the log agrees with the snapshot.
    fn compact(&mut self, index: Index, term: Term) {
        let mut log = vec![Entry::dummy(term)];
        if index <= self.last_index() && self.term_at(index) == term {
            log.extend_from_slice(&self.log[self.position(index) + 1..]);
        }
        self.log = log;
        self.snapshot_index = index;
    }
}

/// Clones share the state, so every task takes one.
#[derive(Clone)]
struct Server {
    me: ServerId,
    peers: Peers,
    persister: Persister,
    ctx: Ctx,
    committed: Notify,
    state: Rc<RefCell<State>>,
}

/// Starts a server with the state that it has saved.
pub(crate) fn make(boot: Boot) -> Rc<dyn Raft> {
    let Boot { me, peers, persister, apply, ctx } = boot;
    let (header, mut log) = read_persist(&persister.state()).unwrap_or_default();
    log.insert(0, Entry::dummy(header.snapshot_term));
    let state = State {
        current_term: header.current_term,
        voted_for: header.voted_for,
        log,
        snapshot_index: header.snapshot_index,
        role: Role::Follower,
        votes: 0,
        // The service reads the saved snapshot itself.
        commit_index: header.snapshot_index,
        last_applied: header.snapshot_index,
        election_deadline: ctx.now(),
        heartbeat_deadline: ctx.now(),
        next_index: vec![0; peers.len()],
        match_index: vec![0; peers.len()],
    };
    let rf = Server { me, peers, persister, ctx, committed: Notify::new(), state: Rc::new(RefCell::new(state)) };
    rf.reset_election_timer(&mut rf.state.borrow_mut());

    rf.register(Server::request_vote);
    rf.register(Server::append_entries);
    rf.register(Server::install_snapshot);
    rf.ctx.spawn(rf.clone().ticker());
    rf.ctx.spawn(rf.clone().applier(apply));
    Rc::new(rf)
}

/// Returns none if nothing has been saved yet.
fn read_persist(data: &[u8]) -> Option<(Header, Vec<Entry>)> {
    if data.is_empty() {
        return None;
    }
    Some(postcard::from_bytes(data).expect("the saved state can be decoded"))
}

impl Server {
    fn register<R: Rpc>(&self, handler: fn(&Server, &mut State, R) -> R::Reply) {
        let rf = self.clone();
        self.ctx.serve(move |_from, args: R| {
            let rf = rf.clone();
            async move { handler(&rf, &mut rf.state.borrow_mut(), args) }
        });
    }

    /// Sends a request, and waits for its reply in a new task, so that a slow peer delays nothing else.
    fn send<R: Rpc>(&self, peer: ServerId, args: R, on_reply: fn(&Server, &mut State, ServerId, R, R::Reply)) {
        let call = self.peers[peer].call(&args);
        let rf = self.clone();
        self.ctx.spawn(async move {
            if let Some(reply) = call.await {
                on_reply(&rf, &mut rf.state.borrow_mut(), peer, args, reply);
            }
        });
    }

    fn persist(&self, st: &State, snapshot: Option<Bytes>) {
        let header = Header {
            current_term: st.current_term,
            voted_for: st.voted_for,
            snapshot_index: st.snapshot_index,
            snapshot_term: st.log[0].term,
        };
        let data = postcard::to_allocvec(&(header, &st.log[1..])).expect("the state can be encoded");
        self.persister.save(Bytes::from(data), snapshot);
    }

    async fn ticker(self) {
        loop {
            self.ctx.sleep(Duration::from_millis(TICK_MS)).await;
            let mut st = self.state.borrow_mut();
            if st.role == Role::Leader {
                if self.ctx.now() >= st.heartbeat_deadline {
                    self.send_heartbeats(&mut st);
                }
            } else if self.ctx.now() >= st.election_deadline {
                self.start_election(&mut st);
            }
        }
    }

    fn reset_election_timer(&self, st: &mut State) {
        st.election_deadline = self.ctx.now() + Duration::from_millis(self.ctx.random(ELECTION_TIMEOUT_MS));
    }

    fn step_down_if_behind(&self, st: &mut State, term: Term) {
        if term <= st.current_term {
            return;
        }
        if st.role == Role::Leader {
            // A leader's deadline is old, so it would start an election at the next tick.
            self.reset_election_timer(st);
        }
        st.role = Role::Follower;
        st.current_term = term;
        st.voted_for = None;
        self.persist(st, None);
    }

    fn start_election(&self, st: &mut State) {
        st.role = Role::Candidate;
        st.current_term += 1;
        st.voted_for = Some(self.me);
        st.votes = 0;
        self.persist(st, None);
        self.reset_election_timer(st);

        let args = RequestVoteArgs {
            term: st.current_term,
            candidate_id: self.me,
            last_log_index: st.last_index(),
            last_log_term: st.last_term(),
        };
        for peer in self.peers.others() {
            self.send(peer, args.clone(), Server::on_vote_reply);
        }
        // The own vote is enough in a cluster of one.
        self.count_vote(st);
    }

    fn request_vote(&self, st: &mut State, args: RequestVoteArgs) -> RequestVoteReply {
        self.step_down_if_behind(st, args.term);
        let can_vote = st.voted_for.is_none() || st.voted_for == Some(args.candidate_id);
        let up_to_date = (args.last_log_term, args.last_log_index) >= (st.last_term(), st.last_index());
        let vote_granted = args.term == st.current_term && can_vote && up_to_date;
        if vote_granted {
            st.voted_for = Some(args.candidate_id);
            self.persist(st, None);
            self.reset_election_timer(st);
        }
        RequestVoteReply { term: st.current_term, vote_granted }
    }

    fn on_vote_reply(&self, st: &mut State, _peer: ServerId, args: RequestVoteArgs, reply: RequestVoteReply) {
        self.step_down_if_behind(st, reply.term);
        if st.role == Role::Candidate && st.current_term == args.term && reply.vote_granted {
            self.count_vote(st);
        }
    }

    fn count_vote(&self, st: &mut State) {
        st.votes += 1;
        if st.votes >= self.peers.majority() {
            self.become_leader(st);
        }
    }

    fn become_leader(&self, st: &mut State) {
        st.role = Role::Leader;
        st.next_index = vec![st.last_index() + 1; self.peers.len()];
        st.match_index = vec![0; self.peers.len()];
        self.send_heartbeats(st);
    }

    fn send_heartbeats(&self, st: &mut State) {
        st.heartbeat_deadline = self.ctx.now() + Duration::from_millis(HEARTBEAT_MS);
        for peer in self.peers.others() {
            self.replicate(st, peer);
        }
    }

    /// Sends everything that the peer has not confirmed, so a heartbeat also makes up for lost requests.
    fn replicate(&self, st: &State, peer: ServerId) {
        if st.needs_snapshot(peer) {
            let args = InstallSnapshotArgs {
                term: st.current_term,
                last_included_index: st.snapshot_index,
                last_included_term: st.log[0].term,
                data: self.persister.snapshot(),
            };
            self.send(peer, args, Server::on_snapshot_reply);
        } else {
            let next = st.next_index[peer.number()];
            let args = AppendEntriesArgs {
                term: st.current_term,
                prev_log_index: next - 1,
                prev_log_term: st.term_at(next - 1),
                entries: st.log[st.position(next)..].to_vec(),
                leader_commit: st.commit_index,
            };
            self.send(peer, args, Server::on_append_reply);
        }
    }

    fn append_entries(&self, st: &mut State, args: AppendEntriesArgs) -> AppendEntriesReply {
        self.step_down_if_behind(st, args.term);
        let mut reply =
            AppendEntriesReply { term: st.current_term, success: false, conflict_term: None, conflict_index: 0 };
        if args.term < st.current_term {
            return reply;
        }
        st.role = Role::Follower;
        self.reset_election_timer(st);

        if args.prev_log_index > st.last_index() {
            reply.conflict_index = st.last_index() + 1;
            return reply;
        }
        // Entries in the snapshot are committed, so they cannot conflict.
        if args.prev_log_index > st.snapshot_index && st.term_at(args.prev_log_index) != args.prev_log_term {
            let term = st.term_at(args.prev_log_index);
            let mut first = args.prev_log_index;
            while first - 1 > st.snapshot_index && st.term_at(first - 1) == term {
                first -= 1;
            }
            reply.conflict_term = Some(term);
            reply.conflict_index = first;
            return reply;
        }

        // Only a conflict cuts the log, because a late request may have fewer entries than the log.
        for (i, entry) in args.entries.iter().enumerate() {
            let index = args.prev_log_index + 1 + i as Index;
            if index > st.last_index() || (index > st.snapshot_index && st.term_at(index) != entry.term) {
                st.log.truncate(st.position(index));
                st.log.extend_from_slice(&args.entries[i..]);
                self.persist(st, None);
                break;
            }
        }

        // Entries after those of the request may differ from the leader's.
        let last_new = args.prev_log_index + args.entries.len() as Index;
        self.commit(st, args.leader_commit.min(last_new));
        reply.success = true;
        reply
    }

    fn on_append_reply(&self, st: &mut State, peer: ServerId, args: AppendEntriesArgs, reply: AppendEntriesReply) {
        self.step_down_if_behind(st, reply.term);
        if st.role != Role::Leader || st.current_term != args.term {
            return;
        }
        if reply.success {
            self.record_match(st, peer, args.prev_log_index + args.entries.len() as Index);
            return;
        }

        // A late refusal must not undo what other replies have shown since.
        let p = peer.number();
        if args.prev_log_index + 1 != st.next_index[p] || args.prev_log_index <= st.match_index[p] {
            return;
        }
        // Go back by a whole term, because one entry per refusal is too slow for long logs.
        let next = match st.log.iter().rposition(|entry| Some(entry.term) == reply.conflict_term) {
            Some(position) => st.snapshot_index + position as Index + 1,
            None => reply.conflict_index,
        };
        st.next_index[p] = next.max(st.match_index[p] + 1);
        self.replicate(st, peer);
    }

    fn install_snapshot(&self, st: &mut State, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        self.step_down_if_behind(st, args.term);
        let reply = InstallSnapshotReply { term: st.current_term };
        if args.term < st.current_term {
            return reply;
        }
        st.role = Role::Follower;
        self.reset_election_timer(st);

        // An older snapshot would take the service back in time.
        if args.last_included_index > st.commit_index {
            st.compact(args.last_included_index, args.last_included_term);
            self.persist(st, Some(args.data));
            self.commit(st, args.last_included_index);
        }
        reply
    }

    fn on_snapshot_reply(
        &self,
        st: &mut State,
        peer: ServerId,
        args: InstallSnapshotArgs,
        reply: InstallSnapshotReply,
    ) {
        self.step_down_if_behind(st, reply.term);
        if st.role == Role::Leader && st.current_term == args.term {
            self.record_match(st, peer, args.last_included_index);
        }
    }

    /// Notes that `server` has saved the log through `index`, and commits what a majority has.
    fn record_match(&self, st: &mut State, server: ServerId, index: Index) {
        // Replies can arrive in any order.
        let p = server.number();
        st.match_index[p] = st.match_index[p].max(index);
        st.next_index[p] = st.next_index[p].max(index + 1);

        let mut matches = st.match_index.clone();
        matches.sort_unstable();
        let on_majority = matches[matches.len() - self.peers.majority()];
        // An entry of an earlier term can be replaced even if a majority has it (Figure 8).
        if on_majority > st.commit_index && st.term_at(on_majority) == st.current_term {
            self.commit(st, on_majority);
        }
    }

    fn commit(&self, st: &mut State, index: Index) {
        if index > st.commit_index {
            st.commit_index = index;
            self.committed.notify();
        }
    }

    /// Only this task sends to the service, which keeps commands and snapshots in order.
    async fn applier(self, apply: ApplySender) {
        loop {
            match self.next_to_apply() {
                Some(message) => apply.send(message).await,
                None => self.committed.notified().await,
            }
        }
    }

    fn next_to_apply(&self) -> Option<ApplyMsg> {
        let mut st = self.state.borrow_mut();
        if st.last_applied < st.snapshot_index {
            st.last_applied = st.snapshot_index;
            let snapshot = self.persister.snapshot();
            Some(ApplyMsg::Snapshot { index: st.snapshot_index, term: st.log[0].term, snapshot })
        } else if st.last_applied < st.commit_index {
            st.last_applied += 1;
            let command = st.log[st.position(st.last_applied)].command.clone();
            Some(ApplyMsg::Command { index: st.last_applied, command })
        } else {
            None
        }
    }
}

impl Raft for Server {
    fn start(&self, command: Command) -> Option<Started> {
        let mut st = self.state.borrow_mut();
        if st.role != Role::Leader {
            return None;
        }
        let term = st.current_term;
        st.log.push(Entry { term, command });
        self.persist(&st, None);
        let index = st.last_index();
        self.record_match(&mut st, self.me, index);

        for peer in self.peers.others() {
            // A snapshot is too large to send for every command, so it waits for the next heartbeat.
            if !st.needs_snapshot(peer) {
                self.replicate(&st, peer);
            }
        }
        Some(Started { index, term })
    }

    fn state(&self) -> ServerState {
        let st = self.state.borrow();
        ServerState { term: st.current_term, is_leader: st.role == Role::Leader }
    }

    fn snapshot(&self, index: Index, snapshot: Bytes) {
        let mut st = self.state.borrow_mut();
        // The leader may have installed a newer snapshot in the meantime.
        if index <= st.snapshot_index {
            return;
        }
        let term = st.term_at(index);
        st.compact(index, term);
        self.persist(&st, Some(snapshot));
    }

    fn inspect(&self) -> Option<&dyn Inspect> {
        Some(self)
    }
}

impl Inspect for Server {
    fn inspection(&self) -> Inspection {
        let st = self.state.borrow();
        Inspection {
            current_term: st.current_term,
            voted_for: st.voted_for,
            role: st.role,
            base_index: st.snapshot_index,
            last_index: st.last_index(),
            commit_index: st.commit_index,
            last_applied: st.last_applied,
            election_deadline: (st.role != Role::Leader).then_some(st.election_deadline),
        }
    }

    fn log_term(&self, index: Index) -> Option<Term> {
        let st = self.state.borrow();
        (st.snapshot_index..=st.last_index()).contains(&index).then(|| st.term_at(index))
    }

    fn progress(&self, servers: &mut [Progress]) {
        let st = self.state.borrow();
        for (p, server) in servers.iter_mut().enumerate() {
            *server = Progress { next_index: st.next_index[p], match_index: st.match_index[p] };
        }
    }

    fn saved(&self, state: &[u8]) -> Option<SavedState> {
        let (header, _entries) = postcard::take_from_bytes::<Header>(state).ok()?;
        Some(SavedState {
            current_term: header.current_term,
            voted_for: header.voted_for,
            base_index: header.snapshot_index,
            base_term: header.snapshot_term,
        })
    }

    fn saved_terms(&self, state: &[u8]) -> Option<Vec<Term>> {
        let (_header, entries) = read_persist(state)?;
        Some(entries.iter().map(|entry| entry.term).collect())
    }
}
