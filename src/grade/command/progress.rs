//! Shows how far a step of grading is: as a bar on a terminal, and otherwise as a line now and then.

use std::sync::atomic::{AtomicU64, Ordering};

use indicatif::{ProgressBar, ProgressStyle};

use crate::grade::args::GradeArgs;
use crate::report::console;

/// Seconds until the first line, and between two lines.
const FIRST_LINE: u64 = 5;
const INTERVAL: u64 = 30;

pub(crate) struct GradingProgress {
    pub(crate) bar: ProgressBar,
    /// The second of the next line, or none if no lines are wanted.
    next_line: Option<AtomicU64>,
}

impl GradingProgress {
    pub(crate) fn wanted_by(args: &GradeArgs) -> bool {
        !args.no_progress && !args.quiet
    }

    /// Begins to count `what` up to `length`.
    pub(crate) fn new(is_wanted: bool, length: u64, what: &'static str) -> GradingProgress {
        // indicatif only draws a bar on a terminal.
        let bar = if is_wanted { ProgressBar::new(length) } else { ProgressBar::hidden() };
        if let Ok(style) =
            ProgressStyle::with_template("{elapsed_precise} {wide_bar} {human_pos}/{human_len} {msg}, {eta} left")
        {
            bar.set_style(style);
        }
        bar.set_message(what);
        let has_lines = is_wanted && bar.is_hidden();
        GradingProgress { bar, next_line: has_lines.then(|| AtomicU64::new(FIRST_LINE)) }
    }

    /// Draws the bar, or prints a line if it is time.
    pub(crate) fn tick(&self) {
        let bar = &self.bar;
        bar.tick();
        let second = bar.elapsed().as_secs();
        if let Some(next_line) = self.next_line.as_ref().filter(|next| next.load(Ordering::Relaxed) <= second) {
            next_line.store(second + INTERVAL, Ordering::Relaxed);
            let length = bar.length().unwrap_or_default();
            console::say(&format!("after {second} s: {} of {length} {}", bar.position(), bar.message()));
        }
    }
}
