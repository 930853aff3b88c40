//! Shows lines of a submission, like a compiler.

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use colored::Colorize as _;

use super::wrap::wrap;
use crate::analysis::diagnosis::Location;

/// Longer lines of source are cut.
const WIDTH: usize = 140;

/// Formats a position and its source. What the line has done goes below it, unless there is room beside it.
pub(super) fn snippet(location: &Location, width: usize) -> String {
    let head = format!("  {} {}\n", "-->".blue().bold(), position(location));
    let indent = location.line.to_string().len() + "   = ".len();
    if !location.is_wrong {
        let code = code_line(location, width.saturating_sub(indent + "    …".chars().count()).min(WIDTH));
        return head + &code + &wrap(&remark(location), width, indent);
    }
    let whole = underlined(location, WIDTH + location.says.len());
    if whole.lines().all(|row| textwrap::core::display_width(row) <= width) {
        return head + &whole;
    }
    let bare = underlined(&Location { says: String::new(), ..location.clone() }, width - "  ".len());
    head + &bare + &wrap(&remark(location), width, indent)
}

/// Formats a location after the `first` one in one line.
pub(super) fn other_location(other: &Location, first: &Location) -> String {
    // The order is that of importance, and not of time.
    let word = if other.at > first.at && first.at.is_some() { "then" } else { "and" };
    format!("  {}{}: {}\n", format!("{word:8}").cyan(), position(other), other.says)
}

/// Formats a location such as `raft/raft.go:39, in lead, at 001.204113`.
pub(super) fn position(location: &Location) -> String {
    let function = (!location.function.is_empty()).then(|| format!(", in {}", location.function));
    let at = location.at.map(|at| format!(", at {at}"));
    location.location() + &function.unwrap_or_default() + &at.unwrap_or_default()
}

fn code_line(Location { line, text, .. }: &Location, longest: usize) -> String {
    let code: String = text.trim().chars().take(longest).collect();
    let cut = if code.len() < text.trim().len() { "…" } else { "" };
    format!("  {}     {code}{cut}\n", format!("{line} |").blue().bold())
}

/// Returns a row below the code, which says what it has done.
fn remark(Location { line, says, .. }: &Location) -> String {
    if says.is_empty() {
        return String::new();
    }
    let margin = " ".repeat(line.to_string().len());
    format!("  {} {says}\n", format!("{margin} =").blue().bold())
}

fn underlined(Location { line, text, says, around, .. }: &Location, width: usize) -> String {
    let lines = match around {
        Some([before, after]) => vec![before, text, after],
        None => vec![text],
    };
    let indentation = |text: &str| text.len() - text.trim_start_matches([' ', '\t']).len();
    let common = lines.iter().filter(|text| !text.is_empty()).map(|text| indentation(text)).min().unwrap_or(0);
    let lines: Vec<String> =
        lines.iter().map(|text| format!("    {}\n", text.get(common..).unwrap_or_default())).collect();
    let own = lines.len() / 2;
    let end = lines[..=own].concat().len() - 1;
    let statement = AnnotationKind::Primary.span(end - (text.len() - indentation(text))..end).label(says.as_str());
    let snippet = Snippet::source(lines.concat())
        .line_start((*line as usize).saturating_sub(own))
        .fold(false)
        .annotation(statement);
    let renderer =
        if colored::control::SHOULD_COLORIZE.should_colorize() { Renderer::styled() } else { Renderer::plain() };
    let drawn = renderer.term_width(width).render(&[Group::with_level(Level::ERROR).element(snippet)]);
    drawn.lines().skip(1).take(lines.len() + 1).flat_map(|line| ["  ", line.trim_end(), "\n"]).collect()
}
