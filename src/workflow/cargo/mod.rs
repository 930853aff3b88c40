//! Finds, builds and starts a user's crate. Its program contains its own raftlab, which does the rest.
//!
//! | File | Contents |
//! |---|---|
//! | `find` | Which crate a folder belongs to. It only reads files. |
//! | `metadata` | What cargo knows about the crate, and which of its programs is the solution |
//! | `build` | Compiles that program |
//! | `program` | Starts it |
//! | `revision` | Builds another commit of the crate with the same compiled raftlab |
//! | `probed` | The same for a copy with probes |

pub(crate) mod build;
pub(crate) mod find;
pub(crate) mod metadata;
pub(crate) mod probed;
pub(crate) mod program;
pub(crate) mod revision;
