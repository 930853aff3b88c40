//! `raftlab test` and `raftlab check`: runs a campaign and reports the results.

use std::cell::RefCell;
use std::io;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

use super::shrink::{Destination, FailedRun, shrink_to};
use super::{report, revisit, until_new};
use crate::gate::Comparison;
use crate::lab::Test;
use crate::memory::{Changes, Tracker};
use crate::report::internal::{
    Account, GateChanges, Human, Json, Page, Prints, comparison_text, count, first_text, fixes_text, quoted,
    remarks_text, settled_line, terminal_width, vet_text, wrap,
};
use crate::runner::internal::{
    Diagnosis, Effort, Explanation, Listener, Locations, Opening, RunResult, Summary, Symptom, Work, explain, play,
    write_whole,
};
use crate::verdict::{Context, Status, Verdict};
use crate::workflow::campaign::estimate;
use crate::workflow::campaign::gate::Gate;
use crate::workflow::campaign::locate::{EarlyLines, diagnose};
use crate::workflow::campaign::memory::Memory;
use crate::workflow::campaign::plan::{Plan, Screen};
use crate::workflow::campaign::results::Results;
use crate::workflow::campaign::revisit::Revisit;
use crate::workflow::campaign::steps::{Campaign, Finished, Start};
use crate::workflow::error::{Exit, Failed};
use crate::workflow::folders::runs;
use crate::workflow::output;

/// Real time that `--shrink` takes at most for each cause.
const SHRINK_TIME: Duration = Duration::from_secs(60);

/// Maximum number of mistakes that `--shrink` writes a test for.
const SHRUNK: usize = 5;

/// Number of seconds that a user can wait for the explanation of a failure.
const SOON: f64 = 3.0;

/// A check that ends within this time only explains its failure on the last screen.
const SHORT_CHECK: Duration = Duration::from_secs(8);

pub(super) fn run(plan: Plan) -> Result<Exit, Failed> {
    let (campaign, Start { progress, results, mut memory, tracker, revisit }) = Campaign::open(plan)?;
    let plan = &campaign.plan;
    let mut reporter = Reporter::new(&campaign, results, progress.played(), tracker, revisit);
    reporter.show_plan();

    let mut finished = campaign.run(progress, reporter.human.bar(), &mut reporter)?;
    reporter.keep_interrupted(&mut finished.summary);
    reporter.store(|results| results.set_ending(&finished.summary));
    // The gate decides which runs show the problems, so it comes before the search for their lines.
    let mut gate = reporter.results.take_gate();
    let comparison = gate.as_mut().and_then(|gate| reporter.compare(gate, &mut finished.summary));
    campaign.locate(&mut finished.summary, reporter.early.take().unwrap_or_default().found);
    reporter.store(|results| results.add_locations(&finished.summary));
    let changes = reporter.remember(&mut memory, &finished.summary);

    // Before the runs, the prints themselves would bury this.
    plan.subject.warn_of_untraced_prints();
    reporter.show_findings(&mut finished);
    let Finished { manifest, summary, failed_build, .. } = &finished;
    if let Some(gate) = &gate {
        reporter.unless_failed(gate.save(plan, summary, memory.known_findings()));
    }
    let comparison = comparison.as_ref();
    let context = Context {
        comparison,
        allows_known: plan.output.gate.allows_known(),
        is_interrupted: campaign.is_interrupted(),
        changes: Some(changes),
    };
    let verdict = Verdict::new(summary, context);
    if let Some(json) = &mut reporter.json {
        json.write_summary(summary, &verdict);
    }
    if reporter.shows_details && !plan.schedule.until_new && !plan.storage.resume {
        for line in fixes_text(memory.previous.as_deref(), &verdict).lines() {
            reporter.human.begin(line);
        }
    }
    if plan.output.shrinks {
        shrink_groups(&campaign, summary);
    }
    if plan.schedule.until_new {
        reporter.human.begin(&until_new::result(&reporter.tracker, plan, summary));
    }
    let account = Account { manifest, summary, replay: &plan.output.replay, comparison, verdict };
    reporter.conclude(&account);
    // A quiet report has to end with its summary.
    if !plan.output.quiet {
        let has_same_code = gate.is_some_and(|gate| gate.has_same_code);
        let changes = comparison.map(|comparison| GateChanges { comparison, has_same_code });
        super::answer::show(&campaign, changes, &finished, &account.verdict, reporter.has_only_gone_back());
    }
    match failed_build {
        Some(failed) => Err(failed.clone()),
        None => Ok(reporter.exit(account.verdict.status)),
    }
}

