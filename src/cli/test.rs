//! `raftlab test` and `raftlab check`: runs a campaign and reports the results.
#![expect(clippy::disallowed_types, reason = "a campaign measures real time, which no run sees")]

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use super::report;
use super::shrink::{Destination, FailedRun, shrink_to};
use crate::gate::{Comparison, Verdict};
use crate::report::{Account, Human, Json, comparison_text, count, fixes_text, quoted, vet_text};
use crate::runner::{
    self, Controls, Effort, Ending, Explanation, Listener, Manifest, Options, Progress, RunResult, Store, StoreError,
    StoredCampaign, Summary, Symptom, TraceFolder, explain, write_whole,
};
use crate::workflow::campaign::estimate;
use crate::workflow::campaign::gate::Gate;
use crate::workflow::campaign::locate::{first_cause, locate};
use crate::workflow::campaign::plan::Plan;
use crate::workflow::error::{Exit, Failed};
use crate::workflow::folders::history::previous_campaign;
use crate::workflow::interrupt::stop_on_signals;
use crate::workflow::output;

/// Real time that `--shrink` takes at most for each cause.
const SHRINK_TIME: Duration = Duration::from_secs(60);

/// Maximum number of mistakes that `--shrink` writes a test for.
const SHRUNK: usize = 5;

/// Number of seconds that a user can wait for the explanation of a failure.
const SOON: f64 = 3.0;

pub(super) fn run(mut plan: Plan) -> Result<Exit, Failed> {
    plan.build(&[])?;
    let campaign = plan.campaign();
    let mut manifest = Manifest::new(&campaign, &plan.subject.name, &plan.options);
    manifest.program.extend(plan.subject.program.as_deref());
    let previous = previous_campaign(&plan.traces.folder, plan.subject.sources().as_deref(), &manifest)
        .filter(|_| !plan.quiet && !plan.resume);
    let mut gate = Gate::open(&plan.gate, &manifest)?;
    plan.reserve_folder().map_err(|error| cannot_trace(&plan, &error))?;
    let plan = &plan;
    let traces = TraceFolder::create(plan.traces.clone()).map_err(|error| cannot_trace(plan, &error))?;
    let traces = Arc::new(traces.compressing(!plan.plain_traces));
    let mut progress = Progress::new(&campaign);
    progress.repeats_first = !plan.verdict_only;
    plan.first.iter().for_each(|(test, iteration)| progress.put_first(*test, *iteration));
    plan.suspected.iter().for_each(|(test, iteration)| progress.suspect(*test, *iteration));
    let store = if plan.keeps_results { Some(store(plan, &manifest, &mut progress, &mut gate)?) } else { None };
    let interrupted = stop_on_signals()?;
    plan.note_folder();
    let before = progress.played();
    let mut reporter = Reporter::new(plan, store, gate, before);
    // Whoever reads a log afterwards finds the same at its end.
    reporter.explains_early =
        (campaign.is_search() || plan.is_check || plan.progress) && !plan.quiet && !plan.verbose && !plan.verdict_only;
    reporter.explains_failed_test = reporter.explains_early && plan.is_check;
    reporter.human.begin(&plan.title);
    plan.note.iter().for_each(|note| reporter.human.begin(note));
    if before > 0 {
        let of = plan.runs().map_or_else(String::new, |runs| format!(" of {runs}"));
        reporter.human.begin(&format!("{before}{of} runs were played before"));
    }
    estimate::note(plan, before).iter().for_each(|note| reporter.human.begin(note));
    let began = Instant::now();
    let controls = Controls { interrupted: interrupted.clone(), traces: traces.clone() };
    let options = Options { has_budget: plan.is_check, builder: plan.subject.builder(Some(reporter.human.bar())) };
    let mut summary =
        runner::run_with(campaign, progress, controls, options, &mut reporter).map_err(Failed::trouble)?;

    let is_wanted = || !interrupted.load(Ordering::Relaxed);
    let failed_build = plan.subject.failed_build();
    if failed_build.is_some() {
        summary.ending = Some(Ending::Interrupted);
    }
    // Ctrl-C also ends Go's compiler, which is no error of the solution.
    let failed_build = failed_build.filter(|_| is_wanted());
    if plan.is_check {
        manifest.set_iterations(&summary);
    }
    traces.tidy();
    reporter.end(&summary);
    let elapsed = began.elapsed();
    // Explanations play other runs, which must not count.
    let coverage = plan.subject.coverage(plan.verbose).filter(|_| summary.played() > 0);
    if !plan.verdict_only {
        summary.locations = locate(plan, &summary, &interrupted);
    }
    reporter.keep_locations(&summary);
    reporter.human.problems(&summary, |symptom| is_wanted().then(|| explain_symptom(plan, symptom))?);
    // The report does not wait for `go vet`. But a quiet one has to end with its summary.
    if !plan.quiet {
        reporter.human.summary(&summary, before, elapsed, &traces);
    }
    if let (Some(file), Some((profile, text))) = (&plan.coverage, coverage) {
        reporter.add_coverage(file, &profile, &text);
    }
    if !plan.verdict_only && summary.failed() > 0 && is_wanted() {
        reporter.add_vet(&mut summary);
    }
    if plan.quiet {
        reporter.human.summary(&summary, before, elapsed, &traces);
    }
    reporter.json.iter_mut().for_each(|json| json.summary(&summary));
    if let Some(store) = reporter.store.as_ref().filter(|_| traces.path().is_none() && !plan.quiet) {
        reporter.human.line(&format!("results in {}", store.folder().display()));
    }
    if let Some(previous) = previous.filter(|_| is_wanted()) {
        reporter.show_fixes(&previous, &summary);
    }
    if plan.shrinks {
        shrink_groups(plan, &summary, &interrupted);
    }
    let comparison = reporter.close_gate(&summary);
    let comparison = comparison.as_ref();
    let account = Account { manifest: &manifest, summary: &summary, replay: &plan.replay, comparison };
    reporter.lost_something |= !report::write(&plan.reports, &account);
    reporter.compared(comparison, plan);
    if (!plan.quiet || plan.shrinks) && comparison.is_none() {
        reporter.human.line(&format!("tested {}", plan.subject.name));
    }
    if plan.is_check {
        reporter.human.answers(&summary, &plan.selection);
    }
    if let Some(failed) = failed_build {
        return Err(failed);
    }
    Ok(reporter.exit(&summary, comparison, interrupted.load(Ordering::Relaxed)))
}

