//! The last step of `raftlab check`: is it the Raft or the service?

use crate::report::{ReplayCommand, count, experiment_text, without_commands};
use crate::runner::internal::{Manifest, Summary};
use crate::workflow::campaign::experiment::Experiment;
use crate::workflow::campaign::steps::Campaign;
use crate::workflow::error::Failed;
use crate::workflow::output;

/// Tries failed tests of services with the reference Raft. This is only a help, so no error changes the verdict.
pub(super) fn run(campaign: &Campaign, summary: &Summary) {
    let experiments = Experiment::all(&campaign.plan, summary);
    if experiments.is_empty() || campaign.is_interrupted() {
        return;
    }
    output::say("\nIs it your Raft or your service? Trying the reference Raft; Ctrl-C keeps the results above");
    for experiment in experiments {
        let shown = show(campaign, experiment);
        // Ctrl-C also ends Go's compiler, which is no error of the solution.
        if campaign.is_interrupted() {
            return;
        }
        if let Err(failed) = shown {
            output::say(&without_commands(&format!("  {}", failed.message)));
        }
    }
}

fn show(campaign: &Campaign, mut experiment: Experiment<'_>) -> Result<(), Failed> {
    let plan = &campaign.plan;
    experiment.build(plan)?;
    let replay = ReplayCommand::of_this_program(&[&plan.options[..], &[Manifest::REFERENCE_RAFT.to_owned()]].concat());
    for test @ (_, own) in &experiment.tests {
        let reference = experiment.run(campaign, test).map_err(Failed::trouble)?;
        if reference.played > 0 {
            output::say(&experiment_text(own, &reference, &replay));
        }
    }
    if experiment.left_out > 0 {
        let others = count(experiment.left_out as u64, "other failed test");
        output::say(&format!("  not tried: {others}; add --reference-raft to run all"));
    }
    Ok(())
}
