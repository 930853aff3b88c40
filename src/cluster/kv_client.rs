//! Clients of the key/value service.

use std::rc::Rc;

use super::MakeAnyClerk;
use super::actions::Action;
use super::client::ClientLife;
use super::cluster::Cluster;
use crate::api::Clerk;
use crate::base::{ClientId, ServerId};
use crate::trace::{Event, Operation};

/// A client of the service.
pub struct Client {
    pub(super) life: ClientLife,
    pub(super) clerk: Rc<dyn Clerk>,
}

impl Cluster {
    /// Makes a client whose clerk can reach these servers (`lab-spec/kv.md` §3.3).
    ///
    /// # Panics
    /// If the service is not a key/value service.
    pub fn client(self: &Rc<Cluster>, to: &[ServerId]) -> Client {
        let Some(MakeAnyClerk::KeyValue(make)) = self.setup.kv.map(|kv| kv.clerk) else {
            panic!("this scenario has a key/value service")
        };
        if let Some(deployment) = self.deployment() {
            let (life, ()) = ClientLife::begin(self, to, |_, _| ());
            return Client { clerk: deployment.plain_clerk(life.id), life };
        }
        let (life, clerk) = ClientLife::begin(self, to, |boot, _| make(boot));
        Client { life, clerk }
    }
}

impl Client {
    /// Returns the client's identity.
    pub fn id(&self) -> ClientId {
        self.life.id
    }

    /// Lets the clerk also reach these servers.
    pub fn connect(&self, to: &[ServerId]) {
        self.life.connect(to);
    }

    /// Lets the clerk reach no server any more.
    pub fn disconnect(&self) {
        self.life.disconnect();
    }

    /// Returns the value of a key.
    pub async fn get(&self, key: &str) -> String {
        self.perform(Operation::Get { key }).await
    }

    /// Replaces the value of a key.
    pub async fn put(&self, key: &str, value: &str) {
        self.perform(Operation::Put { key, value }).await;
    }

    /// Appends to the value of a key.
    pub async fn append(&self, key: &str, value: &str) {
        self.perform(Operation::Append { key, value }).await;
    }

    /// Counts a completed operation.
    pub fn count(&self) {
        self.life.cluster.kv().count_operation();
    }

    /// Performs an operation. Returns the value that was read.
    async fn perform(&self, operation: Operation<'_>) -> String {
        let (trace, client) = (&self.life.cluster.trace, self.id());
        self.life.cluster.record(|| action(client, operation));
        // With versions, the trace has the calls that the operation consists of.
        let trace = Some(trace).filter(|_| self.life.cluster.deployment().is_none());
        trace.inspect(|trace| trace.emit(&Event::OperationBegan { client, operation }));
        let (clerk, key) = (self.clerk.clone(), operation.key().to_owned());
        let (is_append, value) = (matches!(operation, Operation::Append { .. }), operation.value().map(str::to_owned));
        let done = self.life.perform(operation.name(), key.clone(), async move {
            match value {
                None => Some(clerk.get(&key).await),
                Some(value) if is_append => {
                    clerk.append(&key, &value).await;
                    None
                }
                Some(value) => {
                    clerk.put(&key, &value).await;
                    None
                }
            }
        });
        let value = done.await;
        trace.inspect(|trace| trace.emit(&Event::OperationEnded { client, operation, value: value.as_deref() }));
        value.unwrap_or_default()
    }
}

fn action(client: ClientId, operation: Operation<'_>) -> Action {
    match operation {
        Operation::Get { key } => Action::Get(client, key.to_owned()),
        Operation::Put { key, value } => Action::Put(client, key.to_owned(), value.to_owned()),
        Operation::Append { key, value } => Action::Append(client, key.to_owned(), value.to_owned()),
    }
}
