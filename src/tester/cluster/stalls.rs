//! Decides where goroutines lose the processor for a moment, so that something can happen between two of their statements.
//!
//! Each decision depends on the line and on how often the server has passed it. So a run that is shrunk keeps most stalls. Lines
//! count in the order in which the run first reaches them, so a comment or a moved function changes nothing.

use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use rustc_hash::FxHashMap;

use crate::sim::base::{Instant, PerServer, Random, Seed, ServerId};
use crate::sim::evidence::Fact;

/// A longer stall can cause an election, so it counts as a fault.
pub(crate) const SHORT_STALL: Duration = Duration::from_millis(50);

/// How goroutines stall at random.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum GoroutineStallLevel {
    /// They never do.
    #[default]
    None,
    /// For up to 3 ms, as on a busy laptop.
    Short,
    /// For up to 10 ms, or until the next message arrives. In some runs, also while Raft's lock is held.
    Harsh,
}

/// One stall at a chosen place.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct PlannedStall {
    /// The server.
    pub server: ServerId,
    /// The line, such as `raft/raft.go:101`. Its folders can be missing. If it is empty, any line counts at which Raft's lock is free.
    pub place: String,
    /// How often the server reaches the line up to the stall.
    pub pass: u64,
    /// How long it takes.
    pub time: Duration,
}

/// A stall that begins now.
#[derive(Clone, Copy)]
pub(crate) struct DrawnStall {
    pub(crate) time: Duration,
    /// Whether the next message ends it earlier.
    pub(crate) awaits_message: bool,
    /// Its position among the random stalls, or none if a step has asked for it or it follows `Start`.
    number: Option<usize>,
    /// Whether no step has named its line.
    is_anywhere: bool,
}

/// Random stalls take at most this part of a server's time, after the first `BURST`. Otherwise, a solution that locks very
/// often would seem slow.
const SHARE: u32 = 10;
const BURST: Duration = Duration::from_millis(12);

/// On the normal machine, one of this many calls of `Start` is followed by a stall of so many microseconds.
/// `docs/design/measurements.md` has the measurements.
const PREEMPTED_START: u64 = 2_000;
const PREEMPTION: RangeInclusive<u64> = 5_000..=10_000;

/// The place of a [`PlannedStall`] for a handler that goes on after it has waited long for the result of `Start`.
pub(crate) const AFTER_TIMEOUT: &str = "timeout";

/// Maximum number of chosen stalls that a report names.
const NAMED: usize = 10;

/// The stalls of a run. Clones refer to the same plan.
#[derive(Clone, Default)]
pub(crate) struct StallPlan(Arc<Mutex<StallState>>);

#[derive(Default)]
struct StallState {
    stalling: GoroutineStallLevel,
    /// Whether the run is only played for its stalls, so that it needs many.
    is_dense: bool,
    stalls_after_start: bool,
    random: Option<Random>,
    /// The bits that choose the rate, the length and the places of this run, and those that choose the stalls.
    profile: u64,
    salt: u64,
    /// The bits that stand for each line.
    lines: FxHashMap<String, u64>,
    /// By server and line, how often it was passed.
    passes: FxHashMap<(ServerId, u64), u64>,
    /// When each server will have earned the time of its stalls so far.
    earned: PerServer<Instant>,
    /// The random stalls, each with its beginning.
    drawn: Vec<(Instant, PlannedStall)>,
    chosen: Vec<PlannedStall>,
    /// The chosen stalls that have ended, and for those without a line, that instant. A run can have dozens of these, so
    /// a report only names one that has just ended.
    facts: Vec<(Option<Instant>, Fact)>,
}

