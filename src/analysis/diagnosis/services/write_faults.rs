//! Describes what has gone wrong with an operation, with the lines of that step.

use super::operations::{ClientOperationLog, CommandFate, ServiceReply, ServiceRequest};
use super::writes::{KeyHistory, WriteFault, WritesOfEntry};
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::explainer::StepLocator;
use crate::analysis::diagnosis::location::Location;
use crate::analysis::diagnosis::stored::Diagnosis;
use crate::lang::source::SourceLine;
use crate::runner::ReplicaWrite;
use crate::sim::base::{Instant, OrderBy as _, SourceLocation};
use crate::sim::trace::{AccessKind, GoroutineWork, MemoryAccess};

/// Names an operation, such as `C1's Put("k", "v")`.
pub(super) fn named(ClientOperationLog { client, name, key, value, is_write, .. }: &ClientOperationLog) -> String {
    match (key.is_empty(), is_write) {
        (true, _) => format!("{client}'s {name}"),
        (false, true) => format!("{client}'s {name}({key:?}, {value})"),
        (false, false) => format!("{client}'s {name}({key:?})"),
    }
}

impl<'a> StepLocator<'a> {
    pub(super) fn broken_write(
        &self,
        history: &KeyHistory<'a>,
        at: Instant,
        operation: &ClientOperationLog,
        broken: WriteFault<'a>,
    ) -> Diagnosis {
        let name = named(operation);
        match broken {
            WriteFault::Unanswered => self.unanswered(operation, at),
            WriteFault::Refused(request, ServiceReply { server, message, is_of_leader, .. }) => {
                let role = if *is_of_leader { "" } else { ", which did not lead" };
                Diagnosis::missed(
                    Duty::TryAgain,
                    format!("{name} returned at {at}, although no server had executed it"),
                )
                .note(format!("its last reply was {message}, from {server}{role}"))
                .line(self.at_sender(request, "the clerk got that reply here, and did not try again"))
            }
            WriteFault::SameIdentity(request, twin) => self.twin(operation, request, twin),
            WriteFault::EarlyReply(request, reply) => self.early_reply(operation, request, reply),
            WriteFault::Skipped(execution) => self.skipped(history, operation, execution),
            WriteFault::OtherKind(execution, before) => self.other_kind(operation, execution, before),
            WriteFault::Twice(executions) => self.twice(history, operation, executions),
        }
    }

    fn declared_in_clerk(&self, function: &str, says: &str) -> Option<Location> {
        self.at_declaration(&format!("{}/client", self.service?.lab.name()), function, says)
    }

    fn unanswered(&self, operation: &ClientOperationLog, at: Instant) -> Diagnosis {
        let missed =
            |what: &str| Diagnosis::missed(Duty::TryAgain, format!("{} returned at {at}, {what}", named(operation)));
        match operation.tries().next_back() {
            None => missed("and had sent no request")
                .line(self.declared_in_clerk(operation.name, "this function returned without a request")),
            Some(request) => missed("although its last request had no reply")
                .line(self.at_sender(request, "the clerk got no reply here, and did not try again")),
        }
    }

    fn twin(&self, operation: &ClientOperationLog, request: &ServiceRequest, twin: &ClientOperationLog) -> Diagnosis {
        let sentence = format!(
            "{} was not executed, and only its key and its value tell it from {}",
            named(operation),
            named(twin)
        );
        let sender = self.at_sender(request, "the clerk sent the later request here");
        let says = "this function made both clerks";
        let constructor = self.declared_in_clerk("MakeClerk", says).or_else(|| {
            // A crate has one such function for each of its services.
            let mut functions =
                self.listing.functions().filter(|(file, _)| sender.as_ref().is_some_and(|own| own.file == *file));
            let (file, function) = functions.find(|(_, function)| function.in_course == "MakeClerk")?;
            self.at_place(&SourceLocation::new(file, function.first), None, says)
        });
        Diagnosis::missed(Duty::NumberOperations, sentence)
            .note(twin.tries().next().map(|earlier| format!("earlier   {}", earlier.arguments)))
            .note(format!("this one  {}", request.arguments))
            .line(constructor.filter(|_| twin.client != operation.client))
            .line(sender)
    }

