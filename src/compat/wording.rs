//! The released functions that take no language. They use one for the whole process.

use std::fmt;
use std::sync::OnceLock;

use crate::fact::{Terms, Text};
use crate::lab::{Chapter, Edition, Services, TestInfo, Wording, chapters_for};
use crate::oracle::Needs;

static GO: OnceLock<Terms> = OnceLock::new();

pub(super) fn terms() -> Terms {
    GO.get().cloned().unwrap_or_default()
}

pub(super) fn wording(test: &TestInfo) -> Wording {
    Wording { terms: terms(), labs: Services::of_test(test) }
}

/// Switches the texts of facts and reports to the terms of Go. `names` contains the paper's variables, such as `commitIndex`,
/// each with its name in the solution. Only the first call has an effect.
pub fn speak_go(names: &[(String, String)]) {
    GO.get_or_init(|| Terms::go(names));
}

/// Returns the text for readers whose implementation is written in Rust or in Go.
pub fn in_language(rust: &'static str, go: &'static str) -> &'static str {
    terms().choose(rust, go)
}

/// Returns all chapters, in the numbering of `edition`.
pub fn handout(edition: Edition) -> Vec<Chapter> {
    chapters_for(edition, &terms())
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&terms().fill(self))
    }
}

impl Needs {
    /// Returns what an implementation must provide, in words, or none if the rule needs nothing.
    pub fn in_words(self) -> Option<&'static str> {
        self.in_terms(&terms())
    }
}