/// Returns the run that shows a symptom, unless its outcome is another finding.
fn failed_run(plan: &Plan, symptom: &Symptom) -> Option<FailedRun> {
    let RunResult { test, seed, run, .. } = &symptom.result;
    let planned = plan.tests.iter().find(|planned| planned.test.info == *test)?;
    let config = plan.config();
    let is_outcome = run.outcome.finding() == Some(&symptom.finding);
    is_outcome.then(|| FailedRun { test: planned.test.clone(), config, seed: *seed })
}

/// Returns the explanation of the run that shows a symptom. Notes in its trace when the failure became inevitable.
fn explain_symptom(plan: &Plan, symptom: &Symptom) -> Option<Explanation> {
    let FailedRun { test, config, seed } = failed_run(plan, symptom)?;
    let RunResult { run, trace, .. } = &symptom.result;
    let explanation = explain(&test, config, seed, run, plan.patience)?;
    if let (Some(inevitable), Some(trace)) = (&explanation.inevitable, trace) {
        // The note is an addition. A trace that is no longer there does not matter.
        let _ = inevitable.note_in(trace);
    }
    Some(explanation)
}

/// Writes the smallest test for each cause, until the user interrupts the search.
fn shrink_groups(plan: &Plan, summary: &Summary, interrupted: &Arc<AtomicBool>) {
    let folder = if plan.keeps_results { &plan.traces.folder } else { Path::new("") };
    let effort = Effort { jobs: plan.jobs, time_budget: SHRINK_TIME, interrupted: interrupted.clone() };
    let causes = summary.problems().into_iter().filter_map(|problem| failed_run(plan, problem.lead())).take(SHRUNK);
    for failed in causes.take_while(|_| !interrupted.load(Ordering::Relaxed)) {
        let (test, seed) = (failed.test.path(), failed.seed);
        output::say(&format!("\nshrinking {test} --seed {seed}"));
        if let Err(error) = shrink_to(&Destination::Folder(folder), &failed, &effort) {
            output::warning(&error.message);
        }
    }
}

