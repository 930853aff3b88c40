//! The chain of a command: it is appended, sent, accepted, counted, committed, announced and applied.

use std::sync::Arc;
use std::time::Duration;

use super::ProgressChain;
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::tracer::{AcceptedStart, RecordedRpc, ServerStep, StepInput};
use crate::analysis::diagnosis::words;
use crate::analysis::diagnosis::words::name;
use crate::analysis::diagnosis::wrong_step::{StatementSelector, WrongStep};
use crate::runner::DataRef;
use crate::sim::base::{Index, OrderBy as _, Quorum, ServerId};
use crate::sim::trace::ServerVariable::{Applied, Base, Commit, Log, Match, Next, Term};
use crate::sim::trace::{Description, MessageArgument};
use crate::tester::rules::allowed::{AppendPosition, is_stale};

/// A command passes the whole chain within this time, unless messages are lost.
const ENOUGH: Duration = Duration::from_millis(400);

impl<'a> ProgressChain<'a> {
    /// Follows the last command that has had enough time. `lagging` is a server that is known not to apply it.
    pub(super) fn command(&self, lagging: Option<ServerId>) -> Option<WrongStep> {
        let latest = self.servers.iter().filter_map(|server| self.of(*server).next());
        let leader =
            latest.filter(|step| step.after.leads() && self.is_recent(step)).max_by_key(|step| step.after.term);
        let Some(leader) = leader else { return self.election() };
        let (server, term) = (leader.server.server, leader.after.term);
        let in_term = self.of(server).take_while(|step| step.after.term == term && step.after.leads());
        let mut old = in_term.filter(|step| self.end.since(step.at) > ENOUGH).peekable();
        if old.peek().is_none() {
            return self.election();
        }
        let accepted = old.find_map(|step| Some((step, *step.outputs.accepted.last()?)));
        let last_index = leader.after.last_index().unwrap_or(Index::MAX);
        let index = match accepted {
            Some((step, AcceptedStart { index, .. })) if index == 0 || index > last_index => {
                let wrong = WrongStep::doubtful(
                    step,
                    Duty::AppendCommand,
                    format!("accepted a command for index {index}, but its log lacks it"),
                );
                return Some(wrong.at([StatementSelector::Function("Start")]).using([DataRef::entry(index)]));
            }
            Some((_, accepted)) => accepted.index,
            None if lagging.is_some() => self.delivered(server),
            None if self
                .backwards()
                .take_while(|step| self.end.since(step.at) < 20 * ENOUGH)
                .any(|step| !step.outputs.accepted.is_empty()) =>
            {
                return self.election();
            }
            None => {
                return Some(
                    WrongStep::doubtful(leader, Duty::AcceptCommand, "leads, but accepts no command")
                        .at([StatementSelector::Function("Start")]),
                );
            }
        };
        let followers = self.servers.iter().copied().filter(|follower| *follower != server);
        let mut followers: Vec<ServerId> = followers.collect();
        followers.order_by_key(|follower| Some(*follower) != lagging);
        if self.committed(leader) < index {
            return self.uncommitted(leader, &followers, index);
        }
        self.undelivered(leader, index)
            .or_else(|| followers.iter().find_map(|follower| self.unannounced(leader, *follower, index)))
            .or_else(|| {
                let what = format!("applied index {index}, but the tester has not got the command that it expects");
                let step = self.of(server).find(|step| !step.outputs.deliveries.is_empty())?;
                let wrong = WrongStep::doubtful(step, Duty::DeliverInOrder, what)
                    .at([StatementSelector::Delivered, StatementSelector::Function("Start")]);
                Some(wrong.using([DataRef::entry(index), DataRef::Deliveries(server)]))
            })
    }

    /// Returns the last index that the service of a server has got in its last life.
    fn delivered(&self, server: ServerId) -> Index {
        let last = self.of(server).find(|step| step.boots() || !step.outputs.deliveries.is_empty());
        last.and_then(|step| step.outputs.deliveries.last()).map_or(0, |delivery| delivery.index())
    }

