//! Lets a leader crash before it tells anybody of its last commit.
//!
//! Its successor has that entry, but cannot apply it before it commits an entry of its own term (§5.4.2). A service that
//! decides from its applied state, without a new entry, answers with an old value or waits for ever.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use super::round::TargetedRound;
use crate::sim::base::{ClientId, ServerId};
use crate::sim::net::MessageFilter;
use crate::sim::trace::{Description, RpcKind, TraceEvent};
use crate::tester::cluster::Step as Outcome;
use crate::tester::scenario::steering::{newest_leader, revive};
use crate::tester::scenario::steps::value::Text;
use crate::tester::scenario::tester::Tester;
use crate::tester::scenario::trigger::{PATIENCE, Trigger};

/// The time in which all followers hear from their leader.
const HEARTBEATS: Duration = Duration::from_millis(150);

impl TargetedRound<'_> {
    /// The last entry is a write, or with groups the arrival of a shard. Returns the successor at the instant of its election.
    pub(super) async fn hide_commit(&self) -> Outcome<Option<ServerId>> {
        let (player, gid) = (self.player, self.t.gid());
        self.await_rest().await?;
        if self.t.lab().has_groups() {
            let Some(shard) = player.choose_shard(|owner| owner != gid).await? else { return Ok(None) };
            self.lend(shard, gid);
            return crash_after_last_commit(&self.t).await;
        }
        let Some(key) = player.keys().first().copied() else {
            player.submit(1);
            return crash_after_last_commit(&self.t).await;
        };
        let client = ClientId::new(1);
        let written = Text(player.begin_write(key, client));
        let successor = crash_after_last_commit(&self.t).await?;
        player.begin_call(async move |player| player.read(key, Some(&written), client, None).await);
        Ok(successor)
    }

    /// The group gives a shard away, and its last entry of that move is hidden. The receiver believes that the move has ended.
    pub(super) async fn hide_departure(&self) -> Outcome<Option<ServerId>> {
        let (player, gid) = (self.player, self.t.gid());
        self.await_rest().await?;
        let Some(shard) = player.choose_shard(|owner| owner == gid).await? else { return Ok(None) };
        let others = Vec::from_iter(player.members().into_iter().filter(|other| *other != gid));
        self.lend(shard, player.pick(&others));
        crash_after_last_commit(&self.t).await
    }

    /// Waits for all open calls, because their entries would reveal the commit.
    async fn await_rest(&self) -> Outcome {
        self.player.await_calls().await?;
        self.t.sleep(HEARTBEATS).await;
        Ok(())
    }
}

/// Silences the leader whenever a majority has its newest entry. Nobody can tell which entry is the last one, so the silence
/// ends if the leader accepts another command before it is replaced. Returns the successor, if it lacks a commit.
pub(super) async fn crash_after_last_commit(t: &Tester) -> Outcome<Option<ServerId>> {
    let Some(leader) = newest_leader(t) else { return Ok(None) };
    let applied = Rc::new(RefCell::new(vec![0; t.servers().count()]));
    let indices = applied.clone();
    let _listening = t.listen(move |event| {
        if let TraceEvent::Applied { server, index, .. } = *event {
            indices.borrow_mut()[server.server.number()] = index;
        }
    });
    // Some services add entries all the time.
    let last_entry = t.now() + PATIENCE / 2;
    let mut has_command = accepted_or_replaced(t, leader).wait().await == Some(leader);
    while has_command && replicated(t, leader).wait().await.is_some() {
        let mut silence = t.cluster().hold(MessageFilter::REQUESTS.from(leader));
        let next = if t.now() < last_entry {
            accepted_or_replaced(t, leader)
        } else {
            Trigger::election(t, move |server| server != leader)
        };
        match next.wait().await {
            Some(successor) if successor != leader => {
                let is_unknown = applied.borrow()[leader.number()] > applied.borrow()[successor.number()];
                t.crash(leader);
                revive(t, leader)?;
                // The held requests tell of the commit, so they must wait until all servers are in the new term.
                silence.stop();
                let new_term = t.sleep(HEARTBEATS);
                drop(t.spawn(async move {
                    new_term.await;
                    drop(silence);
                }));
                return Ok(is_unknown.then_some(successor));
            }
            accepting => has_command = accepting.is_some(),
        }
    }
    Ok(None)
}

/// Fires with the leader when it accepts a command, or with another server when that server is elected.
fn accepted_or_replaced(t: &Tester, leader: ServerId) -> Trigger {
    Trigger::new(t, 1, move |event| match *event {
        TraceEvent::CommandAccepted { server, .. } if server.server == leader => Some(leader),
        TraceEvent::StateChanged { server, is_leader: true, .. } if server.server != leader => Some(server.server),
        _ => None,
    })
}

/// Fires when enough followers for a majority have received entries from the leader.
fn replicated(t: &Tester, leader: ServerId) -> Trigger {
    Trigger::new(t, (t.members().all().len() as u64 / 2).max(1), move |event| match *event {
        TraceEvent::RequestDelivered { description: Description::AppendEntries { entries: 0, .. }, .. } => None,
        TraceEvent::RequestDelivered { call, .. } if call.kind == RpcKind::AppendEntries => {
            (call.from.server == leader).then_some(leader)
        }
        _ => None,
    })
}
