//! Adds the internal state of servers to a trace.
//!
//! Traces usually omit it, because it changes with nearly every message.

use std::fmt;

use super::{Event, SavedState, Scene, Sink, Topic};
use crate::base::{Incarnation, Instant};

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
        let mut add = |server: Incarnation, topic: Topic, text: fmt::Arguments<'_>| {
            let (server, target, level) = (Some(server), topic.name(), log::Level::Info);
            self.sink.event(at, &Event::Log { server, target, level, text });
        };
        match *event {
            Event::Inspected { server, .. } => {
                if let Some(state) = scene.servers().get(server.server.number()) {
                    add(server, Topic::Info, format_args!("state of {state}"));
                }
            }
            Event::SavedInspected { server, saved, .. } => {
                let SavedState { current_term, voted_for, base_index, base_term } = saved;
                let vote = voted_for.map_or_else(|| "none".to_owned(), |candidate| candidate.to_string());
                let text = format!("on disk: term={current_term} vote={vote} snapshot={base_index}/{base_term}");
                add(server, Topic::Pers, format_args!("{text}"));
            }
            _ => {}
        }
    }
}
