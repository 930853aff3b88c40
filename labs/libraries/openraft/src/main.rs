//! Runs openraft under raftlab, with pre-vote and one leader in each term.

mod network;
mod runtime;
mod storage;

use std::process::ExitCode;
use std::time::Duration;

use futures_util::future::{FutureExt, LocalBoxFuture, Shared};
use openraft::impls::leader_id_std::LeaderId;
use openraft::{Config, SnapshotPolicy};
use raftlab::library::{Bytes, Env, Id, Library, Message, Node};
use storage::Storage;

openraft::declare_raft_types!(
    pub Types: D = raftlab::api::Command, R = (), Node = (), LeaderId = LeaderId<u64, u64>, AsyncRuntime = runtime::Runtime
);

type Raft = openraft::Raft<Types, Storage>;

fn main() -> ExitCode {
    raftlab::cli::main_of_library("openraft", Library::new(Duration::from_millis(150), Server::start))
}

struct Server(Storage, Shared<LocalBoxFuture<'static, Raft>>);

impl Server {
    fn start(env: Env) -> Server {
        let config = Config {
            snapshot_policy: SnapshotPolicy::LogsSinceLast(env.snapshot_interval()),
            max_in_snapshot_log_to_keep: 0,
            enable_pre_vote: Some(true),
            enable_leader_restore: Some(false),
            ..Config::default()
        };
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
    fn transfer(&mut self, to: Id) {
        self.spawn(async move |raft| raft.trigger().transfer_leader(to).await);
    }
}
