//! Lets a [`Baseline`](super::Baseline) keep the details of its runs, although it cannot get another field.
//!
//! Its only private fields are in a type that is `Copy`. So the details stay in memory until the process ends, and equal
//! ones share it. Only programs that use raftlab as a library get such a baseline.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use super::details::Details;
use crate::trace::Digest;

/// The digests of a test's runs, by iteration.
pub(super) type Digests = BTreeMap<u64, Digest>;

/// The details of one test.
#[derive(PartialEq, Eq, Debug)]
pub(super) struct Kept {
    /// The runs that they describe.
    digests: Digests,
    details: Details,
}

impl Kept {
    pub(super) fn new(digests: Digests, details: Details) -> &'static Kept {
        static ALL: Mutex<Vec<&'static Kept>> = Mutex::new(Vec::new());
        let new = Kept { digests, details };
        let mut all = ALL.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(equal) = all.iter().find(|kept| ***kept == new) {
            return equal;
        }
        let new = Box::leak(Box::new(new));
        all.push(new);
        new
    }

    /// Returns the details of these runs, or none if a program has added or replaced one.
    pub(super) fn of_runs(&self, digests: &Digests) -> Option<Details> {
        if digests.iter().any(|(iteration, digest)| self.digests.get(iteration) != Some(digest)) {
            return None;
        }
        let mut details = self.details.clone();
        details.retain(|iteration, _| digests.contains_key(iteration));
        Some(details)
    }
}
