//! The last rounds of a test of Raft. Each reaches branches of its duties that the random pairs seldom or never reach.
//! It returns whether its situation has arisen.

use std::time::Duration;

use super::disturbances::BURST;
use super::round::TargetedRound;
use crate::sim::net::MessageFilter;
use crate::sim::trace::{RpcKind, SlowPart, TraceEvent};
use crate::tester::cluster::{Retry, Step as Outcome};
use crate::tester::scenario::steering::{all_agree, await_catch_up, commit_until_snapshot_in, revive_all, until};
use crate::tester::scenario::trigger::{PATIENCE, Trigger};

/// The time in which a leader tells its commit index, or applies what it has committed. It is shorter than most timeouts.
const HEARTBEATS: Duration = Duration::from_millis(250);

/// The time of a slow service for one message. A snapshot arrives meanwhile.
const SLOW_SERVICE: Duration = Duration::from_millis(900);

impl TargetedRound<'_> {
    /// Two servers campaign in one term. The requests of the second one arrive after the first one has won.
    pub(super) async fn elect_one_of_two_rivals(&self) -> bool {
        let (old, others) = (self.leader, self.t.servers().count() - 1);
        let _silence = self.lose(MessageFilter::REQUESTS.from(old));
        let held = self.t.cluster().hold(MessageFilter::REQUESTS.of(RpcKind::RequestVote));
        let has_rivals = until(&self.t, PATIENCE, || held.len() >= 2 * others).await;
        let elected = Trigger::election(&self.t, move |server| server != old);
        let mut first = 0..others;
        held.release(|_| first.next().is_some());
        elected.within(HEARTBEATS).await.is_some() && has_rivals
    }

    /// The leader's snapshot overtakes one that a follower's slow service is about to take. Its reply and a copy of it come
    /// after the next snapshots.
    pub(super) async fn overtake_service(&self) -> Outcome<bool> {
        let follower = self.follower;
        commit_until_snapshot_in(&self.t, 2).await?;
        let slow = self.t.cluster().slow_down(follower, SlowPart::Service, SLOW_SERVICE);
        self.player.submit(2);
        self.t.sleep(HEARTBEATS).await;
        let snapshots = MessageFilter::REQUESTS.to(follower).of(RpcKind::InstallSnapshot);
        let copies = self.t.cluster().copy(snapshots);
        let replies = self.t.cluster().hold(MessageFilter::REPLIES.from(follower).of(RpcKind::InstallSnapshot));
        let lost = self.lose(MessageFilter::REQUESTS.to(follower));
        self.player.submit(BURST);
        self.leave_behind(follower).await;
        drop(lost);
        let is_installed = until(&self.t, PATIENCE, || !replies.is_empty()).await;
        drop(slow);
        self.player.submit(BURST);
        self.t.sleep(HEARTBEATS).await;
        drop(replies);
        self.player.await_calls().await?;
        all_agree(&self.t).await?;
        drop(copies);
        Ok(is_installed)
    }

    /// A follower lacks committed entries when the leader changes. The new leader has nothing of its own to send, and
    /// no command follows, because that would repair many mistakes.
    pub(super) async fn leave_follower_behind(&self) -> Outcome<bool> {
        let TargetedRound { leader, follower, .. } = *self;
        let behind = self.cut_off(follower);
        self.t.one(self.t.random_command(), self.t.servers().count() - 1, Retry::Allowed).await?;
        let cut = self.cut_off(leader);
        drop(behind);
        let successor = Trigger::election(&self.t, move |server| server != leader).wait().await;
        drop(cut);
        await_catch_up(&self.t).await;
        Ok(successor.is_some())
    }

    /// A leader takes a snapshot of an entry of whose commit nobody hears, and restarts. Its successor knows less.
    pub(super) async fn restart_with_snapshot_ahead(&self) -> Outcome<bool> {
        let servers = self.t.servers().count();
        commit_until_snapshot_in(&self.t, 1).await?;
        let Some(leader) = self.t.any_leader() else { return Ok(false) };
        let stored = Trigger::new(&self.t, servers as u64 / 2, move |event| match *event {
            TraceEvent::Saved { server, .. } if server.server != leader => Some(server.server),
            _ => None,
        });
        self.player.submit(1);
        stored.wait().await;
        let silence = self.lose(MessageFilter::REQUESTS.from(leader));
        let compacted = Trigger::new(&self.t, 1, |event| match *event {
            TraceEvent::SnapshotTaken { server, .. } => Some(server.server),
            _ => None,
        });
        let is_ahead = compacted.within(HEARTBEATS).await == Some(leader);
        // It must have the time to save.
        self.sleep(10..=20).await;
        self.t.crash(leader);
        drop(silence);
        Trigger::election(&self.t, |_| true).wait().await;
        revive_all(&self.t)?;
        self.t.sleep(2 * HEARTBEATS).await;
        await_catch_up(&self.t).await;
        Ok(is_ahead)
    }
}
