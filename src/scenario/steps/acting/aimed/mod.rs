//! Aims faults at states. Random times rarely hit a window of a millisecond, but an event shows when it opens.
//!
//! | File | Contents |
//! |---|---|
//! | `round` | The group and the faults of one round |
//! | `situations` | Brings a situation about, and waits for its instant |
//! | `disturbances` | What happens then |
//! | `last_rounds` | Fixed rounds at the end of a test of Raft, for rare branches of its duties |
//! | `service_rounds` | The same for a key/value service |
//! | `chains` | Rounds that block work across a snapshot and a restart |
//! | `late_request` | Lets an earlier request of a clerk take the index at which it waits |
//! | `reactions` | Stalls the code that reacts to an event |
//! | `moves` | Lets groups join and leave |

mod chains;
mod disturbances;
mod last_rounds;
mod late_request;
mod moves;
mod reactions;
mod round;
mod service_rounds;
mod situations;

use std::time::Duration;

use self::round::Round;
use super::play::Player;
use crate::base::ClientId;
use crate::cluster::library::Feature;
use crate::cluster::{Held, LabKind, Step as Outcome};
use crate::scenario::library::healthy::members_agree;
use crate::scenario::library::reads::Reader;
use crate::scenario::steering::all_agree;
use crate::scenario::steps::value::Unwritten;
use crate::trace::pairs::{DISTURBANCES, Disturbance, Pair, SITUATIONS, Situation};

/// The usual time without new calls after a round. Further calls often hide that something is stuck.
const IDLE: Duration = Duration::from_millis(500);

/// That time after the last round. The rules about duties need it.
const LONG_IDLE: Duration = Duration::from_secs(3);

impl Player {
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
        self.draw(|random| random.shuffle(&mut pairs));
        for pair in pairs.into_iter().cycle() {
            if let Some(round) = Round::begin(self).await? {
                let _reader = (with == Some(Feature::Reads)).then(|| Reader::begin(&self.t));
                round.play(pair, with == Some(Feature::Changes)).await?;
            }
            self.heal()?;
            self.await_calls().await?;
            self.t.sleep(if self.t.now() + IDLE < end { IDLE } else { LONG_IDLE }).await;
            self.check_service().await?;
            if self.t.now() >= end {
                break;
            }
        }
        // A shrunk test asks for a single round.
        if !time.is_zero() {
            self.play_last_rounds(without).await?;
        }
        self.shared.load.is_off.set(false);
        Ok(())
    }

    async fn play_last_rounds(&self, without: Option<Unwritten>) -> Outcome {
        // A majority must remain without one server.
        if !self.t.has_closing_phases() || self.t.servers().count() < 3 {
            return Ok(());
        }
        match self.t.lab() {
            LabKind::Raft => self.play_last_rounds_of_raft(without).await,
            LabKind::KeyValue | LabKind::Replicated if without.is_none() => self.play_last_rounds_of_service().await,
            _ => Ok(()),
        }
    }

    async fn play_last_rounds_of_service(&self) -> Outcome {
        if let Some(round) = Round::begin(self).await? {
            round.give_next_call_the_same_index().await?;
            self.check_service().await?;
        }
        if self.t.has_snapshots()
            && let Some(round) = Round::begin(self).await?
        {
            round.retry_after_restore().await?;
            self.check_service().await?;
        }
        Ok(())
    }

    async fn play_last_rounds_of_raft(&self, without: Option<Unwritten>) -> Outcome {
        let has_commands = without != Some(Unwritten::Commands);
        let has_snapshots = has_commands && self.t.has_snapshots();
        if let Some(round) = Round::begin(self).await? {
            round.elect_one_of_two_rivals().await;
            self.t.sleep(IDLE).await;
            self.check_service().await?;
        }
        if has_snapshots && let Some(round) = Round::begin(self).await? {
            round.overtake_service().await?;
        }
        if has_commands && let Some(round) = Round::begin(self).await? {
            round.leave_follower_behind().await?;
        }
        if has_snapshots
            && without.is_none()
            && let Some(round) = Round::begin(self).await?
        {
            round.restart_with_snapshot_ahead().await?;
        }
        self.await_calls().await?;
        self.check_service().await
    }

    /// Blocks each kind of work in turn, in a random order.
    pub(super) async fn chain_faults(&self, time: Duration) -> Outcome {
        let end = self.t.now() + time;
        self.prepare_rounds().await?;
        self.write_all_keys().await?;
        // Until 2024, many solutions fail on any late copy. In half of the runs, that must not hide their other mistakes.
        let has_copies =
            self.t.lab().has_versions() || !self.keys().is_empty() && self.draw(|random| random.chance(1, 2));
        let mut late = Vec::new();
        for blocked in std::iter::repeat_with(|| self.draw_blocked_work()).flatten() {
            let mut copies = if has_copies { self.copy_requests() } else { vec![] };
            if let Some(round) = Round::begin(self).await? {
                round.chain(blocked).await?;
            }
            copies.iter_mut().for_each(Held::stop);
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
        Ok(())
    }

    async fn prepare_rounds(&self) -> Outcome {
        // The course has its own tests for this. Here, that mistake would hide all others.
        self.t.let_crashes_end_calls();
        self.heal()?;
        self.join_first_groups().await
    }

    fn possible_pairs(&self, without: Option<Unwritten>) -> Vec<Pair> {
        let lab = self.t.lab();
        let has_snapshots = self.t.deployment().groups().iter().any(|group| group.has_snapshots());
        let situations = SITUATIONS.into_iter().filter(|(situation, _)| match situation {
            Situation::SnapshotSent | Situation::SnapshotInstalled => has_snapshots,
            Situation::Batch | Situation::CallOpen => without != Some(Unwritten::Commands),
            Situation::Restored => without.is_none(),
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
        for key in self.keys() {
            self.begin_call(async move |player| player.read(key, None, ClientId::new(1), None).await);
        }
        self.submit(1);
        self.await_calls().await
    }
}
