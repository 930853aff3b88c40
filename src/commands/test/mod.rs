//! `raftlab test`: plays each test as often as the plan says.

pub(crate) mod baseline;

use std::sync::atomic::Ordering;

use super::campaign::early_report::EarlyReport;
use super::campaign::recorder::{AttemptedExtent, CampaignRecorder, CommandOutcome};
use super::campaign::until_new;
use crate::analysis::diagnosis::Diagnoses;
use crate::commands::campaign::estimate::{TraceSizeForecast, time_left};
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::steps::{Campaign, FinishedCampaign, PreparedCampaign};
use crate::project::error::CommandError;
use crate::report::{terminal_width, wrap};
use crate::runner::{CampaignEvent, CampaignProgress, RunResult};

pub(crate) fn run(plan: Plan) -> Result<CommandOutcome, CommandError> {
    let (campaign, start) = PreparedCampaign::new(plan)?.open(&mut |_| {})?;
    let (mut recorder, progress) = CampaignRecorder::begin(&campaign.plan, start);
    let (mut finished, lines) = run_iterations(&campaign, progress, &mut recorder, &mut |_| {})?;
    recorder.locate(&campaign, &mut finished.summary, lines);
    Ok(recorder.conclude(campaign, finished, AttemptedExtent::Whole))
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
    let shows_time_left = forecast.is_some() && recorder.reporter.has_bar();
    let played = campaign.runner(progress).run_iterations(&mut |event| {
        recorder.record(plan, &event);
        let CampaignEvent::RunFinished(result, summary) = event else { return };
        on_run(result);
        if let Some(forecast) = forecast.take_if(|forecast| forecast.add(result, summary)) {
            forecast.note(plan, summary).inspect(|note| recorder.reporter.begin(&wrap(note, terminal_width(), 2)));
        }
        if shows_time_left && let Some(time) = time_left(plan, summary) {
            recorder.reporter.show_time_left(time);
        }
        let has_new_symptom = early.locate_all(&recorder.reporter, summary);
        if has_new_symptom
            && plan.schedule.until_new
            && until_new::has_found(&recorder.tracker, plan, summary, &early.lines.found)
        {
            campaign.has_found_failure.store(true, Ordering::Relaxed);
        }
        early.show_first_failure(&recorder.reporter, result, summary);
    });
    Ok((recorder.end_runs(campaign, played)?, early.lines.found))
}
