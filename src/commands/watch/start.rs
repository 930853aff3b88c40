//! `raftlab watch`: tests a solution after each save.

#![expect(clippy::disallowed_types, reason = "files have real times, which no run sees")]

use std::ffi::OsString;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::Ordering;
use std::time::{Duration, SystemTime};

use crossbeam::channel::select;

use super::args::WatchArgs;
use crate::commands::campaign::args::{CampaignArgs, KeptTraces};
use crate::commands::campaign::resolve::{CampaignCommand, CampaignRequest, pattern, resolve};
use crate::commands::watch::round::{self, RoundSettings};
use crate::commands::watch::saves::SaveEvents;
use crate::lang::go::GoSolution;
use crate::lang::source::{RustPackage, UsedFiles};
use crate::project::cargo::build::BuildMessages;
use crate::project::cargo::find::crate_here;
use crate::project::cargo::forward;
use crate::project::cargo::metadata::Crate;
use crate::project::child::{ChildLine, ChildOutput, ChildProcess, request_of_parent};
use crate::project::dirs::cache::CACHE;
use crate::project::error::{CommandError, Exit};
use crate::project::find_go::solution;
use crate::project::interrupt::stop_on_ctrl_c;
use crate::project::options::{MessageFormat, split_lists};
use crate::project::solution::{BuiltIn, find_solution};
use crate::report::terminal_width;
use crate::report::watch::{WatchActivity, WatchScreen, WatchStatus};

const VARIABLE: &str = "RAFTLAB_WATCH_ROUND";

/// Time without file events after which a save is complete. Editors and formatters write several times.
const QUIET: Duration = Duration::from_millis(50);

/// Time between two looks for Ctrl-C.
const INTERVAL: Duration = Duration::from_millis(100);

/// Maximum number of lines that are kept of what a build prints.
const NOTES: usize = 200;

pub(crate) fn run(args: WatchArgs, arguments: &[OsString], own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    let title = format!("raftlab watch {}", args.names.join(" "));
    let polls = args.poll;
    let args = check_args(args);
    let of_crate = if args.solution.go.is_some() {
        None
    } else if own.is_reference() {
        crate_here()?
    } else {
        RustPackage::of_this_program().map(|package| package.folder)
    };
    if let Some(task) = request_of_parent::<RoundSettings>(VARIABLE)? {
        colored::control::set_override(task.is_coloured);
        if let Some(folder) = of_crate.filter(|_| !forward::is_forwarded()) {
            return Err(forward::build(&folder, BuildMessages::Errors)?.take_over(arguments, MessageFormat::Json));
        }
        let plan = resolve(CampaignRequest::new(CampaignCommand::Check, args), own)?;
        if plan.solution.reference_note().is_some() {
            return Err(CommandError::usage("this directory no longer has a solution; restore its files"));
        }
        return round::run_round(plan, task);
    }
    // Under `cargo run`, each build replaces this program's file, and the system then no longer knows its path.
    let program = std::env::current_exe()
        .map_err(|error| CommandError::environment(format!("cannot find this program's own file: {error}")))?;
    // No save repairs a wrong command line.
    let filter = args.filter.as_deref().map(pattern).transpose()?;
    if let Some(folder) = of_crate {
        let watched = Crate::open(&folder)?;
        let saves = SaveEvents::in_crate(&watched, &args.lab.labs, polls)?;
        // A save would kill the first build, which takes minutes. If it fails, the first round shows why.
        watched.announce_build();
        let _ = watched.build(BuildMessages::All);
        return repeat_rounds(&program, &title, &saves, &mut |_| {});
    }
    let Some(solution) = solution(&args.solution)?.filter(|_| own.is_raftlab) else {
        return Err(CommandError::usage(
            "`raftlab watch` needs a solution: run it inside your Rust crate or Go lab repository, or name a Go solution with --go",
        ));
    };
    find_solution(&args.solution, own)?.select(&args.lab, &args.names, filter.as_ref())?;
    let saves = SaveEvents::in_go(solution.root(), &args.lab.labs, polls)?;
    repeat_rounds(&program, &title, &saves, &mut leftovers_of_go(&solution)?)
}

