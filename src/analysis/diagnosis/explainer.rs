//! What a replay has shown. Each explanation only reads it, and returns a line or a [`Diagnosis`] of its own.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::services::ServiceReplay;
use super::standstill::Standstill;
use super::tracer::{EffectiveStatement, ServerStep};
use super::wrong_step::WrongStep;
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::location::Location;
use crate::analysis::diagnosis::stored::{Certainty, Diagnosis, MissedDuty};
use crate::lang::source::{Listing, SourceLine};
use crate::sim::base::{Instant, ServerId, SourceLocation};
use crate::sim::evidence::Vocabulary;

pub(super) struct StepLocator<'a> {
    /// The last steps up to a finding.
    pub(super) steps: &'a [Arc<ServerStep>],
    /// Those that differ from what Raft allows.
    pub(super) wrong: &'a [WrongStep],
    pub(super) listing: &'a Listing,
    /// The lines that were looked up. That reads their file up to there.
    pub(super) lines: RefCell<BTreeMap<SourceLocation, Option<SourceLine<'a>>>>,
    pub(super) terms: &'a Vocabulary,
    /// Whether its state is saved with an encoder, as in the course. The encoders of a library write messages.
    pub(super) encodes_state: bool,
    /// None for a test of Raft alone, and without a replay.
    pub(super) service: Option<&'a ServiceReplay>,
    /// None unless the test waited in vain.
    pub(super) standstill: Option<&'a Standstill>,
}

impl<'a> StepLocator<'a> {
    /// Returns all statements with an effect, the last one first.
    pub(super) fn statements(&self) -> impl Iterator<Item = &'a EffectiveStatement> + use<'a> {
        self.steps.iter().rev().flat_map(|step| step.statements.iter().rev())
    }

    pub(super) fn line(&self, place: &SourceLocation) -> Option<SourceLine<'a>> {
        self.lines.borrow_mut().entry(place.clone()).or_insert_with(|| self.listing.line_at(place)).clone()
    }

    pub(super) fn line_is(&self, place: &SourceLocation, test: impl Fn(&SourceLine<'a>) -> bool) -> bool {
        self.line(place).is_some_and(|line| test(&line))
    }

    pub(super) fn are_in_one_function(&self, one: &SourceLocation, other: &SourceLocation) -> bool {
        self.line_is(one, |one| self.line_is(other, |other| one.is_in_function_of(other)))
    }

    /// Returns a stack without its innermost functions, as far as they only do what their callers have decided.
    pub(super) fn outside<'s>(
        &self,
        stack: &'s [SourceLocation],
        is_helper: impl Fn(&SourceLine<'a>) -> bool,
    ) -> &'s [SourceLocation] {
        let first = stack.iter().position(|place| self.line_is(place, |line| !is_helper(line)));
        &stack[first.unwrap_or(stack.len().saturating_sub(1))..]
    }

    /// Returns the statement of a stack. A function that only passes something on stands for its caller.
    pub(super) fn at_stack(&self, stack: &[SourceLocation], at: Instant, says: &str) -> Option<Location> {
        self.at_place(self.outside(stack, SourceLine::is_in_helper).first()?, Some(at), says)
    }

    /// A bare `}` or `return` says nothing, so the first line of its block stands for it.
    pub(super) fn at_place(&self, place: &SourceLocation, at: Option<Instant>, says: &str) -> Option<Location> {
        Location::at(self.listing, &self.line(place)?.telling_location(), at, says)
    }

    /// Returns the line that has called the function around `callee`.
    pub(super) fn at_caller(
        &self,
        caller: &SourceLocation,
        callee: &SourceLocation,
        at: Option<Instant>,
    ) -> Option<Location> {
        self.at_place(caller, at, &format!("this line called {}", self.line(callee).map_or("it", |line| line.function)))
    }

    pub(super) fn at_statement(&self, statement: &EffectiveStatement, says: &str) -> Option<Location> {
        Some(self.at_stack(&statement.act.stack, statement.at, says)?.by(statement.actor()))
    }

    /// Returns the declaration of a function in a folder or a file whose name begins with `within`.
    pub(super) fn at_declaration(&self, within: &str, function: &str, says: &str) -> Option<Location> {
        self.at_place(&self.listing.declared(within, function)?, None, says)
    }

    /// Returns the declaration of `Make`, `Start` or `Snapshot`, or of its counterpart in Rust.
    pub(super) fn declared_in_raft(&self, function: &str) -> Option<SourceLocation> {
        if !self.is_rust() {
            return self.listing.declared("raft", function);
        }
        let mut all = self.listing.functions().filter(|(_, own)| own.in_course == function);
        let (file, only) = all.next().filter(|_| all.next().is_none())?;
        Some(SourceLocation::new(file, only.first))
    }

    /// Returns whether a diagnosis has traced its wrong step back to an old reply or to an earlier step. The usual mistake behind
    /// that duty is then not the cause, and its hint would contradict the report.
    pub(super) fn blames_other_code(&self, found: &Diagnosis) -> bool {
        let Some(WrongStep { step, .. }) = self.wrong.iter().find(|wrong| Some(wrong.missed_duty()) == found.step)
        else {
            return false;
        };
        let first_actor = found.locations.first().and_then(|first| first.actor);
        let begins_earlier = first_actor.is_some_and(|actor| actor.step[1] < step.at);
        begins_earlier || step.statements.iter().any(|statement| self.stale_reply(step, statement).is_some())
    }

    pub(super) fn is_rust(&self) -> bool {
        *self.terms == Vocabulary::Rust
    }

    pub(super) fn task(&self) -> &'static str {
        self.terms.choose("task", "goroutine")
    }

    /// Marks a line as the statement that has made the wrong value.
    pub(super) fn underlined(&self, mut location: Location) -> Location {
        location.underline(self.listing);
        location
    }
}

impl Diagnosis {
    /// Begins with a missed duty that is not proven: correct code can differ in ways that raftlab does not see.
    pub(super) fn missed(duty: Duty, sentence: String) -> Diagnosis {
        let step = MissedDuty { duty, certainty: Certainty::Observed, sentence, values: vec![] };
        Diagnosis { step: Some(step), ..Diagnosis::UNKNOWN }
    }

    pub(super) fn on(self, server: ServerId) -> Diagnosis {
        Diagnosis { server: Some(server), ..self }
    }

    pub(super) fn note(mut self, note: impl Into<Option<String>>) -> Diagnosis {
        let note = note.into().filter(|note| !self.notes.contains(note));
        self.notes.extend(note);
        self
    }

    /// Adds a line if it is known and new.
    pub(super) fn line(mut self, line: Option<Location>) -> Diagnosis {
        let is_new = |line: &Location| self.locations.iter().all(|known| known.source() != line.source());
        self.locations.extend(line.filter(is_new));
        self
    }

    /// Adds a line, unless another one of its function is there.
    pub(super) fn function(self, line: Option<Location>) -> Diagnosis {
        let line = line.filter(|line| !self.locations.iter().any(|known| known.is_in_function_of(line)));
        self.line(line)
    }

    /// Appends what another explanation has found.
    pub(super) fn and(mut self, other: impl Into<Option<Diagnosis>>) -> Diagnosis {
        let Some(other) = other.into() else { return self };
        if self.locations.is_empty() {
            self.server = other.server.or(self.server);
            self.field = other.field;
        }
        self.step = self.step.or(other.step);
        self.follows_delivery |= other.follows_delivery;
        self.notes.extend(other.notes);
        self.story.extend(other.story);
        other.locations.into_iter().fold(self, |all, line| all.line(Some(line)))
    }
}
