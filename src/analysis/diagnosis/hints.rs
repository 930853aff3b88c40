//! Finds the entries of `labs/mistakes.toml` that belong to a finding.
//!
//! In Go, only the missed duty or the broken rule selects one. Where raftlab cannot read the steps, patterns in the evidence
//! suggest some.

use crate::analysis::diagnosis::stored::Diagnosis;
use crate::lang::source::Listing;
use crate::runner::{Finding, RunResult};
use crate::sim::base::OrderBy as _;
use crate::sim::evidence::{Fact, Vocabulary};
use crate::tester::lab::{FindingPattern, KnownBug, TestInfo, known_bugs, known_bugs_in};
use crate::tester::rules::VisibleState;

/// The rules about goroutines and gob that only have one cause.
const OF_RULES: [(&str, &str); 8] = [
    ("changed command", "state-shares-memory-with-log"),
    ("lock order", "opposite-lock-orders"),
    ("busy waiting", "loop-without-pause"),
    ("loop after kill", "loop-ignores-kill"),
    ("goroutine leak", "goroutine-never-ends"),
    ("lower-case field", "field-not-exported"),
    ("unregistered type", "type-not-registered"),
    ("reused reply", "reply-variable-reused"),
];

/// The weight of a pattern that looks at the facts, and its least distance from that of the next mistake.
const SPECIFIC: u32 = 30;
const MARGIN: u32 = 10;

pub(super) fn mistake_of_rule(finding: &Finding, listing: &Listing) -> Option<&'static str> {
    let mut mistake = OF_RULES.iter().find(|(rule, _)| *rule == finding.rule).map(|(_, mistake)| *mistake);
    for fact in &finding.evidence {
        let Fact::Accessed { place, locks, writes, .. } = fact else { continue };
        // A lock around the send would deadlock with Snapshot.
        if *writes && listing.line(place).is_some_and(|line| line.syntax.closes) {
            return Some("channel-closed-beside-sender");
        }
        if locks.is_empty() {
            mistake = Some("access-without-lock");
        }
    }
    mistake
}

/// Returns whether only patterns can suggest a mistake.
pub(crate) fn needs_patterns(terms: &Vocabulary, shown: VisibleState) -> bool {
    *terms == Vocabulary::Rust || shown.lacks_state()
}

/// Returns the mistake that a short report names, if the evidence supports one.
pub(crate) fn hint(result: &RunResult, finding: &Finding, diagnosis: &Diagnosis) -> Option<&'static KnownBug> {
    let RunResult { test, run, wording, .. } = result;
    // The known mistakes are those of students with the course's interface, in code that they have written.
    if !run.profile.has_course_interface || diagnosis.unwritten.is_some() {
        return None;
    }
    if let Some(id) = &diagnosis.hint {
        return known_bugs().iter().find(|mistake| mistake.id == *id);
    }
    // A line says more than a guess among several mistakes.
    let is_unclear = || !diagnosis.locations.is_empty() && likely(finding, test, &wording.terms, run.shown).len() > 1;
    if !can_guess(result, finding, diagnosis) || is_unclear() {
        return None;
    }
    supported(finding, test, &wording.terms, run.shown)
}

/// Returns the mistakes that a full report lists, the most likely one first.
pub(crate) fn possible_bugs(result: &RunResult, finding: &Finding, diagnosis: &Diagnosis) -> Vec<&'static KnownBug> {
    if can_guess(result, finding, diagnosis) {
        return likely(finding, &result.test, &result.wording.terms, result.run.shown);
    }
    hint(result, finding, diagnosis).into_iter().collect()
}

/// Patterns only see the finding, and not the lines that a replay has led to. So their guess could contradict those lines.
fn can_guess(result: &RunResult, finding: &Finding, diagnosis: &Diagnosis) -> bool {
    let has_lines_of_replay = !diagnosis.locations.is_empty() && finding.place.is_none();
    needs_patterns(&result.wording.terms, result.run.shown) && diagnosis.step.is_none() && !has_lines_of_replay
}

/// Returns the mistakes that usually cause this finding in this test. The most likely one comes first. Equally likely
/// ones are in the order of `labs/mistakes.toml`.
pub(crate) fn likely(
    finding: &Finding,
    test: &TestInfo,
    terms: &Vocabulary,
    shown: VisibleState,
) -> Vec<&'static KnownBug> {
    weighed(finding, test, terms, shown).into_iter().map(|(_, mistake)| mistake).collect()
}

/// Returns the most likely mistake if it is the only one that causes this finding, or if the facts of the evidence
/// indicate it clearly more than any other.
pub(crate) fn supported(
    finding: &Finding,
    test: &TestInfo,
    terms: &Vocabulary,
    shown: VisibleState,
) -> Option<&'static KnownBug> {
    let found = weighed(finding, test, terms, shown);
    let (weight, first) = *found.first()?;
    found.get(1).is_none_or(|(second, _)| weight >= SPECIFIC && weight >= second + MARGIN).then_some(first)
}

fn weighed(
    finding: &Finding,
    test: &TestInfo,
    terms: &Vocabulary,
    shown: VisibleState,
) -> Vec<(u32, &'static KnownBug)> {
    let path = test.path();
    let fits = |sign: &&FindingPattern| sign.matches(&finding.rule, &finding.evidence, &path);
    let weight = |mistake: &KnownBug| mistake.signs.iter().filter(fits).map(FindingPattern::weight).max();
    let mut found: Vec<(u32, &KnownBug)> =
        known_bugs_in(test, terms, shown).filter_map(|mistake| Some((weight(mistake)?, mistake))).collect();
    // The sort is stable, so equally likely mistakes stay in the order of the file.
    found.order_by_key(|(weight, _)| std::cmp::Reverse(*weight));
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::analysis::diagnosis::duty::Duty;

    #[test]
    fn every_named_mistake_exists() {
        let of_duties = Duty::ALL.iter().filter_map(|duty| duty.known_bug());
        let of_races = ["channel-closed-beside-sender", "access-without-lock"];
        for id in of_duties.chain(OF_RULES.map(|(_, id)| id)).chain(of_races) {
            assert!(known_bugs().iter().any(|mistake| mistake.id == id), "{id}");
        }
        assert!(OF_RULES.iter().all(|(rule, _)| crate::tester::rules::rule_named(rule).is_some()));
    }
}
