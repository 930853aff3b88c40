//! Counts each problem separately, for a gate that allows those of its baseline.

use std::collections::{BTreeMap, BTreeSet};

use super::baseline::{Detailed, Played};
use super::pairing::Paired;

/// A test that never had a problem is worse if it now has it in every run, and has at least this many. Statistics would
/// need twenty runs to notice that it is broken.
const ALWAYS: usize = 3;

/// Further findings of a run are told apart up to this number. A damaged file can claim any.
const FURTHER_MAX: u64 = 20;

/// Where one problem appears.
pub(super) struct Occurrences {
    pub(super) problem: String,
    /// The place of its test among the paired ones, or none for all tests.
    pub(super) test: Option<usize>,
    /// For each pair of runs, whether the baseline's is free of the problem, and whether the campaign's is.
    pub(super) is_free: Vec<(bool, bool)>,
    /// Whether it counts as worse without statistics.
    pub(super) is_new: bool,
    pub(super) is_of_new_test: bool,
}

/// Returns the problems of two campaigns, for all tests and for each one. The baseline comes first.
pub(super) fn occurrences(sides: [&Detailed; 2], paired: &[Paired<'_>]) -> Vec<Occurrences> {
    let [before, now] = sides.map(|side| problems_by_run(side, sides));
    let known: BTreeSet<&String> = before.iter().flat_map(BTreeMap::values).flatten().collect();
    let seen: BTreeSet<&String> = now.iter().flat_map(BTreeMap::values).flatten().collect();
    let mut all = failures_without_baseline(sides[1], paired);
    for &problem in known.union(&seen) {
        if !known.contains(problem) && !sides[0].program.known_problems.contains(problem) {
            // Runs without a partner count, too. Otherwise, their errors would pass the gate.
            let is_free = now.iter().flat_map(BTreeMap::values).map(|run| (true, !run.contains(problem))).collect();
            all.push(Occurrences {
                problem: problem.clone(),
                test: None,
                is_free,
                is_new: true,
                is_of_new_test: false,
            });
            continue;
        }
        let mut overall = Vec::new();
        for (place, test) in paired.iter().enumerate() {
            let lacks = |runs: &ByIteration, run: &Played| !runs[&run.iteration].contains(problem);
            let [old, new] = [&before[test.places[0]], &now[test.places[1]]];
            let is_free: Vec<_> = test.runs.iter().map(|(one, other)| (lacks(old, one), lacks(new, other))).collect();
            overall.extend(&is_free);
            if is_free.iter().any(|pair| *pair != (true, true)) {
                let is_known = sides[0].program.known_in_test.contains(&(problem.clone(), test.test.path()));
                let is_new = !is_known && is_free.len() >= ALWAYS && is_free.iter().all(|pair| *pair == (true, false));
                all.push(Occurrences {
                    problem: problem.clone(),
                    test: Some(place),
                    is_free,
                    is_new,
                    is_of_new_test: false,
                });
            }
        }
        if paired.len() > 1 {
            all.push(Occurrences {
                problem: problem.clone(),
                test: None,
                is_free: overall,
                is_new: false,
                is_of_new_test: false,
            });
        }
    }
    all
}

/// The problems of each run of a test.
type ByIteration = BTreeMap<u64, BTreeSet<String>>;

/// Names the problems of one side in the way that both `sides` allow.
fn problems_by_run(side: &Detailed, sides: [&Detailed; 2]) -> Vec<ByIteration> {
    let have_details = sides.iter().all(|side| side.details.is_some());
    // A run that has ended at its first error has fewer findings.
    let end_alike = sides[0].baseline.manifest.rules == sides[1].baseline.manifest.rules;
    let mut details = sides.iter().flat_map(|side| &side.details).flatten().flat_map(BTreeMap::values);
    let have_identities = details.all(|detail| detail.problems.is_empty() || !detail.identities.is_empty());
    let problems = |test: usize, run: &Played| {
        if have_details {
            let detail = side.detail(test, run.iteration);
            return if have_identities { detail.identities.clone() } else { detail.problems.clone() };
        }
        let counted = if end_alike { run.warnings.min(FURTHER_MAX) } else { 0 };
        let further = (1..=counted).map(|count| format!("{count} or more further findings"));
        run.failure.iter().cloned().chain(further).collect()
    };
    let tests = side.baseline.tests.iter().enumerate();
    tests.map(|(place, test)| test.runs.values().map(|run| (run.iteration, problems(place, run))).collect()).collect()
}

/// Returns one problem for each test that the baseline lacks, and that fails its own checks. Most tests share these, so a
/// known name is no evidence that such a failure is known.
fn failures_without_baseline(campaign: &Detailed, paired: &[Paired<'_>]) -> Vec<Occurrences> {
    let mut found = Vec::new();
    for (place, test) in campaign.baseline.tests.iter().enumerate() {
        if paired.iter().any(|pair| pair.places[1] == place) {
            continue;
        }
        let passes = |run: &Played| run.failure.is_none() || campaign.detail(place, run.iteration).only_breaks_rules;
        if !test.runs.values().all(passes) {
            let problem = format!("a failure of the new test {}", campaign.baseline.manifest.tests[place].info.path());
            let is_free = test.runs.values().map(|run| (true, passes(run))).collect();
            found.push(Occurrences { problem, test: None, is_free, is_new: true, is_of_new_test: true });
        }
    }
    found
}

impl Detailed {
    /// Returns in how many runs of the test with this path a problem has appeared, and the number of all its runs.
    pub(crate) fn runs_with(&self, problem: &str, path: &str) -> (u64, u64) {
        let Some(test) = self.baseline.manifest.tests.iter().position(|test| test.info.path() == path) else {
            return (0, 0);
        };
        let runs = &self.baseline.tests[test].runs;
        let with_problem = runs.keys().filter(|iteration| self.detail(test, **iteration).identities.contains(problem));
        (with_problem.count() as u64, runs.len() as u64)
    }
}
