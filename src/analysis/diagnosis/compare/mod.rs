//! Compares each step of a run with what Raft allows.
//!
//! A difference raises no error. It explains a finding whose data it has tainted, and a certain one can become a warning.
//!
//! | File | Duties |
//! |---|---|
//! | `elections` | Terms, votes and roles |
//! | `follower` | The handlers for entries and snapshots |
//! | `leader` | `Start`, the progress of the followers, and commits |
//! | `repair` | What a leader does after a refusal |
//! | `requests` | The roles and the fields of requests |
//! | `storage` | Saving, restoring and compacting |
//! | `applying` | What the service gets |
//! | `group` | What they need to know of earlier steps |
//! | `occasions` | How often their branches were reached |

mod applying;
mod elections;
mod follower;
mod group;
mod leader;
mod occasions;
mod repair;
mod requests;
mod storage;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use self::group::GroupHistory;
pub(super) use self::occasions::BranchCounts;
use super::tracer::ServerStep;
use super::words;
use super::wrong_step::WrongStep;
use crate::analysis::diagnosis::duty::Duty;
use crate::runner::DataRef;
use crate::sim::base::ServerId;
use crate::sim::evidence::Vocabulary;
use crate::sim::trace::ServerVariable;
use crate::tester::rules::TermRuns;

/// Number of first and of last wrong steps that are kept for each duty and server.
const KEPT: usize = 32;

type DutyCheck = fn(&Arc<ServerStep>, &GroupHistory) -> Option<WrongStep>;

/// Within a step, a wrong action can only follow from those before it in this list.
const DUTIES: &[DutyCheck] = &[
    storage::restores,
    elections::boots_as_follower,
    elections::adopts_term,
    elections::ignores_stale_request,
    elections::never_lowers_term,
    elections::follows,
    elections::clears_vote,
    elections::campaigns,
    elections::answers_candidate,
    elections::keeps_vote,
    elections::tells_term,
    elections::wins_with_majority,
    elections::has_committed_entries,
    elections::keeps_leading,
    follower::answers_leader,
    follower::stores_entries,
    follower::restarts_timer,
    storage::compacts,
    storage::takes_snapshot,
    storage::installs_snapshot,
    follower::keeps_entries,
    follower::commits,
    leader::appends,
    leader::returns_new_index,
    leader::adds_only_commands,
    leader::keeps_log,
    leader::counts_confirmed,
    leader::keeps_next_in_log,
    repair::backs_up,
    leader::commits,
    applying::never_goes_back,
    applying::commits_within_log,
    |step, group| applying::skips_snapshot(step, ServerVariable::Applied, group),
    |step, group| applying::skips_snapshot(step, ServerVariable::Commit, group),
    applying::stays_behind_commit,
    |step, group| storage::saves(step, ServerVariable::Term, group),
    |step, group| storage::saves(step, ServerVariable::Vote, group),
    |step, group| storage::saves(step, ServerVariable::Log, group),
    |step, group| storage::saves(step, ServerVariable::Base, group),
    |step, group| storage::saves_before_sending(step, ServerVariable::Term, group),
    storage::saves_all,
    storage::saves_snapshot,
    applying::delivers,
];

/// What a step must not do. These can also be judged in a step that was cut short.
const BANS: &[DutyCheck] = &[
    elections::never_lowers_term,
    elections::wins_with_majority,
    elections::has_committed_entries,
    leader::returns_new_index,
    leader::counts_confirmed,
    leader::commits,
    applying::delivers,
    |step, group| storage::saves_before_sending(step, ServerVariable::Term, group),
    // A handler that has answered has had its time to save.
    |step, group| step.handled().and(storage::saves(step, ServerVariable::Term, group)),
    |step, group| step.handled().and(storage::saves(step, ServerVariable::Vote, group)),
    |step, group| step.handled().and(storage::saves(step, ServerVariable::Log, group)),
];

