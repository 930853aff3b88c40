//! The table of tests with which the summary of `raftlab test` begins.

use colored::Colorize as _;
use comfy_table::{CellAlignment, Table, presets};

use crate::report::row::TestRow;
use crate::report::units::count;
use crate::report::wrap::terminal_width;
use crate::runner::{CampaignResults, TestResults};

/// Metrics are means per run.
const HEAD: [&str; 9] = [
    "test",
    "passed",
    "failed",
    "broke a rule",
    "mean simulated s",
    "mean RPCs",
    "bytes",
    "ops",
    "re-election ms p50/p99/max",
];

/// Without `--verbose`, a table has as many of the first columns as fit, within this range.
const COLUMNS: std::ops::RangeInclusive<usize> = 4..=6;

/// Maximum number of rows for failing tests, and for tests without a run.
pub(super) const FEW_ROWS: usize = 12;

pub(super) fn verbose_table(summary: &CampaignResults) -> String {
    drawn(&Vec::from_iter(&summary.tests), HEAD.len())
}

/// With more tests than `rows`, those that have always passed are only counted.
pub(super) fn table(summary: &CampaignResults, rows: usize) -> String {
    let mut shown = Vec::from_iter(&summary.tests);
    let mut counts = Vec::new();
    if shown.len() > rows {
        let (played, unplayed): (Vec<_>, Vec<_>) = shown.into_iter().partition(|test| test.played > 0);
        let passed: Vec<_>;
        (passed, shown) = played.into_iter().partition(|test| test.passed == test.played);
        let hidden = shown.split_off(shown.len().min(FEW_ROWS));
        for (tests, state) in [(passed, "passed in every run"), (hidden, "with errors"), (unplayed, "without a run")] {
            if !tests.is_empty() {
                let kind = if shown.is_empty() { "test" } else { "other test" };
                counts.push(format!("{} {state}", count(tests.len() as u64, kind)));
            }
        }
    }
    let mut lines = Vec::new();
    if !shown.is_empty() {
        let fits = |table: &String| table.lines().all(|row| textwrap::core::display_width(row) <= terminal_width());
        let widest = COLUMNS.rev().map(|columns| drawn(&shown, columns)).find(fits);
        lines.push(widest.unwrap_or_else(|| drawn(&shown, *COLUMNS.start())));
    }
    if !counts.is_empty() {
        lines.push(format!(" {} (--verbose lists them)", counts.join(", ")));
    }
    lines.join("\n")
}

fn drawn(tests: &[&TestResults], columns: usize) -> String {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_header(&HEAD[..columns]);
    for test in tests {
        let TestRow { test, passed, failed, rule_errors, virtual_seconds, rpcs, bytes, ops, reelections, .. } =
            TestRow::of(test);
        table.add_row(&[test, passed, failed, rule_errors, virtual_seconds, rpcs, bytes, ops, reelections][..columns]);
    }
    for column in table.column_iter_mut().skip(1) {
        column.set_cell_alignment(CellAlignment::Right);
    }
    // Whole lines get a colour, because the table would count the escape codes as text and misalign the cells.
    let mut lines: Vec<String> = table.lines().collect();
    for (line, test) in lines.iter_mut().skip(1).zip(tests) {
        if test.checks_failed() > 0 {
            *line = line.red().to_string();
        } else if test.failed() > 0 {
            *line = line.yellow().to_string();
        }
    }
    lines.join("\n")
}
