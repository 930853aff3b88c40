//! Plans the runs with which a check begins: those that show whether the open problems are still there.
//!
//! For one problem after the other, it repeats the runs that have shown it, and then plays new ones of the test that can confirm a
//! fix with the least work. Work is counted, so the number of workers changes nothing.

use std::collections::{BTreeMap, VecDeque};

use super::plan::{GoingBack, Plan};
use crate::base::{OrderBy as _, Seed};
use crate::cluster::LabKind;
use crate::diagnosis::{Change, OpenProblem, Recheck, Sighting};
use crate::runner::internal::{Summary, Work, usual_work};

/// The work for all problems, which takes about so many seconds of CPU time.
pub(crate) const SECONDS: u64 = 30;
const SECOND: Work = 1_000_000_000;

/// The work for the other problems if the first one is still there. The student may have fixed one of them instead.
const AFTER_FIRST: Work = 3 * SECOND;

/// The percentage of the remaining work that an error may use, and the same for a warning.
const SHARE_OF_ERROR: Work = 70;
const SHARE_OF_WARNING: Work = 10;

/// Maximum number of a problem's runs that are repeated. All but the first must take less than a second.
const REPEATED: usize = 3;

/// A fix can make a problem rare that was always there. So while the work is small, a test gets enough runs to show a rate of 10 %.
const THOROUGH_RUNS: u64 = 30;
const THOROUGH_WORK: Work = 2 * SECOND;

/// If none of so many runs gets far enough, another problem is in the way.
const HOPELESS: u64 = 4;

/// What comes next.
pub(crate) enum Step {
    /// These iterations of the test with this index.
    Play(usize, Vec<u64>),
    /// The open problem at this place gets no more runs. It has no change if there is nothing to tell.
    Settled(usize, Option<Change>),
    GoOn,
    End,
}

pub(crate) struct Revisit {
    how: GoingBack,
    waiting: VecDeque<Visit>,
    /// The work of the problems that are settled.
    spent: Work,
    /// What all problems may use.
    total: Work,
    /// The problem at which the check ends if it is still there.
    first: Option<usize>,
    ends_check: bool,
    foreign_seeds: BTreeMap<usize, Seed>,
    /// The last new iteration of each test. Several problems can have the same one.
    last_iterations: BTreeMap<usize, u64>,
}

/// The runs for one problem.
struct Visit {
    problem: usize,
    /// The runs that are yet to be repeated. Each is the index of a test, and an iteration.
    repeats: VecDeque<(usize, u64)>,
    /// The sighting whose test gets new runs, the index of that test, and its last iteration that is not new.
    sighting: usize,
    test: usize,
    last_tried: u64,
    /// The lab of that test, and whether its runs usually take less than a second.
    lab: LabKind,
    is_cheap: bool,
}

impl Revisit {
    /// Returns none if the campaign does not go back, or has no test of these problems. `program` is that of its manifest.
    pub(crate) fn plan(plan: &Plan, problems: &[OpenProblem], program: &str) -> Option<Revisit> {
        let how = plan.schedule.going_back?;
        let mut foreign_seeds = BTreeMap::new();
        let mut waiting = VecDeque::new();
        for (place, problem) in problems.iter().enumerate() {
            waiting.extend(Visit::plan(plan, how, place, problem, &mut foreign_seeds));
        }
        // A student who has worked on another lab knows that this problem is still there.
        let first = waiting.front().filter(|visit| {
            let (problem, test) = (&problems[visit.problem], &plan.selection.tests[visit.test].test);
            let is_unchanged =
                plan.subject.has_program_of(test, &problem.program).unwrap_or(program == problem.program);
            how.may_end_early && problem.is_error && !is_unchanged
        });
        let first = first.map(|visit| visit.problem);
        let (ends_check, last_iterations) = (how.only_confirms, BTreeMap::new());
        let revisit = Revisit {
            how,
            waiting,
            spent: 0,
            total: SECONDS * SECOND,
            first,
            ends_check,
            foreign_seeds,
            last_iterations,
        };
        (!revisit.waiting.is_empty()).then_some(revisit)
    }

    /// Leaves the remaining problems as they are.
    pub(crate) fn give_up(&mut self) {
        self.waiting.clear();
    }

    /// Returns the number of problems that are not settled.
    pub(crate) fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// Returns whether each problem has had all the work that a check may spend on it.
    pub(super) fn has_tried_all(&self) -> bool {
        self.waiting.is_empty() && self.how.limit.is_none() && !self.ends_check
    }

    /// Returns the index of the test that comes first, before any run is played.
    pub(super) fn first_test(&self) -> usize {
        self.waiting[0].test
    }

    /// Returns whether the check plays nothing else.
    pub(crate) fn ends_check(&self) -> bool {
        self.ends_check
    }

    pub(super) fn foreign_seeds(&self) -> BTreeMap<usize, Seed> {
        self.foreign_seeds.clone()
    }

