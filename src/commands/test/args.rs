//! The arguments of `raftlab test`.

use std::path::PathBuf;

use crate::commands::campaign::args::{CampaignArgs, SplitArgs, StopArgs};
use crate::project::options::BaselineArgs;

#[derive(clap::Args)]
pub(crate) struct TestArgs {
    #[command(flatten)]
    pub(crate) campaign: CampaignArgs,

    #[command(flatten)]
    pub(crate) split: SplitArgs,

    /// First rerun the runs that failed in the last campaign, or in the campaign in DIR. If they all pass, continue with the
    /// other runs. Tests, iterations and options come from that campaign unless you change them.
    #[arg(long, value_name = "DIR", num_args = 0..=1, require_equals = true, conflicts_with = "resume", help_heading = "Tests and runs")]
    pub(crate) failed: Option<Option<PathBuf>>,

    #[command(flatten)]
    pub(crate) stop: StopArgs,

    /// Run tests until one fails, or until --max-fail is reached. Runs that failed before come first, then quick tests that
    /// often find bugs.
    #[arg(long, conflicts_with = "fail_fast", help_heading = "When to stop")]
    pub(crate) until_failure: bool,

    /// Run until an error appears that `raftlab problems` does not already list.
    #[arg(
        long,
        conflicts_with_all = ["fail_fast", "max_fail", "until_failure", "failed", "verdict_only"],
        help_heading = "When to stop"
    )]
    pub(crate) until_new: bool,

    #[command(flatten, next_help_heading = "Baseline")]
    pub(crate) baseline: BaselineArgs,
}
