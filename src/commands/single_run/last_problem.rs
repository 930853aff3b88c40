//! Finds the run that shows an open problem of a solution, so that nobody has to type a seed.

use std::path::Path;

use super::args::RunArgs;
use crate::analysis::diagnosis::Diagnosis;
use crate::commands::campaign::failed::StoredOptions;
use crate::commands::campaign::open_problems::OpenProblems;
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
    /// The path of its run's test.
    pub(super) test: String,
    pub(super) finding: Finding,
    pub(super) is_error: bool,
    /// None if only an earlier campaign than the last has shown it.
    pub(super) shown: Option<(FindingGroup, Diagnosis, StoredCampaign)>,
}

/// Returns the problem with this number, counted from 1. Adds its seed and its campaign's options to `args`.
pub(super) fn find(number: usize, args: &mut RunArgs, own: BuiltIn<'_>) -> Result<LastProblem, CommandError> {
    let open = OpenProblems::of(&*find_solution(&args.solution, own)?)?;
    let (campaign, summary) = open.last.as_ref().map(|(campaign, summary)| (campaign, summary)).unzip();
    let (shown, earlier) = (summary.map(|summary| summary.problems()).unwrap_or_default(), open.earlier());
    let all = shown.len() + earlier.len();
    if !(1..=all).contains(&number) {
        let results = campaign.map(|campaign| format!(" The last results are in {}.", campaign.folder.display()));
        return Err(CommandError::usage(format!(
            "there is no problem {number}: this solution has {}.{} For any other run, name a test and its --seed or --iteration",
            count(all as u64, "open problem"),
            results.unwrap_or_default()
        )));
    }
    let (problem, seed, origin) = match shown.get(number - 1).zip(open.last.as_ref()) {
        Some((problem, (campaign, summary))) => {
            let example @ FindingGroup { result, finding, .. } = problem.lead();
            // The user may have interrupted the campaign because this run would not end.
            args.end_hangs |= result.needs_end_of_hangs() || summary.has_interrupted_runs;
            let shown = Some((example.clone(), problem.diagnosis().clone(), campaign.clone()));
            let found =
                LastProblem { test: result.test.path(), finding: finding.clone(), is_error: problem.is_error, shown };
            (found, result.seed, format!("in {}", campaign.folder.display()))
        }
        None => {
            let entry = earlier[number - 1 - shown.len()];
            let (test, finding) = (entry.reported().test.clone(), entry.reported_finding().clone());
            args.end_hangs = true;
            let found = LastProblem { test, finding, is_error: entry.is_error, shown: None };
            (found, entry.reported_seed(), "from an earlier command".to_owned())
        }
    };
    if let Some(campaign) = campaign {
        add_options(args, campaign, &problem)?;
    }
    args.seed = Some(seed);
    // A copy with probes repeats the command of its original, which has already said this.
    if crate::lang::rust::probes::table().is_none() {
        console::note(&format!("problem {number} of {all} {origin}: `{} --seed {seed}`", problem.test));
    }
    Ok(problem)
}

fn add_options(args: &mut RunArgs, campaign: &StoredCampaign, problem: &LastProblem) -> Result<(), CommandError> {
    let StoredOptions { solution, lab, rules } = StoredOptions::of(campaign)?;
    args.solution.reference_raft |= solution.reference_raft;
    args.solution.go_version = args.solution.go_version.take().or(solution.go_version);
    let has_test = campaign.manifest.tests.iter().any(|test| test.info.path() == problem.test);
    if args.lab.options().is_empty() && has_test {
        args.lab = lab;
    }
    if args.rules.is_default() && problem.shown.is_some() {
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
