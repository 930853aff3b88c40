//! Reads the variables of Figure 2 from a server's memory.

use super::fields::{self, Fields, Pattern};
use super::value::{List, Value};
use crate::base::{Index, ServerId, Term};
use crate::trace::{Inspection, Progress, Role};

/// Where a solution keeps its state in memory.
#[derive(Debug)]
pub(in crate::golang) struct Layout {
    current_term: Value,
    role: Value,
    /// The value of `role` in a server that has just started.
    follower: i64,
    /// The other variables; none if the solution does not have all of them yet, as before lab 2B.
    rest: Option<Rest>,
}

#[derive(Debug)]
struct Rest {
    voted_for: Value,
    commit_index: Value,
    last_applied: Option<Value>,
    log: Log,
    next_index: Option<List>,
    match_index: Option<List>,
    locks: Vec<Value>,
}

/// How the log is stored.
#[derive(Debug)]
struct Log {
    terms: List,
    base: Base,
    base_term: Option<Value>,
    /// The variable with the index of the last entry, and its value when the log was empty. Only some solutions need
    /// it, because their logs keep more elements than entries.
    last: Option<(Value, i64)>,
    /// Whether the first element is no entry, but represents the one before the log.
    has_dummy: bool,
}

/// How to find out the index at which the log begins.
#[derive(Debug)]
enum Base {
    /// A variable, and its value when the log began at index 1.
    Variable(Value, i64),
    /// The index in the first element.
    FirstElement(List),
    /// Nothing tells it. The log begins at index 1 until the first snapshot. After that, the index is unknown.
    Fixed,
}

/// The state that a server's memory shows.
#[derive(Clone, Debug, Default)]
pub(in crate::golang) struct State {
    /// The variables of Figure 2. The role is never leader here: it only distinguishes followers from candidates,
    /// which have voted for themselves.
    pub(in crate::golang) inspection: Inspection,
    /// The value of `role`.
    role: i64,
    pub(in crate::golang) base_term: Term,
    /// The base index as the solution stores it, which may be a different number.
    pub(in crate::golang) stored_base: i64,
    /// The terms of the entries after the base.
    pub(in crate::golang) terms: Vec<Term>,
    pub(in crate::golang) progress: Vec<Progress>,
    /// Whether a goroutine waits while it holds the lock. The state may then be inconsistent.
    pub(in crate::golang) is_locked: bool,
    /// The address and length of the log when it was last read.
    extent: (u32, u32),
}

/// The entry before a log.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::golang) struct LogBase {
    pub(super) index: Index,
    pub(super) term: Term,
    /// The index as the solution stores it.
    pub(in crate::golang) stored: i64,
}

impl State {
    pub(in crate::golang) fn base(&self) -> LogBase {
        LogBase { index: self.inspection.base_index, term: self.base_term, stored: self.stored_base }
    }

    /// Returns a value that changes whenever the server's term or role may have changed.
    pub(in crate::golang) fn turn(&self) -> (Term, i64) {
        (self.inspection.current_term, self.role)
    }

    /// Copies another state, and reuses the memory of this one.
    pub(in crate::golang) fn copy(&mut self, other: &State) {
        let State { inspection, role, base_term, stored_base, terms, progress, is_locked, extent } = other;
        (self.inspection, self.role, self.base_term, self.stored_base) = (*inspection, *role, *base_term, *stored_base);
        (self.is_locked, self.extent) = (*is_locked, *extent);
        self.terms.clone_from(terms);
        self.progress.clone_from(progress);
    }
}

/// The paper's names of variables that were not found.
pub(super) type Missing = Vec<&'static str>;

