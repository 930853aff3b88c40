//! `raftlab explain`: prints a section of the handout or a mistake.

mod index;
mod terminal;
mod topic;

use std::io::{self, IsTerminal as _};

use super::args::{ColorChoice, Edition, ExplainArgs, SubjectArgs, numbering};
use super::error::{Exit, Failed};
use super::output;
use super::solution::solution;
use crate::fact::speak_go;
use crate::golang::Solution;
use terminal::Page;
use topic::Topics;

/// Width if stdout is not a terminal, or if its width is unknown.
const WIDTH: usize = 80;
/// Maximum width. Longer lines are hard to read.
const WIDTH_MAX: usize = 100;

pub(super) fn run(args: &ExplainArgs, color: ColorChoice) -> Result<Exit, Failed> {
    let solution = solution(&SubjectArgs::default()).ok().flatten();
    if solution.is_some() {
        speak_go(&[]);
    }
    let page = Page { width: width(), styled: output::colours_stdout(color) };
    let services =
        solution.as_ref().map(Solution::surroundings).or(args.edition.map(Edition::services)).unwrap_or_default();
    let own = solution.filter(|_| args.edition.is_none()).map(|solution| solution.edition.numbering());
    let topics = Topics::of(own.unwrap_or(numbering(args.edition)), services);
    let markdown = match &args.name[..] {
        [] => index::markdown(&topics),
        words => {
            let name = words.join(" ");
            topics
                .named(&name)
                .or_else(|unknown| Topics::of(numbering(args.edition), services).named(&name).or(Err(unknown)))
                .map_err(Failed::usage)?
        }
    };
    output::print(page.render(&markdown).as_bytes())
}

fn width() -> usize {
    let is_terminal = io::stdout().is_terminal();
    let terminal = is_terminal.then(|| terminal_size::terminal_size_of(io::stdout())).flatten();
    terminal.map_or(WIDTH, |(width, _)| usize::from(width.0).clamp(20, WIDTH_MAX))
}
