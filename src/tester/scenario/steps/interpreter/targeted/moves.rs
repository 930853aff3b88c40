//! Lets groups join and leave, so that their shards move, and moves single shards.

use std::cell::RefCell;
use std::rc::Rc;

use super::round::TargetedRound;
use super::unknown_commit::crash_after_last_commit;
use crate::sim::base::{ClientId, ControllerRequest, Gid, SHARDS, shard_of};
use crate::sim::trace::ShardAssignment;
use crate::tester::cluster::{LabKind, Sharded, Step as Outcome};
use crate::tester::scenario::steps::interpreter::step_runner::StepRunner;

/// A shard, a key in that shard, and the group that has it.
#[derive(Clone, Copy)]
pub(super) struct OwnedShard {
    shard: usize,
    key: &'static str,
    owner: Gid,
}

impl TargetedRound<'_> {
    /// Moves a single shard to another group until the round ends. Returns its key.
    pub(super) fn lend(&self, shard: OwnedShard, receiver: Gid) -> &'static str {
        self.lent.set(Some(shard));
        self.player.begin_move(shard.shard, receiver);
        shard.key
    }
}

impl StepRunner {
    pub(super) fn gids(&self) -> &'static [Gid] {
        match self.t.lab() {
            LabKind::Sharded => &Sharded::GIDS,
            LabKind::MovingShards => &[1, 2, 3],
            _ => &[],
        }
    }

    pub(super) fn members(&self) -> Vec<Gid> {
        self.shared.members.borrow().iter().copied().collect()
    }

    pub(super) async fn join_first_groups(&self) -> Outcome {
        for gid in self.gids().iter().take(2).filter(|gid| !self.members().contains(gid)) {
            self.toggle(*gid);
            self.await_calls().await?;
        }
        Ok(())
    }

    /// Lets another group join or leave, so that this one gives or takes shards.
    pub(super) fn move_shards_of(&self, gid: Gid) {
        self.toggle(self.other_group(gid));
    }

    pub(super) fn other_group(&self, gid: Gid) -> Gid {
        let others: Vec<Gid> = self.gids().iter().copied().filter(|other| *other != gid).collect();
        self.pick(&others)
    }

    /// Chooses a shard whose owner `is_wanted`. If one group has all shards, another group joins first.
    pub(super) async fn choose_shard(&self, is_wanted: impl Fn(Gid) -> bool) -> Outcome<Option<OwnedShard>> {
        if self.members().len() == 1 {
            self.move_shards_of(self.members()[0]);
            self.await_calls().await?;
            self.check_service().await?;
        }
        let owners = Rc::new(RefCell::new(Vec::new()));
        let answer = owners.clone();
        self.begin_call(async move |player| {
            answer.replace(player.owners().await?);
            Ok(())
        });
        self.await_calls().await?;
        let mut wanted = Vec::new();
        for &key in self.keys() {
            let shard = if self.t.lab() == LabKind::Sharded { shard_of(key) } else { ShardAssignment::shard_of(key) };
            let owner = owners.borrow()[shard];
            // Since 2025 there are twelve shards, but the step `move shard` of a shrunk test can only name ten.
            if shard < SHARDS && is_wanted(owner) && self.members().contains(&owner) {
                wanted.push(OwnedShard { shard, key, owner });
            }
        }
        Ok((!wanted.is_empty()).then(|| self.pick(&wanted)))
    }

    /// Moves a shard back, hides its arrival from the owner's next leader, and reads its key. No other call comes before that
    /// read, because its entry would free a group that waits for a hidden commit.
    pub(super) async fn return_shard(&self, OwnedShard { shard, key, owner }: OwnedShard) -> Outcome {
        // The round may have let the owner leave.
        if self.members().contains(&owner) {
            self.begin_move(shard, owner);
            crash_after_last_commit(&self.tester_of(owner)?).await?;
            self.await_calls().await?;
        }
        self.begin_call(async move |player| player.read(key, None, ClientId::new(1), None).await);
        self.await_calls().await
    }

    fn begin_move(&self, shard: usize, gid: Gid) {
        self.begin_call(async move |player| {
            player.configure(ControllerRequest::Move { shard, gid }, ClientId::new(0)).await
        });
    }

    pub(super) fn toggle(&self, gid: Gid) {
        self.begin_call(async move |player| {
            let request = if player.members().contains(&gid) {
                ControllerRequest::Leave(vec![gid])
            } else {
                player.joining(&[gid])
            };
            player.configure(request, ClientId::new(0)).await
        });
    }
}
