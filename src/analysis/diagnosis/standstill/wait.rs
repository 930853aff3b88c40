//! Reads from a finding when its test waited, and for what.

use std::time::Duration;

use crate::runner::Finding;
use crate::sim::base::{Index, Instant, ServerId};
use crate::sim::evidence::Fact;

#[derive(Clone)]
pub(in crate::analysis::diagnosis) struct Wait {
    pub(super) since: Instant,
    pub(super) until: Instant,
    /// The servers that could end the wait.
    pub(super) servers: Vec<ServerId>,
    /// The number of servers of their group.
    pub(super) group_size: usize,
    /// The index that the test waited for last. None if it waited for a leader.
    pub(super) index: Option<Index>,
    pub(super) demand: Demand,
    /// The first attempt whose command enough servers applied in the end: its instant and its index.
    pub(super) late_attempt: Option<(Instant, Index)>,
}

/// Who has to apply the command.
#[derive(Clone, Copy)]
pub(super) enum Demand {
    Servers(usize),
    Server(ServerId),
}

impl Wait {
    /// Returns none unless the finding is a failure to agree, to elect a leader or to catch up.
    pub(in crate::analysis::diagnosis) fn of(finding: &Finding, group_size: usize) -> Option<Wait> {
        // A deadlock repeats the evidence of the check that has noticed it, but its waiting goroutines say more.
        if finding.is_blockage() {
            return None;
        }
        let mut length = None;
        let (mut servers, mut index, mut demand) = (finding.group(group_size), None, Demand::Servers(0));
        let mut late_attempt = None;
        for fact in &finding.evidence {
            match *fact {
                Fact::TesterWaited { time_ms, .. } => length = Some(Duration::from_millis(time_ms)),
                Fact::NobodyLed { servers: ref own, .. } => servers.clone_from(own),
                Fact::NoneOfMajorityLed { seconds, servers: ref own, .. } => {
                    servers.clone_from(own);
                    length = Some(Duration::from_secs(seconds));
                }
                Fact::StillNobodyServes { seconds, .. } => {
                    servers.clone_from(&finding.servers);
                    length = Some(Duration::from_secs(seconds));
                }
                Fact::StoppedApplying { server, seconds, .. } => {
                    demand = Demand::Server(server);
                    length = Some(Duration::from_secs(seconds));
                }
                Fact::LeaderHasAccepted { index: own, .. } => index = Some(own),
                Fact::NoAgreement { servers: expected, .. } => demand = Demand::Servers(expected),
                Fact::AppliedByTooFew { index: own, expected, .. } => {
                    (index, demand) = (Some(own), Demand::Servers(expected));
                }
                Fact::Attempt { at, index: own, ref applied_by, .. } => {
                    index = Some(own);
                    if matches!(demand, Demand::Servers(expected) if applied_by.len() >= expected.max(1)) {
                        late_attempt = late_attempt.or(Some((at, own)));
                    }
                }
                _ => {}
            }
        }
        let until = finding.at?;
        let since = Instant::START + until.since(Instant::START).saturating_sub(length?);
        Some(Wait { since, until, servers, group_size, index, demand, late_attempt })
    }

    pub(super) fn length(&self) -> Duration {
        self.until.since(self.since)
    }
}
