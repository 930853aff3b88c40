//! The state of Figure 2, and the transitions that every server makes.

use std::collections::BTreeSet;
use std::time::Duration;

use raftlab::api::{Bytes, Ctx, Index, Instant, ServerId, Term};

use super::log::Log;

/// Range of election timeouts. At least two heartbeats can be lost, and split votes are
/// unlikely.
const ELECTION_TIMEOUT_MIN: Duration = Duration::from_millis(300);
const ELECTION_TIMEOUT_MAX: Duration = Duration::from_millis(600);

/// All state of a server.
pub(super) struct State {
    // Persistent on all servers.
    pub(super) current_term: Term,
    pub(super) voted_for: Option<ServerId>,
    pub(super) log: Log,

    // Volatile on all servers.
    /// Invariant: `log.base_index() <= commit_index <= log.last_index()`.
    pub(super) commit_index: Index,
    /// Invariant: `last_applied <= commit_index`. It is only below the log's base while `installed`
    /// is not delivered yet.
    pub(super) last_applied: Index,
    pub(super) role: Role,

    /// When the election timer was last restarted.
    pub(super) timer_restarted: Instant,
    /// The current timeout. Every election uses a new random one, so that split votes do not repeat.
    pub(super) election_timeout: Duration,
    /// A snapshot from the leader that was not delivered to the service yet.
    pub(super) installed: Option<Installed>,
}

/// A snapshot on its way to the service.
pub(super) struct Installed {
    pub(super) index: Index,
    pub(super) term: Term,
    pub(super) snapshot: Bytes,
}

/// The role of a server.
pub(super) enum Role {
    Follower,
    Candidate {
        /// The servers that voted for it in this term. A set, because a reply may arrive twice.
        votes: BTreeSet<ServerId>,
    },
    Leader {
        /// The progress of each server. The leader's own entry is not used.
        followers: Vec<Progress>,
    },
}

/// What a leader knows about a follower.
#[derive(Clone, Debug)]
pub(super) struct Progress {
    /// The next entry to send. Invariant: `match_index < next_index`.
    pub(super) next_index: Index,
    /// The newest entry known to be replicated.
    pub(super) match_index: Index,
    /// Number of requests with entries or a snapshot that were sent.
    pub(super) sent: u64,
    /// The state of the newest of these requests.
    pub(super) in_flight: InFlight,
}

/// Whether a request with entries is unanswered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum InFlight {
    No,
    /// Sent since the last heartbeat.
    Recent,
    /// Sent before the last heartbeat, so it is probably lost.
    Overdue,
}

impl State {
    pub(super) fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    /// `ALL.2`: after a request or reply with a higher term, becomes a follower in that term. Returns
    /// whether this happened. The caller must then save the term before it sends anything.
    pub(super) fn see_term(&mut self, term: Term) -> bool {
        if term <= self.current_term {
            return false;
        }
        self.current_term = term;
        self.voted_for = None;
        self.role = Role::Follower;
        true
    }

    /// Handles a request from the leader of the current term.
    pub(super) fn follow(&mut self, now: Instant) {
        // C.3: a candidate becomes a follower, and a follower stays one.
        self.role = Role::Follower;
        self.timer_restarted = now;
    }

    /// Returns the instant at which a follower or candidate starts an election.
    pub(super) fn election_deadline(&self) -> Instant {
        self.timer_restarted + self.election_timeout
    }
}

/// Returns a new random election timeout (§5.2).
pub(super) fn draw_election_timeout(ctx: &Ctx) -> Duration {
    ctx.random(ELECTION_TIMEOUT_MIN..=ELECTION_TIMEOUT_MAX)
}
