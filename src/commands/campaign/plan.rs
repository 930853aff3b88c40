//! A campaign that is ready to run, with everything that the user has chosen.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use rand::TryRng as _;
use rand::rngs::SysRng;
use serde::{Deserialize, Serialize};

use crate::analysis::diagnosis::step_checker;
use crate::project::cached::{CacheInputs, CachedResults};
use crate::project::dirs::{history, runs};
use crate::project::error::CommandError;
use crate::project::options::ReportOptions;
use crate::project::solution::Solution;
use crate::report::{Notice, PartsOutline, ReplayCommand, TerminalReporter, Verbosity};
use crate::runner::{
    Cache, CampaignManifest, CampaignMode, CampaignSpec, PlannedTest, RuleSettings, RunConfig, SessionOptions, Slice,
    TraceOptions,
};
use crate::sim::base::Seed;
use crate::tester::lab::{ServiceEdition, SkeletonDifferences, Test};

/// Default seed.
pub(crate) const SEED: Seed = Seed(0x5eed);

/// A campaign that is ready to run.
pub(crate) struct Plan {
    /// The implementation under test.
    pub(crate) solution: Box<dyn Solution>,
    pub(crate) selection: TestSelection,
    pub(crate) schedule: SchedulePlan,
    pub(crate) storage: StoragePlan,
    pub(crate) output: OutputPlan,
    pub(crate) reporter: TerminalReporter,
    /// None if no result is kept for later campaigns, and until the campaign is opened.
    pub(crate) cache: Option<Arc<dyn Cache>>,
}

/// What a campaign tests.
pub(crate) struct TestSelection {
    /// The labs of the user's year.
    pub(crate) labs: ServiceEdition,
    pub(crate) rules: RuleSettings,
    pub(crate) tests: Vec<PlannedTest>,
    /// The tests that are left out, because the solution has no code for them.
    pub(crate) not_started: Vec<Arc<Test>>,
    /// How a solution in Go differs from MIT's skeleton.
    pub(crate) differences: SkeletonDifferences,
    /// The paths of the X tests that come with the named parts.
    pub(crate) added: Vec<String>,
    /// Whether the command has added them without `--with-x-tests`.
    pub(crate) adds_x_tests: bool,
    /// The arguments that select the same tests, solution and rules, without a version of Go that the user has not typed.
    pub(crate) arguments: Vec<String>,
    /// The arguments with which `raftlab check` adds X tests to the same parts. None if these tests are not only the course's.
    pub(crate) wider_check: Option<Vec<String>>,
    /// The options with which another command finds the same solution.
    pub(crate) solution_options: Vec<String>,
    /// Options that select the same implementation, labs and rules in another command.
    pub(crate) options: Vec<String>,
}

/// Which runs it plays, in which order, and when it ends.
pub(crate) struct SchedulePlan {
    pub(crate) mode: CampaignMode,
    pub(crate) seed: Seed,
    pub(crate) budget: RunBudget,
    /// Runs that are played before all others. Each is a test's index in the selection, and an iteration.
    pub(crate) first: Vec<(usize, u64)>,
    /// Runs with which a search begins, in the same form.
    pub(crate) suspected: Vec<(usize, u64)>,
    /// None unless it begins with the problems of earlier campaigns.
    pub(crate) going_back: Option<GoingBack>,
    /// Whether the campaign ends at an error that is not in the record.
    pub(crate) until_new: bool,
    pub(crate) slice: Slice,
    pub(crate) jobs: usize,
    pub(crate) check_determinism: bool,
    /// Whether no run is played again, for any purpose.
    pub(crate) verdict_only: bool,
    pub(crate) max_failures: Option<u64>,
    pub(crate) time_budget: Option<Duration>,
    pub(crate) step_timeout: Duration,
    /// The runs that the sampled rules judge in addition to their sample.
    pub(crate) compared_seeds: Vec<Seed>,
}

/// How a check goes back to earlier problems.
#[derive(Clone, Copy)]
pub(crate) struct GoingBack {
    /// The highest iteration of a new run, if the user has set one.
    pub(crate) limit: Option<u64>,
    /// Whether the check ends if the first problem is still there.
    pub(crate) may_end_early: bool,
    /// Whether it does nothing else, however long that takes.
    pub(crate) only_confirms: bool,
    pub(crate) includes_warnings: bool,
}

