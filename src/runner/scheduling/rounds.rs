//! Plays a campaign in steps: the runs that its caller names, and the rounds of its [`WorkBudget`].
//!
//! A lab is compiled when its first run is due. It is compiled to faster code when the next run is due, once that pays: for
//! a service, as soon as its short tests have passed, and otherwise after the first runs of all tests.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use super::budget::{RunRound, WorkBudget, WorkUnits, is_expensive};
use super::listener::{CampaignEvent, CampaignListener, TimeEstimate};
use super::schedule::{NextRun, PendingIterations, RunQueue};
use super::session::{CampaignControls, CampaignSession, FinishedAttempt, RunConditions, SessionOptions};
use crate::runner::campaign::CampaignSpec;
use crate::runner::ending::CampaignEnding;
use crate::runner::results::campaign_results::CampaignResults;
use crate::runner::run::run_result::Run;
use crate::runner::storage::progress::CampaignProgress;
use crate::sim::base::Seed;
use crate::tester::cluster::LabKind;
use crate::tester::scenario::TestVariant;

/// The runs that the caller has asked for, by test and iteration. The budget only learns of one when it plans it. So it plans
/// the same runs as without requests.
type EarlyRuns = BTreeMap<(usize, u64), (Run, WorkUnits)>;

/// The work after which the listener gets a new estimate, once the verdict is known.
const BETWEEN_ESTIMATES: WorkUnits = 1_000_000_000;

/// Runs that the caller chooses.
pub(crate) enum RunRequest {
    /// Each is the index of a test, and an iteration. Those that the campaign has played are not played again.
    Play(Vec<(usize, u64)>),
    /// The run of the test with this index and this seed, which comes from another campaign. It gets the iteration 0.
    Repeat(usize, Seed),
}

/// Why a step lacks some of its runs. No further step may follow.
pub(crate) enum HaltReason {
    /// The campaign was interrupted, has reached a limit, or is stuck.
    Stopped,
    NoThreads(io::Error),
}

pub(crate) struct CampaignRunner {
    pub(super) session: Arc<CampaignSession>,
    pub(super) progress: CampaignProgress,
    budget: WorkBudget,
    early: EarlyRuns,
    /// The runs of other campaigns that the caller has asked for, each with the index of its test.
    repeated: Vec<(usize, Seed)>,
    pace: TimeEstimator,
}

impl CampaignRunner {
    pub(crate) fn new(
        campaign: CampaignSpec,
        progress: CampaignProgress,
        controls: CampaignControls,
        options: SessionOptions,
    ) -> CampaignRunner {
        let budget = WorkBudget::new(&campaign.tests, options.skips_later_parts, &options.added);
        let session = CampaignSession::new(campaign, &progress, controls, options);
        CampaignRunner {
            session,
            progress,
            budget,
            early: EarlyRuns::new(),
            repeated: Vec::new(),
            pace: TimeEstimator::default(),
        }
    }

    /// Returns the runs so far, without those that wait for the slow machine.
    pub(crate) fn summary(&self) -> &CampaignResults {
        &self.progress.summary
    }

    /// Estimates the time for the remaining rounds of the budget.
    pub(crate) fn time_estimate(&self) -> TimeEstimate {
        self.pace.time_estimate(&self.session, &self.budget)
    }

    /// Returns the work that these runs have cost.
    pub(crate) fn run(
        &mut self,
        request: RunRequest,
        listener: &mut CampaignListener<'_>,
    ) -> Result<WorkUnits, HaltReason> {
        let (runs, foreign_run) = match request {
            RunRequest::Play(runs) => (runs, None),
            RunRequest::Repeat(test, seed) if self.repeated.contains(&(test, seed)) => return Ok(0),
            RunRequest::Repeat(test, seed) => (vec![(test, 0)], Some((test, seed))),
        };
        let is_played =
            |run: &(usize, u64)| self.early.contains_key(run) || (1..=self.budget.planned(run.0)).contains(&run.1);
        let new: BTreeSet<(usize, u64)> = runs.iter().copied().filter(|run| !is_played(run)).collect();
        let held = &self.session.held_runs() & &BTreeSet::from_iter(runs);
        self.announce(&new, listener);
        self.session.repeated_seed.store(foreign_run.map(|(_, seed)| seed));
        let (schedule, early) = (self.schedule(&(&new | &held)), &mut self.early);
        let mut spent: WorkUnits = 0;
        let mut count = |next: NextRun, played: FinishedAttempt<'_>, _: &mut CampaignListener<'_>| {
            let FinishedAttempt::Finished { result, work, .. } = played else { return };
            spent = spent.saturating_add(work);
            if new.contains(&(next.list, next.item)) {
                early.insert((next.list, next.item), (result.run.clone(), work));
            }
        };
        let performed =
            self.session.perform(schedule, RunConditions::default(), &mut self.progress.summary, listener, &mut count);
        performed.map_err(HaltReason::NoThreads)?;
        self.session.repeated_seed.store(None);
        if let Some((test, seed)) = foreign_run
            && self.early.remove(&(test, 0)).is_some()
        {
            self.repeated.push((test, seed));
        }
        if self.session.stop.reason().is_some() && !self.progress.summary.has_all() {
            Err(HaltReason::Stopped)
        } else {
            Ok(spent)
        }
    }

