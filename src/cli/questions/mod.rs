//! `raftlab replay --writes`, `--code`, `--line` and `--goroutines`: four questions about a run in Go.
//!
//! | File | Contents |
//! |---|---|
//! | `inquiry` | Plays the run twice, and finds the server and the time of its problem |
//! | `code` | The statements for a problem, an instant or a message, also for `raftlab view` |
//! | `history` | The changes of a field, and the visits of a line |
//! | `goroutines` | Where each goroutine waits |
//! | `choices` | Errors that name the nearest choices |

mod choices;
pub(super) mod code;
mod goroutines;
mod history;
mod inquiry;

use self::inquiry::Inquiry;
use super::args::ReplayArgs;
use super::single_run::SingleRun;
use crate::report::debugger::Screen;
use crate::runner::internal::write_whole;
use crate::workflow::error::{Exit, Failed};
use crate::workflow::output;

/// The size of the screen in a pipe, and the least one.
const PIPE: (usize, usize) = (120, 24);
const SMALLEST: (usize, usize) = (60, 16);

/// Rows for the digest and the prompt.
const RESERVED: usize = 2;

pub(super) fn answer(args: &ReplayArgs, single: &SingleRun) -> Result<Exit, Failed> {
    let terminal = terminal_size::terminal_size_of(std::io::stdout()).filter(|_| args.out.is_none());
    let (width, height) = terminal.map_or(PIPE, |(width, height)| (width.0.into(), height.0.into()));
    let rows = if args.all { usize::MAX } else { height.max(SMALLEST.1) - RESERVED };
    let screen = Screen { listing: &single.listing, width: width.max(SMALLEST.0), rows };
    if args.question.goroutines {
        let (exit, text) = goroutines::answer(args, single, screen)?;
        return print(args, &text).map(|()| exit);
    }
    let (inquiry, text): (Inquiry<'_>, String) = match (&args.question.code, &args.question.line) {
        (Some(subject), _) => code::answer(args, single, subject.as_ref(), screen)?,
        (None, Some(line)) => history::visits(args, single, line, screen)?,
        (None, None) => history::changes(args, single, screen)?,
    };
    print(args, &text)?;
    let has_expressions = !args.question.eval.is_empty() || args.question.condition.is_some();
    Ok(inquiry.conclude(has_expressions))
}

fn print(args: &ReplayArgs, text: &str) -> Result<(), Failed> {
    match &args.out {
        Some(path) => write_whole(path, text.as_bytes())
            .map_err(|error| Failed::trouble(format!("cannot write {}: {error}", path.display()))),
        None => output::print(text.as_bytes()).map(drop),
    }
}
