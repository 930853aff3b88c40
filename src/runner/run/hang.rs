//! Notices that the calls of a service's clients will not return. Playing such a run to its time limit can take minutes.
//!
//! A correct solution can wait for a long timeout, and raftlab cannot see that. So the less a run shows that nobody waits
//! for anything, the longer nothing must be new. After that, the run still gets an [`OvertimeDetector`].

use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher as _;
use std::time::Duration;

use rustc_hash::{FxBuildHasher, FxHashSet};

use super::overtime::OvertimeDetector;
use crate::sim::base::{ClientId, Instant, ServerId};
use crate::sim::evidence::Fact;
use crate::sim::trace::{ClientCall, ClientMessage, DeployedServers, LossReason, Sink, TraceEvent};
use crate::tester::lab::Test;
use crate::tester::scenario::TestVariant;

/// How long nothing must be new if leaders execute and refuse the requests of all clients. Since 2025, a server does nothing
/// by itself that could change its answer.
const REFUSED: Duration = Duration::from_secs(5);

/// The same if all clients get answers, and if some get none. These grow with a time limit above the course's.
const ANSWERED: Duration = Duration::from_secs(30);
const SILENT: Duration = Duration::from_secs(60);
const USUAL_LIMIT: Duration = Duration::from_secs(120);

/// The same in an optional test. Most solutions skip its challenge and hang, and the required tests need the time.
const OPTIONAL: Duration = Duration::from_secs(10);

/// A client that has had no answer for so long may wait for a timeout. The same goes for a call that takes so long to fail.
const PAUSE: Duration = Duration::from_millis(500);

/// Most hangs are real, and a check should name them soon. For a clerk that pauses, this is about ten more seconds.
const OVERTIME: OvertimeDetector = OvertimeDetector::new(3_000);

/// Number of applied entries which show that requests are executed.
const EXECUTED: u64 = 30;

/// Maximum number of different answers that are remembered.
const ANSWERS: usize = 1_000;

/// What the hang detector needs from its run.
pub(super) trait RunAccess {
    /// Returns whether a timer will wake the tester. It may then end a fault, or give its own verdict.
    fn tester_sleeps(&self) -> bool;
    /// Ends the run, if hangs do that. Returns whether it has.
    fn end_run(&self) -> bool;
}

/// When any server has last answered a client, and when a server with a Raft has.
#[derive(Clone, Copy)]
struct LastReplies {
    of_any: Instant,
    of_group: Instant,
}

pub(super) struct HangDetector {
    surroundings: Box<dyn RunAccess>,
    has_passive_servers: bool,
    is_optional: bool,
    group_size: usize,
    time_limit: Duration,
    /// Whether S0 works without Raft.
    has_single_server: bool,
    /// For each server with a Raft, whether it leads.
    leads: BTreeMap<ServerId, bool>,
    /// The clients with an open call.
    open: BTreeMap<ClientId, LastReplies>,
    /// When something was last new.
    since: Instant,
    /// The hashes of the answers since a call has last begun or returned, and the groups that have given them.
    answers: FxHashSet<u64>,
    answering_groups: BTreeSet<usize>,
    applied: u64,
    next_look: Instant,
    /// None unless the run hangs now.
    pub(super) found: Option<Fact>,
    overtime: OvertimeDetector,
    pub(super) has_ended_run: bool,
}

impl HangDetector {
    pub(super) fn new(test: &Test, surroundings: Box<dyn RunAccess>) -> HangDetector {
        HangDetector {
            surroundings,
            has_passive_servers: test.lab().has_contracts(),
            is_optional: test.has(TestVariant::Optional),
            group_size: test.servers.max(1),
            time_limit: test.time_limit,
            has_single_server: false,
            leads: BTreeMap::new(),
            open: BTreeMap::new(),
            since: Instant::START,
            answers: FxHashSet::default(),
            answering_groups: BTreeSet::new(),
            applied: 0,
            next_look: Instant::START,
            found: None,
            overtime: OVERTIME,
            has_ended_run: false,
        }
    }

    fn is_new(&mut self, at: Instant) {
        self.since = self.since.max(at);
        self.applied = 0;
        self.found = None;
        self.overtime = OVERTIME;
    }

    /// After such an event, the same answers mean something else.
    fn changes(&mut self, at: Instant) {
        self.answers.clear();
        self.answering_groups.clear();
        self.is_new(at);
    }

