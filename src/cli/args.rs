//! Raw arguments, as they are typed.

use std::path::PathBuf;
use std::str::FromStr;

use clap::{Parser, Subcommand, ValueEnum};

use super::version;
use crate::base::{Instant, ParseServerError, Seed, ServerId};
use crate::lab::Year;
use crate::oracle::RuleSet;
use crate::report::{UnknownTopic, topics_named};
use crate::runner::{Rules, Slice};
use crate::trace::Topic;

/// Exit codes, shown below every help text.
const EXIT_CODES: &str = "\
Exit codes:
    0  all runs passed            3  raftlab or its environment failed
    1  a run failed               4  nothing was selected
    2  wrong usage or input       5  worse than the baseline
                                130  interrupted";

/// Test implementations of the MIT 6.824 / 6.5840 Raft labs in deterministic virtual time.
#[derive(Parser)]
#[command(name = "raftlab", version, long_version = version::LONG.as_str(), after_help = EXIT_CODES, infer_subcommands = true)]
pub(super) struct Args {
    /// When to use colours.
    #[arg(long, value_enum, default_value_t, global = true, value_name = "WHEN")]
    pub(super) color: ColorChoice,

    #[command(subcommand)]
    pub(super) command: Command,
}

#[derive(Clone, Copy, Default, ValueEnum)]
pub(super) enum ColorChoice {
    /// On a terminal, unless NO_COLOR is set.
    #[default]
    Auto,
    Always,
    Never,
}

#[derive(Subcommand)]
pub(super) enum Command {
    /// Create a crate with a skeleton of the labs.
    New(NewArgs),
    /// Find out in minutes whether a solution passes, and what is wrong with it.
    ///
    /// Runs each of the course's tests once, the cheapest first. Then it spends a fixed amount of work on more seeds and on
    /// raftlab's own tests. The same solution always gets the same runs.
    Check(Box<CheckArgs>),
    /// Run tests many times.
    Test(Box<TestArgs>),
    /// Test a Go solution whenever a file is saved, and show the first failure.
    Watch(Box<WatchArgs>),
    /// Show how raftlab builds and reads a Go solution, and why it cannot read something.
    Doctor(DoctorArgs),
    /// Repeat one run and print its trace.
    Replay(ReplayArgs),
    /// Find the smallest scenario that fails like a run, and write it as a test.
    Shrink(ShrinkArgs),
    /// Print a stored trace.
    Show(ShowArgs),
    /// Draw a run as an interactive diagram in the browser.
    View(DiagramArgs),
    /// Grade the submissions of a class.
    Grade(Box<GradeArgs>),
    /// Merge the parts of a campaign, or of a class, that several machines have run.
    Merge(MergeArgs),
    /// Write reports about a finished campaign.
    Report(ReportArgs),
    /// Compare two campaigns.
    Compare(CompareArgs),
    /// Search the traces of a campaign.
    Grep(GrepArgs),
    /// List all tests or all rules.
    List(ListArgs),
    /// Explain a part, test, rule, check, outcome or mistake, or how to write your own tests.
    Explain(ExplainArgs),
    /// Measure which known bugs the tests find. Needs a clone of raftlab's repository.
    Bugs(BugsArgs),
    /// Print a completion script for a shell.
    Completions {
        /// The shell.
        shell: clap_complete::Shell,
    },
}

#[derive(clap::Args)]
pub(super) struct WatchArgs {
    /// Parts, tests or files of your own, as for `raftlab test`. The default is `all`.
    #[arg(value_name = "PART|TEST|FILE")]
    pub(super) names: Vec<String>,

    /// Run only tests whose name matches this regular expression.
    #[arg(short = 'k', long = "filter", value_name = "REGEX")]
    pub(super) filter: Option<String>,

    /// Number of threads. The default is one per core.
    #[arg(short, long, value_name = "N", value_parser = parse_jobs)]
    pub(super) jobs: Option<u16>,

    /// Look at the files twice a second, for a folder whose changes the system does not report. On Linux, raftlab does this by
    /// itself on network file systems, and for Windows' drives in WSL 2.
    #[arg(long)]
    pub(super) poll: bool,

    /// Watch the Go solution in this folder. The default is the solution in, below or around the current folder.
    #[arg(long, value_name = "DIR")]
    pub(super) go: Option<PathBuf>,

    #[command(flatten)]
    pub(super) rules: RulesArgs,

    #[command(flatten)]
    pub(super) lab: LabArgs,
}

#[derive(clap::Args)]
pub(super) struct DoctorArgs {
    /// Examine the Go solution in this folder. The default is the solution in, below or around the current folder.
    #[arg(long, value_name = "DIR")]
    pub(super) go: Option<PathBuf>,
}

/// Which labs there are.
#[derive(clap::Args, Clone)]
pub(super) struct LabArgs {
    /// Number the parts as in this year. Since 2024, Raft is lab 3. The default is the year of the Go solution in the
    /// current folder, or 2023.
    #[arg(long, value_name = "YEAR", value_parser = parse_year)]
    pub(super) edition: Option<Year>,

    /// Read a part from this file instead of the course's labs. Can be repeated.
    #[arg(long = "lab", value_name = "FILE")]
    pub(super) labs: Vec<PathBuf>,
}

impl LabArgs {
    /// Moves the files among these names to the labs. Users can write `mine.toml` instead of `--lab mine.toml`.
    pub(super) fn take_files(&mut self, names: &mut Vec<String>) {
        let files = names.extract_if(.., |name| name.to_lowercase().ends_with(".toml"));
        self.labs.extend(files.map(PathBuf::from));
    }

