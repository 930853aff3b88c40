//! Says what a finding means, for readers who know the Raft paper but not raftlab's names. These texts say what was seen,
//! and never guess why.

use super::plain::{line, rule_name};
use crate::analysis::diagnosis::{Diagnosis, Problem, ProblemId, sentence_of, title_of, title_of_ending};
use crate::analysis::history::ProblemName;
use crate::runner::{Finding, FindingGroup};
use crate::sim::evidence::{Fact, Vocabulary};
use crate::tester::cluster::Check;

/// Returns a title for the findings with this name, which is that of no rule.
pub(crate) fn title_of_failure(name: &str) -> String {
    title_of_ending(name).map_or_else(|| format!("A run ended with \u{201c}{}\u{201d}", rule_name(name)), str::to_owned)
}

/// Names the findings of a rule or a check in a few words.
pub(crate) fn title(name: &str) -> String {
    title_of(name).unwrap_or_else(|| format!("a run ended with \u{201c}{}\u{201d}", rule_name(name)))
}

/// Names a problem in a few words.
pub(super) fn short_name(problem: &Problem<'_>) -> String {
    name_of_symptom(problem.lead(), problem.diagnosis())
}

pub(super) fn name_of_symptom(symptom: &FindingGroup, diagnosis: &Diagnosis) -> String {
    name_of_finding(&symptom.finding, diagnosis, &symptom.result.wording.terms)
}

/// Returns the name that a problem keeps from one command to the next. Two mistakes can break one rule, so it has the function
/// of the wrong step.
pub(crate) fn full_name(ProblemName { finding, diagnosis, has_duty }: &ProblemName, terms: &Vocabulary) -> String {
    let id = ProblemId::with(finding, diagnosis);
    let mut name = name_of_finding(finding, diagnosis, terms);
    if *has_duty && let Some(step) = &diagnosis.step {
        name += &format!(" (a server must {})", step.duty.name());
    }
    let is_named = |function: &&str| id.unwritten().is_some() || id.functions().next() == Some(*function);
    line(&match id.function_of_step().filter(|function| !is_named(function)) {
        Some(function) if id.functions().next().is_none() => format!("{name}, in {function}"),
        Some(function) if diagnosis.is_proven() => format!("{name}, after a bug in {function}"),
        Some(function) => format!("{name}, after a suspicious step in {function}"),
        None => name,
    })
}

pub(super) fn name_of_finding(finding: &Finding, diagnosis: &Diagnosis, terms: &Vocabulary) -> String {
    if let Some(piece) = diagnosis.unwritten {
        return format!("missing code for {}", piece.name());
    }
    let title = match finding.evidence.first() {
        // These checks fail for several reasons, such as a wrong index from `Start`.
        Some(fact) if matches!(Check::named(&finding.rule), Some(Check::RpcCount | Check::Start)) => fact.text(terms),
        _ => title(&finding.rule),
    };
    let variable = finding.variable().map(|variable| format!(" on {variable}"));
    let function = ProblemId::with(finding, diagnosis).functions().next().map(|function| format!(" in {function}"));
    title + &variable.unwrap_or_default() + &function.unwrap_or_default()
}

/// Describes a finding in one sentence: its first wrong step if that is known, or else what was seen.
pub(crate) fn headline(finding: &Finding, diagnosis: &Diagnosis, terms: &Vocabulary) -> String {
    if let Some(piece) = diagnosis.unwritten {
        return format!("{}; {}", piece.name(), piece.evidence());
    }
    if let Some(step) = &diagnosis.step {
        return step.sentence.clone();
    }
    match (finding.evidence.first(), sentence_of(&finding.rule)) {
        (Some(fact @ (Fact::NotWritten { .. } | Fact::EnvironmentLacks { .. })), _) => fact.text(terms),
        (Some(Fact::DataRace { variable }), _) => format!("two goroutines used {variable} without synchronisation"),
        (_, Some(sentence)) => sentence.to_owned(),
        _ => name_of_finding(finding, diagnosis, terms),
    }
}

#[cfg(test)]
mod tests {
    use super::{Fact, Finding, ProblemName, Vocabulary, full_name};

    fn name(finding: &Finding, is_certain: bool, has_duty: bool) -> String {
        let at = |line, function| serde_json::json!({ "file": "a.go", "path": "", "line": line, "function": function, "text": "", "says": "" });
        let lines = [at(1, "vote"), at(9, "apply")];
        let stored =
            serde_json::json!({ "locations": lines, "notes": [""], "duty": "vote once", "is_certain": is_certain });
        let diagnosis = serde_json::from_value(stored).expect("it is a diagnosis");
        full_name(&ProblemName { finding: finding.clone(), diagnosis, has_duty }, &Vocabulary::Rust)
    }

    #[test]
    fn name_only_speaks_of_a_mistake_that_is_proven() {
        let fact =
            Fact::Panicked { who: String::new(), restarted: false, place: "a.go:9".to_owned(), message: String::new() };
        let panic = Finding::new("panic", vec![fact]);
        assert_eq!(name(&panic, true, false), "the code panicked in apply, after a bug in vote");
        assert_eq!(name(&panic, false, false), "the code panicked in apply, after a suspicious step in vote");
    }

    #[test]
    fn duty_tells_two_problems_of_one_rule_and_function_apart() {
        let finding = Finding::new("vote uniqueness", vec![]);
        assert_eq!(name(&finding, true, true), "a second vote in one term (a server must vote once), in vote");
    }
}
