//! Raft's log. Each entry has a term and a command. The first entry has index 1. A snapshot can
//! replace the first part of the log.

use std::cell::RefCell;

use raftlab::api::{Bytes, Command, Index, Term};
use serde::{Deserialize, Serialize};

use super::encoded_log::EncodedLog;

/// One entry.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Entry {
    pub(super) term: Term,
    pub(super) command: Command,
}

/// The log of one server.
pub(super) struct Log {
    /// The index of the last entry in the snapshot, or 0 if there is no snapshot.
    base_index: Index,
    base_term: Term,
    /// The entries after the snapshot. The first one has the index `base_index + 1`.
    entries: Vec<Entry>,
    /// The same entries as they were last saved. Whoever removes entries also removes them here.
    encoded: RefCell<EncodedLog>,
}

impl Log {
    /// Creates a log with the entries after the entry `base_index` of term `base_term`.
    pub(super) fn new(base_index: Index, base_term: Term, entries: Vec<Entry>) -> Log {
        Log { base_index, base_term, entries, encoded: RefCell::default() }
    }

    pub(super) fn base_index(&self) -> Index {
        self.base_index
    }

    pub(super) fn base_term(&self) -> Term {
        self.base_term
    }

    pub(super) fn last_index(&self) -> Index {
        self.base_index + self.entries.len() as Index
    }

    pub(super) fn last_term(&self) -> Term {
        self.entries.last().map_or(self.base_term, |entry| entry.term)
    }

    /// Returns the place of an entry in the vector. The entry must not be compacted.
    fn place(&self, index: Index) -> usize {
        (index - self.base_index - 1) as usize
    }

    /// Returns an entry, or none if it is compacted or does not exist yet.
    pub(super) fn entry(&self, index: Index) -> Option<&Entry> {
        if index <= self.base_index { None } else { self.entries.get(self.place(index)) }
    }

    /// Returns the term of an entry. The term of the last compacted entry is also known.
    pub(super) fn term(&self, index: Index) -> Option<Term> {
        if index == self.base_index {
            return Some(self.base_term);
        }
        self.entry(index).map(|entry| entry.term)
    }

    /// Returns the index of the first entry of `term`. The entry at `index` must be of this term.
    pub(super) fn first_index_of(&self, term: Term, index: Index) -> Index {
        let first = (self.base_index + 1..index).rev().take_while(|before| self.term(*before) == Some(term)).last();
        first.unwrap_or(index)
    }

    /// Returns the index of the last entry of `term` up to `index`, or none if the log has no such entry.
    pub(super) fn last_index_of(&self, term: Term, index: Index) -> Option<Index> {
        let not_newer = |candidate: &Index| self.term(*candidate).is_some_and(|other| other <= term);
        let candidate = (self.base_index..=index).rev().find(not_newer)?;
        (self.term(candidate) == Some(term)).then_some(candidate)
    }

    /// Appends an entry, and returns its index.
    pub(super) fn append(&mut self, term: Term, command: Command) -> Index {
        self.entries.push(Entry { term, command });
        self.last_index()
    }

    /// Returns all entries from `index` on, for a request.
    pub(super) fn entries_from(&self, index: Index) -> Vec<Entry> {
        self.entries[self.place(index)..].to_vec()
    }

    /// Merges the leader's entries after `prev_log_index` into the log. Returns whether the log changed.
    pub(super) fn merge(&mut self, prev_log_index: Index, entries: &[Entry]) -> bool {
        let mut changed = false;
        for (index, entry) in (prev_log_index + 1..).zip(entries) {
            if index <= self.base_index || self.term(index) == Some(entry.term) {
                continue;
            }
            // AE.3: only delete entries after a real conflict. An old request must not shorten the log.
            if index <= self.last_index() {
                self.truncate(index);
            }
            // AE.4
            self.entries.push(entry.clone());
            changed = true;
        }
        changed
    }

    /// Deletes the entry at `index` and all entries after it.
    fn truncate(&mut self, index: Index) {
        let place = self.place(index);
        self.entries.truncate(place);
        self.encoded.get_mut().truncate(place);
    }

