//! A sharded key/value service: the shard controller and several groups of servers (`lab-spec/shardkv.md` §5).
//!
//! Each of them is a [`Cluster`] with its own network and its own rules, because each has its own Raft. All of them
//! share the simulation, and the events of all of them reach the trace of the run.

use std::rc::Rc;
use std::time::Duration;

use super::client::ClientLife;
use super::cluster::Cluster;
use super::lifecycle::boot_number;
use super::setup::MakeAnyClerk;
use super::surroundings::{Networks, Surroundings};
use super::{Client, ControllerClient, Step};
use crate::api::{ClerkBoot, KvBoot, Life, ShardBoot, ShardClerkBoot};
use crate::base::{ClientId, Configuration, Gid, ServerId};
use crate::net::Caller;
use crate::trace::{Event, Trace, server_in_run};

/// The identity of the first group. The others follow.
const FIRST_GID: Gid = 100;

/// Time after which the tester looks again whether servers have started.
const MOMENT: Duration = Duration::from_millis(1);

/// The shard controller and the groups. Scenarios number the groups from 0.
pub struct Sharded {
    trace: Rc<Trace>,
    controller: Rc<Cluster>,
    groups: Vec<Group>,
    /// Joins and leaves on behalf of the scenario.
    administrator: ControllerClient,
    /// Another shard controller, which the groups do not know.
    second: Option<Rc<Cluster>>,
}

struct Group {
    gid: Gid,
    cluster: Rc<Cluster>,
    names: Vec<String>,
}

impl Cluster {
    /// Adds to what a server of a service receives what it needs as a part of a group.
    pub(super) fn shard_boot(&self, life: &Life, kv: KvBoot) -> ShardBoot {
        let surroundings = self.surroundings.get().expect("a group is a part of a sharded service");
        let client = ClientId::of_server(self.in_run(life.incarnation).server);
        let caller = Caller::client(client, life.group, life.alive.clone());
        let random = self.setup.streams.numbered_stream("controller clerk", boot_number(life.incarnation));
        let order = (0..surroundings.controllers).map(ServerId::new).collect();
        let controller = ClerkBoot::new(&self.sim, &surroundings.controller, caller.clone(), order, random);
        ShardBoot { kv, gid: surroundings.gid, controller, directory: surroundings.directory(&caller) }
    }
}

impl Sharded {
    /// Connects the clusters with each other. No server has been started yet.
    pub fn new(trace: Rc<Trace>, controller: Rc<Cluster>, clusters: Vec<Rc<Cluster>>) -> Sharded {
        let group = |(cluster, gid): (Rc<Cluster>, Gid)| {
            let names = cluster.servers().map(|server| format!("server-{gid}-{}", server.number())).collect();
            Group { gid, cluster, names }
        };
        let groups: Vec<Group> = clusters.into_iter().zip(FIRST_GID..).map(group).collect();
        let networks: Networks =
            groups.iter().map(|group| (group.cluster.network.clone(), group.names.clone())).collect();
        for Group { gid, cluster, .. } in &groups {
            cluster.network.join(&controller.network, cluster.setup.first);
            let (network, controllers) = (controller.network.clone(), controller.setup.servers);
            let surroundings = Surroundings { gid: *gid, controller: network, controllers, groups: networks.clone() };
            let _ = cluster.surroundings.set(surroundings);
        }
        let administrator = controller.controller_client();
        Sharded { trace, controller, groups, administrator, second: None }
    }

    /// Adds another shard controller, which the groups do not know.
    pub(crate) fn with_second(self, second: Option<Rc<Cluster>>) -> Sharded {
        second.iter().for_each(|second| second.network.join(&self.controller.network, second.setup.first));
        Sharded { second, ..self }
    }

    /// Tells the second controller that this is the only group. Returns clients that believe it.
    pub(crate) async fn misled_clients(&self, group: usize, count: usize) -> Vec<Client> {
        let second = self.second.as_ref().expect("this scenario has a second controller");
        second.kv().continue_clients_of(self.controller.kv());
        let administrator = second.controller_client();
        self.controller.kv().continue_clients_of(second.kv());
        administrator.join([(self.gid(group), self.groups[group].names.clone())].into()).await;
        (0..count).map(|_| self.client_of(second)).collect()
    }

    /// Starts all servers.
    ///
    /// # Errors
    /// Never in practice, because no server has a snapshot to restore yet.
    pub fn construct(&self) -> Step {
        let servers = self.clusters().map(|cluster| cluster.setup.servers).sum();
        self.trace.emit(&Event::Began { servers });
        for cluster in self.clusters() {
            cluster.construct()?;
        }
        self.trace.emit(&Event::Constructed);
        Ok(())
    }

