//! `raftlab test` and `raftlab check`: runs a campaign and reports the results.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

use super::early_report::EarlyReport;
use super::revisit::Answers;
use super::shrink::{Destination, FailedRun, shrink_to};
use super::{report, until_new};
use crate::gate::Comparison;
use crate::lab::Test;
use crate::memory::{Changes, Tracker};
use crate::report::internal::{
    Account, GateChanges, Human, Json, Prints, comparison_text, count, fixes_text, quoted, remarks_text,
    terminal_width, vet_text, wrap,
};
use crate::runner::internal::{
    Activity, Diagnosis, Effort, Explanation, Listener, Locations, Outlook, Phase, Progress, Request, RunResult,
    Summary, Symptom, Work, explain, play, write_whole,
};
use crate::verdict::{Context, Status, Verdict};
use crate::workflow::campaign::estimate;
use crate::workflow::campaign::gate::Gate;
use crate::workflow::campaign::memory::Memory;
use crate::workflow::campaign::plan::{Plan, Screen};
use crate::workflow::campaign::results::Results;
use crate::workflow::campaign::revisit::{Findings, Revisit};
use crate::workflow::campaign::steps::{Campaign, Finished, Start};
use crate::workflow::error::{Exit, Failed};
use crate::workflow::folders::runs;
use crate::workflow::output;
use crate::workflow::workers::cores;

/// Real time that `--shrink` takes at most for each cause.
const SHRINK_TIME: Duration = Duration::from_secs(60);

/// Maximum number of mistakes that `--shrink` writes a test for.
const SHRUNK: usize = 5;

