//! Re-election: a majority of servers that can communicate has a leader within five seconds.
//!
//! Source: the lab's text ("elects a new leader within five seconds of a failure"), made precise by `lab-spec` §4.2,
//! rule E. The rule knows which servers are live, their terms, and which of them report that they lead. It knows
//! nothing of votes and logs. It measures every election, even if the lab sets no time limit for it.

use std::time::Duration;

use crate::sim::base::{Instant, ServerId, Term};
use crate::sim::evidence::Fact;
use crate::sim::trace::TraceEvent;
use crate::tester::rules::tracking::members::{MemberTracker, MembershipChange};
use crate::tester::rules::{Checker, EventMask, ObservedState, Period, Rule, RuleNeeds, Severity, Violation};

pub(crate) const RULE: &str = "re-election";

/// Maximum time that a majority may be without a leader.
pub(crate) const ELECTION_BOUND: Duration = Duration::from_secs(5);

/// Checks and measures how long a majority has no serving leader. A serving leader is a live leader whose term is the
/// highest of all live servers.
///
/// The clock restarts whenever the set of live servers changes, because an election may then have to start over.
/// Without a majority, the clock does not run. While the network is unreliable or reorders messages, several rounds
/// of an election may fail. The clock then only measures, and there is no violation. The time in which
/// a goroutine of a live server stalls is measured, but does not count against the limit.
#[derive(Debug)]
pub(in crate::tester::rules) struct Reelection {
    vacancy: Option<LeaderlessPeriod>,
    /// When the vacancy breaks the rule, on the clock that leaves out stalls, or `NEVER` if it cannot. Invariant: updated
    /// whenever `vacancy` or the state of the network changes.
    deadline: Instant,
    durations: Vec<Duration>,
    /// The longest time that has counted against the limit, and when that was.
    longest: Option<(Duration, Period)>,
    /// When the longest of the `durations` was.
    longest_election: Option<Period>,
}

/// A majority without a serving leader.
#[derive(Clone, Copy, Debug)]
struct LeaderlessPeriod {
    since: Instant,
    /// The same instant on the clock that leaves out stalls.
    reading: Instant,
    cause: VacancyCause,
    /// The highest term of the live servers when the vacancy began.
    term: Term,
}

/// What started or restarted the clock.
#[derive(Clone, Copy, Debug)]
enum VacancyCause {
    Constructed,
    Gone(ServerId),
    Came(ServerId),
    Reported(ServerId, Term),
    NetworkChanged,
}

const NEVER: Instant = Instant::from_micros(u64::MAX);

impl Default for Reelection {
    fn default() -> Reelection {
        Reelection { vacancy: None, deadline: NEVER, durations: Vec::new(), longest: None, longest_election: None }
    }
}

impl Reelection {
    /// Returns the duration of each election that ended with a serving leader. An election begins when a majority has
    /// no serving leader. It begins again when the set of live servers changes.
    pub(in crate::tester::rules) fn durations(&self) -> &[Duration] {
        &self.durations
    }

    /// Returns the longest time that has counted against the limit.
    pub(in crate::tester::rules) fn longest(&self) -> Option<Duration> {
        self.longest.map(|(time, _)| time)
    }

    /// Returns when that was.
    pub(in crate::tester::rules) fn longest_period(&self) -> Option<Period> {
        self.longest.map(|(_, period)| period)
    }

    /// Returns when the longest election was, whether or not the limit applied to it.
    pub(in crate::tester::rules) fn longest_election(&self) -> Option<Period> {
        self.longest_election
    }

    /// Notes how long the current vacancy has lasted, if the limit applies to it.
    pub(in crate::tester::rules) fn measure(&mut self, world: &ObservedState, at: Instant) {
        if let Some(vacancy) = self.vacancy.filter(|_| self.deadline != NEVER) {
            let now = world.stalls().cluster.read(at).max(vacancy.reading);
            let time = now.since(vacancy.reading);
            if Some(time) > self.longest() {
                self.longest = Some((time, [vacancy.since, at]));
            }
        }
    }

