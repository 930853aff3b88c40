//! Says what a failed check or a broken rule means, for readers who do not know raftlab's names.

use crate::cluster::Check;
use crate::oracle::rule_named;
use crate::report::plain::rule_name;

/// What has happened if neither a check nor a rule ends a run. These say what was seen, and never guess why.
const ENDINGS: &[(&str, &str)] = &[
    ("panic", "The code panicked"),
    ("deadlock", "A server is deadlocked"),
    ("never yields", "The code runs or blocks without end"),
    ("not started", "The submission lacks what a test needs"),
    ("not written yet", "The code is not written yet"),
    ("state not shown", "The servers do not show their state"),
    ("determinism", "The same seed played two different runs"),
];

/// Returns a title for the findings with this name.
pub(super) fn title(name: &str) -> String {
    if let Some(check) = Check::named(name) {
        return check.title().to_owned();
    }
    match ENDINGS.iter().find(|(ending, _)| *ending == name) {
        Some((_, title)) => (*title).to_owned(),
        None if rule_named(name).is_some() => format!("Breaks the rule \u{201c}{name}\u{201d}"),
        None if name.starts_with("limit ") => {
            format!("A run reached a limit: {}", rule_name(&name["limit ".len()..]).replace('_', " "))
        }
        None => format!("A run ended with \u{201c}{}\u{201d}", rule_name(name)),
    }
}

/// Returns what a rule demands, or an empty text for other findings.
pub(super) fn demand(name: &str) -> &'static str {
    rule_named(name).map_or("", |rule| rule.says)
}
