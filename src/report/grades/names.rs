//! Says what a failed check or a broken rule means, for readers who do not know raftlab's names.

use crate::oracle::rule_named;
use crate::report::plain::rule_name;

/// What has happened if a check is not met, or a run ends otherwise. These say what was seen, and never guess why.
const CHECKS: &[(&str, &str)] = &[
    ("answer", "A call returned a wrong result"),
    ("apply", "Commands were applied wrongly or out of order"),
    ("appends", "An appended value is missing, repeated or out of order"),
    ("balance", "Shards are not balanced"),
    ("committed values", "Servers applied different commands at one index"),
    ("complete log", "A server without all committed commands became leader"),
    ("completion", "An operation did not end in time"),
    ("concurrent starts", "Concurrent commands were not all committed"),
    ("count", "A version or a count does not fit the writes"),
    ("deleted shards", "Groups keep shards that they gave away"),
    ("election", "A majority elected no leader in time"),
    ("groups", "A configuration has the wrong groups"),
    ("index", "A command got the wrong index"),
    ("kept shards", "Shards moved without need"),
    ("log size", "The log grew too large"),
    ("log trimmed", "The log grew too large despite its limit"),
    ("lost value", "A committed command was lost"),
    ("memory", "The service uses too much memory"),
    ("move", "A shard is not where it was moved"),
    ("no leader", "A server leads without a majority"),
    ("no progress", "An operation ended in a minority"),
    ("no raft", "The service did not start its Raft"),
    ("no snapshot", "The service took a snapshot although it has no limit"),
    ("not committed", "A command was applied before it could be committed"),
    ("one", "The servers did not agree on a command in time"),
    ("one leader", "There was not exactly one leader"),
    ("own value", "A client did not read what it wrote"),
    ("restore snapshot", "A saved snapshot is invalid"),
    ("RPC bytes", "The servers sent too many bytes"),
    ("RPC count", "The servers sent too many RPCs"),
    ("same configuration", "A past configuration has changed"),
    ("same term", "The servers disagree on the term"),
    ("served keys", "The wrong keys were available"),
    ("snapshot size", "A snapshot is too large"),
    ("speed", "Operations took too long"),
    ("start", "The leader did not accept a command"),
    ("step down", "A deposed leader did not step down"),
    ("term", "The first term is below 1"),
    ("time limit", "A test took longer than its time limit"),
    ("value", "A server applied another command than the one submitted"),
    ("value read", "A read returned a wrong value"),
    ("wait", "Too few servers applied a command"),
    ("panic", "The code panicked"),
    ("deadlock", "A server is deadlocked"),
    ("never yields", "The code runs or blocks without end"),
    ("not started", "The submission lacks what a test needs"),
    ("not written yet", "The code is not written yet"),
    ("state not shown", "The servers do not show their state"),
    ("determinism", "The same seed played two different runs"),
];

/// Returns a title for the findings with this name.
pub(super) fn title(name: &str) -> String {
    match CHECKS.iter().find(|(check, _)| *check == name) {
        Some((_, title)) => (*title).to_owned(),
        None if rule_named(name).is_some() => format!("Breaks the rule \u{201c}{name}\u{201d}"),
        None if name.starts_with("limit ") => {
            format!("A run reached a limit: {}", rule_name(&name["limit ".len()..]).replace('_', " "))
        }
        None => format!("A run ended with \u{201c}{}\u{201d}", rule_name(name)),
    }
}

/// Returns what a rule demands, or an empty text for other findings.
pub(super) fn demand(name: &str) -> &'static str {
    rule_named(name).map_or("", |rule| rule.says)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::{Edition, handout};

    #[test]
    fn every_check_has_a_title() {
        let checks = handout(Edition::To2023).into_iter().find(|chapter| chapter.name == "Checks").expect("it exists");
        for section in checks.sections {
            assert!(CHECKS.iter().any(|(check, _)| *check == section.name), "{}", section.name);
        }
    }
}
