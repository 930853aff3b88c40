//! Heartbeat rate: a leader sends each peer at most ten heartbeats in any second.
//!
//! Source: the lab's text, made precise by `lab-spec` §4.1, rule H1. The rule sees requests when they are handed to
//! the network. So it also counts lost requests, requests to crashed servers, and requests of a disconnected leader.
//! It does not count requests without a description. `idle_traffic` covers requests of other kinds.
//!
//! A heartbeat is an AppendEntries without entries that is sent because time has passed. A correct Raft may send
//! other empty AppendEntries at any rate, as long as they have a cause. Some implementations react to every command
//! and to every reply with another AppendEntries, even if there are no entries to send. From outside, these look like
//! heartbeats. So the rule only counts what a leader sends to a peer without a cause. Every cause excuses the next
//! AppendEntries, and restarts the count:
//!
//! - The leader has just won. The paper demands a heartbeat then (Figure 2), independently of the leader's timer.
//!   Until the peer answers it, the leader does not know what the peer has.
//! - The leader sends entries or a snapshot.
//! - The leader receives any reply before the peer has acknowledged these, or a late reply to an older request.
//! - The leader sends the peer a higher commit index, or goes further back in the log after a reply.
//!
//! A command restarts the count, too, and excuses one request that has no other cause; see `ExcusedRequests`.
//!
//! A leader may also repeat a call that has failed (§5.5). That excuses one request in the next second, but does not
//! restart the count. A rejection does the same for the other peers, because some leaders then start a round for all.
//!
//! The rate must last: `LastSecondOfSends` tolerates single early rounds.

use std::time::Duration;

use crate::sim::base::{Incarnation, Index, Instant, PerServer, ServerId, Term};
use crate::sim::evidence::Fact;
use crate::sim::trace::{ComputeTime, Description, LossReason, ReplyDescription, RpcCall, RpcKind, TraceEvent};
use crate::tester::rules::tracking::excuses::ExcusedRequests;
use crate::tester::rules::tracking::window::{LIMIT, LastSecondOfSends};
use crate::tester::rules::{Checker, EventMask, ObservedState, Period, Rule, RuleNeeds, Severity, Violation};

pub(crate) const RULE: &str = "heartbeat rate";

/// Time after a failed call in which a request can be its repetition.
const RETRY: Duration = Duration::from_secs(1);

/// Checks the heartbeats of every leader to every peer.
#[derive(Debug, Default)]
pub(in crate::tester::rules) struct HeartbeatRate {
    /// The latest tenure of each server.
    tenures: PerServer<LeaderTenure>,
    /// When a server last resumed after a pause or a stall.
    resumed: Option<Instant>,
    /// The most heartbeats to one peer in a second, and when the first such second has ended.
    most: Option<(usize, Instant)>,
}

/// One life of a server as the leader of one term.
#[derive(Debug, Default)]
struct LeaderTenure {
    life: u32,
    term: Term,
    /// Whether the server reports that it leads. The first requests of a new leader are reported before its state,
    /// because the state is only read after the step that sends them.
    reported: bool,
    /// The last index at which the leader accepted a command, or 0 if it has accepted none.
    accepted: Index,
    /// Those for a peer that the leader has not spoken to yet.
    commands: ExcusedRequests,
    /// By peer.
    peers: PerServer<PeerTraffic>,
}

/// What the leader has sent to one peer in this tenure.
#[derive(Clone, Debug, Default)]
struct PeerTraffic {
    /// The heartbeats since the last cause.
    heartbeats: LastSecondOfSends,
    /// Number of causes that no AppendEntries has followed yet.
    causes: u32,
    commands: ExcusedRequests,
    /// Number of failed calls that no request has followed yet.
    failures: u32,
    /// When the last call failed.
    failed_at: Option<Instant>,
    /// Whether the leader has sent the peer anything.
    spoken_to: bool,
    /// The `prev_log_index` of the last AppendEntries.
    prev_log_index: Index,
    /// The highest commit index in any request.
    leader_commit: Index,
    /// Number of the last request that carried entries or a snapshot, or of the first request.
    last_work: u64,
    /// Whether the peer has yet to acknowledge that request, or a command that was accepted later.
    is_behind: bool,
    /// Whether a reply of the peer has arrived since the last request.
    replied: bool,
}

impl LeaderTenure {
    fn peer(&mut self, server: ServerId) -> &mut PeerTraffic {
        self.peers.of(server)
    }

