//! Common helpers of the directed scenarios in part 2X. They wait for a situation, or try to create one. A test
//! cannot force a schedule on a Raft from outside. If a situation does not arise, the scenario skips that part.

use std::time::Duration;

use super::Tester;
use super::raft::persistence::restart;
use super::trigger::Trigger;
use crate::sim::base::{Index, ServerId, Term};
use crate::sim::evidence::Fact;
use crate::sim::trace::{RpcKind, TraceEvent};
use crate::tester::cluster::library::Feature;
use crate::tester::cluster::{Check, Paused, Retry, SNAPSHOT_INTERVAL, Step};
use crate::tester::rules::CATCH_UP_BOUND;

/// How long a majority that can communicate may take to elect a leader, according to the lab.
const ELECTION_BOUND: Duration = Duration::from_secs(5);

/// How long a leader may take to step down when it can learn of a higher term. It should do so at once. But if a
/// reply is the first message with the higher term, it may first have to send its next heartbeat.
const STEP_DOWN_BOUND: Duration = Duration::from_secs(2);

/// How often a test tries to bring a situation about.
pub(super) const TRIES: usize = 3;

/// Waits until `condition` holds, and checks it every 5 ms. Returns whether it holds within `limit`.
pub(super) async fn until(t: &Tester, limit: Duration, mut condition: impl FnMut() -> bool) -> bool {
    let end = t.now() + limit;
    while !condition() {
        if t.now() >= end {
            return false;
        }
        t.sleep(Duration::from_millis(5)).await;
    }
    true
}

/// Returns the term of a server, or 0 if it is down or paused.
pub(super) fn term_of(t: &Tester, server: ServerId) -> Term {
    t.state(server).map_or(0, |state| state.term)
}

fn leads(t: &Tester, server: ServerId, beyond: Term) -> bool {
    t.state(server).is_some_and(|state| state.is_leader && state.term > beyond)
}

/// Waits until one of these servers is the leader in a term higher than `beyond`, and returns it. The servers must be
/// a majority and be able to communicate.
///
/// # Errors
/// If there is no such leader within five seconds, the lab's limit.
pub(super) async fn elected_among(t: &Tester, servers: &[ServerId], beyond: Term) -> Step<ServerId> {
    let elected = || servers.iter().copied().find(|server| leads(t, *server, beyond));
    until(t, ELECTION_BOUND, || elected().is_some()).await;
    match elected() {
        Some(leader) => Ok(leader),
        None => {
            let terms = servers.iter().map(|server| (*server, term_of(t, *server))).collect();
            let (seconds, servers) = (ELECTION_BOUND.as_secs(), servers.to_vec());
            let evidence = Fact::NoneOfMajorityLed { seconds, servers: servers.clone(), beyond, terms };
            t.fail_check(Check::Election, servers, vec![evidence])
        }
    }
}

/// Checks that the deposed leader of `term` steps down. From now on, it can learn of a higher term.
///
/// Returns false if a library has told it of none. The limit only begins with such a message.
pub(super) async fn check_steps_down(t: &Tester, leader: ServerId, term: Term) -> Step<bool> {
    let deposed = || t.state(leader).is_none_or(|state| !state.is_leader || state.term > term);
    if t.profile().ignores_old_terms {
        let told = Trigger::new(t, 1, move |event| told_of_term_after(term, event).filter(|server| *server == leader));
        if !until(t, STEP_DOWN_BOUND, || told.has_fired() || deposed()).await {
            return Ok(false);
        }
    }
    let met = until(t, STEP_DOWN_BOUND, deposed).await;
    t.require(met, Check::StepDown, &[leader], || Fact::StillLeads {
        leader,
        term,
        seconds: STEP_DOWN_BOUND.as_secs(),
    })?;
    Ok(true)
}

/// Returns the receiver of a message with a higher term. A leader with a lease may ignore requests for votes (§6).
fn told_of_term_after(term: Term, event: &TraceEvent<'_>) -> Option<ServerId> {
    match *event {
        TraceEvent::RequestDelivered { call, description, .. } if call.kind != RpcKind::RequestVote => {
            (description.term() > Some(term)).then_some(call.to)
        }
        TraceEvent::ReplyDelivered { call, description, .. } => {
            (description.term() > Some(term)).then_some(call.from.server)
        }
        _ => None,
    }
}