pub(super) fn run(plan: Plan) -> Result<Exit, Failed> {
    let (campaign, Start { progress, results, mut memory, tracker, revisit }) = Campaign::open(plan)?;
    let plan = &campaign.plan;
    let mut reporter = Reporter::new(&campaign, results, &progress, tracker, revisit);
    reporter.show_plan();

    let mut finished = campaign.run(progress, reporter.human.bar(), &mut reporter)?;
    reporter.keep_interrupted(&mut finished.summary);
    reporter.store(|results| results.set_ending(&finished.summary));
    // The gate decides which runs show the problems, so it comes before the search for their lines.
    let mut gate = reporter.results.take_gate();
    let comparison = gate.as_mut().and_then(|gate| reporter.compare(gate, &mut finished.summary));
    reporter.locate(&mut finished.summary);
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
    /// None unless it goes back to earlier problems.
    answers: Option<Answers<'a>>,
    /// None unless it is a check.
    phase: Option<Phase>,
    /// The time that its rounds will take.
    outlook: Outlook,
    /// The runs of a check in the order of their verdicts. These include the `held` ones, which wait for the slow machine.
    heard: Summary,
    /// Whether each of these comes from the cache, by its test and its iteration.
    held: BTreeMap<(usize, u64), bool>,
    /// Number of runs that an earlier command has stored.
    before: u64,
    /// Whether all problems and the statistics are shown. `check` and a gate have their last screen instead.
    shows_details: bool,
    early: EarlyReport<'a>,
    has_named_poll: bool,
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
        progress: &Progress,
        tracker: Tracker,
        revisit: Option<Revisit>,
    ) -> Reporter<'a> {
        let plan = &campaign.plan;
        let before = progress.played();
        let runs = plan.runs().map(|runs| runs - before);
        let mut human =
            Human::new(runs, plan.output.progress, plan.output.quiet, plan.output.verbose, plan.output.replay.clone())
                .testing(&plan.subject.name)
                .checking(plan.selection.rules.watching);
        if plan.output.progress_lines {
            human = human.with_progress_lines();
        }
        if plan.output.has_answer() {
            human = human.for_check(&progress.summary);
        }
        let json = plan.output.json.then(|| Json::new(output::reserved_stdout(), plan.output.replay.clone()));
        let shows_details = matches!(plan.output.screen, Screen::Summary) || plan.output.verbose || plan.output.quiet;
        Reporter {
            campaign,
            results,
            tracker,
            answers: revisit.map(|revisit| Answers::new(plan, revisit)),
            phase: None,
            outlook: Outlook::default(),
            heard: progress.summary.clone(),
            held: BTreeMap::new(),
            before,
            shows_details,
            early: EarlyReport::new(campaign),
            has_named_poll: false,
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
        if let Some(answers) = &self.answers {
            answers.announce(&self.human);
        }
    }

    fn has_only_gone_back(&self) -> bool {
        self.answers.as_ref().is_some_and(|answers| answers.revisit.ends_check())
    }

    /// Adds the source lines of all findings.
    fn locate(&mut self, summary: &mut Summary) {
        // After Ctrl-C, only these examples have lines.
        summary.symptoms.take_earliest_of(&self.heard.symptoms);
        let known = std::mem::take(&mut self.early.lines.found);
        self.human.explaining(|| self.campaign.locate(summary, known));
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
        let is_complete = !self.has_only_gone_back() && self.phase != Some(Phase::ReportedRuns);
        memory.conclude(&mut self.tracker, summary, &self.campaign.plan, is_complete, self.campaign.is_interrupted())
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

    /// Shows a run of a check, and explains as much as its phase allows.
    fn hear(&mut self, result: &RunResult, summary: &Summary, phase: Phase) {
        self.heard.add(result);
        let place = summary.place_of(result);
        let cached = self.held.iter().filter(|((test, _), is_cached)| *test == place && **is_cached);
        self.heard.tests[place].cached = summary.tests[place].cached + cached.count() as u64;
        self.human.list_run(result, &self.heard);
        if let Some(answers) = &mut self.answers {
            answers.add_run(&self.human, &self.tracker, result);
        }
        if phase >= Phase::OtherFailures {
            self.early.locate_all(&self.human, &self.heard);
        }
        if phase >= Phase::FirstFailure && !result.run.outcome.passed() {
            self.early.explain_leading(&self.human, &self.heard);
        }
        self.early.show_pending(&self.human);
    }

    fn name_costly_poll(&mut self) {
        if !self.has_named_poll
            && let Some(place) = self.campaign.plan.subject.costly_poll()
        {
            self.has_named_poll = true;
            let note = format!(
                "note: the loop at {} wakes up about every millisecond. That is no error, but it makes these runs \
                 slow. Sleep for 10 ms there, or wait for a channel or a sync.Cond.",
                place.escape_debug()
            );
            self.human.begin(&wrap(&note, terminal_width(), 2));
        }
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
        let plan = &self.campaign.plan;
        let used = plan.subject.used_files();
        self.store(|results| results.add(result, &used));
        if let Some(json) = &mut self.json {
            json.write_run(result);
        }
        self.tracker.add(result);
        self.name_costly_poll();
        if let Some(phase) = self.phase {
            // The slow machine only replaces a result if it has found a new error.
            let was_held = self.held.remove(&(summary.place_of(result), result.iteration)).is_some();
            if !was_held || result.seed.is_of_slow_machine() {
                self.hear(result, summary, phase);
            }
            return;
        }
        if self.early.locate_all(&self.human, summary) && plan.schedule.until_new {
            self.has_found_new |= until_new::has_found(&self.tracker, plan, summary, &self.early.lines.found);
        }
        self.early.show_first_failure(&self.human, result, summary);
    }

    fn run_held(&mut self, result: &RunResult, is_cached: bool, summary: &Summary) {
        self.held.insert((summary.place_of(result), result.iteration), is_cached);
        self.name_costly_poll();
        self.hear(result, summary, Phase::Verdict);
    }

    fn run_interrupted(&mut self, result: RunResult) {
        self.interrupted.push(result);
    }

    fn has_found_failure(&self) -> bool {
        self.has_found_new
    }

    fn begins(&mut self, phase: Phase, _: &Summary) -> bool {
        self.phase = Some(phase);
        // A check that ends early explains the rest on its last screen.
        if self.has_only_gone_back() && !matches!(phase, Phase::ReportedRuns | Phase::FirstFailure | Phase::Fixes) {
            return false;
        }
        match phase {
            Phase::FirstFailure => {
                self.early.explain_leading(&self.human, &self.heard);
                if let Some(answers) = &mut self.answers {
                    let (locations, interrupted) = (&mut self.early.lines.found, &*self.campaign.interrupted);
                    let findings = &mut Findings { summary: &self.heard, locations, interrupted };
                    self.human.explaining(|| answers.look_for_first_problem(&self.human, &mut self.tracker, findings));
                }
            }
            Phase::Verdict => {
                self.early.show_pending(&self.human);
                self.human.await_verdict(&self.heard);
            }
            Phase::Fixes => self.early.show_pending(&self.human),
            Phase::OtherFailures => _ = self.early.locate_all(&self.human, &self.heard),
            Phase::ReportedRuns | Phase::SlowMachine | Phase::MoreSeeds => {}
        }
        true
    }

    fn request(&mut self, _: &Summary, spent: Work) -> Option<Request> {
        let (answers, phase) = (self.answers.as_mut()?, self.phase?);
        let (locations, interrupted) = (&mut self.early.lines.found, &*self.campaign.interrupted);
        let findings = &mut Findings { summary: &self.heard, locations, interrupted };
        let ask = || answers.request(&self.human, phase, &mut self.tracker, findings, spent);
        let request = self.human.doing("going back to earlier problems", ask);
        self.expects(self.outlook);
        request
    }

    fn expects(&mut self, outlook: Outlook) {
        self.outlook = outlook;
        let plan = &self.campaign.plan;
        let work = self.answers.as_ref().map_or(0, |answers| answers.revisit.work_left(plan, &self.tracker));
        // A unit of work takes about a nanosecond.
        let fixes = Duration::from_nanos(work / plan.schedule.jobs.min(cores()) as u64);
        let rounds = if self.has_only_gone_back() { Outlook::default() } else { outlook };
        self.human.expect(Outlook { in_all: rounds.in_all + fixes, ..rounds });
    }

    fn working(&mut self, activities: &[Activity]) {
        self.human.show_activities(activities);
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
        self.early.show_pending(&self.human);
    }
}
