//! Compares the mistakes of a campaign with those of the last one, so that a student sees whether a fix has worked.

use super::problems::Problem;
use crate::oracle::{RuleSet, rule_named};
use crate::runner::internal::{ProblemId, Summary, TestSummary, runs_to_confirm};

/// What has become of a mistake.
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
    New,
}

/// Returns the problems of both campaigns with their changes. Leaves out those whose tests only one of them has played.
/// `rules` are those of the later campaign.
pub(crate) fn changes<'a>(before: &'a Summary, now: &'a Summary, rules: RuleSet) -> Vec<(Change, Problem<'a>)> {
    let (earlier, later) = (before.problems(), now.problems());
    let kept: Vec<bool> = later.iter().map(|problem| problem.is_among(&earlier)).collect();
    let mut all = Vec::new();
    for problem in earlier.into_iter().filter(|problem| !problem.is_among(&later)) {
        let (mut seen, mut played, mut runs) = (0, 0, 0);
        for (test, count) in problem.runs() {
            // Only the tests that both have played tell how often it would show.
            let Some(again) = played_in(now, before, test) else { continue };
            let instants = problem.symptoms.iter().filter_map(|(symptom, _)| symptom.latest.get(&test));
            seen += count;
            played += before.tests[test].played;
            runs += again.runs_reaching(instants.max().copied().unwrap_or_default());
        }
        if played == 0 {
            continue;
        }
        let needed = runs_to_confirm(seen, played);
        let is_unchecked = rule_named(&problem.lead().finding.rule)
            .is_some_and(|rule| !rules.has(rule.name) || now.not_watched().any(|blind| blind == rule));
        let change = match runs {
            0 => Change::NotReached,
            _ if is_unchecked => Change::Unchecked,
            _ if runs >= needed => Change::Gone { runs },
            _ => Change::Unconfirmed { runs, needed },
        };
        all.push((change, problem));
    }
    for (problem, is_kept) in later.into_iter().zip(kept) {
        if is_kept {
            all.push((Change::StillThere, problem));
        } else if problem.runs().keys().any(|test| played_in(before, now, *test).is_some()) {
            all.push((Change::New, problem));
        }
    }
    all
}

impl Problem<'_> {
    /// Returns whether another campaign has had the same problem.
    pub(crate) fn is_among(&self, others: &[Problem<'_>]) -> bool {
        others.iter().any(|other| shows(other, self))
    }
}

/// Returns the runs of `campaign` in the test that has this index in `other`, if it has any.
fn played_in<'a>(campaign: &'a Summary, other: &Summary, test: usize) -> Option<&'a TestSummary> {
    let path = other.tests[test].test.path();
    campaign.tests.iter().find(|own| own.test.path() == path && own.played > 0)
}

/// Returns whether one problem has any of the other's own symptoms.
fn shows(one: &Problem<'_>, other: &Problem<'_>) -> bool {
    if one.unwritten.is_some() || other.unwritten.is_some() {
        return one.unwritten == other.unwritten;
    }
    let consequences = one.consequences.iter().map(|symptom| ProblemId::of(&symptom.finding));
    one.ids().chain(consequences).any(|own| other.ids().any(|wanted| own.can_be(wanted)))
}
