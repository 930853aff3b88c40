//! Explains a failure. It plays the run again, and collects the events that the evidence refers to, the state of every
//! server at the failure, and what each server did last. This takes as long as the first play.

use std::cell::RefCell;
use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::within;
use crate::runner::{CITED, Finding, NOT_WRITTEN, RuleSettings, Run, RunConfig, RunOutcome, run_once};
use crate::sim::base::{Instant, PerServer, Seed, ServerId};
use crate::sim::evidence::FactReferences;
use crate::sim::trace::{
    ClusterState, Description, EventActor, LineFormatter, LossReason, ReplyDescription, Sink, TraceEvent,
};
use crate::tester::lab::Test;

/// Number of last lines that are kept for each server and for the tester.
const LAST: usize = 6;

/// The surroundings of a failure.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Explanation {
    /// The trace lines of the events that the evidence refers to, in order.
    pub(crate) cited: Vec<String>,
    /// The state of every server.
    pub(crate) scene: ClusterState,
    /// The tester's last lines.
    pub(crate) tester: LastLines,
    /// The last lines of each server that is involved in the failure. Contains all servers if none is known to be
    /// involved.
    pub(crate) servers: Vec<(ServerId, LastLines)>,
    /// The outcome of the second play, if it was not the same run.
    pub(crate) otherwise: Option<String>,
    /// What would have happened later, if a broken rule ended the run.
    pub(crate) later: Option<RestOfRun>,
}

/// The rest of a run that continues after a rule was broken.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct RestOfRun {
    /// Whether the test's own checks pass, or none if that is unknown.
    pub(crate) checks_met: Option<bool>,
    /// All other findings, the most serious first.
    pub(crate) findings: Vec<Finding>,
}

/// The last trace lines of one server or of the tester, without heartbeats.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct LastLines {
    /// The lines, in order.
    pub lines: VecDeque<String>,
    /// Number of lines about heartbeats after the last of these lines.
    pub heartbeats: u64,
}

/// Plays a failed run again to explain it.
///
/// Returns none in these cases:
/// - A run does not end within `step_timeout` of real time.
/// - The instant of the failure is unknown.
/// - The run was aborted, or is nondeterministic.
/// - A rule about goroutines has already named the lines.
/// - The run only failed because the implementation is not written yet.
pub(crate) fn explain(
    test: &Arc<Test>,
    config: impl Into<RunConfig>,
    seed: Seed,
    run: &Run,
    step_timeout: Duration,
    interrupted: &AtomicBool,
) -> Option<Explanation> {
    let finding = run.outcome.finding().filter(|finding| finding.rule != NOT_WRITTEN)?;
    finding.at?;
    let was_given_up = run.events == 0;
    let names_its_lines = crate::tester::rules::properties(&finding.rule).is_some_and(|rule| rule.is_of_go());
    if was_given_up || names_its_lines || matches!(run.outcome, RunOutcome::Nondeterministic(_)) {
        return None;
    }
    let config: RunConfig = config.into();
    let stops_at_errors = !config.rules.keep_going;
    let input = Arc::new((test.clone(), config, run.clone()));
    let own = input.clone();
    let explained = within(step_timeout, interrupted, move || {
        let (test, config, first) = &*own;
        replay(test, config, seed, first)
    })??;
    // A run that continues after a broken rule can take very long. The rest of the explanation is useful without it.
    let rule = finding.rule.clone();
    // A run that goes on after errors can lack a verdict, too. A limit has ended it, and would do so again.
    let was_ended = stops_at_errors && run.checks_met.is_none() && matches!(run.outcome, RunOutcome::Violated(_));
    let later = was_ended
        .then(|| {
            within(step_timeout, interrupted, move || {
                let (test, config, _) = &*input;
                play_on(test, config, seed, &rule)
            })
        })
        .flatten();
    Some(Explanation { later, ..explained })
}

fn replay(test: &Test, config: &RunConfig, seed: Seed, first: &Run) -> Option<Explanation> {
    let finding = first.outcome.finding()?;
    let at = finding.at?;
    let witness = Rc::new(RefCell::new(FailureObserver::of(finding, at)));
    let again = run_once(test, config, seed, Some(witness.clone()), None);
    let otherwise = (again.digest != first.digest).then(|| again.outcome.name().to_owned());
    Some(witness.take().explanation(finding, otherwise))
}

