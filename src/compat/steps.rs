//! Recordings with one group of servers.

use super::view::owned;
use crate::base::{Index, Instant};
use crate::cluster::{Action, LabKind, Recorded};
use crate::fact::Fact;
use crate::scenario::{Ending, Steps};

/// A check of a scenario that a step can repeat.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Check {
    /// Servers apply a command in time.
    Agreement,
    /// They apply it at this index.
    Index(Index),
    /// There is a leader.
    Leader,
    /// Operations of clients return before the time limit.
    Completion,
}

impl Check {
    /// Returns the check that failed with this name and evidence. Returns none if no step does the same.
    pub fn of(name: &str, evidence: &[Fact]) -> Option<Check> {
        match Ending::of(name, &owned(evidence))? {
            Ending::Agreement => Some(Check::Agreement),
            Ending::Index(index) => Some(Check::Index(index)),
            Ending::Leader => Some(Check::Leader),
            Ending::TimeLimit => Some(Check::Completion),
            _ => None,
        }
    }
}

fn recording(actions: &[(Instant, Action)]) -> Vec<Recorded> {
    actions.iter().map(|(at, action)| Recorded { at: *at, gid: 0, action: action.clone().own() }).collect()
}

impl Steps {
    /// Creates steps from the recorded actions of a run with this many servers. The run ended at `end`. If a check of
    /// the scenario failed, the last step repeats it.
    pub fn recorded(actions: &[(Instant, Action)], end: Instant, check: Option<Check>, servers: usize) -> Steps {
        let ending = check.map(|check| match check {
            Check::Agreement => Ending::Agreement,
            Check::Index(index) => Ending::Index(index),
            Check::Leader => Ending::Leader,
            Check::Completion => Ending::TimeLimit,
        });
        Steps::repeating(&recording(actions), end, ending, LabKind::Raft, servers)
    }

    /// Returns these steps with a step for each mishap that the network has drawn, or none if there was no such mishap.
    pub fn with_explicit_mishaps(&self, actions: &[(Instant, Action)]) -> Option<Steps> {
        self.with_mishaps_of(&recording(actions))
    }

    /// Returns the first step that a correct implementation may fail in a cluster of this size.
    pub fn unfair_step(&self, servers: usize, is_unreliable: bool) -> Option<String> {
        self.first_unfair(LabKind::of_service(self.service()), servers, is_unreliable)
    }
}
