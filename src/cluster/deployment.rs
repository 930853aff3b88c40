//! The groups of servers of a lab that only exists in Go (`lab-spec/services.md` §3).
//!
//! Every run has group 0. Lab 5 adds others while it runs. Each group is a [`Cluster`] with its own network and rules.
//! Clients call servers by name, and `golang` asks here where such a call goes.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::{Rc, Weak};

use super::cluster::Cluster;
use super::{GoLab, Step};
use crate::api::Pending;
use crate::base::{ClientId, Gid, ServerId};
use crate::trace::{Answer, Event, Invocation, Trace};

/// What the tester wants from an instance of the solution.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Request<'a> {
    Invoke(&'a Invocation),
    /// Makes a clerk that knows the servers of group 0.
    MakeClerk,
    MakeController,
    /// The position of the server that a clerk takes for the leader of a group.
    Leader(Gid),
    /// The size of the live heap.
    Heap,
    /// The count of the tester's state machine.
    Count,
}

/// A server, or the instance with all clerks and controllers.
pub(crate) trait Remote {
    /// Starts a request at once. A server of 2026 that crashes gives an empty answer.
    fn perform(&self, client: ClientId, request: Request<'_>) -> Pending<'static, Answer>;
}

/// Makes the cluster of a group, from the number of earlier ones.
pub(crate) type MakeGroup = Box<dyn Fn(usize) -> Rc<Cluster>>;

/// The deployment of a run, if it has one. `Sim::shared` returns this.
#[derive(Default)]
pub(crate) struct Deployed(RefCell<Weak<Deployment>>);

impl Deployed {
    pub(crate) fn get(&self) -> Option<Rc<Deployment>> {
        self.0.borrow().upgrade()
    }
}

pub(crate) struct Deployment {
    pub(crate) lab: GoLab,
    /// Number of servers in a group with a Raft.
    pub(crate) servers: usize,
    pub(super) trace: Rc<Trace>,
    make: MakeGroup,
    /// All groups so far. A later one can have the number of an earlier one.
    pub(super) groups: RefCell<Vec<(Gid, Rc<Cluster>)>>,
    last_gid: Cell<Gid>,
    /// Their own tasks keep the instances.
    pub(crate) clerks: RefCell<Option<Weak<dyn Remote>>>,
    /// The current life of each server, by its number in the run.
    pub(crate) lives: RefCell<BTreeMap<ServerId, Weak<dyn Remote>>>,
}

impl Deployment {
    /// Creates group 0, whose servers have not been started.
    pub(crate) fn new(lab: GoLab, servers: usize, trace: Rc<Trace>, make: MakeGroup) -> Rc<Deployment> {
        let first = make(0);
        let deployed = first.sim.shared::<Deployed>();
        let (clerks, lives, last_gid) = Default::default();
        let groups = RefCell::new(vec![(0, first)]);
        let deployment = Rc::new(Deployment { lab, servers, trace, make, groups, last_gid, clerks, lives });
        deployed.0.replace(Rc::downgrade(&deployment));
        deployment
    }

    /// Starts the servers of group 0.
    pub(crate) fn construct(&self) -> Step {
        let first = self.group(0);
        self.trace.emit(&Event::Began { servers: first.setup.servers });
        first.construct()?;
        self.trace.emit(&Event::Constructed);
        Ok(())
    }

    /// Returns a number that no group has had.
    pub(crate) fn next_gid(&self) -> Gid {
        self.last_gid.update(|gid| gid + 1);
        self.last_gid.get()
    }

    /// Returns whether the servers of a few more groups can get numbers.
    pub(crate) fn has_room(&self) -> bool {
        (self.groups.borrow().len() + 4) * self.servers <= usize::from(u8::MAX)
    }

    /// Starts a group that has saved nothing.
    pub(crate) fn add(&self, gid: Gid) -> Step {
        let earlier = self.groups.borrow().len();
        let cluster = (self.make)(earlier);
        cluster.network.join(&self.group(0).network, cluster.setup.first);
        self.groups.borrow_mut().push((gid, cluster.clone()));
        let (first, last) = (cluster.setup.first, cluster.setup.first + self.servers - 1);
        cluster.note(format_args!("group {gid} is S{first} to S{last}"));
        cluster.construct()
    }

