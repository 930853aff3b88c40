//! `raftlab replay --writes`, `--code`, `--line` and `--goroutines`: four queries about a run.
//!
//! | File | Contents |
//! |---|---|
//! | `query_run` | Plays the run twice, and finds the server and the time of its problem |
//! | `code` | The statements for a problem, an instant or a message, also for `raftlab view` |
//! | `history` | The changes of a field |
//! | `line` | The visits of a line in Go |
//! | `goroutines` | Where each goroutine waits |
//! | `choices` | Errors that name the nearest choices |

pub(crate) mod args;
mod choices;
mod code;
mod goroutines;
mod history;
#[cfg(feature = "go")]
mod line;
mod query_run;

use std::ffi::OsString;
use std::path::Path;

use rayon::prelude::*;

use self::query_run::QueryRun;
use super::replay::args::ReplayArgs;
use super::single_run::SingleRun;
use crate::analysis::diagnosis::Diagnosis;
use crate::lang::source::ExecutedLines;
use crate::project::error::{CommandError, Exit};
use crate::project::output;
use crate::project::probed_crate::{ProbedTask, order, reply};
use crate::report::StepCode;
use crate::report::debugger::QueryScreen;
use crate::runner::{Finding, Run, run_with_watchdog, write_whole};
use crate::sim::base::{Seed, SourceLocation};

/// The size of the screen in a pipe, and the least one.
const PIPE: (usize, usize) = (120, 24);
const SMALLEST: (usize, usize) = (60, 16);

/// Rows for the digest and the prompt.
const RESERVED: usize = 2;

/// If this is the copy of a crate with probes, performs what its original has ordered. Returns false for a
/// user's query, which takes the usual way.
pub(super) fn serve_original(single: &SingleRun) -> bool {
    let Some(order) = order() else { return false };
    match &order.task {
        ProbedTask::Answer => return false,
        ProbedTask::Execute { seeds, lines } => reply(&executions(single, seeds, lines)),
        ProbedTask::Draw(failure) => {
            reply(&code::near_failure(single, &failure.0, &failure.1).map_err(|failed| failed.message))
        }
        ProbedTask::Diagnose(record, findings) => {
            let result = record.clone().result(single.test.info.clone(), Path::new(""), single.config.wording());
            let run = result.expect("the same raftlab has written the record").run;
            reply(&single.diagnoser().in_this_program(
                &single.test,
                single.seed,
                &run,
                &Vec::from_iter(findings),
                &|| false,
            ))
        }
    }
    true
}

fn executions(single: &SingleRun, seeds: &[u64], lines: &[(String, u32)]) -> Vec<ExecutedLines> {
    let table = crate::lang::rust::probes::table().expect("a process with an order has a table");
    let lines = lines.iter().map(|(file, line)| SourceLocation::new(file, *line)).collect();
    let (test, config, step_timeout) =
        (&*single.test, single.config.clone().with_step_checker(None), single.step_timeout);
    let give_up = |_| std::process::exit(Exit::Environment as i32);
    let play = |seed: u64| drop(run_with_watchdog(test, &config, Seed(seed), None, step_timeout, give_up));
    seeds.par_iter().map(|seed| table.execution(&lines, || play(*seed))).collect()
}

/// Returns the code of the last steps before a finding and before its wrong step.
pub(super) fn code_near_failure(
    single: &SingleRun,
    run: &Run,
    finding: &Finding,
    diagnosis: &Diagnosis,
) -> Result<Vec<StepCode>, CommandError> {
    let Some(copy) = &single.probed else { return code::near_failure(single, finding, diagnosis) };
    let task = ProbedTask::Draw(Box::new((finding.clone(), diagnosis.clone())));
    let steps: Result<_, String> = copy
        .perform(task, &single.result(run.clone()), &single.config, &|| false)
        .map_err(CommandError::environment)?;
    steps.map_err(CommandError::environment)
}

/// `arguments` are those from which `args` was parsed.
pub(super) fn answer(args: &ReplayArgs, arguments: &[OsString], single: &SingleRun) -> Result<Exit, CommandError> {
    if args.question.line.is_some() && !single.solution.is_in_go() {
        return Err(CommandError::usage(
            "--line is only for Go. In Rust, put a `println!` before that line, and run `replay --prints`; a print does not change the run",
        ));
    }
    if let Some(copy) = &single.probed {
        return copy.answer(&query_run::run_with_sink(single, &single.config, None), arguments);
    }

    let terminal = terminal_size::terminal_size_of(std::io::stdout()).filter(|_| args.out.is_none());
    let (width, height) = terminal.map_or(PIPE, |(width, height)| (width.0.into(), height.0.into()));
    let rows = if args.all { usize::MAX } else { height.max(SMALLEST.1) - RESERVED };
    let screen = QueryScreen {
        terms: &single.config.factory.terms(),
        listing: &single.listing,
        width: width.max(SMALLEST.0),
        rows,
    };
    if args.question.goroutines {
        let (exit, text) = goroutines::answer(args, single, screen)?;
        return print(args, &text).map(|()| exit);
    }
    let (inquiry, text): (QueryRun<'_>, String) = match (&args.question.code, &args.question.line) {
        (Some(solution), _) => code::answer(args, single, solution.as_ref(), screen)?,
        #[cfg(feature = "go")]
        (None, Some(line)) => line::visits(args, single, line, screen)?,
        (None, _) => history::changes(args, single, screen)?,
    };
    print(args, &text)?;
    let has_expressions = !args.question.eval.is_empty() || args.question.condition.is_some();
    Ok(inquiry.conclude(has_expressions))
}

fn print(args: &ReplayArgs, text: &str) -> Result<(), CommandError> {
    match &args.out {
        Some(path) => write_whole(path, text.as_bytes())
            .map_err(|error| CommandError::environment(format!("cannot write {}: {error}", path.display()))),
        None => output::print(text.as_bytes()).map(drop),
    }
}
