//! The duties of a server that handles AppendEntries (Raft paper, Figure 2).

use std::sync::Arc;

use super::first_difference;
use super::group::GroupHistory;
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::tracer::{RecordedRpc, ServerStep};
use crate::analysis::diagnosis::words;
use crate::analysis::diagnosis::wrong_step::{StatementSelector, WrongStep};
use crate::runner::DataRef;
use crate::sim::trace::MessageArgument;
use crate::sim::trace::ServerVariable::{Base, Commit, Log, Term};
use crate::tester::rules::allowed::{AppendPosition, RequiredReply, is_stale};

/// Returns the request of a current leader that the step has handled.
fn handled(step: &ServerStep) -> Option<(RecordedRpc, AppendPosition)> {
    let rpc = step.handled()?;
    let append = AppendPosition::of(&rpc.request)?;
    (!is_stale(rpc.request.term()?, step.before.term)).then_some((rpc, append))
}

pub(super) fn answers_leader(step: &Arc<ServerStep>, _: &GroupHistory) -> Option<WrongStep> {
    let (rpc, append) = handled(step)?;
    let log = step.before.log.as_ref()?;
    let AppendPosition { prev_log_index: index, prev_log_term: term, last_index, .. } = append;
    let verdict = StatementSelector::Field(rpc.call, MessageArgument::Verdict);
    let wrong = match (rpc.approves()?, append.verdict(log, step.before.commit.unwrap_or(0))) {
        (true, RequiredReply::No) => {
            let what = format!("accepted {}, although it has no entry of term {term} at index {index}", rpc.name());
            WrongStep::certain(step, Duty::CheckPreviousEntry, what)
                .at([verdict, StatementSelector::Used(Log)])
                .tainting([step.memory(Log), step.memory(Commit), DataRef::Entries(index, last_index)])
        }
        (false, _) if log.term(index) == Some(term) => {
            let what = format!("refused {}, although its log matches at index {index}", rpc.name());
            WrongStep::doubtful(step, Duty::AcceptMatchingEntries, what).at([
                StatementSelector::LastBranch,
                verdict,
                StatementSelector::Sent(rpc.call),
            ])
        }
        _ => return None,
    };
    let first = index.saturating_sub(2).max(1);
    let wrong = wrong
        .row("request", words::request(&rpc.request))
        .row(&format!("log from {first}"), words::entries(log, first));
    Some(
        wrong
            .using([DataRef::Request(rpc.call.number), step.memory(Base), step.memory(Log), DataRef::LeaderLogs])
            .tainting([DataRef::Reply(rpc.call.number)]),
    )
}

pub(super) fn stores_entries(step: &Arc<ServerStep>, group: &GroupHistory) -> Option<WrongStep> {
    let (rpc, append) = handled(step)?;
    let (before, after) = (step.before.log.as_ref()?, step.after.log.as_ref()?);
    let leader = group.leader_logs.get(&rpc.request.term()?)?;
    let fits = append.verdict(before, 0) != RequiredReply::No;
    let accepts = rpc.approves().unwrap_or(fits);
    let expected = if accepts && fits { append.log_after(before, leader)? } else { before.clone() };
    let index = first_difference(&expected, after)?;
    let is_new = accepts && index <= append.last_index && expected.term(index) != before.term(index);
    let what = match (expected.term(index), after.term(index)) {
        _ if accepts != fits => return None,
        (_, None) if is_new => format!("accepted entry {index}, but did not store it"),
        // A follower may drop at any time what its leader does not have.
        (Some(term), None) if !leader.holds(index, term) => return None,
        (_, None) => format!("removed entry {index}, although it does not conflict with the request"),
        // A leader can accept a command just before the request deposes it.
        (None, Some(own)) if step.before.leads() && own == step.before.term => return None,
        (None, Some(_)) => format!("has an entry at index {index}, although its log must end before that"),
        (Some(term), Some(own)) => {
            format!("has an entry of term {own} at index {index}, where one of term {term} belongs")
        }
    };
    let mut wrong = WrongStep::certain(step, Duty::StoreEntries, what)
        .row("request", words::request(&rpc.request))
        .logs(index, [before, &expected, after]);
    // raftlab only knows the number of entries in a request. If that many are stored, their terms can be the sender's.
    let sender = group.senders.get(&rpc.call.number);
    let entries = [StatementSelector::Field(rpc.call, MessageArgument::Entries)];
    let is_stored = after.term(index).is_some() && after.term(index) != before.term(index);
    if is_stored && after.last_index() == append.last_index {
        wrong = WrongStep { is_certain: false, ..wrong.also_at(sender, entries) };
    }
    let wrong = wrong
        .at([StatementSelector::Changed(Log), StatementSelector::Used(Log), StatementSelector::Sent(rpc.call)])
        .using([DataRef::Request(rpc.call.number), step.memory(Base), step.memory(Log), DataRef::LeaderLogs])
        .tainting([step.memory(Log), DataRef::Reply(rpc.call.number)]);
    Some(wrong.tainting([DataRef::Entries(index, after.last_index().max(expected.last_index()))]))
}

