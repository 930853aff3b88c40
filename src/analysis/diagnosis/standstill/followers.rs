//! Says how far the followers came that have not applied the command.

use std::time::Duration;

use super::millis;
use super::record::{Answer, PeriodRecord, Reign};
use super::wait::Demand;
use crate::sim::base::{Index, OrderBy as _, Quorum, ServerId};
use crate::sim::evidence::Fact;
use crate::sim::trace::{Description, RpcCall};

/// Number of refusals, or of steps back, that a healthy repair of a log does not need.
const MANY: usize = 10;

/// A leader whose steps back usually cover at most this many entries does not skip whole terms.
const SMALL_STEP: u64 = 4;

/// Maximum number of rows about followers.
const ROWS: usize = 3;

/// Why a follower did not get the entries of its leaders.
#[derive(Clone, Debug)]
pub(in crate::analysis::diagnosis) struct Refusals {
    pub(in crate::analysis::diagnosis) kind: RefusalKind,
    /// The refused calls that show this, in their order.
    pub(in crate::analysis::diagnosis) calls: Vec<RpcCall>,
    /// The field of the refusals whose value the leader's next requests follow.
    pub(in crate::analysis::diagnosis) hint: Option<String>,
    fact: Fact,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::analysis::diagnosis) enum RefusalKind {
    /// The leaders never went below one index.
    SameIndex,
    /// A leader usually backed up this many entries at a time.
    SmallSteps(u64),
    /// A leader skipped many entries each time, and still needed long.
    LargeSteps,
}

pub(super) struct FollowerProgress<'a> {
    server: ServerId,
    applied: Index,
    answers: Vec<&'a Answer>,
    refusals: Option<Refusals>,
}

fn previous_index(answer: &Answer) -> Option<Index> {
    if let Description::AppendEntries { prev_log_index, .. } = answer.rpc.request { Some(prev_log_index) } else { None }
}

