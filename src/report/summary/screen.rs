//! The whole summary. It describes the most important problem once, and its last rows answer four questions:
//!
//! 1. Did the course's tests pass?
//! 2. Were the heartbeat and re-election limits kept?
//! 3. How many problems are there, and where is the most important one?
//! 4. What should I run next?
//!
//! Whatever can grow comes before these rows, where it may scroll away. So nothing has to be cut.

use colored::Colorize as _;

use super::gate::{GateChanges, headline_without_base, no_verdict};
use super::next::{NextGate, NextSteps};
use super::parts::PartsOutline;
use super::results::{SummaryResults, missing_traces};
use super::table::{FEW_ROWS, table, verbose_table};
use crate::analysis::diagnosis::Problem;
use crate::analysis::explain::Explanation;
use crate::analysis::verdict::{CampaignStatus, Verdict};
use crate::report::blindness::{kinds_of_bugs, misses_data_loss, partly_blind_rules, unread_by};
use crate::report::comparison::{comparison_parts, remarks_text};
use crate::report::fixes::{answer_lines, first_names};
use crate::report::headline::full_name;
use crate::report::limits::checks_not_applied;
use crate::report::list::{ProblemList, ReplayHint};
use crate::report::notice::Notice;
use crate::report::pairs::missed_situations;
use crate::report::problems::{EarlyProblem, ProblemPage, vet_text};
use crate::report::replay::program;
use crate::report::totals::unfinished_runs;
use crate::report::units::count;
use crate::report::wrap::{terminal_width, wrap};
use crate::runner::SkipReason;
use crate::sim::evidence::Vocabulary;
use crate::tester::rules::{RuleNeeds, rules};

/// The rows of a small terminal, and those that the title of a campaign can take.
const SCREEN_ROWS: usize = 24;
const TITLE_ROWS: usize = 2;

/// Maximum number of changes that a line of a gate names.
const NAMED: usize = 3;

/// What only one of the commands says.
#[derive(Clone, Copy)]
pub(crate) enum Heading<'a> {
    Test,
    Check(&'a PartsOutline),
    /// A check has only gone back to earlier problems, so it knows nothing about the parts.
    EarlyEnd {
        only_confirms: bool,
    },
    Gate,
}

/// The problem at which `--until-new` has ended. The user knows the problems before it already.
#[derive(Clone, Copy)]
pub(crate) struct NewProblem {
    pub(crate) place: usize,
    pub(crate) has_been_open: bool,
}

pub(crate) struct Summary<'a> {
    pub(crate) page: ProblemPage,
    pub(crate) heading: Heading<'a>,
    pub(crate) results: SummaryResults<'a>,
    /// None if there was no base or baseline, so that every error counts.
    pub(crate) changes: Option<GateChanges<'a>>,
    pub(crate) is_interrupted: bool,
    /// Whether it says what has become of earlier problems.
    pub(crate) answers_fixes: bool,
    pub(crate) new_problem: Option<NewProblem>,
    /// One for each of the first problems, with `--verbose`.
    pub(crate) explanations: Vec<Option<Explanation>>,
    /// Further sentences about the results.
    pub(crate) notes: Vec<Notice>,
    /// None for merged results, whose solution may be on other machines.
    pub(crate) next: Option<NextSteps<'a>>,
    /// The name of the solution.
    pub(crate) tested: Option<String>,
    pub(crate) reference_note: Option<&'static str>,
}

/// A stall in the middle of a change hides a server for some milliseconds, and the rules see the result right afterwards. So
/// the summary only mentions rules that were blind for at least this share of the time.
const NOTABLE_SHARE: f64 = 0.01;

