//! The groups of options from which `test`, `check` and `gate` make their arguments.

use std::path::PathBuf;

use clap::{Parser, ValueEnum};

use crate::project::error::CommandError;
use crate::project::options::{
    LabArgs, MessageFormat, PartitionOption, ReportOptions, RulesArgs, SeedChoice, SolutionArgs, parse_jobs,
    parse_partition, parse_positive, parse_seed, parse_size,
};
use crate::runner::StoredCampaign;

// The arguments that `test`, `check` and `gate` share. A doc comment would become the help of these commands.
#[derive(clap::Args)]
pub(crate) struct CampaignArgs {
    /// What to run: lab parts (2C), tests (2C/figure8-unreliable), the course's names of tests (TestFigure8Unreliable2C), or
    /// your own test files (mine.toml). The default is `all`. `raftlab explain steps` describes test files.
    #[arg(value_name = "PART|TEST|FILE")]
    pub(crate) names: Vec<String>,

    /// Run only tests whose name matches this regular expression.
    #[arg(short = 'k', long = "filter", value_name = "REGEX", help_heading = "Tests and runs")]
    pub(crate) filter: Option<String>,

    /// Also run raftlab's extra fault-injection tests for these parts. For example, 3B gets the tests of 3X that need no crashes.
    #[arg(long, help_heading = "Tests and runs")]
    pub(crate) with_x_tests: bool,

    /// Number of runs per test. The default is 100, or no limit with --until-failure and --until-new.
    #[arg(short = 'n', long, value_name = "N", value_parser = parse_positive::<u64>, help_heading = "Tests and runs")]
    pub(crate) iterations: Option<u64>,

    /// The number from which the seeds of all runs are derived, or `random`. The default is 0x5eed.
    #[arg(long, value_name = "SEED", value_parser = parse_seed, help_heading = "Tests and runs")]
    pub(crate) seed: Option<SeedChoice>,

    /// Number of threads. The default is one per core, or fewer if memory is short.
    #[arg(short, long, value_name = "N", value_parser = parse_jobs, help_heading = "Tests and runs")]
    pub(crate) jobs: Option<u16>,

    /// Repeat every run, even if its result is in the cache.
    #[arg(long, hide = true, help_heading = "Tests and runs")]
    pub(crate) no_cache: bool,

    /// Execute every run twice, to check that it depends only on its seed. By default, raftlab does this for the first run of
    /// each test, except for expensive Go tests.
    #[arg(long, help_heading = "Tests and runs")]
    pub(crate) check_determinism: bool,

    /// Only decide whether the runs pass, without finding source lines or checking determinism. This saves up to half the time
    /// of a short campaign.
    #[arg(long, conflicts_with = "check_determinism", help_heading = "Tests and runs")]
    pub(crate) verdict_only: bool,

    #[command(flatten, next_help_heading = "Solution and labs")]
    pub(crate) solution: SolutionArgs,

    #[command(flatten, next_help_heading = "Solution and labs")]
    pub(crate) lab: LabArgs,

    #[command(flatten, next_help_heading = "Rules")]
    pub(crate) rules: RulesArgs,

    /// Abort a run as an endless loop if your code runs for this long in real time without waiting.
    #[arg(long, default_value = "30s", value_name = "TIME", value_parser = humantime::parse_duration, help_heading = "When to stop")]
    pub(crate) stuck_after: std::time::Duration,

    /// At the end, run `raftlab shrink` for each of the first five problems. That takes up to a minute per problem, and stores
    /// the short tests with the results.
    #[arg(long, help_heading = "Traces and results")]
    pub(crate) shrink: bool,

    /// List the Go code that no run reached, and write a profile for `go tool cover`. The default file is cover.out.
    #[arg(long, value_name = "FILE", num_args = 0..=1, require_equals = true, default_missing_value = crate::project::dirs::runs::COVERAGE)]
    #[arg(overrides_with = "coverage", help_heading = "Traces and results")]
    pub(crate) coverage: Option<PathBuf>,

    /// Which runs write a trace.
    #[arg(long, value_enum, default_value_t, value_name = "WHICH", help_heading = "Traces and results")]
    pub(crate) traces: KeptTraces,

    /// Do not compress the traces of runs that pass, so that any program can search them. They need ten times the space.
    #[arg(long, help_heading = "Traces and results")]
    pub(crate) plain_traces: bool,

