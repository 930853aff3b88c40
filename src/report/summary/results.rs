//! The first two answers of a summary: did the course's tests pass, and were the two limits kept?

use std::time::Duration;

use colored::Colorize as _;
use indicatif::HumanBytes;

use crate::analysis::verdict::{CampaignStatus, Verdict};
use crate::report::ReplayCommand;
use crate::report::Verbosity;
use crate::report::limits::{disabled_rules, limits, special_runs, unexercised_part, unmeasured_limits};
use crate::report::pairs::{pairs_table, situations};
use crate::report::replay::{program, quoted};
use crate::report::shortfalls::shortfalls;
use crate::report::totals::{self, course_failures, note, passing_tests, rates, verdicts};
use crate::report::units::{count, seconds};
use crate::runner::{CampaignResults, TraceDir};
use crate::tester::rules::RuleSet;

/// Maximum number of failing tests that a summary names.
const NAMED: usize = 8;

#[derive(Clone, Copy)]
pub(crate) struct SummaryResults<'a> {
    pub(crate) verdict: &'a Verdict<'a>,
    pub(crate) rules: RuleSet,
    pub(crate) replay: &'a ReplayCommand,
    /// The number of runs that an earlier command has stored, and the real time of the others.
    pub(crate) time: Option<(u64, Duration)>,
    pub(crate) traces: Option<&'a TraceDir>,
    pub(crate) verbosity: Verbosity,
}

impl SummaryResults<'_> {
    /// Returns the lines that follow the table: the digest, the traces, and what was special about the runs.
    pub(super) fn details(&self) -> Vec<String> {
        let summary = self.verdict.summary;
        let mut lines = Vec::new();
        if self.verbosity.is_verbose {
            lines.extend(rates(summary));
            lines.extend(pairs_table(summary.measured.pairs));
            lines.extend(situations(summary.measured.pairs, summary.measured.aims));
            lines.extend(disabled_rules(summary, self.rules));
        } else {
            lines.extend(unexercised_part(summary));
        }
        lines.extend(special_runs(summary));
        lines.push(format!("seed {}, digest {} (a hash of all runs)", summary.seed, summary.digest()));
        lines.extend(self.traces.map(|traces| trace_lines(traces, summary)).unwrap_or_default());
        lines
    }

    /// Returns the results of a command that gives each test the same number of runs.
    pub(super) fn by_runs(&self) -> Vec<String> {
        let mut lines = vec![self.runs_line()];
        lines.extend(verdicts(self.verdict));
        lines.extend(self.failing());
        lines.extend(self.limits());
        lines.extend(self.shortfalls());
        lines
    }

    /// Returns the results of a check or a gate. Numbers of runs would hide that it has not reached all its tests.
    pub(super) fn by_tests(&self, names_failures: bool) -> Vec<String> {
        let mut lines = vec![passing_tests(self.verdict.summary).bold().to_string()];
        lines.extend(if names_failures { self.failing() } else { Vec::new() });
        lines.extend(self.limits());
        lines.extend(self.shortfalls());
        lines
    }

    /// Returns the line that scripts match, such as `4000 runs passed, 0 failed in 63.0 s`.
    pub(super) fn runs_line(&self) -> String {
        let Verdict { summary, status, .. } = self.verdict;
        let time = self.time.map(|(before, elapsed)| pace(summary.run_count(), before, elapsed)).unwrap_or_default();
        let has_only_test_failures = summary.tests.iter().all(|test| test.failed() == test.checks_failed());
        // Otherwise, the line would say that runs broke a rule in so many seconds.
        let comma = if !has_only_test_failures && matches!(self.time, Some((0, _))) { "," } else { "" };
        let text = totals::verdict(self.verdict).bold();
        let is_good = matches!(status, CampaignStatus::Passed | CampaignStatus::Incomplete | CampaignStatus::Worse)
            && !self.verdict.allows_errors;
        let note = note(summary).map(|note| format!(" {}", format!("({note})").yellow())).unwrap_or_default();
        format!("{}{comma}{time}{note}", if is_good { text.green() } else { text.red() })
    }

    pub(super) fn shortfalls(&self) -> Vec<String> {
        shortfalls(self.verdict).iter().map(|line| format!("{} {line}", "error:".red().bold())).collect()
    }

    fn failing(&self) -> Vec<String> {
        course_failures(self.verdict.summary, NAMED).iter().map(|line| line.red().to_string()).collect()
    }

    fn limits(&self) -> Vec<String> {
        let summary = self.verdict.summary;
        let mut lines = Vec::new();
        for limit in limits(summary, self.rules) {
            let commands = if self.verbosity.is_verbose { limit.commands(summary, self.replay) } else { Vec::new() };
            lines.push(limit.line);
            lines.extend(commands);
        }
        lines.extend(unmeasured_limits(summary).filter(|_| summary.run_count() > 0));
        lines
    }
}

/// Says how long the campaign took. Runs from an earlier process are counted separately.
fn pace(played: u64, before: u64, elapsed: Duration) -> String {
    match (before, played - before) {
        (0, _) => format!(" in {} s", seconds(elapsed)),
        (_, 0) => " (all done before)".to_owned(),
        (before, now) => format!(" ({before} done before, {now} in {} s)", seconds(elapsed)),
    }
}

fn trace_lines(traces: &TraceDir, summary: &CampaignResults) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(folder) = traces.path() {
        let (files, bytes) = traces.stored();
        lines.push(format!("traces in {} ({}, {})", folder.display(), count(files, "file"), HumanBytes(bytes)));
        if traces.compresses() && summary.failed() < summary.run_count() {
            // Without a directory, `grep` searches the newest campaign in raftlab-runs.
            let is_found = folder.parent().is_some_and(|parent| parent.as_os_str() == "raftlab-runs");
            let named = if is_found { String::new() } else { format!(" {}", quoted(&folder.display().to_string())) };
            lines.push(format!("they are compressed; use `{} grep PATTERN{named}`", program()));
        }
    }
    lines.extend(missing_traces(traces));
    lines
}

pub(super) fn missing_traces(traces: &TraceDir) -> Option<String> {
    let runs = count(traces.left_out(), "run");
    let reason = if traces.is_disk_nearly_full() {
        "the disk is nearly full (`raftlab clean --results` removes earlier campaigns)"
    } else {
        "the trace budget was used up (--trace-budget raises it)"
    };
    (traces.left_out() > 0).then(|| format!("{runs} left no trace: {reason}"))
}
