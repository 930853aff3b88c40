//! Says whether a fix has worked.

use std::path::Path;

use colored::Colorize as _;

use super::failure::some_of;
use super::headline::name_of_finding;
use super::plain::line;
use super::problems::name_with_function;
use super::units::count;
use crate::diagnosis::{Change, Changed};
use crate::fact::Terms;

/// Maximum number of mistakes that a line names.
const NAMED: usize = 6;

/// Says what has become of an earlier problem, as soon as a check knows it.
pub(crate) fn settled_line(&Changed { change, finding, diagnosis }: &Changed<'_>, terms: &Terms) -> String {
    let name = line(&name_of_finding(finding, diagnosis, terms));
    match change {
        Change::Gone { runs } => format!("{} {name} (not in {})", "Fixed:".green().bold(), count(runs, "new run")),
        Change::Unconfirmed { runs, needed } => {
            format!("{} {name} ({runs} of the {needed} new runs that confirm a fix)", "Not seen:".yellow().bold())
        }
        Change::NotReached => format!("{} {name} (no run got that far)", "Not checked:".yellow().bold()),
        Change::Unchecked => format!("{} {name} (its rule was off or blind)", "Not checked:".yellow().bold()),
        Change::StillThere | Change::Back | Change::New => format!("{} {name}", "Still there:".red().bold()),
    }
}

/// Lists the changes since the campaign in `folder`. Returns an empty text if there are none.
pub(crate) fn fixes_text(folder: &Path, changes: &[Changed<'_>]) -> String {
    let mut rows = [
        ("gone".green(), vec![]),
        ("not seen".normal(), vec![]),
        ("not checked".normal(), vec![]),
        ("still there".yellow(), vec![]),
        ("new".red(), vec![]),
    ];
    for &Changed { change, finding, diagnosis } in changes {
        let name = name_with_function(finding, diagnosis);
        let (row, text) = match change {
            Change::Gone { runs } => (0, format!("{name} (95 % confidence after {})", count(runs, "run"))),
            Change::Unconfirmed { runs, needed } => {
                (1, format!("{name} ({runs} of the {needed} runs that confirm a fix)"))
            }
            Change::NotReached => (2, format!("{name} (no run got that far)")),
            Change::Unchecked => (2, name),
            Change::StillThere | Change::Back => (3, name),
            Change::New => (4, name),
        };
        rows[row].1.push(text);
    }
    let filled = rows.into_iter().filter(|(_, names)| !names.is_empty());
    let lines: String = filled.map(|(label, names)| format!("  {label}: {}\n", some_of(names, NAMED))).collect();
    if lines.is_empty() { lines } else { format!("since {}:\n{lines}", folder.display()) }
}
