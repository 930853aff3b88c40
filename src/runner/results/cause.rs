//! Groups the failures of a campaign by cause.

use std::collections::{BTreeMap, BTreeSet};

use crate::cluster::Circumstances;
use crate::oracle::goroutines::DATA_RACE;
use crate::oracle::severity;
use crate::runner::campaign::RunResult;
use crate::runner::run::outcome::Finding;

/// The properties that failures of the same cause share.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Cause {
    /// The name of the outcome.
    pub outcome: &'static str,
    /// The broken rule or the failed check.
    pub rule: String,
    /// The place in the implementation's source, if it is known.
    pub place: Option<String>,
    /// The circumstances of the failure, if they are known.
    pub circumstances: Option<Circumstances>,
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

/// Groups of failures. Their number depends on the rules and the implementation's source, not on the number of runs.
#[derive(Debug, Default)]
pub(super) struct Causes(BTreeMap<Cause, Group>);

impl Cause {
    /// Returns the cause of a failure, or none if the run passed.
    pub fn of(result: &RunResult) -> Option<Cause> {
        let Finding { rule, place, circumstances, .. } = result.run.outcome.finding()?;
        Some(Cause {
            outcome: result.run.outcome.name(),
            rule: rule.clone(),
            place: place.clone(),
            circumstances: circumstances.clone(),
        })
    }

    /// Returns whether both causes are equal except for the circumstances.
    pub fn is_like(&self, other: &Cause) -> bool {
        (self.outcome, &self.rule, &self.place) == (other.outcome, &other.rule, &other.place)
    }
}

impl Causes {
    /// Adds a run of the test with this index in the plan, if the run failed.
    pub(in crate::runner) fn add(&mut self, test: usize, result: &RunResult) {
        let Some(cause) = Cause::of(result) else { return };
        let group = self.0.entry(cause).or_insert_with_key(|cause| Group {
            cause: cause.clone(),
            count: 0,
            tests: BTreeSet::new(),
            shortest: result.clone(),
        });
        group.count += 1;
        group.tests.insert(test);
        // Test and iteration break ties, so that the order in which runs end does not matter.
        let length = |result: &RunResult| {
            let at = result.run.outcome.finding().and_then(|finding| finding.at);
            (at, result.run.figures.virtual_time, result.test.path(), result.iteration)
        };
        if length(result) < length(&group.shortest) {
            group.shortest = result.clone();
        }
    }

    /// Returns the groups, the most serious first. Groups of equal severity are sorted by size, the largest first.
    pub(in crate::runner) fn groups(&self) -> Vec<&Group> {
        let mut groups: Vec<&Group> = self.0.values().collect();
        groups.sort_by_key(|group| {
            (group.cause.rule == DATA_RACE, severity(&group.cause.rule), std::cmp::Reverse(group.count))
        });
        groups
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::base::{Seed, ServerId};
    use crate::cluster::Phase;
    use crate::lab::{Edition, Lab};
    use crate::runner::{Outcome, Patience, Run};
    use crate::sim::Beat;

    fn failed(iteration: u64, rule: &str, phase: Phase, seconds: u64) -> RunResult {
        let test = Lab::course(Edition::To2023).tests().next().expect("there are tests").info.clone();
        let mut run = Run::given_up(Patience::RealTime(Duration::from_secs(1)), &Beat::default());
        run.figures.virtual_time = Duration::from_secs(seconds);
        let circumstances = Some(Circumstances { phase, roles: vec!["leader".to_owned()] });
        let servers = vec![ServerId::new(0)];
        run.outcome = Outcome::Violated(Finding { servers, circumstances, ..Finding::new(rule, vec![]) });
        RunResult { test, iteration, seed: Seed(iteration), run, cpu: Duration::ZERO, trace: None }
    }

    #[test]
    fn failures_are_grouped_by_rule_and_circumstances() {
        let mut causes = Causes::default();
        causes.add(0, &failed(1, "a", Phase::Calm, 9));
        causes.add(0, &failed(2, "b", Phase::Calm, 9));
        causes.add(1, &failed(3, "b", Phase::Faults, 9));
        causes.add(1, &failed(4, "b", Phase::Faults, 7));
        causes.add(2, &failed(5, "b", Phase::Faults, 8));
        let groups = causes.groups();
        let told: Vec<(&str, u64, u64)> =
            groups.iter().map(|group| (group.cause.rule.as_str(), group.count, group.shortest.iteration)).collect();
        assert_eq!(told, [("b", 3, 4), ("a", 1, 1), ("b", 1, 2)]);
        assert_eq!(groups[0].tests, BTreeSet::from([1, 2]));
    }

    #[test]
    fn causes_do_not_depend_on_the_order_of_runs() {
        let runs = [failed(1, "a", Phase::Calm, 5), failed(2, "a", Phase::Calm, 5), failed(3, "a", Phase::Calm, 6)];
        let shortest = |order: [usize; 3]| {
            let mut causes = Causes::default();
            order.iter().for_each(|place| causes.add(0, &runs[*place]));
            causes.groups()[0].shortest.iteration
        };
        assert_eq!((shortest([0, 1, 2]), shortest([2, 1, 0])), (1, 1));
        let mut passed = failed(9, "a", Phase::Calm, 1);
        passed.run.outcome = Outcome::Passed;
        let mut causes = Causes::default();
        causes.add(0, &passed);
        assert!(causes.groups().is_empty());
    }
}
