//! Finds the missing link of a call that does not return: it is submitted, applied, passed to its handler, and answered.

use std::collections::BTreeSet;

use super::WAKE_UP;
use super::calls::ClientAttempts;
use super::operations::{AcceptedCommand, ClientOperationLog, CommandFate, ServiceReply, ServiceRequest};
use super::write_faults::named;
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::explainer::StepLocator;
use crate::analysis::diagnosis::location::Location;
use crate::analysis::diagnosis::stored::Diagnosis;
use crate::lang::source::SourceLine;
use crate::runner::ReplicaWrite;
use crate::sim::base::{ClientId, Incarnation, Index, Instant, shard_of};
use crate::sim::trace::{GoroutineWork, MemoryAccess};
use crate::tester::cluster::OperationGoroutine;

impl StepLocator<'_> {
    /// Describes the last request of an operation that has reached a leader, if that is still of interest after `recently`.
    pub(super) fn missing_link(&self, client: ClientId, recently: Instant, end: Instant) -> Option<Diagnosis> {
        let record = self.service.filter(|record| record.follows_entries && !record.operations.is_full())?;
        let operations = &record.operations;
        let operation =
            operations.all.iter().rfind(|operation| operation.client == client && operation.called <= end)?;
        if operation.returned.is_some_and(|at| at <= end) {
            return None;
        }
        let is_waiting =
            |request: &ServiceRequest| record.wait(OperationGoroutine::Handler(request.call.number)).is_some();
        let is_recent =
            |request: &ServiceRequest| request.reply.as_ref().map_or(is_waiting(request), |reply| reply.at >= recently);
        let had_time = |entry: &AcceptedCommand| match operations.fate(entry) {
            CommandFate::Applied(at) | CommandFate::Replaced(at) => at + WAKE_UP < end,
            CommandFate::Open => false,
        };
        let submitted: Vec<_> = operation.entries().filter(|(request, _)| is_recent(request)).collect();
        if let Some((request, entry)) = submitted.iter().rfind(|(_, entry)| had_time(entry)) {
            return self.after_apply(operation, request, entry, end);
        }
        let mut open = submitted.iter().rev().filter(|(_, entry)| operations.fate(entry) == CommandFate::Open);
        if let Some(found) = open.find_map(|(_, entry)| self.stuck_applier(entry.server, recently)) {
            return Some(found);
        }
        if let Some((_, entry)) = submitted.iter().find(|(request, _)| request.reply.is_some())
            && operations.fate(entry) == CommandFate::Open
        {
            let AcceptedCommand { server, index, .. } = entry;
            let note = format!("{server} accepted {} at index {index}, but has not applied it", named(operation));
            return Some(Diagnosis::UNKNOWN.note(note));
        }
        // A group must refuse a clerk that does not read the configuration again.
        let has_queried = |attempts: &ClientAttempts| {
            attempts.tries.iter().any(|tries| tries.last >= recently && operations.group(tries.to) == 0)
        };
        if !submitted.is_empty()
            || record.lab.has_groups() && !record.calls.attempts.get(&client).is_some_and(has_queried)
        {
            return None;
        }
        // A clerk asks no other server if a follower says that the group is wrong.
        let asked: BTreeSet<_> = operation.tries().filter(|one| one.sent >= recently).map(|one| one.call.to).collect();
        let is_final = |reply: &ServiceReply| reply.is_of_leader || record.lab.has_groups() && asked.len() == 1;
        let (request, reply) = operation.tries().rev().find_map(|request| {
            let reply = request.reply.as_ref().filter(|reply| is_final(reply) && reply.at >= recently)?;
            operations.knows_entries(std::slice::from_ref(request), reply.at).then_some((request, reply))
        })?;
        if record.operations.means_success(operation, reply) == Some(true) {
            return None;
        }
        let leads = if reply.is_of_leader { " leads, but" } else { "" };
        let found = Diagnosis::UNKNOWN.note(format!(
            "{}{leads} answers {} without a new entry",
            reply.server,
            named(operation)
        ));
        let handler = self.path_of(reply.server, GoroutineWork::Request(request.call.number));
        let write =
            self.at_last_write(&handler, reply.server, shard_of(&operation.key)).filter(|_| record.lab.has_groups());
        // Otherwise, a follower may only have said that it does not lead.
        if !reply.is_of_leader && write.is_none() {
            return Some(found);
        }
        let found = found.on(reply.server.server).line(write).line(self.at_last(
            &handler,
            SourceLine::compares,
            reply.at,
            "the handler evaluated this condition before that reply",
        ));
        Some(found.line(self.at_handler(&handler, reply.at, &format!("the handler answered {}", reply.message))))
    }

    /// Returns the last change of a shard's field that a handler has read.
    fn at_last_write(&self, handler: &[&MemoryAccess], server: Incarnation, shard: usize) -> Option<Location> {
        let of_shard = format!("[{shard}]");
        let was_read = |change: &&ReplicaWrite| {
            let is_of_shard = change.field.pattern.matches('[').count() == 1 && change.field.path.contains(&of_shard);
            change.server == server && is_of_shard && handler.iter().any(|access| access.touches(&change.field))
        };
        let change = self.service?.states.changes.iter().rfind(was_read)?;
        self.at_stack(
            &change.statement,
            change.at,
            &format!("{}, and the handler read that", change.fact().text(self.terms)),
        )
    }

    fn after_apply(
        &self,
        operation: &ClientOperationLog,
        request: &ServiceRequest,
        entry: &AcceptedCommand,
        end: Instant,
    ) -> Option<Diagnosis> {
        let record = self.service?;
        let (server, index, name) = (entry.server, entry.index, named(operation));
        let handler = self.path_of(server, GoroutineWork::Request(request.call.number));
        let answered = request.reply.as_ref().map_or(end, |reply| reply.at);
        Some(match (record.operations.fate(entry), &request.reply) {
            (CommandFate::Applied(_), Some(reply))
                if record.operations.means_success(operation, reply) == Some(true) =>
            {
                operation.tries().next_back().filter(|last| reply.delivered.is_some_and(|at| at <= last.sent))?;
                Diagnosis::UNKNOWN
                    .note(format!("{server} answered {name} with {}, but the clerk tried again", reply.message))
            }
            (CommandFate::Applied(at), _) if at + WAKE_UP < answered => {
                self.missed_result(&handler, entry).unwrap_or_else(|| {
                    let sentence = format!("{server} applied {name} at index {index}, but its handler went on waiting");
                    Diagnosis::missed(Duty::WakeHandler, sentence)
                        .on(server.server)
                        .and(self.wake_up(&handler, server, index, at))
                        .line(self.at_wait(&handler, at, "the handler went on waiting here"))
                })
            }
            (CommandFate::Replaced(_), None) => Diagnosis::UNKNOWN
                .note(format!("{server} applied another command at index {index}, where {name} still waits")),
            (CommandFate::Applied(at), Some(reply)) if !record.lab.has_groups() => {
                let order = if answered < at { "before" } else { "after" };
                let message = &reply.message;
                Diagnosis::UNKNOWN
                    .on(server.server)
                    .note(format!("{server} answered {name} with {message} {order} it applied its index {index}"))
                    .line(self.at_wait(&handler, answered, "the handler waited here"))
                    .line(self.at_handler(&handler, answered, "the handler gave that reply"))
            }
            _ => return None,
        })
    }

    /// Returns the line at which the service has looked for the handler that waits for an entry.
    pub(super) fn wake_up(
        &self,
        handler: &[&MemoryAccess],
        server: Incarnation,
        index: Index,
        at: Instant,
    ) -> Diagnosis {
        let wait =
            self.at_wait(handler, at, "the handler waited here").filter(|_| self.registrations(handler).is_empty());
        Diagnosis::UNKNOWN.line(wait).line(
            match self.lookup(handler, &self.path_of(server, GoroutineWork::Entry(index))) {
                Some((_, lookup)) => {
                    let stack = self.outside(&lookup.stack, SourceLine::is_in_accessor);
                    self.at_place(&stack[0], Some(at), "this line used the map in which the handler registers")
                }
                None => self.at_taker(at, "the service took that entry here"),
            },
        )
    }
}