    /// Handles a report, which may end an election or make one necessary.
    fn reported(&mut self, world: &ObservedState, at: Instant, server: ServerId) {
        let members = world.members();
        match self.vacancy {
            None => {
                let term = members.live().find(|(live, _)| live.server == server).map_or(0, |(_, term)| term);
                self.begin_if_vacant(world, at, VacancyCause::Reported(server, term));
            }
            Some(vacancy) if !is_vacant(members) => {
                let duration = at.since(vacancy.since);
                if self.longest_election.is_none_or(|[first, last]| duration > last.since(first)) {
                    self.longest_election = Some([vacancy.since, at]);
                }
                self.durations.push(duration);
                self.vacancy = None;
            }
            Some(_) => {}
        }
    }

    /// Restarts the clock, because a different set of servers can communicate now. If a leader came back, it was not
    /// elected, so this records no duration.
    fn live_changed(&mut self, world: &ObservedState, at: Instant, server: ServerId) {
        let members = world.members();
        self.vacancy = None;
        let cause = if members.is_live(server) { VacancyCause::Came(server) } else { VacancyCause::Gone(server) };
        self.begin_if_vacant(world, at, cause);
    }

    /// Restarts the clock when the network becomes reliable. The time during which messages were lost does not count.
    fn network_changed(&mut self, world: &ObservedState, at: Instant) {
        let members = world.members();
        if members.is_network_steady() && self.vacancy.is_some() {
            self.begin_if_vacant(world, at, VacancyCause::NetworkChanged);
        }
    }

    fn begin_if_vacant(&mut self, world: &ObservedState, at: Instant, cause: VacancyCause) {
        let members = world.members();
        if is_vacant(members) {
            self.vacancy = Some(LeaderlessPeriod {
                since: at,
                reading: world.stalls().cluster.read(at),
                cause,
                term: highest_term(members),
            });
        }
    }

    #[cold]
    fn late(&self, members: &MemberTracker, lag: Duration) -> Violation {
        let servers: Vec<ServerId> = members.live().map(|(live, _)| live.server).collect();
        let mut evidence = Vec::new();
        if let Some(vacancy) = self.vacancy {
            evidence.push(vacancy.fact(servers.clone(), members.servers()));
            evidence.push(Fact::TermsRose { rise: highest_term(members).saturating_sub(vacancy.term) });
        }
        let (seconds, terms) = (ELECTION_BOUND.as_secs(), members.live().collect());
        evidence.push(Fact::StillNobodyServes { seconds, terms });
        Violation { rule: RULE, at: self.deadline + lag, servers, evidence }
    }
}

fn highest_term(members: &MemberTracker) -> Term {
    members.live().map(|(_, term)| term).max().unwrap_or(0)
}

fn is_vacant(members: &MemberTracker) -> bool {
    members.is_constructed() && members.has_quorum() && members.serving_leader().is_none()
}

impl LeaderlessPeriod {
    /// Says when and why the vacancy began, and which of `all` servers could communicate.
    fn fact(self, servers: Vec<ServerId>, all: usize) -> Fact {
        let at = self.since;
        match self.cause {
            VacancyCause::Constructed => Fact::LeaderlessSinceStart { at, servers, all },
            VacancyCause::Gone(failed) => Fact::LeaderlessSinceFailure { failed, at, servers, all },
            VacancyCause::Came(connected) => Fact::LeaderlessSinceConnection { connected, at, servers, all },
            VacancyCause::Reported(server, term) => Fact::LeaderlessSinceReport { server, term, at, servers, all },
            VacancyCause::NetworkChanged => Fact::LeaderlessSinceReliable { at, servers, all },
        }
    }
}

