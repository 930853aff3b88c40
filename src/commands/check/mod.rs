//! `raftlab check`: answers first, and then makes its answer more certain.

mod announcer;
pub(crate) mod args;

use std::collections::BTreeMap;
use std::time::Duration;

use super::campaign::early_report::EarlyReport;
use super::campaign::recorder::{AttemptedExtent, CampaignRecorder, CommandOutcome};
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::revisit::FindingsSoFar;
use crate::commands::campaign::steps::{Campaign, PreparedCampaign};
use crate::project::error::CommandError;
use crate::project::workers::cores;
use crate::runner::{CampaignEvent, CampaignResults, CampaignRunner, HaltReason, RunResult, TimeEstimate, WorkUnits};
use announcer::FixAnnouncer;

pub(crate) fn run(plan: Plan) -> Result<CommandOutcome, CommandError> {
    let mut prepared = PreparedCampaign::new(plan)?;
    let revisit = prepared.revisit.take();
    let (campaign, start) = prepared.open(&mut |_| {})?;
    let plan = &campaign.plan;
    let (mut recorder, progress) = CampaignRecorder::begin(plan, start);
    let mut check = CheckDriver {
        campaign: &campaign,
        answers: revisit.map(|revisit| FixAnnouncer::announce(plan, revisit, &recorder.reporter)),
        recorder: &mut recorder,
        early: EarlyReport::new(&campaign),
        explains: EarlyExplanations::Nothing,
        heard: progress.summary.clone(),
        held: BTreeMap::new(),
    };
    let mut rounds = campaign.runner(progress);
    let steps = check.run(&mut rounds);
    let played = rounds.finish(steps, &mut |event| check.on_event(event));

    let has_only_gone_back = check.only_goes_back();
    let CheckDriver { early, explains, heard, .. } = check;
    let lines = early.lines.found;
    let mut finished = recorder.end_runs(&campaign, played)?;
    // After Ctrl-C, only these examples have lines.
    finished.summary.symptoms.take_earliest_of(&heard.symptoms);
    recorder.locate(&campaign, &mut finished.summary, lines);
    let extent = if has_only_gone_back {
        AttemptedExtent::EarlierProblems
    } else if explains == EarlyExplanations::Nothing {
        AttemptedExtent::ReportedRuns
    } else {
        AttemptedExtent::Whole
    };
    Ok(recorder.conclude(campaign, finished, extent))
}

/// Which failures a check explains as soon as their run ends. An explanation takes seconds, in which other answers wait.
#[derive(Clone, Copy, PartialEq, Eq)]
enum EarlyExplanations {
    Nothing,
    MostUrgent,
    All,
}

struct CheckDriver<'a> {
    campaign: &'a Campaign,
    recorder: &'a mut CampaignRecorder,
    /// None unless it goes back to earlier problems.
    answers: Option<FixAnnouncer<'a>>,
    early: EarlyReport<'a>,
    explains: EarlyExplanations,
    /// The runs in the order of their verdicts. These include the `held` ones, which wait for the slow machine.
    heard: CampaignResults,
    /// Whether each held run comes from the cache, by its test and its iteration.
    held: BTreeMap<(usize, u64), bool>,
}

