//! The command line.
//!
//! This module parses the arguments, calls the command, and returns its exit code. raftlab's own binary
//! and every submission have the same command line. A submission's `main` only calls [`main`].
//!
//! | File | Contents |
//! |---|---|
//! | `args` | The list of commands, and the layout of the help. Each command's options are in its own directory. |
//! | `spelling` | Translates the flags of `go test` |
//! | `forward` | Passes a command on to the user's crate |
//! | `version` | The text of `--version` |
//! | `manual` | Tests that generate the reference pages of the manual |

mod args;
mod forward;
#[cfg(test)]
mod manual;
mod spelling;
mod version;

use std::ffi::OsString;
use std::process::ExitCode;

use clap::CommandFactory as _;

use crate::api::{MakeRaft, Submission};
#[cfg(feature = "go")]
use crate::commands::doctor;
use crate::commands::{
    check, clean, colour, compare, explain, gate, grep, list, merge, new, problems, replay, report, show, shrink, test,
    view, watch,
};
#[cfg(all(unix, feature = "grade"))]
use crate::grade::{ClassDir, GraderTask, become_confined, command as grading, parsed_for_a_grader};
use crate::project::cargo::forward::is_forwarded;
use crate::project::error::{CommandError, Exit};
use crate::project::output;
use crate::project::solution::BuiltIn;
use crate::report::console;
use crate::tester::cluster::library::Library;
use args::{Args, CliCommand};

/// Runs the command line with an implementation. `name` is its name in messages.
pub fn main(name: &str, make: MakeRaft) -> ExitCode {
    main_of(name, Submission::raft(make))
}

/// Like [`main`], for an implementation that may also have a key/value service.
pub fn main_of(name: &str, submission: Submission) -> ExitCode {
    command_line(BuiltIn { name, implementation: &submission.into(), is_raftlab: false })
}

/// Like [`main`], for a library behind its adapter.
pub fn main_of_library(name: &str, library: Library) -> ExitCode {
    command_line(BuiltIn { name, implementation: &library.into(), is_raftlab: false })
}

/// The command line of raftlab itself, which tests the crate or the Go solution in the current folder, if there is one.
#[doc(hidden)]
pub fn main_of_raftlab(name: &str, submission: Submission) -> ExitCode {
    command_line(BuiltIn { name, implementation: &submission.into(), is_raftlab: true })
}

fn command_line(own: BuiltIn<'_>) -> ExitCode {
    #[cfg(all(unix, feature = "grade"))]
    if let Some(exit) = serve_a_grader() {
        return exit;
    }
    let ended = match spelling::arguments(std::env::args_os()) {
        Ok(arguments) => match Args::of(&arguments) {
            Ok(args) => dispatch(args, &arguments[1..], own),
            Err(error) => return usage(&error),
        },
        Err(failed) => Err(failed),
    };
    let exit = ended.unwrap_or_else(|CommandError { exit, message }| {
        console::error(&message);
        exit
    });
    // A student's `main` can drop this function's result. `raftlab test` must fail anyway.
    if exit != Exit::Passed && is_forwarded() {
        std::process::exit(exit as i32);
    }
    exit.into()
}

/// Handles the cases in which a grader has started this program. Then the process parses the sources of a submission,
/// performs a [`GraderTask`], or becomes a confined program. Returns none if this is an ordinary command line.
#[cfg(all(unix, feature = "grade"))]
fn serve_a_grader() -> Option<ExitCode> {
    if let Some(answer) = parsed_for_a_grader() {
        return Some(output::print(&answer).map_or_else(|failed| failed.exit.into(), ExitCode::from));
    }
    if let Some(task) = GraderTask::of_this_process() {
        return Some(grading::task::run(task));
    }
    let error = become_confined()?;
    console::error(&format!("cannot start a confined program: {error}"));
    Some(Exit::Environment.into())
}

/// `arguments` are those from which `args` was parsed, without the name of the program.
fn dispatch(args: Args, arguments: &[OsString], own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    let Args { color, command } = args;
    colour::decide_colour(color);
    if own.is_reference() && !is_forwarded() {
        forward::to_crate_here(&command, arguments)?;
    }
    match command {
        CliCommand::New(args) => new::run(&args),
        CliCommand::Gate(args) => gate::run(*args, arguments, own),
        CliCommand::Check(args) => check::run(*args, own),
        CliCommand::Test(args) => test::run(*args, arguments, own),
        #[cfg(feature = "go")]
        CliCommand::Doctor(args) => doctor::run(args),
        #[cfg(not(feature = "go"))]
        CliCommand::Doctor(_) => Err(crate::project::missing_feature::error("go")),
        CliCommand::Watch(args) => watch::start::run(*args, arguments, own),
        CliCommand::Problems(args) => problems::run(&args, own),
        CliCommand::Replay(mut args) => replay::run(&mut args, arguments, own, color),
        CliCommand::Shrink(mut args) => shrink::run(&mut args, own),
        CliCommand::Show(args) => show::run(&args, color, own),
        CliCommand::View(args) => view::run(args, own),
        #[cfg(all(unix, feature = "grade"))]
        CliCommand::Grade(args) => grading::start::run(&args),
        #[cfg(all(unix, not(feature = "grade")))]
        CliCommand::Grade(_) => Err(crate::project::missing_feature::error("grade")),
        #[cfg(not(unix))]
        CliCommand::Grade(_) => {
            Err(CommandError::usage("`grade` runs submissions in processes that it confines, which only works on Unix"))
        }
        #[cfg(all(unix, feature = "grade"))]
        CliCommand::Merge(args) if args.folders.iter().any(|folder| ClassDir::is_one(folder)) => {
            grading::start::merge(&args)
        }
        CliCommand::Merge(args) => merge::run(&args),
        CliCommand::Report(args) => report::run(&args),
        CliCommand::Compare(args) => compare::run(&args),
        CliCommand::Grep(args) if args.pattern.is_none() && !args.has_pattern_option() => short_help_of_grep(),
        CliCommand::Grep(args) => grep::run(&args, color, own),
        CliCommand::Clean(args) => clean::run(&args),
        CliCommand::List(args) => list::run(&args, own),
        CliCommand::Explain(args) => explain::run(&args, color),
        CliCommand::Completions { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut Args::command(), "raftlab", &mut script);
            output::print(&script)
        }
    }
}

/// With a pattern, `-h` is grep's option. Without one, it asks for help, as in all other commands.
fn short_help_of_grep() -> Result<Exit, CommandError> {
    let mut command = Args::command();
    command.build();
    let help = command.find_subcommand_mut("grep").expect("grep is a command").render_help();
    output::print(help.to_string().as_bytes())
}

/// Help and version texts are not errors. Everything else that the parser reports is one.
fn usage(error: &clap::Error) -> ExitCode {
    // If stderr is closed, the error cannot be reported.
    let _ = error.print();
    if error.use_stderr() { Exit::Usage.into() } else { Exit::Passed.into() }
}
