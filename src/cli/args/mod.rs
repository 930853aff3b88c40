//! Raw arguments, as they are typed.

mod campaign;
mod others;
mod questions;
mod results;
mod run;
mod short_help;
mod traces;

use clap::{Parser, Subcommand, ValueEnum};

pub(super) use self::{campaign::*, others::*, results::*, run::*, traces::*};
use super::version;
use crate::workflow::grade_options::GradeArgs;
pub(super) use questions::CodeSubject;

/// Exit codes, shown below every help text.
const EXIT_CODES: &str = "\
Exit codes:
    0  passed                     3  raftlab or its environment failed
    1  an error was found         4  nothing was selected
    2  wrong usage or input       5  worse than the baseline
                                130  interrupted";

/// Test implementations of the MIT 6.824 / 6.5840 Raft labs in deterministic virtual time.
#[derive(Parser)]
#[command(name = "raftlab", version, long_version = version::LONG.as_str(), after_help = EXIT_CODES, infer_subcommands = true)]
#[command(mut_subcommands = short_help::shortened)]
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
    /// Runs each of the course's tests once, part by part. Then it spends a fixed amount of work on more seeds and on
    /// raftlab's own tests. The same solution always gets the same runs.
    #[command(mut_args = campaign::for_check)]
    Check(Box<TestArgs>),
    /// Run tests many times.
    Test(Box<TestArgs>),
    /// Fail if something has stopped working since the last commit with other code.
    ///
    /// Runs the parts that you have started with both versions. Old problems and unwritten code pass.
    #[command(mut_args = campaign::for_gate)]
    Gate(Box<TestArgs>),
    /// Test a solution whenever a file is saved, and show the first failure.
    Watch(Box<WatchArgs>),
    /// Show how raftlab builds and reads a Go solution, and why it cannot read something.
    Doctor(DoctorArgs),
    /// List the open problems, with the numbers that `replay` takes. This runs nothing.
    Problems(ProblemsArgs),
    /// Repeat one run and print its trace.
    Replay(Box<ReplayArgs>),
    /// Find the smallest scenario that fails like a run, and write it as a test.
    Shrink(ShrinkArgs),
    /// Print a stored trace.
    Show(ShowArgs),
    /// Draw a run as an interactive diagram in the browser.
    View(DiagramArgs),
    /// Grade the submissions of a class.
    Grade(Box<GradeArgs>),
    /// Merge the slices of a campaign, or of a class, that several machines have run.
    Merge(MergeArgs),
    /// Write reports about a finished campaign.
    Report(ReportArgs),
    /// Compare two campaigns.
    Compare(CompareArgs),
    /// Search the traces of a campaign.
    Grep(GrepArgs),
    /// Remove the campaigns in raftlab-runs, and the cache of compiled solutions.
    ///
    /// Only removes what raftlab has written. Grades, baselines, shrunk tests and campaigns in other places stay.
    Clean(CleanArgs),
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

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;

    #[test]
    fn command_line_definition_is_valid() {
        Args::command().debug_assert();
    }
}
