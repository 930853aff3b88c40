//! `raftlab problems`: lists the open problems. It compiles and runs nothing.

pub(crate) mod args;

use crate::analysis::history::ProblemName;
use crate::commands::open_problems::OpenProblems;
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
    let (current, earlier) = (current_rows(&problems, &terms), earlier_rows(&problems, &terms));
    if current.is_empty() && earlier.is_empty() {
        console::say("No problem is open.");
        return Ok(Exit::Passed);
    }
    let options: String = args.solution.options().iter().map(|option| format!(" {}", quoted(option))).collect();
    if current.is_empty() {
        console::say("The last results have no problem.");
    } else {
        output::print(without_commands(&current).as_bytes())?;
        console::say(&format!("\nTo see one, give its number: {} replay NUMBER{options}", typed_program()));
    }
    if !earlier.is_empty() {
        console::say("\nNot in the last results, but a fix is not confirmed yet:");
        output::print(without_commands(&earlier).as_bytes())?;
        console::say(&format!("\nTo find out whether they are fixed: {} check --confirm{options}", typed_program()));
    }
    Ok(Exit::Passed)
}

/// Lists the problems of the last results, with the numbers that they had on the screen.
fn current_rows(problems: &OpenProblems, terms: &Vocabulary) -> String {
    let Some((_, summary)) = &problems.last else { return String::new() };
    let mut rows = String::new();
    for (problem, number) in summary.problems().iter().zip(1_usize..) {
        let entry = problems.record.problems.iter().find(|entry| entry.is_shown_by(problem));
        // `watch` confirms fixes, but stores no campaign.
        if entry.is_some_and(|entry| !entry.is_open()) {
            continue;
        }
        let name = entry.map_or_else(|| ProblemName::of(problem), |entry| entry.name.clone());
        let test = format!("seen in {}", problem.lead().result.test.path());
        rows += &list::row(&number.to_string(), problem.is_error, &full_name(&name, terms), &test);
    }
    rows
}

/// An earlier problem was not on the last screen, so it has no number. `replay` takes its test and its seed instead.
fn earlier_rows(problems: &OpenProblems, terms: &Vocabulary) -> String {
    let mut listed: Vec<&ProblemName> = Vec::new();
    let mut rows = String::new();
    for entry in problems.earlier() {
        if listed.iter().any(|name| name.is_same_bug(&entry.name)) {
            continue;
        }
        listed.push(&entry.name);
        let run = format!("seen in {} --seed {}", entry.reported().test, entry.reported_seed());
        rows += &list::row("-", entry.is_error, &full_name(&entry.name, terms), &run);
    }
    rows
}
