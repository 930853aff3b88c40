//! The further runs with which a command follows up its problems. They are only a help, so no error changes the verdict.

use std::cell::RefCell;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

use crate::analysis::diagnosis::Problem;
use crate::analysis::explain::{Explanation, explain};
use crate::analysis::shrink::ShrinkSettings;
use crate::analysis::verdict::Verdict;
use crate::commands::campaign::experiment::ReferenceRaftTrial;
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::steps::Campaign;
use crate::commands::shrink::{RunToShrink, ShrunkTestPath, shrink_to};
use crate::project::error::CommandError;
use crate::report::{EXPLAINED, LastPrints, Notice, ReplayCommand, experiment_line, experiment_text};
use crate::runner::{CampaignManifest, FindingGroup, RunResult, run_once};

/// Real time that `--shrink` takes at most for each problem.
const SHRINK_TIME: Duration = Duration::from_secs(60);

/// Maximum number of problems that `--shrink` writes a test for.
const SHRUNK: usize = 5;

/// Returns the run that shows a symptom, unless its outcome is another finding.
fn failed_run(plan: &Plan, symptom: &FindingGroup) -> Option<RunToShrink> {
    let RunResult { test, seed, run, .. } = &symptom.result;
    let planned = plan.selection.tests.iter().find(|planned| planned.test.info == *test)?;
    let config = plan.config();
    let is_outcome = run.outcome.finding() == Some(&symptom.finding);
    is_outcome.then(|| RunToShrink { test: planned.test.clone(), config, seed: *seed })
}

/// Explains the runs of the first problems, for `--verbose`.
pub(super) fn explanations(
    Campaign { plan, interrupted, .. }: &Campaign,
    verdict: &Verdict<'_>,
) -> Vec<Option<Explanation>> {
    if !plan.output.verbosity.is_verbose || plan.schedule.verdict_only {
        return Vec::new();
    }
    let explain_run = |symptom: &FindingGroup| {
        let RunToShrink { test, config, seed } = failed_run(plan, symptom)?;
        explain(&test, config, seed, &symptom.result.run, plan.schedule.step_timeout, interrupted)
    };
    verdict.problems.iter().take(EXPLAINED).map(Problem::lead).map(explain_run).collect()
}

/// Repeats the run that shows a symptom, and returns the last lines that the solution has printed before it.
pub(super) fn prints_before(plan: &Plan, FindingGroup { result, finding, .. }: &FindingGroup, most: usize) -> Notice {
    let planned = plan.selection.tests.iter().find(|planned| planned.test.info == result.test);
    let Some(planned) = planned.filter(|_| result.run.events > 0) else {
        return Notice::EndlessPrints { command: plan.output.replay.of_run(result) };
    };
    let prints = Rc::new(RefCell::new(LastPrints::new(finding.at, most)));
    run_once(&planned.test, plan.config(), result.seed, Some(prints.clone()), None);
    Notice::Requested(prints.borrow().text(&result.test.path()))
}

/// Writes the smallest test for each of the first problems, until the user interrupts the search.
pub(super) fn shrink_problems(campaign: &Campaign, verdict: &Verdict<'_>) {
    let Campaign { plan, interrupted, .. } = campaign;
    let folder = if plan.storage.keeps_results { &plan.storage.traces.folder } else { Path::new("") };
    let effort =
        ShrinkSettings { jobs: plan.schedule.jobs, time_budget: SHRINK_TIME, interrupted: interrupted.clone() };
    let causes = verdict.problems.iter().filter_map(|problem| failed_run(plan, problem.lead())).take(SHRUNK);
    for failed in causes.take_while(|_| !campaign.is_interrupted()) {
        plan.reporter.notice(Notice::Shrinking { test: failed.test.path(), seed: failed.seed.to_string() });
        if let Err(error) =
            shrink_to(&ShrunkTestPath::Folder(folder), &failed, &effort, plan.solution.has_reference_raft())
        {
            plan.reporter.notice(Notice::Warning(error.message));
        }
    }
}

/// Tries failed tests of services with the reference Raft. Returns the counts of the first test, for the summary.
pub(super) fn try_reference_raft(campaign: &Campaign, verdict: &Verdict<'_>) -> Option<Notice> {
    let trials = ReferenceRaftTrial::all(&campaign.plan, verdict);
    let is_unwritten = verdict.problems.first().is_some_and(Problem::is_unwritten);
    if trials.is_empty() || is_unwritten || campaign.is_interrupted() {
        return None;
    }
    let (reporter, mut first) = (&campaign.plan.reporter, None);
    reporter.notice(Notice::TryingReferenceRaft);
    for trial in trials {
        let tried = run_trial(campaign, trial, &mut first);
        // Ctrl-C also ends Go's compiler, which is no error of the solution.
        if campaign.is_interrupted() {
            break;
        }
        if let Err(failed) = tried {
            reporter.notice(Notice::Text(format!("  {}", failed.message)));
        }
    }
    first
}

fn run_trial(
    campaign: &Campaign,
    mut trial: ReferenceRaftTrial<'_>,
    first: &mut Option<Notice>,
) -> Result<(), CommandError> {
    let plan = &campaign.plan;
    trial.build(plan)?;
    let options = [&plan.selection.options[..], &[CampaignManifest::REFERENCE_RAFT.to_owned()]].concat();
    let replay = ReplayCommand::of_this_program(&options);
    for test @ (_, own) in &trial.tests {
        let reference = trial.run(campaign, test).map_err(CommandError::environment)?;
        if reference.played > 0 {
            plan.reporter.notice(Notice::Text(experiment_text(own, &reference, &replay)));
            first.get_or_insert_with(|| Notice::Text(experiment_line(own, &reference)));
        }
    }
    if trial.left_out > 0 {
        plan.reporter.notice(Notice::NotTriedWithReferenceRaft(trial.left_out as u64));
    }
    Ok(())
}