/// Several requests at once have no single right result. But none of them may remove an entry that their leader has.
pub(super) fn keeps_entries(step: &Arc<ServerStep>, group: &GroupHistory) -> Option<WrongStep> {
    let (before, after) = (step.before.log.as_ref()?, step.after.log.as_ref()?);
    let index = after.last_index().saturating_add(1);
    let is_leaders = group.leader_logs.get(&step.after.term)?.holds(index, before.term(index)?);
    if step.inputs.len() < 2 || step.before.term != step.after.term || !is_leaders {
        return None;
    }
    let wrong = WrongStep::certain(step, Duty::StoreEntries, format!("removed entry {index}, which its leader has"))
        .logs(index, [before, before, after])
        .at([StatementSelector::Changed(Log), StatementSelector::Decided(Log)])
        .using(step.messages().chain([step.memory(Base), step.memory(Log), DataRef::LeaderLogs]));
    Some(wrong.tainting([step.memory(Log), DataRef::Entries(index, before.last_index())]))
}

pub(super) fn restarts_timer(step: &Arc<ServerStep>, _: &GroupHistory) -> Option<WrongStep> {
    let (rpc, _) = handled(step)?;
    (step.before.deadline? == step.after.deadline?).then(|| {
        let what = format!("answered {} of its leader, but its election timer went on", rpc.name());
        WrongStep::doubtful(step, Duty::RestartTimer, what)
            .at([StatementSelector::Sent(rpc.call), StatementSelector::Used(Term)])
            .using([DataRef::Reply(rpc.call.number)])
            .tainting([DataRef::Timer(step.server.server)])
            .until(|later| later.before.deadline != later.after.deadline)
    })
}

pub(super) fn commits(step: &Arc<ServerStep>, group: &GroupHistory) -> Option<WrongStep> {
    let (rpc, append) = handled(step)?;
    let (before, after) = (step.before.commit?, step.after.commit?);
    let expected = if rpc.approves()? { append.commit_after(before) } else { before };
    let leader = group.leader_logs.get(&rpc.request.term()?)?;
    // Many followers go up to the end of their own log. That only does harm if the leader has other entries there.
    let is_leaders = step.after.term_at(after).is_some_and(|term| leader.holds(after, term));
    if after <= expected || (is_leaders && after <= append.leader_commit) {
        return None;
    }
    let what = format!("committed index {after}, which {} does not allow", rpc.name());
    let wrong = WrongStep::certain(step, Duty::CommitWhatRequestCovers, what)
        .row("request", words::request(&rpc.request))
        .values(&group.name(Commit), before, expected, after)
        .at([StatementSelector::Decided(Commit)])
        .using([DataRef::Reply(rpc.call.number), DataRef::LeaderLogs]);
    Some(wrong.tainting([step.memory(Commit), DataRef::Entries(expected + 1, after)]))
}
