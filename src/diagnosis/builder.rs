//! What a replay has shown, and the diagnosis that has been made of it so far.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::record::{Statement, Step};
use super::services::ServiceRecord;
use super::wrong_step::WrongStep;
use crate::base::{Instant, SourcePlace};
use crate::fact::Terms;
use crate::runner::internal::{Certainty, Diagnosis, Duty, Location, MissedDuty};
use crate::sources::{Line, Listing};

pub(super) struct DiagnosisBuilder<'a> {
    /// The last steps up to a finding.
    pub(super) steps: &'a [Arc<Step>],
    /// Those that differ from what Raft allows.
    pub(super) wrong: &'a [WrongStep],
    pub(super) listing: &'a Listing,
    /// The lines that were looked up. That reads their file up to there.
    pub(super) lines: RefCell<BTreeMap<SourcePlace, Option<Line<'a>>>>,
    pub(super) terms: &'a Terms,
    /// Whether its state is saved with an encoder, as in the course. The encoders of a library write messages.
    pub(super) encodes_state: bool,
    /// None for a test of Raft alone, and without a replay.
    pub(super) service: Option<&'a ServiceRecord>,
    pub(super) found: Vec<Location>,
    /// Sentences about what the replay has shown.
    pub(super) notes: Vec<String>,
    pub(super) story: Vec<String>,
    pub(super) step: Option<MissedDuty>,
}

impl<'a> DiagnosisBuilder<'a> {
    pub(super) fn finish(self) -> Diagnosis {
        let hint = self.step.as_ref().and_then(|step| step.duty.mistake()).map(str::to_owned);
        Diagnosis {
            step: self.step,
            locations: self.found,
            notes: self.notes,
            story: self.story,
            hint,
            ..Diagnosis::UNKNOWN
        }
    }

    /// Notes a missed duty that is not proven: correct code can differ in ways that raftlab does not see.
    pub(super) fn miss(&mut self, duty: Duty, sentence: String) {
        self.step = Some(MissedDuty { duty, certainty: Certainty::Observed, sentence, values: vec![] });
    }

    /// Returns all statements with an effect, the last one first.
    pub(super) fn statements(&self) -> impl Iterator<Item = &'a Statement> + use<'a> {
        self.steps.iter().rev().flat_map(|step| step.statements.iter().rev())
    }

    pub(super) fn line(&self, place: &SourcePlace) -> Option<Line<'a>> {
        self.lines.borrow_mut().entry(place.clone()).or_insert_with(|| self.listing.line_at(place)).clone()
    }

    pub(super) fn line_is(&self, place: &SourcePlace, test: impl Fn(&Line<'a>) -> bool) -> bool {
        self.line(place).is_some_and(|line| test(&line))
    }

    pub(super) fn are_in_one_function(&self, one: &SourcePlace, other: &SourcePlace) -> bool {
        self.line_is(one, |one| self.line_is(other, |other| one.is_in_function_of(other)))
    }

    /// Returns a stack without its innermost functions, as far as they only do what their callers have decided.
    pub(super) fn outside<'s>(
        &self,
        stack: &'s [SourcePlace],
        is_helper: impl Fn(&Line<'a>) -> bool,
    ) -> &'s [SourcePlace] {
        let first = stack.iter().position(|place| self.line_is(place, |line| !is_helper(line)));
        &stack[first.unwrap_or(stack.len().saturating_sub(1))..]
    }

    /// Adds the statement of a stack. A function that only passes something on stands for its caller.
    pub(super) fn add(&mut self, stack: &[SourcePlace], at: Instant, says: &str) -> Option<()> {
        self.add_place(self.outside(stack, Line::is_in_helper).first()?, Some(at), says)
    }

    /// Adds a line. A bare `}` or `return` says nothing, so the first line of its block stands for it.
    pub(super) fn add_place(&mut self, place: &SourcePlace, at: Option<Instant>, says: &str) -> Option<()> {
        let place = self.line(place)?.telling_place();
        let location = Location::at(self.listing, &place, at, says)?;
        if self.found.iter().all(|known| known.source() != location.source()) {
            self.found.push(location);
        }
        Some(())
    }

    /// Adds the line that has called the function around `callee`.
    pub(super) fn add_caller(&mut self, caller: &SourcePlace, callee: &SourcePlace, at: Option<Instant>) -> Option<()> {
        self.add_place(caller, at, &self.has_called(callee))
    }

    pub(super) fn has_called(&self, callee: &SourcePlace) -> String {
        format!("this line called {}", self.line(callee).map_or("it", |line| line.function))
    }

    pub(super) fn statement(&mut self, statement: Option<&Statement>, says: &str) -> Option<()> {
        statement.and_then(|statement| self.add(&statement.act.stack, statement.at, says))
    }

    /// Adds the declaration of a function in a folder or a file whose name begins with `within`.
    pub(super) fn declared(&mut self, within: &str, function: &str, says: &str) -> Option<()> {
        self.add_place(&self.listing.declared(within, function)?, None, says)
    }

    /// Marks the first location as the statement that has made the wrong value.
    pub(super) fn underline(&mut self) {
        if let Some(first) = self.found.first_mut() {
            first.underline(self.listing);
        }
    }
}
