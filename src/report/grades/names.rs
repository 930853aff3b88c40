//! Says what a failed check or a broken rule means, for readers who do not know raftlab's names.

use crate::oracle::rule_named;
use crate::report::headline::title_of_failure;

/// Returns a title for the findings with this name.
pub(super) fn title(name: &str) -> String {
    match rule_named(name) {
        Some(_) => format!("Breaks the rule \u{201c}{name}\u{201d}"),
        None => title_of_failure(name),
    }
}

/// Returns what a rule demands, or an empty text for other findings.
pub(super) fn demand(name: &str) -> &'static str {
    rule_named(name).map_or("", |rule| rule.says)
}
