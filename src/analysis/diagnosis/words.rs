//! Describes variables, requests and logs for the reader.

use super::tracer::{EffectiveStatement, ServerStep, StepInput};
use crate::sim::base::{Index, ServerId};
use crate::sim::evidence::Vocabulary;
use crate::sim::trace::{Description, Role, ServerVariable, VisibleEffect};
use crate::tester::rules::TermRuns;

/// Maximum number of entries of a log that are shown.
const ENTRIES: usize = 8;

/// Returns the reader's name of a variable.
pub(super) fn name(variable: ServerVariable, terms: &Vocabulary) -> String {
    match variable {
        ServerVariable::Term => terms.variable("current_term"),
        ServerVariable::Vote => terms.variable("voted_for"),
        ServerVariable::Role => "the role".to_owned(),
        ServerVariable::Log => "the log".to_owned(),
        ServerVariable::Base => terms.variable("last_included_index"),
        ServerVariable::Commit => terms.variable("commit_index"),
        ServerVariable::Applied => terms.variable("last_applied"),
        ServerVariable::Next(server) => format!("{}[{server}]", terms.variable("next_index")),
        ServerVariable::Match(server) => format!("{}[{server}]", terms.variable("match_index")),
        ServerVariable::Timer => "the election timer".to_owned(),
    }
}

/// Returns the name that `replay --writes` takes for a variable, if it is known.
pub(super) fn field_name(variable: ServerVariable, terms: &Vocabulary) -> Option<String> {
    match variable {
        ServerVariable::Term
        | ServerVariable::Vote
        | ServerVariable::Commit
        | ServerVariable::Applied
        | ServerVariable::Base => Some(name(variable, terms)),
        // In a group, the code has other numbers for the servers than the report.
        ServerVariable::Next(_) => Some(terms.variable("next_index")),
        ServerVariable::Match(_) => Some(terms.variable("match_index")),
        // In Go, the name leads to the terms, as in `log[i].Term`.
        ServerVariable::Log => terms.variable("log").split('[').next().map(str::to_owned),
        ServerVariable::Role | ServerVariable::Timer => None,
    }
}

/// Says what a statement has written, such as `commitIndex of S1.1 changed from 3 to 5`.
pub(super) fn change(EffectiveStatement { server, act, .. }: &EffectiveStatement, terms: &Vocabulary) -> String {
    let VisibleEffect::Writes { variable, values } = act.effect else { return String::new() };
    let [before, after] = values.map(|value| match (variable, value) {
        (ServerVariable::Vote, Some(server)) => format!("S{server}"),
        (_, Some(number)) => number.to_string(),
        (_, None) => "none".to_owned(),
    });
    match variable {
        ServerVariable::Role => format!("{server} changed its role"),
        ServerVariable::Timer => format!("{server} restarted its election timer"),
        ServerVariable::Log if before == after => format!("{server} replaced entries of its log"),
        ServerVariable::Log => format!("the log of {server} changed from {before} to {after} elements"),
        _ => format!("{} of {server} changed from {before} to {after}", name(variable, terms)),
    }
}

/// Like [`change`], but names the new role, which only the state after the `step` shows.
pub(super) fn change_in(step: &ServerStep, statement: &EffectiveStatement, terms: &Vocabulary) -> String {
    let is_last_role = step.change_of(ServerVariable::Role).is_some_and(|last| std::ptr::eq(last, statement));
    let what = match (step.before.role, step.after.role) {
        (before, after) if !is_last_role || before == after => return change(statement, terms),
        (_, Role::Leader) => "became the leader",
        (_, Role::Candidate) => "became a candidate",
        // raftlab also calls a candidate a follower if the code only stores who leads.
        (Role::Leader, Role::Follower) => "stopped leading",
        (_, Role::Follower) => "became a follower",
    };
    format!("{} {what} here", statement.server)
}

/// Says which step of its server is meant, such as `while it handled RequestVote#5`.
pub(super) fn occasion(step: &ServerStep) -> String {
    match step.inputs[..] {
        [StepInput::Request(rpc)] => format!("while it handled {}", rpc.name()),
        [StepInput::Reply(rpc)] => format!("after the reply to {}", rpc.name()),
        [StepInput::Snapshot { .. }] => "while it took a snapshot".to_owned(),
        [StepInput::Boot] => "while it started".to_owned(),
        [] => "when no message had arrived".to_owned(),
        _ => "while it handled several messages".to_owned(),
    }
}

pub(super) fn vote(vote: Option<ServerId>) -> String {
    vote.map_or_else(|| "none".to_owned(), |candidate| candidate.to_string())
}

pub(super) fn request(request: &Description) -> String {
    match *request {
        Description::RequestVote { term, last_log_index, last_log_term, .. } => {
            format!("term {term}, last entry at index {last_log_index} of term {last_log_term}")
        }
        Description::AppendEntries { term, prev_log_index, prev_log_term, entries, leader_commit } => {
            let noun = if entries == 1 { "entry" } else { "entries" };
            format!(
                "term {term}, after index {prev_log_index} of term {prev_log_term}, {entries} {noun}, commit {leader_commit}"
            )
        }
        Description::InstallSnapshot { term, last_included_index, last_included_term, size } => {
            format!("term {term}, through index {last_included_index} of term {last_included_term}, {size} bytes")
        }
        Description::Other => "raftlab cannot read its fields".to_owned(),
    }
}

/// Lists the terms of the entries from index `first` on. A dot is an entry in the snapshot.
pub(super) fn entries(log: &TermRuns, first: Index) -> String {
    let term = |index| log.term(index).map_or_else(|| ".".to_owned(), |term| term.to_string());
    let mut words: Vec<String> = (first..=log.last_index()).take(ENTRIES + 1).map(term).collect();
    if let Some(last) = words.get_mut(ENTRIES) {
        *last = format!("… (to {})", log.last_index());
    }
    if words.is_empty() { "none".to_owned() } else { words.join(" ") }
}
