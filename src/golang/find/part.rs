//! The parts of a solution that raftlab compiles to programs of their own.
//!
//! A student can test Raft while the service above it does not compile yet.

use crate::api::ServiceKind;
use crate::cluster::GoLab;
use crate::lab::Test;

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

    /// Returns the parts that a test needs.
    pub fn needed_by(test: &Test) -> Vec<Part> {
        let controller =
            (test.service() == Some(ServiceKind::Sharded)).then_some(Part::Service(ServiceKind::Controller));
        controller.into_iter().chain([test.service().map_or(Part::Raft, Part::Service)]).collect()
    }

    /// What the part is.
    pub const fn title(self) -> &'static str {
        match self {
            Part::Raft => "Raft",
            Part::Service(service) => service.name(),
        }
    }

    /// The name of the folder with the program, and of the compiled file.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Part::Raft => "server",
            Part::Service(ServiceKind::KeyValue) => "kvraft",
            Part::Service(ServiceKind::Controller) => "shardctrler",
            Part::Service(ServiceKind::Sharded) => "shardkv",
        }
    }
}

/// Anything that raftlab compiles to a program.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum Target {
    /// A part that also exists in Rust.
    Part(Part),
    /// A lab that only exists in Go, with all that it needs.
    Lab(GoLab),
}

impl From<Part> for Target {
    fn from(part: Part) -> Target {
        Target::Part(part)
    }
}

impl Target {
    /// The Raft alone.
    pub const RAFT: Target = Target::Part(Part::Raft);

    /// Returns the programs that a test needs.
    pub fn needed_by(test: &Test) -> Vec<Target> {
        match test.go_lab() {
            Some(lab) => vec![Target::Lab(lab)],
            None => Part::needed_by(test).into_iter().map(Target::Part).collect(),
        }
    }

    /// What it is.
    pub const fn title(self) -> &'static str {
        match self {
            Target::Part(part) => part.title(),
            Target::Lab(lab) => lab.title(),
        }
    }

    /// Returns whether it contains the student's Raft.
    pub const fn has_raft(self) -> bool {
        !matches!(self, Target::Lab(lab) if !lab.has_raft())
    }

    /// The name of the folder with the program, and of the compiled file.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Target::Part(part) => part.name(),
            Target::Lab(lab) => lab.name(),
        }
    }
}