    /// Disk space for traces. When it is used up, passing runs write no traces. Failing runs can use another 1 GiB.
    #[arg(long, default_value = "4GiB", value_name = "SIZE", value_parser = parse_size, help_heading = "Traces and results")]
    pub(crate) trace_budget: u64,

    /// Write results to this directory instead of a new one in raftlab-runs.
    #[arg(long, value_name = "DIR", help_heading = "Traces and results")]
    pub(crate) out: Option<PathBuf>,

    #[command(flatten, next_help_heading = "Reports")]
    pub(crate) reports: ReportOptions,

    #[command(flatten)]
    pub(crate) output: OutputArgs,
}

// For the commands that know their runs in advance, and so can split them.
#[derive(clap::Args, Default)]
pub(crate) struct SplitArgs {
    /// Continue the campaign in --out, or start it if there is none.
    #[arg(long, requires = "out", conflicts_with = "coverage", help_heading = "Traces and results")]
    pub(crate) resume: bool,

    /// Run only this machine's share of the runs, for example slice:2/8. `raftlab merge` combines the results. `auto` reads the slice from
    /// the variables of Slurm, Kubernetes or the CI system.
    #[arg(long, value_name = "slice:M/N|auto", value_parser = parse_partition, help_heading = "Traces and results")]
    pub(crate) partition: Option<PartitionOption>,
}

#[derive(clap::Args, Default)]
pub(crate) struct StopArgs {
    /// Stop after the first failure.
    #[arg(long, conflicts_with = "max_fail", help_heading = "When to stop")]
    pub(crate) fail_fast: bool,

    /// Stop after N failures.
    #[arg(long, value_name = "N", value_parser = parse_positive::<u64>, help_heading = "When to stop")]
    pub(crate) max_fail: Option<u64>,

    /// Start no new runs after this time, for example 10m. The most promising runs come first, as with --until-failure.
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration, help_heading = "When to stop")]
    pub(crate) time_budget: Option<std::time::Duration>,
}

impl CampaignArgs {
    /// Returns whether the user leaves it to the command which parts run.
    pub(crate) fn names_no_tests(&self) -> bool {
        self.names.is_empty() && self.filter.is_none() && self.lab.labs.is_empty()
    }

    /// Returns the arguments of a command without any.
    pub(crate) fn defaults() -> CampaignArgs {
        #[derive(Parser)]
        struct Defaults {
            #[command(flatten)]
            campaign: CampaignArgs,
        }
        Defaults::parse_from(["raftlab"]).campaign
    }
}

/// How a campaign is shown.
#[derive(clap::Args)]
pub(crate) struct OutputArgs {
    /// `json` prints one JSON object per event to stdout.
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT", help_heading = "Output")]
    pub(crate) message_format: MessageFormat,

    /// Show only failures and the last line.
    #[arg(short, long, conflicts_with = "verbose", help_heading = "Output")]
    pub(crate) quiet: bool,

    /// Show every run, and all details of each problem.
    #[arg(short, long, help_heading = "Output")]
    pub(crate) verbose: bool,

    /// Show the last N lines that your code has printed before the first problem. The default is 50.
    #[arg(long, value_name = "N", num_args = 0..=1, require_equals = true, default_missing_value = "50")]
    #[arg(value_parser = parse_positive::<usize>, help_heading = "Output")]
    pub(crate) prints: Option<usize>,

    /// Show no progress bar or progress lines.
    #[arg(long, help_heading = "Output")]
    pub(crate) no_progress: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum KeptTraces {
    /// Every run.
    #[default]
    All,
    /// Runs that fail.
    Failed,
    /// No run.
    None,
}

/// Parses the options that a campaign has stored about its implementation, labs and rules.
#[derive(clap::Parser)]
pub(in crate::commands) struct StoredOptions {
    #[command(flatten)]
    pub(in crate::commands) solution: SolutionArgs,

    #[command(flatten)]
    pub(in crate::commands) lab: LabArgs,

    #[command(flatten)]
    pub(in crate::commands) rules: RulesArgs,
}

impl StoredOptions {
    pub(in crate::commands) fn of(
        StoredCampaign { folder, manifest }: &StoredCampaign,
    ) -> Result<StoredOptions, CommandError> {
        StoredOptions::try_parse_from([&"raftlab".to_owned()].into_iter().chain(&manifest.options)).map_err(|_| {
            let (folder, options) = (folder.display(), manifest.options.join(" "));
            CommandError::usage(format!("cannot repeat the campaign in {folder}: its options were {options}"))
        })
    }
}
