//! The released events, and the sinks that receive them.

mod act;
mod event;
pub(super) mod sink;

pub use act::{Act, Effect, History, Stack};
pub use event::Event;
pub use sink::{Sink, WithStates};
