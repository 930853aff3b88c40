//! A campaign that is ready to run, with everything that the user has chosen.

use std::io;
use std::num::NonZero;
use std::sync::Arc;
use std::time::Duration;

use rand::TryRng as _;
use rand::rngs::SysRng;

use super::subject::Subject;
use crate::base::Seed;
use crate::lab::{Services, Test};
use crate::report::{Outline, ReplayCommand};
use crate::runner::{CampaignSpec, Options, Planned, Rules, RunConfig, Slice, TraceOptions};
use crate::workflow::error::Failed;
use crate::workflow::folders::{history, runs};
use crate::workflow::options::{GateArgs, Reports};
use crate::workflow::output;

/// Default seed.
pub(crate) const SEED: Seed = Seed(0x5eed);

/// A campaign that is ready to run.
pub(crate) struct Plan {
    /// The implementation under test.
    pub(crate) subject: Subject,
    /// The labs of the user's year.
    pub(crate) labs: Services,
    pub(crate) title: String,
    pub(crate) tests: Vec<Planned>,
    /// Runs that are played before all others. Each is a test's index in `tests`, and an iteration.
    pub(crate) first: Vec<(usize, u64)>,
    /// Runs with which a search begins, in the same form.
    pub(crate) suspected: Vec<(usize, u64)>,
    /// A note for the user about these runs.
    pub(crate) note: Option<String>,
    pub(crate) seed: Seed,
    /// Whether each test gets an equal share of work. Its iterations are then an upper limit.
    pub(crate) is_check: bool,
    /// Whether a check leaves out the tests that build on one that always fails.
    pub(crate) skips_later_parts: bool,
    /// The paths of the X tests that come with the named parts.
    pub(crate) added: Vec<String>,
    /// Whether the campaign ends at an error that the last one did not have.
    pub(crate) until_new: bool,
    /// The parts that a check lists.
    pub(crate) outline: Outline,
    /// The options with which another command finds the same solution.
    pub(crate) solution_options: Vec<String>,
    /// How many of the solution's own lines are shown before the first problem.
    pub(crate) prints: Option<usize>,
    /// The arguments that select the same tests, solution and rules, without a version of Go that the user has not typed.
    pub(crate) selection: Vec<String>,
    pub(crate) slice: Slice,
    pub(crate) jobs: usize,
    pub(crate) check_determinism: bool,
    /// Whether no run is played again, for any purpose.
    pub(crate) verdict_only: bool,
    pub(crate) max_failures: Option<u64>,
    pub(crate) time_budget: Option<Duration>,
    pub(crate) patience: Duration,
    pub(crate) rules: Rules,
    pub(crate) traces: TraceOptions,
    /// Whether the traces of runs that pass stay uncompressed.
    pub(crate) plain_traces: bool,
    /// Whether results are stored in the campaign's folder, beside the traces.
    pub(crate) keeps_results: bool,
    /// Whether raftlab chooses that folder.
    pub(crate) has_default_folder: bool,
    pub(crate) resume: bool,
    /// Whether failures are shrunk at the end.
    pub(crate) shrinks: bool,
    /// Where the cover profile goes.
    pub(crate) coverage: Option<std::path::PathBuf>,
    pub(crate) gate: GateArgs,
    pub(crate) json: bool,
    pub(crate) quiet: bool,
    pub(crate) verbose: bool,
    /// Whether the progress is shown as a bar, or else as a line now and then.
    pub(crate) progress: bool,
    pub(crate) progress_lines: bool,
    pub(crate) reports: Reports,
    /// Options that select the same implementation, labs and rules in another command.
    pub(crate) options: Vec<String>,
    pub(crate) replay: ReplayCommand,
}

impl Plan {
    pub(crate) fn config(&self) -> RunConfig {
        RunConfig::new(self.subject.implementation.clone(), self.rules).in_year(self.labs)
    }

    pub(crate) fn campaign(&self) -> CampaignSpec {
        CampaignSpec {
            tests: self.tests.clone(),
            config: self.config(),
            seed: self.seed,
            slice: self.slice,
            jobs: self.jobs,
            check_determinism: self.check_determinism,
            max_failures: self.max_failures,
            time_budget: self.time_budget,
            patience: self.patience,
        }
    }

    /// Returns whether somebody probably waits for the first results, and may interrupt the campaign.
    pub(crate) fn is_followed(&self) -> bool {
        self.is_check || self.until_new || self.progress || self.campaign().is_search()
    }

    /// Builds that are due during the campaign report to `bar`.
    pub(crate) fn run_options(&self, bar: Option<indicatif::ProgressBar>) -> Options {
        Options {
            has_budget: self.is_check,
            skips_later_parts: self.skips_later_parts,
            added: self.added.clone(),
            builder: self.subject.builder(bar),
        }
    }

    /// Compiles the labs that the campaign needs. A check, and a campaign that can end early, begin with only one of them.
    /// `urgent` are tests that it plays before all others.
    pub(crate) fn build(&self, urgent: &[Arc<Test>]) -> Result<(), Failed> {
        let earlier = self.first.iter().chain(&self.suspected).map(|(test, _)| &self.tests[*test].test);
        let mut all = self.tests.iter().map(|planned| &planned.test);
        // Reports need the solution's names of Raft's variables, so the first lab has a Raft.
        let has_raft = |test: &&Arc<Test>| test.lab().has_raft();
        let first = urgent.iter().chain(earlier).chain(all.clone()).find(has_raft);
        let first = first.unwrap_or(&self.tests[0].test);
        let built = self.subject.build(first);
        // A check reports the error after the labs that do not need this one.
        if !self.is_check || all.clone().all(|test| test.lab().uses(first.lab())) {
            built?;
        }
        if self.is_check || self.max_failures.is_some() || self.campaign().is_search() {
            return Ok(());
        }
        all.try_for_each(|test| self.subject.build(test))
    }

    /// Makes room for the results. A default folder gets another name if a second command has taken it.
    pub(crate) fn reserve_folder(&mut self) -> io::Result<()> {
        if self.keeps_results && self.traces.folder.starts_with(runs::RUNS) {
            runs::prepare()?;
            if self.has_default_folder {
                self.traces.folder = runs::reserve(&self.traces.folder)?;
            }
        }
        Ok(())
    }

    /// Links the stored campaign to its solution, and warns of results in the solution's hand-in.
    pub(crate) fn note_folder(&self, is_continued: bool) {
        if self.keeps_results && !is_continued {
            // Without the note, `raftlab clean` only keeps a campaign that the user has named.
            let _ = runs::note_name(&self.traces.folder);
        }
        let Some(sources) = self.subject.sources() else { return };
        if self.keeps_results {
            // Without the note, the next campaign only cannot say what has changed.
            let _ = history::remember(&self.traces.folder, &sources);
        }
        for warning in runs::in_hand_in(&sources, &self.traces.folder) {
            output::warning(&warning);
        }
    }

    /// Returns the number of runs, or none if that is not known before the campaign.
    pub(crate) fn runs(&self) -> Option<u64> {
        if self.is_check {
            return None;
        }
        self.tests.iter().map(|planned| self.slice.count(planned.iterations)).sum()
    }
}

/// Returns the number of cores, which is the default number of workers.
pub(crate) fn cores() -> usize {
    std::thread::available_parallelism().map_or(1, NonZero::get)
}

/// Returns a random seed.
pub(crate) fn fresh_seed() -> Seed {
    Seed(SysRng.try_next_u64().expect("the system has random numbers"))
}