    /// Returns the options that select the same labs.
    pub(super) fn options(&self) -> Vec<String> {
        let mut options = Vec::new();
        if let Some(year) = self.edition {
            // All earlier years have the same labs, and stored campaigns name this one for them.
            options.extend(["--edition".to_owned(), year.number().max(2023).to_string()]);
        }
        for lab in &self.labs {
            options.extend(["--lab".to_owned(), lab.display().to_string()]);
        }
        options
    }
}

/// Which implementation is tested, if the program can test several.
#[derive(clap::Args, Clone, Default)]
pub(super) struct SubjectArgs {
    /// Test the Go solution in this folder. The default is the solution in, below or around the current folder.
    #[arg(long, value_name = "DIR")]
    pub(super) go: Option<PathBuf>,

    /// Test the Rust submission that `raftlab grade` has compiled to this file.
    #[arg(long, value_name = "FILE", conflicts_with = "go")]
    pub(super) wasm: Option<PathBuf>,

    /// Test raftlab's own implementation, even if there is Go code nearby.
    #[arg(long, conflicts_with_all = ["go", "wasm", "go_version"])]
    pub(super) reference: bool,

    /// Stop unless this version of Go compiles the solution. With another one, a seed plays another run.
    #[arg(long, value_name = "VERSION", conflicts_with = "wasm")]
    pub(super) go_version: Option<String>,
}

impl SubjectArgs {
    /// Returns the options that select the same implementation.
    pub(super) fn options(&self) -> Vec<String> {
        let options = [("--go", &self.go), ("--wasm", &self.wasm)].into_iter();
        let options =
            options.filter_map(|(option, path)| Some([option.to_owned(), path.as_ref()?.display().to_string()]));
        let version = self.go_version.iter().map(|version| ["--go-version".to_owned(), version.clone()]);
        options.chain(version).flatten().chain(self.reference.then(|| "--reference".to_owned())).collect()
    }
}

/// The first year for which raftlab knows the course's interface.
const FIRST_YEAR: u32 = 2016;

/// Parses the value of --edition. Students of a later year get the newest edition, which is the best guess.
fn parse_year(text: &str) -> Result<Year, String> {
    let number = text.parse().ok().filter(|number| (FIRST_YEAR..=9999).contains(number));
    let number =
        number.ok_or_else(|| format!("expected a year from {FIRST_YEAR} on, such as {}", Year::NEWEST.number()))?;
    if number > Year::NEWEST.number() {
        super::output::warning(&format!(
            "this raftlab does not know the labs of {number}, so it uses the {}",
            Year::NEWEST
        ));
    }
    Ok(Year::of(number))
}

#[derive(clap::Args)]
pub(super) struct NewArgs {
    /// The crate's folder, which must be new or empty. It gives the crate its name.
    #[arg(value_name = "DIR")]
    pub(super) folder: PathBuf,

    /// Depend on the raftlab in this folder. The default is the clone that this program was built from. If that is
    /// gone, give this option.
    #[arg(long, value_name = "PATH")]
    pub(super) raftlab: Option<PathBuf>,

    /// Write the reference implementation instead of a skeleton.
    #[arg(long)]
    pub(super) solution: bool,
}

#[derive(clap::Args)]
pub(super) struct ListArgs {
    /// List only these parts or tests (2C), or the tests in these files (mine.toml).
    #[arg(value_name = "PART|TEST|FILE", conflicts_with = "rules")]
    pub(super) files: Vec<PathBuf>,

    /// List the rules that watch every run.
    #[arg(long)]
    pub(super) rules: bool,

    #[command(flatten)]
    pub(super) lab: LabArgs,
}

#[derive(clap::Args)]
pub(super) struct ExplainArgs {
    /// A part (2C), a test (figure8-unreliable), a rule (election safety), a check (one), an outcome (stuck), a mistake
    /// (vote-not-persisted), or `steps` for the language of your own tests. Without a name, list all names.
    #[arg(value_name = "NAME")]
    pub(super) name: Vec<String>,

    /// Number the parts as in this year. Since 2024, Raft is lab 3. The default is the year of the Go solution in the
    /// current folder, or 2023.
    #[arg(long, value_name = "YEAR", value_parser = parse_year)]
    pub(super) edition: Option<Year>,
}

#[derive(clap::Args)]
pub(super) struct TestArgs {
    /// Parts (2C), tests (2C/figure8-unreliable), course names (TestFigure8Unreliable2C) or `all`. The default is `all`. With
    /// files of your own (mine.toml), these are the tests in them. `raftlab explain steps` describes such files.
    #[arg(value_name = "PART|TEST|FILE")]
    pub(super) names: Vec<String>,

    /// Run only tests whose name matches this regular expression.
    #[arg(short = 'k', long = "filter", value_name = "REGEX", help_heading = "Tests and runs")]
    pub(super) filter: Option<String>,

    /// Number of runs per test. The default is 100, or no limit with --until-failure.
    #[arg(short = 'n', long, value_name = "N", value_parser = parse_positive::<u64>, help_heading = "Tests and runs")]
    pub(super) iterations: Option<u64>,

    /// The seed of the campaign: a number, or `random`. The default is 0x5eed.
    #[arg(long, value_name = "SEED", value_parser = parse_seed, help_heading = "Tests and runs")]
    pub(super) seed: Option<SeedChoice>,

