//! Plays the runs of a base, and further runs of the current version.
//!
//! | File | Contents |
//! |---|---|
//! | `local` | Plays runs in this process |
//! | `remote` | In Rust, a base is a program of its own. This builds it, and lets it play the runs. |
//! | `inputs` | Identifies a version of a crate in the cache of results |

mod inputs;
mod local;
mod remote;

pub(super) use inputs::CrateInputs;
pub(super) use local::{RunBatch, RunsEnding, run_here as play_here};
pub(super) use remote::OldCrate;
pub(crate) use remote::{request_of_gate, serve};
