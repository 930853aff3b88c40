//! Explains failures while a campaign goes on, so that nobody waits for its end, and Ctrl-C loses no line.

use crate::analysis::diagnosis::{DiagnosedResults, Diagnoses, origins};
use crate::analysis::verdict::Verdict;
use crate::commands::campaign::locate::{EarlyLines, diagnose};
use crate::commands::campaign::steps::Campaign;
use crate::report::{ProblemPage, ReportEvent};
use crate::runner::{CampaignResults, RunResult};
use crate::sim::base::Seed;

/// Number of seconds that a user can wait for the explanation of a failure.
const SOON: f64 = 3.0;

pub(in crate::commands) struct EarlyReport<'a> {
    campaign: &'a Campaign,
    pub(in crate::commands) lines: EarlyLines,
    /// Whether the next failure is described at once, if the campaign goes on.
    shows_error: bool,
    /// The same for the next run of a check that fails its test. The first failure may only have broken a rule.
    shows_failed_test: bool,
    /// The run that a check has last diagnosed for its most urgent error, and whether it has described that.
    leading: Option<Seed>,
    is_described: bool,
}

impl<'a> EarlyReport<'a> {
    pub(in crate::commands) fn new(campaign: &'a Campaign) -> EarlyReport<'a> {
        let plan = &campaign.plan;
        let shows_error = plan.is_followed()
            && !plan.output.allows_known()
            && !plan.schedule.until_new
            && plan.output.verbosity.shows_progress
            && !plan.output.verbosity.is_verbose;
        let shows_failed_test = shows_error && plan.output.has_summary();
        let lines = EarlyLines::default();
        EarlyReport { campaign, lines, shows_error, shows_failed_test, leading: None, is_described: false }
    }

    /// Without this, lines are only searched at the end.
    fn is_on(&self) -> bool {
        self.campaign.plan.is_followed() && !self.campaign.plan.schedule.verdict_only
    }

    /// Locates all symptoms that are new in the summary. Returns whether there are any.
    pub(in crate::commands) fn locate_all(&mut self, summary: &CampaignResults) -> bool {
        let Campaign { plan, interrupted, .. } = self.campaign;
        self.is_on() && plan.reporter.explaining(|| self.lines.add(plan, summary, interrupted))
    }

    /// Describes a run of `raftlab test`, if it is the first that has failed.
    pub(in crate::commands) fn show_first_failure(&mut self, result: &RunResult, summary: &CampaignResults) {
        let is_first = self.is_on() && !result.run.outcome.passed() && std::mem::take(&mut self.shows_error);
        if is_first && self.goes_on(summary) {
            let single = self.diagnose(result);
            self.describe(&single);
        }
    }

    /// Locates the most urgent error of a check. Describes it after the first error, and after the first failed test.
    pub(in crate::commands) fn explain_leading(&mut self, summary: &CampaignResults) {
        let undiagnosed = Diagnoses::default();
        let origins = if self.is_on() && summary.failed() > 0 { origins(summary, &undiagnosed) } else { Vec::new() };
        let Some(leading) = origins.first() else { return };
        // Later runs can be better examples, but each would need its own diagnosis.
        let result = leading.lead().earliest.as_ref().map_or(&leading.lead().result, |(result, _)| result);
        let has_failed_test = summary.tests.iter().any(|test| test.checks_failed() > 0);
        let is_first_error = std::mem::take(&mut self.shows_error);
        let is_first_failed_test = has_failed_test && std::mem::take(&mut self.shows_failed_test);
        let plan = &self.campaign.plan;
        let is_due = (is_first_error || is_first_failed_test) && plan.schedule.max_failures != Some(1);
        let is_known = self.leading.replace(result.seed) == Some(result.seed);
        if is_known && (self.is_described || !is_due) {
            return;
        }
        let single = self.diagnose(result);
        self.is_described = is_due;
        if is_due {
            self.describe(&single);
        }
    }

    fn describe(&self, single: &DiagnosedResults) {
        let plan = &self.campaign.plan;
        let page = ProblemPage::new(&plan.solution.listing());
        if let Some(report) = page.early_problem(&Verdict::of_runs(single), &plan.output.replay) {
            plan.reporter.report(ReportEvent::EarlyProblem(report));
        }
    }

    fn diagnose(&mut self, result: &RunResult) -> DiagnosedResults {
        let Campaign { plan, interrupted, .. } = self.campaign;
        let known = std::mem::take(&mut self.lines.found);
        let single = plan.reporter.explaining(|| diagnose(plan, result, known, interrupted));
        self.lines.found = single.diagnoses.clone();
        single
    }

    /// Returns whether the summary is still some seconds away.
    fn goes_on(&self, summary: &CampaignResults) -> bool {
        let plan = &self.campaign.plan;
        let left = plan.runs().map(|runs| runs.saturating_sub(summary.run_count()) as f64);
        let cpu: f64 = summary.tests.iter().map(|test| test.cpu.as_secs_f64()).sum();
        let is_long =
            left.is_none_or(|left| left * cpu / summary.run_count() as f64 > SOON * plan.schedule.jobs as f64);
        is_long && plan.schedule.max_failures != Some(1)
    }
}
