//! The arguments of `raftlab check`.

use crate::commands::campaign::args::{CampaignArgs, StopArgs};

#[derive(clap::Args)]
pub(crate) struct CheckArgs {
    #[command(flatten)]
    pub(crate) campaign: CampaignArgs,

    /// Only rerun the tests of earlier problems, until each problem reappears or is confirmed as fixed.
    #[arg(long, help_heading = "Tests and runs")]
    pub(crate) confirm: bool,

    #[command(flatten)]
    pub(crate) stop: StopArgs,

    /// Run all tests, even if the first problem of the last check is still there.
    #[arg(long, conflicts_with_all = ["fail_fast", "max_fail"], help_heading = "When to stop")]
    pub(crate) no_fail_fast: bool,
}

/// Adapts the help of a shared option to `raftlab check`.
pub(crate) fn for_check(option: clap::Arg) -> clap::Arg {
    match option.get_id().as_str() {
        "names" => option.help(
            "Parts, tests or files of your own, as for `raftlab test`. The default is all labs that you have started",
        ),
        "iterations" => {
            option.help("Run each test at most N times, not counting reruns of earlier failures. The default is 100")
        }
        "with_x_tests" => {
            option.help("Run all of raftlab's extra fault-injection tests for these parts, even the slow tests")
        }
        "time_budget" => option.help("Start no new runs after this time, for example 10m"),
        "no_cache" => option.hide(false),
        _ => option,
    }
}
