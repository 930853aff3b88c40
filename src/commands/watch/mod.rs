//! What `raftlab watch` does after each save.
//!
//! Each save begins a round in a new process. The next save kills it, so a slow or stuck run delays nothing, and its memory
//! and files go with it. `saves` has the file events, `start` starts the rounds and shows their news, and `round` is their work.

pub(crate) mod args;
pub(crate) mod round;
pub(crate) mod saves;
pub(crate) mod start;
