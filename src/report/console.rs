//! Writes the messages for people to stderr. All commands print through here, so no message breaks a progress bar.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::{Mutex, MutexGuard, PoisonError};

use colored::Colorize as _;
use indicatif::{ProgressBar, ProgressStyle, WeakProgressBar};

use super::plain::without_commands;
use super::wrap::{terminal_width, wrap};

struct Console {
    is_quiet: bool,
    /// The progress bar above which messages appear.
    bar: Option<WeakProgressBar>,
    /// The messages that wait for a command's first line. None while messages are printed at once.
    held: Option<Vec<String>>,
}

fn console() -> MutexGuard<'static, Console> {
    static CONSOLE: Mutex<Console> = Mutex::new(Console { is_quiet: false, bar: None, held: None });
    CONSOLE.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(super) fn set_quiet(is_quiet: bool) {
    console().is_quiet = is_quiet;
}

pub(super) fn set_bar(bar: &ProgressBar) {
    console().bar = Some(bar.downgrade());
}

/// Prints a message.
pub(crate) fn say(text: &str) {
    if let Some(messages) = &mut console().held {
        return messages.push(text.to_owned());
    }
    say_now(text);
}

fn say_now(text: &str) {
    // If stderr is closed, the message is lost.
    let print = || drop(writeln!(io::stderr(), "{}", without_commands(text)));
    let bar = console().bar.as_ref().and_then(WeakProgressBar::upgrade);
    match bar {
        Some(bar) => bar.suspend(print),
        None => print(),
    }
}

/// Prints a message that `--quiet` leaves out.
pub(crate) fn info(text: &str) {
    let is_quiet = console().is_quiet;
    if !is_quiet {
        say(text);
    }
}

/// Prints sentences. A terminal gets them wrapped between words, and a log keeps them in one line for searching.
pub(crate) fn note(text: &str) {
    if io::stderr().is_terminal() { say(&wrap(text, terminal_width(), 2)) } else { say(text) }
}

pub(crate) fn warning(message: &str) {
    note(&format!("{} {message}", "warning:".yellow().bold()));
}

pub(crate) fn error(message: &str) {
    say(&format!("{} {message}", "error:".red().bold()));
}

/// Holds messages back until it is dropped, for a command that needs some work to know its first line.
pub(crate) struct HeldOutput(());

impl HeldOutput {
    pub(crate) fn begin() -> HeldOutput {
        console().held = Some(Vec::new());
        HeldOutput(())
    }

    /// Lets `first` print, and then prints the held messages.
    pub(crate) fn release_after(self, first: impl FnOnce()) {
        let messages = console().held.take();
        first();
        console().held = messages;
    }
}

impl Drop for HeldOutput {
    fn drop(&mut self) {
        let messages = console().held.take();
        for message in messages.unwrap_or_default() {
            say_now(&message);
        }
    }
}

/// Erases the terminal's current line, in which another program may have left its progress bar.
pub(crate) fn clear_line() {
    if io::stderr().is_terminal() && colored::control::SHOULD_COLORIZE.should_colorize() {
        let _ = write!(io::stderr(), "\r\x1b[K");
    }
}

/// Announces the one-time work for a version of Go. A terminal shows its time until the result is dropped.
#[cfg(feature = "go")]
pub(crate) fn setting_up_go() -> ProgressBar {
    say_now(
        "building the race detector and library for this version of Go; this happens once, and takes about a minute",
    );
    spinner("")
}

/// Shows on a terminal how long some work has taken, until the result is finished or dropped.
pub(super) fn spinner(work: &'static str) -> ProgressBar {
    let style = ProgressStyle::with_template("{spinner} {elapsed} {msg}").expect("it is sound");
    let progress = ProgressBar::new_spinner().with_style(style).with_message(work);
    progress.enable_steady_tick(std::time::Duration::from_millis(200));
    set_bar(&progress);
    progress
}
