//! Looks for steps of a run, and turns them into locations.

use super::services::ServiceRecord;
use super::steps::{Shown, Step};
use crate::base::{Incarnation, Instant, ServerId};
use crate::fact::{CallId, Terms};
use crate::runner::results::location::Location;
use crate::sources::Listing;
use crate::trace::{Argument, Effect, Heard, RpcKind, Stack, Variable};

/// Number of last steps that stand in for a location, and of those among which they are chosen.
const LAST_STEPS: usize = 3;
const RECENT: usize = 200;

/// The steps up to a finding, and the locations that have been chosen so far.
pub(super) struct Reading<'a> {
    pub(super) steps: &'a [Step],
    pub(super) listing: &'a Listing,
    pub(super) terms: &'a Terms,
    /// None for a test of Raft alone, and without a replay.
    pub(super) service: Option<&'a ServiceRecord>,
    pub(super) found: Vec<Location>,
    /// Sentences about what the replay has shown.
    pub(super) notes: Vec<String>,
}

impl Step {
    /// Returns the values before and after the step, if it writes this variable.
    pub(super) fn wrote(&self, wanted: Variable) -> Option<[Option<u64>; 2]> {
        match self.act.effect {
            Effect::Writes { variable, values } if variable == wanted => Some(values),
            _ => None,
        }
    }

    pub(super) fn saves(&self) -> bool {
        matches!(self.act.effect, Effect::Saves)
    }

    /// Returns the statement that has set a field of the step's message.
    pub(super) fn filled(&self, wanted: Argument) -> Option<&Stack> {
        let (Effect::Sends(fields) | Effect::Answers(fields)) = &self.act.effect else { return None };
        fields.iter().find(|(argument, _)| *argument == wanted).map(|(_, stack)| stack)
    }

    /// Returns the request of an earlier term whose reply the step reacts to.
    pub(super) fn stale_reply(&self) -> Option<Heard> {
        self.act.history.heard.filter(|heard| heard.is_reply && heard.term.is_some_and(|term| term < self.term))
    }

    /// Says what the step has done.
    fn describe(&self, terms: &Terms) -> String {
        match (&self.act.effect, self.shown) {
            (Effect::Writes { .. }, _) => self.change(terms),
            (_, Shown::Request(call, _)) => format!("{} sent {} to {}", self.server, CallId::from(call), call.to),
            (_, Shown::Reply(call, _)) => format!("{} answered {}", self.server, CallId::from(call)),
            (_, Shown::Result(client)) => format!("{} answered {client}", self.server),
            (Effect::Saves, _) => format!("{} saved its state", self.server),
            (Effect::Restores, _) => format!("{} read its saved state", self.server),
            (Effect::Applies(_), _) => format!("{} gave a message to the service", self.server),
            (Effect::Sets(_) | Effect::Settles, _) => format!("{} changed the state of its service", self.server),
            (Effect::Sends(_), _) => format!("{} sent a request", self.server),
            (Effect::Answers(_), _) => format!("{} answered a request", self.server),
        }
    }

    /// Says what the step has written, such as `commitIndex changed from 3 to 5`.
    pub(super) fn change(&self, terms: &Terms) -> String {
        let Effect::Writes { variable, values } = self.act.effect else { return String::new() };
        let [before, after] = values.map(|value| match (variable, value) {
            (Variable::Vote, Some(server)) => format!("S{server}"),
            (_, Some(number)) => number.to_string(),
            (_, None) => "none".to_owned(),
        });
        match variable {
            Variable::Role => format!("{} changed its role", self.server),
            Variable::Log if before == after => format!("{} replaced entries of its log", self.server),
            Variable::Log => format!("the log of {} changed from {before} to {after} elements", self.server),
            _ => format!("{} of {} changed from {before} to {after}", name(variable, terms), self.server),
        }
    }
}

/// Returns the reader's name of a variable.
pub(super) fn name(variable: Variable, terms: &Terms) -> String {
    match variable {
        Variable::Term => terms.variable("current_term"),
        Variable::Vote => terms.variable("voted_for"),
        Variable::Role => "the role".to_owned(),
        Variable::Log => "the log".to_owned(),
        Variable::Base => terms.variable("last_included_index"),
        Variable::Commit => terms.variable("commit_index"),
        Variable::Applied => terms.variable("last_applied"),
        Variable::Next(server) => format!("{}[{server}]", terms.variable("next_index")),
        Variable::Match(server) => format!("{}[{server}]", terms.variable("match_index")),
    }
}

impl<'a> Reading<'a> {
    /// Returns the steps of a server, the last one first.
    pub(super) fn of(&self, server: ServerId) -> impl DoubleEndedIterator<Item = &'a Step> + use<'a> {
        self.steps.iter().rev().filter(move |step| step.server.server == server)
    }

