//! Finds the variables of Figure 2 among the fields of a student's `Raft` struct.
//!
//! Students choose their own names, so patterns describe each variable. If two fields match equally well, neither is
//! used.

use std::collections::BTreeMap;

use super::value::{Kind, List, Route, Value};

/// The fields that `guest/raftlab/inspect/fields.go` lists.
#[derive(Debug, Default)]
pub(super) struct Fields {
    /// The names as the student has written them, by their normalised form.
    names: BTreeMap<String, String>,
    values: Vec<(String, Value)>,
    lists: Vec<(String, List)>,
    locks: Vec<(String, Value)>,
    /// Facts for which a message has no recognised field, such as `AppendEntriesArgs.prevLogTerm`.
    pub(super) missing_in_messages: Vec<String>,
    /// Fields in `raftlab.toml` that the solution does not have.
    pub(super) unknown: Vec<String>,
}

/// How to recognise a variable.
pub(super) struct Pattern {
    /// The paper's name.
    pub(super) name: &'static str,
    /// Groups of words in lower case. A name must contain all words of a group. The first group that matches any
    /// field is used.
    like: &'static [&'static [&'static str]],
    /// Words that the name must not contain.
    unlike: &'static [&'static str],
}

pub(super) const CURRENT_TERM: Pattern = Pattern {
    name: "currentTerm",
    like: &[&["currentterm"], &["currterm"], &["curterm"], &["term"]],
    unlike: &["log", "last", "snap", "includ", "commit", "prev", "entr", "pending"],
};
pub(super) const VOTED_FOR: Pattern = Pattern {
    name: "votedFor",
    like: &[&["votedfor"], &["votefor"], &["votedto"], &["vote"]],
    unlike: &["votes", "count", "ticket", "grant", "time"],
};
pub(super) const ROLE: Pattern = Pattern {
    name: "state",
    like: &[&["role"], &["state"], &["status"], &["stat"], &["identity"]],
    unlike: &["snap", "machine", "."],
};
pub(super) const COMMIT_INDEX: Pattern = Pattern {
    name: "commitIndex",
    like: &[&["commitindex"], &["commitidx"], &["committed"], &["commit"]],
    unlike: &["term", "count", "snap"],
};
pub(super) const LAST_APPLIED: Pattern = Pattern {
    name: "lastApplied",
    like: &[&["lastapplied"], &["applied"], &["applyindex"], &["applyidx"]],
    unlike: &["term", "count", "snap"],
};
pub(super) const LAST_INCLUDED_INDEX: Pattern = Pattern {
    name: "lastIncludedIndex",
    like: &[
        &["includ", "index"],
        &["includ", "idx"],
        &["snap", "index"],
        &["snap", "idx"],
        &["base"],
        &["offset"],
        &["firstindex"],
        &["index0"],
    ],
    unlike: &["pending", "next", "term"],
};
pub(super) const LAST_INCLUDED_TERM: Pattern = Pattern {
    name: "lastIncludedTerm",
    like: &[&["includ", "term"], &["snap", "term"], &["baseterm"], &["term0"]],
    unlike: &["pending"],
};
/// Some logs keep more elements in memory than the log has entries.
pub(super) const LAST_LOG_INDEX: Pattern =
    Pattern { name: "lastLogIndex", like: &[&["lastlogindex"], &["lastlogidx"]], unlike: &["next", "match"] };
/// The terms of the log entries.
pub(super) const LOG: Pattern = Pattern {
    name: "log",
    like: &[&["log", "term"], &["entr", "term"], &["term"]],
    unlike: &["snap", "appl", "pending", "next", "match"],
};
/// The indices that some solutions store in their log entries.
pub(super) const ENTRY_INDEX: Pattern = Pattern {
    name: "index",
    like: &[&["log", "ind"], &["log", "idx"], &["entr", "ind"], &["entr", "idx"]],
    unlike: &["snap", "appl", "pending", "next", "match"],
};
pub(super) const NEXT_INDEX: Pattern =
    Pattern { name: "nextIndex", like: &[&["nextindex"], &["next"]], unlike: &["time", "term"] };
pub(super) const MATCH_INDEX: Pattern =
    Pattern { name: "matchIndex", like: &[&["matchindex"], &["match"], &["replicated"]], unlike: &["time", "term"] };

