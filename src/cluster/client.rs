//! What all clients of services have in common: an identity, tasks, and connections (`lab-spec/kv.md` §3.3, §3.6).

use std::rc::Rc;

use super::actions::Action;
use super::cluster::Cluster;
use super::kv::Waiting;
use crate::api::ClerkBoot;
use crate::base::{Alive, ClientId, ServerId};
use crate::net::{Caller, Network};
use crate::sim::GroupId;

/// A client without its clerk.
pub(super) struct ClientLife {
    pub(super) id: ClientId,
    pub(super) cluster: Rc<Cluster>,
    group: GroupId,
    /// A flag that is cleared when the client is dropped.
    alive: Alive,
}

impl ClientLife {
    /// Begins the life of a client that can reach these servers. `make` makes its clerk.
    pub(super) fn begin<C>(
        cluster: &Rc<Cluster>,
        to: &[ServerId],
        make: impl FnOnce(ClerkBoot, &Caller) -> C,
    ) -> (ClientLife, C) {
        ClientLife::begin_on(cluster, &cluster.network, to, make)
    }

    /// Like [`ClientLife::begin`], but the clerk calls the servers of `network`.
    pub(super) fn begin_on<C>(
        cluster: &Rc<Cluster>,
        network: &Network,
        to: &[ServerId],
        make: impl FnOnce(ClerkBoot, &Caller) -> C,
    ) -> (ClientLife, C) {
        let id = cluster.kv().next_client();
        let mut random = cluster.setup.streams.numbered_stream("clerk", u64::from(id.number()));
        let mut order: Vec<ServerId> = cluster.servers().collect();
        random.shuffle(&mut order);
        let (group, alive) = (cluster.sim.group(&id.to_string()), Alive::new());
        let caller = Caller::client(id, group, alive.clone());
        let boot = ClerkBoot::new(&cluster.sim, network, caller.clone(), order, random);
        let clerk = cluster.sim.enter(group, || make(boot, &caller));
        let life = ClientLife { id, cluster: cluster.clone(), group, alive };
        life.connect(to);
        (life, clerk)
    }

    /// Lets the clerk also reach these servers.
    pub(super) fn connect(&self, to: &[ServerId]) {
        self.cluster.record(|| Action::Reach(self.id, to.to_vec()));
        to.iter().for_each(|server| self.cluster.kv().ends.connect(self.id, *server));
    }

    /// Lets the clerk reach no server any more.
    pub(super) fn disconnect(&self) {
        self.cluster.kv().ends.disconnect(self.id);
    }

    /// Performs an operation in a task of the client. `name` and `key` describe it if it never ends.
    pub(super) async fn perform<T: 'static>(
        &self,
        name: &'static str,
        key: String,
        operation: impl Future<Output = T> + 'static,
    ) -> T {
        let kv = self.cluster.kv();
        kv.begin_operation(self.id, Waiting { since: self.cluster.now(), name, key });
        let result = self.cluster.sim.spawn(self.group, operation).await;
        kv.end_operation(self.id);
        result
    }
}

impl Drop for ClientLife {
    /// Ends the tasks of the clerk.
    fn drop(&mut self) {
        self.alive.end();
        self.cluster.sim.cancel(self.group);
    }
}
