//! Layer 8: plays campaigns. It derives a seed for each run, and turns it into an outcome.
//!
//! | file | what it is |
//! |---|---|
//! | `run/` | One run, from its seed to its result |
//! | `scheduling/` | Hands out runs to all cores, and ends those that are stuck |
//! | `storage/` | The folder of a campaign |
//! | `replicas/` | Compares the fields of a service's replicas |
//! | `results/` | Sums up runs, and finds the mistakes behind their failures |
//! | `campaign` | what a campaign plays, and the results of its runs |
//! | `ending` | why a campaign ended |
//! | `explain` | plays a failed run again, to find its lines and to explain it |
//! | `shrink` | finds the smallest scenario that fails like a run |
//! | `slice` | splits a campaign between several machines |
//!
//! This module prints nothing. It reports to a listener.

mod campaign;
mod ending;
mod explain;
mod replicas;
mod results;
mod run;
mod scheduling;
mod shrink;
mod slice;
mod storage;

pub(crate) use campaign::CampaignSpec;
pub use campaign::{Planned, RunResult};
pub use ending::Ending;
pub use explain::{Explanation, Inevitable, LastLines, Later, explain, finding_behind};
pub(crate) use explain::{LineFinder, loss_behind};
pub use results::broken::BrokenRule;
pub use results::cause::{Cause, Group};
pub(crate) use results::diagnosis::Problem;
pub(crate) use results::fixes::{Change, changes};
pub use results::histogram::Histogram;
pub(crate) use results::location::{Found, Search};
pub use results::location::{Location, Locations};
pub use results::rate::{failure_rate_upper_95, runs_to_confirm};
pub use results::summary::{Summary, TestSummary};
pub(crate) use results::symptoms::Symptom;
pub use run::attempt::Played;
pub(crate) use run::attempt::PreparedRun;
pub use run::config::RunConfig;
pub use run::determinism::{Pulse, confirm};
pub use run::finding_line::{failure_in, is_finding_line};
pub use run::outcome::{Finding, NOT_WRITTEN, Outcome};
pub use run::play::play;
pub use run::referee::Rules;
pub use run::run_result::{Patience, Run};
pub use run::suspects::Suspects;
pub use run::traces::{Keep, Recorded, Recording, TraceFolder, TraceOptions, lines_of};
pub use scheduling::child::{end_group, wait};
pub use scheduling::engine::{Event, Worker, Workers};
pub use scheduling::schedule::{Next, Order, Schedule, Todo};
pub(crate) use scheduling::session::{Builder, Options, run_with};
pub use scheduling::session::{Controls, Listener};
pub use scheduling::stop::Stop;
pub use scheduling::stopwatch::Stopwatch;
pub use scheduling::watch::Watch;
pub use scheduling::watched::play_watched;
pub use shrink::{Effort, FailedSteps, Milestone, Obstacle, Shrunk, Story, fails_alike, shrink, story};
pub use slice::Slice;
#[cfg(feature = "grade")]
pub(crate) use storage::files::remove_unfinished;
pub use storage::files::write_whole;
pub use storage::manifest::{Manifest, TestPlan};
pub use storage::merge::{Contradiction, Merged};
pub use storage::progress::Progress;
pub use storage::record::{FindingRecord, Record};
pub(crate) use storage::store::{LOCK, MANIFEST};
pub use storage::store::{Store, StoreError, StoredCampaign};
#[cfg(feature = "grade")]
pub(crate) use {explain::cited_lines, results::scoring::Scoring};

pub use crate::compat::{Attempt, Campaign, Locator, Player, run};
