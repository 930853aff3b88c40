//! gob leaves some values out without an error. Such a loss only explains a finding if the value has reached its wrong step.

use super::replay::StepsBeforeFinding;
use super::tracer::{ObservableEffect, ServerStep};
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::location::Location;
use crate::analysis::diagnosis::stored::Diagnosis;
use crate::lang::source::{Listing, SourceLine};
use crate::runner::{Finding, Run};
use crate::sim::base::SourceLocation;
use crate::sim::evidence::Fact;
use crate::tester::rules::{RuleTopic, properties};

/// Returns the warnings about values that gob has lost before a finding that can follow from this.
pub(super) fn losses_before<'a>(run: &'a Run, own: &Finding) -> Vec<&'a Finding> {
    let is_unrelated = own.is_only_traffic() || properties(&own.rule).is_some_and(|rule| rule.is_of_go());
    // The waiting goroutines are the proof of a deadlock.
    let is_unrelated = is_unrelated || own.evidence.iter().any(|fact| matches!(fact, Fact::NoticedBy { .. }));
    // What a clerk loses cannot make Raft break a rule.
    let is_of_raft = properties(&own.rule).is_some_and(|rule| !rule.is_about(RuleTopic::Service));
    let mut losses = Vec::new();
    for loss in run.also.iter().filter(|loss| loss.is_about(RuleTopic::Gob) && loss.at <= own.at) {
        // A value of an unregistered type is not sent or saved at all, so it makes nothing too large.
        let has_field = matches!(loss.evidence.first(), Some(Fact::ReplyReused { .. } | Fact::LowerCaseField { .. }));
        let is_too_large = !has_field && own.is_about(RuleTopic::Sizes);
        if !(is_unrelated || is_too_large || is_of_raft && loss.servers.is_empty()) {
            losses.push(loss);
        }
    }
    losses
}

/// Returns whether there is evidence that the lost value has led to the finding. Being lost earlier is no evidence.
pub(super) fn has_reached(
    loss: &Finding,
    diagnosis: &Diagnosis,
    history: Option<&StepsBeforeFinding>,
    listing: &Listing,
) -> bool {
    let duty = diagnosis.step.as_ref().map(|step| step.duty);
    let (field, encoder, call) = match loss.evidence.first() {
        // What a server does with a committed command does not depend on a reply.
        Some(Fact::ReplyReused { .. }) if matches!(duty, Some(Duty::RecogniseCopy | Duty::StoreValue)) => return false,
        Some(Fact::ReplyReused { place, .. }) if is_elsewhere(&SourceLocation::parse(place), diagnosis, listing) => {
            return false;
        }
        Some(Fact::ReplyReused { field, place }) => (field, None, Some(place)),
        Some(Fact::LowerCaseField { owner, field, .. }) if listing.is_inert(&format!("{owner}.{field}")) => {
            return false;
        }
        Some(Fact::LowerCaseField { field, used, .. }) => {
            (field, used.as_deref().map(SourceLocation::parse), used.as_ref())
        }
        _ => return true,
    };
    let field = field.rsplit('.').next().unwrap_or(field);
    // A call decodes its message at once. What the code encodes itself waits on the disk.
    let is_saved = encoder.as_ref().and_then(|place| listing.line_at(place)).is_some_and(|line| line.encodes());
    let is_at_gob = |line: &Location| Some(line.source()) == encoder || is_saved && decodes(line, listing);
    let has_failed_there = diagnosis.locations.iter().any(is_at_gob);
    if is_saved && !has_failed_there && !history.is_some_and(|history| history.activity.has_restored()) {
        return false;
    }
    let reads_lost_value = |step: &ServerStep| {
        // A field that gob has left out is zero. So a line that has read no zero has used another value of that name.
        let mut fitting = step.accesses.iter().filter(|access| access.was_zero || encoder.is_none());
        fitting.any(|access| listing.line_at(&access.stack[0]).is_some_and(|line| reads(&line, field)))
    };
    let mut wrong_steps = history.into_iter().flat_map(|history| history.wrong.iter().flatten());
    let Some((history, wrong)) = history.zip(wrong_steps.find(|wrong| Some(wrong.missed_duty()) == diagnosis.step))
    else {
        // Without a wrong step, the code in the report must itself have had the value in hand.
        let steps = history.map_or(&[][..], |history| &history.steps);
        let has_read_it = |line: &Location| steps.iter().any(|step| has_run(step, line) && reads_lost_value(step));
        let owns_it = |line: &Location| call.is_some_and(|call| calls_and_reads(line, call, field, listing));
        return has_failed_there || diagnosis.locations.iter().any(|line| has_read_it(line) || owns_it(line));
    };
    let has_decoded = match &encoder {
        _ if is_saved => wrong.step.boots(),
        Some(call) => has_message_of(&wrong.step, call, history),
        None => wrong.step.received_replies().next().is_some(),
    };
    has_decoded || reads_lost_value(&wrong.step)
}

fn has_run(step: &ServerStep, line: &Location) -> bool {
    line.actor.is_some_and(|actor| actor.server == step.server && step.at <= actor.step[0] && actor.step[1] <= step.end)
}

fn decodes(location: &Location, listing: &Listing) -> bool {
    listing.line_at(&location.source()).is_some_and(|line| line.names_field("Decode"))
}

/// Returns whether the function around a line has made the `call` that lost the `field`, and reads that field. A clerk has no
/// steps, so this is all that is known about it.
fn calls_and_reads(location: &Location, call: &str, field: &str, listing: &Listing) -> bool {
    let Some((line, call)) = listing.line_at(&location.source()).zip(listing.line(call)) else { return false };
    call.is_in_function_of(&line) && listing.lines().any(|other| other.is_in_function_of(&line) && reads(&other, field))
}

fn reads(line: &SourceLine<'_>, field: &str) -> bool {
    line.syntax.reads.iter().any(|name| name == field) && !line.syntax.prints
}

/// A reply stays in the code that has made the `call`. Returns whether a diagnosis is about other code.
fn is_elsewhere(call: &SourceLocation, diagnosis: &Diagnosis, listing: &Listing) -> bool {
    let Some(first) = diagnosis.locations.first() else { return false };
    if listing.is_in_raft(&call.file) {
        return diagnosis.step.is_some() && !listing.is_in_raft(&first.file);
    }
    diagnosis.locations.iter().all(|line| *line.file != *call.file)
}

/// Returns whether a step has got a request that the line `call` has sent, or its reply.
fn has_message_of(step: &ServerStep, call: &SourceLocation, history: &StepsBeforeFinding) -> bool {
    step.received_requests().chain(step.received_replies()).any(|rpc| {
        let mut statements = history.steps.iter().flat_map(|step| &step.statements);
        statements.find(|one| one.shown == ObservableEffect::Request(rpc.call)).is_none_or(|send| send.is_at(call))
    })
}
