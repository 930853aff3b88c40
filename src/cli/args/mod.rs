//! Raw arguments, as they are typed.

mod overview;
mod short_help;

use std::ffi::OsString;

use clap::{CommandFactory as _, FromArgMatches as _, Parser, Subcommand};

use super::version;
use crate::commands::check::args::CheckArgs;
use crate::commands::clean::args::CleanArgs;
use crate::commands::colour::ColorChoice;
use crate::commands::compare::args::CompareArgs;
use crate::commands::doctor::args::DoctorArgs;
use crate::commands::explain::args::ExplainArgs;
use crate::commands::gate::args::GateArgs;
use crate::commands::grep::args::GrepArgs;
use crate::commands::list::args::ListArgs;
use crate::commands::merge::args::MergeArgs;
use crate::commands::new::args::NewArgs;
use crate::commands::problems::args::ProblemsArgs;
use crate::commands::replay::args::ReplayArgs;
use crate::commands::report::args::ReportArgs;
use crate::commands::show::args::ShowArgs;
use crate::commands::shrink::args::ShrinkArgs;
use crate::commands::test::args::TestArgs;
use crate::commands::view::args::DiagramArgs;
use crate::commands::watch::args::WatchArgs;
use crate::grade::args::GradeArgs;

/// Exit codes, shown below every help text.
const EXIT_CODES: &str = "\
Exit codes:
    0  passed                     3  raftlab or its environment failed
    1  an error was found         4  nothing was selected
    2  wrong usage or input       5  a metric is worse, or a warning is new
                                130  interrupted";

/// Test your solution to the MIT 6.5840 (6.824) Raft labs on a simulated clock.
#[derive(Parser)]
#[command(name = "raftlab", version, long_version = version::LONG.as_str(), after_help = EXIT_CODES, infer_subcommands = true)]
#[command(mut_subcommands = short_help::shortened)]
pub(super) struct Args {
    /// When to use colours.
    #[arg(long, value_enum, default_value_t, global = true, value_name = "WHEN")]
    pub(super) color: ColorChoice,

    #[command(subcommand)]
    pub(super) command: CliCommand,
}

impl Args {
    /// Parses a command line. Unlike `try_parse_from`, its help groups the commands.
    pub(super) fn of(arguments: &[OsString]) -> Result<Args, clap::Error> {
        Args::from_arg_matches(&overview::with_groups(Args::command()).try_get_matches_from(arguments)?)
    }
}

#[derive(Subcommand)]
pub(super) enum CliCommand {
    /// Create a Rust crate with a skeleton of the labs.
    New(NewArgs),
    /// Test your solution, and show which bug to fix first.
    ///
    /// Runs each of the course's tests once, part by part. Then it tries more seeds and raftlab's extra fault-injection
    /// tests. After an edit, it first reruns the runs that failed before, to tell you whether your fix works.
    #[command(mut_args = crate::commands::check::args::for_check)]
    Check(Box<CheckArgs>),
    /// Run each test many times, with different timings.
    Test(Box<TestArgs>),
    /// Fail on regressions since the last version that passed.
    ///
    /// Runs both versions with the same seeds, on the lab parts that you have started. Old bugs and unwritten code do not fail the gate.
    #[command(mut_args = crate::commands::gate::args::for_gate)]
    Gate(Box<GateArgs>),
    /// Check your solution again whenever you save a file.
    Watch(Box<WatchArgs>),
    /// Show how raftlab builds a Go solution and reads its state.
    Doctor(DoctorArgs),
    /// List the open problems, with the numbers that `replay` takes.
    Problems(ProblemsArgs),
    /// Rerun a failure, and show its events, variables or statements.
    Replay(Box<ReplayArgs>),
    /// Reduce a failing run to a short test that fails in the same way.
    Shrink(ShrinkArgs),
    /// Print a stored trace.
    Show(ShowArgs),
    /// Draw a run as an interactive diagram in the browser.
    View(DiagramArgs),
    /// Grade the submissions of a class.
    Grade(Box<GradeArgs>),
    /// Combine results or grades from several machines.
    Merge(MergeArgs),
    /// Write JUnit, Markdown or HTML reports from stored results.
    Report(ReportArgs),
    /// Compare two sets of stored results, or baselines.
    Compare(CompareArgs),
    /// Search the traces of your last test command.
    Grep(GrepArgs),
    /// Remove stored results and the cache of compiled solutions.
    ///
    /// Only removes files that raftlab wrote, in raftlab-runs and in its cache. Grades, baselines, shrunk tests and results in other places stay.
    Clean(CleanArgs),
    /// List all tests or all rules.
    List(ListArgs),
    /// Explain a lab part, a test, a rule or a common bug.
    Explain(ExplainArgs),
    /// Print a completion script for a shell.
    Completions {
        /// The shell.
        shell: clap_complete::Shell,
    },
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_line_definition_is_valid() {
        Args::command().debug_assert();
    }
}
