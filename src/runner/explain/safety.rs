//! Which steps explain a broken rule about Raft's safety. Each function returns none if it finds no location.

use super::lost::is_vote;
use super::reading::{Reading, name};
use super::steps::{Shown, Step};
use crate::base::{Incarnation, Index, Instant, ServerId};
use crate::fact::internal::{CallId, Claim, Fact};
use crate::trace::{Argument, Effect, Variable};

impl<'a> Reading<'a> {
    /// Chooses by the facts of a finding at `at`, because one rule can be broken in several ways.
    pub(super) fn safety(&mut self, evidence: &[Fact], at: Instant) -> Option<()> {
        self.of_elections(evidence)
            .or_else(|| self.of_messages(evidence))
            .or_else(|| self.of_logs(evidence, at))
            .or_else(|| self.of_commits(evidence))
    }

    fn of_elections(&mut self, evidence: &[Fact]) -> Option<()> {
        match *evidence {
            [Fact::Vote { voter, candidate, at, .. }, Fact::Vote { voter: again, at: second, .. }, ..] => {
                self.lost_vote(voter, candidate, at, again, second);
                let grant = self.of(voter.server).find(|step| step.at <= second && is_vote(step))?;
                self.decision(
                    grant,
                    grant.filled(Argument::Verdict).unwrap_or(&grant.act.stack),
                    "gave the second vote",
                )
            }
            [Fact::BecameLeader { .. }, Fact::BecameLeader { leader, term, at }, ..]
            | [Fact::BecameLeader { leader, term, at }, Fact::VotesReceived { .. }, ..] => {
                // A winner that raises its term leads one in which nobody has voted.
                let raised = self
                    .write(leader, Variable::Term, at)
                    .filter(|step| step.at == at && step.act.history.heard.is_some_and(|heard| heard.is_reply));
                self.changed(raised);
                self.decided(self.write(leader, Variable::Role, at), |_, _| {
                    format!("{leader} became the leader of term {term}")
                })
            }
            [Fact::ReportedTerm { server, at, .. }, Fact::ReportedTerm { server: again, at: later, .. }, ..] => {
                if server != again {
                    return self.lost_in_crash(server, Variable::Term, at);
                }
                let step = self.write(server, Variable::Term, later)?;
                self.with_caller(step, &step.change(self.terms))
            }
            [Fact::GaveVote { at, server, candidate, .. }, ref reason, ..] => {
                let grant = self.reply_at(server.server, at)?;
                let says = match reason {
                    Fact::CandidateLogIsOlder { .. } => format!("{server} voted for {candidate}, whose log is older"),
                    _ => format!(
                        "{server} voted for {candidate}, and {} does not say so",
                        name(Variable::Vote, self.terms)
                    ),
                };
                let taken_back = self.write(server, Variable::Vote, at).filter(|vote| {
                    let before = vote.wrote(Variable::Vote).and_then(|[before, _]| before);
                    vote.at == grant.at && before == Some(candidate.number() as u64)
                });
                if let (Some(vote), Fact::VotedForIs { .. }) = (taken_back, reason) {
                    self.with_caller(vote, &vote.change(self.terms));
                }
                self.decision(grant, grant.filled(Argument::Verdict).unwrap_or(&grant.act.stack), &says)?;
                if matches!(reason, Fact::CandidateLogIsOlder { .. }) {
                    // A save reads the log again.
                    let before_save =
                        self.write(server, Variable::Vote, at).filter(|vote| vote.at == grant.at).unwrap_or(grant);
                    self.add(&before_save.act.history.read_log, at, "read its own log for the comparison");
                }
                Some(())
            }
            [Fact::VoteIsGiven { at, server, .. }, ..] => self.changed(self.write(server, Variable::Vote, at)),
            [Fact::WentToTerm { at, server, .. }, Fact::VoteKept { .. }, ..] => {
                let step = self.write(server, Variable::Term, at)?;
                self.with_caller(
                    step,
                    &format!("{}, and {} stayed", step.change(self.terms), name(Variable::Vote, self.terms)),
                )
            }
            [
                Fact::WasInRole { server, .. },
                Fact::TookRoleWithoutOwnVote { at, .. }
                | Fact::LeaderCampaigned { at, .. }
                | Fact::CampaignedInSameTerm { at, .. }
                | Fact::LedWithoutCampaign { at, .. },
                ..,
            ] => {
                let step = [Variable::Role, Variable::Vote]
                    .map(|variable| self.write(server, variable, at))
                    .into_iter()
                    .flatten()
                    .max_by_key(|step| step.at)?;
                if step.wrote(Variable::Vote).is_some() {
                    self.with_caller(step, &step.change(self.terms))
                } else {
                    self.decided(Some(step), Step::change)
                }
            }
            [Fact::AnsweredLeaderInTerm { at, server, .. }, ..] => {
                self.statement(self.reply_at(server.server, at), "returned, and the server is still a candidate")
            }
            _ => None,
        }
    }

