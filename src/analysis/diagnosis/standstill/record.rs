//! Collects the elections, the leaders and the answers of the period in which a test waited.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::sync::LazyLock;
use std::time::Duration;

use regex::Regex;

use super::millis;
use super::wait::{Demand, Wait};
use crate::analysis::diagnosis::tracer::RecordedRpc;
use crate::sim::base::{Index, Instant, OrderBy as _, ServerId, Term};
use crate::sim::evidence::Fact;
use crate::sim::trace::{Description, ReplyDescription, RpcCall, RpcKind, Sink, TraceEvent};

/// A field with a number, as `ConflictIndex:5` in Go and `conflict_index: Some(5)` in Rust.
static NUMBER_FIELD: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"(\w+): ?(?:Some\()?([0-9]+)").expect("the pattern is valid"));

/// The time in which a connected server led one term, as far as it lies within the period.
#[derive(Clone, Copy)]
pub(super) struct Reign {
    pub(super) leader: ServerId,
    pub(super) term: Term,
    pub(super) from: Instant,
    pub(super) to: Instant,
    /// Whether it gave up its role, and was not crashed or disconnected.
    pub(super) has_stepped_down: bool,
}

impl Reign {
    pub(super) fn length(&self) -> Duration {
        self.to.since(self.from)
    }
}

/// A connected server asks for votes. Several servers can do that in one term.
pub(super) struct Election {
    pub(super) candidate: ServerId,
    pub(super) term: Term,
    pub(super) at: Instant,
    /// The last request that the candidate had got from any leader.
    pub(super) heard: Option<HeardRequest>,
    /// The servers whose votes arrived while it was still in this term, including itself.
    pub(super) votes: BTreeSet<ServerId>,
}

#[derive(Clone, Copy)]
pub(super) struct HeardRequest {
    pub(super) at: Instant,
    pub(super) leader: ServerId,
    pub(super) term: Term,
    pub(super) was_refused: bool,
}

/// A follower's answer to a leader that was not outdated.
pub(super) struct Answer {
    pub(super) at: Instant,
    pub(super) rpc: RecordedRpc,
    /// The fields of a refusal that hold numbers. One of them can tell the leader where to go on.
    pub(super) numbers: Vec<(String, u64)>,
    /// Whether its leader had already received a refusal of the same previous index when it sent the request.
    pub(super) repeats_refused_request: bool,
}

#[derive(Default)]
pub(super) struct ServerRecord {
    pub(super) is_connected: bool,
    pub(super) applied: Index,
    term: Term,
    leads: bool,
    reign: Option<Reign>,
    heard: Option<HeardRequest>,
    /// When it last sent each follower a request as the leader of its term.
    sent: BTreeMap<ServerId, (Term, Instant)>,
}

pub(in crate::analysis::diagnosis) struct PeriodRecord {
    pub(super) wait: Wait,
    pub(super) servers: BTreeMap<ServerId, ServerRecord>,
    pub(super) reigns: Vec<Reign>,
    pub(super) elections: Vec<Election>,
    /// The terms that a connected server was the first to enter. Such a server campaigns, even if it then asks nobody.
    pub(super) new_terms: Vec<Term>,
    pub(super) answers: Vec<Answer>,
    /// The times between two requests of a leader to the same follower.
    gaps: Vec<Duration>,
    /// The requests that have arrived, until they are answered.
    requests: BTreeMap<u64, Description>,
    /// The follower, the term and the previous index of each refusal that has reached its leader.
    known_refusals: BTreeSet<(ServerId, Term, Index)>,
    /// The numbers of the calls that were sent in spite of such a refusal.
    repeated: BTreeSet<u64>,
    /// The term of each request for a vote.
    vote_terms: BTreeMap<u64, Term>,
    /// Who applied the index of the late attempt, in the order of time.
    late_appliers: Vec<(ServerId, Instant)>,
}

impl PeriodRecord {
    pub(in crate::analysis::diagnosis) fn new(wait: Wait) -> PeriodRecord {
        PeriodRecord {
            servers: wait.servers.iter().map(|server| (*server, ServerRecord::default())).collect(),
            wait,
            reigns: Vec::new(),
            elections: Vec::new(),
            new_terms: Vec::new(),
            answers: Vec::new(),
            gaps: Vec::new(),
            requests: BTreeMap::new(),
            known_refusals: BTreeSet::new(),
            repeated: BTreeSet::new(),
            vote_terms: BTreeMap::new(),
            late_appliers: Vec::new(),
        }
    }

