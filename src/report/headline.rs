//! Says what a finding means, for readers who know the Raft paper but not raftlab's names. These texts say what was seen,
//! and never guess why.

use super::plain::rule_name;
use crate::cluster::Check;
use crate::fact::internal::Fact;
use crate::runner::internal::{Found, Problem, Summary, Symptom};

/// What has happened if a rule is broken.
const RULES: &[(&str, &str)] = &[
    ("election safety", "two leaders in one term"),
    ("term monotonicity", "a term that goes back"),
    ("state machine safety", "different commands at one index"),
    ("apply order", "commands applied out of order"),
    ("snapshot", "a snapshot with the wrong content"),
    ("idle traffic", "too many RPCs in an idle cluster"),
    ("re-election", "no leader for five seconds"),
    ("stable leader", "a leader that is replaced without a fault"),
    ("catch-up", "a server that does not catch up"),
    ("first heartbeat", "a late first heartbeat"),
    ("leader silence", "a leader that stops sending to a server"),
    ("log compaction", "a log that stays long after snapshots"),
    ("open call", "a handler that keeps waiting after its term has ended"),
    ("unconfirmed result", "a clerk that returns without a server's reply"),
    ("exactly once", "a write that is lost or repeated"),
    ("stale read", "a read of an old value"),
    ("version order", "a version that does not fit the writes"),
    ("linearizability", "results that fit no order of the operations"),
    ("size limit", "a snapshot that is late or not wanted"),
    ("configuration agreement", "different configurations with one number"),
    ("shard balance", "shards that are not balanced"),
    ("minimal moves", "shards that move without need"),
    ("configuration order", "a Join, Leave or Move that is lost, repeated or late"),
    ("lock owner", "two owners of one lock"),
    ("own reply", "a reply to another request"),
    ("append result", "an Append that returns the wrong value"),
    ("change effect", "a change of the configuration without effect"),
    ("unfinished transfer", "a moved shard that is never deleted"),
    ("transfer order", "a shard that moves in the wrong order"),
    ("replica state", "replicas with different state"),
    ("shard owner", "two groups that serve one shard"),
    ("shard progress", "a shard that no group serves"),
    ("shard deletion", "a moved shard that is not deleted"),
    ("vote uniqueness", "a second vote in one term"),
    ("quorum certificate", "a leader without a majority of votes"),
    ("message roles", "a request that does not fit its sender's role"),
    ("term rule", "a message whose term is ignored"),
    ("heartbeat rate", "too many heartbeats"),
    ("repeated request", "a request that is repeated without a pause"),
    ("snapshot traffic", "a snapshot that is sent too often"),
    ("campaign pace", "elections without a timeout between them"),
    ("snapshot progress", "a leader that does not go on after a snapshot"),
    ("inherited entries", "entries of earlier terms that stay uncommitted"),
    ("state truth", "a wrong report of the term or the role"),
    ("request truth", "a request that does not match its sender's log"),
    ("grant rule", "a vote that is wrongly given or not remembered"),
    ("vote reset", "a vote that is kept in a new term"),
    ("role transitions", "a change of role that Figure 4 lacks"),
    ("leader append-only", "a leader that changes its own entries"),
    ("log matching", "logs that differ before a common entry"),
    ("reply truth", "a reply that does not match the follower's log"),
    ("reply term", "a reply with the wrong term"),
    ("needless refusal", "a follower that refuses matching entries"),
    ("durable acknowledgements", "an acknowledged entry that is lost"),
    ("leader completeness", "a leader without a committed entry"),
    ("match truth", "a matchIndex beyond what the follower has"),
    ("commit certificate", "a leader that commits too early"),
    ("commit rule", "an entry that counts as committed too early"),
    ("commit duty", "a leader that does not commit"),
    ("falling commit index", "a commit index that goes back"),
    ("timer rule", "an election timer that is wrongly reset, or not reset"),
    ("durable before visible", "state that is not saved before a message"),
    ("snapshot pair", "a saved log that does not fit its snapshot"),
    ("data race", "a data race"),
    ("changed command", "a command that changes in the log"),
    ("lock order", "locks that are taken in different orders"),
    ("busy waiting", "a loop that waits without sleeping"),
    ("blocked kill", "a Kill that does not return"),
    ("loop after kill", "a loop that goes on after Kill"),
    ("goroutine leak", "goroutines that never end"),
    ("lower-case field", "a lower-case field that gob leaves out"),
    ("unregistered type", "a type that is not registered with gob"),
    ("reused reply", "a reply variable that is used again"),
];

