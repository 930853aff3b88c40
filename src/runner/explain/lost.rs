//! Which steps explain that a server has lost a value: it has not saved it, not restored it, or overwritten it.

use super::reading::{Reading, name};
use super::steps::{Shown, Step};
use crate::base::{Incarnation, Instant, ServerId};
use crate::trace::{Effect, ReplyDescription, RpcKind, Variable};

impl<'a> Reading<'a> {
    pub(super) fn save_after(&self, write: &Step, until: Instant) -> Option<&'a Step> {
        self.of(write.server.server)
            .rfind(|step| step.server == write.server && step.number > write.number && step.at <= until && step.saves())
    }

    /// Adds the last write of a variable if no save follows it, and otherwise the save that has left it out.
    pub(super) fn unsaved(&mut self, server: Incarnation, variable: Variable, until: Instant) -> Option<()> {
        let write = self.write(server, variable, until)?;
        match self.save_after(write, until) {
            None => self.statement(Some(write), &format!("{}, and no save followed", write.change(self.terms))),
            // The save is right, but the server has taken its vote back.
            Some(_)
                if variable == Variable::Vote
                    && write.wrote(variable).is_some_and(|[before, after]| before.is_some() && after.is_none()) =>
            {
                self.with_caller(write, &write.change(self.terms))
            }
            // The save is right, but the log has lost the entry before it.
            Some(_) if variable == Variable::Log && self.shortening(server.server, until).is_some() => {
                self.cut(server.server, until)
            }
            Some(save) => self.with_caller(
                save,
                &format!("saved another value of {} than the server has", name(variable, self.terms)),
            ),
        }
    }

    /// Explains why a variable had another value after a restart than at `at`.
    pub(super) fn lost_in_crash(&mut self, life: Incarnation, variable: Variable, at: Instant) -> Option<()> {
        let end = self.steps.last()?.at;
        if self.write(life, variable, at).is_some_and(|write| self.save_after(write, end).is_none()) {
            return self.unsaved(life, variable, at);
        }
        let restored = self
            .of(life.server)
            .find(|step| step.server.life > life.life && matches!(step.act.effect, Effect::Restores));
        let says = format!("read the saved state, and {} did not come back", name(variable, self.terms));
        self.statement(restored, &says).or_else(|| {
            self.declaration("Make", &format!("started the server again without {}", name(variable, self.terms)))
        });
        self.statement(
            self.of(life.server).find(|step| step.server == life && step.saves()),
            "was the last save before the crash",
        );
        (!self.found.is_empty()).then_some(())
    }

    /// Explains why a server did not remember its vote of `first` at `second`.
    pub(super) fn lost_vote(
        &mut self,
        voter: Incarnation,
        candidate: ServerId,
        first: Instant,
        again: Incarnation,
        second: Instant,
    ) -> Option<()> {
        if voter != again {
            return self.lost_in_crash(voter, Variable::Vote, first);
        }
        let vote = Some(candidate.number() as u64);
        let forgets = |step: &&Step| {
            (first..=second).contains(&step.at)
                && step.wrote(Variable::Vote).is_some_and(|[before, after]| before == vote && after != vote)
        };
        match self.of(voter.server).find(forgets) {
            // The second vote itself has replaced it.
            Some(step) if step.at == second && step.wrote(Variable::Vote)?[1].is_some() => None,
            Some(step) => {
                self.with_caller(step, &format!("{}, and the term stayed {}", step.change(self.terms), step.term))
            }
            None => {
                let given = self
                    .of(voter.server)
                    .find(|step| step.at <= first && is_vote(step))
                    .filter(|_| self.write(voter, Variable::Vote, second).is_some())?;
                self.statement(
                    Some(given),
                    &format!("gave the first vote, and {} does not say so", name(Variable::Vote, self.terms)),
                )
            }
        }
    }
}

/// Returns whether a step gives a vote, to another server or with a request for votes.
pub(super) fn is_vote(step: &Step) -> bool {
    match step.shown {
        Shown::Reply(_, ReplyDescription::RequestVote { vote_granted, .. }) => vote_granted,
        Shown::Request(call, _) => call.kind == RpcKind::RequestVote,
        _ => false,
    }
}
