//! Adds the acts of a solution in Rust to the events of its run. Without probes, it only knows where each task goes on.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::debug_text::Summary;
use super::follower::{Notice, Phase, Recorder, Running};
use crate::base::{Incarnation, Instant, SourcePlace};
use crate::cluster::{Parked, Wait, Waiter};
use crate::probes::table::{ARGUMENTS, MessageField, Site, Use, VARIABLES, site, table};
use crate::sim::{self, Place};
use crate::trace::StepPath;
use crate::trace::internal::{
    Access, Act, Argument, Awaited, Blocked, ClientMessage, Effect, Event, Heard, History, RpcKind, Sink, Stack, Usage,
    Variable, Work,
};

/// Maximum number of places in a stack.
const PLACES: usize = 16;

/// Number of last calls that are remembered.
const CALLS: usize = 100_000;

pub(crate) struct Journal {
    sink: Rc<RefCell<dyn Sink>>,
    tasks: BTreeMap<u32, Task>,
    servers: BTreeMap<Incarnation, Server>,
    /// The calls between Rafts, by their numbers.
    calls: BTreeMap<u64, Heard>,
    /// By their sites, and the line of the innermost one.
    stacks: FxHashMap<(Vec<u32>, u32), Stack>,
    /// The old value of each write that has begun.
    old_values: FxHashMap<u32, Summary>,
    /// Where clients have sent their requests, and the task of the last one.
    senders: Vec<(Wait, u32)>,
    /// The statement that has panicked, and its callers.
    pub(crate) panic: Stack,
}

#[derive(Default)]
struct Task {
    server: Option<Incarnation>,
    history: History,
    work: Option<Work>,
    /// Where its current poll has begun.
    began: Stack,
    parked: Option<(Stack, Option<sim::Wait>, Instant)>,
}

#[derive(Default)]
struct Server {
    path: StepPath,
    /// The last message, and its instant. Tasks pass messages on through channels.
    heard: Option<(Instant, Heard)>,
    /// The statement that has last set each field of a message.
    filled: Vec<(MessageField, Stack)>,
    /// The frame that has last filled in a reply, and its last statement.
    answer: (u64, Stack),
    has_started: bool,
}

fn stack_at(place: Option<Place>) -> Stack {
    place.and_then(Place::of_submission).map(|place| SourcePlace::parse(&place.to_string())).into_iter().collect()
}

impl Journal {
    pub(crate) fn new(sink: Rc<RefCell<dyn Sink>>) -> Rc<RefCell<Journal>> {
        let (tasks, servers, calls, stacks, old_values, senders, panic) = Default::default();
        Rc::new(RefCell::new(Journal { sink, tasks, servers, calls, stacks, old_values, senders, panic }))
    }

    /// Returns the tasks that wait at the end of the run.
    pub(crate) fn parked(&self) -> Vec<Parked> {
        let parked = |task: &Task| {
            let (stack, wait, since) = task.parked.clone().filter(|(stack, ..)| !stack.is_empty())?;
            let awaits = match wait {
                Some(wait) if wait.on == sim::JOIN => "another task",
                Some(wait) => wait.on,
                None => "a future",
            };
            Some(Parked { server: task.server, stack, awaits: awaits.to_owned(), holds: vec![], since })
        };
        self.tasks.values().filter_map(parked).collect()
    }

    /// Returns where the clerks have sent, and where they and their handlers wait.
    pub(crate) fn waits(&self) -> Vec<Wait> {
        let wait_of = |task: &Task, waiter| task.parked.clone().map(|(stack, _, since)| Wait { waiter, stack, since });
        let mut waits = Vec::from_iter(self.senders.iter().map(|(wait, _)| wait.clone()));
        for (wait, task) in &self.senders {
            if let Waiter::Sender(client) = wait.waiter {
                waits.extend(self.tasks.get(task).and_then(|task| wait_of(task, Waiter::Clerk(client))));
            }
        }
        for task in self.tasks.values() {
            if let Some(Work::Request(number)) = task.work {
                waits.extend(wait_of(task, Waiter::Handler(number)));
            }
        }
        waits
    }

    fn stack(&mut self, sites: &[u32]) -> Stack {
        self.stack_with_line(sites, sites.last().map_or(0, |last| site(*last).line))
    }

