//! Part 2X: snapshots in larger clusters, slow snapshots, and late snapshots.
//!
//! These tests find servers that discard the entries after a snapshot, that return to an older state, or that do not
//! treat a snapshot as a message from the leader. Part 2D of the course has three servers, and its snapshots are
//! never late.

use std::time::Duration;

use super::persistence::restart;
use crate::sim::base::{Quorum, ServerId};
use crate::sim::net::MessageFilter;
use crate::sim::net::rules::Lose;
use crate::sim::trace::fault_targets::FaultTarget;
use crate::sim::trace::{Description, RpcKind, SlowPart, TraceEvent};
use crate::tester::cluster::{Retry, Step};
use crate::tester::scenario::Tester;
use crate::tester::scenario::steering::{
    all_agree, commit_until_snapshot_in, newest_leader, once_in, pause, prefer, revive, revive_all, submit_everywhere,
    submit_many, term_of, until,
};
use crate::tester::scenario::trigger::{PATIENCE, Trigger};

const SNAPSHOTS: MessageFilter = MessageFilter::REQUESTS.of(RpcKind::InstallSnapshot);
const APPENDS: MessageFilter = MessageFilter::REQUESTS.of(RpcKind::AppendEntries);

/// Long enough for a message to arrive, for the next heartbeat, and for a leader to send what a follower needs.
const MOMENT: Duration = Duration::from_millis(5);
const HEARTBEAT: Duration = Duration::from_millis(150);
const SENDING: Duration = Duration::from_secs(1);

/// In each round, a minority of servers is cut off or down, while the others commit commands and compact their logs.
/// Messages are lost, except when the servers must agree.
pub(in crate::tester::scenario) async fn many_snapshots(t: Tester) -> Step {
    let servers = t.servers().count();
    t.cluster().slow_services(Duration::from_millis(2));
    all_agree(&t).await?;
    for _ in 0..t.parameter("rounds") {
        for _ in 0..servers / 2 {
            let victim = t.random_server();
            if once_in(&t, 2) { t.crash(victim) } else { t.disconnect(victim) }
        }
        t.set_reliable(false);
        for _ in 0..3 {
            submit_everywhere(&t, t.random(|random| random.between(1..=5))).await;
            pause(&t, 50..=300).await;
        }
        t.set_reliable(true);
        t.one(t.random_command(), Quorum::majority(servers), Retry::Allowed).await?;
        if once_in(&t, 4) {
            revive(&t, t.random_server())?;
            pause(&t, 0..=300).await;
        }
        revive_all(&t)?;
    }
    all_agree(&t).await
}

/// A follower that is far behind receives only snapshots, and receives them late.
pub(in crate::tester::scenario) async fn slow_snapshots(t: Tester) -> Step {
    let follower = fall_behind(&t).await?;
    let snapshots = t.cluster().hold(SNAPSHOTS.to(follower));
    restart(&t, follower)?;
    // Some leaders only send their snapshot after the follower has refused their entries.
    until(&t, PATIENCE, || !snapshots.is_empty()).await;
    let appends = t.cluster().hold(APPENDS.to(follower));
    let slow = t.random(|random| random.between(50..=600));
    for _ in 0..6 {
        pause(&t, slow..=slow + 100).await;
        t.note_aim(FaultTarget::SlowSnapshot, !snapshots.is_empty());
        snapshots.release_first();
    }
    drop((snapshots, appends));
    all_agree(&t).await?;
    all_agree(&t).await
}

/// A snapshot arrives again after the follower has acknowledged later entries. Then the leader crashes, and only the
/// follower has these entries.
pub(in crate::tester::scenario) async fn late_snapshot(t: Tester) -> Step {
    let follower = fall_behind(&t).await?;
    let copies = t.cluster().copy(SNAPSHOTS.to(follower));
    restart(&t, follower)?;
    all_agree(&t).await?;
    let leader = t.check_one_leader().await?;
    t.note_aim(FaultTarget::SnapshotAgain, leader != follower && !copies.is_empty());
    if leader != follower {
        let third = t.servers().find(|server| ![leader, follower].contains(server)).unwrap_or(follower);
        t.disconnect(third);
        for _ in 0..t.random(|random| random.between(1..=5)) {
            t.one(t.random_command(), 2, Retry::Allowed).await?;
        }
        copies.release_all();
        t.sleep(Duration::from_millis(1)).await;
        t.crash(leader);
        t.connect(third);
        t.one(t.random_command(), 2, Retry::Allowed).await?;
        restart(&t, leader)?;
    }
    drop(copies);
    all_agree(&t).await?;
    let follower = t.after(t.check_one_leader().await?, 1);
    t.cluster().stop_snapshots(follower);
    for aim in [FaultTarget::SnapshotOfStoredEntries, FaultTarget::OvertakenSnapshot] {
        for obstacle in [Obstacle::HeldRequests, Obstacle::HeldReplies, Obstacle::LostReplies] {
            let has_arisen = needless_snapshot(&t, follower, obstacle, aim == FaultTarget::OvertakenSnapshot).await?;
            t.note_aim(aim, has_arisen);
            all_agree(&t).await?;
            if has_arisen {
                break;
            }
        }
    }
    Ok(())
}

