//! Stores and shows what a campaign does. It never decides which runs are played.

use std::collections::BTreeSet;
use std::io;

use super::until_new;
use crate::analysis::compare::{CampaignComparison, ChangeCoverage};
use crate::analysis::diagnosis::{DiagnosedResults, Diagnoses};
use crate::analysis::history::{HistoryChanges, ProblemTracker};
use crate::analysis::verdict::{Verdict, VerdictContext};
use crate::commands::campaign::history::HistoryStore;
use crate::commands::campaign::locate::locate;
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::results::ResultWriter;
use crate::commands::campaign::steps::{Campaign, CampaignState, FinishedCampaign};
use crate::project::dirs::runs;
use crate::project::error::CommandError;
use crate::project::output;
use crate::report::console;
use crate::report::{JsonLinesWriter, NextGate, TerminalReporter, count, terminal_width, wrap};
use crate::runner::{CampaignEvent, CampaignProgress, CampaignResults, RunResult};
use crate::tester::cluster::LabKind;

pub(crate) struct CampaignRecorder {
    pub(crate) results: ResultWriter,
    pub(crate) history: HistoryStore,
    pub(crate) tracker: ProblemTracker,
    pub(crate) reporter: TerminalReporter,
    pub(crate) json: Option<JsonLinesWriter<Box<dyn io::Write>>>,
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

/// Everything that the reports of a command need.
pub(crate) struct CommandOutcome {
    pub(crate) campaign: Campaign,
    pub(crate) finished: FinishedCampaign,
    pub(crate) extent: AttemptedExtent,
    /// What has become of the solution's problems.
    pub(crate) changes: HistoryChanges,
    pub(crate) comparison: Option<CampaignComparison>,
    /// Whether both sides of the comparison are known to have the same code.
    pub(crate) has_same_code: bool,
    /// The code that differs from the compared commit, and the runs that have executed it.
    pub(crate) reach: Option<ChangeCoverage>,
    /// Whether the user has accepted the errors and regressions with `--accept`.
    pub(crate) is_accepted: bool,
    /// Whether the base of a gate has all lines that make the course's own command fail, too.
    pub(crate) has_old_course_errors: bool,
    /// What to run after a gate that has not passed.
    pub(crate) next_gate: Option<NextGate>,
    pub(crate) recorder: CampaignRecorder,
}

impl CommandOutcome {
    pub(crate) fn verdict(&self) -> Verdict<'_> {
        let context = VerdictContext {
            comparison: self.comparison.as_ref(),
            allows_known: self.campaign.plan.output.allows_known(),
            is_accepted: self.is_accepted,
            has_old_course_errors: self.has_old_course_errors,
            is_interrupted: self.campaign.is_interrupted(),
            changes: None,
        };
        Verdict::new(&self.finished.summary, context)
    }

    pub(in crate::commands) fn accept(&mut self) {
        self.is_accepted = true;
        if let Some(comparison) = &mut self.comparison {
            comparison.accept();
        }
    }
}

impl CampaignRecorder {
    /// Announces the campaign. Also returns the runs that are left.
    pub(in crate::commands) fn begin(
        plan: &Plan,
        CampaignState { progress, results, history, tracker }: CampaignState,
    ) -> (CampaignRecorder, CampaignProgress) {
        let before = progress.run_count();
        let runs = plan.runs().map(|runs| runs - before);
        let mut reporter = TerminalReporter::new(
            runs,
            plan.output.progress,
            plan.output.quiet,
            plan.output.verbose,
            plan.output.replay.clone(),
        )
        .testing(plan.solution.name())
        .checking(plan.selection.rules.watching);
        if plan.output.progress_lines {
            reporter = reporter.with_progress_lines();
        }
        if plan.output.has_summary() {
            reporter = reporter.for_check(&progress.summary);
        }
        let json =
            plan.output.json.then(|| JsonLinesWriter::new(output::reserved_stdout(), plan.output.replay.clone()));
        let recorder = CampaignRecorder {
            results,
            history,
            tracker,
            reporter,
            json,
            before,
            lost_something: false,
            has_named_poll: false,
            interrupted: Vec::new(),
        };
        recorder.show_plan(plan);
        plan.solution.begin_course_checks(&plan.selection.tests);
        (recorder, progress)
    }

    fn show_plan(&self, plan: &Plan) {
        self.reporter.begin(&if plan.output.shows_details() {
            plan.output.title.clone()
        } else {
            wrap(&plan.output.title, terminal_width(), 2)
        });
        if let Some(note) = &plan.output.note {
            self.reporter.begin(note);
        }
        if plan.storage.keeps_results
            && let Some(note) = runs::size_note()
        {
            self.reporter.begin(&wrap(note, terminal_width(), 2));
        }
        if plan.schedule.until_new {
            self.reporter.begin(&until_new::opening(&self.tracker, plan));
        }
        if self.before > 0 {
            let of = plan.runs().map_or_else(String::new, |runs| format!(" of {runs}"));
            self.reporter.begin(&format!("{}{of} runs were done before", self.before));
        }
    }

