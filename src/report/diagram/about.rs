//! The description of a run that its diagram begins with.

use std::path::Path;

use serde::Serialize;

use crate::analysis::diagnosis::{Diagnosis, Location, Problem, possible_bugs};
use crate::analysis::explain::Explanation;
use crate::report::ReplayCommand;
use crate::report::description::{DetailLevel, FindingDescription};
use crate::report::failure::of_run;
use crate::report::headline::headline;
use crate::report::plain::plain;
use crate::report::replay::{program, quoted};
use crate::report::totals::{RunVerdict, verdict_of_run};
use crate::runner::{Finding, FindingGroup, RunResult, cited_lines, failure_in};
use crate::sim::base::{Seed, ServerId};
use crate::sim::evidence::{Fact, FactReferences, Vocabulary};
use crate::sim::trace::parse::{LineRecord, tester_records};
use crate::tester::rules::RuleTopic;

/// What the page needs to know about a run, apart from its events.
#[derive(Serialize)]
pub(super) struct RunDescription {
    pub(super) test: String,
    title: String,
    /// Empty if the seed is unknown.
    pub(super) seed: String,
    servers: usize,
    verdict: RunVerdict,
    /// The command that shows the same run.
    command: String,
    failure: Option<DiagramFailure>,
}

/// What is wrong with a run.
#[derive(Serialize)]
struct DiagramFailure {
    rule: String,
    /// The sentence with which the report in the terminal begins.
    headline: String,
    /// Whether something has not happened. Any earlier event of any server can then be a cause.
    is_absence: bool,
    at_us: Option<u64>,
    /// Where the page opens, if that is earlier: a call that hangs is only reported two minutes later.
    began_us: Option<u64>,
    servers: Vec<usize>,
    evidence: Vec<DiagramFact>,
    /// The source lines, the first wrong step first.
    locations: Vec<Location>,
    /// The server that ran the first of these lines, and the first and the last instant of that step.
    step_server: Option<usize>,
    step_us: Option<[u64; 2]>,
    /// The values of the wrong step, and what else the diagnosis has shown.
    why: Vec<String>,
    /// What has happened to the shard that the failure is about.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    story: Vec<String>,
    /// The text that `raftlab replay` prints about the failure. Empty for a stored trace.
    block: String,
    /// The trace lines of the events that the evidence refers to.
    lines: Vec<String>,
    /// The indices of log entries that the evidence refers to.
    indices: Vec<u64>,
}

/// A fact, and what the page needs to know about it.
#[derive(Serialize)]
struct DiagramFact {
    /// The sentence.
    text: String,
    /// The instants that it refers to, in microseconds.
    instants: Vec<u64>,
    /// The log entries that it refers to.
    indices: Vec<u64>,
    /// The kind of event that it means, as `trace.js` names it. A server often does several things in one instant.
    kind: Option<&'static str>,
    /// Whether it is about a message.
    has_call: bool,
}

impl DiagramFact {
    fn of(fact: &Fact, terms: &Vocabulary) -> DiagramFact {
        let FactReferences { instants, indices, calls, .. } = FactReferences::in_facts([fact]);
        let kind = match fact {
            Fact::Applied { .. } | Fact::AppliedIndex { .. } | Fact::AppliedOutOfOrder { .. } => Some("APPLIED"),
            Fact::Vote { voter, candidate, .. } if voter.server != *candidate => Some("ANSWERED"),
            _ => fact.is_about_snapshot().then_some("SNAPSHOT"),
        };
        DiagramFact {
            text: plain(&fact.text(terms)),
            instants: instants.iter().map(|at| at.as_micros()).collect(),
            indices: indices.into_iter().collect(),
            kind,
            has_call: !calls.is_empty(),
        }
    }
}

impl RunDescription {
    /// Describes a run that was just played.
    pub(super) fn run(
        result: &RunResult,
        explanation: Option<&Explanation>,
        diagnosis: &Diagnosis,
        replay: &ReplayCommand,
        trace: &str,
    ) -> RunDescription {
        let block = of_run(result, diagnosis).map_or_else(String::new, |run| {
            let mistakes = possible_bugs(result, run.finding, diagnosis);
            plain(&FindingDescription { explanation, mistakes, ..run }.text(DetailLevel::Full, replay))
        });
        RunDescription::of(result, result.run.outcome.finding(), diagnosis, block, replay, trace)
    }

    /// Describes the run that shows a problem, which need not be its outcome. `block` is the full report.
    pub(super) fn problem(problem: &Problem<'_>, block: &str, replay: &ReplayCommand, trace: &str) -> RunDescription {
        let FindingGroup { result, finding, .. } = problem.lead();
        RunDescription::of(result, Some(finding), problem.diagnosis(), block.to_owned(), replay, trace)
    }

    fn of(
        result: &RunResult,
        finding: Option<&Finding>,
        diagnosis: &Diagnosis,
        block: String,
        replay: &ReplayCommand,
        trace: &str,
    ) -> RunDescription {
        RunDescription {
            test: result.test.path(),
            title: result.test.title.clone(),
            seed: result.seed.to_string(),
            servers: servers_in(trace),
            verdict: verdict_of_run(result, finding),
            command: replay.view_of_run(result),
            failure: finding.map(|finding| DiagramFailure::of(finding, diagnosis, block, trace, &result.wording.terms)),
        }
    }

