//! Three public ways to name a lab, and the list of the scenarios for Rust. raftlab itself uses `LabKind`.

use std::path::PathBuf;

use crate::api::ServiceKind;
use crate::cluster::LabKind;
use crate::golang::Solution;
use crate::lab::Test;
use crate::scenario::{BUILT_IN, Scenario};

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

    const fn lab(self) -> LabKind {
        match self {
            GoLab::Single2024 => LabKind::Single2024,
            GoLab::Single => LabKind::Single,
            GoLab::Lock => LabKind::Lock,
            GoLab::Machine => LabKind::Machine,
            GoLab::Replicated => LabKind::Replicated,
            GoLab::Sharded => LabKind::MovingShards,
        }
    }

    fn of(lab: LabKind) -> Option<GoLab> {
        GoLab::ALL.iter().copied().find(|own| own.lab() == lab)
    }

    /// Returns what students write.
    pub const fn title(self) -> &'static str {
        self.lab().title()
    }

    /// Returns the course's name for its tests, which is a target of `make` in 2026.
    pub const fn name(self) -> &'static str {
        self.lab().name()
    }

    /// Returns whether it needs the student's Raft.
    pub const fn has_raft(self) -> bool {
        self.lab().has_raft()
    }

    /// Returns the service of the earlier labs that is most like it.
    pub const fn kind(self) -> ServiceKind {
        self.lab().service().expect("all these labs are services")
    }
}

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
        LabKind::of_service(test.service()).programs().into_iter().map(Part::of).collect()
    }

    /// What the part is.
    pub const fn title(self) -> &'static str {
        Target::Part(self).title()
    }

    fn of(lab: LabKind) -> Part {
        lab.service().map_or(Part::Raft, Part::Service)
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
        test.lab().programs().into_iter().map(Target::of).collect()
    }

    /// What it is.
    pub const fn title(self) -> &'static str {
        self.lab().title()
    }

    /// Returns whether it contains the student's Raft.
    pub const fn has_raft(self) -> bool {
        self.lab().has_raft()
    }

    pub(super) const fn lab(self) -> LabKind {
        match self {
            Target::Part(Part::Raft) => LabKind::Raft,
            Target::Part(Part::Service(service)) => LabKind::of_service(Some(service)),
            Target::Lab(lab) => lab.lab(),
        }
    }

    fn of(lab: LabKind) -> Target {
        GoLab::of(lab).map_or(Target::Part(Part::of(lab)), Target::Lab)
    }
}

impl Solution {
    /// Returns whether the student has started this service, and the one that it needs.
    pub fn has_started(&self, kind: ServiceKind) -> bool {
        self.has(LabKind::of_service(Some(kind)))
    }

    /// Returns whether the student has started a lab that only exists in Go.
    pub fn has_started_lab(&self, lab: GoLab) -> bool {
        self.has(lab.lab())
    }

    /// Returns the parts that the student has started.
    pub fn parts(&self) -> Vec<Part> {
        self.started().into_iter().filter(|lab| !lab.is_go_only()).map(Part::of).collect()
    }

    /// Returns all programs that the student has started, in the order of the labs.
    pub fn targets(&self) -> Vec<Target> {
        self.started().into_iter().map(Target::of).collect()
    }

    /// Returns the folder of the package that this part is about, like [`place`](Solution::place).
    pub fn place_of(&self, part: impl Into<Target>) -> PathBuf {
        match part.into() {
            Target::Part(Part::Service(kind)) if self.service(kind).is_none() => self.place(),
            target => self.folder(target.lab()),
        }
    }
}

impl Test {
    /// Returns the lab that the test needs, if that only exists in Go. [`Test::service`] is then the most similar one.
    pub fn go_lab(&self) -> Option<GoLab> {
        GoLab::of(self.lab())
    }
}

impl Scenario {
    /// Returns the lab that the scenario tests, if that only exists in Go.
    pub fn go_lab(&self) -> Option<GoLab> {
        GoLab::of(self.lab())
    }
}

/// Number of scenarios before those of the labs that only exist in Go.
const FOR_RUST: usize = {
    let mut count = 0;
    while !BUILT_IN[count].0.is_go_only() {
        count += 1;
    }
    count
};

/// All scenarios of the labs that exist in Rust, in the course's order.
pub const SCENARIOS: &[Scenario] = &{
    let mut all = [const { Scenario { ..BUILT_IN[0].1 } }; FOR_RUST];
    let mut place = 0;
    while place < FOR_RUST {
        all[place] = Scenario { ..BUILT_IN[place].1 };
        place += 1;
    }
    all
};
