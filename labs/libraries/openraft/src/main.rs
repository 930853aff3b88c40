//! Runs openraft under raftlab, with one leader in each term.

mod network;
mod runtime;
mod storage;

use std::process::ExitCode;
use std::time::Duration;

use futures_util::future::{FutureExt, LocalBoxFuture, Shared};
use openraft::impls::leader_id_std::LeaderId;
use openraft::{ChangeMembers, Config, ReadPolicy, SnapshotPolicy};
use raftlab::library::{Assumption, Bytes, Change, Env, Feature, Id, Library, Message, Node, origin};
use storage::Storage;

openraft::declare_raft_types!(
    pub Types: D = raftlab::api::Command, R = (), Node = (), LeaderId = LeaderId<u64, u64>, AsyncRuntime = runtime::Runtime
);

type Raft = openraft::Raft<Types, Storage>;

fn main() -> ExitCode {
    use Feature::*;
    let library = Library::new(Duration::from_millis(150), Server::start)
        .with_features([Transfers, Reads, Changes, Learners, JointChanges, Rejoins])
        .with_choices("pre_vote", [true, false])
        .with_choices("max_payload_entries", [300, 4])
        .with_choices("lease_reads", [false, true]);
    raftlab::cli::main_of_library(
        &origin("openraft", include_str!("../Cargo.toml"), include_str!("../Cargo.lock")),
        library,
    )
}

struct Server(Storage, Shared<LocalBoxFuture<'static, Raft>>);

impl Server {
    fn start(env: Env) -> Server {
        let config = Config {
            snapshot_policy: SnapshotPolicy::LogsSinceLast(env.snapshot_interval()),
            max_in_snapshot_log_to_keep: 0,
            enable_pre_vote: Some(env.option("pre_vote")),
            max_payload_entries: env.option("max_payload_entries"),
            enable_leader_restore: Some(false),
            ..Config::default()
        };
        if env.option("lease_reads") {
            env.assume(Assumption::NoClockDrift);
        }
        let storage = Storage::open(env.clone());
        let raft = Raft::new(env.id(), config.into(), storage.clone(), storage.clone(), storage.clone());
        Server(storage, runtime::spawn(env.ctx().clone(), raft.map(Result::unwrap)).boxed_local().shared())
    }

    fn spawn<T: 'static>(&self, call: impl AsyncFnOnce(Raft) -> T + 'static) {
        let raft = self.1.clone();
        runtime::spawn(self.0.env.ctx().clone(), async move { call(raft.await).await });
    }
}

impl Node for Server {
    fn receive(&mut self, message: Message) {
        let storage = self.0.clone();
        self.spawn(async move |raft| network::serve(raft, storage, message).await.expect("openraft does not stop"));
    }
    fn propose(&mut self, command: Bytes) {
        self.spawn(async move |raft| raft.client_write_ff(command.into(), None).await);
    }
    fn tick(&mut self) {
        // The caller of a joint change ends it. If that has crashed, the service must ask again.
        if self.0.leads_unfinished_change() {
            self.spawn(async move |raft| raft.change_membership(ChangeMembers::Batch(vec![]), true).await);
        }
    }
    fn read(&mut self, id: u64) {
        let env = self.0.env.clone();
        let policy = if env.option("lease_reads") { ReadPolicy::LeaseRead } else { ReadPolicy::ReadIndex };
        self.spawn(async move |raft| raft.ensure_linearizable(policy).await.map(|_| env.finish_read(id, 0)));
    }
    fn change(&mut self, change: Change) {
        self.spawn(async move |raft| {
            let steps = vec![
                ChangeMembers::AddNodes(change.learners().map(|id| (id, ())).collect()),
                ChangeMembers::AddVoters(change.voters().map(|id| (id, ())).collect()),
                ChangeMembers::RemoveVoters(change.learners().chain(change.removed()).collect()),
            ];
            let keeps_voters = change.learners().next().is_some();
            raft.change_membership(ChangeMembers::Batch(steps), keeps_voters).await?;
            raft.change_membership(ChangeMembers::RemoveNodes(change.removed().collect()), true).await
        });
    }
    fn transfer(&mut self, to: Id) {
        // A transfer has no timeout. Without another voter to take over, the cluster would stop for ever.
        if self.0.is_voter(to) {
            self.spawn(async move |raft| raft.trigger().transfer_leader(to).await);
        }
    }
}
