//! Ends `raftlab test`, `check` and `gate`: shows the outcome, writes the reports, and chooses the exit code.

mod experiment;
pub(crate) mod resume;

use std::cell::RefCell;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

use super::report;
use super::shrink::{RunToShrink, ShrunkTestPath, shrink_to};
use crate::analysis::explain::{Explanation, explain};
use crate::analysis::shrink::ShrinkSettings;
use crate::analysis::verdict::{CampaignStatus, Verdict, VerdictContext};
use crate::commands::campaign::plan::{Plan, SummaryLayout};
use crate::commands::campaign::recorder::{AttemptedExtent, CampaignRecorder, CommandOutcome};
use crate::commands::campaign::steps::{Campaign, FinishedCampaign};
use crate::commands::campaign::until_new;
use crate::lang::source::Listing;
use crate::project::dirs::runs;
use crate::project::error::{CommandError, Exit};
use crate::report::console;
use crate::report::list::ReplayHint;
use crate::report::{
    GateChanges, Heading, JsonLinesWriter, LastPrints, NextGate, NextSteps, ProblemPage, ReportInput, Summary,
    SummaryResults, TerminalReporter, comparison_parts, count, fixes_text, quoted, remarks_text, terminal_width,
};
use crate::runner::{FindingGroup, RunResult, run_once, write_whole};
use resume::ResumeCommand;

/// Real time that `--shrink` takes at most for each cause.
const SHRINK_TIME: Duration = Duration::from_secs(60);

/// Maximum number of mistakes that `--shrink` writes a test for.
const SHRUNK: usize = 5;

pub(crate) fn conclude(outcome: CommandOutcome, resume: Option<ResumeCommand>) -> Result<Exit, CommandError> {
    let CommandOutcome {
        campaign,
        finished,
        extent,
        changes,
        comparison,
        has_same_code,
        reach,
        is_accepted,
        has_old_course_errors,
        next_gate,
        mut recorder,
    } = outcome;
    let (plan, comparison) = (&campaign.plan, comparison.as_ref());
    let FinishedCampaign { manifest, summary, failed_build, .. } = &finished;
    let context = VerdictContext {
        comparison,
        allows_known: plan.output.allows_known(),
        is_accepted,
        has_old_course_errors,
        is_interrupted: campaign.is_interrupted(),
        changes: Some(changes),
    };
    let verdict = Verdict::new(summary, context);
    let account = ReportInput { manifest, summary, replay: &plan.output.replay, comparison, verdict };
    let verdict = &account.verdict;

    // Before the runs, the prints themselves would bury this.
    plan.solution.warn_of_untraced_prints();
    show_findings(&campaign, &finished, verdict, &mut recorder);
    if let Some(json) = &mut recorder.json {
        json.write_summary(summary, verdict);
        comparison.inspect(|comparison| json.comparison(comparison));
    }
    if plan.output.shrinks {
        shrink_problems(&campaign, verdict);
    }
    recorder.lost_something |= !report::write(&plan.output.reports, &account);
    let gate = comparison.map(|comparison| GateChanges { comparison, has_same_code, reach: reach.as_ref() });
    let last_line = gate.map(|gate| show_comparison(plan, gate, &recorder.reporter));
    if plan.output.quiet {
        recorder.reporter.show_results(verdict, Some((recorder.before, finished.elapsed)), Some(&campaign.traces));
        if let Some(next) = &next_gate {
            console::say(&next.line());
        }
    } else {
        show_summary(&campaign, &finished, verdict, &recorder, heading(plan, extent, gate), resume, next_gate.as_ref());
    }
    // Scripts read the verdict of a comparison from the last line.
    let tested = plan.solution.full_name();
    match &last_line {
        Some(verdict) => console::say(&format!("{verdict} · tested {tested}")),
        None if plan.output.shows_details() => recorder.reporter.begin(&format!("tested {tested}")),
        None => plan.solution.say_if_reference(),
    }
    if let Some(failed) = failed_build {
        return Err(failed.clone());
    }
    Ok(exit(&campaign, &recorder, verdict.status))
}

