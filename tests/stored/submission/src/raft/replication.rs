//! Log replication (§5.3), heartbeats (§5.2) and the commit rule (§5.4.2).
//!
//! A leader sends new entries immediately, but never two requests with entries to a follower at the
//! same time. So commands in quick succession share a request. The next heartbeat repeats lost
//! requests.

use std::rc::Rc;
use std::time::Duration;

use raftlab::api::{Index, ServerId, Term};

use super::Server;
use super::log::Entry;
use super::messages::{AppendEntries, AppendEntriesReply, Conflict};
use super::state::{InFlight, Progress, Role, State};

/// The labs allow at most ten heartbeats per second.
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);

/// `L.1`: sends heartbeats to all servers as long as this server leads in `term`. The first ones
/// leave immediately after the election.
pub(super) async fn run_heartbeats(server: Rc<Server>, term: Term) {
    loop {
        {
            let mut state = server.state.borrow_mut();
            if !(state.is_leader() && state.current_term == term) {
                return;
            }
            for peer in server.peers.others() {
                server.beat(&mut state, peer);
            }
        }
        server.ctx.sleep(HEARTBEAT_INTERVAL).await;
    }
}

/// Sends new entries as soon as a client has submitted a command.
pub(super) async fn run_replicator(server: Rc<Server>) {
    loop {
        server.to_replicate.notified().await;
        let mut state = server.state.borrow_mut();
        for peer in server.peers.others() {
            server.replicate(&mut state, peer);
        }
    }
}

impl Server {
    /// Sends a heartbeat. It contains entries unless an earlier request with entries is unanswered.
    fn beat(self: &Rc<Server>, state: &mut State, peer: ServerId) {
        let Some(progress) = progress_of(state, peer) else { return };
        match progress.in_flight {
            InFlight::Recent => {
                progress.in_flight = InFlight::Overdue;
                // If a snapshot is on its way, this is the first entry after it.
                let next_index = progress.next_index.max(state.log.base_index() + 1);
                self.send_append(state, peer, next_index, Vec::new());
            }
            InFlight::No | InFlight::Overdue => self.send(state, peer),
        }
    }

    /// Sends missing entries to a follower, unless an earlier request with entries is unanswered.
    pub(super) fn replicate(self: &Rc<Server>, state: &mut State, peer: ServerId) {
        let last_index = state.log.last_index();
        let Some(progress) = progress_of(state, peer) else { return };
        if progress.in_flight == InFlight::No && progress.next_index <= last_index {
            self.send(state, peer);
        }
    }

    /// Sends all entries from `next_index` on, or the snapshot if they are compacted. Sends an
    /// empty append if there are no such entries.
    fn send(self: &Rc<Server>, state: &mut State, peer: ServerId) {
        let (base_index, last_index) = (state.log.base_index(), state.log.last_index());
        let Some(progress) = progress_of(state, peer) else { return };
        let next_index = progress.next_index;
        let nothing_new = next_index > last_index;
        if !nothing_new {
            progress.sent += 1;
            progress.in_flight = InFlight::Recent;
        }
        if next_index <= base_index {
            return self.send_snapshot(state, peer);
        }
        // L.3
        let entries = if nothing_new { Vec::new() } else { state.log.entries_from(next_index) };
        self.send_append(state, peer, next_index, entries);
    }

    fn send_append(self: &Rc<Server>, state: &mut State, peer: ServerId, next_index: Index, entries: Vec<Entry>) {
        let prev_log_index = next_index - 1;
        let request = AppendEntries {
            term: state.current_term,
            leader_id: self.me,
            prev_log_index,
            prev_log_term: state.log.term(prev_log_index).expect("what is before next_index is not compacted"),
            entries,
            leader_commit: state.commit_index,
        };
        let sent =
            Sent { ticket: ticket(state, peer), term: request.term, prev_log_index, count: request.entries.len() };
        let reply = self.peers[peer].call(&request);
        let server = self.clone();
        self.ctx.spawn(async move {
            match reply.await {
                Some(reply) => server.append_answered(peer, sent, &reply),
                None => server.unanswered(peer, sent),
            }
        });
    }

    /// Handles a lost request or reply. The next heartbeat or command sends the entries again.
    pub(super) fn unanswered(&self, peer: ServerId, sent: Sent) {
        if let Some(progress) = current_progress(&mut self.state.borrow_mut(), peer, sent.term) {
            progress.landed(sent);
        }
    }