/// What makes a leader believe that a follower lacks entries. Each one only works for some leaders.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Obstacle {
    /// The entries only arrive when the snapshot is on its way. Some leaders only send it after the follower has refused others.
    HeldRequests,
    /// The follower gets the entries at once. This suits a leader that sends nothing but snapshots after it has taken one.
    HeldReplies,
    /// For a leader that waits for each reply.
    LostReplies,
}

/// A follower gets entries, but the leader does not hear of that in time, and sends their snapshot. With `is_applied`, the
/// follower has applied the entries when the snapshot arrives. Otherwise, it has only stored them, and later ones that it
/// must keep. Returns whether this has worked.
async fn needless_snapshot(t: &Tester, follower: ServerId, obstacle: Obstacle, is_applied: bool) -> Step<bool> {
    // It can have won an election in an earlier try. It takes no snapshots, so it cannot send one.
    if t.check_one_leader().await? == follower && !prefer(t, t.after(follower, 1)).await {
        return Ok(false);
    }
    // Some leaders only send one request at a time, so the snapshot usually ends with the first command. But if replies are
    // lost, a slow service and more commands give the leader some heartbeats to tell its commit before it takes the snapshot.
    let (covered, pause) = if is_applied && obstacle == Obstacle::LostReplies { (5, HEARTBEAT) } else { (1, MOMENT) };
    commit_until_snapshot_in(t, covered).await?;
    let Some(leader) = newest_leader(t).filter(|leader| *leader != follower) else { return Ok(false) };
    let (term, before) = (term_of(t, follower), t.last_applied(follower));

    let replies = MessageFilter::REPLIES.of(RpcKind::AppendEntries).from(follower);
    let lost = (obstacle == Obstacle::LostReplies).then(|| t.cluster().add_fault(Lose::new(replies, None)));
    let entries = APPENDS.to(follower).with_entries();
    let mut held = t.cluster().hold(if obstacle == Obstacle::HeldRequests { entries } else { replies });
    let snapshots = t.cluster().hold(SNAPSHOTS.to(follower));
    let slow = t.cluster().slow_down(leader, SlowPart::Service, pause);
    let compacted = Trigger::new(t, 1, move |event| match *event {
        TraceEvent::SnapshotTaken { server, .. } => (server.server == leader).then_some(leader),
        _ => None,
    });
    submit_many(t, leader, covered + 2).await;
    compacted.wait().await;
    drop(slow);
    if obstacle == Obstacle::HeldRequests {
        // The follower must get the request that it refuses.
        held.stop();
    }
    let has_campaigned = || term_of(t, follower) != term;
    until(t, SENDING, || !snapshots.is_empty() || has_campaigned()).await;
    let mut _unanswered = None;
    if is_applied {
        drop((lost, held));
        until(t, SENDING, || t.last_applied(follower) > before + covered || has_campaigned()).await;
    } else if obstacle == Obstacle::HeldRequests {
        // The follower must not hear of the commit. Many leaders tell it as soon as it happens, or as soon as a reply arrives.
        _unanswered = Some(t.cluster().hold(replies));
        held.release(
            |sent| !matches!(sent.request, Description::AppendEntries { leader_commit, .. } if leader_commit > before),
        );
        t.sleep(MOMENT).await;
    }
    let has_arisen =
        !snapshots.is_empty() && !has_campaigned() && (t.last_applied(follower) >= before + covered) == is_applied;
    drop(snapshots);
    t.sleep(MOMENT).await;
    Ok(has_arisen)
}

/// Crashes a follower, and lets the others commit so much that it needs a snapshot to catch up. The follower is down
/// rather than cut off, so that its term stays old.
async fn fall_behind(t: &Tester) -> Step<ServerId> {
    all_agree(t).await?;
    let leader = t.check_one_leader().await?;
    let follower = t.after(leader, 1);
    t.crash(follower);
    for _ in 0..3 {
        submit_everywhere(t, t.random(|random| random.between(6..=12))).await;
        t.one(t.random_command(), 2, Retry::Allowed).await?;
    }
    Ok(follower)
}
