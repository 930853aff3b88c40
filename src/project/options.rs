//! The options that several commands have, and the parsers of their values.

use std::path::PathBuf;
use std::str::FromStr;

use clap::ValueEnum;

use crate::runner::{CampaignManifest, RuleSettings, Slice};
use crate::sim::base::Seed;
use crate::tester::lab::Year;
use crate::tester::rules::RuleSet;

/// Which labs there are.
#[derive(clap::Args, Clone)]
pub(crate) struct LabArgs {
    /// Use the lab numbers of this year. Raft is lab 2 until 2023, and lab 3 since 2024. The default is the year of the Go solution in the
    /// current directory, or 2023.
    #[arg(long, value_name = "YEAR", value_parser = parse_year)]
    pub(crate) edition: Option<Year>,

    /// Use the tests in this file instead of the course's tests. Can be repeated.
    #[arg(long = "lab", value_name = "FILE")]
    pub(crate) labs: Vec<PathBuf>,
}

impl LabArgs {
    /// Moves the files among these names to the labs. Users can write `mine.toml` instead of `--lab mine.toml`.
    pub(crate) fn take_files(&mut self, names: &mut Vec<String>) {
        let files = names.extract_if(.., |name| name.to_lowercase().ends_with(".toml"));
        self.labs.extend(files.map(PathBuf::from));
    }

    /// Returns the options that select the same labs.
    pub(crate) fn options(&self) -> Vec<String> {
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
pub(crate) struct SolutionArgs {
    /// Test the Go solution in this directory. The default is the solution in, below or around the current directory.
    #[arg(long, value_name = "DIR")]
    pub(crate) go: Option<PathBuf>,

    /// Test the Rust submission that `raftlab grade` has compiled to this file.
    #[arg(long, value_name = "FILE", conflicts_with = "go")]
    pub(crate) wasm: Option<PathBuf>,

    /// Test raftlab's built-in reference solution instead of your code.
    #[arg(long, conflicts_with_all = ["go", "wasm", "go_version"])]
    pub(crate) reference: bool,

    /// Run the services of the Go solution on raftlab's Raft instead of yours. Leaves out the tests of Raft alone.
    #[arg(long, conflicts_with_all = ["reference", "wasm"])]
    pub(crate) reference_raft: bool,

    /// Compile the solution with this version of Go, which Go downloads if necessary. The same seed gives a different run with
    /// each version.
    #[arg(long, value_name = "VERSION", conflicts_with = "wasm")]
    pub(crate) go_version: Option<String>,
}

impl SolutionArgs {
    /// Returns the options that select the same implementation.
    pub(crate) fn options(&self) -> Vec<String> {
        let options = [("--go", &self.go), ("--wasm", &self.wasm)].into_iter();
        let options =
            options.filter_map(|(option, path)| Some([option.to_owned(), path.as_ref()?.display().to_string()]));
        let version = self.go_version.iter().map(|version| ["--go-version".to_owned(), version.clone()]);
        let flags =
            [self.reference.then_some("--reference"), self.reference_raft.then_some(CampaignManifest::REFERENCE_RAFT)];
        options.chain(version).flatten().chain(flags.into_iter().flatten().map(str::to_owned)).collect()
    }
}

/// The first year for which raftlab knows the course's interface.
const FIRST_YEAR: u32 = 2016;

/// Parses the value of --edition. Students of a later year get the newest edition, which is the best guess.
pub(crate) fn parse_year(text: &str) -> Result<Year, String> {
    let number = text.parse().ok().filter(|number| (FIRST_YEAR..=9999).contains(number));
    let number =
        number.ok_or_else(|| format!("expected a year from {FIRST_YEAR} on, such as {}", Year::NEWEST.number()))?;
    if number > Year::NEWEST.number() {
        crate::report::console::warning(&format!(
            "this raftlab does not know the labs of {number}, so it uses the {}",
            Year::NEWEST
        ));
    }
    Ok(Year::of(number))
}

/// Which rules are checked, and what happens if a run breaks one.
#[derive(clap::Args, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct RulesArgs {
    /// Which rules of the Raft paper to check, besides each test's own assertions: `all` (the default), `course` for the
    /// course's requirements, `none`, or names from `raftlab list --rules`. A `-` removes a rule: all,-heartbeat-rate.
    #[arg(long = "rules", value_name = "RULE,…", allow_hyphen_values = true)]
    watching: Option<RuleSet>,

    /// Treat warnings as errors.
    #[arg(long)]
    strict: bool,

    /// End a run at its first error. This is faster, but leaves it unknown whether the run passes its test.
    #[arg(long)]
    stop_at_error: bool,
}

impl RulesArgs {
    /// Returns whether the user has set none of these options.
    pub(crate) fn is_default(self) -> bool {
        self == RulesArgs::default()
    }

