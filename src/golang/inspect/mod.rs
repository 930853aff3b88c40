//! Reads the state of a Go server from its memory between two steps, for the rules that look inside servers.
//!
//! | Purpose | File |
//! |---|---|
//! | Finding out where a solution keeps its state | `learn` |
//! | Recognising the variables of Figure 2 by the names that students give them | `fields` |
//! | Checking that the state is read correctly | `check` |
//! | Reading the state | `state`, with `value` |
//! | Reading what a server has saved | `saved`, with `gob` |

mod check;
mod fields;
mod gob;
mod learn;
mod saved;
mod state;
mod value;

pub use check::Check;
pub(super) use learn::{Glass, learn};
pub(super) use state::{Layout, LogBase, State, Whereabouts};
