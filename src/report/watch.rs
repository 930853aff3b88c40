//! The screen of `raftlab watch`.

use std::io::{self, IsTerminal as _, Write as _};

use colored::Colorize as _;
use serde::{Deserialize, Serialize};

use super::fixes::answer_line;
use super::headline::full_name;
use super::plain::plain;
use super::totals::RUNS_FOR_A_RATE;
use super::units::{count, percent};
use super::wrap::wrap;
use crate::analysis::history::{ChangedProblem, ProblemChange};
use crate::runner::failure_rate_upper_95;
use crate::sim::evidence::Vocabulary;

/// What is known since the last save.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct WatchStatus {
    pub(crate) activity: WatchActivity,
    /// The name of each earlier problem, and the line that says what has become of it.
    answers: Vec<(String, String)>,
    /// The report of the first failure.
    pub(crate) cause: Option<String>,
}

impl WatchStatus {
    /// Shows what has become of a problem, instead of an earlier answer.
    pub(crate) fn answer(&mut self, changed: &ChangedProblem, terms: &Vocabulary) {
        let name = full_name(&changed.name, terms);
        let line = match changed.change {
            // The report of a failure needs the room.
            Some(ProblemChange::New) => None,
            Some(ProblemChange::StillThere) if !changed.is_edited => None,
            _ => answer_line(changed, terms),
        };
        self.answers.retain(|(other, _)| *other != name);
        self.answers.extend(line.map(|line| (name, line)));
    }
}

/// What raftlab is doing.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) enum WatchActivity {
    #[default]
    Building,
    /// Nothing more can be played. The notes or the cause say why.
    Broken,
    /// These have the name of a problem.
    Repeating(String),
    Confirming {
        name: String,
        passed: u64,
        needed: u64,
    },
    /// `fewest` is the number of runs of the test that has had the fewest.
    Searching {
        passed: u64,
        fewest: u64,
    },
    /// Finds out how often the failure happens, and shrinks it.
    Studying,
    /// Waits for the next save.
    Waiting {
        failed: u64,
        played: u64,
        needed: u64,
        is_shrunk: bool,
    },
}

impl WatchActivity {
    fn line(&self) -> String {
        match self {
            WatchActivity::Building => "building".to_owned(),
            WatchActivity::Broken => "waiting for the next save".red().to_string(),
            WatchActivity::Repeating(name) => format!("repeating: {name}"),
            WatchActivity::Confirming { name, passed, needed } => {
                format!("Not confirmed yet: {name} ({passed} of the {needed} new runs that confirm a fix)")
            }
            WatchActivity::Searching { passed, fewest } => {
                let bound = failure_rate_upper_95(0, *fewest).filter(|_| *fewest >= RUNS_FOR_A_RATE).map_or_else(
                    || format!("some tests have only had {}", count(*fewest, "run")),
                    |rate| format!("no test fails more often than {} (95 % confidence)", percent(rate)),
                );
                format!("{}; {bound}", format!("{} passed", count(*passed, "run")).green().bold())
            }
            WatchActivity::Studying => "measuring how often this happens, and shrinking it".to_owned(),
            WatchActivity::Waiting { failed, played, needed, is_shrunk } => format!(
                "seen in {failed} of {}; a fix must pass {}{}. Waiting for the next save",
                count(*played, "run"),
                count(*needed, "fresh run"),
                if *is_shrunk { " and the shrunk test" } else { "" }
            ),
        }
    }
}

/// Shows one status after the other on stderr. A terminal only shows the last one.
pub(crate) struct WatchScreen {
    title: String,
    /// The lines that a log has got since the last save.
    logged: Vec<String>,
    /// The kind of the last activity in the log, and the magnitude of its count.
    phase: Option<(std::mem::Discriminant<WatchActivity>, Option<u32>)>,
}

impl WatchScreen {
    pub(crate) fn new(title: &str) -> WatchScreen {
        WatchScreen { title: plain(title), logged: vec![], phase: None }
    }

    /// Forgets what has been shown before a save.
    pub(crate) fn begin(&mut self) {
        (self.logged, self.phase) = (vec![], None);
    }

    /// Shows a status. `notes` are the lines that the build has printed, such as errors and unrecognised fields.
    pub(crate) fn show(&mut self, status: &WatchStatus, notes: &[String]) {
        let mut lines: Vec<String> = status.answers.iter().map(|(_, line)| line.clone()).collect();
        lines.extend(status.cause.iter().flat_map(|cause| cause.lines()).map(str::to_owned));
        lines.extend(notes.iter().map(|note| plain(note)));
        let text = if io::stderr().is_terminal() { self.page(&lines, status) } else { self.log(lines, status) };
        // If stderr is closed, nobody is looking.
        let _ = io::stderr().write_all(text.as_bytes());
    }

    /// Returns what replaces the terminal's content. It overwrites each line, because clearing all would flicker.
    fn page(&self, lines: &[String], status: &WatchStatus) -> String {
        let size = terminal_size::terminal_size_of(io::stderr());
        let (width, height) = size.map_or((80, 24), |(width, height)| (usize::from(width.0), usize::from(height.0)));
        let mut head = vec![format!("{}  {}", self.title.bold(), "Ctrl-C ends".dimmed())];
        head.extend(wrap(&status.activity.line(), width, 0).lines().map(str::to_owned));
        head.push(String::new());
        let mut rows = 0;
        let fitting = head.iter().chain(lines).take_while(|line| {
            rows += textwrap::core::display_width(line).div_ceil(width.max(1)).max(1);
            rows < height.max(4)
        });
        format!("\x1b[H{}\x1b[J", fitting.flat_map(|line| [line, "\x1b[K\n"]).collect::<String>())
    }

    /// Returns what is new. A log only gets a count when it has grown tenfold.
    fn log(&mut self, lines: Vec<String>, status: &WatchStatus) -> String {
        let mut new: Vec<String> = lines.into_iter().filter(|line| !self.logged.contains(line)).collect();
        self.logged.extend(new.clone());
        let digits = match status.activity {
            WatchActivity::Searching { fewest, .. } => fewest.checked_ilog10(),
            _ => None,
        };
        let phase = (std::mem::discriminant(&status.activity), digits);
        if self.phase.replace(phase) != Some(phase) {
            new.push(status.activity.line());
        }
        new.iter().flat_map(|line| [line, "\n"]).collect()
    }
}
