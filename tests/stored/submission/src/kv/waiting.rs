//! Handlers that wait until Raft applies their request.

use std::collections::BTreeMap;

use raftlab::api::{Index, Receiver, Sender, Started, Term, channel};

use super::messages::{ClientId, ClientReply};

/// The waiting handlers, by the index at which Raft expects to apply their request.
#[derive(Default)]
pub(super) struct Waiting(BTreeMap<Index, Waiter>);

struct Waiter {
    /// The term in which the request was started.
    term: Term,
    client_id: ClientId,
    sequence: u64,
    /// If this is dropped, the handler learns that there will be no answer.
    answer: Sender<ClientReply>,
}

impl Waiting {
    /// Waits for a request that Raft has accepted. If another handler waits at this index, its request was
    /// replaced.
    pub(super) fn wait(&mut self, started: Started, client_id: ClientId, sequence: u64) -> Receiver<ClientReply> {
        let Started { index, term } = started;
        let (answer, receiver) = channel();
        self.0.insert(index, Waiter { term, client_id, sequence, answer });
        receiver
    }

    /// Answers the handler that waits at this index. If it waits for another request, this server was deposed.
    pub(super) fn answer(&mut self, index: Index, client_id: ClientId, sequence: u64, value: &str) {
        if let Some(waiter) = self.0.remove(&index)
            && (waiter.client_id, waiter.sequence) == (client_id, sequence)
        {
            waiter.answer.send(ClientReply::Done(value.to_owned()));
        }
    }

    /// A snapshot replaced all requests up to `index`. Their results are unknown.
    pub(super) fn skip(&mut self, index: Index) {
        self.0 = self.0.split_off(&(index + 1));
    }

    /// Ends the waiting for all requests from earlier terms. This server was deposed since then, so they
    /// may never be committed.
    pub(super) fn see_term(&mut self, term: Term) {
        self.0.retain(|_, waiter| waiter.term == term);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const AT_7: Started = Started { index: 7, term: 3 };

    fn done(receiver: &mut Receiver<ClientReply>) -> Option<String> {
        match receiver.try_recv() {
            Some(ClientReply::Done(value)) => Some(value),
            _ => None,
        }
    }

    #[test]
    fn handlers_are_only_answered_for_their_own_request() {
        let mut waiting = Waiting::default();
        let mut receiver = waiting.wait(AT_7, 1, 5);
        waiting.answer(6, 1, 5, "elsewhere");
        assert_eq!(done(&mut receiver), None);
        waiting.answer(7, 1, 5, "x");
        assert_eq!(done(&mut receiver).as_deref(), Some("x"));

        let mut deposed = waiting.wait(AT_7, 1, 6);
        waiting.answer(7, 2, 6, "of another client");
        assert_eq!(done(&mut deposed), None);
        assert!(waiting.0.is_empty());
    }

    #[test]
    fn snapshots_and_term_changes_end_waiting() {
        let mut waiting = Waiting::default();
        let _receivers = [waiting.wait(AT_7, 1, 1), waiting.wait(Started { index: 8, term: 3 }, 2, 1)];
        waiting.skip(7);
        assert_eq!(waiting.0.keys().collect::<Vec<_>>(), [&8]);
        waiting.see_term(3);
        assert_eq!(waiting.0.len(), 1);
        waiting.see_term(4);
        assert!(waiting.0.is_empty());
    }
}