/// What came of the attempt to get a server elected.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ElectionAttempt {
    Won,
    /// It began elections, but others refused it, perhaps for its old log.
    Lost,
    NotBegun,
}

/// Tries to get `server` elected, which must be up and connected. Returns whether it is the leader afterwards.
pub(super) async fn prefer(t: &Tester, server: ServerId) -> bool {
    nominate(t, server).await == ElectionAttempt::Won
}

/// Pauses all other servers until `server` has requested votes in a term that they cannot reach at once.
pub(super) async fn nominate(t: &Tester, server: ServerId) -> ElectionAttempt {
    let leads = || t.state(server).is_some_and(|state| state.is_leader);
    let mut result = ElectionAttempt::NotBegun;
    for _ in 0..3 {
        if leads() {
            break;
        }
        // With pre-votes, its term would not rise.
        if t.offers(Feature::Transfers) {
            t.cluster().transfer_leadership(server);
            until(t, Duration::from_millis(500), leads).await;
            continue;
        }
        let before = term_of(t, server);
        let others: Vec<Paused> =
            t.servers().filter(|other| *other != server).map(|other| t.cluster().pause(other)).collect();
        until(t, ELECTION_BOUND, || term_of(t, server) >= before + 3).await;
        if term_of(t, server) > before {
            result = ElectionAttempt::Lost;
        }
        drop(others);
        until(t, Duration::from_millis(500), leads).await;
    }
    if leads() { ElectionAttempt::Won } else { result }
}

/// Starts a server if it is down, and connects it.
pub(super) fn revive(t: &Tester, server: ServerId) -> Step {
    if t.is_running(server) {
        t.connect(server);
        return Ok(());
    }
    restart(t, server)
}

/// Starts all servers that are down, and connects all servers.
pub(super) fn revive_all(t: &Tester) -> Step {
    t.servers().try_for_each(|server| revive(t, server))
}

/// Submits commands to all servers, like a client that does not know the leader.
pub(super) async fn submit_everywhere(t: &Tester, commands: u64) {
    for _ in 0..commands {
        for server in t.servers() {
            t.submit(server, t.random_command()).await;
        }
    }
}

/// Submits several commands to one server at once.
pub(super) async fn submit_many(t: &Tester, server: ServerId, commands: u64) {
    for _ in 0..commands {
        t.submit(server, t.random_command()).await;
    }
}

/// Submits a command, and waits until all servers have applied it.
pub(super) async fn all_agree(t: &Tester) -> Step {
    t.one(t.random_command(), t.servers().count(), Retry::Allowed).await?;
    Ok(())
}

/// Commits commands on all servers, until their services take a snapshot after so many more.
pub(super) async fn commit_until_snapshot_in(t: &Tester, commands: Index) -> Step {
    for _ in 0..SNAPSHOT_INTERVAL {
        let index = t.one(t.random_command(), t.servers().count(), Retry::Allowed).await?;
        if (index + commands + 1).is_multiple_of(SNAPSHOT_INTERVAL) {
            break;
        }
    }
    Ok(())
}

/// Submits nothing until there is a leader, and all servers have applied as much as it has. If they do not, the wait is
/// long enough for the rules to report that. A new command would repair many mistakes.
pub(super) async fn await_catch_up(t: &Tester) {
    let has_leader = || newest_leader(t).is_some();
    let has_caught_up = || {
        newest_leader(t)
            .is_some_and(|leader| t.servers().all(|server| t.last_applied(server) >= t.last_applied(leader)))
    };
    if until(t, ELECTION_BOUND, has_leader).await {
        until(t, CATCH_UP_BOUND + Duration::from_secs(1), has_caught_up).await;
    }
}

pub(super) fn newest_leader(t: &Tester) -> Option<ServerId> {
    let leaders = t.servers().filter(|server| t.state(*server).is_some_and(|state| state.is_leader));
    leaders.max_by_key(|leader| term_of(t, *leader))
}

/// Returns true with a probability of one in `times`.
pub(super) fn once_in(t: &Tester, times: u64) -> bool {
    t.random(|random| random.chance(1, times))
}

/// Waits for a random time in this range, in ms.
pub(super) async fn pause(t: &Tester, millis: std::ops::RangeInclusive<u64>) {
    let pause = t.random(|random| random.millis(millis));
    t.sleep(pause).await;
}
