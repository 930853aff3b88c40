//! Finds the run that shows a problem of a solution's last campaign, so that nobody has to type a seed.

use std::path::Path;

use super::args::RunArgs;
use super::failed::Options;
use crate::base::Seed;
use crate::lab::Test;
use crate::report::count;
use crate::runner::internal::{Diagnosis, Finding, Manifest, Rules, StoredCampaign, Symptom};
use crate::workflow::campaign::subject::{Own, Subject};
use crate::workflow::error::Failed;
use crate::workflow::folders::history::campaigns_of;
use crate::workflow::folders::runs::RUNS;
use crate::workflow::output;

pub(super) struct LastProblem {
    pub(super) example: Symptom,
    pub(super) diagnosis: Diagnosis,
    pub(super) is_error: bool,
    pub(super) campaign: StoredCampaign,
}

/// Returns the problem with this number, counted from 1. Adds the campaign's options to `args`.
pub(super) fn find(number: usize, args: &mut RunArgs, own: Own<'_>) -> Result<LastProblem, Failed> {
    let solution = Subject::find(&args.subject, own)?;
    let Some(campaign) = last_campaign(&solution) else {
        return Err(Failed::usage(
            "this solution has no results yet: run `raftlab check` first, or name a test and its --seed",
        ));
    };
    let summary = campaign.read_summary().map_err(Failed::usage)?;
    let (problems, folder) = (summary.problems(), campaign.folder.display());
    let Some(problem) = number.checked_sub(1).and_then(|place| problems.get(place)) else {
        return Err(Failed::usage(format!(
            "there is no problem {number}: the last results, in {folder}, have {}. For any other run, name a test and its --seed or --iteration",
            count(problems.len() as u64, "problem")
        )));
    };
    let Options { subject, lab, rules } = Options::of(&campaign)?;
    args.subject.reference_raft |= subject.reference_raft;
    args.subject.go_version = args.subject.go_version.take().or(subject.go_version);
    if args.lab.options().is_empty() {
        args.lab = lab;
    }
    if args.rules.is_default() {
        args.rules = rules;
    }
    let result = &problem.lead().result;
    args.seed = Some(result.seed);
    // The user may have interrupted the campaign because this run would not end.
    args.end_hangs |= result.needs_end_of_hangs() || summary.has_interrupted_runs;
    // A copy with probes repeats the command of its original, which has already said this.
    if crate::probes::table().is_none() {
        output::note(&format!(
            "problem {number} of {} in {folder}: `{} --seed {}`",
            problems.len(),
            result.test.path(),
            result.seed
        ));
    }
    Ok(LastProblem {
        example: problem.lead().clone(),
        diagnosis: problem.diagnosis().clone(),
        is_error: problem.is_error,
        campaign,
    })
}

/// Returns how a run has failed in the last campaign, and that campaign, if that has had another program than `subject`,
/// but the same `go` and `rules`.
pub(super) fn failure_before_change(
    subject: &Subject,
    test: &Test,
    seed: Seed,
    go: &str,
    rules: Rules,
) -> Option<(Finding, Manifest)> {
    let campaign = last_campaign(subject).filter(|campaign| {
        let manifest = &campaign.manifest;
        let has_same_options =
            manifest.go_version() == Some(go) && manifest.has_reference_raft() == subject.has_reference_raft();
        has_same_options && manifest.rules == rules.to_string() && subject.differs_from(campaign)
    })?;
    let mut failure = None;
    let read = campaign.read_runs(|result| {
        if result.seed == seed && result.test.path() == test.path() {
            failure = result.run.outcome.finding().cloned();
        }
    });
    Some((read.ok().and(failure)?, campaign.manifest))
}

fn last_campaign(solution: &Subject) -> Option<StoredCampaign> {
    campaigns_of(Path::new(RUNS), solution.sources().as_deref(), &solution.name).next()
}
