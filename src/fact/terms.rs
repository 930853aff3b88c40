//! Terms that depend on the language of the implementation under test.
//!
//! A solution in Go has goroutines instead of tasks, and its own names for the paper's variables. Texts mark such terms,
//! and this module chooses the reader's form. This is decided once for the whole process, like colours, because a
//! process tests one implementation.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::OnceLock;

use serde::Deserialize;

/// The solution's names for the paper's variables, or none if the implementation is written in Rust.
static GO: OnceLock<BTreeMap<String, String>> = OnceLock::new();

thread_local! {
    /// Whether this thread writes about a solution in Go, in a class with both languages.
    static IS_ABOUT_GO: Cell<bool> = const { Cell::new(false) };
}

/// Returns the solution's names of the paper's variables, or none if texts use the terms of Rust.
fn go_names() -> Option<&'static BTreeMap<String, String>> {
    static PAPER: BTreeMap<String, String> = BTreeMap::new();
    GO.get().or(IS_ABOUT_GO.get().then_some(&PAPER))
}

/// Calls `write`, whose texts use the terms of Go if `is_go` is set.
#[cfg(feature = "grade")]
pub(crate) fn about_go<T>(is_go: bool, write: impl FnOnce() -> T) -> T {
    let before = IS_ABOUT_GO.replace(is_go);
    let written = write();
    IS_ABOUT_GO.set(before);
    written
}

/// Switches all texts to the terms of Go. `names` contains the paper's variables, such as `commitIndex`, each with
/// its name in the solution.
pub fn speak_go(names: &[(String, String)]) {
    // Only the first call has an effect.
    let _ = GO.set(names.iter().cloned().collect());
}

/// Returns the text for readers whose implementation is written in Rust or in Go.
pub fn in_language(rust: &'static str, go: &'static str) -> &'static str {
    if go_names().is_some() { go } else { rust }
}

/// One of the paper's variables, in Rust's notation. Its `Display` form is the reader's name for it.
#[derive(Clone, Copy)]
pub(super) struct Variable(&'static str);

pub(super) const VOTED_FOR: Variable = Variable("voted_for");
pub(super) const COMMIT_INDEX: Variable = Variable("commit_index");
pub(super) const NEXT_INDEX: Variable = Variable("next_index");
pub(super) const MATCH_INDEX: Variable = Variable("match_index");

/// All variables that texts can mark.
const VARIABLES: [Variable; 14] = [
    Variable("current_term"),
    VOTED_FOR,
    COMMIT_INDEX,
    Variable("last_applied"),
    NEXT_INDEX,
    MATCH_INDEX,
    Variable("last_included_index"),
    Variable("last_included_term"),
    Variable("last_log_index"),
    Variable("last_log_term"),
    Variable("prev_log_index"),
    Variable("prev_log_term"),
    Variable("leader_commit"),
    Variable("vote_granted"),
];

impl Variable {
    fn in_go(self, names: &BTreeMap<String, String>) -> String {
        let paper = camel_case(self.0);
        names.get(&paper).cloned().unwrap_or(paper)
    }
}

impl fmt::Display for Variable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match go_names() {
            Some(names) => f.write_str(&self.in_go(names)),
            None => f.write_str(self.0),
        }
    }
}

/// Something that Rust and Go call differently. Its `Display` form is the reader's term.
#[derive(Clone, Copy)]
pub(super) struct Term<'a> {
    rust: &'a str,
    go: &'a str,
}

pub(super) const TASK: Term<'_> = Term { rust: "task", go: "goroutine" };
pub(super) const REPORTED_STATE: Term<'_> = Term { rust: "`Raft::state`", go: "`GetState`" };
pub(super) const SHOWN_STATE: Term<'_> = Term { rust: "`Raft::inspect` showed", go: "its memory contained" };

/// Returns how a submission gets a service. In Rust, it calls these methods.
pub(super) fn how_to_add(methods: &str) -> String {
    match go_names() {
        Some(_) => "its package is missing, is still the skeleton, or does not compile".to_owned(),
        None => format!("it must call `raftlab::cli::main_of(name, Submission::raft(make){methods})`"),
    }
}

impl fmt::Display for Term<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if go_names().is_some() { self.go } else { self.rust })
    }
}

/// A text with marked terms. `{commit_index}` is one of the paper's variables. In `{task|goroutine}`, Rust's term comes
/// first, and Go's second. The `Display` form contains the reader's terms.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "String")]
pub struct Text(String);

impl TryFrom<String> for Text {
    type Error = String;

    fn try_from(text: String) -> Result<Text, String> {
        let marked = parts(&text).into_iter().filter(|(_, is_marked)| *is_marked);
        let unknown = marked.map(|(mark, _)| mark).find(|mark| Marked::of(mark).is_none());
        match unknown {
            Some(mark) => {
                Err(format!("`{{{mark}}}` is neither a variable of the paper nor `{{Rust's term|Go's term}}`"))
            }
            None => Ok(Text(text)),
        }
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        parts(&self.0).into_iter().try_for_each(|(part, is_marked)| match Marked::of(part).filter(|_| is_marked) {
            Some(Marked::Variable(variable)) => variable.fmt(f),
            Some(Marked::Term(term)) => term.fmt(f),
            None => f.write_str(part),
        })
    }
}

/// A marked term.
enum Marked<'a> {
    Variable(Variable),
    Term(Term<'a>),
}

impl Marked<'_> {
    fn of(mark: &str) -> Option<Marked<'_>> {
        match mark.split_once('|') {
            Some((rust, go)) => Some(Marked::Term(Term { rust, go })),
            None => VARIABLES.into_iter().find(|variable| variable.0 == mark).map(Marked::Variable),
        }
    }
}

/// Splits a text at its braces. Every second part was in braces.
fn parts(text: &str) -> Vec<(&str, bool)> {
    text.split(['{', '}']).zip([false, true].into_iter().cycle()).collect()
}

/// Converts a name to camel case, such as `commit_index` to `commitIndex`.
fn camel_case(name: &str) -> String {
    let mut words = name.split('_');
    let first = words.next().unwrap_or_default().to_owned();
    words.fold(first, |name, word| name + &word[..1].to_uppercase() + &word[1..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variables_are_named_as_in_the_solution() {
        let names = BTreeMap::from([("commitIndex".to_owned(), "highestCommitted".to_owned())]);
        assert_eq!(COMMIT_INDEX.in_go(&names), "highestCommitted");
        assert_eq!(NEXT_INDEX.in_go(&names), "nextIndex");
    }

    #[test]
    fn texts_use_rust_terms_by_default() {
        let text = Text::try_from("{commit_index} rises in a {task|goroutine}".to_owned()).expect("the text is valid");
        assert_eq!(text.to_string(), "commit_index rises in a task");
    }

    #[test]
    fn unknown_variables_are_errors() {
        assert!(Text::try_from("{comit_index} rises".to_owned()).is_err());
    }
}
