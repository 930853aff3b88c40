//! `raftlab test`: runs a campaign and reports the results.

use std::ffi::OsString;

use crate::commands::campaign::args::TestArgs;
use crate::commands::campaign::resolve::{CampaignCommand, resolve};
use crate::commands::conclusion::conclude;
use crate::commands::conclusion::resume::ResumeCommand;
use crate::commands::gate::old_program;
use crate::commands::test;
use crate::commands::test::baseline;
use crate::project::error::{CommandError, Exit};
use crate::project::solution::BuiltIn;

pub(super) fn run(args: TestArgs, arguments: &[OsString], own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    let resume = ResumeCommand::of(&args, arguments);
    let compared = args.baseline.clone();
    let plan = resolve(args, CampaignCommand::Test, own)?;
    if let Some(request) = old_program::request_of_gate()? {
        return old_program::serve(plan, request);
    }
    let outcome = if compared.baseline.is_some() || compared.save_baseline.is_some() {
        baseline::run(plan, &compared)?
    } else {
        test::run(plan)?
    };
    conclude(outcome, resume)
}