    fn of_messages(&mut self, evidence: &[Fact]) -> Option<()> {
        match *evidence {
            [
                Fact::MessageSaid { server, is_answer, ref call, at, claim },
                Fact::SavedByThen { term, voted_for, .. },
                ..,
            ] => {
                let variable = match claim {
                    Claim::Term(said) | Claim::Vote(_, said) | Claim::Entry(said, ..) if said > term => Variable::Term,
                    Claim::Vote(candidate, _) if voted_for != Some(candidate) => Variable::Vote,
                    _ => Variable::Log,
                };
                let message = if is_answer { self.reply(call) } else { self.request(call) };
                // A save after the message is too late, even at the same instant.
                if let Some(message) = message {
                    self.steps = &self.steps[..self.steps.partition_point(|step| step.number <= message.number)];
                }
                // An election changes both, and the vote is the later statement.
                let vote = self
                    .write(server, Variable::Vote, at)
                    .filter(|step| matches!(claim, Claim::Vote(..)) && self.save_after(step, at).is_none());
                self.unsaved(server, if vote.is_some() { Variable::Vote } else { variable }, at);
                self.statement(message, &format!("{} {call}", if is_answer { "answered" } else { "sent" }));
                self.statement(self.of(server.server).find(|step| step.saves()), "was the last save");
                (!self.found.is_empty()).then_some(())
            }
            [Fact::HadReportedTerm { ref call, .. }, Fact::GrantedOldRequest { .. }, ..] => {
                self.verdict(call, "granted a request of an earlier term")
            }
            [Fact::RequestArrived { ref call, term, .. }, Fact::IgnoredTerm { .. }, ..] => {
                self.statement(self.reply(call), &format!("returned without going to term {term}"))
            }
            [Fact::AnsweredWithTerm { ref call, term, .. }, ..] => {
                let reply = self.reply(call)?;
                match reply.filled(Argument::Term) {
                    Some(stack) => self
                        .add(stack, reply.at, &format!("set the reply's term to {term}"))
                        .and(self.statement(Some(reply), "returned")),
                    None => self.statement(Some(reply), "returned without setting the reply's term"),
                }
            }
            [Fact::SentAsLeader { ref call, term, .. } | Fact::SentRequestOfTerm { ref call, term, .. }, ..] => {
                self.filled(call, &[Argument::Term], &format!("put term {term} into the request"))
            }
            [Fact::SentRequest { ref call, .. }, Fact::AskedForAnother { .. }, ..] => {
                self.filled(call, &[Argument::Term], "made the request")
            }
            [Fact::SentRequestSaying { ref call, .. }, ..] => self.filled(
                call,
                &[Argument::EntryTerm, Argument::Index, Argument::Entries],
                "described a log that the server does not have",
            ),
            [Fact::AcceptedRequest { ref call, .. }, ..] => {
                self.verdict(call, "accepted entries, and the log is not the leader's")
            }
            [
                Fact::RefusedRequest { server, ref call, at, .. } | Fact::AnsweredRequest { server, ref call, at, .. },
                ref reason,
                ..,
            ] => {
                if matches!(reason, Fact::ChangedLogInTerm { .. }) {
                    let step = self.last_write(server, [Variable::Log, Variable::Commit], at);
                    self.decided(step, |step, terms| {
                        format!("{}, for a request of an earlier term", step.change(terms))
                    });
                }
                self.statement(self.reply(call), &format!("answered {call}"))
            }
            _ => None,
        }
    }

