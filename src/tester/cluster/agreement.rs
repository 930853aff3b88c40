//! Submitting commands, and waiting until they are applied (`lab-spec` §2.11 to §2.13).

use std::collections::BTreeSet;
use std::time::Duration;

use super::actions::{Retry, ScenarioAction};
use super::cluster::Cluster;
use super::{Check, Step};
use crate::api::{Started, Submitted};
use crate::sim::base::{Command, Incarnation, Index, Instant, ServerId, Term};
use crate::sim::evidence::Fact;
use crate::sim::trace::TraceEvent;

impl Cluster {
    /// Submits `command` to a server. Returns none if the server is not the leader, is down or paused, or crashes
    /// during the call.
    pub async fn submit(&self, server: ServerId, command: Command) -> Option<Started> {
        let running = self.running(server)?;
        let started = match self.ask(server, |raft| raft.submit(command.clone()))? {
            Submitted::Answered(answer) => answer?,
            Submitted::Waits(call) => self.late_answer(running.life.incarnation, call).await?,
        };
        let Started { index, term } = started;
        self.record(|| ScenarioAction::Submit(server, command.clone()));
        self.trace.record(&TraceEvent::CommandAccepted {
            server: running.life.incarnation,
            index,
            term,
            command: &command,
        });
        Some(started)
    }

    /// Waits for the answer to a call. Returns none if the server is not the leader, or crashes.
    async fn late_answer(&self, life: Incarnation, call: u32) -> Option<Started> {
        loop {
            let running = self.running(life.server).filter(|running| running.life.incarnation == life)?;
            match running.raft.raft().answer(call) {
                Ok(answer) => return answer,
                Err(later) => self.sim.sleep_until(later).await,
            }
        }
    }

    /// Submits `command` to the leader, and waits until at least `expected` servers have applied it. Returns the
    /// command's index.
    ///
    /// # Errors
    /// If this does not happen within ten seconds, or within two seconds of the first submission if `retry` is
    /// forbidden. The tester of another course can have other limits.
    pub async fn one(&self, command: Command, expected: usize, retry: Retry) -> Step<Index> {
        self.record(|| ScenarioAction::Agree(command.clone(), expected, retry));
        let began = self.now();
        let mut asked = ServerId::new(0);
        let mut attempts = Vec::new();
        while self.now() - began < self.settings.tester.agreement {
            let Some((leader, started)) = self.submit_to_leader(&command, &mut asked).await else {
                self.sleep(Duration::from_millis(50)).await;
                continue;
            };
            attempts.push((self.now(), leader, started));
            if self.applied_in_time(started.index, &command, expected).await? {
                return Ok(started.index);
            }
            if retry == Retry::Forbidden {
                break;
            }
        }
        self.no_agreement(&command, expected, began, &attempts)
    }

    /// Submits `command` to one connected server after the other, until one accepts it. Each round continues after
    /// the server that was last asked.
    async fn submit_to_leader(&self, command: &Command, asked: &mut ServerId) -> Option<(ServerId, Started)> {
        for _ in self.servers() {
            *asked = self.after(*asked, 1);
            if !self.is_connected(*asked) {
                continue;
            }
            if let Some(started) = self.submit(*asked, command.clone()).await {
                return Some((*asked, started));
            }
        }
        None
    }

    /// Returns whether `expected` servers apply `command` at `index` within the time for one submission.
    async fn applied_in_time(&self, index: Index, command: &Command, expected: usize) -> Step<bool> {
        let began = self.now();
        while self.now() - began < self.settings.tester.attempt {
            let (count, value) = self.n_committed(index)?;
            if count > 0 && count >= expected && value.as_ref() == Some(command) {
                return Ok(true);
            }
            self.sleep(Duration::from_millis(20)).await;
        }
        Ok(false)
    }