    /// Plays the first run of each test on the normal machine: the course's verdict, and each kind of targeted fault.
    pub(crate) fn run_first_runs(&mut self, listener: &mut CampaignListener<'_>) -> Result<(), HaltReason> {
        self.play_rounds(true, listener)
    }

    /// Finishes the first runs that wait for the slow machine. From here on, such a repeat follows its run at once.
    pub(crate) fn run_held_runs(&mut self, listener: &mut CampaignListener<'_>) -> Result<(), HaltReason> {
        listener(CampaignEvent::Expects(self.time_estimate()));
        expect_work(&self.session, &self.budget, false);
        let (schedule, session) = (self.schedule(&self.session.held_runs()), &self.session);
        // The budget has counted these runs already.
        let (budget, pace) = (&self.budget, &self.pace);
        let performed = session.perform(
            schedule,
            RunConditions::default(),
            &mut self.progress.summary,
            listener,
            &mut |_, _, listener| {
                listener(CampaignEvent::Expects(pace.time_estimate(session, budget)));
            },
        );
        performed.map_err(HaltReason::NoThreads)?;
        if self.session.held_runs().is_empty() { Ok(()) } else { Err(HaltReason::Stopped) }
    }

    /// Spends the rest of the budget.
    pub(crate) fn run_more_seeds(&mut self, listener: &mut CampaignListener<'_>) -> Result<(), HaltReason> {
        self.play_rounds(false, listener)
    }

    /// Ends the campaign. `steps` is the result of its last step.
    pub(crate) fn finish(
        mut self,
        steps: Result<(), HaltReason>,
        listener: &mut CampaignListener<'_>,
    ) -> io::Result<CampaignResults> {
        if let Err(HaltReason::NoThreads(error)) = steps {
            return Err(error);
        }
        self.session.release_held(&mut self.progress.summary, listener);
        self.progress.summary.skipped = self.budget.skipped();
        if steps.is_ok() {
            self.announce(&BTreeSet::new(), listener);
            self.progress.summary.ending =
                Some(if self.progress.summary.has_all() { CampaignEnding::Complete } else { CampaignEnding::Failures });
        } else {
            self.progress.summary.ending = Some(self.session.stop.reason().unwrap_or(CampaignEnding::Stuck));
        }
        Ok(self.progress.summary)
    }

    fn play_rounds(&mut self, is_for_verdict: bool, listener: &mut CampaignListener<'_>) -> Result<(), HaltReason> {
        listener(CampaignEvent::Expects(self.time_estimate()));
        let next_round = if is_for_verdict { WorkBudget::round_for_verdict } else { WorkBudget::next_round };
        while let Some(round) = next_round(&mut self.budget) {
            self.play_round(round, is_for_verdict, listener).map_err(HaltReason::NoThreads)?;
            // Ctrl-C also ends Go's compiler, which is no error of the solution.
            let is_interrupted = self.session.stop.reason() == Some(CampaignEnding::Interrupted);
            if let Some(builder) = self.session.options.builder.as_ref().filter(|_| !is_interrupted) {
                for (test, planned) in self.session.campaign.tests.iter().enumerate() {
                    if builder.is_broken(&planned.test) {
                        self.budget.withdraw(test);
                    }
                }
            }
            if self.progress.summary.run_count() + (self.session.held_runs().len() as u64) < self.due() {
                return Err(HaltReason::Stopped);
            }
        }
        Ok(())
    }

