//! Compares the fields of a service's replicas. `state` records their changes, and `difference` finds where they differ.

pub(super) mod difference;
pub(super) mod state;

use std::cell::RefCell;
use std::rc::Rc;

use self::state::States;
use crate::base::{Instant, Random};
use crate::cluster::Observation;
use crate::fact::Fact;
use crate::lab::Test;
use crate::oracle::{REPLICA_STATE, RuleSet};

/// Reading the fields is slow, so the rule only watches one of this many runs, unless the user asks for it.
const SAMPLE: u64 = 8;

/// Number of values that each server may read for the rule.
pub(super) const FIELD_BUDGET: u64 = 500_000;

/// Returns the recorder for a run that the rule watches.
pub(super) fn recorder(
    test: &Test,
    rules: RuleSet,
    is_strict: bool,
    mut random: Random,
) -> Option<Rc<RefCell<States>>> {
    let applies = test.service().is_some() && test.lab().has_raft() && rules.has(REPLICA_STATE);
    let is_watched = applies && (is_strict || rules.iter().count() == 1 || random.chance(1, SAMPLE));
    is_watched.then(|| Rc::new(RefCell::new(States::new(test.servers))))
}

impl States {
    /// Returns the first violation of the rule.
    pub(super) fn violation(&self, end: Instant) -> Option<Observation> {
        let difference = self.first_difference(end)?;
        let (statement, at, says) =
            difference.statements().into_iter().find(|(statement, ..)| !statement.is_empty())?;
        let (later, _) = difference.sides[1];
        let evidence = vec![Fact::sentence(difference.to_string(), &[later.at]), Fact::sentence(says, &[at])];
        Some(Observation {
            rule: REPLICA_STATE,
            at: later.at,
            server: Some(later.server),
            place: statement[0].to_string(),
            evidence,
        })
    }
}
