//! `raftlab gate`: `raftlab test --against`, which chooses the commit and the parts itself.

use super::args::TestArgs;
use super::conclusion::conclude;
use super::resolve::{Driver, resolve};
use crate::workflow::campaign::subject::Own;
use crate::workflow::commands::gate;
use crate::workflow::error::{Exit, Failed};

pub(super) fn run(mut args: TestArgs, own: Own<'_>) -> Result<Exit, Failed> {
    let only_for_test = [
        ("--baseline", args.gate.baseline.is_some()),
        ("--save-baseline", args.gate.save_baseline.is_some()),
        ("--fail-fast", args.fail_fast),
        ("--failed", args.failed.is_some()),
        ("--max-fail", args.max_fail.is_some()),
        ("--time-budget", args.time_budget.is_some()),
        ("--until-failure", args.until_failure),
        ("--until-new", args.until_new),
    ];
    if let Some((option, _)) = only_for_test.into_iter().find(|(_, is_used)| *is_used) {
        return Err(Failed::usage(format!(
            "`gate` compares all its runs with a commit, so it has no {option}; use `raftlab test` with it"
        )));
    }
    args.gate.chooses_commit = true;
    args.gate.chooses_parts = args.names.is_empty() && args.filter.is_none() && args.lab.labs.is_empty();
    gate::run(resolve(args, Driver::Gate, own)?)?.map_or(Ok(Exit::Passed), |outcome| conclude(outcome, None))
}
