//! The released results of runs and campaigns, and the functions that return them.

mod explain;
mod outcome;
mod play;
mod record;
mod storage;
mod summary;

pub use explain::{
    Explanation, FailedSteps, Later, Shrunk, explain, fails_alike, failure_in, finding_behind, shrink, story,
};
pub use outcome::{Finding, Outcome, Run, RunResult};
pub(super) use play::ListenerAdapter;
pub use play::{Event, Listener, Played, Workers, confirm, play, play_watched};
pub use record::{FindingRecord, Record};
pub use storage::{Merged, Progress};
pub use summary::{BrokenRule, Group, Summary, TestSummary};
