//! The operations of the labs that only exist in Go. A client sends each as an invocation to the program, which has the
//! clerks, locks and controllers.

use std::cell::Cell;

use super::client::Client;
use super::instances::Request;
use super::kv::Waiting;
use crate::api::{Clerk, Pending};
use crate::base::{Gid, ServerId};
use crate::cluster::deployment::Deployment;
use crate::fact::Completed;
use crate::trace::{Answer, Event, Invocation};

impl Deployment {
    /// Makes a client without a clerk. It reaches no server.
    pub(crate) fn client(&self) -> Client {
        let first = self.first();
        let id = first.kv().next_client();
        Client::new(first, id)
    }

    /// Makes a clerk that reaches all servers.
    pub(crate) async fn clerk(&self) -> Client {
        self.made(Request::MakeClerk, None).await
    }

    /// Makes a clerk that only reaches these servers of group 0.
    pub(crate) async fn clerk_of(&self, servers: &[ServerId]) -> Client {
        self.made(Request::MakeClerk, Some(servers)).await
    }

    pub(crate) async fn controller(&self) -> Client {
        self.made(Request::MakeController, None).await
    }

    async fn made(&self, request: Request<'_>, servers: Option<&[ServerId]>) -> Client {
        let client = self.client();
        match servers {
            Some(servers) => client.connect(servers),
            None => client.connect_all(),
        }
        self.clerks().perform(client.id, request).await;
        client
    }
}

impl Client {
    /// Lets it reach all servers. Those of the other groups follow group 0.
    pub(crate) fn connect_all(&self) {
        self.connect(&self.cluster.servers().collect::<Vec<_>>());
    }

    /// Lets it reach no server of any group.
    pub(crate) fn isolate(&self) {
        for group in self.cluster.deployment().groups() {
            group.kv().ends.disconnect(self.id);
        }
    }

    /// Isolates it for good. Its calls may never return, so reports do not list them.
    pub(crate) fn dismiss(&self) {
        self.isolate();
        self.is_dismissed.set(true);
        self.cluster.kv().end_operation(self.id);
    }

    /// Calls a function of its clerk, its lock or its controller, or `Submit` on a server.
    pub(crate) async fn invoke(&self, invocation: Invocation) -> Completed {
        let deployment = self.cluster.deployment();
        let client = self.id;
        let first = &self.cluster;
        let called = first.now();
        deployment.trace().emit(&Event::Invoked { client, invocation: &invocation, answer: None });
        if !self.is_dismissed.get() {
            let waiting = Waiting { since: called, name: invocation.name(), key: invocation.key().to_owned() };
            first.kv().begin_operation(client, waiting);
        }
        let remote = match invocation {
            Invocation::Submit(server, _) => deployment.life(server),
            _ => Some(deployment.clerks()),
        };
        let answer = match remote.map(|remote| remote.perform(client, Request::Invoke(&invocation))) {
            Some(answer) => answer.await,
            None => Answer::default(),
        };
        first.kv().end_operation(client);
        first.kv().count_operation();
        deployment.trace().emit(&Event::Invoked { client, invocation: &invocation, answer: Some(&answer) });
        Completed { client, invocation, called, returned: first.now(), answer }
    }

    pub(crate) async fn get_versioned(&self, key: &str) -> Completed {
        self.invoke(Invocation::Get(key.to_owned())).await
    }

    pub(crate) async fn put_versioned(&self, key: &str, value: &str, version: u64) -> Completed {
        self.invoke(Invocation::Put { key: key.to_owned(), value: value.to_owned(), version }).await
    }

    /// Returns the server that its clerk takes for the leader of a group, if it has one.
    pub(crate) async fn leader(&self, gid: Gid) -> Option<ServerId> {
        let deployment = self.cluster.deployment();
        let answer = deployment.clerks().perform(self.id, Request::Leader(gid)).await;
        let is_server = answer.is_ok() && answer.number < deployment.servers as u64;
        is_server.then(|| ServerId::new(answer.number as usize))
    }
}

/// Offers the operations of the earlier labs, for steps. It writes by reading the version first.
pub(super) struct PlainClerk {
    client: Client,
    is_made: Cell<bool>,
}

impl PlainClerk {
    pub(in crate::cluster) fn new(client: Client) -> PlainClerk {
        PlainClerk { client, is_made: Cell::new(false) }
    }

    async fn read(&self, key: &str) -> Answer {
        if !self.is_made.replace(true) {
            self.client.cluster.deployment().clerks().perform(self.client.id, Request::MakeClerk).await;
        }
        Some(self.client.get_versioned(key).await.answer).filter(Answer::is_ok).unwrap_or_default()
    }

    async fn write(&self, key: &str, value: &str, appends: bool) {
        loop {
            let old = self.read(key).await;
            let new = if appends { old.value + value } else { value.to_owned() };
            let is_done = match self.client.put_versioned(key, &new, old.number).await.answer.error.as_str() {
                Answer::OK => true,
                // If a Put has lost, the winner has in effect overwritten it at once.
                Answer::MAYBE => !appends || self.read(key).await.value.starts_with(&new),
                _ => false,
            };
            if is_done {
                return;
            }
        }
    }
}

impl Clerk for PlainClerk {
    fn get<'a>(&'a self, key: &'a str) -> Pending<'a, String> {
        Box::pin(async move { self.read(key).await.value })
    }

    fn put<'a>(&'a self, key: &'a str, value: &'a str) -> Pending<'a, ()> {
        Box::pin(self.write(key, value, false))
    }

    fn append<'a>(&'a self, key: &'a str, value: &'a str) -> Pending<'a, ()> {
        Box::pin(self.write(key, value, true))
    }
}