    fn call(&mut self, at: Instant, client: ClientId, is_open: bool) {
        if is_open {
            self.open.insert(client, LastReplies { of_any: at, of_group: at });
        } else {
            self.open.remove(&client);
        }
        self.changes(at);
    }

    fn answered(&mut self, at: Instant, call: ClientCall, bytes: &[u8]) {
        let has_raft = self.has_raft(call.to);
        if let Some(last) = self.open.get_mut(&call.from) {
            *last = LastReplies { of_any: at, of_group: if has_raft { at } else { last.of_group } };
        }
        self.answering_groups.insert(call.to.number() / self.group_size);
        if self.answers.len() >= ANSWERS {
            self.answers.clear();
        }
        if self.answers.insert(FxBuildHasher.hash_one((call.from.number(), call.to.number(), call.name, bytes))) {
            self.is_new(at);
        }
    }

    fn has_raft(&self, server: ServerId) -> bool {
        !self.has_single_server || server.number() > 0
    }

    /// Returns whether a group that answers has a Raft, but no leader.
    fn awaits_election(&self) -> bool {
        self.answering_groups.iter().any(|group| {
            let mut members = self.leads.iter().filter(|(server, _)| server.number() / self.group_size == *group);
            members.clone().next().is_some() && !members.any(|(_, leads)| *leads)
        })
    }

    /// Returns how long nothing must be new.
    fn step_timeout(&self, at: Instant) -> Duration {
        let all_get_answers = self.open.values().all(|last| at.since(last.of_any) <= PAUSE);
        // A controller that only reads the configuration may wait until the lease of another one ends.
        let all_ask_groups = self.open.values().all(|last| at.since(last.of_group) <= PAUSE);
        if all_ask_groups && self.has_passive_servers && self.applied >= EXECUTED && !self.awaits_election() {
            return REFUSED;
        }
        let factor = self.time_limit.as_secs().div_ceil(USUAL_LIMIT.as_secs()).max(1);
        let time = match (self.is_optional, all_get_answers) {
            (true, _) => OPTIONAL,
            (false, true) => ANSWERED,
            (false, false) => SILENT,
        };
        time.saturating_mul(u32::try_from(factor).unwrap_or(u32::MAX))
    }

    fn sent(&mut self, at: Instant, bytes: &[u8]) {
        if self.found.is_none() {
            return self.look(at);
        }
        self.overtime.add_request(bytes);
        self.has_ended_run = (self.is_optional || self.overtime.is_over()) && self.surroundings.end_run();
    }

    fn look(&mut self, at: Instant) {
        if at < self.next_look || at < self.since + PAUSE || self.open.is_empty() {
            return;
        }
        self.next_look = at + PAUSE / 2;
        if self.surroundings.tester_sleeps() {
            return self.is_new(at);
        }
        let time = self.step_timeout(at);
        if at.since(self.since) >= time {
            self.found = Some(Fact::NothingNew { since: self.since, time });
        }
    }
}