    pub(super) fn find(&self, gid: Gid) -> Option<Rc<Cluster>> {
        self.groups.borrow().iter().rfind(|(own, _)| *own == gid).map(|(_, cluster)| cluster.clone())
    }

    /// Returns the newest group with this number.
    pub(crate) fn group(&self, gid: Gid) -> Rc<Cluster> {
        self.find(gid).expect("the scenario has added this group")
    }

    /// Crashes all servers of a group.
    pub(crate) fn shut_down(&self, gid: Gid) {
        let group = self.group(gid);
        group.servers().for_each(|server| group.crash(server));
    }

    /// Starts all servers of a group again, and connects them.
    pub(crate) fn restart(&self, gid: Gid) -> Step {
        let group = self.group(gid);
        group.servers().try_for_each(|server| group.start(server))?;
        group.servers().for_each(|server| group.connect(server));
        Ok(())
    }

    pub(super) fn clerks(&self) -> Rc<dyn Remote> {
        self.clerks.borrow().as_ref().and_then(Weak::upgrade).expect("the first server has brought the clerks")
    }

    /// Returns a server of group 0, unless it is down.
    pub(super) fn life(&self, server: ServerId) -> Option<Rc<dyn Remote>> {
        self.lives.borrow().get(&server)?.upgrade().filter(|_| self.group(0).is_running(server))
    }

    /// Returns the count of a server's state machine, unless the server is down.
    pub(crate) async fn count(&self, server: ServerId) -> Option<u64> {
        let answer = self.life(server)?.perform(ClientId::new(0), Request::Count);
        Some(answer.await.number)
    }

    /// Returns the size of the live heap of the single server, and that of all clerks.
    pub(crate) async fn heaps(&self) -> [u64; 2] {
        let server = self.life(ServerId::new(0)).expect("the single server never crashes");
        let [server, clerks] = [server, self.clerks()].map(|remote| remote.perform(ClientId::new(0), Request::Heap));
        [server.await.number, clerks.await.number]
    }
}

#[cfg(feature = "go")]
mod for_instances {
    use super::*;
    use crate::api::{ClerkBoot, Environment, RequestSender};
    use crate::base::Alive;
    use crate::net::Caller;
    use crate::sim::GroupId;
    use crate::trace::Transfer;

    impl Deployment {
        /// Returns the group of a server, by its number in the run.
        pub(crate) fn gid_of(&self, server: ServerId) -> Gid {
            let groups = self.groups.borrow();
            groups.iter().rfind(|(_, cluster)| cluster.setup.first <= server.number()).map_or(0, |(gid, _)| *gid)
        }

        /// Returns a new environment for the instance with the clerks, and the group of its tasks.
        pub(crate) fn environment(&self) -> (Environment, GroupId) {
            let first = self.group(0);
            let (group, random) = (first.sim.group("a clerk"), first.stream("clerks", 0));
            let caller = Caller::client(ClientId::new(0), group, Alive::new());
            (ClerkBoot::new(&first.sim, &first.network, caller, vec![], random).into_parts().0, group)
        }

        /// Returns what sends a client's requests to a server. None if there has never been such a server.
        pub(crate) fn route(
            &self,
            client: ClientId,
            tasks: GroupId,
            gid: Gid,
            server: ServerId,
        ) -> Option<RequestSender> {
            let group = self.find(gid).filter(|group| server.number() < group.setup.servers)?;
            // In lab 5, a client reaches all servers or none.
            if gid != 0 && self.group(0).kv().ends.reaches(client, ServerId::new(0)) {
                group.kv().ends.connect(client, server);
            }
            Some(RequestSender::new(&group.network, Caller::client(client, tasks, Alive::new())))
        }

        /// Reports a request of a controller, or its reply.
        pub(crate) fn transferred(&self, client: ClientId, transfer: Option<Transfer>, is_answered: bool) {
            self.trace.emit(&Event::Transferred { client, transfer, is_answered });
        }
    }
}
