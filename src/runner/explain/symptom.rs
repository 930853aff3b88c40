//! The first wrong step that the evidence of a finding names.
//!
//! Evidence also names correct steps, such as the first of two votes. And some rules only report when a server has
//! misbehaved for a while. So the wrong step is not always the earliest or the latest one in the evidence.

use crate::base::{ClientId, Instant, ServerId};
use crate::fact::internal::Fact;
use crate::oracle::properties;
use crate::runner::run::outcome::{Finding, Outcome};
use crate::trace::internal::{ClientMessage, Event, Subject};

/// A step in which a server has visibly done something wrong.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Symptom {
    /// The step is the last one of the culprit up to this instant.
    until: Instant,
    culprit: Culprit,
    pub(super) kind: Kind,
}

/// How a wrong step relates to the mistake.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    /// The step is the mistake, and fails the run by itself.
    Mistake,
    /// The step begins a behaviour that only fails the run if it lasts.
    Beginning,
    /// The step fails the run by itself, but can follow from an older mistake.
    Consequence,
}

#[derive(Clone, PartialEq, Eq, Debug)]
enum Culprit {
    /// One of these servers.
    Among(Vec<ServerId>),
    /// The server that answers this client.
    Answers(ClientId),
    /// Any server, or the tester.
    Unknown,
}

impl Symptom {
    /// Returns the first wrong step of a run. Returns none unless a rule was broken, or a server has panicked.
    pub(super) fn of(outcome: &Outcome) -> Option<Symptom> {
        let Finding { rule, at, servers, evidence, .. } = outcome.finding()?;
        let last = |kind| Some(Symptom { until: (*at)?, culprit: Culprit::Among(servers.clone()), kind });
        match outcome {
            Outcome::Panicked(_) => last(Kind::Mistake),
            Outcome::Violated(_) if properties(rule).is_some_and(|rule| rule.is_at_once) => last(Kind::Mistake),
            Outcome::Violated(_) => beginning(evidence)
                .or_else(|| standstill(evidence, (*at)?))
                .or_else(|| wrong_read(evidence))
                .or_else(|| last(Kind::Consequence)),
            _ => None,
        }
    }

    /// Returns whether an event can belong to the step. The last such event does.
    pub(super) fn can_be(&self, at: Instant, event: &Event<'_>) -> bool {
        let is_of_culprit = match (&self.culprit, event) {
            (Culprit::Among(servers), _) => servers.iter().any(|server| event.subject() == Subject::Server(*server)),
            (Culprit::Answers(client), Event::Client { call, message: ClientMessage::Answered { .. } }) => {
                call.from == *client
            }
            (Culprit::Answers(_), _) => false,
            (Culprit::Unknown, _) => true,
        };
        is_of_culprit && at <= self.until
    }
}

/// Returns the step in which a leader began to send too much, or too little.
fn beginning(evidence: &[Fact]) -> Option<Symptom> {
    let (leader, until) = match *evidence {
        [Fact::TooManyHeartbeats { leader, first, .. }, ..]
        | [Fact::TooManyIdleRequests { leader, first, .. }, ..]
        | [Fact::RepeatedAppend { leader, first, .. }, ..] => (leader, first),
        [Fact::SentSnapshot { leader, at, .. }, Fact::SentSnapshotAgain { .. }, ..]
        | [Fact::BecameLeader { leader, at, .. }, Fact::SentNothing { .. }, ..] => (leader, at),
        _ => return None,
    };
    Some(Symptom { until, culprit: Culprit::Among(vec![leader.server]), kind: Kind::Beginning })
}

/// Returns the last step before the period without progress that a rule has reported at `at`.
fn standstill(evidence: &[Fact], at: Instant) -> Option<Symptom> {
    let seconds = evidence.iter().find_map(|fact| match *fact {
        Fact::StoppedApplying { seconds, .. } | Fact::StillNobodyServes { seconds, .. } => Some(seconds),
        _ => None,
    })?;
    let until = Instant::from_micros(at.as_micros().saturating_sub(seconds * 1_000_000));
    Some(Symptom { until, culprit: Culprit::Unknown, kind: Kind::Beginning })
}

/// Returns the step in which a server answered the read that completes a contradiction.
fn wrong_read(evidence: &[Fact]) -> Option<Symptom> {
    let reads = evidence.iter().filter_map(Fact::read_operation).filter_map(|read| Some((read.returned?, read.client)));
    let (until, client) = reads.max_by_key(|(returned, _)| *returned)?;
    Some(Symptom { until, culprit: Culprit::Answers(client), kind: Kind::Consequence })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::Incarnation;

    const S1: Incarnation = Incarnation { server: ServerId::new_const(1), life: 1 };

    /// Returns the instant in ms and the kind of the symptom, if a rule reports this evidence after 12 s.
    fn symptom(rule: &str, evidence: Vec<Fact>) -> Option<(u64, Kind)> {
        let (at, servers) = (Some(Instant::from_millis(12_000)), vec![S1.server]);
        let symptom = Symptom::of(&Outcome::Violated(Finding { at, servers, ..Finding::new(rule, evidence) }))?;
        Some((symptom.until.as_micros() / 1_000, symptom.kind))
    }

    fn elected(millis: u64) -> Fact {
        Fact::BecameLeader { leader: S1, term: 1, at: Instant::from_millis(millis) }
    }

    #[test]
    fn first_of_two_contradicting_steps_is_not_blamed() {
        let vote = |millis| Fact::Vote { voter: S1, candidate: S1.server, term: 1, at: Instant::from_millis(millis) };
        assert_eq!(symptom("vote uniqueness", vec![vote(300), vote(12_000)]), Some((12_000, Kind::Mistake)));
        assert_eq!(symptom("election safety", vec![elected(300), elected(12_000)]), Some((12_000, Kind::Consequence)));
    }

    #[test]
    fn silence_begins_with_the_election() {
        let silent = Fact::SentNothing { millis: 50, servers: vec![] };
        assert_eq!(symptom("first heartbeat", vec![elected(300), silent]), Some((300, Kind::Beginning)));
    }

    #[test]
    fn standstill_begins_long_before_it_is_reported() {
        assert_eq!(
            symptom("catch-up", vec![Fact::StoppedApplying { server: S1.server, index: 3, seconds: 10 }]),
            Some((2_000, Kind::Beginning))
        );
    }
}