impl Sink for HangDetector {
    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        match *event {
            // The rest of the last step must not take back the reason for the end.
            _ if self.has_ended_run => {}
            TraceEvent::OperationBegan { client, .. } | TraceEvent::ControllerCalled { client, .. } => {
                self.call(at, client, true)
            }
            TraceEvent::OperationEnded { client, .. } | TraceEvent::ControllerReturned { client, .. } => {
                self.call(at, client, false);
            }
            TraceEvent::Invoked { client, answer, .. } => self.call(at, client, answer.is_none()),
            TraceEvent::Client { call, message: ClientMessage::Answered { bytes, .. } } => {
                self.answered(at, call, bytes)
            }
            TraceEvent::Client { message: ClientMessage::Lost(LossReason::Unreachable { until }), .. }
                if until > at + PAUSE =>
            {
                self.is_new(until);
            }
            TraceEvent::Applied { .. } => self.applied += 1,
            TraceEvent::Deployed(DeployedServers::SingleServer) => self.has_single_server = true,
            TraceEvent::StateChanged { server, .. } if !self.has_raft(server.server) => {}
            TraceEvent::StateChanged { server, is_leader, .. } => {
                self.leads.insert(server.server, is_leader);
                self.changes(at);
            }
            TraceEvent::Crashed { server } => {
                self.leads.entry(server.server).and_modify(|leads| *leads = false);
                self.changes(at);
            }
            TraceEvent::Started { .. }
            | TraceEvent::Connected { .. }
            | TraceEvent::Disconnected { .. }
            | TraceEvent::CalmChanged { .. }
            | TraceEvent::Fault { .. } => self.changes(at),
            // A task sends these, so the timers of the simulator can be read.
            TraceEvent::RequestSent { bytes, .. }
            | TraceEvent::Client { message: ClientMessage::Sent { bytes, .. }, .. } => self.sent(at, bytes),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::base::{Command, Incarnation};
    use crate::sim::trace::Invocation;
    use crate::tester::lab::{Edition, Lab, ServiceEdition};

    struct FakeTester {
        sleeps: bool,
    }

    impl RunAccess for FakeTester {
        fn tester_sleeps(&self) -> bool {
            self.sleeps
        }

        fn end_run(&self) -> bool {
            false
        }
    }

    /// Two clients ask S0 ten times a second.
    #[derive(Clone, Copy)]
    struct Story {
        test: &'static str,
        services: ServiceEdition,
        tester_sleeps: bool,
        has_leader: bool,
        executes: bool,
        has_raft: bool,
        answered_clients: u32,
        /// Number of rounds with the same answer.
        same_answers: u64,
    }

    const REFUSAL: Story = Story {
        test: "kv-basic",
        services: ServiceEdition::Since2025,
        tester_sleeps: false,
        has_leader: true,
        executes: true,
        has_raft: true,
        answered_clients: 2,
        same_answers: u64::MAX,
    };

    /// Returns the second in which the story counts as a hang.
    fn hang(story: Story) -> Option<u64> {
        let lab = Lab::built_in(Edition::From2024, story.services);
        let test = lab.tests().find(|test| test.info.name == story.test).expect("there is such a test");
        let mut watch = HangDetector::new(test, Box::new(FakeTester { sleeps: story.tester_sleeps }));
        let server = Incarnation { server: ServerId::new(0), life: 1 };
        if !story.has_raft {
            watch.event(Instant::START, &TraceEvent::Deployed(DeployedServers::SingleServer));
        }
        watch.event(Instant::START, &TraceEvent::StateChanged { server, term: 1, is_leader: story.has_leader });
        let invocation = &Invocation::Acquire("l".into());
        for client in [0, 1].map(ClientId::new) {
            watch.event(Instant::START, &TraceEvent::Invoked { client, invocation, answer: None });
        }
        for round in 0..1_200 {
            let at = Instant::from_millis(100 * round);
            for client in 0..2 {
                let call = ClientCall { number: round, name: "Get", from: ClientId::new(client), to: server.server };
                watch.event(at, &TraceEvent::Client { call, message: ClientMessage::Sent { args: &(), bytes: &[] } });
                if story.executes {
                    watch.event(at, &TraceEvent::Applied { server, index: round, command: &Command::integer(1) });
                }
                if client < story.answered_clients {
                    let bytes = &(round / story.same_answers).to_le_bytes();
                    let message = ClientMessage::Answered { server, reply: &(), bytes };
                    watch.event(at, &TraceEvent::Client { call, message });
                }
            }
            if watch.found.is_some() {
                return Some(round / 10);
            }
        }
        None
    }

    #[test]
    fn leader_that_keeps_refusing_ends_the_run_soon() {
        assert_eq!(hang(REFUSAL), Some(5));
    }

    #[test]
    fn whatever_may_wait_for_a_timeout_gets_longer() {
        assert_eq!(hang(Story { has_leader: false, ..REFUSAL }), Some(30));
        assert_eq!(hang(Story { executes: false, ..REFUSAL }), Some(30));
        assert_eq!(hang(Story { has_raft: false, ..REFUSAL }), Some(30));
        assert_eq!(hang(Story { services: ServiceEdition::Of2024, ..REFUSAL }), Some(30));
        assert_eq!(hang(Story { answered_clients: 1, ..REFUSAL }), Some(60));
    }

    #[test]
    fn optional_test_gets_less_time() {
        let story = Story { test: "shards-partial", services: ServiceEdition::Of2024, ..REFUSAL };
        assert_eq!(hang(story), Some(10));
        assert_eq!(hang(Story { answered_clients: 1, ..story }), Some(10));
    }

    #[test]
    fn new_answers_and_a_tester_that_will_act_are_no_hang() {
        assert_eq!(hang(Story { same_answers: 40, ..REFUSAL }), None);
        assert_eq!(hang(Story { tester_sleeps: true, ..REFUSAL }), None);
    }
}
