//! The arguments of `raftlab merge`.

use std::path::PathBuf;

use crate::project::options::MessageFormat;

#[derive(clap::Args)]
pub(crate) struct MergeArgs {
    /// The directories of the campaigns, or of the grades.
    #[arg(value_name = "DIR", required = true)]
    pub(crate) folders: Vec<PathBuf>,

    /// Also write the merged campaign to this directory. Grades need it.
    #[arg(long, value_name = "DIR")]
    pub(crate) out: Option<PathBuf>,

    /// `json` prints one JSON object per line to stdout.
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    pub(crate) message_format: MessageFormat,

    /// Show only the last line.
    #[arg(short, long)]
    pub(crate) quiet: bool,

    /// Show all details of each problem.
    #[arg(short, long, conflicts_with = "quiet")]
    pub(crate) verbose: bool,
}
