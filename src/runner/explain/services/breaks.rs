//! Describes what has gone wrong with an operation, and adds the lines of that step.

use super::operations::{Fate, Operation, Reply, Request};
use super::writes::{Break, Execution, KeyHistory};
use crate::base::Instant;
use crate::runner::explain::reading::Reading;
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

impl<'a> Reading<'a> {
    pub(super) fn show_break(
        &mut self,
        history: &KeyHistory<'a>,
        at: Instant,
        operation: &Operation,
        broken: Break<'a>,
    ) {
        let name = named(operation);
        self.duty = Some(broken.duty());
        match broken {
            Break::Unanswered => self.show_unanswered(operation, at),
            Break::Refused(request, Reply { server, message, is_of_leader, .. }) => {
                let role = if *is_of_leader { "" } else { ", which did not lead" };
                self.notes.push(format!("{name} returned at {at}, although no server had executed it"));
                self.notes.push(format!("its last reply was {message}, from {server}{role}"));
                self.add_sender(request, "got that reply, and the clerk did not try again")
            }
            Break::SameIdentity(request, twin) => self.show_twin(operation, request, twin),
            Break::EarlyReply(request, reply) => self.show_early_reply(operation, request, reply),
            Break::Skipped(execution) => self.show_skipped(history, operation, execution),
            Break::OtherKind(execution, before) => self.show_other_kind(operation, execution, before),
            Break::Twice(executions) => self.show_twice(operation, executions),
        };
    }

    fn declared_in_clerk(&mut self, function: &str, says: &str) -> Option<()> {
        self.declared(&format!("{}/client", self.service?.lab.name()), function, says)
    }

    fn show_unanswered(&mut self, operation: &Operation, at: Instant) -> Option<()> {
        let Some(request) = operation.tries().next_back() else {
            self.notes.push(format!("{} returned at {at}, and had sent no request", named(operation)));
            return self.declared_in_clerk(operation.name, "returned without a request");
        };
        self.notes.push(format!("{} returned at {at}, although its last request had no reply", named(operation)));
        self.add_sender(request, "got no reply, and the clerk did not try again")
    }

    fn show_twin(&mut self, operation: &Operation, request: &Request, twin: &Operation) -> Option<()> {
        self.notes.push(format!("{} was not executed; it has the same IDs as {}", named(operation), named(twin)));
        self.notes.push(format!("earlier   {}", twin.tries().next()?.arguments));
        self.notes.push(format!("this one  {}", request.arguments));
        if twin.client != operation.client {
            self.declared_in_clerk("MakeClerk", "made both clerks");
        }
        self.add_sender(request, "sent both requests")
    }

    fn show_early_reply(&mut self, operation: &Operation, request: &Request, reply: &Reply) -> Option<()> {
        let Reply { server, at, message, is_of_leader, .. } = reply;
        let answered = format!("{server} answered {} with {message} at {at}", named(operation));
        let path = self.path_of(*server, Work::Request(request.call.number));
        // No operation has succeeded yet, but a reply usually only sets its error if there is one.
        if self.service?.means_success(reply).is_none() && !message.status().is_empty() {
            self.add_sender(request, "took that reply for a success");
        }
        let entry = request.entries.first();
        match entry.zip(self.service).map(|(entry, record)| (entry.index, record.operations.fate(entry))) {
            Some((index, Fate::Replaced(applied))) if applied <= *at => {
                self.notes.push(format!("{answered}, but had applied another command at its index {index}"));
                self.add_wait(&path, *at, "waited for that index");
                self.add_wake_up(&path, *server, index, applied);
            }
            Some((index, _)) => {
                self.notes.push(format!("{answered}, before it had applied its index {index}"));
                self.add_wait(&path, *at, "stopped waiting for that index");
            }
            None if *is_of_leader => {
                self.notes.push(format!("{answered}, although Raft had not accepted this request"));
                self.add_last(&path, Line::compares, *at, "was tested before that reply");
            }
            None => self.notes.push(format!("{answered}, although it did not lead")),
        }
        self.add_handler(&path, *at, "gave that reply");
        self.add_sender(request, "took that reply for a success")
    }

