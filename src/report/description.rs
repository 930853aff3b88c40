//! Describes a finding for `raftlab test` and for report files. `summary/problem.rs` has the layout of `check` and `gate`.
//! The full description adds the state of the servers and the usual bugs.

use colored::Colorize as _;

use super::ReplayCommand;
use super::explanation::explanation_text;
use super::finding::{beside, rule_line};
use super::lines::DescriptionLines;
use super::snippet::{other_location, position, snippet};
use super::suggested_query::SuggestedQuery;
use super::units::{count, percent};
use crate::analysis::diagnosis::{Diagnosis, SearchEnd, hint};
use crate::analysis::explain::Explanation;
use crate::runner::{Finding, RunResult, failure_rate_upper_95};
use crate::sim::evidence::Fact;
use crate::tester::cluster::Circumstances;
use crate::tester::lab::{KnownBug, Wording};
use crate::tester::rules::rule_named;

/// Maximum number of likely mistakes that are named.
const MISTAKES: usize = 3;

/// Maximum number of lines of evidence in a short description. A panic's message can have any length.
const EVIDENCE: usize = 8;

/// How much of a description is shown.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum DetailLevel {
    /// The source lines and the evidence.
    Short,
    Full,
}

/// How often a finding has occurred.
pub(crate) struct Frequency {
    pub(crate) runs: u64,
    pub(crate) played: u64,
    /// The names of the tests in which it has.
    pub(crate) tests: String,
}

/// Everything that is known about a finding.
pub(crate) struct FindingDescription<'a> {
    pub(crate) result: &'a RunResult,
    pub(crate) finding: &'a Finding,
    pub(crate) diagnosis: &'a Diagnosis,
    pub(crate) is_error: bool,
    /// Its place in the order of fixing, and the reason.
    pub(crate) priority: Option<String>,
    pub(crate) frequency: Option<Frequency>,
    /// The tests of the course that fail because of it.
    pub(crate) fails: Option<String>,
    /// Other symptoms of the same mistake, and its consequences.
    pub(crate) also: Option<String>,
    pub(crate) leads_to: Option<String>,
    /// The options of a library that all of its runs share.
    pub(crate) options: Option<String>,
    /// Other findings of the same run.
    pub(crate) others: Vec<&'a Finding>,
    pub(crate) explanation: Option<&'a Explanation>,
    /// The mistakes that can cause it, the most likely one first.
    pub(crate) mistakes: Vec<&'a KnownBug>,
    /// Whether the reader must not learn the run's seed.
    pub(crate) is_secret: bool,
}

impl<'a> FindingDescription<'a> {
    /// Describes one finding of one run.
    pub(crate) fn of(result: &'a RunResult, finding: &'a Finding, diagnosis: &'a Diagnosis) -> FindingDescription<'a> {
        FindingDescription {
            result,
            finding,
            diagnosis,
            is_error: finding.severity_in(&result.test).is_error(),
            priority: None,
            frequency: None,
            fails: None,
            also: None,
            leads_to: None,
            options: None,
            others: vec![],
            explanation: None,
            mistakes: vec![],
            is_secret: false,
        }
    }

    /// Returns the first line, such as `VIOLATED 2C/persist1  iteration 7, seed 0x000000000005eed0`.
    pub(crate) fn head(&self) -> String {
        if self.is_secret {
            return self.title();
        }
        let RunResult { iteration, seed, .. } = self.result;
        // The iteration is 0 if only the run's seed is known.
        let iteration = if *iteration > 0 { format!("iteration {iteration}, ") } else { String::new() };
        let priority = self.priority.as_ref().map(|priority| format!("  {}", format!("[{priority}]").bold()));
        format!("{}  {iteration}seed {seed}{}", self.title(), priority.unwrap_or_default())
    }

    /// Returns the outcome and the test, such as `VIOLATED 2C/persist1`.
    pub(crate) fn title(&self) -> String {
        let title = format!("{} {}", self.outcome().to_uppercase(), self.result.test.path()).bold();
        if self.outcome() == "warning" { title.yellow().to_string() } else { title.red().to_string() }
    }

    /// Returns the rule, the source lines and the evidence in full. They do not reveal the run's seed.
    #[cfg(feature = "grade")]
    pub(crate) fn body(&self) -> String {
        let mut lines = DescriptionLines::default();
        self.add_body(&mut lines, DetailLevel::Full);
        lines.text()
    }

    fn add_body(&self, lines: &mut DescriptionLines, detail: DetailLevel) {
        let frequency = self.frequency().map(|frequency| format!("    {}", frequency.dimmed()));
        lines.add(&format!("  {}{}", rule_line(self.finding), frequency.unwrap_or_default()));
        self.add_locations(lines, detail);
        if let Some(piece) = self.diagnosis.unwritten {
            lines.labelled("why", Some(format!("not written yet: {}; {}", piece.name(), piece.evidence())));
            lines.labelled("next", Some(piece.task().to_owned()));
        }
        for (place, note) in self.diagnosis.why().into_iter().enumerate() {
            lines.labelled(if place == 0 { "why" } else { "" }, Some(note));
        }
        self.add_evidence(lines, detail);
        if !self.diagnosis.locations.is_empty() {
            lines.labelled("note", self.unknown_cause());
        }
    }

    /// Says so if raftlab only knows what has happened, and not why.
    pub(super) fn unknown_cause(&self) -> Option<String> {
        let Diagnosis { step, unwritten, locations, hint, .. } = self.diagnosis;
        // The evidence of a panic, a race or a deadlock says what its lines have done wrong.
        let names_lines = self.finding.place.is_some();
        if step.is_some()
            || unwritten.is_some()
            || hint.is_some()
            || names_lines
            || locations.iter().any(|line| line.is_wrong)
        {
            return None;
        }
        if self.diagnosis.search == SearchEnd::GivenUp {
            return Some("raftlab stopped looking for the cause; `replay` looks again".to_owned());
        }
        let lines =
            if locations.is_empty() { "" } else { "; the code above was involved in the failure, but may be correct" };
        Some(format!("the cause is unknown{lines}"))
    }

    /// Returns the outcome that the run has because of the finding, or would have without the others.
    fn outcome(&self) -> &'static str {
        let (finding, run) = (self.finding, &self.result.run);
        match finding.evidence.first() {
            Some(Fact::WaitsWithLock { .. } | Fact::EndedWithLock { .. }) => "deadlock",
            _ if run.outcome.finding() == Some(finding) => run.outcome.name(),
            _ if !self.is_error => "warning",
            _ if rule_named(&finding.rule).is_some() => "violated",
            Some(Fact::Panicked { .. } | Fact::NotWritten { .. }) => "panicked",
            Some(Fact::LimitReached { .. }) => "over-limit",
            _ => "failed",
        }
    }

