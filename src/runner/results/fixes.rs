//! Compares the mistakes of a campaign with those of the last one, so that a student sees whether a fix has worked.

use std::collections::BTreeSet;

use super::diagnosis::Problem;
use super::location::Location;
use super::rate::runs_to_confirm;
use super::summary::Summary;
use super::symptoms::Symptom;
use crate::oracle::{RuleSet, rule_named};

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
        let seen = problem.runs();
        // Only the tests that both have played tell how often it would show.
        let shared: BTreeSet<usize> = seen.keys().copied().filter(|test| played_in(now, before, *test) > 0).collect();
        let runs: u64 = shared.iter().map(|test| played_in(now, before, *test)).sum();
        let needed = runs_to_confirm(shared.iter().map(|test| seen[test]).sum(), before.played_of(&shared));
        let is_unchecked = rule_named(&problem.lead().finding.rule)
            .is_some_and(|rule| !rules.has(rule.name) || now.not_watched().any(|blind| blind == rule));
        match runs {
            0 => {}
            _ if is_unchecked => all.push((Change::Unchecked, problem)),
            _ if runs >= needed => all.push((Change::Gone { runs }, problem)),
            _ => all.push((Change::Unconfirmed { runs, needed }, problem)),
        }
    }
    for (problem, is_kept) in later.into_iter().zip(kept) {
        if is_kept {
            all.push((Change::StillThere, problem));
        } else if problem.runs().keys().any(|test| played_in(before, now, *test) > 0) {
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

/// Returns how many runs `campaign` has played of the test that has this index in `other`.
fn played_in(campaign: &Summary, other: &Summary, test: usize) -> u64 {
    let path = other.tests[test].test.path();
    campaign.tests.iter().find(|own| own.test.path() == path).map_or(0, |own| own.played)
}

/// Returns whether one problem has any of the other's own symptoms. Lines move, so only names count.
fn shows(one: &Problem<'_>, other: &Problem<'_>) -> bool {
    if one.unwritten.is_some() || other.unwritten.is_some() {
        return one.unwritten == other.unwritten;
    }
    other.symptoms.iter().any(|(wanted, lines)| {
        let is_own = one.symptoms.iter().any(|(own, own_lines)| identity(own, own_lines) == identity(wanted, lines));
        is_own || one.consequences.iter().any(|own| own.finding.rule == wanted.finding.rule)
    })
}

/// Returns the rule, with the variable of a race or the function of a finding that names its line, such as a panic.
fn identity<'a>(symptom: &'a Symptom, lines: &'a [Location]) -> (&'a str, Option<&'a str>) {
    let function = lines.first().filter(|_| symptom.finding.place.is_some()).map(|line| line.function.as_str());
    (&symptom.finding.rule, symptom.variable().or(function))
}