impl<'a> FollowerProgress<'a> {
    /// Describes each connected server that the test may have waited for.
    pub(super) fn of_lagging(record: &'a PeriodRecord) -> Vec<FollowerProgress<'a>> {
        let Some(index) = record.wait.index else { return Vec::new() };
        let mut all = Vec::new();
        for (&server, state) in record.servers.iter().filter(|(_, state)| state.is_connected && state.applied < index) {
            if matches!(record.wait.demand, Demand::Server(wanted) if wanted != server) {
                continue;
            }
            let answers = Vec::from_iter(record.answers.iter().filter(|answer| answer.rpc.call.to == server));
            let mut follower = FollowerProgress { server, applied: state.applied, answers, refusals: None };
            let period = record.wait.length();
            follower.refusals = follower.same_refusals(period).or_else(|| follower.backing_up(period));
            all.push(follower);
        }
        all
    }

    /// Returns the refused requests with their previous indices.
    fn refused(&self) -> impl Iterator<Item = (&'a Answer, Index)> {
        let refused = self.answers.iter().filter(|answer| answer.rpc.approves() == Some(false));
        refused.filter_map(|answer| Some((*answer, previous_index(answer)?)))
    }

    fn has_accepted_after(&self, refusal: &Answer, index: Index) -> bool {
        let accepts = |answer: &&Answer| answer.rpc.approves() == Some(true) && answer.rpc.last_index() >= Some(index);
        self.answers.iter().filter(|answer| answer.at > refusal.at).any(accepts)
    }

    /// Finds the lowest index that the follower refused, if it did so for a large part of the period.
    fn same_refusals(&self, period: Duration) -> Option<Refusals> {
        let index = self.refused().map(|(_, index)| index).min()?;
        let same = Vec::from_iter(self.refused().filter(|(_, own)| *own == index).map(|(answer, _)| answer));
        let (first, last) = (same.first()?, same.last()?);
        if same.len() < MANY || last.at.since(first.at) < period / 3 || self.has_accepted_after(first, index) {
            return None;
        }
        // Leaders that are deposed before a refusal reaches them cannot back up.
        if same.iter().filter(|answer| answer.repeats_refused_request).count() < MANY / 2 {
            return None;
        }
        let mut terms = Vec::from_iter(same.iter().map(|answer| answer.rpc.request.term()));
        terms.dedup();
        Some(Refusals {
            kind: RefusalKind::SameIndex,
            calls: same.iter().map(|answer| answer.rpc.call).collect(),
            // `nextIndex` is one more than the previous index.
            hint: last.numbers.iter().find(|(_, value)| *value == index + 1).map(|(name, _)| name.clone()),
            fact: Fact::SameRefusals { follower: self.server, index, refusals: same.len(), leaders: terms.len() },
        })
    }

    /// Finds the term in which a leader took the most steps back, if the leaders spent a notable time on that.
    fn backing_up(&self, period: Duration) -> Option<Refusals> {
        // Each leader has the first refusal of each index that is lower than all before.
        let mut descents: Vec<(_, Vec<(&Answer, Index)>)> = Vec::new();
        for (answer, index) in self.refused() {
            let sender = (answer.rpc.call.from.server, answer.rpc.request.term());
            match descents.iter_mut().rfind(|(known, _)| *known == sender) {
                Some((_, steps)) if steps.last().is_some_and(|(_, lowest)| index < *lowest) => {
                    steps.push((answer, index))
                }
                Some(_) => {}
                None => descents.push((sender, vec![(answer, index)])),
            }
        }
        let time_of = |steps: &[(&Answer, Index)]| steps[steps.len() - 1].0.at.since(steps[0].0.at);
        let time: Duration = descents.iter().map(|(_, steps)| time_of(steps)).sum();
        let (_, descent) = descents.iter().max_by_key(|(_, steps)| steps.len())?;
        let (&(first, from), &(_, to), steps) = (descent.first()?, descent.last()?, descent.len() - 1);
        if steps < MANY || time < period / 4 {
            return None;
        }
        // A few long jumps, such as to the end of a short log, would hide the small steps in an average.
        let mut sizes = Vec::from_iter(descent.windows(2).map(|pair| pair[0].1 - pair[1].1));
        sizes.order_by_key(|size| *size);
        let step = sizes[steps / 2];
        let (leader, follower, time_ms) = (first.rpc.call.from.server, self.server, millis(time_of(descent)));
        Some(Refusals {
            kind: if step <= SMALL_STEP { RefusalKind::SmallSteps(step) } else { RefusalKind::LargeSteps },
            calls: descent.iter().map(|(answer, _)| answer.rpc.call).collect(),
            hint: followed_field(descent),
            fact: Fact::BackedUpSlowly { leader, follower, from, to, steps, usual_step: step, time_ms },
        })
    }

    /// Sums up the requests of one leader.
    fn under(&self, reign: &Reign) -> Fact {
        let own = Vec::from_iter(self.answers.iter().filter(|answer| answer.rpc.call.from.server == reign.leader));
        let accepted = || own.iter().filter(|answer| answer.rpc.approves() == Some(true));
        let commit_of = |answer: &&&Answer| match answer.rpc.request {
            Description::AppendEntries { leader_commit, .. } => Some(leader_commit),
            _ => None,
        };
        let (follower, applied) = (self.server, self.applied);
        match accepted().filter_map(|answer| answer.rpc.last_index()).max() {
            Some(confirmed) => {
                let commit = accepted().filter_map(commit_of).max().unwrap_or(0);
                Fact::FollowersStopped { followers: vec![follower], confirmed, commit, applied }
            }
            None => {
                let refused = own.iter().filter(|answer| answer.rpc.approves() == Some(false)).count();
                Fact::FollowerAnswered { follower, requests: own.len(), refused, applied }
            }
        }
    }
}

/// Returns the field of the refusals that nearly always has the next index that the leader tried. Solutions count their
/// indices from 0 or from 1, and mean `nextIndex` or the entry before it, so the values can differ by a constant.
fn followed_field(descent: &[(&Answer, Index)]) -> Option<String> {
    let follows = |name: &str, offset: i64| {
        let fits = |pair: &&[(&Answer, Index)]| {
            pair[0]
                .0
                .numbers
                .iter()
                .any(|(own, value)| own == name && value.checked_add_signed(offset) == Some(pair[1].1))
        };
        // Late replies and retries interrupt the sequence.
        4 * descent.windows(2).filter(fits).count() >= 3 * (descent.len() - 1)
    };
    let mut names = descent.iter().flat_map(|(answer, _)| &answer.numbers).map(|(name, _)| name).collect::<Vec<_>>();
    names.order_by_key(|name| *name);
    names.dedup();
    names.into_iter().find(|name| (-1..=1).any(|offset| follows(name, offset))).cloned()
}

/// Returns the refusals of a follower, unless the test could have passed without all followers that have such refusals.
pub(super) fn decisive_refusals(record: &PeriodRecord, followers: &[FollowerProgress<'_>]) -> Option<Refusals> {
    let blocked = Vec::from_iter(followers.iter().filter_map(|follower| follower.refusals.as_ref()));
    let others = record.servers.values().filter(|server| server.is_connected).count() - blocked.len();
    let needed = match record.wait.demand {
        Demand::Servers(expected) => expected.max(Quorum::majority(record.wait.group_size)),
        Demand::Server(_) => usize::MAX,
    };
    let clearest = blocked.into_iter().max_by_key(|one| (one.kind != RefusalKind::LargeSteps, one.calls.len()))?;
    (others < needed).then(|| clearest.clone())
}

/// Without a `lasting` leader, only refusals say anything about a follower.
pub(super) fn facts(record: &PeriodRecord, followers: &[FollowerProgress<'_>], lasting: Option<&Reign>) -> Vec<Fact> {
    let mut with_refusals = Vec::from_iter(followers.iter().filter_map(|follower| follower.refusals.as_ref()));
    with_refusals.order_by_key(|refusals| std::cmp::Reverse(refusals.calls.len()));
    let mut facts = Vec::from_iter(with_refusals.into_iter().map(|refusals| refusals.fact.clone()));
    let (Some(reign), Some(index)) = (lasting, record.wait.index) else {
        facts.truncate(1);
        return facts;
    };
    if facts.is_empty() && matches!(record.wait.demand, Demand::Servers(_)) {
        let applied = record.servers[&reign.leader].applied;
        facts.push(Fact::WaitedForIndex { index, leader: reign.leader, applied });
    }
    // raftlab may not recognise this solution's requests, so it cannot say that a follower answered none.
    if record.answers.is_empty() {
        return facts;
    }
    for follower in followers.iter().filter(|one| one.refusals.is_none() && one.server != reign.leader) {
        let fact = follower.under(reign);
        if !facts.iter_mut().any(|known| join(known, &fact)) {
            facts.push(fact);
        }
    }
    facts.truncate(ROWS);
    facts
}

/// Adds the follower of a fact to a `known` one with the same numbers. Returns whether it has the same numbers.
fn join(known: &mut Fact, fact: &Fact) -> bool {
    let Fact::FollowersStopped { followers: all, confirmed, commit, applied } = known else { return false };
    let Fact::FollowersStopped { followers, .. } = fact else { return false };
    let alike = Fact::FollowersStopped {
        followers: followers.clone(),
        confirmed: *confirmed,
        commit: *commit,
        applied: *applied,
    };
    if alike == *fact {
        all.extend(followers);
    }
    alike == *fact
}