/// Returns a function that notes what a build has left in Go's cache. Dropping it removes those files.
#[cfg(feature = "go")]
fn leftovers_of_go(solution: &GoSolution) -> Result<impl FnMut(SystemTime), CommandError> {
    let go = crate::project::go_version::choose(solution.root(), None)?;
    let mut leftovers = crate::lang::go::NewGoCacheEntries::of(&go);
    Ok(move |began| leftovers.add_build(began))
}

#[cfg(not(feature = "go"))]
fn leftovers_of_go(_: &GoSolution) -> Result<fn(SystemTime), CommandError> {
    Err(crate::project::missing_feature::error("go"))
}

/// Starts `program` for a round after each save, until Ctrl-C. `after_round` gets the time at which a round has begun.
fn repeat_rounds(
    program: &Path,
    title: &str,
    saves: &SaveEvents,
    after_round: &mut dyn FnMut(SystemTime),
) -> Result<Exit, CommandError> {
    let (interrupted, mut screen) = (stop_on_ctrl_c()?, WatchScreen::new(title.trim_end()));
    let cannot = |error| CommandError::environment(format!("cannot start a build in the temporary directory: {error}"));
    let folder = tempfile::Builder::new().prefix("raftlab-watch-").tempdir().map_err(cannot)?;
    let is_coloured = colored::control::SHOULD_COLORIZE.should_colorize();
    let mut task = RoundSettings { number: 0, folder: folder.path().to_owned(), is_coloured, width: terminal_width() };
    while !interrupted.load(Ordering::Relaxed) {
        let (began, mut status, mut notes) = (SystemTime::now(), WatchStatus::default(), vec![]);
        // A round that is killed cannot remove the files of its compilers.
        let files = tempfile::tempdir_in(&task.folder).map_err(cannot)?;
        let mut command = Command::new(program);
        command.args(std::env::args_os().skip(1)).env(CACHE, files.path()).env("GOTMPDIR", files.path());
        let mut process: ChildProcess<(WatchStatus, UsedFiles)> =
            ChildProcess::start(&mut command, VARIABLE, &task, ChildOutput::MessagesAndNotes).map_err(cannot)?;
        screen.begin();
        screen.show(&status, &notes);
        while !interrupted.load(Ordering::Relaxed) {
            select! {
                recv(saves.events) -> _ => break,
                recv(process.lines) -> line => {
                    match line {
                        Ok(ChildLine::Message((news, used_files))) => {
                            saves.add_data(&used_files);
                            status = news;
                        }
                        Ok(ChildLine::Note(note)) if notes.len() < NOTES => notes.push(note),
                        Ok(ChildLine::Note(_)) => continue,
                        Err(_) => {
                            if let Ok(ending) = process.wait() && !ending.success() {
                                status.activity = WatchActivity::Broken;
                                // With an exit code, the process has said itself what is wrong.
                                if ending.code().is_none() {
                                    notes.push(format!("error: the tests have been stopped ({ending})"));
                                }
                            }
                        }
                    }
                    screen.show(&status, &notes);
                }
                default(INTERVAL) => {}
            }
        }
        drop(process);
        after_round(began);
        while saves.events.recv_timeout(QUIET).is_ok() && !interrupted.load(Ordering::Relaxed) {}
        task.number += 1;
        task.width = terminal_width();
    }
    Ok(Exit::Interrupted)
}

/// Returns the arguments of the `raftlab check` that each round resembles.
fn check_args(WatchArgs { names, filter, jobs, go, rules, lab, poll: _ }: WatchArgs) -> CampaignArgs {
    let mut args =
        CampaignArgs { names, filter, jobs, rules, lab, traces: KeptTraces::None, ..CampaignArgs::defaults() };
    args.solution.go = go;
    args.lab.take_files(&mut args.names);
    args.names = split_lists(&args.names);
    args
}
