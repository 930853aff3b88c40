//! The clients of a test, and their operations on keys, locks and the tester's counter.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeSet, VecDeque};
use std::rc::{Rc, Weak};
use std::time::Duration;

use super::load::LOAD_CLIENTS;
use super::step_runner::StepRunner;
use crate::sim::base::{ClientId, ServerId};
use crate::sim::evidence::Fact;
use crate::sim::executor::Notify;
use crate::sim::trace::{CounterRequest, Invocation, KvOp};
use crate::tester::cluster::{Check, Client, ControllerClient, LabKind, Step as Outcome};
use crate::tester::scenario::kv::checks::{element, expect_value};
use crate::tester::scenario::steps::block::StepBlock;
use crate::tester::scenario::steps::servers::ServerSelector;
use crate::tester::scenario::steps::table::Step;
use crate::tester::scenario::steps::value::{Text, Time};
use crate::tester::scenario::tester::Tester;

/// The pause after no server has accepted a request, as in the course's tester.
const RETRY: Duration = Duration::from_millis(50);

/// All clients of a test, in the order of their numbers.
#[derive(Default)]
pub(super) struct TestClients(Vec<SequentialClient>);

/// A client that performs one operation at a time, even if steps in the background use it, too.
pub(super) struct SequentialClient {
    pub(super) client: Client,
    /// The same client, if the service is the shard controller.
    pub(super) of_controller: Option<ControllerClient>,
    pub(super) queue: OperationQueue,
    /// Whether a step has chosen the servers that the client reaches.
    is_restricted: Cell<bool>,
    was_isolated: Cell<bool>,
    locks: RefCell<BTreeSet<String>>,
}

/// Lets operations take turns.
#[derive(Default)]
pub(super) struct OperationQueue {
    is_busy: Cell<bool>,
    /// The operations that wait, the oldest first. One that times out drops its `Notify`.
    waiting: RefCell<VecDeque<Weak<Notify>>>,
}

impl OperationQueue {
    pub(super) async fn in_turn<T>(&self, operation: impl Future<Output = T>) -> T {
        if self.is_busy.replace(true) {
            let is_free = Rc::new(Notify::new());
            self.waiting.borrow_mut().push_back(Rc::downgrade(&is_free));
            is_free.notified().await;
        }
        let result = operation.await;
        let mut waiting = self.waiting.borrow_mut();
        match std::iter::from_fn(|| waiting.pop_front()).find_map(|next| next.upgrade()) {
            Some(next) => next.notify(),
            None => self.is_busy.set(false),
        }
        result
    }

    fn len(&self) -> usize {
        usize::from(self.is_busy.get()) + self.waiting.borrow().len()
    }
}

/// Returns the highest number of a client that the steps use.
pub(super) fn last_client(steps: &StepBlock) -> u32 {
    let last_of = |step: &Step| match step {
        Step::KeepSubmitting { .. } | Step::AimFaults { .. } | Step::ChainFaults { .. } => Some(LOAD_CLIENTS),
        _ => step.client().map(ClientId::number),
    };
    steps.flattened().iter().filter_map(|line| last_of(&line.step)).max().unwrap_or(0)
}

impl TestClients {
    /// Creates all clients through the `last` one, so that they have the same numbers as in the trace.
    pub(super) fn of(t: &Tester, last: u32) -> TestClients {
        let of_controller = |_| {
            let controller = t.cluster().controller_client_of(&[]);
            SequentialClient::of(controller.client.clone(), Some(controller))
        };
        TestClients(match t.lab() {
            LabKind::Raft => vec![],
            LabKind::Controller => (0..=last).map(of_controller).collect(),
            LabKind::Sharded => (1..=last.max(1)).map(|_| SequentialClient::of(t.sharded().client(), None)).collect(),
            _ => (0..=last).map(|_| SequentialClient::of(t.cluster().client(&[]), None)).collect(),
        })
    }

    /// In the sharded service until 2024, C0 has no clerk. So C1 performs its operations.
    pub(super) fn get(&self, client: ClientId) -> &SequentialClient {
        &self.0[client.number().saturating_sub(self.0[0].client.id().number()) as usize]
    }

    /// Returns the number of unfinished operations for which the test does not wait.
    pub(super) fn abandoned(&self) -> usize {
        self.0.iter().filter(|operator| operator.was_isolated.get()).map(|operator| operator.queue.len()).sum()
    }
}

impl SequentialClient {
    fn of(client: Client, of_controller: Option<ControllerClient>) -> SequentialClient {
        SequentialClient {
            client,
            of_controller,
            queue: OperationQueue::default(),
            is_restricted: Cell::new(false),
            was_isolated: Cell::new(false),
            locks: RefCell::default(),
        }
    }

