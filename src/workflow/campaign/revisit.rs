//! Plans the runs with which a check begins: those that show whether the open problems are still there.
//!
//! For one problem after the other, it repeats the runs that have shown it, and then plays new ones of the test that can confirm a
//! fix with the least work. Work is counted, so the number of workers changes nothing.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};

use super::locate::{diagnose, locate, verify_fix};
use super::plan::{GoingBack, Plan};
use crate::base::OrderBy as _;
use crate::cluster::LabKind;
use crate::memory::{Change, Changed, Entry, Example, Sighting, Tracker};
use crate::runner::internal::{Locations, Opening, Summary, Work, usual_work};

/// The work for all problems, which takes about so many seconds of CPU time.
pub(crate) const SECONDS: u64 = 30;
const SECOND: Work = 1_000_000_000;

/// The work for the problems without an edit if the first one is still there. The student may have fixed one from elsewhere.
const AFTER_FIRST: Work = 3 * SECOND;

/// The percentage of the remaining work that an error may use, and the same for a warning.
const SHARE_OF_ERROR: Work = 70;
const SHARE_OF_WARNING: Work = 10;

/// Maximum number of a problem's runs that are repeated. All but the first must take less than a second.
const REPEATED: usize = 3;

/// A fix can make a problem rare that was always there. So while the work is small, a test gets enough runs to show a rate of 10 %.
const THOROUGH_RUNS: u64 = 30;
const THOROUGH_WORK: Work = 2 * SECOND;

/// If fewer than one in so many new runs counts, another problem is in the way, or the check is blind.
const HOPELESS: u64 = 4;

/// Number of iterations among which a round looks for runs that would count. Some tests are never in a rule's sample.
const CANDIDATES: usize = 100_000;

pub(crate) struct Revisit {
    how: GoingBack,
    /// Those whose functions the student has edited come first.
    waiting: VecDeque<Visit>,
    /// The work of the problems that are settled.
    spent: Work,
    /// What may have been spent when the problems without an edit are settled.
    total: Work,
    /// The problem at which the check ends if it is still there.
    first: Option<usize>,
    ends_check: bool,
    /// The diagnoses of its runs.
    pub(crate) locations: Locations,
}

/// The runs for one problem.
struct Visit {
    /// Its place in the record.
    problem: usize,
    is_edited: bool,
    /// The runs that are yet to be repeated, each with the index of its test. The reported one comes first.
    repeats: VecDeque<(usize, Example)>,
    /// The tests whose runs can confirm a fix, the cheapest first. Each is a sighting's place, and the index of its test.
    confirming: Vec<(usize, usize)>,
    /// The number of new runs of the first of them, and the last iteration.
    played: u64,
    last_iteration: u64,
    has_diagnosed_suspect: bool,
    /// The lab of its first run, and whether that usually takes less than a second.
    lab: LabKind,
    is_cheap: bool,
}

