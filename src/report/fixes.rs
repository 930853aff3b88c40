//! Says whether a fix has worked.

use std::path::Path;

use colored::Colorize as _;

use super::failure::some_of;
use super::problems::name;
use super::units::count;
use crate::diagnosis::{Change, changes};
use crate::oracle::RuleSet;
use crate::runner::internal::Summary;

/// Maximum number of mistakes that a line names.
const NAMED: usize = 6;

/// Compares the mistakes of a campaign with those of the earlier one in `folder`. Returns an empty text if neither has any.
pub(crate) fn fixes_text(folder: &Path, before: &Summary, now: &Summary, rules: RuleSet) -> String {
    let mut rows = [
        ("gone".green(), vec![]),
        ("not seen".normal(), vec![]),
        ("not checked".normal(), vec![]),
        ("still there".yellow(), vec![]),
        ("new".red(), vec![]),
    ];
    for (change, problem) in changes(before, now, rules) {
        let name = name(&problem);
        let (row, text) = match change {
            Change::Gone { runs } => (0, format!("{name} (95 % confidence after {})", count(runs, "run"))),
            Change::Unconfirmed { runs, needed } => {
                (1, format!("{name} ({runs} of the {needed} runs that confirm a fix)"))
            }
            Change::NotReached => (2, format!("{name} (no run got that far)")),
            Change::Unchecked => (2, name),
            Change::StillThere => (3, name),
            Change::New => (4, name),
        };
        rows[row].1.push(text);
    }
    let filled = rows.into_iter().filter(|(_, names)| !names.is_empty());
    let lines: String = filled.map(|(label, names)| format!("  {label}: {}\n", some_of(names, NAMED))).collect();
    if lines.is_empty() { lines } else { format!("since {}:\n{lines}", folder.display()) }
}