    /// Number of threads. The default is one per core.
    #[arg(short, long, value_name = "N", value_parser = parse_jobs, help_heading = "Tests and runs")]
    pub(super) jobs: Option<u16>,

    /// Repeat the failures of the last campaign, or of the one in DIR, and continue if all of them pass. Tests, iterations
    /// and other options are the same as there unless you change them.
    #[arg(long, value_name = "DIR", num_args = 0..=1, require_equals = true, conflicts_with = "resume", help_heading = "Tests and runs")]
    pub(super) failed: Option<Option<PathBuf>>,

    /// Play every run twice to check that it only depends on the seed. Without this option, raftlab checks the first run of
    /// each test, unless it is an expensive one in Go.
    #[arg(long, help_heading = "Tests and runs")]
    pub(super) check_determinism: bool,

    /// Only play each run once, even the first one of a test, and do not search for the source lines of failures. This saves up to
    /// half of a short campaign whose verdict is all that matters.
    #[arg(long, conflicts_with = "check_determinism", help_heading = "Tests and runs")]
    pub(super) verdict_only: bool,

    #[command(flatten, next_help_heading = "Solution and labs")]
    pub(super) subject: SubjectArgs,

    #[command(flatten, next_help_heading = "Solution and labs")]
    pub(super) lab: LabArgs,

    #[command(flatten, next_help_heading = "Rules")]
    pub(super) rules: RulesArgs,

    /// Stop after the first failure.
    #[arg(long, conflicts_with_all = ["max_fail", "no_fail_fast"], help_heading = "When to stop")]
    pub(super) fail_fast: bool,

    /// Continue after failures. This is the default.
    #[arg(long, help_heading = "When to stop")]
    pub(super) no_fail_fast: bool,

    /// Stop after N failures.
    #[arg(long, value_name = "N", conflicts_with = "no_fail_fast", value_parser = parse_positive::<u64>, help_heading = "When to stop")]
    pub(super) max_fail: Option<u64>,

    /// Run tests until one fails, or until --max-fail is reached. Earlier failures and cheap, productive tests come first.
    #[arg(long, conflicts_with_all = ["fail_fast", "no_fail_fast"], help_heading = "When to stop")]
    pub(super) until_failure: bool,

    /// Start no new runs after this time, for example 10m. The order is that of --until-failure.
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration, help_heading = "When to stop")]
    pub(super) time_budget: Option<std::time::Duration>,

    /// Abort a run if one of its steps takes longer than this in real time.
    #[arg(long, default_value = "30s", value_name = "TIME", value_parser = humantime::parse_duration, help_heading = "When to stop")]
    pub(super) stuck_after: std::time::Duration,

    /// At the end, search the smallest test that fails like the shortest failure of each cause, for up to a minute per
    /// cause. Write these tests to the folder with the results.
    #[arg(long, help_heading = "Traces and results")]
    pub(super) shrink: bool,

    /// Which runs write a trace.
    #[arg(long, value_enum, default_value_t, value_name = "WHICH", help_heading = "Traces and results")]
    pub(super) traces: Traces,

    /// Do not compress the traces of runs that pass, so that any program can search them. They need ten times the space.
    #[arg(long, help_heading = "Traces and results")]
    pub(super) plain_traces: bool,

    /// Disk space for traces. When it is used up, passing runs write no traces. Failing runs can use another 1 GiB.
    #[arg(long, default_value = "4GiB", value_name = "SIZE", value_parser = parse_size, help_heading = "Traces and results")]
    pub(super) trace_budget: u64,

    /// Write results to this folder instead of a new one in raftlab-runs.
    #[arg(long, value_name = "DIR", help_heading = "Traces and results")]
    pub(super) out: Option<PathBuf>,

    /// Continue the campaign in --out, or start it if there is none.
    #[arg(long, requires = "out", help_heading = "Traces and results")]
    pub(super) resume: bool,

    /// Play only this part of the runs, for example slice:2/8. `raftlab merge` merges the parts. `auto` reads the part from
    /// the variables of Slurm, Kubernetes or the CI system.
    #[arg(long, value_name = "slice:M/N|auto", value_parser = parse_partition, help_heading = "Traces and results")]
    pub(super) partition: Option<Partition>,

    #[command(flatten, next_help_heading = "Baseline")]
    pub(super) gate: GateArgs,

    #[command(flatten, next_help_heading = "Reports")]
    pub(super) reports: Reports,

    #[command(flatten)]
    pub(super) output: OutputArgs,

    /// Whether each test gets an equal share of work, and the course's tests come first.
    #[arg(skip)]
    pub(super) is_check: bool,
}

impl TestArgs {
    /// Returns the arguments of a plain `raftlab test`.
    pub(super) fn defaults() -> TestArgs {
        #[derive(Parser)]
        struct Defaults {
            #[command(flatten)]
            test: TestArgs,
        }
        Defaults::parse_from(["raftlab"]).test
    }
}

#[derive(clap::Args)]
pub(super) struct CheckArgs {
    /// Parts, tests or files of your own, as for `raftlab test`. The default is all labs that you have started.
    #[arg(value_name = "PART|TEST|FILE")]
    pub(super) names: Vec<String>,

    /// Run only tests whose name matches this regular expression.
    #[arg(short = 'k', long = "filter", value_name = "REGEX")]
    pub(super) filter: Option<String>,

