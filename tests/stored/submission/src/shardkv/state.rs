//! The state machine of a group: its shards, and those that it receives or gives away.

use std::collections::BTreeMap;

use raftlab::api::{Configuration, Gid, SHARDS, ShardState, shard_of};
use serde::{Deserialize, Serialize};

use super::messages::{ShardReply, ShardRequest, Transfer};
use super::part::Part;
use crate::controller::replica::Machine;

/// What the servers of a group execute in the same order.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Command {
    /// The first command of a leader. It changes nothing.
    Begin,
    /// A clerk's request.
    Request(ShardRequest),
    /// The next configuration. The second field is the group itself.
    Adopt(Configuration, Gid),
    /// The data of a shard that the group receives.
    Install(Transfer, Part),
    /// The next group has the data of a shard.
    Discard(Transfer),
    /// The previous group has discarded the data of a shard.
    Forget(Transfer),
}

/// Shards that change their group, each with the servers of the previous group.
pub(super) type Moves = Vec<(Transfer, Vec<String>)>;

#[derive(Debug, Default, Serialize, Deserialize)]
enum Shard {
    #[default]
    Absent,
    /// The group serves the shard.
    Served(Part),
    /// The group is responsible for the shard, but does not have its data yet. These servers have them.
    Awaited(Vec<String>),
}

#[derive(Default, Serialize, Deserialize)]
pub(super) struct State {
    configuration: Configuration,
    shards: [Shard; SHARDS],
    /// The data of shards that have another group now, until that group has them.
    leaving: BTreeMap<Transfer, Part>,
    /// Shards whose data have arrived, with the servers that can discard them.
    arrived: BTreeMap<Transfer, Vec<String>>,
}

impl Machine for State {
    type Command = Command;
    type Answer = ShardReply;

    /// The answer only has a meaning for requests of clerks.
    fn execute(&mut self, command: Command) -> ShardReply {
        match command {
            Command::Begin => {}
            Command::Request(request) => return self.serve(request),
            Command::Adopt(next, own) => self.adopt(next, own),
            Command::Install(transfer, part) => self.install(transfer, part),
            Command::Discard(transfer) => drop(self.leaving.remove(&transfer)),
            Command::Forget(transfer) => drop(self.arrived.remove(&transfer)),
        }
        ShardReply::Done(String::new())
    }
}

impl State {
    fn serve(&mut self, request: ShardRequest) -> ShardReply {
        match &mut self.shards[shard_of(request.operation.key())] {
            Shard::Served(part) => ShardReply::Done(part.execute(request)),
            Shard::Absent | Shard::Awaited(_) => ShardReply::WrongGroup,
        }
    }

    /// Returns the number of the next configuration. None while the data of a shard are still awaited, because
    /// the group may have to give them away in the next configuration.
    pub(super) fn next_configuration(&self) -> Option<u64> {
        let is_complete = !self.shards.iter().any(|shard| matches!(shard, Shard::Awaited(_)));
        is_complete.then_some(self.configuration.number + 1)
    }

    fn adopt(&mut self, next: Configuration, own: Gid) {
        // Several leaders may have submitted the same configuration.
        if self.next_configuration() != Some(next.number) {
            return;
        }
        for shard in 0..SHARDS {
            let (before, after) = (self.configuration.shards[shard], next.shards[shard]);
            if before == own && after != own {
                if let Shard::Served(part) = std::mem::take(&mut self.shards[shard]) {
                    self.leaving.insert(Transfer { configuration: next.number, shard }, part);
                }
            } else if before != own && after == own {
                self.shards[shard] = match self.configuration.groups.get(&before) {
                    Some(servers) => Shard::Awaited(servers.clone()),
                    None => Shard::Served(Part::default()),
                };
            }
        }
        self.configuration = next;
    }

    fn install(&mut self, transfer: Transfer, part: Part) {
        let shard = &mut self.shards[transfer.shard];
        if transfer.configuration == self.configuration.number
            && let Shard::Awaited(servers) = shard
        {
            self.arrived.insert(transfer, std::mem::take(servers));
            *shard = Shard::Served(part);
        }
    }

    /// Returns the shards whose data are awaited, each with the servers that have them.
    pub(super) fn awaited(&self) -> Moves {
        let configuration = self.configuration.number;
        let awaited = self.shards.iter().enumerate().filter_map(|(shard, state)| match state {
            Shard::Awaited(servers) => Some((Transfer { configuration, shard }, servers.clone())),
            _ => None,
        });
        awaited.collect()
    }

    /// Returns the shards whose data have arrived, each with the servers that can discard them.
    pub(super) fn arrived(&self) -> Moves {
        self.arrived.iter().map(|(transfer, servers)| (*transfer, servers.clone())).collect()
    }

    /// Returns what the group does with each shard.
    pub(super) fn shown(&self) -> [ShardState; SHARDS] {
        std::array::from_fn(|shard| match self.shards[shard] {
            Shard::Served(_) => ShardState::Served,
            Shard::Awaited(_) => ShardState::Awaited,
            Shard::Absent if self.leaving.keys().any(|transfer| transfer.shard == shard) => ShardState::Kept,
            Shard::Absent => ShardState::Absent,
        })
    }

    /// Returns the data of a shard that leaves the group.
    pub(super) fn leaving(&self, transfer: Transfer) -> Option<Part> {
        self.leaving.get(&transfer).cloned()
    }

    /// Returns whether the group has adopted this configuration, and has no data for this transfer any more.
    pub(super) fn has_discarded(&self, transfer: Transfer) -> bool {
        transfer.configuration <= self.configuration.number && !self.leaving.contains_key(&transfer)
    }
}
