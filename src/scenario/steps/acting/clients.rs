//! Clients of the key/value service and of the shard controller.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::{Rc, Weak};
use std::time::Duration;

use super::play::Player;
use crate::api::ServiceKind;
use crate::base::{ControllerRequest, ServerId};
use crate::cluster::{Client, ControllerClient, Step as Outcome};
use crate::fact::Fact;
use crate::scenario::controller::checks::group;
use crate::scenario::steps::block::{Block, Line};
use crate::scenario::steps::controller::Gids;
use crate::scenario::steps::servers;
use crate::scenario::steps::servers::Servers;
use crate::scenario::steps::table::Step;
use crate::scenario::steps::value::{Text, Time};
use crate::scenario::tester::Tester;
use crate::sim::Notify;
use crate::trace::Operation;

/// All clients of a test, by number. They use the same service, so one of the lists is empty.
#[derive(Default)]
pub(in crate::scenario::steps) struct Clients {
    kv: Vec<Operator<Client>>,
    controller: Vec<Operator<ControllerClient>>,
}

/// A client that performs one operation at a time, even if steps in the background use it, too.
pub(in crate::scenario::steps) struct Operator<C> {
    pub(in crate::scenario::steps) client: C,
    is_busy: Cell<bool>,
    /// The operations that wait until the client is free, the oldest first. One that times out drops its `Notify`.
    waiting: RefCell<VecDeque<Weak<Notify>>>,
    /// Whether a step has chosen the servers that the client reaches.
    is_restricted: Cell<bool>,
}

impl Clients {
    /// Creates all clients that the steps use, so that they have the same numbers as in the trace.
    pub(in crate::scenario::steps) fn of(t: &Tester, steps: &Block) -> Clients {
        let (mut clients, numbers) = (Clients::default(), 0..=last_client(steps));
        match service(steps) {
            Some(ServiceKind::Controller) => {
                clients.controller = numbers.map(|_| Operator::of(t.cluster().controller_client_of(&[]))).collect();
            }
            Some(_) => clients.kv = numbers.map(|_| Operator::of(t.cluster().client(&[]))).collect(),
            None => {}
        }
        clients
    }

    /// Returns a client of the shard controller.
    pub(in crate::scenario::steps) fn controller(
        &self,
        client: Option<servers::Client>,
    ) -> &Operator<ControllerClient> {
        &self.controller[number(client) as usize]
    }

    fn kv(&self, client: Option<servers::Client>) -> &Operator<Client> {
        &self.kv[number(client) as usize]
    }
}

/// Returns the service whose clients these steps use, if they use any.
pub(in crate::scenario::steps) fn service(steps: &[Line]) -> Option<ServiceKind> {
    let mut found = None;
    for line in steps {
        match service_of(&line.step) {
            Some(ServiceKind::Controller) => return Some(ServiceKind::Controller),
            // Clients of both services can choose the servers that they reach, so the controller may still follow.
            service => found = found.or(service),
        }
    }
    found
}

fn service_of(step: &Step) -> Option<ServiceKind> {
    match step {
        Step::Join { .. } | Step::Leave { .. } | Step::Move { .. } | Step::Query { .. } => {
            Some(ServiceKind::Controller)
        }
        Step::Put { .. } | Step::Append { .. } | Step::Get { .. } | Step::Reach { .. } => Some(ServiceKind::KeyValue),
        step => step.blocks().iter().find_map(|block| service(block)),
    }
}

/// Returns the highest number of a client in these steps.
fn last_client(steps: &Block) -> u32 {
    let last = |step: &Step| match step {
        Step::Put { client, .. }
        | Step::Append { client, .. }
        | Step::Get { client, .. }
        | Step::Join { client, .. }
        | Step::Leave { client, .. }
        | Step::Move { client, .. }
        | Step::Query { client, .. } => number(*client),
        Step::Reach { client, .. } => number(Some(*client)),
        step => step.blocks().iter().map(last_client).max().unwrap_or(0),
    };
    steps.iter().map(|line| last(&line.step)).max().unwrap_or(0)
}

/// Returns the number of a client. Without one, it is the first client.
fn number(client: Option<servers::Client>) -> u32 {
    client.map_or(0, |client| client.0.number())
}

/// A client of any service.
pub(in crate::scenario::steps) trait Connects {
    /// Lets the client also reach these servers.
    fn connect(&self, to: &[ServerId]);
    /// Lets the client reach no server any more.
    fn disconnect(&self);
}

impl Connects for Client {
    fn connect(&self, to: &[ServerId]) {
        self.connect(to);
    }

    fn disconnect(&self) {
        self.disconnect();
    }
}

