//! The released events, and the sinks that receive them.

mod event;
pub(super) mod sink;

pub use event::Event;
pub use sink::{Sink, WithStates};
