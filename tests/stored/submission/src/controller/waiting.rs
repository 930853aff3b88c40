//! Handlers that wait until Raft applies their command.

use std::collections::BTreeMap;

use raftlab::api::{Command, Index, Receiver, Sender, Started, Term, channel};

/// The waiting handlers, by the index at which Raft expects to apply their command.
pub(super) struct Waiting<A>(BTreeMap<Index, Waiter<A>>);

struct Waiter<A> {
    /// The term in which the command was started.
    term: Term,
    command: Command,
    /// If this is dropped, the handler learns that there will be no answer.
    answer: Sender<A>,
}

impl<A> Default for Waiting<A> {
    fn default() -> Waiting<A> {
        Waiting(BTreeMap::new())
    }
}

impl<A> Waiting<A> {
    /// Waits for a command that Raft has accepted. If another handler waits at this index, its command was
    /// replaced.
    pub(super) fn wait(&mut self, started: Started, command: Command) -> Receiver<A> {
        let Started { index, term } = started;
        let (answer, receiver) = channel();
        self.0.insert(index, Waiter { term, command, answer });
        receiver
    }

    /// Answers the handler that waits for this command at this index. If it waits for another command, this
    /// server was deposed.
    pub(super) fn answer(&mut self, index: Index, command: &Command, answer: A) {
        if let Some(waiter) = self.0.remove(&index)
            && waiter.command == *command
        {
            waiter.answer.send(answer);
        }
    }

    /// A snapshot replaced all commands through `index`. Their results are unknown.
    pub(super) fn skip(&mut self, index: Index) {
        self.0 = self.0.split_off(&(index + 1));
    }

    /// Ends the waiting for all commands from earlier terms. They may never be committed.
    pub(super) fn see_term(&mut self, term: Term) {
        self.0.retain(|_, waiter| waiter.term == term);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const AT_7: Started = Started { index: 7, term: 3 };

    #[test]
    fn handlers_are_only_answered_for_their_own_command() {
        let (own, other) = (Command::from(&b"own"[..]), Command::from(&b"other"[..]));
        let mut waiting = Waiting::default();
        let mut receiver = waiting.wait(AT_7, own.clone());
        waiting.answer(6, &own, 1);
        assert_eq!(receiver.try_recv(), None);
        waiting.answer(7, &own, 2);
        assert_eq!(receiver.try_recv(), Some(2));

        let mut deposed = waiting.wait(AT_7, own);
        waiting.answer(7, &other, 3);
        assert_eq!(deposed.try_recv(), None);
        assert!(waiting.0.is_empty());
    }

    #[test]
    fn snapshots_and_term_changes_end_waiting() {
        let mut waiting = Waiting::<()>::default();
        let command = Command::from(&b"a"[..]);
        let next = Started { index: 8, term: 3 };
        let _receivers = [waiting.wait(AT_7, command.clone()), waiting.wait(next, command)];
        waiting.skip(7);
        assert_eq!(waiting.0.keys().collect::<Vec<_>>(), [&8]);
        waiting.see_term(3);
        assert_eq!(waiting.0.len(), 1);
        waiting.see_term(4);
        assert!(waiting.0.is_empty());
    }
}