impl StallPlan {
    fn open(&self) -> MutexGuard<'_, StallState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn begin(&self, stalling: GoroutineStallLevel, is_dense: bool, mut random: Random) {
        let (profile, salt) = (random.bits(), random.bits());
        *self.open() = StallState { stalling, is_dense, profile, salt, random: Some(random), ..StallState::default() };
    }

    pub(crate) fn stall_after_start(&self) {
        self.open().stalls_after_start = true;
    }

    /// Decides whether a goroutine of a service stalls after `Start`. That wakes other threads, and one can take its processor.
    pub(crate) fn draw_after_start(&self) -> Option<DrawnStall> {
        let plan = &mut *self.open();
        let random = plan.random.as_mut().filter(|_| plan.stalls_after_start)?;
        let time = random.chance(1, PREEMPTED_START).then(|| Duration::from_micros(random.between(PREEMPTION)))?;
        Some(DrawnStall { time, awaits_message: false, number: None, is_anywhere: true })
    }

    /// Returns the chosen stall of a handler that has stopped waiting for its result.
    pub(crate) fn draw_after_timeout(&self, server: ServerId) -> Option<DrawnStall> {
        self.open().take_chosen(server, AFTER_TIMEOUT, || true).map(|drawn| DrawnStall { is_anywhere: true, ..drawn })
    }

    pub(super) fn set(&self, stalling: GoroutineStallLevel) {
        self.open().stalling = stalling;
    }

    pub(super) fn choose(&self, stall: PlannedStall) {
        self.open().chosen.push(stall);
    }

    /// Returns the random stalls so far.
    pub(crate) fn drawn(&self) -> Vec<PlannedStall> {
        self.open().drawn.iter().map(|(_, stall)| stall.clone()).collect()
    }

    /// Returns the number of random stalls up to an instant.
    pub(crate) fn count_until(&self, at: Instant) -> usize {
        self.open().drawn.iter().filter(|(began, _)| *began <= at).count()
    }

    /// Describes the last random stall of a server, if it was shortly before `at`.
    pub(crate) fn last(&self, server: ServerId, at: Instant) -> Option<Fact> {
        let plan = self.open();
        let (began, stall) = plan.drawn.iter().rfind(|(began, stall)| stall.server == server && *began <= at)?;
        (at <= *began + SHORT_STALL).then(|| Fact::LastStall {
            server,
            at: *began,
            time: stall.time,
            line: stall.place.clone(),
        })
    }

    /// Describes the chosen stalls that can have led to a finding at this instant.
    pub(crate) fn facts(&self, at: Option<Instant>) -> Vec<Fact> {
        let matters = |(end, _): &&(Option<Instant>, Fact)| {
            end.zip(at).is_none_or(|(end, at)| (end..=end + SHORT_STALL).contains(&at))
        };
        self.open().facts.iter().filter(matters).take(NAMED).map(|(_, fact)| fact.clone()).collect()
    }

    /// Decides whether a goroutine stalls at a line. `is_locked` tells whether Raft's lock is held.
    pub(crate) fn draw(
        &self,
        server: ServerId,
        place: &str,
        now: Instant,
        is_locked: impl Fn() -> bool,
    ) -> Option<DrawnStall> {
        // Steps cannot choose what happens before the first one.
        let mut plan = (now > Instant::START).then(|| self.open())?;
        plan.take_chosen(server, place, &is_locked).or_else(|| plan.at_random(server, place, now, is_locked))
    }

    /// Notes how long a stall has taken.
    pub(crate) fn ended(&self, drawn: &DrawnStall, now: Instant, time: Duration, fact: impl FnOnce() -> Fact) {
        let mut plan = self.open();
        match drawn.number {
            Some(number) if drawn.awaits_message => plan.drawn[number].1.time = time.min(drawn.time),
            None => plan.facts.push((drawn.is_anywhere.then_some(now), fact())),
            _ => {}
        }
    }
}

