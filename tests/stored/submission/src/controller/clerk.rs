//! The client's side: a call ends when a server has executed the request.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use raftlab::api::{ClerkBoot, ClerkCtx, Configuration, ControllerClerk, Gid, Groups, Pending, Servers};

use super::messages::{ClientId, ControllerRequest, Operation};

/// How long a clerk waits for one server. A leader that is cut off from the others does not answer.
const PATIENCE: Duration = Duration::from_millis(500);

/// How long a clerk pauses if no server executes its request. There is probably an election.
const PAUSE: Duration = Duration::from_millis(50);

struct MyClerk {
    servers: Servers,
    ctx: ClerkCtx,
    id: ClientId,
    /// The number of the last request.
    sequence: Cell<u64>,
    /// The position of the server that answered last, which is probably the leader.
    leader: Cell<usize>,
}

/// Creates a clerk.
pub(crate) fn make_clerk(boot: ClerkBoot) -> Rc<dyn ControllerClerk> {
    let ClerkBoot { servers, ctx } = boot;
    let id = ctx.random(0..=u64::MAX);
    Rc::new(MyClerk { servers, ctx, id, sequence: Cell::new(0), leader: Cell::new(0) })
}

impl MyClerk {
    /// Sends a request to one server after another until one has executed it.
    async fn execute(&self, operation: Operation) -> Configuration {
        self.sequence.set(self.sequence.get() + 1);
        let request = ControllerRequest { client_id: self.id, sequence: self.sequence.get(), operation };
        loop {
            for _ in 0..self.servers.len() {
                let call = self.servers.call(self.leader.get(), &request);
                if let Some(configuration) = self.ctx.timeout(PATIENCE, call).await.flatten().flatten() {
                    return configuration;
                }
                self.leader.set((self.leader.get() + 1) % self.servers.len());
            }
            self.ctx.sleep(PAUSE).await;
        }
    }

    fn change(&self, operation: Operation) -> Pending<'_, ()> {
        Box::pin(async move { drop(self.execute(operation).await) })
    }
}

impl ControllerClerk for MyClerk {
    fn join(&self, groups: Groups) -> Pending<'_, ()> {
        self.change(Operation::Join(groups))
    }

    fn leave(&self, gids: Vec<Gid>) -> Pending<'_, ()> {
        self.change(Operation::Leave(gids))
    }

    fn move_shard(&self, shard: usize, gid: Gid) -> Pending<'_, ()> {
        self.change(Operation::Move { shard, gid })
    }

    fn query(&self, number: Option<u64>) -> Pending<'_, Configuration> {
        Box::pin(self.execute(Operation::Query(number)))
    }
}