    /// Describes the run of a stored trace. Campaigns name their traces `<test>/<iteration>-<seed>.log`.
    pub(super) fn stored(path: &Path, trace: &str) -> RunDescription {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let seed = name.split(['-', '.']).nth(1).filter(|seed| seed.starts_with("0x"));
        let seed = seed.and_then(|seed| seed.parse::<Seed>().ok());
        let folder = path.parent().and_then(Path::file_name).filter(|_| seed.is_some());
        let failure = failure_in(trace);
        let has_failed = tester_records(trace).any(|(_, record)| matches!(record, LineRecord::CheckFailed { .. }));
        RunDescription {
            test: folder.map_or_else(|| name.to_string(), |folder| folder.to_string_lossy().into_owned()),
            title: String::new(),
            seed: seed.map_or_else(String::new, |seed| seed.to_string()),
            servers: servers_in(trace),
            // A trace does not say whether the test's own checks passed.
            verdict: if has_failed {
                RunVerdict { kind: "failed", words: "has an error" }
            } else {
                RunVerdict { kind: "passed", words: "no error in this trace" }
            },
            command: format!("{} show {}", program(), quoted(&path.display().to_string())),
            failure: failure.map(|finding| {
                DiagramFailure::of(&finding, &Diagnosis::UNKNOWN, String::new(), trace, &Vocabulary::default())
            }),
        }
    }
}

impl DiagramFailure {
    fn of(finding: &Finding, diagnosis: &Diagnosis, block: String, trace: &str, terms: &Vocabulary) -> DiagramFailure {
        let locations = &diagnosis.locations;
        let actor = locations.first().and_then(|first| first.actor);
        let values = diagnosis.step.iter().flat_map(|step| &step.values).map(ToString::to_string);
        DiagramFailure {
            rule: plain(&finding.rule),
            headline: plain(&headline(finding, diagnosis, terms)),
            is_absence: finding.is_about(RuleTopic::Progress) || finding.is_blockage() || finding.has_open_call(),
            at_us: finding.at.map(|at| at.as_micros()),
            began_us: beginning_of_hang(finding, locations),
            servers: finding.servers.iter().copied().map(ServerId::number).collect(),
            evidence: diagnosis.shown_facts(finding).map(|fact| DiagramFact::of(fact, terms)).collect(),
            locations: locations.clone(),
            step_server: actor.map(|actor| actor.server.server).or(diagnosis.server).map(ServerId::number),
            step_us: actor.map(|actor| actor.step.map(|at| at.as_micros())),
            why: values.chain(diagnosis.notes.iter().cloned()).map(|text| plain(text.trim())).collect(),
            story: diagnosis.story.iter().map(|line| plain(line)).collect(),
            block,
            lines: cited_lines(trace, finding),
            indices: FactReferences::in_facts(&finding.evidence).indices.into_iter().collect(),
        }
    }
}

/// Returns since when a call makes no progress. Without the lines at which it waits, this is when it was called.
fn beginning_of_hang(finding: &Finding, locations: &[Location]) -> Option<u64> {
    let called = finding.evidence.iter().find_map(|fact| match fact {
        Fact::CallNotReturned { called, .. } => Some(*called),
        _ => None,
    })?;
    let waits = locations.first().and_then(|location| location.at).filter(|at| Some(*at) < finding.at);
    Some(waits.unwrap_or(called).max(called).as_micros())
}

/// Returns the number of servers, which one of the first lines of a trace contains.
fn servers_in(trace: &str) -> usize {
    let number = |(_, record)| if let LineRecord::Began { servers } = record { Some(servers) } else { None };
    tester_records(trace).find_map(number).map_or(0, usize::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    const TRACE: &str = "\
000.000000 TEST begin, servers: 3
000.350000 LOG1 S2.1 T1 -> S0 AppendEntries#5 term=1 prev=0/0 entries=1 commit=0 bytes=17
000.350050 LOG2 S0.1 T1 <- S2 AppendEntries#5 answered term=1 ok
";

    #[test]
    fn path_and_last_line_describe_a_trace() {
        let call = "{\"name\":\"AppendEntries\",\"number\":5,\"request\":\"AppendEntries\"}";
        let facts = format!(
            "[{{\"kind\":\"sent-request\",\"sender\":\"S2.1\",\"to\":\"S0\",\"call\":{call},\"at\":350000}},\
             {{\"kind\":\"terms-rose\",\"rise\":1}}]"
        );
        let failed = format!(
            "000.350050 TEST check failed: a rule: it forgot\n\
             000.350050 TEST finding {{\"rule\":\"a rule\",\"servers\":[\"S0\"],\"facts\":{facts}}}\n"
        );
        let path = Path::new("runs/persist1/000226-0x74b0ce914b827734.log");
        let about = RunDescription::stored(path, &format!("{TRACE}{failed}"));
        assert_eq!((&*about.test, &*about.seed, about.servers), ("persist1", "0x74b0ce914b827734", 3));
        assert!(about.command.ends_with(" show runs/persist1/000226-0x74b0ce914b827734.log"), "{}", about.command);
        let failure = about.failure.expect("it failed");
        assert_eq!((&*failure.rule, failure.at_us, failure.evidence.len()), ("a rule", Some(350_050), 2));
        assert_eq!(failure.lines, TRACE.lines().skip(1).collect::<Vec<&str>>());
    }

    #[test]
    fn trace_with_an_unusual_name_keeps_it() {
        let about = RunDescription::stored(Path::new("my run.log.zst"), TRACE);
        assert_eq!((&*about.test, &*about.seed, about.verdict.kind), ("my run.log.zst", "", "passed"));
        assert!(about.failure.is_none() && about.command.ends_with(" show 'my run.log.zst'"), "{}", about.command);
    }
}
