//! The table of all rules. `ARCHITECTURE.md` lists what else a new rule needs.
//!
//! The order matters if one event breaks several equally serious rules: the run then reports the first one. So causes
//! come before their consequences.

use super::findings::{Findings, Watched};
use super::rule::Rule;
use super::{Heard, Oracle, Severity, World};
use crate::base::Instant;
use crate::trace::Event;

/// Creates the struct with all rules, and the code that passes events to them. The rules see each event in the order
/// of the table.
macro_rules! rules {
    ($($(#[$comment:meta])* $name:ident: $($path:ident)::+,)*) => {
        /// All rules of a run.
        #[derive(Debug)]
        pub(super) struct Rules {
            $($(#[$comment])* pub(super) $name: Watched<super::$($path)::+>,)*
        }

        /// The descriptions of the rules of each oracle.
        const ALL: &[&[Rule]] = &[$(<super::$($path)::+ as Oracle>::RULES),*];

        /// The events that each oracle needs.
        const HEARS: &[Heard] = &[$(<super::$($path)::+ as Oracle>::HEARS),*];

        /// Passes an event to one oracle each.
        const TELL: &[Tell] = &[$(|rules, findings, world, at, event| {
            rules.$name.observe(findings, world, at, event);
        }),*];

        impl Rules {
            pub(super) fn new(is_chosen: impl Fn(&Rule) -> bool) -> Rules {
                Rules { $($name: Watched::new(&is_chosen)),* }
            }

            /// Lets the rules check the time, before `world` records the next event.
            #[inline]
            pub(super) fn check_clocks(&mut self, findings: &mut Findings, world: &World, at: Instant) {
                $(self.$name.check_clock(findings, world, at);)*
            }

            /// Informs the rules that the run has ended at `at`.
            pub(super) fn finish(&mut self, findings: &mut Findings, world: &World, at: Instant) {
                $(self.$name.finish(findings, world, at);)*
            }
        }
    };
}

/// A function that passes an event to one oracle.
type Tell = fn(&mut Rules, &mut Findings, &World, Instant, &Event<'_>);

/// For each kind of event, the places in the table of the oracles that need it, as bits. Most events concern few
/// rules, so this is much faster than asking every rule.
const LISTENERS: [u64; Heard::KINDS] = {
    let mut listeners = [0; Heard::KINDS];
    let mut place = 0;
    while place < HEARS.len() {
        let mut kind = 0;
        while kind < Heard::KINDS {
            if HEARS[place].has(kind) {
                listeners[kind] |= 1 << place;
            }
            kind += 1;
        }
        place += 1;
    }
    listeners
};

impl Rules {
    /// Passes an event to the rules that need it. `world` has already recorded it.
    pub(super) fn observe(&mut self, findings: &mut Findings, world: &World, at: Instant, event: &Event<'_>) {
        let mut listeners = Heard::of(event, world).kinds().fold(0, |all, kind| all | LISTENERS[kind]);
        while listeners != 0 {
            TELL[listeners.trailing_zeros() as usize](self, findings, world, at, event);
            // Remove the lowest bit.
            listeners &= listeners - 1;
        }
    }
}

rules! {
    election_safety: election_safety::ElectionSafety,
    term_monotonic: term_monotonic::TermMonotonic,
    state_machine_safety: state_machine_safety::StateMachineSafety,
    apply_order: apply_order::ApplyOrder,
    snapshot_prefix: snapshot_prefix::SnapshotPrefix,
    vote_uniqueness: vote_uniqueness::VoteUniqueness,
    quorum: quorum::QuorumCertificate,
    message_roles: message_roles::MessageRoles,
    term_rule: term_rule::TermRule,
    heartbeats: heartbeats::HeartbeatRate,
    repeated_request: repeated_request::RepeatedRequest,
    idle_traffic: idle_traffic::IdleTraffic,
    reelection: reelection::Reelection,
    stable_leader: stable_leader::StableLeader,
    catch_up: catch_up::CatchUp,
    first_heartbeat: first_heartbeat::FirstHeartbeat,
    snapshot_traffic: snapshot_traffic::SnapshotTraffic,
    unconfirmed_result: unconfirmed_result::UnconfirmedResult,
    linearizable: linearizable::Linearizable,
    size_limit: size_limit::SizeLimit,
    configuration_agreement: configuration_agreement::ConfigurationAgreement,
    shard_balance: shard_balance::ShardBalance,
    minimal_moves: minimal_moves::MinimalMoves,
    configuration_order: configuration_order::ConfigurationOrder,
    shard_owner: shard_owner::ShardOwner,
    shard_progress: shard_progress::ShardProgress,
    shard_deletion: shard_deletion::ShardDeletion,
    lock_owner: lock_owner::LockOwner,
    own_reply: own_reply::OwnReply,
    transfer_order: transfer_order::TransferOrder,

    // These rules look inside servers.
    state_truth: glass::state_truth::StateTruth,
    durability: glass::durability::Durability,
    request_truth: glass::request_truth::RequestTruth,
    grants: glass::grants::Grants,
    vote_reset: glass::vote_reset::VoteReset,
    roles: glass::roles::Roles,
    snapshot_pair: glass::snapshot_pair::SnapshotPair,
    leader_append_only: glass::leader_append_only::LeaderAppendOnly,
    log_matching: glass::log_matching::LogMatching,
    reply_truth: glass::reply_truth::ReplyTruth,
    reply_term: glass::reply_term::ReplyTerm,
    refusals: glass::refusals::Refusals,
    ledger: glass::ledger::Ledger,
    leader_completeness: glass::leader_completeness::LeaderCompleteness,
    match_truth: glass::match_truth::MatchTruth,
    commit_certificate: glass::commit_certificate::CommitCertificate,
    commit_rule: glass::commit_rule::CommitRule,
    falling_commit: glass::falling_commit::FallingCommit,
    timer_rule: glass::timer_rule::TimerRule,
    goroutines: goroutines::Goroutines,
    encoding: encoding::Encoding,
}

/// Returns all rules that can be checked.
pub fn rules() -> impl Iterator<Item = Rule> {
    ALL.iter().copied().flatten().copied()
}

/// Returns the severity of the rule with this name, or none if there is no such rule.
pub fn severity(rule: &str) -> Option<Severity> {
    rules().find(|known| known.name == rule).map(|known| known.severity)
}

/// Number of rules.
pub(super) const COUNT: usize = {
    let (mut count, mut place) = (0, 0);
    while place < ALL.len() {
        count += ALL[place].len();
        place += 1;
    }
    count
};