impl Layout {
    /// Finds the variables. `memory` is the memory of a server that has just started for the first time, and `root`
    /// is the address of its `Raft` struct. Returns no layout if the term or the role is missing.
    pub(super) fn find(fields: &Fields, memory: &[u8], root: u32) -> (Option<Layout>, Missing) {
        let mut missing = Missing::new();
        let mut need = |pattern: &Pattern| {
            let value = fields.value(pattern);
            missing.extend(value.is_none().then_some(pattern.name));
            value
        };
        let (current_term, role) = (need(&fields::CURRENT_TERM), need(&fields::ROLE));
        let (voted_for, commit_index) = (need(&fields::VOTED_FOR), need(&fields::COMMIT_INDEX));
        let log = Log::find(fields, memory, root);
        missing.extend(log.is_none().then_some(fields::LOG.name));
        if log.is_none() && commit_index.is_none() {
            // The student has not started lab 2B yet.
            missing.retain(|name| ![fields::LOG.name, fields::COMMIT_INDEX.name].contains(name));
        }
        let rest = || {
            Some(Rest {
                voted_for: voted_for?,
                commit_index: commit_index?,
                last_applied: fields.value(&fields::LAST_APPLIED),
                log: log?,
                next_index: fields.list(&fields::NEXT_INDEX),
                match_index: fields.list(&fields::MATCH_INDEX),
                locks: Some(fields.locks()).filter(|locks| !locks.is_empty())?,
            })
        };
        let rest = rest();
        let layout = || {
            let (current_term, role) = (current_term?, role?);
            Some(Layout { follower: role.read(memory, root)?, current_term, role, rest })
        };
        (layout(), missing)
    }

    /// Whether the rules can use the state. `has_compacted` tells whether the server has compacted its log.
    pub(in crate::golang) fn is_complete(&self, has_compacted: bool) -> bool {
        self.rest.as_ref().is_some_and(|rest| !has_compacted || !matches!(rest.log.base, Base::Fixed))
    }

    /// Whether the first element of the log is no entry.
    pub(super) fn has_dummy(&self) -> bool {
        self.rest.as_ref().is_some_and(|rest| rest.log.has_dummy)
    }

    /// Whether the log that a server saves may have more elements than entries.
    pub(super) fn saves_old_entries(&self) -> bool {
        self.rest.as_ref().is_some_and(|rest| rest.log.last.is_some())
    }

    /// Reads only the term and the role from now on.
    pub(super) fn forget_the_rest(&mut self) {
        self.rest = None;
    }

    /// Returns where the log of a server begins. None if the server does not show its log yet.
    pub(in crate::golang) fn base(&self, memory: &[u8], at: &Whereabouts) -> Option<LogBase> {
        let log = &self.rest.as_ref().filter(|_| at.root != 0)?.log;
        let term = match &log.base_term {
            Some(term) => term.read(memory, at.root),
            None => log.terms.read(memory, at.root).next().filter(|_| log.has_dummy),
        };
        let stored = log.base(memory, at.root);
        Some(LogBase { index: index(stored.saturating_sub(log.first_base())), term: term.map_or(0, index), stored })
    }

    pub(in crate::golang) fn is_locked(&self, memory: &[u8], root: u32) -> bool {
        self.rest
            .iter()
            .flat_map(|rest| &rest.locks)
            .any(|lock| lock.read(memory, root).is_some_and(|lock| lock & 1 != 0))
    }

    /// Reads the state of a server. `has_saved` tells whether the server has saved something since the last call. A
    /// server that replaces an entry in place also saves it. So without a save, the log is only read again if its
    /// address or length has changed.
    pub(in crate::golang) fn read(&self, memory: &[u8], at: &Whereabouts, has_saved: bool, state: &mut State) {
        let Whereabouts { root, me, servers } = *at;
        state.inspection.current_term = self.current_term.read(memory, root).map_or(0, index);
        state.role = self.role.read(memory, root).unwrap_or_default();
        let Some(rest) = &self.rest else { return };
        let read = |value: &Value| value.read(memory, root).map_or(0, index);
        let vote = rest.voted_for.read(memory, root).and_then(|vote| usize::try_from(vote).ok());
        let voted_for = vote.filter(|vote| *vote < servers).map(ServerId::new);
        let is_candidate = state.role != self.follower && voted_for == Some(me);
        state.is_locked = self.is_locked(memory, root);
        rest.log.read(memory, root, has_saved, state);
        state.inspection = Inspection {
            voted_for,
            role: if is_candidate { Role::Candidate } else { Role::Follower },
            last_index: state.inspection.base_index + state.terms.len() as Index,
            commit_index: read(&rest.commit_index),
            last_applied: rest.last_applied.as_ref().map_or(0, read),
            ..state.inspection
        };
        state.progress.clear();
        if let (Some(next), Some(matched)) = (&rest.next_index, &rest.match_index) {
            let pairs = next.read(memory, root).zip(matched.read(memory, root));
            state
                .progress
                .extend(pairs.map(|(next, matched)| Progress { next_index: index(next), match_index: index(matched) }));
        }
    }
}

