//! Brings a situation about. Each function returns at its instant with the server that is in it, or none if it has not arisen.

use super::round::TargetedRound;
use crate::sim::base::ServerId;
use crate::sim::net::MessageFilter;
use crate::sim::trace::pairs::Situation;
use crate::sim::trace::{RpcKind, SlowPart, TraceEvent};
use crate::tester::cluster::Step as Outcome;
use crate::tester::scenario::trigger::Trigger;

fn accepting(event: &TraceEvent<'_>) -> Option<ServerId> {
    if let TraceEvent::CommandAccepted { server, .. } = event { Some(server.server) } else { None }
}

fn applying(event: &TraceEvent<'_>) -> Option<ServerId> {
    if let TraceEvent::Applied { server, .. } = event { Some(server.server) } else { None }
}

impl TargetedRound<'_> {
    pub(super) async fn bring_about(&self, situation: Situation) -> Outcome<Option<ServerId>> {
        Ok(match situation {
            Situation::Batch => self.batch().await,
            Situation::SnapshotSent => self.snapshot(false).await,
            Situation::SnapshotInstalled => self.snapshot(true).await,
            Situation::Elected => self.replace_leader(false).await,
            Situation::Deposed => self.replace_leader(true).await,
            Situation::CallOpen => self.submit_until(&Trigger::new(&self.t, self.number(1..=3), accepting)).await,
            Situation::ShardInTransit => self.shard_in_transit().await,
            Situation::Restored => self.restored().await?,
            Situation::CommitUnknown => self.hide_commit().await?,
            Situation::DepartureUnknown => self.hide_departure().await?,
            Situation::LeftBehind => self.leave_reachable_follower_behind().await?,
        })
    }

    /// A follower with a slow service learns of several committed entries at once.
    async fn batch(&self) -> Option<ServerId> {
        let TargetedRound { leader, follower, .. } = *self;
        let lost = self.lose(MessageFilter::REQUESTS.to(follower));
        self.player.submit(6);
        self.submit_until(&Trigger::new(&self.t, 6, move |event| applying(event).filter(|server| *server == leader)))
            .await?;
        self.slow_down(follower, SlowPart::Service, 5..=20);
        drop(lost);
        let is_follower = move |event: &TraceEvent<'_>| applying(event).filter(|server| *server == follower);
        Trigger::new(&self.t, self.number(1..=3), is_follower).wait().await
    }

    /// A server needs a snapshot. A former leader also has entries and open calls that the snapshot replaces.
    async fn snapshot(&self, is_installed: bool) -> Option<ServerId> {
        let behind = if self.once_in(3) { self.leader } else { self.follower };
        let cut = self.cut_off(behind);
        self.leave_behind(behind).await;
        if self.once_in(2) {
            self.slow_down(behind, SlowPart::Service, 5..=20);
        }
        drop(cut);
        let transfer = Trigger::new(&self.t, 1, move |event| {
            let call = match *event {
                TraceEvent::RequestSent { call, .. } if !is_installed => call,
                TraceEvent::ReplySent { call, .. } if is_installed => call,
                _ => return None,
            };
            (call.kind == RpcKind::InstallSnapshot).then_some(call.to)
        });
        transfer.wait().await
    }

    /// The leader is cut off with uncommitted entries. With `until_deposed`, this lasts until it hears of its successor.
    async fn replace_leader(&self, until_deposed: bool) -> Option<ServerId> {
        let old = self.leader;
        // In half of the rounds, the followers have these entries, too.
        let unanswered = self.once_in(2).then(|| self.lose(MessageFilter::REPLIES.to(old)));
        if unanswered.is_some() {
            self.player.submit(2);
            self.sleep(10..=120).await;
        }
        let cut = self.cut_off(old);
        self.player.submit(self.number(0..=3) as usize);
        let successor = Trigger::election(&self.t, move |server| server != old).wait().await?;
        if !until_deposed {
            return Some(successor);
        }
        self.player.submit(self.number(0..=3) as usize);
        self.sleep(0..=300).await;
        drop((cut, unanswered));
        self.deposed(old).wait().await
    }

    pub(super) fn deposed(&self, leader: ServerId) -> Trigger {
        Trigger::new(&self.t, 1, move |event| match *event {
            TraceEvent::StateChanged { server, is_leader: false, .. } if server.server == leader => Some(leader),
            _ => None,
        })
    }

    /// The first entries of a group after a change of the configuration are the stages of its moves.
    async fn shard_in_transit(&self) -> Option<ServerId> {
        self.player.move_shards_of(self.t.gid());
        let stage = Trigger::new(&self.t, self.number(1..=2), if self.once_in(2) { accepting } else { applying });
        let server = stage.wait().await?;
        self.player.submit(4);
        Some(server)
    }

    async fn restored(&self) -> Outcome<Option<ServerId>> {
        self.player.submit(3);
        self.sleep(0..=150).await;
        let server = self.player.pick(&[self.leader, self.follower]);
        self.restart(server).await?;
        Ok(Some(server))
    }
}
