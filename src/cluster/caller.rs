//! The clients of a [`Deployment`]: clerks, controllers, and callers of `Submit`.

use std::cell::Cell;
use std::rc::Rc;

use super::cluster::Cluster;
use super::deployment::{Deployed, Deployment, Request};
use super::kv::Waiting;
use crate::api::{Clerk, Pending};
use crate::base::{ClientId, Gid, ServerId};
use crate::fact::Completed;
use crate::trace::{Answer, Event, Invocation};

/// A client. Clones are the same one.
#[derive(Clone)]
pub(crate) struct Caller {
    pub(crate) id: ClientId,
    deployment: Rc<Deployment>,
    /// Whether the test has stopped waiting for its calls.
    is_dismissed: Rc<Cell<bool>>,
}

impl Cluster {
    /// Returns the groups of the run, if it tests a lab that only exists in Go.
    pub(crate) fn deployment(&self) -> Option<Rc<Deployment>> {
        self.sim.shared::<Deployed>().get()
    }
}

impl Deployment {
    /// Makes a client without a clerk. It reaches no server.
    pub(crate) fn caller(self: &Rc<Deployment>) -> Caller {
        self.caller_as(self.group(0).kv().next_client())
    }

    fn caller_as(self: &Rc<Deployment>, id: ClientId) -> Caller {
        Caller { id, deployment: self.clone(), is_dismissed: Rc::default() }
    }

    /// Makes a clerk that reaches all servers.
    pub(crate) async fn clerk(self: &Rc<Deployment>) -> Caller {
        self.made(Request::MakeClerk, None).await
    }

    /// Makes a clerk that only reaches these servers of group 0.
    pub(crate) async fn clerk_of(self: &Rc<Deployment>, servers: &[ServerId]) -> Caller {
        self.made(Request::MakeClerk, Some(servers)).await
    }

    pub(crate) async fn controller(self: &Rc<Deployment>) -> Caller {
        self.made(Request::MakeController, None).await
    }

    async fn made(self: &Rc<Deployment>, request: Request<'_>, servers: Option<&[ServerId]>) -> Caller {
        let caller = self.caller();
        match servers {
            Some(servers) => servers.iter().for_each(|server| self.group(0).kv().ends.connect(caller.id, *server)),
            None => caller.connect(),
        }
        self.clerks().perform(caller.id, request).await;
        caller
    }

    /// Returns a clerk with the operations of the earlier labs, for steps. It has the connections of `client`.
    pub(super) fn plain_clerk(self: &Rc<Deployment>, client: ClientId) -> Rc<dyn Clerk> {
        Rc::new(PlainClerk { caller: self.caller_as(client), is_made: Cell::new(false) })
    }
}

impl Caller {
    /// Lets it reach all servers.
    pub(crate) fn connect(&self) {
        let first = self.deployment.group(0);
        first.servers().for_each(|server| first.kv().ends.connect(self.id, server));
    }

    /// Lets it reach no server.
    pub(crate) fn disconnect(&self) {
        self.deployment.groups.borrow().iter().for_each(|(_, group)| group.kv().ends.disconnect(self.id));
    }

    /// Disconnects it for good. Its calls may never return, so reports do not list them.
    pub(crate) fn dismiss(&self) {
        self.disconnect();
        self.is_dismissed.set(true);
        self.deployment.group(0).kv().end_operation(self.id);
    }

    /// Calls a function of its clerk, its lock or its controller, or `Submit` on a server.
    pub(crate) async fn invoke(&self, invocation: Invocation) -> Completed {
        let (deployment, client, first) = (&self.deployment, self.id, self.deployment.group(0));
        let called = first.now();
        deployment.trace.emit(&Event::Invoked { client, invocation: &invocation, answer: None });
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
        deployment.trace.emit(&Event::Invoked { client, invocation: &invocation, answer: Some(&answer) });
        Completed { client, invocation, called, returned: first.now(), answer }
    }

    pub(crate) async fn get(&self, key: &str) -> Completed {
        self.invoke(Invocation::Get(key.to_owned())).await
    }

    pub(crate) async fn put(&self, key: &str, value: &str, version: u64) -> Completed {
        self.invoke(Invocation::Put { key: key.to_owned(), value: value.to_owned(), version }).await
    }

    /// Returns the server that its clerk takes for the leader of a group, if it has one.
    pub(crate) async fn leader(&self, gid: Gid) -> Option<ServerId> {
        let answer = self.deployment.clerks().perform(self.id, Request::Leader(gid)).await;
        let is_server = answer.is_ok() && answer.number < self.deployment.servers as u64;
        is_server.then(|| ServerId::new(answer.number as usize))
    }
}

/// Writes by reading the version first.
struct PlainClerk {
    caller: Caller,
    is_made: Cell<bool>,
}

impl PlainClerk {
    async fn read(&self, key: &str) -> Answer {
        if !self.is_made.replace(true) {
            self.caller.deployment.clerks().perform(self.caller.id, Request::MakeClerk).await;
        }
        Some(self.caller.get(key).await.answer).filter(Answer::is_ok).unwrap_or_default()
    }

    async fn write(&self, key: &str, value: &str, appends: bool) {
        loop {
            let old = self.read(key).await;
            let new = if appends { old.value + value } else { value.to_owned() };
            let is_done = match self.caller.put(key, &new, old.number).await.answer.error.as_str() {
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
