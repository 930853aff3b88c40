//! Writes to stdout for programs, and to stderr for people.

use std::io::{self, IsTerminal as _, Write as _};

use colored::Colorize as _;

use super::args::ColorChoice;
use super::error::{Exit, Failed};
use crate::report::without_commands;

/// Decides whether messages are coloured. Messages go to stderr, so this depends on stderr.
pub(super) fn decide_colour(choice: ColorChoice) {
    colored::control::set_override(is_coloured(choice, io::stderr().is_terminal()));
}

/// Returns whether output on stdout is coloured.
pub(super) fn colours_stdout(choice: ColorChoice) -> bool {
    is_coloured(choice, io::stdout().is_terminal())
}

/// Returns whether output is coloured. `terminal` says whether it goes to a terminal.
pub(super) fn is_coloured(choice: ColorChoice, terminal: bool) -> bool {
    let unwanted = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
    match choice {
        ColorChoice::Always => true,
        ColorChoice::Never => false,
        ColorChoice::Auto => !unwanted && terminal,
    }
}

/// Prints a message.
pub(super) fn say(text: &str) {
    // If stderr is closed, the message is lost.
    let _ = writeln!(io::stderr(), "{}", without_commands(text));
}

/// Prints an error.
pub(super) fn error(message: &str) {
    say(&format!("{} {message}", "error:".red().bold()));
}

/// Prints a warning.
pub(super) fn warning(message: &str) {
    say(&format!("{} {message}", "warning:".yellow().bold()));
}

/// Writes to stdout.
pub(super) fn print(bytes: &[u8]) -> Result<Exit, Failed> {
    let mut stdout = io::stdout().lock();
    to_stdout(stdout.write_all(bytes).and_then(|()| stdout.flush()))
}

/// Converts the result of writing to stdout. A closed pipe is not an error: its reader needs no more output.
pub(super) fn to_stdout(written: io::Result<()>) -> Result<Exit, Failed> {
    match written {
        Ok(()) => Ok(Exit::Passed),
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(Exit::Passed),
        Err(error) => Err(Failed::trouble(format!("cannot write to stdout: {error}"))),
    }
}

/// Announces the one-time work for a version of Go. A terminal shows its time until the result is dropped.
#[cfg(feature = "go")]
pub(super) fn setting_up_go() -> indicatif::ProgressBar {
    say("building the race detector and library for this version of Go; this happens once, and takes about a minute");
    let style = indicatif::ProgressStyle::with_template("{spinner} {elapsed}").expect("it is sound");
    let progress = indicatif::ProgressBar::new_spinner().with_style(style);
    progress.enable_steady_tick(std::time::Duration::from_millis(200));
    progress
}
