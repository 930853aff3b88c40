//! Lets a check of a test fail, or leaves it out.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::time::Duration;

use super::{Check, Cluster, Evidence, Failure, Step};
use crate::sim::base::{Instant, ServerId};
use crate::sim::evidence::Fact;

/// What all groups of a run remember about its checks.
#[derive(Default)]
struct SharedCheckState {
    not_applicable: RefCell<BTreeSet<String>>,
}

impl Cluster {
    /// Fails the check called `check` at the current time. The report shows each piece of `evidence` as one line.
    ///
    /// # Errors
    /// Always, so that a scenario can write `return t.fail(…)`.
    pub fn fail<T>(&self, check: &'static str, servers: Vec<ServerId>, evidence: Vec<Evidence>) -> Step<T> {
        let facts = evidence.into_iter().map(|Evidence(fact)| fact).collect();
        Err(self.failure(check, servers, self.corrected(facts)))
    }

    /// Fails a check unless its condition is `met`.
    pub(crate) fn require(
        &self,
        met: bool,
        check: Check,
        servers: &[ServerId],
        evidence: impl FnOnce() -> Fact,
    ) -> Step {
        if met { Ok(()) } else { self.fail_check(check, servers.to_vec(), vec![evidence()]) }
    }

    pub(crate) fn fail_check<T>(&self, check: Check, servers: Vec<ServerId>, evidence: Vec<Fact>) -> Step<T> {
        Err(self.failure(check.name(), servers, self.corrected(evidence)))
    }

    /// Says how long a check has waited in vain. `attempt` is the limit for each submission of a command.
    pub(crate) fn waited(&self, began: Instant, attempt: Option<Duration>) -> Fact {
        let millis = |time: Duration| time.as_millis() as u64;
        Fact::TesterWaited { time_ms: millis(self.now() - began), attempt_ms: attempt.map(millis) }
    }

    /// A scenario takes a negative index from `Start` for a refusal, and draws the wrong conclusion.
    pub(crate) fn corrected(&self, mut evidence: Vec<Fact>) -> Vec<Fact> {
        let negative = |server| Some((server, self.running(server)?.raft.raft().negative_index()?));
        if let Some((server, index)) = self.servers().find_map(negative) {
            evidence.retain(|fact| !matches!(fact, Fact::NobodyClaimedToLead { .. } | Fact::TermKeptChanging { .. }));
            evidence.push(Fact::StartReturnedNoIndex { server, returned: index.to_string() });
        }
        evidence
    }

    /// Creates a failure at the current time.
    pub(crate) fn failure(&self, check: &'static str, servers: Vec<ServerId>, evidence: Vec<Fact>) -> Failure {
        Failure { check, at: self.now(), servers, evidence: evidence.into_iter().map(Evidence).collect() }
    }

    /// Returns `applies`. If it is false, the run's result says that the check was left out.
    pub(crate) fn applies(&self, check: Check, applies: bool) -> bool {
        if !applies {
            self.sim.shared::<SharedCheckState>().not_applicable.borrow_mut().insert(check.name().to_owned());
        }
        applies
    }

    pub(crate) fn not_applicable(&self) -> BTreeSet<String> {
        self.sim.shared::<SharedCheckState>().not_applicable.borrow().clone()
    }
}
