//! Calls that have failed here, but could work on the student's machine.
//!
//! A server that dies of one has no verdict. But many solutions look for an optional file and go on, and that must not excuse
//! their mistakes. So a refusal only counts if the server dies soon after it first happens, or dies with its error.

use std::collections::VecDeque;

use super::tree::{Id, Path, Tree};

/// Number of refusals that are remembered.
const KEPT: usize = 64;

/// Time within which a death follows from a refusal, in nanoseconds. Go sleeps for some milliseconds while it crashes.
const SOON: u64 = 20_000_000;

/// Crashes that are no reaction to an error. A nil pointer can be the result of a call whose error was ignored.
const UNRELATED: [&str; 3] = ["fatal error: ", "panic: runtime error: index", "panic: runtime error: slice"];

#[derive(PartialEq, Eq)]
pub(crate) enum Refusal {
    /// A path that does not exist, with the folder in which it begins.
    File(Id, Vec<u8>),
    /// Anything else, in words.
    Feature(String),
}

impl Refusal {
    fn is_quoted_in(&self, message: &str) -> bool {
        match self {
            Refusal::File(_, path) => message.contains(&format!("{}: No such file", name(path))),
            Refusal::Feature(_) => {
                ["Not implemented on wasip1", "executable file not found"].iter().any(|error| message.contains(error))
            }
        }
    }

    /// A server that has created the file since has coped without it.
    fn still_holds(&self, tree: &Tree) -> bool {
        match self {
            Refusal::File(from, text) => tree.find(Path { from: *from, text }).is_err(),
            Refusal::Feature(_) => true,
        }
    }
}

/// Returns the last name of a path. The folders before it are raftlab's invention.
fn name(path: &[u8]) -> String {
    String::from_utf8_lossy(path).rsplit('/').find(|name| !name.is_empty()).unwrap_or_default().to_owned()
}

/// The latest refusals of an instance, each with the time of its first occurrence.
#[derive(Default)]
pub(crate) struct Refusals(VecDeque<(Refusal, u64)>);

impl Refusals {
    pub(crate) fn add(&mut self, refusal: Refusal, now: u64) {
        if self.0.iter().all(|(known, _)| *known != refusal) {
            self.0.push_front((refusal, now));
            self.0.truncate(KEPT);
        }
    }

    /// Returns what an instance has lacked, if that can explain why it dies `now` with this message.
    pub(crate) fn behind(&self, message: &str, now: u64, tree: &Tree) -> Option<String> {
        let open = || self.0.iter().filter(|(refusal, _)| refusal.still_holds(tree));
        let is_reaction = !UNRELATED.iter().any(|start| message.starts_with(start));
        let recent = open().find(|(_, at)| is_reaction && now < at.saturating_add(SOON));
        Some(match &open().find(|(refusal, _)| refusal.is_quoted_in(message)).or(recent)?.0 {
            Refusal::File(_, path) => format!("the file {:?}", name(path)),
            Refusal::Feature(feature) => feature.clone(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::super::tree::{Kind, ROOT};
    use super::*;

    #[test]
    fn refusal_only_explains_a_death_that_can_follow_from_it() {
        let (mut refusals, mut tree) = (Refusals::default(), Tree::new(0));
        for now in [0, SOON] {
            refusals.add(Refusal::File(ROOT, b"tmp/debug.json".to_vec()), now);
        }
        assert_eq!(refusals.behind("panic: no settings", 1, &tree).as_deref(), Some("the file \"debug.json\""));
        assert!(refusals.behind("panic: open debug.json: No such file or directory", 9 * SOON, &tree).is_some());
        assert_eq!(refusals.behind("panic: two leaders", SOON, &tree), None);
        assert_eq!(refusals.behind("panic: runtime error: index out of range [1]", 1, &tree), None);
        assert!(tree.create(Path::absolute("tmp/debug.json"), Kind::File).is_ok());
        assert_eq!(refusals.behind("panic: no settings", 1, &tree), None);
    }
}
