//! `raftlab problems`: lists the open problems with their numbers. It compiles and runs nothing.

pub(crate) mod args;

use crate::commands::campaign::open_problems::{LastSeen, NumberedProblem, OpenProblems};
use crate::project::cargo::find::crate_here;
use crate::project::cargo::metadata::Crate;
use crate::project::error::{CommandError, Exit};
use crate::project::output;
use crate::project::solution::{BuiltIn, find_solution};
use crate::report::console;
use crate::report::{full_name, list, quoted, typed_program, without_commands};
use crate::sim::evidence::Vocabulary;
use args::ProblemsArgs;

pub(crate) fn run(args: &ProblemsArgs, own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    let of_crate = if own.is_reference() && args.solution.options().is_empty() { crate_here()? } else { None };
    let (problems, mut terms) = match of_crate {
        Some(folder) => (OpenProblems::of_crate(Crate::open(&folder)?)?, Vocabulary::Rust),
        None => {
            let solution = find_solution(&args.solution, own)?;
            (OpenProblems::of(&*solution)?, solution.implementation().0.terms())
        }
    };
    // A campaign knows the solution's own names for the paper's variables.
    if let Some((_, summary)) = &problems.last {
        terms = summary.terms.clone();
    }
    if problems.follows_reference_raft {
        console::say("The last command had --reference-raft, so this leaves out the problems with your own Raft.");
    }
    let all = problems.all();
    let Some(last) = all.last() else {
        console::say("No problem is open.");
        return Ok(Exit::Passed);
    };
    let (maybe_fixed, current): (Vec<_>, Vec<_>) =
        all.iter().partition(|problem| matches!(problem.seen, LastSeen::BeforeEdit { .. }));
    let rows = |problems: &[&NumberedProblem]| {
        let text: String = problems.iter().map(|problem| row(problem, &terms)).collect();
        output::print(without_commands(&text).as_bytes())
    };
    if current.is_empty() {
        console::say("The last results have no problem.");
    }
    rows(&current)?;
    if !maybe_fixed.is_empty() {
        console::note(
            "\nThese problems have not come back since you changed the code. `check --confirm` runs their tests until it knows whether they are fixed:",
        );
        rows(&maybe_fixed)?;
    }
    let options: String = args.solution.options().iter().map(|option| format!(" {}", quoted(option))).collect();
    console::say(&format!("\nTo see one, add its number: {} replay {}{options}", typed_program(), last.number));
    Ok(Exit::Passed)
}

fn row(NumberedProblem { number, name, is_error, test, seen }: &NumberedProblem, terms: &Vocabulary) -> String {
    let (kind, when) = match seen {
        LastSeen::InLastResults => (list::severity(*is_error), "seen in"),
        LastSeen::Earlier => (list::severity(*is_error), "not in the last results; seen earlier in"),
        LastSeen::BeforeEdit { has_passed_again: true } => ("fixed?", "gone from the run that showed it, in"),
        LastSeen::BeforeEdit { has_passed_again: false } => {
            ("unclear", "not seen again, but the run that showed it has not passed yet, in")
        }
    };
    list::row(*number, kind, &full_name(name, terms), &format!("{when} {test}"))
}