    fn of_logs(&mut self, evidence: &[Fact], end: Instant) -> Option<()> {
        match *evidence {
            [
                Fact::Acknowledged { server, at: acknowledged, .. },
                Fact::EntryAfterRestart { .. } | Fact::LogEndAfterRestart { .. },
                ..,
            ] => {
                let life = self.of(server).find(|step| step.at <= acknowledged)?.server;
                self.lost_in_crash(life, Variable::Log, acknowledged)
            }
            [Fact::Acknowledged { server, .. }, Fact::RemovedAcknowledged { at, .. }, ..] => self.cut(server, at),
            [Fact::EntryFollowedByEarlierTerm { at, server, .. } | Fact::LogEndsWithTerm { at, server, .. }, ..]
            | [_, Fact::TermBeginsElsewhere { at, server, .. }, ..] => {
                self.changed(self.write(server, Variable::Log, at))
            }
            [
                Fact::LeadsTerm { leader, .. } | Fact::LedUntilThen { leader, .. },
                Fact::EntryIsGone { at, .. } | Fact::AppendedForeignTerm { at, .. },
                ..,
            ] => self.decided(self.write(leader, Variable::Log, at), Step::change),
            [Fact::SavedLogBegins { at, server, .. }, ..] => {
                let save = self.of(server.server).find(|step| step.at <= at && step.saves())?;
                self.with_caller(save, "saved a log that does not begin where the saved snapshot ends")
            }
            [Fact::LogBegins { at, server, .. }, ..] => {
                self.changed(self.write(server, Variable::Base, at).or_else(|| self.write(server, Variable::Log, at)))
            }
            [Fact::LeaderBelieves { at, leader, follower, match_index, next_index, .. }, ..] => {
                let variable = if match_index > 0
                    || next_index > 0 && self.write(leader, Variable::Next(follower), at).is_none()
                {
                    Variable::Match(follower)
                } else {
                    Variable::Next(follower)
                };
                let (elected, write) = (self.write(leader, Variable::Role, at), self.write(leader, variable, at));
                match elected.filter(|elected| write.is_none_or(|write| write.at < elected.at)) {
                    Some(elected) => self.statement(
                        Some(elected),
                        &format!("{leader} became the leader, and {} stayed", name(variable, self.terms)),
                    ),
                    None => self.decided(write, Step::change),
                }
            }
            [Fact::CommittedInEarlierTerm { index, .. }, Fact::LedWithoutCommitted { at, leader, term, .. }, ..] => {
                let commits = |step: &&Step| {
                    step.led
                        && step
                            .wrote(Variable::Commit)
                            .is_some_and(|[before, after]| before < Some(index) && after >= Some(index))
                };
                self.decided(self.steps.iter().find(commits), Step::change);
                self.decided(self.write(leader, Variable::Role, at.min(end)), |_, _| {
                    format!("{leader} became the leader of term {term} without that entry")
                })
            }
            _ => None,
        }
    }

    fn of_commits(&mut self, evidence: &[Fact]) -> Option<()> {
        let applied = |fact: &Fact| match *fact {
            Fact::AppliedOutOfOrder { server, index, at, .. }
            | Fact::SnapshotLedBack { server, index, at, .. }
            | Fact::Applied { server, index, at, .. }
            | Fact::SnapshotApplied { server, index, at, .. } => Some((server, index, at)),
            _ => None,
        };
        match *evidence {
            [Fact::HasCommitIndex { at, server, .. }, Fact::AppliedUncommitted { index }, ..] => {
                self.wrong_apply(server, index, at)
            }
            [Fact::HasCommitIndex { at, server, .. }, Fact::HasAppliedUncommitted { .. }, ..] => {
                self.decided(self.last_write(server, [Variable::Applied, Variable::Commit], at), Step::change)
            }
            [
                Fact::HasCommitIndex { at, server, .. },
                Fact::OwnLogEnds { .. } | Fact::EntryIsNotCommitted { .. },
                ..,
            ] => self.decided(self.last_write(server, [Variable::Log, Variable::Commit], at), Step::change),
            [Fact::LeaderCommitted { at, leader: server, .. } | Fact::HasCommitIndex { at, server, .. }, ..] => {
                self.decided(self.write(server, Variable::Commit, at), Step::change)
            }
            _ => evidence
                .iter()
                .filter_map(applied)
                .max_by_key(|(.., at)| *at)
                .and_then(|(server, index, at)| self.wrong_apply(server, index, at)),
        }
    }

