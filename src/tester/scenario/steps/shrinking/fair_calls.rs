//! Whether a correct service can complete calls, whatever happens to its servers.

use std::collections::BTreeSet;

use crate::sim::base::{ClientId, Gid};
use crate::tester::cluster::LabKind;
use crate::tester::scenario::steps::block::StepLine;
use crate::tester::scenario::steps::servers::Client;
use crate::tester::scenario::steps::table::Step;
use crate::tester::scenario::steps::value::Text;

/// What earlier steps have asked of a service.
#[derive(Default)]
pub(super) struct CallsSoFar {
    /// The groups that have joined the sharded service until 2024.
    members: BTreeSet<Gid>,
    /// The locks that clients have asked for, and not released.
    locks: BTreeSet<(ClientId, String)>,
    /// Which client has asked for the second lock while it held the first.
    nested: BTreeSet<(ClientId, String, String)>,
    isolated: BTreeSet<ClientId>,
    /// The controllers whose last change may be unfinished.
    changing: BTreeSet<ClientId>,
    /// Whether a controller was isolated during a change, and no other has taken over. Shards may stay frozen.
    pub(super) has_open_change: bool,
}

impl CallsSoFar {
    /// Adds a step. Returns whether it can complete.
    pub(super) fn add(&mut self, step: &Step, lab: LabKind) -> bool {
        let call = step.operation().unwrap_or(step);
        let Some(client) = call.client() else {
            return step.blocks().iter().flat_map(|block| block.iter()).all(|line| self.add(&line.step, lab));
        };
        let is_blocked = self.isolated.contains(&client)
            || self.locks.iter().any(|(owner, _)| *owner != client)
            || self.has_open_change && !matches!(call, Step::TakeOver { .. });
        let is_valid = match (call, lab) {
            (Step::Join { groups, .. }, LabKind::Sharded) => groups.0.iter().all(|gid| self.members.insert(*gid)),
            (Step::Leave { groups, .. }, LabKind::Sharded) => {
                groups.0.iter().all(|gid| self.members.remove(gid)) && !self.members.is_empty()
            }
            (Step::Move { group, .. }, LabKind::Sharded) => self.members.contains(&group.0),
            (_, LabKind::Sharded) => call.key().is_none() || !self.members.is_empty(),
            (Step::Lock { name, .. }, _) => self.lock(client, &name.0),
            _ => {
                self.note(call, client, lab);
                true
            }
        };
        is_valid && !(step.is_call() && is_blocked)
    }

    fn note(&mut self, call: &Step, client: ClientId, lab: LabKind) {
        match call {
            Step::Unlock { name, .. } => _ = self.locks.remove(&(client, name.0.clone())),
            Step::Join { .. } | Step::Leave { .. } | Step::Move { .. } if lab == LabKind::MovingShards => {
                _ = self.changing.insert(client)
            }
            Step::Isolate { .. } => {
                self.isolated.insert(client);
                self.has_open_change |= self.changing.remove(&client);
            }
            Step::TakeOver { .. } if !self.isolated.contains(&client) && self.has_open_change => {
                self.has_open_change = false;
                self.changing.insert(client);
            }
            _ => {}
        }
    }

    /// Returns false if another client takes two locks in the opposite order.
    fn lock(&mut self, client: ClientId, name: &str) -> bool {
        for (_, held) in self.locks.iter().filter(|(owner, held)| *owner == client && held != name) {
            if self.nested.iter().any(|(other, first, second)| *other != client && first == name && second == held) {
                return false;
            }
            self.nested.insert((client, held.clone(), name.to_owned()));
        }
        self.locks.insert((client, name.to_owned()));
        true
    }
}

/// Returns the steps that release the locks which are still held after these steps, if several clients want them.
pub(super) fn missing_unlocks(lines: &[StepLine]) -> Vec<StepLine> {
    let mut calls = CallsSoFar::default();
    let mut clients = BTreeSet::new();
    for step in lines.iter().filter_map(|line| line.step.operation()) {
        if matches!(step, Step::Lock { .. } | Step::Unlock { .. }) {
            calls.add(step, LabKind::Lock);
            clients.insert(step.client());
        }
    }
    let unlock =
        |(client, name)| StepLine::of(Step::Unlock { name: Text(name), client: Some(Client(client)) }.in_background());
    calls.locks.into_iter().filter(|_| clients.len() > 1).map(unlock).collect()
}
