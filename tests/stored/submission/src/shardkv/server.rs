//! One server of a group. The leader looks for new configurations, and moves shards.

use std::rc::Rc;
use std::time::Duration;

use raftlab::api::{ControllerClerk, Ctx, Directory, Gid, KvServer, Rpc, ShardBoot, ShownShards};

use super::messages::{Discard, Fetch, ShardRequest, Transfer};
use super::state::{Command, Moves, State};
use crate::controller::make_clerk;
use crate::controller::replica::Replica;

/// How often the leader asks for the next configuration.
const POLL_INTERVAL: Duration = Duration::from_millis(80);

/// How often the leader tries to move shards.
const MOVE_INTERVAL: Duration = Duration::from_millis(30);

/// How long the leader waits for a server of another group.
const PATIENCE: Duration = Duration::from_millis(200);

struct Server {
    replica: Rc<Replica<State>>,
    gid: Gid,
    controller: Rc<dyn ControllerClerk>,
    directory: Directory,
    ctx: Ctx,
}

/// Makes a server.
pub(crate) fn make_server(boot: ShardBoot) -> Rc<dyn KvServer> {
    let ShardBoot { kv, gid, controller, directory } = boot;
    let ctx = kv.ctx.clone();
    let server =
        Rc::new(Server { replica: Replica::start(kv), gid, controller: make_clerk(controller), directory, ctx });
    server.answer_clerks();
    server.answer_groups();
    server.ctx.spawn(run_polls(server.clone()));
    server.ctx.spawn(run_moves(server.clone(), State::awaited, fetch));
    server.ctx.spawn(run_moves(server.clone(), State::arrived, discard));
    server
}

impl KvServer for Server {
    fn shards(&self) -> Option<ShownShards> {
        Some(ShownShards { index: self.replica.index(), states: self.replica.look(State::shown) })
    }
}

impl Server {
    fn answer_clerks(self: &Rc<Server>) {
        let own = self.replica.clone();
        self.ctx.serve_clients(move |request: ShardRequest| {
            let replica = own.clone();
            async move { replica.submit(&Command::Request(request)).await }
        });
    }

    fn answer_groups(self: &Rc<Server>) {
        // The data do not change any more, so every server of the group may answer.
        let own = self.replica.clone();
        self.ctx.serve_clients(move |Fetch(transfer)| std::future::ready(own.look(|state| state.leaving(transfer))));
        let own = self.replica.clone();
        self.ctx.serve_clients(move |Discard(transfer)| {
            let replica = own.clone();
            async move {
                replica.look(|state| state.has_discarded(transfer))
                    || replica.submit(&Command::Discard(transfer)).await.is_some()
            }
        });
    }

    /// Sends a request to these servers until one answers in a way that is `enough`.
    async fn ask<R: Rpc, T>(&self, servers: &[String], request: &R, enough: fn(R::Reply) -> Option<T>) -> Option<T> {
        for server in servers {
            let call = self.directory.call(server, request);
            if let Some(reply) = self.ctx.timeout(PATIENCE, call).await.flatten().and_then(enough) {
                return Some(reply);
            }
        }
        None
    }
}

/// Lets the group adopt one configuration after another.
async fn run_polls(server: Rc<Server>) {
    let mut begun = None;
    loop {
        server.ctx.sleep(POLL_INTERVAL).await;
        let term = server.replica.leads_in();
        if term.is_none() {
            continue;
        }
        // A leader commits the entries of earlier terms together with one of its own (§5.4.2). Without this one, it
        // could wait for ever for shards that have arrived in an earlier term.
        if begun != term && server.replica.submit(&Command::Begin).await.is_some() {
            begun = term;
        }
        if let Some(number) = server.replica.look(State::next_configuration) {
            let configuration = server.controller.query(Some(number)).await;
            if configuration.number == number {
                server.replica.submit(&Command::Adopt(configuration, server.gid)).await;
            }
        }
    }
}

/// Performs one step for all shards that need it. Shards do not wait for each other, because one of the groups
/// may be down.
async fn run_moves<F: Future<Output = ()> + 'static>(
    server: Rc<Server>,
    needed: fn(&State) -> Moves,
    step: fn(Rc<Server>, Transfer, Vec<String>) -> F,
) {
    loop {
        server.ctx.sleep(MOVE_INTERVAL).await;
        if server.replica.leads_in().is_none() {
            continue;
        }
        let moves: Vec<_> = server
            .replica
            .look(needed)
            .into_iter()
            .map(|(transfer, servers)| server.ctx.spawn(step(server.clone(), transfer, servers)))
            .collect();
        for step in moves {
            step.await;
        }
    }
}

/// Fetches the data of a shard.
async fn fetch(server: Rc<Server>, transfer: Transfer, servers: Vec<String>) {
    if let Some(part) = server.ask(&servers, &Fetch(transfer), |part| part).await {
        server.replica.submit(&Command::Install(transfer, part)).await;
    }
}

/// Lets the previous group discard the data of a shard.
async fn discard(server: Rc<Server>, transfer: Transfer, servers: Vec<String>) {
    if server.ask(&servers, &Discard(transfer), |is_done| is_done.then_some(())).await.is_some() {
        server.replica.submit(&Command::Forget(transfer)).await;
    }
}
