//! The gallery of known bugs. Each is a patch on the reference, which raftlab builds as a program of its own and runs.

pub(crate) mod build;
pub(crate) mod findings;
pub(crate) mod header;
pub(crate) mod markdown;
pub(crate) mod matrix;
pub(crate) mod patch;
pub(crate) mod patches;
pub(crate) mod play;
pub(crate) mod root;
pub(crate) mod row;
pub(crate) mod subject;
pub(crate) mod totals;
pub(crate) mod workspace;
