//! What `raftlab test --until-new` says before and after its search.

use crate::report::{Page, count, problem_names, terminal_width, wrap};
use crate::runner::internal::{Locations, Summary};
use crate::workflow::campaign::known::KnownProblems;
use crate::workflow::campaign::plan::Plan;

/// The rows for the new problem, so that it fits a small terminal.
const ROWS: usize = 19;

pub(super) fn opening(known: &KnownProblems) -> String {
    let errors = known.errors();
    if errors.is_empty() {
        return "no error of this solution is known, so the search ends at the first one".to_owned();
    }
    let text = format!("going past {}: {}", count(errors.len() as u64, "known problem"), problem_names(errors.iter()));
    wrap(&text, terminal_width(), 2)
}

/// Returns whether the runs so far have a new error. Their `lines` tell which symptoms belong to a known one.
pub(super) fn has_found(known: &KnownProblems, summary: &Summary, lines: &Locations) -> bool {
    let mut summary = summary.clone();
    summary.set_locations(lines.clone());
    known.first_new(&summary.problems()).is_some()
}

/// The report has its usual order, in which known problems can leave no room for the new one. So this comes last.
pub(super) fn result(known: &KnownProblems, plan: &Plan, summary: &Summary) -> String {
    let (problems, runs) = (summary.problems(), count(summary.played(), "run"));
    let Some(place) = known.first_new(&problems) else { return format!("\nNo new problem in {runs}.") };
    let text = Page::new(terminal_width(), &plan.subject.listing()).problem(&problems, place, summary, ROWS);
    format!("\nA new problem after {runs}:\n{text}{}", plan.output.replay.of_run(&problems[place].lead().result))
}