    /// The seed of the campaign: a number, or `random`. The default is 0x5eed.
    #[arg(long, value_name = "SEED", value_parser = parse_seed)]
    pub(super) seed: Option<SeedChoice>,

    /// Number of threads. The default is one per core.
    #[arg(short, long, value_name = "N", value_parser = parse_jobs)]
    pub(super) jobs: Option<u16>,

    /// Stop after the first failure.
    #[arg(long)]
    pub(super) fail_fast: bool,

    /// Write results to this folder instead of a new one in raftlab-runs.
    #[arg(long, value_name = "DIR")]
    pub(super) out: Option<PathBuf>,

    #[command(flatten, next_help_heading = "Solution and labs")]
    pub(super) subject: SubjectArgs,

    #[command(flatten, next_help_heading = "Solution and labs")]
    pub(super) lab: LabArgs,

    #[command(flatten, next_help_heading = "Rules")]
    pub(super) rules: RulesArgs,

    #[command(flatten, next_help_heading = "Reports")]
    pub(super) reports: Reports,

    #[command(flatten)]
    pub(super) output: OutputArgs,
}

/// How a campaign is shown.
#[derive(clap::Args)]
pub(super) struct OutputArgs {
    /// `json` prints one JSON object per event to stdout.
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT", help_heading = "Output")]
    pub(super) message_format: MessageFormat,

    /// Show only failures and the last line.
    #[arg(short, long, conflicts_with = "verbose", help_heading = "Output")]
    pub(super) quiet: bool,

    /// Show every run, and all details of each cause.
    #[arg(short, long, help_heading = "Output")]
    pub(super) verbose: bool,

    /// Show no progress bar, and no lines about the progress without a terminal.
    #[arg(long, help_heading = "Output")]
    pub(super) no_progress: bool,
}

/// What a campaign is compared with.
#[derive(clap::Args, Clone)]
pub(super) struct GateArgs {
    /// Compare the campaign with this baseline or campaign folder. The exit code is 5 if anything got worse.
    #[arg(long, value_name = "FILE")]
    pub(super) baseline: Option<PathBuf>,

    /// Save this campaign as a baseline, and create its folder. The file is compressed if its name ends in .zst.
    #[arg(long, value_name = "FILE")]
    pub(super) save_baseline: Option<PathBuf>,

    /// Read from this file what counts as worse. The default is ci/gate.toml, or built-in values.
    #[arg(long, value_name = "FILE", requires = "baseline")]
    pub(super) gate: Option<PathBuf>,
}

#[derive(clap::Args)]
pub(super) struct CompareArgs {
    /// The earlier campaign: its folder, or a baseline file.
    #[arg(value_name = "A")]
    pub(super) baseline: PathBuf,

    /// The later campaign.
    #[arg(value_name = "B")]
    pub(super) campaign: PathBuf,

    /// Read from this file what counts as worse. The default is ci/gate.toml, or built-in values.
    #[arg(long, value_name = "FILE")]
    pub(super) gate: Option<PathBuf>,

    /// `json` prints one JSON object per line to stdout.
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    pub(super) message_format: MessageFormat,

    /// Show only the verdict.
    #[arg(short, long, conflicts_with = "verbose")]
    pub(super) quiet: bool,

    /// Show every figure of every test.
    #[arg(short, long)]
    pub(super) verbose: bool,
}

/// Which rules are checked, and what happens if a run breaks one.
#[derive(clap::Args, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct RulesArgs {
    /// Rules that watch, in addition to the checks of each test: `all` (the default), `course` for the course's requirements,
    /// `none`, or names from `raftlab list --rules`. A `-` removes a rule: all,-heartbeat-rate.
    #[arg(long = "rules", value_name = "RULE,…", allow_hyphen_values = true)]
    watching: Option<RuleSet>,

    /// Let warnings fail a run, as errors do.
    #[arg(long)]
    strict: bool,

    /// End a run at its first error. This is faster, but leaves it unknown whether the run passes its test.
    #[arg(long, overrides_with = "keep_going")]
    stop_at_error: bool,

    /// Continue a run after an error. This is the default.
    #[arg(long, overrides_with = "stop_at_error")]
    keep_going: bool,
}

impl RulesArgs {
    /// Returns whether the user has set none of these options.
    pub(super) fn is_default(self) -> bool {
        self == RulesArgs::default()
    }

    /// Returns the options that select the same rules.
    pub(super) fn options(self) -> Vec<String> {
        let watching = self.watching.filter(|watching| *watching != RuleSet::ALL);
        let watching = watching.map(|watching| format!("--rules={watching}"));
        let flag = |is_set: bool, name: &str| is_set.then(|| name.to_owned());
        watching
            .into_iter()
            .chain(flag(self.strict, "--strict"))
            .chain(flag(self.stop_at_error, "--stop-at-error"))
            .collect()
    }
}

