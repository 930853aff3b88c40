//! Breaks lines at the terminal's width.

use textwrap::{Options, WordSplitter};

/// The width without a terminal, and the least one that leaves room beside a label.
const USUAL: usize = 80;
const NARROWEST: usize = 40;

/// A width that no sentence reaches.
pub(super) const UNWRAPPED: usize = 100_000;

/// Stands for a space at which no line may end.
const TIE: &str = "\u{a0}";

/// Returns the number of columns of stderr.
pub(crate) fn terminal_width() -> usize {
    known_width().unwrap_or(USUAL)
}

/// Returns the width for the report of a problem. A log keeps each sentence in one line, so that a search finds it.
pub(crate) fn report_width() -> usize {
    known_width().unwrap_or(UNWRAPPED)
}

fn known_width() -> Option<usize> {
    let measured = terminal_size::terminal_size_of(std::io::stderr()).map(|(width, _)| usize::from(width.0));
    Some(measured.or_else(|| std::env::var("COLUMNS").ok()?.parse().ok())?.max(NARROWEST))
}

/// Breaks a line between words, and indents its further rows. A command in backticks stays whole, so that it can be copied.
pub(crate) fn wrap(line: &str, width: usize, indent: usize) -> String {
    let parts: Vec<&str> = line.split('`').collect();
    let tie = |(place, part): (usize, &&str)| {
        let is_command = place % 2 == 1 && place + 1 < parts.len();
        part.replace(' ', if is_command { TIE } else { " " })
    };
    let tied = parts.iter().enumerate().map(tie).collect::<Vec<_>>().join("`");
    let margin = " ".repeat(indent);
    let options = Options::new(width).subsequent_indent(&margin).break_words(false);
    textwrap::fill(&tied, options.word_splitter(WordSplitter::NoHyphenation)).replace(TIE, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_and_words_stay_whole() {
        assert_eq!(
            wrap("run `raftlab check 3C` or re-election", 12, 2),
            "run\n  `raftlab check 3C`\n  or\n  re-election"
        );
        assert_eq!(wrap("one ` is no command", 10, 0), "one ` is\nno command");
    }
}
