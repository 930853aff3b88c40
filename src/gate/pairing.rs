//! Finds the runs that two campaigns have in common, or the reason why they cannot be compared.

use std::sync::Arc;

use super::baseline::{Baseline, Played, TestRuns};
use crate::base::Seed;
use crate::lab::TestInfo;
use crate::runner::{Ending, Manifest, TestPlan};

/// Why two campaigns cannot be compared, and what the user can do.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Incomparable(String);

/// The runs of one test that both campaigns have.
pub(super) struct Paired<'a> {
    pub(super) test: Arc<TestInfo>,
    /// Pairs of runs, the baseline's first.
    pub(super) runs: Vec<(&'a Played, &'a Played)>,
    /// Mean processor time per run in each campaign, in microseconds.
    pub(super) cpu_us: (f64, f64),
}

/// The runs that failed in one or both campaigns.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Failures {
    /// Runs that only failed in the new campaign.
    pub new: Vec<FailedRun>,
    /// Runs that only failed in the baseline.
    pub gone: Vec<FailedRun>,
    /// Runs that failed in both.
    pub shared: Vec<FailedRun>,
}

/// A run that failed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FailedRun {
    /// The test.
    pub test: Arc<TestInfo>,
    /// The iteration, counted from 1.
    pub iteration: u64,
    /// The run's seed.
    pub seed: Seed,
    /// The outcome, and the broken rule or failed check.
    pub failure: String,
}

impl FailedRun {
    /// Returns whether the run is nondeterministic. Such a run can pass when it is repeated.
    pub fn is_nondeterministic(&self) -> bool {
        self.failure.starts_with("nondeterministic")
    }
}

/// Checks that two campaigns play the same runs. `names` are their names, the baseline first. Returns remarks about
/// differences that do not prevent a comparison.
///
/// # Errors
/// If the campaigns cannot be compared.
pub fn check(baseline: &Manifest, campaign: &Manifest, names: [&str; 2]) -> Result<Vec<String>, Incomparable> {
    let [there, here] = names;
    let differ = |what: &str, one: &str, other: &str, remedy: &str| {
        let text = format!(
            "cannot compare: {what} is {one} in {there} and {other} in {here}; {remedy}, or save a new baseline with \
             --save-baseline"
        );
        Err(Incomparable(text))
    };
    if baseline.seed != campaign.seed {
        let remedy = format!("runs with other seeds are different runs: play with --seed {}", baseline.seed);
        return differ("the seed", &baseline.seed, &campaign.seed, &remedy);
    }
    let (before, now) = (baseline.failing_rules(), campaign.failing_rules());
    if before != now {
        return differ("--rules", before, now, &format!("play with --rules {before}"));
    }
    let common = common(baseline, campaign);
    if common.is_empty() {
        return differ("what is played", &parts(baseline), &parts(campaign), remedy(baseline, campaign));
    }
    let changed = common.iter().filter(|(one, other)| baseline.tests[*one].digest != campaign.tests[*other].digest);
    let changed: Vec<String> = changed.map(|(one, _)| baseline.tests[*one].info.path()).collect();
    if !changed.is_empty() && baseline.is_of_same_release(campaign) {
        return Err(Incomparable(format!(
            "cannot compare: {there} and {here} have different versions of {}: use the same --lab file and the same \
             raftlab, or save a new baseline with --save-baseline",
            changed[0]
        )));
    }
    let changed =
        (!changed.is_empty()).then(|| format!("these tests are defined differently in both: {}", changed.join(", ")));
    Ok(remarks(baseline, campaign, names).into_iter().chain(changed).collect())
}

/// Returns whether a seed plays the same run in both campaigns, unless the implementation has changed.
pub(super) fn seeds_agree(baseline: &Manifest, campaign: &Manifest) -> bool {
    baseline.is_of_same_release(campaign) && baseline.go_version() == campaign.go_version()
}

/// Returns what the user can do if the campaigns have no test in common.
fn remedy(baseline: &Manifest, campaign: &Manifest) -> &'static str {
    let is_there = |test: &TestPlan| baseline.tests.iter().any(|other| other.info.name == test.info.name);
    if campaign.tests.iter().any(is_there) {
        "the same tests have other numbers: use the baseline's --edition"
    } else {
        "they have no test in common: play tests of the baseline"
    }
}

