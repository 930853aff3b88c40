//! The arguments of the commands that read finished campaigns.

use std::path::PathBuf;

use crate::workflow::options::{MessageFormat, Reports};

#[derive(clap::Args)]
pub(in crate::cli) struct CompareArgs {
    /// The earlier campaign: its folder, or a baseline file.
    #[arg(value_name = "A")]
    pub(in crate::cli) baseline: PathBuf,

    /// The later campaign.
    #[arg(value_name = "B")]
    pub(in crate::cli) campaign: PathBuf,

    /// Count a problem as worse only if it is new or more frequent.
    #[arg(long)]
    pub(in crate::cli) allow_known: bool,

    /// Read from this file what counts as worse. The default is ci/gate.toml, or built-in values.
    #[arg(long, value_name = "FILE")]
    pub(in crate::cli) gate: Option<PathBuf>,

    /// `json` prints one JSON object per line to stdout.
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    pub(in crate::cli) message_format: MessageFormat,

    /// Show only the verdict.
    #[arg(short, long, conflicts_with = "verbose")]
    pub(in crate::cli) quiet: bool,

    /// Show every figure of every test.
    #[arg(short, long)]
    pub(in crate::cli) verbose: bool,
}

#[derive(clap::Args)]
pub(in crate::cli) struct MergeArgs {
    /// The folders of the campaigns, or of the grades.
    #[arg(value_name = "DIR", required = true)]
    pub(in crate::cli) folders: Vec<PathBuf>,

    /// Also write the merged campaign to this folder. Grades need it.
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
    /// The campaign's folder.
    #[arg(value_name = "DIR")]
    pub(in crate::cli) folder: PathBuf,

    #[command(flatten)]
    pub(in crate::cli) reports: Reports,

    /// Also compare the campaign with this baseline or campaign folder.
    #[arg(long, value_name = "FILE")]
    pub(in crate::cli) baseline: Option<PathBuf>,

    /// Count a problem as worse only if it is new or more frequent.
    #[arg(long, requires = "baseline")]
    pub(in crate::cli) allow_known: bool,

    /// Read from this file what counts as worse. The default is ci/gate.toml, or built-in values.
    #[arg(long, value_name = "FILE", requires = "baseline")]
    pub(in crate::cli) gate: Option<PathBuf>,
}

#[derive(clap::Args)]
pub(in crate::cli) struct CleanArgs {
    /// Only show what would be removed.
    #[arg(short = 'n', long)]
    pub(in crate::cli) dry_run: bool,

    /// Only remove the campaigns, and keep the record of open problems.
    #[arg(long)]
    pub(in crate::cli) results: bool,

    /// Only empty the cache.
    #[arg(long)]
    pub(in crate::cli) cache: bool,
}