    /// Returns the options that select the same rules.
    pub(crate) fn options(self) -> Vec<String> {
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

impl From<RulesArgs> for RuleSettings {
    fn from(RulesArgs { watching, strict, stop_at_error }: RulesArgs) -> RuleSettings {
        RuleSettings { watching: watching.unwrap_or(RuleSet::ALL), strict, keep_going: !stop_at_error }
    }
}

/// What a campaign is compared with.
#[derive(clap::Args, Clone, Default)]
pub(crate) struct BaselineArgs {
    /// Compare the results with this baseline file, or with the results in this directory. The exit code is 5 if anything got worse.
    #[arg(long, value_name = "FILE")]
    pub(crate) baseline: Option<PathBuf>,

    /// Accept the problems that the baseline also has. The command then only fails for a new or more frequent problem, or for a
    /// worse metric.
    #[arg(long, requires = "baseline")]
    pub(crate) allow_known: bool,

    /// Save the results as a baseline, for later comparisons. The file is compressed if its name ends in .zst.
    #[arg(long, value_name = "FILE")]
    pub(crate) save_baseline: Option<PathBuf>,

    /// Read the thresholds for metrics from this file. The default is the nearest ci/gate.toml around your solution, or built-in values.
    #[arg(long, value_name = "FILE", requires = "baseline")]
    pub(crate) gate: Option<PathBuf>,
}

impl BaselineArgs {
    pub(crate) fn is_used(&self) -> bool {
        self.baseline.is_some() || self.save_baseline.is_some()
    }
}

/// Which reports are written, and where.
#[derive(clap::Args, Clone, Default)]
pub(crate) struct ReportOptions {
    /// Write a JUnit report with one test case per test.
    #[arg(long, value_name = "FILE")]
    pub(crate) junit: Option<PathBuf>,

    /// Write a Markdown report.
    #[arg(long, value_name = "FILE")]
    pub(crate) markdown: Option<PathBuf>,

    /// Write an HTML report with plots.
    #[arg(long, value_name = "FILE")]
    pub(crate) html: Option<PathBuf>,

    /// Print up to ten GitHub annotations, and add the Markdown report to the job's summary.
    #[arg(long)]
    pub(crate) github: bool,
}

impl ReportOptions {
    pub(crate) fn files(&self) -> impl Iterator<Item = &std::path::Path> {
        [&self.junit, &self.markdown, &self.html].into_iter().filter_map(Option::as_deref)
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum MessageFormat {
    #[default]
    Human,
    Json,
}

/// The value of --partition.
#[derive(Clone, Copy)]
pub(crate) enum PartitionOption {
    Given(Slice),
    Auto,
}

pub(crate) fn parse_partition(text: &str) -> Result<PartitionOption, String> {
    match text {
        "auto" => Ok(PartitionOption::Auto),
        text => text.parse().map(PartitionOption::Given).map_err(|error| format!("{error}, or `auto`")),
    }
}

/// The value of --seed.
#[derive(Clone, Copy)]
pub(crate) enum SeedChoice {
    Given(Seed),
    Random,
}

/// Parses a whole number of at least 1.
pub(crate) fn parse_positive<T: FromStr + PartialEq + Default>(text: &str) -> Result<T, &'static str> {
    match text.parse() {
        Ok(number) if number != T::default() => Ok(number),
        _ => Err("expected a whole number of at least 1"),
    }
}

/// Parses a number of threads. The limit is far above the number of cores of any machine.
pub(crate) fn parse_jobs(text: &str) -> Result<u16, &'static str> {
    let jobs = text.parse().ok().filter(|jobs| (1..=1024).contains(jobs));
    jobs.ok_or("expected a whole number from 1 to 1024")
}

pub(crate) fn parse_seed(text: &str) -> Result<SeedChoice, String> {
    match text {
        "random" => Ok(SeedChoice::Random),
        text => text.parse().map(SeedChoice::Given).map_err(|error| format!("{error}, or `random`")),
    }
}

pub(crate) fn parse_size(text: &str) -> Result<u64, String> {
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

/// Splits lists such as `2A,2B`.
pub(crate) fn split_lists(names: &[String]) -> Vec<String> {
    names.iter().flat_map(|list| list.trim_matches([',', ' ']).split(',')).map(|name| name.trim().to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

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
