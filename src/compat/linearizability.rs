//! The released verdicts on histories.

use super::fact::Fact;
pub use super::register::{Register, RegisterInput, RegisterOutput};
use super::view::{View, view};
use crate::base::{Configuration, ControllerRequest, Instant};
use crate::oracle::linearizability::{
    Budget, ContradictionKind, History, KvInput, Limit, Order, Undecided, internal as own,
};

/// Whether a history is linearizable.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// It is linearizable. There is a legal order for each key.
    Linearizable(Vec<Order>),
    /// It is not linearizable.
    Contradicted(Box<Contradiction>),
    /// Some keys could not be decided, and there is no contradiction in the others. This is not a pass.
    Undecided(Vec<Undecided>),
}

/// Operations on one key that cannot be ordered. The set is as small as the search could make it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Contradiction {
    /// The kind of contradiction.
    pub kind: ContradictionKind,
    /// The key.
    pub key: String,
    /// The instant of the first return after which the history had no legal order.
    pub at: Instant,
    /// Numbers of the clients that called the operations.
    pub clients: Vec<usize>,
    /// Numbers of the operations in the history, in the order of their calls. They contradict each other even if all
    /// other reads are ignored, and if all other writes may have happened at any time after their calls, or never.
    pub operations: Vec<usize>,
    /// The facts that contradict each other.
    pub evidence: Vec<Fact>,
}

view! {
    Contradiction
    same: kind, key, at, clients, operations;
    viewed: evidence;
}

/// Whether the requests of clients explain the configurations.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ControllerVerdict {
    /// They do, in some order.
    Explained,
    /// No order of the requests explains what clients have seen.
    Contradicted {
        /// The instant of the first return after which there was no such order.
        at: Instant,
        /// The facts that contradict each other.
        evidence: Vec<Fact>,
    },
    /// The search exhausted its budget.
    Undecided(Limit),
}

/// Checks whether the history of a key/value service is linearizable.
///
/// The same history and budget always give the same verdict. A contradiction in any key takes precedence over
/// undecided keys. If there are several contradictions, the earliest is reported.
pub fn check_kv(history: &History<KvInput, String>, budget: &Budget) -> Verdict {
    match own::check_kv(history, budget) {
        own::Verdict::Linearizable(orders) => Verdict::Linearizable(orders),
        own::Verdict::Contradicted(found) => Verdict::Contradicted(Box::new(Contradiction::of(&found))),
        own::Verdict::Undecided(keys) => Verdict::Undecided(keys),
    }
}

/// Checks whether each Join, Leave and Move led to one configuration between its call and its return, and whether each
/// Query returned the configuration that it asked for. `configurations` contains all configurations, from number 0 on.
pub fn check_controller(
    history: &History<ControllerRequest, Option<u64>>,
    configurations: &[&Configuration],
    budget: &Budget,
) -> ControllerVerdict {
    match own::check_controller(history, configurations, budget) {
        own::ControllerVerdict::Explained => ControllerVerdict::Explained,
        own::ControllerVerdict::Contradicted { at, evidence } => {
            ControllerVerdict::Contradicted { at, evidence: View::of(&evidence) }
        }
        own::ControllerVerdict::Undecided(limit) => ControllerVerdict::Undecided(limit),
    }
}

impl ContradictionKind {
    /// Says that the operations on `key` contain this kind of contradiction.
    pub fn fact(self, key: String) -> Fact {
        self.on_key(key).into()
    }
}

impl From<&Undecided> for Fact {
    fn from(undecided: &Undecided) -> Fact {
        Fact::of(&undecided.into())
    }
}