    /// Switches to a later tenure. Returns false if the given tenure is already over, as it is when a former leader
    /// repeats an old request.
    fn enter(&mut self, life: u32, term: Term) -> bool {
        if (life, term) > (self.life, self.term) {
            *self = LeaderTenure { life, term, ..LeaderTenure::default() };
        }
        (life, term) == (self.life, self.term)
    }

    /// Records that the server reports its leadership at `at`. Earlier heartbeats no longer count, except those at
    /// this instant.
    fn begin(&mut self, at: Instant) {
        if !self.reported {
            self.reported = true;
            self.peers.values_mut().for_each(|peer| peer.heartbeats.forget_before(at));
        }
    }

    /// Records that the server no longer leads.
    fn end(&mut self) {
        self.reported = false;
        self.peers.clear();
    }
}

impl PeerTraffic {
    /// Records an AppendEntries request. Returns whether it is a heartbeat.
    fn appended(&mut self, call: u64, prev_log_index: Index, entries: usize, leader_commit: Index) -> bool {
        let goes_back = self.replied && prev_log_index < self.prev_log_index;
        let is_work = entries > 0 || !self.spoken_to;
        let has_cause = self.causes > 0 || is_work || leader_commit > self.leader_commit || goes_back;
        self.leader_commit = self.leader_commit.max(leader_commit);
        (self.prev_log_index, self.spoken_to, self.replied) = (prev_log_index, true, false);
        if is_work {
            (self.last_work, self.is_behind) = (call, true);
        }
        if has_cause {
            self.heartbeats.clear();
        }
        // New entries are the response to all causes so far.
        self.causes = if is_work { 0 } else { self.causes.saturating_sub(1) };
        let is_retry = self.failures > 0;
        self.failures = self.failures.saturating_sub(1);
        !has_cause && !is_retry
    }

    fn allow_retry(&mut self, at: Instant) {
        self.failures += 1;
        self.failed_at = Some(at);
    }

    fn sent_snapshot(&mut self, call: u64) {
        (self.last_work, self.is_behind, self.spoken_to, self.replied) = (call, true, true, false);
        self.heartbeats.clear();
        self.causes = 0;
    }

    fn heard(&mut self, call: u64) {
        self.replied = true;
        if call <= self.last_work || self.is_behind {
            self.begin_anew();
        }
        self.is_behind &= call != self.last_work;
    }

    /// Records a cause to send something.
    fn begin_anew(&mut self) {
        self.heartbeats.clear();
        self.causes += 1;
    }
}

/// When a request was sent.
#[derive(Clone, Copy)]
struct SendTime {
    at: Instant,
    /// The same instant without the sender's stalls. The rounds for earlier commands wait in a stalled goroutine.
    unstalled: Instant,
    /// Whether a goroutine of the sender stalls now.
    is_stalled: bool,
    /// How long the sender has computed.
    computed: ComputeTime,
}

impl HeartbeatRate {
    /// Returns the most heartbeats that a leader has sent to one peer in a second.
    pub(in crate::tester::rules) fn most(&self) -> Option<usize> {
        self.most.map(|(count, _)| count)
    }

    /// Returns that second.
    pub(in crate::tester::rules) fn worst_second(&self) -> Option<Period> {
        let (_, end) = self.most?;
        Some([Instant::from_micros(end.as_micros().saturating_sub(999_999)), end])
    }

    fn tenure(&mut self, server: ServerId) -> &mut LeaderTenure {
        self.tenures.of(server)
    }

    fn sent(&mut self, at: SendTime, call: RpcCall, description: &Description) -> Result<(), Violation> {
        match *description {
            _ if call.from.server == call.to => Ok(()),
            Description::AppendEntries { term, prev_log_index, entries, leader_commit, .. } => {
                self.appended(at, call, (term, entries), (prev_log_index, leader_commit))
            }
            Description::InstallSnapshot { term, .. } => {
                let tenure = self.tenure(call.from.server);
                if tenure.enter(call.from.life, term) {
                    tenure.peer(call.to).sent_snapshot(call.number);
                }
                Ok(())
            }
            Description::RequestVote { .. } | Description::Other => Ok(()),
        }
    }