/// Shows all that comes before the summary. The reports come last, so that a reader who scrolls up finds them first.
fn show_findings(
    campaign: &Campaign,
    finished: &FinishedCampaign,
    verdict: &Verdict<'_>,
    recorder: &mut CampaignRecorder,
) {
    let (plan, FinishedCampaign { summary, coverage, .. }, reporter) = (&campaign.plan, finished, &recorder.reporter);
    if plan.output.shows_details() {
        reporter.show_table(verdict);
    }
    if let (Some(file), Some((profile, text))) = (&plan.output.coverage, coverage) {
        reporter.begin(text);
        recorder.lost_something |= !write_coverage(file, profile, reporter);
    }
    if let (Some(most), Some(first)) = (plan.output.prints, verdict.problems.first())
        && !summary.has_interrupted_runs
    {
        reporter.line(&prints_before(plan, first.lead(), most));
    }
    if plan.output.shows_details() {
        let repeat = if plan.can_be_found() { ReplayHint::ByNumber } else { ReplayHint::BySeed };
        reporter.problems(verdict, repeat, |symptom| explain_symptom(campaign, symptom));
    }
    reporter.show_vet(summary);
    if plan.schedule.until_new {
        if let Some(place) = new_problem(plan, verdict, recorder) {
            reporter.begin(&until_new::report(&recorder.tracker, plan, verdict, place));
        }
    } else if plan.output.shows_details() && !plan.storage.resume {
        let changes = fixes_text(recorder.history.previous.as_deref(), verdict);
        changes.strip_suffix('\n').inspect(|changes| reporter.begin(&format!("\n{changes}")));
    }
    if let Some(folder) = recorder.results.dir().filter(|_| campaign.traces.path().is_none()) {
        reporter.begin(&format!("results in {}", folder.display()));
    }
}

/// Returns the place of the problem at which `--until-new` has ended.
fn new_problem(plan: &Plan, verdict: &Verdict<'_>, recorder: &CampaignRecorder) -> Option<usize> {
    plan.schedule.until_new.then(|| until_new::first_new(&recorder.tracker, plan, &verdict.problems)).flatten()
}

/// Shows what has changed. Returns the verdict for the last line.
fn show_comparison(plan: &Plan, gate: GateChanges<'_>, reporter: &TerminalReporter) -> String {
    let comparison = gate.comparison;
    if !plan.output.shows_details() {
        remarks_text(comparison).iter().for_each(|remark| reporter.begin(remark));
        return gate.verdict();
    }
    reporter.begin("");
    let has_only_known = !comparison.failures.shared.is_empty() && !comparison.has_more_problems();
    if has_only_known && !plan.output.allows_known() {
        reporter.begin("the baseline has failures, too; with --allow-known, only new or more frequent problems fail");
    }
    let [changes, verdict] = comparison_parts(comparison, plan.output.verbose, &plan.output.replay);
    reporter.begin(&changes);
    verdict
}

fn heading<'a>(plan: &'a Plan, extent: AttemptedExtent, gate: Option<GateChanges<'a>>) -> Heading<'a> {
    let only_confirms = plan.schedule.going_back.is_some_and(|how| how.only_confirms);
    match &plan.output.screen {
        SummaryLayout::Summary => Heading::Test,
        SummaryLayout::Gate => Heading::Gate(gate),
        SummaryLayout::Answer(outline) if extent != AttemptedExtent::EarlierProblems => Heading::Check(outline),
        SummaryLayout::Answer(_) if only_confirms => {
            Heading::EarlyEnd("This check only reran the tests of earlier problems.")
        }
        SummaryLayout::Answer(_) => Heading::EarlyEnd(
            "The first problem is still there, so the check ends here. To run all tests anyway, add --no-fail-fast.",
        ),
    }
}

fn show_summary(
    campaign: &Campaign,
    FinishedCampaign { summary, elapsed, failed_build, .. }: &FinishedCampaign,
    verdict: &Verdict<'_>,
    recorder: &CampaignRecorder,
    heading: Heading<'_>,
    resume: Option<ResumeCommand>,
    next_gate: Option<&NextGate>,
) {
    let plan = &campaign.plan;
    // Ctrl-C during the experiment leaves the campaign complete.
    let is_interrupted = campaign.is_interrupted();
    let mut notes = Vec::new();
    if matches!(heading, Heading::Check(_)) && failed_build.is_none() {
        notes.extend(experiment::run(campaign, verdict).into_iter().next());
    }
    if let remarks @ [_, ..] = summary.diagnoses.vet() {
        notes.push(format!("`go vet` has {}, above.", count(remarks.len() as u64, "warning")));
    }
    if matches!(heading, Heading::Test) && summary.differences.without_code.is_empty() {
        notes.extend(parts_without_code(plan));
    }
    let new_problem = new_problem(plan, verdict, recorder);
    if plan.schedule.until_new && new_problem.is_none() {
        notes.push(format!("No new problem in {}.", count(summary.run_count(), "run")));
    }
    let can_resume = is_interrupted && summary.is_incomplete() && recorder.results.dir().is_some();
    // Parsing a crate takes a moment.
    let listing = if verdict.problems.is_empty() { Listing::default() } else { plan.solution.listing() };
    let answer = Summary {
        page: ProblemPage::new(terminal_width(), &listing),
        heading,
        results: SummaryResults {
            verdict,
            rules: plan.selection.rules.watching,
            replay: &plan.output.replay,
            time: Some((recorder.before, *elapsed)),
            traces: Some(&campaign.traces),
            verbose: plan.output.verbose,
        },
        is_interrupted,
        shows_details: plan.output.shows_details(),
        early_problem: recorder.reporter.kept_report(),
        new_problem,
        notes,
        next: NextSteps {
            selection: &plan.selection.arguments,
            has_added_x_tests: plan.selection.adds_x_tests,
            solution_options: plan.can_be_found().then_some(&plan.selection.solution_options),
            wider_check: plan.selection.wider_check.as_deref(),
            resume: resume.filter(|_| can_resume).map(|resume| resume.command(plan)),
            gate: next_gate,
        },
    };
    console::say(&format!("\n{}", answer.text()));
}

