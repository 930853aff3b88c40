//! The released actions of a scenario.

use std::rc::Rc;
use std::time::Duration;

use super::net::Fault;
use super::variants::same_variants;
use crate::base::{ClientId, Command, ControllerRequest, Instant, ServerId};
use crate::cluster::{Cluster, Retry, Stall, Stalling, internal as own};
use crate::disk::Moment;
use crate::net::Messages;

/// An action of a scenario.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Action {
    /// Starts a server, and crashes it first if it is up. It is disconnected afterwards.
    Start(ServerId),
    /// Crashes and disconnects a server.
    Crash(ServerId),
    /// Connects a server.
    Connect(ServerId),
    /// Disconnects a server.
    Disconnect(ServerId),
    /// Pauses a server.
    Pause(ServerId),
    /// Lets a paused server continue.
    Resume(ServerId),
    /// Lets a server crash before or after one of its next saves.
    CrashAtSave(ServerId, Moment, u64),
    /// Lets a server crash after it has sent as many of these messages, unless the fault with this number ends before.
    CrashAfterSend(u64, ServerId, Messages, u64),
    /// Cancels the crash of a server at a save.
    Spare(ServerId),
    /// A server has crashed at a save or after a message. This is a consequence, not an action.
    Died(ServerId),
    /// Changes the kind of network.
    Network {
        /// Whether it loses and delays no messages.
        reliable: bool,
        /// Whether it delays most replies.
        reordering: bool,
    },
    /// Begins a fault with this number.
    Begin(u64, Fault),
    /// The network has drawn a mishap. This fault causes it again if it begins together with the recording.
    Drawn(Fault),
    /// Releases the n-th oldest message that a fault keeps, counted from 1. If there is no number, releases all.
    Release(u64, Option<u64>),
    /// Lets the fault with this number keep no further messages.
    Close(u64),
    /// Lets services take up to this time for each message.
    SlowServices(Duration),
    /// Lets the service of a server take no more snapshots.
    StopSnapshots(ServerId),
    /// Ends the fault with this number.
    End(u64),
    /// Submits a command to a server that accepts it.
    Submit(ServerId, Command),
    /// Begins to submit a command until as many servers have applied it. [`Action::Submit`] reports each attempt.
    Agree(Command, usize, Retry),
    /// Begins to wait for a leader.
    FindLeader,
    /// Lets a client reach these servers, too.
    Reach(ClientId, Vec<ServerId>),
    /// Lets a client begin to read a key.
    Get(ClientId, String),
    /// Lets a client begin to replace the value of a key.
    Put(ClientId, String, String),
    /// Lets a client begin to append to the value of a key.
    Append(ClientId, String, String),
    /// Lets a client begin a request to the shard controller.
    Configure(ClientId, ControllerRequest),
    /// Sets how goroutines stall at random.
    Stalling(Stalling),
    /// Lets a goroutine stall.
    Stall(Stall),
    /// A goroutine has stalled at random. This causes it again if it begins together with the recording.
    DrawnStall(Stall),
}

/// Actions, and when they were performed.
pub type Actions = Vec<(Instant, Action)>;

same_variants! {
    Action:
    Start(a),
    Crash(a),
    Connect(a),
    Disconnect(a),
    Pause(a),
    Resume(a),
    CrashAtSave(a, b, c),
    CrashAfterSend(a, b, c, d),
    Spare(a),
    Died(a),
    Network { reliable, reordering },
    Release(a, b),
    Close(a),
    SlowServices(a),
    StopSnapshots(a),
    End(a),
    Submit(a, b),
    Agree(a, b, c),
    FindLeader {},
    Reach(a, b),
    Get(a, b),
    Put(a, b, c),
    Append(a, b, c),
    Configure(a, b),
    Stalling(a),
    Stall(a),
    DrawnStall(a),
}

impl Action {
    /// Returns none for an action that no release has had.
    fn of(own: own::Action) -> Option<Action> {
        match own {
            own::Action::Begin(number, fault) => Some(Action::Begin(number, Fault::of(fault)?)),
            own::Action::Drawn(fault) => Some(Action::Drawn(Fault::of(fault)?)),
            other => Action::of_same(other),
        }
    }

    pub(super) fn own(self) -> own::Action {
        match self {
            Action::Begin(number, fault) => own::Action::Begin(number, fault.own()),
            Action::Drawn(fault) => own::Action::Drawn(fault.own()),
            other => other.own_same().expect("all other variants are listed"),
        }
    }
}

impl Cluster {
    /// Records the scenario's actions and the network's random decisions from now on.
    pub fn record_actions(self: &Rc<Cluster>) {
        self.record_into(Rc::default());
    }

    /// Returns the recorded actions.
    pub fn recorded_actions(&self) -> Actions {
        let own = self.recorded().into_iter().filter(|entry| entry.gid == self.gid());
        own.filter_map(|entry| Some((entry.at, Action::of(entry.action)?))).collect()
    }
}
