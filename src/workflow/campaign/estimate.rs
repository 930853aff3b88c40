//! Says before a long campaign how long it will take.

use std::time::Duration;

use super::plan::Plan;
use crate::workflow::workers::cores;

/// Processor time of the references for each event in `labs/search.toml`, in seconds.
const IN_GO: f64 = 45e-6;
const IN_RUST: f64 = 1.5e-6;

/// Campaigns that are shorter need no warning.
const LONG: Duration = Duration::from_secs(120);

/// Returns the note for a campaign of which `played` runs are done. Returns none if it is short, or has no fixed end.
pub(crate) fn note(plan: &Plan, played: u64) -> Option<String> {
    let runs = plan.runs().filter(|_| plan.schedule.time_budget.is_none())? as f64;
    let events = plan.selection.tests.iter().map(|planned| {
        planned.test.prospect().events as f64 * plan.schedule.slice.count(planned.iterations).unwrap_or_default() as f64
    });
    let whole = seconds(events.sum(), plan.subject.is_in_go());
    let seconds = whole * (1.0 - played as f64 / runs) / plan.schedule.jobs.min(cores()) as f64;
    (seconds >= LONG.as_secs_f64()).then(|| {
        format!(
            "this takes about {} at the pace of raftlab's own solution. To shorten it, use `raftlab check`, name fewer \
             tests, lower -n, or let `--time-budget 1m` choose the most promising runs",
            rounded(seconds)
        )
    })
}

/// Returns the processor time that a reference needs for so many events.
pub(crate) fn seconds(events: f64, is_in_go: bool) -> f64 {
    events * if is_in_go { IN_GO } else { IN_RUST }
}

pub(crate) fn rounded(seconds: f64) -> String {
    match seconds / 60.0 {
        ..2.0 => format!("{} s", seconds.ceil()),
        minutes @ ..100.0 => format!("{minutes:.0} minutes"),
        minutes => format!("{:.0} hours", minutes / 60.0),
    }
}
