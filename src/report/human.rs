//! Shows a campaign to people on stderr: a progress bar, new failures, a table and a summary.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io::{self, Write};
use std::time::Duration;

use colored::Colorize as _;
use comfy_table::{CellAlignment, Table, presets};
use indicatif::{HumanBytes, ProgressBar, ProgressDrawTarget, ProgressState, ProgressStyle};

use super::brief::{causes_text, vet_text};
use super::races::races_text;
use super::row::Row;
use super::units::{count, seconds};
use super::verdict::{note, rates, verdict, verdicts};
use super::{ReplayCommand, failure_block, failure_line, group_block, group_line, warning_block};
use crate::oracle::goroutines::DATA_RACE;
use crate::runner::{Cause, Explanation, Group, NOT_WRITTEN, RunResult, Summary, TestSummary, TraceFolder};

/// Maximum number of causes whose first failure is shown immediately.
const SHOWN: usize = 10;

/// Maximum number of other causes that are listed at the end.
const LISTED: usize = 15;

/// Shows a campaign.
pub struct Human {
    progress: ProgressBar,
    replay: ReplayCommand,
    quiet: bool,
    verbose: bool,
    /// Causes of the failures so far.
    causes: BTreeSet<Cause>,
    /// The name of the implementation.
    tested: Option<String>,
}

