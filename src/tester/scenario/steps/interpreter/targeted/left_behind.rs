//! Cuts a follower off from its peers while clerks still reach it, and lets it miss a snapshot or a move.
//!
//! The other servers are a majority, so all calls must return. A follower that answers from its old state, or that sends the
//! clerk to another group, keeps the clerk from ever asking the leader.

use std::time::Duration;

use super::round::TargetedRound;
use crate::sim::base::{ClientId, ServerId};
use crate::sim::evidence::Fact;
use crate::sim::trace::pairs::{Disturbance, Situation};
use crate::sim::trace::{ClientMessage, TraceEvent};
use crate::tester::cluster::Step as Outcome;
use crate::tester::scenario::kv::swarm::COMPLETION;
use crate::tester::scenario::steering::until;
use crate::tester::scenario::trigger::{PATIENCE, Trigger};

const READER: ClientId = ClientId::new(1);
const WRITER: ClientId = ClientId::new(2);

/// The time in which the handlers of a deposed leader notice that it no longer leads.
const SETTLE: Duration = Duration::from_millis(250);

impl TargetedRound<'_> {
    /// Returns the follower at the instant at which it is connected again.
    pub(super) async fn leave_reachable_follower_behind(&self) -> Outcome<Option<ServerId>> {
        let (player, gid) = (self.player, self.t.gid());
        let Some(behind) = self.first_choice_as_follower().await? else { return Ok(None) };
        let shard = if self.t.lab().has_groups() { player.choose_shard(|owner| owner != gid).await? } else { None };
        let elected = Trigger::election(&self.t, move |server| server == behind);
        if self.t.state(behind).is_none_or(|state| state.is_leader) {
            return Ok(None);
        }
        let _cut = self.cut_off(behind);
        self.t.announce(format_args!("cuts off {} from its peers, but not from clerks", self.t.number_in_run(behind)));
        let key = match shard {
            Some(shard) => self.lend(shard, gid),
            None => {
                self.write_until_snapshot(behind).await;
                player.keys()[0]
            }
        };
        // A vote that was under way can still elect it. The course lets a clerk wait at a leader that is cut off.
        let has_ended = || !player.has_open_calls() || elected.has_fired();
        if until(&self.t, COMPLETION, has_ended).await {
            // Until then, the old owner of the shard would serve the key.
            self.await_new_configuration().await;
            player.begin_call(async move |player| player.read(key, None, READER, None).await);
            until(&self.t, COMPLETION, has_ended).await;
        }
        if elected.has_fired() {
            return Ok(None);
        }
        // The situation has arisen, even if the test fails in it.
        self.t.deployment().pairs.borrow_mut().arisen.insert((Situation::LeftBehind, Disturbance::CutOff));
        player.check_calls_returned(Fact::UnfinishedBesideOldFollower {
            follower: self.t.number_in_run(behind),
            time: COMPLETION,
        })?;
        Ok(Some(behind))
    }

    /// Writes the reader's key, with snapshots until the other servers have taken one. The reader makes no call meanwhile,
    /// because it would learn of the leader.
    async fn write_until_snapshot(&self, behind: ServerId) {
        let (player, end) = (self.player, self.t.now() + PATIENCE);
        let compacted = self.compacted_without(behind);
        loop {
            player.begin_write(player.keys()[0], WRITER);
            until(&self.t, PATIENCE, || !player.has_open_calls()).await;
            if !self.t.has_snapshots() || compacted.has_fired() || self.t.now() >= end {
                return;
            }
        }
    }

    /// Returns the server that the reader asks first. Some clerks always begin with S0, and others with the last leader. If
    /// that server leads, it is deposed without the reader's knowledge.
    async fn first_choice_as_follower(&self) -> Outcome<Option<ServerId>> {
        self.player.await_calls().await?;
        let asked = Trigger::new(&self.t, 1, |event| match *event {
            TraceEvent::Client { call, message: ClientMessage::Sent { .. } } if call.from == READER => Some(call.to),
            _ => None,
        });
        self.player.begin_reads();
        self.player.await_calls().await?;
        let Some(first) = asked.within(Duration::ZERO).await else { return Ok(None) };
        if self.t.state(first).is_some_and(|state| state.is_leader) {
            let cut = self.cut_off(first);
            Trigger::election(&self.t, move |server| server != first).wait().await;
            drop(cut);
            self.deposed(first).wait().await;
            self.t.sleep(SETTLE).await;
        }
        Ok(Some(first))
    }
}