    pub(in crate::commands) fn record(&mut self, plan: &Plan, event: &CampaignEvent<'_>) {
        if let CampaignEvent::RunFinished(result, summary) = *event {
            self.reporter.show_run(result, summary);
        }
        self.keep(plan, event);
    }

    /// Like [`CampaignRecorder::record`], for a caller that shows the progress of its runs itself.
    pub(in crate::commands) fn keep(&mut self, plan: &Plan, event: &CampaignEvent<'_>) {
        match *event {
            CampaignEvent::RunFinished(result, _) => {
                self.store(|results| results.add(result, &plan.solution.used_files()));
                if let Some(json) = &mut self.json {
                    json.write_run(result);
                }
                self.tracker.add(result);
                self.name_costly_poll(plan);
            }
            CampaignEvent::RunHeld { .. } => self.name_costly_poll(plan),
            CampaignEvent::RunInterrupted(result) => self.interrupted.push(result.clone()),
            CampaignEvent::FirstFinished { played, failed } => self.reporter.begin(&match failed {
                0 => format!("{} passed that had failed; the campaign continues", count(played, "run")),
                1 => format!("1 of {played} still fails\n"),
                failed => format!("{failed} of {played} still fail\n"),
            }),
            CampaignEvent::Planned(summary) => self.store(|results| results.set_iterations(summary)),
            CampaignEvent::PutOff(test) => {
                self.reporter.begin(&format!("postponed {}, because a run takes far longer than usual", test.path()));
            }
            CampaignEvent::Working(activities) => self.reporter.show_activities(activities),
            CampaignEvent::TraceFailed(error) => {
                self.lost_something = true;
                self.reporter
                    .line(&format!("error: cannot store a trace: {error}; the campaign continues without traces\n"));
            }
            CampaignEvent::Tick => self.reporter.tick(),
            // A check adds its own work to this estimate.
            CampaignEvent::Expects(_) => {}
        }
    }

    fn name_costly_poll(&mut self, plan: &Plan) {
        if !self.has_named_poll
            && let Some(place) = plan.solution.costly_poll()
        {
            self.has_named_poll = true;
            let note = format!(
                "note: the loop at {} wakes up about every millisecond. That is no error, but it makes these runs \
                 slow. Sleep for 10 ms there, or wait for a channel or a sync.Cond.",
                place.escape_debug()
            );
            self.reporter.begin(&wrap(&note, terminal_width(), 2));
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
        self.store(|results| results.set_interrupted(&runs));
        self.store(|results| results.set_ending(&finished.summary));
        Ok(finished)
    }

    /// Adds the source lines of the findings, and stores them. The `known` lines are not searched again.
    pub(in crate::commands) fn locate(
        &mut self,
        campaign: &Campaign,
        summary: &mut DiagnosedResults,
        known: Diagnoses,
    ) {
        let Campaign { plan, interrupted, .. } = campaign;
        if !plan.schedule.verdict_only {
            let found = self.reporter.explaining(|| locate(plan, summary, known, interrupted));
            summary.set_diagnoses(found);
        }
        self.store(|results| results.add_locations(summary));
    }

    /// Adds the campaign to the solution's problem history, and adds what `go vet` finds.
    pub(in crate::commands) fn conclude(
        mut self,
        campaign: Campaign,
        mut finished: FinishedCampaign,
        extent: AttemptedExtent,
    ) -> CommandOutcome {
        self.reporter.bar().finish_and_clear();
        let (plan, summary, is_interrupted) = (&campaign.plan, &mut finished.summary, campaign.is_interrupted());
        let changes =
            self.history.conclude(&mut self.tracker, summary, plan, extent == AttemptedExtent::Whole, is_interrupted);
        if !is_interrupted && !summary.has_failed_build {
            let errors =
                self.unless_failed(plan.solution.course_errors(&tested_labs(plan, summary))).unwrap_or_default();
            summary.diagnoses.set_course_errors(&errors);
            self.store(|results| results.add_locations(summary));
        }
        let is_in_a_hurry = is_interrupted || extent == AttemptedExtent::EarlierProblems;
        if !plan.schedule.verdict_only && summary.failed() > 0 && !is_in_a_hurry {
            summary.diagnoses.set_vet(plan.solution.vet());
            self.store(|results| results.add_locations(summary));
        }
        CommandOutcome {
            campaign,
            finished,
            extent,
            changes,
            comparison: None,
            has_same_code: false,
            reach: None,
            is_accepted: false,
            has_old_course_errors: false,
            next_gate: None,
            recorder: self,
        }
    }

    /// Changes the stored results, and reports if that fails.
    pub(in crate::commands) fn store(&mut self, change: impl FnOnce(&mut ResultWriter) -> Result<(), String>) {
        if let Err(message) = change(&mut self.results) {
            self.reporter.line(&format!("error: {message}\n"));
            self.lost_something = true;
        }
    }

    /// Reports an error of raftlab. That does not change the verdict on the submission.
    pub(in crate::commands) fn unless_failed<T>(&mut self, result: Result<T, CommandError>) -> Option<T> {
        self.lost_something |= result.is_err();
        result.inspect_err(|failed| console::error(&failed.message)).ok()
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
