//! Turns what a scenario has done into steps that do the same at the same instants.

use std::collections::BTreeMap;
use std::time::Duration;

use super::Steps;
use super::block::Line;
use super::controller::{Gid, Gids, Number, Shard};
use super::messages::{CrashPoint, Filter, Lost, OneMessage, Share, Side};
use super::names::{FaultName, Keeper, KeptMessages, KnownFault, MessagesName};
use super::servers::{Client, Count, Direction, Role, Server, Servers, Sides};
use super::table::Step;
use super::value::{self, Commands, Connecting, Network, Retry, Text, Time, Value};
use super::words::Name;
use crate::base::{ClientId, Command, ControllerRequest, Index, Instant, Party, ServerId};
use crate::cluster::{self, Action};
use crate::fact::Fact;
use crate::net::rules::OneWay;
use crate::net::{Fault, Messages, Mishap};

/// How long the steps continue after the last event of the recorded run, so that this event happens again.
const MARGIN: Duration = Duration::from_millis(1);

/// A check of a scenario that a step can repeat.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Check {
    /// Servers apply a command in time.
    Agreement,
    /// They apply it at this index.
    Index(Index),
    /// There is a leader.
    Leader,
    /// Operations of clients return before the time limit.
    Completion,
}

impl Check {
    /// Returns the check that failed with this name and evidence. Returns none if no step does the same.
    pub fn of(name: &str, evidence: &[Fact]) -> Option<Check> {
        match (name, evidence.first()) {
            ("one", _) => Some(Check::Agreement),
            ("one leader", _) => Some(Check::Leader),
            ("time limit", _) => Some(Check::Completion),
            ("index", Some(Fact::WrongIndex { expected_index, .. })) => Some(Check::Index(*expected_index)),
            _ => None,
        }
    }
}

impl Steps {
    /// Creates steps from the recorded actions of a run with this many servers. The run ended at `end`. If a check of
    /// the scenario failed, the last step repeats it.
    pub fn recorded(actions: &[(Instant, Action)], end: Instant, check: Option<Check>, servers: usize) -> Steps {
        let mut writer = Writer { servers, ..Writer::default() };
        let has_failed = |(_, action): &(Instant, Action)| match action {
            Action::Agree(..) => check == Some(Check::Agreement),
            Action::FindLeader => check == Some(Check::Leader),
            _ => false,
        };
        match (check, actions.iter().rposition(has_failed)) {
            (Some(Check::Index(index)), _) => writer.agreements(actions, index),
            // Steps wait for their clients by themselves. Correct implementations get half of the time to finish.
            (Some(Check::Completion), _) => {
                let early = actions.iter().take_while(|(at, _)| 2 * at.as_micros() < end.as_micros());
                early.for_each(|(at, action)| writer.action(*at, action));
            }
            // The last step begins the same check, and takes as long.
            (_, Some(last)) => {
                actions[..last].iter().for_each(|(at, action)| writer.action(*at, action));
                writer.wait_until(actions[last].0);
                writer.check(&actions[last].1, None);
            }
            (_, None) => {
                actions.iter().for_each(|(at, action)| writer.action(*at, action));
                writer.wait_until(end + MARGIN);
            }
        }
        Steps::sound(writer.lines)
    }

    /// Returns these steps without random faults of the network. Instead, they begin with a step for each mishap that
    /// the network has drawn when it played them. Returns none if there was no such mishap.
    pub fn with_explicit_mishaps(&self, actions: &[(Instant, Action)]) -> Option<Steps> {
        let drawn = actions.iter().filter_map(|(_, action)| match action {
            Action::Drawn(Fault::SingleCall(requests, number, mishap)) => Some(spoil(requests, *number, *mishap)),
            _ => None,
        });
        let drawn: Vec<Line> = drawn.map(Line::of).collect();
        let is_random =
            |step: &Step| matches!(step, Step::Network { .. } | Step::Duplicate { .. } | Step::Delay { .. });
        let others = self.block.iter().filter(|line| !is_random(&line.step)).cloned();
        (!drawn.is_empty()).then(|| Steps::sound(drawn.into_iter().chain(others).collect()))
    }
}

impl Line {
    /// A step that is in no file.
    pub(super) fn of(step: Step) -> Line {
        Line { at: super::Position::default(), step }
    }
}

