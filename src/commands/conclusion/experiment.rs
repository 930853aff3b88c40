//! A step of `raftlab check`: is it the Raft or the service?

use crate::analysis::diagnosis::Problem;
use crate::analysis::verdict::Verdict;
use crate::commands::campaign::experiment::ReferenceRaftTrial;
use crate::commands::campaign::steps::Campaign;
use crate::project::error::CommandError;
use crate::report::console;
use crate::report::{ReplayCommand, count, experiment_line, experiment_text};
use crate::runner::CampaignManifest;

/// Tries failed tests of services with the reference Raft. This is only a help, so no error changes the verdict.
/// Returns the counts of each test.
pub(super) fn run(campaign: &Campaign, verdict: &Verdict<'_>) -> Vec<String> {
    let mut counts = Vec::new();
    let experiments = ReferenceRaftTrial::all(&campaign.plan, verdict);
    let is_unwritten = verdict.problems.first().is_some_and(Problem::is_unwritten);
    if experiments.is_empty() || is_unwritten || campaign.is_interrupted() {
        return counts;
    }
    console::say("\nIs it your Raft or your service? Trying the reference Raft; Ctrl-C skips this");
    for experiment in experiments {
        let shown = show(campaign, experiment, &mut counts);
        // Ctrl-C also ends Go's compiler, which is no error of the solution.
        if campaign.is_interrupted() {
            break;
        }
        if let Err(failed) = shown {
            console::note(&format!("  {}", failed.message));
        }
    }
    counts
}

fn show(
    campaign: &Campaign,
    mut experiment: ReferenceRaftTrial<'_>,
    counts: &mut Vec<String>,
) -> Result<(), CommandError> {
    let plan = &campaign.plan;
    experiment.build(plan)?;
    let replay = ReplayCommand::of_this_program(
        &[&plan.selection.options[..], &[CampaignManifest::REFERENCE_RAFT.to_owned()]].concat(),
    );
    for test @ (_, own) in &experiment.tests {
        let reference = experiment.run(campaign, test).map_err(CommandError::environment)?;
        if reference.played > 0 {
            console::say(&experiment_text(own, &reference, &replay));
            counts.push(experiment_line(own, &reference));
        }
    }
    if experiment.left_out > 0 {
        let others = count(experiment.left_out as u64, "other failed test");
        console::say(&format!("  not tried: {others}; add --reference-raft to run all"));
    }
    Ok(())
}
