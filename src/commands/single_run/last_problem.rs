//! Finds the run that shows a problem of the last results, so that nobody has to type a seed.

use std::path::Path;

use super::args::RunArgs;
use crate::analysis::diagnosis::Diagnosis;
use crate::commands::campaign::args::StoredOptions;
use crate::commands::open_problems::OpenProblems;
use crate::project::dirs::history::campaigns_of;
use crate::project::dirs::runs::RUNS;
use crate::project::error::CommandError;
use crate::project::solution::{BuiltIn, Solution, find_solution};
use crate::report::console;
use crate::report::count;
use crate::runner::{CampaignManifest, Finding, FindingGroup, RuleSettings, StoredCampaign};
use crate::sim::base::Seed;
use crate::tester::lab::Test;

pub(super) struct LastProblem {
    pub(super) example: FindingGroup,
    pub(super) diagnosis: Diagnosis,
    pub(super) is_error: bool,
    /// The rules of all findings that belong to the problem.
    pub(super) rules: Vec<String>,
    pub(super) campaign: StoredCampaign,
}

/// Returns the problem with this number, counted from 1. Adds its seed and its campaign's options to `args`.
pub(super) fn find(number: usize, args: &mut RunArgs, own: BuiltIn<'_>) -> Result<LastProblem, CommandError> {
    const OTHER_RUNS: &str = "For any other run, name a test and its --seed or --iteration";
    let Some((campaign, summary)) = OpenProblems::of(&*find_solution(&args.solution, own)?)?.last else {
        return Err(CommandError::usage(format!("the last results are gone: run `raftlab check` first. {OTHER_RUNS}")));
    };
    let (problems, folder) = (summary.problems(), campaign.folder.display());
    let Some(problem) = number.checked_sub(1).and_then(|place| problems.get(place)) else {
        let all = count(problems.len() as u64, "problem");
        return Err(CommandError::usage(format!(
            "there is no problem {number}: the last results, in {folder}, have {all}. {OTHER_RUNS}"
        )));
    };
    let result = &problem.lead().result;
    add_options(args, &campaign)?;
    args.seed = Some(result.seed);
    // The user may have interrupted the campaign because this run would not end.
    args.end_hangs |= result.needs_end_of_hangs() || summary.has_interrupted_runs;
    // A copy with probes repeats the command of its original, which has already said this.
    if crate::lang::rust::probes::table().is_none() {
        let (all, test, seed) = (problems.len(), result.test.path(), result.seed);
        console::note(&format!("problem {number} of {all} in {folder}: `{test} --seed {seed}`"));
    }
    Ok(LastProblem {
        example: problem.lead().clone(),
        diagnosis: problem.diagnosis().clone(),
        is_error: problem.is_error,
        rules: problem.all_groups().map(|group| group.finding.rule.clone()).collect(),
        campaign,
    })
}

fn add_options(args: &mut RunArgs, campaign: &StoredCampaign) -> Result<(), CommandError> {
    let StoredOptions { solution, lab, rules } = StoredOptions::of(campaign)?;
    args.solution.reference_raft |= solution.reference_raft;
    args.solution.go_version = args.solution.go_version.take().or(solution.go_version);
    if args.lab.options().is_empty() {
        args.lab = lab;
    }
    if args.rules.is_default() {
        args.rules = rules;
    }
    Ok(())
}

/// Returns how a run has failed in the last campaign, and that campaign, if that has had another program than `subject`,
/// but the same `go` and `rules`.
pub(super) fn failure_before_change(
    solution: &dyn Solution,
    test: &Test,
    seed: Seed,
    go: &str,
    rules: RuleSettings,
) -> Option<(Finding, CampaignManifest)> {
    let campaign = last_campaign(solution).filter(|campaign| {
        let manifest = &campaign.manifest;
        let has_same_options =
            manifest.go_version() == Some(go) && manifest.has_reference_raft() == solution.has_reference_raft();
        has_same_options && manifest.rules == rules.to_string() && solution.differs_from(campaign)
    })?;
    let mut failure = None;
    let read = campaign.read_runs(|result| {
        if result.seed == seed && result.test.path() == test.path() {
            failure = result.run.outcome.finding().cloned();
        }
    });
    Some((read.ok().and(failure)?, campaign.manifest))
}

fn last_campaign(solution: &dyn Solution) -> Option<StoredCampaign> {
    campaigns_of(Path::new(RUNS), solution.sources().as_deref(), solution.name()).next()
}
