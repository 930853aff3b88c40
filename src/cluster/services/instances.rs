//! The running programs of a lab that only exists in Go. The tester sends requests to them, and they ask where a call goes.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::{Rc, Weak};

use crate::api::Pending;
use crate::base::{ClientId, Gid, ServerId};
use crate::cluster::deployment::Deployment;
use crate::trace::{Answer, Invocation};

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

/// The references are weak, because each instance belongs to its own task.
#[derive(Default)]
pub(crate) struct Instances {
    pub(crate) clerks: RefCell<Option<Weak<dyn Remote>>>,
    /// The current incarnation of each server, by its number in the run.
    pub(crate) servers: RefCell<BTreeMap<ServerId, Weak<dyn Remote>>>,
}

impl Deployment {
    pub(super) fn clerks(&self) -> Rc<dyn Remote> {
        self.instances
            .clerks
            .borrow()
            .as_ref()
            .and_then(Weak::upgrade)
            .expect("the first server has brought the clerks")
    }

    /// Returns a server of group 0, unless it is down.
    pub(in crate::cluster) fn life(&self, server: ServerId) -> Option<Rc<dyn Remote>> {
        self.instances.servers.borrow().get(&server)?.upgrade().filter(|_| self.first().is_running(server))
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
    use crate::trace::internal::{Event, Transfer};

    impl Deployment {
        /// Returns a new environment for the instance with the clerks, and the group of its tasks.
        pub(crate) fn environment(&self) -> (Environment, GroupId) {
            let first = self.first();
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
            let group = self.find(gid).filter(|group| server.number() < group.settings.servers)?;
            // In lab 5, a client reaches all servers or none.
            if gid != 0 && self.first().kv().ends.reaches(client, ServerId::new(0)) {
                group.kv().ends.connect(client, server);
            }
            Some(RequestSender::new(&group.network, Caller::client(client, tasks, Alive::new())))
        }

        /// Reports a request of a controller, or its reply.
        pub(crate) fn transferred(&self, client: ClientId, transfer: Option<Transfer>, is_answered: bool) {
            self.trace().record(&Event::Transferred { client, transfer, is_answered });
        }
    }
}