    /// Returns the last write of a variable up to an instant.
    pub(super) fn write(&self, server: Incarnation, variable: Variable, until: Instant) -> Option<&'a Step> {
        self.of(server.server).find(|step| step.server == server && step.at <= until && step.wrote(variable).is_some())
    }

    pub(super) fn request(&self, wanted: &CallId) -> Option<&'a Step> {
        self.steps.iter().rfind(|step| matches!(step.shown, Shown::Request(call, _) if call.number == wanted.number))
    }

    pub(super) fn reply(&self, wanted: &CallId) -> Option<&'a Step> {
        self.steps.iter().rfind(|step| matches!(step.shown, Shown::Reply(call, _) if call.number == wanted.number))
    }

    /// Returns the last reply to a server up to an instant.
    pub(super) fn reply_at(&self, server: ServerId, until: Instant) -> Option<&'a Step> {
        self.of(server).find(|step| step.at <= until && matches!(step.shown, Shown::Reply(..)))
    }

    /// Returns the last message to the service up to an instant.
    pub(super) fn applied(&self, server: ServerId, until: Instant) -> Option<&'a Step> {
        self.of(server).find(|step| step.at <= until && matches!(step.act.effect, Effect::Applies(_)))
    }

    /// Adds the statement of a stack. A function that only passes something on stands for its caller.
    pub(super) fn add(&mut self, stack: &Stack, at: Instant, says: &str) -> Option<()> {
        let is_own = |place: &&std::sync::Arc<str>| self.listing.line(place).is_some_and(|line| !line.is_in_helper());
        self.add_place(stack.iter().find(is_own).or(stack.last())?, Some(at), says)
    }

    pub(super) fn add_place(&mut self, place: &str, at: Option<Instant>, says: &str) -> Option<()> {
        let location = Location::of(self.listing, place, at, says)?;
        if self.found.iter().all(|known| known.place() != location.place()) {
            self.found.push(location);
        }
        Some(())
    }

    /// Adds the statement of a step.
    pub(super) fn statement(&mut self, step: Option<&Step>, says: &str) -> Option<()> {
        step.and_then(|step| self.add(&step.act.stack, step.at, says))
    }

    /// Adds the statement itself, and then its caller. Use this where either of them can lack a condition. A setter stands
    /// for its caller.
    pub(super) fn with_caller(&mut self, step: &Step, says: &str) -> Option<()> {
        let is_setter = |place: &&std::sync::Arc<str>| self.listing.line(place).is_some_and(|line| line.is_in_setter());
        let stack = &step.act.stack;
        let first = stack.iter().position(|place| !is_setter(&place)).unwrap_or(0);
        self.add_place(stack.get(first)?, Some(step.at), says)?;
        stack.get(first + 1).and_then(|caller| self.add_place(caller, Some(step.at), "called it"));
        Some(())
    }

    /// Adds the innermost call that a condition guards, because that condition has allowed the step.
    pub(super) fn decision(&mut self, step: &Step, stack: &Stack, says: &str) -> Option<()> {
        let is_guarded = |place: &&std::sync::Arc<str>| self.listing.line(place).is_some_and(|line| line.is_guarded());
        match stack.iter().chain(step.act.history.started.iter().take(2)).find(is_guarded) {
            Some(place) => self.add_place(place, Some(step.at), says),
            None => self.add(stack, step.at, says),
        }
    }

    /// Adds the decision for a write, and says so if it follows from a reply of an earlier term.
    pub(super) fn decided(&mut self, step: Option<&Step>, says: impl FnOnce(&Step, &Terms) -> String) -> Option<()> {
        let step = step?;
        let Some(Heard { term: Some(term), .. }) = step.stale_reply() else {
            self.stale_source(step);
            return self.decision(step, &step.act.stack, &says(step, self.terms));
        };
        // The check before the first write has let the reply pass. Later ones are about something else.
        let first = self
            .of(step.server.server)
            .take_while(|other| other.at >= step.at)
            .filter(|other| other.at == step.at && other.stale_reply() == step.stale_reply())
            .last();
        let passed = format!("let a reply to a request of term {term} pass in term {}", step.term);
        match self.add(&first?.act.history.read_turn, step.at, &passed) {
            Some(()) => self.statement(Some(step), &says(step, self.terms)),
            None => self.decision(
                step,
                &step.act.stack,
                &format!("{} in term {}, for a reply to a request of term {term}", says(step, self.terms), step.term),
            ),
        }
    }

    /// Adds the statement with which another goroutine has stored a reply of an earlier term that a write relies on.
    fn stale_source(&mut self, step: &Step) -> Option<()> {
        let (stack, heard) = step.act.history.stale_source.as_ref()?;
        let relies_on = match step.act.effect {
            Effect::Writes { variable: Variable::Role, .. } => RpcKind::RequestVote,
            Effect::Writes { variable: Variable::Commit | Variable::Match(_), .. } => RpcKind::AppendEntries,
            _ => return None,
        };
        let term = heard.term.filter(|_| heard.kind == relies_on)?;
        let says = format!("stored a reply to a request of term {term}, which counted in term {}", step.term);
        let is_own = |place: &&std::sync::Arc<str>| self.listing.line(place).is_some_and(|line| !line.is_in_helper());
        self.add_place(stack.iter().find(is_own).or(stack.first())?, None, &says)
    }

    /// Adds what these servers, or else all of them, have last done at different lines, the latest step first.
    pub(super) fn last_steps(&mut self, servers: &[ServerId]) {
        let takes_part = |step: &&Step| servers.is_empty() || servers.contains(&step.server.server);
        for step in self.steps.iter().rev().filter(takes_part).take(RECENT) {
            if self.found.len() < LAST_STEPS {
                self.statement(Some(step), &step.describe(self.terms));
            }
        }
    }

    /// Adds the declaration of one of Raft's functions.
    pub(super) fn declaration(&mut self, function: &str, says: &str) -> Option<()> {
        self.declared("raft", function, says)
    }

    /// Adds the declaration of a function in a folder or a file whose name begins with `within`.
    pub(super) fn declared(&mut self, within: &str, function: &str, says: &str) -> Option<()> {
        self.add_place(&self.listing.declaration(within, function)?, None, says)
    }
}