    /// Returns the description as several lines.
    pub(crate) fn text(&self, detail: DetailLevel, replay: &ReplayCommand) -> String {
        let FindingDescription { result, finding, .. } = *self;
        let mut lines = DescriptionLines::default();
        lines.add(&self.head());
        self.add_body(&mut lines, detail);
        lines.labelled("fails", self.fails.clone());
        lines.labelled("also", self.also.clone());
        lines.labelled("causes", self.leads_to.clone());
        lines.labelled("rate", self.rate().filter(|_| detail == DetailLevel::Full));
        lines.labelled("note", self.not_demanded_yet());
        if detail == DetailLevel::Full {
            let terms = &result.wording.terms;
            self.others.iter().for_each(|other| lines.add(&beside(other, terms)));
            if let Some(explanation) = self.explanation {
                lines.add(&explanation_text(explanation, finding, terms));
            }
        }
        lines.labelled("hint", self.hint(detail));
        // The usual mistakes are those of students with the course's interface, in code that they have written.
        if detail == DetailLevel::Full && result.run.profile.has_course_interface && self.diagnosis.unwritten.is_none()
        {
            lines.add(&usual_bugs(&self.mistakes, &result.wording));
        }
        lines.labelled(
            "paper",
            rule_named(&finding.rule).map(|rule| format!("{}: {}", result.wording.cite(rule.source), rule.says)),
        );
        lines.labelled("trace", result.trace.as_ref().map(|trace| trace.display().to_string()));
        lines.labelled("repeat", (!self.is_secret).then(|| replay.of_run(result)));
        let command =
            |question: SuggestedQuery| format!("{} {} {}", replay.of_run(result), question.options, question.position);
        lines.labelled("debug", self.question().map(command));
        lines.text()
    }

    fn question(&self) -> Option<SuggestedQuery> {
        SuggestedQuery::about(self.result, self.finding, self.diagnosis).filter(|_| !self.is_secret)
    }

    fn add_locations(&self, lines: &mut DescriptionLines, detail: DetailLevel) {
        if let Some((first, others)) = self.diagnosis.locations.split_first() {
            lines.add(&snippet(first).concat());
            for other in others.iter().take(if detail == DetailLevel::Full { 3 } else { 2 }) {
                lines.add(&other_location(other, first));
            }
            return;
        }
        let Diagnosis { search, last_steps, .. } = self.diagnosis;
        let reason = match search {
            SearchEnd::GivenUp => "not found, because raftlab stopped looking; the command below looks again",
            SearchEnd::OtherRun => "not found, because the run was different when it was repeated",
            SearchEnd::Complete if last_steps.is_empty() => return,
            SearchEnd::Complete => "no statement is known to be wrong; these were the last steps",
        };
        lines.labelled("line", Some(reason.to_owned()));
        for step in last_steps.iter().take(3) {
            lines.labelled("last", Some(format!("{}: {}", position(step), step.says)));
        }
    }

