//! `raftlab problems`: lists the open problems with their numbers. It compiles and runs nothing.

use super::args::ProblemsArgs;
use crate::fact::Terms;
use crate::report::{full_name, quoted, terminal_width, typed_program, without_commands, wrap};
use crate::workflow::campaign::open_problems::{Numbered, OpenProblems};
use crate::workflow::campaign::subject::{Own, Subject};
use crate::workflow::cargo::find::crate_here;
use crate::workflow::cargo::metadata::Crate;
use crate::workflow::error::{Exit, Failed};
use crate::workflow::output;

/// The column at which the name of a problem begins.
const INDENT: usize = 13;

pub(super) fn run(args: &ProblemsArgs, own: Own<'_>) -> Result<Exit, Failed> {
    let (problems, is_in_go) = match crate_here().filter(|_| own.is_reference() && args.subject.options().is_empty()) {
        Some(folder) => (OpenProblems::of_crate(Crate::open(&folder)?)?, false),
        None => {
            let solution = Subject::find(&args.subject, own)?;
            (OpenProblems::of(&solution)?, solution.is_in_go())
        }
    };
    let terms = match &problems.last {
        Some((_, summary)) => summary.terms.clone(),
        None if is_in_go => Terms::go(&[]),
        None => Terms::Rust,
    };
    if problems.follows_reference_raft {
        output::say("The last command had --reference-raft, so this leaves out the problems with your own Raft.");
    }
    let all = problems.all();
    let Some(last) = all.last() else {
        output::say("No problem is open.");
        return Ok(Exit::Passed);
    };
    let text: String = all.iter().map(|problem| row(problem, &terms)).collect();
    let exit = output::print(without_commands(&text).as_bytes())?;
    let options: String = args.subject.options().iter().map(|option| format!(" {}", quoted(option))).collect();
    output::say(&format!("\nTo see one, add its number: {} replay {}{options}", typed_program(), last.number));
    Ok(exit)
}

fn row(problem: &Numbered, terms: &Terms) -> String {
    let Numbered { number, name, is_error, test, is_in_last_results } = problem;
    let kind = if *is_error { "error" } else { "warning" };
    let seen = if *is_in_last_results { "seen in" } else { "not in the last results; seen earlier in" };
    let text = format!("{number:2}  {kind:7}  {} ({seen} {})", full_name(name, terms), test.escape_debug());
    wrap(&text, terminal_width(), INDENT) + "\n"
}
