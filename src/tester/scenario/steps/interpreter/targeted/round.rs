//! The group and the faults of one round.

use std::cell::{Cell, RefCell};
use std::ops::RangeInclusive;
use std::time::Duration;

use super::moves::OwnedShard;
use crate::sim::base::ServerId;
use crate::sim::net::MessageFilter;
use crate::sim::net::rules::Lose;
use crate::sim::trace::pairs::{DISTURBANCES, DisturbedSituation, SITUATIONS};
use crate::sim::trace::{SlowPart, TraceEvent};
use crate::tester::cluster::{FaultGuard, SlowdownGuard, Step as Outcome};
use crate::tester::scenario::library::changes::change_at_random;
use crate::tester::scenario::steering::until;
use crate::tester::scenario::steps::interpreter::load::ClientActivity;
use crate::tester::scenario::steps::interpreter::step_runner::StepRunner;
use crate::tester::scenario::steps::value::Time;
use crate::tester::scenario::tester::Tester;
use crate::tester::scenario::trigger::{PATIENCE, Trigger};

/// The pause between two calls while a round waits for their effect.
const LOAD_PAUSE: Duration = Duration::from_millis(20);

pub(super) struct TargetedRound<'a> {
    pub(super) player: &'a StepRunner,
    /// The tester of the chosen group.
    pub(super) t: Tester,
    /// The leader and a follower when the round began.
    pub(super) leader: ServerId,
    pub(super) follower: ServerId,
    slowdowns: RefCell<Vec<SlowdownGuard>>,
    /// The single shard that the round has moved.
    pub(super) lent: Cell<Option<OwnedShard>>,
}

impl<'a> TargetedRound<'a> {
    /// Returns none if the chosen group has no leader, or no follower.
    pub(super) async fn begin(player: &'a StepRunner) -> Outcome<Option<TargetedRound<'a>>> {
        let t = if player.t.lab().has_groups() {
            player.tester_of(player.pick(&player.members()))?
        } else {
            player.t.clone()
        };
        until(&t, PATIENCE, || t.any_leader().is_some()).await;
        let Some(leader) = t.any_leader() else { return Ok(None) };
        let followers: Vec<ServerId> = t.members().all().iter().filter(|server| *server != leader).collect();
        if followers.is_empty() {
            return Ok(None);
        }
        let follower = player.pick(&followers);
        Ok(Some(TargetedRound { player, t, leader, follower, slowdowns: RefCell::default(), lent: Cell::default() }))
    }

    /// Returns the shard that the caller has to move back, once it has ended all faults.
    pub(super) async fn run(
        self,
        pair @ (situation, disturbance): DisturbedSituation,
        activity: ClientActivity,
        has_changes: bool,
    ) -> Outcome<Option<OwnedShard>> {
        self.add_conditions();
        let _stalls = self.once_in(2).then(|| self.stall_reactions());
        let kept = self.keep_messages_for(disturbance).await;
        if has_changes && self.once_in(2) {
            self.change_members();
        }
        let Some(server) = self.bring_about(situation).await? else { return Ok(self.lent.get()) };
        self.t.deployment().pairs.borrow_mut().arisen.insert(pair);
        if has_changes {
            self.change_members();
        }
        let names = (SITUATIONS[situation as usize].1, DISTURBANCES[disturbance as usize].1);
        let clients = match activity {
            ClientActivity::Busy => "",
            ClientActivity::Reading => ", and clients only read",
            ClientActivity::Silent => ", and clients are silent",
        };
        self.t.announce(format_args!(
            "aims at {}: {}, then {}{clients}",
            self.t.number_in_run(server),
            names.0,
            names.1
        ));
        self.player.shared.load.activity.set(activity);
        if self.disturb(disturbance, server, kept).await? {
            self.t.deployment().pairs.borrow_mut().reached.insert(pair);
        }
        self.sleep(20..=200).await;
        Ok(self.lent.get())
    }

    fn change_members(&self) {
        self.t.servers().filter(|server| self.t.is_running(*server)).for_each(|server| self.t.connect(server));
        self.player.draw(|random| change_at_random(&self.t, random));
    }

    /// Lets some rounds have slow saves, slow clocks or busy clients.
    fn add_conditions(&self) {
        for (what, millis) in [(SlowPart::Saves, 1..=5), (SlowPart::Clock, 1..=50)] {
            if self.once_in(4) {
                self.t.servers().for_each(|server| self.slow_down(server, what, millis.clone()));
            }
        }
        if self.once_in(4) {
            self.player.keep_submitting(Time::exactly(self.millis(10..=40)), self.millis(200..=1_000));
        }
    }

    pub(super) fn slow_down(&self, server: ServerId, what: SlowPart, millis: RangeInclusive<u64>) {
        let slowdown = self.t.cluster().slow_down(server, what, self.millis(millis));
        self.slowdowns.borrow_mut().extend(slowdown);
    }

    pub(super) fn lose(&self, messages: MessageFilter) -> FaultGuard {
        self.t.cluster().add_fault(Lose::new(messages, None))
    }

    /// Loses the replies to clerks, and to other groups.
    pub(super) fn lose_answers(&self) -> FaultGuard {
        self.lose(MessageFilter { replies: true, ..MessageFilter::CLIENT_REQUESTS })
    }

    /// Cuts a server off from its peers. Clients still reach it, and lost calls fail at once.
    pub(super) fn cut_off(&self, server: ServerId) -> [FaultGuard; 2] {
        [self.lose(MessageFilter::REQUESTS.from(server)), self.lose(MessageFilter::REQUESTS.to(server))]
    }

    /// Submits commands until a trigger fires.
    pub(super) async fn submit_until(&self, trigger: &Trigger) -> Option<ServerId> {
        let end = self.t.now() + PATIENCE;
        loop {
            self.player.submit(1);
            let server = trigger.within(LOAD_PAUSE).await;
            if server.is_some() || self.t.now() >= end {
                return server;
            }
        }
    }

    /// Submits commands until the others have compacted entries that a server lacks. It must be cut off.
    pub(super) async fn leave_behind(&self, behind: ServerId) {
        self.submit_until(&self.compacted_without(behind)).await;
    }

    /// Fires when the other servers have taken two snapshots each, on average.
    pub(super) fn compacted_without(&self, behind: ServerId) -> Trigger {
        let others = self.t.members().all().len().saturating_sub(1) as u64;
        Trigger::new(&self.t, 2 * others, move |event| match *event {
            TraceEvent::SnapshotTaken { server, .. } if server.server != behind => Some(server.server),
            _ => None,
        })
    }

    pub(super) fn number(&self, range: RangeInclusive<u64>) -> u64 {
        self.player.draw(|random| random.between(range))
    }

    pub(super) fn once_in(&self, times: u64) -> bool {
        self.number(1..=times) == 1
    }

    pub(super) fn millis(&self, range: RangeInclusive<u64>) -> Duration {
        Duration::from_millis(self.number(range))
    }

    pub(super) async fn sleep(&self, millis: RangeInclusive<u64>) {
        self.t.sleep(self.millis(millis)).await;
    }
}