/// What a campaign does with the results in the cache.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum CachePolicy {
    Off,
    Replaces,
    Reuses,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RunBudget {
    /// Each test gets its number of iterations.
    Iterations,
    /// Each test gets an equal share of work, and its iterations are only an upper limit.
    EqualWork {
        /// Whether the tests that build on one that always fails are left out.
        skips_later_parts: bool,
    },
}

/// What it keeps on disk.
pub(crate) struct StoragePlan {
    pub(crate) traces: TraceOptions,
    /// Whether the traces of runs that pass stay uncompressed.
    pub(crate) plain_traces: bool,
    /// Whether results are stored in the campaign's folder, beside the traces.
    pub(crate) keeps_results: bool,
    /// Whether raftlab chooses that folder.
    pub(crate) has_default_folder: bool,
    pub(crate) resume: bool,
    pub(crate) caching: CachePolicy,
}

/// What it shows, and which reports it writes.
pub(crate) struct OutputPlan {
    pub(crate) title: String,
    /// A note for the user about the runs that come first.
    pub(crate) opening: Option<Notice>,
    pub(crate) screen: SummaryLayout,
    /// How many of the solution's own lines are shown before the first problem.
    pub(crate) prints: Option<usize>,
    /// Whether failures are shrunk at the end.
    pub(crate) shrinks: bool,
    /// Where the cover profile goes.
    pub(crate) coverage: Option<std::path::PathBuf>,
    pub(crate) json: bool,
    pub(crate) verbosity: Verbosity,
    pub(crate) reports: ReportOptions,
    pub(crate) replay: ReplayCommand,
}

/// What the summary says about the tests.
pub(crate) enum SummaryLayout {
    /// The numbers of runs.
    Summary,
    /// The state of these parts.
    Answer(PartsOutline),
    /// What has become worse or better.
    Gate,
}

impl TestSelection {
    /// Returns the index of the test with this path.
    pub(crate) fn index_of(&self, path: &str) -> Option<usize> {
        self.tests.iter().position(|planned| planned.test.path() == path)
    }
}

impl SchedulePlan {
    /// Returns whether the number of runs is known before the campaign.
    pub(crate) fn has_fixed_runs(&self) -> bool {
        self.budget == RunBudget::Iterations
    }
}

impl OutputPlan {
    /// Returns whether the problems that the base or the baseline also has pass.
    pub(crate) fn allows_known(&self) -> bool {
        matches!(self.screen, SummaryLayout::Gate)
    }

    pub(crate) fn has_summary(&self) -> bool {
        matches!(self.screen, SummaryLayout::Answer(_))
    }
}

impl Plan {
    pub(crate) fn config(&self) -> RunConfig {
        self.config_of(&*self.solution)
    }

    /// Returns the same settings for another implementation.
    pub(crate) fn config_of(&self, solution: &dyn Solution) -> RunConfig {
        let config =
            RunConfig::new(solution.implementation().clone(), self.selection.rules).in_year(self.selection.labs);
        let looks_for_problems = self.schedule.mode.looks_for_problems();
        let compares_steps = self.selection.rules.compare_all_steps() || looks_for_problems;
        config
            .with_step_checker(compares_steps.then_some(step_checker))
            .with_compared_seeds(self.schedule.compared_seeds.clone())
            .ending_hangs(looks_for_problems)
    }

    pub(crate) fn manifest(&self) -> CampaignManifest {
        let mut manifest = CampaignManifest::new(&self.campaign(), &self.solution.full_name(), &self.selection.options);
        manifest.program.extend(self.solution.program());
        manifest
    }

    pub(crate) fn cache_of(&self, solution: &dyn Solution) -> Option<Arc<dyn Cache>> {
        self.cache_with(solution.inputs()?, &self.config_of(solution))
    }

    /// Returns the cache for the results of any version of the solution.
    pub(crate) fn cache_with(&self, inputs: Arc<dyn CacheInputs>, config: &RunConfig) -> Option<Arc<dyn Cache>> {
        let is_fresh = match self.storage.caching {
            CachePolicy::Off => return None,
            CachePolicy::Replaces => true,
            CachePolicy::Reuses => false,
        };
        // The findings of a Go solution contain the path of their file.
        let owner = self.solution.go_root().map(|root| dunce::canonicalize(Path::new(".").join(root)).ok());
        Some(Arc::new(CachedResults::new(inputs, config, self.schedule.seed, &format!("{owner:?}"), is_fresh)))
    }

