//! What passes between raftlab and an instance: frames to the instance, and its actions.

use bytes::Bytes;

use super::words::WordWriter;
use crate::api::{ApplyMsg, ServerState, Started};
use crate::lang::go::inspect::{InspectedState, LogBase, MessageFacts};
use crate::sim::base::{Command, Index, ServerId, Term};

/// The kind of a frame. The order must be the same as in `guest/raftlab/host`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(u32)]
pub(super) enum FrameKind {
    /// The first frame: the server's number, the size of the cluster, and the saved state.
    Boot,
    /// A request from another server.
    Request,
    /// The outcome of a call.
    Reply,
    /// A command.
    Start,
    /// A question for the server's term and role.
    State,
    /// A snapshot from the service.
    Snapshot,
    /// The service has taken the last applied message.
    Applied,
    /// The server is about to crash.
    Kill,
    /// A question for the stacks of all goroutines, because the server is stuck.
    Stacks,
    /// A new clerk. The guest still knows a kind 9. Removing that would change its instruction counts, and so all runs.
    Clerk = 10,
    /// An operation for a clerk.
    Operate,
    /// A question for the fields of the Raft, in the calibration run.
    List,
}

/// One message from raftlab to the server.
#[derive(Debug)]
pub(in crate::lang::go) struct InputFrame {
    pub(super) kind: FrameKind,
    /// Three numbers, whose meaning depends on the kind.
    pub(super) numbers: [u32; 3],
    /// Two parts, which the server receives as one.
    pub(super) data: [Bytes; 2],
}

impl InputFrame {
    pub(super) fn new(kind: FrameKind) -> InputFrame {
        InputFrame { kind, numbers: [0; 3], data: [Bytes::new(), Bytes::new()] }
    }

    /// Creates the first frame of a server in a cluster of `servers` servers. `limit` is the size that the saved state
    /// may reach before the service takes a snapshot. `outside` describes the servers that a service knows in addition to
    /// its cluster. `saved` contains the saved state and the snapshot.
    pub(in crate::lang::go) fn boot(
        me: ServerId,
        servers: usize,
        limit: Option<usize>,
        outside: &[u8],
        saved: [Bytes; 2],
    ) -> InputFrame {
        let [state, snapshot] = saved;
        let (size, me) = (state.len() as u32, me.number());
        let limit = limit.map_or(-1, |limit| limit as i64);
        let settings = WordWriter::default().number(me as i64).number(servers as i64).number(limit).bytes();
        let numbers = [size, (settings.len() + outside.len()) as u32, 0];
        let state = [&settings, outside, &state].concat().into();
        InputFrame { numbers, data: [state, snapshot], ..InputFrame::new(FrameKind::Boot) }
    }

    /// Adds to a first frame how the tester's apply channel behaves. `guest/raftlab/server/boot.go` reads these bits.
    pub(super) fn with_channel(mut self, listens_first: bool, buffer: u16) -> InputFrame {
        self.numbers[2] |= (u32::from(listens_first) << 1) | (u32::from(buffer) << 2);
        self
    }

    /// Returns the total size of the data.
    pub(super) fn len(&self) -> usize {
        self.data.iter().map(Bytes::len).sum()
    }
}

/// One action of the server.
#[derive(Debug)]
pub(super) enum GuestAction {
    /// It handles requests with this name.
    Handles(String),
    /// It sends a request to another server.
    Called(IncomingCall),
    /// It answers a request.
    Answered { id: u32, reply: Vec<u8>, facts: MessageFacts },
    /// It saves its state. Without a new snapshot, the old one stays. `base` is where its log begins at this moment.
    /// It is none if the server does not show its log yet.
    Saved { state: Vec<u8>, snapshot: Option<Bytes>, base: Option<LogBase> },
    /// It applies a command or a snapshot.
    Applied(ApplyMsg),
    /// It answers a command: with the index and term if it is the leader, or else with none.
    Started { call: u32, answer: Option<Started> },
    /// It reports its term, and whether it is the leader.
    Reported { term: Term, is_leader: bool },
    /// It has processed a snapshot from the service.
    Snapshotted,
    /// The student's service has submitted a command, which the Raft in the same instance has accepted.
    /// `request` is the one whose handler has submitted it.
    Accepted { index: Index, term: Term, command: Command, request: Option<u32> },
    /// The student's service gives a snapshot to the Raft in the same instance, which is still in this state.
    Compacted { index: Index, snapshot: Bytes, state: InspectedState },
    /// Its service has started.
    Ready,
    /// An operation of a clerk has returned.
    Returned { clerk: u32, result: Vec<u8> },
    /// An adapter uses its environment.
    Library { operation: u32, arguments: Vec<u8> },
    /// It has printed a line.
    Printed(String),
    /// A statement has had an effect. Only a run with a journal has these.
    Executed(Box<crate::sim::trace::StatementEffect>),
    /// A goroutine has passed an interface of a service. The same runs have these.
    Crossed(Box<crate::sim::trace::InterfaceEvent>),
}

/// A request to a server.
#[derive(Debug)]
pub(super) struct IncomingCall {
    pub(super) id: u32,
    /// The number of the receiver, as the sender counts its connections.
    pub(super) to: u32,
    pub(super) method: String,
    pub(super) args: Vec<u8>,
    pub(super) facts: MessageFacts,
}

impl GuestAction {
    /// Returns the term that this action shows, and whether only a leader does it.
    pub(super) fn claim(&self) -> Option<ServerState> {
        match self {
            GuestAction::Called(IncomingCall { facts, .. }) | GuestAction::Answered { facts, .. } => {
                Some(ServerState { term: facts.term()?, is_leader: facts.is_of_leader() })
            }
            _ => self.accepts_in().map(|term| ServerState { term, is_leader: true }),
        }
    }

    /// Returns the term in which this action accepts a command, if it does.
    pub(super) fn accepts_in(&self) -> Option<Term> {
        match self {
            GuestAction::Started { answer: Some(Started { term, .. }), .. } | GuestAction::Accepted { term, .. } => {
                Some(*term)
            }
            _ => None,
        }
    }
}
