//! Layer 8: plays campaigns. It derives a seed for each run, and turns it into an outcome.
//!
//! | file | what it is |
//! |---|---|
//! | `play` | plays one run on one thread |
//! | `member` | the clusters of a run, each with its rules |
//! | `referee` | ends a run when a rule is broken, or notes it in the trace |
//! | `verdict` | the course's verdict on a run, and its outcome |
//! | `outcome` | how a run can end |
//! | `panics` | catches panics of an implementation |
//! | `blocked` | describes tasks that are blocked or never yield |
//! | `attempt` | plays one run of a campaign, with its trace and the check of determinism |
//! | `campaign` | what a campaign plays, and the results of its runs |
//! | `session` | plays the runs of a campaign in this process |
//! | `engine` | plays items on all cores, also for `raftlab grade` and `raftlab bugs` |
//! | `schedule`, `search` | choose the next item |
//! | `budget` | gives each test an equal share of work |
//! | `stop` | ends a campaign early |
//! | `board`, `watch` | detect runs that are stuck |
//! | `stopwatch` | measures real time while raftlab can run |
//! | `child` | waits for child processes, and limits them |
//! | `traces` | the folder in which runs store their traces |
//! | `slice` | splits a campaign between several machines |
//! | `record` | the JSON form of a run |
//! | `files` | writes files atomically |
//! | `manifest` | describes a campaign in its folder |
//! | `store` | a campaign's folder with its manifest and results |
//! | `merge` | merges the slices of a campaign |
//! | `ending` | why a campaign ended |
//! | `scoring` | judges the runs of a graded submission by a policy |
//! | `rate` | the confidence bound of a failure rate |
//! | `histogram` | a compact histogram |
//! | `progress` | which runs of a campaign were played, and which come first |
//! | `determinism` | compares two plays of the same run |
//! | `suspects` | places in the sources that can make runs nondeterministic |
//! | `watched` | plays one run and watches it from another thread |
//! | `summary` | sums up all runs of a campaign |
//! | `consequence` | which findings of a run can follow from another one |
//! | `symptoms` | counts the findings of a campaign by kind |
//! | `diagnosis` | the mistakes behind the symptoms, in the order in which to fix them |
//! | `fixes` | compares these mistakes with those of the last campaign |
//! | `cause` | groups the outcomes of failed runs, for programs and for grades |
//! | `broken` | the rules that were broken in a campaign |
//! | `explain` | plays a failed run again, to find its lines and to explain it |
//! | `shrink` | finds the smallest scenario that fails like a run |
//! | `finding_line` | the finding of a failed run in its trace |
//!
//! This module prints nothing. It reports to a listener.

mod attempt;
mod blocked;
mod board;
mod broken;
mod budget;
mod campaign;
mod cause;
mod child;
mod conclusion;
mod config;
mod consequence;
mod determinism;
mod diagnosis;
mod ending;
mod engine;
mod explain;
mod files;
mod finding_line;
mod fixes;
mod goroutines;
mod histogram;
mod manifest;
mod member;
mod merge;
mod migrate;
mod outcome;
mod panics;
mod parts;
mod play;
mod progress;
mod rate;
mod record;
mod referee;
mod run_result;
mod schedule;
mod scoring;
mod search;
mod session;
mod shrink;
mod slice;
mod stop;
mod stopwatch;
mod store;
mod summary;
mod suspects;
mod symptoms;
mod traces;
mod verdict;
mod watch;
mod watched;

pub use attempt::Played;
pub(crate) use attempt::PreparedRun;
pub use broken::BrokenRule;
pub(crate) use campaign::CampaignSpec;
pub use campaign::{Planned, RunResult};
pub use cause::{Cause, Group};
pub use child::{end_group, wait};
pub use config::RunConfig;
pub use determinism::{Pulse, confirm};
pub(crate) use diagnosis::Problem;
pub use ending::Ending;
pub use engine::{Event, Worker, Workers};
pub use explain::{Explanation, Inevitable, LastLines, Later, Location, Locations, explain, finding_behind};
pub(crate) use explain::{Found, LineFinder, Search, loss_behind};
#[cfg(feature = "grade")]
pub(crate) use files::remove_unfinished;
pub use files::write_whole;
pub use finding_line::{failure_in, is_finding_line};
pub(crate) use fixes::{Change, changes};
pub use histogram::Histogram;
pub use manifest::{Manifest, TestPlan};
pub use merge::{Contradiction, Merged};
pub use outcome::{Finding, NOT_WRITTEN, Outcome};
pub use play::play;
pub use progress::Progress;
pub use rate::{failure_rate_upper_95, runs_to_confirm};
pub use record::{FindingRecord, Record};
pub use referee::Rules;
pub use run_result::{Patience, Run};
pub use schedule::{Next, Order, Schedule, Todo};
pub(crate) use session::{Builder, Options, run_with};
pub use session::{Controls, Listener};
pub use shrink::{Effort, FailedSteps, Milestone, Obstacle, Shrunk, Story, fails_alike, shrink, story};
pub use slice::Slice;
pub use stop::Stop;
pub use stopwatch::Stopwatch;
pub use store::{Store, StoreError, StoredCampaign};
pub use summary::{Summary, TestSummary};
pub use suspects::Suspects;
pub(crate) use symptoms::Symptom;
pub use traces::{Keep, Recorded, Recording, TraceFolder, TraceOptions, lines_of};
pub use watch::Watch;
pub use watched::play_watched;
#[cfg(feature = "grade")]
pub(crate) use {explain::cited_lines, scoring::Scoring};

pub use crate::compat::{Attempt, Campaign, Locator, Player, run};