impl From<RulesArgs> for Rules {
    fn from(RulesArgs { watching, strict, stop_at_error, .. }: RulesArgs) -> Rules {
        Rules { watching: watching.unwrap_or(RuleSet::ALL), strict, keep_going: !stop_at_error }
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub(super) enum Traces {
    /// Every run.
    #[default]
    All,
    /// Runs that fail.
    Failed,
    /// No run.
    None,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub(super) enum MessageFormat {
    #[default]
    Human,
    Json,
}

/// The value of --partition.
#[derive(Clone, Copy)]
pub(super) enum Partition {
    Given(Slice),
    Auto,
}

fn parse_partition(text: &str) -> Result<Partition, String> {
    match text {
        "auto" => Ok(Partition::Auto),
        text => text.parse().map(Partition::Given).map_err(|error| format!("{error}, or `auto`")),
    }
}

/// The value of --seed.
#[derive(Clone, Copy)]
pub(super) enum SeedChoice {
    Given(Seed),
    Random,
}

/// Parses a whole number of at least 1.
fn parse_positive<T: FromStr + PartialEq + Default>(text: &str) -> Result<T, &'static str> {
    match text.parse() {
        Ok(number) if number != T::default() => Ok(number),
        _ => Err("expected a whole number of at least 1"),
    }
}

/// Parses a number of threads. The limit is far above the number of cores of any machine.
fn parse_jobs(text: &str) -> Result<u16, &'static str> {
    let jobs = text.parse().ok().filter(|jobs| (1..=1024).contains(jobs));
    jobs.ok_or("expected a whole number from 1 to 1024")
}

fn parse_seed(text: &str) -> Result<SeedChoice, String> {
    match text {
        "random" => Ok(SeedChoice::Random),
        text => text.parse().map(SeedChoice::Given).map_err(|error| format!("{error}, or `random`")),
    }
}

fn parse_size(text: &str) -> Result<u64, String> {
    const UNITS: [(&str, u64); 9] = [
        ("KiB", 1 << 10),
        ("MiB", 1 << 20),
        ("GiB", 1 << 30),
        ("TiB", 1 << 40),
        ("K", 1 << 10),
        ("M", 1 << 20),
        ("G", 1 << 30),
        ("T", 1 << 40),
        ("B", 1),
    ];
    let (digits, unit) =
        UNITS.iter().find_map(|(name, unit)| Some((text.strip_suffix(name)?, *unit))).unwrap_or((text, 1));
    let number: Option<u64> = digits.trim().parse().ok();
    number
        .and_then(|number| number.checked_mul(unit))
        .ok_or_else(|| "expected a whole number with KiB, MiB, GiB or TiB, for example 500MiB".to_owned())
}

/// Which run of a test is played, and how.
#[derive(clap::Args)]
pub(super) struct RunArgs {
    /// The seed of the run, which the report of the failure contains.
    #[arg(long, value_name = "SEED")]
    pub(super) seed: Option<Seed>,

    /// Play this iteration of the campaign with the seed --campaign-seed.
    #[arg(long, value_name = "K", conflicts_with = "seed", value_parser = parse_positive::<u64>)]
    pub(super) iteration: Option<u64>,

    /// The seed of the campaign for --iteration.
    #[arg(long, default_value = "0x5eed", value_name = "SEED")]
    pub(super) campaign_seed: Seed,

    #[command(flatten)]
    pub(super) rules: RulesArgs,

    /// Abort a run if one of its steps takes longer than this in real time.
    #[arg(long, default_value = "30s", value_name = "TIME", value_parser = humantime::parse_duration)]
    pub(super) stuck_after: std::time::Duration,

    #[command(flatten)]
    pub(super) subject: SubjectArgs,

    #[command(flatten)]
    pub(super) lab: LabArgs,
}

impl RunArgs {
    /// Returns the options that play the same run.
    pub(super) fn options(&self) -> Vec<String> {
        [self.subject.options(), self.lab.options(), self.rules.options()].concat()
    }
}

#[derive(clap::Args)]
#[command(group(clap::ArgGroup::new("which").args(["seed", "iteration"]).required(true)))]
pub(super) struct ReplayArgs {
    /// The test, or a file with one test (mine.toml).
    #[arg(value_name = "TEST")]
    pub(super) test: String,

    #[command(flatten)]
    pub(super) run: RunArgs,

    /// Play the run twice and compare the results.
    #[arg(long)]
    pub(super) check_determinism: bool,

    /// Write the trace to this file instead of stdout.
    #[arg(short, long, value_name = "FILE")]
    pub(super) out: Option<PathBuf>,

    /// Instead of the trace, show the state of every server at this instant, in seconds of virtual time.
    #[arg(long, value_name = "TIME", conflicts_with_all = ["columns", "only", "ignore", "server", "from", "to"])]
    pub(super) until: Option<Instant>,

    /// Add a line whenever the state of a server changes: its role, vote, log, indices or timer.
    #[arg(long, conflicts_with = "until")]
    pub(super) states: bool,

    // This is the last field, because clap puts all later options below its heading.
    #[command(flatten)]
    pub(super) view: ViewArgs,
}

#[derive(clap::Args)]
#[command(group(clap::ArgGroup::new("which").args(["seed", "iteration"]).required(true)))]
pub(super) struct ShrinkArgs {
    /// The test, or a file with one test (mine.toml).
    #[arg(value_name = "TEST")]
    pub(super) test: String,

    #[command(flatten)]
    pub(super) run: RunArgs,

    /// Stop the search after this time, and keep the best result. Ctrl-C does the same.
    #[arg(long, default_value = "1m", value_name = "TIME", value_parser = humantime::parse_duration)]
    pub(super) time_budget: std::time::Duration,

    /// Number of threads. The default is one per core.
    #[arg(short, long, value_name = "N", value_parser = parse_jobs)]
    pub(super) jobs: Option<u16>,

    /// Write the test to this file. The default is a new file with the name of the rule.
    #[arg(short, long, value_name = "FILE")]
    pub(super) out: Option<PathBuf>,
}

#[derive(clap::Args)]
pub(super) struct DiagramArgs {
    /// A test with --seed or --iteration, or the file of a stored trace. The file can be compressed.
    #[arg(value_name = "TEST|FILE")]
    pub(super) source: String,

