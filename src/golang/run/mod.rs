//! Runs the servers and clerks of a compiled solution in virtual time.
//!
//! | Purpose | Files |
//! |---|---|
//! | Native code, and the loaded programs | `native`, `engine`, `programs` |
//! | One instance of a program | `instance`, with `output`, `reporter` and `death` |
//! | What it shares with raftlab | `guest`, with `frame`, `clock`, `questions`, `shared` and `thread_cell` |
//! | Functions that it calls | `wasi` and `door`, with `memory` |
//! | Its messages | `messages`, with `names` and `words` |
//! | What raftlab reads from its memory, and the run that shows how | `observed`; `calibration` |
//! | One life of a server; all clerks | `server`; `clerk` |
//! | The interfaces of `api` | `raft`, `service`, `kv`, `controller`, `shards` |
//! | The labs that only exist in Go, and the calls of their tester | `deployed`, `remote` |

pub(super) mod calibration;
mod clerk;
mod clock;
mod controller;
mod death;
mod deployed;
mod door;
pub(super) mod engine;
pub(super) mod frame;
pub(super) mod guest;
mod instance;
mod kv;
pub(super) mod memory;
mod messages;
pub(super) mod names;
pub(super) mod native;
mod observed;
mod output;
pub(super) mod programs;
mod questions;
mod raft;
mod remote;
mod reporter;
mod server;
mod service;
mod shards;
mod shared;
mod thread_cell;
mod wasi;
mod words;
