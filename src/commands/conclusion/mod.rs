//! Ends `raftlab test`, `check` and `gate`: writes the reports, hands the summary to the reporter, and chooses the exit code.

mod reruns;

use std::path::Path;

use super::report;
use crate::analysis::verdict::{CampaignStatus, Verdict};
use crate::commands::campaign::plan::{Plan, SummaryLayout};
use crate::commands::campaign::recorder::{AttemptedExtent, CampaignRecorder};
use crate::commands::campaign::steps::{Campaign, FinishedCampaign};
use crate::commands::campaign::until_new;
use crate::lang::source::Listing;
use crate::project::dirs::runs;
use crate::project::error::{CommandError, Exit};
use crate::report::{
    GateChanges, Heading, JsonLinesWriter, NextGate, NextSteps, Notice, ProblemPage, ReportEvent, ReportInput, Summary,
    SummaryResults, quoted,
};
use crate::runner::write_whole;

/// What a command has found.
pub(crate) struct Conclusion<'a> {
    pub(crate) campaign: &'a Campaign,
    pub(crate) finished: &'a FinishedCampaign,
    pub(crate) extent: AttemptedExtent,
    /// The comparison with a base or a baseline.
    pub(crate) changes: Option<GateChanges<'a>>,
    /// What to run after a gate that has not passed.
    pub(crate) next_gate: Option<NextGate>,
    /// The command that continues the campaign if it is interrupted.
    pub(crate) resume: Option<String>,
}

impl<'a> Conclusion<'a> {
    pub(crate) fn new(campaign: &'a Campaign, finished: &'a FinishedCampaign) -> Conclusion<'a> {
        Conclusion { campaign, finished, extent: AttemptedExtent::Whole, changes: None, next_gate: None, resume: None }
    }

    pub(crate) fn report(self, verdict: Verdict<'_>, mut recorder: CampaignRecorder) -> Result<Exit, CommandError> {
        let (campaign, plan) = (self.campaign, &self.campaign.plan);
        let FinishedCampaign { manifest, summary, coverage, failed_build, .. } = self.finished;
        let comparison = self.changes.map(|changes| changes.comparison);
        let input = ReportInput { manifest, summary, replay: &plan.output.replay, comparison, verdict };

        // Before the runs, the prints themselves would bury this.
        plan.solution.warn_of_untraced_prints();
        if let (Some(file), Some((profile, text))) = (&plan.output.coverage, coverage) {
            plan.reporter.notice(Notice::Text(text.clone()));
            recorder.unless_failed(plan, write_coverage(plan, file, profile));
        }
        if let (Some(most), Some(first)) = (plan.output.prints, input.verdict.problems.first())
            && !summary.has_interrupted_runs
        {
            plan.reporter.notice(reruns::prints_before(plan, first.lead(), most));
        }
        if let Some(folder) = recorder.results.dir()
            && campaign.traces.path().is_none()
        {
            plan.reporter.notice(Notice::ResultsWithoutTraces(folder.to_owned()));
        }
        if let Some(json) = &mut recorder.json {
            json.write_summary(summary, &input.verdict);
            comparison.inspect(|comparison| json.comparison(comparison));
        }
        if plan.output.shrinks {
            reruns::shrink_problems(campaign, &input.verdict);
        }
        recorder.lost_something |= !report::write(&plan.output.reports, &input, Some(campaign));
        plan.reporter.report(ReportEvent::Finished(&self.summary(&input.verdict, &recorder)));
        match failed_build {
            Some(failed) => Err(failed.clone()),
            None => Ok(exit(campaign, &recorder, input.verdict.status)),
        }
    }

    fn summary<'s>(&'s self, verdict: &'s Verdict<'s>, recorder: &CampaignRecorder) -> Summary<'s> {
        let (campaign, plan, heading) = (self.campaign, &self.campaign.plan, self.heading());
        let FinishedCampaign { summary, elapsed, failed_build, .. } = self.finished;
        // Ctrl-C during the reruns leaves the campaign complete.
        let is_interrupted = campaign.is_interrupted();
        let mut notes = Vec::new();
        if matches!(heading, Heading::Check(_)) && failed_build.is_none() && !plan.output.verbosity.is_quiet {
            notes.extend(reruns::try_reference_raft(campaign, verdict));
        }
        if matches!(heading, Heading::Test) && summary.differences.without_code.is_empty() {
            notes.extend(parts_without_code(plan));
        }
        let mut new_problem = None;
        if plan.schedule.until_new {
            new_problem = until_new::first_new(&recorder.tracker, plan, &verdict.problems);
            if new_problem.is_none() {
                notes.push(Notice::NoNewProblem { runs: summary.run_count() });
            }
        }
        let can_resume = is_interrupted && summary.is_incomplete() && recorder.results.dir().is_some();
        // Parsing a crate takes a moment.
        let listing = if verdict.problems.is_empty() { Listing::default() } else { plan.solution.listing() };
        Summary {
            page: ProblemPage::new(&listing),
            heading,
            results: SummaryResults {
                verdict,
                rules: plan.selection.rules.watching,
                replay: &plan.output.replay,
                time: Some((recorder.before, *elapsed)),
                traces: Some(&campaign.traces),
                verbosity: plan.output.verbosity,
            },
            changes: self.changes,
            is_interrupted,
            // A gate compares with its base instead. The others do not know what came before their first run.
            answers_fixes: !plan.output.allows_known() && !plan.schedule.until_new && !plan.storage.resume,
            new_problem,
            explanations: reruns::explanations(campaign, verdict),
            notes,
            next: Some(NextSteps {
                selection: &plan.selection.arguments,
                has_added_x_tests: plan.selection.adds_x_tests,
                solution_options: plan.can_be_found().then_some(&plan.selection.solution_options),
                wider_check: plan.selection.wider_check.as_deref(),
                resume: if can_resume { self.resume.clone() } else { None },
                gate: self.next_gate.as_ref(),
            }),
            tested: Some(plan.solution.full_name()),
            reference_note: plan.solution.reference_note(),
        }
    }

    fn heading(&self) -> Heading<'a> {
        let plan = &self.campaign.plan;
        match &plan.output.screen {
            SummaryLayout::Summary => Heading::Test,
            SummaryLayout::Gate => Heading::Gate,
            SummaryLayout::Answer(outline) if self.extent != AttemptedExtent::EarlierProblems => {
                Heading::Check(outline)
            }
            SummaryLayout::Answer(_) => {
                Heading::EarlyEnd { only_confirms: plan.schedule.going_back.is_some_and(|how| how.only_confirms) }
            }
        }
    }
}