    fn play_round(
        &mut self,
        round: RunRound,
        is_for_verdict: bool,
        listener: &mut CampaignListener<'_>,
    ) -> io::Result<()> {
        let RunRound { mut runs, allowances } = round;
        for (test, iteration) in runs.clone() {
            if let Some((run, work)) = self.early.remove(&(test, iteration)) {
                self.budget.count(test, &run, work);
                runs.remove(&(test, iteration));
            }
        }
        self.announce(&BTreeSet::new(), listener);
        expect_work(&self.session, &self.budget, is_for_verdict);
        let (schedule, session) = (self.schedule(&runs), &self.session);
        let (budget, pace) = (&mut self.budget, &mut self.pace);
        let conditions = RunConditions { allowances, is_for_verdict };
        session.perform(schedule, conditions, &mut self.progress.summary, listener, &mut |next, played, listener| {
            let FinishedAttempt::Finished { result, work, is_cached } = played else {
                return budget.put_off(next.list, next.item);
            };
            budget.count(next.list, &result.run, work);
            let needs_estimate = pace.add(work, if is_cached { Duration::ZERO } else { result.cpu });
            if is_for_verdict {
                expect_work(session, budget, is_for_verdict);
            }
            if is_for_verdict || needs_estimate {
                listener(CampaignEvent::Expects(pace.time_estimate(session, budget)));
            }
        })
    }

    /// Returns the number of runs that must have finished by now.
    fn due(&self) -> u64 {
        self.budget.due() + (self.early.len() + self.repeated.len()) as u64
    }

    /// Tells the listener how many runs are planned. `coming` are further runs that the caller has asked for.
    fn announce(&mut self, coming: &BTreeSet<(usize, u64)>, listener: &mut CampaignListener<'_>) {
        for (place, test) in self.progress.summary.tests.iter_mut().enumerate() {
            let early = self.early.keys().chain(coming).filter(|(own, _)| *own == place).count() as u64;
            let repeated = self.repeated.iter().filter(|(own, _)| *own == place).count() as u64;
            // A test that waits for a later round is still planned.
            test.planned = Some((self.budget.planned(place) + early + repeated).max(1));
        }
        listener(CampaignEvent::Planned(&self.progress.summary));
    }

    /// Optional tests come last, after the expensive ones. The others have the order of their parts, and there the cheapest comes first. Within the lab of a
    /// service, the test comes first that finds most for its cost.
    fn schedule(&self, runs: &BTreeSet<(usize, u64)>) -> RunQueue {
        let mut order = Vec::new();
        for planned in &self.session.campaign.tests {
            let test = &planned.test;
            let class = if test.has(TestVariant::Optional) {
                3
            } else if is_expensive(test) {
                1 + u8::from(!test.info.is_of_course())
            } else {
                0
            };
            let (part, prospect) = (test.info.part.as_str(), test.cost());
            order.push(match test.lab() {
                LabKind::Raft => (class, part, prospect.events),
                _ => (class, part.trim_end_matches(char::is_alphabetic), prospect.price()),
            });
        }
        let ranks: Vec<u64> =
            order.iter().map(|own| order.iter().filter(|other| *other < own).count() as u64).collect();
        let of_test = |test: usize| {
            let iterations: Vec<u64> = runs.range((test, 0)..=(test, u64::MAX)).map(|(_, one)| *one).collect();
            Box::new(iterations.into_iter()) as PendingIterations
        };
        RunQueue::ranked((0..order.len()).map(of_test), &ranks)
    }
}

/// Tells the builder how much work is worth faster code.
fn expect_work(session: &CampaignSession, budget: &WorkBudget, is_for_verdict: bool) {
    let Some(builder) = &session.options.builder else { return };
    let mut work = Vec::new();
    for (place, planned) in session.campaign.tests.iter().enumerate() {
        if !is_for_verdict {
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
struct TimeEstimator {
    work: WorkUnits,
    time: Duration,
}

impl TimeEstimator {
    /// Returns whether it is time for a new estimate.
    fn add(&mut self, work: WorkUnits, time: Duration) -> bool {
        // Such a run is stuck, and says nothing about the others.
        if work == WorkUnits::MAX {
            return false;
        }
        let before = self.work;
        self.work = self.work.saturating_add(work);
        self.time += time;
        self.work / BETWEEN_ESTIMATES > before / BETWEEN_ESTIMATES
    }

    fn time_estimate(&self, session: &CampaignSession, budget: &WorkBudget) -> TimeEstimate {
        // Until the runs say more, a unit of work takes a nanosecond.
        const ASSUMED_SECONDS: f64 = 0.2;
        let seconds_per_unit = (self.time.as_secs_f64() + ASSUMED_SECONDS) / (self.work as f64 + ASSUMED_SECONDS * 1e9);
        let workers = session.campaign.jobs.min(rayon::current_num_threads());
        let time = |work: WorkUnits| Duration::from_secs_f64(work as f64 * seconds_per_unit / workers as f64);
        let of_tests = (0..session.campaign.tests.len()).map(|test| budget.work_left(test));
        // The slow machine is half of the work of a held run.
        let held: WorkUnits = session.held().values().map(|run| run.cost.work / 2).sum();
        let left = of_tests.fold(held, WorkUnits::saturating_add);
        TimeEstimate { until_verdict: budget.work_until_verdict().map(time), in_all: time(left) }
    }
}
