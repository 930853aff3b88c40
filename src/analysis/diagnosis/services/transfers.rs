//! Up to 2024, the groups send shards to each other. This follows a wait or a loss from one group into the other.

use std::collections::BTreeMap;

use super::ServiceReplay;
use super::messages::shown;
use super::writes::WritesOfEntry;
use crate::analysis::diagnosis::explainer::StepLocator;
use crate::analysis::diagnosis::location::Location;
use crate::analysis::diagnosis::stored::Diagnosis;
use crate::lang::source::SourceLine;
use crate::runner::ReplicaWrite;
use crate::sim::base::{ClientId, Incarnation, Instant, ServerId};
use crate::sim::trace::{ClientCall, ClientMessage, GoroutineWork, Sink, StatementEffect, TraceEvent, VisibleEffect};

/// Maximum number of requests, and of the bytes of their messages.
const REQUESTS: usize = 100_000;
const BYTES: usize = 1 << 27;

/// A request of one group to another one.
struct TransferRequest {
    call: ClientCall,
    at: Instant,
    from: ServerId,
    sender: StatementEffect,
    arguments: String,
    reply: Option<(Incarnation, Instant, String)>,
    /// The encoded request, and the encoded reply.
    bytes: [Vec<u8>; 2],
}

#[derive(Default)]
pub(super) struct TransferRequests {
    /// By the numbers of their calls.
    all: BTreeMap<u64, TransferRequest>,
    /// The last statement with which each server has sent anything.
    senders: BTreeMap<ClientId, (ServerId, StatementEffect)>,
    /// The servers below this number are the controller.
    first_server: usize,
    bytes: usize,
}

impl TransferRequests {
    pub(super) fn new(first_server: usize) -> TransferRequests {
        TransferRequests { first_server, ..TransferRequests::default() }
    }

    fn is_full(&self) -> bool {
        self.all.len() >= REQUESTS || self.bytes >= BYTES
    }
}

impl Sink for TransferRequests {
    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        match *event {
            _ if self.is_full() => {}
            TraceEvent::Executed { server, act } if matches!(act.effect, VisibleEffect::Sends(_)) => {
                self.senders.insert(ClientId::of_server(server.server), (server.server, act.clone()));
            }
            TraceEvent::Client { call, message: ClientMessage::Sent { args, bytes } }
                if call.to.number() >= self.first_server =>
            {
                let Some((from, sender)) = self.senders.remove(&call.from) else { return };
                self.bytes += bytes.len();
                let (arguments, bytes) = (shown(args), [bytes.to_vec(), vec![]]);
                self.all.insert(call.number, TransferRequest { call, at, from, sender, arguments, reply: None, bytes });
            }
            TraceEvent::Client { call, message: ClientMessage::Answered { server, reply, bytes } } => {
                let Some(transfer) = self.all.get_mut(&call.number) else { return };
                self.bytes += bytes.len();
                transfer.reply = Some((server, at, shown(reply)));
                transfer.bytes[1] = bytes.to_vec();
            }
            _ => {}
        }
    }
}

fn contains(message: &[u8], part: &[u8]) -> bool {
    !part.is_empty() && message.windows(part.len()).any(|window| window == part)
}

/// Returns whether a message lacks the last key in the path of a field, such as the number of a client.
fn lacks_key_of(message: &[u8], change: &ReplicaWrite) -> bool {
    let key = change.field.path.rsplit('[').next().and_then(|rest| rest.split(']').next()).unwrap_or_default();
    if contains(message, key.trim_matches('"').as_bytes()) {
        return false;
    }
    let Ok(number) = key.parse::<u64>() else { return key.starts_with('"') };
    // gob leaves out leading zeros, and keeps the sign of a signed number in its lowest bit.
    let has = |number: u64| contains(message, &number.to_be_bytes()[(number.leading_zeros() as usize / 8).min(7)..]);
    !has(number) && !has(number << 1)
}

impl ServiceReplay {
    /// Returns the requests from or to a group up to an instant, the last one first.
    fn transfers_of(&self, group: usize, end: Instant) -> impl Iterator<Item = &TransferRequest> {
        let all = self.transfers.all.values().rev().filter(move |one| one.at <= end && !self.transfers.is_full());
        all.filter(move |one| [one.from, one.call.to].iter().any(|server| self.operations.group(*server) == group))
    }

    /// Returns a server of the group that the newest value of a key has reached last.
    fn holder_of(&self, key: &str, end: Instant) -> Option<Incarnation> {
        let changes = self.states.changes.iter().filter(|change| change.at <= end && change.is_of_key(key));
        // A server that restarts or lags behind sets old values again.
        let mut highest = BTreeMap::new();
        let (mut value, mut holder) = (BTreeMap::new(), None);
        for change in changes {
            let group = self.states.group(change.server);
            if highest.get(&group) >= Some(&change.index) {
                continue;
            }
            highest.insert(group, change.index);
            if change.field.value.is_none() {
                // A shard can come back with the value that it had when it left.
                value.remove(&group);
            } else if value.insert(group, change.field.hash) != Some(change.field.hash) {
                holder = Some(change.server);
            }
        }
        holder
    }
}

