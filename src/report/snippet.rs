//! Shows lines of a submission, like a compiler.

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use colored::Colorize as _;

use crate::runner::Location;

/// Longer lines of source are cut.
const WIDTH: usize = 140;

/// Formats a location in three parts: its position, an empty line, and its source with what it has done.
pub(super) fn snippet(location: &Location) -> [String; 3] {
    let source = source(location);
    let (gap, code) = source.split_at(source.find('\n').map_or(0, |end| end + 1));
    [format!("  {} {}\n", "-->".blue().bold(), position(location)), gap.to_owned(), code.to_owned()]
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
