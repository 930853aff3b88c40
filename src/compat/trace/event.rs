//! The released events.

use std::fmt;
use std::time::Duration;

use crate::base::{
    ClientId, Command, Configuration, ControllerRequest, Gid, Incarnation, Index, Instant, SHARDS, ServerId,
    ShardState, Term,
};
use crate::compat::variants::same_variants;
use crate::compat::view::View as _;
use crate::trace::{
    Act, Answer, Call, ClientCall, ClientMessage, Computed, Description, Inspection, Invocation, LogChange, Loss,
    Operation, Progress, ReplyDescription, SavedState, Subject, Topic, Transfer, Variables, internal as own,
};

/// Something that happened in a run. Payloads are borrowed, so sinks must copy what they keep.
#[derive(Clone, Copy, Debug)]
pub enum Event<'a> {
    /// The cluster is set up with servers `S0` to `servers - 1`. None of them has been started yet.
    Began {
        /// Number of servers in the cluster.
        servers: usize,
    },
    /// The service above Raft is part of the implementation, not of the tester.
    OwnService {
        /// Size of Raft's saved state, in bytes, at which the service creates a snapshot. None if there are no
        /// snapshots.
        max_raft_state: Option<usize>,
    },
    /// All servers have been started and connected. The scenario begins.
    Constructed,
    /// A server started a new life. It is not connected yet.
    Started {
        /// The new life.
        server: Incarnation,
    },
    /// A server crashed.
    Crashed {
        /// The life that ended.
        server: Incarnation,
    },
    /// A server was paused. None of its code runs. Or it is a server in Go that has computed for 50 ms. What it does
    /// takes effect when it has finished.
    Paused {
        /// The current life of the server.
        server: Incarnation,
    },
    /// A paused server resumes. All messages and timers that waited take effect at this instant.
    Resumed {
        /// The current life of the server.
        server: Incarnation,
    },
    /// A server was connected to all other connected servers.
    Connected {
        /// The server.
        server: ServerId,
    },
    /// A server was disconnected from all servers, including itself.
    Disconnected {
        /// The server.
        server: ServerId,
    },
    /// The network's settings changed.
    NetworkChanged {
        /// Whether the network is reliable. If not, it delays and loses messages, or has another fault.
        reliable: bool,
        /// Whether the network delays two thirds of the replies.
        reordering: bool,
    },
    /// The scenario describes its next step.
    Step {
        /// The description.
        text: fmt::Arguments<'a>,
    },
    /// A step of a test that is written as text begins. Not part of the digest.
    StepBegan {
        /// Its line, counted from 1.
        line: usize,
        /// The step.
        text: fmt::Arguments<'a>,
    },
    /// A rule was broken, but the run continues. Not part of the digest, because the digest must not depend on the
    /// rules that watch.
    RuleBroken {
        /// The severity of the rule.
        severity: &'a str,
        /// The explanation.
        text: &'a str,
    },
    /// The run has failed. This is its last event.
    RunFailed {
        /// The explanation. Not part of the digest, so that it can be reworded.
        text: &'a str,
        /// The finding in JSON, without sentences.
        finding: &'a str,
    },
    /// A server's reported state changed, or the server reported its state for the first time.
    StateChanged {
        /// The server.
        server: Incarnation,
        /// The reported term.
        term: Term,
        /// Whether the server reports that it is the leader.
        is_leader: bool,
    },
    /// A server accepted a command as the leader.
    CommandAccepted {
        /// The server.
        server: Incarnation,
        /// The index at which the server expects the command to be committed.
        index: Index,
        /// The reported term.
        term: Term,
        /// The command.
        command: &'a Command,
    },
    /// A server applied a command to its service.
    Applied {
        /// The server.
        server: Incarnation,
        /// The command's index.
        index: Index,
        /// The command.
        command: &'a Command,
    },
    /// The service of a server gave Raft a snapshot that contains all entries up to `index`.
    SnapshotTaken {
        /// The server.
        server: Incarnation,
        /// The index of the last entry that the snapshot contains.
        index: Index,
        /// The snapshot.
        snapshot: &'a [u8],
    },
    /// Raft gave its service a snapshot instead of commands.
    SnapshotApplied {
        /// The server.
        server: Incarnation,
        /// The index of the last entry that the snapshot contains, according to Raft.
        index: Index,
        /// The term of this entry, according to Raft.
        term: Term,
        /// The snapshot.
        snapshot: &'a [u8],
    },
    /// The service of a server was restored from the saved snapshot, before Raft was started.
    SnapshotRestored {
        /// The server.
        server: Incarnation,
        /// The index of the last entry that the snapshot contains.
        index: Index,
        /// The snapshot.
        snapshot: &'a [u8],
    },
    /// A server saved its Raft state.
    Saved {
        /// The server.
        server: Incarnation,
        /// Size of the saved state in bytes.
        state_len: usize,
        /// Size of the snapshot in bytes, if it was saved together with the state.
        snapshot_len: Option<usize>,
    },
    /// A request was handed to the network.
    RequestSent {
        /// The call.
        call: Call,
        /// The time that the caller has computed. Not part of the digest.
        computed: Computed,
        /// The description of the request.
        description: &'a Description,
        /// The arguments.
        args: &'a dyn fmt::Debug,
        /// The encoded arguments.
        bytes: &'a [u8],
    },
    /// A request reached a handler.
    RequestDelivered {
        /// The call.
        call: Call,
        /// The life of the server that handles the request.
        server: Incarnation,
        /// The description of the request.
        description: &'a Description,
    },
    /// A handler returned a reply.
    ReplySent {
        /// The call.
        call: Call,
        /// The life of the server that handled the request.
        server: Incarnation,
        /// The description of the reply.
        description: &'a ReplyDescription,
        /// The reply.
        reply: &'a dyn fmt::Debug,
        /// The encoded reply.
        bytes: &'a [u8],
    },
    /// The network delays a reply.
    ReplyHeld {
        /// The call.
        call: Call,
        /// The instant of delivery.
        until: Instant,
    },
    /// A reply reached its caller.
    ReplyDelivered {
        /// The call.
        call: Call,
        /// The description of the reply.
        description: &'a ReplyDescription,
    },
    /// A message was lost, or the target is unreachable. The call fails now, or later in the case of
    /// [`Loss::Unreachable`].
    Lost {
        /// The call.
        call: Call,
        /// The reason.
        loss: Loss,
    },
    /// A call to an unreachable server failed, at the instant announced by [`Loss::Unreachable`].
    CallFailed {
        /// The call.
        call: Call,
    },
    /// A server's internal state changed, as shown by `api::Inspect`. Not part of the digest, because inspecting a
    /// server must not change the digest.
    Inspected {
        /// The server.
        server: Incarnation,
        /// Its state.
        inspection: &'a Inspection,
        /// The changes of its log.
        log: LogChange<'a>,
        /// The leader's `nextIndex` and `matchIndex` of each server, by server number. The leader's own element has
        /// no meaning. Empty if the server does not lead.
        progress: &'a [Progress],
    },
    /// A server no longer shows its internal state, but did so before. Not part of the digest.
    Obscured {
        /// The server.
        server: Incarnation,
    },
    /// A server's saved state was decoded. Not part of the digest.
    SavedInspected {
        /// The server.
        server: Incarnation,
        /// The saved state, without the log entries.
        saved: &'a SavedState,
        /// The terms of the saved entries, or none if they were not decoded.
        terms: Option<&'a [Term]>,
        /// The saved snapshot.
        snapshot: &'a [u8],
    },
    /// An event in the life of a client's RPC.
    Client {
        /// The RPC.
        call: ClientCall,
        /// The event.
        message: ClientMessage<'a>,
    },
    /// A client began an operation. A client has only one operation at a time.
    OperationBegan {
        /// The client.
        client: ClientId,
        /// The operation.
        operation: Operation<'a>,
    },
    /// A client's operation ended.
    OperationEnded {
        /// The client.
        client: ClientId,
        /// The operation.
        operation: Operation<'a>,
        /// The value that was read, or none for a write.
        value: Option<&'a str>,
    },
    /// A client sent a request to the shard controller. It waits for the result before it sends the next one.
    ControllerCalled {
        /// The client.
        client: ClientId,
        /// The request.
        request: &'a ControllerRequest,
    },
    /// A client's request to the shard controller returned.
    ControllerReturned {
        /// The client.
        client: ClientId,
        /// The request.
        request: &'a ControllerRequest,
        /// The result of a Query. None for other requests.
        configuration: Option<&'a Configuration>,
    },
    /// A server showed what its group does with the shards. Not part of the digest.
    ShardsShown {
        /// The server.
        server: Incarnation,
        /// Its group.
        gid: Gid,
        /// The index through which the server has executed the log. Servers of a group that have executed the log through
        /// the same index show the same.
        index: Index,
        /// The state of each shard.
        shards: &'a [ShardState; SHARDS],
    },
    /// A log line of the implementation. Not part of the digest, because log lines are only created if a sink needs
    /// them.
    Log {
        /// The server that wrote the line, if it is known.
        server: Option<Incarnation>,
        /// The target of the log line.
        target: &'a str,
        /// The level of the log line.
        level: log::Level,
        /// The text of the log line.
        text: fmt::Arguments<'a>,
    },
    /// A goroutine loses the processor.
    Stalled {
        /// Its server.
        server: Incarnation,
        /// For how long.
        time: Duration,
        /// Whether the next message ends the stall earlier.
        awaits_message: bool,
        /// The line at which it has last synchronised, if it has.
        after: Option<&'a str>,
        /// The line at which it stalls.
        place: &'a str,
    },
    /// A goroutine that has stalled goes on.
    StallEnded {
        /// Its server.
        server: Incarnation,
    },
    /// From now on, the inspections of a server do not contain these variables. Not part of the digest.
    Unread {
        /// The server.
        server: Incarnation,
        /// The variables.
        variables: Variables,
    },
    /// A statement of the implementation has had an effect. Only for sinks that [want](super::Sink::wants_acts) this, and not
    /// part of the digest.
    Executed {
        /// Its server.
        server: Incarnation,
        /// The statement, and what it does.
        act: &'a Act,
    },
    /// A client calls a function of a service that only exists in Go, or this call returns.
    Invoked {
        /// The client.
        client: ClientId,
        /// The call.
        invocation: &'a Invocation,
        /// What it returns. None when it begins.
        answer: Option<&'a Answer>,
    },
    /// A controller sends a request to a group, or gets the leader's reply.
    Transferred {
        /// The controller.
        client: ClientId,
        /// The request. None if it is not one of the course's.
        transfer: Option<Transfer>,
        /// Whether this is the reply.
        is_answered: bool,
    },
}

