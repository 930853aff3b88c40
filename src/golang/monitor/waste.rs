//! Goroutines that waste the processor or memory.

use std::collections::BTreeMap;
use std::time::Duration;

use super::Monitor;
use super::goroutine::Operation;
use super::stack::Stack;
use super::symbols::LineId;
use crate::base::Instant;
use crate::fact::internal::Fact;
use crate::oracle::goroutines::{BUSY_WAITING, GOROUTINE_LEAK, LOOP_AFTER_KILL};

/// Number of interruptions in a row that mean busy waiting. They take about 100 ms, which no real work needs.
const INTERRUPTIONS: u32 = 100;

/// Goroutines leak if this many of one line are older than any call can be, and if they began in three different seconds.
const LEAKED: usize = 50;
const AGE: Duration = Duration::from_secs(10);

/// Number of waits at one line after `Kill` that mean a loop.
const ROUNDS: u32 = 3;

impl Monitor {
    /// Notes that the runtime interrupts a goroutine, because it does not wait.
    pub(super) fn busy(&mut self, stack: Stack<'_>) {
        let Some(goroutine) = self.goroutines.get_mut(&stack.goroutine) else { return };
        (goroutine.is_interrupted, goroutine.interruptions) = (true, goroutine.interruptions + 1);
        if goroutine.interruptions == INTERRUPTIONS
            && let Some(line) = stack.line(&self.symbols)
        {
            self.report(BUSY_WAITING, line, |place, function| Fact::BusyWaiting { function, place });
        }
    }

    /// Looks for leaked goroutines once per second.
    pub(super) fn count_goroutines(&mut self) {
        if self.now < self.next_census {
            return;
        }
        self.next_census = self.now + Duration::from_secs(1);
        let mut births: BTreeMap<(LineId, LineId), Vec<u64>> = BTreeMap::new();
        for goroutine in self.goroutines.values().filter(|goroutine| goroutine.born + AGE < self.now) {
            // The tester can hold calls for any time, and a lock that is never released is a deadlock.
            if !matches!(goroutine.wait.operation, Operation::Call | Operation::Lock) && goroutine.wait.line != 0 {
                births
                    .entry((goroutine.wait.line, goroutine.origin))
                    .or_default()
                    .push(goroutine.born.as_micros() / 1_000_000);
            }
        }
        for ((line, origin), mut seconds) in births {
            let count = seconds.len();
            seconds.sort_unstable();
            seconds.dedup();
            if count >= LEAKED && seconds.len() >= 3 {
                let started = (origin != 0).then(|| self.symbols.describe(origin).0);
                self.report(GOROUTINE_LEAK, line, |place, function| Fact::GoroutinesPileUp {
                    count,
                    age: AGE,
                    function,
                    place,
                    started,
                });
            }
        }
    }

    pub(in crate::golang) fn kill(&mut self, now: Instant) {
        self.killed = Some(now);
    }

    /// Reports the loops that still run, a while after `Kill`.
    pub(in crate::golang) fn find_survivors(&mut self, now: Instant) {
        let time = now - self.killed.unwrap_or(now);
        let active = self.goroutines.values().filter(|goroutine| now <= goroutine.wait.since + time / 2);
        let mut lines: Vec<LineId> = active
            .filter_map(|goroutine| goroutine.late_waits.iter().find(|(_, count)| *count >= ROUNDS))
            .map(|(line, _)| *line)
            .collect();
        // The course's own clerks never give up.
        lines.retain(|line| self.symbols.line(*line).receiver != "Clerk");
        lines.sort_unstable();
        for line in lines {
            self.report(LOOP_AFTER_KILL, line, |place, function| Fact::RunsAfterKill { function, place, time });
        }
    }
}
