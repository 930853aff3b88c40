//! `raftlab grade -n auto`: a few runs of each test, and more only if some of them pass and some fail.

/// The runs that every test gets.
pub(crate) const FIRST_RUNS: u64 = 5;

/// The runs of a test whose first results are mixed.
pub(crate) const MOST_RUNS: u64 = 20;
