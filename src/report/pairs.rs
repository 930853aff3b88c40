//! The table of the situations and disturbances that a campaign has brought together.

use crate::trace::pairs::{DISTURBANCES, Pairs, SITUATIONS};

const FIRST_COLUMN: usize = 26;

/// Returns no lines if no test has aimed faults.
pub(super) fn pairs_table(pairs: Pairs) -> Vec<String> {
    if pairs.is_empty() {
        return vec![];
    }
    let mut lines = vec![
        format!("aimed faults: {} of {} pairs reached", pairs.reached.len(), pairs.possible.len()),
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
