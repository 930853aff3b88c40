//! Describes what has gone wrong with an operation, and adds the lines of that step.

use super::operations::{Fate, Operation, Reply, Request};
use super::writes::{Execution, KeyHistory, WriteFault};
use crate::base::{Instant, OrderBy as _, SourcePlace};
use crate::diagnosis::builder::DiagnosisBuilder;
use crate::runner::Duty;
use crate::sources::Line;
use crate::trace::{Access, Usage, Work};

/// Names an operation, such as `C1's Put("k", "v")`.
pub(super) fn named(Operation { client, name, key, value, is_write, .. }: &Operation) -> String {
    match (key.is_empty(), is_write) {
        (true, _) => format!("{client}'s {name}"),
        (false, true) => format!("{client}'s {name}({key:?}, {value})"),
        (false, false) => format!("{client}'s {name}({key:?})"),
    }
}

impl<'a> DiagnosisBuilder<'a> {
    pub(super) fn show_break(
        &mut self,
        history: &KeyHistory<'a>,
        at: Instant,
        operation: &Operation,
        broken: WriteFault<'a>,
    ) {
        let name = named(operation);
        match broken {
            WriteFault::Unanswered => self.show_unanswered(operation, at),
            WriteFault::Refused(request, Reply { server, message, is_of_leader, .. }) => {
                let role = if *is_of_leader { "" } else { ", which did not lead" };
                self.miss(Duty::TryAgain, format!("{name} returned at {at}, although no server had executed it"));
                self.notes.push(format!("its last reply was {message}, from {server}{role}"));
                self.add_sender(request, "the clerk got that reply here, and did not try again")
            }
            WriteFault::SameIdentity(request, twin) => self.show_twin(operation, request, twin),
            WriteFault::EarlyReply(request, reply) => self.show_early_reply(operation, request, reply),
            WriteFault::Skipped(execution) => self.show_skipped(history, operation, execution),
            WriteFault::OtherKind(execution, before) => self.show_other_kind(operation, execution, before),
            WriteFault::Twice(executions) => self.show_twice(operation, executions),
        };
    }

    fn declared_in_clerk(&mut self, function: &str, says: &str) -> Option<()> {
        self.declared(&format!("{}/client", self.service?.lab.name()), function, says)
    }

    fn show_unanswered(&mut self, operation: &Operation, at: Instant) -> Option<()> {
        let Some(request) = operation.tries().next_back() else {
            self.miss(Duty::TryAgain, format!("{} returned at {at}, and had sent no request", named(operation)));
            return self.declared_in_clerk(operation.name, "this function returned without a request");
        };
        self.miss(
            Duty::TryAgain,
            format!("{} returned at {at}, although its last request had no reply", named(operation)),
        );
        self.add_sender(request, "the clerk got no reply here, and did not try again")
    }

    fn show_twin(&mut self, operation: &Operation, request: &Request, twin: &Operation) -> Option<()> {
        self.miss(
            Duty::NumberOperations,
            format!(
                "{} was not executed, and only its key and its value tell it from {}",
                named(operation),
                named(twin)
            ),
        );
        self.notes.push(format!("earlier   {}", twin.tries().next()?.arguments));
        self.notes.push(format!("this one  {}", request.arguments));
        if twin.client != operation.client {
            self.declared_in_clerk("MakeClerk", "this function made both clerks");
        }
        self.add_sender(request, "the clerk sent the later request here")
    }

    fn show_early_reply(&mut self, operation: &Operation, request: &Request, reply: &Reply) -> Option<()> {
        let Reply { server, at, message, is_of_leader, .. } = reply;
        let answered = format!("{server} answered {} with {message} at {at}", named(operation));
        let path = self.path_of(*server, Work::Request(request.call.number));
        // No operation has succeeded yet, but a reply usually only sets a field for an error.
        if self.service?.operations.means_success(operation, reply).is_none() && message.has_fields() {
            self.add_sender(request, "the clerk took that reply for a success");
        }
        let entry = request.entries.first();
        match entry.zip(self.service).map(|(entry, record)| (entry.index, record.operations.fate(entry))) {
            Some((index, Fate::Replaced(applied))) if applied <= *at => {
                self.miss(
                    Duty::WaitForCommand,
                    format!("{answered}, but had applied another command at its index {index}"),
                );
                self.add_wait(&path, *at, "the handler waited here");
                self.add_wake_up(&path, *server, index, applied);
            }
            Some((index, _)) => {
                self.miss(Duty::WaitForCommand, format!("{answered}, before it had applied its index {index}"));
                self.add_wait(&path, *at, "the handler stopped waiting here");
            }
            None if *is_of_leader => {
                self.miss(Duty::WaitForCommand, format!("{answered}, although Raft had not accepted this request"));
                self.add_last(&path, Line::compares, *at, "the handler tested this before that reply");
            }
            None => self.miss(Duty::WaitForCommand, format!("{answered}, although it did not lead")),
        }
        self.add_handler(&path, *at, "the handler gave that reply");
        self.add_sender(request, "the clerk took that reply for a success")
    }

