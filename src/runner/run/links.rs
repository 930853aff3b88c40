//! Links two findings of a run if their evidence shares a message, an entry or a restart.
//!
//! Coming later proves nothing, and neither does a common subject. Findings without a link stay apart, unless their replays
//! lead to the same wrong step.

use std::time::Duration;

use super::data::{DataRef, TaintedData};
use super::outcome::Finding;
use super::run_result::Run;
use crate::sim::evidence::Fact;
use crate::tester::cluster::Check;
use crate::tester::lab::TestInfo;
use crate::tester::rules::RuleTopic::{Applying, Persistence, Progress, Service, Sizes, Traffic};
use crate::tester::rules::{FindingRank, properties};

/// The longest time for which a check waits for a leader or a command, and the same for the check `wait`.
const LONGEST_CHECK: Duration = Duration::from_secs(12);
const LONGEST_WAIT: Duration = Duration::from_secs(32);

/// Returns the last finding before the one at `place` that has a link to it.
pub(in crate::runner) fn parent(findings: &[&Finding], place: usize, test: &TestInfo) -> Option<usize> {
    let effect = findings[place];
    let can_explain = |cause: &Finding| {
        // Too many messages only explain too many messages.
        let is_only_traffic = cause.is_about(Traffic) && !effect.is_about(Traffic);
        // A service can skip such a message, and a call can go to another group. Only a replay shows whether it has reached a result.
        let needs_replay = misleads_service(cause, effect) && !effect.is_panic();
        !is_only_traffic && !needs_replay
    };
    predecessor(findings, place, test, can_explain)
}

/// Returns the findings of a run that follow from `cause`, directly or through others.
pub(crate) fn consequences<'a>(run: &'a Run, cause: &Finding, test: &TestInfo) -> Vec<&'a Finding> {
    let findings = Vec::from_iter(run.findings());
    let follows = |place: &usize| {
        let chain = std::iter::successors(Some(*place), |place| parent(&findings, *place, test));
        chain.take(findings.len()).skip(1).any(|place| findings[place] == cause)
    };
    (0..findings.len()).filter(follows).map(|place| findings[place]).collect()
}

/// Like [`parent`], among the findings that `is_wanted` accepts.
pub(super) fn predecessor(
    findings: &[&Finding],
    place: usize,
    test: &TestInfo,
    is_wanted: impl Fn(&Finding) -> bool,
) -> Option<usize> {
    let effect = findings[place];
    // A deadlock is only recognised when the run ends. Its server answers no message.
    if effect.is_about(Progress)
        && let Some(deadlock) = findings.iter().position(|finding| finding.is_blockage())
    {
        return Some(deadlock);
    }
    // At the same instant, a step that is wrong by itself comes first, and a check comes last.
    let order = |place: usize| {
        let rule = properties(&findings[place].rule);
        (findings[place].at, rule.is_none(), rule.is_some_and(|rule| !rule.is_at_once), place)
    };
    let is_cause = |cause: &Finding| {
        let is_error = properties(&cause.rule).is_some() && cause.rank_in(test) != FindingRank::Warning;
        is_error
            && is_wanted(cause)
            && !effect.is_blockage()
            && (share_data(cause, effect) || restates(cause, effect) || misleads_service(cause, effect))
    };
    let earlier = (0..findings.len()).filter(|other| order(*other) < order(place));
    earlier.filter(|other| is_cause(findings[*other])).max_by_key(|other| order(*other))
}

fn share_data(cause: &Finding, effect: &Finding) -> bool {
    // A server that has not saved its state goes on correctly, until it restarts.
    let is_unsaved = |finding: &Finding| properties(&finding.rule).is_some_and(|rule| rule.subjects == [Persistence]);
    let can_link = |datum: &DataRef| match datum {
        DataRef::Saved(..) => true,
        _ if is_unsaved(cause) || is_unsaved(effect) => false,
        DataRef::Deliveries(_) => true,
        _ => !datum.is_local() || cause.at == effect.at,
    };
    let tainted = Vec::from_iter(cause.data().into_iter().filter(can_link));
    let damage = TaintedData { data: &tainted, since: cause.at.unwrap_or_default(), repaired: None };
    damage.reaches(&effect.data(), effect.at.unwrap_or_default()).is_some()
}

/// A service relies on what Raft delivers. After a wrong message, its results and its panics prove nothing about its own code.
fn misleads_service(cause: &Finding, effect: &Finding) -> bool {
    let is_of_call = [Check::Answer, Check::Count].iter().any(|check| effect.rule == check.name());
    // A stored finding comes without its sources, so only the usual name tells the folder of Raft. A service can have any.
    let place = effect.place.as_deref().unwrap_or_default();
    let folder = place.split('/').next().unwrap_or_default().trim_end_matches(|letter: char| letter.is_ascii_digit());
    let is_in_service = place.contains(".go:") && folder != "raft";
    let has_panicked =
        effect.is_panic() && is_in_service && effect.servers.iter().any(|own| cause.servers.contains(own));
    cause.is_about(Applying) && (effect.is_about(Service) || is_of_call || has_panicked)
}

/// Returns whether both findings measure the same thing: all messages, the saved bytes, one wait, or the replies about one key.
fn restates(rule: &Finding, other: &Finding) -> bool {
    let are_about = |subject| rule.is_about(subject) && other.is_about(subject);
    let longest = if other.rule == Check::Wait.name() { LONGEST_WAIT } else { LONGEST_CHECK };
    let is_one_wait = rule.at.zip(other.at).is_some_and(|(first, second)| second.since(first) <= longest);
    let still_holds = rule.recovered.is_none_or(|recovered| Some(recovered) >= other.at);
    let has_own_cause = other.evidence.iter().any(|fact| matches!(fact, Fact::StartReturnedNoIndex { .. }));
    are_about(Traffic)
        || are_about(Sizes)
        || (are_about(Progress) && is_one_wait && still_holds && !has_own_cause)
        || (rule.is_about(Service) && other.is_result_of_service() && share_key(rule, other))
}

