//! The arguments of the commands that show stored traces.

use std::path::PathBuf;

use crate::base::{Instant, ParseServerError, ServerId};
use crate::report::{UnknownTopic, topics_named};
use crate::trace::Topic;
use crate::workflow::options::parse_jobs;

#[derive(clap::Args)]
pub(in crate::cli) struct ShowArgs {
    /// The trace file, which can be compressed, or a name that `raftlab grep` has printed.
    #[arg(value_name = "FILE")]
    pub(in crate::cli) trace: PathBuf,

    #[command(flatten)]
    pub(in crate::cli) view: ViewArgs,
}

#[derive(clap::Args)]
pub(in crate::cli) struct GrepArgs {
    /// A regular expression.
    #[arg(value_name = "REGEX", required_unless_present = "regexp")]
    pub(in crate::cli) pattern: Option<String>,

    /// Campaigns' folders, folders in them, or traces. The default is the newest campaign in raftlab-runs.
    #[arg(value_name = "DIR")]
    pub(in crate::cli) paths: Vec<PathBuf>,

    /// Search for this pattern, which can begin with `-`. Can be repeated. All other arguments are then folders.
    #[arg(short = 'e', long, value_name = "REGEX", allow_hyphen_values = true)]
    pub(in crate::cli) regexp: Vec<String>,

    /// Take the pattern as an extended regular expression. This is the default.
    #[arg(short = 'E', long, conflicts_with = "fixed_strings")]
    extended_regexp: bool,

    /// Print the number of each line. This is the default, except with --columns.
    #[arg(short = 'n', long, conflicts_with = "columns")]
    line_number: bool,

    /// Match only whole words, so that S1 does not find S10.
    #[arg(short = 'w', long)]
    pub(in crate::cli) word_regexp: bool,

    /// Stop after N matching lines in each trace.
    #[arg(short = 'm', long, value_name = "N")]
    pub(in crate::cli) max_count: Option<u64>,

    /// Take the pattern as plain text.
    #[arg(short = 'F', long)]
    pub(in crate::cli) fixed_strings: bool,

    /// Select the lines that do not match.
    #[arg(short = 'v', long)]
    pub(in crate::cli) invert_match: bool,

    /// Also print N lines after each match.
    #[arg(short = 'A', long, value_name = "N")]
    pub(in crate::cli) after_context: Option<usize>,

    /// Also print N lines before each match.
    #[arg(short = 'B', long, value_name = "N")]
    pub(in crate::cli) before_context: Option<usize>,

    /// Also print N lines before and after each match.
    #[arg(short = 'C', long, value_name = "N")]
    pub(in crate::cli) context: Option<usize>,

    /// Ignore case.
    #[arg(short, long)]
    pub(in crate::cli) ignore_case: bool,

    /// Print the number of matching lines per trace.
    #[arg(short, long, conflicts_with_all = ["files_with_matches", "columns"])]
    pub(in crate::cli) count: bool,

    /// Print only the names of matching traces.
    #[arg(short = 'l', long, conflicts_with = "columns")]
    pub(in crate::cli) files_with_matches: bool,

    /// Search only failed runs.
    #[arg(long)]
    pub(in crate::cli) failed: bool,

    /// Number of threads. The default is one per core.
    #[arg(short, long, value_name = "N", value_parser = parse_jobs)]
    pub(in crate::cli) jobs: Option<u16>,

    #[command(flatten)]
    pub(in crate::cli) view: ViewArgs,
}

/// What is shown of a trace, and how.
#[derive(clap::Args)]
#[command(next_help_heading = "View")]
pub(in crate::cli) struct ViewArgs {
    /// Use one column per server.
    #[arg(long)]
    pub(in crate::cli) columns: bool,

    /// Use N characters per line. The default is the width of the terminal, or 120.
    #[arg(long, value_name = "N", requires = "columns", value_parser = clap::value_parser!(u16).range(40..))]
    pub(in crate::cli) width: Option<u16>,

    /// Show only these topics, for example vote,term. `log` means log1,log2.
    #[arg(long, alias = "just", value_name = "TOPIC,…", value_delimiter = ',', value_parser = parse_topics)]
    pub(in crate::cli) only: Vec<Topics>,

    /// Hide these topics.
    #[arg(long, value_name = "TOPIC,…", value_delimiter = ',', value_parser = parse_topics)]
    pub(in crate::cli) ignore: Vec<Topics>,

    /// Show only lines about these servers, for example 1,3. These include lost messages to them, and what the tester does to
    /// them.
    #[arg(long, value_name = "N,…", value_delimiter = ',', value_parser = parse_server)]
    pub(in crate::cli) server: Vec<ServerId>,

    /// Show only the operations of this client, for example 3: their requests, log entries and replies.
    #[arg(long, value_name = "N", value_parser = parse_client)]
    pub(in crate::cli) client: Option<crate::base::ClientId>,

    /// Show only lines from this instant on, in seconds of virtual time, for example 12.3.
    #[arg(long, value_name = "TIME")]
    pub(in crate::cli) from: Option<Instant>,

    /// Show only lines up to this instant.
    #[arg(long, value_name = "TIME")]
    pub(in crate::cli) to: Option<Instant>,
}

/// What a name means.
#[derive(Clone)]
pub(in crate::cli) struct Topics(pub(in crate::cli) Vec<Topic>);

fn parse_topics(text: &str) -> Result<Topics, UnknownTopic> {
    topics_named(text.trim()).map(Topics)
}

fn parse_server(text: &str) -> Result<ServerId, ParseServerError> {
    let number = text.trim().trim_start_matches(['S', 's']);
    format!("S{number}").parse()
}

fn parse_client(text: &str) -> Result<crate::base::ClientId, &'static str> {
    let number = text.trim().trim_start_matches(['C', 'c']).parse();
    number.map(crate::base::ClientId::new).map_err(|_| "expected a client like C3, or its number")
}
