//! The parser for traces. `line` reads the head of a line, and `record` the rest.
//!
//! Traces can come from earlier releases, or from the process of a graded submission. No text may cause a panic.

mod line;
mod record;
#[cfg(test)]
mod round_trip;

pub(crate) use line::TraceLine;
pub(crate) use record::{LineRecord, tester_records};