impl Pattern {
    /// Returns the item whose name matches best, if there is exactly one. The paper's own name always wins.
    /// `raftlab.toml` can give it to a field.
    fn find<'a, T>(&self, named: &'a [(String, T)]) -> Option<&'a (String, T)> {
        let paper = self.name.to_lowercase();
        let is_named = |name: &str| last(name) == paper;
        let fits = |name: &str, words: &[&str]| {
            words.iter().all(|word| name.contains(word)) && !self.unlike.iter().any(|word| name.contains(word))
        };
        if named.iter().any(|(name, _)| is_named(name)) {
            return only(named.iter().filter(|(name, _)| is_named(name)));
        }
        let best = self.like.iter().find(|words| named.iter().any(|(name, _)| fits(name, words)))?;
        only(named.iter().filter(|(name, _)| fits(name, best)))
    }
}

/// Returns the field's own name, without the names of the structs around it.
fn last(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or(name).trim_end_matches("[]")
}

/// Returns the item in the fewest nested structs, if there is exactly one.
fn only<'a, T: 'a>(all: impl Iterator<Item = &'a (String, T)>) -> Option<&'a (String, T)> {
    let depth = |name: &str| name.matches('.').count();
    let mut best: Option<(usize, Option<&(String, T)>)> = None;
    for found in all {
        let depth = depth(&found.0);
        best = match best {
            Some((least, _)) if least < depth => best,
            Some((least, _)) if least == depth => Some((least, None)),
            _ => Some((depth, Some(found))),
        };
    }
    best?.1
}

impl Fields {
    /// Parses lines such as `log[].Term int 8 128[24]16`.
    pub(super) fn parse(text: &str) -> Fields {
        let mut fields = Fields::default();
        for line in text.lines() {
            if let Some(missing) = line.strip_prefix("? ") {
                fields.missing_in_messages.push(missing.to_owned());
            } else if let Some(unknown) = line.strip_prefix("! ") {
                fields.unknown.push(unknown.to_owned());
            } else {
                fields.add(line);
            }
        }
        fields
    }

    fn add(&mut self, line: &str) -> Option<()> {
        let mut words = line.split(' ');
        let (name, kind, size, route) = (words.next()?, words.next()?, words.next()?.parse().ok()?, words.next()?);
        // The element of a list is a variable of its own, such as `peers[i].next`.
        let written = name.strip_suffix("[]").unwrap_or(name).replace("[]", "[i]");
        let name = name.to_lowercase().replace('_', "");
        self.names.insert(name.clone(), written);
        let value = |route| {
            let kind = if kind == "text" { Kind::Text } else { Kind::Number(size) };
            Some(Value { kind, route: Route::parse(route)? })
        };
        if let Some((slice, rest)) = route.split_once('[') {
            let (stride, route) = rest.split_once(']')?;
            let list = List { slice: Route::parse(slice)?, stride: stride.parse().ok()?, value: value(route)? };
            self.lists.push((name, list));
        } else {
            let to = if kind == "lock" { &mut self.locks } else { &mut self.values };
            to.push((name, value(route)?));
        }
        Some(())
    }

    pub(super) fn value(&self, pattern: &Pattern) -> Option<Value> {
        pattern.find(&self.values).map(|(_, value)| value.clone())
    }

    pub(super) fn list(&self, pattern: &Pattern) -> Option<List> {
        pattern.find(&self.lists).map(|(_, list)| list.clone())
    }

    /// Returns the paper's names of the variables that were found, each with the solution's name.
    pub(super) fn names(&self) -> Vec<(String, String)> {
        let values = [CURRENT_TERM, VOTED_FOR, COMMIT_INDEX, LAST_APPLIED, LAST_INCLUDED_INDEX, LAST_INCLUDED_TERM];
        let values = values.map(|pattern| (pattern.name, pattern.find(&self.values).map(|(name, _)| name)));
        let lists =
            [NEXT_INDEX, MATCH_INDEX].map(|pattern| (pattern.name, pattern.find(&self.lists).map(|(name, _)| name)));
        let written = |(paper, name): (&str, Option<&String>)| Some((paper.to_owned(), self.names.get(name?)?.clone()));
        values.into_iter().chain(lists).filter_map(written).collect()
    }

    /// Returns the lock that guards the struct, which the course calls `mu`. If there is none with such a name,
    /// returns all locks.
    pub(super) fn locks(&self) -> Vec<Value> {
        let main = |(name, _): &&(String, Value)| ["mu", "mutex", "rwmutex", "lock"].contains(&name.as_str());
        let main: Vec<Value> = self.locks.iter().filter(main).map(|(_, lock)| lock.clone()).collect();
        if main.is_empty() { self.locks.iter().map(|(_, lock)| lock.clone()).collect() } else { main }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Creates fields with these names. Their types do not matter.
    fn named(names: &[&str]) -> Fields {
        let lines = names.iter().enumerate().map(|(number, name)| match name.contains("[]") {
            true => format!("{name} int 8 {number}[8]0"),
            false => format!("{name} int 8 {number}"),
        });
        Fields::parse(&lines.collect::<Vec<_>>().join("\n"))
    }

    fn found(fields: &Fields, pattern: &Pattern) -> Option<String> {
        let place =
            |value: Value| fields.values.iter().find(|(_, other)| *other == value).map(|(name, _)| name.clone());
        let list = |list: List| fields.lists.iter().find(|(_, other)| *other == list).map(|(name, _)| name.clone());
        fields.value(pattern).and_then(place).or_else(|| fields.list(pattern).and_then(list))
    }

    /// These names are from real solutions.
    #[test]
    fn variables_are_found_under_many_names() {
        let cases: [(&[&str], &Pattern, &str); 12] = [
            (&["dead", "curTerm", "lastIncludedTerm"], &CURRENT_TERM, "curterm"),
            (&["term", "lastSnapshotTerm"], &CURRENT_TERM, "term"),
            (&["votesGranted", "votedTo", "votedMe[]"], &VOTED_FOR, "votedto"),
            (&["ServerState", "log.status"], &ROLE, "serverstate"),
            (&["highestCommittedIndex", "highestAppliedIndex"], &COMMIT_INDEX, "highestcommittedindex"),
            (&["highestCommittedIndex", "highestAppliedIndex"], &LAST_APPLIED, "highestappliedindex"),
            (&["pendingSnapshotIndex", "lastIncludedIndex"], &LAST_INCLUDED_INDEX, "lastincludedindex"),
            (&["log.snapshot.Index", "log.snapshot.Term"], &LAST_INCLUDED_INDEX, "log.snapshot.index"),
            (&["log.Entries[].Term", "log.Entries[].Index"], &LOG, "log.entries[].term"),
            (&["logs[].CommandTerm", "logs[].SnapshotTerm"], &LOG, "logs[].commandterm"),
            (&["peerTrackers[].nextIndex", "peerTrackers[].matchIndex"], &NEXT_INDEX, "peertrackers[].nextindex"),
            (&["nextLogIndexToSend[]", "highestReplicatedIndex[]"], &MATCH_INDEX, "highestreplicatedindex[]"),
        ];
        for (names, pattern, expected) in cases {
            assert_eq!(found(&named(names), pattern).as_deref(), Some(expected), "{names:?}");
        }
    }

    #[test]
    fn variables_in_the_same_list_have_different_names() {
        let names = |fields: &[&str]| named(fields).names().into_iter().map(|(_, name)| name).collect::<Vec<_>>();
        assert_eq!(names(&["nextIndex[]", "matchIndex[]"]), ["nextIndex", "matchIndex"]);
        assert_eq!(names(&["peers[].next", "peers[].match"]), ["peers[i].next", "peers[i].match"]);
    }

    #[test]
    fn ambiguous_fields_are_not_used() {
        assert_eq!(found(&named(&["leaderTerm", "myTerm"]), &CURRENT_TERM), None);
        assert_eq!(found(&named(&["leaderTerm", "x.currentTerm"]), &CURRENT_TERM).as_deref(), Some("x.currentterm"));
        assert_eq!(found(&named(&["term", "peer.term"]), &CURRENT_TERM).as_deref(), Some("term"));
    }

    #[test]
    fn lock_named_mu_is_preferred() {
        let fields = Fields::parse("mu lock 4 0\napplyMu lock 4 8");
        assert_eq!(fields.locks().len(), 1);
        assert_eq!(Fields::parse("one lock 4 0\nother lock 4 8").locks().len(), 2);
    }

    #[test]
    fn missing_message_fields_are_recorded() {
        assert_eq!(Fields::parse("? VoteArgs term").missing_in_messages, ["VoteArgs term"]);
    }
}
