//! Who holds which lock. Finds opposite lock orders, and explains deadlocks.

use std::collections::BTreeMap;
use std::time::Duration;

use rustc_hash::{FxHashMap, FxHashSet};

use super::goroutine::{GoroutineId, RuntimeOperation};
use super::races::{ACQUIRES, RELEASES};
use super::stack::Stack;
use super::symbols::{CodeOwner, LineId, Symbols};
use super::{GoroutineMonitor, MonitorFinding, names};
use crate::sim::base::{Instant, OrderBy as _};
use crate::sim::evidence::Fact;
use crate::tester::rules::goroutines::{KEPT_LOCK, LOCK_ORDER};

/// How a lock is held, as in `guest/_goroot/sync/raftlab.go`. 0 is a plain mutex.
const WRITER: u32 = 1;
const READER: u32 = 2;

/// Maximum number of locks that are followed at the same time, and of pairs of locks.
const HELD: usize = 64;
const PAIRS: usize = 4_096;

/// Number of first locks among which that of `GetState` is searched. raftlab calls it as soon as a server has started.
const FIRST_LOCKS: u32 = 200;

/// How long a goroutine may wait for the calls of other goroutines, which can take 7 s.
const LONGEST_WAIT: Duration = Duration::from_secs(8);

/// How long a goroutine may sleep with a lock. That is several election timeouts.
const LONGEST_SLEEP: Duration = Duration::from_secs(3);

/// Maximum number of lines that are listed as waiting for one lock.
const WAITERS: usize = 4;

#[derive(Clone, Copy)]
struct HeldLock {
    lock: u32,
    is_shared: bool,
    goroutine: GoroutineId,
    line: LineId,
    since: Instant,
}

/// A goroutine has taken the second lock while it held the first.
struct LockNesting {
    locks: [HeldLock; 2],
    /// Its outermost lock.
    guard: u32,
}

#[derive(Default)]
pub(super) struct Locks {
    /// The student's locks, the oldest first.
    held: Vec<HeldLock>,
    nestings: FxHashMap<[u32; 2], LockNesting>,
    /// For goroutines in `Cond.Wait`, the line that took the lock before.
    suspended: FxHashMap<GoroutineId, LineId>,
    /// The lines whose locks another goroutine has released. Such a mutex is a signal, for which its holder may wait.
    signals: FxHashSet<LineId>,
    /// The lock that `GetState` takes. It guards Raft's state, whatever its name is, and wherever it is.
    of_raft: Option<u32>,
    taken: u32,
}

impl Locks {
    fn of(&self, goroutine: GoroutineId) -> impl Iterator<Item = &HeldLock> {
        self.held.iter().filter(move |held| held.goroutine == goroutine)
    }

    /// Returns the lines that took the first and the last lock of a goroutine.
    #[inline]
    pub(super) fn lines_of(&self, goroutine: GoroutineId) -> [LineId; 2] {
        self.of(goroutine).fold([0; 2], |[first, _], held| [if first == 0 { held.line } else { first }, held.line])
    }

    /// Returns the addresses and the names of a goroutine's locks. Those that serve as signals are left out.
    pub(super) fn names_of(&self, goroutine: GoroutineId, symbols: &Symbols) -> Vec<(u32, String)> {
        let locks = self.of(goroutine).filter(|held| !self.signals.contains(&held.line));
        locks.map(|held| (held.lock, names::lock(symbols.line(held.line)))).collect()
    }

    pub(super) fn addresses(&self) -> impl Iterator<Item = u32> {
        self.held.iter().map(|held| held.lock)
    }

    pub(super) fn is_of_raft(&self, lock: u32) -> bool {
        self.of_raft == Some(lock)
    }

    pub(super) fn forget_orders(&mut self) {
        self.nestings.clear();
    }
}

impl GoroutineMonitor {
    /// Returns whether a goroutine holds the lock that `GetState` takes.
    pub(in crate::lang::go) fn is_raft_locked(&self) -> bool {
        self.locks.addresses().any(|lock| self.locks.is_of_raft(lock))
    }

    pub(super) fn want(&mut self, stack: Stack<'_>) {
        self.goroutines.entry(stack.goroutine).and_modify(|goroutine| goroutine.wants = Some(stack.argument(0)));
    }

