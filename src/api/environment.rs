//! What the host of a server or clerk in WebAssembly uses on its behalf.

use std::cell::RefCell;
use std::future::Future;
use std::rc::Rc;
use std::time::Duration;

use crate::sim::base::{Incarnation, Instant, Random};
use crate::sim::executor;
use crate::sim::executor::{CallSite, GroupId, Sim, Sleep};

/// The time, tasks and random numbers of one server or clerk.
#[derive(Clone)]
pub(crate) struct Environment {
    pub(super) sim: Sim,
    pub(super) group: GroupId,
    pub(super) random: Rc<RefCell<Random>>,
}

impl Environment {
    /// Returns the current virtual time.
    pub(crate) fn now(&self) -> Instant {
        self.sim.now()
    }

    /// Returns the value of this type that all servers and clerks of the run share.
    pub(crate) fn shared<T: Default + 'static>(&self) -> Rc<T> {
        self.sim.shared()
    }

    /// Returns an environment whose tasks outlive this server or clerk. Reports call them `name`.
    pub(crate) fn in_new_group(&self, name: &str) -> Environment {
        Environment { group: self.sim.group(name), ..self.clone() }
    }

    /// Returns the server, with its number in the run, or none for a clerk.
    pub(crate) fn server(&self) -> Option<Incarnation> {
        self.sim.server_of(self.group)
    }

    pub(crate) fn is_paused(&self) -> bool {
        self.sim.is_paused(self.group)
    }

    pub(crate) fn slowness(&self) -> executor::Slowness {
        self.sim.slowness(self.group)
    }

    /// Returns the next 64 bits of the random stream.
    pub(crate) fn random_bits(&self) -> u64 {
        self.random.borrow_mut().bits()
    }

    /// Starts a task that the server spawned at `place`.
    pub(crate) fn spawn(&self, place: CallSite, task: impl Future<Output = ()> + 'static) {
        self.sim.spawn_for(self.group, place, task);
    }

    /// Waits until `instant`.
    pub(crate) fn sleep_until(&self, instant: Instant) -> Sleep {
        self.sim.sleep_until(instant)
    }

    /// Waits for `future`, but at most for `duration`. Returns none if the time ran out first.
    pub(crate) fn timeout<F: Future>(
        &self,
        duration: Duration,
        future: F,
    ) -> impl Future<Output = Option<F::Output>> + use<F> {
        executor::timeout(self.sim.clone(), duration, future)
    }

    /// Reports the server's state, because it is about to answer a request.
    #[cfg(feature = "grade")]
    pub(crate) fn before_answer(&self) {
        self.sim.before_answer(self.group);
    }

    /// Reports how many WebAssembly instructions the server or clerk has executed since the last call.
    #[cfg(feature = "go")]
    pub(crate) fn count_instructions(&self, count: u64) {
        self.sim.count_instructions(count);
    }

    /// Reports whether the server has computed for so long that others notice.
    #[cfg(feature = "go")]
    pub(crate) fn set_busy(&self, busy: bool) {
        self.sim.set_busy(self.group, busy);
    }
}