    fn append_answered(self: &Rc<Server>, peer: ServerId, sent: Sent, reply: &AppendEntriesReply) {
        let mut state = self.state.borrow_mut();
        if state.see_term(reply.term) {
            return self.persist(&state, None);
        }
        // A reply to a request of an earlier term is useless in this term.
        let Some(progress) = current_progress(&mut state, peer, sent.term) else { return };
        progress.landed(sent);
        if reply.success {
            // L.3a: the reply only confirms the entries of this request. A late reply must not
            // lower match_index.
            progress.raise_match(sent.prev_log_index + sent.count as Index);
            self.advance_commit(&mut state);
        } else if let Some(conflict) = reply.conflict
            && sent.prev_log_index + 1 == progress.next_index
        {
            // L.3b: late refusals of older requests were ignored above.
            let match_index = progress.match_index;
            let next_index = back_up(&state, conflict, sent.prev_log_index).max(match_index + 1);
            if let Some(follower) = progress_of(&mut state, peer) {
                follower.next_index = next_index;
                follower.in_flight = InFlight::No;
            }
        }
        self.replicate(&mut state, peer);
    }

    /// `L.4`: commits the newest entry of this term that a majority has, and all entries before it.
    pub(super) fn advance_commit(&self, state: &mut State) {
        let last_index = state.log.last_index();
        let Role::Leader { followers } = &state.role else { return };
        let mut replicated: Vec<Index> = followers.iter().map(|progress| progress.match_index).collect();
        replicated[self.me.number()] = last_index;
        replicated.sort_unstable();
        let by_majority = replicated[replicated.len() - self.peers.majority()];
        if by_majority > state.commit_index && state.log.term(by_majority) == Some(state.current_term) {
            state.commit_index = by_majority;
            self.to_apply.notify();
        }
    }

    /// Answers a leader.
    pub(super) fn append_entries(&self, args: &AppendEntries) -> AppendEntriesReply {
        let mut state = self.state.borrow_mut();
        // AE.1
        if args.term < state.current_term {
            return AppendEntriesReply { term: state.current_term, success: false, conflict: None };
        }
        let new_term = state.see_term(args.term);
        state.follow(self.ctx.now());
        // AE.2
        let conflict = conflict(&state, args);
        let changed = conflict.is_none() && state.log.merge(args.prev_log_index, &args.entries);
        if new_term || changed {
            self.persist(&state, None);
        }
        if conflict.is_none() {
            // AE.5: the leader may know of commits beyond what it just sent.
            let last_new = args.prev_log_index + args.entries.len() as Index;
            if args.leader_commit.min(last_new) > state.commit_index {
                state.commit_index = args.leader_commit.min(last_new);
                self.to_apply.notify();
            }
        }
        AppendEntriesReply { term: state.current_term, success: conflict.is_none(), conflict }
    }
}

/// The properties of a request that the leader needs when the reply arrives.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sent {
    /// The value of [`Progress::sent`] at that time.
    pub(super) ticket: u64,
    pub(super) term: Term,
    pub(super) prev_log_index: Index,
    pub(super) count: usize,
}

impl Progress {
    /// Records that the request was answered or lost.
    pub(super) fn landed(&mut self, sent: Sent) {
        let carried_something = sent.count > 0;
        if carried_something && sent.ticket == self.sent {
            self.in_flight = InFlight::No;
        }
    }

    /// Records that the follower has all entries up to `index`.
    pub(super) fn raise_match(&mut self, index: Index) {
        self.match_index = self.match_index.max(index);
        self.next_index = self.next_index.max(self.match_index + 1);
    }
}

pub(super) fn ticket(state: &mut State, peer: ServerId) -> u64 {
    progress_of(state, peer).map_or(0, |progress| progress.sent)
}

/// Returns the progress of a follower, or none if this server does not lead.
fn progress_of(state: &mut State, peer: ServerId) -> Option<&mut Progress> {
    match &mut state.role {
        Role::Leader { followers } => Some(&mut followers[peer.number()]),
        _ => None,
    }
}

/// Returns the progress of a follower, or none if this server does not lead in `term` any more.
pub(super) fn current_progress(state: &mut State, peer: ServerId, term: Term) -> Option<&mut Progress> {
    if state.current_term == term { progress_of(state, peer) } else { None }
}

/// Returns why the log cannot accept an append, or none if it has `prev_log_term` at
/// `prev_log_index`. Compacted entries are committed, so they always match.
fn conflict(state: &State, args: &AppendEntries) -> Option<Conflict> {
    let log = &state.log;
    if args.prev_log_index < log.base_index() {
        return None;
    }
    match log.term(args.prev_log_index) {
        None => Some(Conflict { term: None, index: log.last_index() + 1 }),
        Some(term) if term == args.prev_log_term => None,
        Some(term) => Some(Conflict { term: Some(term), index: log.first_index_of(term, args.prev_log_index) }),
    }
}

/// Returns the leader's `next_index` after a refusal: the index after its own last entry of the
/// conflicting term, or else the follower's first index of that term (end of §5.3).
fn back_up(state: &State, conflict: Conflict, prev_log_index: Index) -> Index {
    let own = conflict.term.and_then(|term| state.log.last_index_of(term, prev_log_index));
    own.map_or(conflict.index, |last| last + 1).min(prev_log_index).max(1)
}
