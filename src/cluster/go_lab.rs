//! The labs that only exist in Go.

use crate::api::ServiceKind;

/// A lab for which raftlab has no interface in Rust.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum GoLab {
    /// Lab 2 of 2024: one key/value server without Raft.
    Single2024,
    /// Lab 2 since 2025: such a server with versions.
    Single,
    /// The lock on top of it.
    Lock,
    /// Lab 4A since 2025: the replicated state machine.
    Machine,
    /// Labs 4B and 4C: the key/value service on top of it.
    Replicated,
    /// Lab 5: groups of such servers, and controllers that move shards between them.
    Sharded,
}

impl GoLab {
    /// All of them, in the order of the course.
    pub const ALL: &[GoLab] =
        &[GoLab::Single2024, GoLab::Single, GoLab::Lock, GoLab::Machine, GoLab::Replicated, GoLab::Sharded];

    /// Returns what students write.
    pub const fn title(self) -> &'static str {
        match self {
            GoLab::Single2024 => "key/value server",
            GoLab::Single => "key/value server with versions",
            GoLab::Lock => "lock",
            GoLab::Machine => "replicated state machine",
            GoLab::Replicated => "key/value service with versions",
            GoLab::Sharded => "sharded key/value service with versions",
        }
    }

    /// Returns the course's name for its tests, which is a target of `make` in 2026.
    pub const fn name(self) -> &'static str {
        match self {
            GoLab::Single2024 => "kvsrv",
            GoLab::Single => "kvsrv1",
            GoLab::Lock => "lock1",
            GoLab::Machine => "rsm1",
            GoLab::Replicated => "kvraft1",
            GoLab::Sharded => "shardkv1",
        }
    }

    /// Returns whether it needs the student's Raft.
    pub const fn has_raft(self) -> bool {
        matches!(self, GoLab::Machine | GoLab::Replicated | GoLab::Sharded)
    }

    /// Returns the service of the earlier labs that is most like it.
    pub const fn kind(self) -> ServiceKind {
        if matches!(self, GoLab::Sharded) { ServiceKind::Sharded } else { ServiceKind::KeyValue }
    }
}
