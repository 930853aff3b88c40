//! Records what a scenario does to all groups of a run.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use super::actions::{Action, Actions};
use super::cluster::Cluster;
use crate::base::{ClientId, Gid, Instant, ServerId};
use crate::net::rules;
use crate::trace::Invocation;

/// What is slow.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Slow {
    Saves,
    Service,
    Clock,
}

/// What a scenario does. [`Action`] is public, so it gets no further variants.
#[derive(Clone, Debug)]
pub(crate) enum Activity {
    Action(Action),
    /// Begins a call in a lab that only exists in Go.
    Invoke(ClientId, Invocation),
    /// Lets a client reach no server.
    Isolate(ClientId),
    /// Begins a slowdown as the fault with this number.
    SlowDown(u64, ServerId, Slow, Duration),
    /// Asks a library to transfer the leadership to this server.
    Transfer(ServerId),
}

/// An entry of a recording. Servers have their numbers within the group.
#[derive(Clone, Debug)]
pub(crate) struct Recorded {
    pub(crate) at: Instant,
    pub(crate) gid: Gid,
    pub(crate) activity: Activity,
}

pub(super) type Recording = Rc<RefCell<Vec<Recorded>>>;

impl Recorded {
    pub(crate) fn of(at: Instant, gid: Gid, action: Action) -> Recorded {
        Recorded { at, gid, activity: Activity::Action(action) }
    }

    pub(crate) fn action(&self) -> Option<&Action> {
        if let Activity::Action(action) = &self.activity { Some(action) } else { None }
    }
}

impl Cluster {
    /// Records the scenario's actions and the network's random decisions from now on.
    pub fn record_actions(self: &Rc<Cluster>) {
        self.record_into(Recording::default());
    }

    pub(super) fn record_into(self: &Rc<Cluster>, recording: Recording) {
        self.recording.replace(Some(recording));
        let cluster = Rc::downgrade(self);
        let record = move |fault| {
            if let Some(cluster) = cluster.upgrade() {
                cluster.record(|| Action::Drawn(fault));
            }
        };
        self.recorder.get_or_init(|| self.network.install(rules::MishapRecorder::new(record)));
    }

    /// Returns the recorded actions.
    pub fn recorded_actions(&self) -> Actions {
        let own = self.recorded().into_iter().filter(|entry| entry.gid == self.gid());
        own.filter_map(|entry| Some((entry.at, entry.action()?.clone()))).collect()
    }

    /// Returns the recording of all groups.
    pub(crate) fn recorded(&self) -> Vec<Recorded> {
        self.recording.borrow().as_ref().map(|recording| recording.borrow().clone()).unwrap_or_default()
    }

    /// Adds an action to the recording, if there is one.
    pub(super) fn record(&self, action: impl FnOnce() -> Action) {
        self.record_activity(|| Activity::Action(action()));
    }

    pub(super) fn record_activity(&self, activity: impl FnOnce() -> Activity) {
        if let Some(recording) = &*self.recording.borrow() {
            recording.borrow_mut().push(Recorded { at: self.now(), gid: self.gid(), activity: activity() });
        }
    }
}
