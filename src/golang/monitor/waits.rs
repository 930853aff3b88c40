//! Remembers where the goroutines of clerks and handlers wait, in order to explain a call that does not return.

use std::collections::BTreeMap;

use super::goroutine::Id;
use crate::base::{ClientId, Instant};
use crate::cluster::{Wait, Waiter};
use crate::trace::internal::Stack;

/// Requests and calls have the numbers that the instance gives them.
#[derive(Default)]
pub(in crate::golang) struct Waits {
    /// The last wait of each goroutine.
    last: BTreeMap<Id, (Stack, Instant)>,
    /// The unanswered requests, with their numbers in the trace, and their handlers once these have started.
    requests: BTreeMap<u32, (u64, Option<Id>)>,
    /// The calls of this step, with their goroutines and statements.
    calls: BTreeMap<u32, (Id, Stack)>,
    /// The same for the last call of each client.
    clients: BTreeMap<ClientId, (Id, Stack, Instant)>,
    /// The statements from which each client has sent requests of each name, and since when. Reads and writes can share a name.
    senders: BTreeMap<(ClientId, &'static str), Vec<Wait>>,
}

impl Waits {
    pub(super) fn blocks(&mut self, goroutine: Id, stack: Stack, now: Instant) {
        self.last.insert(goroutine, (stack, now));
    }

    pub(super) fn exit(&mut self, goroutine: Id) {
        self.last.remove(&goroutine);
    }

    pub(in crate::golang) fn requested(&mut self, request: u32, number: u64) {
        self.requests.insert(request, (number, None));
    }

    /// Returns the number of the request in the trace.
    pub(super) fn handles(&mut self, goroutine: Id, request: u32) -> Option<u64> {
        let (number, handler) = self.requests.get_mut(&request)?;
        *handler = Some(goroutine);
        Some(*number)
    }

    pub(in crate::golang) fn answered(&mut self, request: u32) {
        self.requests.remove(&request);
    }

    pub(super) fn calls(&mut self, goroutine: Id, call: u32, stack: Stack) {
        self.calls.insert(call, (goroutine, stack));
    }

    /// Notes that a call has left the instance. Only then is it known for which client it is, if for any.
    pub(in crate::golang) fn sent(&mut self, call: u32, name: &'static str, client: Option<ClientId>, now: Instant) {
        if let (Some((goroutine, stack)), Some(client)) = (self.calls.remove(&call), client) {
            let senders = self.senders.entry((client, name)).or_default();
            if senders.last().is_none_or(|last| last.stack != stack) {
                senders.push(Wait { waiter: Waiter::SenderOf(client, name), stack: stack.clone(), since: now });
            }
            self.clients.insert(client, (goroutine, stack, now));
        }
    }

    fn of(&self, goroutine: Id, waiter: Waiter) -> Option<Wait> {
        let (stack, since) = self.last.get(&goroutine)?.clone();
        Some(Wait { waiter, stack, since })
    }

    pub(super) fn all(&self) -> Vec<Wait> {
        let mut waits = Vec::new();
        for (number, handler) in self.requests.values() {
            waits.extend(handler.and_then(|handler| self.of(handler, Waiter::Handler(*number))));
        }
        for (client, (goroutine, stack, since)) in &self.clients {
            waits.push(Wait { waiter: Waiter::Sender(*client), stack: stack.clone(), since: *since });
            waits.extend(self.of(*goroutine, Waiter::Clerk(*client)));
        }
        waits.extend(self.senders.values().flatten().cloned());
        waits
    }
}
