//! The replicated state machine: the values, and the last write of each client.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::messages::{ClientId, ClientRequest, Operation};

/// The state that depends on the log. All servers that have applied the same entries have the same
/// state. Because the maps are ordered, its encoding is also the same.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct State {
    values: BTreeMap<String, String>,
    /// For each client, the number of its last write that was executed. One number is enough, because a
    /// clerk only has one call at a time. Replies are not stored, because writes return nothing, and reads
    /// can be repeated.
    sessions: BTreeMap<ClientId, u64>,
}

impl State {
    /// Executes a committed request. Returns the value if it was a Get.
    pub(super) fn execute(&mut self, request: ClientRequest) -> &str {
        let ClientRequest { client_id, sequence, operation } = request;
        // A read changes nothing, so it can be executed several times.
        if let Operation::Get { key } = operation {
            return self.values.get(&key).map_or("", String::as_str);
        }
        if self.is_new(client_id, sequence) {
            self.write(operation);
        }
        ""
    }

    /// Returns whether this write was not executed before. A copy of an older request can arrive late.
    fn is_new(&mut self, client_id: ClientId, sequence: u64) -> bool {
        let done = self.sessions.entry(client_id).or_default();
        let is_new = sequence > *done;
        *done = sequence.max(*done);
        is_new
    }

    fn write(&mut self, operation: Operation) {
        match operation {
            Operation::Put { key, value } => {
                self.values.insert(key, value);
            }
            Operation::Append { key, value } => self.values.entry(key).or_default().push_str(&value),
            Operation::Get { .. } => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn get(state: &mut State, key: &str) -> String {
        state
            .execute(ClientRequest { client_id: 9, sequence: 1, operation: Operation::Get { key: key.to_owned() } })
            .to_owned()
    }

    fn append(state: &mut State, client_id: ClientId, sequence: u64, value: &str) {
        let operation = Operation::Append { key: "k".to_owned(), value: value.to_owned() };
        assert_eq!(state.execute(ClientRequest { client_id, sequence, operation }), "");
    }

    #[test]
    fn repeated_write_is_executed_once() {
        let mut state = State::default();
        for (client_id, sequence, value) in [(1, 1, "a"), (1, 1, "a"), (2, 1, "b"), (1, 2, "c"), (1, 1, "a")] {
            append(&mut state, client_id, sequence, value);
        }
        assert_eq!(get(&mut state, "k"), "abc");
    }

    #[test]
    fn put_replaces_the_value_of_a_key() {
        let mut state = State::default();
        append(&mut state, 1, 1, "a");
        let operation = Operation::Put { key: "k".to_owned(), value: "new".to_owned() };
        state.execute(ClientRequest { client_id: 1, sequence: 2, operation });
        assert_eq!((get(&mut state, "k"), get(&mut state, "other")), ("new".to_owned(), String::new()));
    }
}
