//! Finds the first missing link when nothing happens.
//!
//! | File | Chain |
//! |---|---|
//! | `period` | Where in a long standstill to follow one of these chains |
//! | `election` | A server times out, asks, gets votes, leads, and keeps the others from timing out |
//! | `command` | A command is appended, sent, accepted, counted, committed, announced and applied |
//! | `pace` | The links are there, but too frequent or too slow |
//! | `timer` | The election timer is restarted at the wrong moments |
//! | `waiting` | Where the goroutines of a silent server wait |

mod command;
mod election;
mod pace;
mod period;
mod timer;
mod waiting;

use std::sync::Arc;
use std::time::Duration;

pub(super) use self::election::SHORTEST_TIMEOUT;
use super::standstill::Standstill;
use super::tracer::{RecordedRpc, ServerStep};
use super::unwritten::has_submitted;
use super::wrong_step::WrongStep;
use crate::analysis::diagnosis::duty::Duty;
use crate::runner::Finding;
use crate::sim::base::{Instant, ServerId};
use crate::sim::evidence::{Fact, Vocabulary};
use crate::sim::trace::RpcCall;
use crate::tester::rules::RuleTopic;

/// What has happened this shortly before a finding still goes on.
const RECENT: Duration = Duration::from_millis(1_500);

/// A group that has applied nothing for so long is stuck, and not merely slow.
const STANDSTILL: Duration = Duration::from_secs(10);

pub(super) const SEVERAL_FLAWS: &str =
    "the period shows more than one flaw, so the test can still fail after you fix this one";

/// The steps of one group of servers up to a finding.
#[derive(Clone)]
pub(super) struct ProgressChain<'a> {
    steps: Vec<&'a Arc<ServerStep>>,
    /// The steps of all servers. They show how the code normally works.
    all: &'a [Arc<ServerStep>],
    pub(super) servers: Vec<ServerId>,
    end: Instant,
    terms: &'a Vocabulary,
    /// What happened while the test waited, if the finding is about that.
    standstill: Option<&'a Standstill>,
}

/// Returns whether a call of a client hangs. The time limit ends a slow test in the midst of a call that would return.
pub(super) fn has_old_call(finding: &Finding) -> bool {
    let end = finding.at.unwrap_or_default();
    finding
        .evidence
        .iter()
        .any(|fact| matches!(fact, Fact::CallNotReturned { called, .. } if end.since(*called) >= RECENT))
}

