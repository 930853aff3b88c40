//! What is remembered of a problem until it counts as fixed.

use serde::{Deserialize, Serialize};

use super::problems::Problem;
use crate::base::{Instant, Seed};
use crate::oracle::Rank;
use crate::runner::internal::{Diagnosis, Finding, ProblemId, Run, RunResult, Summary, runs_to_confirm};

/// A rate that rests on so many failures replaces an earlier one, even if it asks for fewer runs.
const ENOUGH_FAILURES: u64 = 3;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct OpenProblem {
    finding: Finding,
    diagnosis: Diagnosis,
    other_symptoms: Vec<(Finding, Diagnosis)>,
    pub(crate) is_error: bool,
    /// One for each test that has shown it.
    pub(crate) sightings: Vec<Sighting>,
    /// The programs of the last campaign that has shown it and has not ended there.
    pub(crate) program: String,
    /// Whether a check has already spent its budget on confirming a fix.
    pub(crate) is_postponed: bool,
}

/// How one test has shown a problem. `raftlab watch` remembers its failures in the same way.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Sighting {
    pub(crate) test: String,
    /// The seed of a campaign, and an iteration that has shown it.
    pub(crate) seed: Seed,
    pub(crate) iteration: u64,
    /// How often it has been seen in runs that were not chosen for it.
    pub(crate) failed: u64,
    pub(crate) played: u64,
    /// The last instant at which it has occurred.
    latest: Instant,
    /// Number of runs since then that speak for a fix.
    passed: u64,
    tried: Tried,
}

/// The iterations that earlier campaigns have played. An edit leaves many runs as they are, so one that has passed before
/// says nothing about a fix.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct Tried {
    seed: Seed,
    last: u64,
    /// How many of them have shown the problem.
    failing: u64,
}

/// What the runs of one campaign say about a sighting.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Tally {
    pub(crate) played: u64,
    /// Those that have got far enough, and lack the problem.
    pub(crate) reached: u64,
    /// The same, for iterations that are new, and for those that are not.
    fresh: u64,
    repeated: u64,
    highest: u64,
    /// Whether the sighting's own run has shown the problem again. None if it has not been played.
    example_fails: Option<bool>,
}

impl OpenProblem {
    /// `highest` has the highest iteration of each test of `summary`.
    pub(super) fn of(problem: &Problem<'_>, summary: &Summary, highest: &[u64]) -> OpenProblem {
        let mut sightings = Vec::new();
        for (test, failed) in problem.runs() {
            let symptoms = || problem.symptoms.iter().map(|(symptom, _)| symptom);
            let sums = &summary.tests[test];
            sightings.push(Sighting {
                test: sums.test.path(),
                seed: summary.seed,
                iteration: symptoms().filter_map(|symptom| symptom.iterations.get(&test)).copied().min().unwrap_or(0),
                failed,
                played: sums.played,
                latest: symptoms().filter_map(|symptom| symptom.latest.get(&test)).copied().max().unwrap_or_default(),
                passed: 0,
                tried: Tried { seed: summary.seed, last: highest.get(test).copied().unwrap_or(0), failing: failed },
            });
        }
        let others = problem.symptoms[1..].iter();
        OpenProblem {
            finding: problem.lead().finding.clone(),
            diagnosis: problem.diagnosis().clone(),
            other_symptoms: others.map(|(symptom, known)| (symptom.finding.clone(), (*known).clone())).collect(),
            is_error: problem.rank != Rank::Warning || problem.is_error_later,
            sightings,
            program: String::new(),
            is_postponed: false,
        }
    }

    /// Adds what was known of the same problem before this campaign, whose runs have these `tallies`.
    pub(super) fn inherit(&mut self, earlier: &OpenProblem, tallies: &[Tally]) {
        self.program.clone_from(&earlier.program);
        // A short campaign may lack the tests in which it is an error.
        self.is_error |= earlier.is_error;
        for (before, tally) in earlier.sightings.iter().zip(tallies) {
            match self.sightings.iter_mut().find(|own| own.test == before.test) {
                Some(own) => own.inherit(before, *tally),
                None => self.sightings.push(Sighting { passed: 0, ..before.clone() }),
            }
        }
    }

