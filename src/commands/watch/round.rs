//! What happens after a save: build, go back to the open problems, check, and search.
#![expect(clippy::disallowed_types, reason = "the screen is updated in real time, which no run sees")]

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use crate::analysis::diagnosis::{DiagnosedResults, Diagnoses};
use crate::analysis::history::{HistoryEntry, ProblemChange, ProblemTracker};
use crate::analysis::shrink::{ShrinkResult, ShrinkSettings, shrink, story};
use crate::analysis::verdict::Verdict;
use crate::commands::campaign::again::is_alike;
use crate::commands::campaign::history::HistoryStore;
use crate::commands::campaign::locate::locate;
use crate::commands::campaign::plan::{GoingBack, Plan, RunBudget, SEED};
use crate::commands::campaign::revisit::{FindingsSoFar, ProblemRerunPlan};
use crate::project::child::send_to_parent;
use crate::project::error::{CommandError, Exit};
use crate::project::options::LabArgs;
use crate::project::output;
use crate::report::watch::{WatchActivity, WatchStatus};
use crate::report::{ProblemPage, ReplayCommand, ShrinkOrigin, full_name, scenario_file};
use crate::runner::{
    CampaignControls, CampaignEvent, CampaignProgress, CampaignResults, CampaignRunner, CampaignSpec, HaltReason,
    PlannedTest, RunRequest, RunResult, WorkUnits, write_whole,
};
use crate::sim::base::Seed;
use crate::tester::lab::Test;

/// The rate of a failure is measured with this many runs, unless this many fail before, or the time is over.
const SAMPLE: u64 = 100;
const ENOUGH: u64 = 5;
const STUDY_TIME: Duration = Duration::from_secs(15);

/// Number of new seeds for a shrunk test, whose own seed may pass by luck after an edit.
const SHRUNK_RUNS: u64 = 20;

/// Time between two updates of a count.
const INTERVAL: Duration = Duration::from_millis(200);

/// What the process of a round needs besides the arguments of the command.
#[derive(Serialize, Deserialize)]
pub(super) struct RoundSettings {
    /// The number of saves so far.
    pub(super) number: u64,
    /// Where shrunk tests stay between rounds.
    pub(super) folder: PathBuf,
    pub(super) is_coloured: bool,
    /// The number of the terminal's columns.
    pub(super) width: usize,
}

struct WatchRound {
    /// Its tests and its seed change with each campaign.
    plan: Plan,
    /// All tests, as `raftlab check` plans them.
    tests: Vec<PlannedTest>,
    budget: RunBudget,
    history: HistoryStore,
    /// That of the current campaign, or else of the next one.
    tracker: ProblemTracker,
    task: RoundSettings,
    status: WatchStatus,
    /// Number of seeds that this round has drawn.
    seeds: u64,
}

pub(super) fn run_round(mut plan: Plan, task: RoundSettings) -> Result<Exit, CommandError> {
    // From here on, the prints of the solution go to stderr.
    output::reserved_stdout();
    // The screen only keeps the first lines of stderr.
    plan.solution.warn_of_untraced_prints();
    let history = HistoryStore::open(&plan, &plan.manifest(), true);
    history.adapt(&mut plan);
    let tracker = history.tracker(&plan);
    let (tests, budget) = (plan.selection.tests.clone(), plan.schedule.budget);
    WatchRound { plan, tests, budget, history, tracker, task, status: WatchStatus::default(), seeds: 0 }.run()?;
    Ok(Exit::Passed)
}

impl WatchRound {
    fn run(&mut self) -> Result<(), CommandError> {
        let urgent = self.plan_revisit(false).and_then(|revisit| revisit.first_test());
        let urgent = urgent.map(|test| self.tests[test].test.clone());
        self.plan.build(urgent.as_slice())?;
        let still_failing = self.play_shrunk_tests()?;
        // A rare problem only gets all the runs that confirm its fix once no other one is in the way.
        for only_confirms in [false, true] {
            let Some(revisit) = self.plan_revisit(only_confirms) else { break };
            let summary = self.campaign(Some(revisit), &mut |_, _, _| true)?;
            let verdict = Verdict::of_runs(&summary);
            if verdict.has_error() {
                return self.pursue(&verdict);
            }
            if let Some(entry) = &still_failing {
                self.wait(entry);
                return Ok(());
            }
        }
        self.search()
    }

