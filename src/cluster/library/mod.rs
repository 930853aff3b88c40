//! The interface for Raft libraries. `docs/libraries.md` is its manual.
//!
//! An adapter implements [`Node`], and connects its library to the network, the store and the state machine in an [`Env`].
//! [`cli::main_of_library`](crate::cli::main_of_library) gives it the command line. Adapters in Go reach the same [`Env`].
//!
//! | File | Content |
//! |---|---|
//! | `adapter` | What an adapter implements, and its factory |
//! | `env` | What it receives |
//! | `meaning` | What its messages say in the paper's terms |
//! | `network` | Messages and calls |
//! | `store`, `contents` | Its stable storage |
//! | `machine` | The tester's state machine |
//! | `server` | One incarnation, as the tester and the rules see it |
//! | `profile` | What the tester does differently for a library |

mod adapter;
mod contents;
mod env;
mod machine;
mod meaning;
mod network;
mod profile;
mod server;
mod store;

pub use adapter::{Library, Node};
pub use contents::{Entry, Snapshot};
pub use env::{Env, Id, State};
pub use meaning::Meaning;
pub use network::Message;
pub use store::Store;

pub use crate::api::{Bytes, Role};

pub(super) use contents::Contents;
pub(crate) use profile::{ELECTION_TIMEOUT, ELECTION_TIMEOUTS};
pub(super) use server::Server;