    pub(super) fn add_wait(&mut self, handler: &[&Access], at: Instant, says: &str) -> Option<()> {
        let is_lock = |access: &Access| self.line_is(&access.stack[0], |line| line.syntax.locks);
        let wait = handler.iter().rfind(|access| access.usage == Usage::Waits && !is_lock(access))?;
        self.add(&wait.stack, at, says)
    }

    /// Compares the path of a skipped write with that of one that was stored.
    fn show_skipped(&mut self, history: &KeyHistory<'a>, write: &Operation, skipped: Execution<'a>) -> Option<()> {
        let Execution { server, index, at, .. } = skipped;
        self.miss(
            Duty::StoreValue,
            format!("{server} took {} from Raft at index {index}, but did not store it", named(write)),
        );
        let mut others: Vec<&Operation> = history.writes().collect();
        others.order_by_key(|other| other.name != write.name);
        let mut entries = others.into_iter().flat_map(Operation::entries);
        let store = entries.find_map(|(request, entry)| self.store_of(history.execution(request, entry)?));
        let path = self.path_of(server, Work::Entry(index));
        // The innermost function that both have entered has made the difference.
        let entered = |place: &SourcePlace| path.iter().any(|access| self.are_in_one_function(&access.stack[0], place));
        match store.and_then(|store| store.stack.iter().find(|place| entered(place))) {
            Some(place) => self.add_place(place, Some(at), "this line has stored other writes, but not this one"),
            None => self.add_last(&path, Line::compares, at, "the service tested this last for that entry"),
        };
        self.add_taker(at, "the service took that entry here")
    }

    /// Returns the statement that has stored the value, with its callers.
    fn store_of(&self, execution: Execution<'a>) -> Option<&'a Access> {
        let place = execution.stored?.statement.first()?;
        let path = self.path_of(execution.server, Work::Entry(execution.index));
        path.into_iter().rfind(|access| access.stack[0] == *place)
    }

    fn add_store(&mut self, execution: Execution<'a>) -> Option<()> {
        let change = execution.stored?;
        self.add(&change.statement, change.at, &change.fact().text(self.terms))?;
        let stack = &self.store_of(execution)?.stack;
        self.add_caller(stack.get(1)?, &stack[0], Some(change.at))
    }

    fn show_other_kind(&mut self, write: &Operation, execution: Execution<'a>, before: &str) -> Option<()> {
        let Execution { request, server, index, at, .. } = execution;
        let verb = if write.name == "Append" { "replaced" } else { "appended to" };
        self.miss(
            Duty::StoreValue,
            format!("{server} {verb} the value {before} for {} at index {index}", named(write)),
        );
        self.add_store(execution);
        let handler = self.path_of(request.entries.first()?.server, Work::Request(request.call.number));
        self.add_handler(&handler, at, "the request for this entry was handled here")
    }

    fn show_twice(&mut self, write: &Operation, [first, second]: [Execution<'a>; 2]) -> Option<()> {
        let [one, other] =
            [first, second].map(|execution| format!("by {} at index {}", execution.server, execution.index));
        let [before, after] = [first, second].map(|execution| &execution.request.arguments);
        // A request to a group can also name the configuration, which may change between two tries.
        let is_renumbered = before.identity(write) != after.identity(write) && !self.service?.lab.has_groups();
        // No server can recognise a copy that looks like another operation.
        let duty = if is_renumbered { Duty::NumberOperations } else { Duty::RecogniseCopy };
        self.miss(duty, format!("{} was executed twice: {one}, and {other}", named(write)));
        if is_renumbered {
            self.notes.extend([format!("one request  {before}"), format!("the other    {after}")]);
            self.add_sender(second.request, "the clerk sent the same operation with different fields");
        }
        let values = first.stored?.collection();
        let tables =
            first.changes().filter(|change| change.field.value.is_some()).filter_map(|change| change.collection());
        let tables: Vec<&str> = tables.filter(|name| Some(*name) != values).collect();
        let path = self.path_of(second.server, Work::Entry(second.index));
        if tables.is_empty() {
            self.notes.push(format!("raftlab saw no other map change when {} first executed it", first.server));
            self.add_taker(second.at, "the service took both entries here");
        }
        let names_table = |line: &Line<'_>| tables.iter().any(|table| line.names_field(table));
        if let Some(lookup) = path.iter().find(|access| self.line_is(&access.stack[0], names_table)) {
            self.add_place(
                &lookup.stack[0],
                Some(second.at),
                "this line used a map that the first execution had changed",
            );
        }
        self.add_store(second);
        self.add_taker(second.at, "the service took both entries here")
    }
}
