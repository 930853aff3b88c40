//! Each command excuses one request to each peer, for a limited time.
//!
//! Many leaders begin a round for each command. After a burst, the first round carries all entries, and the later ones find
//! nothing to send. From outside, these look like heartbeats.

use std::time::Duration;

use crate::sim::base::Instant;

/// Time after the last command in which such a round can still begin.
const VALIDITY: Duration = Duration::from_secs(1);

/// The excuses for requests to one peer.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::tester::rules) struct ExcusedRequests {
    count: u32,
    valid_until: Instant,
}

impl ExcusedRequests {
    pub(in crate::tester::rules) fn add(&mut self, at: Instant) {
        self.count = if at <= self.valid_until { self.count.saturating_add(1) } else { 1 };
        self.valid_until = at + VALIDITY;
    }

    pub(in crate::tester::rules) fn has_one(&self, at: Instant) -> bool {
        self.count > 0 && at <= self.valid_until
    }

    /// Uses one up. Returns false if there is none.
    pub(in crate::tester::rules) fn take(&mut self, at: Instant) -> bool {
        let has_one = self.has_one(at);
        self.count -= u32::from(has_one);
        has_one
    }
}
