//! Lets released sinks receive the harness's events, and the harness's sinks released events.

use std::cell::RefCell;
use std::rc::Rc;

use super::event::Event;
use crate::base::{Clock, Instant};
use crate::trace::{Destination, Forward, Lines, Scene, TextSink, Trace, Wants, internal as own, state_line};

/// A receiver of a run's events.
pub trait Sink {
    /// Receives one event. Events arrive in order. This method must not emit events on the same stream.
    fn event(&mut self, at: Instant, event: &Event<'_>);

    /// Returns whether it wants [`Event::Executed`]. This is asked once, before the run.
    fn wants_acts(&self) -> bool {
        false
    }
}

struct Adapter(Rc<RefCell<dyn Sink>>);

impl own::Sink for Adapter {
    fn event(&mut self, at: Instant, event: &own::Event<'_>) {
        // Like `Trace`, drop the events that a sink causes while it is borrowed.
        if let Ok(mut sink) = self.0.try_borrow_mut() {
            Event::with_view(event, |event| sink.event(at, event));
        }
    }

    fn wants_acts(&self) -> bool {
        self.0.borrow().wants_acts()
    }
}

pub(in crate::compat) fn adapt(sink: Rc<RefCell<dyn Sink>>) -> Rc<RefCell<dyn own::Sink>> {
    Rc::new(RefCell::new(Adapter(sink)))
}

macro_rules! own_sink {
    ($sink:ty $(, $parameter:ident: $bound:ident)?) => {
        impl$(<$parameter: $bound>)? Sink for $sink {
            fn event(&mut self, at: Instant, event: &Event<'_>) {
                event.with_own(|event, annotation| {
                    own::Sink::event(self, at, event);
                    if let Some(annotation) = annotation {
                        own::Sink::event(self, at, annotation);
                    }
                });
            }

            fn wants_acts(&self) -> bool {
                own::Sink::wants_acts(self)
            }
        }
    };
}

own_sink!(TextSink<D>, D: Destination);
own_sink!(Forward);
own_sink!(Scene);
#[cfg(not(target_family = "wasm"))]
own_sink!(crate::oracle::internal::Watch);
#[cfg(not(target_family = "wasm"))]
own_sink!(crate::report::Recording);

impl Trace {
    /// Creates a stream that takes the time from `clock` and passes events to `sinks` in this order.
    pub fn new(clock: Rc<Clock>, sinks: Vec<Rc<RefCell<dyn Sink>>>, wants: Wants) -> Rc<Trace> {
        Trace::with_sinks(clock, sinks.into_iter().map(adapt).collect(), wants)
    }

    /// Emits an event at the current instant.
    pub fn emit(&self, event: &Event<'_>) {
        event.with_own(|event, _| self.record(event));
    }

    /// Passes an event to the sinks that is not part of the run. It is not counted and does not change the digest.
    pub fn show(&self, event: &Event<'_>) {
        event.with_own(|event, _| self.annotate(event));
    }
}

impl Lines {
    /// Returns the line of an event. Returns none if traces do not contain the event.
    pub fn line(&mut self, at: Instant, event: &Event<'_>) -> Option<String> {
        event.with_own(|event, annotation| self.format(at, annotation.unwrap_or(event)))
    }

    /// Call this for events whose line is not needed. Later lines contain the terms that servers have reported.
    pub fn learn(&mut self, event: &Event<'_>) {
        event.with_own(|event, _| self.skip(event));
    }
}

/// Passes all events to another sink. Adds a log line whenever the state of a server changes, in memory or on disk.
pub struct WithStates<S> {
    /// The sink that receives the events.
    pub sink: S,
    /// None if no lines are wanted.
    scene: Option<Scene>,
}

impl<S: Sink> WithStates<S> {
    /// Wraps a sink. Unless the lines are `wanted`, it only passes the events on.
    pub fn new(sink: S, wanted: bool) -> WithStates<S> {
        WithStates { sink, scene: wanted.then(Scene::default) }
    }
}

impl<S: Sink> Sink for WithStates<S> {
    fn event(&mut self, at: Instant, event: &Event<'_>) {
        self.sink.event(at, event);
        let Some(scene) = &mut self.scene else { return };
        scene.event(at, event);
        if let Some((server, topic, text)) = event.with_own(|event, _| state_line(scene, event)) {
            let text = format_args!("{text}");
            self.sink
                .event(at, &Event::Log { server: Some(server), target: topic.name(), level: log::Level::Info, text });
        }
    }
}
