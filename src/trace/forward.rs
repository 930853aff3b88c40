//! Several clusters in one run: the events of each, with other numbers for its servers.
//!
//! Each group of a sharded service is a cluster whose servers are numbered from 0, so that the rules for one cluster
//! apply to each of them. The trace of the run contains the events of all groups. There, each server has its own number.

use std::cell::Cell;
use std::rc::Rc;

use super::{
    Act, Call, ClientCall, ClientMessage, Description, Effect, Event, Inspection, SavedState, Sink, Trace, Variable,
};
use crate::base::{Incarnation, Instant, ServerId};

/// The disturbed networks of all clusters in a run.
#[derive(Default)]
pub struct Disturbed {
    unreliable: Cell<usize>,
    reordering: Cell<usize>,
}

impl Disturbed {
    fn state(&self) -> (bool, bool) {
        (self.unreliable.get() == 0, self.reordering.get() > 0)
    }
}

/// Passes the events of one cluster on to the trace of the run.
pub struct Forward {
    to: Rc<Trace>,
    /// The number of the cluster's first server in the run.
    first: usize,
    /// Whether the cluster's own network is reliable, and whether it reorders messages.
    network: (bool, bool),
    disturbed: Rc<Disturbed>,
}

impl Forward {
    /// Creates a sink for the cluster whose first server has this number in the run. All clusters share `disturbed`.
    pub fn new(to: Rc<Trace>, first: usize, disturbed: Rc<Disturbed>) -> Forward {
        Forward { to, first, network: (true, false), disturbed }
    }

    /// The run's network is only reliable while those of all clusters are.
    fn network_changed(&mut self, reliable: bool, reordering: bool) {
        let change = |count: &Cell<usize>, before: bool, now: bool| {
            count.set(count.get() + usize::from(now) - usize::from(before));
        };
        let before = self.disturbed.state();
        change(&self.disturbed.unreliable, !self.network.0, !reliable);
        change(&self.disturbed.reordering, self.network.1, reordering);
        self.network = (reliable, reordering);
        let (reliable, reordering) = self.disturbed.state();
        if before != (reliable, reordering) {
            self.to.emit(&Event::NetworkChanged { reliable, reordering });
        }
    }
}

impl Sink for Forward {
    fn wants_acts(&self) -> bool {
        self.to.wants_acts()
    }

    fn event(&mut self, _: Instant, event: &Event<'_>) {
        // The run has its own events for these.
        if matches!(event, Event::Began { .. } | Event::Constructed) {
            return;
        }
        if let Event::NetworkChanged { reliable, reordering } = *event {
            return self.network_changed(reliable, reordering);
        }
        event.renumbered(self.first, &mut |event| match event {
            Event::Inspected { .. }
            | Event::Obscured { .. }
            | Event::Stalled { .. }
            | Event::StallEnded { .. }
            | Event::Unread { .. }
            | Event::Executed { .. }
            | Event::SavedInspected { .. }
            | Event::ShardsShown { .. }
            | Event::RuleBroken { .. }
            | Event::Log { .. } => self.to.show(event),
            _ => self.to.emit(event),
        });
    }
}

/// Returns the server with a number that is higher by `first`.
pub fn server_in_run(server: ServerId, first: usize) -> ServerId {
    ServerId::new(server.number() + first)
}