    /// `summary` has the runs so far with their diagnoses, and `spent` is their work.
    pub(crate) fn next(&mut self, recheck: &Recheck, summary: &Summary, spent: Work) -> Step {
        let Some(visit) = self.waiting.front_mut() else {
            return if self.ends_check { Step::End } else { Step::GoOn };
        };
        let place = visit.problem;
        let change = recheck.change(place, summary, &summary.problems());
        if change != Some(Change::StillThere) {
            let problem = &recheck.problems[place];
            let left = self.total.saturating_sub(self.spent);
            let share = if problem.is_error { SHARE_OF_ERROR } else { SHARE_OF_WARNING };
            let allowed = if self.how.only_confirms {
                Work::MAX
            } else if problem.is_postponed {
                0
            } else {
                left / 100 * share
            };
            if let Some((test, iteration)) = visit.repeats.pop_front().filter(|_| left > 0 || self.how.only_confirms) {
                return Step::Play(test, vec![iteration]);
            }
            let runs = visit.further_runs(recheck, change, spent.saturating_sub(self.spent), allowed);
            let last = self.last_iterations.entry(visit.test).or_default();
            let before = visit.last_tried.max(*last);
            let end = before.saturating_add(runs).min(self.how.limit.unwrap_or(u64::MAX));
            if before < end {
                *last = end;
                return Step::Play(visit.test, (before + 1..=end).collect());
            }
        }
        let lab = visit.lab;
        self.waiting.pop_front();
        self.spent = spent;
        if change == Some(Change::StillThere) && self.first == Some(place) {
            // Another lab would have to be compiled.
            self.waiting.retain(|visit| visit.lab == lab && visit.is_cheap);
            self.total = self.total.min(spent.saturating_add(AFTER_FIRST));
            self.ends_check = true;
        }
        Step::Settled(place, change.filter(|change| self.is_worth_telling(*change)))
    }

    /// After the first problem is still there, the others get so few runs that only an answer is worth a line.
    pub(crate) fn is_worth_telling(&self, change: Change) -> bool {
        let is_open = matches!(change, Change::Unconfirmed { .. } | Change::NotReached | Change::Unchecked);
        !is_open || !self.ends_check || self.how.only_confirms
    }
}

impl Visit {
    fn plan(
        plan: &Plan,
        how: GoingBack,
        place: usize,
        problem: &OpenProblem,
        foreign_seeds: &mut BTreeMap<usize, Seed>,
    ) -> Option<Visit> {
        let tests = &plan.selection.tests;
        let test_of = |sighting: &Sighting| tests.iter().position(|planned| planned.test.path() == sighting.test);
        let mut selected: Vec<(usize, usize)> = Vec::new();
        for (number, sighting) in problem.sightings.iter().enumerate() {
            selected.extend(test_of(sighting).map(|test| (number, test)));
        }
        selected
            .order_by_key(|(sighting, test)| problem.sightings[*sighting].needed() * usual_work(&tests[*test].test));
        let &(best, best_test) = selected.first()?;
        selected.retain(|(_, test)| *test == best_test || usual_work(&tests[*test].test) < SECOND);
        let mut repeats = VecDeque::new();
        for (sighting, test) in selected.into_iter().take(REPEATED) {
            let Sighting { seed, iteration, .. } = problem.sightings[sighting];
            if seed == plan.schedule.seed && how.limit.is_none_or(|limit| iteration <= limit) {
                repeats.push_back((test, iteration));
            } else if how.limit.is_none() {
                foreign_seeds.entry(test).or_insert_with(|| tests[test].test.info.seed_of_run(seed, iteration));
                repeats.push_back((test, 0));
            }
        }
        // With a limit, these are the runs that the check would play anyway.
        let last_tried = if how.limit.is_some() { 0 } else { problem.sightings[best].last_tried(plan.schedule.seed) };
        let (lab, is_cheap) = (tests[best_test].test.lab(), usual_work(&tests[best_test].test) < SECOND);
        Some(Visit { problem: place, repeats, sighting: best, test: best_test, last_tried, lab, is_cheap })
    }

    /// Returns the number of new runs in the next round. The problem has cost `spent` of the work that is `allowed`.
    fn further_runs(&self, recheck: &Recheck, change: Option<Change>, spent: Work, allowed: Work) -> u64 {
        let sighting = &recheck.problems[self.problem].sightings[self.sighting];
        let tally = recheck.tally(self.problem, self.sighting);
        if change == Some(Change::Unchecked) || tally.reached == 0 && tally.played >= HOPELESS || spent >= allowed {
            return 0;
        }
        let each = spent.checked_div(tally.played).unwrap_or(SECOND).max(1);
        let passes = tally.passes(sighting);
        let missing = if matches!(change, Some(Change::Gone { .. })) {
            THOROUGH_RUNS.saturating_sub(passes).min(THOROUGH_WORK.saturating_sub(spent) / each)
        } else {
            sighting.needed().saturating_sub(passes)
        };
        // Small rounds end soon after a run that shows the problem.
        missing.min((tally.played / 2).max(2)).min(((allowed - spent) / each).max(1))
    }
}