    pub(super) fn lock(&mut self, stack: Stack<'_>) {
        let (goroutine, [lock, mode, can_wait]) = (stack.goroutine, [0, 1, 2].map(|place| stack.argument(place)));
        self.goroutines.entry(goroutine).and_modify(|goroutine| goroutine.wants = None);
        self.library_edge(stack, lock, ACQUIRES);
        if mode == WRITER {
            self.library_edge(stack, of_readers(lock), ACQUIRES);
        }
        let Some(line) =
            stack.own_line(&self.symbols).filter(|_| self.locks.held.len() < HELD && !stack.contains(lock))
        else {
            return self.library_locks(stack, true);
        };
        if self.locks.of_raft.is_none() && self.locks.taken < FIRST_LOCKS {
            self.locks.taken += 1;
            let mut callers = stack.addresses(&self.symbols).flat_map(|address| self.symbols.lines_at(address));
            self.locks.of_raft = callers.any(|caller| self.symbols.line(caller).function == "GetState").then_some(lock);
        }
        let line = self.locks.suspended.remove(&goroutine).unwrap_or(line);
        let new = HeldLock { lock, is_shared: mode == READER, goroutine, line, since: self.now };
        let outer: Vec<HeldLock> =
            self.locks.of(goroutine).filter(|held| held.lock != lock && can_wait != 0).copied().collect();
        outer.iter().for_each(|held| self.nest(LockNesting { locks: [*held, new], guard: outer[0].lock }));
        self.locks.held.push(new);
    }

    pub(super) fn unlock(&mut self, stack: Stack<'_>) {
        let (goroutine, lock) = (stack.goroutine, stack.argument(0));
        self.library_edge(stack, if stack.argument(1) == READER { of_readers(lock) } else { lock }, RELEASES);
        // Any goroutine may unlock.
        let holders = self.locks.held.iter().enumerate().filter(|(_, held)| held.lock == lock);
        let Some((place, _)) = holders.max_by_key(|(_, held)| held.goroutine == goroutine) else {
            return self.library_locks(stack, false);
        };
        let held = self.locks.held.remove(place);
        if held.goroutine != goroutine {
            self.locks.signals.insert(held.line);
        }
        if matches!(stack.frames(&self.symbols).nth(1), Some((CodeOwner::Primitive, _))) {
            self.locks.suspended.insert(goroutine, held.line);
        }
        if let Some(line) = stack.own_line(&self.symbols) {
            self.goroutines.entry(goroutine).and_modify(|goroutine| goroutine.line = line);
        }
    }

    fn nest(&mut self, new: LockNesting) {
        let [first, second] = new.locks;
        let can_meet = |old: &&LockNesting| {
            let excludes = |one: HeldLock, other: HeldLock| !one.is_shared || !other.is_shared;
            old.locks[0].goroutine != first.goroutine
                && old.guard != new.guard
                && excludes(first, old.locks[1])
                && excludes(second, old.locks[0])
        };
        let opposite = self.locks.nestings.get(&[second.lock, first.lock]).filter(can_meet).map(|old| old.locks);
        if let Some(old) = opposite.filter(|old| self.is_new(LOCK_ORDER, old[1].line, second.line)) {
            let fact = |locks: [HeldLock; 2]| {
                let (place, function) = self.symbols.describe(locks[1].line);
                let [outer, inner] = locks.map(|held| names::lock(self.symbols.line(held.line)));
                Fact::NestedLocks { function, outer, inner, place }
            };
            let evidence = vec![fact(new.locks), fact(old)];
            self.found.push(MonitorFinding { rule: LOCK_ORDER, place: self.symbols.describe(second.line).0, evidence });
        }
        if self.locks.nestings.len() < PAIRS {
            self.locks.nestings.insert([first.lock, second.lock], new);
        }
    }

    /// Describes the locks that will not be released, or not for seconds, and who waits for them. This only explains a run that has failed
    /// anyway, because a wait for a channel might still end.
    pub(in crate::lang::go) fn deadlock(&self, now: Instant) -> Option<MonitorFinding> {
        self.stuck_locks(now).filter(|_| self.killed.is_none())
    }

    pub(in crate::lang::go) fn has_held_lock(&self) -> bool {
        !self.locks.held.is_empty()
    }