/// Plays a run that was ended by `rule`, but continues after broken rules.
fn play_on(test: &Test, config: &RunConfig, seed: Seed, rule: &str) -> RestOfRun {
    let rules = RuleSettings { keep_going: true, ..config.rules };
    let Run { outcome, checks_met, also, .. } = run_once(test, config.with_rules(rules), seed, None, None);
    let all = outcome.finding().cloned().into_iter().chain(also);
    RestOfRun { checks_met, findings: all.filter(|finding| finding.rule != rule).collect() }
}

/// Observes the second play of a run, up to the failure.
#[derive(Default)]
struct FailureObserver {
    until: Instant,
    references: FactReferences,
    scene: ClusterState,
    lines: LineFormatter,
    cited: Vec<String>,
    tester: LastLines,
    servers: PerServer<LastLines>,
    heartbeats: HeartbeatFilter,
}

impl FailureObserver {
    fn of(finding: &Finding, at: Instant) -> FailureObserver {
        let (references, scene) = (finding.references(at), ClusterState::at(at));
        FailureObserver { until: at, references, scene, ..FailureObserver::default() }
    }

    fn explanation(self, finding: &Finding, otherwise: Option<String>) -> Explanation {
        let takes_part = |server: &ServerId| finding.servers.is_empty() || finding.servers.contains(server);
        let servers = self.servers.iter().filter(|(server, _)| takes_part(server));
        let servers = servers.map(|(server, lines)| (server, lines.clone())).collect();
        let FailureObserver { cited, scene, tester, .. } = self;
        Explanation { cited, scene, tester, servers, otherwise, later: None }
    }
}

impl Sink for FailureObserver {
    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        self.scene.event(at, event);
        // The finding already contains what is wrong.
        if at > self.until
            || matches!(
                event,
                TraceEvent::RuleBroken { .. } | TraceEvent::Elected { .. } | TraceEvent::RunFailed { .. }
            )
        {
            return;
        }
        let (subject, is_heartbeat) = (event.actor(), self.heartbeats.is_about_one(event));
        let is_cited = self.cited.len() < CITED && is_cited(&self.references, at, event);
        if is_heartbeat && !is_cited {
            if let EventActor::Server(server) = subject {
                self.servers.of(server).heartbeats += 1;
            }
            return;
        }
        let Some(line) = self.lines.format(at, event) else { return };
        if is_cited {
            self.cited.push(line.clone());
        }
        match subject {
            EventActor::Server(server) if is_heartbeat => self.servers.of(server).heartbeats += 1,
            EventActor::Server(server) => self.servers.of(server).add(line),
            // All runs start in the same way.
            EventActor::Tester if at > Instant::START => self.tester.add(line),
            EventActor::Tester | EventActor::Unknown => {}
        }
    }
}

/// Returns whether the evidence refers to an event.
pub(super) fn is_cited(
    FactReferences { instants, calls, servers, .. }: &FactReferences,
    at: Instant,
    event: &TraceEvent<'_>,
) -> bool {
    let takes_part = matches!(event.actor(), EventActor::Server(server) if servers.contains(&server));
    let is_call = event.call().is_some_and(|call| calls.contains(&call));
    is_call || (takes_part && instants.contains(&at))
}

/// Recognises events about heartbeats. A heartbeat is a request without entries. All later events of the same call
/// belong to it.
#[derive(Default)]
pub(super) struct HeartbeatFilter {
    /// Heartbeats in flight.
    calls: BTreeSet<u64>,
}

impl HeartbeatFilter {
    pub(super) fn is_about_one(&mut self, event: &TraceEvent<'_>) -> bool {
        let Some(call) = event.call() else { return false };
        match *event {
            TraceEvent::RequestSent { description: Description::AppendEntries { entries: 0, .. }, .. } => {
                self.calls.insert(call);
                true
            }
            // Keep refused heartbeats, because they are informative.
            TraceEvent::ReplySent { description: ReplyDescription::AppendEntries { success: false, .. }, .. } => false,
            TraceEvent::ReplyDelivered { .. }
            | TraceEvent::Lost { loss: LossReason::RequestLost | LossReason::ReplyLost, .. } => {
                self.calls.remove(&call)
            }
            _ => self.calls.contains(&call),
        }
    }
}

