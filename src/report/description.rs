//! Describes a finding as a compiler does: what went wrong, where, the evidence, and a command. Every command and every report
//! file has this layout.

use colored::Colorize as _;

use super::ReplayCommand;
use super::explanation::explanation_text;
use super::finding::{beside, rule_line};
use super::headline::headline;
use super::lines::{DescriptionLines, LABEL_WIDTH};
use super::plain::{clipped, line};
use super::snippet::{other_location, position, snippet};
use super::suggested_query::SuggestedQuery;
use super::units::{count, percent};
use super::wrap::{UNWRAPPED, wrap};
use crate::analysis::diagnosis::{Diagnosis, Location, SearchEnd, hint};
use crate::analysis::explain::Explanation;
use crate::runner::{Finding, NOT_WRITTEN, RunResult, failure_rate_upper_95};
use crate::sim::evidence::Fact;
use crate::tester::cluster::Circumstances;
use crate::tester::lab::{KnownBug, Wording};
use crate::tester::rules::rule_named;

/// Maximum number of characters in a headline, which can quote the solution.
const LONGEST_HEADLINE: usize = 300;

/// Maximum number of likely mistakes that are named.
const MISTAKES: usize = 3;

/// Maximum number of lines of evidence in a short description. A panic's message can have any length.
const EVIDENCE: usize = 8;

/// How much of a description is shown.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum DetailLevel {
    Short,
    /// Also all that is known about this run. `raftlab replay` shows this.
    Run,
    /// Also raftlab's own names, the links to other findings, and the statistics. `--verbose` and report files show this.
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
    /// The lines of the diagnosis, with the paths that the reader can open.
    pub(crate) locations: Vec<Location>,
    pub(crate) width: usize,
    pub(crate) is_error: bool,
    /// Whether it is an error with which a gate passes.
    pub(crate) is_allowed: bool,
    /// What it does to the tests.
    pub(crate) effect: Option<String>,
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
    /// Whether even a short description has the path of the trace, instead of its name.
    pub(crate) shows_trace_path: bool,
}

