//! Stable leader: without a fault there is no reason for a new election.
//!
//! Source: `lab-spec` §4.3. The course only warns about this, in its first test. The rule sees which servers are
//! live, what they report, and that they answer requests. It needs nothing from a submission. It does not check how
//! the leader was elected.
//!
//! The rule only judges a leader if every live server has answered it since the cluster last changed. The network
//! must have been reliable for so long that no old message can still arrive.
//!
//! A delivered request is not enough. Its handler may wait before it reads the request, and the election timer may
//! expire in the meantime. Answers to vote requests do not count either, because these requests do not announce a
//! leader.
//!
//! While a server is paused, the leader may be unable to send heartbeats, or the server to receive them.

use std::time::Duration;

use crate::sim::base::{Incarnation, Instant, PerServer, ServerId, Term};
use crate::sim::evidence::Fact;
use crate::sim::trace::{RpcCall, RpcKind, TraceEvent, Variables};
use crate::tester::rules::tracking::members::{MemberTracker, MembershipChange};
use crate::tester::rules::{Checker, EventMask, ObservedState, Rule, RuleNeeds, Severity, Violation};

pub(in crate::tester::rules) const RULE: &str = "stable leader";

/// Maximum time that old messages are still on their way after a server came or went.
const SETTLE: Duration = Duration::from_millis(100);

/// The same after the network was unreliable. It may have delayed replies by 2.2 s, and requests by 3 s.
const SETTLE_UNRELIABLE: Duration = Duration::from_secs(5);

/// Checks that a leader that has reached all servers is not replaced, and does not resign.
#[derive(Debug, Default)]
pub(in crate::tester::rules) struct StableLeader {
    leader: Option<UndisturbedLeader>,
    /// By server number, when the server first answered the leader since the last change.
    heard: PerServer<Option<Instant>>,
    /// By server number, the kind and the instant of the server's last answer to the leader.
    answered: PerServer<Option<(RpcKind, Instant)>>,
    /// By server number, the life that was paused last. None if it has resumed.
    paused: PerServer<Option<u32>>,
    /// No old messages arrive from this instant on.
    settled: Instant,
    /// By server number, the election deadline that the server last showed.
    deadlines: PerServer<Option<Instant>>,
}

/// The serving leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct UndisturbedLeader {
    server: Incarnation,
    term: Term,
}

impl StableLeader {
    /// Records that the harness changed which servers can communicate, or how well. Old messages may arrive for
    /// `pause`.
    fn disturbed(&mut self, members: &MemberTracker, at: Instant, pause: Duration) {
        self.settled = self.settled.max(at + pause);
        self.look_for_leader(members);
        self.heard.clear();
    }

    fn look_for_leader(&mut self, members: &MemberTracker) {
        let leader = members.serving_leader().map(|(server, term)| UndisturbedLeader { server, term });
        if self.leader != leader {
            self.leader = leader;
            self.heard.clear();
        }
    }

    fn answered(&mut self, at: Instant, call: RpcCall) {
        let by_leader = self.leader.is_some_and(|leader| leader.server == call.from);
        if !by_leader || call.kind == RpcKind::RequestVote {
            return;
        }
        self.heard.of(call.to).get_or_insert(at);
        *self.answered.of(call.to) = Some((call.kind, at));
    }

    /// Returns the leader if no server has a reason to replace it.
    fn stable_leader(&self, members: &MemberTracker, at: Instant) -> Option<UndisturbedLeader> {
        let leader = self.leader?;
        let is_paused = |(server, life): (ServerId, &Option<u32>)| {
            life.is_some_and(|life| members.runs(Incarnation { server, life }))
        };
        let steady = members.is_network_steady() && at >= self.settled && !self.paused.iter().any(is_paused);
        if !(steady && members.is_constructed() && members.has_quorum()) {
            return None;
        }
        // A timer may expire at the very instant at which the first message is handled.
        let heard_before = |heard: Option<Instant>| heard.is_some_and(|heard| heard < at);
        let has_heard = |server: ServerId| heard_before(self.heard.get(server).copied().flatten());
        let all = members.live().all(|(live, _)| live == leader.server || has_heard(live.server));
        all.then_some(leader)
    }

    fn reported(&mut self, members: &MemberTracker, at: Instant, server: Incarnation) -> Result<(), Violation> {
        // A report does not change which servers are live, so this is still the leader from before it.
        let before = self.stable_leader(members, at);
        self.look_for_leader(members);
        let Some(before) = before.filter(|_| members.is_live(server.server)) else { return Ok(()) };
        let term = members.live().find(|(live, _)| *live == server).map_or(0, |(_, term)| term);
        let resigned = server == before.server && self.leader != Some(before);
        if term > before.term || resigned {
            let deadline = self.deadlines.get(server.server).copied().flatten();
            let mut violation = violation(at, before, server, (term, deadline));
            if let Some(Some((RpcKind::InstallSnapshot, answered))) = self.answered.get(server.server)
                && term > before.term
            {
                violation.evidence.push(Fact::LastAnsweredSnapshot { at: *answered });
            }
            return Err(violation);
        }
        Ok(())
    }