impl<'a> Summary<'a> {
    /// Returns a summary that only has the results.
    pub(crate) fn of(results: SummaryResults<'a>, page: ProblemPage) -> Summary<'a> {
        Summary {
            page,
            heading: Heading::Test,
            results,
            changes: None,
            is_interrupted: false,
            answers_fixes: false,
            new_problem: None,
            explanations: Vec::new(),
            notes: Vec::new(),
            next: None,
            tested: None,
            reference_note: None,
        }
    }

    /// `early` is the report that the command has printed while it went on.
    pub(in crate::report) fn text(&self, early: Option<&EarlyProblem>) -> String {
        if self.results.verbosity.is_quiet {
            return joined(&[self.reports(None), self.quiet_ending()], "\n\n");
        }
        let is_short = self.verdict().problems.is_empty();
        let details = if self.has_table() { self.results.details() } else { Vec::new() };
        let ending = [self.problem_count(), self.commands(), Vec::from_iter(self.last_line())].concat();
        let gap = if is_short { "\n" } else { "\n\n" };
        let answers = joined(&[self.background(), self.fitted(self.verdicts()), ending], gap);
        let rest = joined(
            &[self.fitted(details), self.parts(), self.comparison(), self.reports(early), vec![answers]],
            if self.has_table() { gap } else { "\n\n" },
        );
        if !self.has_table() {
            return format!("\n{rest}");
        }
        let summary = self.verdict().summary;
        if self.results.verbosity.is_verbose {
            return format!("{}\n{rest}", verbose_table(summary));
        }
        // A pass fits on one screen, so its table gets the rows that are left beside its own head.
        let width_of = |row| textwrap::core::display_width(row);
        let used: usize = rest.lines().map(|row| width_of(row).div_ceil(terminal_width()).max(1)).sum();
        let rows = if is_short { SCREEN_ROWS.saturating_sub(TITLE_ROWS + used + 1) } else { FEW_ROWS };
        format!("{}\n{rest}", table(summary, rows))
    }

    fn verdict(&self) -> &Verdict<'_> {
        self.results.verdict
    }

    fn has_table(&self) -> bool {
        matches!(self.heading, Heading::Test) || self.results.verbosity.is_verbose
    }

