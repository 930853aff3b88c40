//! The reporter, which turns the events of a campaign into progress and messages on stderr.
#![expect(clippy::disallowed_types, reason = "progress is shown in real time, which no run sees")]

use std::collections::BTreeSet;
use std::fmt;
use std::io::IsTerminal as _;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use colored::Colorize as _;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressState, ProgressStyle};

use super::checklist::{failure_name, result_line, verdict_line};
use super::console;
use super::event::ReportEvent;
use super::failure::failure_line;
use super::fixes::first_answer_line;
use super::notice::{Notice, NoticeLevel};
use super::plain::line;
use super::problems::EarlyProblem;
use super::progress::CheckProgress;
use super::units::{count, rough_time, seconds};
use super::wrap::{report_width, wrap};
use crate::runner::{CampaignEvent, CampaignResults, RunResult};

/// Time between two lines about the progress, if there is no progress bar.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);

/// Time between two drawings of a check's progress.
const REDRAW_INTERVAL: Duration = Duration::from_millis(200);

/// A check that ends within this time only describes its problem in the summary.
const SHORT_CHECK: Duration = Duration::from_secs(8);

/// How much the user wants to see.
#[derive(Clone, Copy, Default)]
pub(crate) struct Verbosity {
    /// Only failures and the last line.
    pub(crate) is_quiet: bool,
    /// Every run, and all details of each problem.
    pub(crate) is_verbose: bool,
    /// A bar on a terminal, and otherwise a line now and then.
    pub(crate) shows_progress: bool,
}

impl Verbosity {
    pub(crate) fn has_bar(self) -> bool {
        self.shows_progress && std::io::stderr().is_terminal()
    }
}

/// Workers share the plan that owns the reporter, so its state has a lock.
pub(crate) struct TerminalReporter(Mutex<ReporterState>);

struct ReporterState {
    verbosity: Verbosity,
    bar: ProgressBar,
    began: Instant,
    /// When the last line about the progress was printed.
    last_progress: Instant,
    failed: u64,
    /// None unless it shows `raftlab check`.
    check: Option<CheckProgress>,
    /// Whether the course's verdict is shown as soon as it is known.
    awaits_verdict: bool,
    /// The failures that the results of a check have named.
    named_failures: BTreeSet<String>,
    /// A report that waits until it is clear that the summary is not about to follow.
    pending_report: Option<EarlyProblem>,
    /// The last report that was printed early. The summary does not repeat it.
    early_report: Option<EarlyProblem>,
}

impl TerminalReporter {
    pub(crate) fn new(verbosity: Verbosity) -> TerminalReporter {
        console::set_quiet(verbosity.is_quiet);
        TerminalReporter(Mutex::new(ReporterState {
            verbosity,
            bar: ProgressBar::hidden(),
            began: Instant::now(),
            last_progress: Instant::now(),
            failed: 0,
            check: None,
            awaits_verdict: false,
            named_failures: BTreeSet::new(),
            pending_report: None,
            early_report: None,
        }))
    }

    pub(crate) fn report(&self, event: ReportEvent<'_>) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).on_event(event);
    }

    pub(crate) fn notice(&self, notice: Notice) {
        self.report(ReportEvent::Notice(notice));
    }

    /// Shows that a check is doing `what`, until this work is done.
    pub(crate) fn doing<T>(&self, what: &'static str, work: impl FnOnce() -> T) -> T {
        self.report(ReportEvent::OwnWork(Some(what)));
        let result = work();
        self.report(ReportEvent::OwnWork(None));
        result
    }

    pub(crate) fn explaining<T>(&self, work: impl FnOnce() -> T) -> T {
        self.doing("explaining a failure", work)
    }
}

