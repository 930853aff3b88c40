//! Layer 5: the rules that every run must keep, one property per file.
//!
//! Each rule is an `Oracle`. It sees the events of a run and the `World`, in which all rules share what they know of
//! the cluster. It reports a [`Violation`] with its evidence. `table` lists all rules. [`Watch`] passes the events to
//! those of a [`RuleSet`], and keeps the first violation of each rule.
//!
//! Most rules are *black-box*: they need nothing from a submission. The others only see requests and replies that
//! describe themselves (`Rpc::describe`, `Rpc::describe_reply`), as those of the skeleton and of the reference do.
//!
//! The [`Severity`] of a rule decides which violation is reported first, and whether a violation fails the run.
//! Violations of *safety* properties and of *requirements* of the course fail it. *Advice*, which the paper does not
//! demand, only causes a warning. Each rule's file contains its severity.
//!
//! The rules that look inside a server (`Raft::inspect`) are in the folder `glass`. Each file begins with the source of
//! its rule, and contains its description for help texts.
//!
//! [`linearizability`] judges what clients see of a service. It takes a history of calls instead of events.
//! `linearizable` collects this history from a run's events. `versions` does so for keys with versions.
//!
//! Several rules share these files:
//!
//! - `world`: what the servers have shown; `members`: which servers are live, and which one leads;
//!   `configurations`: what a shard controller has shown; `groups`: what the groups of a sharded service have shown
//! - `heard`: sets of events, by which each rule says what it needs
//! - `idle`: whether the cluster has anything left to do
//! - `stalls`: clocks that stand still while goroutines stall
//! - `window`: at most ten sends in any second
//! - `suspects`: suspicious events that are judged at the end of their instant
//! - `unanswered`: requests whose handlers have not returned yet
//! - `findings`: the first violation of each rule
//! - `properties`: the subjects, the rank and the first part of a rule
//!
//! [`rules`] returns the descriptions of all rules, for help texts.

mod apply_order;
mod catch_up;
mod configuration_agreement;
mod configuration_order;
mod configurations;
mod election_safety;
pub(crate) mod encoding;
mod findings;
mod first_heartbeat;
mod glass;
pub(crate) mod goroutines;
mod groups;
mod heard;
mod heartbeats;
#[cfg(test)]
mod history;
mod idle;
mod idle_traffic;
pub mod linearizability;
mod linearizable;
mod lock_owner;
mod members;
mod message_roles;
mod minimal_moves;
mod own_reply;
mod properties;
mod quorum;
mod reelection;
mod repeated_request;
mod rule;
mod rule_set;
mod shard_balance;
mod shard_deletion;
mod shard_owner;
mod shard_progress;
mod shown;
mod size_limit;
mod snapshot_prefix;
mod snapshot_traffic;
mod stable_leader;
mod stalls;
mod state_machine_safety;
mod suspects;
mod table;
mod term_monotonic;
mod term_rule;
mod term_runs;
mod transfer_order;
mod unanswered;
mod unconfirmed_result;
mod versions;
mod violation;
mod vote_uniqueness;
mod watch;
mod window;
mod world;

pub use crate::compat::{ACROSS_GROUPS, AT_ONCE, LINEARIZABILITY, LIVENESS};
pub use catch_up::CATCH_UP_BOUND;
pub use encoding::OF_GOB;
pub use goroutines::OF_GOROUTINES;
pub use groups::SHARD_BOUND;
pub(crate) use properties::{Properties, Rank, Scope, Stage, Subject};
pub use reelection::ELECTION_BOUND;
pub use rule::{Needs, Rule, Severity};
pub use rule_set::{RuleSet, UnknownRule};
pub use shown::Shown;
pub use size_limit::LIMIT_FACTOR;
pub(crate) use table::{properties, rule_named};
pub use table::{rules, severity};
pub use violation::Violation;
pub use watch::Watch;
pub(crate) use window::LIMIT as HEARTBEAT_BOUND;
pub(crate) use {
    heartbeats::RULE as HEARTBEAT_RATE, linearizable::VERSION as VERSION_ORDER, reelection::RULE as REELECTION,
};

use heard::Heard;
use violation::Oracle;
use world::World;
