//! The rules that were broken in a campaign, including those that did not fail the run.

use std::collections::{BTreeMap, BTreeSet};

use crate::fact::race_in;
use crate::oracle::{Severity, severity};
use crate::runner::campaign::RunResult;
use crate::runner::run::outcome::{Finding, Outcome};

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

/// Broken rules by severity and name. The size depends on the number of rules, not on the number of runs.
#[derive(Debug, Default)]
pub(super) struct BrokenRules {
    rules: BTreeMap<(Severity, String), BrokenRule>,
    /// The data races, by their two lines.
    pub(super) races: BTreeMap<[String; 2], BrokenRule>,
}

impl BrokenRules {
    /// Adds a run of the test with this index in the plan.
    pub(in crate::runner) fn add(&mut self, test: usize, result: &RunResult) {
        let run = &result.run;
        let failed = matches!(run.outcome, Outcome::Violated(_)).then(|| run.outcome.finding()).flatten();
        let mut counted = BTreeSet::new();
        for (finding, failed) in
            failed.map(|finding| (finding, 1)).into_iter().chain(run.also.iter().map(|also| (also, 0)))
        {
            if severity(&finding.rule).is_none() {
                continue;
            }
            let severity = finding.severity_in(&result.test);
            let new = || BrokenRule {
                rule: finding.rule.clone(),
                severity,
                runs: 0,
                failed: 0,
                tests: BTreeSet::new(),
                first: result.clone(),
                finding: finding.clone(),
            };
            let rule = counted
                .insert(&finding.rule)
                .then(|| self.rules.entry((severity, finding.rule.clone())).or_insert_with(new));
            let race =
                race_in(&finding.evidence).map(|lines| self.races.entry(lines.map(str::to_owned)).or_insert_with(new));
            for broken in rule.into_iter().chain(race) {
                (broken.runs, broken.failed) = (broken.runs + 1, broken.failed + failed);
                // Choose the first run by test and iteration, so that the order in which runs end does not matter.
                if (Some(&test), result.iteration) < (broken.tests.first(), broken.first.iteration) {
                    (broken.first, broken.finding) = (result.clone(), finding.clone());
                }
                broken.tests.insert(test);
            }
        }
    }

    /// Returns all broken rules, the most serious first.
    pub(in crate::runner) fn all(&self) -> impl Iterator<Item = &BrokenRule> {
        self.rules.values()
    }
}