    /// Returns the commit index of a server. If raftlab cannot read it, returns what it must be at least.
    fn committed(&self, last: &ServerStep) -> Index {
        last.after.commit.unwrap_or_else(|| {
            let life = self.of(last.server.server).take_while(|step| step.server == last.server);
            let announced = life.flat_map(|step| &step.outputs.requests).filter_map(|rpc| match rpc.request {
                Description::AppendEntries { leader_commit, .. } => Some(leader_commit),
                _ => None,
            });
            announced.fold(self.delivered(last.server.server), Index::max)
        })
    }

    /// Returns the first step in which the leader has heard that a follower has an entry.
    fn confirmation(
        &self,
        leader: &ServerStep,
        follower: ServerId,
        index: Index,
    ) -> Option<(&'a Arc<ServerStep>, &'a RecordedRpc)> {
        // raftlab cannot read all messages.
        let counts =
            |step: &ServerStep| step.after.term == leader.after.term && step.after.match_index(follower) >= Some(index);
        let confirms = |rpc: &RecordedRpc| {
            rpc.approves() == Some(true)
                && rpc.request.term() == Some(leader.after.term)
                && rpc.last_index() >= Some(index)
        };
        self.replies(leader.server.server, follower).filter(|(step, rpc)| confirms(rpc) || counts(step)).last()
    }

    fn uncommitted(&self, leader: &Arc<ServerStep>, followers: &[ServerId], index: Index) -> Option<WrongStep> {
        let mut confirmations: Vec<_> =
            followers.iter().filter_map(|one| self.confirmation(leader, *one, index)).collect();
        confirmations.order_by_key(|(step, _)| step.number);
        let holders = 1 + confirmations.len();
        if holders < Quorum::majority(self.servers.len()) {
            let mut missing = followers.iter().filter(|one| self.confirmation(leader, **one, index).is_none());
            return missing.find_map(|follower| self.transfer(leader.server.server, *follower));
        }
        let has_match = self.backwards().any(|step| {
            step.uses(Match(leader.server.server)) || step.after.progress.iter().any(|one| one.match_index > 0)
        });
        for (step, rpc) in &confirmations {
            let (follower, variable) = (rpc.call.to, Match(rpc.call.to));
            if has_match
                && let Some(value) = leader.after.match_index(follower)
                && value < index
            {
                let wrong = WrongStep::doubtful(
                    step,
                    Duty::CountReply,
                    format!("heard that {follower} has entry {index}, but did not count it"),
                )
                .values(&name(variable, self.terms), step.before.match_index(follower).unwrap_or(0), index, value)
                .at([
                    StatementSelector::Changed(variable),
                    StatementSelector::Changed(Next(follower)),
                    StatementSelector::LastBranch,
                ]);
                return Some(wrong.also_at(self.handler(rpc.call), [StatementSelector::Sent(rpc.call)]));
            }
        }
        let (step, rpc) = confirmations.last()?;
        let verb = if leader.after.commit.is_some() { "commit" } else { "apply" };
        let what = format!(
            "knows that {holders} of {} servers have entry {index}, but does not {verb} it",
            self.servers.len()
        );
        if leader.after.commit.is_none() {
            // The mistake can be in the counting, or in the code that applies.
            return Some(WrongStep::doubtful(step, Duty::Commit, what).using([DataRef::entry(index)]));
        }
        let worker = self.idle_worker(step, |done| done.change_of(Commit).filter(|_| done.after.leads()));
        let wrong = WrongStep::doubtful(step, Duty::Commit, what).at_wait(worker).at([
            StatementSelector::Changed(Commit),
            StatementSelector::Counted,
            StatementSelector::Used(Commit),
            StatementSelector::Changed(Match(rpc.call.to)),
            StatementSelector::LastBranch,
        ]);
        Some(wrong.using([DataRef::entry(index), step.memory(Commit), step.memory(Base)]))
    }

