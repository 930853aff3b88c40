//! Turns the cues of a wrong step into lines. Only statements that have run count.

use std::sync::Arc;

use super::path::{Choice, choice};
use super::reading::Reading;
use super::record::{Shown, Statement, Step};
use super::words::change;
use super::wrong_step::{Cue, WrongStep};
use crate::base::ServerId;
use crate::fact::CallId;
use crate::runner::run::data::Datum;
use crate::sources::Line;
use crate::trace::{Argument, Call, Effect, RpcKind, Variable};

/// Number of later steps of a server in which another goroutine is searched.
const LATER: usize = 200;

/// Returns the statement that has sent the request or the reply of a call.
fn message(step: &Step, call: Call) -> Option<&Statement> {
    step.statements.iter().find(|statement| [Shown::Request(call), Shown::Reply(call)].contains(&statement.shown))
}

/// Returns the statement that has changed a variable. One that has lowered it is preferred, because another often follows.
fn changing(step: &Step, variable: Variable) -> Option<&Statement> {
    step.lowering(variable).or(step.change_of(variable))
}

impl Reading<'_> {
    /// Adds the lines of a wrong step, one for each function. Then adds the function that the first one relies on, and its
    /// caller if that has decided it.
    pub(super) fn show(&mut self, wrong: &WrongStep) {
        let mut first: Option<(&Arc<Step>, Vec<Arc<str>>)> = None;
        for (place, (step, cue)) in wrong.cues.iter().enumerate() {
            let Some(Choice { stack, says }) = self.choose(step, *cue) else { continue };
            let is_first = self.found.is_empty();
            let is_caller = first.as_ref().is_some_and(|(_, first)| first.contains(&stack[0]));
            self.add_function(&stack[0], step, if is_caller { "called it" } else { &says });
            if is_first && place == 0 && wrong.is_certain && self.is_responsible(step, *cue, &stack[0]) {
                self.underline();
            }
            // Either a predicate is wrong, or what its caller does with the answer.
            if let Some(caller) = stack.get(1).filter(|_| is_first && self.line_is(&stack[0], Line::is_in_predicate)) {
                self.add_function(caller, step, "called it");
            }
            first = first.or(Some((step, stack)));
        }
        let Some((step, stack)) = first else { return };
        if !self.found.first().is_some_and(|first| first.is_wrong) {
            self.add_callee(step, &stack[0], &[]);
        }
        if let Some(caller) = stack.get(1).filter(|_| !self.line_is(&stack[0], Line::is_guarded)) {
            self.add_function(caller, step, "called it");
        }
    }

    /// Returns whether the line that a cue has chosen has alone done what is wrong in a step.
    fn is_responsible(&self, step: &Step, cue: Cue, place: &str) -> bool {
        // A wrong value can come from a function that the line calls.
        let is_own_value = self.callees(step, |caller| caller == place).is_empty();
        match cue {
            // If the line is a caller, the save can also belong in the function that it calls.
            Cue::Unsaved(variable) => step.change_of(variable).is_some_and(|statement| statement.is_at(place)),
            Cue::Changed(variable) | Cue::Decided(variable) => {
                let mut changes = step.statements.iter().filter(|statement| statement.changed(variable).is_some());
                let is_in_function =
                    |one: &Statement| one.act.stack.first().is_some_and(|own| self.are_in_one_function(own, place));
                let is_alone = variable != Variable::Log || changes.all(is_in_function);
                is_own_value && is_alone
            }
            // The term and the data of a request are only copied from elsewhere.
            Cue::Field(call, Argument::Index | Argument::EntryTerm | Argument::Commit) => {
                is_own_value && call.from == step.server
            }
            _ => false,
        }
    }

    /// Adds the function from which a line has got a value, or else an earlier line of its function. The functions of the
    /// `running` lines have not returned.
    pub(super) fn add_callee(&mut self, step: &Step, place: &str, running: &[Arc<str>]) {
        let number = |place: &str| self.line(place).map(|line| line.number);
        let is_earlier = |caller: &str| self.are_in_one_function(caller, place) && number(caller) < number(place);
        let mut callees = self.callees(step, |caller| caller == place);
        callees.extend(self.callees(step, is_earlier));
        let has_returned = |callee: &&str| !running.iter().any(|line| self.are_in_one_function(line, callee));
        if let Some(callee) = callees.into_iter().find(has_returned) {
            self.add_function(callee, step, &format!("returned a value before {place}"));
        }
    }

    /// Returns a step, and the later ones of its server.
    fn since(&self, step: &Step) -> impl DoubleEndedIterator<Item = &Step> {
        self.steps
            .iter()
            .filter(|other| other.server == step.server && other.number >= step.number)
            .map(|other| &**other)
    }

    /// Adds a line, unless another one of its function is there.
    pub(super) fn add_function(&mut self, place: &str, step: &Step, says: &str) {
        if !self.found.iter().any(|known| self.are_in_one_function(&known.place(), place)) {
            self.add_place(place, Some(step.end), says);
        }
    }

    /// Adds the last statement that has produced a datum.
    pub(super) fn show_origin(&mut self, datum: Datum) -> Option<()> {
        let cue_in = |step: &Step| match datum {
            Datum::Request(number) => {
                step.outputs.requests.iter().find(|rpc| rpc.call.number == number).map(|rpc| Cue::Sent(rpc.call))
            }
            Datum::Reply(number) | Datum::ReplyTerm(number) => {
                step.outputs.replies.iter().find(|rpc| rpc.call.number == number).map(|rpc| Cue::Sent(rpc.call))
            }
            Datum::Memory(server, Variable::Role) => {
                (server == step.server.server).then_some(Cue::Decided(Variable::Role))
            }
            Datum::Memory(server, variable) => (server == step.server.server).then_some(Cue::Changed(variable)),
            Datum::Saved(server, _) => (server == step.server.server).then_some(Cue::Encoded),
            Datum::Snapshot(server) => (server == step.server.server).then_some(Cue::Saved),
            Datum::Deliveries(server) => (server == step.server.server).then_some(Cue::Delivered),
            _ => None,
        };
        let (step, found) = self.steps.iter().rev().find_map(|step| Some((step, self.choose(step, cue_in(step)?)?)))?;
        self.add_function(&found.stack[0], step, &found.says);
        Some(())
    }

    /// Adds the statement that has last shortened a log of these servers, if raftlab could not compare that step.
    pub(super) fn show_unchecked(&mut self, servers: &[ServerId]) -> Option<()> {
        self.found.first()?;
        let mut unread =
            self.steps.iter().rev().filter(|step| servers.contains(&step.server.server) && step.after.log.is_none());
        let step = unread.find(|step| step.lowering(Variable::Log).is_some())?;
        let Choice { stack, says } = self.choose(step, Cue::Changed(Variable::Log))?;
        self.add_function(&stack[0], step, &format!("{says}; raftlab cannot check where the log begins"));
        Some(())
    }

    fn choose(&self, step: &Step, cue: Cue) -> Option<Choice> {
        let last = |is_it: fn(&Effect) -> bool| step.statements.iter().rfind(|statement| is_it(&statement.act.effect));
        match cue {
            Cue::Changed(variable) | Cue::Beside(variable) => {
                let statement = changing(step, variable)?;
                choice(self.outside(self.callers(statement), Line::is_in_setter), change(statement, self.terms))
            }
            Cue::Decided(variable) => self.decision(step, changing(step, variable)?),
            Cue::Unsaved(variable) => self.encoded_in_vain(step).or_else(|| self.unsaved(step.change_of(variable)?)),
            Cue::Used(variable) => self.last_use(step, variable),
            Cue::Counted => {
                let timed = self.since(step).rev().filter(|later| later.inputs.is_empty()).take(LATER);
                std::iter::once(step).chain(timed).find_map(|later| self.count(later))
            }
            Cue::Field(call, wanted) => {
                let (Effect::Sends(fields) | Effect::Answers(fields)) = &message(step, call)?.act.effect else {
                    return None;
                };
                choice(
                    &fields.iter().find(|(field, _)| *field == wanted)?.1,
                    format!("filled in {}", CallId::from(call)),
                )
            }
            Cue::Sent(call) => {
                let statement = message(step, call)?;
                let verb = if statement.shown == Shown::Reply(call) { "answered" } else { "sent" };
                choice(self.outside(&statement.act.stack, Line::is_in_helper), format!("{verb} {}", CallId::from(call)))
            }
            Cue::Started(call) => choice(&message(step, call)?.act.history.started, "started the sender"),
            Cue::Woke(call) => choice(
                self.outside(&message(step, call)?.act.history.woke, Line::is_in_helper),
                "waited here before it sent",
            ),
            Cue::Saved => choice(&last(|effect| matches!(effect, Effect::Saves))?.act.stack, "saved the state"),
            Cue::Encoded if !step.outputs.has_saved || !self.encodes_state => None,
            Cue::Encoded => choice(self.last_encoded(step)?, "was the last value that it encoded"),
            Cue::Restored => {
                choice(&last(|effect| matches!(effect, Effect::Restores))?.act.stack, "read the saved state")
            }
            Cue::Delivered => {
                choice(&last(|effect| matches!(effect, Effect::Applies(_)))?.act.stack, "gave a message to the service")
            }
            Cue::LastBranch => self.last_branch(step),
            Cue::Last => self.last_statement(step),
            Cue::Applier => self.since(step).rev().take(LATER).chain([step]).find_map(|later| self.applier(later)),
            Cue::Function(function) => {
                choice(&[self.listing.declaration("raft", function)?.into()], "ran this function")
            }
        }
    }

    /// Returns the stack of a statement. A function that sets any role that it is given has decided nothing.
    fn callers<'s>(&self, statement: &'s Statement) -> &'s [Arc<str>] {
        let sets_role = statement.changed(Variable::Role).is_some();
        self.outside(&statement.act.stack, |line| sets_role && line.assigns_parameter())
    }

    /// Chooses the condition that has allowed a change. If a reply of an earlier term has caused it, that is the one which has
    /// let the reply pass.
    fn decision(&self, step: &Step, statement: &Statement) -> Option<Choice> {
        let (history, term) = (&statement.act.history, step.before.term);
        let mut says = change(statement, self.terms);
        if let Some(old) =
            history.heard.filter(|heard| heard.is_reply).and_then(|heard| heard.term).filter(|old| *old < term)
        {
            // The check before the first write has let the reply pass. Later ones are about something else.
            let first = step.statements.iter().find(|other| other.act.history.heard == history.heard)?;
            let check = self.outside(&first.act.history.read_turn, Line::is_in_helper);
            if !check.is_empty() {
                return choice(check, format!("let a reply to a request of term {old} pass in term {term}"));
            }
            says = format!("{says} in term {term}, for a reply to a request of term {old}");
        } else if let Some((stack, heard)) = &history.stale_source
            && (heard.kind == RpcKind::RequestVote) == statement.changed(Variable::Role).is_some()
        {
            let says = format!("stored a reply to a request of term {}, which counted in term {term}", heard.term?);
            return choice(self.outside(stack, Line::is_in_helper), says);
        }
        let stack: Vec<Arc<str>> =
            self.callers(statement).iter().chain(history.started.iter().take(2)).cloned().collect();
        match stack.iter().position(|place| self.line_is(place, Line::is_guarded)) {
            Some(guarded) => choice(&stack[guarded..], says),
            None => choice(self.outside(&statement.act.stack, Line::is_in_helper), says),
        }
    }

    fn last_encoded<'s>(&self, step: &'s Step) -> Option<&'s [Arc<str>]> {
        let mut stacks = step.accesses.iter().map(|access| &access.stack[..]);
        stacks.rfind(|stack| self.line_is(&stack[0], Line::encodes))
    }

    /// Chooses the function that has encoded the state in a step that has saved nothing.
    fn encoded_in_vain(&self, step: &Step) -> Option<Choice> {
        let stack = self.last_encoded(step).filter(|_| !step.outputs.has_saved)?;
        // A function that returns the bytes leaves the save to its caller.
        choice(self.outside(stack, Line::returns_value), "encoded the state, but nothing gave it to the persister")
    }

    /// Chooses the function that lacks a save. If other callers of the same statement save, that is the caller's job.
    fn unsaved(&self, statement: &Statement) -> Option<Choice> {
        let stack = self.outside(&statement.act.stack, |line| line.is_in_setter() || !line.has_raft());
        let saves_elsewhere = |step: &Arc<Step>| {
            let is_same =
                |other: &Statement| other.act.stack.contains(&stack[0]) && !other.act.stack.contains(&stack[1]);
            step.statements.iter().skip_while(|other| !is_same(other)).any(Statement::saves)
        };
        let is_callers_job = stack.len() > 1 && self.steps.iter().any(saves_elsewhere);
        choice(
            &stack[usize::from(is_callers_job)..],
            format!("{}, and no save followed", change(statement, self.terms)),
        )
    }
}
