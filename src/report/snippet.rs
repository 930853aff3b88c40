//! Shows lines of a submission, like a compiler.

use std::fmt::Write as _;

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use colored::Colorize as _;

use crate::runner::Location;

/// Longer lines of source are cut.
const WIDTH: usize = 140;

/// Formats the first location with its source in four lines, and each other one in a line.
pub(super) fn locations_text(locations: &[Location]) -> String {
    let Some((first, others)) = locations.split_first() else { return String::new() };
    let mut text = format!("  {} {}\n{}", "-->".blue().bold(), position(first), source(first));
    for other in others {
        // The order is that of importance, and not of time.
        let word = if other.at > first.at && first.at.is_some() { "then" } else { "and" };
        let _ = writeln!(text, "  {}{}: {}", format!("{word:8}").cyan(), position(other), other.says);
    }
    text
}

/// Formats a location such as `raft/raft.go:39, in lead, at 001.204113`.
pub(super) fn position(location: &Location) -> String {
    let function = (!location.function.is_empty()).then(|| format!(", in {}", location.function));
    let at = location.at.map(|at| format!(", at {at}"));
    location.place() + &function.unwrap_or_default() + &at.unwrap_or_default()
}

fn source(Location { line, text, says, .. }: &Location) -> String {
    let code = format!("    {}", text.trim());
    let statement = AnnotationKind::Primary.span(4..code.len()).label(says.as_str());
    let snippet = Snippet::source(code.as_str()).line_start(*line as usize).annotation(statement);
    let renderer =
        if colored::control::SHOULD_COLORIZE.should_colorize() { Renderer::styled() } else { Renderer::plain() };
    let drawn = renderer.term_width(WIDTH + says.len()).render(&[Group::with_level(Level::ERROR).element(snippet)]);
    drawn.lines().take(3).flat_map(|line| ["  ", line.trim_end(), "\n"]).collect()
}
