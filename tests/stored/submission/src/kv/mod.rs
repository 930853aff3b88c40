//! A complete key/value service for labs 3A and 3B, on top of any Raft.
//!
//! Every operation, even a read, becomes a command in Raft's log. A server executes it when Raft applies it.
//! So all servers execute the same operations in the same order, and no server answers with old data.
//!
//! | What | Where |
//! |---|---|
//! | A clerk tries one server after another until one answers | `clerk` |
//! | A leader only answers for its own commands, and notices when it is deposed | `waiting` |
//! | Each write takes effect once, even if Raft applies it several times | `state` |
//! | A service creates a snapshot of its values and sessions when the log has grown | `snapshot` |
//!
//! The service only uses the trait [`Raft`](raftlab::api::Raft), and Raft does not know the service.

mod clerk;
mod messages;
mod server;
mod snapshot;
mod state;
mod waiting;

pub(crate) use clerk::make_clerk;
pub(crate) use server::make_server;
