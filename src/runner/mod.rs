//! Plays campaigns. It derives a seed for each run, and turns it into an outcome.
//!
//! | file | what it is |
//! |---|---|
//! | `run/` | One run, from its seed to its result |
//! | `scheduling/` | Hands out runs to all cores, and ends those that are stuck |
//! | `storage/` | The folder of a campaign |
//! | `replicas/` | Compares the fields of a service's replicas |
//! | `results/` | Sums up runs and their findings |
//! | `campaign` | what a campaign plays, and the results of its runs |
//! | `ending` | why a campaign ended |
//! | `mode` | what a campaign is for |
//! | `slice` | splits a campaign between several machines |
//!
//! This module prints nothing. It reports to a listener.

mod campaign;
mod ending;
mod mode;
mod replicas;
mod results;
mod run;
mod scheduling;
mod slice;
mod storage;

pub(crate) use campaign::{CampaignSpec, PlannedTest, RunResult};
pub(crate) use ending::CampaignEnding;
pub(crate) use mode::CampaignMode;
pub(crate) use replicas::difference::ReplicaDifference;
pub(crate) use replicas::state::{ReplicaStates, ReplicaWrite};
pub(crate) use results::by_cause_and_rule::BrokenRule;
#[cfg(test)]
pub(crate) use results::campaign_results::UnfinishedRun;
pub(crate) use results::campaign_results::{CampaignResults, RegressedFinding, SkipReason, TestResults};
pub(crate) use results::cause::FailureCause;
pub(crate) use results::finding_groups::{FailureGroup, FindingGroup, FindingKind};
pub(crate) use results::histogram::Histogram;
pub(crate) use results::rate::{failure_rate_upper_95, runs_to_confirm};
#[cfg(feature = "grade")]
pub(crate) use results::scoring::Scoring;
pub(crate) use results::worst::WorstRun;
pub(crate) use run::attempt::{PreparedRun, RunOutput};
pub(crate) use run::config::RunConfig;
pub(crate) use run::data::{DataRef, TaintedData};
pub(crate) use run::delayed_schedule::{ScheduleMode, with_latency, with_schedule};
pub(crate) use run::determinism::{RunProgress, confirm};
pub(crate) use run::enforcer::RuleSettings;
pub(crate) use run::execute::{FinalState, run_once, run_recorded, run_until};
pub(crate) use run::finding_line::{CITED, cited_lines, failure_in, is_finding_line};
pub(crate) use run::goroutines::stalling;
pub(crate) use run::links::consequences;
pub(crate) use run::outcome::{Finding, NOT_WRITTEN, RunOutcome};
pub(crate) use run::panics::with_backtraces;
pub(crate) use run::run_result::{Run, StepTimeout};
pub(crate) use run::step_checker::StepChecker;
pub(crate) use run::suspects::NondeterminismSuspects;
pub(crate) use run::traces::{KeepTraces, RecordingPolicy, TraceDir, TraceOptions, blocks_of, first_line, lines_of};
pub(crate) use scheduling::budget::{WorkUnits, usual_work};
pub(crate) use scheduling::cache::{Cache, cached_run};
pub(crate) use scheduling::child::{end_group, wait};
pub(crate) use scheduling::engine::{WorkerEvent, WorkerHandle, WorkerReports};
pub(crate) use scheduling::listener::{CampaignEvent, CampaignListener, TimeEstimate, WorkerActivity};
pub(crate) use scheduling::rounds::{CampaignRunner, HaltReason, RunRequest};
pub(crate) use scheduling::schedule::{NextRun, PendingIterations, RunOrder, RunQueue};
pub(crate) use scheduling::session::{CampaignControls, OnDemandBuilder, SessionOptions};
pub(crate) use scheduling::stop::StopCondition;
pub(crate) use scheduling::stopwatch::Stopwatch;
pub(crate) use scheduling::watchdog::StepWatchdog;
pub(crate) use scheduling::with_watchdog::run_with_watchdog;
pub(crate) use slice::Slice;
pub(crate) use storage::files::write_whole;
pub(crate) use storage::manifest::{CampaignManifest, TestPlan, this_program};
pub(crate) use storage::merge::MergedCampaign;
pub(crate) use storage::progress::CampaignProgress;
pub(crate) use storage::record::RunRecord;
#[cfg(all(unix, feature = "grade"))]
pub(crate) use storage::store::RESULTS;
#[cfg(all(unix, feature = "grade"))]
pub(crate) use storage::store::files_by_manifest;
pub(crate) use storage::store::{CampaignStore, LOCATIONS, LOCK, MANIFEST, StoreError, StoredCampaign, campaign_files};