    fn early_reply(&self, operation: &ClientOperationLog, request: &ServiceRequest, reply: &ServiceReply) -> Diagnosis {
        let ServiceReply { server, at, message, is_of_leader, .. } = reply;
        let path = self.path_of(*server, GoroutineWork::Request(request.call.number));
        let clerk = self.at_sender(request, "the clerk took that reply for a success");
        // No operation has succeeded yet, but a reply usually only sets a field for an error.
        let is_unknown = self.service.is_some_and(|record| record.operations.means_success(operation, reply).is_none());
        let missed = |what: &str| {
            let sentence = format!("{server} answered {} with {message} at {at}, {what}", named(operation));
            Diagnosis::missed(Duty::WaitForCommand, sentence)
                .on(server.server)
                .line(clerk.clone().filter(|_| is_unknown && message.has_fields()))
        };
        let entry = request.entries.first();
        let found = match entry.zip(self.service).map(|(entry, record)| (entry.index, record.operations.fate(entry))) {
            Some((index, CommandFate::Replaced(applied))) if applied <= *at => {
                missed(&format!("but had applied another command at its index {index}"))
                    .line(self.at_wait(&path, *at, "the handler waited here"))
                    .and(self.wake_up(&path, *server, index, applied))
            }
            Some((index, _)) => missed(&format!("before it had applied its index {index}")).line(self.at_wait(
                &path,
                *at,
                "the handler stopped waiting here",
            )),
            None if *is_of_leader => missed("although Raft had not accepted this request").line(self.at_last(
                &path,
                SourceLine::compares,
                *at,
                "the handler evaluated this condition before that reply",
            )),
            None => missed("although it did not lead"),
        };
        found.line(self.at_handler(&path, *at, "the handler gave that reply")).line(clerk)
    }

    pub(super) fn at_wait(&self, handler: &[&MemoryAccess], at: Instant, says: &str) -> Option<Location> {
        let is_lock = |access: &MemoryAccess| self.line_is(&access.stack[0], |line| line.syntax.locks);
        let wait = handler.iter().rfind(|access| access.usage == AccessKind::Waits && !is_lock(access))?;
        self.at_stack(&wait.stack, at, says)
    }

    /// Compares the path of a skipped write with that of one that was stored.
    fn skipped(&self, history: &KeyHistory<'a>, write: &ClientOperationLog, skipped: WritesOfEntry<'a>) -> Diagnosis {
        let WritesOfEntry { server, index, at, .. } = skipped;
        let found = Diagnosis::missed(
            Duty::StoreValue,
            format!("{server} took {} from Raft at index {index}, but did not store it", named(write)),
        );
        let mut others: Vec<&ClientOperationLog> = history.writes().collect();
        others.order_by_key(|other| other.name != write.name);
        let mut entries = others.into_iter().flat_map(ClientOperationLog::entries);
        let store = entries.find_map(|(request, entry)| self.store_of(history.execution(request, entry)?));
        let path = self.path_of(server, GoroutineWork::Entry(index));
        // The innermost function that both have entered has made the difference.
        let entered =
            |place: &SourceLocation| path.iter().any(|access| self.are_in_one_function(&access.stack[0], place));
        let line = match store.and_then(|store| store.stack.iter().find(|place| entered(place))) {
            Some(place) => self.at_place(place, Some(at), "this line has stored other writes, but not this one"),
            None => self.at_last(
                &path,
                SourceLine::compares,
                at,
                "the service evaluated this condition last for that entry",
            ),
        };
        found.on(server.server).line(line).line(self.at_taker(at, "the service took that entry here"))
    }

