//! What happens to a server at the instant of a situation.

use super::round::TargetedRound;
use crate::sim::base::ServerId;
use crate::sim::net::MessageFilter;
use crate::sim::trace::pairs::Disturbance;
use crate::sim::trace::{RpcKind, TraceEvent};
use crate::tester::cluster::{FaultGuard, HoldGuard, LabKind, PlannedStall, Step as Outcome};
use crate::tester::scenario::steering::{newest_leader, revive_all, until};
use crate::tester::scenario::trigger::{PATIENCE, Trigger};

/// Enough commands for two snapshots of the tester's service.
pub(super) const BURST: usize = 20;

impl TargetedRound<'_> {
    /// Collects the messages that a disturbance delivers later.
    pub(super) async fn keep_messages_for(&self, disturbance: Disturbance) -> Vec<HoldGuard> {
        let cluster = self.t.cluster();
        let mut kept = match disturbance {
            Disturbance::HeldMessages => {
                vec![cluster.copy(MessageFilter::REQUESTS), cluster.hold(MessageFilter::REPLIES.from(self.follower))]
            }
            Disturbance::Retry => vec![cluster.copy(MessageFilter::CLIENT_REQUESTS)],
            _ => return vec![],
        };
        self.player.submit(3);
        self.sleep(100..=150).await;
        // Copies do not keep a situation from arising, but missing replies would.
        kept[1..].iter_mut().for_each(HoldGuard::stop);
        kept
    }

    /// Returns whether the disturbance has happened.
    pub(super) async fn disturb(
        &self,
        disturbance: Disturbance,
        server: ServerId,
        kept: Vec<HoldGuard>,
    ) -> Outcome<bool> {
        match disturbance {
            // Dropping them delivers them.
            Disturbance::HeldMessages | Disturbance::Retry => return Ok(kept.iter().any(|held| !held.is_empty())),
            Disturbance::Snapshot => return Ok(self.deliver_snapshot(server).await),
            Disturbance::SameLeader => return Ok(self.elect_again(server).await),
            Disturbance::Burst => return Ok(self.deliver_burst(server).await),
            Disturbance::Crash => self.restart(server).await?,
            Disturbance::Move => self.player.move_shards_of(self.t.gid()),
            Disturbance::Stall => self.stall(server).await,
            Disturbance::CutOff => {
                let _cut = self.cut_off(server);
                self.work_during_election().await;
            }
        }
        Ok(true)
    }

    /// Restarts a server, or sometimes its whole group.
    pub(super) async fn restart(&self, server: ServerId) -> Outcome {
        let is_whole_group = self.once_in(3);
        self.t.servers().filter(|other| is_whole_group || *other == server).for_each(|other| self.t.crash(other));
        if self.once_in(2) {
            self.sleep(0..=600).await;
        }
        revive_all(&self.t)
    }

    /// Keeps a server in its situation until a newer snapshot has reached it.
    async fn deliver_snapshot(&self, server: ServerId) -> bool {
        let _paused = self.t.cluster().pause(server);
        let lost = self.lose(MessageFilter::REQUESTS.to(server));
        // A server whose election timer has expired refuses the snapshot. So these commands come at once.
        if self.t.lab() == LabKind::Raft {
            self.player.submit(BURST);
        }
        self.leave_behind(server).await;
        drop(lost);
        let _entries = self.lose(MessageFilter::REQUESTS.to(server).of(RpcKind::AppendEntries));
        let sent = Trigger::new(&self.t, 1, move |event| match *event {
            TraceEvent::RequestSent { call, .. } if call.kind == RpcKind::InstallSnapshot && call.to == server => {
                Some(server)
            }
            _ => None,
        });
        let is_sent = self.submit_until(&sent).await.is_some();
        self.sleep(10..=20).await;
        is_sent
    }

    /// Pauses a follower while the leader changes, so that it handles the requests of both leaders at once. If the server
    /// leads, the burst goes to one of its followers.
    async fn deliver_burst(&self, server: ServerId) -> bool {
        until(&self.t, PATIENCE, || newest_leader(&self.t).is_some()).await;
        let Some(old) = newest_leader(&self.t) else { return false };
        let follower = if server == old { self.t.after(old, 1) } else { server };
        let appends = MessageFilter::REQUESTS.of(RpcKind::AppendEntries).from(old);
        let appended = || {
            Trigger::new(&self.t, 1, move |event| match *event {
                TraceEvent::RequestDelivered { call, .. } if call.kind == RpcKind::AppendEntries => {
                    (call.to == follower).then_some(follower)
                }
                _ => None,
            })
        };
        // With five servers, the others elect a leader that replaces the entries which only this follower has stored.
        let others = self.t.servers().filter(|other| ![old, follower].contains(other));
        let mut lost: Vec<FaultGuard> = others.map(|other| self.lose(appends.to(other))).collect();
        let elected = Trigger::election(&self.t, move |leader| leader != follower);
        self.player.submit(self.number(0..=2) as usize);
        appended().wait().await;
        self.sleep(5..=10).await;

        let _paused = self.t.cluster().pause(follower);
        // A vote request would tell the follower of the new term, so that it refuses the old leader.
        let _votes = self.lose(MessageFilter::REQUESTS.of(RpcKind::RequestVote).to(follower));
        self.player.submit(1);
        let has_old_request = appended().wait().await.is_some();
        lost.push(self.lose(appends));
        if elected.wait().await.is_none() {
            return false;
        }
        drop(lost);
        self.player.submit(self.number(0..=1) as usize);
        let has_new_request = appended().wait().await.is_some();
        self.sleep(1..=5).await;
        has_old_request && has_new_request
    }

    /// Lets a server win the next election. If it leads, it gets calls that it cannot commit in its current term.
    async fn elect_again(&self, server: ServerId) -> bool {
        let others = || self.t.servers().filter(move |other| *other != server);
        let lose_votes = |other| self.lose(MessageFilter::REQUESTS.from(other).of(RpcKind::RequestVote));
        let _votes: Vec<FaultGuard> = others().map(lose_votes).collect();
        let elected = Trigger::election(&self.t, move |leader| leader == server);
        if self.t.state(server).is_some_and(|state| state.is_leader) {
            let _cut = self.cut_off(server);
            self.player.submit(2);
            self.sleep(700..=1_200).await;
        } else {
            // It can only win with a complete log.
            self.sleep(0..=250).await;
        }
        let _silence: Vec<FaultGuard> = others().map(|other| self.lose(MessageFilter::REQUESTS.from(other))).collect();
        elected.wait().await.is_some()
    }

    /// One goroutine or task stalls while the others go on, in half of the rounds with another leader.
    async fn stall(&self, server: ServerId) {
        let time = self.millis(1_000..=2_000);
        let end = self.t.sleep(time);
        self.t.stall(PlannedStall { server, place: String::new(), pass: self.number(1..=6), time });
        self.sleep(5..=50).await;
        let cut = self.t.any_leader().filter(|_| self.once_in(2)).map(|leader| self.cut_off(leader));
        self.work_during_election().await;
        drop(cut);
        end.await;
    }

    async fn work_during_election(&self) {
        for _ in 0..4 {
            self.player.submit(self.number(0..=4) as usize);
            self.sleep(150..=300).await;
        }
    }
}