    /// Waits until the client is free, and performs an operation.
    pub(super) async fn in_turn<T>(&self, operation: impl Future<Output = T>) -> T {
        if !self.is_restricted.get() {
            self.client.connect_all();
        }
        self.queue.in_turn(operation).await
    }

    pub(super) fn isolate(&self) {
        self.is_restricted.set(true);
        self.was_isolated.set(true);
        self.client.dismiss();
    }

    /// Returns the value that was read. With a `version`, a Put is a single call.
    async fn perform(&self, operation: KvOp<'_>, version: Option<u64>) -> String {
        let mut read = String::new();
        match (operation, version) {
            (KvOp::Get { key }, _) => read = self.client.get(key).await,
            (KvOp::Append { key, value }, _) => self.client.append(key, value).await,
            (KvOp::Put { key, value }, None) => self.client.put(key, value).await,
            (KvOp::Put { key, value }, Some(version)) => {
                self.client.make_clerk().await;
                self.client.put_versioned(key, value, version).await;
            }
        }
        self.client.count();
        read
    }

    pub(super) async fn set_lock(&self, name: &str, acquires: bool) {
        self.in_turn(async {
            self.client.make_clerk().await;
            if acquires && self.locks.borrow_mut().insert(name.to_owned()) {
                self.client.invoke(Invocation::Acquire(name.to_owned())).await;
            } else if !acquires && self.locks.borrow_mut().remove(name) {
                self.client.invoke(Invocation::Release(name.to_owned())).await;
            }
        })
        .await;
    }

    pub(super) async fn submit(&self, t: &Tester, request: CounterRequest, server: Option<ServerId>) {
        let call = |server| self.client.invoke(Invocation::Submit(server, request));
        self.in_turn(async {
            if let Some(server) = server {
                call(server).await;
                return;
            }
            loop {
                for server in t.servers().filter(|server| t.is_connected(*server)) {
                    if call(server).await.answer.is_ok() {
                        return;
                    }
                }
                t.sleep(RETRY).await;
            }
        })
        .await;
    }
}

impl StepRunner {
    /// Lets a client perform an operation. Returns the value that it has read.
    pub(super) async fn operate(
        &self,
        operation: KvOp<'_>,
        version: Option<u64>,
        client: ClientId,
        limit: Option<Time>,
    ) -> Outcome<String> {
        let (t, operator) = (&self.t, self.shared.clients.get(client));
        let called = t.now();
        let performing = operator.in_turn(operator.perform(operation, version));
        if limit.is_none() {
            return Ok(performing.await);
        }
        if let Some(read) = t.within(self.time(limit, Duration::ZERO), performing).await {
            return Ok(read);
        }
        let (client, key) = (operator.client.id(), operation.key().to_owned());
        t.fail_check(
            Check::Completion,
            vec![],
            vec![Fact::CallNotReturned { client, operation: operation.name().to_owned(), key, called }],
        )
    }

    /// Reads a key. If a value is `expected`, it must have this one.
    pub(super) async fn read(
        &self,
        key: &str,
        expected: Option<&Text>,
        client: ClientId,
        limit: Option<Time>,
    ) -> Outcome {
        let value = self.operate(KvOp::Get { key }, None, client, limit).await?;
        let Some(Text(expected)) = expected else { return Ok(()) };
        expect_value(&self.t, &self.shared.clients.get(client).client, key, &value, expected)
    }

    /// Starts a client that writes and reads a key until the other steps have ended.
    pub(super) fn keep_writing(&self, key: String, client: ClientId) {
        let shared = self.shared.clone();
        let has_versions = self.t.lab().has_versions();
        let writer = shared.writers.borrow().len();
        let task = self.t.spawn(async move {
            let (operator, key) = (shared.clients.get(client), key.as_str());
            for number in (0..).take_while(|_| !shared.is_ending.get()) {
                let value = &element(writer, number);
                // A Put with versions begins with a read. Without them, only an Append shows a repeated request.
                let write = if has_versions { KvOp::Put { key, value } } else { KvOp::Append { key, value } };
                operator.in_turn(operator.perform(write, None)).await;
                if !has_versions || shared.is_ending.get() {
                    operator.in_turn(operator.perform(KvOp::Get { key }, None)).await;
                }
            }
        });
        self.shared.writers.borrow_mut().push(task);
    }

    /// Lets a client reach these servers, and no others except those of earlier steps.
    pub(super) async fn reach(&self, client: ClientId, servers: &ServerSelector) -> Outcome {
        let (operator, to) = (self.shared.clients.get(client), self.servers(servers).await?);
        if !operator.is_restricted.replace(true) {
            operator.client.disconnect();
        }
        operator.client.connect(&to);
        Ok(())
    }
}