#[derive(Default)]
struct Writer {
    servers: usize,
    lines: Vec<Line>,
    now: Instant,
    /// Whether the network loses messages, and whether it delays replies.
    network: (bool, bool),
    /// The names of all faults, by number.
    names: BTreeMap<u64, Name>,
    /// Crashes that have not happened yet.
    crashes: Vec<PlannedCrash>,
}

/// A crash at a save or after a message.
struct PlannedCrash {
    /// The number of the fault, or none for a crash at a save.
    fault: Option<u64>,
    server: ServerId,
    /// Index of the step.
    line: usize,
}

impl Writer {
    fn step(&mut self, step: Step) {
        self.lines.push(Line::of(step));
    }

    fn wait_until(&mut self, at: Instant) {
        if at > self.now {
            self.step(Step::Sleep { time: Time::exactly(at - self.now) });
            self.now = at;
        }
    }

    /// Submits the same commands, and checks the index of the last one. This index depends on all earlier commands, so
    /// each of them waits for the one before.
    fn agreements(&mut self, actions: &[(Instant, Action)], index: Index) {
        actions
            .iter()
            .filter(|(_, action)| matches!(action, Action::Stalling(_)))
            .for_each(|(_, action)| self.action(self.now, action));
        let agreements: Vec<&Action> =
            actions.iter().map(|(_, action)| action).filter(|action| matches!(action, Action::Agree(..))).collect();
        let Some((last, earlier)) = agreements.split_last() else { return };
        earlier.iter().for_each(|action| self.check(action, None));
        self.check(last, Some(index));
    }

    fn check(&mut self, action: &Action, index: Option<Index>) {
        let Action::Agree(command, count, retry) = action else { return self.step(Step::ExpectLeader {}) };
        let command = Some(self.value(command));
        let count = (*count < self.servers).then_some(Count::Some(*count));
        let index = index.map(value::Index);
        self.step(Step::One { command, count, index, once: (*retry == cluster::Retry::Forbidden).then_some(Retry) });
    }

    fn action(&mut self, at: Instant, action: &Action) {
        if matches!(action, Action::Agree(..) | Action::FindLeader | Action::Drawn(_) | Action::DrawnStall(_)) {
            return;
        }
        self.wait_until(at);
        match action {
            Action::Agree(..) | Action::FindLeader | Action::Drawn(_) | Action::DrawnStall(_) => {}
            Action::Start(server) => self.step(Step::Restart { servers: one(*server), apart: Some(Connecting) }),
            Action::Crash(server) => self.step(Step::Crash { servers: one(*server), point: None }),
            Action::Connect(server) => self.connect(*server),
            Action::Disconnect(server) => self.step(Step::Disconnect { servers: one(*server) }),
            Action::Pause(server) => self.step(Step::Pause { servers: one(*server) }),
            Action::Resume(server) => self.step(Step::Resume { servers: one(*server) }),
            Action::CrashAtSave(server, moment, number) => {
                self.crash_later(None, *server, CrashPoint::Save(*moment, *number));
            }
            Action::CrashAfterSend(fault, server, messages, count) => {
                let messages = Filter { from: None, ..filter(messages) };
                self.crash_later(Some(*fault), *server, CrashPoint::Message(*count, messages));
            }
            Action::Spare(spared) => self.cancel(|crash| crash.fault.is_none() && crash.server == *spared),
            Action::Died(died) => self.crashes.retain(|crash| crash.server != *died),
            Action::Network { reliable, reordering } => self.set_network((!reliable, *reordering)),
            Action::Begin(number, fault) => self.begin(*number, fault),
            Action::Release(number, only) => {
                self.refer(*number, |name| Step::Release { messages: KeptMessages { only: *only, name } });
            }
            Action::Close(number) => self.refer(*number, |name| Step::Close { name: Keeper(name) }),
            Action::Stalling(stalling) => self.step(Step::Stalls { stalling: *stalling }),
            Action::Stall(stall) => self.step(super::stalls::step(stall)),
            Action::SlowServices(time) => self.step(Step::SlowServices { time: Time::exactly(*time) }),
            Action::StopSnapshots(server) => self.step(Step::StopSnapshots { servers: one(*server) }),
            Action::End(number) => {
                self.cancel(|crash| crash.fault == Some(*number));
                self.refer(*number, |name| Step::End { name: KnownFault(name) });
            }
            Action::Submit(server, command) => {
                let commands = Commands::This(self.value(command));
                self.step(Step::Start { commands, servers: one(*server), index: None });
            }
            Action::Reach(client, servers) if servers.len() < self.servers => {
                let servers = Servers::These(servers.iter().copied().map(Server::from).collect());
                self.step(Step::Reach { client: Client(*client), servers });
            }
            Action::Reach(..) => {}
            Action::Get(..) | Action::Put(..) | Action::Append(..) | Action::Configure(..) => self.operate(action),
        }
    }

