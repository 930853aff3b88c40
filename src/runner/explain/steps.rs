//! Records what each statement does, up to a finding.

use std::collections::{BTreeMap, VecDeque};

use crate::base::{Incarnation, Index, Instant, Term};
use crate::fact::References;
use crate::trace::internal::{
    Act, Call, ClientMessage, Description, Effect, Event, Inspection, ReplyDescription, Role, Sink,
};

/// Number of last steps that are kept of each kind. Writes are rare, so they reach further back than messages.
const KEPT: usize = 20_000;

/// A statement that has run.
#[derive(Clone, Debug)]
pub(super) struct Step {
    /// Its position among all steps.
    pub(super) number: u64,
    pub(super) at: Instant,
    pub(super) server: Incarnation,
    pub(super) act: Act,
    /// The term of the server before this instant.
    pub(super) term: Term,
    /// Whether it led before this instant.
    pub(super) led: bool,
    pub(super) shown: Shown,
}

/// What others could see of a step.
#[derive(Clone, Copy, Debug)]
pub(super) enum Shown {
    Nothing,
    Request(Call, Description),
    Reply(Call, ReplyDescription),
    /// A reply to a client.
    Result(crate::base::ClientId),
    Applied(Index),
}

/// The steps of a run.
#[derive(Default)]
pub(super) struct Steps {
    until: Instant,
    references: References,
    /// The steps that the evidence refers to, however old, the last writes, and the last other steps.
    lists: [VecDeque<Step>; 3],
    /// The step whose event comes next.
    open: Option<Step>,
    count: u64,
    /// The term of each server and whether it leads: before its last instant, and since then.
    turns: BTreeMap<Incarnation, (Instant, [(Term, bool); 2])>,
}

impl Steps {
    pub(super) fn until(until: Instant, references: References) -> Steps {
        Steps { until, references, ..Steps::default() }
    }

    /// Returns the steps in their order.
    pub(super) fn finish(mut self) -> Vec<Step> {
        self.close(None);
        let mut all: Vec<Step> = self.lists.into_iter().flatten().collect();
        all.sort_by_key(|step| step.number);
        all
    }

    fn close(&mut self, shown: Option<(Incarnation, Shown)>) {
        let Some(mut step) = self.open.take() else { return };
        let is_write = matches!(step.act.effect, Effect::Writes { .. } | Effect::Restores);
        step.shown =
            shown.filter(|(server, _)| *server == step.server && !is_write).map_or(Shown::Nothing, |(_, shown)| shown);
        let is_cited = match step.shown {
            Shown::Request(call, _) | Shown::Reply(call, _) => self.references.calls.contains(&call.number),
            _ => false,
        };
        let list = if is_cited || self.references.instants.contains(&step.at) { 0 } else { 1 + usize::from(!is_write) };
        if self.lists[list].len() == KEPT {
            self.lists[list].pop_front();
        }
        self.lists[list].push_back(step);
    }

    fn turn(&mut self, server: Incarnation, at: Instant) -> &mut [(Term, bool); 2] {
        let (since, turns) = self.turns.entry(server).or_default();
        if std::mem::replace(since, at) < at {
            turns[0] = turns[1];
        }
        turns
    }
}

impl Sink for Steps {
    fn wants_acts(&self) -> bool {
        true
    }

    fn event(&mut self, at: Instant, event: &Event<'_>) {
        match *event {
            _ if at > self.until => {}
            Event::Executed { act: Act { effect: Effect::Sets(_) | Effect::Settles, .. }, .. } => {}
            Event::Executed { server, act } => {
                self.close(None);
                self.count += 1;
                let (term, led) = self.turn(server, at)[0];
                self.open =
                    Some(Step { number: self.count, at, server, act: act.clone(), term, led, shown: Shown::Nothing });
            }
            Event::StateChanged { server, term, is_leader } => self.turn(server, at)[1] = (term, is_leader),
            Event::Inspected { server, inspection: &Inspection { current_term, role, .. }, .. } => {
                self.turn(server, at)[1] = (current_term, role == Role::Leader);
            }
            Event::RequestSent { call, description, .. } => {
                self.close(Some((call.from, Shown::Request(call, *description))))
            }
            Event::ReplySent { call, server, description, .. } => {
                self.close(Some((server, Shown::Reply(call, *description))))
            }
            Event::Client { call, message: ClientMessage::Answered { server, .. } } => {
                self.close(Some((server, Shown::Result(call.from))))
            }
            Event::Applied { server, index, .. } | Event::SnapshotApplied { server, index, .. } => {
                // The service takes a message after the step, so other statements can come in between.
                let applies = self.open.as_ref().is_some_and(|step| matches!(step.act.effect, Effect::Applies(_)));
                self.close(applies.then_some((server, Shown::Applied(index))));
            }
            _ => {}
        }
    }
}
