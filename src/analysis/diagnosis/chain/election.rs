//! The chain of an election: a server times out, asks, gets votes, leads, and keeps the others from timing out.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use super::ProgressChain;
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::tracer::{RecordedRpc, ServerStep};
use crate::analysis::diagnosis::words;
use crate::analysis::diagnosis::wrong_step::{StatementSelector, WrongStep};
use crate::runner::DataRef;
use crate::sim::base::{Quorum, ServerId};
use crate::sim::trace::ServerVariable::{Next, Role, Term, Timer, Vote};
use crate::sim::trace::{MessageArgument, WaitKind};
use crate::tester::rules::ELECTION_BOUND;

/// No election timeout of the labs is shorter.
pub(in crate::analysis::diagnosis) const SHORTEST_TIMEOUT: Duration = Duration::from_millis(150);

/// No election timeout of the labs is longer.
const LONGEST_TIMEOUT: Duration = Duration::from_secs(2);

/// Number of elections in a row that a server with a working timer is unlikely to leave to others.
const REFUSED: usize = 5;

/// Fewer are enough if each of them is seen to restart the timer.
const RESTARTED: usize = 3;

fn asks(step: &ServerStep) -> Option<&RecordedRpc> {
    step.outputs.requests.iter().find(|rpc| rpc.is_for_votes())
}

fn times_out(step: &ServerStep) -> bool {
    step.after.term > step.before.term && (step.inputs.is_empty() || asks(step).is_some())
}

