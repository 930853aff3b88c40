//! Passes a command on to the crate around the current folder, whose program contains the user's solution.

use std::ffi::OsString;

use super::args::CliCommand;
use crate::commands::test::args::TestArgs;
use crate::commands::test::failed::EarlierFailures;
use crate::commands::view::trace_file;
use crate::project::cargo::build::BuildMessages;
use crate::project::cargo::find::crate_here;
use crate::project::cargo::forward::build;
use crate::project::error::CommandError;
use crate::project::options::{MessageFormat, SolutionArgs};

/// Returns if raftlab has to perform the command itself. Otherwise, the crate's program takes the place of this process.
pub(super) fn to_crate_here(command: &CliCommand, arguments: &[OsString]) -> Result<(), CommandError> {
    if !runs_solution_here(command) {
        return Ok(());
    }
    let mut messages = BuildMessages::All;
    let mut format = MessageFormat::Human;
    let campaign = match command {
        CliCommand::Test(args) if repeats_other_solution(args)? => return Ok(()),
        CliCommand::Test(args) => Some(&args.campaign),
        CliCommand::Check(args) => Some(&args.campaign),
        CliCommand::Gate(args) => Some(&args.campaign),
        _ => None,
    };
    if let Some(args) = campaign {
        format = args.output.message_format;
        if args.output.quiet {
            messages = BuildMessages::Errors;
        }
    }
    let Some(folder) = crate_here()? else { return Ok(()) };
    Err(build(&folder, messages)?.take_over(arguments, format))
}

fn runs_solution_here(command: &CliCommand) -> bool {
    let is_here = |solution: &SolutionArgs| solution.options().is_empty();
    // Without `_`, whoever adds a command must decide whether it may run a stranger's code.
    match command {
        CliCommand::Test(args) => is_here(&args.campaign.solution),
        CliCommand::Check(args) => is_here(&args.campaign.solution),
        CliCommand::Gate(args) => is_here(&args.campaign.solution),
        CliCommand::Replay(args) => is_here(&args.run.solution),
        CliCommand::Shrink(args) => is_here(&args.run.solution),
        CliCommand::View(args) => is_here(&args.run.solution) && trace_file(args).is_none(),
        // It has to outlast compile errors, so it only passes on its rounds.
        CliCommand::Watch(_) => false,
        CliCommand::New(_)
        | CliCommand::Doctor(_)
        | CliCommand::Problems(_)
        | CliCommand::Show(_)
        | CliCommand::Grade(_)
        | CliCommand::Merge(_)
        | CliCommand::Report(_)
        | CliCommand::Compare(_)
        | CliCommand::Grep(_)
        | CliCommand::Clean(_)
        | CliCommand::List(_)
        | CliCommand::Explain(_)
        | CliCommand::Completions { .. } => false,
    }
}

/// `--failed` takes options such as `--go` from the earlier campaign.
fn repeats_other_solution(args: &TestArgs) -> Result<bool, CommandError> {
    let Some(folder) = &args.failed else { return Ok(false) };
    EarlierFailures::find(folder.as_deref())?.map_or(Ok(false), |last| last.names_solution())
}
