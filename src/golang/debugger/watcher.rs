//! Follows the goroutines of one instance: where each is, who has started it, and which message it has got.

use std::ops::RangeInclusive;
use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::field::Fields;
use super::question::{Question, Topic};
use super::record::{Cause, Context, Message, Origin, Pause, Record};
use super::sites::{Event, Probes};
use super::statements::Statements;
use super::values::{Arguments, Probe};
use super::visits::Visits;
use crate::base::{Incarnation, Index, Instant, ServerId, SourcePlace, Term};
use crate::golang::inspect::Reader;

/// Maximum number of callers that a change names.
const CALLERS: usize = 3;

pub(in crate::golang) struct Watcher {
    probes: Arc<Probes>,
    reader: Reader,
    windows: Vec<RangeInclusive<Instant>>,
    recorder: Recorder,
    scene: Scene,
    /// The goroutine of the last probe, until it waits.
    running: Option<u32>,
    /// The requests to the instance and its calls, by its own numbers.
    requests: FxHashMap<u32, Message>,
    calls: FxHashMap<u32, Message>,
    /// When each step has taken effect.
    ends: Vec<Instant>,
}

enum Recorder {
    Statements(Statements),
    Fields(Fields),
    Visits(Visits),
}

#[derive(Default)]
struct Scene {
    instance: usize,
    server: Option<Incarnation>,
    step: usize,
    began: Instant,
    arrived: Option<Cause>,
    goroutines: FxHashMap<u32, Goroutine>,
}

#[derive(Default)]
struct Goroutine {
    /// The site of the current statement in each function, the outermost first.
    frames: Vec<u32>,
    origin: Option<Origin>,
    cause: Option<Cause>,
}

impl Scene {
    fn context(&self, goroutine: u32) -> Context {
        let Scene { instance, server, step, began, arrived, .. } = *self;
        let known = self.goroutines.get(&goroutine);
        let origin = known.and_then(|known| known.origin.clone());
        let cause = known.and_then(|known| known.cause);
        Context { server, began, at: began, goroutine, origin, cause, arrived, instance, step }
    }

    /// Returns the current statement of each function, the outermost first.
    fn places(&self, goroutine: u32, probes: &Probes) -> Vec<SourcePlace> {
        let frames = self.goroutines.get(&goroutine).map_or(&[][..], |known| &known.frames);
        frames.iter().map(|site| probes.sites[*site as usize].place.clone()).collect()
    }
}

impl Watcher {
    /// Returns none if the question is about other servers.
    pub(super) fn new(
        question: &Question,
        probes: Arc<Probes>,
        instance: usize,
        server: Option<Incarnation>,
        reader: Reader,
    ) -> Option<Watcher> {
        let own = question.windows.iter().filter(|window| window.has_server(server.map(|life| life.server)));
        let windows: Vec<_> = own.map(|window| window.time.clone()).collect();
        windows.first()?;
        Some(Watcher {
            probes,
            reader,
            windows,
            recorder: match &question.topic {
                Topic::Statements(instants) => Recorder::Statements(Statements::near(instants)),
                Topic::Changes(paths) => Recorder::Fields(Fields::new(paths, question.capacity())),
                Topic::Visits => Recorder::Visits(Visits::new(question)),
            },
            scene: Scene { instance, server, ..Scene::default() },
            running: None,
            requests: FxHashMap::default(),
            calls: FxHashMap::default(),
            ends: Vec::new(),
        })
    }

    fn is_in_window(&self) -> bool {
        self.windows.iter().any(|window| window.contains(&self.scene.began))
    }

    fn is_over(&self) -> bool {
        // A change that comes too late can be the mistake, so a field is followed to its next one.
        let reached = match &self.recorder {
            Recorder::Fields(fields) => fields.changes.back().map_or(Instant::START, |last| last.context.began),
            _ => self.scene.began,
        };
        self.windows.iter().all(|window| *window.end() < reached)
    }

    /// Returns whether the program should evaluate the user's expressions.
    pub(in crate::golang) fn probe(&mut self, goroutine: u32, arguments: &Arguments<'_>) -> bool {
        if self.is_over() || arguments.site as usize >= self.probes.sites.len() {
            return false;
        }
        let is_in_window = self.is_in_window();
        let before = self.running.replace(goroutine);
        self.look_at_fields(before.unwrap_or(goroutine), arguments.memory);
        let site = &self.probes.sites[arguments.site as usize];
        let probe = &mut Probe { site, arguments, reader: &mut self.reader };
        let context = || self.scene.context(goroutine);
        match &mut self.recorder {
            Recorder::Visits(visits) => return visits.add(probe, context(), is_in_window),
            Recorder::Fields(fields) => fields.find_roots(probe, &context),
            Recorder::Statements(_) if !is_in_window => {}
            Recorder::Statements(statements) => {
                if before != Some(goroutine) {
                    statements.begin_turn(context(), self.scene.places(goroutine, &self.probes));
                }
                statements.add(probe);
            }
        }
        let frames = &mut self.scene.goroutines.entry(goroutine).or_default().frames;
        match (site.event, frames.last_mut()) {
            (Event::Enters, _) => frames.push(arguments.site),
            (Event::Leaves, _) => _ = frames.pop(),
            (_, Some(current)) => *current = arguments.site,
            (_, None) => {}
        }
        false
    }

