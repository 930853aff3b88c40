//! The released summary of a campaign.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::outcome::{Finding, RunResult};
use crate::base::{OrderBy as _, Seed};
use crate::compat::view::{View, view};
use crate::compat::wording::terms;
use crate::fact::race_in;
use crate::lab::TestInfo;
use crate::oracle::{Rule, Severity, Shown};
use crate::runner::{
    Cause, Ending, Gives, Histogram, Location, Locations, Symptom, failure_rate_upper_95, internal as own,
};
use crate::trace::Digest;

/// Number of causes that are described.
const MAIN: usize = 5;

/// The summary of a campaign.
#[derive(Debug)]
pub struct Summary {
    /// The campaign's seed.
    pub seed: Seed,
    /// One summary per test, in the order of the plan.
    pub tests: Vec<TestSummary>,
    /// Which information the implementation gave to the rules in any run.
    pub shown: Shown,
    /// Why the campaign ended, or none if that is unknown.
    pub ending: Option<Ending>,
    /// Why runs are missing, if raftlab, its tools, the machine or the time budget have kept a grader from playing them.
    pub obstacle: Option<String>,
    /// The lines behind the findings that reports describe, as far as they are known.
    pub locations: Locations,
    /// Programs can change the fields above, so they count, and not their copies in here.
    rest: own::Summary,
    /// Methods return references to these lists.
    lists: OnceLock<Lists>,
}

#[derive(Debug)]
struct Lists {
    groups: Vec<Group>,
    broken: Vec<BrokenRule>,
    races: Vec<BrokenRule>,
}

impl Lists {
    fn of(summary: &own::Summary) -> Lists {
        let mut by_lines: BTreeMap<[&str; 2], Vec<&Symptom>> = BTreeMap::new();
        for symptom in summary.symptoms.all() {
            if let Some(lines) = race_in(&symptom.finding.evidence) {
                by_lines.entry(lines).or_default().push(symptom);
            }
        }
        let mut races = Vec::new();
        for symptoms in by_lines.values() {
            let runs = symptoms.iter().map(|symptom| symptom.count()).sum();
            races.extend(own::BrokenRule::of(symptoms).map(|race| BrokenRule { runs, ..BrokenRule::of(race) }));
        }
        races.order_by_key(|race| std::cmp::Reverse(race.runs));
        let broken = summary.symptoms.broken_rules().map(BrokenRule::of).collect();
        Lists { groups: View::of(&summary.symptoms.groups()), broken, races }
    }
}

impl View for Summary {
    type Own = own::Summary;

    fn of(own: &own::Summary) -> Summary {
        Summary {
            seed: own.seed,
            tests: View::of(&own.tests),
            shown: View::of(&Gives::of(own.shown, own.measured, own.profile)),
            ending: own.ending,
            obstacle: own.why_no_score().map(str::to_owned),
            locations: own.locations.clone(),
            rest: own::Summary { tests: vec![], ..own.clone() },
            lists: OnceLock::new(),
        }
    }

    fn own(&self) -> own::Summary {
        let gives = self.shown.own();
        own::Summary {
            seed: self.seed,
            tests: self.tests.own(),
            shown: gives.shown,
            measured: gives.measured,
            profile: gives.profile(),
            terms: terms(),
            ending: self.ending,
            obstacle: self.obstacle.clone(),
            locations: self.locations.clone(),
            ..self.rest.clone()
        }
    }
}

impl Summary {
    /// Creates an empty summary for these tests and their planned numbers of runs.
    pub fn new(seed: Seed, tests: impl Iterator<Item = (Arc<TestInfo>, Option<u64>)>) -> Summary {
        Summary::of(&own::Summary::new(seed, tests))
    }

    /// Adds a run. It must belong to one of the tests, and must not have been added before.
    pub fn add(&mut self, result: &RunResult) {
        // Converting the whole summary for each run would be slow.
        let place = self.place_of(result);
        self.shown = self.shown.or(result.run.shown);
        let result = result.own();
        let mut test = self.tests[place].own();
        test.add(&result);
        self.tests[place] = TestSummary::of(&test);
        self.rest.symptoms.add(place, &result, &result, 0);
        self.lists.take();
    }

