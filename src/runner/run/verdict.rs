//! Turns the findings of a run into its two verdicts: that of the course's tester, and its outcome with raftlab's rules.

use super::consequence::parent;
use super::outcome::{Finding, Outcome};
use super::referee::Rules;
use crate::lab::Test;
use crate::oracle::{RuleSet, VERSION_ORDER, properties};
use crate::scenario::Variant;

/// Returns the rules that watch a run. Where the course's tester checks linearizability, no option turns that off.
pub(super) fn rules_of(test: &Test, chosen: Rules) -> Rules {
    if !test.checks_history() {
        return chosen;
    }
    Rules { watching: chosen.watching.and(RuleSet::ALL.filter(|rule| rule.is_linearizability)), ..chosen }
}

/// Returns whether the run passes all that the test itself checks, or none if that is unknown. `own` is the result of the
/// test's script, or none if the run was stopped before.
pub(in crate::runner) fn checks_met(test: &Test, own: Option<&Outcome>, findings: &[Finding]) -> Option<bool> {
    let is_of_history = |finding: &&Finding| properties(&finding.rule).is_some_and(|rule| rule.is_linearizability);
    let history = findings.iter().find(is_of_history).filter(|_| test.checks_history());
    // The course ignores the version that a Get returns, and the rule does not look beyond its first violation.
    let is_undecided = history.is_some_and(|finding| finding.rule == VERSION_ORDER);
    match own {
        _ if history.is_some() && !is_undecided => Some(false),
        // The course's tester does not have raftlab's limits.
        Some(Outcome::OverLimit(_)) if test.has(Variant::OnlyCourseChecks) => None,
        Some(Outcome::Passed) if is_undecided => None,
        own => own.map(Outcome::passed),
    }
}

/// Returns the outcome of a run, and all its other findings, the most serious first.
///
/// If the test's script has failed, the outcome is the finding with which that failure began. Otherwise, it is the most
/// serious violation that fails the run.
pub(in crate::runner) fn judge(
    test: &Test,
    rules: Rules,
    own: Option<Outcome>,
    mut findings: Vec<Finding>,
) -> (Outcome, Vec<Finding>) {
    findings.sort_by_key(|finding| (finding.severity_in(&test.info), finding.is_only_traffic(), finding.at));
    let own = own.unwrap_or(Outcome::Passed);
    let chosen = match own.finding() {
        Some(failure) => origin(failure, &findings, test),
        None => findings.iter().position(|finding| rules.fail_in(finding, &test.info)),
    };
    let Some(chosen) = chosen else { return (own, findings) };
    let violation = findings.remove(chosen);
    findings.extend(own.finding().cloned());
    (Outcome::Violated(violation), findings)
}

/// Returns the place of the violation with which a failure began, or none if it follows from none of them.
fn origin(failure: &Finding, violations: &[Finding], test: &Test) -> Option<usize> {
    let all: Vec<&Finding> = violations.iter().chain([failure]).collect();
    let first = parent(&all, violations.len(), &test.info);
    std::iter::successors(first, |place| parent(&all, *place, &test.info)).last()
}