    /// Returns the last write to either of two variables.
    fn last_write(&self, server: Incarnation, variables: [Variable; 2], at: Instant) -> Option<&'a Step> {
        variables.into_iter().filter_map(|variable| self.write(server, variable, at)).max_by_key(|step| step.number)
    }

    /// Adds a write, with the values that it has changed.
    fn changed(&mut self, step: Option<&Step>) -> Option<()> {
        self.statement(step, &step?.change(self.terms))
    }

    /// Returns the write that has removed entries in the last change of a log. An append usually follows it.
    pub(super) fn shortening(&self, server: ServerId, until: Instant) -> Option<&'a Step> {
        let mut writes =
            self.of(server).filter(|step| step.at <= until && step.wrote(Variable::Log).is_some()).peekable();
        let at = writes.peek()?.at;
        writes
            .take_while(|step| step.at == at)
            .find(|step| step.wrote(Variable::Log).is_some_and(|[before, after]| after < before))
    }

    pub(super) fn cut(&mut self, server: ServerId, at: Instant) -> Option<()> {
        let last = || self.of(server).find(|step| step.at <= at && step.wrote(Variable::Log).is_some());
        self.decided(self.shortening(server, at).or_else(last), Step::change)
    }

    /// Adds the statement that has said yes to a request.
    fn verdict(&mut self, call: &CallId, says: &str) -> Option<()> {
        let reply = self.reply(call)?;
        self.decision(reply, reply.filled(Argument::Verdict).unwrap_or(&reply.act.stack), says)
    }

    /// Adds the statement that has set the first known one of these fields of a request, and then the send.
    fn filled(&mut self, call: &CallId, arguments: &[Argument], says: &str) -> Option<()> {
        let request = self.request(call)?;
        arguments.iter().find_map(|argument| self.add(request.filled(*argument)?, request.at, says));
        self.statement(Some(request), &format!("sent {call}"))
    }

    /// Explains a message to the service that is out of order, or not committed.
    fn wrong_apply(&mut self, server: Incarnation, index: Index, at: Instant) -> Option<()> {
        let is_meant = |step: &&Step| step.at == at && matches!(step.shown, Shown::Applied(own) if own == index);
        let applied = self.of(server.server).find(is_meant).or(self.applied(server.server, at))?;
        let own = || self.of(server.server).filter(|step| step.server == server && step.number < applied.number);
        let before = own()
            .filter(|step| matches!(step.act.effect, Effect::Applies(_)))
            .take(2)
            .last()
            .map_or(0, |step| step.number);
        let goes_back = |step: &&Step| {
            step.wrote(Variable::Applied).or(step.wrote(Variable::Commit)).is_some_and(|[before, after]| after < before)
        };
        let (back, restored) = (
            own().take_while(|step| step.number > before).find(goes_back),
            own().find(|step| matches!(step.act.effect, Effect::Restores)),
        );
        self.decided(back, Step::change);
        if before == 0 {
            self.statement(
                restored,
                &format!("read the saved state, and {} does not fit the snapshot", name(Variable::Applied, self.terms)),
            );
        }
        let index = if let Shown::Applied(index) = applied.shown { format!("index {index}") } else { "it".to_owned() };
        self.statement(Some(applied), &format!("gave {index} to the service"))?;
        // Two goroutines that apply can overtake each other.
        let other = self
            .of(server.server)
            .find(|step| step.number < applied.number && matches!(step.act.effect, Effect::Applies(_)));
        self.statement(other, "gave it the message before");
        Some(())
    }
}
