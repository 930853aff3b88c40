//! Stores what a campaign does, and passes it on to the reporter. It never decides which runs are played.

use std::collections::BTreeSet;
use std::io;

use super::until_new;
use crate::analysis::diagnosis::{DiagnosedResults, Diagnoses};
use crate::analysis::history::ProblemTracker;
use crate::analysis::verdict::Verdict;
use crate::commands::campaign::history::HistoryStore;
use crate::commands::campaign::locate::locate;
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::results::ResultWriter;
use crate::commands::campaign::steps::{Campaign, CampaignState, FinishedCampaign};
use crate::project::dirs::runs;
use crate::project::error::CommandError;
use crate::project::output;
use crate::report::{JsonLinesWriter, Notice, ReportEvent};
use crate::runner::{CampaignEvent, CampaignProgress, CampaignResults, RunResult};
use crate::tester::cluster::LabKind;

pub(crate) struct CampaignRecorder {
    pub(crate) results: ResultWriter,
    pub(crate) history: HistoryStore,
    pub(crate) tracker: ProblemTracker,
    pub(crate) json: Option<JsonLinesWriter>,
    /// Number of runs that an earlier command has stored.
    pub(crate) before: u64,
    /// Whether a trace, a result or a report could not be written.
    pub(crate) lost_something: bool,
    has_named_poll: bool,
    /// The runs that Ctrl-C has stopped after an error.
    interrupted: Vec<RunResult>,
}

/// How much of its plan a command has attempted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum AttemptedExtent {
    Whole,
    /// A check was stopped while it repeated the reported runs of earlier problems.
    ReportedRuns,
    /// A check has chosen to go back to earlier problems, and to do nothing else.
    EarlierProblems,
}

impl CampaignRecorder {
    /// Announces the campaign. Also returns the runs that are left.
    pub(in crate::commands) fn begin(
        plan: &Plan,
        CampaignState { progress, results, history, tracker }: CampaignState,
    ) -> (CampaignRecorder, CampaignProgress) {
        let before = progress.run_count();
        let json =
            plan.output.json.then(|| JsonLinesWriter::new(output::reserved_stdout(), plan.output.replay.clone()));
        let recorder = CampaignRecorder {
            results,
            history,
            tracker,
            json,
            before,
            lost_something: false,
            has_named_poll: false,
            interrupted: Vec::new(),
        };
        recorder.announce(plan);
        plan.reporter.report(if plan.output.has_summary() {
            ReportEvent::CheckBegins(&progress.summary)
        } else {
            ReportEvent::RunsBegin(plan.runs().map(|runs| runs - before))
        });
        plan.solution.begin_course_checks(&plan.selection.tests);
        (recorder, progress)
    }

    fn announce(&self, plan: &Plan) {
        let mut notices = vec![Notice::Text(plan.output.title.clone())];
        notices.extend(plan.output.opening.clone());
        if plan.storage.keeps_results {
            notices.extend(runs::size_note().map(|note| Notice::Text(note.to_owned())));
        }
        if plan.schedule.until_new {
            notices.push(until_new::opening(&self.tracker, plan));
        }
        if self.before > 0 {
            notices.push(Notice::Resumed { before: self.before, planned: plan.runs() });
        }
        notices.into_iter().for_each(|notice| plan.reporter.notice(notice));
    }

    pub(in crate::commands) fn record(&mut self, plan: &Plan, event: &CampaignEvent<'_>) {
        plan.reporter.report(ReportEvent::Runner(event));
        match *event {
            CampaignEvent::RunFinished(result, _) => {
                self.store(plan, |results| results.add(result, &plan.solution.used_files()));
                if let Some(json) = &mut self.json {
                    json.write_run(result);
                }
                self.tracker.add(result);
                self.name_costly_poll(plan);
            }
            CampaignEvent::RunHeld { .. } => self.name_costly_poll(plan),
            CampaignEvent::RunInterrupted(result) => self.interrupted.push(result.clone()),
            CampaignEvent::Planned(summary) => self.store(plan, |results| results.set_iterations(summary)),
            CampaignEvent::TraceFailed(_) => self.lost_something = true,
            // These only matter to people.
            CampaignEvent::FirstFinished { .. }
            | CampaignEvent::PutOff(_)
            | CampaignEvent::Working(_)
            | CampaignEvent::Expects(_)
            | CampaignEvent::Tick => {}
        }
    }