/// Opens the store for results. Adds the results that it already contains to `progress` and `gate`.
fn store(plan: &Plan, manifest: &Manifest, progress: &mut Progress, gate: &mut Option<Gate>) -> Result<Store, Failed> {
    let folder = &plan.traces.folder;
    let store = if plan.resume {
        Store::resume(folder, manifest, |result| {
            progress.add(&result);
            gate.iter_mut().for_each(|gate| gate.add(&result));
        })
    } else {
        Store::create(folder, manifest)
    };
    store.map_err(|error| match error {
        StoreError::Io { .. } => {
            Failed::trouble(format!("cannot store results: {error}; choose another folder with --out"))
        }
        _ => Failed::usage(error),
    })
}

fn cannot_trace(plan: &Plan, error: &io::Error) -> Failed {
    Failed::trouble(format!(
        "cannot write traces to {}: {error}; choose another folder with --out, or --traces none",
        plan.traces.folder.display()
    ))
}

/// Reports events to people and to programs.
struct Reporter<'a> {
    plan: &'a Plan,
    /// Whether the next failure is explained at once, if the campaign goes on.
    explains_early: bool,
    /// The same for the next run that fails its test. The first failure may only have broken a rule.
    explains_failed_test: bool,
    human: Human,
    json: Option<Json<io::Stdout>>,
    /// None if results are not stored, or if storing one has failed.
    store: Option<Store>,
    /// None if there is nothing to compare or save.
    gate: Option<Gate>,
    /// Whether a trace, a result or a report could not be written.
    lost_something: bool,
}

impl<'a> Reporter<'a> {
    fn new(plan: &'a Plan, store: Option<Store>, gate: Option<Gate>, before: u64) -> Reporter<'a> {
        let runs = plan.runs().map(|runs| runs - before);
        let mut human = Human::new(runs, plan.progress, plan.quiet, plan.verbose, plan.replay.clone())
            .testing(&plan.subject.name)
            .checking(plan.rules.watching);
        if plan.progress_lines {
            human = human.with_progress_lines();
        }
        if plan.is_check {
            human = human.with_checklist();
        }
        let json = plan.json.then(|| Json::new(io::stdout(), plan.replay.clone()));
        Reporter {
            plan,
            explains_early: false,
            explains_failed_test: false,
            human,
            json,
            store,
            gate,
            lost_something: false,
        }
    }

    /// A verdict on the submission takes precedence over problems of the environment.
    fn exit(&self, summary: &Summary, comparison: Option<&Comparison>, interrupted: bool) -> Exit {
        let json_error = self.json.as_ref().and_then(Json::error);
        if let Some(error) = json_error {
            output::warning(&format!("cannot write JSON to stdout: {error}; the summary above is complete"));
        }
        let are_failures_known =
            self.plan.gate.allow_known && comparison.is_some_and(|comparison| !comparison.has_more_problems());
        if interrupted {
            Exit::Interrupted
        } else if summary.failed() > 0 && !are_failures_known {
            Exit::Failed
        } else if comparison.is_some_and(|comparison| comparison.verdict() == Verdict::Worse) {
            Exit::Worse
        } else if self.lost_something || json_error.is_some() {
            Exit::Trouble
        } else {
            Exit::Passed
        }
    }
}

impl Reporter<'_> {
    /// Reports the comparison with the baseline, if there is one.
    fn compared(&mut self, comparison: Option<&Comparison>, plan: &Plan) {
        let Some(comparison) = comparison else { return };
        self.json.iter_mut().for_each(|json| json.comparison(comparison));
        self.human.begin("");
        if !comparison.failures.shared.is_empty() && !comparison.has_more_problems() {
            self.human.begin(if plan.gate.allow_known {
                "the baseline has these problems, too, so --allow-known lets them pass"
            } else {
                "the baseline has failures, too; with --allow-known, only new or more frequent problems fail"
            });
        }
        // Scripts read the verdict of the comparison from the last line.
        let text = comparison_text(comparison, plan.verbose, plan.quiet, &plan.replay);
        self.human.line(&format!("{} · tested {}", text.trim_end(), plan.subject.name));
    }

