//! The arguments of the commands that read finished campaigns.

use std::path::PathBuf;

use crate::workflow::options::{MessageFormat, Reports};

#[derive(clap::Args)]
pub(in crate::cli) struct CompareArgs {
    /// The earlier campaign: its directory, or a baseline file.
    #[arg(value_name = "A")]
    pub(in crate::cli) baseline: PathBuf,

    /// The later campaign.
    #[arg(value_name = "B")]
    pub(in crate::cli) campaign: PathBuf,

    /// Accept the problems that the earlier results also have, unless they are now more frequent.
    #[arg(long)]
    pub(in crate::cli) allow_known: bool,

    /// Read the thresholds for metrics from this file. The default is ci/gate.toml, or built-in values.
    #[arg(long, value_name = "FILE")]
    pub(in crate::cli) gate: Option<PathBuf>,

    /// `json` prints one JSON object per line to stdout.
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    pub(in crate::cli) message_format: MessageFormat,

    /// Show only the verdict.
    #[arg(short, long, conflicts_with = "verbose")]
    pub(in crate::cli) quiet: bool,

    /// Show every metric of every test.
    #[arg(short, long)]
    pub(in crate::cli) verbose: bool,
}

#[derive(clap::Args)]
pub(in crate::cli) struct MergeArgs {
    /// The directories of the campaigns, or of the grades.
    #[arg(value_name = "DIR", required = true)]
    pub(in crate::cli) folders: Vec<PathBuf>,

    /// Also write the merged campaign to this directory. Grades need it.
    #[arg(long, value_name = "DIR")]
    pub(in crate::cli) out: Option<PathBuf>,

    /// `json` prints one JSON object per line to stdout.
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    pub(in crate::cli) message_format: MessageFormat,

    /// Show only the last line.
    #[arg(short, long)]
    pub(in crate::cli) quiet: bool,
}

#[derive(clap::Args)]
#[command(group(clap::ArgGroup::new("report").args(["junit", "markdown", "html", "github"]).required(true).multiple(true)))]
pub(in crate::cli) struct ReportArgs {
    /// The campaign's directory.
    #[arg(value_name = "DIR")]
    pub(in crate::cli) folder: PathBuf,

    #[command(flatten)]
    pub(in crate::cli) reports: Reports,

    /// Also compare the campaign with this baseline or campaign directory.
    #[arg(long, value_name = "FILE")]
    pub(in crate::cli) baseline: Option<PathBuf>,

    /// Accept the problems that the earlier results also have, unless they are now more frequent.
    #[arg(long, requires = "baseline")]
    pub(in crate::cli) allow_known: bool,

    /// Read the thresholds for metrics from this file. The default is ci/gate.toml, or built-in values.
    #[arg(long, value_name = "FILE", requires = "baseline")]
    pub(in crate::cli) gate: Option<PathBuf>,
}

#[derive(clap::Args)]
pub(in crate::cli) struct CleanArgs {
    /// Only show what would be removed.
    #[arg(short = 'n', long)]
    pub(in crate::cli) dry_run: bool,

    /// Only remove results and traces. Keep the cache and the problem history.
    #[arg(long)]
    pub(in crate::cli) results: bool,

    /// Only empty the cache.
    #[arg(long)]
    pub(in crate::cli) cache: bool,
}
