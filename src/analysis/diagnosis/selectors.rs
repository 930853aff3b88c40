//! Turns the selectors of a wrong step into lines. Only statements that have run count.

use super::explainer::StepLocator;
use super::path::{CandidateLine, choice};
use super::tracer::{EffectiveStatement, ObservableEffect, ServerStep, StepInput};
use super::words::{change, change_in, occasion};
use super::wrong_step::{StatementSelector, WrongStep, differ};
use crate::analysis::diagnosis::location::{LineExecution, Location};
use crate::analysis::diagnosis::stored::Diagnosis;
use crate::lang::source::SourceLine;
use crate::sim::base::{SourceLocation, Term};
use crate::sim::evidence::RpcId;
use crate::sim::trace::{AccessKind, Description, MemoryAccess, RpcKind, ServerVariable, VisibleEffect, WaitKind};

/// Returns the statement that has changed a variable. One that has lowered it is preferred, because another often follows.
pub(super) fn changing(step: &ServerStep, variable: ServerVariable) -> Option<&EffectiveStatement> {
    let overlong = lengthening_too_much(step).filter(|_| variable == ServerVariable::Log);
    step.lowering(variable).or(overlong).or(step.change_of(variable))
}

/// Returns the first statement that adds more to the log than the step's request has brought.
fn lengthening_too_much(step: &ServerStep) -> Option<&EffectiveStatement> {
    let [StepInput::Request(rpc)] = &step.inputs[..] else { return None };
    let Description::AppendEntries { entries, .. } = rpc.request else { return None };
    step.statements.iter().find(|statement| {
        let Some([Some(before), Some(after)]) = statement.changed(ServerVariable::Log) else { return false };
        after.saturating_sub(before) > entries as u64
    })
}

/// Returns whether the line that a selector chooses has passed something on to the wrong value. Other lines only show how
/// far a step has come, which is no reason to list them after the first.
fn has_taken_part(selector: StatementSelector, step: &ServerStep) -> bool {
    match selector {
        StatementSelector::Last | StatementSelector::Function(_) => false,
        StatementSelector::LastBranch | StatementSelector::Used(_) => !step.inputs.is_empty(),
        _ => true,
    }
}

/// Returns who has run the `stack` that a selector has chosen. Several handlers can run the same line in one step.
pub(super) fn actor(step: &ServerStep, selector: StatementSelector, stack: &[SourceLocation]) -> LineExecution {
    let statement = match selector {
        StatementSelector::Changed(variable)
        | StatementSelector::Beside(variable)
        | StatementSelector::Decided(variable) => changing(step, variable),
        StatementSelector::Unsaved(variable) => step.change_of(variable),
        StatementSelector::Field(call, _) | StatementSelector::Sent(call) => step.message(call),
        _ => None,
    };
    let goroutine = match selector {
        StatementSelector::Waits(goroutine) | StatementSelector::Ends(goroutine) => Some(goroutine),
        _ => statement.and_then(|statement| statement.act.history.goroutine).or_else(|| {
            let accesses = step.accesses.iter().filter(|access| access.stack.ends_with(stack));
            accesses.max_by_key(|access| access.has_message).map(|access| access.goroutine)
        }),
    };
    LineExecution { server: step.server, goroutine, step: [step.at, step.end] }
}

