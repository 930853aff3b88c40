//! The last checks before a problem counts as fixed. They are a part of the verdict, so `--verdict-only` does them, too.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use super::executions::executions;
use super::plan::Plan;
use crate::analysis::diagnosis::{Diagnoser, Diagnoses, Location};
use crate::analysis::history::{ProblemChange, ProblemTracker};
use crate::lang::source::{Listing, SourceLine};

/// Objects to the fix of the problem at `place` if its code is still wrong, or has not run. `reported` has the diagnoses of
/// this campaign so far.
pub(super) fn verify_fix(
    plan: &Plan,
    tracker: &mut ProblemTracker,
    place: usize,
    reported: &Diagnoses,
    is_interrupted: bool,
) {
    let entry = tracker.entry(place);
    if !entry.is_open() || !matches!(tracker.change(place), Some(ProblemChange::Fixed { .. })) {
        return;
    }
    let Some(test) = plan.selection.index_of(&entry.reported().test) else { return };
    let test = &plan.selection.tests[test].test;
    if is_interrupted || plan.solution.build(test).is_err() {
        tracker.note_unverified(place);
        return;
    }
    let (probed, listing) = (plan.solution.probed_crate(&plan.selection.options), plan.solution.listing());
    let diagnoser = Diagnoser {
        config: &plan.config(),
        listing: &listing,
        step_timeout: plan.schedule.step_timeout,
        pulse: None,
        probed: probed.as_ref().map(|copy| copy as _),
    };
    if let Some(line) = diagnoser.line_of_same_step(test, entry.reported_seed(), &entry.name.diagnosis) {
        tracker.note_wrong_step(place, line);
        return;
    }
    let Some(first) = entry.name.diagnosis.locations.first() else { return };
    if let Some(again) = reported.first_locations().find(|other| is_same_statement(other, first)) {
        tracker.object(place, ProblemChange::LineReported { line: again.line });
    } else if let Some(objection) = objection_of_unexecuted_line(plan, tracker, place, &listing) {
        tracker.object(place, objection);
    }
}

fn is_same_statement(one: &Location, other: &Location) -> bool {
    (&one.file, &one.function, one.text.trim()) == (&other.file, &other.function, other.text.trim())
}

/// Returns an objection if too few of the runs without the problem have executed its reported line.
///
/// If its function has been edited, any code of that function counts, because the fix may be to skip the line.
fn objection_of_unexecuted_line(
    plan: &Plan,
    tracker: &ProblemTracker,
    place: usize,
    listing: &Listing,
) -> Option<ProblemChange> {
    let entry = tracker.entry(place);
    let first = entry.name.diagnosis.locations.first()?;
    let is_in_function = |line: &SourceLine<'_>| line.file == first.file && line.function == first.function;
    let function = Vec::from_iter(listing.lines().filter(is_in_function));
    // Correct code never runs a call of `panic`, or a helper that only makes this call.
    if function.first()?.owner.only_reports {
        return None;
    }
    let needs_statement = entry.is_untouched(tracker.code()) && !entry.name.finding.is_panic();
    let mut statement = function.clone();
    statement.retain(|line| needs_statement && line.text.trim() == first.text.trim());
    let lines = BTreeSet::from_iter(function.iter().map(SourceLine::location));
    let line = statement.first().or(function.first())?.number;

    let reported = (entry.reported().test.clone(), vec![entry.reported_seed()]);
    let (mut runs, needed) = (0, needed_executions(tracker, place));
    for (test, seeds) in [reported].into_iter().chain(tracker.passed_runs(place).clone()) {
        let test = &plan.selection.tests[plan.selection.index_of(&test)?].test;
        for execution in executions(plan, test, &seeds, &lines, &AtomicBool::new(false)) {
            let has_run =
                |lines: &[SourceLine<'_>]| execution.has_run(&first.file, lines.iter().map(|line| line.number));
            runs += u64::from(has_run(&statement).or_else(|| has_run(&function))?);
            if runs >= needed {
                return None;
            }
        }
    }
    Some(ProblemChange::NotExecuted { line, runs })
}

/// The number of passes that confirm a fix follows from the earlier failure rate, so it assumes that runs reach the line as
/// often as before. Every failed run has executed the line. For example, if half of the runs failed, then about 10 of 20
/// passed runs should execute it. Half of that is enough, to allow for chance.
fn needed_executions(tracker: &ProblemTracker, place: usize) -> u64 {
    let sighting = tracker.entry(place).reported();
    let passed = tracker.passed_runs(place).get(&sighting.test).map_or(0, Vec::len) as u64;
    let expected = passed.saturating_mul(sighting.rate.failed) / sighting.rate.played.max(1);
    (expected.min(passed) / 2).max(1)
}