impl Revisit {
    /// Returns none if the campaign does not go back, or has no test of the open problems.
    pub(crate) fn plan(plan: &Plan, tracker: &Tracker) -> Option<Revisit> {
        let how = plan.schedule.going_back?;
        let open = tracker.open().filter(|(_, entry)| entry.is_error || how.includes_warnings);
        let mut visits: Vec<Visit> = open.filter_map(|(place, _)| Visit::plan(plan, tracker, place)).collect();
        let first = visits.first()?.problem;
        // A student who has worked on another lab knows that this problem is still there.
        let entry = tracker.entry(first);
        let may_end = how.may_end_early && entry.is_error && !entry.is_fully_checked(tracker.code());
        let is_required = |(test, _): &(usize, Example)| !plan.selection.tests[*test].test.info.is_challenge();
        let may_end = may_end && visits[0].repeats.front().is_none_or(is_required);
        visits.order_by_key(|visit| !visit.is_edited);
        Some(Revisit {
            how,
            waiting: visits.into(),
            spent: 0,
            total: SECONDS * SECOND,
            first: may_end.then_some(first),
            ends_check: how.only_confirms,
            locations: Locations::default(),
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

    /// Returns the index of the test that comes first, before any run is played.
    pub(crate) fn first_test(&self) -> usize {
        self.waiting[0].repeats[0].0
    }

    /// Returns whether the check plays nothing else.
    pub(crate) fn ends_check(&self) -> bool {
        self.ends_check
    }

    /// Returns the next runs, and the problems that have just been settled. `summary` has the runs so far, and `spent` is their work.
    pub(crate) fn next(
        &mut self,
        plan: &Plan,
        tracker: &mut Tracker,
        summary: &Summary,
        spent: Work,
        interrupted: &AtomicBool,
    ) -> (Opening, Vec<Changed>) {
        // The tests of a lab that does not compile would be asked for again and again.
        if plan.subject.failed_build().is_some() {
            self.waiting.clear();
        }
        self.recognise(plan, tracker, summary, interrupted);
        let mut settled = Vec::new();
        while let Some(mut visit) = self.waiting.pop_front() {
            // The example of a symptom can be a run with another cause.
            if tracker.change(visit.problem) != Some(Change::StillThere)
                && let Some(suspect) = tracker.suspect(visit.problem).cloned()
                && !std::mem::replace(&mut visit.has_diagnosed_suspect, true)
                && !plan.schedule.verdict_only
            {
                let single = diagnose(plan, &suspect, self.locations.clone(), interrupted);
                tracker.recognise(&single);
                self.locations = single.locations;
            }
            if let Some(runs) = self.runs_for(&mut visit, plan, tracker, spent) {
                self.waiting.push_front(visit);
                return (runs, settled);
            }
            verify_fix(plan, tracker, visit.problem, interrupted.load(Ordering::Relaxed));
            let changed = tracker.settle(visit.problem, self.how.limit.is_none() && !self.ends_check);
            self.spent = spent;
            // If it has only been a warning so far, ending here would let the check pass without its tests.
            if changed.change == Some(Change::StillThere) && self.first == Some(visit.problem) && summary.failed() > 0 {
                // Another lab would have to be compiled.
                self.waiting.retain(|other| other.is_edited || other.lab == visit.lab && other.is_cheap);
                self.total = self.total.min(spent.saturating_add(AFTER_FIRST));
                self.ends_check = true;
            }
            if self.is_worth_telling(&changed) {
                settled.push(changed);
            }
        }
        (if self.ends_check { Opening::End } else { Opening::GoOn }, settled)
    }

    /// The identity of a problem depends on its diagnosis.
    fn recognise(&mut self, plan: &Plan, tracker: &mut Tracker, summary: &Summary, interrupted: &AtomicBool) {
        let mut summary = summary.clone();
        if !plan.schedule.verdict_only {
            self.locations = locate(plan, &summary, std::mem::take(&mut self.locations), interrupted);
            summary.set_locations(self.locations.clone());
        }
        tracker.recognise(&summary);
    }

    /// Returns none if the problem is settled.
    fn runs_for(&self, visit: &mut Visit, plan: &Plan, tracker: &Tracker, spent: Work) -> Option<Opening> {
        let entry = tracker.entry(visit.problem);
        if matches!(tracker.change(visit.problem), Some(Change::StillThere | Change::Back)) {
            return None;
        }
        let total = if visit.is_edited { SECONDS * SECOND } else { self.total };
        let left = total.saturating_sub(self.spent);
        let is_due = left > 0 || visit.is_edited || self.how.only_confirms || self.first == Some(visit.problem);
        if is_due && let Some((test, Example { seed, iteration })) = visit.repeats.pop_front() {
            let own_seed = plan.selection.tests[test].test.info.seed_of_run(plan.schedule.seed, iteration);
            let is_own = iteration > 0 && seed == own_seed;
            return Some(if is_own { Opening::Play(test, vec![iteration]) } else { Opening::Repeat(test, seed) });
        }
        let allowed = if self.how.only_confirms {
            Work::MAX
        } else if entry.is_postponed(tracker.code()) {
            0
        } else {
            left / 100 * if entry.is_error { SHARE_OF_ERROR } else { SHARE_OF_WARNING }
        };
        visit.new_runs(plan, tracker, self.how.limit, spent.saturating_sub(self.spent), allowed)
    }

    /// After the first problem is still there, those without an edit get so few runs that only an answer is worth a line.
    pub(crate) fn is_worth_telling(&self, changed: &Changed) -> bool {
        let needs_no_runs = changed.change == Some(Change::TestChanged);
        let has_had_runs = changed.is_edited || !self.ends_check || self.how.only_confirms;
        changed.change.is_some_and(|change| has_had_runs || needs_no_runs || !change.is_undecided())
    }
}

impl Visit {
    fn plan(plan: &Plan, tracker: &Tracker, problem: usize) -> Option<Visit> {
        let (entry, code) = (tracker.entry(problem), tracker.code());
        let work_of = |test: usize| usual_work(&plan.selection.tests[test].test);
        let mut selected: Vec<(usize, usize)> = Vec::new();
        for (place, sighting) in entry.sightings.iter().enumerate().filter(|(_, one)| !one.has_changed_test(code)) {
            selected.extend(plan.selection.place_of(&sighting.test).map(|test| (place, test)));
        }
        selected.order_by_key(|&(place, test)| entry.needed(entry.sightings[place].rate, code) * work_of(test));

        let has_reported = selected.iter().any(|(place, _)| *place == 0);
        let can_be_fixed = has_reported && !entry.is_in(code);
        let mut confirming = selected.clone();
        confirming.retain(|(place, _)| can_be_fixed && *place < entry.confirming(code).len());

        selected.order_by_key(|(place, _)| *place != 0);
        let &(_, first) = selected.first()?;
        selected.retain(|(_, test)| *test == first || work_of(*test) < SECOND);
        Some(Visit {
            problem,
            is_edited: entry.is_edited(code),
            repeats: selected
                .iter()
                .take(REPEATED)
                .map(|&(place, test)| (test, entry.sightings[place].example))
                .collect(),
            confirming,
            played: 0,
            last_iteration: 0,
            has_diagnosed_suspect: false,
            lab: plan.selection.tests[first].test.lab(),
            is_cheap: work_of(first) < SECOND,
        })
    }

    /// Returns the next round, up to the iteration `limit`. The problem has cost `spent` of the work that is `allowed`.
    fn new_runs(
        &mut self,
        plan: &Plan,
        tracker: &Tracker,
        limit: Option<u64>,
        spent: Work,
        allowed: Work,
    ) -> Option<Opening> {
        let (entry, code, change) = (tracker.entry(self.problem), tracker.code(), tracker.change(self.problem));
        let &(place, test) = self.confirming.first()?;
        let sighting = &entry.sightings[place];
        let is_hopeless = self.played >= HOPELESS * (sighting.passes(code) + 1);
        if spent >= allowed || change == Some(Change::Hidden) || is_hopeless {
            return None;
        }
        if sighting.is_ambiguous(code) {
            self.confirming.remove(0);
            self.played = 0;
            self.last_iteration = 0;
            return self.new_runs(plan, tracker, limit, spent, allowed);
        }
        let wanted = self.round_size(entry, sighting, tracker, spent, allowed);
        let (config, planned) = (plan.config(), &plan.selection.tests[test].test);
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
        Some(Opening::Play(test, iterations))
    }

    fn round_size(&self, entry: &Entry, sighting: &Sighting, tracker: &Tracker, spent: Work, allowed: Work) -> u64 {
        let each = (spent / (self.played + 1)).max(1);
        let passes = sighting.passes(tracker.code());
        let missing = if matches!(tracker.change(self.problem), Some(Change::Fixed { .. })) {
            THOROUGH_RUNS.saturating_sub(passes).min(THOROUGH_WORK.saturating_sub(spent) / each)
        } else {
            entry.needed(sighting.rate, tracker.code()).saturating_sub(passes)
        };
        // Small rounds end soon after a run that shows the problem.
        missing.min((self.played / 2).max(2)).min(((allowed - spent) / each).max(1))
    }
}
