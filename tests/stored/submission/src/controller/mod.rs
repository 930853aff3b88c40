//! A complete shard controller for lab 4A, on top of any Raft.
//!
//! The controller says which group of servers is responsible for which shard of the keys. Every change makes
//! a new configuration, and all old ones stay available.
//!
//! | What | Where |
//! |---|---|
//! | A clerk tries one server after another until one answers | `clerk` |
//! | Requests lead from one configuration to the next | `state` |
//! | Shards are distributed evenly, and few of them move | `balance` |
//! | Servers execute the same commands in the same order | `replica`, `waiting` |
//!
//! `replica` and `waiting` do not know the controller. They serve any state machine.

mod balance;
mod clerk;
mod messages;
pub(crate) mod replica;
mod state;
mod waiting;

pub(crate) use clerk::make_clerk;
pub(crate) use state::make_server;
