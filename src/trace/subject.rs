//! Whom an event is about, and which RPC. Explanations select events by this.

use super::{ClientMessage, Event};
use crate::base::ServerId;

/// Whom an event is about. The line of the event in the trace names the same one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Subject {
    /// A server.
    Server(ServerId),
    /// The tester or its clients.
    Tester,
    /// Nobody in particular.
    Unknown,
}

impl Event<'_> {
    /// Returns whom the event is about. Messages are about the server at whose end something happened.
    pub fn subject(&self) -> Subject {
        match *self {
            Event::StateChanged { server, .. }
            | Event::CommandAccepted { server, .. }
            | Event::Applied { server, .. }
            | Event::SnapshotTaken { server, .. }
            | Event::SnapshotApplied { server, .. }
            | Event::SnapshotRestored { server, .. }
            | Event::Saved { server, .. }
            | Event::RequestDelivered { server, .. }
            | Event::ReplySent { server, .. }
            | Event::Inspected { server, .. }
            | Event::Obscured { server }
            | Event::Stalled { server, .. }
            | Event::StallEnded { server }
            | Event::Unread { server, .. }
            | Event::Executed { server, .. }
            | Event::SavedInspected { server, .. }
            | Event::ShardsShown { server, .. }
            | Event::Log { server: Some(server), .. }
            | Event::Client {
                message: ClientMessage::Delivered(server) | ClientMessage::Answered { server, .. },
                ..
            } => Subject::Server(server.server),
            Event::RequestSent { call, .. }
            | Event::ReplyHeld { call, .. }
            | Event::ReplyDelivered { call, .. }
            | Event::Lost { call, .. }
            | Event::CallFailed { call } => Subject::Server(call.from.server),
            Event::Log { server: None, .. } => Subject::Unknown,
            Event::Began { .. }
            | Event::OwnService { .. }
            | Event::Constructed
            | Event::Started { .. }
            | Event::Crashed { .. }
            | Event::Paused { .. }
            | Event::Resumed { .. }
            | Event::Connected { .. }
            | Event::Disconnected { .. }
            | Event::NetworkChanged { .. }
            | Event::Step { .. }
            | Event::StepBegan { .. }
            | Event::RuleBroken { .. }
            | Event::RunFailed { .. }
            | Event::Invoked { .. }
            | Event::Transferred { .. }
            | Event::OperationBegan { .. }
            | Event::OperationEnded { .. }
            | Event::ControllerCalled { .. }
            | Event::ControllerReturned { .. }
            | Event::Client { .. } => Subject::Tester,
        }
    }

    /// Returns the number of the RPC that the event is about.
    pub fn call(&self) -> Option<u64> {
        match *self {
            Event::RequestSent { call, .. }
            | Event::RequestDelivered { call, .. }
            | Event::ReplySent { call, .. }
            | Event::ReplyHeld { call, .. }
            | Event::ReplyDelivered { call, .. }
            | Event::Lost { call, .. }
            | Event::CallFailed { call } => Some(call.number),
            Event::Client { call, .. } => Some(call.number),
            _ => None,
        }
    }
}
