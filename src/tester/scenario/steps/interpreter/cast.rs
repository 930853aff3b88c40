//! Finds the servers that a step refers to.

use super::step_runner::StepRunner;
use crate::sim::base::{ServerId, ServerSet, Term};
use crate::sim::evidence::Fact;
use crate::sim::net::MessageFilter;
use crate::tester::cluster::library::Change;
use crate::tester::cluster::{Check, Step as Outcome};
use crate::tester::scenario::steering::term_of;
use crate::tester::scenario::steps::library::Changes;
use crate::tester::scenario::steps::messages::{Filter, Side};
use crate::tester::scenario::steps::servers::{Count, Group, Server, ServerRef, ServerSelector};

/// How many leaders of earlier terms a step finds before it stops looking for a new one.
const LOOKS: usize = 10;

impl StepRunner {
    /// Returns a server. Waits for a leader if necessary.
    pub(in crate::tester::scenario::steps) async fn server(&self, server: &Server) -> Outcome<ServerId> {
        let found = match &server.role {
            ServerRef::Number(number) => *number,
            ServerRef::Named(name) => self.names.borrow()[name],
            ServerRef::Leader => self.find_leader().await?,
            ServerRef::NewLeader => self.find_new_leader().await?,
            ServerRef::Any(group) => {
                let group = self.group(*group).await?;
                group[self.draw(|random| random.below(group.len() as u64)) as usize]
            }
        };
        Ok(self.t.after(found, server.after))
    }

    pub(in crate::tester::scenario::steps) async fn servers(&self, servers: &ServerSelector) -> Outcome<Vec<ServerId>> {
        match servers {
            ServerSelector::These(servers) => self.list(servers).await,
            ServerSelector::AllBut(servers) => {
                let but = self.list(servers).await?;
                Ok(self.t.servers().filter(|server| !but.contains(server)).collect())
            }
            ServerSelector::Some(count, group) => {
                let mut servers = self.group(*group).await?;
                self.draw(|random| random.shuffle(&mut servers));
                servers.truncate(*count);
                servers.sort_unstable();
                Ok(servers)
            }
        }
    }

    pub(super) async fn change(&self, Changes(named): &Changes) -> Outcome<Change> {
        let mut sets = [ServerSet::default(); 3];
        for (set, servers) in sets.iter_mut().zip(named) {
            if let Some(servers) = servers {
                *set = self.servers(servers).await?.into_iter().collect();
            }
        }
        let [learners, voters, removed] = sets;
        Ok(Change { voters, learners, removed })
    }

    async fn list(&self, servers: &[Server]) -> Outcome<Vec<ServerId>> {
        let mut found = Vec::new();
        for server in servers {
            found.push(self.server(server).await?);
        }
        Ok(found)
    }

    /// Returns the members of a group, which is never empty.
    async fn group(&self, group: Group) -> Outcome<Vec<ServerId>> {
        let all: Vec<ServerId> = self.t.servers().collect();
        if group == Group::Servers {
            return Ok(all);
        }
        let leader = self.find_leader().await?;
        let follows =
            |server: &ServerId| *server != leader && self.t.is_running(*server) && self.t.is_connected(*server);
        let followers: Vec<ServerId> = self.t.members().all().iter().filter(follows).collect();
        // A cluster of one server has no followers.
        Ok(if followers.is_empty() { vec![leader] } else { followers })
    }

    pub(super) async fn find_leader(&self) -> Outcome<ServerId> {
        match self.leader.get() {
            Some(leader) => Ok(leader),
            None => Ok(self.found(self.t.check_one_leader().await?)),
        }
    }

    async fn find_new_leader(&self) -> Outcome<ServerId> {
        let began = self.t.now();
        for _ in 0..LOOKS {
            let leader = self.t.check_one_leader().await?;
            if term_of(&self.t, leader) > self.term() {
                return Ok(self.found(leader));
            }
        }
        let evidence = vec![Fact::NoLaterLeader { term: self.term(), looks: LOOKS }, self.t.waited(began, None)];
        self.t.fail_check(Check::OneLeader, vec![], evidence)
    }

    fn term(&self) -> Term {
        self.terms.borrow().get(&self.t.gid()).copied().unwrap_or(0)
    }

    /// Remembers a leader and its term.
    fn found(&self, leader: ServerId) -> ServerId {
        self.leader.set(Some(leader));
        let term = self.term().max(term_of(&self.t, leader));
        self.terms.borrow_mut().insert(self.t.gid(), term);
        leader
    }

    pub(in crate::tester::scenario::steps) fn count(&self, count: Option<Count>) -> usize {
        match count {
            None | Some(Count::All) => self.t.members().all().len(),
            Some(Count::Some(count)) => count,
        }
    }

    /// Returns the filter for the network.
    pub(in crate::tester::scenario::steps) async fn messages(&self, filter: &Filter) -> Outcome<MessageFilter> {
        let mut messages = match filter.side {
            Side::Requests => MessageFilter::REQUESTS,
            Side::Replies => MessageFilter::REPLIES,
            Side::ClientRequests => MessageFilter::CLIENT_REQUESTS,
            Side::ClientReplies => MessageFilter { replies: true, ..MessageFilter::CLIENT_REQUESTS },
        };
        if let Some(kind) = filter.kind {
            messages = messages.of(kind);
        }
        if let Some(accepting) = filter.accepting {
            messages = messages.accepting(accepting);
        }
        if filter.with_entries {
            messages = messages.with_entries();
        }
        if let Some(from) = &filter.from {
            messages = messages.from(self.server(from).await?);
        }
        if let Some(to) = &filter.to {
            messages = messages.to(self.server(to).await?);
        }
        Ok(messages)
    }
}