    /// Records the election deadline as evidence. It is not judged, because a server need not show its timer.
    fn looked(&mut self, server: ServerId, deadline: Option<Instant>) {
        *self.deadlines.of(server) = deadline;
    }
}

#[cold]
fn violation(
    at: Instant,
    leader: UndisturbedLeader,
    server: Incarnation,
    (term, deadline): (Term, Option<Instant>),
) -> Violation {
    let UndisturbedLeader { server: led, term: led_term } = leader;
    let change = if term > led_term {
        Fact::WentToTermUndisturbed { server, term, at }
    } else {
        Fact::GaveUpLeadership { server, at }
    };
    let mut servers = vec![server.server];
    servers.extend(Some(led.server).filter(|other| *other != server.server));
    let mut evidence = vec![Fact::LedUndisturbed { leader: led, term: led_term }, change];
    let early = deadline.filter(|deadline| term > led_term && *deadline > at);
    evidence.extend(early.map(|deadline| Fact::DeadlineWasAhead { deadline }));
    Violation { rule: RULE, at, servers, evidence }
}

impl Checker for StableLeader {
    const RULES: &'static [Rule] = &[Rule {
        name: RULE,
        says: "A leader that has reached all servers stays leader while there is no fault.",
        source: "lab 2A",
        needs: RuleNeeds::Nothing,
        severity: Severity::Requirement,
        of_course: true,
    }];
    const EVENTS: EventMask = EventMask::ANSWERED
        .and(EventMask::INSPECTED)
        .and(EventMask::CLUSTER)
        .and(EventMask::STATE)
        .and(EventMask::PAUSED)
        .and(EventMask::RESUMED);

    fn observe(&mut self, world: &ObservedState, at: Instant, event: &TraceEvent<'_>) -> Result<(), Violation> {
        match *event {
            TraceEvent::ReplySent { call, .. } => {
                self.answered(at, call);
                return Ok(());
            }
            TraceEvent::Inspected { server, inspection, .. } => {
                self.looked(server.server, inspection.election_deadline.filter(|_| !world.lacks(Variables::TIMEOUT)));
                return Ok(());
            }
            TraceEvent::Paused { server } => {
                *self.paused.of(server.server) = Some(server.life);
                return Ok(());
            }
            TraceEvent::Resumed { server } => {
                *self.paused.of(server.server) = None;
                self.disturbed(world.members(), at, SETTLE);
                return Ok(());
            }
            _ => {}
        }
        let members = world.members();
        match members.change() {
            MembershipChange::Nothing => Ok(()),
            MembershipChange::Report(server) => self.reported(members, at, server),
            // This also applies when the network becomes reliable, because delayed messages are still on their way.
            MembershipChange::Network => {
                self.disturbed(members, at, SETTLE_UNRELIABLE);
                Ok(())
            }
            MembershipChange::Live(_) | MembershipChange::Constructed => {
                let steady = members.is_network_steady();
                self.disturbed(members, at, if steady { SETTLE } else { SETTLE_UNRELIABLE });
                Ok(())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tester::rules::history::{TestHistoryBuilder, assert_says, follower};

    /// Three servers. S0 leads term 1, and all others have answered its heartbeats up to 1000 ms.
    fn led() -> TestHistoryBuilder<StableLeader> {
        let mut history = TestHistoryBuilder::new(StableLeader::default(), 3);
        history.at(300).elected(0, 1).heartbeats(0, 1, 300, 1_000, 100);
        history
    }

    #[test]
    fn leader_that_all_hear_may_lead_forever() {
        led().at(60_000).legal();
    }

    #[test]
    fn new_term_without_a_fault_is_illegal() {
        let violation = led().at(1_050).state(2, 2, false).illegal(1_050, &[2, 0]);
        assert_says(&violation, "S0.1 led term 1");
        assert_says(&violation, "S2.1 went to term 2 at 001.050000");
    }

    #[test]
    fn paused_leader_may_be_replaced() {
        let server = Incarnation { server: ServerId::new(0), life: 1 };
        let paused = || {
            let mut history = led();
            history.at(1_050).event(&TraceEvent::Paused { server });
            history
        };
        paused().at(1_400).state(2, 2, false).legal();
        paused().at(1_400).event(&TraceEvent::Resumed { server }).at(1_450).state(2, 2, false).legal();
        let mut resumed = paused();
        resumed.at(1_100).event(&TraceEvent::Resumed { server }).heartbeats(0, 1, 1_100, 2_000, 100);
        resumed.at(2_050).state(2, 2, false).illegal(2_050, &[2, 0]);
    }

    #[test]
    fn evidence_mentions_a_deadline_that_had_not_passed() {
        let shown = |deadline: u64| {
            let mut history = led();
            history.at(1_000).seen_as(2, follower(1).deadline(deadline)).at(1_050).state(2, 2, false);
            history.illegal(1_050, &[2, 0])
        };
        assert_says(&shown(1_400), "its election timer was not due until 001.400000");
        assert_eq!(shown(1_050).evidence.len(), 2);
    }

    #[test]
    fn stepping_down_without_a_fault_is_illegal() {
        led().at(1_050).state(0, 1, false).illegal(1_050, &[0]);
    }

    #[test]
    fn elections_after_a_fault_are_legal() {
        led().at(1_050).crash(0).at(1_400).state(1, 2, false).state(1, 2, true).legal();
        led().at(1_050).disconnect(2).at(1_300).state(2, 2, false).legal();
        // S2 comes back with its higher term.
        led()
            .at(1_050)
            .disconnect(2)
            .at(1_300)
            .state(2, 2, false)
            .at(2_000)
            .connect(2)
            .at(2_100)
            .state(0, 2, false)
            .at(2_200)
            .state(1, 2, false)
            .legal();
    }

    #[test]
    fn reconnected_server_may_campaign_before_it_hears_the_leader() {
        let back = |history: &mut TestHistoryBuilder<StableLeader>| {
            history.at(1_050).disconnect(2).at(2_000).connect(2);
        };
        let mut unheard = led();
        back(&mut unheard);
        unheard.at(2_050).hear(0, 1).at(2_300).state(2, 2, false).legal();
        let mut heard = led();
        back(&mut heard);
        heard.at(2_050).hear(0, 1).hear(0, 2).at(2_300).state(2, 2, false).illegal(2_300, &[2, 0]);
    }

    #[test]
    fn timeout_when_the_first_message_arrives_is_legal() {
        let back = |heard: u64| {
            let mut history = led();
            history.at(1_050).disconnect(2).at(2_000).connect(2).at(2_050).hear(0, 1);
            history.at(heard).hear(0, 2).at(2_300).state(2, 2, false);
            history
        };
        back(2_300).legal();
        back(2_299).illegal(2_300, &[2, 0]);
    }

    #[test]
    fn timeout_before_the_first_message_is_handled_is_legal() {
        let mut history = led();
        history.at(1_050).disconnect(2).at(2_000).connect(2).at(2_050).hear(0, 1);
        history.at(2_299).deliver(0, 2).at(2_300).state(2, 2, false).legal();
    }

    #[test]
    fn late_vote_request_does_not_reveal_the_leader() {
        let mut history = TestHistoryBuilder::new(StableLeader::default(), 3);
        history.at(280).ask(0, 2, 1).at(300).elected(0, 1).hear(0, 1);
        history.again(1).delivered().vote(1, false).at(310).state(2, 2, false).legal();
    }

    #[test]
    fn elections_during_and_after_message_loss_are_legal() {
        led().at(1_050).network(false, false).at(1_500).state(1, 2, false).legal();
        let after = |millis| {
            let mut history = led();
            history.at(1_050).network(false, false).at(1_100).network(true, false);
            history.heartbeats(0, 1, 1_100, millis, 100).at(millis).state(1, 2, false);
            history
        };
        after(6_000).legal();
        after(6_100).illegal(6_100, &[1, 0]);
    }

    #[test]
    fn long_message_loss_is_followed_by_a_grace_period() {
        let after = |millis| {
            let mut history = led();
            history.at(1_050).network(false, false).at(60_000).network(true, false);
            history.heartbeats(0, 1, 60_000, millis, 100).at(millis).state(1, 2, false);
            history
        };
        after(64_900).legal();
        after(65_000).illegal(65_000, &[1, 0]);
    }

    #[test]
    fn candidate_may_miss_the_winner_narrowly() {
        let mut history = TestHistoryBuilder::new(StableLeader::default(), 3);
        // S2 becomes a candidate in term 2 before it receives a request from the winner of term 1.
        history.at(300).elected(0, 1).hear(0, 1).state(2, 2, false).hear(0, 2).at(301).state(0, 2, false).legal();
    }

    #[test]
    fn server_may_learn_the_current_term_late() {
        let mut history = TestHistoryBuilder::new(StableLeader::default(), 3);
        history.at(300).state(0, 1, false).state(1, 1, false).state(0, 1, true);
        history.hear(0, 1).hear(0, 2).state(2, 1, false).at(5_000).legal();
    }
}
