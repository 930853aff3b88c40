//! Key/value services that are wrong in one way each, on top of the reference.

use raftlab::api::{MakeClerk, MakeKvServer, Rpc};
use serde::{Deserialize, Serialize};

use crate::{kv_clerk, kv_server};

/// What is wrong with a service. Everything else is correct.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Flaw {
    Nothing,
    /// Answers a write when Raft has accepted it, not when it is committed.
    AnswersAtOnce,
    /// Executes a repeated write again.
    RepeatsWrites,
    /// Every server answers reads from its own state.
    ReadsItsOwnState,
    /// Snapshots contain the values, but not the clients' sessions.
    ForgetsSessions,
    NeverSnapshots,
    /// Takes snapshots even if the test does not allow any.
    AlwaysSnapshots,
    /// Snapshots are longer than necessary.
    PadsSnapshots,
    /// Neither handlers nor clerks have a timeout.
    WaitsForEver,
    /// A call ends after one attempt with each server.
    GivesUp,
    /// A read returns the key instead of the value.
    EchoesKeys,
    /// Each retry has a new sequence number.
    RenumbersTries,
    StartsNoRaft,
    /// Even the leader answers that it does not lead.
    RefusesAll,
    /// The clerk answers reads of what it has written itself.
    RemembersWrites,
}

macro_rules! services {
    ($($name:literal => $flaw:ident,)*) => {
        /// All services, by name.
        pub(crate) const SERVICES: &[(&str, MakeKvServer, MakeClerk)] = &[
            $(($name, |boot| kv_server::make(boot, Flaw::$flaw), |boot| kv_clerk::make(boot, Flaw::$flaw)),)*
        ];
    };
}

services! {
    "kv-honest" => Nothing,
    "kv-answers-at-once" => AnswersAtOnce,
    "kv-repeats-writes" => RepeatsWrites,
    "kv-reads-its-own-state" => ReadsItsOwnState,
    "kv-forgets-sessions" => ForgetsSessions,
    "kv-never-snapshots" => NeverSnapshots,
    "kv-always-snapshots" => AlwaysSnapshots,
    "kv-pads-snapshots" => PadsSnapshots,
    "kv-waits-for-ever" => WaitsForEver,
    "kv-gives-up" => GivesUp,
    "kv-echoes-keys" => EchoesKeys,
    "kv-renumbers-tries" => RenumbersTries,
    "kv-refuses-all" => RefusesAll,
    "kv-starts-no-raft" => StartsNoRaft,
    "kv-remembers-writes" => RemembersWrites,
}

/// An operation. The client and its sequence number identify it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Ask {
    pub(crate) client: u64,
    pub(crate) sequence: u64,
    pub(crate) deed: Deed,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Deed {
    Get(String),
    Put(String, String),
    Append(String, String),
}

impl Rpc for Ask {
    const NAME: &'static str = "Ask";
    /// The result, or none if this server did not execute the operation.
    type Reply = Option<String>;
}