impl Checker for Reelection {
    const RULES: &'static [Rule] = &[Rule {
        name: RULE,
        says: "On a reliable network, a majority that can communicate has a leader within 5 s.",
        source: "lab 2A",
        needs: RuleNeeds::Nothing,
        severity: Severity::Requirement,
        of_course: true,
    }];
    const EVENTS: EventMask = EventMask::CLUSTER.and(EventMask::STATE);

    const HAS_CLOCK: bool = true;
    const MEASURES: bool = true;

    #[inline]
    fn check_clock(&mut self, world: &ObservedState, at: Instant) -> Result<(), Violation> {
        let clock = &world.stalls().cluster;
        if at < self.deadline || clock.read(at) < self.deadline {
            return Ok(());
        }
        // The run can end here. Its longest vacancy must include this one, or the summary would call the limit kept.
        self.measure(world, at);
        Err(self.late(world.members(), clock.lag(at)))
    }

    fn observe(&mut self, world: &ObservedState, at: Instant, _: &TraceEvent<'_>) -> Result<(), Violation> {
        self.measure(world, at);
        let members = world.members();
        match members.change() {
            MembershipChange::Nothing => return Ok(()),
            MembershipChange::Report(server) => self.reported(world, at, server.server),
            MembershipChange::Live(server) => self.live_changed(world, at, server),
            MembershipChange::Constructed => self.begin_if_vacant(world, at, VacancyCause::Constructed),
            MembershipChange::Network => self.network_changed(world, at),
        }
        self.deadline = match self.vacancy {
            Some(vacancy) if members.is_network_steady() => vacancy.reading + ELECTION_BOUND,
            _ => NEVER,
        };
        Ok(())
    }

    fn finish(&mut self, world: &ObservedState, at: Instant) -> Result<(), Violation> {
        self.check_clock(world, at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tester::rules::history::{TestHistoryBuilder, assert_says};

    fn cluster(servers: usize) -> TestHistoryBuilder<Reelection> {
        TestHistoryBuilder::new(Reelection::default(), servers)
    }

    /// Three servers. S0 leads term 1 from 300 ms on.
    fn led() -> TestHistoryBuilder<Reelection> {
        let mut history = cluster(3);
        history.at(300).elected(0, 1);
        history
    }

    fn durations(history: &mut TestHistoryBuilder<Reelection>) -> Vec<u64> {
        history.legal().durations().iter().map(|duration| duration.as_millis() as u64).collect()
    }

    #[test]
    fn timely_elections_are_legal_and_measured() {
        let mut history = led();
        history.at(1_000).disconnect(0).at(1_400).state(1, 2, false).at(1_410).state(1, 2, true).at(9_000);
        assert_eq!(durations(&mut history), [300, 410]);
    }

    #[test]
    fn time_limit_starts_after_construction() {
        let mut history = cluster(3);
        history.at(5_001).state(0, 1, true);
        assert_says(&history.illegal(5_000, &[0, 1, 2]), "all servers were running at 000.000000");
    }

    #[test]
    fn nothing_is_checked_before_construction() {
        let mut history = TestHistoryBuilder::unborn(Reelection::default(), 3);
        (0..3).for_each(|number| {
            history.start(number).state(number, 0, false).connect(number);
        });
        history.at(60_000).legal();
    }

    #[test]
    fn election_after_exactly_five_seconds_is_illegal() {
        led().at(1_000).disconnect(0).at_micros(5_999_999).state(1, 2, true).legal();
        let mut history = led();
        history.at(1_000).disconnect(0).at(6_000).state(1, 2, true);
        let violation = history.illegal(6_000, &[1, 2]);
        assert_says(&violation, "S0 crashed or was disconnected at 001.000000; since then 2 of 3 servers [S1, S2]");
        assert_says(&violation, "since then none of them has begun a new term");
        assert_says(&violation, "5 s later, none of them leads the newest term: S1.1 in term 1, S2.1 in term 1");
    }

    #[test]
    fn time_limit_is_checked_when_the_run_ends() {
        led().at(1_000).crash(0).at(5_999).legal();
        led().at(1_000).crash(0).at(7_000).illegal(6_000, &[1, 2]);
    }

    #[test]
    fn vacancy_that_breaks_the_limit_is_the_longest() {
        let mut history = led();
        history.at(1_000).crash(0).at(7_000).illegal(6_000, &[1, 2]);
        assert_eq!(history.checker.longest(), Some(Duration::from_secs(6)));
    }

    #[test]
    fn time_limit_needs_a_majority() {
        let mut history = led();
        history.at(1_000).disconnect(0).at(3_000).disconnect(1).at(60_000).connect(1).at(60_300).state(2, 5, true);
        assert_eq!(durations(&mut history), [300, 300]);
    }

    #[test]
    fn change_of_live_servers_restarts_the_time_limit() {
        let mut history = cluster(5);
        history.at(300).elected(0, 1).at(1_000).disconnect(0).at(5_500).crash(1).at(9_000).start(1).state(1, 1, false);
        history.connect(1).at(13_900).state(1, 2, true);
        assert_eq!(durations(&mut history), [300, 4_900]);
    }

    #[test]
    fn crash_of_a_disconnected_server_changes_nothing() {
        // S0 is already disconnected, so its crash and its restart make no difference.
        led().at(1_000).disconnect(0).at(4_000).crash(0).at(5_000).start(0).at(7_000).illegal(6_000, &[1, 2]);
    }

    #[test]
    fn disconnected_leader_does_not_count() {
        let mut history = led();
        history.at(1_000).disconnect(0).at(2_000).state(0, 1, true).at(6_500).illegal(6_000, &[1, 2]);
    }

    #[test]
    fn leader_with_an_outdated_term_does_not_count() {
        let mut history = led();
        history.at(1_000).state(2, 9, false).at(6_500);
        assert_says(&history.illegal(6_000, &[0, 1, 2]), "S2 reported term 9 without leading it at 001.000000");
    }

    #[test]
    fn reconnected_leader_is_not_a_new_election() {
        let mut history = led();
        history.at(1_000).disconnect(0).at(2_000).connect(0).at(60_000);
        assert_eq!(durations(&mut history), [300]);
    }

    #[test]
    fn elections_on_unreliable_networks_are_only_measured() {
        for (reliable, reordering) in [(false, false), (true, true), (false, true)] {
            let mut history = led();
            history.at(500).network(reliable, reordering).at(1_000).disconnect(0).at(9_000).state(1, 2, true);
            assert_eq!(durations(&mut history), [300, 8_000]);
        }
    }

    #[test]
    fn reliable_network_restarts_the_time_limit() {
        let mut history = led();
        history
            .network(false, false)
            .at(1_000)
            .disconnect(0)
            .at(4_000)
            .network(true, false)
            .at(8_900)
            .state(1, 2, true);
        assert_eq!(durations(&mut history), [300, 4_900]);
        let mut history = led();
        history.network(false, false).at(1_000).disconnect(0).at(4_000).network(true, false).at(9_000);
        assert_says(&history.illegal(9_000, &[1, 2]), "the network became reliable at 004.000000");
    }

    #[test]
    fn setting_a_reliable_network_reliable_changes_nothing() {
        led().at(1_000).disconnect(0).at(4_000).network(true, false).at(7_000).illegal(6_000, &[1, 2]);
    }

    #[test]
    fn only_stalls_of_live_servers_during_the_election_are_left_out() {
        let stalled = || {
            let mut history = led();
            history.at(500).stall(1).at(509).end_stall(1).at(1_000).disconnect(0).stall(0).at(1_009).end_stall(0);
            history.at(2_000).stall(1).at(2_002).stall(2).at(2_003).end_stall(1).at(2_004).end_stall(2);
            history
        };
        assert_eq!(durations(stalled().at(6_003).state(1, 2, true)), [300, 5_003]);
        stalled().at(6_004).state(1, 2, true).illegal(6_004, &[1, 2]);
    }

    #[test]
    fn stall_ends_with_its_server() {
        led().at(1_000).stall(0).crash(0).start(0).connect(0).at(7_000).illegal(6_000, &[0, 1, 2]);
    }
}