impl<'a> FindingDescription<'a> {
    /// Describes one finding of one run.
    pub(crate) fn of(result: &'a RunResult, finding: &'a Finding, diagnosis: &'a Diagnosis) -> FindingDescription<'a> {
        FindingDescription {
            result,
            finding,
            diagnosis,
            is_error: finding.severity_in(&result.test).is_error(),
            locations: diagnosis.locations.clone(),
            width: UNWRAPPED,
            is_allowed: false,
            effect: None,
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
            shows_trace_path: false,
        }
    }

    /// Names the run and its outcome, such as `VIOLATED 2C/persist1  iteration 7, seed 0x000000000005eed0`.
    pub(crate) fn run_line(&self) -> String {
        let RunResult { test, iteration, seed, .. } = self.result;
        let title = format!("{} {}", self.outcome().to_uppercase(), test.path());
        match iteration {
            _ if self.is_secret => title,
            // Only the run's seed is known.
            0 => format!("{title}  seed {seed}"),
            _ => format!("{title}  iteration {iteration}, seed {seed}"),
        }
    }

    fn is_unwritten(&self) -> bool {
        self.diagnosis.unwritten.is_some() || self.finding.rule == NOT_WRITTEN
    }

    /// Returns the sentence that says what went wrong.
    pub(crate) fn title(&self) -> String {
        // Whoever searches the log of a passing gate for `error:` at the start of a line must not find its allowed errors.
        let kind = match (self.is_allowed, self.is_unwritten()) {
            (true, true) => "still to do:".yellow(),
            (true, false) => "allowed error:".yellow(),
            (false, true) => "not written yet:".yellow(),
            (false, false) if self.is_error => "error:".red(),
            (false, false) => "warning:".yellow(),
        };
        let sentence = headline(self.finding, self.diagnosis, &self.result.wording.terms);
        wrap(&format!("{} {}", kind.bold(), line(&clipped(&sentence, LONGEST_HEADLINE)).bold()), self.width, 2)
    }

    /// Returns the title, the source lines and the evidence. They do not reveal the run's seed.
    pub(crate) fn body(&self, detail: DetailLevel) -> String {
        let mut lines = DescriptionLines::default();
        lines.add(&self.title());
        if let Some(first) = self.locations.first() {
            lines.add(&snippet(first, self.width));
        }
        if let Some(piece) = self.diagnosis.unwritten {
            lines.add(&wrap(&format!("Next: {}.", piece.task()), self.width, 0));
        }
        // What missing code has failed to do is no news.
        if detail != DetailLevel::Short || !self.is_unwritten() {
            lines.add_wrapped(self.evidence(detail), self.width, LABEL_WIDTH);
        }
        lines.text()
    }

    fn evidence(&self, detail: DetailLevel) -> DescriptionLines {
        let FindingDescription { result, finding, diagnosis, .. } = *self;
        let mut lines = DescriptionLines::default();
        for (place, detail) in diagnosis.details().enumerate() {
            lines.labelled(if place == 0 { "why" } else { "" }, Some(detail.trim_start().to_owned()));
        }
        for other in self.locations.iter().skip(1) {
            lines.add(&other_location(other, &self.locations[0]));
        }
        for step in diagnosis.last_steps.iter().filter(|_| self.locations.is_empty()) {
            lines.labelled("last", Some(format!("{}: {}", position(step), step.says)));
        }
        self.add_facts(&mut lines, detail);
        // Report files also describe runs whose cause nobody has searched.
        if detail == DetailLevel::Short || *diagnosis != Diagnosis::UNKNOWN {
            lines.labelled("note", self.unknown_cause());
        }
        lines.labelled("note", self.not_demanded_yet());
        lines.labelled("hint", self.hint());
        if let Some(rule) = rule_named(&finding.rule) {
            lines.labelled("paper", Some(format!("{}: {}", result.wording.cite(rule.source), rule.says)));
        }
        lines.labelled("effect", self.effect.clone());
        if detail == DetailLevel::Full || detail == DetailLevel::Run && rule_named(&finding.rule).is_some() {
            lines.labelled("rule", Some(rule_line(finding)));
        }
        if let Some(server) = finding.servers.first().filter(|_| finding.place.is_none()) {
            let key =
                format!("{server}.1 is server {} before its first restart. Times are in seconds.", server.number());
            lines.labelled("key", Some(key));
        }
        lines
    }

    /// Says so if raftlab only knows what has happened, and not why.
    fn unknown_cause(&self) -> Option<String> {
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
        if self.diagnosis.search == SearchEnd::OtherRun {
            return Some("the cause is unknown, because the run was different when it was repeated".to_owned());
        }
        // The account says all that is known.
        if locations.is_empty() && !self.diagnosis.account.is_empty() {
            return None;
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
        let FindingDescription { result, finding, diagnosis, .. } = *self;
        let terms = &result.wording.terms;
        let mut lines = DescriptionLines::default();
        lines.add(&self.body(detail));
        if detail == DetailLevel::Full {
            lines.labelled("run", Some(self.run_line()));
            lines.labelled("runs", self.frequency());
            lines.labelled("rate", self.rate());
            lines.labelled("order", self.priority.clone());
            lines.labelled("fails", self.fails.clone());
            lines.labelled("also", self.also.clone());
            lines.labelled("causes", self.leads_to.clone());
        }
        self.others.iter().for_each(|other| lines.add(&beside(other, terms)));
        if let Some(explanation) = self.explanation {
            lines.add(&explanation_text(explanation, finding, terms));
        }
        // The usual mistakes are those of students with the course's interface, in code that they have written.
        if result.run.profile.has_course_interface && diagnosis.unwritten.is_none() {
            lines.add(&usual_bugs(&self.mistakes, &result.wording));
        }
        if self.is_secret {
            return lines.text();
        }
        if detail == DetailLevel::Short && !self.shows_trace_path {
            let name = trace_name(result).filter(|_| !self.is_unwritten());
            lines.labelled("trace", name.map(|name| format!("{name} (for `raftlab show`)")));
        } else {
            lines.labelled("trace", result.trace.as_ref().map(|trace| trace.display().to_string()));
        }
        lines.labelled("repeat", Some(replay.of_run(result)));
        if detail == DetailLevel::Short {
            return lines.text();
        }
        if let Some(query) = SuggestedQuery::about(result, finding, diagnosis) {
            lines.labelled("debug", Some(format!("{} {} {}", replay.of_run(result), query.options, query.position)));
        }
        lines.text()
    }

    /// A short description leaves out what the locations say, and most of a long text.
    fn add_facts(&self, lines: &mut DescriptionLines, detail: DetailLevel) {
        let terms = &self.result.wording.terms;
        let is_said = |fact: &&Fact| {
            self.diagnosis.locations.iter().any(|shown| match fact {
                Fact::DataRace { .. } => true,
                // The diagnosis names the holder of a borrow, or all candidates.
                Fact::TaskWaits { .. } if self.finding.is_panic() => self.diagnosis.search == SearchEnd::Complete,
                Fact::Accessed { place, encodes: false, .. } => shown.location() == *place,
                _ => shown.says == fact.text(terms),
            })
        };
        let headline = headline(self.finding, self.diagnosis, terms);
        let is_shown = |fact: &&Fact| match fact {
            // The headline already says what the wrong step has done.
            Fact::MissedDuty { .. } if self.diagnosis.step.is_some() => false,
            // This only has the name of a check.
            Fact::NoticedBy { .. } => detail == DetailLevel::Full,
            _ => detail != DetailLevel::Short || !is_said(fact) && fact.text(terms) != headline,
        };
        let (notes, facts): (Vec<&Fact>, Vec<&Fact>) =
            self.diagnosis.shown_facts(self.finding).partition(|fact| fact.is_note());
        let text = Vec::from_iter(facts.into_iter().filter(is_shown).map(|fact| fact.text(terms))).join("\n");
        let most = if detail == DetailLevel::Short { EVIDENCE } else { usize::MAX };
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

    fn not_demanded_yet(&self) -> Option<String> {
        let rule = rule_named(&self.finding.rule)?;
        let is_early = self.finding.severity() != self.finding.severity_in(&self.result.test);
        is_early.then(|| format!("this is an error from part {} on", rule.properties().first_part.letter()))
    }

    fn hint(&self) -> Option<String> {
        let terms = &self.result.wording.terms;
        let KnownBug { title, id, look, .. } = hint(self.result, self.finding, self.diagnosis)?;
        let is_listed = self.mistakes.first().is_some_and(|first| first.id == *id);
        (!is_listed).then(|| format!("{}; look {} (`raftlab explain {id}`)", terms.fill(title), terms.fill(look)))
    }
}

/// Returns the name of a campaign's trace that `raftlab show` and `raftlab grep` take. The path would need two rows.
fn trace_name(result: &RunResult) -> Option<String> {
    let trace = result.trace.as_ref()?;
    if !trace.parent()?.ends_with(&result.test.name) {
        return None;
    }
    Some(line(&format!("{}/{}", result.test.name, trace.file_prefix()?.display())))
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