impl Connects for ControllerClient {
    fn connect(&self, to: &[ServerId]) {
        self.connect(to);
    }

    fn disconnect(&self) {
        self.disconnect();
    }
}

impl<C: Connects> Operator<C> {
    fn of(client: C) -> Operator<C> {
        Operator { client, is_busy: Cell::new(false), waiting: RefCell::default(), is_restricted: Cell::new(false) }
    }

    /// Waits until the client is free, and begins an operation.
    pub(in crate::scenario::steps) async fn begin(&self, t: &Tester) {
        if self.is_busy.replace(true) {
            let is_free = Rc::new(Notify::new());
            self.waiting.borrow_mut().push_back(Rc::downgrade(&is_free));
            is_free.notified().await;
        }
        if !self.is_restricted.get() {
            self.client.connect(&t.servers().collect::<Vec<ServerId>>());
        }
    }

    /// Ends an operation, and passes the client on to the next one.
    pub(in crate::scenario::steps) fn end(&self) {
        let mut waiting = self.waiting.borrow_mut();
        match std::iter::from_fn(|| waiting.pop_front()).find_map(|next| next.upgrade()) {
            Some(next) => next.notify(),
            None => self.is_busy.set(false),
        }
    }

    /// Lets the client reach these servers. The first time, it does not reach any others any more.
    fn restrict(&self, to: &[ServerId]) {
        if !self.is_restricted.replace(true) {
            self.client.disconnect();
        }
        self.client.connect(to);
    }
}

impl Operator<Client> {
    /// Waits until the client is free, and performs an operation. Returns the value that was read.
    async fn perform(&self, t: &Tester, operation: Operation<'_>) -> String {
        self.begin(t).await;
        let mut read = String::new();
        match operation {
            Operation::Get { key } => read = self.client.get(key).await,
            Operation::Put { key, value } => self.client.put(key, value).await,
            Operation::Append { key, value } => self.client.append(key, value).await,
        }
        self.client.count();
        self.end();
        read
    }
}

impl Player {
    /// Lets a client perform an operation. If a value is `expected`, it must read this one.
    pub(in crate::scenario::steps) async fn operate(
        &self,
        operation: Operation<'_>,
        expected: Option<&Text>,
        client: Option<servers::Client>,
        limit: Option<Time>,
    ) -> Outcome {
        let (t, operator) = (&self.t, self.shared.clients.kv(client));
        let (client, called, performing) = (operator.client.id(), t.now(), operator.perform(t, operation));
        let read = match limit {
            None => Some(performing.await),
            Some(_) => t.within(self.time(limit, Duration::ZERO), performing).await,
        };
        let key = operation.key().to_owned();
        let Some(value) = read else {
            let unfinished = Fact::CallNotReturned { client, operation: operation.name().to_owned(), key, called };
            return t.fail("completion", vec![], vec![unfinished]);
        };
        let Some(Text(expected)) = expected else { return Ok(()) };
        let is_expected = value == *expected;
        t.expect(is_expected, "value read", &[], || Fact::ReadOtherValue {
            client,
            value,
            key,
            expected: expected.clone(),
        })
    }

    /// Lets a client reach these servers, and no others except those of earlier steps.
    pub(super) async fn reach(&self, client: servers::Client, servers: &Servers) -> Outcome {
        let (clients, to) = (&self.shared.clients, self.servers(servers).await?);
        if clients.kv.is_empty() {
            clients.controller(Some(client)).restrict(&to);
        } else {
            clients.kv(Some(client)).restrict(&to);
        }
        Ok(())
    }

    /// Lets a client of the shard controller perform a request. The rules check its answers.
    pub(in crate::scenario::steps) async fn configure(
        &self,
        request: ControllerRequest,
        client: Option<servers::Client>,
    ) {
        let operator = self.shared.clients.controller(client);
        operator.begin(&self.t).await;
        perform(&operator.client, request).await;
        operator.end();
    }
}

/// Returns the request that adds these groups. Group 1 has the servers `1a`, `1b` and `1c`.
pub(in crate::scenario::steps) fn join(Gids(gids): &Gids) -> ControllerRequest {
    ControllerRequest::Join(gids.iter().map(|gid| group(*gid, "abc")).collect())
}

async fn perform(client: &ControllerClient, request: ControllerRequest) {
    match request {
        ControllerRequest::Join(groups) => client.join(groups).await,
        ControllerRequest::Leave(gids) => client.leave(&gids).await,
        ControllerRequest::Move { shard, gid } => client.move_shard(shard, gid).await,
        ControllerRequest::Query(number) => drop(client.query(number).await),
    }
}