    /// Returns the statement that has stored the value, with its callers.
    fn store_of(&self, execution: WritesOfEntry<'a>) -> Option<&'a MemoryAccess> {
        let place = execution.stored?.statement.first()?;
        let path = self.path_of(execution.server, GoroutineWork::Entry(execution.index));
        path.into_iter().rfind(|access| access.stack[0] == *place)
    }

    fn lines_of_store(&self, execution: WritesOfEntry<'a>) -> Option<Diagnosis> {
        let change = execution.stored?;
        let caller = |store: &MemoryAccess| self.at_caller(store.stack.get(1)?, &store.stack[0], Some(change.at));
        Some(
            Diagnosis::at(&[self.at_change(change)?])
                .on(change.server.server)
                .line(self.store_of(execution).and_then(caller)),
        )
    }

    fn other_kind(&self, write: &ClientOperationLog, execution: WritesOfEntry<'a>, before: &str) -> Diagnosis {
        let WritesOfEntry { request, server, index, at, .. } = execution;
        let verb = if write.name == "Append" { "replaced" } else { "appended to" };
        let sentence = format!("{server} {verb} the value {before} for {} at index {index}", named(write));
        let handler = request
            .entries
            .first()
            .map(|entry| self.path_of(entry.server, GoroutineWork::Request(request.call.number)));
        Diagnosis::missed(Duty::StoreValue, sentence).and(self.lines_of_store(execution)).line(self.at_handler(
            &handler.unwrap_or_default(),
            at,
            "the request for this entry was handled here",
        ))
    }

    fn twice(
        &self,
        history: &KeyHistory<'a>,
        write: &ClientOperationLog,
        [first, second]: [WritesOfEntry<'a>; 2],
    ) -> Diagnosis {
        let [one, other] =
            [first, second].map(|execution| format!("by {} at index {}", execution.server, execution.index));
        let [before, after] = [first, second].map(|execution| &execution.request.arguments);
        // A request to a group can also name the configuration, which may change between two tries.
        let is_renumbered = before.identity(write) != after.identity(write)
            && self.service.is_some_and(|record| !record.lab.has_groups());
        // No server can recognise a copy that looks like another operation.
        let forgotten =
            if is_renumbered { None } else { self.forgotten_through_snapshot(history, write, [first, second]) };
        let duty = match (is_renumbered, &forgotten) {
            (true, _) => Duty::NumberOperations,
            (false, Some(_)) => Duty::KeepState,
            (false, None) => Duty::RecogniseCopy,
        };
        let sentence = format!("{} was executed twice: {one}, and {other}", named(write));
        let mut found = Diagnosis::missed(duty, sentence.clone()).on(second.server.server);
        if is_renumbered {
            found.notes.extend([format!("one request  {before}"), format!("the other    {after}")]);
            found =
                found.line(self.at_sender(second.request, "the clerk sent the same operation with different fields"));
        }
        found = found.and(forgotten);
        let Some(stored) = first.stored else { return found };
        let is_table = |change: &&ReplicaWrite| {
            change.field.value.is_some() && change.collection().is_some_and(|name| Some(name) != stored.collection())
        };
        let tables: Vec<&ReplicaWrite> = first.changes().filter(is_table).collect();
        if self.service.is_some_and(|record| record.shows_all_fields())
            && let Some(line) = self.lost_in_transfer(&write.value, &tables, [first, second])
        {
            return Diagnosis::missed(Duty::MoveShard, sentence).line(Some(line)).and(self.lines_of_store(second));
        }
        let taker = self.at_taker(second.at, "the service took both entries here");
        if tables.is_empty() {
            found = found
                .note(format!("raftlab saw no other map change when {} first executed it", first.server))
                .line(taker.clone());
        }
        found.line(self.at_use_of(&tables, second)).and(self.lines_of_store(second)).line(taker)
    }

    /// Returns the first line of an execution that has used one of these maps. They can have changed on another server.
    fn at_use_of(&self, tables: &[&ReplicaWrite], execution: WritesOfEntry<'a>) -> Option<Location> {
        let is_same = |own: &&ReplicaWrite| {
            own.server == execution.server && tables.iter().any(|table| table.field.pattern == own.field.pattern)
        };
        let own: Vec<&ReplicaWrite> = self.service?.states.changes.iter().filter(is_same).collect();
        let path = self.path_of(execution.server, GoroutineWork::Entry(execution.index));
        let lookup = path.iter().find(|access| own.iter().any(|change| access.touches(&change.field)))?;
        self.at_place(&lookup.stack[0], Some(execution.at), "this line used a map that the first execution had changed")
    }
}
