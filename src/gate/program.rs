//! What a baseline knows about its program beyond its own runs. Files before release 0.1.5 lack it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Program {
    /// For a solution in Go that reads no files, a digest of each lab's code. It depends neither on Go nor on raftlab.
    pub(crate) code: BTreeSet<String>,
    /// The names of the findings that other runs of the program have had.
    pub(crate) known_problems: BTreeSet<String>,
    /// Some of them, each with the path of a test that has shown it.
    #[serde(skip)]
    pub(crate) known_in_test: Vec<(String, String)>,
}