    fn plan_revisit(&mut self, only_confirms: bool) -> Option<ProblemRerunPlan> {
        self.prepare_check();
        let includes_warnings = self.plan.selection.rules.strict;
        self.plan.schedule.going_back =
            Some(GoingBack { limit: None, may_end_early: true, only_confirms, includes_warnings });
        ProblemRerunPlan::plan(&self.plan, &self.tracker)
    }

    /// Plays the runs of `raftlab check`, and then the most promising ones with new seeds, until one fails.
    fn search(&mut self) -> Result<(), CommandError> {
        self.prepare_check();
        let checked = self.until_failure(&vec![0; self.tests.len()])?;
        let verdict = Verdict::of_runs(&checked);
        if verdict.has_error() {
            return self.pursue(&verdict);
        }
        self.prepare(self.tests.iter().map(|planned| planned.test.clone()).collect(), None);
        let searched = self.until_failure(&Vec::from_iter(checked.tests.iter().map(|test| test.played)))?;
        self.pursue(&Verdict::of_runs(&searched))
    }

    /// `earlier` has the number of runs of each test in the campaigns before.
    fn until_failure(&mut self, earlier: &[u64]) -> Result<DiagnosedResults, CommandError> {
        let mut told = None::<Instant>;
        self.campaign(None, &mut |round, _, summary| {
            if summary.failed() == 0 && told.is_none_or(|told| told.elapsed() >= INTERVAL) {
                told = Some(Instant::now());
                let played = summary.tests.iter().zip(earlier).map(|(test, earlier)| test.played + earlier);
                round.tell(WatchActivity::Searching {
                    passed: played.clone().sum(),
                    fewest: played.min().unwrap_or_default(),
                });
            }
            summary.failed() == 0
        })
    }

    /// An empty file says that the problem could not be shrunk.
    fn shrunk_file(&self, entry: &HistoryEntry) -> PathBuf {
        self.task.folder.join(format!("shrunk-{:016x}.toml", entry.id))
    }

    fn is_shrunk(&self, entry: &HistoryEntry) -> bool {
        self.shrunk_file(entry).metadata().is_ok_and(|file| file.len() > 0)
    }

    /// Returns the first problem that its shrunk test still shows. The record then knows that this program has it.
    fn play_shrunk_tests(&mut self) -> Result<Option<HistoryEntry>, CommandError> {
        let open = self.tracker.open().map(|(_, entry)| entry);
        let shrunk: Vec<HistoryEntry> = open.filter(|entry| self.is_shrunk(entry)).cloned().collect();
        let mut first = None;
        for entry in shrunk {
            self.tell(WatchActivity::Repeating(self.name_of(&entry)));
            let lab = LabArgs { edition: None, labs: vec![self.shrunk_file(&entry)] };
            let Some(summary) = self.failure_of_shrunk(&entry, &lab)? else { continue };
            self.history.note_seen(&entry);
            if first.is_none() {
                let options = [self.plan.selection.options.clone(), lab.options()].concat();
                self.show_cause(&Verdict::of_runs(&summary), &ReplayCommand::of_this_program(&options));
                first = Some(entry);
            }
        }
        self.tracker = self.history.tracker(&self.plan);
        Ok(first)
    }

    /// Only the same problem counts, because the test's steps name servers that may have other roles now.
    fn failure_of_shrunk(
        &mut self,
        entry: &HistoryEntry,
        lab: &LabArgs,
    ) -> Result<Option<DiagnosedResults>, CommandError> {
        let selected = self.plan.solution.select(lab, &[], None).ok();
        let Some(own) = selected.and_then(|mut tests| tests.pop()) else { return Ok(None) };
        let mut unseeded = (*own).clone();
        Arc::make_mut(&mut unseeded.info).seed = None;
        for (test, runs) in [(own, 1), (Arc::new(unseeded), SHRUNK_RUNS)] {
            self.prepare(vec![test], Some(runs));
            let summary = self.run_campaign(None, &mut |_, result, _| !may_show(result, entry))?;
            if summary.problems().iter().any(|problem| entry.is_shown_by(problem)) {
                return Ok(Some(summary));
            }
        }
        Ok(None)
    }

