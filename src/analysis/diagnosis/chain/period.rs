//! Chooses the part of a long standstill in which to look for the missing link.

use std::mem::discriminant;
use std::sync::Arc;

use super::ProgressChain;
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::standstill::{Obstacle, RefusalKind, Refusals, Standstill};
use crate::analysis::diagnosis::tracer::ServerStep;
use crate::analysis::diagnosis::wrong_step::{StatementSelector, WrongStep};
use crate::sim::base::{OrderBy as _, ServerId};
use crate::sim::trace::ServerVariable::{Next, Term, Timer};

/// Maximum number of elections that are examined. Each costs a pass over all steps.
const EXAMINED: usize = 100;

impl ProgressChain<'_> {
    /// Explains why a command was not applied. `lagging` is a server that is known not to apply it.
    pub(super) fn agreement(&self, lagging: Option<ServerId>) -> Option<WrongStep> {
        let Some(standstill) = self.standstill else { return self.command(lagging) };
        match &standstill.obstacle {
            Obstacle::Refusals(refusals) => self.refusals(refusals),
            Obstacle::LastingLeader { until } if *until < self.end => self.before(*until).command(lagging),
            Obstacle::LastingLeader { .. } | Obstacle::NoLeader => self.command(lagging),
            Obstacle::Interruptions => self.interruptions(standstill),
        }
    }

    fn refusals(&self, refusals: &Refusals) -> Option<WrongStep> {
        let call = *refusals.calls.last()?;
        let follower = call.to;
        // A late reply changes nothing, and the last ones can be lost.
        let reactions = refusals.calls.iter().rev().filter_map(|call| Some((*call, self.receiver(*call)?)));
        let mut reactions = reactions.filter(|(_, step)| step.after.leads() && step.before.term == step.after.term);
        let is_current =
            |step: &ServerStep| step.received_replies().all(|rpc| rpc.request.term() == Some(step.after.term));
        match refusals.kind {
            RefusalKind::SameIndex => {
                let (call, step) = reactions.find(|(_, step)| is_current(step))?;
                let mut link = self.through(step).transfer(call.from.server, follower)?;
                if let Some(handler) = self.handler(call).filter(|_| link.duty == Duty::BackUp) {
                    link.selectors.insert(0, (handler.clone(), StatementSelector::Hint(call)));
                }
                Some(link)
            }
            RefusalKind::SmallSteps(entries) => {
                let step_back =
                    |step: &ServerStep| step.before.next_index(follower)?.checked_sub(step.after.next_index(follower)?);
                let usual = reactions.clone().find(|(_, step)| step_back(step) == Some(entries));
                let moved = || reactions.clone().find(|(_, step)| step_back(step) > Some(0));
                let (call, step) = usual.or_else(moved).or_else(|| reactions.next())?;
                let each = if entries == 1 { "one entry".to_owned() } else { format!("about {entries} entries") };
                let what = format!("backed up only {each} at a time for {follower}, which took too long");
                let wrong = WrongStep::doubtful(step, Duty::SkipConflicts, what)
                    .also_at(self.handler(call), [StatementSelector::Hint(call)])
                    .at([StatementSelector::Changed(Next(follower)), StatementSelector::LastBranch]);
                Some(wrong.also_at(self.handler(call), [StatementSelector::LastBranch]))
            }
            // The code that backs up does its work, and no line is known to cause the delay.
            RefusalKind::LargeSteps => None,
        }
    }

    /// Explains the end of each leadership and each election that a candidate should have won. Returns a link of the most
    /// frequent kind.
    fn interruptions(&self, standstill: &Standstill) -> Option<WrongStep> {
        let period = || self.backwards().take_while(|step| step.end >= standstill.since);
        let turns = period().filter(|step| step.before.leads() && !step.after.leads()).take(EXAMINED);
        let mut turns = Vec::from_iter(turns);
        // A leader that has lasted longer shows better what its code usually does.
        turns.order_by_key(|turn| {
            let elected = self.of(turn.server.server).find(|step| step.number < turn.number && step.begins_to_lead());
            std::cmp::Reverse(elected.map(|elected| turn.at.since(elected.at.max(standstill.since))))
        });
        let mut links = Vec::from_iter(turns.into_iter().filter_map(|turn| self.through(turn).disturbance_at(turn)));
        // A leader must give up its role when it hears of a later term, so that step is no cause.
        let hears_of_later_term = |step: &ServerStep| step.before.term < step.after.term && !step.inputs.is_empty();
        links.retain(|link| link.duty != Duty::KeepLeading || !hears_of_later_term(&link.step));
        let votes = period().flat_map(|step| step.received_replies().map(move |rpc| (step, rpc)));
        let votes = votes.filter(|(_, rpc)| rpc.is_for_votes());
        links.extend(votes.filter_map(|(step, rpc)| self.uncounted_votes(step, rpc)).take(EXAMINED));

        let count = |duty: Duty| links.iter().filter(|link| link.duty == duty).count();
        // A single event explains no period. The leader has then been missing for most of the time.
        let Some(duty) =
            links.iter().map(|link| link.duty).max_by_key(|duty| count(*duty)).filter(|duty| count(*duty) > 1)
        else {
            return self.election();
        };
        let has_other_flaw = links.iter().any(|link| link.duty != duty && count(link.duty) > 2);
        links.retain(|link| link.duty == duty);
        // The kind of statement that most links begin with stands for their line, which is not known yet.
        let beginning = |link: &WrongStep| link.selectors.first().map(|(_, selector)| discriminant(selector));
        let alike = |link: &WrongStep| links.iter().filter(|other| beginning(other) == beginning(link)).count();
        let most = links.iter().map(alike).max()?;
        let place = links.iter().position(|link| alike(link) == most)?;
        let link = links.swap_remove(place);
        Some(WrongStep { note: link.note.or(has_other_flaw.then_some(super::SEVERAL_FLAWS)), ..link })
    }

    /// Describes a follower whose timer ended while its leader kept sending. `handler` has the last request that it got.
    pub(super) fn short_timeout(&self, campaign: &Arc<ServerStep>, handler: &Arc<ServerStep>) -> Option<WrongStep> {
        let (heartbeat, silence) = (self.standstill?.heartbeat?, campaign.at.since(handler.at));
        // The network delays a request by up to 27 ms, so a longer timeout also survives two lost heartbeats most of the time.
        if silence > heartbeat * 5 / 2 {
            return None;
        }
        let what = format!(
            "started an election after only {} ms without a request, although heartbeats are {} ms apart",
            silence.as_millis(),
            heartbeat.as_millis()
        );
        // A deadline is computed where the timer restarts. Otherwise, the ticker compares the time with the timeout.
        let sets_deadline = handler.after.knows_timeout && handler.after.deadline.is_some();
        let wrong = WrongStep::doubtful(campaign, Duty::OutlastHeartbeats, what)
            .also_at(Some(handler).filter(|_| sets_deadline), [StatementSelector::Changed(Timer)]);
        Some(wrong.at([StatementSelector::Decided(Term)]))
    }
}
