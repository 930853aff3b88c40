//! Where the goroutines of a server wait at the end of the chain.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use super::ProgressChain;
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::tracer::{EffectiveStatement, ServerStep};
use crate::analysis::diagnosis::wrong_step::{StatementSelector, WrongStep};
use crate::sim::base::{Incarnation, SourceLocation};
use crate::sim::trace::{BlockedGoroutine, RpcCall, VisibleEffect, WaitKind};

/// A goroutine that has waited for so long has missed a heartbeat.
const LONG_WAIT: Duration = Duration::from_millis(150);

/// A goroutine that has not run since it began to wait.
struct WaitingGoroutine<'a> {
    step: &'a Arc<ServerStep>,
    goroutine: u32,
    place: &'a SourceLocation,
    blocked: &'a BlockedGoroutine,
}

impl<'a> ProgressChain<'a> {
    /// Returns the goroutines that wait, the one that has begun last first.
    fn waiting(&self, server: Incarnation) -> Vec<WaitingGoroutine<'a>> {
        let mut seen = BTreeSet::new();
        let mut all = Vec::new();
        for step in self.of(server.server).filter(|step| step.server == server) {
            for access in step.accesses.iter().rev().filter(|access| seen.insert(access.goroutine)) {
                all.extend(access.blocked.as_deref().map(|blocked| WaitingGoroutine {
                    step,
                    goroutine: access.goroutine,
                    place: &access.stack[0],
                    blocked,
                }));
            }
        }
        all
    }

    fn is_long(&self, waiting: &WaitingGoroutine<'_>) -> bool {
        self.end.since(waiting.blocked.since) >= LONG_WAIT
    }

    /// Describes a goroutine that waits with a lock for which another one has waited for long.
    pub(super) fn held_lock(&self, server: Incarnation) -> Option<WrongStep> {
        let all = self.waiting(server);
        // The holder that waits for no other lock holds up all others.
        for holder in all.iter().filter(|holder| !matches!(holder.blocked.on, WaitKind::Lock(_))) {
            for (lock, name) in &holder.blocked.holds {
                let wants_it =
                    |other: &&WaitingGoroutine<'_>| other.blocked.on == WaitKind::Lock(*lock) && self.is_long(other);
                let Some(waiter) = all.iter().rfind(wants_it) else { continue };
                let what =
                    format!("has been blocked since {}: a goroutine waits while it holds {name}", waiter.blocked.since);
                let wrong = WrongStep::doubtful(holder.step, Duty::ReleaseLock, what)
                    .at([StatementSelector::Waits(holder.goroutine)])
                    .also_at(Some(waiter.step), [StatementSelector::Waits(waiter.goroutine)]);
                return Some(wrong);
            }
        }
        None
    }

    /// Returns the goroutine that should have acted after a step, with the step in which it has begun to wait. It waits where
    /// those have woken up that have done the `deed` in other steps.
    pub(super) fn idle_worker(
        &self,
        step: &ServerStep,
        deed: fn(&ServerStep) -> Option<&EffectiveStatement>,
    ) -> Option<(&'a Arc<ServerStep>, u32)> {
        let usual = self.all.iter().find_map(|done| {
            let statement = deed(done)?;
            let earlier = self.all.iter().rev().filter(|one| one.server == done.server && one.number < done.number);
            let accesses = earlier.flat_map(|one| one.accesses.iter().rev());
            let mut own = accesses.filter(|access| Some(access.goroutine) == statement.act.history.goroutine);
            let is_wait = |blocked: &BlockedGoroutine| !matches!(blocked.on, WaitKind::Lock(_));
            Some(own.find(|access| access.blocked.as_deref().is_some_and(is_wait)))
        })??;
        let wakes = |goroutine: u32| {
            let mut soon = self
                .of(step.server.server)
                .take_while(|later| later.number >= step.number)
                .filter(|later| later.at < step.end + LONG_WAIT);
            soon.any(|later| later.accesses.iter().any(|access| access.goroutine == goroutine))
        };
        // Of several, the last one belongs to the newest election.
        let waiting =
            self.up_to(step).waiting(step.server).into_iter().find(|waiting| *waiting.place == usual.stack[0])?;
        // A sleep ends by itself, and each call has its own goroutine.
        let is_stuck = matches!(waiting.blocked.on, WaitKind::Other | WaitKind::Receiver) && !wakes(waiting.goroutine);
        is_stuck.then_some((waiting.step, waiting.goroutine))
    }

    /// Returns the step and the goroutine of the loop that has sent a request, and what it has long been waiting for.
    pub(super) fn stuck_sender(
        &self,
        sender: &ServerStep,
        call: RpcCall,
    ) -> Option<(&'a Arc<ServerStep>, u32, WaitKind)> {
        let goroutine = sender.message(call)?.act.history.waiter;
        let waiting = self.waiting(sender.server).into_iter().find(|waiting| waiting.goroutine == goroutine)?;
        self.is_long(&waiting).then_some((waiting.step, goroutine, waiting.blocked.on))
    }

    /// Returns the goroutine that has just applied an entry, if it then went to sleep although more entries were committed.
    pub(super) fn sleeping_applier(&self, server: Incarnation) -> Option<(&'a Arc<ServerStep>, u32)> {
        let mut recent = self.of(server.server).take_while(|step| self.end.since(step.end) < LONG_WAIT);
        let goroutine = recent.find_map(|step| {
            let delivery = step.statements.iter().rfind(|one| matches!(one.act.effect, VisibleEffect::Applies(_)))?;
            delivery.act.history.goroutine.filter(|_| step.after.applied < step.before.commit)
        })?;
        let waiting = self.waiting(server).into_iter().find(|waiting| waiting.goroutine == goroutine)?;
        (waiting.blocked.on == WaitKind::Sleep).then_some((waiting.step, goroutine))
    }

    /// Returns a later goroutine that has begun like the one that sent a request, but has ended without a wait.
    pub(super) fn returned_sender(&self, sender: &ServerStep, call: RpcCall) -> Option<(&'a Arc<ServerStep>, u32)> {
        let send = &sender.message(call)?.act.stack;
        let own = sender.accesses.iter().find(|access| access.blocked.is_some() && access.stack == *send)?.goroutine;
        let start = &sender.accesses.iter().find(|access| access.goroutine == own)?.stack;
        let ended_in = |step: &ServerStep| {
            let waits =
                |goroutine| step.accesses.iter().any(|other| other.goroutine == goroutine && other.blocked.is_some());
            let alike = step.accesses.iter().filter(|access| access.stack == *start && !access.has_message);
            alike.map(|access| access.goroutine).find(|goroutine| !waits(*goroutine))
        };
        // Some always end like that, such as the one for the leader itself.
        let is_round = |step: &&Arc<ServerStep>| {
            step.number <= sender.number && step.accesses.iter().any(|access| access.stack == *start)
        };
        if self.of(sender.server.server).filter(is_round).all(|step| ended_in(step).is_some()) {
            return None;
        }
        let later = self.of(sender.server.server).take_while(|step| step.number > sender.number);
        later.filter(|step| step.after.leads()).find_map(|step| Some((step, ended_in(step)?)))
    }
}
