//! What `Make` does with the term, the vote and the log, from its first `Decode` on.
//!
//! Their addresses are only known once `Make` has returned. Until then, this keeps the bytes that each write has replaced.

use crate::golang::inspect::Watched;
use crate::golang::memory::{slice, word};
use crate::trace::internal::{Access, Usage, Variable};

/// Maximum number of calls and writes. With more, the last write of a variable is unknown.
const CAPACITY: usize = 4_096;

/// Minimum and maximum number of bytes that are kept for a write. The hook does not tell the size of a slice, which has three words.
const FEWEST_BYTES: u32 = 24;
const MOST_BYTES: u32 = 256;

#[derive(Default)]
pub(super) struct Restore {
    accesses: Vec<(Access, Vec<u8>)>,
}

impl Restore {
    pub(super) fn decodes(&mut self, call: Access) {
        if !call.stack.is_empty() && self.accesses.len() < CAPACITY {
            self.accesses.push((call, vec![]));
        }
    }

    /// Returns whether `Make` has begun to decode, and there is room for a write.
    pub(super) fn wants_writes(&self) -> bool {
        (1..CAPACITY).contains(&self.accesses.len())
    }

    pub(super) fn writes(&mut self, write: Access, memory: &[u8]) {
        let replaced = slice(memory, write.address, write.size.clamp(FEWEST_BYTES, MOST_BYTES));
        self.accesses.push((write, replaced.unwrap_or_default().to_vec()));
    }

    /// Returns the calls of `Decode` and the writes to the persistent variables, in their order.
    pub(super) fn finish(self, variables: &[Watched], vote_offset: i64) -> Vec<Access> {
        let mut found = vec![];
        if self.accesses.len() >= CAPACITY {
            return found;
        }
        for (access, replaced) in self.accesses {
            if access.usage == Usage::Decodes {
                found.push(access);
            } else {
                found.extend(
                    variables.iter().filter_map(|watched| replacement(&access, &replaced, watched, vote_offset)),
                );
            }
        }
        found
    }
}

/// Returns a write with the variable's old value, if it was to that variable or to a struct around it.
fn replacement(write: &Access, replaced: &[u8], watched: &Watched, vote_offset: i64) -> Option<Access> {
    let address = watched.addresses[0].start;
    if !write.covers(address) {
        return None;
    }
    let bytes = replaced.get(address.wrapping_sub(write.address) as usize..)?;
    let old = match watched.variable {
        Variable::Term => word(bytes, 0).ok()?,
        Variable::Vote => word(bytes, 0).ok()?.wrapping_add_signed(i32::try_from(vote_offset).ok()?),
        // The length of a slice follows its pointer. The difference is the same with and without a placeholder at its start.
        Variable::Log => word(bytes, 8).ok()?.saturating_sub(u32::try_from(watched.value?).ok()?),
        _ => return None,
    };
    Some(Access { usage: Usage::Replaces(old), variable: Some(watched.variable), ..write.clone() })
}
