//! The client's side: a call ends when the responsible group has executed the request.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use raftlab::api::{
    Clerk, ClerkCtx, Configuration, ControllerClerk, Directory, Gid, Pending, ShardClerkBoot, shard_of,
};

use super::messages::{ClientId, Operation, ShardReply, ShardRequest};
use crate::controller;

/// How long a clerk waits for one server. A leader that is cut off from the others does not answer.
const PATIENCE: Duration = Duration::from_millis(500);

/// How long a clerk pauses before it asks for the newest configuration.
const PAUSE: Duration = Duration::from_millis(50);

struct MyClerk {
    controller: Rc<dyn ControllerClerk>,
    directory: Directory,
    ctx: ClerkCtx,
    id: ClientId,
    /// The number of the last request.
    sequence: Cell<u64>,
    configuration: RefCell<Configuration>,
    /// For each group, the position of the server that answered last, which is probably the leader.
    leaders: RefCell<BTreeMap<Gid, usize>>,
}

/// Makes a clerk.
pub(crate) fn make_clerk(boot: ShardClerkBoot) -> Rc<dyn Clerk> {
    let ShardClerkBoot { controller, directory } = boot;
    let ctx = controller.ctx.clone();
    let id = ctx.random(0..=u64::MAX);
    let controller = controller::make_clerk(controller);
    let (sequence, configuration, leaders) = Default::default();
    Rc::new(MyClerk { controller, directory, ctx, id, sequence, configuration, leaders })
}

impl MyClerk {
    /// Sends a request to the responsible group until it has executed it.
    async fn execute(&self, operation: Operation) -> String {
        self.sequence.set(self.sequence.get() + 1);
        let request = ShardRequest { client_id: self.id, sequence: self.sequence.get(), operation };
        loop {
            if let Some(value) = self.ask_group(&request).await {
                return value;
            }
            self.ctx.sleep(PAUSE).await;
            let newest = self.controller.query(None).await;
            *self.configuration.borrow_mut() = newest;
        }
    }

    /// Asks all servers of the group that is responsible for the key. Returns none if none of them has executed
    /// the request.
    async fn ask_group(&self, request: &ShardRequest) -> Option<String> {
        let gid = self.configuration.borrow().shards[shard_of(request.operation.key())];
        let servers = self.configuration.borrow().groups.get(&gid).cloned()?;
        let first = self.leaders.borrow().get(&gid).copied().unwrap_or_default();
        for place in (first..first + servers.len()).map(|place| place % servers.len()) {
            let call = self.directory.call(&servers[place], request);
            match self.ctx.timeout(PATIENCE, call).await.flatten().flatten() {
                Some(ShardReply::Done(value)) => {
                    self.leaders.borrow_mut().insert(gid, place);
                    return Some(value);
                }
                Some(ShardReply::WrongGroup) => return None,
                None => {}
            }
        }
        None
    }
}

impl Clerk for MyClerk {
    fn get<'a>(&'a self, key: &'a str) -> Pending<'a, String> {
        Box::pin(self.execute(Operation::Get { key: key.to_owned() }))
    }

    fn put<'a>(&'a self, key: &'a str, value: &'a str) -> Pending<'a, ()> {
        let operation = Operation::Put { key: key.to_owned(), value: value.to_owned() };
        Box::pin(async move { drop(self.execute(operation).await) })
    }

    fn append<'a>(&'a self, key: &'a str, value: &'a str) -> Pending<'a, ()> {
        let operation = Operation::Append { key: key.to_owned(), value: value.to_owned() };
        Box::pin(async move { drop(self.execute(operation).await) })
    }
}
