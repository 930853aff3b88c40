//! Plans the runs of a check that show whether the open problems are still there.
//!
//! It first repeats the reported run of each error. Later, for one problem after the other, it repeats further runs that have
//! shown it, and then plays new ones of the test that can confirm a fix with the least work. Work is counted, so the number of
//! workers changes nothing.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};

use super::fixes::verify_fix;
use super::locate::diagnose;
use super::plan::{GoingBack, Plan};
use crate::analysis::diagnosis::Diagnoses;
use crate::analysis::history::{
    ChangedProblem, ExampleRun, HistoryEntry, Occurrence, ProblemChange, ProblemTracker, RerunOutcome,
};
use crate::runner::{CampaignResults, RunRequest, RunResult, WorkUnits, usual_work};
use crate::sim::base::{OrderBy as _, Seed};
use crate::tester::cluster::LabKind;

/// The work for confirming all fixes, which takes about so many seconds of CPU time.
const SECONDS: u64 = 30;
const SECOND: WorkUnits = 1_000_000_000;

/// The work for the problems without an edit if the first one is still there. The student may have fixed one from elsewhere.
const AFTER_FIRST: WorkUnits = 3 * SECOND;

/// The percentage of the remaining work that an error may use, and the same for a warning.
const SHARE_OF_ERROR: WorkUnits = 70;
const SHARE_OF_WARNING: WorkUnits = 10;

/// Maximum number of a problem's runs that are repeated. All but the first must take less than a second.
const REPEATED: usize = 3;

/// A fix can make a problem rare that was always there. So while the work is small, a test gets enough runs to show a rate of 10 %.
const THOROUGH_RUNS: u64 = 30;
const THOROUGH_WORK: WorkUnits = 2 * SECOND;

/// If fewer than one in so many new runs counts, another problem is in the way, or the check is blind.
const HOPELESS: u64 = 4;

/// Number of iterations among which a round looks for runs that would count. Some tests are never in a rule's sample.
const CANDIDATES: usize = 100_000;

pub(crate) struct ProblemRerunPlan {
    how: GoingBack,
    /// Those that the student has probably just worked on come first.
    waiting: VecDeque<ProblemReruns>,
    /// The work for confirming the problems that are settled.
    spent: WorkUnits,
    /// What may have been spent when the problems without an edit are settled.
    total: WorkUnits,
    /// The problem at which the check ends if it is still there.
    first: Option<usize>,
    ends_check: bool,
}

/// The runs for one problem.
struct ProblemReruns {
    /// Its place in the record.
    problem: usize,
    is_edited: bool,
    /// Whether its first run is to be repeated before all else.
    is_urgent: bool,
    /// The runs that are yet to be repeated, each with the index of its test. The reported one comes first.
    repeats: VecDeque<(usize, ExampleRun)>,
    /// The urgent run, while it is being played.
    awaited: Option<(usize, ExampleRun)>,
    /// The tests whose runs can confirm a fix, the cheapest first. Each is a sighting's place, and the index of its test.
    confirming: Vec<(usize, usize)>,
    /// The number of new runs of the first of them, and the last iteration.
    played: u64,
    last_iteration: u64,
    /// The runs that have been diagnosed for it.
    diagnosed: Vec<Seed>,
    /// The index of its first run's test, that test's lab, and whether the run usually takes less than a second.
    test: usize,
    lab: LabKind,
    is_cheap: bool,
}

/// What a check has found so far.
pub(crate) struct FindingsSoFar<'a> {
    pub(crate) summary: &'a CampaignResults,
    /// The diagnoses so far. Those that decide whether a problem is still there are added.
    pub(crate) locations: &'a mut Diagnoses,
    pub(crate) interrupted: &'a AtomicBool,
}

impl ProblemRerunPlan {
    /// Returns none if the campaign does not go back, or has no test of the open problems.
    pub(crate) fn plan(plan: &Plan, tracker: &ProblemTracker) -> Option<ProblemRerunPlan> {
        let how = plan.schedule.going_back?;
        let open = tracker.open().filter(|(_, entry)| entry.is_error || how.includes_warnings);
        let mut visits: Vec<ProblemReruns> =
            open.filter_map(|(place, _)| ProblemReruns::plan(plan, tracker, place)).collect();
        let first = visits.first()?.problem;
        // A student who has worked on another lab knows that this problem is still there.
        let entry = tracker.entry(first);
        let may_end = how.may_end_early && entry.is_error && !entry.is_fully_checked(tracker.code());
        let may_end = may_end && !plan.selection.tests[visits[0].test].test.info.is_challenge();
        visits.order_by_key(|visit| (tracker.entry(visit.problem).has_passed_again(), !visit.is_edited));
        Some(ProblemRerunPlan {
            how,
            waiting: visits.into(),
            spent: 0,
            total: SECONDS * SECOND,
            first: may_end.then_some(first),
            ends_check: how.only_confirms,
        })
    }

