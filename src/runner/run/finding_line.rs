//! The finding of a failed run, as a line of its trace that programs can read.

use serde::{Deserialize, Serialize};

use super::outcome::Finding;
use crate::sim::base::{Instant, ServerId};
use crate::sim::evidence::{Fact, FactReferences};
use crate::sim::trace::parse::{LineRecord, tester_records};
use crate::sim::trace::{TraceTopic, parse};

/// Maximum number of lines that are cited.
pub(crate) const CITED: usize = 12;

/// The parts of a finding that a trace contains. It is part of the digest of a failed run.
#[derive(Serialize, Deserialize)]
struct FindingLine {
    rule: String,
    servers: Vec<ServerId>,
    facts: Vec<Fact>,
    /// The instant of the finding, if the run has continued after it. Otherwise, it is that of the line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    at_us: Option<u64>,
}

/// Returns a finding in JSON, for a line at the `end` of its run.
pub(in crate::runner) fn finding_line(finding: &Finding, end: Instant) -> String {
    let Finding { rule, at, servers, evidence, .. } = finding.clone();
    let at_us = at.filter(|at| *at != end).map(Instant::as_micros);
    serde_json::to_string(&FindingLine { rule, servers, facts: evidence, at_us })
        .expect("a finding has only text and numbers")
}

/// Returns whether a line of a trace contains a finding in JSON. People do not need it.
pub(crate) fn is_finding_line(line: &[u8]) -> bool {
    // `raftlab grep` asks this for millions of lines, and nearly all of them have another topic.
    let after_time = line.iter().position(|byte| *byte == b' ').map(|space| line[space..].trim_ascii_start());
    after_time.is_some_and(|rest| rest.starts_with(TraceTopic::Test.name().as_bytes()))
        && std::str::from_utf8(line).is_ok_and(|line| finding_in(line).is_some())
}

/// Returns the instant and the JSON of the last line with a finding.
fn finding_in(trace: &str) -> Option<(Instant, &str)> {
    tester_records(trace).rev().find_map(|(at, record)| match record {
        LineRecord::Finding { json } => Some((at, json)),
        _ => None,
    })
}

/// Finds the failure in a stored trace, if it contains one.
pub(crate) fn failure_in(trace: &str) -> Option<Finding> {
    typed_finding(trace).or_else(|| super::migrate::finding(trace))
}

/// Returns the first lines of a trace that the evidence of a finding refers to.
pub(crate) fn cited_lines(trace: &str, finding: &Finding) -> Vec<String> {
    let Some(at) = finding.at else { return Vec::new() };
    let references = finding.references(at);
    let lines = trace.lines().filter_map(parse::TraceLine::parse).take_while(|line| line.at <= at);
    lines.filter(|line| is_cited(line, &references)).take(CITED).map(|line| line.whole.to_owned()).collect()
}

fn typed_finding(trace: &str) -> Option<Finding> {
    let (end, finding) = finding_in(trace)?;
    let FindingLine { rule, servers, facts, at_us } = serde_json::from_slice(finding.as_bytes()).ok()?;
    Some(Finding { at: Some(at_us.map_or(end, Instant::from_micros)), servers, ..Finding::new(&rule, facts) })
}

/// Returns whether the evidence refers to the event of this line.
fn is_cited(line: &parse::TraceLine<'_>, references: &FactReferences) -> bool {
    let Some(server) = line.server else { return false };
    match line.record() {
        LineRecord::Message { number, .. } | LineRecord::Submitted { number, .. }
            if references.calls.contains(&number) =>
        {
            true
        }
        _ => references.servers.contains(&server) && references.instants.contains(&line.at),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TRACE: &str = "\
000.300000 LOG1 S0.1 T1 -> S1 AppendEntries#3 term=1 prev=0/0 entries=1 commit=0 bytes=9
000.300100 LOG2 S1.1 T1 <- S0 AppendEntries#3 answered term=1 ok
000.300100 PERS S0.1 T1 saved state=9
000.350000 PERS S1.1 T1 saved state=9
000.400000 CMIT S0.1 T1 applied index=1 7
";

    #[test]
    fn a_stored_trace_contains_its_failure() {
        assert!(failure_in(TRACE).is_none());
        let call = crate::sim::evidence::RpcId {
            name: "AppendEntries".to_owned(),
            number: 3,
            request: crate::sim::trace::RpcKind::AppendEntries,
        };
        let (server, at) = ("S1.1".parse().expect("it is a server"), Instant::from_millis(350));
        let fact =
            Fact::MessageSaid { server, is_answer: true, call, at, claim: crate::sim::evidence::SenderClaim::Term(1) };
        let failed = Finding { servers: vec![ServerId::new(1)], ..Finding::new("a rule", vec![fact]) };
        let line = format!("000.400000 TEST finding {}\n", finding_line(&failed, Instant::from_millis(400)));
        let earlier = Finding { at: Some(at), ..failed.clone() };
        let continued = format!("000.400000 TEST finding {}\n", finding_line(&earlier, Instant::from_millis(400)));
        assert_eq!(failure_in(&continued), Some(earlier));
        assert!(is_finding_line(line.as_bytes()) && !TRACE.lines().any(|line| is_finding_line(line.as_bytes())));
        let finding = failure_in(&format!("{TRACE}{line}")).expect("it failed");
        let cited = cited_lines(TRACE, &finding);
        assert_eq!(finding, Finding { at: Some(Instant::from_millis(400)), ..failed });
        let lines: Vec<&str> = TRACE.lines().collect();
        assert_eq!(cited, [lines[0], lines[1], lines[3]]);
    }
}
