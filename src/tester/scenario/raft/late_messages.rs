//! Part 2X: messages that arrive very late.
//!
//! These tests find logs that an old append shortens, old votes and snapshots that count as new, and leaders that
//! believe old replies. The course delays requests by at most 26 ms and replies by at most 2.2 s, and never
//! duplicates a message.

use std::time::Duration;

use super::log::check_not_committed;
use crate::sim::base::ServerId;
use crate::sim::evidence::Fact;
use crate::sim::net::MessageFilter;
use crate::sim::trace::RpcKind;
use crate::sim::trace::fault_targets::FaultTarget;
use crate::tester::cluster::{HoldGuard, Retry, Step};
use crate::tester::scenario::Tester;
use crate::tester::scenario::steering::{
    all_agree, once_in, pause, prefer, revive, revive_all, submit_everywhere, submit_many,
};

/// The test keeps copies of all requests across crashes, elections and snapshots, and delivers them again at any
/// time. It delays some replies for just as long.
pub(in crate::tester::scenario) async fn late_messages(t: Tester) -> Step {
    let copies = t.cluster().copy(MessageFilter::REQUESTS);
    let mut replies = None;
    all_agree(&t).await?;
    for _ in 0..t.parameter("rounds") {
        submit_everywhere(&t, t.random(|random| random.between(0..=8))).await;
        pause(&t, 0..=150).await;
        harm_someone(&t);
        submit_everywhere(&t, t.random(|random| random.between(0..=4))).await;
        if once_in(&t, 3) {
            replies = once_in(&t, 2).then(|| t.cluster().hold(MessageFilter::REPLIES.to(t.random_server())));
        }
        pause(&t, 0..=900).await;
        deliver_late(&t, &copies).await;
        revive(&t, t.random_server())?;
    }
    drop(replies);
    revive_all(&t)?;
    all_agree(&t).await?;
    drop(copies);
    all_agree(&t).await?;
    all_agree(&t).await
}

/// Cuts off or crashes the leader or a random server. Sometimes does nothing.
fn harm_someone(t: &Tester) {
    let leader = t.servers().find(|server| t.state(*server).is_some_and(|state| state.is_leader));
    let victim = leader.filter(|_| once_in(t, 2)).unwrap_or_else(|| t.random_server());
    match t.random(|random| random.below(3)) {
        0 => t.disconnect(victim),
        1 => t.crash(victim),
        _ => {}
    }
}

/// Delivers some of the copies in any order. Sometimes harms a server right afterwards, before the leader can repair
/// the effects.
async fn deliver_late(t: &Tester, copies: &HoldGuard) {
    let some = t.random(|random| random.between(1..=10));
    copies.release(|_| once_in(t, some));
    t.sleep(Duration::from_millis(1)).await;
    if once_in(t, 3) {
        harm_someone(t);
    }
}

/// Number of entries in a tail that one follower stores, and that other entries replace later.
const TAIL: u64 = 30;

/// The time in which a leader sends its entries, even if it waits for its next heartbeat.
const HEARTBEATS: Duration = Duration::from_millis(250);

/// A leader receives replies from its earlier leadership after the follower's log has been cut, and it received others
/// at the time. If it still believes them, it commits an entry that only two of five servers have.
pub(in crate::tester::scenario) async fn stale_replies(t: Tester) -> Step {
    t.one(t.random_command(), 5, Retry::Allowed).await?;
    let leader = t.check_one_leader().await?;
    let follower = t.after(leader, 1);
    let others = [t.after(leader, 2), t.after(leader, 3), t.after(leader, 4)];
    let replies = store_tail(&t, leader, follower, &others).await;
    replace_tail(&t, [leader, follower], &others).await?;

    // The old leader leads again. Only one other follower can receive its appends.
    let leads_again = prefer(&t, leader).await;
    t.note_aim(FaultTarget::LeaderAgain, leads_again);
    if leads_again {
        [follower, others[1], others[2]].iter().for_each(|server| t.disconnect(*server));
        let started = t.submit(leader, t.random_command()).await;
        t.sleep_elections(1).await;
        replies.release_all();
        t.sleep_elections(1).await;
        if let Some(started) = started {
            check_not_committed(&t, started.index, Fact::OnlyMinorityCanHaveIt {})?;
        }
    }
    drop(replies);
    revive_all(&t)?;
    all_agree(&t).await
}

/// Replicates a tail from the leader to only one follower. The leader receives the replies for the first half of the tail.
/// Returns the replies for the second half, which are held back.
async fn store_tail(t: &Tester, leader: ServerId, follower: ServerId, others: &[ServerId]) -> HoldGuard {
    others.iter().for_each(|server| t.disconnect(*server));
    let answers = MessageFilter::REPLIES.of(RpcKind::AppendEntries).from(follower).to(leader);
    submit_many(t, leader, TAIL / 2).await;
    t.sleep(HEARTBEATS).await;
    let mut replies = t.cluster().hold(answers);
    submit_many(t, leader, TAIL / 2).await;
    t.sleep_elections(1).await;
    replies.stop();
    replies
}

/// The other servers commit another entry, which replaces the tail.
async fn replace_tail(t: &Tester, pair: [ServerId; 2], others: &[ServerId]) -> Step {
    pair.iter().for_each(|server| t.disconnect(*server));
    others.iter().for_each(|server| t.connect(*server));
    t.one(t.random_command(), others.len(), Retry::Allowed).await?;
    pair.iter().for_each(|server| t.connect(*server));
    all_agree(t).await
}