    /// Returns the number of problems that are not settled.
    pub(crate) fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// Returns the place of the problem that gets the current runs.
    pub(crate) fn current(&self) -> Option<usize> {
        Some(self.waiting.front()?.problem)
    }

    /// Returns the index of the test that comes first. Returns none if the check begins with its verdict.
    pub(crate) fn first_test(&self) -> Option<usize> {
        let urgent = self.waiting.iter().find(|visit| visit.is_urgent);
        Some(urgent.or(self.waiting.front().filter(|_| self.ends_check))?.test)
    }

    /// Returns whether the check plays nothing else.
    pub(crate) fn ends_check(&self) -> bool {
        self.ends_check
    }

    /// Returns the next reported runs of errors. Those with the seed of this campaign are played together.
    pub(crate) fn reported_runs(&mut self, plan: &Plan) -> Option<RunRequest> {
        let mut own_runs = Vec::new();
        for visit in self.waiting.iter_mut().filter(|visit| visit.is_urgent) {
            if let RunRequest::Play(runs) = repeat(plan, visit.repeats[0]) {
                own_runs.extend(runs);
                visit.await_first_run();
            }
        }
        if !own_runs.is_empty() {
            return Some(RunRequest::Play(own_runs));
        }
        let foreign = self.waiting.iter().find(|visit| visit.is_urgent)?.repeats[0];
        for visit in self.waiting.iter_mut().filter(|visit| visit.is_urgent && visit.repeats[0] == foreign) {
            visit.await_first_run();
        }
        Some(repeat(plan, foreign))
    }

    /// Returns the places of the problems whose reported run this is, each with what has become of that run.
    pub(crate) fn answers(
        &mut self,
        plan: &Plan,
        tracker: &ProblemTracker,
        result: &RunResult,
    ) -> Vec<(usize, RerunOutcome)> {
        let is_this_run = |(test, example): &mut (usize, ExampleRun)| {
            let has_seed = [example.seed, example.seed.with_delayed_schedule()].contains(&result.seed);
            has_seed && plan.selection.tests[*test].test.info == result.test
        };
        let mut answers = Vec::new();
        for visit in &mut self.waiting {
            if visit.awaited.take_if(is_this_run).is_some()
                && let Some(repetition) = tracker.repetition(visit.problem, result)
            {
                answers.push((visit.problem, repetition));
            }
        }
        answers
    }

    /// Diagnoses the runs that can show the problem at a place. Returns whether one of them does.
    pub(crate) fn is_still_there(
        &mut self,
        place: usize,
        plan: &Plan,
        tracker: &mut ProblemTracker,
        findings: &mut FindingsSoFar<'_>,
    ) -> bool {
        if let Some(visit) = self.waiting.iter_mut().find(|visit| visit.problem == place) {
            visit.recognise(plan, tracker, findings);
        }
        tracker.is_seen(place)
    }

    /// Returns the first problem if the reported runs show that it is still there. The check then only confirms other fixes.
    pub(crate) fn end_at_first_problem(
        &mut self,
        plan: &Plan,
        tracker: &mut ProblemTracker,
        findings: &mut FindingsSoFar<'_>,
    ) -> Option<ChangedProblem> {
        let place = self.waiting.iter().position(|visit| Some(visit.problem) == self.first)?;
        self.waiting[place].recognise(plan, tracker, findings);
        // If it has only been a warning so far, ending here would let the check pass without its tests.
        if tracker.change(self.waiting[place].problem) != Some(ProblemChange::StillThere)
            || findings.summary.failed() == 0
        {
            return None;
        }
        let first = self.waiting.remove(place)?;
        // Runs of another lab are not worth the wait.
        self.waiting.retain(|other| other.is_edited || other.lab == first.lab && other.is_cheap);
        self.total = AFTER_FIRST;
        self.ends_check = true;
        Some(tracker.settle(first.problem, false))
    }

    /// Estimates the work that the remaining fixes need.
    pub(crate) fn work_left(&self, plan: &Plan, tracker: &ProblemTracker) -> WorkUnits {
        let work_of = |visit: &ProblemReruns| match (tracker.change(visit.problem), visit.confirming.first()) {
            (Some(ProblemChange::Unconfirmed { runs, needed }), Some(&(_, test))) => {
                (needed - runs).saturating_mul(usual_work(&plan.selection.tests[test].test))
            }
            _ => 0,
        };
        let work = self.waiting.iter().map(work_of).fold(0, WorkUnits::saturating_add);
        if self.how.only_confirms { work } else { work.min((SECONDS * SECOND).saturating_sub(self.spent)) }
    }

