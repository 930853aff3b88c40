//! The time in which goroutines stall. raftlab causes it, so it does not count against a rule's time limit.

use std::time::Duration;

use super::members::{MemberTracker, MembershipChange};
use crate::sim::base::{Instant, PerServer, ServerId};
use crate::sim::trace::TraceEvent;

/// A clock that stands still during stalls. Stalls that overlap count once.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::tester::rules) struct StallClock {
    /// The time of the stalls that have ended.
    ended: Duration,
    stopped_at: Option<Instant>,
    changed_at: Option<Instant>,
}

impl StallClock {
    /// Returns how long the clock has stood still up to `at`.
    #[inline]
    pub(in crate::tester::rules) fn lag(&self, at: Instant) -> Duration {
        self.ended + self.stopped_at.map_or(Duration::ZERO, |stopped| at.since(stopped))
    }

    /// Returns what the clock shows at the virtual instant `at`.
    #[inline]
    pub(in crate::tester::rules) fn read(&self, at: Instant) -> Instant {
        if self.changed_at.is_none() {
            return at;
        }
        Instant::START + at.since(Instant::START).saturating_sub(self.lag(at))
    }

    pub(in crate::tester::rules) fn is_stopped(&self) -> bool {
        self.stopped_at.is_some()
    }

    /// Returns whether a stall has begun or ended at this very instant.
    pub(in crate::tester::rules) fn has_just_changed(&self, at: Instant) -> bool {
        self.changed_at == Some(at)
    }

    fn set(&mut self, at: Instant, is_stopped: bool) {
        *self = StallClock { ended: self.lag(at), stopped_at: is_stopped.then_some(at), changed_at: Some(at) };
    }
}

/// The stalls of a cluster.
#[derive(Debug, Default)]
pub(in crate::tester::rules) struct StallTracker {
    /// By server, the number of goroutines that stall now, and its clock.
    servers: PerServer<(u32, StallClock)>,
    /// Stands still while a goroutine of any live server stalls.
    pub(in crate::tester::rules) cluster: StallClock,
}

impl StallTracker {
    /// Returns the clock that stands still while a goroutine of this server stalls.
    pub(in crate::tester::rules) fn of(&self, server: ServerId) -> StallClock {
        self.servers.get(server).map(|(_, clock)| *clock).unwrap_or_default()
    }

    /// Records an event that `members` has already recorded.
    #[inline]
    pub(in crate::tester::rules) fn observe(&mut self, at: Instant, event: &TraceEvent<'_>, members: &MemberTracker) {
        match *event {
            TraceEvent::Stalled { server, .. } if members.runs(server) => self.count(at, server.server, |now| now + 1),
            TraceEvent::StallEnded { server } if members.runs(server) => {
                self.count(at, server.server, |now| now.saturating_sub(1));
            }
            // A stall would last for the whole pause, and stop the clock of the other servers.
            TraceEvent::Crashed { server } | TraceEvent::Paused { server } => self.count(at, server.server, |_| 0),
            _ if matches!(members.change(), MembershipChange::Live(_)) => {}
            _ => return,
        }
        let is_stopped = self.servers.iter().any(|(server, (stalling, _))| *stalling > 0 && members.is_live(server));
        self.cluster.set(at, is_stopped);
    }

    fn count(&mut self, at: Instant, server: ServerId, change: fn(u32) -> u32) {
        let (stalling, clock) = self.servers.of(server);
        *stalling = change(*stalling);
        clock.set(at, *stalling > 0);
    }
}