impl StepLocator<'_> {
    /// Explains why the group of a `refusing` server has not got a key. What has happened since `recently` still goes on.
    pub(super) fn stuck_move(&self, key: &str, refusing: ServerId, [recently, end]: [Instant; 2]) -> Option<Diagnosis> {
        let record = self.service?;
        let holder = record.holder_of(key, end)?;
        let group = record.states.group(holder);
        if group == record.operations.group(refusing) {
            return None;
        }
        let [old, new] = [holder.server, refusing].map(|server| record.gid(server));
        let found = Diagnosis::UNKNOWN
            .note(format!("the last value of key {key:?} is from group {old}, and has not reached group {new}"));
        let has_reply_of_leader = |one: &&TransferRequest| {
            one.reply.as_ref().is_some_and(|(server, at, _)| *at >= recently && record.leads(*server, *at))
        };
        let mut all = record.transfers_of(group, end).peekable();
        let Some(&last) = all.peek() else { return Some(found) };
        Some(found.and(match all.find(has_reply_of_leader) {
            Some(answered) => self.futile_transfer(answered),
            None if last.at < recently => self.silent_sender(last, end),
            None => None,
        }))
    }

    fn futile_transfer(&self, transfer: &TransferRequest) -> Option<Diagnosis> {
        let (record, (server, at, reply)) = (self.service?, transfer.reply.as_ref()?);
        let [from, to] = [transfer.from, server.server].map(|server| record.name(&[server]));
        let path = self.path_of(*server, GoroutineWork::Request(transfer.call.number));
        Some(
            Diagnosis::UNKNOWN
                .on(server.server)
                .note(format!(
                    "{from} still sends {}, and the leader {to} answers {reply} to {}",
                    transfer.call.name, transfer.arguments
                ))
                .line(self.at_last(
                    &path,
                    SourceLine::compares,
                    *at,
                    "the handler evaluated this condition before that reply",
                ))
                .function(self.at_handler(&path, *at, "the handler gave that reply"))
                .line(self.at_stack(&transfer.sender.stack, transfer.at, "the other group sends it here")),
        )
    }

    /// Shows where the loop waits that has led to the `last` request.
    fn silent_sender(&self, last: &TransferRequest, end: Instant) -> Option<Diagnosis> {
        let record = self.service?;
        let group = record.operations.group(last.from);
        let is_leader = |server: &Incarnation| record.states.group(*server) == group && record.leads(*server, end);
        let goroutines = record.final_state.goroutines.iter().filter(|one| one.server.as_ref().is_some_and(is_leader));
        let mut found = Diagnosis::UNKNOWN.note(format!(
            "group {} has sent its last {} at {}",
            record.gid(last.from),
            last.call.name,
            last.at
        ));
        let waiting = last.sender.stack.iter().chain(last.sender.history.started.iter()).find_map(|earlier| {
            goroutines
                .clone()
                .find_map(|one| Some((one, one.stack.iter().find(|place| self.are_in_one_function(place, earlier))?)))
        });
        if let Some((goroutine, place)) = waiting {
            let leader = goroutine.server?;
            let says = format!(
                "the function that has led to such requests waits here on the leader {leader} (since {})",
                goroutine.since
            );
            found = found.on(leader.server).line(self.at_place(place, Some(goroutine.since), &says));
        }
        Some(found.line(self.at_stack(&last.sender.stack, last.at, "this line sent the last one")))
    }

    /// Returns the line at which a move has lost the `tables` by which the `first` group recognises a write.
    pub(super) fn lost_in_transfer(
        &self,
        value: &str,
        tables: &[&ReplicaWrite],
        [first, second]: [WritesOfEntry<'_>; 2],
    ) -> Option<Location> {
        let record = self.service?;
        let [old, new] = [first, second].map(|execution| record.states.group(execution.server));
        let value = value.trim_matches('"').as_bytes();
        let mut all = record.transfers_of(new, second.at).filter(|_| old != new && !tables.is_empty());
        let (transfer, part) =
            all.find_map(|one| Some((one, one.bytes.iter().position(|bytes| contains(bytes, value))?)))?;
        if !tables.iter().all(|table| lacks_key_of(&transfer.bytes[part], table)) {
            return None;
        }
        let says = format!("this moved the value to the next group, but not {}", tables[0].field.path);
        match transfer.reply.as_ref().filter(|_| part == 1) {
            Some((server, at, _)) => {
                self.at_handler(&self.path_of(*server, GoroutineWork::Request(transfer.call.number)), *at, &says)
            }
            None => self.at_stack(&transfer.sender.stack, transfer.at, &says),
        }
    }
}
