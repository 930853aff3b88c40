//! Finds the missing link of a call that does not return: it is submitted, applied, passed to its handler, and answered.

use std::sync::LazyLock;
use std::time::Duration;

use regex::Regex;

use super::breaks::named;
use super::operations::{Entry, Fate, Operation, Request};
use crate::base::{ClientId, Incarnation, Index, Instant};
use crate::cluster::Waiter;
use crate::runner::explain::reading::Reading;
use crate::sources::line::{Line, pattern};
use crate::trace::{Access, Usage, Work};

/// A handler that polls, or that stalls, has seen its result after this time.
const WAKE_UP: Duration = Duration::from_millis(60);

/// An assignment to an element of a field.
static REGISTERS: LazyLock<Regex> = LazyLock::new(|| pattern(r"\.(\w+)\[.*\]\s*=[^=]"));

impl Reading<'_> {
    /// Describes the last request of an operation that has reached a leader, if that is still of interest after `recently`.
    pub(super) fn missing_link(&mut self, client: ClientId, recently: Instant, end: Instant) -> Option<()> {
        let record = self.service.filter(|record| !record.operations.is_full())?;
        let operations = &record.operations;
        let operation =
            operations.all.iter().rfind(|operation| operation.client == client && operation.called <= end)?;
        if operation.returned.is_some_and(|at| at <= end) || operations.raft_failed.is_some() {
            return None;
        }
        let is_waiting = |request: &Request| record.wait(Waiter::Handler(request.call.number)).is_some();
        let is_recent =
            |request: &Request| request.reply.as_ref().map_or(is_waiting(request), |reply| reply.at >= recently);
        let had_time = |entry: &Entry| match operations.fate(entry) {
            Fate::Applied(at) | Fate::Replaced(at) => at + WAKE_UP < end,
            Fate::Open => false,
        };
        let submitted: Vec<_> = operation.entries().filter(|(request, _)| is_recent(request)).collect();
        if let Some((request, entry)) = submitted.iter().rfind(|(_, entry)| had_time(entry)) {
            return self.after_apply(operation, request, entry, end);
        }
        if let Some((_, entry)) = submitted.iter().find(|(request, _)| request.reply.is_some())
            && operations.fate(entry) == Fate::Open
        {
            let Entry { server, index, .. } = entry;
            self.notes.push(format!("{server} accepted {} at index {index}, but has not applied it", named(operation)));
        }
        // A group must refuse the keys of shards that it does not have yet.
        if !submitted.is_empty() || record.lab.has_groups() {
            return None;
        }
        let (request, reply) = operation.tries().rev().find_map(|request| {
            let reply = request.reply.as_ref().filter(|reply| reply.is_of_leader && reply.at >= recently)?;
            operations.knows_entries(std::slice::from_ref(request), reply.at).then_some((request, reply))
        })?;
        if record.means_success(reply) == Some(true) {
            return None;
        }
        self.notes.push(format!("{} leads, but answers {} without a new entry", reply.server, named(operation)));
        let handler = self.path_of(reply.server, Work::Request(request.call.number));
        self.add_last(&handler, Line::compares, reply.at, "was tested before that reply");
        self.add_handler(&handler, reply.at, &format!("answered {}", reply.message))
    }

    fn after_apply(&mut self, operation: &Operation, request: &Request, entry: &Entry, end: Instant) -> Option<()> {
        let record = self.service?;
        let (server, index, name) = (entry.server, entry.index, named(operation));
        let handler = self.path_of(server, Work::Request(request.call.number));
        let answered = request.reply.as_ref().map_or(end, |reply| reply.at);
        match (record.operations.fate(entry), &request.reply) {
            (Fate::Applied(_), Some(reply)) if record.means_success(reply) == Some(true) => {
                operation.tries().next_back().filter(|last| reply.delivered.is_some_and(|at| at <= last.sent))?;
                self.notes.push(format!("{server} answered {name} with {}, but the clerk tried again", reply.message));
                None
            }
            (Fate::Applied(at), _) if at + WAKE_UP < answered => {
                self.notes.push(format!("{server} applied {name} at index {index}, but its handler went on waiting"));
                self.duty = Some("wake the handler");
                self.add_wake_up(&handler, server, index, at);
                self.add_wait(&handler, at, "went on waiting")
            }
            (Fate::Replaced(_), None) => {
                self.notes.push(format!("{server} applied another command at index {index}, where {name} still waits"));
                None
            }
            (Fate::Applied(at), Some(reply)) if !record.lab.has_groups() => {
                let order = if answered < at { "before" } else { "after" };
                let message = &reply.message;
                self.notes
                    .push(format!("{server} answered {name} with {message} {order} it applied its index {index}"));
                self.add_wait(&handler, answered, "waited for that index");
                self.add_handler(&handler, answered, "gave that reply")
            }
            _ => None,
        }
    }

    /// Adds the line at which the service has looked for the handler that waits for an entry.
    pub(super) fn add_wake_up(&mut self, handler: &[&Access], server: Incarnation, index: Index, at: Instant) {
        let writes = handler.iter().filter(|access| access.usage == Usage::Writes);
        let registers = |access: &&Access| Some(REGISTERS.captures(self.line(&access.stack[0])?.code())?[1].to_owned());
        let tables: Vec<String> = writes.filter_map(registers).collect();
        if tables.is_empty() {
            self.add_wait(handler, at, "waited for that index");
        }
        let path = self.path_of(server, Work::Entry(index));
        let is_lookup = |line: &Line<'_>| tables.iter().any(|table| line.names_field(table));
        match path.iter().find(|access| self.line_is(&access.stack[0], is_lookup)) {
            Some(lookup) => {
                let stack = self.outside(&lookup.stack, Line::is_in_accessor);
                self.add_place(&stack[0], Some(at), "used the map in which the handler had registered")
            }
            None => self.add_taker(at, "took that entry"),
        };
    }
}
