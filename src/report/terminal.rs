//! Shows a campaign to people on stderr: its progress, its table, and the reports of its problems.
#![expect(clippy::disallowed_types, reason = "progress is shown in real time, which no run sees")]

use std::collections::BTreeSet;
use std::fmt;
use std::io::{self, Write};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use colored::Colorize as _;
use comfy_table::{CellAlignment, Table, presets};
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressState, ProgressStyle};

use super::checklist::{evidence_lines, result_line, verdict_line};
use super::list::ReplayHint;
use super::plain::line;
use super::problems::{full_text, short_text, vet_text};
use super::progress::CheckProgress;
use super::row::TestRow;
use super::summary::problem::EarlyProblem;
use super::summary::results::{SummaryResults, missing_traces};
use super::units::{count, rough_time, seconds};
use super::{ReplayCommand, failure_block};
use crate::analysis::diagnosis::{DiagnosedResults, Diagnosis};
use crate::analysis::explain::Explanation;
use crate::analysis::verdict::Verdict;
use crate::runner::{CampaignResults, FindingGroup, RunResult, TestResults, TimeEstimate, TraceDir, WorkerActivity};
use crate::tester::rules::RuleSet;

/// With this many mistakes, the table leaves room for them and has at most so many rows.
const MANY_PROBLEMS: usize = 3;
const FEW_ROWS: usize = 12;

/// Time between two lines about the progress, if there is no progress bar.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);

/// Time between two drawings of a check's progress.
const REDRAW_INTERVAL: Duration = Duration::from_millis(200);

/// Shows a campaign.
pub(crate) struct TerminalReporter {
    progress: ProgressBar,
    replay: ReplayCommand,
    quiet: bool,
    verbose: bool,
    rules: RuleSet,
    /// When the last line about the progress was printed. None if no such lines are wanted.
    last_progress: Mutex<Option<Instant>>,
    failed: u64,
    /// The name of the implementation.
    tested: Option<String>,
    /// None unless it shows `raftlab check`, whose results appear as they come.
    check: Option<Mutex<CheckProgress>>,
    /// Whether the course's verdict is shown as soon as it is known.
    awaits_verdict: bool,
    /// The failures whose evidence it has shown.
    named_failures: BTreeSet<String>,
    /// The report that a check keeps on the terminal. The line of progress then takes the place of the lines about tests.
    kept_report: Option<EarlyProblem>,
}