    fn stack_with_line(&mut self, sites: &[u32], line: u32) -> Stack {
        let sites = &sites[sites.len().saturating_sub(PLACES)..];
        let make = || {
            let mut places = Vec::from_iter(sites.iter().rev().map(|number| site(*number).place.clone()));
            places.iter_mut().take(1).for_each(|innermost| innermost.line = line);
            places.into()
        };
        self.stacks.entry((sites.to_vec(), line)).or_insert_with(make).clone()
    }

    fn task(&mut self, running: &Running) -> &mut Task {
        self.tasks.entry(running.task).or_default()
    }

    fn server(&mut self, server: Incarnation) -> &mut Server {
        self.servers.entry(server).or_default()
    }

    fn history(&mut self, running: &Running) -> History {
        let of_server =
            running.server.and_then(|server| self.server(server).heard).filter(|(at, _)| *at == running.now);
        let own = self.task(running).history.clone();
        History { goroutine: Some(running.task), heard: own.heard.or(of_server.map(|(_, heard)| heard)), ..own }
    }

    fn emit(&self, at: Instant, server: Incarnation, act: &Act) {
        self.sink.borrow_mut().event(at, &Event::Executed { server, act });
    }

    fn act(&mut self, running: &Running, effect: Effect, stack: Stack) {
        let history = History { is_unconfirmed: matches!(effect, Effect::Writes { .. }), ..self.history(running) };
        if let Some(server) = running.server {
            self.emit(running.now, server, &Act { effect, stack, history });
        }
    }

    fn access(&mut self, running: &Running, stack: &Stack, usage: Usage, variable: Option<usize>) -> Access {
        let task = self.task(running);
        Access {
            stack: stack.clone(),
            goroutine: running.task,
            has_message: task.history.heard.is_some(),
            usage,
            // A value in Rust can move, so each variable gets an address of its own.
            address: variable.map_or(0, |variable| variable as u32 + 1),
            size: 0,
            was_zero: false,
            number: 0,
            variable: variable.map(|variable| VARIABLES[variable].1),
            work: task.work,
            blocked: None,
        }
    }

    fn add_access(&mut self, running: &Running, stack: &Stack, usage: Usage, variable: Option<usize>) {
        let access = self.access(running, stack, usage, variable);
        if let Some(server) = running.server {
            self.server(server).path.add(access);
        }
    }

    fn end_path(&mut self, at: Instant, server: Incarnation, began: Stack) {
        let act = Act { stack: began, ..self.server(server).path.take() };
        self.emit(at, server, &act);
    }

    fn end_poll(&mut self, running: &Running) {
        let began = std::mem::take(&mut self.task(running).began);
        if let Some(server) = running.server {
            self.end_path(running.now, server, began);
        }
    }

    fn statement(&mut self, running: &Running, server: Incarnation, own: &Site) {
        let stack = self.stack(&running.sites);
        let frame = running.frames.last().copied().unwrap_or(0);
        self.add_access(running, &stack, Usage::Reads, None);
        for &(line, usage) in &own.uses {
            match usage {
                Use::Reads(variable) => self.read(running, &stack, variable),
                Use::ReadsRequest | Use::ReadsReply => {
                    if self.history(running).heard.is_some_and(|heard| heard.is_reply == (usage == Use::ReadsReply)) {
                        self.add_access(running, &stack, Usage::ReadsMessage, None);
                    }
                }
                Use::Fills(field) => {
                    let stack = self.stack_with_line(&running.sites, line);
                    let server = self.server(server);
                    server.filled.retain(|(other, _)| *other != field);
                    server.filled.push((field, stack));
                    if field.is_reply {
                        server.answer.0 = frame;
                    }
                }
                Use::Initialises(variable) if !self.server(server).has_started => {
                    let stack = self.stack_with_line(&running.sites, line);
                    self.add_access(running, &stack, Usage::Writes, Some(variable));
                }
                Use::Restores if !self.server(server).has_started => self.act(running, Effect::Restores, stack.clone()),
                Use::Initialises(_) | Use::Restores | Use::Writes(_) => {}
            }
        }
        let answer = &mut self.server(server).answer;
        if answer.0 == frame {
            answer.1 = stack;
        }
    }

    fn read(&mut self, running: &Running, stack: &Stack, variable: usize) {
        self.add_access(running, stack, Usage::Reads, Some(variable));
        let compares = || table().is_some_and(|table| table.listing.compares_at(&stack[0]));
        let history = &mut self.task(running).history;
        match VARIABLES[variable].1 {
            Variable::Term | Variable::Role if compares() => history.read_turn = stack.clone(),
            Variable::Log => history.read_log = stack.clone(),
            _ => {}
        }
    }