pub(super) struct DutyChecker {
    group: GroupHistory,
    /// Each wrong step has its place among all of them.
    wrong: BTreeMap<(ServerId, Duty), VecDeque<(u64, WrongStep)>>,
    count: u64,
    pub(super) occasions: BranchCounts,
}

impl DutyChecker {
    /// Compares the steps of these servers, which are one group.
    pub(super) fn new(servers: &[ServerId], terms: Vocabulary, has_service: bool) -> DutyChecker {
        let group = GroupHistory::new(servers, terms, has_service);
        DutyChecker { group, wrong: BTreeMap::new(), count: 0, occasions: BranchCounts::NONE }
    }

    pub(super) fn add(&mut self, step: &Arc<ServerStep>) {
        let server = step.server.server;
        let Some(member) = self.group.members.get(&server) else { return };
        // After a step that was cut short, the next one contains the rest of its work.
        let is_clear = step.is_whole && (step.boots() || member.last.as_ref().is_none_or(|last| last.is_whole));
        let is_clear = is_clear && !step.joins_election_with_other_work();
        let own = self.wrong.iter_mut().filter(|((owner, _), _)| *owner == server).flat_map(|(_, list)| list);
        for (_, earlier) in own.filter(|(_, earlier)| earlier.repaired.is_none() && earlier.is_repaired_by(step)) {
            earlier.repaired = Some(step.end);
        }

        let group = &mut self.group;
        group.begin(step);
        let duties = if is_clear { DUTIES } else { BANS };
        let mut found: Vec<WrongStep> = duties.iter().filter_map(|duty| duty(step, group)).collect();
        for rpc in &step.outputs.requests {
            found.extend(if is_clear {
                requests::is_true(step, rpc, group)
            } else {
                requests::is_of_own_term(step, rpc, group)
            });
        }
        self.occasions.add(step, group);
        group.end(step);

        for wrong in found {
            self.count += 1;
            let list = self.wrong.entry((server, wrong.duty)).or_default();
            list.push_back((self.count, wrong));
            if list.len() > 2 * KEPT {
                list.remove(KEPT);
            }
        }
    }

    /// Returns the wrong steps in their order.
    pub(super) fn finish(&mut self) -> Vec<WrongStep> {
        let ordered: BTreeMap<u64, WrongStep> = std::mem::take(&mut self.wrong).into_values().flatten().collect();
        let mut all: Vec<WrongStep> = Vec::new();
        // The tester can get the result of `Start` after later steps.
        let is_excused = |wrong: &WrongStep| {
            let entry = wrong.step.after.last_entry().map(|(term, index)| (index, term));
            wrong.duty == Duty::AddOnlyCommands && entry.is_some_and(|entry| self.group.commands.contains_key(&entry))
        };
        for wrong in ordered.into_values().filter(|wrong| !is_excused(wrong)) {
            // A long step can end after those that have handled its requests.
            let is_spoiled = |datum: &DataRef| matches!(datum, DataRef::Request(_)) && wrong.taints.contains(datum);
            let handler = all.iter().position(|other| other.uses.iter().any(is_spoiled));
            all.insert(handler.unwrap_or(all.len()), wrong);
        }
        all
    }
}

/// Returns the first index at which two logs differ, as far as both have not compacted it.
fn first_difference(one: &TermRuns, other: &TermRuns) -> Option<u64> {
    if one == other {
        return None;
    }
    let mut indices = one.base_index().max(other.base_index()).max(1)..=one.last_index().max(other.last_index());
    indices.find(|index| one.term(*index) != other.term(*index))
}

impl WrongStep {
    /// Adds a row with the terms of the log around `index`.
    fn logs(self, index: u64, [before, expected, after]: [&TermRuns; 3]) -> WrongStep {
        let first = index.saturating_sub(3).max(1);
        let [before, expected, after] = [before, expected, after].map(|log| words::entries(log, first));
        let has_snapshot = [&before, &expected, &after].iter().any(|terms| terms.starts_with('.'));
        let legend = if has_snapshot { " (a dot is in the snapshot)" } else { "" };
        self.values(&format!("log terms from index {first}{legend}"), before, expected, after)
    }
}
