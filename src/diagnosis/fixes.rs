//! Decides what has become of the problems of earlier campaigns, so that a student sees whether a fix has worked.

use super::open_problem::{OpenProblem, Sighting, Tally};
use super::problems::Problem;
use crate::base::{OrderBy as _, Seed};
use crate::oracle::{RuleSet, rule_named};
use crate::runner::internal::{Diagnosis, Finding, ProblemId, RunResult, Summary, runs_to_confirm};

/// Maximum number of problems that are remembered.
const REMEMBERED: usize = 30;

/// What has become of a problem.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Change {
    /// So many runs have not shown it that it counts as fixed.
    Gone {
        runs: u64,
    },
    /// No run has shown it, but that can be chance.
    Unconfirmed {
        runs: u64,
        needed: u64,
    },
    /// Every run has ended, or has come to a standstill, before the point at which it has occurred.
    NotReached,
    /// Its rule was not checked this time.
    Unchecked,
    StillThere,
    /// The first runs of a check have called it fixed, and later ones have shown it.
    Back,
    New,
}

/// A problem of this campaign or an earlier one, and what has become of it.
pub(crate) struct Changed<'a> {
    pub(crate) change: Change,
    pub(crate) finding: &'a Finding,
    pub(crate) diagnosis: &'a Diagnosis,
}

/// The open problems, and what the runs of a campaign say about them.
pub(crate) struct Recheck {
    pub(crate) problems: Vec<OpenProblem>,
    /// For each problem, one for each of its sightings.
    tallies: Vec<Vec<Tally>>,
    /// The places of those that the user has been told are fixed.
    pub(crate) called_fixed: Vec<usize>,
    /// The campaign's seed and rules.
    seed: Seed,
    rules: RuleSet,
    /// The highest iteration of each test of the campaign.
    highest: Vec<u64>,
}

impl Recheck {
    pub(crate) fn new(problems: Vec<OpenProblem>, seed: Seed, rules: RuleSet) -> Recheck {
        let tallies = problems.iter().map(|problem| vec![Tally::default(); problem.sightings.len()]).collect();
        Recheck { problems, tallies, called_fixed: Vec::new(), seed, rules, highest: Vec::new() }
    }

    /// Counts a run of the test with this index in the campaign.
    pub(crate) fn add(&mut self, test: usize, result: &RunResult) {
        self.highest.resize(self.highest.len().max(test + 1), 0);
        self.highest[test] = self.highest[test].max(result.iteration);
        for (problem, tallies) in self.problems.iter().zip(&mut self.tallies) {
            for (sighting, tally) in problem.sightings.iter().zip(tallies) {
                if sighting.test == result.test.path() {
                    tally.add(sighting, self.seed, result, problem.may_be_in(&result.run));
                }
            }
        }
    }

    pub(crate) fn tally(&self, problem: usize, sighting: usize) -> Tally {
        self.tallies[problem][sighting]
    }