    fn appended(
        &mut self,
        SendTime { at, unstalled, is_stalled, computed }: SendTime,
        call: RpcCall,
        (term, entries): (Term, usize),
        (prev_log_index, leader_commit): (Index, Index),
    ) -> Result<(), Violation> {
        let tenure = self.tenure(call.from.server);
        if !tenure.enter(call.from.life, term) {
            return Ok(());
        }
        let peer = tenure.peers.of(call.to);
        if !peer.spoken_to {
            peer.commands = tenure.commands;
        }
        if peer.failed_at.is_some_and(|failed| failed + RETRY < at) {
            peer.failures = 0;
        }
        let is_heartbeat = peer.appended(call.number, prev_log_index, entries, leader_commit);
        if !is_heartbeat {
            return Ok(());
        }
        // The rounds for the commands may be waiting in the stalled goroutine, so other requests must not use up their excuses.
        let is_excused = if is_stalled { peer.commands.has_one(unstalled) } else { peer.commands.take(unstalled) };
        // A leader that follows a fixed schedule has missed its heartbeats during a pause, and sends them all now.
        if is_excused || self.resumed == Some(at) {
            return Ok(());
        }
        let tenure = self.tenures.of(call.from.server);
        let window = &mut tenure.peers.of(call.to).heartbeats;
        let first = window.record(at, computed);
        if !tenure.reported {
            return Ok(());
        }
        let count = if first.is_some() { window.count() } else { window.count().min(LIMIT) };
        if self.most.is_none_or(|(most, _)| count > most) {
            self.most = Some((count, at));
        }
        match first {
            Some(first) => Err(too_many(at, call, (term, first), (prev_log_index, tenure.accepted))),
            None => Ok(()),
        }
    }

    fn reported(&mut self, at: Instant, server: Incarnation, term: Term, is_leader: bool) {
        let tenure = self.tenure(server.server);
        if tenure.enter(server.life, term) && is_leader {
            tenure.begin(at);
        } else if server.life == tenure.life {
            tenure.end();
        }
    }

    fn accepted(&mut self, unstalled: Instant, server: Incarnation, term: Term, index: Index) {
        let tenure = self.tenure(server.server);
        if tenure.enter(server.life, term) {
            tenure.accepted = index;
            tenure.commands.add(unstalled);
            for peer in tenure.peers.values_mut() {
                peer.is_behind = true;
                peer.heartbeats.clear();
                peer.commands.add(unstalled);
            }
        }
    }

    fn failed(&mut self, at: Instant, call: RpcCall) {
        let tenure = self.tenure(call.from.server);
        if tenure.life == call.from.life && matches!(call.kind, RpcKind::AppendEntries | RpcKind::InstallSnapshot) {
            tenure.peer(call.to).allow_retry(at);
        }
    }

    fn replied(&mut self, at: Instant, call: RpcCall, reply: &ReplyDescription) {
        let tenure = self.tenure(call.from.server);
        if tenure.life != call.from.life {
            return;
        }
        tenure.peer(call.to).heard(call.number);
        if matches!(reply, ReplyDescription::AppendEntries { success: false, .. }) {
            for other in (0..tenure.peers.len()).map(ServerId::new).filter(|other| *other != call.to) {
                tenure.peer(other).allow_retry(at);
            }
        }
    }
}

#[cold]
fn too_many(
    at: Instant,
    call: RpcCall,
    (term, first): (Term, Instant),
    (prev_log_index, accepted): (Index, Index),
) -> Violation {
    let RpcCall { from, to, .. } = call;
    let (first, last) = (first, at);
    let mut evidence = vec![
        Fact::TooManyHeartbeats { leader: from, term, to, count: LIMIT + 1, first, last },
        Fact::HeartbeatsAllowed { count: LIMIT },
    ];
    if prev_log_index < accepted {
        let (index, accepted_index) = (prev_log_index, accepted);
        evidence.push(Fact::HeartbeatWithoutNews { leader: from, index, accepted_index });
    }
    Violation { rule: RULE, at, servers: vec![from.server, to], evidence }
}

