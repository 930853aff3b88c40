//! Hand-written histories for the tests of the checkers.
//!
//! Each method passes its events to the checker at once. The first violation ends the history: the checker receives no
//! later events.

mod look;

pub(super) use look::{InspectedValues, candidate, follower, leader};

use std::time::Duration;

use super::{Checker, ObservedState, Rule, Violation};
use crate::sim::base::{
    ClientId, Command, Configuration, ControllerRequest, Gid, Incarnation, Index, Instant, SHARDS, ServerId,
    ShardState, Term,
};
use crate::sim::trace::{
    ClientCall, ClientMessage, ComputeTime, Description, Invocation, InvocationResult, KvOp, LossReason,
    ReplyDescription, RpcCall, TraceEvent,
};

/// The key that all clients use.
const KEY: &str = "k";

/// A history for one checker.
pub(super) struct TestHistoryBuilder<O> {
    world: ObservedState,
    pub(super) checker: O,
    now: Instant,
    lives: Vec<u32>,
    /// What the current life of each server has last shown of its state.
    shown: Vec<Option<InspectedValues>>,
    /// All calls so far, with their descriptions.
    calls: Vec<(RpcCall, Description)>,
    /// Position of the *current call* in `calls`. Several methods refer to this call.
    call: usize,
    violation: Option<Violation>,
}

/// Shorthand for the server with this number.
pub(super) fn server(number: usize) -> ServerId {
    ServerId::new(number)
}

/// Creates a configuration from one digit per shard.
pub(super) fn configuration(number: u64, shards: &str, groups: &[Gid]) -> Configuration {
    let mut at = shards.bytes().map(|digit| Gid::from(digit - b'0'));
    let shards = std::array::from_fn(|_| at.next().expect("there is a digit for each shard"));
    let groups = groups.iter().map(|gid| (*gid, vec![format!("server of {gid}")])).collect();
    Configuration { number, shards, groups }
}

impl<O: Checker> TestHistoryBuilder<O> {
    /// Creates the history of a reliable cluster that is complete at the start of the run. All servers are in term 0.
    pub(super) fn new(checker: O, servers: usize) -> TestHistoryBuilder<O> {
        let mut history = TestHistoryBuilder::unborn(checker, servers);
        for number in 0..servers {
            history.start(number).state(number, 0, false);
        }
        for number in 0..servers {
            history.connect(number);
        }
        history.event(&TraceEvent::Constructed);
        history
    }

    /// Creates a history in which no server has been started yet.
    pub(super) fn unborn(checker: O, servers: usize) -> TestHistoryBuilder<O> {
        let (lives, shown) = (vec![0; servers], vec![None; servers]);
        let mut history = TestHistoryBuilder {
            world: ObservedState::default(),
            checker,
            now: Instant::START,
            lives,
            shown,
            calls: Vec::new(),
            call: 0,
            violation: None,
        };
        history.event(&TraceEvent::Began { servers });
        history.network(true, false);
        history
    }

    pub(super) fn event(&mut self, event: &TraceEvent<'_>) -> &mut Self {
        if self.violation.is_none() {
            self.violation = self.tell(event).err();
        }
        self
    }

    fn tell(&mut self, event: &TraceEvent<'_>) -> Result<(), Violation> {
        self.checker.check_clock(&self.world, self.now)?;
        self.world.observe(self.now, event);
        self.checker.observe(&self.world, self.now, event)?;
        self.world.settle(self.now, event);
        Ok(())
    }

    pub(super) fn checker(&self) -> &O {
        &self.checker
    }

    /// Returns what rules know of the history.
    pub(super) fn world(&self) -> &ObservedState {
        &self.world
    }

    /// The following events happen `millis` ms after the start of the run.
    pub(super) fn at(&mut self, millis: u64) -> &mut Self {
        self.at_micros(millis * 1_000)
    }

    pub(super) fn at_micros(&mut self, micros: u64) -> &mut Self {
        self.now = Instant::from_micros(micros);
        self
    }

    /// Returns the current life of a server.
    fn life(&self, number: usize) -> Incarnation {
        Incarnation { server: server(number), life: self.lives[number] }
    }

    pub(super) fn start(&mut self, number: usize) -> &mut Self {
        self.lives[number] += 1;
        self.shown[number] = None;
        self.event(&TraceEvent::Started { server: self.life(number) })
    }

    pub(super) fn crash(&mut self, number: usize) -> &mut Self {
        self.disconnect(number);
        self.event(&TraceEvent::Crashed { server: self.life(number) })
    }

    pub(super) fn connect(&mut self, number: usize) -> &mut Self {
        self.event(&TraceEvent::Connected { server: server(number) })
    }

    pub(super) fn disconnect(&mut self, number: usize) -> &mut Self {
        self.event(&TraceEvent::Disconnected { server: server(number) })
    }