    /// Ends the reigns that last until the finding, and drops those that were outdated from their start.
    pub(in crate::analysis::diagnosis) fn finish(mut self) -> PeriodRecord {
        for server in self.wait.servers.clone() {
            self.end_reign(server, self.wait.until, false);
        }
        // A leader that was cut off still claims its old term when the tester connects it again.
        let all = self.reigns.clone();
        self.reigns.retain(|reign| !all.iter().any(|other| other.term > reign.term && other.from <= reign.from));
        self
    }

    fn end_reign(&mut self, server: ServerId, to: Instant, has_stepped_down: bool) {
        let reign = self.servers.get_mut(&server).and_then(|server| server.reign.take());
        if let Some(reign) = reign.filter(|_| to > self.wait.since) {
            self.reigns.push(Reign { from: reign.from.max(self.wait.since), to, has_stepped_down, ..reign });
        }
    }

    /// Changes what is known about a server, and begins or ends its reign.
    fn change(&mut self, leader: ServerId, at: Instant, change: impl FnOnce(&mut ServerRecord)) {
        let Some(server) = self.servers.get_mut(&leader) else { return };
        change(server);
        let (is_connected, led) = (server.is_connected, server.reign.map(|reign| reign.term));
        let leads = (is_connected && server.leads).then_some(server.term);
        if leads == led {
            return;
        }
        self.end_reign(leader, at, is_connected);
        let reign = leads.map(|term| Reign { leader, term, from: at, to: at, has_stepped_down: false });
        self.servers.entry(leader).or_default().reign = reign;
    }

    fn sent(&mut self, at: Instant, call: RpcCall, request: &Description) {
        let sender = call.from.server;
        let Some(server) = self.servers.get_mut(&sender).filter(|server| server.is_connected) else { return };
        let term = request.term().unwrap_or(server.term);
        if position(call, request).is_some_and(|position| self.known_refusals.contains(&position)) {
            self.repeated.insert(call.number);
        }
        if call.kind == RpcKind::RequestVote {
            self.vote_terms.insert(call.number, term);
            if !self.elections.iter().rev().any(|known| (known.candidate, known.term) == (sender, term)) {
                self.elections.push(Election {
                    candidate: sender,
                    term,
                    at,
                    heard: server.heard,
                    votes: [sender].into(),
                });
            }
        } else if is_of_leader(call)
            && let Some((earlier_term, earlier)) = server.sent.insert(call.to, (term, at))
            && earlier_term == term
        {
            self.gaps.push(at.since(earlier));
        }
    }

    fn delivered(&mut self, at: Instant, call: RpcCall, request: &Description) {
        let term = request.term().or(self.servers.get(&call.from.server).map(|leader| leader.term));
        let (Some(server), Some(term)) = (self.servers.get_mut(&call.to), term) else { return };
        // A leader of an earlier term does not restart the timer.
        if term >= server.term {
            server.heard = Some(HeardRequest { at, leader: call.from.server, term, was_refused: false });
            self.requests.insert(call.number, *request);
        }
    }

    fn answered(&mut self, at: Instant, call: RpcCall, reply: ReplyDescription, fields: &dyn Debug) {
        let Some(request) = self.requests.remove(&call.number) else { return };
        let rpc = RecordedRpc { call, request, reply };
        let is_refusal = rpc.approves() == Some(false);
        if let Some(heard) = self.servers.get_mut(&call.to).and_then(|server| server.heard.as_mut()) {
            heard.was_refused = is_refusal;
        }
        if at >= self.wait.since {
            let numbers = if is_refusal { numbers_in(&format!("{fields:?}")) } else { Vec::new() };
            let repeats_refused_request = self.repeated.contains(&call.number);
            self.answers.push(Answer { at, rpc, numbers, repeats_refused_request });
        }
    }

    fn got_refusal(&mut self, call: RpcCall) {
        let refusal = self.answers.iter().rfind(|answer| answer.rpc.call == call);
        self.known_refusals.extend(refusal.and_then(|refusal| position(call, &refusal.rpc.request)));
    }

    fn got_vote(&mut self, call: RpcCall) {
        let (candidate, Some(&term)) = (call.from.server, self.vote_terms.get(&call.number)) else { return };
        let is_in_term = self.servers.get(&candidate).is_some_and(|server| server.term == term);
        let election = self.elections.iter_mut().rfind(|known| (known.candidate, known.term) == (candidate, term));
        if let Some(election) = election.filter(|_| is_in_term) {
            election.votes.insert(call.to);
        }
    }

