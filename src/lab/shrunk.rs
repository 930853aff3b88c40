//! The table `shrunk` of a test: how it repeats a scenario with fewer faults.
//!
//! `Test` cannot get another field, so it keeps all of this among its parameters.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::Deserialize;

use super::Test;
use crate::api::ServiceKind;
use crate::cluster::{FaultKind, Omissions};
use crate::scenario::Variant;

/// The entry with one bit for each kind of fault that is left out, and the entries with the window.
const OMITTED: &str = "omitted faults";
const WINDOW: [&str; 2] = ["first ms of faults", "last ms of faults"];

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct ShrunkTable {
    without: BTreeSet<FaultKind>,
    faults_ms: Option<[u64; 2]>,
    /// How the edition or the part of the original test plays the scenario.
    variants: Vec<Variant>,
}

impl ShrunkTable {
    pub(super) fn has_second_controller(&self) -> bool {
        self.variants.contains(&Variant::SecondController)
    }

    pub(super) fn apply(&self, mut test: Test) -> Result<Test, &'static str> {
        if self.faults_ms.is_some_and(|[from, to]| from > to) {
            return Err("in `faults_ms`, the earlier time comes first");
        }
        if self.variants.contains(&Variant::Versioned) && test.service() != Some(ServiceKind::KeyValue) {
            return Err("remove the variant `Versioned`, which is only for the key/value service");
        }
        self.variants.iter().for_each(|variant| test.set(*variant));
        Ok(test.with_omissions(&Omissions { kinds: self.without.clone(), window: self.faults_ms }))
    }
}

impl Test {
    pub(crate) fn omissions(&self) -> Omissions {
        let bits = self.parameters.get(OMITTED).copied().unwrap_or(0);
        let [from, to] = WINDOW.map(|key| self.parameters.get(key).copied());
        Omissions {
            kinds: FaultKind::ALL.into_iter().filter(|kind| bits & 1 << *kind as u8 != 0).collect(),
            window: from.zip(to).map(Into::into),
        }
    }

    /// The new omissions must include those that the test already has.
    pub(crate) fn with_omissions(mut self, Omissions { kinds, window }: &Omissions) -> Test {
        let parameters = Arc::make_mut(&mut self.parameters);
        if !kinds.is_empty() {
            parameters.insert(OMITTED.to_owned(), kinds.iter().map(|kind| 1 << *kind as u8).sum());
        }
        if let Some(window) = *window {
            parameters.extend(WINDOW.map(str::to_owned).into_iter().zip(window));
        }
        self
    }
}
