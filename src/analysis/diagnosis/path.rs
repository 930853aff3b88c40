//! Finds lines among all statements that a step has run. These show where it went instead of doing its duty.

use super::explainer::StepLocator;
use super::standstill::Obstacle;
use super::tracer::ServerStep;
use super::words::{field_name, name, occasion};
use crate::lang::source::SourceLine;
use crate::sim::base::{OrderBy as _, SourceLocation};
use crate::sim::trace::{AccessKind, MemoryAccess, MessageArgument, RpcCall, ServerVariable};

/// A line, with its callers and what it has done.
pub(super) struct CandidateLine {
    pub(super) stack: Vec<SourceLocation>,
    pub(super) says: String,
}

pub(super) fn choice(stack: &[SourceLocation], says: impl Into<String>) -> Option<CandidateLine> {
    (!stack.is_empty()).then(|| CandidateLine { stack: stack.to_vec(), says: says.into() })
}

/// An access, and its stack from the first function that is no accessor.
type AccessWithStack<'s> = (&'s MemoryAccess, &'s [SourceLocation]);

impl StepLocator<'_> {
    /// Returns the accesses of a step, the last one first. Prints, saves, the tester's questions and the service are left out.
    fn path<'s>(&self, step: &'s ServerStep, is_wanted: impl Fn(&MemoryAccess) -> bool) -> Vec<AccessWithStack<'s>> {
        let matters = |access: &&MemoryAccess| {
            let is_of_service = self.service.is_some()
                && !self.is_rust()
                && !access.stack.iter().any(|place| self.listing.is_in_raft(&place.file));
            is_wanted(access)
                && !is_of_service
                && !access.stack.iter().any(|place| self.line_is(place, SourceLine::is_incidental))
        };
        let accesses = step.accesses.iter().rev().filter(matters);
        accesses.map(|access| (access, self.outside(&access.stack, SourceLine::is_in_accessor))).collect()
    }

    /// Like `path`, but the code that handles the step's message comes first: the functions that read the message, and
    /// then the rest of its goroutine.
    fn handling<'s>(
        &self,
        step: &'s ServerStep,
        is_wanted: impl Fn(&MemoryAccess) -> bool,
    ) -> Vec<AccessWithStack<'s>> {
        let function = |stack: &[SourceLocation]| {
            self.line(self.outside(stack, SourceLine::is_in_predicate).first()?).map(|line| line.function)
        };
        let readers = self.path(step, |access| access.usage == AccessKind::ReadsMessage);
        let readers: Vec<_> = readers.into_iter().map(|(_, stack)| function(stack)).collect();
        let mut path = self.path(step, is_wanted);
        path.order_by_key(|(access, stack)| (!readers.contains(&function(stack)), !access.has_message));
        path
    }

    pub(super) fn last_statement(&self, step: &ServerStep) -> Option<CandidateLine> {
        choice(
            self.handling(step, |_| true).first()?.1,
            format!("{} came as far as this line {}", step.server, occasion(step)),
        )
    }

    pub(super) fn last_branch(&self, step: &ServerStep) -> Option<CandidateLine> {
        // The branches after a refusal only follow from it.
        if let Some(rpc) = step.handled().filter(|rpc| rpc.approves() == Some(false))
            && let Some(verdict) =
                step.writer_of(rpc.call, MessageArgument::Verdict).and_then(|stack| self.computation(step, stack))
        {
            return Some(verdict);
        }
        let path = self.handling(step, |_| true);
        let last_read = path.iter().position(|(access, _)| access.usage == AccessKind::ReadsMessage).unwrap_or(0);
        let reader = self.line(&path.get(last_read)?.1[0])?;
        // After a reply, a loop can go back up and prepare the next request.
        let is_next_round = |line: &SourceLine<'_>| line.function == reader.function && line.number < reader.number;
        let end = path[..last_read].iter().rposition(|(_, stack)| self.line_is(&stack[0], is_next_round));
        let decides = |line: &SourceLine<'_>| line.compares() || line.is_in_predicate();
        let (_, stack) =
            path[end.map_or(0, |end| end + 1)..].iter().find(|(_, stack)| self.line_is(&stack[0], decides))?;
        choice(stack, format!("{} evaluated this condition {}", step.server, occasion(step)))
    }

    pub(super) fn last_use(&self, step: &ServerStep, variable: ServerVariable) -> Option<CandidateLine> {
        // A handler in Rust often decides in one function, and stores its vote in another.
        let is_stored_vote = |access: &MemoryAccess| {
            self.is_rust() && variable == ServerVariable::Vote && access.usage == AccessKind::Writes
        };
        let uses = self.handling(step, |access| access.is_to(variable) && !is_stored_vote(access));
        let function = self.line(&uses.first()?.1[0])?.function;
        let is_check = |line: &SourceLine<'_>| line.compares() && (line.function == function || line.is_in_predicate());
        let (_, stack) = uses.iter().find(|(_, stack)| self.line_is(&stack[0], is_check)).or(uses.first())?;
        // An access does not know the follower.
        let name = match variable {
            ServerVariable::Next(_) => self.terms.variable("next_index"),
            ServerVariable::Match(_) => self.terms.variable("match_index"),
            _ => name(variable, self.terms),
        };
        choice(stack, format!("{} last used {name} here {}", step.server, occasion(step)))
    }

    /// Chooses the last read of `matchIndex` by a goroutine that also looks at `commitIndex`.
    pub(super) fn count(&self, step: &ServerStep) -> Option<CandidateLine> {
        let may_commit = |goroutine| {
            step.accesses.iter().any(|other| other.goroutine == goroutine && other.is_to(ServerVariable::Commit))
        };
        let is_assignment = |access: &MemoryAccess| {
            let writes = |other: &&MemoryAccess| other.usage == AccessKind::Writes && other.variable.is_some();
            step.accesses.iter().filter(writes).any(|write| write.stack == access.stack)
        };
        let counts = |access: &MemoryAccess| {
            access.is_to(ServerVariable::Match(step.server.server))
                && may_commit(access.goroutine)
                && !is_assignment(access)
        };
        let mut uses = self.path(step, counts);
        uses.order_by_key(|(access, _)| !access.has_message);
        choice(&uses.first()?.0.stack, format!("{} looked at its followers' progress here", step.server))
    }

    pub(super) fn applier(&self, step: &ServerStep) -> Option<CandidateLine> {
        let applies = |access: &MemoryAccess| {
            access.is_to(ServerVariable::Applied) || self.line_is(&access.stack[0], |line| line.owner.applies)
        };
        let (access, stack) = *self.path(step, applies).first()?;
        let verb = if access.usage == AccessKind::Waits { "waits here for" } else { "last looked here for" };
        choice(stack, format!("{} {verb} entries to apply", step.server))
    }

    /// If a line only passes on what a function has computed from the step's message, chooses the statement with which that has ended.
    pub(super) fn computation(&self, step: &ServerStep, stack: &[SourceLocation]) -> Option<CandidateLine> {
        let line = self.line(stack.first()?)?;
        let is_input = |place: &SourceLocation| {
            place.file == stack[0].file && (place.line == line.number || line.syntax.inputs.contains(&place.line))
        };
        let computes = |access: &&MemoryAccess| {
            access.stack.get(1).is_some_and(is_input) && self.line_is(&access.stack[0], SourceLine::judges_message)
        };
        let says = format!("{} computed the value for {} here {}", step.server, stack[0], occasion(step));
        choice(&step.accesses.iter().rfind(computes)?.stack, says)
    }

    /// Chooses a statement that has set a variable to the value that it already had.
    pub(super) fn write_in_vain(&self, step: &ServerStep, variable: ServerVariable) -> Option<CandidateLine> {
        // To set an element in Go, a line reads the field with the slice or the map, and writes somewhere else.
        let field = field_name(variable, self.terms);
        let sets_element = |line: &SourceLine<'_>| field.is_some() && line.syntax.stores_in == field;
        let writes =
            |access: &MemoryAccess| access.usage == AccessKind::Writes || self.line_is(&access.stack[0], sets_element);
        let write = step.accesses.iter().rfind(|access| access.is_to(variable) && writes(access))?;
        choice(
            self.outside(&write.stack, SourceLine::is_in_setter),
            format!("{} ran this line, but {} stayed the same", step.server, name(variable, self.terms)),
        )
    }

    /// Chooses the statement with which a follower has computed its hint. Equal values can be a coincidence, so the leader must
    /// also have read that field, and not only to compare or print it.
    pub(super) fn hint(&self, handler: &ServerStep, call: RpcCall) -> Option<CandidateLine> {
        let Obstacle::Refusals(refusals) = &self.standstill?.obstacle else { return None };
        let field = refusals.hint.as_ref()?;
        let leader = self.steps.iter().rfind(|step| step.received_replies().any(|rpc| rpc.call == call))?;
        let copies = |line: &SourceLine<'_>| line.syntax.reads.contains(field) && !line.compares();
        self.path(leader, |access| self.line_is(&access.stack[0], copies)).first()?;
        let writes = self.path(handler, |access| self.line_is(&access.stack[0], |line| line.names_field(field)));
        let write = writes.iter().find(|(access, _)| access.usage == AccessKind::Writes).or(writes.first());
        let (stack, verb) = match write {
            Some((_, stack)) => (*stack, "computed"),
            // No line of the handler names the field, so only the place of its reply is known.
            None => (&handler.message(call)?.act.stack[..], "answered with"),
        };
        choice(stack, format!("{} {verb} {field} here, and its leader continued at that index", handler.server))
    }

    /// Returns the function that does the work of another one, if that only calls it.
    pub(super) fn delegate(&self, function: &SourceLocation) -> Option<SourceLocation> {
        self.line(function).filter(|line| self.is_rust() && line.owner.size == 1)?;
        let mut stacks =
            self.steps.iter().rev().flat_map(|step| &step.accesses).filter_map(|access| access.stack.get(..2));
        let callee = self.line(&stacks.find(|pair| self.are_in_one_function(&pair[1], function))?[0])?;
        Some(SourceLocation::new(callee.file, callee.owner.first))
    }

    /// Returns a line of each function that has returned a value to the line at `place`, the last one first.
    pub(super) fn callees<'s>(&self, step: &'s ServerStep, place: &SourceLocation) -> Vec<&'s SourceLocation> {
        let path = self.path(step, |_| true);
        let calls = path.into_iter().filter_map(|(access, _)| access.stack.windows(2).find(|pair| pair[1] == *place));
        calls.map(|pair| &pair[0]).filter(|callee| self.line_is(callee, |line| line.owner.returns_value)).collect()
    }
}