    fn write(&mut self, running: &Running, own: &Site, old: &Summary, new: &Summary) {
        let stack = self.stack_with_line(&running.sites, own.line);
        self.add_access(running, &stack, Usage::Writes, None);
        for (_, usage) in &own.uses {
            let Use::Writes(number) = *usage else { continue };
            self.add_access(running, &stack, Usage::Writes, Some(number));
            let variable = VARIABLES[number].1;
            if !old.is_same_as(new) {
                let values =
                    [old, new].map(|value| if variable == Variable::Log { value.length } else { value.number() });
                self.act(running, Effect::Writes { variable, values }, stack.clone());
            }
        }
    }

    fn hear(&mut self, running: &Running, heard: Option<Heard>) {
        let history = &mut self.task(running).history;
        *history = History { heard, read_turn: Stack::default(), read_log: Stack::default(), ..history.clone() };
    }

    fn wait(&mut self, running: &Running, wait: Option<sim::Wait>) {
        let stack = self.stack(&running.waiting);
        let on = match wait.map(|wait| wait.on) {
            Some(sim::CALL) => Awaited::Call,
            Some(sim::SLEEP) => Awaited::Sleep,
            Some(sim::SEND) => Awaited::Receiver,
            _ => Awaited::Other,
        };
        let blocked = Some(Arc::new(Blocked { on, since: running.now, holds: vec![] }));
        let access = Access { blocked, ..self.access(running, &stack, Usage::Waits, None) };
        if let Some(server) = running.server {
            self.server(server).path.add(access);
        }
        let task = self.task(running);
        if matches!(on, Awaited::Sleep | Awaited::Other) && !stack.is_empty() {
            let started = task.history.started.clone();
            task.history = History { started, woke: stack.clone(), waiter: running.task, ..History::default() };
        }
        let stack = if stack.is_empty() { stack_at(wait.map(|wait| wait.place)) } else { stack };
        task.parked = Some((stack, wait, running.now));
    }

    fn fields(&mut self, server: Incarnation, kind: RpcKind, is_reply: bool) -> Vec<(Argument, Stack)> {
        let own =
            self.server(server).filled.iter().filter(|(field, _)| (field.kind, field.is_reply) == (kind, is_reply));
        own.map(|(field, stack)| (ARGUMENTS[field.argument].1, stack.clone())).collect()
    }

    /// Returns the act of the task that has offered a message to the service. Another task takes it.
    fn delivery(&mut self, taker: &Running, act: &Act) -> Act {
        let effect = Effect::Applies(self.stack(&taker.sites));
        for (number, task) in self.tasks.iter().filter(|(_, task)| task.server == taker.server) {
            if let Some((stack, Some(wait), _)) = &task.parked
                && wait.on == sim::SEND
                && stack_at(Some(wait.place)) == act.stack
            {
                return Act {
                    effect,
                    stack: stack.clone(),
                    history: History { goroutine: Some(*number), ..task.history.clone() },
                };
            }
        }
        Act { effect, ..act.clone() }
    }

    /// Emits the act that precedes an event. Returns whether that replaces the event.
    fn add_act(&mut self, running: &Running, event: &Event<'_>) -> bool {
        let here = self.stack(&running.sites);
        match *event {
            Event::Executed { server, act } => {
                match act.effect {
                    Effect::Applies(_) => {
                        let act = self.delivery(running, act);
                        self.emit(running.now, server, &act);
                    }
                    _ if here.is_empty() => return false,
                    // Only the next event tells the kind of the request.
                    Effect::Sends(_) => {}
                    _ => self.act(running, act.effect.clone(), here),
                }
                return true;
            }
            Event::RequestSent { call, .. } if !here.is_empty() => {
                let fields = self.fields(call.from, call.kind, false);
                self.act(running, Effect::Sends(fields), here);
            }
            Event::ReplySent { call, server, .. } => {
                let fields = self.fields(server, call.kind, true);
                let (_, stack) = std::mem::take(&mut self.server(server).answer);
                self.server(server).filled.retain(|(field, _)| !field.is_reply);
                self.act(running, Effect::Answers(fields), stack);
            }
            Event::Applied { index, .. } | Event::SnapshotApplied { index, .. } => {
                self.task(running).work = Some(Work::Entry(index))
            }
            Event::Client { call, message: ClientMessage::Sent { .. } } => {
                let wait = |waiter| (Wait { waiter, stack: here.clone(), since: running.now }, running.task);
                let of_name = Waiter::SenderOf(call.from, call.name);
                if self
                    .senders
                    .iter()
                    .rfind(|(known, _)| known.waiter == of_name)
                    .is_none_or(|(known, _)| known.stack != here)
                {
                    self.senders.push(wait(of_name));
                }
                self.senders.retain(|(known, _)| known.waiter != Waiter::Sender(call.from));
                self.senders.push(wait(Waiter::Sender(call.from)));
            }
            _ => {}
        }
        false
    }