    /// Explains why the requests of a leader bring a follower no further. Returns none if the network loses them.
    pub(super) fn transfer(&self, leader: ServerId, follower: ServerId) -> Option<WrongStep> {
        let recent = || self.replies(leader, follower).take_while(|(step, _)| self.is_recent(step));
        // Heartbeats can succeed while the requests that matter do not.
        let matters = |rpc: &RecordedRpc| {
            rpc.approves() != Some(true) || !matches!(rpc.request, Description::AppendEntries { entries: 0, .. })
        };
        let Some((step, rpc)) = recent().find(|(_, rpc)| matters(rpc)).or(recent().next()) else {
            return self.silence(leader, follower);
        };
        let (call, next) = (rpc.call, Next(follower));
        let (sender, handler) = (self.sender(call), self.handler(call));
        let reaction = [
            StatementSelector::Changed(next),
            StatementSelector::Changed(Match(follower)),
            StatementSelector::LastBranch,
        ];
        let is_deposed =
            handler.zip(rpc.request.term()).is_some_and(|(handler, term)| is_stale(term, handler.before.term));
        let snapshot = recent().find(|(_, rpc)| matches!(rpc.request, Description::InstallSnapshot { .. }));
        let refuses_after = |index| {
            recent().any(|(_, rpc)| {
                rpc.approves() == Some(false)
                    && AppendPosition::of(&rpc.request).map(|append| append.prev_log_index) == index
            })
        };
        let useless =
            snapshot.filter(|(_, rpc)| refuses_after(rpc.last_index())).and_then(|(_, rpc)| self.handler(rpc.call));
        if rpc.approves() == Some(true)
            && let Some(wrong) = self.many_senders(leader, follower)
        {
            return Some(wrong);
        }
        let wrong = match rpc.approves() {
            _ if is_deposed => WrongStep::doubtful(
                step,
                Duty::AdoptTerm,
                format!("goes on leading, although {follower} is in a later term"),
            )
            .at([StatementSelector::Used(Term), StatementSelector::LastBranch])
            .using([DataRef::ReplyTerm(call.number), step.memory(Term)]),
            _ if useless.is_some() => WrongStep::doubtful(
                step,
                Duty::InstallSnapshot,
                format!("has sent {follower} a snapshot, but {follower} refuses the entries after it"),
            )
            .also_at(useless, [StatementSelector::Changed(Log), StatementSelector::LastBranch])
            .also_at(handler, [StatementSelector::LastBranch]),
            // The command may never have reached the log.
            Some(true) if !matters(rpc) && step.after.log.is_none() => WrongStep::doubtful(
                step,
                Duty::SendEntries,
                format!("only sends heartbeats, although {follower} lacks a command"),
            )
            .also_at(
                sender,
                [
                    StatementSelector::Field(call, MessageArgument::Entries),
                    StatementSelector::Function("Start"),
                    StatementSelector::Sent(call),
                ],
            ),
            Some(true) if !matters(rpc) => WrongStep::doubtful(
                step,
                Duty::SendEntries,
                format!("has entries that {follower} lacks, but only sends it heartbeats"),
            )
            .also_at(
                sender,
                [
                    StatementSelector::Field(call, MessageArgument::Entries),
                    StatementSelector::Used(next),
                    StatementSelector::Sent(call),
                ],
            ),
            Some(true) => WrongStep::doubtful(
                step,
                Duty::CountReply,
                format!("keeps sending entries that {follower} has already accepted"),
            )
            .at(reaction)
            .also_at(sender, [StatementSelector::Used(next)])
            .also_at(handler, [StatementSelector::LastBranch]),
            Some(false) => WrongStep::doubtful(
                step,
                Duty::BackUp,
                format!("is refused by {follower}, and does not find where their logs match"),
            )
            .at(reaction)
            .also_at(handler, [StatementSelector::LastBranch]),
            None => WrongStep::doubtful(
                step,
                Duty::TransferEntries,
                format!("gets replies from {follower}, but no further"),
            )
            .also_at(handler, [StatementSelector::LastBranch])
            .at(reaction)
            .also_at(sender, [StatementSelector::Sent(call)]),
        };
        let mut wrong = wrong.row("request", words::request(&rpc.request));
        if let Some((before, after)) = step.before.next_index(follower).zip(step.after.next_index(follower)) {
            wrong = wrong.row(&name(next, self.terms), format!("before the reply: {before}    after it: {after}"));
        }
        let states = [
            DataRef::Memory(follower, Base),
            DataRef::Memory(follower, Log),
            step.memory(next),
            step.memory(Match(follower)),
            step.memory(Base),
        ];
        Some(
            wrong
                .using(step.messages())
                .using(states)
                .using([DataRef::LeaderLogs])
                .using(AppendPosition::of(&rpc.request).map(|append| DataRef::entry(append.prev_log_index))),
        )
    }

