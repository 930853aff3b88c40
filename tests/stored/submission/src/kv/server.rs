//! One server of the service. It submits requests to Raft, and replies when they were executed.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use raftlab::api::{ApplyMsg, ApplyReceiver, Command, Ctx, Index, KvBoot, KvServer, Persister, Raft};

use super::messages::{ClientReply, ClientRequest};
use super::snapshot;
use super::state::State;
use super::waiting::Waiting;

/// How often a server checks whether it was deposed while handlers wait.
const LOOK_INTERVAL: Duration = Duration::from_millis(100);

/// One server.
pub(super) struct Server {
    pub(super) raft: Rc<dyn Raft>,
    pub(super) persister: Persister,
    pub(super) max_raft_state: Option<usize>,
    pub(super) state: RefCell<State>,
    pub(super) waiting: RefCell<Waiting>,
    ctx: Ctx,
}

/// Creates a server: restores its snapshot, starts its Raft, and registers the handler for clerks.
pub(crate) fn make_server(boot: KvBoot) -> Rc<dyn KvServer> {
    let KvBoot { persister, raft, max_raft_state, ctx, .. } = boot;
    // Raft continues after the snapshot, so restore the snapshot first.
    let state = RefCell::new(snapshot::restore(&persister.snapshot()));
    let (raft, applied) = raft.start();
    let server = Rc::new(Server { raft, persister, max_raft_state, state, waiting: RefCell::default(), ctx });
    let own = server.clone();
    server.ctx.serve_clients(move |request: ClientRequest| {
        let server = own.clone();
        async move { server.answer(&request).await }
    });
    server.ctx.spawn(run_applier(server.clone(), applied));
    server.ctx.spawn(run_watch(server.clone()));
    server
}

/// Executes what Raft applies, in this order, forever.
async fn run_applier(server: Rc<Server>, mut applied: ApplyReceiver) {
    loop {
        match applied.recv().await {
            ApplyMsg::Command { index, command } => server.apply(index, &command),
            ApplyMsg::Snapshot { index, snapshot, .. } => server.install(index, &snapshot),
        }
    }
}

/// Ends the waiting of handlers after the leader was deposed. Their commands may never be committed.
async fn run_watch(server: Rc<Server>) {
    loop {
        server.ctx.sleep(LOOK_INTERVAL).await;
        let term = server.raft.state().term;
        server.waiting.borrow_mut().see_term(term);
    }
}

impl Server {
    /// Replies to a clerk when its request was executed, or when this server cannot know that.
    async fn answer(&self, request: &ClientRequest) -> ClientReply {
        let Some(started) = self.raft.start(request.to_command()) else { return ClientReply::WrongLeader };
        let mut answer = self.waiting.borrow_mut().wait(started, request.client_id, request.sequence);
        answer.recv().await.unwrap_or(ClientReply::WrongLeader)
    }

    fn apply(&self, index: Index, command: &Command) {
        // Other commands are not from clerks, so no handler waits for them.
        if let Some(request) = ClientRequest::from_command(command) {
            let (client_id, sequence) = (request.client_id, request.sequence);
            let mut state = self.state.borrow_mut();
            self.waiting.borrow_mut().answer(index, client_id, sequence, state.execute(request));
        }
        self.snapshot_if_full(index);
    }
}

impl KvServer for Server {}
