//! The table of all rules. `ARCHITECTURE.md` lists what else a new rule needs.
//!
//! The order matters if one event breaks several equally serious rules: the run then reports the first one. So causes
//! come before their consequences.

use super::findings::{Findings, Watched};
use super::properties::Subject::*;
use super::properties::{Properties, Scope, Stage, about};
use super::rule::Rule;
use super::{Heard, Oracle, Severity, World};
use crate::base::Instant;
use crate::trace::Event;

/// Creates the struct with all rules, and the code that passes events to them. The rules see each event in the order
/// of the table.
macro_rules! rules {
    ($($(#[$comment:meta])* $name:ident: $($path:ident)::+ => $properties:expr,)*) => {
        /// All rules of a run.
        #[derive(Debug)]
        pub(super) struct Rules {
            $($(#[$comment])* pub(super) $name: Watched<super::$($path)::+>,)*
        }

        /// The descriptions of the rules of each oracle.
        const ALL: &[&[Rule]] = &[$(<super::$($path)::+ as Oracle>::RULES),*];

        /// The properties of the rules of each oracle.
        const PROPERTIES: &[Properties] = &[$($properties),*];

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
    election_safety: election_safety::ElectionSafety => about(&[Elections]),
    term_monotonic: term_monotonic::TermMonotonic => about(&[Elections, Persistence]).at_once(),
    state_machine_safety: state_machine_safety::StateMachineSafety => about(&[Applying]),
    apply_order: apply_order::ApplyOrder => about(&[Applying, Snapshots]).at_once(),
    snapshot_prefix: snapshot_prefix::SnapshotPrefix => about(&[Applying, Snapshots]).from(Stage::Snapshots),
    vote_uniqueness: vote_uniqueness::VoteUniqueness => about(&[Elections, Persistence]).at_once(),
    quorum: quorum::QuorumCertificate => about(&[Elections]).at_once(),
    message_roles: message_roles::MessageRoles => about(&[Elections]).at_once(),
    term_rule: term_rule::TermRule => about(&[Elections]).at_once(),
    heartbeats: heartbeats::HeartbeatRate => about(&[Traffic]),
    repeated_request: repeated_request::RepeatedRequest => about(&[Traffic, Progress]),
    idle_traffic: idle_traffic::IdleTraffic => about(&[Traffic]),
    reelection: reelection::Reelection => about(&[Progress]).liveness(),
    stable_leader: stable_leader::StableLeader => about(&[Progress]),
    catch_up: catch_up::CatchUp => about(&[Progress]).liveness().from(Stage::Log),
    first_heartbeat: first_heartbeat::FirstHeartbeat => about(&[Progress]),
    snapshot_traffic: snapshot_traffic::SnapshotTraffic => about(&[Traffic]).from(Stage::Snapshots),
    unconfirmed_result: unconfirmed_result::UnconfirmedResult => about(&[Service]).across(Scope::Shards),
    linearizable: linearizable::Linearizable => about(&[Service]).across(Scope::Invocations).linearizability(),
    size_limit: size_limit::SizeLimit => about(&[Sizes]),
    configuration_agreement: configuration_agreement::ConfigurationAgreement => about(&[Service]),
    shard_balance: shard_balance::ShardBalance => about(&[Service]),
    minimal_moves: minimal_moves::MinimalMoves => about(&[Service]),
    configuration_order: configuration_order::ConfigurationOrder => about(&[Service]),
    shard_owner: shard_owner::ShardOwner => about(&[Service]).across(Scope::Shards),
    shard_progress: shard_progress::ShardProgress => about(&[Progress]).across(Scope::Shards),
    shard_deletion: shard_deletion::ShardDeletion => about(&[Sizes]).across(Scope::Shards),
    lock_owner: lock_owner::LockOwner => about(&[Service]).across(Scope::Invocations),
    own_reply: own_reply::OwnReply => about(&[Service]).across(Scope::Invocations),
    transfer_order: transfer_order::TransferOrder => about(&[Service]).across(Scope::Invocations),

    // These rules look inside servers.
    state_truth: glass::state_truth::StateTruth => about(&[Elections]).at_once(),
    durability: glass::durability::Durability => about(&[Persistence]).at_once().from(Stage::Persistence),
    request_truth: glass::request_truth::RequestTruth => about(&[Log]).at_once().from(Stage::Log),
    grants: glass::grants::Grants => about(&[Elections]).at_once(),
    vote_reset: glass::vote_reset::VoteReset => about(&[Elections]).at_once(),
    roles: glass::roles::Roles => about(&[Elections]).at_once(),
    snapshot_pair: glass::snapshot_pair::SnapshotPair => about(&[Snapshots]).at_once().from(Stage::Snapshots),
    leader_append_only: glass::leader_append_only::LeaderAppendOnly => about(&[Log]).at_once().from(Stage::Log),
    log_matching: glass::log_matching::LogMatching => about(&[Log]).from(Stage::Log),
    reply_truth: glass::reply_truth::ReplyTruth => about(&[Log]).at_once().from(Stage::Log),
    reply_term: glass::reply_term::ReplyTerm => about(&[Elections]).at_once(),
    refusals: glass::refusals::Refusals => about(&[Log]).at_once().from(Stage::Log),
    ledger: glass::ledger::Ledger => about(&[Log, Persistence]).from(Stage::Log),
    leader_completeness: glass::leader_completeness::LeaderCompleteness => about(&[Commits]).from(Stage::Log),
    match_truth: glass::match_truth::MatchTruth => about(&[Log, Commits]).at_once().from(Stage::Log),
    commit_certificate: glass::commit_certificate::CommitCertificate => about(&[Commits]).at_once().from(Stage::Log),
    commit_rule: glass::commit_rule::CommitRule => about(&[Commits]).at_once().from(Stage::Log),
    falling_commit: glass::falling_commit::FallingCommit => about(&[Commits]).at_once().from(Stage::Log),
    timer_rule: glass::timer_rule::TimerRule => about(&[Elections]).at_once(),
    goroutines: goroutines::Goroutines => about(&[Goroutines]),
    encoding: encoding::Encoding => about(&[Gob]),
}

/// Returns all rules that can be checked.
pub fn rules() -> impl Iterator<Item = Rule> {
    ALL.iter().copied().flatten().copied()
}

/// Returns the rule with this name, if there is one.
pub(crate) fn rule_named(name: &str) -> Option<Rule> {
    rules().find(|known| known.name == name)
}

/// Returns the severity of the rule with this name, or none if there is no such rule.
pub fn severity(rule: &str) -> Option<Severity> {
    rule_named(rule).map(|known| known.severity)
}

/// Returns the properties of the rule with this name, or none if there is no such rule.
pub(crate) fn properties(rule: &str) -> Option<Properties> {
    let place = ALL.iter().position(|rules| rules.iter().any(|known| known.name == rule))?;
    Some(PROPERTIES[place])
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
