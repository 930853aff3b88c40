//! Aims faults at states. Random times rarely hit a window of a millisecond, but an event shows when it opens.
//!
//! | File | Contents |
//! |---|---|
//! | `round` | The group and the faults of one round |
//! | `situations` | Brings a situation about, and waits for its instant |
//! | `unknown_commit`, `left_behind` | Two situations that need several steps |
//! | `disturbances` | What happens then |
//! | `fixed_rounds` | Chooses the rounds at the end of a test, and repeats those that miss |
//! | `last_rounds` | Fixed rounds at the end of a test of Raft, for rare branches of its duties |
//! | `service_rounds` | The same for a key/value service |
//! | `late_result`, `outages`, `late_writes`, `repeated_move`, `moved_retry` | The same for timeouts, long outages, and new or old requests during a move |
//! | `missing_keys` | The answers for a key that does not exist |
//! | `chains` | Rounds that block work across a snapshot and a restart |
//! | `late_request` | Lets an earlier request of a clerk take the index at which it waits |
//! | `reactions` | Stalls the code that reacts to an event |
//! | `moves` | Lets groups join and leave |

mod chains;
mod disturbances;
mod fixed_rounds;
mod last_rounds;
mod late_request;
mod late_result;
mod late_writes;
mod left_behind;
mod missing_keys;
mod moved_retry;
mod moves;
mod outages;
mod reactions;
mod repeated_move;
mod round;
mod service_rounds;
mod situations;
mod unknown_commit;

use std::time::Duration;

use self::chains::BlockedWork;
use self::moves::OwnedShard;
use self::round::TargetedRound;
use super::load::ClientActivity;
use super::step_runner::StepRunner;
use crate::sim::base::{ClientId, OrderBy as _, Random};
use crate::sim::trace::pairs::{DISTURBANCES, Disturbance, DisturbedSituation, SITUATIONS, Situation};
use crate::tester::cluster::library::Feature;
use crate::tester::cluster::{HoldGuard, LabKind, Step as Outcome};
use crate::tester::scenario::library::healthy::members_agree;
use crate::tester::scenario::library::reads::BackgroundReader;
use crate::tester::scenario::steering::{all_agree, await_catch_up};
use crate::tester::scenario::steps::value::Unwritten;

/// The usual time without new calls after a round. Further calls often hide that something is stuck.
const IDLE: Duration = Duration::from_millis(500);

/// That time after the last round. The rules about duties need it.
const LONG_IDLE: Duration = Duration::from_secs(3);

/// Returns the first pair of each situation, then the second one of each, and so on.
///
/// A follower that is left behind comes last in each turn. Many services fail there, which would hide their other bugs.
fn situations_in_turn(pairs: &[DisturbedSituation]) -> Vec<DisturbedSituation> {
    let turn =
        |pair: &DisturbedSituation| pairs.iter().filter(|other| other.0 == pair.0).position(|other| other == pair);
    let mut ordered = pairs.to_vec();
    ordered.order_by_key(|pair| (turn(pair), pair.0 == Situation::LeftBehind));
    ordered
}

/// Returns whether a disturbance consists of calls, or needs their entries.
fn needs_calls(disturbance: Disturbance) -> bool {
    matches!(disturbance, Disturbance::Snapshot | Disturbance::Retry | Disturbance::Move)
}

