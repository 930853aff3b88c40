//! The comparison of two campaigns on the terminal.

use std::fmt::Write as _;

use colored::Colorize as _;
use comfy_table::{CellAlignment, Table, presets};

use super::ReplayCommand;
use super::plain::line;
use super::side_by_side::{MetricRow, SideBySide, compared_runs};
use crate::analysis::compare::{CampaignComparison, ComparisonVerdict};

/// Maximum number of remarks before the screen of a gate.
const REMARKS: usize = 4;

const HEAD: [&str; 6] = ["test", "figure", "baseline", "now", "change", ""];

/// Formats a comparison as several lines. They contain everything that has become better or worse. With `verbose`,
/// they also contain what has not changed. With `quiet`, they only contain the verdict.
pub(crate) fn comparison_text(
    comparison: &CampaignComparison,
    verbose: bool,
    quiet: bool,
    replay: &ReplayCommand,
) -> String {
    let [changes, verdict] = comparison_parts(comparison, verbose, replay);
    if quiet { verdict } else { format!("{changes}\n{verdict}") }
}

/// Returns what has changed, and the line with the verdict.
pub(crate) fn comparison_parts(comparison: &CampaignComparison, verbose: bool, replay: &ReplayCommand) -> [String; 2] {
    let sides = SideBySide::of(comparison, verbose, replay);
    let mut text = String::new();
    for list in &sides.failures {
        let _ = writeln!(text, "{}:\n{}", list.title.bold(), indented(&list.text));
    }
    if !sides.rows.is_empty() {
        let _ = writeln!(text, "{}\n", table(&sides.rows));
    }
    for remark in &sides.remarks {
        let _ = writeln!(text, "{} {remark}", "note:".yellow().bold());
    }
    let head = if sides.verdict == ComparisonVerdict::Worse { sides.head.red() } else { sides.head.green() };
    [text + &sides.pairs, format!("{}{}", head.bold(), sides.detail)]
}

/// Returns the lines with the first remarks, for a report that ends with the screen of a gate.
pub(crate) fn remarks_text(comparison: &CampaignComparison) -> Vec<String> {
    let mut remarks: Vec<String> = comparison.remarks.iter().take(REMARKS).map(|remark| line(remark)).collect();
    if comparison.remarks.len() > REMARKS {
        remarks.push("--verbose has more notes".to_owned());
    }
    let notes = remarks.iter().map(|remark| format!("{} {remark}", "note:".yellow().bold()));
    let meaning = if comparison.is_paired() { " (a pair is one seed, run with both versions)" } else { "" };
    notes.chain([compared_runs(comparison) + meaning]).collect()
}

fn indented(text: &str) -> String {
    text.lines().map(|line| format!("  {line}\n")).collect()
}

/// Returns a table with one row per metric.
fn table(rows: &[MetricRow]) -> String {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_header(HEAD);
    for row in rows {
        table.add_row(row.cells());
    }
    for column in table.column_iter_mut().skip(2).take(3) {
        column.set_cell_alignment(CellAlignment::Right);
    }
    // Colour whole lines. In cells, the table would count the escape codes as text.
    let lines = table.lines().zip(std::iter::once(None).chain(rows.iter().map(|row| row.verdict)));
    let lines: Vec<String> = lines.map(|(line, verdict)| coloured(&line, verdict)).collect();
    lines.join("\n")
}

fn coloured(line: &str, verdict: Option<ComparisonVerdict>) -> String {
    match verdict {
        Some(ComparisonVerdict::Worse) => line.red().to_string(),
        Some(ComparisonVerdict::Better) => line.green().to_string(),
        _ => line.to_owned(),
    }
}