    fn no_agreement(
        &self,
        command: &Command,
        expected: usize,
        began: Instant,
        attempts: &[(Instant, ServerId, Started)],
    ) -> Step<Index> {
        let limit = Some(self.settings.tester.attempt).filter(|_| !attempts.is_empty());
        let mut evidence =
            vec![Fact::NoAgreement { command: command.to_string(), servers: expected }, self.waited(began, limit)];
        for &(at, leader, Started { index, term }) in attempts {
            let applied_by = self.servers().filter(|server| self.has_applied(*server, index, command)).collect();
            evidence.push(Fact::Attempt { at, leader, index, term, applied_by });
        }
        if let Some((.., last)) = attempts.last() {
            evidence.extend(self.not_delivered(last.index));
        }
        if attempts.is_empty() {
            evidence.push(Fact::NobodyClaimedToLead { servers: self.connected_servers().collect() });
        }
        let leaders: BTreeSet<ServerId> = attempts.iter().map(|(_, leader, _)| *leader).collect();
        self.fail_check(Check::One, leaders.into_iter().collect(), evidence)
    }

    /// Names the servers whose own commit index includes `index`, but which have not applied it. None if there are no
    /// such servers.
    fn not_delivered(&self, index: Index) -> Option<Fact> {
        let is_late = |server: &ServerId| {
            let committed = self.running(*server).and_then(|running| running.raft.commit_index());
            let has_committed = committed.is_some_and(|committed| committed >= index);
            has_committed && self.record.borrow().get(*server, index).is_none()
        };
        let late: Vec<ServerId> = self.servers().filter(is_late).collect();
        (!late.is_empty()).then_some(Fact::CommittedButNotApplied { index, servers: late })
    }

    pub(crate) fn last_applied(&self, server: ServerId) -> Index {
        self.record.borrow().last_applied(server)
    }

    pub(crate) fn has_applied(&self, server: ServerId, index: Index, command: &Command) -> bool {
        self.record.borrow().get(server, index) == Some(command)
    }

    /// Returns how many servers have applied a command at `index`, and this command. This includes servers that are
    /// cut off or down.
    ///
    /// # Errors
    /// If the servers have applied different commands.
    pub fn n_committed(&self, index: Index) -> Step<(usize, Option<Command>)> {
        let record = self.record.borrow();
        let mut count = 0;
        let mut first: Option<(ServerId, &Command)> = None;
        for server in self.servers() {
            let Some(command) = record.get(server, index) else { continue };
            count += 1;
            let (other, agreed) = *first.get_or_insert((server, command));
            let evidence = || {
                let (command, other_command) = (command.to_string(), agreed.to_string());
                Fact::AppliedDifferently { server, command, index, other, other_command }
            };
            self.require(command == agreed, Check::CommittedValues, &[server, other], evidence)?;
        }
        Ok((count, first.map(|(_, command)| command.clone())))
    }

    /// Waits until at least `expected` servers have applied a command at `index`, and returns this command. Returns
    /// none if a server's term exceeds `start_term` meanwhile.
    ///
    /// # Errors
    /// If this does not happen within about 30 s, or if the servers have applied different commands.
    pub async fn wait(&self, index: Index, expected: usize, start_term: Option<Term>) -> Step<Option<Command>> {
        let (began, mut pause) = (self.now(), Duration::from_millis(10));
        for _ in 0..30 {
            if self.n_committed(index)?.0 >= expected {
                break;
            }
            self.sleep(pause).await;
            if pause < Duration::from_secs(1) {
                pause *= 2;
            }
            if let Some(term) = start_term {
                self.ask_all().await;
                if self.term_beyond(term) {
                    return Ok(None);
                }
            }
        }
        self.applied_by_now(index, expected, began)
    }

    /// Returns the command at `index`, after a wait that `began` earlier.
    ///
    /// # Errors
    /// If fewer than `expected` servers have applied it, or if they have applied different commands.
    pub(crate) fn applied_by_now(&self, index: Index, expected: usize, began: Instant) -> Step<Option<Command>> {
        let (servers, command) = self.n_committed(index)?;
        if servers >= expected {
            return Ok(command);
        }
        let evidence = vec![Fact::AppliedByTooFew { servers, index, expected }, self.waited(began, None)];
        self.fail_check(Check::Wait, vec![], evidence)
    }

    fn term_beyond(&self, term: Term) -> bool {
        self.servers().filter_map(|server| self.state(server)).any(|state| state.term > term)
    }
}
