//! Chooses the rounds that end a test, and repeats each until its situation has arisen.

use std::time::Duration;

use super::IDLE;
use super::round::TargetedRound;
use crate::sim::trace::fault_targets::FaultTarget;
use crate::tester::cluster::{LabKind, Step as Outcome};
use crate::tester::scenario::steering::TRIES;
use crate::tester::scenario::steps::interpreter::step_runner::StepRunner;
use crate::tester::scenario::steps::value::Unwritten;

/// No round begins this close to the test's time limit.
const RESERVE: Duration = Duration::from_secs(30);

impl StepRunner {
    /// A shrunk test asks for a single round, with no time. A majority must remain without one server.
    pub(super) fn has_fixed_rounds(&self, time: Duration) -> bool {
        let has_majority = self.t.lab().has_groups() || self.t.servers().count() >= 3;
        !time.is_zero() && self.t.has_closing_phases() && has_majority
    }

    pub(super) fn spare_time(&self) -> Duration {
        self.t.time_left().saturating_sub(RESERVE)
    }

    pub(super) async fn end_aimed_faults(&self, without: Option<Unwritten>) -> Outcome {
        let has_commands = without != Some(Unwritten::Commands);
        let has_snapshots = has_commands && self.t.has_snapshots();
        match self.t.lab() {
            LabKind::Raft => {
                let rivals = async |round: &TargetedRound<'_>| {
                    let has_arisen = round.elect_one_of_two_rivals().await;
                    self.t.sleep(IDLE).await;
                    Ok(has_arisen)
                };
                self.aim_at(FaultTarget::Rivals, rivals).await?;
                if has_snapshots {
                    self.aim_at(FaultTarget::OvertakenService, async |round| round.overtake_service().await).await?;
                }
                if has_commands {
                    self.aim_at(FaultTarget::FollowerBehind, async |round| round.leave_follower_behind().await).await?;
                }
                if has_snapshots && without.is_none() {
                    self.aim_at(FaultTarget::SnapshotAhead, async |round| round.restart_with_snapshot_ahead().await)
                        .await?;
                }
            }
            LabKind::KeyValue | LabKind::Replicated if without.is_none() => {
                self.aim_at(FaultTarget::SameIndex, async |round| round.give_next_call_the_same_index().await).await?;
                if has_snapshots {
                    self.aim_at(FaultTarget::RetryAfterRestore, async |round| round.retry_after_restore().await)
                        .await?;
                }
            }
            // This lab has no test with chained faults.
            LabKind::Machine if has_commands => self.aim_at_timeout().await?,
            _ => {}
        }
        if has_commands && !self.spare_time().is_zero() { self.check_missing_key().await } else { Ok(()) }
    }

    pub(super) async fn end_chained_faults(&self) -> Outcome {
        let lab = self.t.lab();
        if matches!(lab, LabKind::Raft | LabKind::Machine) {
            return Ok(());
        }
        self.aim_at_timeout().await?;
        if lab.has_groups() {
            self.aim_at(FaultTarget::WritesBehindMove, async |round| round.write_behind_move().await).await?;
            self.aim_at(FaultTarget::CopiesEarlyInMove, async |round| round.repeat_moves().await).await?;
            self.aim_at(FaultTarget::OutageOfSender, async |round| round.crash_sender_for_long().await).await?;
            self.aim_at(FaultTarget::RetryAfterMove, async |round| round.retry_after_move().await).await?;
        } else {
            self.aim_at(FaultTarget::OutageOfServers, async |round| round.crash_servers_for_long().await).await?;
            self.aim_at(FaultTarget::OutageOfClerks, async |round| round.delay_retries_for_long().await).await?;
        }
        if self.spare_time().is_zero() { Ok(()) } else { self.check_missing_key().await }
    }

    async fn aim_at_timeout(&self) -> Outcome {
        // Only a goroutine can be stalled between its timeout and its cleanup.
        if self.t.is_rust() {
            return Ok(());
        }
        self.aim_at(FaultTarget::ResultAfterTimeout, async |round| Ok(round.commit_after_timeout().await)).await
    }

    /// `play` returns whether the situation has arisen.
    async fn aim_at(&self, aim: FaultTarget, play: impl AsyncFn(&TargetedRound<'_>) -> Outcome<bool>) -> Outcome {
        self.t.note_aim(aim, false);
        for _ in 0..TRIES {
            if self.spare_time().is_zero() {
                break;
            }
            let Some(round) = TargetedRound::begin(self).await? else { continue };
            self.t.announce(format_args!("aims at: {}", aim.text()));
            let has_arisen = play(&round).await?;
            self.t.note_aim(aim, has_arisen);
            self.await_calls().await?;
            self.check_service().await?;
            if has_arisen || self.is_too_late_for(aim) {
                break;
            }
        }
        Ok(())
    }
}