    #[command(flatten)]
    pub(super) run: RunArgs,

    /// Write the page to this file, and do not open it. The default is a new file in the system's temporary folder.
    #[arg(short, long, value_name = "FILE")]
    pub(super) out: Option<PathBuf>,

    /// Only write the page and print its path.
    #[arg(long)]
    pub(super) no_open: bool,
}

#[derive(clap::Args)]
pub(super) struct ShowArgs {
    /// The trace file, which can be compressed, or a name that `raftlab grep` has printed.
    #[arg(value_name = "FILE")]
    pub(super) trace: PathBuf,

    #[command(flatten)]
    pub(super) view: ViewArgs,
}

/// What is shown of a trace, and how.
#[derive(clap::Args)]
#[command(next_help_heading = "View")]
pub(super) struct ViewArgs {
    /// Use one column per server.
    #[arg(long)]
    pub(super) columns: bool,

    /// Use N characters per line. The default is the width of the terminal, or 120.
    #[arg(long, value_name = "N", requires = "columns", value_parser = clap::value_parser!(u16).range(40..))]
    pub(super) width: Option<u16>,

    /// Show only these topics, for example vote,term. `log` means log1,log2.
    #[arg(long, alias = "just", value_name = "TOPIC,…", value_delimiter = ',', value_parser = parse_topics)]
    pub(super) only: Vec<Topics>,

    /// Hide these topics.
    #[arg(long, value_name = "TOPIC,…", value_delimiter = ',', value_parser = parse_topics)]
    pub(super) ignore: Vec<Topics>,

    /// Show only lines about these servers, for example 1,3. These include lost messages to them, and what the tester does to
    /// them.
    #[arg(long, value_name = "N,…", value_delimiter = ',', value_parser = parse_server)]
    pub(super) server: Vec<ServerId>,

    /// Show only lines from this instant on, in seconds of virtual time, for example 12.3.
    #[arg(long, value_name = "TIME")]
    pub(super) from: Option<Instant>,

    /// Show only lines up to this instant.
    #[arg(long, value_name = "TIME")]
    pub(super) to: Option<Instant>,
}

/// What a name means.
#[derive(Clone)]
pub(super) struct Topics(pub(super) Vec<Topic>);

fn parse_topics(text: &str) -> Result<Topics, UnknownTopic> {
    topics_named(text.trim()).map(Topics)
}

fn parse_server(text: &str) -> Result<ServerId, ParseServerError> {
    let number = text.trim().trim_start_matches(['S', 's']);
    format!("S{number}").parse()
}

#[derive(clap::Args)]
pub(super) struct MergeArgs {
    /// The folders of the campaigns, or of the grades.
    #[arg(value_name = "DIR", required = true)]
    pub(super) folders: Vec<PathBuf>,

    /// Also write the merged campaign to this folder. Grades need it.
    #[arg(long, value_name = "DIR")]
    pub(super) out: Option<PathBuf>,

    /// `json` prints one JSON object per line to stdout.
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    pub(super) message_format: MessageFormat,

    /// Show only the last line.
    #[arg(short, long)]
    pub(super) quiet: bool,
}

#[derive(clap::Args)]
pub(super) struct GradeArgs {
    /// Folders, archives or single files of students. Or one folder or archive with the whole class, as Canvas, Gradescope
    /// or GitHub Classroom provide it.
    #[arg(value_name = "DIR|FILE", required_unless_present_any = ["prepare", "resume", "write_lab"])]
    pub(super) submissions: Vec<PathBuf>,

    /// Grade these parts or tests. The default is everything in the lab files, or the four parts of Raft. Without --edition,
    /// the hand-ins decide how parts are numbered.
    #[arg(long = "test", value_name = "PART|TEST,…", value_delimiter = ',')]
    pub(super) tests: Vec<String>,

    /// What costs points. The default is the policy of the lab file, that of the grades in --out, or `standard`.
    #[cfg(all(unix, feature = "grade"))]
    #[arg(long, value_name = "NAME")]
    pub(super) policy: Option<crate::lab::Preset>,

    /// Deduct a percentage once if a rule is broken, or one of a group: `races=5`, `safety=10`, `heartbeat-rate=0`.
    #[cfg(all(unix, feature = "grade"))]
    #[arg(long, value_name = "RULE=PERCENT", value_delimiter = ',', value_parser = parse_deduction)]
    pub(super) deduct: Vec<(crate::lab::Offence, crate::lab::Percent)>,

    /// Limit the sum of all deductions.
    #[cfg(all(unix, feature = "grade"))]
    #[arg(long, value_name = "PERCENT")]
    pub(super) max_deduction: Option<crate::lab::Percent>,

    /// Rules that fail a run, instead of the default deductions: `all`, `course` for the course's requirements, `none` for its
    /// tests alone, or names from `raftlab list --rules`. The others are still reported.
    #[arg(long, value_name = "RULE,…", allow_hyphen_values = true)]
    pub(super) rules: Option<RuleSet>,

    /// Complete single files and packages in Go with this repository of the course.
    #[arg(long, value_name = "DIR")]
    pub(super) skeleton: Option<PathBuf>,

    /// The students, as a CSV file with columns such as name, id, email and login. Canvas's exported gradebook works.
    #[arg(long, value_name = "FILE")]
    pub(super) roster: Option<PathBuf>,

