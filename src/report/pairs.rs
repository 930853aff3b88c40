//! The table of the situations and disturbances that a campaign has brought together.

use crate::sim::trace::fault_targets::FaultTargets;
use crate::sim::trace::pairs::{DISTURBANCES, DisturbedSituations, SITUATIONS};

const FIRST_COLUMN: usize = 26;

/// Returns no lines if no test has targeted faults.
pub(super) fn pairs_table(pairs: DisturbedSituations) -> Vec<String> {
    if pairs.is_empty() {
        return vec![];
    }
    let mut lines = vec![
        format!("targeted faults: {} of {} pairs reached", pairs.reached.len(), pairs.possible.len()),
        format!("{:FIRST_COLUMN$}  {}", "", DISTURBANCES.map(|(_, name)| name).join("  ")),
    ];
    for (situation, name) in SITUATIONS {
        let cells = DISTURBANCES.map(|(disturbance, head)| {
            let cell = match (situation, disturbance) {
                pair if pairs.reached.contains(pair) => "yes",
                pair if pairs.possible.contains(pair) => "no",
                _ => "-",
            };
            format!("{cell:width$}", width = head.len())
        });
        lines.push(format!("  {name:FIRST_COLUMN$}{}", cells.join("  ").trim_end()));
    }
    lines
}

/// Returns the name of each situation that the tests have targeted, and whether it arose.
fn targeted(pairs: DisturbedSituations, aims: FaultTargets) -> Vec<(&'static str, bool)> {
    let mut all: Vec<(&str, bool)> = aims.tried().collect();
    for (situation, name) in SITUATIONS.into_iter().filter(|(situation, _)| pairs.possible.has(*situation)) {
        all.push((name, pairs.has_arisen(situation)));
    }
    all
}

/// Counts the targeted situations, and names those that never arose. The tests say nothing about these.
pub(super) fn situations(pairs: DisturbedSituations, aims: FaultTargets) -> Vec<String> {
    let all = targeted(pairs, aims);
    if all.is_empty() {
        return vec![];
    }
    let missed: Vec<&str> = all.iter().filter(|(_, has_arisen)| !has_arisen).map(|(name, _)| *name).collect();
    let mut lines = vec![format!("targeted situations: {} of {} arose", all.len() - missed.len(), all.len())];
    lines.extend(missed.iter().map(|name| format!("  never arose: {name}")));
    lines
}

/// Returns the line of a short summary, if a targeted situation never arose.
pub(super) fn missed_situations(pairs: DisturbedSituations, aims: FaultTargets) -> Option<String> {
    let all = targeted(pairs, aims);
    let missed = all.iter().filter(|(_, has_arisen)| !has_arisen).count();
    (missed > 0).then(|| {
        format!("{missed} of {} targeted situations never arose, so a pass covers less (see --verbose).", all.len())
    })
}
