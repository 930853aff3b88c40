//! Turns the recorded calls of clients into steps. Clients do not wait for each other, so each call is in the background.

use std::collections::{BTreeMap, BTreeSet};

use super::recorded::{StepWriter, text};
use crate::sim::base;
use crate::sim::base::{ClientId, ControllerRequest, Instant, ServerId};
use crate::sim::trace::{CounterRequest, Invocation, ShardAssignment};
use crate::tester::cluster::ScenarioAction;
use crate::tester::scenario::steps::controller::{Gids, GroupNumber, Number, Shard};
use crate::tester::scenario::steps::servers::{CLIENTS, Client, Server, ServerSelector};
use crate::tester::scenario::steps::table::Step;

/// What the recording has shown of clients and controllers so far.
#[derive(Default)]
pub(super) struct Callers {
    /// Whether the first configuration is being stored. Steps only begin after that.
    pub(super) is_setting_up: bool,
    /// Each configuration that a controller has asked for, by its number. Competing ones share a number.
    configurations: BTreeMap<u64, Vec<ShardAssignment>>,
    pub(super) departed: BTreeSet<base::Gid>,
    isolated: BTreeSet<ClientId>,
}

/// Tests of memory have more clients than steps can name.
fn named(client: ClientId) -> Client {
    Client(ClientId::new(client.number() % CLIENTS))
}

fn by(client: ClientId) -> Option<Client> {
    (client.number() > 0).then(|| named(client))
}

fn get(client: ClientId, key: &str) -> Step {
    Step::Get { key: text(key), value: None, client: by(client), limit: None }
}

fn put(client: ClientId, key: &str, value: &str, version: Option<u64>) -> Step {
    Step::Put { key: text(key), value: text(value), version: version.map(Number), client: by(client), limit: None }
}

fn append(client: ClientId, key: &str, value: &str) -> Step {
    Step::Append { key: text(key), value: text(value), client: by(client), limit: None }
}

/// The names of a group's servers do not matter.
fn configure(request: &ControllerRequest, client: Option<Client>) -> Step {
    match request {
        ControllerRequest::Join(groups) => Step::Join { groups: Gids(groups.keys().copied().collect()), client },
        ControllerRequest::Leave(gids) => Step::Leave { groups: Gids(gids.clone()), client },
        ControllerRequest::Move { shard, gid } => Step::Move { shard: Shard(*shard), group: GroupNumber(*gid), client },
        ControllerRequest::Query(number) => Step::Query { number: number.map(Number), client },
    }
}

impl Callers {
    /// Returns the step that leads to a configuration. The tester changes one group or one shard at a time.
    fn change_to(&mut self, next: &ShardAssignment, client: Option<Client>) -> Option<Step> {
        let groups_of = |one: &ShardAssignment| BTreeSet::from_iter(one.groups.iter().copied());
        let groups = groups_of(next);
        self.configurations.entry(next.number).or_default().push(next.clone());
        let earlier = self.configurations.get(&next.number.checked_sub(1)?)?;
        let Some(changed) = earlier.iter().map(|old| &groups_of(old) ^ &groups).find(|changed| changed.len() == 1)
        else {
            let old = earlier.iter().find(|old| old.groups == next.groups)?;
            let shard = (0..base::SHARDS).find(|shard| old.shards[*shard] != next.shards[*shard])?;
            return Some(Step::Move { shard: Shard(shard), group: GroupNumber(next.shards[shard]), client });
        };
        let gid = *changed.first()?;
        if groups.contains(&gid) {
            self.departed.remove(&gid);
            return Some(Step::Join { groups: Gids(vec![gid]), client });
        }
        self.departed.insert(gid);
        Some(Step::Leave { groups: Gids(vec![gid]), client })
    }
}

impl StepWriter {
    pub(super) fn operate(&mut self, action: &ScenarioAction) {
        let step = match action {
            ScenarioAction::Get(client, key) => get(*client, key),
            ScenarioAction::Put(client, key, value) => put(*client, key, value, None),
            ScenarioAction::Append(client, key, value) => append(*client, key, value),
            ScenarioAction::Configure(client, request) => configure(request, by(*client)),
            _ => return,
        };
        self.step(step.in_background());
    }

    pub(super) fn invocation(&mut self, at: Instant, client: ClientId, invocation: &Invocation) {
        let step = match invocation {
            Invocation::Get(key) | Invocation::Read(key) => get(client, key),
            Invocation::Put { key, value, version } => put(client, key, value, Some(*version)),
            Invocation::Write(key, value) => put(client, key, value, None),
            Invocation::Append(key, value) => append(client, key, value),
            Invocation::Acquire(name) => Step::Lock { name: text(name), client: by(client) },
            Invocation::Release(name) => Step::Unlock { name: text(name), client: by(client) },
            Invocation::Submit(server, request) => {
                // The counter panics at a `Dec`, which a correct solution may commit in a smaller test.
                let request = if *request == CounterRequest::Dec { CounterRequest::Null } else { *request };
                Step::Submit { request, server: Some(Server::from(*server)), client: by(client) }
            }
            Invocation::InitController => Step::TakeOver { client: named(client) },
            Invocation::InitConfig(next) | Invocation::ChangeConfigTo(next) => {
                self.callers.is_setting_up = matches!(invocation, Invocation::InitConfig(_));
                let Some(step) = self.callers.change_to(next, by(client)) else { return };
                step
            }
            // Joining and leaving include their queries.
            Invocation::Query => return,
        };
        self.wait_until(at);
        self.step(step.in_background());
    }

    pub(super) fn isolate(&mut self, at: Instant, client: ClientId) {
        if self.callers.isolated.insert(client) {
            self.wait_until(at);
            self.step(Step::Isolate { client: named(client) });
        }
    }

    pub(super) fn reach(&mut self, client: ClientId, servers: &[ServerId]) {
        let was_isolated = self.callers.isolated.remove(&client);
        if self.lab.has_raft() && !self.lab.has_groups() && (1..self.servers).contains(&servers.len()) {
            let servers = ServerSelector::These(servers.iter().copied().map(Server::from).collect());
            self.step(Step::Reach { client: named(client), servers });
        } else if was_isolated {
            self.step(Step::Reach { client: named(client), servers: ServerSelector::AllBut(vec![]) });
        }
    }
}
