//! Parts of sentences.

use std::fmt::Display;

use super::ClientOperation;
use crate::sim::base::{Index, Instant, ServerId, Term};
use crate::sim::trace::{Description, Role, RpcKind};

/// Joins items with commas.
pub(super) fn list<T: Display>(items: &[T]) -> String {
    joined(items, ", ")
}

fn joined<T: Display>(items: &[T], separator: &str) -> String {
    items.iter().map(T::to_string).collect::<Vec<_>>().join(separator)
}

/// Writes milliseconds as seconds with one decimal. It rounds up, because these times are often upper bounds.
pub(super) fn seconds(millis: u64) -> String {
    let tenths = millis.div_ceil(100);
    format!("{}.{} s", tenths / 10, tenths % 10)
}

pub(super) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

pub(super) fn leaders_were(leaders: usize) -> String {
    format!("{} {}", count(leaders, "leader"), if leaders == 1 { "was" } else { "were" })
}

pub(super) fn between(least: u64, most: u64) -> String {
    if least == most { least.to_string() } else { format!("{least} to {most}") }
}

/// Says how many heartbeats can be lost before the shortest election timeout ends, if that is little.
pub(super) fn heartbeat_margin(gap: u64, timeout: u64) -> &'static str {
    match timeout.checked_div(gap) {
        Some(0) => ", which is longer than an election timeout",
        Some(1) => ", so one lost heartbeat can start an election",
        Some(2) => ", so two lost heartbeats can start an election",
        _ => "",
    }
}

pub(super) fn refused_share(refused: usize, requests: usize) -> String {
    match refused {
        0 => String::new(),
        _ if refused == requests => ", which it had refused".to_owned(),
        _ => format!("; it had refused {refused} of these requests"),
    }
}

/// Says whose heap grew more.
pub(super) fn heap_shares(server: u64, clerks: u64) -> String {
    if server >= clerks {
        return format!("the server keeps that memory: its heap grew by {server} bytes");
    }
    format!("the clerks keep that memory: their heap grew by {clerks} bytes, and that of the server by {server} bytes")
}

/// Lists servers with their terms.
pub(super) fn in_terms<T: Display>(terms: &[(T, Term)]) -> String {
    list(&terms.iter().map(|(server, term)| format!("{server} in term {term}")).collect::<Vec<_>>())
}

/// Writes a set of servers, such as `{S0, S2}`.
pub(super) fn set(servers: &[ServerId]) -> String {
    format!("{{{}}}", list(servers))
}

/// Says who has an entry.
pub(super) fn holders(servers: usize, holders: &[ServerId]) -> String {
    match holders {
        [] => "nobody has that entry".to_owned(),
        [holder] => format!("of {servers} servers only {holder} has that entry"),
        _ => format!("of {servers} servers only {} have that entry", joined(holders, " and ")),
    }
}

pub(super) const fn role(role: Role) -> &'static str {
    match role {
        Role::Follower => "a follower",
        Role::Candidate => "a candidate",
        Role::Leader => "the leader",
    }
}

pub(super) fn vote(vote: Option<ServerId>) -> String {
    vote.map_or_else(|| "no vote".to_owned(), |candidate| format!("a vote for {candidate}"))
}

/// Describes a saved log. Its end is unknown if the entries were not decoded.
pub(super) fn saved_log(base: Index, last: Option<Index>) -> String {
    match last {
        Some(last) => format!("a log from index {base} to {last}"),
        None => format!("a log after index {base}"),
    }
}

/// Describes what a log has at an index, or where it ends.
pub(super) fn entry_or_end(entry: Option<Term>, last: Index) -> String {
    match entry {
        Some(term) => format!("its log has an entry of term {term} there"),
        None => format!("its log ends at index {last}"),
    }
}

/// Names a request that a server has received.
pub(super) fn request(request: &Description) -> String {
    match *request {
        Description::RequestVote { candidate, term, .. } => format!("the vote request of {candidate} in term {term}"),
        Description::AppendEntries { term, prev_log_index, prev_log_term, entries, .. } => {
            format!("an append of term {term} ({entries} entries after index {prev_log_index} of term {prev_log_term})")
        }
        Description::InstallSnapshot { term, last_included_index, .. } => {
            format!("a snapshot of term {term} (through index {last_included_index})")
        }
        Description::Other => "a request".to_owned(),
    }
}