/// Names the parts that `raftlab test` without names has left out. A check has a table for that.
fn parts_without_code(plan: &Plan) -> Option<Notice> {
    let is_tested = |part: &str| plan.selection.tests.iter().any(|planned| planned.test.info.part == part);
    let missing = plan.selection.not_started.iter().filter(|test| !test.info.is_x_test());
    let mut parts = Vec::from_iter(missing.map(|test| test.info.part.as_str()).filter(|part| !is_tested(part)));
    parts.dedup();
    (!parts.is_empty()).then(|| Notice::PartsWithoutCode(parts.into_iter().map(str::to_owned).collect()))
}

fn write_coverage(plan: &Plan, file: &Path, profile: &str) -> Result<(), CommandError> {
    if let Err(error) = runs::prepare_coverage(file).and_then(|()| write_whole(file, profile.as_bytes())) {
        let name = quoted(&file.display().to_string());
        return Err(CommandError::environment(format!(
            "cannot write {name}: {error}; choose another file with --coverage=FILE"
        )));
    }
    plan.reporter.notice(Notice::CoverProfile(file.to_owned()));
    Ok(())
}

/// A verdict on the submission takes precedence over problems of the environment.
fn exit(campaign: &Campaign, recorder: &CampaignRecorder, status: CampaignStatus) -> Exit {
    let json_error = recorder.json.as_ref().and_then(JsonLinesWriter::error);
    if let Some(error) = json_error {
        campaign.plan.reporter.notice(Notice::JsonNotWritten { error: error.to_string() });
    }
    match Exit::of(status) {
        _ if campaign.is_interrupted() => Exit::Interrupted,
        Exit::Passed if recorder.lost_something || json_error.is_some() => Exit::Environment,
        exit => exit,
    }
}