    /// Also ends the server's path, so that its step ends even if no task takes the message.
    fn arrive(&mut self, at: Instant, server: Incarnation, heard: Option<Heard>) {
        self.server(server).heard = heard.map(|heard| (at, heard));
        self.end_path(at, server, Stack::default());
    }
}

impl Recorder for Journal {
    fn notice(&mut self, running: &Running, notice: Notice<'_>) {
        match notice {
            Notice::Begins(spawned) => {
                let task = self.task(running);
                task.server = running.server;
                let waited = task.parked.take().map(|(stack, ..)| stack).filter(|stack| !stack.is_empty());
                task.began = waited.unwrap_or_else(|| stack_at(spawned));
            }
            Notice::Handles(call) => {
                self.task(running).work = Some(Work::Request(call));
                self.hear(
                    running,
                    self.calls.get(&call).map(|heard| Heard { is_reply: false, approves: false, ..*heard }),
                );
            }
            Notice::Receives(call) => self.hear(running, self.calls.get(&call).copied().filter(|heard| heard.is_reply)),
            Notice::Probe(number, phase, values) => {
                let (own, Some(server)) = (site(number), running.server) else { return };
                let value = || {
                    values.first().filter(|_| !own.uses.is_empty()).map(|value| Summary::of(*value)).unwrap_or_default()
                };
                match phase {
                    _ if running.sites.last() == Some(&number) && own.is_statement() => {
                        self.statement(running, server, own)
                    }
                    Phase::First if own.event.is_none() => _ = self.old_values.insert(number, value()),
                    Phase::Last if own.event.is_none() => {
                        let old = self.old_values.remove(&number).unwrap_or_default();
                        self.write(running, own, &old, &value());
                    }
                    _ => {}
                }
            }
            Notice::Leaves if std::thread::panicking() && self.panic.is_empty() => {
                self.panic = self.stack(&running.sites);
                self.end_poll(running);
            }
            Notice::Spawns(child) => {
                let History { started, woke, waiter, .. } = self.history(running);
                let started = self.stack(&running.sites).iter().chain(started.iter()).take(PLACES).cloned().collect();
                let history = History { started, woke, waiter, ..History::default() };
                self.tasks.insert(child, Task { server: running.server, history, ..Task::default() });
            }
            Notice::Waits(wait) => {
                self.wait(running, wait);
                self.end_poll(running);
            }
            Notice::Ends => {
                self.end_poll(running);
                self.tasks.remove(&running.task);
                running.server.inspect(|server| self.server(*server).has_started = true);
            }
            Notice::Resumes | Notice::Leaves => {}
        }
    }

    fn event(&mut self, running: Option<&Running>, at: Instant, event: &Event<'_>) {
        if table().is_some() && running.is_some_and(|running| self.add_act(running, event)) {
            return;
        }
        self.sink.borrow_mut().event(at, event);
        match *event {
            Event::RequestSent { call, description, .. } => {
                self.calls.insert(
                    call.number,
                    Heard { is_reply: false, kind: call.kind, term: description.term(), approves: false },
                );
                if self.calls.len() > CALLS {
                    self.calls.pop_first();
                }
            }
            Event::RequestDelivered { call, server, description } => {
                self.arrive(
                    at,
                    server,
                    Some(Heard { is_reply: false, kind: call.kind, term: description.term(), approves: false }),
                );
            }
            Event::ReplyDelivered { call, description } => {
                let approves = description.approves();
                self.calls.entry(call.number).and_modify(|heard| *heard = Heard { is_reply: true, approves, ..*heard });
                self.arrive(at, call.from, self.calls.get(&call.number).copied());
            }
            Event::SnapshotTaken { server, .. } => self.arrive(at, server, None),
            Event::Crashed { server } => self.tasks.retain(|_, task| task.server != Some(server)),
            _ => {}
        }
    }
}
