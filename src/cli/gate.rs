//! `raftlab gate`: compares the solution with the last version that passed.

use std::ffi::OsString;

use crate::commands::campaign::args::TestArgs;
use crate::commands::campaign::resolve::{CampaignCommand, resolve};
use crate::commands::conclusion::conclude;
use crate::commands::gate;
use crate::commands::gate::GateRequest;
use crate::commands::gate::args::GateArgs;
use crate::project::error::{CommandError, Exit};
use crate::project::solution::BuiltIn;
use crate::report::console::HeldOutput;

pub(super) fn run(args: GateArgs, arguments: &[OsString], own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    let GateArgs { campaign, against, accept, search_budget, gate } = args;
    let request = GateRequest {
        against,
        accepts: accept,
        search_budget,
        thresholds: gate,
        chooses_parts: campaign.names_no_tests(),
        chooses_iterations: campaign.iterations.is_none(),
        arguments: arguments.to_vec(),
    };
    let held = HeldOutput::begin();
    let plan = resolve(TestArgs { campaign, ..TestArgs::defaults() }, CampaignCommand::Gate, own)?;
    conclude(gate::run(plan, &request, held)?, None)
}