    /// Removes all entries up to and including `index`. The log must contain this entry.
    pub(super) fn compact(&mut self, index: Index) {
        let term = self.term(index).expect("only what is in the log is compacted");
        let later = self.entries.split_off((index - self.base_index) as usize);
        *self = Log::new(index, term, later);
    }

    /// Replaces the entries that a snapshot covers. Its last entry has this index and term.
    pub(super) fn install(&mut self, index: Index, term: Term) {
        if self.term(index) == Some(term) {
            // IS.6: the server may have acknowledged the following entries, so keep them.
            self.compact(index);
        } else {
            // IS.7
            *self = Log::new(index, term, Vec::new());
        }
    }

    /// Returns the encoded entries in parts. Existing parts stay the same while the log only grows.
    pub(super) fn encoded_parts(&self) -> Vec<Bytes> {
        self.encoded.borrow_mut().update(&self.entries)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Creates a log after `base_index` with entries of these terms. Each command is the entry's index.
    fn log(base_index: Index, terms: &[Term]) -> Log {
        let mut log = Log::new(base_index, 1, Vec::new());
        for term in terms {
            let index = log.last_index() + 1;
            assert_eq!(log.append(*term, Command::integer(index)), index);
        }
        log
    }

    fn command(log: &Log, index: Index) -> Option<u64> {
        log.entry(index)?.command.as_integer()
    }

    fn terms(log: &Log) -> Vec<Option<Term>> {
        (log.base_index()..=log.last_index()).map(|index| log.term(index)).collect()
    }

    #[test]
    fn sent_entries_arrive_unchanged() {
        let leader = log(0, &[1, 1, 2, 3]);
        let mut follower = log(0, &[1, 1]);
        assert!(follower.merge(2, &leader.entries_from(3)));
        assert_eq!(terms(&follower)[1..], terms(&leader)[1..]);
        assert_eq!(command(&follower, 4), Some(4));
    }

    #[test]
    fn merge_only_replaces_conflicting_entries() {
        let leader = log(0, &[1, 2]);
        let mut longer = log(0, &[1, 2, 2, 2]);
        assert!(!longer.merge(0, &leader.entries_from(1)), "an old request must not shorten the log");
        assert_eq!(longer.last_index(), 4);
        let mut conflicting = log(0, &[1, 1, 1, 1]);
        assert!(conflicting.merge(0, &leader.entries_from(1)));
        assert_eq!(terms(&conflicting)[1..], [Some(1), Some(2)]);
    }

    #[test]
    fn compaction_keeps_later_entries() {
        let mut log = log(0, &[1, 1, 2, 3, 3]);
        log.compact(3);
        assert_eq!((log.base_index(), log.base_term(), log.last_index()), (3, 2, 5));
        assert_eq!((log.term(2), log.term(3), log.term(4)), (None, Some(2), Some(3)));
        assert_eq!(command(&log, 5), Some(5));
        log.compact(5);
        assert_eq!((log.last_index(), log.last_term()), (5, 3));
    }

    #[test]
    fn matching_snapshot_keeps_later_entries() {
        let mut known = log(0, &[1, 1, 2, 3]);
        known.install(3, 2);
        assert_eq!((known.base_index(), known.last_index()), (3, 4));
        let mut other = log(0, &[1, 1, 1, 1]);
        other.install(3, 2);
        assert_eq!((other.base_index(), other.last_index(), other.last_term()), (3, 3, 2));
    }

    #[test]
    fn first_and_last_index_of_a_term_are_found() {
        let log = log(0, &[1, 4, 4, 4, 6, 6]);
        assert_eq!(log.first_index_of(4, 4), 2);
        assert_eq!(log.first_index_of(1, 1), 1);
        assert_eq!(log.last_index_of(4, 6), Some(4));
        assert_eq!(log.last_index_of(5, 6), None);
        assert_eq!(log.last_index_of(6, 5), Some(5));
    }
}
