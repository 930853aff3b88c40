//! Checks of leaders and terms (`lab-spec` §2.10).

use std::collections::BTreeMap;
use std::time::Duration;

use super::actions::ScenarioAction;
use super::cluster::Cluster;
use super::{Check, Step};
use crate::api::ServerState;
use crate::sim::base::{ServerId, Term};
use crate::sim::evidence::Fact;

/// Number of times that `check_one_leader` looks for a leader.
const ROUNDS: usize = 10;

/// The first and the longest pause until the tester looks again whether `GetState` has returned.
const FIRST_PAUSE: Duration = Duration::from_micros(100);
const LONGEST_PAUSE: Duration = Duration::from_millis(10);

impl Cluster {
    /// Calls `GetState` of a server in Go, and waits until it has returned. The course's tester hangs if it never does.
    async fn get_state(&self, server: ServerId) {
        let open_call = || self.running(server).and_then(|running| running.raft.raft().open_get_state());
        if self.settings.factory.predicts_go_test() {
            self.ask(server, |raft| raft.call_get_state());
        }
        let Some(call) = open_call() else { return };
        let mut pause = FIRST_PAUSE;
        while open_call() == Some(call) {
            self.sleep(pause).await;
            pause = LONGEST_PAUSE.min(2 * pause);
        }
    }

    /// Makes the calls with which the course's tester checks the leaders or the terms of the connected servers.
    pub(crate) async fn ask_connected(&self) {
        for server in self.connected_servers().collect::<Vec<_>>() {
            self.get_state(server).await;
        }
    }

    /// The same for its checks of all servers.
    pub(crate) async fn ask_all(&self) {
        for server in self.servers() {
            self.get_state(server).await;
        }
    }

    /// Like [`Cluster::any_leader`], with the calls of the course's tester.
    pub(crate) async fn ask_for_leader(&self) -> Option<ServerId> {
        for server in self.servers() {
            self.get_state(server).await;
            if self.state(server).is_some_and(|state| state.is_leader) {
                return Some(server);
            }
        }
        None
    }

    /// Waits until a connected server is the leader, and returns it. If there are leaders in different terms, returns
    /// the one with the highest term. Looks at most ten times, every 450 to 549 ms.
    ///
    /// # Errors
    /// If two connected servers are leaders in the same term, or if there is no leader at any of the ten looks.
    pub async fn check_one_leader(&self) -> Step<ServerId> {
        self.record(|| ScenarioAction::FindLeader);
        let (began, mut terms) = (self.now(), Vec::new());
        for _ in 0..ROUNDS {
            let pause = self.random(|random| random.millis(450..=549));
            self.sleep(pause).await;
            self.ask_connected().await;
            let states = self.connected_states();
            terms.extend(states.iter().map(|(_, state)| state.term).max());
            if let Some(leader) = self.find_leader(&states)? {
                return Ok(leader);
            }
        }
        let connected: Vec<ServerId> = self.connected_servers().collect();
        let mut evidence = vec![Fact::NobodyLed { servers: connected.clone(), looks: ROUNDS }];
        if let [first, .., last] = terms[..] {
            evidence.push(Fact::TermsRose { rise: last.saturating_sub(first) });
        }
        evidence.push(self.waited(began, None));
        self.fail_check(Check::OneLeader, connected, evidence)
    }

    /// Returns the leader with the highest term among these states.
    fn find_leader(&self, states: &[(ServerId, ServerState)]) -> Step<Option<ServerId>> {
        let mut leaders: BTreeMap<Term, Vec<ServerId>> = BTreeMap::new();
        for (server, state) in states.iter().filter(|(_, state)| state.is_leader) {
            leaders.entry(state.term).or_default().push(*server);
        }
        for (term, servers) in &leaders {
            let several = || Fact::SeveralLead { servers: servers.clone(), term: *term };
            self.require(servers.len() == 1, Check::OneLeader, servers, several)?;
        }
        Ok(leaders.last_key_value().map(|(_, servers)| servers[0]))
    }

    /// Returns the term of all connected servers.
    ///
    /// # Errors
    /// If their terms differ, or if no server is connected.
    pub fn check_terms(&self) -> Step<Term> {
        let terms: Vec<(ServerId, Term)> =
            self.connected_states().into_iter().map(|(server, state)| (server, state.term)).collect();
        let Some(&(_, term)) = terms.first() else {
            return self.fail_check(Check::SameTerm, vec![], vec![Fact::NobodyConnected {}]);
        };
        let servers: Vec<ServerId> = terms.iter().map(|(server, _)| *server).collect();
        let evidence = || Fact::TermsDiffer { terms: terms.clone() };
        self.require(terms.iter().all(|(_, other)| *other == term), Check::SameTerm, &servers, evidence)?;
        Ok(term)
    }

    /// Returns the states that the connected servers report.
    fn connected_states(&self) -> Vec<(ServerId, ServerState)> {
        self.connected_servers().filter_map(|server| Some((server, self.state(server)?))).collect()
    }

    /// Checks that no connected server is the leader.
    ///
    /// # Errors
    /// If one is.
    pub fn check_no_leader(&self) -> Step {
        let leads = |server: &ServerId| self.state(*server).is_some_and(|state| state.is_leader);
        match self.connected_servers().find(leads) {
            Some(leader) => self.fail_check(Check::NoLeader, vec![leader], vec![Fact::LeadsWithoutMajority { leader }]),
            None => Ok(()),
        }
    }

    /// Returns the state that a server reports. None if it is down or paused.
    pub fn state(&self, server: ServerId) -> Option<ServerState> {
        self.ask(server, |raft| raft.state())
    }

    /// Returns whether any server that is up has a term other than `term`.
    pub fn term_moved(&self, term: Term) -> bool {
        self.servers().filter_map(|server| self.state(server)).any(|state| state.term != term)
    }

    /// Sleeps for `factor` times 1000 ms, which the tester takes as an election timeout.
    pub async fn sleep_elections(&self, factor: u32) {
        self.sleep(ELECTION_TIMEOUT * factor).await;
    }

    pub(super) fn connected_servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.servers().filter(|server| self.is_connected(*server))
    }
}

/// `RaftElectionTimeout`: a constant of the tester. Raft never sees it.
const ELECTION_TIMEOUT: Duration = Duration::from_millis(1_000);
