//! Lets a program check with a run of its own that raftlab reads a solution's state correctly. Loading a lab does a similar check.
//!
//! The check uses a run without faults, after which all servers agree. So the final value of each variable is known.
//! If a variable has another value, raftlab has mistaken a different field for it.
//!
//! Servers of a sharded service never rest, because groups ask the shard controller for new configurations. So the
//! servers do not have to agree on the commands of the last moments. But at any time, a leader's log contains what it
//! has accepted, and what a server has applied is committed.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::time::Duration;

use super::go_programs::newest;
use super::labs::{Part, Target};
use crate::base::{Incarnation, Index, Instant, ServerId, Term};
use crate::golang::Unknown;
use crate::trace::{Event, Inspection, Progress, Sink};

/// Receives the events of a run without faults.
#[derive(Debug)]
pub struct Check {
    /// Number of servers in each cluster. A sharded service has several clusters, whose servers are numbered one after
    /// the other.
    servers: usize,
    clusters: BTreeMap<usize, Cluster>,
    /// When the last event happened.
    end: Instant,
}

/// Time after which all servers have committed a command.
const AGREEMENT: Duration = Duration::from_millis(500);

/// The events of one cluster.
#[derive(Debug, Default)]
struct Cluster {
    /// The index of the last command that a leader has accepted.
    last: Index,
    /// When a leader has accepted each command.
    accepted: BTreeMap<Index, Instant>,
    snapshots: BTreeSet<Index>,
    servers: BTreeMap<ServerId, Inspection>,
    progress: Vec<Progress>,
    /// The index of the last command that each server has accepted as leader of its current term.
    led: BTreeMap<ServerId, (Term, Index)>,
    /// The index of the last command that each server has applied.
    applied: BTreeMap<ServerId, Index>,
    /// Whether an entry or the base of the log had the term 0, which is impossible.
    has_no_term: bool,
    /// Whether the log of a leader has ended before a command that it had accepted.
    is_short: bool,
    /// Whether a server has applied a command that was not committed.
    is_hasty: bool,
}

impl Sink for Check {
    fn event(&mut self, now: Instant, event: &Event<'_>) {
        self.end = now;
        match *event {
            Event::CommandAccepted { server, index, term, .. } => {
                let cluster = self.cluster(server);
                cluster.last = index;
                cluster.led.insert(server.server, (term, index));
                cluster.accepted.insert(index, now);
            }
            Event::Applied { server, index, .. } => {
                self.cluster(server).applied.insert(server.server, index);
            }
            Event::SnapshotTaken { server, index, .. } => {
                self.cluster(server).snapshots.insert(index);
            }
            Event::Inspected { server, inspection, log, progress } => {
                let cluster = self.cluster(server);
                cluster.servers.insert(server.server, *inspection);
                let led = cluster.led.get(&server.server).filter(|(term, _)| *term == inspection.current_term);
                cluster.is_short |= led.is_some_and(|(_, index)| inspection.last_index < *index);
                let applied = cluster.applied.get(&server.server);
                cluster.is_hasty |= applied.is_some_and(|index| inspection.commit_index < *index);
                cluster.has_no_term |= log.terms.contains(&0) || inspection.base_index > 0 && log.base_term == 0;
                if !progress.is_empty() {
                    cluster.progress = progress.to_vec();
                }
            }
            _ => {}
        }
    }
}

impl Check {
    /// Creates a check for a run with this many servers in each cluster.
    pub fn new(servers: usize) -> Check {
        Check { servers, clusters: BTreeMap::new(), end: Instant::START }
    }

    fn cluster(&mut self, server: Incarnation) -> &mut Cluster {
        self.clusters.entry(server.server.number() / self.servers.max(1)).or_default()
    }

    /// Returns the paper's names of the variables that are read incorrectly.
    fn wrong(&self) -> Vec<&'static str> {
        let clusters = || self.clusters.values();
        // Without commands, a run shows nothing about these variables.
        if clusters().all(|cluster| cluster.last == 0) {
            return vec![];
        }
        let any = |is_wrong: &dyn Fn(&Cluster, &Inspection) -> bool| {
            clusters().any(|cluster| cluster.servers.values().any(|state| is_wrong(cluster, state)))
        };
        let any_peer = |is_wrong: &dyn Fn(&Cluster, &Progress) -> bool| {
            clusters().any(|cluster| cluster.progress.iter().any(|peer| is_wrong(cluster, peer)))
        };
        let has_base = |state: &Inspection| state.base_index > 0;
        let checks = [
            (
                "commitIndex",
                any(&|cluster, state| cluster.is_hasty || !cluster.ends(self.end).contains(&state.commit_index)),
            ),
            ("lastApplied", any(&|_, state| state.last_applied > state.commit_index)),
            (
                "lastIncludedIndex",
                any(&|cluster, state| has_base(state) && !cluster.snapshots.contains(&state.base_index)),
            ),
            (
                "log",
                any(&|cluster, state| {
                    let ends = cluster.ends(self.end);
                    cluster.has_no_term || cluster.is_short || !ends.contains(&state.last_index)
                }),
            ),
            ("nextIndex", any_peer(&|cluster, peer| peer.next_index > cluster.last + 1)),
            ("matchIndex", any_peer(&|cluster, peer| peer.match_index > cluster.last)),
        ];
        checks.into_iter().filter(|(_, is_wrong)| *is_wrong).map(|(name, _)| name).collect()
    }
}

impl Cluster {
    /// Returns the indices at which a server's log can end when the run ends.
    fn ends(&self, end: Instant) -> RangeInclusive<Index> {
        let mut settled = self.accepted.iter().rev().filter(|(_, accepted)| **accepted + AGREEMENT <= end);
        settled.next().map_or(0, |(index, _)| *index)..=self.last
    }
}

/// Returns the paper's names of the variables whose fields do not follow them. If the run has shown such a field, the rules that
/// look inside of servers are disabled. This applies to the solution that has loaded the part last.
///
/// # Panics
/// If this part is not loaded.
pub fn conclude(part: Part, check: &Check) -> Vec<&'static str> {
    let lab = Target::Part(part).lab();
    let programs = newest(lab);
    let in_run = check.wrong();
    let mut wrong = Vec::new();
    for mapping in programs.mappings(lab).iter().filter(|mapping| mapping.owner == "Raft") {
        match mapping.field {
            Err(Unknown::Contradicted(_)) => wrong.push(mapping.variable),
            Ok(_) if in_run.contains(&mapping.variable) => {
                wrong.push(mapping.variable);
                programs.stop_inspecting(lab);
            }
            // A variable without a field is zero in the run.
            _ => {}
        }
    }
    wrong
}
