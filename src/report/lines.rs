//! The lines of a description, of which a short one only shows the most important.

use colored::Colorize as _;

use super::wrap::wrap;

/// Number of columns before the text of a line with a label.
pub(super) const LABEL_WIDTH: usize = 10;

/// How important a line is. A short description drops the last ones first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Need {
    Always,
    First,
    Second,
    Third,
    OnlyFull,
}

/// A line that is wrapped has several rows, which stay together.
#[derive(Default)]
pub(super) struct Lines(Vec<(Need, String)>);

impl Lines {
    pub(super) fn add(&mut self, need: Need, text: &str) {
        self.0.extend(text.lines().map(|line| (need, line.to_owned())));
    }

    pub(super) fn labelled(&mut self, need: Need, label: &str, text: Option<String>) {
        if let Some(text) = text {
            self.add(need, &format!("  {}{text}", format!("{label:8}").cyan()));
        }
    }

    pub(super) fn add_wrapped(&mut self, others: Lines, width: usize, indent: usize) {
        self.0.extend(others.0.into_iter().map(|(need, line)| (need, wrap(&line, width, indent))));
    }

    pub(super) fn text(self) -> String {
        self.0.into_iter().map(|(_, line)| line + "\n").collect()
    }

    fn rows(&self) -> usize {
        self.0.iter().map(|(_, line)| line.split('\n').count()).sum()
    }

    /// Returns the most important lines that fit into so many rows, and those that are always needed.
    pub(super) fn text_within(mut self, rows: usize) -> String {
        self.0.retain(|(need, _)| *need != Need::OnlyFull);
        while self.rows() > rows
            && let Some((place, (need, _))) = self.0.iter().enumerate().max_by_key(|(_, (need, _))| *need)
            && *need != Need::Always
        {
            self.0.remove(place);
        }
        self.text()
    }
}
