//! What the summary of a gate says about the changed code, and about the runs that have executed it.

use crate::analysis::compare::ChangeCoverage;
use crate::analysis::diagnosis::Problem;
use crate::lang::source::{ChangedDeclaration, ExecutedLines};
use crate::report::plain::line;
use crate::report::units::count;

/// Maximum number of functions or places that a sentence names.
const NAMED: usize = 4;

fn listed(mut names: Vec<String>) -> String {
    if names.len() > NAMED {
        let others = names.split_off(NAMED - 1).len();
        return line(&format!("{} and {others} more", names.join(", ")));
    }
    line(&names.join(", "))
}

/// Returns a sentence such as `Your change touches 2 functions: Start, lead.`
fn touched(reach: &ChangeCoverage) -> Option<String> {
    let (functions, others): (Vec<_>, Vec<_>) = reach.change.declarations.iter().partition(|one| one.is_function);
    let names = |all: &[&ChangedDeclaration]| listed(all.iter().map(|one| one.name.clone()).collect());
    let of_functions = format!("{}: {}", count(functions.len() as u64, "function"), names(&functions));
    match (functions.is_empty(), others.is_empty()) {
        (true, true) => None,
        (true, false) => Some(format!("Your change touches no function, only the declaration of {}.", names(&others))),
        (false, true) => Some(format!("Your change touches {of_functions}.")),
        (false, false) => {
            Some(format!("Your change touches the declaration of {}, and {of_functions}.", names(&others)))
        }
    }
}

/// Returns places such as `raft/snapshot.go:31-35` for the changed statements of a function that have run, or have not.
fn places(function: &ChangedDeclaration, execution: &ExecutedLines, has_run: bool) -> Vec<String> {
    let ChangedDeclaration { file, lines, statements, .. } = function;
    let known = Vec::from_iter(lines.clone().filter_map(|line| Some((line, execution.has_run(file, [line])?))));
    let is_meant = |&(line, own): &(u32, bool)| own == has_run && statements.contains(&line);
    let groups = known.chunk_by(|one, other| is_meant(one) == is_meant(other)).filter(|group| is_meant(&group[0]));
    let place = |group: &[(u32, bool)]| match (group[0].0, group[group.len() - 1].0) {
        (first, last) if first == last => format!("{file}:{first}"),
        (first, last) => format!("{file}:{first}-{last}"),
    };
    groups.map(place).collect()
}

/// Returns the changed statements of a function about which the runs say nothing. For example, a `break` has no instruction of
/// its own, and neither has a line that was removed before it.
fn unknown_places(function: &ChangedDeclaration, execution: &ExecutedLines) -> Vec<String> {
    let ChangedDeclaration { file, name, lines, statements, .. } = function;
    match execution.has_run(file, lines.clone()) {
        None => vec![name.clone()],
        Some(false) => Vec::new(),
        Some(true) => {
            let unknown = statements.iter().filter(|line| execution.has_run(file, [**line]).is_none());
            unknown.map(|line| format!("{file}:{line}")).collect()
        }
    }
}

/// Says what a pass covers. `are_identical` says that both versions have had the same events in all compared runs.
pub(super) fn of_pass(reach: &ChangeCoverage, are_identical: bool) -> Option<String> {
    let mut sentences = Vec::from_iter(touched(reach));
    let functions = Vec::from_iter(reach.change.functions());
    let them = if functions.len() == 1 { "it" } else { "them" };
    let has_run = |function: &ChangedDeclaration| reach.all.has_run(&function.file, function.lines.clone());
    let are_unreached = !functions.is_empty() && functions.iter().all(|function| has_run(function) == Some(false));
    if reach.executing_runs > 0 {
        let mut missed = Vec::new();
        for function in &functions {
            match has_run(function) {
                Some(false) => missed.push(function.name.clone()),
                _ => missed.extend(places(function, &reach.all, false)),
            }
        }
        let gaps = if missed.is_empty() { String::new() } else { format!(", but no run reached {}", listed(missed)) };
        let runs = count(reach.measured_runs, if reach.is_sample { "sampled run" } else { "run" });
        // A function without a run contradicts "them".
        let what =
            if functions.iter().any(|function| has_run(function) == Some(false)) { "some of them" } else { them };
        sentences.push(format!("{} of {runs} executed {what}{gaps}.", reach.executing_runs));
        let unknown = Vec::from_iter(functions.iter().flat_map(|function| unknown_places(function, &reach.all)));
        if !unknown.is_empty() {
            sentences.push(format!("It is unknown whether any run reached {}.", listed(unknown)));
        }
    } else if are_unreached && reach.unmeasured_runs == 0 {
        sentences.push(format!("No run executed {them}, so this pass says nothing about {them}."));
        return Some(sentences.join(" "));
    } else if !functions.is_empty() {
        sentences.push(format!("It is unknown whether any run executed {them}."));
    }
    if reach.executing_runs > 0 && reach.unmeasured_runs > 0 {
        sentences.push(format!("For {}, it is unknown which code ran.", count(reach.unmeasured_runs, "run")));
    }
    if are_identical {
        sentences
            .push("The change had no visible effect in the compared runs, so it can still hide a rare bug.".to_owned());
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// Connects a failure to the change. `reported` is the regression whose report the summary shows.
pub(super) fn of_failure(reach: &ChangeCoverage, reported: Option<&Problem<'_>>) -> Option<String> {
    let mut sentences = vec![touched(reach)?];
    let first = reported.and_then(|problem| problem.locations().first());
    if first.is_some_and(|first| reach.change.touches(&first.file, first.line)) {
        return sentences.pop();
    }
    sentences.extend(first.map(|_| "The reported line is in a function that you have not changed.".to_owned()));
    let mut executed = Vec::new();
    for function in reach.change.functions() {
        if reach.reported_run.has_run(&function.file, function.lines.clone()) == Some(true) {
            let head = || format!("{}:{}", function.file, function.lines.start());
            let place = places(function, &reach.reported_run, true).into_iter().next().unwrap_or_else(head);
            executed.push(format!("{} ({place})", function.name));
        }
    }
    if !executed.is_empty() {
        sentences.push(format!("Of the changed code, the failing run executed {}.", listed(executed)));
    }
    Some(sentences.join(" "))
}