impl ProgressChain<'_> {
    pub(super) fn election(&self) -> Option<WrongStep> {
        let recent: Vec<&Arc<ServerStep>> = self.backwards().take_while(|step| self.is_recent(step)).collect();
        if let Some(deposed) = recent.iter().find(|step| step.before.leads() && !step.after.leads()) {
            return self.disturbance_at(deposed);
        }
        if let Some(link) = self.backwards().filter(|step| times_out(step)).find_map(|step| self.awaited_vote(step)) {
            return Some(link);
        }
        let Some(asker) = recent.iter().find(|step| !step.after.leads() && !step.outputs.requests.is_empty()) else {
            return self.no_request();
        };
        let replies = || recent.iter().flat_map(|step| step.received_replies().map(move |rpc| (*step, rpc)));
        if let Some(link) = replies().find_map(|(step, rpc)| self.uncounted_votes(step, rpc)) {
            return Some(link);
        }
        let Some((step, rpc)) = replies().find(|(_, rpc)| rpc.approves() != Some(true)) else {
            return self.unanswered(asker, asker.outputs.requests.first()?);
        };
        let votes = replies().flat_map(|(_, rpc)| [DataRef::Reply(rpc.call.number), DataRef::Request(rpc.call.number)]);
        let voters = replies().flat_map(|(_, rpc)| [Vote, Term].map(|variable| DataRef::Memory(rpc.call.to, variable)));
        let link = self.servers.iter().find_map(|voter| self.passive_voter(*voter)).unwrap_or_else(|| {
            WrongStep::doubtful(
                step,
                Duty::GetVotes,
                format!("asked for votes, but did not win; {} answered last", rpc.call.to),
            )
            .also_at(self.handler(rpc.call), [StatementSelector::LastBranch])
            .at([StatementSelector::LastBranch])
            .also_at(
                Some(asker),
                [StatementSelector::Changed(Term), StatementSelector::Field(rpc.call, MessageArgument::Term)],
            )
        });
        Some(link.using(votes).using(voters))
    }

    fn no_request(&self) -> Option<WrongStep> {
        let campaign = self.backwards().find(|step| times_out(step));
        if let Some(step) = campaign.filter(|step| self.is_recent(step)) {
            let what = format!("went to term {}, but asked nobody for a vote", step.after.term);
            return Some(
                WrongStep::doubtful(step, Duty::AskForVotes, what)
                    .at([StatementSelector::Changed(Term), StatementSelector::LastBranch]),
            );
        }
        let is_tick = |step: &&Arc<ServerStep>| step.inputs.is_empty() && !step.after.leads() && step.has_waited();
        // An applier can poll, too, but has no interest in the role.
        let ticks = || self.backwards().filter(is_tick);
        let tick = ticks().find(|step| step.uses(Role)).or_else(|| ticks().next());
        let step = tick.or(self.backwards().next())?;
        let is_stale = |other: &ServerStep| {
            other.handled().is_some_and(|rpc| rpc.request.term().is_some_and(|term| term < other.before.term))
        };
        let restart = self.of(step.server.server).find(|other| other.change_of(Timer).is_some());
        let wrong = WrongStep::doubtful(step, Duty::TimeOut, "has no leader, but starts no election")
            .also_at(restart.filter(|other| self.is_recent(other) && is_stale(other)), [StatementSelector::Restarted])
            .also_at(tick, [StatementSelector::LastBranch, StatementSelector::Last])
            .also_at(campaign, [StatementSelector::Changed(Term)]);
        Some(wrong.at([StatementSelector::Function("Make")]))
    }

    /// Describes a candidate whose timer has stood still during an election, in which a server has not answered.
    fn awaited_vote(&self, campaign: &Arc<ServerStep>) -> Option<WrongStep> {
        if self.end.since(campaign.at) > ELECTION_BOUND + LONGEST_TIMEOUT {
            return None;
        }
        let mut later: Vec<&Arc<ServerStep>> =
            self.of(campaign.server.server).take_while(|step| step.number >= campaign.number).collect();
        later.reverse();
        let ends_wait = |step: &&Arc<ServerStep>| {
            let is_tick = step.inputs.is_empty() && step.has_waited() && step.uses(Role) && asks(step).is_none();
            let has_leader = step.after.leads() || step.received_requests().any(|rpc| !rpc.is_for_votes());
            is_tick || has_leader || step.boots() || step.after.term > campaign.after.term
        };
        let (election, rest) =
            later.split_at(later.iter().skip(1).position(ends_wait).map_or(later.len(), |place| place + 1));
        let time = rest.first().map_or(self.end, |step| step.at).since(campaign.at);
        if time < LONGEST_TIMEOUT || rest.iter().any(|step| step.after.leads()) {
            return None;
        }
        let answered: BTreeSet<u64> =
            election.iter().flat_map(|step| step.received_replies()).map(|rpc| rpc.call.number).collect();
        let mut requests =
            election.iter().flat_map(|step| step.outputs.requests.iter().map(move |rpc| (step, rpc.call)));
        let (step, call) = requests.find(|(_, call)| !answered.contains(&call.number))?;
        let what =
            format!("stayed in one election for {:.1} s, in which {} did not answer", time.as_secs_f64(), call.to);
        let wrong = WrongStep::doubtful(step, Duty::TimeOut, what)
            .at([StatementSelector::Sent(call), StatementSelector::Started(call)]);
        let note = "a call to a server that is away can take seconds, so the election timer must not wait for it";
        Some(WrongStep { note: Some(note), ..wrong })
    }

    /// Describes a request that has got no reply.
    pub(super) fn unanswered(&self, sender: &Arc<ServerStep>, rpc: &RecordedRpc) -> Option<WrongStep> {
        let handler = self.handler(rpc.call).filter(|step| step.outputs.replies.is_empty())?;
        // A handler that waits for a long time answers in a later step.
        if self.of(rpc.call.to).any(|step| step.outputs.replies.iter().any(|reply| reply.call == rpc.call)) {
            return None;
        }
        let what = format!("got {}, but did not answer it", rpc.name());
        Some(
            WrongStep::doubtful(handler, Duty::Answer, what)
                .at([StatementSelector::Last])
                .also_at(Some(sender), [StatementSelector::Sent(rpc.call)]),
        )
    }

    /// Describes the reply that has completed a majority, if no leader has come of it.
    pub(super) fn uncounted_votes(&self, step: &Arc<ServerStep>, last: &RecordedRpc) -> Option<WrongStep> {
        let (server, term) = (step.server.server, last.request.term().filter(|term| *term == step.before.term)?);
        let is_vote =
            |rpc: &&RecordedRpc| rpc.is_for_votes() && rpc.approves() == Some(true) && rpc.request.term() == Some(term);
        let in_term =
            || self.of(server).skip_while(|one| one.before.term > term).take_while(|one| one.after.term >= term);
        let so_far = in_term().filter(|one| one.number <= step.number).flat_map(|one| one.received_replies());
        let voters: BTreeSet<ServerId> = so_far.filter(is_vote).map(|rpc| rpc.call.to).chain([server]).collect();
        let is_decisive = voters.len() == Quorum::majority(self.servers.len());
        if !is_vote(&last) || !is_decisive || in_term().any(|one| one.after.leads()) {
            return None;
        }
        let what = format!(
            "got {} of {} votes in term {term}, but did not become the leader",
            voters.len(),
            self.servers.len()
        );
        let wrong = WrongStep::doubtful(step, Duty::CountVotes, what)
            .at_wait(self.idle_worker(step, |won| won.change_of(Role).filter(|_| won.begins_to_lead())))
            .at([StatementSelector::Used(Next(last.call.to)), StatementSelector::LastBranch])
            .also_at(in_term().last(), [StatementSelector::Changed(Term)])
            .also_at(
                self.handler(last.call),
                [StatementSelector::Field(last.call, MessageArgument::Term), StatementSelector::Sent(last.call)],
            );
        Some(wrong.using([
            step.memory(Role),
            step.memory(Vote),
            DataRef::Request(last.call.number),
            DataRef::Reply(last.call.number),
        ]))
    }

    /// Describes a server that refuses all candidates, and never becomes one. Its log is better than theirs, so something
    /// keeps its timer from ending.
    fn passive_voter(&self, voter: ServerId) -> Option<WrongStep> {
        let refuses = |rpc: &RecordedRpc| rpc.is_for_votes() && rpc.approves() == Some(false);
        let passive = self
            .of(voter)
            .take_while(|step| step.outputs.requests.is_empty() && step.outputs.replies.iter().all(refuses));
        let is_refusal =
            |step: &&Arc<ServerStep>| step.after.term > step.before.term && !step.outputs.replies.is_empty();
        let refusals: Vec<&Arc<ServerStep>> = passive.filter(is_refusal).collect();
        let what = format!("refused its vote in {} terms in a row, and did not campaign", refusals.len());
        if refusals.len() >= RESTARTED && refusals.iter().all(|step| step.change_of(Timer).is_some()) {
            let what = format!("{what}; each of these requests restarted its election timer");
            return Some(WrongStep::doubtful(refusals[0], Duty::KeepTimer, what).at([StatementSelector::Restarted]));
        }
        let last = refusals.first().filter(|_| refusals.len() >= REFUSED)?;
        Some(WrongStep::doubtful(last, Duty::TimeOut, what).at([StatementSelector::Changed(Term)]))
    }

    /// Explains why a server has left the term of a leader.
    pub(super) fn disturbance(&self, server: ServerId) -> Option<WrongStep> {
        let turn = self
            .of(server)
            .find(|step| step.before.leads() && !step.after.leads() || step.before.term < step.after.term)?;
        self.disturbance_at(turn)
    }

    /// The same for the step in which it has left that term or its role.
    pub(super) fn disturbance_at(&self, turn: &Arc<ServerStep>) -> Option<WrongStep> {
        let campaign = self.backwards().filter(|step| times_out(step) && step.after.term == turn.after.term).last();
        let Some(campaign) = campaign.filter(|step| turn.before.term < turn.after.term && !step.before.leads()) else {
            let wrong =
                WrongStep::doubtful(turn, Duty::KeepLeading, format!("left its role in term {}", turn.before.term));
            return Some(wrong.at([StatementSelector::Decided(Role)]).using([turn.memory(Role)]));
        };
        let follower = campaign.server.server;
        let is_of_leader = |rpc: &RecordedRpc| {
            !rpc.is_for_votes() && rpc.request.term().is_none_or(|term| term >= campaign.before.term)
        };
        let mut earlier = self.of(follower).filter(|step| step.number <= campaign.number);
        let heard = earlier.find_map(|step| Some((step, *step.outputs.replies.iter().find(|rpc| is_of_leader(rpc))?)));
        let Some((handler, rpc)) = heard.filter(|(step, _)| campaign.at.since(step.at) < SHORTEST_TIMEOUT) else {
            let leader = self.backwards().find(|step| step.after.leads() && step.number < campaign.number)?;
            // If the leader kept sending, the network lost or delayed its requests.
            let gap = self.up_to(campaign).gap(leader.server.server, follower, true);
            return gap.or_else(|| self.short_timeout(campaign, heard?.0));
        };
        let what = format!(
            "started an election {} ms after a request of its leader",
            campaign.at.since(handler.at).as_millis()
        );
        // A single request can have come just after the timeout.
        let requests = self
            .of(follower)
            .skip_while(|step| step.number > campaign.number)
            .take_while(|step| campaign.at.since(step.at) < 2 * SHORTEST_TIMEOUT);
        // Within one step, the server can have decided on the election before it handled the request.
        let is_handler_suspect = handler.after.deadline.is_none()
            && handler.number < campaign.number
            && requests.flat_map(|step| &step.outputs.replies).filter(|rpc| is_of_leader(rpc)).count() > 1;
        let wrong = WrongStep::doubtful(campaign, Duty::WaitForTimeout, what)
            .also_at(Some(handler).filter(|_| is_handler_suspect), [StatementSelector::Sent(rpc.call)])
            .at([StatementSelector::Decided(Term)])
            .at(asks(campaign).map(|request| StatementSelector::Woke(request.call)));
        Some(wrong.using([DataRef::Timer(follower), DataRef::Reply(rpc.call.number), campaign.memory(Role)]))
    }

    /// Explains why a leader has sent a follower nothing lately.
    pub(super) fn silence(&self, leader: ServerId, follower: ServerId) -> Option<WrongStep> {
        self.gap(leader, follower, false)
    }

    /// `is_replaced` says that the gap has been long enough for the follower to campaign.
    fn gap(&self, leader: ServerId, follower: ServerId, is_replaced: bool) -> Option<WrongStep> {
        let last = self.of(leader).find(|step| step.after.leads())?;
        // An applier can poll, too, but has no interest in the role.
        let as_leader = || self.of(leader).filter(|step| step.after.leads() && step.uses(Role));
        let Some((step, rpc)) =
            self.requests(leader, follower).next().filter(|(step, _)| step.after.term == last.after.term)
        else {
            let elected = self.of(leader).find(|step| step.begins_to_lead())?;
            let what = format!("became the leader of term {}, but sent {follower} nothing", last.after.term);
            // The last condition of any other step has nothing to do with heartbeats.
            let tick = as_leader().find(|step| step.number > elected.number && step.inputs.is_empty());
            return Some(
                WrongStep::doubtful(elected, Duty::SendHeartbeats, what)
                    .also_at(tick, [StatementSelector::LastBranch])
                    .at([StatementSelector::Changed(Role)]),
            );
        };
        // A leader whose heartbeats are merely a little slow is not silent between two of them.
        let interval = self.requests(leader, follower).nth(1).map(|(earlier, _)| step.at.since(earlier.at));
        let usual = interval.filter(|interval| *interval < 2 * SHORTEST_TIMEOUT && !is_replaced).unwrap_or_default();
        if self.end.since(step.at) < SHORTEST_TIMEOUT.max(usual) {
            return self.unanswered(step, rpc);
        }
        let is_tick = |one: &&Arc<ServerStep>| one.inputs.is_empty() && one.outputs.accepted.is_empty();
        let tick = as_leader().take_while(|one| one.number > step.number).find(is_tick);
        let what = format!("leads, but has sent {follower} nothing since {}", step.at);
        let mut wrong = WrongStep::doubtful(last, Duty::SendHeartbeats, what);
        match (self.stuck_sender(step, rpc.call), self.returned_sender(step, rpc.call)) {
            (Some((waiting, goroutine, awaited)), _) if awaited != WaitKind::Sleep => {
                wrong = wrong.at_wait(Some((waiting, goroutine)));
                let note = "a call to a server that is away can take seconds, so heartbeats must not wait for it";
                wrong.note = (awaited == WaitKind::Call).then_some(note);
            }
            (_, Some((later, goroutine))) => wrong = wrong.also_at(Some(later), [StatementSelector::Ends(goroutine)]),
            _ => wrong = wrong.also_at(Some(step), [StatementSelector::Woke(rpc.call)]),
        }
        let wrong = wrong
            .also_at(tick, [StatementSelector::LastBranch])
            .also_at(Some(step), [StatementSelector::Sent(rpc.call)]);
        Some(wrong.using([last.memory(Next(follower))]))
    }

    /// Explains why a server has not learned of a higher term.
    pub(super) fn stale_term(&self, server: ServerId) -> Option<WrongStep> {
        let last = self.of(server).next()?;
        self.backwards().find(|step| step.after.term > last.after.term)?;
        let mut recent = self.of(server).take_while(|step| self.is_recent(step));
        let Some((step, rpc)) = recent.find_map(|step| Some((step, step.received_replies().next()?))) else {
            return self.servers.iter().filter(|peer| **peer != server).find_map(|peer| self.silence(server, *peer));
        };
        let wrong = WrongStep::doubtful(last, Duty::AdoptTerm, format!("is still in term {}", last.after.term))
            .row("request", words::request(&rpc.request))
            .also_at(Some(step), [StatementSelector::Used(Term), StatementSelector::LastBranch]);
        Some(wrong.using([last.memory(Term), last.memory(Role), DataRef::ReplyTerm(rpc.call.number)]))
    }

    pub(super) fn hasty_election(&self, server: ServerId) -> Option<WrongStep> {
        let step = self.of(server).find(|step| step.change_of(Term).is_some())?;
        let wrong = WrongStep::doubtful(step, Duty::WaitForTimeout, "started the next election at once");
        Some(wrong.at([StatementSelector::Decided(Term), StatementSelector::Changed(Term)]))
    }
}
