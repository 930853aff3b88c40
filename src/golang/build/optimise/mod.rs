//! Makes a compiled module faster when it is loaded. `rewrite` applies the other passes.

pub(in crate::golang) mod detector;
pub(super) mod dispatcher;
pub(super) mod jumps;
pub(in crate::golang) mod outline;
pub(in crate::golang) mod rewrite;