impl LastLines {
    fn add(&mut self, line: String) {
        if self.lines.len() == LAST {
            self.lines.pop_front();
        }
        self.lines.push_back(line);
        self.heartbeats = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::base::{Command, Incarnation};
    use crate::sim::evidence::Fact;
    use crate::sim::trace::{ComputeTime, RpcCall, RpcKind};

    const S0: Incarnation = Incarnation { server: ServerId::new_const(0), life: 1 };
    const S1: Incarnation = Incarnation { server: ServerId::new_const(1), life: 1 };

    fn append(number: u64) -> RpcCall {
        RpcCall { number, name: "AppendEntries", kind: RpcKind::AppendEntries, from: S0, to: S1.server }
    }

    fn accepted(number: u64, witness: &mut FailureObserver, millis: u64, entries: usize) {
        let at = Instant::from_millis(millis);
        let request =
            &Description::AppendEntries { term: 1, prev_log_index: 0, prev_log_term: 0, entries, leader_commit: 0 };
        let (call, reply) = (append(number), &ReplyDescription::AppendEntries { term: 1, success: true });
        let computed = ComputeTime::default();
        witness.event(at, &TraceEvent::RequestSent { call, computed, description: request, args: &(), bytes: &[] });
        let at = at + Duration::from_micros(100);
        witness.event(at, &TraceEvent::RequestDelivered { call, server: S1, description: request });
        witness.event(at, &TraceEvent::ReplySent { call, server: S1, description: reply, reply: &(), bytes: &[] });
    }

    /// A run with a crash, a heartbeat and a request with an entry.
    fn explained(finding: &Finding, at: u64) -> Explanation {
        let mut witness = FailureObserver::of(finding, Instant::from_millis(at));
        witness.event(Instant::START, &TraceEvent::Started { server: S0 });
        witness.event(Instant::from_millis(150), &TraceEvent::Crashed { server: S1 });
        accepted(2, &mut witness, 200, 0);
        accepted(3, &mut witness, 300, 1);
        let saved = TraceEvent::Saved { server: S0, state_len: 9, snapshot_len: None };
        witness.event(Instant::from_micros(300_100), &saved);
        let applied = TraceEvent::Applied { server: S0, index: 1, command: &Command::integer(7) };
        witness.event(Instant::from_millis(400), &applied);
        witness.explanation(finding, None)
    }

    fn finding(servers: &[usize], evidence: Vec<Fact>) -> Finding {
        let servers = servers.iter().copied().map(ServerId::new).collect();
        Finding { servers, ..Finding::new("rule", evidence) }
    }

    #[test]
    fn events_that_the_evidence_refers_to_are_cited() {
        let at = Instant::from_micros(300_100);
        let answered = Fact::AnsweredWithTerm { server: S1, call: append(3).into(), sender: S0, at, term: 1 };
        let told = explained(&finding(&[1], vec![answered]), 400);
        let times: Vec<&str> = told.cited.iter().map(|line| &line[..15]).collect();
        let call = ["000.300000 LOG1", "000.300100 LOG2", "000.300100 LOG2"];
        assert_eq!(times[..3], call, "both ends of the call");
        assert_eq!(times[3..], ["000.300100 PERS", "000.400000 CMIT"], "what the servers did at these instants");
        assert_eq!(told.servers.len(), 1, "only the server in the finding");
    }

    #[test]
    fn heartbeats_are_only_counted() {
        let told = explained(&finding(&[], vec![]), 250);
        assert_eq!(told.tester.lines, ["000.150000 TEST crash S1.1"], "the usual beginning is left out");
        let [(_, first), (_, second)] = told.servers.as_slice() else { panic!("{told:?}") };
        assert_eq!((first.lines.len(), first.heartbeats), (0, 1));
        assert_eq!((second.lines.len(), second.heartbeats), (0, 2));
    }

    #[test]
    fn only_the_last_lines_before_the_failure_are_shown() {
        let told = explained(&finding(&[0], vec![]), 300);
        assert!(told.servers[0].1.lines.iter().all(|line| line.as_str() <= "000.300000~"), "{told:?}");
        let mut last = LastLines::default();
        (0..20).for_each(|number| last.add(number.to_string()));
        assert_eq!(last.lines, ["14", "15", "16", "17", "18", "19"]);
    }
}