/// Returns the run that shows a symptom, unless its outcome is another finding.
fn failed_run(plan: &Plan, symptom: &Symptom) -> Option<FailedRun> {
    let RunResult { test, seed, run, .. } = &symptom.result;
    let planned = plan.selection.tests.iter().find(|planned| planned.test.info == *test)?;
    let config = plan.config();
    let is_outcome = run.outcome.finding() == Some(&symptom.finding);
    is_outcome.then(|| FailedRun { test: planned.test.clone(), config, seed: *seed })
}

/// Returns the explanation of the run that shows a symptom. Notes in its trace when the failure became inevitable.
fn explain_symptom(campaign: &Campaign, symptom: &Symptom, known: &Locations) -> Option<Explanation> {
    let Campaign { plan, interrupted, .. } = campaign;
    if plan.schedule.verdict_only {
        return None;
    }
    let FailedRun { test, config, seed } = failed_run(plan, symptom)?;
    let RunResult { run, trace, .. } = &symptom.result;
    let wrong_at = known.diagnosis(seed, &symptom.finding).and_then(Diagnosis::wrong_at);
    let explanation = explain(&test, config, seed, run, wrong_at, plan.schedule.patience, interrupted)?;
    if let (Some(inevitable), Some(trace)) = (&explanation.inevitable, trace) {
        // The note is an addition. A trace that is no longer there does not matter.
        let _ = inevitable.note_in(trace);
    }
    Some(explanation)
}

/// Repeats the run that shows a symptom, and returns the last lines that the solution has printed before it.
fn prints_before(plan: &Plan, Symptom { result, finding, .. }: &Symptom, most: usize) -> String {
    let planned = plan.selection.tests.iter().find(|planned| planned.test.info == result.test);
    let Some(planned) = planned.filter(|_| result.run.events > 0) else {
        return format!("This run does not end. Its trace has your prints: {}", plan.output.replay.of_run(result));
    };
    let prints = Rc::new(RefCell::new(Prints::new(finding.at, most)));
    play(&planned.test, plan.config(), result.seed, Some(prints.clone()), None);
    prints.borrow().text(&result.test.path())
}

/// Writes the smallest test for each of the first problems, until the user interrupts the search.
fn shrink_groups(campaign: &Campaign, summary: &Summary) {
    let Campaign { plan, interrupted, .. } = campaign;
    let folder = if plan.storage.keeps_results { &plan.storage.traces.folder } else { Path::new("") };
    let effort = Effort { jobs: plan.schedule.jobs, time_budget: SHRINK_TIME, interrupted: interrupted.clone() };
    let causes = summary.problems().into_iter().filter_map(|problem| failed_run(plan, problem.lead())).take(SHRUNK);
    for failed in causes.take_while(|_| !campaign.is_interrupted()) {
        let (test, seed) = (failed.test.path(), failed.seed);
        output::say(&format!("\nshrinking {test} --seed {seed}"));
        if let Err(error) = shrink_to(&Destination::Folder(folder), &failed, &effort, plan.subject.has_reference_raft())
        {
            output::warning(&error.message);
        }
    }
}

/// Reports events to people and to programs.
struct Reporter<'a> {
    campaign: &'a Campaign,
    results: Results,
    tracker: Tracker,
    revisit: Option<Revisit>,
    /// Number of runs that an earlier command has stored.
    before: u64,
    /// Whether all problems and the statistics are shown. `check` and a gate have their last screen instead.
    shows_details: bool,
    /// None if lines are only searched at the end.
    early: Option<EarlyLines>,
    /// Whether the next failure is explained at once, if the campaign goes on.
    explains_early: bool,
    /// The same for the next run that fails its test. The first failure may only have broken a rule.
    explains_failed_test: bool,
    /// Such an explanation, until it is clear that the last screen of a check will not repeat it in a moment.
    pending: Option<String>,
    /// Whether `--until-new` has reached its goal.
    has_found_new: bool,
    /// The runs that Ctrl-C has stopped after an error.
    interrupted: Vec<RunResult>,
    human: Human,
    json: Option<Json<Box<dyn io::Write>>>,
    /// Whether a trace, a result or a report could not be written.
    lost_something: bool,
}

