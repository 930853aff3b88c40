//! Clusters and sharded services that a program builds by hand, from function pointers.

use std::ops::RangeInclusive;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use crate::api::{MakeClerk, MakeControllerClerk, MakeKvServer, MakeRaft, MakeShardClerk, MakeShardServer, Submission};
use crate::base::Streams;
use crate::cluster::{Cluster, Deployment, LabKind, Settings, Sharded};
use crate::sim::{GroupId, Sim};
use crate::trace::Trace;

/// The settings of a cluster.
#[derive(Clone, Debug)]
pub struct Setup {
    /// Number of servers.
    pub servers: usize,
    /// Whether the network is unreliable at the start.
    pub unreliable: bool,
    /// Whether the services take snapshots.
    pub snapshots: bool,
    /// How long a message travels in each direction.
    pub latency: RangeInclusive<Duration>,
    /// All random decisions of the run.
    pub streams: Streams,
    /// Makes the servers.
    pub make: MakeRaft,
    /// The implementation's own service on top of Raft, if it has one.
    pub kv: Option<KvSetup>,
    /// The number of the first server in the run. It is only 0 for the first cluster of a run.
    pub first: usize,
}

/// How to make a service above Raft.
#[derive(Clone, Copy, Debug)]
pub struct KvSetup {
    /// Makes a server at the start of each of its lives.
    pub server: MakeAnyServer,
    /// Makes the clerks.
    pub clerk: MakeAnyClerk,
    /// Size in bytes that a Raft's saved state may reach before the service gives it a snapshot. None if the service
    /// must not make snapshots.
    pub max_raft_state: Option<usize>,
}

/// How to make a server.
#[derive(Clone, Copy, Debug)]
pub enum MakeAnyServer {
    /// Makes a server of a service with a single group.
    Single(MakeKvServer),
    /// Makes a server of one of several groups.
    Sharded(MakeShardServer),
}

/// How to make a clerk. Each kind of service has its own kind of clerks.
#[derive(Clone, Copy, Debug)]
pub enum MakeAnyClerk {
    /// Makes a clerk of a key/value service.
    KeyValue(MakeClerk),
    /// Makes a clerk of a shard controller.
    Controller(MakeControllerClerk),
    /// Makes a clerk of a sharded key/value service.
    Sharded(MakeShardClerk),
}

impl Cluster {
    /// Creates a cluster in which no server has been started. The tasks of the harness belong to `group`.
    ///
    /// # Panics
    /// If the servers and the clerks belong to different services.
    pub fn new(sim: Sim, group: GroupId, trace: Rc<Trace>, setup: Setup) -> Rc<Cluster> {
        use {MakeAnyClerk as Clerk, MakeAnyServer as Server};

        let Setup { servers, unreliable, snapshots, latency, streams, make, kv, first } = setup;
        let raft = Submission::raft(make);
        let (lab, submission) = match kv.map(|kv| (kv.server, kv.clerk)) {
            None => (LabKind::Raft, raft),
            Some((Server::Single(server), Clerk::KeyValue(clerk))) => (LabKind::KeyValue, raft.with_kv(server, clerk)),
            Some((Server::Single(server), Clerk::Controller(clerk))) => {
                (LabKind::Controller, raft.with_controller(server, clerk))
            }
            Some((Server::Sharded(server), Clerk::Sharded(clerk))) => {
                (LabKind::Sharded, raft.with_shards(server, clerk))
            }
            Some(_) => panic!("the servers and the clerks belong to different services"),
        };
        let factory = Arc::new(submission);
        let max_raft_state = kv.and_then(|kv| kv.max_raft_state);
        let tester = crate::cluster::TesterSettings::USUAL;
        let settings = Settings {
            has_overtaking: false,
            servers,
            voters: servers,
            options: Default::default(),
            unreliable,
            snapshots,
            latency,
            streams,
            factory,
            tester,
            lab,
            max_raft_state,
            first,
        };
        Cluster::with_settings(sim, group, trace, settings)
    }
}

impl Sharded {
    /// Connects the clusters with each other. No server has been started yet.
    pub fn new(trace: Rc<Trace>, controller: Rc<Cluster>, clusters: Vec<Rc<Cluster>>) -> Sharded {
        let servers = controller.servers().count();
        let groups = clusters.len();
        let all = [vec![controller], clusters].concat();
        let make = Box::new(move |position: usize, _| all[position].clone());
        Sharded::deploy(Deployment::new(LabKind::Sharded, servers, Some(trace), make), groups, false)
    }
}