    /// The name of the assignment in canvas.csv. The default names the parts.
    #[arg(long, value_name = "NAME")]
    pub(super) assignment: Option<String>,

    /// Grade only this part of the submissions, for example slice:2/8. `raftlab merge` merges the parts. `auto` reads the
    /// part from the variables of Slurm, Kubernetes or the CI system.
    #[arg(long, value_name = "slice:M/N|auto", value_parser = parse_partition)]
    pub(super) partition: Option<Partition>,

    /// Only write a new lab file with the selected tests, in which you can change their points.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["submissions", "labs", "prepare", "resume"])]
    pub(super) write_lab: Option<PathBuf>,

    /// Do not grade raftlab's own reference first.
    #[arg(long)]
    pub(super) no_self_check: bool,

    /// Number of runs per test. The default is the value in the lab file, or 100.
    #[arg(short = 'n', long, value_name = "N", value_parser = parse_positive::<u64>)]
    pub(super) iterations: Option<u64>,

    /// The seed for public runs: a number, or `random`. The default is 0x5eed, as in `raftlab test`.
    #[arg(long, value_name = "SEED", value_parser = parse_seed)]
    pub(super) seed: Option<SeedChoice>,

    /// Derive the seeds of secret runs from this file. Without it, raftlab creates the file `secret` next to the grades.
    #[arg(long, value_name = "FILE")]
    pub(super) secret: Option<PathBuf>,

    /// Write the grades to this folder.
    #[arg(long, default_value = "raftlab-grades", value_name = "DIR")]
    pub(super) out: PathBuf,

    /// Number of submissions and runs at the same time. The default is one per core.
    #[arg(short, long, value_name = "N", value_parser = parse_jobs)]
    pub(super) jobs: Option<u16>,

    /// Start no new runs after this time, for example 9m, and grade the runs until then.
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    pub(super) time_budget: Option<std::time::Duration>,

    /// Continue an interrupted command. Submissions that have changed are graded again. Without submissions, compute the
    /// grades from the stored runs, with another policy or the points of --lab.
    #[arg(long)]
    pub(super) resume: bool,

    /// Abort a run if one of its steps takes more processor time than this.
    #[arg(long, default_value = "10s", value_name = "TIME", value_parser = parse_patience)]
    pub(super) stuck_after: std::time::Duration,

    /// Limit the processor time of all runs of a submission together. The default is 5 s per run, but at least 10 minutes.
    #[arg(long, value_name = "TIME", value_parser = parse_patience)]
    pub(super) submission_time: Option<std::time::Duration>,

    /// Limit the compiler's processor time per submission.
    #[arg(long, default_value = "2m", value_name = "TIME", value_parser = parse_patience)]
    pub(super) build_time: std::time::Duration,

    /// Abort a run if its process uses more memory than this. Each server can use up to 256 MiB, or 1 GiB in Go.
    #[arg(long, default_value = "4GiB", value_name = "SIZE", value_parser = parse_memory)]
    pub(super) memory: u64,

    /// Build submissions in Rust with the raftlab in this folder. The default is the clone around the current folder, or
    /// the clone that this program was built from. If there is neither, give this option.
    #[arg(long, value_name = "PATH")]
    pub(super) raftlab: Option<PathBuf>,

    /// Keep compiled libraries in this folder.
    #[arg(long, value_name = "DIR")]
    pub(super) cache: Option<PathBuf>,

    /// Only prepare the tools for Go and for Rust, as far as they are installed. Grading then needs no network.
    #[arg(long, conflicts_with = "submissions")]
    pub(super) prepare: bool,

    /// Only download the libraries that the hand-ins in Go need. None of their code runs. Grading itself stays offline.
    #[arg(long, requires = "submissions", conflicts_with_all = ["prepare", "resume"])]
    pub(super) download_libraries: bool,

    /// Also write Gradescope's results.json to this file. Only for a single submission.
    #[arg(long, value_name = "FILE")]
    pub(super) gradescope: Option<PathBuf>,

    /// Also write Classroom 50's result.json to this file. Only for a single submission.
    #[arg(long, value_name = "FILE")]
    pub(super) classroom: Option<PathBuf>,

    /// Show only the grades and errors.
    #[arg(short, long)]
    pub(super) quiet: bool,

    /// Show no progress bar.
    #[arg(long)]
    pub(super) no_progress: bool,

    #[command(flatten)]
    pub(super) lab: LabArgs,
}

#[cfg(all(unix, feature = "grade"))]
fn parse_deduction(text: &str) -> Result<(crate::lab::Offence, crate::lab::Percent), String> {
    let (name, percent) = text.split_once('=').ok_or("expected a rule and a percentage, such as races=5")?;
    Ok((name.to_owned().try_into()?, percent.parse()?))
}

/// At least a tenth of a second: a step may be that long on a machine that has other things to do.
fn parse_patience(text: &str) -> Result<std::time::Duration, String> {
    let least = std::time::Duration::from_millis(100);
    let patience = humantime::parse_duration(text).map_err(|error| error.to_string())?;
    if patience < least { Err("expected at least 100ms".to_owned()) } else { Ok(patience) }
}

/// Less than this, and not even the tester fits in.
fn parse_memory(text: &str) -> Result<u64, String> {
    let least = 64 << 20;
    let memory = parse_size(text)?;
    if memory < least { Err("expected at least 64MiB".to_owned()) } else { Ok(memory) }
}

/// Which reports are written, and where.
#[derive(clap::Args, Clone, Default)]
pub(super) struct Reports {
    /// Write a JUnit report with one test case per test.
    #[arg(long, value_name = "FILE")]
    pub(super) junit: Option<PathBuf>,

