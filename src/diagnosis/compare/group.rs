//! What the earlier steps of a group of servers have established.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::base::{Index, Quorum, ServerId, Term};
use crate::diagnosis::record::{Accepted, Input, State, Step};
use crate::diagnosis::words;
use crate::fact::Terms;
use crate::oracle::TermRuns;
use crate::trace::{Description, Role, RpcKind, Variable};

/// Number of last requests whose steps are kept.
const SENDERS: usize = 2_000;

/// Maximum number of entries that one step adds to a log. A wrong snapshot index can be any number.
const MOST_APPENDED: usize = 10_000;

#[derive(Default)]
pub(super) struct Member {
    /// Its previous step, which can be of an earlier life.
    pub(super) last: Option<Arc<Step>>,
    pub(super) last_save: Option<Arc<Step>>,
    /// The last step in which it has started, or has moved the start of its log.
    pub(super) last_rebase: Option<Arc<Step>>,
    pub(super) last_delivery: Option<Arc<Step>>,
    /// The highest term in a message to it.
    pub(super) heard: Term,
    /// Its last election, and its log then.
    pub(super) campaign: Option<Arc<Step>>,
    pub(super) led: BTreeSet<Term>,
    /// The votes that it has given.
    pub(super) votes: BTreeMap<Term, ServerId>,
    /// The other servers whose votes have reached it, by term.
    pub(super) voters: BTreeMap<Term, BTreeSet<ServerId>>,
    /// The highest index that each follower has confirmed to it, with the term of the request.
    pub(super) confirmed: BTreeMap<ServerId, (Term, Index)>,
    /// The last index that its service has.
    pub(super) delivered: Index,
    /// The sizes of the snapshots that it has got, by index.
    pub(super) snapshots: BTreeSet<(Index, usize)>,
    pub(super) saved_snapshot: usize,
}

impl Member {
    /// Returns whether it has got snapshots, but none through this index and of this size.
    pub(super) fn lacks_snapshot(&self, index: Index, size: usize) -> bool {
        !self.snapshots.is_empty() && !self.snapshots.contains(&(index, size))
    }
}

pub(super) struct Group {
    terms: Terms,
    pub(super) members: BTreeMap<ServerId, Member>,
    /// The log of the leader of each term, without what it has compacted before its election.
    pub(super) leader_logs: BTreeMap<Term, TermRuns>,
    /// The index and the term of the last entry that a leader has committed.
    pub(super) committed: (Index, Term),
    /// The hashes of the commands that `Start` has accepted.
    pub(super) commands: BTreeMap<(Index, Term), u64>,
    /// The steps that have sent the last requests.
    pub(super) senders: BTreeMap<u64, Arc<Step>>,
    /// Whether raftlab could not read some reply, so that votes or confirmations can be missing.
    pub(super) lacks_votes: bool,
    pub(super) lacks_confirmations: bool,
    /// Without a variable `lastApplied`, its value is always 0.
    pub(super) shows_applied: bool,
}

impl Group {
    pub(super) fn new(servers: &[ServerId], terms: Terms) -> Group {
        Group {
            terms,
            members: servers.iter().map(|server| (*server, Member::default())).collect(),
            leader_logs: BTreeMap::new(),
            commands: BTreeMap::new(),
            senders: BTreeMap::new(),
            lacks_votes: false,
            committed: (0, 0),
            shows_applied: false,
            lacks_confirmations: false,
        }
    }

    pub(super) fn name(&self, variable: Variable) -> String {
        words::name(variable, &self.terms)
    }

    pub(super) fn member(&self, step: &Step) -> &Member {
        &self.members[&step.server.server]
    }

    pub(super) fn peers(&self, step: &Step) -> impl Iterator<Item = ServerId> {
        self.members.keys().copied().filter(|peer| *peer != step.server.server)
    }

    pub(super) fn state_of(&self, server: ServerId) -> Option<&State> {
        Some(&self.members.get(&server)?.last.as_ref()?.after)
    }

    pub(super) fn is_majority(&self, count: usize) -> bool {
        count >= Quorum::majority(self.members.len())
    }

