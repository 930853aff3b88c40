//! Explains the failures of services: a call that does not return, and a wrong result.
//!
//! | File | Contents |
//! |---|---|
//! | `operations`, `messages` | Record the requests, entries and replies of each operation |
//! | `paths` | Records the statements that have run for them |
//! | `calls` | Sums up what the clients have tried |
//! | `hang`, `open_call` | Where a call waits, and the first link that it lacks |
//! | `results` | Chooses what explains a wrong result |
//! | `writes`, `write_faults` | The first write that has gone wrong, and its lines |
//! | `reads` | Where a read has lost its value |
//! | `snapshots` | Snapshots that are not taken, not complete, or not restored |

mod calls;
mod hang;
mod messages;
mod open_call;
mod operations;
mod paths;
mod reads;
mod results;
mod snapshots;
#[cfg(test)]
pub(super) mod tests;
mod write_faults;
mod writes;

use std::sync::Arc;

use self::calls::Calls;
use self::operations::Operations;
use self::paths::Paths;
use crate::base::Instant;
use crate::cluster::{Factory, LabKind};
use crate::fact::Terms;
use crate::lab::Test;
use crate::runner::internal::{FinalState, States};
use crate::trace::internal::{Event, Sink};

/// What a replay has shown of a service.
pub(super) struct ServiceRecord {
    lab: LabKind,
    /// Number of servers in a group.
    servers: usize,
    /// Only a service in Go shows which request has become which entry.
    follows_entries: bool,
    calls: Calls,
    operations: Operations,
    paths: Paths,
    states: States,
    pub(super) final_state: FinalState,
}

impl ServiceRecord {
    /// Returns none for a test of Raft alone.
    pub(super) fn of(test: &Test, factory: &Arc<dyn Factory>) -> Option<ServiceRecord> {
        test.service()?;
        Some(ServiceRecord {
            lab: test.lab(),
            servers: test.servers,
            follows_entries: factory.terms() != Terms::Rust,
            calls: Calls::default(),
            operations: Operations::new(test.servers, test.lab().has_groups(), factory.clone()),
            paths: Paths::new(if test.lab().has_groups() { test.servers } else { 0 }),
            states: States::new(test.servers),
            final_state: FinalState::default(),
        })
    }
}

impl Sink for ServiceRecord {
    fn event(&mut self, at: Instant, event: &Event<'_>) {
        self.calls.event(at, event);
        if self.lab.has_raft() {
            self.operations.event(at, event);
        }
        self.paths.event(at, event);
        self.states.event(at, event);
    }
}