    /// Shows the first problem of a campaign, and learns what the next rounds need to confirm its fix.
    fn pursue(&mut self, verdict: &Verdict<'_>) -> Result<(), CommandError> {
        let Some(first) = verdict.problems.first() else { return Ok(()) };
        self.show_cause(verdict, &self.plan.output.replay.clone());
        let entry_in = |tracker: &ProblemTracker| {
            tracker.open().map(|(_, entry)| entry).find(|entry| entry.is_shown_by(first)).cloned()
        };
        let Some(entry) = entry_in(&self.tracker) else {
            self.tell(WatchActivity::Broken);
            return Ok(());
        };
        if !self.shrunk_file(&entry).exists() {
            let result = &first.lead().result;
            let test = self.plan.selection.tests[verdict.summary.index_of(result)].test.clone();
            self.tell(WatchActivity::Studying);
            self.measure(&entry, test.clone())?;
            let text = self.shrunk_text(test, result).unwrap_or_default();
            write_whole(&self.shrunk_file(&entry), text.as_bytes()).map_err(CommandError::environment)?;
        }
        self.wait(&entry_in(&self.tracker).unwrap_or(entry));
        Ok(())
    }

    /// Gives the record a better rate of a problem.
    fn measure(&mut self, entry: &HistoryEntry, test: Arc<Test>) -> Result<DiagnosedResults, CommandError> {
        self.prepare(vec![test], Some(SAMPLE));
        let began = Instant::now();
        let mut failed = 0;
        self.campaign(None, &mut |_, result, _| {
            failed += u64::from(may_show(result, entry));
            failed < ENOUGH && began.elapsed() < STUDY_TIME
        })
    }

    fn shrunk_text(&self, test: Arc<Test>, result: &RunResult) -> Option<String> {
        let config = &self.plan.config();
        let effort =
            ShrinkSettings { jobs: self.plan.schedule.jobs, time_budget: STUDY_TIME, interrupted: Arc::default() };
        let ShrinkResult::Found(found, run) = shrink(test, config, result.seed, &effort, |_, _| ()) else {
            return None;
        };
        let origin = ShrinkOrigin { test: &result.test, seed: result.seed, run: &run, wording: result.wording.clone() };
        Some(scenario_file(&found, &story(&found, config), &origin))
    }

    fn show_cause(&mut self, verdict: &Verdict<'_>, replay: &ReplayCommand) {
        let page = ProblemPage::new(&self.plan.solution.listing()).with_width(self.task.width);
        self.status.cause = page.early_problem(verdict, replay).map(|report| report.text);
    }

    fn wait(&mut self, entry: &HistoryEntry) {
        let rate = entry.reported().rate;
        self.tell(WatchActivity::Waiting {
            failed: rate.failed,
            played: rate.played,
            needed: entry.needed(rate, self.tracker.code()),
            is_shrunk: self.is_shrunk(entry),
        });
    }

    fn name_of(&self, entry: &HistoryEntry) -> String {
        full_name(&entry.name, &self.plan.config().wording().terms)
    }

    /// Lets the next campaign play the runs of `raftlab check`.
    fn prepare_check(&mut self) {
        self.plan.selection.tests = self.tests.clone();
        self.plan.schedule.budget = self.budget;
        self.plan.schedule.seed = SEED;
    }

    /// Sets the tests of the next campaign, and gives it a seed that no earlier one has had.
    fn prepare(&mut self, tests: Vec<Arc<Test>>, iterations: Option<u64>) {
        self.plan.selection.tests = tests.into_iter().map(|test| PlannedTest { test, iterations }).collect();
        self.plan.schedule.budget = RunBudget::Iterations;
        self.seeds += 1;
        self.plan.schedule.seed = Seed::of_run(SEED, &format!("watch {}", self.task.number), self.seeds);
    }

    /// Plays the prepared campaign, or only the runs of a `revisit`, and adds it to the record.
    fn campaign(
        &mut self,
        revisit: Option<ProblemRerunPlan>,
        goes_on: GoesOn<'_>,
    ) -> Result<DiagnosedResults, CommandError> {
        self.tracker = self.history.tracker(&self.plan);
        let summary = self.run_campaign(revisit, goes_on)?;
        let changes = self.history.conclude(&mut self.tracker, &Verdict::of_runs(&summary), &self.plan, false, false);
        for changed in changes.earlier.iter().chain(&changes.current) {
            if matches!(
                changed.change,
                Some(ProblemChange::Fixed { .. } | ProblemChange::Back | ProblemChange::StillThere)
            ) {
                self.status.answer(changed, &summary.terms);
            }
        }
        self.tracker = self.history.tracker(&self.plan);
        Ok(summary)
    }

