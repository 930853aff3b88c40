//! The parts of a solution that raftlab compiles to programs of their own.
//!
//! A student can test Raft while the service above it does not compile yet.

use crate::api::ServiceKind;

/// What a program contains.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Part {
    /// The Raft alone, for the labs about Raft.
    Raft,
    /// A service, its clerk and the Raft below it.
    Service(ServiceKind),
}

impl Part {
    /// All parts.
    pub const ALL: [Part; 4] = [
        Part::Raft,
        Part::Service(ServiceKind::KeyValue),
        Part::Service(ServiceKind::Controller),
        Part::Service(ServiceKind::Sharded),
    ];

    /// What the part is.
    pub const fn title(self) -> &'static str {
        match self {
            Part::Raft => "Raft",
            Part::Service(service) => service.name(),
        }
    }

    /// The name of the folder with the program, and of the compiled file.
    pub(in crate::golang) const fn name(self) -> &'static str {
        match self {
            Part::Raft => "server",
            Part::Service(ServiceKind::KeyValue) => "kvraft",
            Part::Service(ServiceKind::Controller) => "shardctrler",
            Part::Service(ServiceKind::Sharded) => "shardkv",
        }
    }
}