    fn crash_later(&mut self, fault: Option<u64>, server: ServerId, point: CrashPoint) {
        self.crashes.push(PlannedCrash { fault, server, line: self.lines.len() });
        self.step(Step::Crash { servers: one(server), point: Some(point) });
    }

    /// Removes the steps of crashes that were cancelled before they happened.
    fn cancel(&mut self, is_cancelled: impl Fn(&PlannedCrash) -> bool) {
        for crash in self.crashes.extract_if(.., |crash| is_cancelled(crash)) {
            self.lines[crash.line].step = Step::Sleep { time: Time::exactly(Duration::ZERO) };
        }
    }

    /// Starting and connecting a server is one step.
    fn connect(&mut self, server: ServerId) {
        let servers = one(server);
        match self.lines.last_mut() {
            Some(Line { step: Step::Restart { servers: started, apart }, .. }) if *started == servers => *apart = None,
            _ => self.step(Step::Connect { servers }),
        }
    }

    fn set_network(&mut self, (unreliable, reordering): (bool, bool)) {
        let (was_unreliable, was_reordering) = std::mem::replace(&mut self.network, (unreliable, reordering));
        let ends = (was_unreliable && !unreliable) || (was_reordering && !reordering);
        // A test can begin with an unreliable network.
        if ends || !(unreliable || reordering) {
            self.step(Step::Network { network: Network::Reliable });
        }
        if unreliable && (ends || !was_unreliable) {
            self.step(Step::Network { network: Network::Unreliable });
        }
        if reordering && (ends || !was_reordering) {
            self.step(Step::Network { network: Network::Reordering });
        }
    }

    fn begin(&mut self, number: u64, fault: &Fault) {
        let name = self.name(number, fault);
        let (fault_name, messages_name) = (Some(FaultName(name.clone())), Some(MessagesName(name)));
        let step = match fault {
            Fault::Partition(sides) => {
                let sides = sides.iter().filter(|side| !side.is_empty());
                let side = |side: &Vec<ServerId>| Servers::These(side.iter().copied().map(Server::from).collect());
                let sides: Vec<Servers> = sides.map(side).collect();
                if sides.len() < 2 {
                    return;
                }
                Step::Partition { sides: Sides(sides), name: fault_name }
            }
            Fault::Cut(OneWay::Into(server)) => {
                Step::Cut { direction: Direction { into: true, servers: one(*server) }, name: fault_name }
            }
            Fault::Cut(OneWay::OutOf(server)) => {
                Step::Cut { direction: Direction { into: false, servers: one(*server) }, name: fault_name }
            }
            Fault::Lose(messages, next) => {
                Step::Lose { messages: Lost { next: *next, messages: filter(messages) }, name: fault_name }
            }
            Fault::SingleCall(requests, number, mishap) => spoil(requests, *number, *mishap),
            Fault::Hold(messages) => Step::Hold { messages: filter(messages), name: messages_name },
            Fault::Copy(messages) => Step::Copy { messages: filter(messages), name: messages_name },
            Fault::Duplicate(per_thousand) => {
                Step::Duplicate { share: Share { per_thousand: *per_thousand }, name: fault_name }
            }
            Fault::Delay(per_thousand) => {
                Step::Delay { share: Share { per_thousand: *per_thousand }, name: fault_name }
            }
        };
        self.step(step);
    }