    /// Returns what has become of the open problem at `place`, or none if the campaign has played none of its tests. `later`
    /// are the problems of `now`.
    pub(crate) fn change(&self, place: usize, now: &Summary, later: &[Problem<'_>]) -> Option<Change> {
        let problem = &self.problems[place];
        if later.iter().any(|other| problem.is_shown_by(other)) {
            return Some(Change::StillThere);
        }
        let mut played: Vec<(&Sighting, Tally)> = problem.sightings.iter().zip(self.tallies[place].clone()).collect();
        played.retain(|(_, tally)| tally.played > 0);
        if played.is_empty() {
            return None;
        }
        if played.iter().all(|(_, tally)| tally.reached == 0) {
            return Some(Change::NotReached);
        }
        let is_unchecked = rule_named(&problem.lead().0.rule)
            .is_some_and(|rule| !self.rules.has(rule.name) || now.not_watched().any(|blind| blind == rule));
        if is_unchecked {
            return Some(Change::Unchecked);
        }
        // One test can confirm the fix, and so can all of them together.
        let mut counts: Vec<(u64, u64)> = Vec::new();
        let (mut failed, mut tried, mut passed) = (0, 0, 0);
        for (sighting, tally) in played {
            counts.push((tally.passes(sighting), sighting.needed()));
            failed += sighting.failed;
            tried += sighting.played;
            passed += tally.passes(sighting);
        }
        counts.push((passed, runs_to_confirm(failed, tried)));
        let (runs, needed) = counts.into_iter().rev().min_by_key(|(runs, needed)| needed.saturating_sub(*runs))?;
        Some(if runs >= needed { Change::Gone { runs } } else { Change::Unconfirmed { runs, needed } })
    }

    /// Returns the open problems and those of `now` with their changes. Leaves out those whose tests only one side has played.
    /// `previous` is the last campaign with one of the same tests.
    pub(crate) fn changes<'a>(&'a self, previous: Option<&Summary>, now: &'a Summary) -> Vec<Changed<'a>> {
        let later = now.problems();
        let mut all = Vec::new();
        for (place, problem) in self.problems.iter().enumerate() {
            if let Some(change) = self.change(place, now, &later).filter(|change| *change != Change::StillThere) {
                let (finding, diagnosis) = problem.lead();
                all.push(Changed { change, finding, diagnosis });
            }
        }
        let earlier = previous.map(Summary::problems).unwrap_or_default();
        let was_played = |test: &usize| {
            let path = now.tests[*test].test.path();
            previous.is_some_and(|before| before.tests.iter().any(|own| own.test.path() == path && own.played > 0))
        };
        for problem in later {
            let change = if self.called_fixed.iter().any(|place| self.problems[*place].is_shown_by(&problem)) {
                Change::Back
            } else if problem.is_among(&earlier) || self.problems.iter().any(|open| open.is_shown_by(&problem)) {
                Change::StillThere
            } else if problem.runs().keys().any(was_played) {
                Change::New
            } else {
                continue;
            };
            all.push(Changed { change, finding: &problem.lead().finding, diagnosis: problem.diagnosis() });
        }
        all
    }

    /// Returns the problems that are open after the campaign, its own first. `program` identifies its code, and is none if it
    /// has only gone back to earlier problems. `has_gone_back` says whether it has begun with that.
    pub(crate) fn still_open(&self, now: &Summary, program: Option<&str>, has_gone_back: bool) -> Vec<OpenProblem> {
        let later = now.problems();
        let mut open = Vec::new();
        for problem in &later {
            let mut seen = OpenProblem::of(problem, now, &self.highest);
            if let Some(place) = self.problems.iter().position(|earlier| earlier.is_shown_by(problem)) {
                seen.inherit(&self.problems[place], &self.tallies[place]);
            }
            // Iteration 0 only repeats the run of an earlier sighting, which has been inherited.
            seen.sightings.retain(|sighting| sighting.iteration > 0);
            if let Some(program) = program {
                program.clone_into(&mut seen.program);
            }
            open.push(seen);
        }
        for (place, problem) in self.problems.iter().enumerate() {
            let mut problem = problem.clone();
            match self.change(place, now, &later) {
                Some(Change::Gone { .. } | Change::StillThere) => continue,
                Some(Change::Unconfirmed { .. }) => {
                    problem.is_postponed |= has_gone_back;
                    for (sighting, tally) in problem.sightings.iter_mut().zip(&self.tallies[place]) {
                        sighting.count_passes(*tally, self.seed);
                    }
                }
                _ => {}
            }
            open.push(problem);
        }
        open.retain(|problem| !problem.sightings.is_empty());
        // The first problem is the first error.
        open.order_by_key(|problem| !problem.is_error);
        open.truncate(REMEMBERED);
        open
    }
}

impl Problem<'_> {
    /// Returns whether another campaign has had the same problem.
    pub(crate) fn is_among(&self, others: &[Problem<'_>]) -> bool {
        others.iter().any(|other| other.shows(&Vec::from_iter(self.ids())))
    }

    /// Returns whether it has any of these symptoms, of which the first is that of a problem's best run.
    pub(super) fn shows(&self, wanted: &[ProblemId<'_>]) -> bool {
        let unwritten = wanted.first().and_then(|lead| lead.unwritten());
        if self.unwritten.is_some() || unwritten.is_some() {
            return self.unwritten == unwritten;
        }
        let consequences = self.consequences.iter().map(|symptom| ProblemId::of(&symptom.finding));
        self.ids().chain(consequences).any(|own| wanted.iter().any(|wanted| own.can_be(*wanted)))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::base::Instant;
    use crate::lab::{Edition, Lab, Wording};
    use crate::runner::internal::{Outcome, Run};

    const SEED: Seed = Seed(1);

    /// Plays these iterations of one test, of which the `failing` ones fail.
    fn play(
        open: &[OpenProblem],
        seed: Seed,
        iterations: impl IntoIterator<Item = u64>,
        failing: &[u64],
    ) -> (Recheck, Summary) {
        let test = Lab::course(Edition::To2023).tests().next().expect("there are tests").info.clone();
        let mut summary = Summary::new(seed, std::iter::once((test.clone(), None)));
        let mut recheck = Recheck::new(open.to_vec(), seed, RuleSet::ALL);
        for iteration in iterations {
            let fails = failing.contains(&iteration);
            let finding = Finding { at: Some(Instant::from_millis(5)), ..Finding::new("one", vec![]) };
            let outcome = if fails { Outcome::Failed(finding) } else { Outcome::Passed };
            let run = Run { checks_met: Some(!fails), ..Run::without_end(outcome) };
            let (test, wording) = (test.clone(), Wording::default());
            let result = RunResult { test, iteration, seed, run, cpu: Duration::ZERO, trace: None, wording };
            summary.add(&result);
            recheck.add(0, &result);
        }
        (recheck, summary)
    }

    /// Like [`play`], but returns the first problem's change, and what is open afterwards.
    fn campaign(
        open: &[OpenProblem],
        seed: Seed,
        iterations: impl IntoIterator<Item = u64>,
        failing: &[u64],
    ) -> (Option<Change>, Vec<OpenProblem>) {
        let (recheck, summary) = play(open, seed, iterations, failing);
        let change = open.first().and_then(|_| recheck.change(0, &summary, &summary.problems()));
        let stored = serde_json::to_string(&recheck.still_open(&summary, None, true)).expect("it can be written");
        (change, serde_json::from_str(&stored).expect("it can be read"))
    }

    /// A problem in 3 of 30 runs, which needs 33 new ones.
    fn rare() -> Vec<OpenProblem> {
        campaign(&[], SEED, 1..=30, &[7, 12, 30]).1
    }

    #[test]
    fn runs_that_have_passed_before_confirm_nothing() {
        assert_eq!(campaign(&rare(), SEED, 1..=40, &[]).0, Some(Change::Unconfirmed { runs: 13, needed: 33 }));
        assert_eq!(campaign(&rare(), Seed(2), 1..=40, &[]).0, Some(Change::Gone { runs: 40 }));
    }

    #[test]
    fn unconfirmed_problem_is_remembered_and_its_runs_add_up_once() {
        let (_, open) = campaign(&rare(), SEED, 31..=50, &[]);
        assert!(open[0].is_postponed);
        let (change, open) = campaign(&open, SEED, 31..=50, &[]);
        assert_eq!(change, Some(Change::Unconfirmed { runs: 20, needed: 33 }));
        let (change, open) = campaign(&open, SEED, [], &[]);
        assert_eq!((change, open.len()), (None, 1));
        let (change, open) = campaign(&open, SEED, 51..=63, &[]);
        assert_eq!((change, open.len()), (Some(Change::Gone { runs: 33 }), 0));
    }

    #[test]
    fn problem_that_was_called_fixed_is_named_if_it_comes_back() {
        let (mut recheck, summary) = play(&rare(), SEED, [40], &[40]);
        assert_eq!(recheck.changes(None, &summary)[0].change, Change::StillThere);
        recheck.called_fixed.push(0);
        assert_eq!(recheck.changes(None, &summary)[0].change, Change::Back);
    }

    #[test]
    fn repeated_run_does_not_make_a_rare_problem_a_frequent_one() {
        for (seed, iteration) in [(SEED, 7), (Seed(2), 0), (SEED, 31)] {
            let (change, open) = campaign(&rare(), seed, [iteration], &[iteration]);
            let sighting = &open[0].sightings[0];
            assert_eq!((change, sighting.needed()), (Some(Change::StillThere), 33));
            assert_eq!((sighting.seed, sighting.iteration), (SEED, iteration.max(7)));
        }
    }
}