fn remarks(baseline: &Manifest, campaign: &Manifest, [there, here]: [&str; 2]) -> Vec<String> {
    let mut remarks = Vec::new();
    if baseline.raftlab != campaign.raftlab {
        let (one, other) = (&baseline.raftlab, &campaign.raftlab);
        remarks.push(format!(
            "{there} is from raftlab {one}, and {here} from {other}: the same seeds may play different runs"
        ));
    }
    let lacks = |own: &Manifest, other: &Manifest| -> Vec<String> {
        let lacks =
            other.tests.iter().filter(|test| !own.tests.iter().any(|known| known.info.path() == test.info.path()));
        lacks.map(|test| test.info.path()).collect()
    };
    for (own, other, name) in [(baseline, campaign, there), (campaign, baseline, here)] {
        let missing = lacks(own, other);
        match missing.len() {
            0 => {}
            1..=5 => {
                remarks.push(format!("not compared, because {name} does not contain them: {}", missing.join(", ")))
            }
            many => remarks.push(format!("{many} tests are not compared, because {name} does not contain them")),
        }
    }
    remarks
}

/// Returns the indices of the tests that are in both campaigns.
fn common(baseline: &Manifest, campaign: &Manifest) -> Vec<(usize, usize)> {
    let place = |path: &str| campaign.tests.iter().position(|test| test.info.path() == path);
    let pairs = baseline.tests.iter().enumerate().filter_map(|(one, test)| Some((one, place(&test.info.path())?)));
    pairs.collect()
}

fn parts(manifest: &Manifest) -> String {
    let mut parts: Vec<&str> = manifest.tests.iter().map(|test| test.info.part.as_str()).collect();
    parts.dedup();
    parts.join(" ")
}

/// Returns the runs that both campaigns have, for each test, and remarks about the comparison.
pub(super) fn pair<'a>(
    baseline: &'a Baseline,
    campaign: &'a Baseline,
    names: [&str; 2],
) -> Result<(Vec<Paired<'a>>, Vec<String>), Incomparable> {
    let mut remarks = check(&baseline.manifest, &campaign.manifest, names)?;
    let [there, here] = names;
    for (side, name) in [(baseline, there), (campaign, here)] {
        let lack = match (side.missing(), side.manifest.ending) {
            (0, Some(Ending::Interrupted | Ending::Stuck))
                if side.manifest.tests.iter().any(|test| test.iterations.is_none()) =>
            {
                "it was stopped".to_owned()
            }
            (0, _) => continue,
            (missing, _) => format!("{missing} of its runs were not played"),
        };
        return Err(Incomparable(format!(
            "cannot compare: {name} is incomplete: {lack}; `raftlab test --resume` finishes a campaign"
        )));
    }
    let (mut tests, mut has) = (Vec::new(), [0, 0]);
    for (one, other) in common(&baseline.manifest, &campaign.manifest) {
        let (own, new) = (&baseline.tests[one], &campaign.tests[other]);
        has = [has[0] + own.runs.len(), has[1] + new.runs.len()];
        tests.push(paired(baseline.manifest.tests[one].info.clone(), own, new));
    }
    let pairs = tests.iter().map(|test| test.runs.len()).sum::<usize>();
    if pairs == 0 {
        return Err(Incomparable(format!("cannot compare: no run is both in {there} and in {here}")));
    }
    if has != [pairs; 2] {
        let [one, other] = has;
        remarks.push(format!(
            "of these tests, {there} has {one} runs and {here} has {other}: the {pairs} that are in both are compared"
        ));
    }
    Ok((tests, remarks))
}

fn paired<'a>(test: Arc<TestInfo>, baseline: &'a TestRuns, campaign: &'a TestRuns) -> Paired<'a> {
    let runs = baseline.runs.iter().filter_map(|(iteration, run)| Some((run, campaign.runs.get(iteration)?)));
    Paired { test, runs: runs.collect(), cpu_us: (baseline.cpu_us as f64, campaign.cpu_us as f64) }
}

impl Failures {
    pub(super) fn of(tests: &[Paired<'_>], seed: Seed) -> Failures {
        let mut failures = Failures::default();
        for test in tests {
            for (one, other) in &test.runs {
                let (list, failure) = match (&one.failure, &other.failure) {
                    (None, None) => continue,
                    (None, Some(failure)) => (&mut failures.new, failure),
                    (Some(failure), None) => (&mut failures.gone, failure),
                    (Some(_), Some(failure)) => (&mut failures.shared, failure),
                };
                let (test, iteration, failure) = (test.test.clone(), one.iteration, failure.clone());
                list.push(FailedRun { seed: test.seed_of_run(seed, iteration), test, iteration, failure });
            }
        }
        failures
    }
}