impl Event<'_> {
    /// Calls `tell` with the same event, in which the numbers of all servers are higher by `first`.
    fn renumbered(&self, first: usize, tell: &mut dyn FnMut(&Event<'_>)) {
        let id = |server: ServerId| server_in_run(server, first);
        let life = |server: Incarnation| Incarnation { server: id(server.server), ..server };
        let call = |call: Call| Call { from: life(call.from), to: id(call.to), ..call };
        match *self {
            Event::Started { server } => tell(&Event::Started { server: life(server) }),
            Event::Crashed { server } => tell(&Event::Crashed { server: life(server) }),
            Event::Paused { server } => tell(&Event::Paused { server: life(server) }),
            Event::Resumed { server } => tell(&Event::Resumed { server: life(server) }),
            Event::Connected { server } => tell(&Event::Connected { server: id(server) }),
            Event::Disconnected { server } => tell(&Event::Disconnected { server: id(server) }),
            Event::StateChanged { server, term, is_leader } => {
                tell(&Event::StateChanged { server: life(server), term, is_leader });
            }
            Event::CommandAccepted { server, index, term, command } => {
                tell(&Event::CommandAccepted { server: life(server), index, term, command });
            }
            Event::Applied { server, index, command } => tell(&Event::Applied { server: life(server), index, command }),
            Event::SnapshotTaken { server, index, snapshot } => {
                tell(&Event::SnapshotTaken { server: life(server), index, snapshot });
            }
            Event::SnapshotApplied { server, index, term, snapshot } => {
                tell(&Event::SnapshotApplied { server: life(server), index, term, snapshot });
            }
            Event::SnapshotRestored { server, index, snapshot } => {
                tell(&Event::SnapshotRestored { server: life(server), index, snapshot });
            }
            Event::Saved { server, state_len, snapshot_len } => {
                tell(&Event::Saved { server: life(server), state_len, snapshot_len });
            }
            Event::RequestSent { call: sent, computed, description, args, bytes } => {
                let description = &in_run(description, first);
                tell(&Event::RequestSent { call: call(sent), computed, description, args, bytes });
            }
            Event::RequestDelivered { call: sent, server, description } => {
                let description = &in_run(description, first);
                tell(&Event::RequestDelivered { call: call(sent), server: life(server), description });
            }
            Event::ReplySent { call: sent, server, description, reply, bytes } => {
                tell(&Event::ReplySent { call: call(sent), server: life(server), description, reply, bytes });
            }
            Event::ReplyHeld { call: sent, until } => tell(&Event::ReplyHeld { call: call(sent), until }),
            Event::ReplyDelivered { call: sent, description } => {
                tell(&Event::ReplyDelivered { call: call(sent), description });
            }
            Event::Lost { call: sent, loss } => tell(&Event::Lost { call: call(sent), loss }),
            Event::CallFailed { call: sent } => tell(&Event::CallFailed { call: call(sent) }),
            Event::Inspected { server, inspection, log, progress } => {
                let inspection = &Inspection { voted_for: inspection.voted_for.map(id), ..*inspection };
                tell(&Event::Inspected { server: life(server), inspection, log, progress });
            }
            Event::Stalled { server, time, awaits_message, after, place } => {
                tell(&Event::Stalled { server: life(server), time, awaits_message, after, place })
            }
            Event::StallEnded { server } => tell(&Event::StallEnded { server: life(server) }),
            Event::Unread { server, variables } => tell(&Event::Unread { server: life(server), variables }),
            Event::Executed { server, act } => {
                let act = &Act { effect: effect_in_run(&act.effect, first), ..act.clone() };
                tell(&Event::Executed { server: life(server), act });
            }
            Event::Obscured { server } => tell(&Event::Obscured { server: life(server) }),
            Event::SavedInspected { server, saved, terms, snapshot } => {
                let saved = &SavedState { voted_for: saved.voted_for.map(id), ..*saved };
                tell(&Event::SavedInspected { server: life(server), saved, terms, snapshot });
            }
            Event::ShardsShown { server, gid, index, shards } => {
                tell(&Event::ShardsShown { server: life(server), gid, index, shards });
            }
            Event::Log { server, target, level, text } => {
                tell(&Event::Log { server: server.map(life), target, level, text });
            }
            Event::Client { call, message } => {
                let call = ClientCall { to: id(call.to), ..call };
                let message = match message {
                    ClientMessage::Delivered(server) => ClientMessage::Delivered(life(server)),
                    ClientMessage::Answered { server, reply, bytes } => {
                        ClientMessage::Answered { server: life(server), reply, bytes }
                    }
                    message => message,
                };
                tell(&Event::Client { call, message });
            }
            event => tell(&event),
        }
    }
}

fn in_run(description: &Description, first: usize) -> Description {
    match *description {
        Description::RequestVote { term, candidate, last_log_index, last_log_term } => {
            let candidate = server_in_run(candidate, first);
            Description::RequestVote { term, candidate, last_log_index, last_log_term }
        }
        description => description,
    }
}

fn effect_in_run(effect: &Effect, first: usize) -> Effect {
    let Effect::Writes { variable, values } = *effect else { return effect.clone() };
    let (variable, values) = match variable {
        Variable::Vote => (variable, values.map(|vote| vote.map(|server| server + first as u64))),
        Variable::Next(follower) => (Variable::Next(server_in_run(follower, first)), values),
        Variable::Match(follower) => (Variable::Match(server_in_run(follower, first)), values),
        _ => (variable, values),
    };
    Effect::Writes { variable, values }
}
