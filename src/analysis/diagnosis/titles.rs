//! Plain words for the names of rules and checks. A reader knows the Raft paper, but not a name such as `one`.

use crate::tester::cluster::{Check, RunLimit};

/// What has happened if a rule is broken: in a few words for lists, and in a sentence.
#[rustfmt::skip]
const RULES: &[(&str, &str, &str)] = &[
    ("election safety", "two leaders in one term", "two servers led the same term"),
    ("term monotonicity", "a term that goes back", "a server went back to an earlier term"),
    ("state machine safety", "different commands at one index", "servers applied different commands at one index"),
    ("apply order", "commands applied out of order", "a server applied commands out of order"),
    ("snapshot", "a snapshot with the wrong content", "a server delivered a wrong snapshot"),
    ("idle traffic", "too many RPCs in an idle cluster", "the servers sent too many RPCs while they were idle"),
    ("re-election", "no leader for five seconds", "the servers elected no leader for five seconds"),
    ("stable leader", "a leader that is replaced without a fault", "the servers replaced a working leader"),
    ("catch-up", "a server that does not catch up", "a connected server stayed behind the others"),
    ("first heartbeat", "a new leader that sends its first heartbeat late", "a new leader sent its first heartbeat late"),
    ("leader silence", "a leader that stops sending to a server", "a leader sent a server nothing for too long"),
    ("log compaction", "a log that stays long after snapshots", "a server kept a long log after its snapshots"),
    ("open call", "a handler that keeps waiting after its term has ended", "a handler kept waiting after its term"),
    ("unconfirmed result", "a clerk that returns without a server's reply", "a clerk returned without a reply"),
    ("exactly once", "a write that is lost or repeated", "the service lost a write, or executed it twice"),
    ("stale read", "a read of an old value", "the service returned an old value"),
    ("version order", "a key's version that contradicts its Puts", "the service gave a key a wrong version"),
    ("linearizability", "results that fit no order of the operations", "the service returned impossible results"),
    ("size limit", "a snapshot that is taken too late, or without need", "a server took a snapshot at a wrong time"),
    ("configuration agreement", "different configurations with one number", "servers disagreed on a configuration"),
    ("shard balance", "shards that are not balanced", "the controller spread the shards unevenly"),
    ("minimal moves", "shards that move without need", "the controller moved more shards than necessary"),
    ("configuration order", "a Join, Leave or Move that is lost, repeated or late", "the controller applied a change wrongly"),
    ("lock owner", "two owners of one lock", "two clients held one lock at the same time"),
    ("own reply", "a reply to another request", "a client got the reply to another request"),
    ("append result", "an Append that returns the wrong value", "an Append returned the wrong value"),
    ("change effect", "a change of the configuration without effect", "a change did not take effect"),
    ("unfinished transfer", "a moved shard that is never deleted", "a group never deleted a moved shard"),
    ("transfer order", "a shard that moves in the wrong order", "a shard moved in the wrong order"),
    ("replica state", "replicas with different state", "replicas reached different states with the same commands"),
    ("shard owner", "two groups that serve one shard", "two groups served one shard"),
    ("shard progress", "a shard that no group serves", "for a long time, no group served one of the shards"),
    ("shard deletion", "a moved shard that is not deleted", "a group kept a shard after it had moved"),
    ("vote uniqueness", "a second vote in one term", "a server voted twice in one term"),
    ("quorum certificate", "a leader without a majority of votes", "a server led without a majority of votes"),
    ("message roles", "a request that does not fit its sender's role", "a server sent a request in the wrong role"),
    ("term rule", "a message whose term is ignored", "a server ignored the term of a message"),
    ("heartbeat rate", "too many heartbeats", "a leader sent too many heartbeats"),
    ("repeated request", "a request that is repeated without a pause", "a server repeated a request without a pause"),
    ("snapshot traffic", "a snapshot that is sent too often", "a leader sent a snapshot too often"),
    ("campaign pace", "elections without a timeout between them", "a server started elections too fast"),
    ("snapshot progress", "a leader that sends no entries after a snapshot", "a leader got stuck after a snapshot"),
    ("inherited entries", "entries of earlier terms that stay uncommitted", "a leader left old entries uncommitted"),
    ("state truth", "a wrong report of the term or the role", "a server reported a wrong term or role"),
    ("request truth", "a request that does not match its sender's log", "a server sent a request that its log contradicts"),
    ("grant rule", "a vote that is wrongly given or not remembered", "a server gave a vote wrongly, or forgot it"),
    ("vote reset", "a vote that is kept in a new term", "a server kept its vote in a new term"),
    ("role transitions", "a role transition that Figure 4 does not allow", "a server changed its role in a forbidden way"),
    ("leader append-only", "a leader that changes its own entries", "a leader changed its own entries"),
    ("log matching", "logs that differ before a common entry", "two logs differed before a common entry"),
    ("reply truth", "a reply that does not match the follower's log", "a follower sent a reply that its log contradicts"),
    ("reply term", "a reply with the wrong term", "a server replied with the wrong term"),
    ("needless refusal", "a follower that refuses matching entries", "a follower refused entries that match its log"),
    ("durable acknowledgements", "an acknowledged entry that is lost", "a server lost an acknowledged entry"),
    ("leader completeness", "a leader without a committed entry", "a server led without a committed entry"),
    ("match truth", "a matchIndex beyond what the follower has", "a leader set matchIndex too high"),
    ("commit certificate", "a leader that commits too early", "a leader committed an entry too early"),
    ("commit rule", "an entry that counts as committed too early", "a server counted an entry as committed too early"),
    ("commit duty", "a leader that does not commit", "a leader did not commit a replicated entry"),
    ("falling commit index", "a commit index that goes back", "a server lowered its commit index"),
    ("timer rule", "an election timer that is wrongly reset, or not reset", "a server mishandled its election timer"),
    ("durable before visible", "state that is not saved before a message", "a server sent a message before it saved its state"),
    ("snapshot pair", "a saved log that does not fit its snapshot", "a server saved a log and a snapshot that do not fit"),
    ("data race", "a data race", "two goroutines used the same memory without synchronisation"),
    ("changed command", "a command that changes in the log", "the code changed a command that is in the log"),
    ("lock order", "locks that are taken in different orders", "goroutines took locks in different orders"),
    ("busy waiting", "a loop that waits without sleeping", "a loop waited without sleeping"),
    ("request storm", "far more requests than commands", "a server sent far more requests than its commands need"),
    ("blocked kill", "a Kill that does not return", "a call of Kill did not return"),
    ("loop after kill", "a loop that goes on after Kill", "a goroutine went on working after Kill"),
    ("goroutine leak", "goroutines that never end", "the code started goroutines that never end"),
    ("lower-case field", "a lower-case field that gob leaves out", "gob left out a lower-case field"),
    ("unregistered type", "a type that is not registered with gob", "gob met a type that is not registered"),
    ("reused reply", "a reply variable that is used again", "the code decoded into a reply that it had used before"),
    ("wrong step", "a step that the paper forbids", "a server took a step that the paper forbids"),
];

