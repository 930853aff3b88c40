//! Says where the rules were blind.

use std::collections::BTreeMap;

use super::units::{count, percent};
use crate::oracle::RuleSet;
use crate::runner::internal::Summary;

/// Maximum number of partly blind rules that a line names.
const NAMED: usize = 6;

/// Returns one line for each reason why rules were blind, always or in part.
pub(crate) fn blind_rules(summary: &Summary, chosen: RuleSet) -> Vec<String> {
    let mut blind: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for rule in summary.not_watched().filter(|rule| chosen.has(rule.name)) {
        blind.entry(summary.lack_of(&rule).unwrap_or_default()).or_default().push(rule.name);
    }
    let mut lines = Vec::new();
    for (lack, names) in blind {
        let rules = count(names.len() as u64, "rule");
        lines.push(format!("{rules} could not check anything without {lack}: {}", names.join(", ")));
    }
    lines.extend(partly_blind_rules(summary, chosen));
    lines
}

/// Returns those of these lines that are about rules which have judged something.
pub(super) fn partly_blind_rules(summary: &Summary, chosen: RuleSet) -> Vec<String> {
    let mut lines = Vec::new();
    let has_commands = summary.tests.iter().any(|test| test.ops > 0);
    let mut shares: BTreeMap<String, Vec<(&str, f64)>> = BTreeMap::new();
    for rule in chosen.iter().filter(|rule| summary.judged.of(rule.name).is_some_and(|count| count.judged > 0)) {
        let unchecked = summary.shown.unchecked_by(&rule, has_commands);
        if !unchecked.is_empty() {
            lines.push(format!("{} was partly blind: raftlab cannot read {}", rule.name, unchecked.join(" and ")));
        }
        if let Some(share) = summary.blind_share(&rule) {
            let reason = match summary.known_lack(&rule) {
                Some(lack) => format!("raftlab could not always read {lack}"),
                None if rule.needs.is_inspection() => "a server was in the middle of a change".to_owned(),
                None => "Raft and its service exchange snapshots in their own way".to_owned(),
            };
            shares.entry(reason).or_default().push((rule.name, share));
        }
    }
    for (reason, rules) in shares {
        let (names, shares): (Vec<&str>, Vec<f64>) = rules.into_iter().unzip();
        let rules = if names.len() <= NAMED { names.join(", ") } else { format!("{} rules about state", names.len()) };
        let most = percent(shares.into_iter().fold(0.001, f64::max));
        lines.push(format!("{rules} could not check up to {most} of the time: {reason}"));
    }
    if summary.measured.unread_appends > 0 {
        let requests = count(summary.measured.unread_appends, "AppendEntries request");
        lines.push(format!("no rule could judge {requests} with content outside of Figure 2"));
    }
    lines
}