/// The server whose memory is read.
#[derive(Clone, Copy, Debug)]
pub(in crate::golang) struct Whereabouts {
    /// The address of the `Raft` struct.
    pub(in crate::golang) root: u32,
    pub(in crate::golang) me: ServerId,
    pub(in crate::golang) servers: usize,
}

/// Some solutions use -1 for the index before the first entry.
fn index(number: i64) -> u64 {
    number.max(0).cast_unsigned()
}

impl Log {
    fn find(fields: &Fields, memory: &[u8], root: u32) -> Option<Log> {
        let terms = fields.list(&fields::LOG)?;
        let (_, length) = terms.extent(memory, root);
        // A variable behind a nil pointer belongs to something else, such as a snapshot that is about to be applied.
        let value = |pattern| fields.value(pattern).filter(|value| value.read(memory, root).is_some());
        let base = match (value(&fields::LAST_INCLUDED_INDEX), fields.list(&fields::ENTRY_INDEX)) {
            (Some(base), _) => Base::Variable(base.clone(), base.read(memory, root).unwrap_or_default()),
            (None, Some(indices)) if length == 1 => Base::FirstElement(indices),
            _ => Base::Fixed,
        };
        let base_term = value(&fields::LAST_INCLUDED_TERM);
        let last = fields.value(&fields::LAST_LOG_INDEX);
        let last = last.and_then(|last| last.read(memory, root).map(|at_first| (last, at_first)));
        // Raftlab does not understand a new log with more than one element.
        (length <= 1).then_some(Log { terms, base, base_term, last, has_dummy: length == 1 })
    }

    /// Returns the base of a log that begins at index 1, as the solution stores it.
    fn first_base(&self) -> i64 {
        if let Base::Variable(_, at_first) = self.base { at_first } else { 0 }
    }

    /// Returns the current base, as the solution stores it.
    fn base(&self, memory: &[u8], root: u32) -> i64 {
        let base = match &self.base {
            Base::Variable(base, _) => base.read(memory, root),
            Base::FirstElement(indices) => indices.read(memory, root).next(),
            Base::Fixed => None,
        };
        base.unwrap_or(self.first_base())
    }

    fn read(&self, memory: &[u8], root: u32, has_saved: bool, state: &mut State) {
        let extent = self.terms.extent(memory, root);
        state.stored_base = self.base(memory, root);
        state.inspection.base_index = index(state.stored_base - self.first_base());
        if has_saved || extent != state.extent {
            state.extent = extent;
            state.terms.clear();
            let mut terms = self.terms.read(memory, root).map(index);
            let dummy = if self.has_dummy { terms.next() } else { None };
            state.terms.extend(terms);
            state.base_term = dummy.unwrap_or_default();
        }
        if let Some((last, at_first)) = &self.last {
            let last = last.read(memory, root).map_or(0, |last| index(last - at_first));
            state.terms.truncate(last.saturating_sub(state.inspection.base_index) as usize);
            // New entries may overwrite old elements without changing the length, so read the whole log next time.
            state.extent = (0, 0);
        }
        if let Some(base_term) = &self.base_term {
            state.base_term = base_term.read(memory, root).map_or(0, index);
        }
        // Index 0 is no entry, whatever term the solution gives it.
        if state.inspection.base_index == 0 {
            state.base_term = 0;
        }
    }
}