same_variants! {
    Event<'a>:
    Began { servers },
    OwnService { max_raft_state },
    Constructed {},
    Started { server },
    Crashed { server },
    Paused { server },
    Resumed { server },
    Connected { server },
    Disconnected { server },
    Step { text },
    StepBegan { line, text },
    RuleBroken { severity, text },
    RunFailed { text, finding },
    StateChanged { server, term, is_leader },
    CommandAccepted { server, index, term, command },
    Applied { server, index, command },
    SnapshotTaken { server, index, snapshot },
    SnapshotApplied { server, index, term, snapshot },
    SnapshotRestored { server, index, snapshot },
    Saved { server, state_len, snapshot_len },
    RequestSent { call, computed, description, args, bytes },
    RequestDelivered { call, server, description },
    ReplySent { call, server, description, reply, bytes },
    ReplyHeld { call, until },
    ReplyDelivered { call, description },
    Lost { call, loss },
    CallFailed { call },
    Inspected { server, inspection, log, progress },
    Obscured { server },
    SavedInspected { server, saved, terms, snapshot },
    Client { call, message },
    OperationBegan { client, operation },
    OperationEnded { client, operation, value },
    ControllerCalled { client, request },
    ControllerReturned { client, request, configuration },
    ShardsShown { server, gid, index, shards },
    Log { server, target, level, text },
    Stalled { server, time, awaits_message, after, place },
    StallEnded { server },
    Unread { server, variables },
    Invoked { client, invocation, answer },
    Transferred { client, transfer, is_answered },
}