    pub(super) fn network(&mut self, reliable: bool, reordering: bool) -> &mut Self {
        self.event(&TraceEvent::CalmChanged { faultless: reliable, reordering })
    }

    pub(super) fn state(&mut self, number: usize, term: Term, is_leader: bool) -> &mut Self {
        self.event(&TraceEvent::StateChanged { server: self.life(number), term, is_leader })
    }

    /// A goroutine begins a stall of at most 10 ms.
    pub(super) fn stall(&mut self, number: usize) -> &mut Self {
        let (server, time) = (self.life(number), std::time::Duration::from_millis(10));
        self.event(&TraceEvent::Stalled { server, time, awaits_message: true, after: None, place: "raft.go:1" })
    }

    pub(super) fn end_stall(&mut self, number: usize) -> &mut Self {
        self.event(&TraceEvent::StallEnded { server: self.life(number) })
    }

    pub(super) fn save(&mut self, number: usize) -> &mut Self {
        self.save_bytes(number, 0)
    }

    pub(super) fn save_bytes(&mut self, number: usize, state_len: usize) -> &mut Self {
        let server = self.life(number);
        self.event(&TraceEvent::Saved { server, state_len, snapshot_len: None })
    }

    /// All servers report `term`, in which `leader` leads and the others follow.
    pub(super) fn elected(&mut self, leader: usize, term: Term) -> &mut Self {
        for number in (0..self.lives.len()).filter(|number| *number != leader) {
            self.state(number, term, false);
        }
        self.state(leader, term, true)
    }

    pub(super) fn accept(&mut self, number: usize, index: Index, term: Term, command: u64) -> &mut Self {
        let command = Command::integer(command);
        self.event(&TraceEvent::CommandAccepted { server: self.life(number), index, term, command: &command })
    }

    pub(super) fn apply(&mut self, number: usize, index: Index, command: u64) -> &mut Self {
        let command = Command::integer(command);
        self.event(&TraceEvent::Applied { server: self.life(number), index, command: &command })
    }

    pub(super) fn take_snapshot(&mut self, number: usize, index: Index, snapshot: &[u8]) -> &mut Self {
        self.event(&TraceEvent::SnapshotTaken { server: self.life(number), index, snapshot })
    }

    pub(super) fn apply_snapshot(&mut self, number: usize, index: Index, snapshot: &[u8]) -> &mut Self {
        self.event(&TraceEvent::SnapshotApplied { server: self.life(number), index, term: 1, snapshot })
    }

    pub(super) fn restore_snapshot(&mut self, number: usize, index: Index, snapshot: &[u8]) -> &mut Self {
        self.event(&TraceEvent::SnapshotRestored { server: self.life(number), index, snapshot })
    }

    /// A client appends `value` to the only key.
    pub(super) fn client_appends(&mut self, value: &str) -> &mut Self {
        self.operation(KvOp::Append { key: KEY, value }, None)
    }

    /// A client replaces the value of the only key.
    pub(super) fn client_puts(&mut self, value: &str) -> &mut Self {
        self.operation(KvOp::Put { key: KEY, value }, None)
    }

    /// A client reads `value` from the only key.
    pub(super) fn client_reads(&mut self, value: &str) -> &mut Self {
        self.operation(KvOp::Get { key: KEY }, Some(value))
    }

    /// A server of a group shows its shards: `A` for absent, `S` for served, `W` for awaited, and `K` for kept. Missing
    /// ones are absent.
    pub(super) fn shards(&mut self, number: usize, gid: Gid, index: Index, states: &str) -> &mut Self {
        let mut shards = [ShardState::Absent; SHARDS];
        for (shard, state) in shards.iter_mut().zip(states.bytes()) {
            *shard = match state {
                b'S' => ShardState::Served,
                b'W' => ShardState::Awaited,
                b'K' => ShardState::Kept,
                _ => ShardState::Absent,
            };
        }
        self.event(&TraceEvent::ShardsShown { server: self.life(number), gid, index, shards: &shards })
    }

    /// A client asks the shard controller for its newest configuration, and gets this one at once.
    pub(super) fn client_queries(&mut self, configuration: &Configuration) -> &mut Self {
        self.client_asks(&ControllerRequest::Query(None), Some(configuration))
    }

    /// A client gets these configurations, one after the other.
    pub(super) fn client_sees(&mut self, configurations: &[(u64, &str, &[Gid])]) -> &mut Self {
        for (number, shards, groups) in configurations {
            self.client_queries(&configuration(*number, shards, groups));
        }
        self
    }

