//! `raftlab check`: answers first, and then makes its answer more certain.

mod announcer;
pub(crate) mod args;

use std::collections::BTreeMap;
use std::time::Duration;

use super::campaign::early_report::EarlyReport;
use super::campaign::recorder::{AttemptedExtent, CampaignRecorder};
use super::campaign::resolve::{CampaignCommand, CampaignRequest, resolve};
use super::conclusion::Conclusion;
use crate::analysis::verdict::Verdict;
use crate::commands::campaign::plan::GoingBack;
use crate::commands::campaign::revisit::FindingsSoFar;
use crate::commands::campaign::steps::{Campaign, PreparedCampaign};
use crate::project::error::{CommandError, Exit};
use crate::project::solution::BuiltIn;
use crate::project::workers::cores;
use crate::report::ReportEvent;
use crate::runner::{CampaignEvent, CampaignResults, CampaignRunner, HaltReason, RunResult, TimeEstimate, WorkUnits};
use announcer::FixAnnouncer;
use args::CheckArgs;

pub(crate) fn run(args: CheckArgs, own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    let CheckArgs { campaign, confirm, stop, no_fail_fast } = args;
    let may_end_early = !confirm && !no_fail_fast;
    let going_back =
        GoingBack { limit: campaign.iterations, may_end_early, only_confirms: confirm, includes_warnings: true };
    let mut plan = resolve(CampaignRequest { stop, ..CampaignRequest::new(CampaignCommand::Check, campaign) }, own)?;
    plan.schedule.going_back = Some(going_back);
    let mut prepared = PreparedCampaign::new(plan)?;
    let revisit = prepared.revisit.take();
    let (campaign, start) = prepared.open(&mut |_| {})?;
    let plan = &campaign.plan;
    let (mut recorder, progress) = CampaignRecorder::begin(plan, start);
    let mut check = CheckDriver {
        campaign: &campaign,
        answers: revisit.map(|revisit| FixAnnouncer::announce(plan, revisit)),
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
    let extent = if has_only_gone_back {
        AttemptedExtent::EarlierProblems
    } else if explains == EarlyExplanations::Nothing {
        AttemptedExtent::ReportedRuns
    } else {
        AttemptedExtent::Whole
    };
    recorder.diagnose(&campaign, &mut finished.summary, lines, extent);
    let mut verdict = Verdict::new(&finished.summary, campaign.verdict_context());
    recorder.add_to_history(&campaign, &mut verdict, extent);
    Conclusion { extent, ..Conclusion::new(&campaign, &finished) }.report(verdict, recorder)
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
        self.early.locate_all(&self.heard);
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
            answers.end_reported_runs(&mut self.recorder.tracker, findings);
        }
        Ok(())
    }

    /// Also ends the check early if the first problem of the last check is still there.
    fn explain_first_failure(&mut self, outlook: TimeEstimate) {
        self.expect(outlook);
        self.explains = EarlyExplanations::MostUrgent;
        let (plan, tracker) = (&self.campaign.plan, &mut self.recorder.tracker);
        self.early.explain_leading(&self.heard);
        if let Some(answers) = &mut self.answers {
            let (locations, interrupted) = (&mut self.early.lines.found, &*self.campaign.interrupted);
            let findings = &mut FindingsSoFar { summary: &self.heard, locations, interrupted };
            plan.reporter.explaining(|| answers.revisit.end_at_first_problem(plan, tracker, findings));
        }
        self.expect(outlook);
    }

    fn play_course_tests(&mut self, rounds: &mut CampaignRunner) -> Result<(), HaltReason> {
        self.campaign.plan.reporter.report(ReportEvent::CourseTestsBegin(&self.heard));
        rounds.run_first_runs(&mut |event| self.on_event(event))
    }

    fn confirm_fixes(&mut self, rounds: &mut CampaignRunner) -> Result<(), HaltReason> {
        self.expect(rounds.time_estimate());
        let mut spent: WorkUnits = 0;
        while let Some(answers) = &mut self.answers {
            let (plan, tracker) = (&self.campaign.plan, &mut self.recorder.tracker);
            let (locations, interrupted) = (&mut self.early.lines.found, &*self.campaign.interrupted);
            let findings = &mut FindingsSoFar { summary: &self.heard, locations, interrupted };
            let next = || answers.revisit.confirm(plan, tracker, findings, spent);
            let (Some(request), _) = plan.reporter.doing("going back to earlier problems", next) else { break };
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
        plan.reporter.report(ReportEvent::CheckEstimate(TimeEstimate { in_all: rounds.in_all + fixes, ..rounds }));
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
            _ => {}
        }
    }

    fn show_verdict(&mut self, result: &RunResult, summary: &CampaignResults) {
        let (plan, tracker) = (&self.campaign.plan, &mut self.recorder.tracker);
        self.heard.add(result);
        let place = summary.index_of(result);
        let cached = self.held.iter().filter(|((test, _), is_cached)| *test == place && **is_cached);
        self.heard.tests[place].cached = summary.tests[place].cached + cached.count() as u64;
        plan.reporter.report(ReportEvent::RunJudged(result, &self.heard));
        if let Some(answers) = &mut self.answers {
            answers.add_run(tracker, result);
        }
        if self.explains == EarlyExplanations::All {
            self.early.locate_all(&self.heard);
        }
        if self.explains != EarlyExplanations::Nothing && !result.run.outcome.passed() {
            self.early.explain_leading(&self.heard);
        }
    }
}
