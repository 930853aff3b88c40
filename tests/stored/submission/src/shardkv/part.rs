//! The data of one shard. They move together, so that no request is executed again by the next group.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::messages::{ClientId, Operation, ShardRequest};

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub(super) struct Part {
    values: BTreeMap<String, String>,
    /// For each clerk, the number of its last write that was executed.
    sessions: BTreeMap<ClientId, u64>,
}

impl Part {
    /// Executes a request. Returns the value that a Get has read.
    pub(super) fn execute(&mut self, request: ShardRequest) -> String {
        let ShardRequest { client_id, sequence, operation } = request;
        // A read changes nothing, so it can be executed again.
        if let Operation::Get { key } = operation {
            return self.values.get(&key).cloned().unwrap_or_default();
        }
        let done = self.sessions.entry(client_id).or_default();
        if sequence > *done {
            *done = sequence;
            self.write(operation);
        }
        String::new()
    }

    fn write(&mut self, operation: Operation) {
        match operation {
            Operation::Put { key, value } => drop(self.values.insert(key, value)),
            Operation::Append { key, value } => self.values.entry(key).or_default().push_str(&value),
            Operation::Get { .. } => {}
        }
    }
}
