//! Which steps explain too much traffic, or too little progress.
//!
//! No single step is wrong here. So the locations are those of the last steps that could have helped, and their texts only
//! say what has happened there.

use std::collections::{BTreeMap, BTreeSet};

use super::reading::{Reading, name};
use super::steps::{Shown, Step};
use crate::base::{Instant, ServerId};
use crate::fact::internal::Fact;
use crate::trace::{Argument, Description, Effect, ReplyDescription, RpcKind, Variable};

/// Number of last requests among which the most frequent statement is chosen.
const REQUESTS: usize = 12;

/// The time between two heartbeats at the highest rate that the labs allow.
const HEARTBEAT_MILLIS: u128 = 100;

/// Number of elections in a row that a server with a working timer is unlikely to leave to others.
const REFUSED: usize = 5;

impl<'a> Reading<'a> {
    pub(super) fn progress(&mut self, evidence: &[Fact], servers: &[ServerId]) -> Option<()> {
        evidence
            .iter()
            .find_map(|fact| {
                self.of_traffic(fact).or_else(|| self.of_standstill(fact, evidence)).or_else(|| self.of_services(fact))
            })
            .or_else(|| {
                let is_unrelated =
                    matches!(evidence.first(), Some(Fact::LinearizabilityUndecided { .. } | Fact::Panicked { .. }));
                let is_of_service =
                    !is_unrelated && self.steps.iter().any(|step| matches!(step.shown, Shown::Result(_)));
                is_of_service.then(|| self.taker(servers.first().copied())).flatten()
            })
    }

    fn of_traffic(&mut self, fact: &Fact) -> Option<()> {
        match *fact {
            Fact::TooManyHeartbeats { leader, to, first, .. } | Fact::TooManyIdleRequests { leader, to, first, .. } => {
                let send = self.usual_request(leader.server, to)?;
                self.add(&send.act.history.woke, send.at, &self.pace(send, to, first));
                self.decision(send, &send.act.stack, "sent them")
            }
            Fact::RepeatedAppend { leader, to, .. } | Fact::SentSnapshot { leader, to, .. } => {
                let send = self.usual_request(leader.server, to)?;
                self.ignored_snapshot(to, send);
                self.decision(send, &send.act.stack, "sent the same request again and again")?;
                let is_same_kind = |reply: &&Step| matches!((send.shown, reply.shown), (Shown::Request(own, _), Shown::Reply(other, _)) if own.kind == other.kind);
                self.statement(self.reply_at(to, send.at).filter(is_same_kind), "answered it");
                Some(())
            }
            Fact::BecameLeader { leader, at, .. } => self.statement(
                self.write(leader, Variable::Role, at),
                &format!("{leader} became the leader, and sent nothing"),
            ),
            Fact::WentToTermUndisturbed { server, at, .. } => {
                let step = self.write(server, Variable::Term, at)?;
                self.statement(
                    self.reply_at(server.server, step.at),
                    "answered the leader's last request before the election",
                );
                self.add(&step.act.history.woke, at, "ended its wait");
                self.decided(Some(step), Step::change)
            }
            Fact::GaveUpLeadership { server, at } => {
                self.decided(self.write(server, Variable::Role, at), |_, _| format!("{server} gave up its leadership"))
            }
            _ => None,
        }
    }

    fn of_standstill(&mut self, fact: &Fact, evidence: &[Fact]) -> Option<()> {
        let unapplied = evidence.iter().find_map(|fact| {
            if let Fact::CommittedButNotApplied { servers, .. } = fact { servers.first() } else { None }
        });
        match *fact {
            Fact::StoppedApplying { server, .. } => self.lagging(server),
            Fact::NoAgreement { .. }
                if evidence.iter().any(|fact| matches!(fact, Fact::StartReturnedNoIndex { .. })) =>
            {
                None
            }
            Fact::NoAgreement { .. } | Fact::AppliedByTooFew { .. } => match unapplied {
                Some(server) => self.lagging(*server),
                None => self.unanswered().or_else(|| self.leaderless()),
            },
            Fact::NobodyLed { .. }
            | Fact::StillNobodyServes { .. }
            | Fact::NoneOfMajorityLed { .. }
            | Fact::NoLaterLeader { .. } => self.leaderless(),
            Fact::AppliedWithGap { server, .. }
            | Fact::AppliedUnexpectedIndex { server, .. }
            | Fact::AppliedOtherCommand { server, .. }
            | Fact::AppliedImpossibleIndex { server, .. }
            | Fact::AppliedDifferently { server, .. }
            | Fact::GivenEmptySnapshot { server }
            | Fact::GivenForeignSnapshot { server, .. }
            | Fact::GivenWrongSnapshot { server, .. } => {
                self.statement(self.applied(server, self.steps.last()?.at), "gave it to the service")
            }
            _ => None,
        }
    }

