//! Says how long the leaders of a period lasted, and what ended their terms or kept candidates from winning.

use std::collections::BTreeSet;
use std::time::Duration;

use super::millis;
use super::record::{Election, PeriodRecord, Reign};
use crate::analysis::diagnosis::chain::SHORTEST_TIMEOUT;
use crate::sim::base::{OrderBy as _, Quorum};
use crate::sim::evidence::Fact;

/// What happens this often in one period is no accident.
pub(super) const OFTEN: usize = 3;

/// The election that ended a reign.
pub(super) struct Deposition {
    /// How long its candidate had not heard from that leader. None if no request of the leader had reached it.
    silence: Option<Duration>,
    /// Whether it had refused the last request.
    had_refused: bool,
}

/// Returns the first fact of each account.
pub(super) fn leadership(record: &PeriodRecord, longest: Option<&Reign>) -> Fact {
    let time_ms = millis(record.wait.length());
    let asked_in = record.elections.iter().map(|election| election.term);
    let elections = BTreeSet::from_iter(asked_in.chain(record.new_terms.iter().copied())).len();
    match longest {
        None => Fact::PeriodWithoutLeader { time_ms, elections },
        Some(reign) if reign.length() == record.wait.length() => {
            Fact::LedWholePeriod { leader: reign.leader, term: reign.term, time_ms }
        }
        Some(reign) => Fact::LeadersInPeriod {
            time_ms,
            elections,
            leaders: record.reigns.len(),
            longest_ms: millis(reign.length()),
        },
    }
}

pub(super) fn depositions(record: &PeriodRecord) -> Vec<Deposition> {
    let mut all = Vec::new();
    for reign in record.reigns.iter().filter(|reign| reign.has_stepped_down) {
        let deposes = |election: &&Election| election.term > reign.term && election.at <= reign.to;
        let Some(election) = record.elections.iter().find(deposes).filter(|first| first.candidate != reign.leader)
        else {
            continue;
        };
        let heard = election.heard.filter(|heard| (heard.leader, heard.term) == (reign.leader, reign.term));
        all.push(Deposition {
            silence: heard.map(|heard| election.at.since(heard.at)),
            had_refused: heard.is_some_and(|heard| heard.was_refused),
        });
    }
    all
}

/// Returns the facts about a period without a lasting leader. The most frequent kind of event comes first.
pub(super) fn facts(record: &PeriodRecord, depositions: &[Deposition]) -> Vec<Fact> {
    let mut groups: Vec<(usize, Vec<Fact>)> = Vec::new();
    let silences = Vec::from_iter(depositions.iter().filter_map(|one| Some((one.silence?, one.had_refused))));
    let (early, timed_out): (Vec<_>, Vec<_>) = silences.iter().partition(|(silence, _)| *silence < SHORTEST_TIMEOUT);
    if let Some([shortest_ms, longest_ms]) = range(&timed_out) {
        let mut facts = vec![Fact::DeposedAfterSilence { leaders: timed_out.len(), shortest_ms, longest_ms }];
        // With more heartbeats in one timeout, their distance explains nothing.
        if let Some(gap_ms) = record.heartbeat().map(millis).filter(|gap_ms| 3 * gap_ms > shortest_ms) {
            facts.push(Fact::HeartbeatsApart { gap_ms, timeout_ms: shortest_ms });
        }
        groups.push((timed_out.len(), facts));
    }
    if let Some([shortest_ms, longest_ms]) = range(&early) {
        let (leaders, refused) = (early.len(), early.iter().filter(|(_, had_refused)| *had_refused).count());
        groups.push((leaders, vec![Fact::DeposedAfterRequest { leaders, refused, shortest_ms, longest_ms }]));
    }
    let unheard = depositions.len() - silences.len();
    if unheard >= OFTEN {
        groups.push((unheard, vec![Fact::DeposedUnheard { leaders: unheard }]));
    }

    let (servers, majority) = (record.wait.group_size, Quorum::majority(record.wait.group_size));
    let has_led =
        |one: &Election| record.reigns.iter().any(|reign| (reign.leader, reign.term) == (one.candidate, one.term));
    let lost = Vec::from_iter(record.elections.iter().filter(|election| !has_led(election)));
    let with_majority = lost.iter().filter(|election| election.votes.len() >= majority).count();
    if with_majority >= OFTEN || with_majority > 0 && record.reigns.is_empty() {
        groups.push((with_majority, vec![Fact::MajorityWithoutLeading { elections: with_majority }]));
    } else if let Some(votes) =
        lost.iter().map(|election| election.votes.len()).max().filter(|_| record.reigns.is_empty())
    {
        groups.push((lost.len(), vec![Fact::MostVotes { votes, servers }]));
    }
    groups.order_by_key(|(count, _)| std::cmp::Reverse(*count));
    // A lossy network also deposes the leader of a correct solution now and then.
    if groups.first().is_some_and(|(count, _)| *count > 1) {
        groups.retain(|(count, _)| *count > 1);
    }
    groups.into_iter().flat_map(|(_, facts)| facts).collect()
}

/// Returns the shortest and the longest silence in milliseconds.
fn range(silences: &[(Duration, bool)]) -> Option<[u64; 2]> {
    let times = silences.iter().map(|(silence, _)| millis(*silence));
    Some([times.clone().min()?, times.max()?])
}