/// What has happened if neither a check nor a rule ends a run.
const ENDINGS: &[(&str, &str)] = &[
    ("panic", "The code panicked"),
    ("deadlock", "A server is deadlocked"),
    ("never yields", "The code runs or blocks without end"),
    ("not started", "The submission lacks what a test needs"),
    ("not written yet", "The code is not written yet"),
    ("state not shown", "The servers do not show their state"),
    ("limit messages", "A server sends requests without a pause"),
    ("limit tasks", "Goroutines or tasks start faster than they end"),
    ("determinism", "The same seed played two different runs"),
];

/// Returns a title for the findings with this name, which is that of no rule.
pub(super) fn title_of_failure(name: &str) -> String {
    if let Some(title) = Check::named(name).map(Check::title).or_else(|| look_up(ENDINGS, name)) {
        return title.to_owned();
    }
    match name.strip_prefix("limit ") {
        Some(limit) => format!("A run reached a limit: {}", rule_name(limit).replace('_', " ")),
        None => format!("A run ended with \u{201c}{}\u{201d}", rule_name(name)),
    }
}

fn look_up(table: &[(&str, &'static str)], name: &str) -> Option<&'static str> {
    table.iter().find(|(known, _)| *known == name).map(|(_, title)| *title)
}

/// Names the findings of a rule or a check in a few words.
pub(super) fn title(name: &str) -> String {
    if let Some(title) = look_up(RULES, name) {
        return title.to_owned();
    }
    let mut title = title_of_failure(name);
    title[..1].make_ascii_lowercase();
    title
}

/// Names a problem in a few words.
pub(super) fn short_name(problem: &Problem<'_>) -> String {
    let Symptom { result, finding, .. } = problem.lead();
    let title = match finding.evidence.first() {
        // These checks fail for several reasons, such as a wrong index from `Start`.
        Some(fact) if matches!(Check::named(&finding.rule), Some(Check::RpcCount | Check::Start)) => {
            fact.text(&result.wording.terms)
        }
        _ => title(&finding.rule),
    };
    match (problem.unwritten, problem.lead().variable()) {
        (Some(piece), _) => format!("missing code for {}", piece.name()),
        (None, Some(variable)) => format!("{title} on {variable}"),
        (None, None) => title,
    }
}

/// Describes a problem in one sentence: its first wrong step if that is known, or else what was seen.
pub(super) fn headline(problem: &Problem<'_>, summary: &Summary) -> String {
    let lead = problem.lead();
    if let Some(piece) = problem.unwritten {
        return format!("{}; {}", piece.name(), piece.evidence());
    }
    if let Some(Found { duty: Some(_), notes, .. }) = summary.locations.found(lead.result.seed, &lead.finding)
        && let Some(step) = notes.first()
    {
        return step.clone();
    }
    match lead.finding.evidence.first() {
        Some(fact @ (Fact::NotWritten { .. } | Fact::EnvironmentLacks { .. })) => fact.text(&lead.result.wording.terms),
        _ => short_name(problem),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    #[test]
    fn every_rule_has_a_title() {
        let titled: BTreeSet<&str> = super::RULES.iter().map(|(name, _)| *name).collect();
        assert_eq!(titled, crate::oracle::rules().map(|rule| rule.name).collect());
    }
}
