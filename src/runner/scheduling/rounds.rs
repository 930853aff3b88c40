//! Plays a check, one [`Phase`] after the other: the runs that its listener asks for, and the rounds of its [`Budget`].

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use super::budget::{Budget, Round, Work, is_expensive};
use super::listener::{Listener, Outlook, Request};
use super::phase::Phase;
use super::schedule::{Schedule, Todo};
use super::session::{Conditions, Played, Session};
use crate::base::Seed;
use crate::cluster::LabKind;
use crate::runner::ending::Ending;
use crate::runner::results::summary::Summary;
use crate::runner::run::run_result::Run;

/// The runs that the listener has asked for, by test and iteration. The budget only learns of one when it plans it. So it plans
/// the same runs as without requests.
type EarlyRuns = BTreeMap<(usize, u64), (Run, Work)>;

/// The work after which the listener gets a new estimate, once the verdict is known.
const BETWEEN_OUTLOOKS: Work = 1_000_000_000;

pub(super) fn play(
    session: &Arc<Session>,
    budget: Budget,
    summary: &mut Summary,
    listener: &mut dyn Listener,
) -> io::Result<()> {
    let (early, repeated, pace) = (EarlyRuns::new(), Vec::new(), Pace::default());
    let mut check = Check { session, budget, summary, listener, early, repeated, pace };
    let is_whole = check.play_phases()?;
    session.release_held(check.summary, check.listener);
    check.summary.skipped = check.budget.skipped();
    if is_whole {
        check.announce(&BTreeSet::new());
        check.summary.ending = Some(if check.summary.has_all() { Ending::Complete } else { Ending::Failures });
    } else {
        check.summary.ending = Some(session.stop.reason().unwrap_or(Ending::Stuck));
    }
    Ok(())
}

struct Check<'a> {
    session: &'a Arc<Session>,
    budget: Budget,
    summary: &'a mut Summary,
    listener: &'a mut dyn Listener,
    early: EarlyRuns,
    /// The runs of other campaigns that the listener has asked for, each with the index of its test.
    repeated: Vec<(usize, Seed)>,
    pace: Pace,
}

