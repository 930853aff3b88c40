//! Describes the circumstances of a failure for people.

use std::fmt::Write as _;

use colored::Colorize as _;

use super::finding::beside;
use super::units::count;
use crate::analysis::explain::{Explanation, LastLines, RestOfRun};
use crate::runner::Finding;
use crate::sim::evidence::Vocabulary;

/// Formats an explanation: the contradicting events, the state of every server, and the last events of each. The
/// lines are indented like those of a failure's block.
pub(super) fn explanation_text(explanation: &Explanation, finding: &Finding, terms: &Vocabulary) -> String {
    let Explanation { cited, scene, tester, servers, otherwise, later } = explanation;
    let mut text = String::new();
    if let Some(outcome) = otherwise {
        let _ = writeln!(
            text,
            "  {} when repeated, this run was different and ended as {outcome}: something other than the seed \
             affects it (--check-determinism tells more). The rest of this report describes the repeated run",
            "note".yellow().bold()
        );
    }
    section(&mut text, "in the trace", cited.iter().map(String::as_str));
    let at = scene.instant();
    let mut standings: Vec<String> = scene.to_string().lines().map(str::to_owned).collect();
    for (line, state) in standings.iter_mut().zip(scene.servers()) {
        if finding.servers.contains(&state.server.server) {
            *line = line.bold().to_string();
        }
    }
    section(&mut text, &format!("servers at {at}"), standings.iter().map(String::as_str));
    last_lines(&mut text, "the tester", tester, cited);
    for (server, lines) in servers {
        last_lines(&mut text, &server.to_string(), lines, cited);
    }
    text + &later.as_ref().map_or_else(String::new, |later| played_on(later, terms))
}

/// Describes how the run would have continued.
fn played_on(later: &RestOfRun, terms: &Vocabulary) -> String {
    let checks = match later.checks_met {
        Some(true) => "the test's own checks pass",
        Some(false) => "the test's own checks fail",
        None => "the test still has no verdict",
    };
    let findings: String =
        later.findings.iter().filter(|finding| !finding.is_race()).map(|finding| beside(finding, terms)).collect();
    format!("  {} {checks}\n{findings}", "if the run goes on,".cyan())
}

fn section<'a>(text: &mut String, title: &str, lines: impl Iterator<Item = &'a str>) {
    let mut lines = lines.peekable();
    if lines.peek().is_some() {
        let _ = writeln!(text, "  {}", title.cyan());
        lines.for_each(|line| {
            let _ = writeln!(text, "    {line}");
        });
    }
}

/// Adds the last lines of the tester or a server, except those in `said`.
fn last_lines(text: &mut String, who: &str, last: &LastLines, said: &[String]) {
    let heartbeats = format!("… and {} about heartbeats", count(last.heartbeats, "line"));
    let heartbeats = (last.heartbeats > 0).then_some(heartbeats.as_str());
    let lines = last.lines.iter().filter(|line| !said.contains(line)).map(String::as_str);
    section(text, &format!("last of {who}"), lines.chain(heartbeats));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::RunOutcome;
    use crate::sim::base::{Incarnation, Instant, ServerId};
    use crate::sim::trace::{ClusterState, Sink as _, TraceEvent};

    #[test]
    fn cited_lines_are_not_repeated() {
        let mut scene = ClusterState::at(Instant::from_millis(5));
        scene.event(Instant::START, &TraceEvent::Began { servers: 2 });
        let server = Incarnation { server: ServerId::new(1), life: 1 };
        scene.event(Instant::START, &TraceEvent::Started { server });
        let mut lines = LastLines { heartbeats: 3, ..LastLines::default() };
        lines.lines.extend(["one".to_owned(), "two".to_owned()]);
        let explanation = Explanation {
            cited: vec!["two".to_owned()],
            scene,
            tester: LastLines::default(),
            servers: vec![(server.server, lines)],
            otherwise: Some("passed".to_owned()),
            later: None,
        };
        let outcome = RunOutcome::named("failed", Some(finding())).expect("there is such an outcome");
        let text = explanation_text(&explanation, outcome.finding().expect("it failed"), &Vocabulary::Rust);
        let text = crate::report::plain::plain(&text);
        let expected = "  in the trace\n    two\n  servers at 000.005000\n    S0.0  not started yet\n    \
                        S1.1  unknown    cut off  applied 0\n  last of S1\n    one\n    … and 3 lines about heartbeats\n";
        assert!(text.ends_with(expected), "{text}");
        assert!(text.starts_with("  note when repeated"), "{text}");
    }

    fn finding() -> Finding {
        Finding {
            recovered: None,
            function: None,
            rule: "rule".to_owned(),
            at: None,
            servers: vec![],
            evidence: vec![],
            place: None,
            circumstances: None,
        }
    }
}