/// Names the parts that `raftlab test` without names has left out. A check has a table for that.
fn parts_without_code(plan: &Plan) -> Option<String> {
    let is_tested = |part: &str| plan.selection.tests.iter().any(|planned| planned.test.info.part == part);
    let missing = plan.selection.not_started.iter().filter(|test| !test.info.is_x_test());
    let mut parts = Vec::from_iter(missing.map(|test| test.info.part.as_str()).filter(|part| !is_tested(part)));
    parts.dedup();
    (!parts.is_empty())
        .then(|| format!("Your solution has no code for {}, so those tests did not run.", parts.join(" ")))
}

/// Returns whether the file was written.
fn write_coverage(file: &Path, profile: &str, reporter: &TerminalReporter) -> bool {
    let name = quoted(&file.display().to_string());
    let written = runs::prepare_coverage(file).and_then(|()| write_whole(file, profile.as_bytes()));
    match &written {
        Ok(()) => reporter.begin(&format!("to see it, within your module: go tool cover -html={name}")),
        Err(error) => {
            console::error(&format!("cannot write {name}: {error}; choose another file with --coverage=FILE"))
        }
    }
    written.is_ok()
}

/// A verdict on the submission takes precedence over problems of the environment.
fn exit(campaign: &Campaign, recorder: &CampaignRecorder, status: CampaignStatus) -> Exit {
    let json_error = recorder.json.as_ref().and_then(JsonLinesWriter::error);
    if let Some(error) = json_error {
        console::warning(&format!("cannot write JSON to stdout: {error}; the summary above is complete"));
    }
    match Exit::of(status) {
        _ if campaign.is_interrupted() => Exit::Interrupted,
        Exit::Passed if recorder.lost_something || json_error.is_some() => Exit::Environment,
        exit => exit,
    }
}

/// Returns the run that shows a symptom, unless its outcome is another finding.
fn failed_run(plan: &Plan, symptom: &FindingGroup) -> Option<RunToShrink> {
    let RunResult { test, seed, run, .. } = &symptom.result;
    let planned = plan.selection.tests.iter().find(|planned| planned.test.info == *test)?;
    let config = plan.config();
    let is_outcome = run.outcome.finding() == Some(&symptom.finding);
    is_outcome.then(|| RunToShrink { test: planned.test.clone(), config, seed: *seed })
}

/// Returns the explanation of the run that shows a symptom.
fn explain_symptom(campaign: &Campaign, symptom: &FindingGroup) -> Option<Explanation> {
    let Campaign { plan, interrupted, .. } = campaign;
    if plan.schedule.verdict_only {
        return None;
    }
    let RunToShrink { test, config, seed } = failed_run(plan, symptom)?;
    explain(&test, config, seed, &symptom.result.run, plan.schedule.step_timeout, interrupted)
}

/// Repeats the run that shows a symptom, and returns the last lines that the solution has printed before it.
fn prints_before(plan: &Plan, FindingGroup { result, finding, .. }: &FindingGroup, most: usize) -> String {
    let planned = plan.selection.tests.iter().find(|planned| planned.test.info == result.test);
    let Some(planned) = planned.filter(|_| result.run.events > 0) else {
        return format!("This run does not end. Its trace has your prints: {}", plan.output.replay.of_run(result));
    };
    let prints = Rc::new(RefCell::new(LastPrints::new(finding.at, most)));
    run_once(&planned.test, plan.config(), result.seed, Some(prints.clone()), None);
    prints.borrow().text(&result.test.path())
}

/// Writes the smallest test for each of the first problems, until the user interrupts the search.
fn shrink_problems(campaign: &Campaign, verdict: &Verdict<'_>) {
    let Campaign { plan, interrupted, .. } = campaign;
    let folder = if plan.storage.keeps_results { &plan.storage.traces.folder } else { Path::new("") };
    let effort =
        ShrinkSettings { jobs: plan.schedule.jobs, time_budget: SHRINK_TIME, interrupted: interrupted.clone() };
    let causes = verdict.problems.iter().filter_map(|problem| failed_run(plan, problem.lead())).take(SHRUNK);
    for failed in causes.take_while(|_| !campaign.is_interrupted()) {
        let (test, seed) = (failed.test.path(), failed.seed);
        console::say(&format!("\nshrinking {test} --seed {seed}"));
        if let Err(error) =
            shrink_to(&ShrunkTestPath::Folder(folder), &failed, &effort, plan.solution.has_reference_raft())
        {
            console::warning(&error.message);
        }
    }
}
