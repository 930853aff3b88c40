//! Everything that the paper leaves open, and the variants that follow from it.

use std::ops::RangeInclusive;
use std::time::Duration;

use raftlab::api::{Index, MakeRaft, MakeShardServer, Submission};

use super::shards::{self, Manner};
use super::{controller, make, service};

/// How long a server that hesitates waits before and after it handles a request.
pub(super) const HESITATION: RangeInclusive<Duration> = Duration::ZERO..=Duration::from_millis(3);

/// How long saving takes if a server saves after sending.
pub(super) const SLOW_SAVE: RangeInclusive<Duration> = Duration::ZERO..=Duration::from_millis(8);

/// How often a server that polls its election timer checks it.
pub(super) const POLL: Duration = Duration::from_millis(25);

/// Number of entries that a pipelining leader sends ahead of those that are acknowledged. Without this limit,
/// requests to a crashed follower would pile up.
pub(super) const WINDOW: Index = 64;

/// The decisions that the paper leaves to the implementation.
#[derive(Clone, Copy)]
pub(super) struct Style {
    /// The shortest and the longest election timeout. Each restart of the timer draws a new one.
    pub(super) election_timeout: (Duration, Duration),
    /// Checks periodically whether the deadline has passed, instead of sleeping until then.
    pub(super) polls_timer: bool,
    /// Restarting the timer never moves the deadline to an earlier time.
    pub(super) keeps_later_deadline: bool,
    /// A candidate or leader that steps down restarts its election timer.
    pub(super) restarts_timer_on_step_down: bool,
    /// Asks for pre-votes before it starts an election (thesis, §9.6).
    pub(super) pre_vote: bool,
    /// Ignores candidates while there is a leader (paper, end of §6).
    pub(super) sticky: bool,
    /// A leader steps down if no majority replies. It stays in the same term (thesis, §6.2).
    pub(super) checks_quorum: bool,
    /// Maximum number of entries in one request.
    pub(super) entries_max: usize,
    /// A refusal decreases `next_index` by one, as in Figure 2.
    pub(super) backs_up_by_one: bool,
    /// If the consistency check fails at an entry, the follower removes this entry and all entries after it.
    pub(super) cuts_at_prev: bool,
    /// Only sends new commands, and entries after a refusal, with the next heartbeat.
    pub(super) waits_for_heartbeat: bool,
    /// Sends the next entries before the previous ones are acknowledged (thesis, §10.2.1).
    pub(super) pipelined: bool,
    /// Sends a new commit index to the followers at once.
    pub(super) announces_commits: bool,
    /// A leader sends its entries before it saves them. It only counts itself once they are saved (thesis, §10.2.1).
    pub(super) saves_after_sending: bool,
    /// Sends every request with entries twice. This is correct, but twice the work.
    pub(super) sends_twice: bool,
    /// Saves its state before every reply, even if nothing has changed.
    pub(super) saves_always: bool,
    /// Handlers wait before and after their work.
    pub(super) hesitates: bool,
    /// Sets `last_applied` to the commit index first, and applies the entries afterwards.
    pub(super) applies_in_batches: bool,
    /// Delivers the saved snapshot to the service again after a restart.
    pub(super) redelivers_snapshot: bool,
    /// Sends the first heartbeats in the step in which it wins the election. Sends the others at the ticks of a clock
    /// that always runs.
    pub(super) keeps_clock: bool,
    /// Sends another AppendEntries after every reply to one that carried entries, even if there is nothing to send.
    pub(super) answers_replies: bool,
    /// Restarts the timer if a pre-vote request is not answered. The server then asks again.
    pub(super) asks_again: bool,
    /// Installs a snapshot again that it already has.
    pub(super) reinstalls_snapshot: bool,
    /// Saves its commit index whenever it increases, and continues from there after a restart.
    pub(super) saves_commit: bool,
    /// Maximum number of bytes of a snapshot in one request, as in Figure 13.
    pub(super) piece_max: usize,
}

impl Style {
    const PLAIN: Style = Style {
        election_timeout: (Duration::from_millis(400), Duration::from_millis(800)),
        polls_timer: false,
        keeps_later_deadline: false,
        restarts_timer_on_step_down: false,
        pre_vote: false,
        sticky: false,
        checks_quorum: false,
        entries_max: usize::MAX,
        backs_up_by_one: false,
        cuts_at_prev: false,
        waits_for_heartbeat: false,
        pipelined: false,
        announces_commits: false,
        saves_after_sending: false,
        sends_twice: false,
        saves_always: false,
        hesitates: false,
        applies_in_batches: false,
        redelivers_snapshot: false,
        keeps_clock: false,
        answers_replies: false,
        asks_again: false,
        reinstalls_snapshot: false,
        saves_commit: false,
        piece_max: usize::MAX,
    };