impl Checker for HeartbeatRate {
    const RULES: &'static [Rule] = &[Rule {
        name: RULE,
        says: "A leader sends at most ten heartbeats per second to each server.",
        source: "lab 2A",
        needs: RuleNeeds::Descriptions,
        severity: Severity::Requirement,
        of_course: true,
    }];
    const EVENTS: EventMask = EventMask::SENT
        .and(EventMask::RETURNED)
        .and(EventMask::HELD)
        .and(EventMask::ACCEPTED)
        .and(EventMask::CLUSTER)
        .and(EventMask::STATE)
        .and(EventMask::RESUMED);

    const MEASURES: bool = true;

    fn observe(&mut self, world: &ObservedState, at: Instant, event: &TraceEvent<'_>) -> Result<(), Violation> {
        match *event {
            TraceEvent::RequestSent { call, computed, description, .. } => {
                let clock = world.stalls().of(call.from.server);
                if clock.has_just_changed(at) {
                    self.resumed = Some(at);
                }
                if call.kind == RpcKind::AppendEntries {
                    world.count_judged();
                }
                let time = SendTime { at, unstalled: clock.read(at), is_stalled: clock.is_stopped(), computed };
                return self.sent(time, call, description);
            }
            TraceEvent::ReplyDelivered { call, description } => self.replied(at, call, description),
            // A call to an unreachable server only fails later.
            TraceEvent::Lost { loss: LossReason::Unreachable { .. }, .. } => {}
            TraceEvent::CallFailed { call } | TraceEvent::Lost { call, .. } => self.failed(at, call),
            TraceEvent::CommandAccepted { server, index, term, .. } => {
                self.accepted(world.stalls().of(server.server).read(at), server, term, index);
            }
            TraceEvent::StateChanged { server, term, is_leader } => self.reported(at, server, term, is_leader),
            TraceEvent::Crashed { server } => self.tenure(server.server).end(),
            TraceEvent::Resumed { .. } => self.resumed = Some(at),
            _ => {}
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tester::rules::history::{TestHistoryBuilder, assert_says};

    /// Three servers. S0 leads term 1 from 300 ms on.
    fn led() -> TestHistoryBuilder<HeartbeatRate> {
        let mut history = TestHistoryBuilder::new(HeartbeatRate::default(), 3);
        history.at(300).elected(0, 1);
        history
    }

    #[test]
    fn only_a_recent_failure_of_an_append_or_a_snapshot_excuses_a_request() {
        let after = |failure: fn(&mut TestHistoryBuilder<HeartbeatRate>), from: u64| {
            let mut history = led();
            history.heartbeats(0, 1, 300, 400, 100);
            (0..5).for_each(|_| failure(&mut history));
            history.at(from);
            history
        };
        let burst = |mut history: TestHistoryBuilder<HeartbeatRate>, count| {
            (0..count).for_each(|_| _ = history.heartbeat(0, 1, 1));
            history
        };
        burst(after(|history| _ = history.heartbeat(0, 1, 1).failed(), 500), 9).legal();
        burst(after(|history| _ = history.install(0, 1, 1, (6, 1)).failed(), 500), 15).legal();
        burst(after(|history| _ = history.heartbeat(0, 1, 1).failed(), 2_000), 11).violation();
        burst(after(|history| _ = history.fail(0, 1), 500), 11).violation();
    }

    #[test]
    fn heartbeats_every_100_ms_are_legal() {
        led().heartbeats(0, 1, 300, 20_000, 100).legal();
    }

    #[test]
    fn each_failed_call_excuses_one_request() {
        let repeated = |times, loss: Option<LossReason>| {
            let mut history = led();
            for beat in 0..20 {
                history.at(300 + 110 * beat).heartbeat(0, 1, 1);
                match loss {
                    Some(loss) => history.lost(loss),
                    None => history.failed(),
                };
                (0..times).for_each(|_| _ = history.heartbeat(0, 1, 1));
            }
            history
        };
        for loss in [None, Some(LossReason::RequestLost), Some(LossReason::ReplyLost), Some(LossReason::TargetGone)] {
            repeated(1, loss).legal();
            assert_eq!(repeated(2, loss).violation().rule, RULE);
        }
    }

    #[test]
    fn burst_after_a_pause_does_not_count() {
        let resumed = |server| TraceEvent::Resumed { server };
        let late = |at: u64| {
            let mut history = led();
            let server = Incarnation { server: crate::tester::rules::history::server(0), life: 1 };
            history.heartbeats(0, 1, 300, 1_000, 100).at(4_000).event(&resumed(server)).at(at);
            for _ in 0..30 {
                history.heartbeat(0, 1, 1);
            }
            history
        };
        late(4_000).legal();
        late(4_001).illegal(4_001, &[0, 1]);
    }

    #[test]
    fn heartbeats_every_99_ms_are_illegal() {
        let violation = led().heartbeats(0, 1, 300, 20_000, 99).illegal(1_389, &[0, 1]);
        assert_says(
            &violation,
            "S0.1, leader of term 1, sent S1 11 AppendEntries without entries from 000.399000 to 001.389000, within \
             990ms",
        );
    }

    /// A timer that runs all the time, and the heartbeat that the paper demands after a victory: eleven requests in
    /// 946 ms.
    #[test]
    fn first_heartbeat_may_precede_the_timer() {
        let won = || {
            let mut history = TestHistoryBuilder::new(HeartbeatRate::default(), 3);
            // The state is reported after the step, so the first heartbeats come before it.
            history.at(300).heartbeat(0, 1, 1).elected(0, 1);
            history
        };
        won().heartbeats(0, 1, 346, 9_000, 100).legal();
        won().heartbeats(0, 1, 346, 9_000, 99).illegal(1_336, &[0, 1]);
    }

    #[test]
    fn early_rounds_only_count_if_they_keep_coming() {
        let with_early_rounds = |seconds: &[u64]| {
            let mut history = led();
            for second in 1..9 {
                history.heartbeats(0, 1, second * 1_000, second * 1_000 + 900, 100);
                if seconds.contains(&second) {
                    history.at(second * 1_000 + 950).heartbeat(0, 1, 1);
                }
            }
            history
        };
        with_early_rounds(&[2, 3, 6]).legal();
        assert_eq!(with_early_rounds(&[2, 3, 4]).violation().rule, RULE);
    }

    #[test]
    fn heartbeats_before_the_election_do_not_count() {
        let mut history = TestHistoryBuilder::new(HeartbeatRate::default(), 3);
        history.at(299).heartbeat(0, 1, 1).at(300).elected(0, 1).heartbeats(0, 1, 398, 1_289, 99).legal();
    }

    #[test]
    fn each_peer_and_term_is_counted_separately() {
        let mut history = led();
        history.at(400);
        (0..10).for_each(|_| {
            history.heartbeat(0, 1, 1).heartbeat(0, 2, 1);
        });
        history.at(500).elected(0, 2);
        (0..11).for_each(|_| {
            history.heartbeat(0, 1, 2);
        });
        history.legal();
        history.heartbeat(0, 1, 2).illegal(500, &[0, 1]);
    }

    #[test]
    fn crash_restarts_the_count() {
        let mut history = led();
        history.heartbeats(0, 1, 300, 1_200, 100).crash(0).start(0).state(0, 1, false).connect(0);
        history.elected(0, 2).heartbeats(0, 2, 1_210, 2_110, 100).legal();
    }

    #[test]
    fn requests_of_an_earlier_term_do_not_count() {
        let mut history = led();
        history.heartbeats(0, 1, 300, 1_200, 100).elected(0, 2);
        (0..20).for_each(|_| {
            history.heartbeat(0, 1, 1);
        });
        history.heartbeats(0, 2, 1_210, 3_000, 100).legal();
    }

    #[test]
    fn limit_covers_disconnected_leaders_and_crashed_peers() {
        led().at(350).disconnect(0).heartbeats(0, 1, 400, 9_000, 90).illegal(1_390, &[0, 1]);
        led().at(350).crash(2).at(400).heartbeats(0, 1, 400, 9_000, 90).illegal(1_390, &[0, 1]);
    }

    #[test]
    fn requests_with_entries_are_not_heartbeats() {
        let mut history = led();
        (0..100).for_each(|number| {
            history.at(400 + number).append(0, 1, 1, number, 1, 0);
        });
        history.legal();
    }

    #[test]
    fn undescribed_requests_are_not_counted() {
        let mut history = led();
        (0..100).for_each(|_| {
            history.request(0, 1, &Description::Other);
        });
        history.legal();
    }

    /// After the last cause, S0 sends S1 ten heartbeats 90 ms apart. The last one is at 1220 ms.
    fn beaten() -> TestHistoryBuilder<HeartbeatRate> {
        let mut history = led();
        history.at(310).accept(0, 1, 1, 7).append(0, 1, 1, 5, 1, 0).replied().append(0, 1, 1, 6, 0, 1);
        history.append(0, 1, 1, 6, 0, 1);
        (0..10).for_each(|number| {
            history.at(410 + 90 * number).append(0, 1, 1, 6, 0, 1);
        });
        history
    }

    #[test]
    fn eleventh_heartbeat_after_the_last_cause_is_illegal() {
        beaten().at(1_310).append(0, 1, 1, 6, 0, 1).illegal(1_310, &[0, 1]);
        let mut history = led();
        history.at(310).accept(0, 7, 1, 9).append(0, 1, 1, 6, 0, 0).heartbeats(0, 1, 400, 2_000, 50);
        let says = "the last of them contained no entry after index 0, although S0.1 has accepted index 7";
        assert_says(&history.violation(), says);
    }

    #[test]
    fn each_command_excuses_one_empty_request_for_a_second() {
        let after_burst = |at: u64, requests: u64| {
            let mut history = led();
            history.heartbeat(0, 1, 1).at(310);
            (1..=30).for_each(|index| _ = history.accept(0, index, 1, 7));
            history.append(0, 1, 1, 0, 30, 0).at(at);
            (0..requests).for_each(|_| _ = history.append(0, 1, 1, 30, 0, 0));
            history
        };
        after_burst(1_310, 40).legal();
        after_burst(1_310, 41).violation();
        after_burst(1_311, 11).violation();
    }

    #[test]
    fn excuse_of_a_command_outlasts_a_stall() {
        let after_stall = |at: u64| {
            let mut history = led();
            history.heartbeat(0, 1, 1).at(310);
            (1..=30).for_each(|index| _ = history.accept(0, index, 1, 7));
            history.append(0, 1, 1, 0, 30, 0).stall(0);
            // Another goroutine goes on sending heartbeats.
            (4..24).for_each(|tenth| _ = history.at(100 * tenth).append(0, 1, 1, 30, 0, 0));
            history.at(2_310).end_stall(0).at(at);
            (0..30).for_each(|_| _ = history.append(0, 1, 1, 30, 0, 0));
            history
        };
        after_stall(3_310).legal();
        after_stall(3_311).violation();
    }

    #[test]
    fn every_cause_restarts_the_count() {
        type Cause = fn(&mut TestHistoryBuilder<HeartbeatRate>) -> &mut TestHistoryBuilder<HeartbeatRate>;
        let causes: [(&str, Cause); 5] = [
            ("a command", |history| history.accept(0, 2, 1, 7)),
            ("entries", |history| history.append(0, 1, 1, 6, 1, 1)),
            ("a snapshot", |history| history.install(0, 1, 1, (6, 1))),
            ("a higher commit index", |history| history.append(0, 1, 1, 6, 0, 2)),
            ("a question further back", |history| history.reply(0, 1).append(0, 1, 1, 5, 0, 1)),
        ];
        for (name, cause) in causes {
            let mut history = beaten();
            cause(history.at(1_300));
            for _ in 0..10 {
                history.append(0, 1, 1, 6, 0, 1);
            }
            history.legal();
            // The cause excused the first of these requests, or was itself a request.
            history.append(0, 1, 1, 6, 0, 1).append(0, 1, 1, 6, 0, 1);
            assert_eq!(history.violation().at, Instant::from_millis(1_300), "{name}");
        }
    }

    /// Some libraries send the next AppendEntries after every reply.
    #[test]
    fn reply_to_an_older_request_restarts_the_count() {
        let mut history = led();
        history.at(310).append(0, 1, 1, 5, 0, 0);
        let old = history.call();
        history.append(0, 1, 1, 5, 1, 0);
        (0..10).for_each(|number| {
            history.at(410 + 90 * number).append(0, 1, 1, 6, 0, 0);
        });
        history.at(1_300).again(old).replied().append(0, 1, 1, 6, 0, 0).legal();
        // Two replies that arrive at once are two causes.
        let mut history = led();
        history.at(310).append(0, 1, 1, 5, 0, 0).append(0, 1, 1, 5, 0, 0);
        let older = [history.call() - 1, history.call()];
        history.append(0, 1, 1, 5, 1, 0);
        older.into_iter().for_each(|call| {
            history.at(400).again(call).replied();
        });
        history.append(0, 1, 1, 6, 0, 0).append(0, 1, 1, 6, 0, 0).heartbeats(0, 1, 490, 1_399, 100).legal();
        // Until the peer has acknowledged the entries, any reply may remind the leader of them.
        let mut history = led();
        history.at(310).append(0, 1, 1, 5, 0, 0).append(0, 1, 1, 5, 1, 0).heartbeats(0, 1, 410, 1_220, 90);
        history.at(1_300).reply(0, 1).append(0, 1, 1, 6, 0, 0).legal();
        // The reply to a heartbeat is not a cause. Otherwise heartbeats could cause each other forever.
        beaten().at(1_300).replied().append(0, 1, 1, 6, 0, 1).illegal(1_300, &[0, 1]);
        // Going back in the log without a reply from the peer is not a cause, either.
        beaten().at(1_300).append(0, 1, 1, 5, 0, 1).illegal(1_300, &[0, 1]);
        beaten().at(1_300).reply(0, 2).append(0, 1, 1, 5, 0, 1).illegal(1_300, &[0, 1]);
    }
}
