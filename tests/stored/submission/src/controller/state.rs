//! The state machine: all configurations, and how requests lead from one to the next.

use std::collections::BTreeMap;
use std::rc::Rc;

use raftlab::api::{Configuration, KvBoot, KvServer};
use serde::{Deserialize, Serialize};

use super::balance::rebalance;
use super::messages::{ClientId, ControllerRequest, Operation};
use super::replica::{Machine, Replica};

/// Creates a server.
pub(crate) fn make_server(boot: KvBoot) -> Rc<dyn KvServer> {
    let ctx = boot.ctx.clone();
    let replica = Replica::<State>::start(boot);
    let own = replica.clone();
    ctx.serve_clients(move |request: ControllerRequest| {
        let replica = own.clone();
        async move { replica.submit(&request).await }
    });
    replica
}

impl KvServer for Replica<State> {}

#[derive(Serialize, Deserialize)]
struct State {
    /// Configuration 0 and all later ones. Never empty.
    configurations: Vec<Configuration>,
    /// For each clerk, the number of its last change that was executed.
    sessions: BTreeMap<ClientId, u64>,
}

impl Default for State {
    fn default() -> State {
        State { configurations: vec![Configuration::default()], sessions: BTreeMap::new() }
    }
}

impl Machine for State {
    type Command = ControllerRequest;
    type Answer = Configuration;

    /// Returns the configuration that a Query asks for, or else the newest one.
    fn execute(&mut self, request: ControllerRequest) -> Configuration {
        let ControllerRequest { client_id, sequence, operation } = request;
        if let Operation::Query(number) = operation {
            return self.query(number).clone();
        }
        if self.is_new(client_id, sequence) {
            self.change(operation);
        }
        self.newest().clone()
    }
}

impl State {
    fn newest(&self) -> &Configuration {
        self.configurations.last().expect("there is configuration 0")
    }

    fn query(&self, number: Option<u64>) -> &Configuration {
        let known = number.and_then(|number| self.configurations.get(usize::try_from(number).ok()?));
        known.unwrap_or_else(|| self.newest())
    }

    /// Returns whether this change has not been executed yet. A copy of an older request can arrive late.
    fn is_new(&mut self, client_id: ClientId, sequence: u64) -> bool {
        let done = self.sessions.entry(client_id).or_default();
        let is_new = sequence > *done;
        *done = sequence.max(*done);
        is_new
    }

    fn change(&mut self, operation: Operation) {
        let mut next = self.newest().clone();
        next.number += 1;
        match operation {
            Operation::Join(groups) => {
                next.groups.extend(groups);
                rebalance(&mut next);
            }
            Operation::Leave(gids) => {
                next.groups.retain(|gid, _| !gids.contains(gid));
                rebalance(&mut next);
            }
            // The next Join or Leave may undo this.
            Operation::Move { shard, gid } => next.shards[shard] = gid,
            Operation::Query(_) => return,
        }
        self.configurations.push(next);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn execute(state: &mut State, sequence: u64, operation: Operation) -> Configuration {
        state.execute(ControllerRequest { client_id: 7, sequence, operation })
    }

    fn join(gid: u64) -> Operation {
        Operation::Join([(gid, vec!["a".to_owned()])].into())
    }

    #[test]
    fn every_change_creates_a_configuration() {
        let mut state = State::default();
        let one = execute(&mut state, 1, join(1));
        assert_eq!((one.number, one.shards), (1, [1; 10]));
        execute(&mut state, 2, join(2));
        let moved = execute(&mut state, 3, Operation::Move { shard: 9, gid: 2 });
        assert_eq!((moved.number, moved.shards), (3, [2, 2, 2, 2, 2, 1, 1, 1, 1, 2]));
        assert_eq!(execute(&mut state, 4, Operation::Leave(vec![1])).shards, [2; 10]);
        assert_eq!(execute(&mut state, 5, Operation::Query(Some(1))), one);
        assert_eq!(execute(&mut state, 6, Operation::Query(Some(99))).number, 4);
    }

    #[test]
    fn repeated_change_is_executed_once() {
        let mut state = State::default();
        execute(&mut state, 1, join(1));
        execute(&mut state, 2, Operation::Leave(vec![1]));
        assert_eq!(execute(&mut state, 1, join(1)).number, 2);
    }
}