    pub(super) fn stuck_locks(&self, now: Instant) -> Option<MonitorFinding> {
        let is_wanted = |held: &&HeldLock| self.goroutines.values().any(|goroutine| goroutine.wants == Some(held.lock));
        let mut stuck: Vec<&HeldLock> =
            self.locks.held.iter().filter(is_wanted).filter(|held| self.is_stuck(held, now, &mut vec![])).collect();
        // The one that waits for no lock holds up the others.
        stuck.order_by_key(|held| self.goroutines.get(&held.goroutine).is_some_and(|holder| holder.wants.is_some()));
        let first = stuck.first()?;
        let holder = self.goroutines.get(&first.goroutine);
        let (rule, line) = match holder {
            // A loop that retries can still end, so this is no deadlock. The sleep can be in any function that the loop calls.
            Some(holder) if matches!(holder.wait.operation, RuntimeOperation::Sleep) => (KEPT_LOCK, first.line),
            Some(holder) => ("deadlock", holder.wait.line),
            None => ("deadlock", first.line),
        };
        let holders = stuck.iter().take(WAITERS).flat_map(|held| self.holder(held, now));
        let mut waiters: BTreeMap<(u32, LineId), usize> = BTreeMap::new();
        for (id, goroutine) in &self.goroutines {
            if let Some(lock) = goroutine.wants.filter(|_| self.locks.of(*id).next().is_none()) {
                *waiters.entry((lock, goroutine.wait.line)).or_default() += 1;
            }
        }
        let waiter = |(&(_, line), &count): (&(u32, LineId), &usize)| {
            let (place, function) = self.symbols.describe(line);
            Fact::WaitsForLock { function, lock: names::lock(self.symbols.line(line)), place, count }
        };
        let mut locks: Vec<u32> = stuck.iter().rev().map(|held| held.lock).collect();
        locks.dedup();
        let waiting =
            locks.into_iter().flat_map(|lock| waiters.range((lock, 1)..=(lock, LineId::MAX)).take(WAITERS).map(waiter));
        Some(MonitorFinding { rule, place: self.symbols.describe(line).0, evidence: holders.chain(waiting).collect() })
    }

    /// Returns whether a goroutine holds a lock that it will not release.
    pub(super) fn keeps_lock(&self, goroutine: GoroutineId) -> bool {
        self.locks.of(goroutine).any(|held| self.is_stuck(held, self.now, &mut vec![]))
    }

    /// `path` contains the goroutines that wait for this holder.
    fn is_stuck(&self, held: &HeldLock, now: Instant, path: &mut Vec<GoroutineId>) -> bool {
        if self.locks.signals.contains(&held.line) {
            return held.since + LONGEST_WAIT < now;
        }
        let Some(holder) = self.goroutines.get(&held.goroutine) else {
            return held.since + Duration::from_millis(200) < now;
        };
        if path.contains(&held.goroutine) {
            return true;
        }
        path.push(held.goroutine);
        let longest_wait = match holder.wait.operation {
            RuntimeOperation::Lock => {
                return self
                    .locks
                    .held
                    .iter()
                    .find(|next| Some(next.lock) == holder.wants)
                    .is_some_and(|next| self.is_stuck(next, now, path));
            }
            // One sleep ends, but a loop can sleep again and again.
            RuntimeOperation::Sleep => return held.since + LONGEST_SLEEP < now,
            RuntimeOperation::Call => return false,
            // The tester's service can take 1 s for a message.
            RuntimeOperation::Send => Duration::from_millis(1_500),
            _ => LONGEST_WAIT,
        };
        holder.wait.since + longest_wait < now
    }

    fn holder(&self, held: &HeldLock, now: Instant) -> Vec<Fact> {
        let (lock, (taken, function)) = (names::lock(self.symbols.line(held.line)), self.symbols.describe(held.line));
        let Some(holder) = self.goroutines.get(&held.goroutine) else {
            return vec![Fact::EndedWithLock { function, lock, place: taken }];
        };
        let (place, waiting) = self.symbols.describe(holder.wait.line);
        let waits_for = match holder.wait.operation {
            RuntimeOperation::Lock => names::lock(self.symbols.line(holder.wait.line)),
            RuntimeOperation::Send => "a receiver".to_owned(),
            RuntimeOperation::Receive | RuntimeOperation::Select => "a channel".to_owned(),
            RuntimeOperation::Sleep => {
                let took = Fact::TookLockLongAgo { function, lock, place: taken, time: now - held.since };
                return vec![took, Fact::SleepsWithLock { function: waiting, place }];
            }
            _ => "another goroutine".to_owned(),
        };
        vec![Fact::WaitsWithLock { function: waiting, waits_for, place, lock, taken }]
    }
}

/// Returns the object through which readers tell the next writer what they have done.
fn of_readers(lock: u32) -> u32 {
    lock.wrapping_add(1)
}