    fn clusters(&self) -> impl Iterator<Item = &Rc<Cluster>> {
        std::iter::once(&self.controller).chain(self.groups.iter().map(|group| &group.cluster)).chain(&self.second)
    }

    /// Returns the number of groups.
    pub fn groups(&self) -> usize {
        self.groups.len()
    }

    /// Returns the identity of a group.
    pub fn gid(&self, group: usize) -> Gid {
        self.groups[group].gid
    }

    /// Returns the cluster of a group.
    pub fn group(&self, group: usize) -> &Rc<Cluster> {
        &self.groups[group].cluster
    }

    /// Returns all servers of the other groups, as a group sees them when they call it.
    pub fn other_groups(&self, group: usize) -> impl Iterator<Item = ClientId> {
        let others = self.groups.iter().enumerate().filter(move |(number, _)| *number != group);
        others.flat_map(|(_, Group { cluster, .. })| {
            cluster.servers().map(|server| ClientId::of_server(server_in_run(server, cluster.setup.first)))
        })
    }

    /// Makes a client that can reach all servers.
    ///
    /// # Panics
    /// If the groups do not have clerks of a sharded service.
    pub fn client(&self) -> Client {
        self.client_of(&self.controller)
    }

    /// Makes a client that gets its configurations from the cluster `asked`.
    fn client_of(&self, asked: &Cluster) -> Client {
        let Some(MakeAnyClerk::Sharded(make)) = self.group(0).setup.kv.map(|kv| kv.clerk) else {
            panic!("the groups have clerks of a sharded service")
        };
        let everybody: Vec<ServerId> = self.controller.servers().collect();
        let surroundings = self.group(0).surroundings.get().expect("`new` has set them");
        let (life, clerk) = ClientLife::begin_on(&self.controller, &asked.network, &everybody, |controller, caller| {
            make(ShardClerkBoot { controller, directory: surroundings.directory(caller) })
        });
        for cluster in self.clusters().skip(1) {
            cluster.servers().for_each(|server| cluster.kv().ends.connect(life.id, server));
        }
        Client { life, clerk }
    }

    /// Lets groups join. Returns when the controller has confirmed it, not when the shards have moved.
    pub async fn join(&self, groups: &[usize]) {
        let joining = groups.iter().map(|group| (self.gid(*group), self.groups[*group].names.clone()));
        self.administrator.join(joining.collect()).await;
    }

    /// Lets groups leave.
    pub async fn leave(&self, groups: &[usize]) {
        let gids: Vec<Gid> = groups.iter().map(|group| self.gid(*group)).collect();
        self.administrator.leave(&gids).await;
    }

    /// Assigns a shard to a group.
    pub async fn move_shard(&self, shard: usize, group: usize) {
        self.administrator.move_shard(shard, self.gid(group)).await;
    }

    /// Returns the newest configuration.
    pub async fn configuration(&self) -> Configuration {
        self.administrator.query(None).await
    }

    /// Crashes all servers of a group.
    pub fn crash(&self, group: usize) {
        let cluster = self.group(group);
        cluster.servers().for_each(|server| cluster.crash(server));
    }

    /// Starts all servers of a group again. Returns when they are ready.
    ///
    /// # Errors
    /// If a server has saved a snapshot that no service made.
    pub async fn start(&self, group: usize) -> Step {
        for server in self.group(group).servers() {
            self.start_server(group, server).await?;
        }
        Ok(())
    }

    /// Starts all servers of all groups again. Returns when they are ready.
    ///
    /// # Errors
    /// If a server has saved a snapshot that no service made.
    pub async fn start_all(&self) -> Step {
        for group in 0..self.groups() {
            self.start(group).await?;
        }
        Ok(())
    }

    /// Starts one server of a group again. Returns when it is ready.
    ///
    /// # Errors
    /// If it has saved a snapshot that no service made.
    pub async fn start_server(&self, group: usize, server: ServerId) -> Step {
        let cluster = self.group(group);
        cluster.start(server)?;
        cluster.connect(server);
        self.ready().await;
        Ok(())
    }

    /// Waits until all servers that are up have started.
    pub async fn ready(&self) {
        while !self.groups.iter().all(|group| group.cluster.is_ready()) {
            self.controller.sleep(MOMENT).await;
        }
    }

    /// Makes all networks reliable or unreliable.
    pub fn set_reliable(&self, reliable: bool) {
        self.clusters().for_each(|cluster| cluster.set_reliable(reliable));
    }

    /// Returns the size in bytes of everything that the groups have saved.
    pub fn saved_size(&self) -> usize {
        self.groups.iter().map(|group| group.cluster.saved_size()).sum()
    }
}