    /// Returns the failures grouped by cause, the most serious cause first.
    pub fn groups(&self) -> Vec<&Group> {
        self.lists().groups.iter().collect()
    }

    /// Returns those, or else the lines of another finding of the same kind.
    pub fn locations_like(&self, result: &RunResult) -> &[Location] {
        let result = result.own();
        result
            .run
            .outcome
            .finding()
            .map_or(&[], |finding| self.rest.symptoms.locations(&self.locations, &result, finding))
    }

    /// Returns each pair of lines with a data race, the most frequent first.
    pub fn races(&self) -> Vec<&BrokenRule> {
        self.lists().races.iter().collect()
    }

    /// Returns all broken rules, the most serious first.
    pub fn broken_rules(&self) -> impl Iterator<Item = &BrokenRule> {
        self.lists().broken.iter()
    }

    /// Returns whether planned runs are missing. A campaign that was ended by its time budget is complete. One
    /// without a limit is only incomplete if the user interrupted it.
    pub fn is_incomplete(&self) -> bool {
        self.own().is_incomplete()
    }

    /// Returns the rules that could not watch, because the implementation does not give them enough information.
    pub fn not_watched(&self) -> impl Iterator<Item = Rule> {
        self.own().not_watched().collect::<Vec<_>>().into_iter()
    }

    /// Returns one digest for all runs. It is always the same for the same tests, seed and implementation, regardless
    /// of the number of workers.
    pub fn digest(&self) -> Digest {
        self.own().digest()
    }

    /// Returns the groups that deserve a description, and all others. Causes that only differ in their circumstances
    /// usually have the same explanation.
    pub fn main_groups(&self) -> (Vec<&Group>, Vec<&Group>) {
        let (mut main, mut others): (Vec<&Group>, Vec<&Group>) = (vec![], vec![]);
        for group in self.groups() {
            let is_known = main.iter().any(|known| known.cause.is_like(&group.cause));
            if is_known || main.len() >= MAIN { others.push(group) } else { main.push(group) }
        }
        (main, others)
    }

    /// Returns the source lines of a run's failure, if they are known.
    pub fn locations_of(&self, result: &RunResult) -> &[Location] {
        result.run.outcome.finding().map_or(&[], |finding| self.locations.of(result.seed, finding))
    }

    /// Returns the number of runs that broke a rule whose severity is an error.
    pub fn runs_with_errors(&self) -> u64 {
        self.tests.iter().map(TestSummary::runs_with_errors).sum()
    }

    /// Returns how many runs of these tests were played. Tests are given by their indices in the plan.
    pub fn played_of(&self, tests: &BTreeSet<usize>) -> u64 {
        tests.iter().map(|place| self.tests[*place].played).sum()
    }

    /// Removes the histograms, which need most of the memory. Sums and counts stay.
    pub fn forget_histograms(&mut self) {
        for test in &mut self.tests {
            (test.rpcs_per_run, test.bytes_per_run, test.reelections) = Default::default();
        }
    }

    /// Returns the index of a result's test.
    ///
    /// # Panics
    /// If the result belongs to another campaign.
    pub fn place_of(&self, result: &RunResult) -> usize {
        let is_same = |test: &TestSummary| Arc::ptr_eq(&test.test, &result.test) || test.test == result.test;
        self.tests.iter().position(is_same).expect("a result is of a test of the campaign")
    }

    /// Returns the number of planned runs, or none if there is no limit.
    pub fn planned(&self) -> Option<u64> {
        self.tests.iter().map(|test| test.planned).sum()
    }

    /// Returns the number of runs that were played.
    pub fn played(&self) -> u64 {
        self.tests.iter().map(|test| test.played).sum()
    }

    /// Returns the number of runs that did not pass.
    pub fn failed(&self) -> u64 {
        self.tests.iter().map(TestSummary::failed).sum()
    }

    fn lists(&self) -> &Lists {
        self.lists.get_or_init(|| Lists::of(&self.rest))
    }
}

