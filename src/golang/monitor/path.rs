//! The statements that a server has run in one step, each only once.

use std::collections::VecDeque;
use std::mem::{Discriminant, discriminant};

use rustc_hash::{FxHashMap, FxHashSet};

use super::goroutine::Id;
use super::stack::Stack;
use crate::trace::internal::{Access, Act, Effect, History, Usage, Variable, Work};

/// Maximum number of different accesses in a step.
const CAPACITY: usize = 2_048;

/// Number of bytes from the address of a Raft or a service within which its fields are.
const STRUCT: u32 = 512;

/// Number of last fields of messages that are remembered.
const FIELDS: usize = 32;

/// The journal shares equal stacks, so an address identifies one.
type Key = (usize, Id, Usage, Option<Discriminant<Variable>>, Option<Work>);

#[derive(Default)]
pub(super) struct Accesses {
    /// Each access has the number of its last occurrence.
    accesses: FxHashMap<Key, Access>,
    count: u64,
    /// The addresses of the fields of the last messages, and of those of the server that were written since it was made.
    messages: VecDeque<u32>,
    written: FxHashSet<u32>,
    /// The address of the service's struct, once it is made.
    pub(super) service: Option<u32>,
}

impl Accesses {
    pub(super) fn arrive(&mut self, fields: impl Iterator<Item = u32>) {
        self.messages.extend(fields);
        self.messages.drain(..self.messages.len().saturating_sub(FIELDS));
    }

    /// `raft` is the address of the Raft, or 0 until `Make` has returned.
    pub(super) fn write(&mut self, address: u32, raft: u32) {
        if self.is_field(address, raft) {
            self.written.insert(address);
        }
    }

    fn is_field(&self, address: u32, raft: u32) -> bool {
        self.service.into_iter().chain([raft]).any(|owner| address.wrapping_sub(owner) < STRUCT)
    }

    /// Returns whether the accesses for another entry fit. Those of a long log would displace all others.
    pub(super) fn has_room(&self) -> bool {
        self.accesses.len() < CAPACITY / 2
    }

    pub(super) fn kind_of_read(&self, stack: Stack<'_>, raft: u32) -> Usage {
        let address = stack.argument(0);
        let may_be_field = raft == 0 || self.is_field(address, raft);
        if self.messages.contains(&address) {
            Usage::ReadsMessage
        } else if may_be_field && stack.is_zero(address) && !self.written.contains(&address) {
            Usage::ReadsUnset
        } else {
            Usage::Reads
        }
    }

    pub(super) fn add(&mut self, access: Access) {
        if access.stack.is_empty() || self.accesses.len() == CAPACITY {
            return;
        }
        self.count += 1;
        let variable = access.variable.as_ref().map(discriminant);
        let key = (access.stack.as_ptr().addr(), access.goroutine, access.usage, variable, access.work);
        self.accesses.insert(key, Access { number: self.count, ..access });
    }

    /// Returns the accesses so far, and begins again.
    pub(super) fn take(&mut self) -> Act {
        let mut accesses: Vec<Access> = std::mem::take(&mut self.accesses).into_values().collect();
        accesses.sort_unstable_by_key(|access| access.number);
        let effect = Effect::Runs(accesses.into());
        Act { effect, stack: Default::default(), history: History::default() }
    }
}