impl StallState {
    fn take_chosen(&mut self, server: ServerId, place: &str, is_locked: impl Fn() -> bool) -> Option<DrawnStall> {
        let fits = |wanted: &str| match wanted {
            "" => !is_locked(),
            _ => place.strip_suffix(wanted).is_some_and(|folder| folder.is_empty() || folder.ends_with('/')),
        };
        let is_due = |stall: &mut PlannedStall| {
            let is_here = stall.server == server && fits(&stall.place);
            stall.pass = stall.pass.saturating_sub(is_here.into());
            is_here && stall.pass == 0
        };
        let stall =
            self.chosen.extract_if(.., is_due).filter(|stall| !stall.time.is_zero()).max_by_key(|stall| stall.time)?;
        Some(DrawnStall { time: stall.time, awaits_message: false, number: None, is_anywhere: stall.place.is_empty() })
    }

    fn at_random(
        &mut self,
        server: ServerId,
        place: &str,
        now: Instant,
        is_locked: impl Fn() -> bool,
    ) -> Option<DrawnStall> {
        let [rate, length, places, aim, ..] = self.profile.to_le_bytes().map(usize::from);
        let rates = if self.is_dense { [2, 3, 3, 10].map(Some) } else { [None, Some(3), Some(10), Some(50)] };
        let one_in = rates[rate % 4].filter(|_| self.stalling != GoroutineStallLevel::None)?;
        let line = self.lines.get(place).copied().unwrap_or_else(|| {
            let bits = Seed(self.profile).of_run("line", self.lines.len() as u64).0;
            self.lines.insert(place.to_owned(), bits);
            bits
        });
        // With fewer places, each gets more of the time.
        if !line.is_multiple_of([1, 1, 2, 4][places % 4]) {
            return None;
        }
        let pass = *self.passes.entry((server, line)).and_modify(|pass| *pass += 1).or_insert(1);
        let bits = Seed(self.salt ^ line).of_run("", pass << 8 | server.number() as u64).0;
        let (is_harsh, earned) = (self.stalling == GoroutineStallLevel::Harsh, self.earned.of(server));
        // While Raft's lock is held, the rules cannot read its state.
        if !bits.is_multiple_of(one_in) || *earned > now + BURST * SHARE || !(is_harsh && aim % 8 == 1) && is_locked() {
            return None;
        }
        let longest = if is_harsh { [1_000, 3_000, 10_000] } else { [300, 1_000, 3_000] }[length % 3];
        let awaits_message = is_harsh && aim % 2 == 0;
        let time = Duration::from_micros(if awaits_message { 10_000 } else { 50 + (bits >> 32) % (longest - 50) });
        *earned = now.max(*earned) + time * SHARE;
        self.drawn.push((now, PlannedStall { server, place: place.to_owned(), pass, time }));
        Some(DrawnStall { time, awaits_message, number: Some(self.drawn.len() - 1), is_anywhere: false })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn normal_machine_stalls_after_start_at_the_measured_rate() {
        let plan = StallPlan::default();
        plan.begin(GoroutineStallLevel::None, false, Random::new(1));
        let stalls = || (0..100_000).filter_map(|_| plan.draw_after_start()).count();
        assert_eq!(stalls(), 0);
        plan.stall_after_start();
        assert!((35..=65).contains(&stalls()));
    }

    #[test]
    fn stalls_of_the_course_are_short_and_vary() {
        let totals = (0..40).map(|seed| {
            let plan = StallPlan::default();
            plan.begin(GoroutineStallLevel::Short, false, Random::new(seed));
            let draw = |step: u64| {
                plan.draw(ServerId::new(0), &format!("a.go:{}", step % 20), Instant::from_micros(step * 200), || {
                    step % 2 == 1
                })
            };
            let times: Vec<(u64, Duration)> = (1..5_000).filter_map(|step| Some((step, draw(step)?.time))).collect();
            assert!(times.iter().all(|(step, time)| step % 2 == 0 && time.as_millis() < 3));
            times.iter().map(|(_, time)| time).sum::<Duration>().as_millis()
        });
        let totals: Vec<u128> = totals.collect();
        assert!(
            totals.contains(&0) && (100..=115).contains(totals.iter().max().expect("there are runs")),
            "{totals:?}"
        );
    }
}