impl CheckDriver<'_> {
    /// The student waits for the first three steps.
    fn run(&mut self, rounds: &mut CampaignRunner) -> Result<(), HaltReason> {
        self.repeat_reported_runs(rounds)?;
        self.explain_first_failure(rounds.time_estimate());
        if self.only_goes_back() {
            return self.confirm_fixes(rounds);
        }
        self.play_course_tests(rounds)?;
        self.confirm_fixes(rounds)?;
        rounds.run_held_runs(&mut |event| self.on_event(event))?;
        self.explains = EarlyExplanations::All;
        self.early.locate_all(&self.recorder.reporter, &self.heard);
        rounds.run_more_seeds(&mut |event| self.on_event(event))
    }

    fn only_goes_back(&self) -> bool {
        self.answers.as_ref().is_some_and(|answers| answers.revisit.ends_check())
    }

    /// Repeats the reported run of each open error, whatever the student has edited.
    fn repeat_reported_runs(&mut self, rounds: &mut CampaignRunner) -> Result<(), HaltReason> {
        let plan = &self.campaign.plan;
        self.expect(rounds.time_estimate());
        while let Some(request) = self.answers.as_mut().and_then(|answers| answers.revisit.reported_runs(plan)) {
            rounds.run(request, &mut |event| self.on_event(event))?;
        }
        if let Some(answers) = &mut self.answers {
            let (locations, interrupted) = (&mut self.early.lines.found, &*self.campaign.interrupted);
            let findings = &mut FindingsSoFar { summary: &self.heard, locations, interrupted };
            answers.end_reported_runs(&self.recorder.reporter, &mut self.recorder.tracker, findings);
        }
        Ok(())
    }

    /// Also ends the check early if the first problem of the last check is still there.
    fn explain_first_failure(&mut self, outlook: TimeEstimate) {
        self.expect(outlook);
        self.explains = EarlyExplanations::MostUrgent;
        let CampaignRecorder { reporter, tracker, .. } = &mut *self.recorder;
        self.early.explain_leading(reporter, &self.heard);
        if let Some(answers) = &mut self.answers {
            let (locations, interrupted) = (&mut self.early.lines.found, &*self.campaign.interrupted);
            let findings = &mut FindingsSoFar { summary: &self.heard, locations, interrupted };
            reporter.explaining(|| answers.look_for_first_problem(reporter, tracker, findings));
        }
        self.expect(outlook);
        self.early.show_pending(&mut self.recorder.reporter);
    }

    fn play_course_tests(&mut self, rounds: &mut CampaignRunner) -> Result<(), HaltReason> {
        self.recorder.reporter.await_verdict(&self.heard);
        rounds.run_first_runs(&mut |event| self.on_event(event))
    }

    fn confirm_fixes(&mut self, rounds: &mut CampaignRunner) -> Result<(), HaltReason> {
        self.expect(rounds.time_estimate());
        self.early.show_pending(&mut self.recorder.reporter);
        let mut spent: WorkUnits = 0;
        while let Some(answers) = &mut self.answers {
            let CampaignRecorder { reporter, tracker, .. } = &mut *self.recorder;
            let (locations, interrupted) = (&mut self.early.lines.found, &*self.campaign.interrupted);
            let findings = &mut FindingsSoFar { summary: &self.heard, locations, interrupted };
            let next = || answers.confirm(reporter, tracker, findings, spent);
            let Some(request) = reporter.doing("going back to earlier problems", next) else { break };
            self.expect(rounds.time_estimate());
            spent = spent.saturating_add(rounds.run(request, &mut |event| self.on_event(event))?);
        }
        Ok(())
    }

    /// Shows how long the `rounds` of the budget and the confirmation of fixes will take.
    fn expect(&self, rounds: TimeEstimate) {
        let (plan, tracker) = (&self.campaign.plan, &self.recorder.tracker);
        let work = self.answers.as_ref().map_or(0, |answers| answers.revisit.work_left(plan, tracker));
        // A unit of work takes about a nanosecond.
        let fixes = Duration::from_nanos(work / plan.schedule.jobs.min(cores()) as u64);
        let rounds = if self.only_goes_back() { TimeEstimate::default() } else { rounds };
        self.recorder.reporter.expect(TimeEstimate { in_all: rounds.in_all + fixes, ..rounds });
    }

    fn on_event(&mut self, event: CampaignEvent<'_>) {
        self.recorder.record(&self.campaign.plan, &event);
        match event {
            CampaignEvent::RunHeld { result, is_cached, summary } => {
                self.held.insert((summary.index_of(result), result.iteration), is_cached);
                self.show_verdict(result, summary);
            }
            CampaignEvent::RunFinished(result, summary) => {
                // The slow machine only replaces a result if it has found a new error.
                let was_held = self.held.remove(&(summary.index_of(result), result.iteration)).is_some();
                if !was_held || result.seed.has_delayed_schedule() {
                    self.show_verdict(result, summary);
                }
            }
            CampaignEvent::Expects(outlook) => self.expect(outlook),
            CampaignEvent::Tick => self.early.show_pending(&mut self.recorder.reporter),
            _ => {}
        }
    }

    fn show_verdict(&mut self, result: &RunResult, summary: &CampaignResults) {
        let CampaignRecorder { reporter, tracker, .. } = &mut *self.recorder;
        self.heard.add(result);
        let place = summary.index_of(result);
        let cached = self.held.iter().filter(|((test, _), is_cached)| *test == place && **is_cached);
        self.heard.tests[place].cached = summary.tests[place].cached + cached.count() as u64;
        reporter.list_run(result, &self.heard);
        if let Some(answers) = &mut self.answers {
            answers.add_run(reporter, tracker, result);
        }
        if self.explains == EarlyExplanations::All {
            self.early.locate_all(reporter, &self.heard);
        }
        if self.explains != EarlyExplanations::Nothing && !result.run.outcome.passed() {
            self.early.explain_leading(reporter, &self.heard);
        }
        self.early.show_pending(reporter);
    }
}