    /// Names a fault after what it does. Further faults of the same kind also get a number.
    fn name(&mut self, number: u64, fault: &Fault) -> Name {
        let word = match fault {
            Fault::Partition(_) => "partition",
            Fault::Cut(_) => "silence",
            Fault::Lose(..) => "losses",
            Fault::Hold(_) => "held",
            Fault::Copy(_) => "copies",
            Fault::Duplicate(_) => "duplicates",
            Fault::Delay(_) => "delays",
            Fault::SingleCall(..) => "mishap",
        };
        let is_taken = |name: &Name| self.names.values().any(|other| other == name);
        let numbered = (2..).map(|number| Name::new(&format!("{word}-{number}")));
        let mut names = std::iter::once(Name::new(word)).chain(numbered);
        let name = names.find(|name| !is_taken(name)).expect("numbers do not end");
        self.names.insert(number, name.clone());
        name
    }

    /// Adds a step that refers to a fault, if a step has begun this fault.
    fn refer(&mut self, number: u64, step: impl FnOnce(Name) -> Step) {
        if let Some(name) = self.names.get(&number).cloned() {
            self.step(step(name));
        }
    }

    /// Clients do not wait for each other, so each operation is a task of its own.
    fn operate(&mut self, action: &Action) {
        let client = |client: &ClientId| (client.number() > 0).then_some(Client(*client));
        let step = match action {
            Action::Get(id, key) => Step::Get { key: text(key), value: None, client: client(id), limit: None },
            Action::Put(id, key, value) => {
                Step::Put { key: text(key), value: text(value), client: client(id), limit: None }
            }
            Action::Append(id, key, value) => {
                Step::Append { key: text(key), value: text(value), client: client(id), limit: None }
            }
            Action::Configure(id, request) => configure(request, client(id)),
            _ => return,
        };
        self.step(step.in_background());
    }

    /// Returns the command. If steps cannot contain it, returns a number that no other command has.
    fn value(&self, command: &Command) -> Value {
        if let Some(number) = command.as_integer() {
            return Value::Number(number);
        }
        match std::str::from_utf8(command.as_bytes()) {
            Ok(content) if !content.is_empty() && is_writable(content) => Value::Text(Text(content.to_owned())),
            _ => Value::Number(u64::MAX - self.lines.len() as u64),
        }
    }
}

/// Returns the step that lets a mishap happen to the call of the `number`-th of these requests.
fn spoil(requests: &Messages, number: u64, mishap: Mishap) -> Step {
    let is_reply = matches!(mishap, Mishap::ReplyLost | Mishap::ReplyLate(_));
    let message = OneMessage { is_reply, number, requests: filter(requests) };
    match mishap {
        Mishap::RequestLost | Mishap::ReplyLost => Step::LoseOne { message },
        Mishap::RequestLate(time) | Mishap::ReplyLate(time) => Step::DelayOne { message, time: Time::exactly(time) },
        Mishap::RequestTwice(time) => Step::DuplicateOne { message, time: Time::exactly(time) },
    }
}

/// The names of a group's servers do not matter.
fn configure(request: &ControllerRequest, client: Option<Client>) -> Step {
    match request {
        ControllerRequest::Join(groups) => Step::Join { groups: Gids(groups.keys().copied().collect()), client },
        ControllerRequest::Leave(gids) => Step::Leave { groups: Gids(gids.clone()), client },
        ControllerRequest::Move { shard, gid } => Step::Move { shard: Shard(*shard), group: Gid(*gid), client },
        ControllerRequest::Query(number) => Step::Query { number: number.map(Number), client },
    }
}

impl From<ServerId> for Server {
    fn from(server: ServerId) -> Server {
        Server { role: Role::Number(server), after: 0 }
    }
}

pub(super) fn one(server: ServerId) -> Servers {
    Servers::These(vec![server.into()])
}

fn is_writable(text: &str) -> bool {
    !text.contains(|letter: char| letter == '"' || letter.is_control())
}

fn text(content: &str) -> Text {
    Text(if is_writable(content) { content.to_owned() } else { content.escape_debug().to_string().replace('"', "'") })
}

fn filter(messages: &Messages) -> Filter {
    let Messages { replies, of_clients, kind, from, to, accepting, with_entries } = *messages;
    let side = match (replies, of_clients) {
        (true, _) => Side::Replies,
        (false, false) => Side::Requests,
        (false, true) => Side::ClientRequests,
    };
    // Steps do not choose between clients.
    let server = |party: Option<Party>| match party? {
        Party::Server(server) => Some(Server::from(server)),
        Party::Client(_) => None,
    };
    Filter { accepting, kind, side, with_entries, from: server(from), to: server(to) }
}
