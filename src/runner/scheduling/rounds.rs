//! Plays a check: first the runs that its listener asks for, and then the rounds of its [`Budget`].

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use super::budget::{Allowances, Budget, Work, is_expensive};
use super::schedule::{Schedule, Todo};
use super::session::{Listener, Opening, Played, Session};
use crate::base::Seed;
use crate::cluster::LabKind;
use crate::runner::ending::Ending;
use crate::runner::results::summary::Summary;
use crate::runner::run::run_result::Run;

/// The runs of the opening, by test and iteration. The budget only learns of one when it plans it. So it plans the same runs
/// as without an opening.
type EarlyRuns = BTreeMap<(usize, u64), (Run, Work)>;

pub(super) fn play(
    session: &Arc<Session>,
    budget: Budget,
    summary: &mut Summary,
    listener: &mut dyn Listener,
) -> io::Result<()> {
    let mut check = Check { session, budget, summary, listener, early: EarlyRuns::new(), repeated: Vec::new() };
    if check.open()? {
        check.play_rounds()?;
    }
    Ok(())
}

struct Check<'a> {
    session: &'a Arc<Session>,
    budget: Budget,
    summary: &'a mut Summary,
    listener: &'a mut dyn Listener,
    early: EarlyRuns,
    /// The runs of other campaigns that the opening has played, each with the index of its test.
    repeated: Vec<(usize, Seed)>,
}

impl Check<'_> {
    /// Returns whether the check goes on.
    fn open(&mut self) -> io::Result<bool> {
        let mut spent: Work = 0;
        loop {
            let (test, iterations) = match self.listener.opening(self.summary, spent) {
                Opening::Play(test, iterations) => (test, iterations),
                Opening::Repeat(test, seed) if self.repeated.contains(&(test, seed)) => continue,
                Opening::Repeat(test, seed) => {
                    self.session.repeated_seed.store(Some(seed));
                    (test, vec![0])
                }
                Opening::GoOn => return Ok(true),
                Opening::End => {
                    self.announce(&BTreeSet::new());
                    self.summary.ending =
                        Some(if self.summary.has_all() { Ending::Complete } else { Ending::Failures });
                    return Ok(false);
                }
            };
            let mut runs: BTreeSet<(usize, u64)> = iterations.into_iter().map(|iteration| (test, iteration)).collect();
            runs.retain(|run| !self.early.contains_key(run));
            self.announce(&runs);
            let (schedule, early) = (self.schedule(&runs), &mut self.early);
            self.session.perform(schedule, Allowances::new(), self.summary, self.listener, &mut |next, played| {
                if let Played::Finished(run, work) = played {
                    spent = spent.saturating_add(work);
                    early.insert((next.list, next.item), (run.clone(), work));
                }
            })?;
            if let Some(seed) = self.session.repeated_seed.take()
                && self.early.remove(&(test, 0)).is_some()
            {
                self.repeated.push((test, seed));
            }
            if self.session.stop.reason().is_some() {
                return Ok(false);
            }
        }
    }

    fn play_rounds(&mut self) -> io::Result<()> {
        while let Some(round) = self.budget.next_round() {
            let mut runs = round.runs;
            for (test, iteration) in runs.clone() {
                if let Some((run, work)) = self.early.remove(&(test, iteration)) {
                    self.budget.count(test, &run, work);
                    runs.remove(&(test, iteration));
                }
            }
            self.announce(&BTreeSet::new());
            if round.spends_shares {
                self.expect_work();
            }
            let (schedule, budget) = (self.schedule(&runs), &mut self.budget);
            self.session.perform(schedule, round.allowances, self.summary, self.listener, &mut |next, played| {
                match played {
                    Played::Finished(run, work) => budget.count(next.list, run, work),
                    Played::PutOff => budget.put_off(next.list, next.item),
                }
            })?;
            // Ctrl-C also ends Go's compiler, which is no error of the solution.
            let is_interrupted = self.session.stop.reason() == Some(Ending::Interrupted);
            if let Some(builder) = self.session.options.builder.as_ref().filter(|_| !is_interrupted) {
                for (test, planned) in self.session.campaign.tests.iter().enumerate() {
                    if builder.is_broken(&planned.test) {
                        self.budget.withdraw(test);
                    }
                }
            }
            if self.summary.played() < self.due() {
                break;
            }
        }
        self.summary.skipped = self.budget.skipped();
        if self.summary.played() == self.due() && !self.summary.has_all() {
            self.summary.ending = Some(Ending::Failures);
        }
        Ok(())
    }

    /// Returns the number of runs that must have finished by now.
    fn due(&self) -> u64 {
        self.budget.due() + (self.early.len() + self.repeated.len()) as u64
    }

    /// Tells the listener how many runs are planned. `coming` are further runs of the opening.
    fn announce(&mut self, coming: &BTreeSet<(usize, u64)>) {
        for (place, test) in self.summary.tests.iter_mut().enumerate() {
            let early = self.early.keys().chain(coming).filter(|(own, _)| *own == place).count() as u64;
            let repeated = self.repeated.iter().filter(|(own, _)| *own == place).count() as u64;
            // A test that waits for a later round is still planned.
            test.planned = Some((self.budget.planned(place) + early + repeated).max(1));
        }
        self.listener.planned(self.summary);
    }

    /// Tells the builder how much work is left. If the cache has had all runs of a lab so far, it probably has the others, too.
    fn expect_work(&self) {
        let Some(builder) = &self.session.options.builder else { return };
        let tests = || self.session.campaign.tests.iter().map(|planned| &*planned.test).zip(&self.summary.tests);
        let played: BTreeSet<LabKind> =
            tests().filter(|(_, sums)| sums.cached < sums.played).map(|(test, _)| test.lab()).collect();
        let mut work = Vec::new();
        for (place, (test, _)) in tests().enumerate().filter(|(_, (test, _))| played.contains(&test.lab())) {
            work.push((test, self.budget.work_left(place)));
        }
        builder.expect(&work);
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