    const PRE_VOTE: Style = Style { pre_vote: true, sticky: true, polls_timer: true, ..Style::PLAIN };

    const ONE_ENTRY: Style = Style { entries_max: 1, backs_up_by_one: true, cuts_at_prev: true, ..Style::PLAIN };

    /// Even if three elections fail in a row, there is a new leader within five seconds.
    const SLOW: Style = Style {
        election_timeout: (Duration::from_millis(900), Duration::from_millis(1_500)),
        restarts_timer_on_step_down: true,
        waits_for_heartbeat: true,
        ..Style::PLAIN
    };

    const PIPELINED: Style =
        Style { pipelined: true, announces_commits: true, applies_in_batches: true, entries_max: 8, ..Style::PLAIN };

    const HESITANT: Style = Style { hesitates: true, keeps_later_deadline: true, cuts_at_prev: true, ..Style::PLAIN };

    const CHECK_QUORUM: Style = Style { checks_quorum: true, sticky: true, saves_always: true, ..Style::PLAIN };

    /// Plain, but with twice the election timeouts. `tests/suite/gate.rs` must find that it is worse.
    const SLOW_ELECTIONS: Style =
        Style { election_timeout: (Duration::from_millis(800), Duration::from_millis(1_600)), ..Style::PLAIN };

    /// Plain, but sends requests with entries twice. `tests/suite/gate.rs` must find that it is worse, too.
    const SENDS_TWICE: Style = Style { sends_twice: true, ..Style::PLAIN };

    const CLOCKWORK: Style = Style { keeps_clock: true, ..Style::PLAIN };

    const ANSWERS: Style = Style { answers_replies: true, announces_commits: true, ..Style::PLAIN };

    const ASKS_AGAIN: Style = Style { asks_again: true, polls_timer: false, ..Style::PRE_VOTE };

    const REINSTALLS: Style = Style { reinstalls_snapshot: true, ..Style::PLAIN };

    const SAVES_COMMIT: Style = Style { saves_commit: true, ..Style::PLAIN };

    const PIECES: Style = Style { piece_max: 256, ..Style::PLAIN };

    const SENDS_FIRST: Style = Style { saves_after_sending: true, redelivers_snapshot: true, ..Style::PLAIN };
}

/// All variants, by name.
pub(crate) const VARIANTS: [(&str, Submission); 22] = [
    ("plain", raft(|boot| make(boot, Style::PLAIN))),
    ("pre-vote", raft(|boot| make(boot, Style::PRE_VOTE))),
    ("one-entry", raft(|boot| make(boot, Style::ONE_ENTRY))),
    ("slow", raft(|boot| make(boot, Style::SLOW))),
    ("pipelined", raft(|boot| make(boot, Style::PIPELINED))),
    ("hesitant", raft(|boot| make(boot, Style::HESITANT))),
    ("check-quorum", raft(|boot| make(boot, Style::CHECK_QUORUM))),
    ("sends-first", raft(|boot| make(boot, Style::SENDS_FIRST))),
    ("slow-elections", raft(|boot| make(boot, Style::SLOW_ELECTIONS))),
    ("sends-twice", raft(|boot| make(boot, Style::SENDS_TWICE))),
    ("clockwork", raft(|boot| make(boot, Style::CLOCKWORK))),
    ("answers", raft(|boot| make(boot, Style::ANSWERS))),
    ("asks-again", raft(|boot| make(boot, Style::ASKS_AGAIN))),
    ("reinstalls", raft(|boot| make(boot, Style::REINSTALLS))),
    ("saves-commit", raft(|boot| make(boot, Style::SAVES_COMMIT))),
    ("pieces", raft(|boot| make(boot, Style::PIECES))),
    ("patient-clerk", raft(|boot| make(boot, Style::PLAIN)).with_kv(service::make_server, service::make_clerk)),
    (
        "thrifty-controller",
        raft(|boot| make(boot, Style::PLAIN)).with_controller(controller::make_server, controller::make_clerk),
    ),
    ("pulls-shards", sharded(|boot| shards::make_server(boot, Manner::default()))),
    ("pushes-shards", sharded(|boot| shards::make_server(boot, Manner { pushes: true, ..Manner::default() }))),
    (
        "stops-shards-early",
        sharded(|boot| shards::make_server(boot, Manner { stops_early: true, ..Manner::default() })),
    ),
    (
        "waits-for-controller",
        sharded(|boot| shards::make_server(boot, Manner { waits_for_controller: true, ..Manner::default() })),
    ),
];

const fn sharded(server: MakeShardServer) -> Submission {
    raft(|boot| make(boot, Style::PLAIN))
        .with_controller(controller::make_server, controller::make_clerk)
        .with_shards(server, shards::make_clerk)
}

const fn raft(make: MakeRaft) -> Submission {
    Submission::raft(make)
}