/// Describes everything that a request says about its sender.
pub(super) fn claims(request: &Description) -> String {
    match *request {
        Description::RequestVote { term, last_log_index, last_log_term, .. } => {
            format!("term {term}, last log entry at index {last_log_index} of term {last_log_term}")
        }
        Description::AppendEntries { term, prev_log_index, prev_log_term, entries, leader_commit } => format!(
            "term {term}, {entries} entries after index {prev_log_index} of term {prev_log_term}, commit \
             {leader_commit}"
        ),
        Description::InstallSnapshot { term, last_included_index, last_included_term, .. } => {
            format!("term {term}, snapshot through index {last_included_index} of term {last_included_term}")
        }
        Description::Other => String::new(),
    }
}

/// Describes the term and the entries of a request.
pub(super) fn term_and_entries(request: &Description) -> String {
    let term = request.term().unwrap_or_default();
    match *request {
        Description::AppendEntries { prev_log_index, prev_log_term, entries, .. } => {
            format!("term {term}, {entries} entries after index {prev_log_index} of term {prev_log_term}")
        }
        _ => format!("term {term}"),
    }
}

/// Names a request that restarts the election timer.
pub(super) const fn restarting(request: RpcKind) -> &'static str {
    match request {
        RpcKind::RequestVote => "a vote request, and granted it",
        RpcKind::AppendEntries => "an append of the leader",
        RpcKind::InstallSnapshot => "a snapshot of the leader",
        RpcKind::Other => "a request",
    }
}

pub(super) fn times(count: usize) -> String {
    if count == 1 { "once".to_owned() } else { format!("{count} times") }
}

/// Names the only call that wrote a value, if there is one.
pub(super) fn writer(write: Option<&ClientOperation>) -> String {
    write.map_or_else(String::new, |write| format!(": {write}, {}", write.interval()))
}

/// Names groups of tasks, such as `S0.1, S2.1 (3 times)`.
pub(super) fn groups(groups: &[(String, usize)]) -> String {
    let several = |(name, count): &(String, usize)| match count {
        1 => name.clone(),
        _ => format!("{name} ({count} times)"),
    };
    list(&groups.iter().map(several).collect::<Vec<_>>())
}

/// Says what a task waits for, and where.
pub(super) fn waits(on: Option<&String>, place: Option<&String>) -> String {
    match (on, place) {
        (Some(on), Some(place)) => format!("waits for the {on} at {place}"),
        _ => "waits for something outside of raftlab".to_owned(),
    }
}

/// Like `waits`, but for a task that is polled again and again.
pub(super) fn spins(on: Option<&String>, place: Option<&String>) -> String {
    if on.is_some() { waits(on, place) } else { "wakes itself".to_owned() }
}

/// Explains what reaching a limit usually means.
pub(super) fn limit(name: &str) -> &'static str {
    match name {
        "virtual_time" => "the run did not end within its virtual time",
        "polls_per_instant" => "a task spins: it is polled again and again while virtual time stands still",
        "steps" => "tasks are polled more often than in any correct run",
        "tasks" => "tasks pile up: they are spawned faster than they end",
        "messages" => "RPCs pile up: they are sent faster than they are answered",
        "memory" => "out of memory: a server in Go gets at most 1 GiB; do goroutines or copies of the log pile up?",
        _ => "the run reached a limit",
    }
}

/// Writes a line of a trace, or says that the run has ended.
pub(super) fn line(line: Option<&String>) -> &str {
    line.map_or("(the run has ended)", String::as_str)
}

pub(super) const fn during(during_run: bool) -> &'static str {
    if during_run { " in the middle of the run" } else { "" }
}

pub(super) const fn run(during_run: bool) -> &'static str {
    if during_run { "the run" } else { "it" }
}

/// Writes a period, and how long it was.
pub(super) fn period(first: Instant, last: Instant) -> String {
    format!("from {first} to {last}, within {:?}", last.since(first))
}

/// Writes a range of indices, such as `3 to 5`.
pub(super) fn range(first: Index, last: Index) -> String {
    if first == last { first.to_string() } else { format!("{first} to {last}") }
}

pub(super) fn or_nothing(text: Option<&String>) -> &str {
    text.map_or("nothing", String::as_str)
}
/// Describes how a request to the shard controller ended. `result` is the number of the configuration that it returned.
pub(super) fn came_back(returned: Option<Instant>, result: Option<u64>) -> String {
    match (returned, result) {
        (None, _) => "never returned".to_owned(),
        (Some(at), None) => format!("returned at {at}"),
        (Some(at), Some(number)) => format!("returned configuration {number} at {at}"),
    }
}