impl ReporterState {
    fn on_event(&mut self, event: ReportEvent<'_>) {
        match event {
            ReportEvent::Notice(notice) => match notice.text() {
                (NoticeLevel::Info, text) => info(&text),
                (NoticeLevel::Requested, text) => console::say(&text),
                (NoticeLevel::Warning, text) => console::warning(&text),
                (NoticeLevel::Error, text) => console::error(&text),
            },
            ReportEvent::BuildBegins if self.verbosity.has_bar() => self.bar = console::spinner("compiling"),
            ReportEvent::BuildBegins => {}
            ReportEvent::RunsBegin(runs @ Some(_)) => {
                self.start_bar(runs, "{elapsed_precise} {wide_bar} {human_pos}/{human_len} runs{rate}{prefix}{msg}");
            }
            ReportEvent::RunsBegin(None) => {
                self.start_bar(None, "{elapsed_precise} {spinner} {human_pos} runs{rate}{msg}")
            }
            ReportEvent::CheckBegins(results) => self.begin_check(results),
            ReportEvent::WorkEnds => self.bar.finish_and_clear(),
            ReportEvent::Runner(event) => self.on_runner_event(event),
            ReportEvent::ExtraRun(result) => self.count_run(result),
            ReportEvent::TimeLeft(time) => {
                let text = format!(", about {} left", rough_time(time));
                // Each change redraws the bar.
                if self.bar.prefix() != text {
                    self.bar.set_prefix(text);
                }
            }
            ReportEvent::RunJudged(result, results) => self.list_run(result, results),
            ReportEvent::CourseTestsBegin(results) => self.await_verdict(results),
            ReportEvent::CheckEstimate(estimate) => {
                let now = self.bar.elapsed();
                self.change_progress(|check| (check.outlook, check.estimated_at) = (estimate, now));
                self.show_pending_report();
            }
            ReportEvent::OwnWork(work) => self.change_progress(|check| check.own_work = work),
            ReportEvent::FirstAnswer(changed, rerun, terms) => info(&first_answer_line(changed, rerun, terms)),
            ReportEvent::EarlyProblem(report) if self.check.is_some() => self.pending_report = Some(report),
            ReportEvent::EarlyProblem(report) => self.show_early_report(report),
            ReportEvent::Finished(summary) => console::say(&summary.text(self.early_report.as_ref())),
        }
    }

    fn on_runner_event(&mut self, event: &CampaignEvent<'_>) {
        match *event {
            CampaignEvent::RunFinished(result, _) => {
                if self.verbosity.is_verbose {
                    console::say(&if result.run.outcome.passed() { passed_line(result) } else { failure_line(result) });
                }
                self.count_run(result);
            }
            CampaignEvent::FirstFinished { played, failed } => info(&match failed {
                0 => format!("{} passed that had failed; the campaign continues", count(played, "run")),
                1 => format!("1 of {played} still fails\n"),
                failed => format!("{failed} of {played} still fail\n"),
            }),
            CampaignEvent::PutOff(test) => {
                info(&format!("postponed {}, because a run takes far longer than usual", test.path()))
            }
            CampaignEvent::Working(activities) => self.change_progress(|check| check.activities = activities.to_vec()),
            CampaignEvent::TraceFailed(error) => {
                console::error(&format!("cannot store a trace: {error}; the campaign continues without traces"));
            }
            CampaignEvent::Tick => {
                // The time that is left changes, too.
                self.change_progress(|_| {});
                self.bar.tick();
                self.log_progress();
                self.show_pending_report();
            }
            // A check turns these into its own events.
            CampaignEvent::RunHeld { .. }
            | CampaignEvent::RunInterrupted(_)
            | CampaignEvent::Planned(_)
            | CampaignEvent::Expects(_) => {}
        }
    }

