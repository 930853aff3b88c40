//! `raftlab test`: plays each test as often as the plan says.

pub(crate) mod args;
pub(crate) mod baseline;
pub(crate) mod failed;
mod resume;

use std::ffi::OsString;
use std::sync::atomic::Ordering;

use self::args::TestArgs;
use self::baseline::BaselineRuns;
use self::failed::EarlierFailures;
use self::resume::ResumeCommand;
use super::campaign::early_report::EarlyReport;
use super::campaign::recorder::{AttemptedExtent, CampaignRecorder};
use super::campaign::resolve::{CampaignCommand, CampaignRequest, resolve};
use super::campaign::until_new;
use super::conclusion::Conclusion;
use super::gate::old_program;
use crate::analysis::diagnosis::Diagnoses;
use crate::analysis::verdict::{Verdict, VerdictContext};
use crate::commands::campaign::estimate::{TraceSizeForecast, time_left};
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::steps::{Campaign, FinishedCampaign, PreparedCampaign};
use crate::project::error::{CommandError, Exit};
use crate::project::solution::BuiltIn;
use crate::report::{GateChanges, Notice, ReportEvent};
use crate::runner::{CampaignEvent, CampaignProgress, RunResult};

pub(crate) fn run(args: TestArgs, arguments: &[OsString], own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    let (resume, baseline_args) = (ResumeCommand::of(&args, arguments), args.baseline.clone());
    let plan = plan(args, own)?;
    if let Some(request) = old_program::request_of_gate()? {
        return old_program::serve(plan, request);
    }
    let prepared = PreparedCampaign::new(plan)?;
    // A wrong baseline must not leave an empty folder behind.
    let mut baseline = BaselineRuns::open(&prepared.plan, baseline_args)?;
    let mut collect = |result: &RunResult| baseline.iter_mut().for_each(|runs| runs.add(result));
    let (campaign, start) = prepared.open(&mut collect)?;
    let (mut recorder, progress) = CampaignRecorder::begin(&campaign.plan, start);
    let (mut finished, lines) = run_iterations(&campaign, progress, &mut recorder, &mut collect)?;

    // The comparison decides which runs show the problems, so it comes before the search for their lines.
    let compared =
        baseline.as_ref().and_then(|runs| runs.compare(&campaign.plan, &mut finished.summary, &mut recorder));
    recorder.diagnose(&campaign, &mut finished.summary, lines, AttemptedExtent::Whole);
    let changes = compared.as_ref().map(|(comparison, has_same_code)| GateChanges {
        comparison,
        has_same_code: *has_same_code,
        reach: None,
    });
    let context =
        VerdictContext { comparison: changes.map(|changes| changes.comparison), ..campaign.verdict_context() };
    let mut verdict = Verdict::new(&finished.summary, context);
    recorder.add_to_history(&campaign, &mut verdict, AttemptedExtent::Whole);
    if let Some(runs) = &baseline {
        let saved = runs.save(&campaign.plan, &finished.summary, &recorder.history);
        recorder.unless_failed(&campaign.plan, saved);
    }
    let resume = resume.map(|resume| resume.command(&campaign.plan));
    Conclusion { changes, resume, ..Conclusion::new(&campaign, &finished) }.report(verdict, recorder)
}

fn plan(mut args: TestArgs, own: BuiltIn<'_>) -> Result<Plan, CommandError> {
    let mut last = None;
    if let Some(folder) = &args.failed {
        last = EarlierFailures::find(folder.as_deref())?;
    }
    if let Some(last) = &last {
        // A file of tests counts as a lab, and not as a name.
        args.campaign.lab.take_files(&mut args.campaign.names);
        last.fill(&mut args)?;
    }
    let TestArgs { campaign, split, failed, stop, until_failure, until_new, baseline } = args;
    let is_search = !until_new && (until_failure || stop.time_budget.is_some());
    let command = CampaignCommand::Test;
    let mut plan =
        resolve(CampaignRequest { command, campaign, split, stop, baseline, until_failure, until_new }, own)?;
    let Plan { selection, schedule, output, .. } = &mut plan;
    if let Some(last) = last {
        schedule.first = last.among(&selection.tests, schedule.seed, schedule.slice, selection.rules)?;
        output.opening = Some(last.notice(schedule.first.len()));
    } else if failed.is_some() {
        output.opening = Some(Notice::NoEarlierCampaign);
    } else if is_search && let Ok(Some(last)) = EarlierFailures::find(None) {
        // This order is only a help, so a damaged campaign is no error.
        schedule.suspected = last.suspected(&selection.tests);
        output.opening = (!schedule.suspected.is_empty()).then_some(Notice::SuspectedRunsFirst);
    }
    Ok(plan)
}

/// Plays the runs that `progress` lacks, and passes each to `on_run`. Also returns the source lines that were found meanwhile.
pub(super) fn run_iterations(
    campaign: &Campaign,
    progress: CampaignProgress,
    recorder: &mut CampaignRecorder,
    on_run: &mut dyn FnMut(&RunResult),
) -> Result<(FinishedCampaign, Diagnoses), CommandError> {
    let plan = &campaign.plan;
    let mut early = EarlyReport::new(campaign);
    let mut forecast = TraceSizeForecast::of(plan);
    let shows_time_left = forecast.is_some() && plan.output.verbosity.has_bar();
    let played = campaign.runner(progress).run_iterations(&mut |event| {
        recorder.record(plan, &event);
        let CampaignEvent::RunFinished(result, summary) = event else { return };
        on_run(result);
        if let Some(forecast) = forecast.take_if(|forecast| forecast.add(result, summary))
            && let Some(notice) = forecast.notice(plan, summary)
        {
            plan.reporter.notice(notice);
        }
        if shows_time_left && let Some(time) = time_left(plan, summary) {
            plan.reporter.report(ReportEvent::TimeLeft(time));
        }
        let has_new_symptom = early.locate_all(summary);
        if has_new_symptom
            && plan.schedule.until_new
            && until_new::has_found(&recorder.tracker, plan, summary, &early.lines.found)
        {
            campaign.has_found_failure.store(true, Ordering::Relaxed);
        }
        early.show_first_failure(result, summary);
    });
    plan.reporter.report(ReportEvent::WorkEnds);
    Ok((recorder.end_runs(campaign, played)?, early.lines.found))
}
