//! The arguments of `raftlab gate`.

use std::path::PathBuf;

use crate::commands::campaign::args::{CampaignArgs, SplitArgs};
use crate::commands::check::args::for_check;

#[derive(clap::Args)]
pub(crate) struct GateArgs {
    #[command(flatten)]
    pub(crate) campaign: CampaignArgs,

    #[command(flatten)]
    pub(crate) split: SplitArgs,

    /// Compare with this Git revision instead of the last version that passed. If it does not compile, the gate takes an earlier
    /// commit. Such a pass does not become the base of later gates.
    #[arg(long, value_name = "REVISION", help_heading = "Base")]
    pub(crate) against: Option<String>,

    /// Record your version as passed despite its regressions, so that later gates compare with it.
    #[arg(long, conflicts_with = "partition", help_heading = "Base")]
    pub(crate) accept: bool,

    /// After the first runs, spend about this much CPU time on testing the changed code. By default, the gate spends up to 20s,
    /// and stops once every changed statement has run often enough.
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration, help_heading = "When to stop")]
    pub(crate) search_budget: Option<std::time::Duration>,

    /// Read the thresholds for metrics from this file. The default is the nearest ci/gate.toml around your solution, or built-in values.
    #[arg(long, value_name = "FILE", help_heading = "Base")]
    pub(crate) gate: Option<PathBuf>,
}

/// Adapts the help of a shared option to `raftlab gate`.
pub(crate) fn for_gate(option: clap::Arg) -> clap::Arg {
    match option.get_id().as_str() {
        "names" => option.help(
            "Parts, tests or files of your own, as for `raftlab test`. The default is all parts that you have started",
        ),
        "iterations" => {
            option.help("Run each test exactly N times with both versions. By default, the gate chooses the runs that best test your change")
        }
        "with_x_tests" => for_check(option),
        "no_cache" => option.hide(false).help("Run the tests again, even if the cache has their results. The base stays the same"),
        _ => option,
    }
}