    fn start_bar(&mut self, runs: Option<u64>, template: &str) {
        let target = if self.verbosity.has_bar() { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
        self.bar = ProgressBar::with_draw_target(runs, target).with_style(style(template));
        self.failed = 0;
        console::set_bar(&self.bar);
    }

    fn begin_check(&mut self, results: &CampaignResults) {
        self.start_bar(None, "{spinner} {elapsed:>3} {wide_msg}\n{prefix}");
        self.bar.set_prefix("Ctrl-C is safe: raftlab keeps and shows the results so far.");
        // This thread cannot draw while it explains a failure.
        if self.verbosity.has_bar() {
            self.bar.enable_steady_tick(REDRAW_INTERVAL);
        }
        self.check = Some(CheckProgress::new(results));
    }

    fn change_progress(&mut self, change: impl FnOnce(&mut CheckProgress)) {
        let Some(check) = &mut self.check else { return };
        change(check);
        if !self.bar.is_hidden() {
            self.bar.set_message(check.line(self.bar.elapsed()));
        }
    }

    fn count_run(&mut self, result: &RunResult) {
        self.bar.inc(1);
        if !result.run.outcome.passed() {
            self.failed += 1;
            if self.check.is_none() {
                self.bar.set_message(format!(", {}", format!("{} with errors", self.failed).red()));
            }
        }
        self.log_progress();
    }

    fn log_progress(&mut self) {
        if !self.verbosity.shows_progress
            || self.last_progress.elapsed() < PROGRESS_INTERVAL
            || self.verbosity.has_bar()
        {
            return;
        }
        self.last_progress = Instant::now();
        let planned = self.bar.length().map(|runs| format!(" of {runs}")).unwrap_or_default();
        let state = match &self.check {
            Some(check) => check.line(self.bar.elapsed()),
            None => format!("{}{planned} runs, {} with errors", self.bar.position(), self.failed),
        };
        console::say(&format!("after {} s: {state}", self.began.elapsed().as_secs()));
    }

    fn list_run(&mut self, result: &RunResult, results: &CampaignResults) {
        self.change_progress(|check| check.count(results));
        let name = failure_name(result, &mut self.named_failures);
        for line in result_line(result, results, name.is_some()).into_iter().chain(name) {
            self.aside(&line);
        }
        if self.awaits_verdict {
            self.await_verdict(results);
        }
        self.show_pending_report();
    }

    fn await_verdict(&mut self, results: &CampaignResults) {
        let verdict = verdict_line(results);
        self.awaits_verdict = verdict.is_none();
        if let Some(line) = verdict {
            self.aside(&line);
        }
    }

    /// Prints a line that the summary will repeat, unless it would push a report off the terminal.
    fn aside(&self, text: &str) {
        if self.early_report.is_none() || self.bar.is_hidden() {
            console::info(text);
        }
    }

    fn show_pending_report(&mut self) {
        let Some(check) = &self.check else { return };
        let is_long = self.bar.elapsed() + check.outlook.in_all >= SHORT_CHECK;
        if let Some(report) = self.pending_report.take_if(|_| is_long) {
            let problem = report.place.as_deref().map_or_else(|| "this".to_owned(), line);
            self.bar.set_prefix(format!("Ctrl-C is safe: you can stop now and fix {problem}."));
            self.show_early_report(report);
        }
    }

    fn show_early_report(&mut self, report: EarlyProblem) {
        console::say(&format!("\n{}", report.text));
        self.early_report = Some(report);
    }
}

/// A text with several lines has its own layout.
fn info(text: &str) {
    console::info(&if text.contains('\n') { text.to_owned() } else { wrap(text, report_width(), 2) });
}

fn style(template: &str) -> ProgressStyle {
    ProgressStyle::with_template(template).expect("all templates are sound").with_key("rate", show_rate)
}

fn show_rate(state: &ProgressState, text: &mut dyn fmt::Write) {
    // Writing to a string cannot fail.
    let _ = text.write_str(&rate_text(state.per_sec()));
}

/// Shows whole runs per second, because fractions would only flicker. Slow runs show their time instead.
fn rate_text(rate: f64) -> String {
    if rate >= 1.0 {
        format!(", {rate:.0} runs/s")
    } else if rate > 0.0 {
        format!(", {:.0} s per run", 1.0 / rate)
    } else {
        String::new()
    }
}

fn passed_line(result: &RunResult) -> String {
    let figures = &result.run.figures;
    format!(
        "{} {}  iteration {}, seed {}, {} s, {} RPCs",
        "passed".green(),
        result.test.path(),
        result.iteration,
        result.seed,
        seconds(figures.virtual_time),
        figures.rpcs
    )
}

#[cfg(test)]
mod tests {
    #[test]
    fn slow_runs_show_their_time() {
        assert_eq!([12.4, 0.05, 0.0].map(super::rate_text), [", 12 runs/s", ", 20 s per run", ""]);
    }
}