impl Human {
    /// Creates the display of a campaign with this many `runs`, or none if it continues until a run fails. `quiet`
    /// only shows failures and the last line. `verbose` shows every run and every failure.
    pub fn new(runs: Option<u64>, progress: bool, quiet: bool, verbose: bool, replay: ReplayCommand) -> Human {
        // indicatif only draws a bar if stderr is a terminal.
        let target = if progress && !quiet { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
        let style = ProgressStyle::with_template(match runs {
            Some(_) => "{elapsed_precise} {wide_bar} {human_pos}/{human_len} runs, {rate}, {eta} left{msg}",
            None => "{elapsed_precise} {spinner} {human_pos} runs, {rate}{msg}",
        });
        let progress = ProgressBar::with_draw_target(runs, target);
        if let Ok(style) = style {
            progress.set_style(style.with_key("rate", show_rate));
        }
        Human { progress, replay, quiet, verbose, causes: BTreeSet::new(), tested: None }
    }

    /// Adds the name of the implementation to the only line of a quiet display.
    #[must_use]
    pub fn testing(self, name: &str) -> Human {
        Human { tested: Some(name.to_owned()), ..self }
    }

    /// Prints a line above the progress bar.
    pub fn line(&self, text: &str) {
        // If stderr is closed, the line is lost.
        self.progress.suspend(|| {
            let _ = writeln!(io::stderr(), "{text}");
        });
    }

    /// Prints a line unless the display is quiet.
    pub fn begin(&self, text: &str) {
        if !self.quiet {
            self.line(text);
        }
    }

    /// Processes a finished run.
    pub fn run(&mut self, result: &RunResult, summary: &Summary) {
        self.progress.inc(1);
        if result.run.outcome.passed() {
            if self.verbose {
                self.line(&passed_line(result));
            }
            return;
        }
        self.progress.set_message(format!(", {}", format!("{} failed", summary.failed()).red()));
        // Runs that end at a `todo!` are expected at first. The end of the campaign reports them.
        let is_news = |cause: &Cause| {
            cause.rule != NOT_WRITTEN
                && !(cause.rule == DATA_RACE && self.causes.iter().any(|known| known.rule == DATA_RACE))
        };
        let is_new = Cause::of(result).filter(is_news).is_some_and(|cause| self.causes.insert(cause));
        if self.verbose {
            self.line(&failure_block(result, &self.replay));
        } else if is_new && self.causes.len() <= SHOWN && !self.quiet {
            self.line(&failure_line(result));
        }
    }

    /// Shows the shortest failure of each cause. `explain` returns the explanation of such a failure, if any. Only a
    /// verbose display asks for it.
    pub fn failures(&self, summary: &Summary, explain: impl Fn(&Group) -> Option<Explanation>) {
        self.progress.finish_and_clear();
        if summary.broken_rules().next().is_some() || summary.failed() > 0 {
            self.line("");
        }
        let brief = if self.verbose { String::new() } else { causes_text(summary, &self.replay) };
        (vet_text(summary.locations.vet()) + &brief).strip_suffix('\n').iter().for_each(|text| self.line(text));
        if self.verbose {
            self.all_about(summary, explain);
        }
    }

    fn all_about(&self, summary: &Summary, explain: impl Fn(&Group) -> Option<Explanation>) {
        let (mut main, mut others) = summary.main_groups();
        for groups in [&mut main, &mut others] {
            groups.retain(|group| group.cause.rule != DATA_RACE);
        }
        for group in main {
            self.line(&group_block(group, summary, explain(group).as_ref(), &self.replay));
        }
        self.other_groups(&others, summary);
        races_text(summary, &self.replay).iter().for_each(|text| self.line(text));
        // The failures above already describe the rules that made runs fail.
        for broken in summary.broken_rules().filter(|broken| broken.failed == 0 && broken.rule != DATA_RACE) {
            self.line(&warning_block(broken, summary, &self.replay));
        }
    }

    /// Lists causes without explaining them.
    fn other_groups(&self, groups: &[&Group], summary: &Summary) {
        if groups.is_empty() {
            return;
        }
        self.line(&format!("{} in other circumstances, or by other rules:", count(groups.len() as u64, "cause")));
        groups.iter().take(LISTED).for_each(|group| self.line(&format!("  {}", group_line(group, summary))));
        if groups.len() > LISTED {
            self.line(&format!("  … and {} more", groups.len() - LISTED));
        }
        self.line("");
    }

    /// Redraws the progress bar.
    pub fn tick(&self) {
        self.progress.tick();
    }

    /// Shows the summary of a finished campaign. `before` is the number of runs that had been played before this
    /// process started. The others took `elapsed` of real time.
    pub fn summary(&self, summary: &Summary, before: u64, elapsed: Duration, traces: &TraceFolder) {
        self.sums(summary, &pace(summary.played(), before, elapsed));
        self.traces(traces);
    }

    /// Shows a campaign that was merged from slices.
    pub fn merged(&self, summary: &Summary) {
        self.failures(summary, |_| None);
        self.sums(summary, "");
    }

    fn sums(&self, summary: &Summary, time: &str) {
        if !self.quiet {
            self.line(&coloured(&table(summary), summary));
            self.line("");
        }
        let tested = self.tested.as_ref().filter(|_| self.quiet).map(|name| format!(" · tested {name}"));
        self.line(&(coloured_verdict(summary, time) + &tested.unwrap_or_default()));
        if !self.quiet {
            verdicts(summary).iter().for_each(|verdicts| self.line(verdicts));
            rates(summary).iter().for_each(|rates| self.line(rates));
            self.line(&format!("seed {}, digest {}", summary.seed, summary.digest()));
            self.rules(summary);
        }
    }

    /// Says which rules were not checked, and why.
    fn rules(&self, summary: &Summary) {
        if !summary.shown.is_watched() {
            return self.line("no rule was watched (--rules none)");
        }
        // A failed run ends early, perhaps before the implementation has provided any data.
        if summary.failed() == summary.played() {
            return;
        }
        let mut blind: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        for rule in summary.not_watched() {
            blind.entry(summary.shown.lack_of(&rule).unwrap_or_default()).or_default().push(rule.name);
        }
        for (lack, names) in blind {
            let rules = count(names.len() as u64, "rule");
            self.line(&format!("{rules} could not check anything without {lack}: {}", names.join(", ")));
        }
    }

    fn traces(&self, traces: &TraceFolder) {
        if let Some(folder) = traces.path()
            && !self.quiet
        {
            let (files, bytes) = traces.stored();
            self.line(&format!("traces in {} ({}, {})", folder.display(), count(files, "file"), HumanBytes(bytes)));
        }
        if traces.left_out() > 0 {
            let runs = count(traces.left_out(), "run");
            self.line(&format!("{runs} left no trace: the trace budget was used up (--trace-budget raises it)"));
        }
    }
}

/// Says how long the campaign took. Runs from an earlier process are counted separately.
fn pace(played: u64, before: u64, elapsed: Duration) -> String {
    match (before, played - before) {
        (0, _) => format!(" in {} s", seconds(elapsed)),
        (_, 0) => " (all played before)".to_owned(),
        (before, now) => format!(" ({before} played before, {now} in {} s)", seconds(elapsed)),
    }
}

/// Shows whole runs per second. Fractions would only flicker.
fn show_rate(state: &ProgressState, text: &mut dyn fmt::Write) {
    // Writing to a string cannot fail.
    let _ = write!(text, "{:.0} runs/s", state.per_sec());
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
const HEAD: [&str; 8] = ["test", "passed", "failed", "virtual s", "RPCs", "bytes", "ops", "re-election ms p50/p99/max"];

/// Returns a table with one row per test. Figures are means per run.
fn table(summary: &Summary) -> Table {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_header(HEAD);
    for test in &summary.tests {
        table.add_row(row(test));
    }
    for column in table.column_iter_mut().skip(1) {
        column.set_cell_alignment(CellAlignment::Right);
    }
    table
}

/// Colours the rows of failed tests red. Whole lines are coloured because the table would count the escape codes as
/// text and misalign the cells.
fn coloured(table: &Table, summary: &Summary) -> String {
    let mut lines: Vec<String> = table.lines().collect();
    for (line, test) in lines.iter_mut().skip(1).zip(&summary.tests) {
        if test.failed() > 0 {
            *line = line.red().to_string();
        }
    }
    lines.join("\n")
}

fn row(test: &TestSummary) -> [String; HEAD.len()] {
    let Row { test, passed, failed, bound: _, virtual_seconds, rpcs, bytes, ops, reelections } = Row::of(test);
    [test, passed, failed, virtual_seconds, rpcs, bytes, ops, reelections]
}

fn coloured_verdict(summary: &Summary, time: &str) -> String {
    let (text, failed) = (verdict(summary), summary.failed());
    let text = if failed == 0 { text.green() } else { text.red() };
    let mut text = format!("{}{time}", text.bold());
    if let Some(note) = note(summary) {
        text.push_str(&format!(" {}", format!("({note})").yellow()));
    }
    text
}
