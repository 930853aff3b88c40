//! Decides when `raftlab test --until-new` has found its problem.

use crate::analysis::diagnosis::{DiagnosedResults, Diagnoses, Problem};
use crate::analysis::history::ProblemTracker;
use crate::commands::campaign::plan::Plan;
use crate::report::{NewProblem, Notice, full_name};
use crate::runner::CampaignResults;

pub(in crate::commands) fn opening(tracker: &ProblemTracker, plan: &Plan) -> Notice {
    let terms = plan.config().wording().terms;
    let known = tracker.known_errors(plan.selection.rules.strict);
    Notice::KnownErrors(known.map(|entry| full_name(&entry.name, &terms)).collect())
}

/// Returns whether the runs so far have a new error. Their `lines` tell which symptoms belong to a known one.
pub(in crate::commands) fn has_found(
    tracker: &ProblemTracker,
    plan: &Plan,
    summary: &CampaignResults,
    lines: &Diagnoses,
) -> bool {
    let mut summary = DiagnosedResults::from(summary.clone());
    summary.set_diagnoses(lines.clone());
    first_new(tracker, plan, &summary.problems()).is_some()
}

/// Returns the first error that the problem history lacks.
pub(crate) fn first_new(tracker: &ProblemTracker, plan: &Plan, problems: &[Problem<'_>]) -> Option<NewProblem> {
    let place = problems.iter().position(|problem| tracker.is_new_error(problem, plan.selection.rules.strict))?;
    Some(NewProblem { place, has_been_open: tracker.can_be_open(&problems[place]) })
}