/// The summary of one test.
#[derive(Debug)]
pub struct TestSummary {
    /// The test.
    pub test: Arc<TestInfo>,
    /// Number of planned runs, or none if there is no limit.
    pub planned: Option<u64>,
    /// Number of runs that were played.
    pub played: u64,
    /// Number of runs that passed.
    pub passed: u64,
    /// Number of runs in which the test's own checks passed, regardless of the rules.
    pub checks_met: u64,
    /// Number of runs that ended before the result of the test's own checks was known.
    pub cut_short: u64,
    /// The failures with the lowest iterations, in order.
    pub failures: Vec<RunResult>,
    /// Sum of virtual time.
    pub virtual_time: Duration,
    /// Sum of processor time.
    pub cpu: Duration,
    /// Sum of RPCs.
    pub rpcs: u64,
    /// Sum of bytes.
    pub bytes: u64,
    /// RPCs per run.
    pub rpcs_per_run: Histogram,
    /// Bytes per run.
    pub bytes_per_run: Histogram,
    /// Sum of ops.
    pub ops: u64,
    /// For each election, the time until a leader served again, in milliseconds.
    pub reelections: Histogram,
    /// Number of runs that broke a rule whose severity is an error.
    runs_with_errors: u64,
    /// Sum of all runs' digests, so that their order does not matter.
    digest: u64,
    not_applicable: BTreeSet<String>,
}

view! {
    TestSummary
    same: test, planned, played, passed, checks_met, cut_short, virtual_time, cpu, rpcs, bytes, rpcs_per_run,
        bytes_per_run, ops, reelections, runs_with_errors, digest, not_applicable;
    viewed: failures;
    others: cached = 0, has_first_run = false, highest_iteration = 0, sampled = 0;
}

impl TestSummary {
    /// Returns the number of runs that did not pass.
    pub fn failed(&self) -> u64 {
        self.played - self.passed
    }

    /// Returns the number of runs in which the test's own checks failed, regardless of the rules.
    pub fn checks_failed(&self) -> u64 {
        self.played - self.checks_met - self.cut_short
    }

    /// Returns the number of runs that broke a rule whose severity is an error.
    pub fn runs_with_errors(&self) -> u64 {
        self.runs_with_errors
    }

    /// Returns an upper bound of the failure rate with 95 % confidence, or none if nothing was played.
    pub fn failure_rate_upper_95(&self) -> Option<f64> {
        failure_rate_upper_95(self.failed(), self.played)
    }
}

/// All failures with the same cause.
#[derive(Debug)]
pub struct Group {
    /// The cause.
    pub cause: Cause,
    /// Number of failures.
    pub count: u64,
    /// Indices of the tests in which they occurred, as in the plan.
    pub tests: BTreeSet<usize>,
    /// The run that fails after the shortest virtual time.
    pub shortest: RunResult,
}

view! {
    Group
    same: cause, count, tests;
    viewed: shortest;
}

impl Cause {
    /// Returns the cause of a failure, or none if the run passed.
    pub fn of(result: &RunResult) -> Option<Cause> {
        Cause::of_run(&result.own())
    }

    /// Returns whether both causes are equal except for the circumstances.
    pub fn is_like(&self, other: &Cause) -> bool {
        (self.outcome, &self.rule, &self.place) == (other.outcome, &other.rule, &other.place)
    }
}

/// One broken rule, summed up over all runs.
#[derive(Debug)]
pub struct BrokenRule {
    /// The rule's name.
    pub rule: String,
    /// How serious it is.
    pub severity: Severity,
    /// Number of runs that broke the rule.
    pub runs: u64,
    /// Number of runs that failed because of it.
    pub failed: u64,
    /// Indices of the tests in which it was broken, as in the plan.
    pub tests: BTreeSet<usize>,
    /// The first run that broke it, ordered by test and iteration.
    pub first: RunResult,
    /// The finding of that run.
    pub finding: Finding,
}

impl BrokenRule {
    fn of(own: own::BrokenRule<'_>) -> BrokenRule {
        let own::BrokenRule { rule, severity, runs, failed, tests, first, finding } = own;
        BrokenRule {
            rule: rule.to_owned(),
            severity,
            runs,
            failed,
            tests,
            first: View::of(first),
            finding: View::of(finding),
        }
    }
}