impl<'a> Event<'a> {
    /// Returns whom the event is about. Messages are about the server at whose end something happened.
    pub fn subject(&self) -> Subject {
        self.with_own(|event, _| event.subject())
    }

    /// Returns the number of the RPC that the event is about.
    pub fn call(&self) -> Option<u64> {
        self.with_own(|event, _| event.call())
    }

    /// Calls `receive` with the released form of an event, if it has one.
    pub(super) fn with_view(event: &own::Event<'_>, receive: impl FnOnce(&Event<'_>)) {
        if let Some(event) = Event::of_same(*event) {
            return receive(&event);
        }
        match *event {
            own::Event::CalmChanged { faultless, reordering } => {
                receive(&Event::NetworkChanged { reliable: faultless, reordering });
            }
            own::Event::Executed { server, act } => receive(&Event::Executed { server, act: &Act::of(act) }),
            own::Event::Deployed(group) => receive(&Event::Step { text: format_args!("{group}") }),
            own::Event::RequestSubmitted { server, origin } => {
                let text = format_args!("{origin}");
                receive(&Event::Log {
                    server: Some(server),
                    target: Topic::Clnt.name(),
                    level: log::Level::Info,
                    text,
                });
            }
            // No release has had anything in the place of the other events.
            _ => {}
        }
    }

    /// Calls `receive` with the harness's event, and the annotation that goes with it, if there is one.
    pub(super) fn with_own<R>(self, receive: impl FnOnce(&own::Event<'_>, Option<&own::Event<'_>>) -> R) -> R {
        match self {
            Event::NetworkChanged { reliable, reordering } => {
                let calm = own::Event::CalmChanged { faultless: reliable, reordering };
                receive(&calm, Some(&own::Event::NetworkChanged { reliable, reordering }))
            }
            Event::Executed { server, act } => receive(&own::Event::Executed { server, act: &act.own() }, None),
            _ => receive(&self.own_same().expect("all other variants are listed"), None),
        }
    }
}