    /// Returns whether the step begins a term that no message has told its server.
    pub(super) fn is_campaign(&self, step: &Step) -> bool {
        let asks =
            step.outputs.requests.iter().any(|rpc| rpc.is_for_votes() && rpc.request.term() == Some(step.after.term));
        let is_unheard = step.after.term > self.member(step).heard;
        let has_become_candidate =
            step.after.role == Role::Candidate && (is_unheard || step.before.role != Role::Candidate);
        let is_own_idea = step.inputs.is_empty() && is_unheard;
        step.after.term > step.before.term && (asks || is_own_idea || has_become_candidate)
    }

    /// Notes what a step has got, before it is compared.
    pub(super) fn begin(&mut self, step: &Arc<Step>) {
        let member = self.members.entry(step.server.server).or_default();
        for input in &step.inputs {
            match *input {
                Input::Boot => member.delivered = 0,
                Input::Snapshot { index, size } => _ = member.snapshots.insert((index, size)),
                Input::Request(rpc) => {
                    member.heard = member.heard.max(rpc.request.term().unwrap_or(0));
                    if let Description::InstallSnapshot { last_included_index, size, .. } = rpc.request {
                        member.snapshots.insert((last_included_index, size));
                    }
                }
                Input::Reply(rpc) => member.heard = member.heard.max(rpc.reply.term().unwrap_or(0)),
            }
        }
        for rpc in step.received_replies().filter(|rpc| rpc.call.to != step.server.server) {
            match (rpc.approves(), rpc.request.term(), rpc.last_index()) {
                (Some(false), ..) => {}
                (Some(true), Some(term), None) => _ = member.voters.entry(term).or_default().insert(rpc.call.to),
                (Some(true), Some(term), Some(index)) => {
                    let known = member.confirmed.entry(rpc.call.to).or_default();
                    *known = (term, index).max(*known);
                }
                _ => {
                    self.lacks_votes |=
                        rpc.is_for_votes() || (rpc.call.kind == RpcKind::Other && member.voters.is_empty());
                    self.lacks_confirmations |= !rpc.is_for_votes();
                }
            }
        }
        member.saved_snapshot = step.outputs.saved_snapshot.unwrap_or(member.saved_snapshot);
        self.shows_applied |= step.after.applied > Some(0);
        self.commands.extend(step.outputs.accepted.iter().map(|&Accepted { index, term, hash }| ((index, term), hash)));
        if let Some(log) = step.after.log.as_ref().filter(|_| step.after.leads()) {
            let known = self.leader_logs.entry(step.after.term).or_insert_with(|| log.clone());
            let new = known.last_index().saturating_add(1)..=log.last_index();
            // One step can append an entry and compact it.
            new.take(MOST_APPENDED).for_each(|index| known.push(log.term(index).unwrap_or(step.after.term)));
        }
    }

    /// Notes what a step has done, after it is compared.
    pub(super) fn end(&mut self, step: &Arc<Step>) {
        let is_campaign = self.is_campaign(step);
        let member = self.members.entry(step.server.server).or_default();
        if is_campaign {
            member.campaign = Some(step.clone());
            member.votes.insert(step.after.term, step.server.server);
        }
        for rpc in step.outputs.replies.iter().filter(|rpc| rpc.is_for_votes() && rpc.approves() == Some(true)) {
            member.votes.extend(rpc.request.term().map(|term| (term, rpc.call.from.server)));
        }
        if let Some(delivery) = step.outputs.deliveries.last() {
            member.delivered = delivery.index();
            member.last_delivery = Some(step.clone());
        }
        if step.outputs.has_saved {
            member.last_save = Some(step.clone());
        }
        if step.boots() || step.before.base() != step.after.base() {
            member.last_rebase = Some(step.clone());
        }
        member.last = Some(step.clone());
        if step.after.leads() {
            member.led.insert(step.after.term);
            let entry = step.after.commit.and_then(|index| Some((index, step.after.term_at(index)?)));
            self.committed = self.committed.max(entry.unwrap_or_default());
        }
        for rpc in &step.outputs.requests {
            self.senders.insert(rpc.call.number, step.clone());
            if self.senders.len() > SENDERS {
                self.senders.pop_first();
            }
        }
    }
}