    /// Returns the symptom that shows it best.
    pub(crate) fn lead(&self) -> (&Finding, &Diagnosis) {
        (&self.finding, &self.diagnosis)
    }

    fn symptoms(&self) -> impl Iterator<Item = (&Finding, &Diagnosis)> {
        let others = self.other_symptoms.iter().map(|(finding, diagnosis)| (finding, diagnosis));
        std::iter::once(self.lead()).chain(others)
    }

    pub(super) fn is_shown_by(&self, later: &Problem<'_>) -> bool {
        later.shows(&Vec::from_iter(self.symptoms().map(|(finding, diagnosis)| ProblemId::with(finding, diagnosis))))
    }

    /// Returns whether a run has a finding that can be this problem.
    pub(super) fn may_be_in(&self, run: &Run) -> bool {
        run.findings().any(|found| self.symptoms().any(|(own, _)| ProblemId::of(found).can_be(ProblemId::of(own))))
    }
}

impl Sighting {
    /// Returns the sighting of a failed run in the campaign with this seed, in which `passed` others have passed.
    #[cfg(feature = "go")]
    pub(crate) fn of_run(result: &RunResult, seed: Seed, passed: u64) -> Sighting {
        Sighting {
            test: result.test.path(),
            seed,
            iteration: result.iteration,
            failed: 1,
            played: passed + 1,
            latest: result.run.outcome.finding().and_then(|finding| finding.at).unwrap_or_default(),
            passed: 0,
            tried: Tried { seed, last: result.iteration, failing: 1 },
        }
    }

    /// Returns how many new runs must lack the problem, so that it counts as fixed.
    pub(crate) fn needed(&self) -> u64 {
        runs_to_confirm(self.failed, self.played)
    }

    /// Returns the last iteration that is not new in a campaign with this seed.
    pub(crate) fn last_tried(&self, seed: Seed) -> u64 {
        if self.tried.seed == seed { self.tried.last } else { 0 }
    }

    /// Takes the rate of an earlier sighting if that is safer. A problem can have become rarer, and a few runs say little.
    pub(crate) fn keep_safer_rate(&mut self, before: &Sighting) {
        if self.failed == 0 || self.failed < ENOUGH_FAILURES && self.needed() < before.needed() {
            (self.failed, self.played) = (before.failed, before.played);
        }
    }

    fn inherit(&mut self, before: &Sighting, tally: Tally) {
        // That run was chosen because it had failed.
        if let Some(fails) = tally.example_fails {
            self.failed = self.failed.saturating_sub(fails.into());
            self.played = self.played.saturating_sub(1);
        }
        self.keep_safer_rate(before);
        if self.iteration == 0 {
            (self.seed, self.iteration) = (before.seed, before.iteration);
        }
        self.tried.last = self.tried.last.max(before.last_tried(self.tried.seed));
    }

    /// Adds the runs of the campaign with this seed, of which none has shown the problem.
    pub(super) fn count_passes(&mut self, tally: Tally, seed: Seed) {
        if tally.played > 0 {
            self.passed = tally.passes(self);
            self.tried = Tried { seed, last: tally.highest.max(self.last_tried(seed)), failing: 0 };
        }
    }
}

impl Tally {
    /// Counts a run of the campaign with this seed.
    pub(super) fn add(&mut self, sighting: &Sighting, seed: Seed, result: &RunResult, has_problem: bool) {
        self.played += 1;
        self.highest = self.highest.max(result.iteration);
        let own_iteration = if seed == sighting.seed { sighting.iteration } else { 0 };
        if result.iteration == own_iteration {
            self.example_fails = Some(has_problem);
        }
        if has_problem || !result.run.has_reached(sighting.latest) {
            return;
        }
        self.reached += 1;
        if result.iteration > sighting.last_tried(seed) {
            self.fresh += 1;
        } else if result.iteration > 0 {
            self.repeated += 1;
        }
    }

    /// Returns the number of runs since the sighting that speak for a fix.
    pub(crate) fn passes(self, sighting: &Sighting) -> u64 {
        let passed_before = sighting.tried.last.saturating_sub(sighting.tried.failing);
        sighting.passed + self.fresh + self.repeated.saturating_sub(passed_before)
    }
}
