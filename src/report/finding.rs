//! Describes findings for people.

use std::fmt::Write as _;

use colored::Colorize as _;

use super::headline::title;
use crate::runner::Finding;
use crate::sim::evidence::{Fact, Vocabulary};
use crate::tester::rules::rule_named;

/// Describes a finding that is not the reason why the run failed.
pub(crate) fn beside(finding: &Finding, terms: &Vocabulary) -> String {
    // `raftlab explain` knows the name of a rule. That of a check, such as `one`, means nothing to a reader.
    let name = if rule_named(&finding.rule).is_some() { finding.rule.clone() } else { title(&finding.rule) };
    let mut text = format!("  {} {}\n", format!("{}:", finding.severity().name()).yellow(), with_time(&name, finding));
    for sentence in terms.sentences(&finding.evidence) {
        let _ = writeln!(text, "    {sentence}");
    }
    text
}

/// Formats a finding in one line, such as `durable before visible at 000.350087, S1`.
pub(super) fn rule_line(finding: &Finding) -> String {
    with_time(&finding.rule, finding)
}

fn with_time(name: &str, finding: &Finding) -> String {
    let mut line = name.bold().to_string();
    if let Some(Fact::DataRace { variable }) = finding.evidence.first() {
        let _ = write!(line, " on {variable}");
    }
    if let Some(at) = finding.at {
        let _ = write!(line, " at {at}");
    }
    if !finding.servers.is_empty() {
        let names: Vec<String> = finding.servers.iter().map(ToString::to_string).collect();
        let _ = write!(line, ", {}", names.join(" "));
    }
    line
}