impl<'a> Reporter<'a> {
    fn new(
        campaign: &'a Campaign,
        results: Results,
        before: u64,
        tracker: Tracker,
        revisit: Option<Revisit>,
    ) -> Reporter<'a> {
        let plan = &campaign.plan;
        let runs = plan.runs().map(|runs| runs - before);
        let mut human =
            Human::new(runs, plan.output.progress, plan.output.quiet, plan.output.verbose, plan.output.replay.clone())
                .testing(&plan.subject.name)
                .checking(plan.selection.rules.watching);
        if plan.output.progress_lines {
            human = human.with_progress_lines();
        }
        let has_answer = plan.output.has_answer();
        if has_answer {
            human = human.with_checklist();
        }
        let json = plan.output.json.then(|| Json::new(output::reserved_stdout(), plan.output.replay.clone()));
        let explains_early = plan.is_followed()
            && !plan.output.gate.allows_known()
            && !plan.schedule.until_new
            && !plan.output.quiet
            && !plan.output.verbose
            && !plan.schedule.verdict_only;
        let explains_failed_test = explains_early && has_answer;
        let shows_details = matches!(plan.output.screen, Screen::Summary) || plan.output.verbose || plan.output.quiet;
        Reporter {
            campaign,
            results,
            tracker,
            revisit,
            before,
            shows_details,
            early: (plan.is_followed() && !plan.schedule.verdict_only).then(EarlyLines::default),
            explains_early,
            explains_failed_test,
            pending: None,
            has_found_new: false,
            interrupted: Vec::new(),
            human,
            json,
            lost_something: false,
        }
    }

    fn show_plan(&self) {
        let plan = &self.campaign.plan;
        self.human.begin(&if self.shows_details {
            plan.output.title.clone()
        } else {
            wrap(&plan.output.title, terminal_width(), 2)
        });
        if let Some(note) = &plan.output.note {
            self.human.begin(note);
        }
        if plan.storage.keeps_results
            && let Some(note) = runs::size_note()
        {
            self.human.begin(&wrap(note, terminal_width(), 2));
        }
        if plan.schedule.until_new {
            self.human.begin(&until_new::opening(&self.tracker, plan));
        }
        if self.before > 0 {
            let of = plan.runs().map_or_else(String::new, |runs| format!(" of {runs}"));
            self.human.begin(&format!("{}{of} runs were done before", self.before));
        }
        if let Some(note) = estimate::note(plan, self.before) {
            self.human.begin(&note);
        }
        if let Some(revisit) = &self.revisit {
            self.human.begin(&revisit::announcement(revisit, plan));
        }
    }

    fn has_only_gone_back(&self) -> bool {
        self.revisit.as_ref().is_some_and(Revisit::ends_check)
    }

    fn keep_interrupted(&mut self, summary: &mut Summary) {
        let runs = std::mem::take(&mut self.interrupted);
        for result in &runs {
            summary.add_interrupted(result);
            self.tracker.add(result);
        }
        self.store(|results| results.set_interrupted(&runs));
    }

    /// Adds the campaign to the solution's record, and returns what has become of its problems.
    fn remember(&mut self, memory: &mut Memory, summary: &Summary) -> Changes {
        self.human.bar().finish_and_clear();
        let is_complete = !self.has_only_gone_back() && !self.human.is_going_back;
        let mut changes = memory.conclude(
            &mut self.tracker,
            summary,
            &self.campaign.plan,
            is_complete,
            self.campaign.is_interrupted(),
        );
        if let Some(revisit) = &self.revisit {
            changes.earlier.retain(|changed| revisit.is_worth_telling(changed));
        }
        changes
    }

    fn show_findings(&mut self, Finished { summary, elapsed, coverage, .. }: &mut Finished) {
        let Campaign { plan, traces, .. } = self.campaign;
        if let (Some(most), Some(first)) = (plan.output.prints, summary.problems().first())
            && !summary.has_interrupted_runs
        {
            self.human.line(&prints_before(plan, first.lead(), most));
        }
        if self.shows_details {
            self.human.problems(summary, |symptom| explain_symptom(self.campaign, symptom, &summary.locations));
        }
        if self.shows_details
            && let Some(note) = plan.edited_tester(summary)
        {
            self.human.line(&format!("note: {note}"));
        }
        // The report does not wait for `go vet`. But a quiet one has to end with its summary.
        if self.shows_details && !plan.output.quiet {
            self.human.show_summary(summary, self.before, *elapsed, traces);
        }
        if let (Some(file), Some((profile, text))) = (&plan.output.coverage, coverage) {
            self.add_coverage(file, profile, text);
        }
        let is_in_a_hurry = self.campaign.is_interrupted() || self.has_only_gone_back();
        if !plan.schedule.verdict_only && summary.failed() > 0 && !is_in_a_hurry {
            self.add_vet(summary);
        }
        if plan.output.quiet {
            self.human.show_summary(summary, self.before, *elapsed, traces);
        }
        if let Some(folder) = self.results.folder().filter(|_| traces.path().is_none() && !plan.output.quiet) {
            self.human.line(&format!("results in {}", folder.display()));
        }
    }

    /// Writes the requested reports, and the last lines.
    fn conclude(&mut self, account: &Account<'_>) {
        let plan = &self.campaign.plan;
        self.lost_something |= !report::write(&plan.output.reports, account);
        if let Some(comparison) = account.comparison {
            self.show_comparison(comparison);
        } else if self.shows_details && (!plan.output.quiet || plan.output.shrinks) {
            self.human.line(&format!("tested {}", plan.subject.full_name()));
        }
    }

    /// A verdict on the submission takes precedence over problems of the environment.
    fn exit(&self, status: Status) -> Exit {
        let json_error = self.json.as_ref().and_then(Json::error);
        if let Some(error) = json_error {
            output::warning(&format!("cannot write JSON to stdout: {error}; the summary above is complete"));
        }
        match Exit::of(status) {
            _ if self.campaign.is_interrupted() => Exit::Interrupted,
            Exit::Passed if self.lost_something || json_error.is_some() => Exit::Trouble,
            exit => exit,
        }
    }

    fn show_comparison(&mut self, comparison: &Comparison) {
        let plan = &self.campaign.plan;
        if let Some(json) = &mut self.json {
            json.comparison(comparison);
        }
        if !self.shows_details {
            remarks_text(comparison).iter().for_each(|remark| self.human.begin(remark));
            return;
        }
        self.human.begin("");
        let has_only_known = !comparison.failures.shared.is_empty() && !comparison.has_more_problems();
        if has_only_known && !plan.output.gate.allows_known() {
            self.human
                .begin("the baseline has failures, too; with --allow-known, only new or more frequent problems fail");
        }
        // Scripts read the verdict of the comparison from the last line.
        let text = comparison_text(comparison, plan.output.verbose, plan.output.quiet, &plan.output.replay);
        self.human.line(&format!("{} · tested {}", text.trim_end(), plan.subject.full_name()));
    }

    /// Describes the most urgent mistake of a failed run, while the campaign goes on.
    fn show_early(&mut self, result: &RunResult) {
        let plan = &self.campaign.plan;
        let known = self.early.as_ref().map(|early| early.found.clone()).unwrap_or_default();
        let summary = diagnose(plan, result, known, &self.campaign.interrupted);
        if plan.output.has_answer() {
            let page = Page::new(terminal_width(), &plan.subject.listing());
            self.pending = Some(format!("\n{}", page.first_problem(&summary, &plan.output.replay)));
        } else {
            self.human.line(&first_text(&summary, &plan.output.replay));
        }
    }

    fn show_pending(&mut self) {
        if let Some(text) = self.pending.take_if(|_| self.human.bar().elapsed() >= SHORT_CHECK) {
            self.human.line(&text);
        }
    }

    /// Returns whether the summary is still some seconds away.
    fn goes_on(&self, summary: &Summary) -> bool {
        let left = self.campaign.plan.runs().map(|runs| runs.saturating_sub(summary.played()) as f64);
        let cpu: f64 = summary.tests.iter().map(|test| test.cpu.as_secs_f64()).sum();
        let is_long = left
            .is_none_or(|left| left * cpu / summary.played() as f64 > SOON * self.campaign.plan.schedule.jobs as f64);
        is_long && self.campaign.plan.schedule.max_failures != Some(1)
    }

    /// Changes the stored results, and reports if that fails.
    fn store(&mut self, change: impl FnOnce(&mut Results) -> Result<(), String>) {
        if let Err(message) = change(&mut self.results) {
            self.human.line(&format!("error: {message}\n"));
            self.lost_something = true;
        }
    }

    fn compare(&mut self, gate: &mut Gate, summary: &mut Summary) -> Option<Comparison> {
        let Campaign { plan, interrupted, .. } = self.campaign;
        self.human.bar().finish_and_clear();
        let comparison = self.unless_failed(gate.compare(plan, summary, interrupted))?;
        self.store(|results| results.set_regressions(summary));
        comparison
    }

    /// Reports an error of the gate. That does not change the verdict on the submission.
    fn unless_failed<T>(&mut self, result: Result<T, Failed>) -> Option<T> {
        self.lost_something |= result.is_err();
        result.inspect_err(|failed| output::error(&failed.message)).ok()
    }

    fn add_coverage(&mut self, file: &Path, profile: &str, text: &str) {
        self.human.begin(text);
        let name = quoted(&file.display().to_string());
        if let Err(error) = runs::prepare_coverage(file).and_then(|()| write_whole(file, profile.as_bytes())) {
            output::error(&format!("cannot write {name}: {error}; choose another file with --coverage=FILE"));
            self.lost_something = true;
        } else {
            self.human.begin(&format!("to see it, within your module: go tool cover -html={name}"));
        }
    }

    /// Asks `go vet`, and shows and stores its remarks.
    fn add_vet(&mut self, summary: &mut Summary) {
        let remarks = self.campaign.plan.subject.vet();
        if !remarks.is_empty() {
            self.human.line(&format!("\n{}", vet_text(&remarks).trim_end()));
            summary.locations.set_vet(remarks);
            self.store(|results| results.add_locations(summary));
        }
    }
}