impl StepRunner {
    /// Plays the pairs in a random order, so that all are equally likely, and none repeats before the others have come.
    pub(super) async fn aim_faults(
        &self,
        time: Duration,
        without: Option<Unwritten>,
        with: Option<Feature>,
    ) -> Outcome {
        let (end, deployment) = (self.t.now() + time, self.t.deployment());
        self.shared.load.is_off.set(without == Some(Unwritten::Commands));
        self.prepare_rounds().await?;
        self.check_service().await?;
        let mut pairs = self.possible_pairs(without);
        pairs.iter().for_each(|pair| deployment.pairs.borrow_mut().possible.insert(*pair));
        // With groups, the time is only enough for a few rounds. The first turn is finished nevertheless.
        let mut required = 0;
        if self.has_fixed_rounds(time) && self.t.lab().has_groups() {
            required = pairs.chunk_by(|one, next| one.0 == next.0).count();
        }
        self.draw(|random| random.shuffle(&mut pairs));
        let mut activities = self.t.stream("client activity", self.t.now().as_micros());
        'rounds: for (played, pair) in (1..).zip(situations_in_turn(&pairs).into_iter().cycle()) {
            for is_last_try in [false, true] {
                let activity = self.draw_activity(pair, &mut activities);
                let lent = self.play_pair(pair, activity, with).await?;
                let is_settled = is_last_try || time.is_zero() || deployment.pairs.borrow().has_arisen(pair.0);
                let may_end = is_settled && played >= required || self.spare_time().is_zero();
                self.end_round(if may_end && self.t.now() + IDLE >= end { LONG_IDLE } else { IDLE }, lent).await?;
                if may_end && self.t.now() >= end {
                    break 'rounds;
                }
                if is_settled {
                    break;
                }
            }
        }
        if self.has_fixed_rounds(time) {
            self.end_aimed_faults(without).await?;
        }
        self.shared.load.is_off.set(false);
        Ok(())
    }

    /// Plays only one pair, with silent clients. This is for tests that are about that pair.
    pub(super) async fn repeat_pair(&self, pair: DisturbedSituation, rounds: u64) -> Outcome {
        self.prepare_rounds().await?;
        self.write_all_keys().await?;
        self.t.deployment().pairs.borrow_mut().possible.insert(pair);
        for _ in 0..rounds {
            let lent = self.play_pair(pair, ClientActivity::Silent, None).await?;
            self.end_round(IDLE, lent).await?;
        }
        Ok(())
    }

    fn draw_activity(&self, (situation, disturbance): DisturbedSituation, random: &mut Random) -> ClientActivity {
        if needs_calls(disturbance) {
            return ClientActivity::Busy;
        }
        if situation.hides_commit() {
            return ClientActivity::Silent;
        }
        match random.below(4) {
            0 => ClientActivity::Silent,
            1 if !self.keys().is_empty() => ClientActivity::Reading,
            _ => ClientActivity::Busy,
        }
    }

    async fn play_pair(
        &self,
        pair: DisturbedSituation,
        activity: ClientActivity,
        with: Option<Feature>,
    ) -> Outcome<Option<OwnedShard>> {
        let Some(round) = TargetedRound::begin(self).await? else { return Ok(None) };
        let _reader = (with == Some(Feature::Reads)).then(|| BackgroundReader::begin(&self.t));
        round.run(pair, activity, with == Some(Feature::Changes)).await
    }

    /// Ends all faults, leaves the servers alone for the `idle` time, and checks them.
    async fn end_round(&self, idle: Duration, lent: Option<OwnedShard>) -> Outcome {
        self.heal()?;
        self.await_calls().await?;
        self.t.sleep(idle).await;
        let was_silent = self.shared.load.activity.take() == ClientActivity::Silent;
        if was_silent && self.t.lab() == LabKind::Raft && self.t.has_closing_phases() && !self.shared.load.is_off.get()
        {
            await_catch_up(&self.t).await;
        }
        if let Some(shard) = lent {
            self.return_shard(shard).await?;
        }
        self.check_service().await
    }

    /// Blocks each kind of work in turn, in a random order.
    pub(super) async fn chain_faults(&self, time: Duration) -> Outcome {
        if self.has_fixed_rounds(time) && self.t.lab().has_groups() && self.spare_time() / 2 > time {
            self.t.let_crashes_end_calls();
            self.heal()?;
            self.start_group_late().await?;
        }
        let end = self.t.now() + time;
        self.prepare_rounds().await?;
        self.write_all_keys().await?;
        // Until 2024, many solutions fail on any late copy. In half of the runs, that must not hide their other mistakes.
        let has_copies =
            self.t.lab().has_versions() || !self.keys().is_empty() && self.draw(|random| random.chance(1, 2));
        let mut late = Vec::new();
        for blocked in std::iter::repeat_with(|| self.draw_blocked_work()).flatten() {
            // Only one rule can copy a request, and this round has its own.
            let copies_itself = blocked == BlockedWork::OvertakenCall;
            let mut copies = if has_copies && !copies_itself { self.copy_requests() } else { vec![] };
            if let Some(round) = TargetedRound::begin(self).await? {
                round.chain(blocked).await?;
            }
            copies.iter_mut().for_each(HoldGuard::stop);
            late.append(&mut copies);
            self.heal()?;
            self.await_calls().await?;
            self.check_service().await?;
            let is_last = self.t.now() >= end;
            if has_copies && (is_last || self.draw(|random| random.chance(1, 4))) {
                self.deliver_late(std::mem::take(&mut late)).await?;
            }
            if is_last {
                break;
            }
        }
        if self.has_fixed_rounds(time) {
            self.end_chained_faults().await?;
        }
        Ok(())
    }

    async fn prepare_rounds(&self) -> Outcome {
        // The course has its own tests for this. Here, that mistake would hide all others.
        self.t.let_crashes_end_calls();
        self.heal()?;
        self.join_first_groups().await
    }

    fn possible_pairs(&self, without: Option<Unwritten>) -> Vec<DisturbedSituation> {
        let lab = self.t.lab();
        let has_snapshots = self.t.deployment().groups().iter().any(|group| group.has_snapshots());
        let situations = SITUATIONS.into_iter().filter(|(situation, _)| match situation {
            Situation::SnapshotSent | Situation::SnapshotInstalled => has_snapshots,
            Situation::Batch | Situation::CallOpen => without != Some(Unwritten::Commands),
            Situation::Restored | Situation::CommitUnknown => without.is_none(),
            Situation::DepartureUnknown => lab.has_groups() && without.is_none(),
            // The shard's return includes a crash.
            Situation::LeftBehind if lab.has_groups() => without.is_none(),
            Situation::LeftBehind => !self.keys().is_empty() && self.t.servers().count() >= 3,
            Situation::ShardInTransit => lab.has_groups(),
            _ => true,
        });
        let disturbances = DISTURBANCES.into_iter().filter(|(disturbance, _)| match disturbance {
            Disturbance::Snapshot => has_snapshots,
            Disturbance::Crash => without.is_none(),
            Disturbance::Retry => !matches!(lab, LabKind::Raft | LabKind::Machine),
            Disturbance::Move => lab.has_groups(),
            _ => true,
        });
        situations
            .flat_map(|(situation, _)| disturbances.clone().map(move |(disturbance, _)| (situation, disturbance)))
            .filter(|(situation, disturbance)| !situation.hides_commit() || !needs_calls(*disturbance))
            .collect()
    }

    /// Checks that the servers work, and reads all keys before later writes can hide a wrong value.
    async fn check_service(&self) -> Outcome {
        if self.shared.load.is_off.get() {
            return self.t.check_one_leader().await.map(drop);
        }
        if self.t.has_other_members() {
            return members_agree(&self.t).await.map(drop);
        }
        if self.t.lab() == LabKind::Raft {
            return all_agree(&self.t).await;
        }
        self.begin_reads();
        self.submit(1);
        self.help_first_calls().await;
        self.await_calls().await
    }

    fn begin_reads(&self) {
        for key in self.keys() {
            self.begin_call(async move |player| player.read(key, None, ClientId::new(1), None).await);
        }
    }
}