    /// Adds the evidence. A short description leaves out what the locations say, and most of a long text.
    pub(super) fn add_evidence(&self, lines: &mut DescriptionLines, detail: DetailLevel) {
        let terms = &self.result.wording.terms;
        let is_said = |fact: &&Fact| {
            self.diagnosis.locations.iter().take(2).any(|shown| match fact {
                Fact::DataRace { .. } => true,
                // The diagnosis names the holder of a borrow, or all candidates.
                Fact::TaskWaits { .. } if self.finding.is_panic() => self.diagnosis.search == SearchEnd::Complete,
                Fact::Accessed { place, encodes: false, .. } => shown.location() == *place,
                _ => shown.says == fact.text(terms),
            })
        };
        let (notes, facts): (Vec<&Fact>, Vec<&Fact>) = self.finding.evidence.iter().partition(|fact| fact.is_note());
        // A diagnosis with the wrong step already says what that has done.
        let is_step = |fact: &&Fact| matches!(fact, Fact::MissedDuty { .. }) && self.diagnosis.step.is_some();
        let facts = facts
            .into_iter()
            .filter(|fact| !is_step(fact))
            .filter(|fact| detail == DetailLevel::Full || !is_said(fact));
        let text = facts.map(|fact| fact.text(terms)).collect::<Vec<_>>().join("\n");
        let most = if detail == DetailLevel::Full { usize::MAX } else { EVIDENCE };
        for (place, line) in text.lines().take(most).enumerate() {
            lines.labelled(if place == 0 { "seen" } else { "" }, Some(line.to_owned()));
        }
        for note in notes {
            lines.labelled("note", Some(note.text(terms)));
        }
        let without_probes = self.diagnosis.without_probes.as_ref();
        lines.labelled(
            "note",
            without_probes
                .map(|reason| format!("raftlab could not record the statements in a copy of your crate: {reason}")),
        );
        lines.labelled("note", self.options.clone());
    }

    fn frequency(&self) -> Option<String> {
        let Frequency { runs, played, tests } = self.frequency.as_ref()?;
        Some(format!(
            "{runs} of {} of {tests}{}",
            count(*played, "run"),
            circumstances(self.finding.circumstances.as_ref())
        ))
    }

    /// Returns the failure rate and its upper bound, or none if all runs have the finding.
    fn rate(&self) -> Option<String> {
        let Frequency { runs, played, .. } = *self.frequency.as_ref().filter(|known| known.runs < known.played)?;
        let bound = failure_rate_upper_95(runs, played)?;
        Some(format!("{} (95 % confidence: at most {})", percent(runs as f64 / played as f64), percent(bound)))
    }

    pub(super) fn not_demanded_yet(&self) -> Option<String> {
        let rule = rule_named(&self.finding.rule)?;
        let is_early = self.finding.severity() != self.finding.severity_in(&self.result.test);
        is_early.then(|| format!("this is an error from part {} on", rule.properties().first_part.letter()))
    }

    pub(super) fn hint(&self, detail: DetailLevel) -> Option<String> {
        let terms = &self.result.wording.terms;
        let KnownBug { title, id, look, .. } = hint(self.result, self.finding, self.diagnosis)?;
        let is_listed = detail == DetailLevel::Full && self.mistakes.first().is_some_and(|first| first.id == *id);
        (!is_listed).then(|| format!("{} ({id}); look {}", terms.fill(title), terms.fill(look)))
    }
}

pub(crate) fn usual_bugs(mistakes: &[&KnownBug], wording: &Wording) -> String {
    let mut text = String::new();
    if !mistakes.is_empty() {
        text += &format!("  {}\n", "usually this is".cyan());
    }
    for KnownBug { id, title, paper, look, .. } in mistakes.iter().take(MISTAKES) {
        let title = wording.terms.fill(title).bold();
        let look = wording.cite(&wording.terms.fill(look));
        let paper = wording.cite(paper);
        text += &format!("    {title} ({id})\n      look    {look}\n      paper   {paper}\n");
    }
    text
}

pub(crate) fn circumstances(circumstances: Option<&Circumstances>) -> String {
    let Some(circumstances) = circumstances else { return String::new() };
    let mut words = circumstances.roles.clone();
    words.push(circumstances.phase.to_string());
    format!("; {}", words.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::{Run, RunOutcome};
    use crate::sim::base::Seed;
    use crate::tester::lab::{Edition, Lab};

    #[test]
    fn search_that_was_given_up_does_not_call_the_cause_unknown() {
        let finding = Finding::new("one", vec![]);
        let result = RunResult {
            test: Lab::course(Edition::To2023).tests().next().expect("there are tests").info.clone(),
            iteration: 1,
            seed: Seed(1),
            run: Run::without_end(RunOutcome::Failed(finding.clone())),
            cpu: std::time::Duration::ZERO,
            trace: None,
            wording: Wording::default(),
        };
        let says = |search| {
            FindingDescription::of(&result, &finding, &Diagnosis { search, ..Diagnosis::UNKNOWN }).unknown_cause()
        };
        assert_eq!(says(SearchEnd::Complete).as_deref(), Some("the cause is unknown"));
        assert!(says(SearchEnd::GivenUp).is_some_and(|text| text.starts_with("raftlab stopped looking for the cause")));
    }
}
