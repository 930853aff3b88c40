//! The clock of an instance. It advances with the instructions that the instance executes, which wasmtime counts as fuel.
//!
//! An instruction takes one nanosecond. Real machines are faster, but there the servers share the processor. All times
//! are in nanoseconds since the run began.

use crate::sim::{Drift, Slowness};

/// Work of a step that runs at this speed. The rest is faster by the factor [`PROCESSORS`], because a real machine has
/// several processors for the goroutines of a busy server. Otherwise, a few hundred goroutines that look for news every
/// millisecond would keep a server busy for ever.
const SERIAL: u64 = 50_000_000;

/// Number of processors that a busy server uses.
pub(super) const PROCESSORS: u32 = 8;

/// A busy server that waits for this time no longer counts as busy.
const BREAK: u64 = 10_000_000;

/// Time after which a step ends although goroutines can still run, and the same for a step that follows such a step.
const LONGEST_STEP: u64 = 100_000_000;
const OVERLOADED_STEP: u64 = 2_000_000;

/// Time that gob needs for one entry of a log.
const ENCODING: u64 = 200;

/// Time for each byte that is saved or sent. It is copied several times on its way, which takes no fuel.
const COPYING: u64 = 4;

/// Additional time for an entry that is saved, as on a machine whose servers share two cores. It limits how many commands
/// a test submits, and so its processor time. A faster machine would not fail a solution that saves often, so a step is
/// delayed by at most `SAVING_PER_STEP`.
const SAVING: u64 = 2_800;
const SAVING_PER_STEP: u64 = 5_000_000;

/// Maximum number of instructions in one step. More mean an endless loop, unless the server saves its state in the
/// meantime.
pub(super) const FUEL: u64 = 3_000_000_000;

/// Maximum number of instructions in a step in which the server saves its state. A service can take a snapshot after
/// each of a thousand commands, and each time, Raft encodes its whole log.
const MOST_FUEL: u64 = 5 * FUEL;

/// The clock. Methods with the parameter `fuel` get the fuel that is left.
#[derive(Default)]
pub(super) struct Clock {
    /// The time at which the instance last began to work or to wait.
    pub(super) time: u64,
    /// The fuel that it has got in addition to [`FUEL`] since then.
    refuelled: u64,
    /// The time for encoding and for saving since then.
    encoding: u64,
    saving: u64,
    /// Number of entries that were encoded since the last message or save.
    entries: u64,
    /// Whether a recent step took so long that the server uses several processors from its first instruction.
    pub(super) is_parallel: bool,
    /// The remaining fuel when the clock was stopped; none while it runs.
    pub(super) stopped: Option<u64>,
    /// Number of instructions in steps that have ended, until someone takes it.
    pub(super) instructions: u64,
    /// Turns its time into the one that the program sees.
    pub(super) drift: Drift,
    /// The time of a slow save, and that of all such saves in this step.
    pub(super) save_time: u64,
    slow_saves: u64,
}

impl Clock {
    /// Begins a step after a wait.
    pub(super) fn wake(&mut self, now: u64) {
        self.is_parallel &= now < self.time + BREAK;
        self.time = self.time.max(now);
    }

    pub(super) fn set_slowness(&mut self, slowness: Slowness) {
        self.drift.follow(self.time, slowness);
        self.save_time = slowness.save.as_nanos() as u64;
    }

    pub(super) fn saves(&mut self) {
        self.slow_saves += self.save_time;
    }

    pub(super) fn now(&self, fuel: u64) -> u64 {
        let work = self.executed(fuel) + self.encoding;
        let serial = if self.is_parallel { 0 } else { work.min(SERIAL) };
        self.time + self.saving + self.slow_saves + serial + (work - serial) / u64::from(PROCESSORS)
    }

    /// Returns the number of instructions in this step.
    pub(super) fn executed(&self, fuel: u64) -> u64 {
        (FUEL + self.refuelled).saturating_sub(self.stopped.unwrap_or(fuel))
    }

    /// Returns whether the step has to end now.
    pub(super) fn is_overdue(&self, fuel: u64, was_overloaded: bool) -> bool {
        self.stopped.is_none()
            && self.now(fuel) - self.time - self.slow_saves
                > if was_overloaded { OVERLOADED_STEP } else { LONGEST_STEP }
    }

    /// Adds the time for encoding a list. Raftlab's gob has a cache, so it needs few instructions.
    pub(super) fn encodes(&mut self, entries: u32) {
        self.entries += u64::from(entries);
        self.encoding += u64::from(entries) * ENCODING;
    }

    /// Adds the time for copying what the server saves or sends.
    pub(super) fn copies(&mut self, bytes: usize) {
        self.encoding += bytes as u64 * COPYING;
    }

    /// Notes that the encoded entries are used now. `is_slow` adds the time for saving them.
    pub(super) fn uses_entries(&mut self, is_slow: bool) {
        let entries = std::mem::take(&mut self.entries);
        if is_slow && !self.is_parallel {
            self.saving = SAVING_PER_STEP.min(self.saving + entries * SAVING);
        }
    }

    /// Returns the new fuel of a server that has just saved its state. This is rare, because it delays the next
    /// interruption.
    pub(super) fn refuel(&mut self, fuel: u64) -> Option<u64> {
        let more = (FUEL - fuel).min(MOST_FUEL - FUEL - self.refuelled);
        if fuel > FUEL / 2 || more == 0 || self.stopped.is_some() {
            return None;
        }
        self.refuelled += more;
        Some(fuel + more)
    }

    /// Ends a step. The next one begins with [`FUEL`].
    pub(super) fn rest(&mut self, fuel: u64) {
        let executed = self.executed(fuel);
        *self = Clock {
            time: self.now(fuel),
            is_parallel: self.is_parallel || executed + self.encoding > SERIAL,
            stopped: self.stopped.and(Some(FUEL)),
            instructions: self.instructions + executed,
            drift: self.drift,
            ..Clock::default()
        };
    }
}