impl<'a> ProgressChain<'a> {
    pub(super) fn new(
        all: &'a [Arc<ServerStep>],
        finding: &Finding,
        group_size: usize,
        terms: &'a Vocabulary,
    ) -> ProgressChain<'a> {
        let servers = finding.group(group_size);
        let steps = all.iter().filter(|step| servers.contains(&step.server.server)).collect();
        ProgressChain { steps, all, servers, end: finding.at.unwrap_or_default(), terms, standstill: None }
    }

    pub(super) fn during(self, standstill: Option<&'a Standstill>) -> ProgressChain<'a> {
        ProgressChain { standstill, ..self }
    }

    /// Returns the step at which the chain behind a finding ends, if the finding is about one.
    pub(super) fn missing_link(&self, finding: &Finding) -> Option<WrongStep> {
        let link = self.last_link(finding)?;
        // A server that cannot get its lock does nothing at all.
        let held = self.held_lock(link.step.server).filter(|_| finding.is_about(RuleTopic::Progress));
        Some(held.unwrap_or(link))
    }

    fn last_link(&self, finding: &Finding) -> Option<WrongStep> {
        let (first, second) = (finding.servers.first().copied(), finding.servers.get(1).copied());
        // A leader that is cut off has no part in a failure of the others.
        for fact in &finding.evidence {
            if let Fact::NobodyClaimedToLead { servers } = fact
                && !finding.evidence.iter().any(|fact| matches!(fact, Fact::Attempt { .. }))
            {
                return self.among(servers).election();
            }
        }
        let link = finding.evidence.iter().find_map(|fact| match *fact {
            Fact::TooManyHeartbeats { leader, to, first, .. } | Fact::TooManyIdleRequests { leader, to, first, .. } => {
                self.too_frequent(leader.server, to, first)
            }
            Fact::RequestStorm { server, to, since, .. } => self.storm(server.server, to, since),
            Fact::HeardNothing { server } => self.needless_restart(server.server),
            Fact::AnsweredWithoutRestart { server, .. } => self.missing_restart(server.server),
            Fact::HastyElections { .. } => self.hasty_election(first?),
            Fact::TooSlow { .. } => self.too_slow(Duration::ZERO),
            Fact::RepeatedAppend { leader, to, .. } | Fact::SentSnapshot { leader, to, .. } => {
                self.transfer(leader.server, to)
            }
            Fact::SendsSnapshotSince { .. } => self.transfer(first?, second?),
            Fact::LeaderSilent { leader, follower, .. } => self.silence(leader.server, follower),
            Fact::SentNothing { ref servers, .. } => self.silence(first?, *servers.first()?),
            Fact::WentToTermUndisturbed { server, .. } | Fact::GaveUpLeadership { server, .. } => {
                self.disturbance(server.server)
            }
            Fact::StoppedApplying { server, .. } => self.agreement(Some(server)),
            Fact::NoAgreement { .. } | Fact::AppliedByTooFew { .. } | Fact::MajorityAcknowledged { .. } => {
                self.agreement(None)
            }
            Fact::TestNotEnded { .. } if finding.evidence.len() == 1 && self.stands_still() => self.command(None),
            // A link only explains a slow test if it takes most of the time.
            Fact::TestNotEnded { .. } if !self.stands_still() && !has_old_call(finding) => {
                self.too_slow(self.time_per_command()? / 2)
            }
            Fact::NobodyLed { ref servers, .. } | Fact::NoneOfMajorityLed { ref servers, .. } => {
                self.among(servers).election()
            }
            Fact::StillNobodyServes { .. } => self.among(&finding.servers).election(),
            Fact::NoLaterLeader { .. } | Fact::TermKeptChanging { .. } => self.election(),
            Fact::TermsDiffer { ref terms } => self.stale_term(terms.iter().min_by_key(|(_, term)| *term)?.0),
            Fact::StillLeads { leader, .. } | Fact::LeadsWithoutMajority { leader } => self.stale_term(leader),
            _ if finding.is_about(RuleTopic::Sizes) => self.uncompacted(),
            _ => None,
        })?;
        // A leader can only refuse a command that it gets.
        (link.duty != Duty::AcceptCommand || has_submitted(finding)).then_some(link)
    }

    /// The time limit ends a slow test at any moment, such as in the midst of a healthy election.
    fn stands_still(&self) -> bool {
        let mut last = self.backwards().take_while(|step| self.end.since(step.at) < STANDSTILL);
        last.all(|step| step.outputs.deliveries.is_empty())
    }

    /// Returns the steps of some servers. One that is cut off campaigns in vain, which explains nothing.
    fn among(&self, connected: &[ServerId]) -> ProgressChain<'a> {
        let steps = self.steps.iter().copied().filter(|step| connected.contains(&step.server.server)).collect();
        ProgressChain { steps, ..self.clone() }
    }

    /// Returns the steps before one of them.
    fn up_to(&self, last: &ServerStep) -> ProgressChain<'a> {
        let steps = self.steps.iter().copied().filter(|step| step.number < last.number).collect();
        ProgressChain { steps, end: last.at, ..self.clone() }
    }

    /// The same with that step.
    fn through(&self, last: &ServerStep) -> ProgressChain<'a> {
        let steps = self.steps.iter().copied().filter(|step| step.number <= last.number).collect();
        ProgressChain { steps, end: last.end, ..self.clone() }
    }

    /// Returns the steps that ended before an instant.
    fn before(&self, end: Instant) -> ProgressChain<'a> {
        let steps = self.steps.iter().copied().filter(|step| step.end < end).collect();
        ProgressChain { steps, end, ..self.clone() }
    }

    /// Returns all steps, the last one first.
    fn backwards(&self) -> impl Iterator<Item = &'a Arc<ServerStep>> {
        self.steps.iter().rev().copied()
    }

    fn of(&self, server: ServerId) -> impl Iterator<Item = &'a Arc<ServerStep>> {
        self.backwards().filter(move |step| step.server.server == server)
    }

    fn is_recent(&self, step: &ServerStep) -> bool {
        self.end.since(step.end) < RECENT
    }

    /// Returns the requests of a leader to a follower with their steps, the last one first.
    fn requests(
        &self,
        leader: ServerId,
        follower: ServerId,
    ) -> impl Iterator<Item = (&'a Arc<ServerStep>, &'a RecordedRpc)> {
        let all = self.of(leader).flat_map(|step| step.outputs.requests.iter().map(move |rpc| (step, rpc)));
        all.filter(move |(_, rpc)| rpc.call.to == follower && !rpc.is_for_votes())
    }

    /// The same for the replies that the leader has got.
    fn replies(
        &self,
        leader: ServerId,
        follower: ServerId,
    ) -> impl Iterator<Item = (&'a Arc<ServerStep>, &'a RecordedRpc)> {
        let all = self.of(leader).flat_map(|step| step.received_replies().map(move |rpc| (step, rpc)));
        all.filter(move |(_, rpc)| rpc.call.to == follower && !rpc.is_for_votes())
    }

    fn sender(&self, call: RpcCall) -> Option<&'a Arc<ServerStep>> {
        self.of(call.from.server).find(|step| step.outputs.requests.iter().any(|rpc| rpc.call == call))
    }

    /// Returns the step in which the reply to a call arrived.
    fn receiver(&self, call: RpcCall) -> Option<&'a Arc<ServerStep>> {
        self.of(call.from.server).find(|step| step.received_replies().any(|rpc| rpc.call == call))
    }

    fn handler(&self, call: RpcCall) -> Option<&'a Arc<ServerStep>> {
        self.of(call.to).find(|step| step.received_requests().any(|rpc| rpc.call == call))
    }
}
