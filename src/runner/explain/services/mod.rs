//! Explains the failures of services: a call that does not return, and a wrong result.
//!
//! | File | Contents |
//! |---|---|
//! | `calls` | Records what the clients have tried |
//! | `hang` | Why a call does not return |
//! | `refusals` | A write that has returned after a refusal |
//! | `results` | The lines behind a wrong result |

mod calls;
mod hang;
mod refusals;
mod results;

use self::calls::Calls;
use self::refusals::Refusals;
use crate::base::Instant;
use crate::cluster::LabKind;
use crate::lab::Test;
use crate::runner::replicas::state::States;
use crate::runner::run::play::FinalState;
use crate::trace::internal::{Event, Sink};

/// What a replay has shown of a service.
pub(super) struct ServiceRecord {
    lab: LabKind,
    /// Number of servers in a group.
    servers: usize,
    calls: Calls,
    refusals: Refusals,
    states: States,
    pub(super) final_state: FinalState,
}

impl ServiceRecord {
    /// Returns none for a test of Raft alone.
    pub(super) fn of(test: &Test) -> Option<ServiceRecord> {
        test.service()?;
        Some(ServiceRecord {
            lab: test.lab(),
            servers: test.servers,
            calls: Calls::default(),
            refusals: Refusals::default(),
            states: States::new(test.servers),
            final_state: FinalState::default(),
        })
    }
}

impl Sink for ServiceRecord {
    fn event(&mut self, at: Instant, event: &Event<'_>) {
        self.calls.event(at, event);
        self.refusals.event(at, event);
        self.states.event(at, event);
    }
}