    /// Shows what has become of the mistakes of the previous campaign. This is only a help, so a damaged one is no error.
    fn show_fixes(&self, previous: &StoredCampaign, summary: &Summary) {
        let Ok(before) = previous.progress() else { return };
        let text = fixes_text(&previous.folder, &before.summary, summary, self.plan.rules.watching);
        text.lines().for_each(|line| self.human.line(line));
    }

    /// Returns whether the summary is still some seconds away.
    fn goes_on(&self, summary: &Summary) -> bool {
        let left = self.plan.runs().map(|runs| runs.saturating_sub(summary.played()) as f64);
        let cpu: f64 = summary.tests.iter().map(|test| test.cpu.as_secs_f64()).sum();
        let is_long = left.is_none_or(|left| left * cpu / summary.played() as f64 > SOON * self.plan.jobs as f64);
        is_long && self.plan.max_failures != Some(1)
    }

    /// Stores a result. Stops after the first error, because the file may now end with an incomplete line.
    fn keep(&mut self, result: &RunResult) {
        let Some(store) = &mut self.store else { return };
        if let Err(error) = store.append(result) {
            let folder = store.folder().display();
            self.human.line(&format!(
                "error: cannot store results in {folder}: {error}; the campaign continues, but its further results are not stored\n"
            ));
            (self.store, self.lost_something) = (None, true);
        }
    }

    /// Compares and saves the campaign, if requested. An error does not change the verdict on the submission.
    fn close_gate(&mut self, summary: &Summary) -> Option<Comparison> {
        self.gate.take()?.close(summary.is_incomplete()).unwrap_or_else(|failed| {
            output::error(&failed.message);
            self.lost_something = true;
            None
        })
    }

    fn add_coverage(&mut self, file: &Path, profile: &str, text: &str) {
        self.human.begin(text);
        let name = quoted(&file.display().to_string());
        if let Err(error) = write_whole(file, profile.as_bytes()) {
            output::error(&format!("cannot write {name}: {error}; choose another file with --coverage=FILE"));
            self.lost_something = true;
        } else {
            self.human.begin(&format!("to see it, within your module: go tool cover -html={name}"));
        }
    }

    /// Asks `go vet`, and shows and stores its remarks.
    fn add_vet(&mut self, summary: &mut Summary) {
        let remarks = self.plan.subject.vet();
        if !remarks.is_empty() {
            self.human.line(&format!("\n{}", vet_text(&remarks).trim_end()));
            summary.locations.set_vet(remarks);
            self.keep_locations(summary);
        }
    }

    fn keep_locations(&mut self, summary: &Summary) {
        let Some(Err(error)) = self.store.as_ref().map(|store| store.add_locations(&summary.locations)) else { return };
        self.human.line(&format!("error: cannot store the source lines of the findings: {error}\n"));
        self.lost_something = true;
    }

    /// Stores in the campaign's folder why the campaign ended.
    fn end(&mut self, summary: &Summary) {
        let Some(Err(error)) = self.store.as_mut().map(|store| store.set_ending(summary.ending)) else { return };
        self.human.line(&format!("error: cannot save why the campaign ended: {error}\n"));
        self.lost_something = true;
    }
}

impl Listener for Reporter<'_> {
    fn run_finished(&mut self, result: &RunResult, summary: &Summary) {
        self.human.run(result, summary);
        self.keep(result);
        self.gate.iter_mut().for_each(|gate| gate.add(result));
        if let Some(json) = &mut self.json {
            json.run(result);
        }
        let is_first_error = !result.run.outcome.passed() && std::mem::take(&mut self.explains_early);
        let is_first_failed_test =
            result.run.checks_met == Some(false) && std::mem::take(&mut self.explains_failed_test);
        if (is_first_error || is_first_failed_test) && self.goes_on(summary) {
            self.human.line(&first_cause(self.plan, result));
        }
    }

    fn planned(&mut self, summary: &Summary) {
        let Some(Err(error)) = self.store.as_mut().map(|store| store.set_iterations(summary)) else { return };
        self.human.line(&format!("error: cannot store the number of runs: {error}\n"));
        self.lost_something = true;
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
    }
}