/// A result without a key, such as a count or a configuration, depends on the whole state of its service.
fn share_key(cause: &Finding, effect: &Finding) -> bool {
    let [tainted, used] = [cause, effect].map(Finding::keys);
    let damage = TaintedData { data: &tainted, since: cause.at.unwrap_or_default(), repaired: None };
    tainted.is_empty() || used.is_empty() || damage.reaches(&used, effect.at.unwrap_or_default()).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::base::{Incarnation, Instant, ServerId};
    use crate::sim::evidence::SenderClaim;
    use crate::sim::trace::{RpcCall, RpcKind};
    use crate::tester::lab::{Edition, Lab};

    const S0: Incarnation = Incarnation { server: ServerId::new_const(0), life: 1 };
    const AT: Instant = Instant::START;

    fn are_linked(cause: &Finding, effect: Finding) -> bool {
        let cause = Finding { at: Some(AT), ..cause.clone() };
        let effect = Finding { at: Some(Instant::from_millis(900)), ..effect };
        let lab = Lab::course(Edition::To2023);
        let test = lab.tests().find(|test| test.info.name == "figure8").expect("the course has this test");
        parent(&[&cause, &effect], 1, &test.info).is_some()
    }

    #[test]
    fn unsaved_vote_only_matters_after_a_restart() {
        let call =
            RpcCall { number: 1, name: "RequestVote", kind: RpcKind::RequestVote, from: S0, to: S0.server }.into();
        let said =
            Fact::MessageSaid { server: S0, is_answer: true, call, at: AT, claim: SenderClaim::Vote(S0.server, 1) };
        let saved = Fact::SavedByThen { term: 1, voted_for: None, base_index: 0, last_index: None };
        let unsaved = Finding::new("durable before visible", vec![said, saved]);
        let vote = |life| Fact::Vote { voter: Incarnation { life, ..S0 }, candidate: S0.server, term: 1, at: AT };
        assert!(are_linked(&unsaved, Finding::new("vote uniqueness", vec![vote(1), vote(2)])));
        assert!(!are_linked(&unsaved, Finding::new("vote uniqueness", vec![vote(1), vote(1)])));
    }

    #[test]
    fn early_commit_only_explains_its_own_entry() {
        let commit =
            Finding::new("commit certificate", vec![Fact::LeaderCommitted { at: AT, leader: S0, term: 1, index: 4 }]);
        let lost = |index| {
            let led = Fact::LedWithoutCommitted { at: AT, leader: S0, term: 3, entry: None, last_index: 1 };
            Finding::new("leader completeness", vec![Fact::CommittedInEarlierTerm { term: 1, index }, led])
        };
        assert!(are_linked(&commit, lost(4)));
        assert!(!are_linked(&commit, lost(9)));
        assert!(!are_linked(&commit, Finding::new("one", vec![])));
    }

    #[test]
    fn only_a_replay_links_a_wrong_delivery_to_a_result() {
        for cause in ["state machine safety", "apply order"] {
            assert!(!are_linked(&Finding::new(cause, vec![]), Finding::new("stale read", vec![])), "{cause}");
        }
    }

    #[test]
    fn wrong_delivery_explains_a_panic_in_any_folder_but_that_of_raft() {
        let delivery = Finding { servers: vec![S0.server], ..Finding::new("apply order", vec![]) };
        let explains_panic_at = |place: &str| {
            let (who, place) = (S0.to_string(), place.to_owned());
            let panicked = Fact::Panicked { who, restarted: false, place: place.clone(), message: String::new() };
            let panic = Finding::new("panic", vec![panicked]);
            are_linked(&delivery, Finding { servers: vec![S0.server], place: Some(place), ..panic })
        };
        for place in ["kvraft1/rsm/rsm.go:9", "shardkv/server.go:9", "replica/replica.go:9", "raftkv/server.go:9"] {
            assert!(explains_panic_at(place), "{place}");
        }
        for place in ["raft/raft.go:9", "raft1/raft.go:9"] {
            assert!(!explains_panic_at(place), "{place}");
        }
    }

    #[test]
    fn wrong_result_only_explains_others_of_its_key() {
        let twice = Finding::new("exactly once", vec![Fact::TookEffectTwice { key: "a".to_owned() }]);
        let stale = |key: &str| Finding::new("stale read", vec![Fact::StaleRead { key: key.to_owned() }]);
        assert!(are_linked(&twice, stale("a")));
        assert!(!are_linked(&twice, stale("b")));
        assert!(are_linked(&twice, Finding::new("count", vec![])));
    }

    #[test]
    fn needless_election_only_explains_a_failure_before_the_servers_have_recovered() {
        let election =
            |millis| Finding { recovered: Some(Instant::from_millis(millis)), ..Finding::new("stable leader", vec![]) };
        assert!(are_linked(&election(1_000), Finding::new("one", vec![])));
        assert!(!are_linked(&election(800), Finding::new("one", vec![])));
    }

    #[test]
    fn fast_heartbeats_only_explain_traffic() {
        let follows = |rule| are_linked(&Finding::new("heartbeat rate", vec![]), Finding::new(rule, vec![]));
        assert_eq!(["RPC count", "idle traffic", "one", "panic"].map(follows), [true, true, false, false]);
        assert!(!are_linked(&Finding::new("repeated request", vec![]), Finding::new("completion", vec![])));
    }
}
