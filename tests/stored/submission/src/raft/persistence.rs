//! The persistent state: `current_term`, `voted_for` and the log (Figure 2), and the snapshot.
//!
//! The log is encoded in parts. Most of them have not changed since the last save.

use std::iter;

use bytes::Bytes;
use raftlab::api::{Command, Ctx, Index, Parts, Persister, ServerId, Term};

use super::Server;
use super::log::{Entry, Log};
use super::state::{Role, State, draw_election_timeout};

/// The saved data before the log's entries: `current_term`, `voted_for`, and the base of the log.
pub(super) type Head = (Term, Option<ServerId>, Index, Term);

/// Maximum size of an encoded head: ten bytes for each number, and two for the vote.
const HEAD_MAX: usize = 32;

impl Server {
    /// Saves the persistent state, and a new snapshot if there is one. Call this before anybody can see
    /// the change: before a reply, a request, or the return to a client.
    pub(super) fn persist(&self, state: &State, snapshot: Option<Bytes>) {
        let log = &state.log;
        let head: Head = (state.current_term, state.voted_for, log.base_index(), log.base_term());
        let mut buffer = [0; HEAD_MAX];
        let head = postcard::to_slice(&head, &mut buffer).expect("plain numbers can be encoded");
        let state: Parts = iter::once(Bytes::copy_from_slice(head)).chain(log.encoded_parts()).collect();
        self.persister.save(state, snapshot);
    }
}

/// Returns the state of a server that starts, for the first time or after a crash.
pub(super) fn restore(persister: &Persister, ctx: &Ctx) -> State {
    let (current_term, voted_for, log) = read(&persister.state());
    State {
        current_term,
        voted_for,
        // The snapshot contains all commands up to the log's base, and the service has already
        // restored it.
        commit_index: log.base_index(),
        last_applied: log.base_index(),
        log,
        role: Role::Follower,
        timer_restarted: ctx.now(),
        election_timeout: draw_election_timeout(ctx),
        installed: None,
    }
}

fn read(saved: &[u8]) -> (Term, Option<ServerId>, Log) {
    let ((current_term, voted_for, base_index, base_term), entries) = split(saved);
    let entries = entries.map(|(term, command)| Entry { term, command: Command::from(command) });
    (current_term, voted_for, Log::new(base_index, base_term, entries.collect()))
}

/// Splits the saved state into its head and the term and command of each entry. Without saved state, the term
/// is 0.
pub(super) fn split(saved: &[u8]) -> (Head, impl Iterator<Item = (Term, &[u8])>) {
    let (head, mut entries) = match saved {
        [] => (Head::default(), saved),
        _ => postcard::take_from_bytes(saved).expect("this is what was saved"),
    };
    let entries = iter::from_fn(move || {
        if entries.is_empty() {
            return None;
        }
        let (entry, rest) = postcard::take_from_bytes(entries).expect("this is what was saved");
        entries = rest;
        Some(entry)
    });
    (head, entries)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Encodes what `persist` saves.
    fn saved(head: Head, log: &Log) -> Vec<u8> {
        let mut saved = postcard::to_extend(&head, Vec::new()).expect("plain numbers can be encoded");
        saved.extend(log.encoded_parts().into_iter().flatten());
        saved
    }

    #[test]
    fn saved_state_is_read_back() {
        let mut log = Log::new(7, 2, Vec::new());
        for index in 8..=2_007 {
            log.append(3, Command::integer(index));
        }
        log.compact(100);
        let vote = Some(ServerId::new(1));
        let saved = saved((4, vote, log.base_index(), log.base_term()), &log);
        let (term, voted_for, read) = read(&saved);
        assert_eq!((term, voted_for), (4, vote));
        assert_eq!((read.base_index(), read.base_term(), read.last_index()), (100, 3, 2_007));
        assert_eq!(read.entry(1_500).map(|entry| &entry.command), Some(&Command::integer(1_500)));
    }

    #[test]
    fn first_start_has_an_empty_log() {
        let (term, vote, log) = read(&[]);
        assert_eq!((term, vote, log.last_index()), (0, None, 0));
    }
}