/// What has happened if neither a check nor a rule ends a run.
const ENDINGS: &[(&str, &str)] = &[
    ("panic", "The code panicked"),
    ("deadlock", "A server is deadlocked"),
    ("kept lock", "A goroutine keeps a lock for seconds while it sleeps"),
    ("never yields", "The code runs or blocks without end"),
    ("not started", "The submission lacks what a test needs"),
    ("not written yet", "The code is not written yet"),
    ("state not shown", "The servers do not show their state"),
    ("determinism", "The same seed gave two different runs"),
];

/// Returns the title of a check, a limit or another ending, which begins with a capital letter.
pub(crate) fn title_of_ending(name: &str) -> Option<&'static str> {
    let ending = ENDINGS.iter().find(|(known, _)| *known == name).map(|(_, title)| *title);
    ending.or(Check::named(name).map(Check::title)).or(RunLimit::named(name).map(RunLimit::title))
}

/// Names the findings of a rule or a check in a few words. Returns none for a name that a user's test has made up.
pub(crate) fn title_of(name: &str) -> Option<String> {
    if let Some((_, title, _)) = RULES.iter().find(|(known, ..)| *known == name) {
        return Some((*title).to_owned());
    }
    let mut title = title_of_ending(name)?.to_owned();
    title[..1].make_ascii_lowercase();
    Some(title)
}

/// Says in a sentence what has happened if this rule is broken.
pub(crate) fn sentence_of(rule: &str) -> Option<&'static str> {
    RULES.iter().find(|(known, ..)| *known == rule).map(|(.., sentence)| *sentence)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    #[test]
    fn every_rule_has_a_title() {
        let titled: BTreeSet<&str> = super::RULES.iter().map(|(name, ..)| *name).collect();
        assert_eq!(titled, crate::tester::rules::rules().map(|rule| rule.name).collect());
    }
}