    /// Returns the next runs that can confirm a fix, and the problems that have just been settled. `spent` is the work of all such
    /// runs so far.
    pub(crate) fn confirm(
        &mut self,
        plan: &Plan,
        tracker: &mut ProblemTracker,
        findings: &mut FindingsSoFar<'_>,
        spent: WorkUnits,
    ) -> (Option<RunRequest>, Vec<ChangedProblem>) {
        let mut settled = Vec::new();
        while let Some(mut visit) = self.waiting.pop_front() {
            // The tests of a lab that does not compile would be asked for again and again.
            if plan.solution.failed_build().is_some() && visit.has_broken_test(plan) {
                continue;
            }
            visit.recognise(plan, tracker, findings);
            if let Some(runs) = self.runs_for(&mut visit, plan, tracker, spent) {
                self.waiting.push_front(visit);
                return (Some(runs), settled);
            }
            verify_fix(plan, tracker, visit.problem, findings.locations, findings.interrupted.load(Ordering::Relaxed));
            settled.push(tracker.settle(visit.problem, self.how.limit.is_none() && !self.ends_check));
            self.spent = spent;
        }
        (None, settled)
    }

    /// Returns none if the problem is settled.
    fn runs_for(
        &self,
        visit: &mut ProblemReruns,
        plan: &Plan,
        tracker: &ProblemTracker,
        spent: WorkUnits,
    ) -> Option<RunRequest> {
        let entry = tracker.entry(visit.problem);
        if matches!(tracker.change(visit.problem), Some(ProblemChange::StillThere | ProblemChange::Back)) {
            return None;
        }
        let total = if visit.is_edited { SECONDS * SECOND } else { self.total };
        let left = total.saturating_sub(self.spent);
        let is_due = left > 0 || visit.is_edited || self.how.only_confirms;
        if is_due && let Some(run) = visit.repeats.pop_front() {
            return Some(repeat(plan, run));
        }
        let allowed = if self.how.only_confirms {
            WorkUnits::MAX
        } else if entry.is_postponed(tracker.code()) {
            0
        } else {
            left / 100 * if entry.is_error { SHARE_OF_ERROR } else { SHARE_OF_WARNING }
        };
        visit.new_runs(plan, tracker, self.how.limit, spent.saturating_sub(self.spent), allowed)
    }
}

fn repeat(plan: &Plan, (test, ExampleRun { seed, iteration }): (usize, ExampleRun)) -> RunRequest {
    let own_seed = plan.selection.tests[test].test.info.seed_of_run(plan.schedule.seed, iteration);
    let is_own = iteration > 0 && seed == own_seed;
    if is_own { RunRequest::Play(vec![(test, iteration)]) } else { RunRequest::Repeat(test, seed) }
}

impl ProblemReruns {
    fn plan(plan: &Plan, tracker: &ProblemTracker, problem: usize) -> Option<ProblemReruns> {
        let (entry, code) = (tracker.entry(problem), tracker.code());
        let work_of = |test: usize| usual_work(&plan.selection.tests[test].test);
        let mut selected: Vec<(usize, usize)> = Vec::new();
        for (place, sighting) in entry.sightings.iter().enumerate().filter(|(_, one)| !one.has_changed_test(code)) {
            selected.extend(plan.selection.index_of(&sighting.test).map(|test| (place, test)));
        }
        selected.order_by_key(|&(place, test)| entry.needed(entry.sightings[place].rate, code) * work_of(test));

        let has_reported = selected.iter().any(|(place, _)| *place == 0);
        let can_be_fixed = has_reported && !entry.is_in(code);
        let mut confirming = selected.clone();
        confirming.retain(|(place, _)| can_be_fixed && *place < entry.confirming(code).len());

        selected.order_by_key(|(place, _)| *place != 0);
        let &(_, first) = selected.first()?;
        selected.retain(|(_, test)| *test == first || work_of(*test) < SECOND);
        Some(ProblemReruns {
            problem,
            is_edited: entry.is_edited(code),
            is_urgent: entry.is_error || plan.selection.rules.strict,
            repeats: selected
                .iter()
                .take(REPEATED)
                .map(|&(place, test)| (test, entry.sightings[place].example))
                .collect(),
            awaited: None,
            confirming,
            played: 0,
            last_iteration: 0,
            diagnosed: Vec::new(),
            test: first,
            lab: plan.selection.tests[first].test.lab(),
            is_cheap: work_of(first) < SECOND,
        })
    }