    /// Returns the last one of the requests to a server that most often come from the same statement, after the same wait.
    fn usual_request(&self, from: ServerId, to: ServerId) -> Option<&'a Step> {
        let mut alike: BTreeMap<_, (usize, &Step)> = BTreeMap::new();
        for step in
            self.of(from).filter(|step| matches!(step.shown, Shown::Request(call, _) if call.to == to)).take(REQUESTS)
        {
            alike.entry((&step.act.stack, &step.act.history.woke)).or_insert((0, step)).0 += 1;
        }
        alike.into_values().max_by_key(|(count, step)| (*count, step.number)).map(|(_, step)| step)
    }

    /// Says how often the wait before `send` has led to a request since `first`, and in how many loops.
    fn pace(&self, send: &Step, to: ServerId, first: Instant) -> String {
        let is_alike = |step: &&Step| {
            matches!(step.shown, Shown::Request(call, _) if call.to == to)
                && step.act.history.woke == send.act.history.woke
        };
        let mut loops: BTreeMap<u32, Vec<Instant>> = BTreeMap::new();
        for step in self.of(send.server.server).take_while(|step| step.at >= first).filter(is_alike) {
            loops.entry(step.act.history.waiter).or_default().push(step.at);
        }
        let requests: usize = loops.values().map(Vec::len).sum();
        let interval = |sends: &Vec<Instant>| {
            Some(sends.first()?.since(*sends.last()?) / u32::try_from(sends.len() - 1).ok().filter(|gaps| *gaps > 1)?)
        };
        let intervals: Vec<u128> = loops.values().filter_map(interval).map(|time| time.as_millis()).collect();
        match intervals[..] {
            [millis] if millis < HEARTBEAT_MILLIS => {
                format!("waited too briefly: a request went to {to} every {millis} ms")
            }
            [millis, _, ..] => format!(
                "{} goroutines ran this loop at once; one sent {to} a request every {millis} ms",
                intervals.len()
            ),
            _ => format!("{requests} of the requests to {to} followed this wait"),
        }
    }

    /// Adds the answer to a snapshot that the follower has not installed, if the leader's `request` builds on it.
    fn ignored_snapshot(&mut self, follower: ServerId, request: &Step) -> Option<()> {
        let Shown::Request(_, Description::AppendEntries { term, prev_log_index, .. }) = request.shown else {
            return None;
        };
        let answer = self
            .of(follower)
            .find(|step| matches!(step.shown, Shown::Reply(_, ReplyDescription::InstallSnapshot { .. })))?;
        let Shown::Reply(call, _) = answer.shown else { return None };
        let sent = self.request(&call.into())?;
        let Shown::Request(_, Description::InstallSnapshot { term: sent_in, last_included_index, .. }) = sent.shown
        else {
            return None;
        };
        // Without a write of the log, raftlab may just be unable to read it.
        let last_change =
            self.of(follower).find(|step| step.wrote(Variable::Log).or(step.wrote(Variable::Base)).is_some())?;
        let is_refused = matches!(
            self.reply_at(follower, request.at)?.shown,
            Shown::Reply(_, ReplyDescription::AppendEntries { success: false, .. })
        );
        if !is_refused || last_change.at >= sent.at || (sent_in, last_included_index) != (term, prev_log_index) {
            return None;
        }
        self.statement(
            Some(answer),
            &format!("answered the snapshot through index {last_included_index}, and did not install it"),
        )
    }

    /// Follows the way of an entry to a server that does not apply it, backwards.
    fn lagging(&mut self, server: ServerId) -> Option<()> {
        let (life, end) = (self.of(server).next()?.server, self.steps.last()?.at);
        let applied = self.applied(server, end).filter(|step| step.server == life);
        let index = applied.and_then(|step| if let Shown::Applied(index) = step.shown { Some(index) } else { None });
        let commit = self.write(life, Variable::Commit, end);
        let committed = commit.and_then(|step| step.wrote(Variable::Commit)?[1]);
        if committed > index {
            self.statement(commit, &format!("{}, and the service got nothing more", commit?.change(self.terms)));
            return self.statement(applied, "gave it the last message").or(Some(()));
        }
        let reply =
            self.reply_at(server, end).filter(|reply| commit.is_none_or(|commit| !commit.led || commit.at < reply.at));
        match reply.map(|reply| (reply, reply.shown)) {
            Some((reply, Shown::Reply(call, ReplyDescription::AppendEntries { success, .. }))) => {
                let request = self.request(&call.into());
                let has_news = matches!(request.map(|step| step.shown), Some(Shown::Request(_, Description::AppendEntries { leader_commit, .. })) if Some(leader_commit) > committed.max(Some(0)));
                match (success, has_news) {
                    (false, _) => self.refused(reply),
                    (true, true) => self.statement(
                        Some(reply),
                        &format!(
                            "accepted {}, and {} stayed behind the leader's",
                            crate::fact::CallId::from(call),
                            name(Variable::Commit, self.terms)
                        ),
                    ),
                    (true, false) => self.uncommitted(call.from.server),
                }
            }
            _ => self.unanswered(),
        }
    }

    /// Explains why the last leader does not commit.
    fn unanswered(&mut self) -> Option<()> {
        let last = self
            .steps
            .iter()
            .rfind(|step| matches!(step.shown, Shown::Reply(call, _) if call.kind != RpcKind::Other))?;
        match last.shown {
            Shown::Reply(_, ReplyDescription::AppendEntries { success: false, .. }) => self.refused(last),
            Shown::Reply(call, ReplyDescription::AppendEntries { .. }) => self.uncommitted(call.from.server),
            Shown::Reply(call, ReplyDescription::InstallSnapshot { .. }) => {
                self.statement(self.request(&call.into()), "still sent a snapshot at the end")
            }
            _ => None,
        }
    }

    /// Adds the leader's reaction to a follower that keeps refusing, and the refusal.
    fn refused(&mut self, refusal: &Step) -> Option<()> {
        let Shown::Reply(call, _) = refusal.shown else { return None };
        let follower = refusal.server.server;
        self.request(&call.into()).and_then(|request| self.ignored_snapshot(follower, request));
        match self.write(call.from, Variable::Next(follower), refusal.at).filter(|step| {
            step.act.history.heard.is_some_and(|heard| heard.is_reply && heard.kind == RpcKind::AppendEntries)
        }) {
            Some(step) => {
                self.statement(Some(step), &format!("{}, and {follower} still refuses", step.change(self.terms)))
            }
            None => self.statement(
                self.request(&call.into()),
                &format!("sent a request that {follower} refuses, and did not go further back"),
            ),
        };
        self.statement(Some(refusal), "refused the last request").or((!self.found.is_empty()).then_some(()))
    }

    /// Adds the last progress of a leader whose followers accept its requests.
    pub(super) fn uncommitted(&mut self, leader: ServerId) -> Option<()> {
        let is_progress = |step: &&Step| matches!(step.act.effect, Effect::Writes { variable: Variable::Match(_), values: [before, after] } if after > before);
        let step = self.of(leader).find(is_progress);
        self.statement(
            step,
            &format!("{}, and no commit followed", step.map(|step| step.change(self.terms)).unwrap_or_default()),
        )
        .or_else(|| {
            let request = self.of(leader).find(|step| matches!(step.shown, Shown::Request(..)));
            self.statement(request, "sent requests that were accepted, and no commit followed")
        })
    }

    /// Adds where a server takes the terms of candidates that it refuses, if it never becomes a candidate itself. Its log
    /// is better than theirs, so something there keeps its timer from ending.
    fn passive_voter(&mut self, last: &Step) -> Option<()> {
        let is_vote = |step: &&Step| matches!(step.shown, Shown::Reply(call, _) if call.kind == RpcKind::RequestVote);
        let refused = |voter: ServerId| {
            let terms = self.of(voter).map_while(|step| match step.shown {
                Shown::Reply(_, ReplyDescription::RequestVote { vote_granted: false, .. }) => Some(Some(step.term)),
                Shown::Request(..) | Shown::Reply(..) => None,
                _ => Some(None),
            });
            terms.flatten().collect::<BTreeSet<_>>().len()
        };
        let recent = self.steps.iter().rev().filter(is_vote).take(REQUESTS);
        let (count, voter) = recent.map(|step| (refused(step.server.server), step.server)).max()?;
        let adoption = self.write(voter, Variable::Term, self.steps.last()?.at).filter(|_| count >= REFUSED)?;
        self.with_caller(
            adoption,
            &format!("{voter} refused its vote in {count} terms in a row, and never campaigned"),
        )?;
        self.statement(Some(last), "asked in vain")
    }

    /// Adds the last answer to a request for a vote, or else the last election.
    fn leaderless(&mut self) -> Option<()> {
        let is_request =
            |step: &&Step| matches!(step.shown, Shown::Request(call, _) if call.kind == RpcKind::RequestVote);
        let Some(request) = self.steps.iter().rfind(is_request) else {
            return self.declaration("Make", "started servers that never ask for votes");
        };
        let reply = self
            .steps
            .iter()
            .rfind(|step| matches!(step.shown, Shown::Reply(call, _) if call.kind == RpcKind::RequestVote));
        if reply.is_some() && self.passive_voter(request).is_some() {
            return Some(());
        }
        let is_recent =
            |at: Instant| self.steps.last().is_some_and(|last| last.at.as_micros() - at.as_micros() < 2_000_000);
        match reply.filter(|reply| is_recent(reply.at)).map(|reply| (reply, reply.shown)) {
            Some((reply, Shown::Reply(_, ReplyDescription::RequestVote { vote_granted: false, .. }))) => {
                self.add(
                    reply
                        .filled(Argument::Verdict)
                        .filter(|stack| self.listing.line(&stack[0]).is_some_and(|line| line.is_guarded()))
                        .unwrap_or(&reply.act.stack),
                    reply.at,
                    "refused the last request for a vote",
                );
                self.statement(Some(request), "asked for it")
            }
            Some(_) => self.statement(Some(request), "got a vote, and nobody leads"),
            None => self.statement(Some(request), "was the last request for a vote"),
        }
    }
}