    /// A client sends a request to the shard controller, which returns at once.
    pub(super) fn client_asks(
        &mut self,
        request: &ControllerRequest,
        configuration: Option<&Configuration>,
    ) -> &mut Self {
        let client = ClientId::new(0);
        self.event(&TraceEvent::ControllerCalled { client, request });
        self.client_gets_reply();
        self.event(&TraceEvent::ControllerReturned { client, request, configuration })
    }

    /// A read of the only key returns, although the client has not got any reply.
    pub(super) fn client_reads_nothing(&mut self) -> &mut Self {
        let (client, operation) = (ClientId::new(0), KvOp::Get { key: KEY });
        self.event(&TraceEvent::OperationBegan { client, operation });
        self.event(&TraceEvent::OperationEnded { client, operation, value: Some("") })
    }

    /// A request of the client reaches a server.
    pub(super) fn client_reaches(&mut self, number: usize) -> &mut Self {
        let call = ClientCall { number: 1, name: "Request", from: ClientId::new(0), to: server(number) };
        self.event(&TraceEvent::Client { call, message: ClientMessage::Sent { args: &(), bytes: &[] } });
        self.event(&TraceEvent::Client { call, message: ClientMessage::Delivered(self.life(number)) })
    }

    /// A server replies to the client.
    pub(super) fn client_gets_reply(&mut self) -> &mut Self {
        let call = ClientCall { number: 1, name: "Request", from: ClientId::new(0), to: server(0) };
        self.event(&TraceEvent::Client { call, message: ClientMessage::ReplyDelivered })
    }

    /// A call of the labs that only exist in Go, which takes a microsecond and returns `OK` without other results.
    pub(super) fn client_invokes(&mut self, client: u32, invocation: &Invocation) -> &mut Self {
        let (client, answer) = (
            ClientId::new(client),
            InvocationResult { error: InvocationResult::OK.into(), ..InvocationResult::default() },
        );
        self.event(&TraceEvent::Invoked { client, invocation, answer: None });
        self.now += Duration::from_micros(1);
        self.event(&TraceEvent::Invoked { client, invocation, answer: Some(&answer) })
    }

    /// Operations happen one after the other. Each takes a microsecond.
    fn operation(&mut self, operation: KvOp<'_>, value: Option<&str>) -> &mut Self {
        let client = ClientId::new(0);
        self.event(&TraceEvent::OperationBegan { client, operation });
        self.now += Duration::from_micros(1);
        self.client_gets_reply();
        self.event(&TraceEvent::OperationEnded { client, operation, value });
        self.now += Duration::from_micros(1);
        self
    }

    /// An AppendEntries without entries.
    pub(super) fn heartbeat(&mut self, from: usize, to: usize, term: Term) -> &mut Self {
        self.append(from, to, term, 0, 0, 0)
    }

    pub(super) fn append(
        &mut self,
        from: usize,
        to: usize,
        term: Term,
        prev_log_index: Index,
        entries: usize,
        leader_commit: Index,
    ) -> &mut Self {
        self.append_after((from, to), term, (prev_log_index, 0), entries, leader_commit)
    }

    pub(super) fn request(&mut self, from: usize, to: usize, description: &Description) -> &mut Self {
        let call = self.next_call(from, to, description);
        self.event(&TraceEvent::RequestSent {
            call,
            computed: ComputeTime::default(),
            description,
            args: &(),
            bytes: &[],
        })
    }

    /// `candidate` sends `voter` a RequestVote.
    pub(super) fn ask(&mut self, candidate: usize, voter: usize, term: Term) -> &mut Self {
        self.ask_with(candidate, voter, term, (0, 0))
    }

    /// Makes the call with this number the current one.
    pub(super) fn again(&mut self, number: usize) -> &mut Self {
        self.call = number - 1;
        self
    }

    /// The request of the current call reaches its handler.
    pub(super) fn delivered(&mut self) -> &mut Self {
        let (call, description) = self.calls[self.call];
        let server = self.life(call.to.number());
        self.event(&TraceEvent::RequestDelivered { call, server, description: &description })
    }

    /// The handler of the current call returns.
    pub(super) fn answered(&mut self, description: &ReplyDescription) -> &mut Self {
        let (call, _) = self.calls[self.call];
        let server = self.life(call.to.number());
        self.event(&TraceEvent::ReplySent { call, server, description, reply: &(), bytes: &[] })
    }

    /// The handler of the current call grants or refuses a vote.
    pub(super) fn vote(&mut self, term: Term, vote_granted: bool) -> &mut Self {
        self.answered(&ReplyDescription::RequestVote { term, vote_granted })
    }

    /// The reply with the vote reaches the candidate.
    pub(super) fn hear_vote(&mut self, term: Term, vote_granted: bool) -> &mut Self {
        self.heard(&ReplyDescription::RequestVote { term, vote_granted })
    }

    /// The reply of the current call reaches the caller. It has no description.
    pub(super) fn replied(&mut self) -> &mut Self {
        self.heard(&ReplyDescription::Other)
    }

