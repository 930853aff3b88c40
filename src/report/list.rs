//! Lists problems in one row each, with the numbers that `raftlab replay` takes.

use super::headline::full_name;
use super::plain::line;
use super::problems::ProblemPage;
use super::units::count;
use super::wrap::{report_width, wrap};
use crate::analysis::verdict::Verdict;

/// The column at which the name of a problem begins.
const INDENT: usize = 13;

/// How a reader can repeat the run of a listed problem.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReplayHint {
    /// `raftlab replay 4` finds the run, because it belongs to the solution's last results.
    ByNumber,
    BySeed,
}

/// Formats a row such as ` 2  error    too many heartbeats, in beat (raft/replication.go:69)`.
pub(crate) fn row(number: &str, is_error: bool, name: &str, detail: &str) -> String {
    let detail = if detail.is_empty() { String::new() } else { format!(" ({})", line(detail)) };
    let kind = if is_error { "error" } else { "warning" };
    wrap(&format!("{number:>2}  {kind:7}  {name}{detail}"), report_width(), INDENT) + "\n"
}

/// The problems of a verdict, as rows.
#[derive(Clone, Copy)]
pub(super) struct ProblemList<'a> {
    pub(super) page: &'a ProblemPage,
    pub(super) verdict: &'a Verdict<'a>,
    pub(super) repeat: ReplayHint,
}

impl ProblemList<'_> {
    pub(super) fn row(&self, place: usize) -> String {
        let problem = &self.verdict.problems[place];
        let result = &problem.lead().result;
        let mut details = Vec::from_iter(self.page.place_of(problem));
        if self.repeat == ReplayHint::BySeed {
            details.push(format!("{} --seed {}", result.test.path(), result.seed));
        }
        let name = full_name(&self.verdict.changes.current[place].name, &self.verdict.summary.terms);
        row(&(place + 1).to_string(), problem.is_error, &name, &details.join("; "))
    }

    /// Lists the problems at these places, and says how to see their reports. Returns an empty text if there are none.
    pub(super) fn titled(&self, places: &[usize]) -> String {
        let Some(first) = places.first() else { return String::new() };
        let has_error = places.iter().any(|place| self.verdict.problems[*place].is_error);
        let kind = if places.len() < self.verdict.problems.len() {
            "more problem"
        } else if has_error {
            "problem"
        } else {
            "warning"
        };
        let how = match self.repeat {
            ReplayHint::ByNumber => format!("to see one, give `replay` its number, as in `replay {}`", first + 1),
            ReplayHint::BySeed => "to see one, give `replay` its test and seed".to_owned(),
        };
        let rows = String::from_iter(places.iter().map(|place| self.row(*place)));
        format!("{}; {how}:\n{rows}", count(places.len() as u64, kind))
    }
}