    /// Follows an entry that the leader has committed to the service of a follower.
    fn unannounced(&self, leader: &Arc<ServerStep>, follower: ServerId, index: Index) -> Option<WrongStep> {
        let (server, last) = (leader.server.server, self.of(follower).next()?);
        if self.committed(last) >= index {
            return self.undelivered(last, index);
        }
        let reply = self
            .replies(server, follower)
            .next()
            .filter(|(step, rpc)| self.is_recent(step) && rpc.approves() == Some(true));
        let append = reply.and_then(|(_, rpc)| Some((rpc, AppendPosition::of(&rpc.request)?)));
        let Some((rpc, append)) = append.filter(|_| self.confirmation(leader, follower, index).is_some()) else {
            return self.transfer(server, follower);
        };
        let wrong = if append.commit_after(0) < index {
            WrongStep::doubtful(
                self.sender(rpc.call)?,
                Duty::AnnounceCommit,
                format!("has committed index {index}, but does not tell {follower}"),
            )
            .at([
                StatementSelector::Field(rpc.call, MessageArgument::Commit),
                StatementSelector::Field(rpc.call, MessageArgument::Term),
                StatementSelector::Sent(rpc.call),
            ])
        } else if last.after.commit.is_none() {
            let what = format!("heard that index {index} is committed, but did not apply it");
            WrongStep::doubtful(self.handler(rpc.call)?, Duty::AdoptCommit, what)
        } else {
            let handler = self.handler(rpc.call)?;
            let commit = self.committed(last);
            WrongStep::doubtful(
                handler,
                Duty::AdoptCommit,
                format!("heard that index {index} is committed, but did not commit it"),
            )
            .values(&name(Commit, self.terms), commit, append.commit_after(commit), commit)
            .at([StatementSelector::Used(Commit), StatementSelector::LastBranch, StatementSelector::Sent(rpc.call)])
            .using([DataRef::Reply(rpc.call.number), handler.memory(Base)])
        };
        Some(wrong.row("request", words::request(&rpc.request)))
    }

    /// Explains why a server that has committed an entry has not given it to its service.
    fn undelivered(&self, last: &'a Arc<ServerStep>, index: Index) -> Option<WrongStep> {
        let server = last.server.server;
        let delivered = Some(self.delivered(server)).filter(|delivered| *delivered < index)?;
        let life = || self.of(server).take_while(|step| step.server == last.server);
        let commit = life().find(|step| step.before.commit < step.after.commit).unwrap_or(last);
        let what =
            format!("has committed index {}, but its service has only got index {delivered}", self.committed(last));
        // If the applier has not looked since the commit, nobody has woken it.
        let wrong = WrongStep::doubtful(last, Duty::Apply, what)
            .at_wait(self.sleeping_applier(last.server))
            .also_at(Some(commit), [StatementSelector::Applier, StatementSelector::Changed(Commit)])
            .also_at(life().last(), [StatementSelector::Applier]);
        Some(wrong.using([last.memory(Applied), last.memory(Base), last.memory(Commit)]))
    }

    /// Describes the last snapshot of a server whose saved state is too large.
    pub(super) fn uncompacted(&self) -> Option<WrongStep> {
        let step = self.backwards().find(|step| matches!(step.inputs[..], [StepInput::Snapshot { .. }]))?;
        let server = step.server.server;
        let has_compacted = step.outputs.has_saved && step.before.base() < step.after.base();
        let wrong = WrongStep::doubtful(step, Duty::TakeSnapshot, "got a snapshot, but its saved state stays large");
        (!has_compacted).then(|| {
            wrong.at([StatementSelector::Function("Snapshot")]).using([step.memory(Base), DataRef::Saved(server, Base)])
        })
    }
}
