//! A complete Raft for labs 2A to 2D. Read it together with Figures 2 and 13 of the extended paper.
//!
//! All protocol state is in one `RefCell` ([`state::State`]). Only methods that never wait change it.
//! Tasks wait, but never while they borrow the state. A server saves its persistent state before it
//! sends a message that depends on it.
//!
//! Every rule of the two figures has a tag. A comment with this tag marks the line that implements it:
//!
//! | Tag | Rule | Where |
//! |---|---|---|
//! | `AE.1` | reply false if term < current_term | `replication::append_entries` |
//! | `AE.2` | reply false if the log has no entry at prev_log_index with prev_log_term | `replication::append_entries` |
//! | `AE.3` | delete an entry that conflicts, and all entries after it | `log::Log::merge` |
//! | `AE.4` | append entries that are not yet in the log | `log::Log::merge` |
//! | `AE.5` | commit_index = min(leader_commit, index of last new entry) | `replication::append_entries` |
//! | `RV.1` | reply false if term < current_term | `election::may_vote` |
//! | `RV.2` | grant if voted_for is none or the candidate, and its log is at least as up to date | `election::may_vote` |
//! | `ALL.1` | apply committed entries | `apply::next` |
//! | `ALL.2` | after a message with a higher term, adopt the term and become a follower | `state::State::see_term` |
//! | `F.1` | answer requests of candidates and leaders | `serve` |
//! | `F.2` | become a candidate after an election timeout without a leader's message or a granted vote | `election::run_timer` |
//! | `C.1` | start an election: next term, own vote, new timeout, requests to all servers | `election::campaign` |
//! | `C.2` | become leader with the votes of a majority | `election::count_vote` |
//! | `C.3` | become a follower after a message of the term's leader | `state::State::follow` |
//! | `C.4` | start another election after a timeout | `election::run_timer` |
//! | `L.1` | send heartbeats immediately after the election, and while idle | `replication::run_heartbeats` |
//! | `L.2` | append a client's command; the service answers after applying it | `start` |
//! | `L.3` | if last index ≥ next_index, send the entries from next_index on | `replication::send` |
//! | `L.3a` | after a success, raise next_index and match_index | `replication::append_answered` |
//! | `L.3b` | after an inconsistency, lower next_index and retry | `replication::append_answered` |
//! | `L.4` | if a majority of match_index ≥ N and log\[N\] is of this term, commit N | `replication::advance_commit` |
//! | `IS.1` | reply at once if term < current_term | `snapshot::install_snapshot` |
//! | `IS.5` | save the snapshot, discard those with a smaller index | `snapshot::install_snapshot` |
//! | `IS.6` | if the log has the snapshot's last entry, keep the entries after it | `log::Log::install` |
//! | `IS.7` | otherwise discard the whole log | `log::Log::install` |
//! | `IS.8` | reset the state machine from the snapshot | `apply::next` |
//!
//! `IS.2` to `IS.4` are about snapshots in chunks. In the labs, a request contains the whole snapshot.

mod apply;
mod election;
mod encoded_log;
mod inspect;
mod log;
mod messages;
mod persistence;
mod replication;
mod snapshot;
mod state;

use std::cell::RefCell;
use std::rc::Rc;

use raftlab::api::{
    ApplySender, Boot, Bytes, Command, Ctx, Index, Inspect, Notify, Peers, Persister, Raft, ServerId, ServerState,
    Started,
};

use messages::{AppendEntries, InstallSnapshot, RequestVote};
use state::State;

/// One Raft server.
struct Server {
    me: ServerId,
    peers: Peers,
    persister: Persister,
    apply: ApplySender,
    ctx: Ctx,
    state: RefCell<State>,
    /// Notified when there may be new entries to apply.
    to_apply: Notify,
    /// Notified when a leader has new entries to replicate, or has just been elected.
    to_replicate: Notify,
}

/// Creates a server: restores its saved state, registers its handlers, and starts its tasks.
pub(crate) fn make(boot: Boot) -> Rc<dyn Raft> {
    let Boot { me, peers, persister, apply, ctx } = boot;
    let state = RefCell::new(persistence::restore(&persister, &ctx));
    let (to_apply, to_replicate) = (Notify::new(), Notify::new());
    let server = Rc::new(Server { me, peers, persister, apply, ctx, state, to_apply, to_replicate });
    serve(&server);
    server.ctx.spawn(election::run_timer(server.clone()));
    server.ctx.spawn(replication::run_replicator(server.clone()));
    server.ctx.spawn(apply::run(server.clone()));
    server
}

/// `F.1`: answers requests in every role.
fn serve(server: &Rc<Server>) {
    let raft = server.clone();
    server.ctx.serve(move |_, args: RequestVote| {
        let raft = raft.clone();
        async move { raft.request_vote(&args) }
    });
    let raft = server.clone();
    server.ctx.serve(move |_, args: AppendEntries| {
        let raft = raft.clone();
        async move { raft.append_entries(&args) }
    });
    let raft = server.clone();
    server.ctx.serve(move |_, args: InstallSnapshot| {
        let raft = raft.clone();
        async move { raft.install_snapshot(args) }
    });
}

impl Raft for Server {
    fn start(&self, command: Command) -> Option<Started> {
        let mut state = self.state.borrow_mut();
        if !state.is_leader() {
            return None;
        }
        // L.2: save the entry before any other server can see it. The replicator sends all entries of
        // this instant together.
        let term = state.current_term;
        let index = state.log.append(term, command);
        self.persist(&state, None);
        self.to_replicate.notify();
        Some(Started { index, term })
    }

    fn state(&self) -> ServerState {
        let state = self.state.borrow();
        ServerState { term: state.current_term, is_leader: state.is_leader() }
    }

    fn snapshot(&self, index: Index, snapshot: Bytes) {
        self.compact(index, snapshot);
    }

    fn inspect(&self) -> Option<&dyn Inspect> {
        Some(self)
    }
}