    /// Returns the summary of the runs, with their diagnoses.
    fn run_campaign(
        &mut self,
        revisit: Option<ProblemRerunPlan>,
        goes_on: GoesOn<'_>,
    ) -> Result<DiagnosedResults, CommandError> {
        let campaign = CampaignSpec { max_failures: None, ..self.plan.campaign() };
        let mut progress = CampaignProgress::new(&campaign);
        progress.summary.mode = self.plan.schedule.mode;
        let ended = Arc::<AtomicBool>::default();
        let controls = CampaignControls::without_traces(ended.clone());
        let mut rounds = CampaignRunner::new(campaign, progress, controls, self.plan.run_options());
        let has_fixed_runs = self.plan.schedule.has_fixed_runs();
        let mut watched = RoundCampaign { round: self, known: Diagnoses::default(), goes_on, ended };
        let played = if has_fixed_runs {
            rounds.run_iterations(&mut |event| watched.on_event(event))
        } else {
            let steps = match revisit {
                Some(revisit) => watched.go_back(revisit, &mut rounds),
                None => watched.check(&mut rounds),
            };
            rounds.finish(steps, &mut |event| watched.on_event(event))
        };
        let (mut summary, known) = (DiagnosedResults::from(played.map_err(CommandError::environment)?), watched.known);
        if let Some(failed) = self.plan.solution.failed_build() {
            return Err(failed);
        }
        summary.set_diagnoses(locate(&self.plan, &summary, known, &AtomicBool::new(false)));
        Ok(summary)
    }

    fn tell(&mut self, activity: WatchActivity) {
        self.status.activity = activity;
        send_to_parent(&(&self.status, self.plan.solution.used_files()));
    }
}

fn may_show(result: &RunResult, entry: &HistoryEntry) -> bool {
    result.run.findings().any(|finding| is_alike(finding, &entry.name.finding))
}

/// Hears of each run, and returns whether the campaign goes on.
type GoesOn<'a> = &'a mut dyn FnMut(&mut WatchRound, &RunResult, &CampaignResults) -> bool;

/// One campaign of a round.
struct RoundCampaign<'a> {
    round: &'a mut WatchRound,
    /// The diagnoses so far.
    known: Diagnoses,
    goes_on: GoesOn<'a>,
    ended: Arc<AtomicBool>,
}

impl RoundCampaign<'_> {
    fn on_event(&mut self, event: CampaignEvent<'_>) {
        let CampaignEvent::RunFinished(result, summary) = event else { return };
        self.round.tracker.add(result);
        let is_over = !(self.goes_on)(self.round, result, summary) || self.round.plan.solution.failed_build().is_some();
        self.ended.fetch_or(is_over, Ordering::Relaxed);
    }

    fn check(&mut self, rounds: &mut CampaignRunner) -> Result<(), HaltReason> {
        let listener = &mut |event: CampaignEvent<'_>| self.on_event(event);
        rounds.run_first_runs(listener)?;
        rounds.run_held_runs(listener)?;
        rounds.run_more_seeds(listener)
    }

    /// Repeats the reported runs, and then confirms the fixes.
    fn go_back(&mut self, mut revisit: ProblemRerunPlan, rounds: &mut CampaignRunner) -> Result<(), HaltReason> {
        while let Some(request) = revisit.reported_runs(&self.round.plan) {
            self.run(request, &revisit, rounds)?;
        }
        let findings =
            &mut FindingsSoFar { summary: rounds.summary(), locations: &mut self.known, interrupted: &self.ended };
        if let Some(first) = revisit.end_at_first_problem(&self.round.plan, &mut self.round.tracker, findings) {
            self.round.status.answer(&first, &rounds.summary().terms);
        }
        let mut spent: WorkUnits = 0;
        loop {
            let summary = rounds.summary();
            let findings = &mut FindingsSoFar { summary, locations: &mut self.known, interrupted: &self.ended };
            let (request, settled) = revisit.confirm(&self.round.plan, &mut self.round.tracker, findings, spent);
            for changed in &settled {
                self.round.status.answer(changed, &summary.terms);
            }
            let Some(request) = request else { return Ok(()) };
            spent = spent.saturating_add(self.run(request, &revisit, rounds)?);
        }
    }

    fn run(
        &mut self,
        request: RunRequest,
        revisit: &ProblemRerunPlan,
        rounds: &mut CampaignRunner,
    ) -> Result<WorkUnits, HaltReason> {
        let round = &mut *self.round;
        let place = revisit.current().expect("runs are only requested for a problem");
        let name = round.name_of(round.tracker.entry(place));
        round.tell(match round.tracker.change(place) {
            Some(ProblemChange::Unconfirmed { runs, needed }) => {
                WatchActivity::Confirming { name, passed: runs, needed }
            }
            _ => WatchActivity::Repeating(name),
        });
        rounds.run(request, &mut |event| self.on_event(event))
    }
}
