//! The duties of a leader for its log, its followers and its commit index (Raft paper, §5.3 and §5.4.2).

use std::sync::Arc;

use super::first_difference;
use super::group::Group;
use crate::base::{Index, ServerId};
use crate::diagnosis::record::{Accepted, Step};
use crate::diagnosis::wrong_step::{Selector, WrongStep};
use crate::runner::internal::{Datum, Duty};
use crate::trace::Variable::{Base, Commit, Log, Match, Next, Role};

pub(super) fn appends(step: &Arc<Step>, group: &Group) -> Option<WrongStep> {
    let log = step.after.log.as_ref().filter(|_| step.before.term == step.after.term)?;
    step.outputs.accepted.iter().find_map(|&Accepted { index, term, .. }| {
        let what = if !step.after.leads() && !group.member(step).led.contains(&term) {
            "accepted a command, although it does not lead".to_owned()
        } else if step.after.leads() && !log.holds(index, term) {
            let (last_index, last_term) = (log.last_index(), log.last_term());
            format!("accepted a command for index {index} in term {term}, but its log ends at index {last_index} with term {last_term}")
        } else {
            return None;
        };
        // The tester can get the result of `Start` after later steps.
        let wrong = WrongStep { is_certain: !step.accesses.is_empty(), ..WrongStep::doubtful(step, Duty::AppendCommand, what) }
            .at([Selector::Function("Start"), Selector::Changed(Log)])
            .using([step.memory(Base), Datum::LeaderLogs]);
        Some(wrong.spoiling([step.memory(Log), Datum::Entries(index.min(log.last_index()), index.max(log.last_index()))]))
    })
}

pub(super) fn keeps_log(step: &Arc<Step>, _: &Group) -> Option<WrongStep> {
    let (before, after) = (step.before.log.as_ref()?, step.after.log.as_ref()?);
    if !step.after.leads() || before.base() != after.base() {
        return None;
    }
    let index = first_difference(before, after)?;
    let what = match after.term(index) {
        _ if index <= before.last_index() => format!("leads, but removed or replaced its entry {index}"),
        Some(term) if term != step.after.term => {
            format!("leads term {}, but appended an entry of term {term}", step.after.term)
        }
        _ => return None,
    };
    let wrong = WrongStep::certain(step, Duty::OnlyAppend, what)
        .at([Selector::Changed(Log)])
        .using([step.memory(Role), step.memory(Base)].into_iter().chain(step.messages()));
    Some(wrong.spoiling([step.memory(Log), Datum::Entries(index, before.last_index().max(index))]))
}

/// Returns the highest index that a follower has confirmed in the leader's term.
fn confirmed(step: &Step, follower: ServerId, group: &Group) -> Index {
    let known = group.member(step).confirmed.get(&follower);
    known.filter(|(term, _)| *term == step.after.term).map_or(0, |(_, index)| *index)
}

/// Returns whether the leader may count a follower for an entry, or raftlab cannot tell.
fn can_count(step: &Step, follower: ServerId, index: Index, group: &Group) -> bool {
    if group.lacks_confirmations || index <= confirmed(step, follower, group) || Some(index) <= step.after.base() {
        return true;
    }
    match (group.state_of(follower).and_then(|state| state.log.as_ref()), &step.after.log) {
        (Some(log), Some(own)) => own.term(index).is_some_and(|term| log.holds(index, term)),
        _ => false,
    }
}

pub(super) fn counts_confirmed(step: &Arc<Step>, group: &Group) -> Option<WrongStep> {
    group.peers(step).find_map(|follower| {
        let (before, after) = (step.before.match_index(follower), step.after.match_index(follower)?);
        if before == Some(after) || can_count(step, follower, after, group) {
            return None;
        }
        let (variable, expected) = (Match(follower), confirmed(step, follower, group));
        let what = format!("believes that {follower} has its entry {after}, but no reply of this term says so");
        let wrong = WrongStep::certain(step, Duty::CountConfirmedEntries, what)
            .values(&group.name(variable), before.unwrap_or(after), expected, after)
            .at([Selector::Decided(variable), Selector::Changed(Next(follower)), Selector::Changed(Role)])
            .using(step.messages().chain([
                step.memory(Role),
                step.memory(variable),
                step.memory(Next(follower)),
                Datum::LeaderLogs,
            ]));
        Some(wrong.spoiling([step.memory(variable)]))
    })
}

pub(super) fn keeps_next_in_log(step: &Arc<Step>, group: &Group) -> Option<WrongStep> {
    let end = step.after.last_index()?.saturating_add(1);
    group.peers(step).find_map(|follower| {
        let (before, after) = (step.before.next_index(follower), step.after.next_index(follower)?);
        if before == Some(after) || (1..=end).contains(&after) {
            return None;
        }
        let variable = Next(follower);
        let what = format!("has {} = {after}, but it must be between 1 and {end}", group.name(variable));
        let wrong = WrongStep::doubtful(step, Duty::KeepNextIndexInLog, what)
            .at([Selector::Changed(variable), Selector::Changed(Role)])
            .using(step.messages().chain([
                step.memory(Role),
                step.memory(Match(follower)),
                step.memory(variable),
                Datum::LeaderLogs,
            ]));
        Some(wrong.spoiling([step.memory(variable)]))
    })
}

pub(super) fn commits(step: &Arc<Step>, group: &Group) -> Option<WrongStep> {
    let (before, after) = (step.before.commit?, step.after.commit?);
    let may_have_learned = !step.after.leads() && step.received_replies().count() != step.inputs.len().max(1);
    if after <= before || may_have_learned || Some(after) <= step.after.base() {
        return None;
    }
    let copies = |index| 1 + group.peers(step).filter(|follower| can_count(step, *follower, index, group)).count();
    let holders = copies(after);
    // A leader can move towards an entry of its own term in several steps.
    let first_own = (after..=step.after.last_index().unwrap_or(0))
        .find(|index| step.after.term_at(*index) == Some(step.after.term));
    let is_covered = first_own.is_some_and(|index| group.is_majority(copies(index)));
    let wrong = match step.after.term_at(after) {
        _ if !group.is_majority(holders) => {
            let what = format!("committed index {after}, which only {holders} of {} servers have", group.members.len());
            WrongStep::certain(step, Duty::CommitWithMajority, what)
                .using(group.peers(step).map(|peer| step.memory(Match(peer))))
        }
        Some(term) if term < step.after.term && !is_covered => {
            let what =
                format!("committed index {after} of term {term} by counting its copies in term {}", step.after.term);
            WrongStep::certain(step, Duty::CommitInOwnTerm, what)
        }
        _ => return None,
    };
    let wrong = wrong.at([Selector::Decided(Commit), Selector::Counted]).using([step.memory(Role), Datum::LeaderLogs]);
    Some(wrong.spoiling([step.memory(Commit), Datum::Entries(before + 1, after)]))
}