    /// The reply of the current call reaches the caller.
    pub(super) fn heard(&mut self, description: &ReplyDescription) -> &mut Self {
        let (call, _) = self.calls[self.call];
        self.event(&TraceEvent::ReplyDelivered { call, description })
    }

    /// The current call fails, because the receiver was unreachable.
    pub(super) fn failed(&mut self) -> &mut Self {
        let (call, _) = self.calls[self.call];
        self.event(&TraceEvent::CallFailed { call })
    }

    /// The network loses the request or the reply of the current call.
    pub(super) fn lost(&mut self, loss: LossReason) -> &mut Self {
        let (call, _) = self.calls[self.call];
        self.event(&TraceEvent::Lost { call, loss })
    }

    /// Returns the number of the current call.
    pub(super) fn call(&self) -> usize {
        self.call + 1
    }

    /// The leader sends heartbeats to all others every `period` ms, from `from` ms to `until` ms, both included. Each
    /// of them arrives and is answered at once.
    pub(super) fn heartbeats(&mut self, leader: usize, term: Term, from: u64, until: u64, period: u64) -> &mut Self {
        for millis in (from..=until).step_by(period as usize) {
            self.at(millis);
            for peer in (0..self.lives.len()).filter(|peer| *peer != leader) {
                self.heartbeat(leader, peer, term).hear(leader, peer);
            }
        }
        self
    }

    /// A request reaches its handler.
    pub(super) fn deliver(&mut self, from: usize, to: usize) -> &mut Self {
        let call = self.next_call(from, to, &Description::Other);
        let (server, description) = (self.life(to), &Description::Other);
        self.event(&TraceEvent::RequestDelivered { call, server, description })
    }

    /// A request reaches its handler, which answers it at once.
    pub(super) fn hear(&mut self, from: usize, to: usize) -> &mut Self {
        self.deliver(from, to).answered(&ReplyDescription::Other)
    }

    /// `from` receives a reply from `to`.
    pub(super) fn reply(&mut self, from: usize, to: usize) -> &mut Self {
        let call = self.next_call(from, to, &Description::Other);
        self.event(&TraceEvent::ReplyDelivered { call, description: &ReplyDescription::Other })
    }

    /// The network delays the reply to a call of `from` until `until` ms.
    pub(super) fn hold_reply(&mut self, from: usize, to: usize, until: u64) -> &mut Self {
        let call = self.next_call(from, to, &Description::Other);
        self.event(&TraceEvent::ReplyHeld { call, until: Instant::from_millis(until) })
    }

    /// A call of `from` to `to`, made while `to` was unreachable, fails.
    pub(super) fn fail(&mut self, from: usize, to: usize) -> &mut Self {
        let call = self.next_call(from, to, &Description::Other);
        self.event(&TraceEvent::CallFailed { call })
    }

    fn next_call(&mut self, from: usize, to: usize, description: &Description) -> RpcCall {
        let number = self.calls.len() as u64 + 1;
        let call = RpcCall { number, name: "Rpc", kind: description.kind(), from: self.life(from), to: server(to) };
        self.call = self.calls.len();
        self.calls.push((call, *description));
        call
    }

    /// Ends the history now, asserts that it was legal, and returns the checker.
    pub(super) fn legal(&mut self) -> &O {
        self.finish();
        assert_eq!(self.violation, None);
        &self.checker
    }

    /// Ends the history now, asserts that it broke the checker's rule, and returns the violation.
    #[cold]
    pub(super) fn violation(&mut self) -> Violation {
        self.finish();
        let violation = self.violation.clone().expect("the history is illegal");
        let is_known = |rule: &Rule| rule.name == violation.rule;
        assert!(O::RULES.is_empty() || O::RULES.iter().any(is_known), "{violation:?}");
        assert!(!violation.evidence.is_empty());
        violation
    }

    /// Like [`violation`](Self::violation), but also asserts the time and the servers.
    #[cold]
    pub(super) fn illegal(&mut self, millis: u64, servers: &[usize]) -> Violation {
        let violation = self.violation();
        let expected: Vec<ServerId> = servers.iter().copied().map(server).collect();
        assert_eq!((violation.at, &violation.servers), (Instant::from_millis(millis), &expected), "{violation:?}");
        violation
    }

    fn finish(&mut self) {
        if self.violation.is_none() {
            self.violation = self.checker.finish(&self.world, self.now).err();
        }
    }
}

/// Asserts that one sentence of the evidence contains `text`.
#[track_caller]
pub(super) fn assert_says(violation: &Violation, text: &str) {
    let sentences = crate::sim::evidence::sentences(&violation.evidence);
    assert!(sentences.iter().any(|sentence| sentence.contains(text)), "{}", format_args!("{sentences:#?}"));
}