    fn gate(&self) -> Option<GateChanges<'_>> {
        if matches!(self.heading, Heading::Gate) { self.changes } else { None }
    }

    fn wrapped(&self, line: &str) -> String {
        wrap(line, self.page.width, 2)
    }

    /// Indented rows are commands, or wrapped already.
    fn fitted(&self, rows: Vec<String>) -> Vec<String> {
        let fit = |row: String| if row.starts_with(' ') || row.contains('\n') { row } else { self.wrapped(&row) };
        rows.into_iter().map(fit).collect()
    }

    fn quiet_ending(&self) -> Vec<String> {
        let tested = self.tested.as_ref().map(|name| format!(" · tested {name}"));
        let mut rows = self.results.shortfalls();
        rows.push(self.results.runs_line() + &tested.unwrap_or_default());
        rows.extend(self.results.traces.and_then(missing_traces));
        rows.extend(self.next.as_ref().and_then(|next| next.gate).map(NextGate::line));
        if self.changes.is_some() {
            rows.extend(self.last_line());
        }
        rows
    }

    /// Scripts read the verdict of a comparison from the last line.
    fn last_line(&self) -> Option<String> {
        let tested = self.tested.as_ref()?;
        match self.changes {
            Some(changes) if self.has_table() || self.results.verbosity.is_quiet => {
                let [_, verdict] = comparison_parts(changes.comparison, false, self.results.replay);
                Some(format!("{verdict} · tested {tested}"))
            }
            Some(changes) => Some(format!("{} · tested {tested}", changes.verdict())),
            None if self.has_table() => Some(format!("tested {tested}")),
            None => Some(self.wrapped(self.reference_note?)),
        }
    }

    /// Returns what has changed since the base or the baseline.
    fn comparison(&self) -> Vec<String> {
        let Some(GateChanges { comparison, .. }) = self.changes else { return Vec::new() };
        if !self.has_table() {
            return self.fitted(remarks_text(comparison));
        }
        let mut rows = Vec::new();
        if !comparison.failures.shared.is_empty() && !comparison.has_more_problems() && self.gate().is_none() {
            rows.push(
                "the baseline has failures, too; with --allow-known, only new or more frequent problems fail"
                    .to_owned(),
            );
        }
        let [changes, _] = comparison_parts(comparison, self.results.verbosity.is_verbose, self.results.replay);
        rows.push(changes);
        rows
    }

    /// Returns the table of a check. It comes before the report, so that the last rows have as much evidence as fits.
    fn parts(&self) -> Vec<String> {
        let Heading::Check(outline) = self.heading else { return Vec::new() };
        outline.rows(self.verdict().summary, &self.verdict().problems, self.page.width)
    }

    /// Returns the report of one problem, one row for each other problem, and what `go vet` has found.
    fn reports(&self, early: Option<&EarlyProblem>) -> Vec<String> {
        let (verdict, replay) = (self.verdict(), self.results.replay);
        let vet = vet_text(&self.page.seen_from_here(verdict.summary.diagnoses.vet()));
        if self.results.verbosity.is_verbose {
            return vec![self.page.all_problems(verdict, &self.explanations, replay), vet];
        }
        let mut rows = Vec::new();
        if let Some(NewProblem { has_been_open, .. }) = self.new_problem {
            let what = if has_been_open { "An earlier problem is back" } else { "A new problem" };
            rows.push(format!("{what} after {}:", count(verdict.summary.run_count(), "run")));
        }
        // An early report may have scrolled away, so the list has its problem, too.
        let is_shown = |place: &usize| early.is_some_and(|early| self.page.has_shown(early, &verdict.problems[*place]));
        let reported = self.described_problem().filter(|place| !is_shown(place));
        rows.extend(reported.map(|place| self.page.problem(verdict, place, replay)));
        let is_stored = self.next.as_ref().is_some_and(|next| next.solution_options.is_some());
        let repeat = if is_stored { ReplayHint::ByNumber } else { ReplayHint::BySeed };
        let list = ProblemList { page: &self.page, verdict, repeat };
        let others = match self.gate() {
            Some(gate) => gate.problems(list, usize::from(reported.is_some())),
            // The last rows say where the only problem is.
            None if verdict.problems.len() == 1 && self.described_problem().is_some() => String::new(),
            None => list.titled(&Vec::from_iter((0..verdict.problems.len()).filter(|place| Some(*place) != reported))),
        };
        rows.extend([others, vet].into_iter().filter(|text| !text.is_empty()));
        rows
    }

    /// Returns the place of the problem that gets a report.
    fn described_problem(&self) -> Option<usize> {
        let first = self.verdict().problems.first()?;
        if let Some(new) = self.new_problem {
            return Some(new.place);
        }
        let is_described = match self.gate() {
            Some(_) => first.is_regression() || self.verdict().summary.is_only_unsupported(),
            None => !self.begins_with_challenge(),
        };
        is_described.then_some(0)
    }

    /// Most students skip the optional challenges, so those only get a line. Whoever works on a challenge selects it alone.
    fn begins_with_challenge(&self) -> bool {
        let Verdict { summary, problems, .. } = self.verdict();
        let has_other_tests = summary.tests.iter().any(|test| !test.test.is_challenge());
        has_other_tests && problems.first().is_some_and(|first| first.is_error && first.is_only_of_challenges(summary))
    }

    /// Returns what a reader may want to know besides the four answers.
    fn background(&self) -> Vec<String> {
        let verdict @ Verdict { summary, problems, .. } = self.verdict();
        let is_verbose = self.results.verbosity.is_verbose;
        let mut notes = unfinished_runs(summary);
        match self.heading {
            Heading::EarlyEnd { only_confirms: true } => notes.push("This check only reran the tests of earlier problems.".to_owned()),
            Heading::EarlyEnd { only_confirms: false } => notes.push(
                "The first problem is still there, so the check ends here. To run all tests anyway, add --no-fail-fast.".to_owned(),
            ),
            Heading::Test | Heading::Check(_) | Heading::Gate => {}
        }
        if let Some(gate) = self.gate() {
            let lists = gate.other_changes().into_iter().filter(|(_, names)| !names.is_empty());
            notes.extend(lists.map(|(title, names)| format!("{title} {}", first_names(names, NAMED))));
        }
        notes.extend(summary.differences.sentences());
        // Rules cannot watch what is not written.
        if !is_verbose && !problems.iter().any(Problem::is_unwritten) {
            notes.extend(self.blindness());
        }
        // The lines below a table already name these checks.
        if !self.has_table() {
            notes.extend(checks_not_applied(summary));
        }
        // A run that fails or is interrupted never gets to its later situations.
        let is_whole_pass =
            self.has_passed() && !verdict.has_error() || self.begins_with_challenge() && !self.is_interrupted;
        if !is_verbose && is_whole_pass && matches!(self.heading, Heading::Check(_)) {
            notes.extend(missed_situations(summary.measured.pairs, summary.measured.aims));
        }
        notes.extend(self.notes.iter().map(|note| note.text().1));
        if self.answers_fixes {
            let only_confirms = matches!(self.heading, Heading::EarlyEnd { only_confirms: true });
            notes.extend(answer_lines(verdict, is_verbose || only_confirms));
        }
        notes.iter().map(|note| self.wrapped(note)).collect()
    }

    fn blindness(&self) -> Option<String> {
        let (summary, chosen) = (self.verdict().summary, self.results.rules);
        if chosen.is_empty() {
            return Some("no rule was checked (--rules none)".to_owned());
        }
        let off = rules().filter(|rule| !chosen.has(rule.name)).count();
        let played = summary.tests.iter().filter(|test| test.played > 0);
        let stage = played.map(|test| test.test.stage()).max()?;
        let blind = summary.not_watched().filter(|rule| chosen.has(rule.name) && rule.properties().first_part <= stage);
        // No service in Go can do anything about that.
        let blind = blind.filter(|rule| rule.needs != RuleNeeds::Shards || summary.terms == Vocabulary::Rust);
        // Rust has neither goroutines nor gob.
        let blind = blind.filter(|rule| !rule.properties().is_of_go() || summary.terms != Vocabulary::Rust);
        let mut limited = Vec::from_iter(blind);
        let what = match (limited.len() as u64, off as u64) {
            (0, 0) if partly_blind_rules(summary, chosen, NOTABLE_SHARE).is_empty() => return None,
            (0, 0) => "Some rules could only check a part of the runs".to_owned(),
            (0, off) => format!("--rules has turned off {}", count(off, "rule")),
            (blind, 0) if summary.shown.is_silent() => {
                return Some(format!(
                    "{} had nothing to check, because no server answered a request.",
                    count(blind, "rule")
                ));
            }
            (blind, 0) => format!("{} could not check your code", count(blind, "rule")),
            (blind, off) => format!("{} did not check your code", count(blind + off, "rule")),
        };
        limited.extend(chosen.iter().filter(|rule| !unread_by(summary, rule).is_empty()));
        if limited.is_empty() {
            limited.extend(chosen.iter().filter(|rule| off == 0 && summary.blind_share(rule) >= Some(NOTABLE_SHARE)));
        }
        let missed = kinds_of_bugs(&limited).map(|kinds| format!(", so raftlab can miss bugs in {kinds}"));
        Some(format!("{what}{}. This is no error; --verbose says why.", missed.unwrap_or_default()))
    }

    /// Answers the first two questions.
    fn verdicts(&self) -> Vec<String> {
        let mut rows = Vec::new();
        if self.is_interrupted {
            rows.push("Interrupted. These are the results so far:".yellow().to_string());
        }
        if let Some(gate) = self.gate() {
            rows.extend(gate.rows(self.verdict()).iter().map(|row| wrap(row, self.page.width, 4)));
        }
        if matches!(self.heading, Heading::Gate) && self.changes.is_none() {
            let headline = if self.is_interrupted { Some(no_verdict()) } else { headline_without_base(self.verdict()) };
            rows.extend(headline);
        }
        if matches!(self.heading, Heading::Test) {
            rows.extend(self.results.by_runs());
            return rows;
        }
        if self.has_table() {
            rows.push(self.results.runs_line());
        }
        // The log of a passing gate must not look like that of a failure.
        rows.extend(self.results.by_tests(self.gate().is_none() || self.verdict().status != CampaignStatus::Passed));
        rows
    }

    /// Answers the third question.
    fn problem_count(&self) -> Vec<String> {
        let verdict @ Verdict { summary, problems, .. } = self.verdict();
        let mut rows = Vec::new();
        if self.has_passed() && !verdict.has_error() {
            let fewest = summary.tests.iter().map(|test| test.played).min().unwrap_or_default();
            let are_equal = summary.tests.iter().all(|test| test.played == fewest);
            let runs = format!("{}{}", if are_equal { "" } else { "at least " }, count(fewest, "run"));
            rows.push(self.wrapped(&if misses_data_loss(summary, self.results.rules) {
                format!(
                    "The tests passed, but the rules that guard against data loss could not check your code. Each test had \
                     {runs}."
                )
            } else {
                format!("No errors found. Each test had {runs}, which cannot rule out a rare bug.")
            }));
        } else if problems.is_empty() && summary.run_count() > 0 && !verdict.has_error() {
            rows.push("These runs had no errors.".to_owned());
        }
        if problems.is_empty() {
            return rows;
        }
        if self.begins_with_challenge() {
            let name = full_name(&verdict.changes.current[0].name, &summary.terms);
            rows.push(
                self.wrapped(&format!("{} A challenge that the course calls optional fails: {name}.", self.found())),
            );
            return rows;
        }
        let mut sentence = self.found();
        if let Some(place) = self.described_problem() {
            sentence += if problems.len() == 1 { " Its report is above" } else { " Start with the report above" };
            sentence += &self.page.place_of(&problems[place]).map_or(".".to_owned(), |line| format!(", at {line}."));
        }
        rows.push(self.wrapped(&sentence));
        rows
    }

    /// Returns a sentence such as `Found 3 problems: 2 errors and 1 warning.`
    fn found(&self) -> String {
        let problems = &self.verdict().problems;
        let errors = problems.iter().filter(|problem| problem.is_error).count() as u64;
        let found = match (errors, problems.len() as u64 - errors) {
            (errors, 0) => count(errors, "problem"),
            (0, warnings) => count(warnings, "warning"),
            (errors, warnings) => {
                format!("{} problems: {} and {}", problems.len(), count(errors, "error"), count(warnings, "warning"))
            }
        };
        let sentence = format!("Found {found}.").bold().to_string();
        // Only the search for its cause shows that a symptom belongs to another problem.
        match problems.iter().filter(|problem| !problem.is_searched).count() {
            unsearched @ 1.. if self.is_interrupted && problems.len() > 1 => {
                format!("{sentence} Ctrl-C left {unsearched} undiagnosed, so some may be the same bug.")
            }
            _ => sentence,
        }
    }

    fn has_passed(&self) -> bool {
        let Verdict { summary, problems, status, .. } = self.verdict();
        matches!(status, CampaignStatus::Passed | CampaignStatus::Incomplete)
            && !matches!(self.heading, Heading::EarlyEnd { .. })
            && summary.unfinished.is_empty()
            && !problems.iter().any(Problem::is_unwritten)
            && summary.tests.iter().all(|test| test.played > 0)
    }

    /// A check prints the error of a lab at its end, but not after Ctrl-C, which can be the reason for a failed build.
    fn part_with_unseen_compile_error(&self) -> Option<&str> {
        let Verdict { summary, status, .. } = self.verdict();
        let (test, _) = summary.skipped.iter().find(|(_, skip)| **skip == SkipReason::NotCompiled)?;
        (*status != CampaignStatus::NotCompiled).then_some(&summary.tests[*test].test.part)
    }

    /// Answers the fourth question. Commands are never wrapped, so that they can be copied.
    fn commands(&self) -> Vec<String> {
        let Some(next) = &self.next else { return Vec::new() };
        let mut rows = self.commands_about_problems(next);
        rows.extend(next.gate.map(NextGate::line));
        rows
    }

    fn commands_about_problems(&self, next: &NextSteps<'_>) -> Vec<String> {
        let (verdict, described) = (self.verdict(), self.described_problem());
        if self.gate().is_some() && described.is_none() && !verdict.problems.is_empty() {
            return vec![next.check("To have these problems explained")];
        }
        let mut rows = Vec::from_iter(next.about_problem(verdict, described.unwrap_or(0), self.results.replay));
        if let Heading::Check(outline) = self.heading
            && let Some(part) = outline.not_started.keys().next().filter(|_| self.has_passed())
        {
            rows.push(
                self.wrapped(&format!(
                    "Next: write part {part}. `{} explain {part}` says what its tests do.",
                    program()
                )),
            );
        }
        rows.extend(next.resume.iter().map(|command| format!("To continue: {command}")));
        if next.can_confirm(verdict) && self.gate().is_none() {
            rows.push(next.check("To confirm the fix") + " --confirm");
        }
        if verdict.has_error() || verdict.status == CampaignStatus::Untested {
            rows.push(next.check("After your fix, run"));
        } else if self.has_passed() && next.resume.is_none() {
            rows.push(next.look_further());
        } else if let Some(part) = self.part_with_unseen_compile_error() {
            rows.push(next.check_part("To see the compiler's error", part));
        } else if rows.is_empty() && verdict.status != CampaignStatus::NotCompiled {
            rows.push(next.check("To run all tests"));
        }
        rows
    }
}

/// Joins the rows of each block, and the blocks that are not empty.
fn joined(blocks: &[Vec<String>], gap: &str) -> String {
    let texts = Vec::from_iter(blocks.iter().map(|rows| rows.join("\n")));
    Vec::from_iter(texts.iter().map(|text| text.trim_end()).filter(|text| !text.is_empty())).join(gap)
}