    /// Gives any change since the last look to the current statement of a goroutine.
    fn look_at_fields(&mut self, goroutine: u32, memory: &[u8]) {
        let Recorder::Fields(fields) = &mut self.recorder else { return };
        fields.look(memory, &mut self.reader, &|| {
            let stack = self.scene.places(goroutine, &self.probes).into_iter().rev().take(1 + CALLERS);
            (self.scene.context(goroutine), stack.collect())
        });
    }

    pub(in crate::golang) fn spawns(&mut self, parent: u32, child: u32, place: SourcePlace) {
        let Context { cause, step, at, .. } = self.scene.context(parent);
        self.scene.goroutines.entry(child).or_default().origin = Some(Origin { place, at, cause, parent, step });
    }

    pub(in crate::golang) fn waits(&mut self, goroutine: u32, pause: Pause, place: SourcePlace, memory: &[u8]) {
        if self.running.take_if(|running| *running == goroutine).is_some() {
            self.look_at_fields(goroutine, memory);
        }
        if let Recorder::Statements(statements) = &mut self.recorder {
            statements.pauses(goroutine, pause, place);
        }
        // A handler belongs to its request until it returns. Any other goroutine now waits for something new.
        if let Some(known) = self.scene.goroutines.get_mut(&goroutine)
            && matches!(pause, Pause::Call | Pause::Sleep | Pause::Other)
        {
            known.cause.take_if(|cause| !matches!(cause, Cause::Request(_)));
        }
    }

    pub(in crate::golang) fn exits(&mut self, goroutine: u32) {
        self.running.take_if(|running| *running == goroutine);
        self.scene.goroutines.remove(&goroutine);
    }

    /// Notes the name and the number that the trace gives a request to the instance.
    pub(in crate::golang) fn is_requested(&mut self, request: u32, name: &'static str, number: u64) {
        self.requests.insert(request, Message { name, number, ..Message::default() });
    }

    pub(in crate::golang) fn calls(&mut self, goroutine: u32, call: u32, term: Option<Term>) {
        self.calls.insert(call, Message { term, ..Message::default() });
        if let Recorder::Statements(statements) = &mut self.recorder {
            statements.calls(goroutine, call);
        }
    }

    /// Notes the same for a call, which only gets its number when its step has ended.
    pub(in crate::golang) fn has_sent(&mut self, call: u32, name: &'static str, number: u64, to: ServerId) {
        self.calls.entry(call).and_modify(|message| *message = Message { name, number, to: Some(to), ..*message });
    }

    /// Notes that a goroutine gets a request with this term, or the reply to a call.
    pub(in crate::golang) fn hears(&mut self, goroutine: u32, id: u32, is_reply: bool, term: Option<Term>) {
        self.scene.arrived = if is_reply {
            self.calls.get(&id).copied().map(Cause::Reply)
        } else {
            self.requests.remove(&id).map(|message| Cause::Request(Message { term, ..message }))
        };
        let cause = &mut self.scene.goroutines.entry(goroutine).or_default().cause;
        if !matches!(cause, Some(Cause::Request(_))) {
            *cause = self.scene.arrived;
        }
    }

    pub(in crate::golang) fn takes(&mut self, goroutine: u32, index: Index) {
        self.scene.goroutines.entry(goroutine).or_default().cause = Some(Cause::Entry(index));
        // Each entry gets a turn of its own.
        self.running.take_if(|running| *running == goroutine);
    }

    pub(in crate::golang) fn begin_step(&mut self, now: Instant) {
        self.scene.step += 1;
        self.scene.began = now;
        self.scene.arrived = None;
        self.running = None;
    }

    /// Notes that the steps so far have taken effect.
    pub(in crate::golang) fn end_step(&mut self, now: Instant) {
        self.ends.resize(self.scene.step + 1, now);
    }

    /// A killed server goes on for a while, but its fields no longer matter.
    pub(in crate::golang) fn is_killed(&mut self) {
        if let Recorder::Fields(fields) = &mut self.recorder {
            fields.stop();
        }
    }

    pub(super) fn finish(&mut self, record: &mut Record) {
        let end_of = |step: usize, began: Instant| self.ends.get(step).map_or(began, |end| began.max(*end));
        let date = |context: &mut Context| {
            context.at = end_of(context.step, context.began);
            if let Some(origin) = &mut context.origin {
                origin.at = end_of(origin.step, origin.at);
            }
        };
        match &mut self.recorder {
            Recorder::Statements(statements) => {
                for mut turn in statements.turns.drain(..) {
                    date(&mut turn.context);
                    turn.sent =
                        turn.call.and_then(|call| self.calls.get(&call)).filter(|sent| sent.number > 0).copied();
                    record.turns.push(turn);
                }
            }
            Recorder::Fields(fields) => {
                fields.changes.iter_mut().for_each(|change| date(&mut change.context));
                fields.finish(record);
            }
            Recorder::Visits(visits) => {
                visits.visits.iter_mut().for_each(|visit| date(&mut visit.context));
                visits.finish(record);
            }
        }
    }
}
