//! Progress of building and playing the gallery, on stderr.

use std::io::{self, IsTerminal as _};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::report::count;
use crate::workflow::output;

/// A progress bar that counts bugs. It disappears when it is dropped.
pub(super) struct Progress {
    bar: ProgressBar,
    what: &'static str,
}

impl Progress {
    /// Creates a bar for this many `bugs`. `what` says what happens to them: `built` or `played`.
    pub(super) fn new(bugs: usize, what: &'static str, wanted: bool) -> Progress {
        let shown = wanted && io::stderr().is_terminal();
        let target = if shown { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
        let bar = ProgressBar::with_draw_target(Some(bugs as u64), target);
        let template = "{elapsed_precise} {wide_bar} {human_pos}/{human_len} bugs {msg}, {eta} left";
        if let Ok(style) = ProgressStyle::with_template(template) {
            bar.set_style(style);
        }
        bar.set_message(what);
        bar.enable_steady_tick(std::time::Duration::from_millis(200));
        Progress { bar, what }
    }

    /// Counts one more bug.
    pub(super) fn done(&self) {
        self.bar.inc(1);
    }

    /// Replaces the bar with a summary line.
    pub(super) fn finish(self) {
        // Read these first: finishing the bar moves it to its end.
        let (bugs, seconds) = (self.bar.position(), self.bar.elapsed().as_secs_f64());
        self.bar.finish_and_clear();
        output::say(&format!("{} {} in {seconds:.0} s", count(bugs, "bug"), self.what));
    }
}
