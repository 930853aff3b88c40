//! `raftlab watch`: tests a solution in Go after each save.

#![expect(clippy::disallowed_types, reason = "files have real times, which no run sees")]

use std::sync::atomic::Ordering;
use std::time::{Duration, SystemTime};

use crossbeam::channel::select;

use super::args::{TestArgs, Traces, WatchArgs};
use super::spelling;
use crate::golang::Leftovers;
use crate::report::watch::{Activity, Screen, Status};
use crate::workflow::campaign::go_version::choose;
use crate::workflow::campaign::solution::solution;
use crate::workflow::campaign::subject::{Own, Subject};
use crate::workflow::error::{Exit, Failed};
use crate::workflow::interrupt::stop_on_ctrl_c;
use crate::workflow::watch::process::{Message, Process, Task};
use crate::workflow::watch::round;
use crate::workflow::watch::saves::Saves;

/// Time without file events after which a save is complete. Editors and formatters write several times.
const QUIET: Duration = Duration::from_millis(50);

/// Time between two looks for Ctrl-C.
const INTERVAL: Duration = Duration::from_millis(100);

/// Maximum number of lines that are kept of what a build prints.
const NOTES: usize = 200;

pub(super) fn run(args: WatchArgs, own: Own<'_>) -> Result<Exit, Failed> {
    let title = format!("raftlab watch {}", args.names.join(" "));
    let polls = args.poll;
    let args = check_args(args);
    if let Some(task) = Task::of_this_process() {
        colored::control::set_override(task.is_coloured);
        return round::play(super::resolve::resolve(args, own)?, task);
    }
    let Some(solution) = solution(&args.subject)?.filter(|_| own.is_raftlab) else {
        return Err(Failed::usage(
            "`raftlab watch` needs a solution in Go: run it in one, or name its folder with --go. For Rust, use `check` \
             after each change",
        ));
    };
    // No save repairs a wrong command line.
    let filter = args.filter.as_deref().map(crate::cli::resolve::pattern).transpose()?;
    Subject::find(&args.subject, own)?.select(&args.lab, &args.names, filter.as_ref())?;
    let saves = Saves::in_folder(solution.root(), &args.lab.labs, polls)?;
    let mut leftovers = Leftovers::of(&choose(solution.root(), args.subject.go_version.as_deref())?);
    let (interrupted, mut screen) = (stop_on_ctrl_c()?, Screen::new(title.trim_end()));
    let cannot = |error| Failed::trouble(format!("cannot start a build in the temporary folder: {error}"));
    let folder = tempfile::Builder::new().prefix("raftlab-watch-").tempdir().map_err(cannot)?;
    let mut task = Task::first(folder.path());
    while !interrupted.load(Ordering::Relaxed) {
        let (began, mut status, mut notes) = (SystemTime::now(), Status::default(), vec![]);
        let mut process = Process::start(&task).map_err(cannot)?;
        screen.begin();
        screen.show(&status, &notes);
        while !interrupted.load(Ordering::Relaxed) {
            select! {
                recv(saves.events) -> _ => break,
                recv(process.messages) -> message => {
                    match message {
                        Ok(Message::News(news)) => {
                            saves.add_data(&news.1);
                            status = news.0;
                        }
                        Ok(Message::Note(note)) => notes.extend((notes.len() < NOTES).then_some(note)),
                        Err(_) => {
                            if let Some(note) = process.ended() {
                                notes.extend(note);
                                status.activity = Activity::Broken;
                            }
                        }
                    }
                    screen.show(&status, &notes);
                }
                default(INTERVAL) => {}
            }
        }
        drop(process);
        leftovers.add_build(began);
        while saves.events.recv_timeout(QUIET).is_ok() && !interrupted.load(Ordering::Relaxed) {}
        task.number += 1;
        task.width = crate::report::terminal_width();
    }
    Ok(Exit::Interrupted)
}

/// Returns the arguments of the `raftlab check` that each round resembles.
fn check_args(WatchArgs { names, filter, jobs, go, rules, lab, poll: _ }: WatchArgs) -> TestArgs {
    let defaults = TestArgs { is_check: true, traces: Traces::None, ..TestArgs::defaults() };
    let mut args = TestArgs { names, filter, jobs, rules, lab, ..defaults };
    args.subject.go = go;
    args.lab.take_files(&mut args.names);
    args.names = spelling::split_lists(&args.names);
    args
}