    pub(super) fn add_wait(&mut self, handler: &[&Access], at: Instant, says: &str) -> Option<()> {
        let is_lock = |access: &Access| self.line_is(&access.stack[0], |line| line.code().contains("Lock()"));
        let wait = handler.iter().rfind(|access| access.usage == Usage::Waits && !is_lock(access))?;
        self.add(&wait.stack, at, says)
    }

    /// Compares the path of a skipped write with that of one that was stored.
    fn show_skipped(&mut self, history: &KeyHistory<'a>, write: &Operation, skipped: Execution<'a>) -> Option<()> {
        let Execution { server, index, at, .. } = skipped;
        self.notes.push(format!("{server} took {} from Raft at index {index}, but did not store it", named(write)));
        let mut others: Vec<&Operation> = history.writes().collect();
        others.sort_by_key(|other| other.name != write.name);
        let mut entries = others.into_iter().flat_map(Operation::entries);
        let store = entries.find_map(|(request, entry)| self.store_of(history.execution(request, entry)?));
        let path = self.path_of(server, Work::Entry(index));
        // The innermost function that both have entered has made the difference.
        let entered = |place: &str| path.iter().any(|access| self.are_in_one_function(&access.stack[0], place));
        match store.and_then(|store| store.stack.iter().find(|place| entered(place))) {
            Some(place) => self.add_place(place, Some(at), "has stored other writes, but not this one"),
            None => self.add_last(&path, |line| line.names_field("Key"), at, "was the last use of its key"),
        };
        self.add_taker(at, "took that entry")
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
        self.add_place(self.store_of(execution)?.stack.get(1)?, Some(change.at), "called it")
    }

    fn show_other_kind(&mut self, write: &Operation, execution: Execution<'a>, before: &str) -> Option<()> {
        let Execution { request, server, index, at, .. } = execution;
        let verb = if write.name == "Append" { "replaced" } else { "appended to" };
        self.notes.push(format!("{server} {verb} the value {before} for {} at index {index}", named(write)));
        self.add_store(execution);
        let handler = self.path_of(request.entries.first()?.server, Work::Request(request.call.number));
        self.add_handler(&handler, at, "handled the request that became this entry")
    }

    fn show_twice(&mut self, write: &Operation, [first, second]: [Execution<'a>; 2]) -> Option<()> {
        let [one, other] =
            [first, second].map(|execution| format!("by {} at index {}", execution.server, execution.index));
        self.notes.push(format!("{} was executed twice: {one}, and {other}", named(write)));
        let [before, after] = [first, second].map(|execution| &execution.request.arguments);
        if before.identity() != after.identity() {
            self.notes.extend([format!("one request  {before}"), format!("the other    {after}")]);
            self.add_sender(second.request, "sent the same operation with different IDs");
        }
        let values = first.stored?.collection();
        let tables =
            first.changes().filter(|change| change.field.value.is_some()).filter_map(|change| change.collection());
        let tables: Vec<&str> = tables.filter(|name| Some(*name) != values).collect();
        let path = self.path_of(second.server, Work::Entry(second.index));
        if tables.is_empty() {
            self.notes.push(format!("{} had changed no other map, so none records that operation", first.server));
            self.add_taker(second.at, "took both entries");
        }
        let names_table = |line: &Line<'_>| tables.iter().any(|table| line.names_field(table));
        if let Some(lookup) = path.iter().find(|access| self.line_is(&access.stack[0], names_table)) {
            self.add_place(&lookup.stack[0], Some(second.at), "used a map that the first execution had changed");
        }
        self.add_store(second);
        self.add_taker(second.at, "took both entries")
    }
}