    pub(crate) fn campaign(&self) -> CampaignSpec {
        CampaignSpec {
            tests: self.selection.tests.clone(),
            config: self.config(),
            seed: self.schedule.seed,
            slice: self.schedule.slice,
            jobs: self.schedule.jobs,
            check_determinism: self.schedule.check_determinism,
            max_failures: self.schedule.max_failures,
            time_budget: self.schedule.time_budget,
            step_timeout: self.schedule.step_timeout,
        }
    }

    /// Returns whether `raftlab replay` and `raftlab problems` will find its results without being told their folder.
    pub(crate) fn can_be_found(&self) -> bool {
        self.storage.keeps_results && (self.storage.has_default_folder || self.solution.sources().is_some())
    }

    /// Returns whether somebody probably waits for the first results, and may interrupt the campaign.
    pub(crate) fn is_followed(&self) -> bool {
        !self.schedule.has_fixed_runs()
            || self.schedule.until_new
            || self.output.verbosity.has_bar()
            || self.campaign().is_search()
    }

    pub(crate) fn run_options(&self) -> SessionOptions {
        SessionOptions {
            has_budget: !self.schedule.has_fixed_runs(),
            skips_later_parts: self.schedule.budget == RunBudget::EqualWork { skips_later_parts: true },
            added: self.selection.added.clone(),
            builder: self.solution.builder(),
            cache: self.cache.clone(),
            ..SessionOptions::default()
        }
    }

    /// Compiles the labs that the campaign needs. A check, and a campaign that can end early, begin with only one of them.
    /// `urgent` are tests that it plays before all others.
    pub(crate) fn build(&self, urgent: &[Arc<Test>]) -> Result<(), CommandError> {
        let earlier = self
            .schedule
            .first
            .iter()
            .chain(&self.schedule.suspected)
            .map(|(test, _)| &self.selection.tests[*test].test);
        let mut all = self.selection.tests.iter().map(|planned| &planned.test);
        // Reports need the solution's names of Raft's variables, so the first lab has a Raft.
        let has_raft = |test: &&Arc<Test>| test.lab().has_raft();
        let first = urgent.iter().chain(earlier).chain(all.clone()).find(has_raft);
        let first = first.unwrap_or(&self.selection.tests[0].test);
        let built = self.solution.build(first);
        // A check reports the error after the labs that do not need this one.
        if self.schedule.has_fixed_runs() || all.clone().all(|test| test.lab().uses(first.lab())) {
            built?;
        }
        if !self.schedule.has_fixed_runs() || self.schedule.max_failures.is_some() || self.campaign().is_search() {
            return Ok(());
        }
        all.try_for_each(|test| self.solution.build(test))
    }

    /// Makes room for the results. A default folder gets another name if a second command has taken it.
    pub(crate) fn reserve_dir(&mut self) -> io::Result<()> {
        if self.storage.keeps_results && self.storage.traces.folder.starts_with(runs::RUNS) {
            runs::prepare()?;
            if self.storage.has_default_folder {
                self.storage.traces.folder = runs::reserve(&self.storage.traces.folder)?;
            }
        }
        Ok(())
    }

    /// Links the stored campaign to its solution, and warns of results in the solution's submission.
    pub(crate) fn note_dir(&self, is_continued: bool) {
        if self.storage.keeps_results && !is_continued {
            // Without the note, `raftlab clean` only keeps a campaign that the user has named.
            let _ = runs::note_name(&self.storage.traces.folder);
        }
        let Some(sources) = self.solution.sources() else { return };
        if self.storage.keeps_results {
            // Without the note, the next campaign only cannot say what has changed.
            let _ = history::remember(&self.storage.traces.folder, &sources);
        }
        for warning in runs::in_submission(&sources, &self.storage.traces.folder) {
            self.reporter.notice(Notice::Warning(warning));
        }
    }

    /// Returns the number of runs, or none if that is not known before the campaign.
    pub(crate) fn runs(&self) -> Option<u64> {
        if !self.schedule.has_fixed_runs() {
            return None;
        }
        self.selection.tests.iter().map(|planned| self.schedule.slice.count(planned.iterations)).sum()
    }
}

/// Returns a random seed.
pub(crate) fn fresh_seed() -> Seed {
    Seed(SysRng.try_next_u64().expect("the system has random numbers"))
}