impl Listener for Reporter<'_> {
    fn run_finished(&mut self, result: &RunResult, summary: &Summary) {
        self.human.show_run(result, summary);
        self.show_pending();
        let used = self.campaign.plan.subject.used_files();
        self.store(|results| results.add(result, &used));
        if let Some(json) = &mut self.json {
            json.write_run(result);
        }
        self.tracker.add(result);
        // Each round of going back ends with a search for lines.
        if self.human.is_going_back {
            return;
        }
        let Campaign { plan, interrupted, .. } = self.campaign;
        let Some(early) = &mut self.early else { return };
        if early.add(plan, result, summary, interrupted) && plan.schedule.until_new {
            self.has_found_new |= until_new::has_found(&self.tracker, plan, summary, &early.found);
        }
        let is_first_error = !result.run.outcome.passed() && std::mem::take(&mut self.explains_early);
        let is_first_failed_test =
            result.run.checks_met == Some(false) && std::mem::take(&mut self.explains_failed_test);
        if (is_first_error || is_first_failed_test) && self.goes_on(summary) {
            self.show_early(result);
        }
    }

    fn run_interrupted(&mut self, result: RunResult) {
        self.interrupted.push(result);
    }

    fn has_found_failure(&self) -> bool {
        self.has_found_new
    }

    fn opening(&mut self, summary: &Summary, spent: Work) -> Opening {
        let Some(revisit) = &mut self.revisit else { return Opening::GoOn };
        let Campaign { plan, interrupted, .. } = self.campaign;
        let (opening, settled) = revisit.next(plan, &mut self.tracker, summary, spent, interrupted);
        for line in settled.iter().filter_map(|changed| settled_line(changed, &summary.terms)) {
            self.human.begin(&wrap(&line, terminal_width(), 2));
        }
        if let Some(early) = &mut self.early {
            early.found = revisit.locations.clone();
        }
        self.human.is_going_back = revisit.waiting() > 0;
        opening
    }

    fn put_off(&mut self, test: &Test) {
        self.human.begin(&format!("put off {}, because a run takes far longer than usual", test.path()));
    }

    fn planned(&mut self, summary: &Summary) {
        self.store(|results| results.set_iterations(summary));
    }

    fn first_finished(&mut self, played: u64, failed: u64) {
        self.human.begin(&match failed {
            0 => format!("{} passed that had failed; the campaign continues", count(played, "run")),
            1 => format!("1 of {played} still fails\n"),
            failed => format!("{failed} of {played} still fail\n"),
        });
    }

    fn trace_failed(&mut self, error: &io::Error) {
        self.lost_something = true;
        self.human.line(&format!("error: cannot store a trace: {error}; the campaign continues without traces\n"));
    }

    fn tick(&mut self) {
        self.human.tick();
        self.show_pending();
    }
}
