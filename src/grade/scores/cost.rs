//! What each mistake of a submission costs.

use super::score::Grade;
use crate::lab::Percent;
use crate::oracle::Rank;
use crate::runner::{Problem, Symptom};

/// Failed runs come first, then deductions from the smallest to the largest, then what is free.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Cost {
    FailsRuns,
    /// With the deduction for its rule or group.
    Deduction(Percent),
    Nothing,
}

impl Cost {
    /// Returns the one that costs more.
    pub(crate) fn or_worse(self, other: Cost) -> Cost {
        match (self, other) {
            (Cost::Deduction(_), Cost::Deduction(_)) => self.max(other),
            _ => self.min(other),
        }
    }

    fn of(problem: &Problem<'_>, grade: &Grade) -> Cost {
        let fails = |Symptom { result, finding, .. }: &Symptom| match grade.policy() {
            Some(policy) => policy.fails_for(finding, &result.test),
            None => result.run.outcome.finding() == Some(finding),
        };
        if !problem.failed_tests().is_empty() || problem.all_symptoms().any(fails) {
            return Cost::FailsRuns;
        }
        let demanded = problem.all_symptoms().filter_map(|symptom| symptom.finding.demanded_rule(&symptom.result.test));
        let broken: Vec<&str> = demanded.map(|rule| rule.name).collect();
        let charged = grade.charge().items.into_iter().filter(|(offence, _)| !offence.rules().only(&broken).is_empty());
        charged.map(|(_, percent)| percent).max().map_or(Cost::Nothing, Cost::Deduction)
    }
}

impl Grade {
    /// Returns the places of the errors among its problems, and of the warnings that have a deduction. What costs points
    /// comes first, and otherwise their order stays.
    pub(crate) fn mistakes(&self, problems: &[Problem<'_>]) -> Vec<(usize, Cost)> {
        let mut all: Vec<(usize, Cost)> = problems.iter().map(|problem| Cost::of(problem, self)).enumerate().collect();
        all.retain(|(place, cost)| problems[*place].rank != Rank::Warning || *cost != Cost::Nothing);
        all.sort_by_key(|(_, cost)| (*cost != Cost::FailsRuns, *cost == Cost::Nothing));
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_runs_cost_more_than_the_largest_deduction() {
        let [small, large] = ["5", "10"].map(|text| Cost::Deduction(text.parse().expect("it is a percentage")));
        let rising = [Cost::Nothing, small, large, Cost::FailsRuns];
        for pair in rising.windows(2) {
            assert!(pair[0].or_worse(pair[1]) == pair[1] && pair[1].or_worse(pair[0]) == pair[1]);
        }
    }
}