impl StepLocator<'_> {
    /// Returns the lines of a wrong step, one for each function. Then come the function that the first one relies on, and its
    /// caller if that has decided it. They follow the `earlier` ones.
    pub(super) fn lines_of_step(&self, wrong: &WrongStep, earlier: Diagnosis) -> Diagnosis {
        let mut found = earlier;
        let mut first: Option<(&ServerStep, Vec<SourceLocation>)> = None;
        for (position, (step, selector)) in wrong.selectors.iter().enumerate() {
            let is_first = found.locations.is_empty();
            if !is_first && !has_taken_part(*selector, step) {
                continue;
            }
            // A later selector only stands in for a statement that has not run, and not for one that is unknown.
            if position > 0 && self.lacks_statements(step) {
                break;
            }
            let Some((step, CandidateLine { stack, says })) = self.follow(step, *selector) else { continue };
            let mut line =
                self.at_place(&stack[0], Some(step.end), &says).map(|line| line.by(actor(step, *selector, &stack)));
            if is_first && position == 0 && self.has_made_wrong_value(wrong, &stack[0]) {
                line = line.map(|line| self.underlined(line));
            }
            found = found.function(line);
            if is_first {
                found = found.on(step.server.server);
            }
            // Either a predicate is wrong, or what its caller does with the answer.
            if is_first && stack.len() > 1 && self.line_is(&stack[0], SourceLine::is_in_predicate) {
                found = found.function(self.at_caller(&stack[1], &stack[0], Some(step.end)));
            }
            first = first.or(Some((step, stack)));
        }
        let Some((step, stack)) = first else { return found };
        if !found.locations.first().is_some_and(|first| first.is_wrong) {
            found = found.function(self.at_callee(step, &stack[0], &[]));
        }
        // In Rust, the outermost function of a message only passes it on.
        let is_dispatch = self.is_rust() && stack.len() == 2 && !step.inputs.is_empty();
        let caller = stack.get(1).filter(|_| !is_dispatch && !self.line_is(&stack[0], SourceLine::is_guarded));
        found.function(caller.and_then(|caller| self.at_caller(caller, &stack[0], Some(step.end))))
    }

    /// Returns the function from which a line has got a value. The functions of the `running` lines have not returned.
    pub(super) fn at_callee(
        &self,
        step: &ServerStep,
        place: &SourceLocation,
        running: &[SourceLocation],
    ) -> Option<Location> {
        let has_returned =
            |callee: &&SourceLocation| !running.iter().any(|line| self.are_in_one_function(line, callee));
        let callee = self.callees(step, place).into_iter().find(has_returned)?;
        self.at_place(callee, Some(step.end), &format!("{place} called this function"))
    }

    /// Returns a step, and the later ones of its server.
    pub(super) fn since(&self, step: &ServerStep) -> impl DoubleEndedIterator<Item = &ServerStep> {
        self.steps
            .iter()
            .filter(|other| other.server == step.server && other.number >= step.number)
            .map(|other| &**other)
    }

    pub(super) fn choose(&self, step: &ServerStep, selector: StatementSelector) -> Option<CandidateLine> {
        let last =
            |is_it: fn(&VisibleEffect) -> bool| step.statements.iter().rfind(|statement| is_it(&statement.act.effect));
        let did = |what: &str| format!("{} {what} here", step.server);
        match selector {
            StatementSelector::Changed(next @ ServerVariable::Next(_))
                if !differ(&step.before, &step.after, next) && (self.is_rust() || step.change_of(next).is_none()) =>
            {
                self.write_in_vain(step, next)
            }
            StatementSelector::Changed(variable) | StatementSelector::Beside(variable) => {
                // A new term clears the old vote before the handler gives its own.
                let is_new_vote = matches!(selector, StatementSelector::Beside(ServerVariable::Vote));
                let statement = if is_new_vote { step.change_of(variable) } else { changing(step, variable) }?;
                // A function that cannot reach the rest of the server, such as a method of its log, cannot do what is missing.
                let lacks_raft =
                    |line: &SourceLine<'_>| matches!(selector, StatementSelector::Beside(_)) && !line.owner.has_raft;
                // A small method that cuts the log does not know the entries of the request.
                let is_merge = self.is_rust()
                    && variable == ServerVariable::Log
                    && step.handled().is_some_and(|rpc| rpc.call.kind == RpcKind::AppendEntries);
                let only_cuts = |line: &SourceLine<'_>| {
                    is_merge && line.is_in_helper() && !line.owner.has_message && !self.lengthens_log(step, line)
                };
                let stack = self.outside(self.callers(statement), |line| {
                    line.is_in_setter() || lacks_raft(line) || only_cuts(line)
                });
                choice(stack, change_in(step, statement, self.terms))
            }
            StatementSelector::Decided(variable) => self.decision(step, changing(step, variable)?),
            StatementSelector::Restarted => self.restart(step),
            StatementSelector::Unsaved(variable) => {
                self.encoded_in_vain(step).or_else(|| self.unsaved(step.change_of(variable)?))
            }
            StatementSelector::Used(variable) => self.last_use(step, variable),
            StatementSelector::Field(call, wanted) => {
                let statement = step.message(call)?;
                let stack = step.writer_of(call, wanted)?;
                let part = if statement.shown == ObservableEffect::Reply(call) { "its reply to " } else { "" };
                choice(self.outside_of_reply(statement, stack), did(&format!("filled in {part}{}", RpcId::from(call))))
            }
            StatementSelector::Sent(call) => {
                let statement = step.message(call)?;
                let verb = if statement.shown == ObservableEffect::Reply(call) { "answered" } else { "sent" };
                let says = did(&format!("{verb} {}", RpcId::from(call)));
                choice(
                    self.outside(self.outside_of_reply(statement, &statement.act.stack), SourceLine::is_in_helper),
                    says,
                )
            }
            StatementSelector::Hint(call) => self.hint(step, call),
            StatementSelector::Started(call) => {
                let says = format!("this line started the {} that sent {}", self.task(), RpcId::from(call));
                choice(&step.message(call)?.act.history.started, says)
            }
            StatementSelector::Woke(call) => {
                let says = format!("{} before it sent {}", did("waited"), RpcId::from(call));
                choice(self.outside(&step.message(call)?.act.history.woke, SourceLine::is_in_helper), says)
            }
            StatementSelector::Saved => {
                choice(&last(|effect| matches!(effect, VisibleEffect::Saves))?.act.stack, did("saved its state"))
            }
            StatementSelector::CalledSave => {
                let stack = &last(|effect| matches!(effect, VisibleEffect::Saves))?.act.stack;
                choice(
                    self.outside(stack, |line| line.owner.only_saves && line.owner.has_parameters),
                    did("saved its state"),
                )
            }
            StatementSelector::Encoded if !step.outputs.has_saved || !self.encodes_state => None,
            // A state in Rust is encoded as a whole, and not value by value.
            StatementSelector::Encoded if self.is_rust() => self.encoding(step),
            StatementSelector::Encoded => {
                choice(self.last_encoded(step)?, did("encoded the last value of its saved state"))
            }
            StatementSelector::Restored => choice(
                &last(|effect| matches!(effect, VisibleEffect::Restores))?.act.stack,
                did("read its saved state"),
            ),
            StatementSelector::Delivered => {
                let statement = last(|effect| matches!(effect, VisibleEffect::Applies(_)))?;
                // In Rust, a borrow must end before the send, so another function often makes the message.
                let sender = statement.act.stack.first()?;
                let maker = self.makers(step).find(|stack| {
                    self.is_rust() && stack.get(1).is_some_and(|caller| self.are_in_one_function(caller, sender))
                });
                match maker {
                    Some(stack) => choice(stack, did("made a message for its service")),
                    None => choice(&statement.act.stack, did("gave a message to its service")),
                }
            }
            // `follow` finds these in other steps.
            StatementSelector::Stored(_)
            | StatementSelector::Queued(_)
            | StatementSelector::Skipped(_)
            | StatementSelector::Counted
            | StatementSelector::Applier => None,
            StatementSelector::SetAtStart(variable) => self.set_at_start(step, variable),
            StatementSelector::Overwritten(variable, value) => self.overwritten(step, variable, value),
            StatementSelector::Decoded(variable) => self.decoded(step, variable),
            StatementSelector::Ends(goroutine) => {
                let last = step.accesses.iter().rfind(|access| access.goroutine == goroutine)?;
                let says = format!("a sender of {} came as far as this line, and sent nothing", step.server);
                choice(self.outside(&last.stack, SourceLine::is_in_accessor), says)
            }
            StatementSelector::Waits(goroutine) => self.wait(step, goroutine),
            StatementSelector::LastBranch => self.last_branch(step),
            StatementSelector::Last => self.last_statement(step),
            StatementSelector::Function(function) => {
                let declared = self.declared_in_raft(function)?;
                choice(
                    &[self.delegate(&declared).unwrap_or(declared)],
                    "raftlab cannot name a single line in this function",
                )
            }
        }
    }

    /// Returns the stack of a statement. A function that stores any role or `matchIndex` that it gets has decided nothing.
    fn callers<'s>(&self, statement: &'s EffectiveStatement) -> &'s [SourceLocation] {
        let is_chosen = matches!(
            statement.act.effect,
            VisibleEffect::Writes { variable: ServerVariable::Role | ServerVariable::Match(_), .. }
        );
        // The same holds for a small function that raises an index, unless it is only a part of its one caller in Go.
        let is_index = matches!(
            statement.act.effect,
            VisibleEffect::Writes { variable: ServerVariable::Commit | ServerVariable::Next(_), .. }
        );
        let only_raises = |line: &SourceLine<'_>| {
            is_index && line.is_in_small_function() && (self.is_rust() || self.has_other_caller(&statement.act.stack))
        };
        self.outside(&statement.act.stack, |line| line.syntax.assigns_parameter && (is_chosen || only_raises(line)))
    }

    /// Returns whether another function has also led to the first statement of a stack.
    fn has_other_caller(&self, stack: &[SourceLocation]) -> bool {
        let [own, caller, ..] = stack else { return false };
        let mut stacks = self.statements().map(|statement| &statement.act.stack[..]);
        stacks.any(|other| matches!(other, [same, from, ..] if same == own && !self.are_in_one_function(from, caller)))
    }

    /// In Rust, a function that only builds a reply stands for its caller.
    fn outside_of_reply<'s>(
        &self,
        statement: &EffectiveStatement,
        stack: &'s [SourceLocation],
    ) -> &'s [SourceLocation] {
        let is_reply = self.is_rust() && matches!(statement.shown, ObservableEffect::Reply(_));
        self.outside(stack, |line| is_reply && line.is_in_accessor() && !line.owner.compares)
    }

    /// Returns whether the function of a line has added entries in a step.
    fn lengthens_log(&self, step: &ServerStep, line: &SourceLine<'_>) -> bool {
        let mut appends = step
            .statements
            .iter()
            .filter(|one| one.changed(ServerVariable::Log).is_some_and(|[before, after]| before < after));
        appends.any(|one| one.act.stack.iter().any(|place| self.line_is(place, |own| own.is_in_function_of(line))))
    }

    fn wait(&self, step: &ServerStep, goroutine: u32) -> Option<CandidateLine> {
        let access = step.accesses.iter().rfind(|access| access.goroutine == goroutine)?;
        let blocked = access.blocked.as_ref()?;
        let (verb, stack) = match blocked.on {
            WaitKind::Call => ("waits here for a reply", self.outside(&access.stack, SourceLine::is_in_helper)),
            WaitKind::Lock(_) => ("waits here for the lock", self.outside(&access.stack, SourceLine::is_in_helper)),
            WaitKind::Sleep => ("sleeps here", &access.stack[..]),
            WaitKind::Receiver | WaitKind::Other => ("waits here", &access.stack[..]),
        };
        let locks: Vec<&str> = blocked.holds.iter().map(|(_, name)| name.as_str()).collect();
        let holding = if locks.is_empty() { String::new() } else { format!(", holding {}", locks.join(" and ")) };
        choice(stack, format!("a {} of {} {verb} (since {}){holding}", self.task(), step.server, blocked.since))
    }

    /// Chooses the function that does other work in the step, too. Without one, it is the caller of the function with the timer.
    fn restart(&self, step: &ServerStep) -> Option<CandidateLine> {
        let statement = step.change_of(ServerVariable::Timer)?;
        let others = step.statements.iter().filter(|other| other.changed(ServerVariable::Timer).is_none());
        let busy: Vec<SourceLine<'_>> =
            others.flat_map(|other| other.act.stack.iter()).filter_map(|place| self.line(place)).collect();
        let stack = &statement.act.stack;
        // A stack goes on with the `go` statement, which has run long ago.
        let is_start = |pair: &[SourceLocation]| {
            let callee = self.line(&pair[0]).map_or("", |line| line.function);
            self.line_is(&pair[1], |caller| caller.owner.starts.iter().any(|name| name == callee))
        };
        let own = &stack[..stack.windows(2).position(is_start).map_or(stack.len(), |last| last + 1)];
        let works = |place: &SourceLocation| {
            self.reads_message(step, place)
                || self.line_is(place, |line| busy.iter().any(|other| other.is_in_function_of(line)))
        };
        let first = own.iter().position(works).unwrap_or(usize::from(own.len() > 1));
        choice(&own[first..], format!("{} {}", change(statement, self.terms), occasion(step)))
    }

    /// Returns the term of a request of an earlier term, if the goroutine of a statement acts on its reply.
    pub(super) fn stale_reply(&self, step: &ServerStep, statement: &EffectiveStatement) -> Option<Term> {
        let heard = statement.act.history.heard.filter(|heard| heard.is_reply)?;
        // A goroutine that has merely been woken in the same step knows nothing of that reply.
        let goroutine = step.accesses.iter().rfind(|access| access.stack == statement.act.stack)?.goroutine;
        let mut own = step.accesses.iter().filter(|access| access.goroutine == goroutine);
        own.find(|access| access.has_message || access.usage == AccessKind::ReadsMessage)?;
        heard.term.filter(|old| *old < step.before.term)
    }

    /// Chooses the last check that a reply has passed before it changed anything, or else the line that has read it.
    fn check_of_reply<'s>(&self, step: &'s ServerStep, statement: &EffectiveStatement) -> Option<&'s [SourceLocation]> {
        let first = step.statements.iter().find(|other| other.act.history.heard == statement.act.history.heard)?;
        let check = self.outside(&first.act.history.read_turn, SourceLine::is_in_helper);
        let mut reads = step.accesses.iter().filter(|access| access.usage == AccessKind::ReadsMessage);
        let gets_fields = reads.any(|access| access.stack.first() == check.get(1));
        // Any other function knows nothing of the reply, so it cannot make the check.
        if gets_fields || check.first().is_some_and(|place| self.reads_message(step, place)) {
            return Some(check);
        }
        let read: &MemoryAccess = step.accesses.iter().rfind(|access| access.usage == AccessKind::ReadsMessage)?;
        Some(self.outside(&read.stack, SourceLine::is_in_helper))
    }

    /// Chooses the condition that has allowed a change. If a reply of an earlier term has caused it, a check is missing.
    fn decision(&self, step: &ServerStep, statement: &EffectiveStatement) -> Option<CandidateLine> {
        let history = &statement.act.history;
        let (server, term) = (step.server, step.before.term);
        let says = change_in(step, statement, self.terms);
        if let Some(old) = self.stale_reply(step, statement)
            && let Some(check) = self.check_of_reply(step, statement)
        {
            let says =
                format!("a check is missing: {server} acted in term {term} on a reply to a request of term {old}");
            return choice(check, says);
        }
        let is_refusal = history.heard.is_some_and(|heard| heard.is_reply && !heard.approves);
        if self.is_rust()
            && is_refusal
            && step.begins_to_lead()
            && let Some(check) = self.check_of_reply(step, statement)
        {
            return choice(check, format!("{server} went on here, although the reply had refused its vote"));
        }
        if let Some((stack, heard)) = &history.stale_source
            && (heard.kind == RpcKind::RequestVote) == statement.changed(ServerVariable::Role).is_some()
        {
            let old = heard.term?;
            let says =
                format!("{server} stored a reply to a request of term {old} here, and counted it in term {term}");
            return choice(self.outside(stack, SourceLine::is_in_helper), says);
        }
        let callers = self.callers(statement);
        // The caller of a shared setter has chosen the index, even if it has no condition of its own.
        if !self.is_rust()
            && statement.changed(ServerVariable::Commit).is_some()
            && callers.len() < statement.act.stack.len()
        {
            return choice(callers, says);
        }
        let stack: Vec<SourceLocation> = callers.iter().chain(history.started.iter().take(2)).cloned().collect();
        match stack.iter().position(|place| self.line_is(place, SourceLine::is_guarded)) {
            Some(guarded) => choice(&stack[guarded..], says),
            None => choice(self.outside(&statement.act.stack, SourceLine::is_in_helper), says),
        }
    }
}