impl Check<'_> {
    /// Returns whether no planned run is missing. So do the other methods that play.
    fn play_phases(&mut self) -> io::Result<bool> {
        for phase in Phase::ORDER {
            self.listener.expects(self.pace.outlook(self.session, &self.budget));
            if !self.listener.begins(phase, self.summary) {
                continue;
            }
            let is_whole = match phase {
                Phase::ReportedRuns | Phase::Fixes => self.play_requests()?,
                Phase::Verdict | Phase::MoreSeeds => self.play_rounds(phase)?,
                Phase::SlowMachine => self.play_held()?,
                // The listener has explained them.
                Phase::FirstFailure | Phase::OtherFailures => true,
            };
            if !is_whole {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn play_requests(&mut self) -> io::Result<bool> {
        let mut spent: Work = 0;
        while let Some(request) = self.listener.request(self.summary, spent) {
            let (runs, foreign_run) = match request {
                Request::Play(runs) => (runs, None),
                Request::Repeat(test, seed) if self.repeated.contains(&(test, seed)) => continue,
                Request::Repeat(test, seed) => (vec![(test, 0)], Some((test, seed))),
            };
            let is_played =
                |run: &(usize, u64)| self.early.contains_key(run) || (1..=self.budget.planned(run.0)).contains(&run.1);
            let new: BTreeSet<(usize, u64)> = runs.iter().copied().filter(|run| !is_played(run)).collect();
            let held = &self.session.held_runs() & &BTreeSet::from_iter(runs);
            self.announce(&new);
            self.session.repeated_seed.store(foreign_run.map(|(_, seed)| seed));
            let (schedule, early) = (self.schedule(&(&new | &held)), &mut self.early);
            let conditions = Conditions::default();
            self.session.perform(schedule, conditions, self.summary, self.listener, &mut |next, played, _| {
                let Played::Finished { result, work, .. } = played else { return };
                spent = spent.saturating_add(work);
                if new.contains(&(next.list, next.item)) {
                    early.insert((next.list, next.item), (result.run.clone(), work));
                }
            })?;
            self.session.repeated_seed.store(None);
            if let Some((test, seed)) = foreign_run
                && self.early.remove(&(test, 0)).is_some()
            {
                self.repeated.push((test, seed));
            }
            if self.session.stop.reason().is_some() && !self.summary.has_all() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn play_rounds(&mut self, phase: Phase) -> io::Result<bool> {
        let next_round = if phase == Phase::Verdict { Budget::round_for_verdict } else { Budget::next_round };
        while let Some(round) = next_round(&mut self.budget) {
            self.play_round(round, phase)?;
            // Ctrl-C also ends Go's compiler, which is no error of the solution.
            let is_interrupted = self.session.stop.reason() == Some(Ending::Interrupted);
            if let Some(builder) = self.session.options.builder.as_ref().filter(|_| !is_interrupted) {
                for (test, planned) in self.session.campaign.tests.iter().enumerate() {
                    if builder.is_broken(&planned.test) {
                        self.budget.withdraw(test);
                    }
                }
            }
            if self.summary.played() + (self.session.held_runs().len() as u64) < self.due() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn play_round(&mut self, Round { mut runs, allowances }: Round, phase: Phase) -> io::Result<()> {
        for (test, iteration) in runs.clone() {
            if let Some((run, work)) = self.early.remove(&(test, iteration)) {
                self.budget.count(test, &run, work);
                runs.remove(&(test, iteration));
            }
        }
        self.announce(&BTreeSet::new());
        expect_work(self.session, &self.budget, phase);
        let (schedule, session) = (self.schedule(&runs), self.session);
        let (budget, pace) = (&mut self.budget, &mut self.pace);
        let is_for_verdict = phase == Phase::Verdict;
        let conditions = Conditions { allowances, is_for_verdict };
        session.perform(schedule, conditions, self.summary, self.listener, &mut |next, played, listener| {
            let Played::Finished { result, work, is_cached } = played else {
                return budget.put_off(next.list, next.item);
            };
            budget.count(next.list, &result.run, work);
            let needs_outlook = pace.add(work, if is_cached { Duration::ZERO } else { result.cpu });
            if is_for_verdict {
                expect_work(session, budget, phase);
            }
            if is_for_verdict || needs_outlook {
                listener.expects(pace.outlook(session, budget));
            }
        })
    }

    /// Finishes the runs that wait for the slow machine. The budget has counted them already.
    fn play_held(&mut self) -> io::Result<bool> {
        expect_work(self.session, &self.budget, Phase::SlowMachine);
        let (schedule, session) = (self.schedule(&self.session.held_runs()), self.session);
        let (budget, pace) = (&self.budget, &self.pace);
        session.perform(schedule, Conditions::default(), self.summary, self.listener, &mut |_, _, listener| {
            listener.expects(pace.outlook(session, budget));
        })?;
        Ok(self.session.held_runs().is_empty())
    }

    /// Returns the number of runs that must have finished by now.
    fn due(&self) -> u64 {
        self.budget.due() + (self.early.len() + self.repeated.len()) as u64
    }

    /// Tells the listener how many runs are planned. `coming` are further runs that it has asked for.
    fn announce(&mut self, coming: &BTreeSet<(usize, u64)>) {
        for (place, test) in self.summary.tests.iter_mut().enumerate() {
            let early = self.early.keys().chain(coming).filter(|(own, _)| *own == place).count() as u64;
            let repeated = self.repeated.iter().filter(|(own, _)| *own == place).count() as u64;
            // A test that waits for a later round is still planned.
            test.planned = Some((self.budget.planned(place) + early + repeated).max(1));
        }
        self.listener.planned(self.summary);
    }

    /// Expensive tests come last. The others have the order of their parts, and there the cheapest comes first. Within the lab of a
    /// service, the test comes first that finds most for its cost.
    fn schedule(&self, runs: &BTreeSet<(usize, u64)>) -> Schedule {
        let mut order = Vec::new();
        for planned in &self.session.campaign.tests {
            let test = &planned.test;
            let class = if is_expensive(test) { 1 + u8::from(!test.info.is_of_course()) } else { 0 };
            let (part, prospect) = (test.info.part.as_str(), test.prospect());
            order.push(match test.lab() {
                LabKind::Raft => (class, part, prospect.events),
                _ => (class, part.trim_end_matches(char::is_alphabetic), prospect.price()),
            });
        }
        let ranks: Vec<u64> =
            order.iter().map(|own| order.iter().filter(|other| *other < own).count() as u64).collect();
        let of_test = |test: usize| {
            let iterations: Vec<u64> = runs.range((test, 0)..=(test, u64::MAX)).map(|(_, one)| *one).collect();
            Box::new(iterations.into_iter()) as Todo
        };
        Schedule::ranked((0..order.len()).map(of_test), &ranks)
    }
}

/// Tells the builder how much work is worth faster code in this phase.
fn expect_work(session: &Session, budget: &Budget, phase: Phase) {
    let Some(builder) = &session.options.builder else { return };
    let mut work = Vec::new();
    for (place, planned) in session.campaign.tests.iter().enumerate() {
        if phase != Phase::Verdict {
            work.push((&*planned.test, budget.work_left(place)));
        } else if budget.has_passed_short_tests(planned.test.lab()) {
            // The verdict waits for the compiler, so its own runs must pay for at least half of that.
            work.push((&*planned.test, budget.work_left(place).min(budget.work_of_first_run(place).saturating_mul(2))));
        }
    }
    builder.expect(&work);
}

/// The processor time that this machine has needed for the work so far.
#[derive(Default)]
struct Pace {
    work: Work,
    time: Duration,
}

impl Pace {
    /// Returns whether it is time for a new estimate.
    fn add(&mut self, work: Work, time: Duration) -> bool {
        // Such a run is stuck, and says nothing about the others.
        if work == Work::MAX {
            return false;
        }
        let before = self.work;
        self.work = self.work.saturating_add(work);
        self.time += time;
        self.work / BETWEEN_OUTLOOKS > before / BETWEEN_OUTLOOKS
    }

    fn outlook(&self, session: &Session, budget: &Budget) -> Outlook {
        // Until the runs say more, a unit of work takes a nanosecond.
        const ASSUMED_SECONDS: f64 = 0.2;
        let seconds_per_unit = (self.time.as_secs_f64() + ASSUMED_SECONDS) / (self.work as f64 + ASSUMED_SECONDS * 1e9);
        let workers = session.campaign.jobs.min(rayon::current_num_threads());
        let time = |work: Work| Duration::from_secs_f64(work as f64 * seconds_per_unit / workers as f64);
        let of_tests = (0..session.campaign.tests.len()).map(|test| budget.work_left(test));
        // The slow machine is half of the work of a held run.
        let held: Work = session.held().values().map(|run| run.cost.work / 2).sum();
        let left = of_tests.fold(held, Work::saturating_add);
        Outlook { until_verdict: budget.work_until_verdict().map(time), in_all: time(left) }
    }
}
