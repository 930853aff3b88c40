//! Says what happened while a test waited in vain for a leader, for an agreement, or for a follower to catch up.
//!
//! The last moment of such a standstill is arbitrary: for example, a leader that backs up too slowly for nine seconds can lose
//! its role in the tenth. So this module sums up the whole period. It only needs the messages and what the servers tell the
//! tester, and so also works if raftlab cannot read their variables.
//!
//! | File | Contents |
//! |---|---|
//! | `wait` | When the test waited, and for what |
//! | `record` | Collects the elections, the leaders and the answers of that period |
//! | `elections` | Why no leader lasted |
//! | `followers` | How far each follower came |
//! | `earlier` | Gives the account to a broken rule that has announced the standstill |

mod earlier;
mod elections;
mod followers;
mod record;
mod wait;

use std::time::Duration;

pub(super) use self::earlier::{before_wait, wait_after};
use self::followers::FollowerProgress;
pub(super) use self::followers::{RefusalKind, Refusals};
pub(super) use self::record::PeriodRecord;
use self::record::Reign;
pub(super) use self::wait::Wait;
use crate::sim::base::Instant;
use crate::sim::evidence::Fact;

/// Maximum number of facts in an account. The finding adds two rows, which say what the tester demands.
pub(super) const ACCOUNT_ROWS: usize = 6;

/// A working leader needs far less time for a command, even on an unreliable network.
const LASTING: Duration = Duration::from_secs(3);

/// What dominated a standstill.
#[derive(Clone, Debug)]
pub(super) enum Obstacle {
    NoLeader,
    /// Elections ended each leadership early.
    Interruptions,
    /// A follower that the test needs did not find where its log matches the leader's.
    Refusals(Box<Refusals>),
    /// A leader had enough time until this instant, so the command got stuck between `Start` and the services.
    LastingLeader {
        until: Instant,
    },
}

pub(super) struct Standstill {
    pub(super) since: Instant,
    pub(super) obstacle: Obstacle,
    /// The usual time between two requests of a leader to one follower.
    pub(super) heartbeat: Option<Duration>,
    /// Whether elections and refusals both took a part of the time.
    pub(super) has_several_flaws: bool,
    pub(super) account: Vec<Fact>,
}

impl Standstill {
    pub(super) fn of(record: &PeriodRecord) -> Standstill {
        let followers = FollowerProgress::of_lagging(record);
        let longest = record.reigns.iter().max_by_key(|reign| reign.length());
        let lasting = longest.filter(|reign| reign.length() >= LASTING.min(record.wait.length() / 2));
        let refusals = followers::decisive_refusals(record, &followers);
        let depositions = elections::depositions(record);

        let mut account = vec![elections::leadership(record, longest)];
        account.extend(record.late_application());
        let is_interrupted = lasting.is_none() && !record.reigns.is_empty();
        if refusals.is_some() || lasting.is_some() {
            account.extend(followers::facts(record, &followers, lasting));
        }
        if lasting.is_none() {
            account.extend(elections::facts(record, &depositions));
        }
        account.truncate(ACCOUNT_ROWS);

        let has_several_flaws = refusals.is_some() && is_interrupted && depositions.len() >= elections::OFTEN;
        let obstacle = match (refusals, lasting) {
            (Some(refusals), _) => Obstacle::Refusals(Box::new(refusals)),
            (None, Some(&Reign { to, .. })) => Obstacle::LastingLeader { until: to },
            (None, None) if is_interrupted => Obstacle::Interruptions,
            (None, None) => Obstacle::NoLeader,
        };
        Standstill { since: record.wait.since, obstacle, heartbeat: record.heartbeat(), has_several_flaws, account }
    }
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}