    fn await_first_run(&mut self) {
        self.is_urgent = false;
        self.awaited = self.repeats.pop_front();
    }

    fn has_broken_test(&self, plan: &Plan) -> bool {
        let repeated = self.repeats.iter().map(|(test, _)| *test);
        let mut tests = repeated.chain(self.confirming.iter().map(|(_, test)| *test));
        tests.any(|test| plan.solution.build(&plan.selection.tests[test].test).is_err())
    }

    /// Diagnoses runs that can show the problem, until one does. The identity of a problem depends on its diagnosis.
    fn recognise(&mut self, plan: &Plan, tracker: &mut ProblemTracker, findings: &mut FindingsSoFar<'_>) {
        let entry = tracker.entry(self.problem);
        let alike = findings.summary.symptoms.all().filter(|symptom| entry.can_be(&symptom.finding));
        // The example of a symptom can be a run with another cause, so the problem's own runs come first.
        let own = tracker.suspect(self.problem).into_iter();
        let suspects: Vec<RunResult> = own.chain(alike.map(|symptom| &symptom.result)).cloned().collect();
        for suspect in suspects {
            if tracker.is_seen(self.problem) || self.diagnosed.contains(&suspect.seed) {
                continue;
            }
            self.diagnosed.push(suspect.seed);
            let single = diagnose(plan, &suspect, std::mem::take(findings.locations), findings.interrupted);
            tracker.recognise(&single.problems());
            *findings.locations = single.diagnoses;
        }
    }

    /// Returns the next round, up to the iteration `limit`. The problem has cost `spent` of the work that is `allowed`.
    fn new_runs(
        &mut self,
        plan: &Plan,
        tracker: &ProblemTracker,
        limit: Option<u64>,
        spent: WorkUnits,
        allowed: WorkUnits,
    ) -> Option<RunRequest> {
        let (entry, code, change) = (tracker.entry(self.problem), tracker.code(), tracker.change(self.problem));
        let &(place, test) = self.confirming.first()?;
        let sighting = &entry.sightings[place];
        let is_hopeless = self.played >= HOPELESS * (sighting.passes(code) + 1);
        if spent >= allowed || change == Some(ProblemChange::Hidden) || is_hopeless {
            return None;
        }
        if sighting.is_ambiguous(code) {
            self.confirming.remove(0);
            self.played = 0;
            self.last_iteration = 0;
            return self.new_runs(plan, tracker, limit, spent, allowed);
        }
        let (config, planned) = (plan.config(), &plan.selection.tests[test].test);
        let each = spent.checked_div(self.played).unwrap_or(usual_work(planned)).max(1);
        let wanted = self.missing_runs(entry, sighting, tracker, spent, each).min(((allowed - spent) / each).max(1));
        let would_count = |iteration: &u64| {
            let seed = planned.info.seed_of_run(plan.schedule.seed, *iteration);
            sighting.would_count(code, plan.schedule.seed, *iteration, seed)
                && (!sighting.has_sampled_rule() || config.has_in_sample(planned, seed))
        };
        // Up to a limit, the check would play the old iterations anyway.
        let last_old = if limit.is_some() { 0 } else { sighting.last_tried(plan.schedule.seed) };
        let candidates = self.last_iteration.max(last_old).saturating_add(1)..=limit.unwrap_or(u64::MAX - 1);
        let iterations: Vec<u64> = candidates.take(CANDIDATES).filter(would_count).take(wanted as usize).collect();
        self.last_iteration = *iterations.last()?;
        self.played += iterations.len() as u64;
        Some(RunRequest::Play(iterations.into_iter().map(|iteration| (test, iteration)).collect()))
    }

    /// Returns the size of the next round, if `each` run takes so much work.
    fn missing_runs(
        &self,
        entry: &HistoryEntry,
        sighting: &Occurrence,
        tracker: &ProblemTracker,
        spent: WorkUnits,
        each: WorkUnits,
    ) -> u64 {
        let passes = sighting.passes(tracker.code());
        let missing = if matches!(tracker.change(self.problem), Some(ProblemChange::Fixed { .. })) {
            THOROUGH_RUNS.saturating_sub(passes).min(THOROUGH_WORK.saturating_sub(spent) / each)
        } else {
            entry.needed(sighting.rate, tracker.code()).saturating_sub(passes)
        };
        // Small rounds end soon after a run that shows the problem.
        missing.min((self.played / 2).max(2))
    }
}
