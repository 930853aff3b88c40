//! Keeps programs working that check how raftlab reads a solution's state. Loading a part does the check itself.

use super::Part;
use super::run::programs::Programs;
use crate::base::Instant;
use crate::trace::{Event, Sink};

/// A sink for programs that play a run before they call [`conclude`]. It ignores the run.
#[derive(Debug)]
pub struct Check(());

impl Check {
    /// Creates a check for a run with this many servers in each cluster.
    pub fn new(_servers: usize) -> Check {
        Check(())
    }
}

impl Sink for Check {
    fn event(&mut self, _: Instant, _: &Event<'_>) {}
}

/// Returns the paper's names of the variables whose fields have a fitting name, but do not follow them. No rule uses these.
/// This applies to the solution that has loaded the part last.
///
/// # Panics
/// If this part is not loaded.
pub fn conclude(part: Part, _: &Check) -> Vec<&'static str> {
    let mappings = &Programs::newest(part).glass.mappings;
    let wrong = mappings
        .iter()
        .filter(|mapping| mapping.owner == "Raft" && matches!(mapping.field, Err(super::Unknown::Contradicted(_))));
    wrong.map(|mapping| mapping.variable).collect()
}