    /// Returns the gap between two requests in which a follower spent half of the time or more. An average or a plain median
    /// would only measure the bursts in which a leader backs up.
    pub(super) fn heartbeat(&self) -> Option<Duration> {
        let mut gaps = self.gaps.clone();
        gaps.order_by_key(|gap| *gap);
        let (half, mut sum) = (gaps.iter().sum::<Duration>() / 2, Duration::ZERO);
        gaps.into_iter().find(|gap| {
            sum += *gap;
            sum >= half
        })
    }

    /// Says when the last server that was needed applied a command, if that was only too late.
    pub(super) fn late_application(&self) -> Option<Fact> {
        let (Some((submitted, index)), Demand::Servers(expected)) = (self.wait.late_attempt, self.wait.demand) else {
            return None;
        };
        let &(server, at) = self.late_appliers.get(expected.saturating_sub(1))?;
        Some(Fact::AppliedTooLate { server, index, after_ms: millis(at.since(submitted)) })
    }
}

fn is_of_leader(call: RpcCall) -> bool {
    matches!(call.kind, RpcKind::AppendEntries | RpcKind::InstallSnapshot)
}

/// Returns the follower, the term and the previous index of an AppendEntries request.
fn position(call: RpcCall, request: &Description) -> Option<(ServerId, Term, Index)> {
    let Description::AppendEntries { term, prev_log_index, .. } = *request else { return None };
    Some((call.to, term, prev_log_index))
}

/// Each solution has its own type of reply, so only its printed form shows the fields.
fn numbers_in(reply: &str) -> Vec<(String, u64)> {
    let fields = NUMBER_FIELD.captures_iter(reply);
    fields.filter_map(|field| Some((field[1].to_owned(), field[2].parse().ok()?))).collect()
}

impl Sink for PeriodRecord {
    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        match *event {
            TraceEvent::Connected { server } => self.change(server, at, |server| server.is_connected = true),
            TraceEvent::Disconnected { server } => self.change(server, at, |server| server.is_connected = false),
            TraceEvent::Crashed { server } => {
                self.end_reign(server.server, at, false);
                self.change(server.server, at, |server| (server.leads, server.heard) = (false, None));
            }
            TraceEvent::Started { server } => self.change(server.server, at, |server| server.applied = 0),
            TraceEvent::StateChanged { server, term, is_leader } => {
                let is_connected = self.servers.get(&server.server).is_some_and(|server| server.is_connected);
                if at >= self.wait.since && is_connected && self.servers.values().all(|known| known.term < term) {
                    self.new_terms.push(term);
                }
                self.change(server.server, at, |server| (server.term, server.leads) = (term, is_leader));
            }
            TraceEvent::Applied { server: life, index, .. }
            | TraceEvent::SnapshotApplied { server: life, index, .. }
            | TraceEvent::SnapshotRestored { server: life, index, .. } => {
                self.change(life.server, at, |server| server.applied = index);
                let is_late = self.wait.late_attempt.is_some_and(|(_, late)| late == index);
                if is_late && self.late_appliers.iter().all(|(server, _)| *server != life.server) {
                    self.late_appliers.push((life.server, at));
                }
            }
            TraceEvent::RequestSent { call, description, .. } if at >= self.wait.since => {
                self.sent(at, call, description)
            }
            TraceEvent::RequestDelivered { call, description, .. } if is_of_leader(call) => {
                self.delivered(at, call, description);
            }
            TraceEvent::ReplySent { call, description, reply, .. } => self.answered(at, call, *description, reply),
            TraceEvent::ReplyDelivered {
                call,
                description: ReplyDescription::RequestVote { vote_granted: true, .. },
            } => {
                self.got_vote(call);
            }
            TraceEvent::ReplyDelivered {
                call,
                description: ReplyDescription::AppendEntries { success: false, .. },
            } => self.got_refusal(call),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_of_a_reply_are_read_in_both_languages() {
        let names =
            |reply| Vec::from_iter(numbers_in(reply).into_iter().map(|(name, value)| format!("{name}={value}")));
        assert_eq!(names("{Term:3 XTerm:-1 XIndex:17}"), ["Term=3", "XIndex=17"]);
        assert_eq!(names("Reply { term: 3, success: false, retry: Some(17) }"), ["term=3", "retry=17"]);
    }
}