    fn name_costly_poll(&mut self, plan: &Plan) {
        if !self.has_named_poll
            && let Some(place) = plan.solution.costly_poll()
        {
            self.has_named_poll = true;
            plan.reporter.notice(Notice::CostlyPoll { place });
        }
    }

    /// Stores how the runs have ended.
    pub(in crate::commands) fn end_runs(
        &mut self,
        campaign: &Campaign,
        played: io::Result<CampaignResults>,
    ) -> Result<FinishedCampaign, CommandError> {
        let mut finished = campaign.finish(played)?;
        let runs = std::mem::take(&mut self.interrupted);
        for result in &runs {
            finished.summary.add_interrupted(result);
            self.tracker.add(result);
        }
        self.store(&campaign.plan, |results| results.set_interrupted(&runs));
        self.store(&campaign.plan, |results| results.set_ending(&finished.summary));
        Ok(finished)
    }

    /// Adds the source lines of the findings, and what `go vet` finds. The `known` lines are not searched again.
    pub(in crate::commands) fn diagnose(
        &mut self,
        campaign: &Campaign,
        summary: &mut DiagnosedResults,
        known: Diagnoses,
        extent: AttemptedExtent,
    ) {
        let Campaign { plan, interrupted, .. } = campaign;
        if !plan.schedule.verdict_only {
            let found = plan.reporter.explaining(|| locate(plan, summary, known, interrupted));
            summary.set_diagnoses(found);
        }
        // The next steps can take seconds, in which the command may be killed.
        self.store(plan, |results| results.add_locations(summary));
        plan.reporter.report(ReportEvent::WorkEnds);
        if campaign.is_interrupted() {
            return;
        }
        if !summary.has_failed_build {
            let errors = plan.solution.course_errors(&tested_labs(plan, summary));
            summary.diagnoses.set_course_errors(&self.unless_failed(plan, errors).unwrap_or_default());
        }
        // A check that has only gone back is in a hurry.
        if !plan.schedule.verdict_only && summary.failed() > 0 && extent != AttemptedExtent::EarlierProblems {
            summary.diagnoses.set_vet(plan.solution.vet());
        }
        self.store(plan, |results| results.add_locations(summary));
    }

    /// Adds the problems of a verdict to the solution's history, and tells the verdict what has become of the earlier ones.
    pub(in crate::commands) fn add_to_history(
        &mut self,
        campaign: &Campaign,
        verdict: &mut Verdict<'_>,
        extent: AttemptedExtent,
    ) {
        let is_complete = extent == AttemptedExtent::Whole;
        verdict.changes =
            self.history.conclude(&mut self.tracker, verdict, &campaign.plan, is_complete, campaign.is_interrupted());
    }

    /// Changes the stored results, and reports if that fails.
    pub(in crate::commands) fn store(
        &mut self,
        plan: &Plan,
        change: impl FnOnce(&mut ResultWriter) -> Result<(), String>,
    ) {
        let changed = change(&mut self.results);
        self.unless_failed(plan, changed.map_err(CommandError::environment));
    }

    /// Reports an error of raftlab. That does not change the verdict on the submission.
    pub(in crate::commands) fn unless_failed<T>(&mut self, plan: &Plan, result: Result<T, CommandError>) -> Option<T> {
        self.lost_something |= result.is_err();
        result.map_err(|failed| plan.reporter.notice(Notice::Error(failed.message))).ok()
    }
}

/// Returns the labs in which a test of the course has run.
pub(in crate::commands) fn tested_labs(plan: &Plan, summary: &CampaignResults) -> BTreeSet<LabKind> {
    let tests = plan.selection.tests.iter().zip(&summary.tests);
    tests
        .filter(|(_, sums)| sums.played > 0 && sums.test.is_of_course())
        .map(|(planned, _)| planned.test.lab())
        .collect()
}