impl TerminalReporter {
    /// Creates the display of a campaign with this many `runs`, or none if it continues until a run fails. `quiet`
    /// only shows failures and the last line. `verbose` shows every run and every failure.
    pub(crate) fn new(
        runs: Option<u64>,
        progress: bool,
        quiet: bool,
        verbose: bool,
        replay: ReplayCommand,
    ) -> TerminalReporter {
        // indicatif only draws a bar if stderr is a terminal.
        let target = if progress && !quiet { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
        let progress = ProgressBar::with_draw_target(runs, target).with_style(style(match runs {
            Some(_) => "{elapsed_precise} {wide_bar} {human_pos}/{human_len} runs{rate}{prefix}{msg}",
            None => "{elapsed_precise} {spinner} {human_pos} runs{rate}{msg}",
        }));
        super::console::set_quiet(quiet);
        super::console::set_bar(&progress);
        TerminalReporter {
            progress,
            replay,
            quiet,
            verbose,
            rules: RuleSet::ALL,
            last_progress: Mutex::new(None),
            failed: 0,
            tested: None,
            check: None,
            awaits_verdict: false,
            named_failures: BTreeSet::new(),
            kept_report: None,
        }
    }

    /// Sets the rules that the user has chosen, so that the summary can name the others.
    #[must_use]
    pub(crate) fn checking(self, rules: RuleSet) -> TerminalReporter {
        TerminalReporter { rules, ..self }
    }

    /// Prints a line about the progress now and then, for a log that cannot show a bar.
    #[must_use]
    pub(crate) fn with_progress_lines(self) -> TerminalReporter {
        TerminalReporter { last_progress: Mutex::new((!self.quiet).then(Instant::now)), ..self }
    }

    /// Adds the name of the implementation to the only line of a quiet display.
    #[must_use]
    pub(crate) fn testing(self, name: &str) -> TerminalReporter {
        TerminalReporter { tested: Some(name.to_owned()), ..self }
    }

    /// Makes it the display of `raftlab check`, with the tests of a summary.
    pub(crate) fn for_check(self, summary: &CampaignResults) -> TerminalReporter {
        self.progress.set_style(style("{spinner} {elapsed:>3} {wide_msg}\n{prefix}"));
        self.progress.set_prefix("Ctrl-C is safe: raftlab keeps and shows the results so far.");
        // This thread cannot draw while it explains a failure.
        if self.has_bar() {
            self.progress.enable_steady_tick(REDRAW_INTERVAL);
        }
        TerminalReporter { check: Some(Mutex::new(CheckProgress::new(summary))), ..self }
    }

    fn check(&self) -> Option<MutexGuard<'_, CheckProgress>> {
        self.check.as_ref().map(|check| check.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn change_progress(&self, change: impl FnOnce(&mut CheckProgress)) {
        let Some(mut check) = self.check() else { return };
        change(&mut check);
        if self.has_bar() {
            self.progress.set_message(check.line(self.progress.elapsed()));
        }
    }

    pub(crate) fn expect(&self, outlook: TimeEstimate) {
        self.change_progress(|progress| {
            progress.outlook = outlook;
            progress.estimated_at = self.progress.elapsed();
        });
    }

    /// Returns how long the whole check will probably have taken.
    pub(crate) fn expected_time(&self) -> Duration {
        self.progress.elapsed() + self.check().map(|check| check.outlook.in_all).unwrap_or_default()
    }

    pub(crate) fn show_activities(&self, activities: &[WorkerActivity]) {
        self.change_progress(|progress| progress.activities = activities.to_vec());
    }

    /// Shows that a check is explaining a failure, until this work is done.
    pub(crate) fn explaining<T>(&self, work: impl FnOnce() -> T) -> T {
        self.doing("explaining a failure", work)
    }

    /// The same for any other work.
    pub(crate) fn doing<T>(&self, what: &'static str, work: impl FnOnce() -> T) -> T {
        self.change_progress(|progress| progress.own_work = Some(what));
        let result = work();
        self.change_progress(|progress| progress.own_work = None);
        result
    }

    /// Prints the course's verdict as soon as it is known.
    pub(crate) fn await_verdict(&mut self, summary: &CampaignResults) {
        let verdict = verdict_line(summary);
        self.awaits_verdict = verdict.is_none();
        verdict.inspect(|line| self.aside(line));
    }

    /// Prints the report of a problem while a check goes on. A terminal keeps it in sight until the check ends.
    pub(crate) fn keep_report(&mut self, report: EarlyProblem) {
        self.line(&format!("\n{}", report.text));
        if self.has_bar() {
            let problem = report.place.as_ref().map_or_else(|| "this".to_owned(), |place| line(place));
            self.progress.set_prefix(format!("Ctrl-C is safe: you can stop now and fix {problem}."));
            self.kept_report = Some(report);
        }
    }

    pub(crate) fn kept_report(&self) -> Option<&EarlyProblem> {
        self.kept_report.as_ref()
    }

    /// Prints a line that the summary will repeat, unless it would push a report off the terminal.
    pub(crate) fn aside(&self, text: &str) {
        if self.kept_report.is_none() {
            self.begin(text);
        }
    }

    /// Returns whether anybody sees the progress bar.
    pub(crate) fn has_bar(&self) -> bool {
        !self.progress.is_hidden()
    }

    pub(crate) fn show_time_left(&self, time: Duration) {
        let text = format!(", about {} left", rough_time(time));
        if self.progress.prefix() != text {
            self.progress.set_prefix(text);
        }
    }

    /// Returns the progress bar, so that other threads can print above it.
    pub(crate) fn bar(&self) -> ProgressBar {
        self.progress.clone()
    }

    /// Prints a line above the progress bar.
    pub(crate) fn line(&self, text: &str) {
        // If stderr is closed, the line is lost.
        self.progress.suspend(|| {
            let _ = writeln!(io::stderr(), "{}", super::without_commands(text));
        });
    }

    /// Prints a line unless the display is quiet.
    pub(crate) fn begin(&self, text: &str) {
        if !self.quiet {
            self.line(text);
        }
    }

    /// Processes a finished run.
    pub(crate) fn show_run(&mut self, result: &RunResult, summary: &CampaignResults) {
        self.progress.inc(1);
        if !result.run.outcome.passed() {
            self.show_failed(summary.failed());
        }
        if self.verbose {
            let passed = result.run.outcome.passed();
            self.line(&if passed {
                passed_line(result)
            } else {
                failure_block(result, &self.replay, &Diagnosis::UNKNOWN, &[])
            });
        }
        self.log_progress();
    }

    /// Shows the verdict of a run of a check. `summary` has all runs with a verdict, including this one.
    pub(crate) fn list_run(&mut self, result: &RunResult, summary: &CampaignResults) {
        self.change_progress(|progress| progress.count(summary));
        let evidence = evidence_lines(result, &mut self.named_failures);
        for line in result_line(result, summary, !evidence.is_empty()).into_iter().chain(evidence) {
            self.aside(&line);
        }
        if self.awaits_verdict {
            self.await_verdict(summary);
        }
    }

    /// Only adds a run to the progress, which can span several campaigns.
    pub(crate) fn count_run(&mut self, result: &RunResult) {
        self.progress.inc(1);
        if !result.run.outcome.passed() {
            self.show_failed(self.failed + 1);
        }
        self.log_progress();
    }

    fn show_failed(&mut self, failed: u64) {
        self.failed = failed;
        if self.check.is_none() {
            self.progress.set_message(format!(", {}", format!("{failed} with errors").red()));
        }
    }

    fn log_progress(&self) {
        let mut last_progress = self.last_progress.lock().unwrap_or_else(PoisonError::into_inner);
        if last_progress.is_none_or(|last| last.elapsed() < PROGRESS_INTERVAL) {
            return;
        }
        *last_progress = Some(Instant::now());
        let planned = self.progress.length().map(|runs| format!(" of {runs}")).unwrap_or_default();
        let (played, elapsed) = (self.progress.position(), self.progress.elapsed().as_secs());
        let state = match self.check() {
            Some(check) => check.line(self.progress.elapsed()),
            None => format!("{played}{planned} runs, {} with errors", self.failed),
        };
        self.line(&format!("after {elapsed} s: {state}"));
    }

    /// Shows each problem once, in the order in which to fix them. Only a verbose display calls `explain`.
    pub(crate) fn problems(
        &self,
        verdict: &Verdict<'_>,
        repeat: ReplayHint,
        explain: impl Fn(&FindingGroup) -> Option<Explanation>,
    ) {
        self.progress.finish_and_clear();
        let text = if self.verbose {
            full_text(verdict, explain, &self.replay)
        } else {
            short_text(verdict, repeat, &self.replay)
        };
        if !text.is_empty() {
            self.line(&format!("\n{}", text.trim_end()));
        }
    }

    pub(crate) fn show_vet(&self, summary: &DiagnosedResults) {
        if let remarks @ [_, ..] = summary.diagnoses.vet() {
            self.line(&format!("\n{}", vet_text(remarks).trim_end()));
        }
    }

    /// Redraws the progress bar.
    pub(crate) fn tick(&self) {
        // The time that is left changes, too.
        self.change_progress(|_| {});
        self.progress.tick();
        self.log_progress();
    }

    /// Shows one row for each test.
    pub(crate) fn show_table(&self, verdict: &Verdict<'_>) {
        let summary = verdict.summary;
        let is_crowded = !self.verbose && summary.tests.len() > FEW_ROWS && verdict.problems.len() >= MANY_PROBLEMS;
        self.begin(&if is_crowded { short_table(summary) } else { full_table(summary) });
    }

    /// Shows the results alone, without advice. A quiet display has a single line for them. `time` is as in [`SummaryResults`].
    pub(crate) fn show_results(&self, verdict: &Verdict<'_>, time: Option<(u64, Duration)>, traces: Option<&TraceDir>) {
        let results =
            SummaryResults { verdict, rules: self.rules, replay: &self.replay, time, traces, verbose: self.verbose };
        if !self.quiet {
            return self.line(&format!("\n{}\n\n{}", results.details().join("\n"), results.by_runs().join("\n")));
        }
        results.shortfalls().iter().for_each(|line| self.line(line));
        let tested = self.tested.as_ref().map(|name| format!(" · tested {name}"));
        self.line(&(results.runs_line() + &tested.unwrap_or_default()));
        traces.and_then(missing_traces).inspect(|line| self.line(line));
    }

    /// Shows a campaign that was merged from slices.
    pub(crate) fn show_merged(&self, verdict: &Verdict<'_>) {
        self.show_table(verdict);
        self.show_vet(verdict.summary);
        self.problems(verdict, ReplayHint::BySeed, |_| None);
        self.show_results(verdict, None, None);
    }
}

fn style(template: &str) -> ProgressStyle {
    ProgressStyle::with_template(template).expect("all templates are sound").with_key("rate", show_rate)
}

fn show_rate(state: &ProgressState, text: &mut dyn fmt::Write) {
    // Writing to a string cannot fail.
    let _ = text.write_str(&rate_text(state.per_sec()));
}

/// Shows whole runs per second, because fractions would only flicker. Slow runs show their time instead.
fn rate_text(rate: f64) -> String {
    if rate >= 1.0 {
        format!(", {rate:.0} runs/s")
    } else if rate > 0.0 {
        format!(", {:.0} s per run", 1.0 / rate)
    } else {
        String::new()
    }
}

fn passed_line(result: &RunResult) -> String {
    let figures = &result.run.figures;
    format!(
        "{} {}  iteration {}, seed {}, {} s, {} RPCs",
        "passed".green(),
        result.test.path(),
        result.iteration,
        result.seed,
        seconds(figures.virtual_time),
        figures.rpcs
    )
}

/// The columns of the summary. [`row`] returns their cells.
const HEAD: [&str; 9] =
    ["test", "passed", "failed", "rule errors", "virtual s", "RPCs", "bytes", "ops", "re-election ms p50/p99/max"];

/// Returns a table with one row per test. Metrics are means per run.
fn table(tests: &[&TestResults]) -> Table {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_header(HEAD);
    for test in tests {
        table.add_row(row(test));
    }
    for column in table.column_iter_mut().skip(1) {
        column.set_cell_alignment(CellAlignment::Right);
    }
    table
}

/// Colours the rows of failed tests red, and those with other errors yellow. Whole lines are coloured because the table
/// would count the escape codes as text and misalign the cells.
fn coloured_table(tests: &[&TestResults]) -> String {
    let mut lines: Vec<String> = table(tests).lines().collect();
    for (line, test) in lines.iter_mut().skip(1).zip(tests) {
        if test.checks_failed() > 0 {
            *line = line.red().to_string();
        } else if test.failed() > 0 {
            *line = line.yellow().to_string();
        }
    }
    lines.join("\n")
}

/// Returns a row for each test. A search that ends early would fill the screen with empty rows, so many of them are only counted.
fn full_table(summary: &CampaignResults) -> String {
    let (played, others): (Vec<&TestResults>, Vec<_>) = summary.tests.iter().partition(|test| test.played > 0);
    if others.len() <= FEW_ROWS {
        return coloured_table(&Vec::from_iter(&summary.tests));
    }
    format!("{}\n {} without a run", coloured_table(&played), count(others.len() as u64, "test"))
}

/// Returns the rows of the first tests that have not passed in every run, and counts the others.
fn short_table(summary: &CampaignResults) -> String {
    let (passed, mut shown): (Vec<&TestResults>, Vec<_>) =
        summary.tests.iter().filter(|test| test.played > 0).partition(|test| test.checks_met == test.played);
    let hidden = shown.split_off(shown.len().min(FEW_ROWS));
    let mut rest = format!(" {} without a failed run", count(passed.len() as u64, "test"));
    if !hidden.is_empty() {
        rest += &format!(", and {} more that did not pass", hidden.len());
    }
    let rows = if shown.is_empty() { String::new() } else { coloured_table(&shown) + "\n" };
    format!("{rows}{rest} (--verbose lists them)")
}

fn row(test: &TestResults) -> [String; HEAD.len()] {
    let TestRow { test, passed, failed, rule_errors, bound: _, virtual_seconds, rpcs, bytes, ops, reelections } =
        TestRow::of(test);
    [test, passed, failed, rule_errors, virtual_seconds, rpcs, bytes, ops, reelections]
}

#[cfg(test)]
mod tests {
    #[test]
    fn slow_runs_show_their_time() {
        assert_eq!([12.4, 0.05, 0.0].map(super::rate_text), [", 12 runs/s", ", 20 s per run", ""]);
    }
}