    /// Write a Markdown report.
    #[arg(long, value_name = "FILE")]
    pub(super) markdown: Option<PathBuf>,

    /// Write an HTML report with plots.
    #[arg(long, value_name = "FILE")]
    pub(super) html: Option<PathBuf>,

    /// Print up to ten GitHub annotations, and add the Markdown report to the job's summary.
    #[arg(long)]
    pub(super) github: bool,
}

#[derive(clap::Args)]
#[command(group(clap::ArgGroup::new("report").args(["junit", "markdown", "html", "github"]).required(true).multiple(true)))]
pub(super) struct ReportArgs {
    /// The campaign's folder.
    #[arg(value_name = "DIR")]
    pub(super) folder: PathBuf,

    #[command(flatten)]
    pub(super) reports: Reports,

    /// Also compare the campaign with this baseline or campaign folder.
    #[arg(long, value_name = "FILE")]
    pub(super) baseline: Option<PathBuf>,

    /// Read from this file what counts as worse. The default is ci/gate.toml, or built-in values.
    #[arg(long, value_name = "FILE", requires = "baseline")]
    pub(super) gate: Option<PathBuf>,
}

#[derive(clap::Args)]
pub(super) struct GrepArgs {
    /// A regular expression.
    #[arg(value_name = "REGEX")]
    pub(super) pattern: String,

    /// Campaigns' folders, folders in them, or traces. The default is the newest campaign in raftlab-runs.
    #[arg(value_name = "DIR")]
    pub(super) paths: Vec<PathBuf>,

    /// Take the pattern as plain text.
    #[arg(short = 'F', long)]
    pub(super) fixed_strings: bool,

    /// Select the lines that do not match.
    #[arg(short = 'v', long)]
    pub(super) invert_match: bool,

    /// Also print N lines after each match.
    #[arg(short = 'A', long, value_name = "N")]
    pub(super) after_context: Option<usize>,

    /// Also print N lines before each match.
    #[arg(short = 'B', long, value_name = "N")]
    pub(super) before_context: Option<usize>,

    /// Also print N lines before and after each match.
    #[arg(short = 'C', long, value_name = "N")]
    pub(super) context: Option<usize>,

    /// Ignore case.
    #[arg(short, long)]
    pub(super) ignore_case: bool,

    /// Print the number of matching lines per trace.
    #[arg(short, long, conflicts_with_all = ["files_with_matches", "columns"])]
    pub(super) count: bool,

    /// Print only the names of matching traces.
    #[arg(short = 'l', long, conflicts_with = "columns")]
    pub(super) files_with_matches: bool,

    /// Search only failed runs.
    #[arg(long)]
    pub(super) failed: bool,

    /// Number of threads. The default is one per core.
    #[arg(short, long, value_name = "N", value_parser = parse_jobs)]
    pub(super) jobs: Option<u16>,

    #[command(flatten)]
    pub(super) view: ViewArgs,
}

#[derive(clap::Args)]
pub(super) struct BugsArgs {
    /// Names of bugs (vote-not-persisted), which include their variants, numbers (11), or parts (3X). The default is all bugs.
    #[arg(value_name = "ID")]
    pub(super) ids: Vec<String>,

    /// Maximum number of runs per test. A part ends after the first iteration that fails.
    #[arg(short = 'n', long, default_value_t = 100, value_name = "N", value_parser = parse_positive::<u64>)]
    pub(super) iterations: u64,

    /// Number of bugs at the same time. The default is one per core.
    #[arg(short, long, value_name = "N", value_parser = parse_jobs)]
    pub(super) jobs: Option<u16>,

    /// The clone of raftlab's repository. The default is the one around the current folder.
    #[arg(long, value_name = "DIR")]
    pub(super) root: Option<PathBuf>,

    /// Compile raftlab and its libraries in this folder, which can be that of `raftlab grade`. The default is in the
    /// repository's `target`.
    #[arg(long, value_name = "DIR")]
    pub(super) cache: Option<PathBuf>,

    /// Only check the patches. Build nothing.
    #[arg(long, conflicts_with_all = ["write", "findings"])]
    pub(super) check: bool,

    /// Update the table in this Markdown page. Rows of other bugs stay.
    #[arg(long, value_name = "FILE")]
    pub(super) write: Option<PathBuf>,

    /// Update this file with what each rule reported, one JSON object per line. Lines about other bugs stay.
    #[arg(long, value_name = "FILE")]
    pub(super) findings: Option<PathBuf>,

    /// `json` prints one JSON object per bug to stdout.
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    pub(super) message_format: MessageFormat,

    /// Show no progress bar.
    #[arg(long)]
    pub(super) no_progress: bool,
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;

    #[test]
    fn command_line_definition_is_valid() {
        Args::command().debug_assert();
    }

    #[test]
    fn sizes_are_read_with_their_units() {
        assert_eq!(parse_size("500MiB"), Ok(500 << 20));
        assert_eq!(parse_size("2G"), Ok(2 << 30));
        assert_eq!(parse_size("0"), Ok(0));
        for bad in ["", "x", "-1", "1.5GiB", "99999999999TiB"] {
            assert!(parse_size(bad).is_err(), "{bad}");
        }
    }
}
