//! One base of a gate: an earlier version of the solution, and its runs.
//!
//! A base has usually run before, when it passed. So it is only compiled once a run is needed that the cache lacks.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::history::BaseEntry;
use super::old_program::{CrateInputs, OldCrate, RunBatch, RunsEnding, play_here};
use super::version::CurrentVersion;
use crate::analysis::diagnosis::Location;
use crate::commands::campaign::plan::Plan;
use crate::lang::source::{CodeChange, FunctionHashes, Listing, RustPackage};
use crate::project::cargo::changes::has_same_code;
use crate::project::cargo::find::uses_raftlab;
use crate::project::dirs::revision::{Checkout, Revision};
use crate::project::error::{CommandError, Exit};
use crate::project::options::SolutionArgs;
use crate::project::solution::Solution;
use crate::runner::{
    Cache, CampaignEvent, CampaignListener, CampaignProgress, CampaignSpec, PlannedTest, WorkUnits, cached_run,
};
use crate::tester::cluster::LabKind;
use crate::tester::lab::Test;

pub(super) struct Base {
    pub(super) revision: Revision,
    program: BaseProgram,
    cache: Option<Arc<dyn Cache>>,
    checkout: Checkout,
}

enum BaseProgram {
    Go(Box<dyn Solution>),
    Rust { old: Box<OldCrate>, has_same_code: bool },
}

/// Whether a base can run a test.
#[derive(PartialEq)]
pub(super) enum CanRunTest {
    Ready,
    /// It has no code for the test's lab yet.
    NotStarted,
    /// With the compiler's error.
    NotCompiled(String),
    /// Its program refuses all planned tests.
    Unknown,
}

impl CanRunTest {
    pub(super) fn compile_error(&self) -> Option<&String> {
        if let CanRunTest::NotCompiled(error) = self { Some(error) } else { None }
    }
}

impl Base {
    /// Returns none if the revision has no solution. `entry` is what the history knows about it.
    pub(super) fn open(
        revision: Revision,
        entry: Option<&BaseEntry>,
        version: &CurrentVersion,
        plan: &Plan,
    ) -> Result<Option<Base>, CommandError> {
        let checkout = Checkout::of(&revision, &version.repository, &version.folder)?;
        if let Some(files) = &version.crate_files {
            if !uses_raftlab(&checkout.folder) {
                return Ok(None);
            }
            let inputs = match entry.and_then(BaseEntry::snapshot_digest) {
                Some(digest) => Some(CrateInputs::of_snapshot(digest, plan, &version.repository)),
                None => CrateInputs::of_commit(&revision.hash),
            };
            let cache = inputs.clone().and_then(|inputs| plan.cache_with(Arc::new(inputs), &plan.config()));
            let old = Box::new(OldCrate::new(files.clone(), inputs));
            let program = BaseProgram::Rust { old, has_same_code: has_same_code(files, &checkout) };
            return Ok(Some(Base { revision, program, cache, checkout }));
        }
        let Some(mut solution) = plan.solution.version_in(&checkout.folder) else { return Ok(None) };
        let mut started = Vec::from_iter(plan.selection.tests.iter().map(|planned| planned.test.clone()));
        started.retain(|test| solution.has_code_for(test));
        if !started.is_empty() {
            solution.prepare(&started, &mut SolutionArgs::default(), plan.schedule.jobs)?;
        }
        let cache = plan.cache_of(&*solution);
        Ok(Some(Base { revision, program: BaseProgram::Go(solution), cache, checkout }))
    }

    fn in_go(&self) -> Option<&dyn Solution> {
        match &self.program {
            BaseProgram::Go(solution) => Some(&**solution),
            BaseProgram::Rust { .. } => None,
        }
    }

    /// Returns whether it is known to have code for the lab of a test.
    pub(super) fn has_started(&self, test: &Test) -> bool {
        self.in_go().is_some_and(|solution| solution.has_code_for(test))
    }

    /// Compiles what the test needs, unless the cache shows that the base can run it.
    pub(super) fn ability(&self, plan: &Plan, test: &Arc<Test>) -> Result<CanRunTest, CommandError> {
        if self.in_go().is_some() && !self.has_started(test) {
            return Ok(CanRunTest::NotStarted);
        }
        let spec = self.spec(plan, Vec::new());
        let is_cached =
            |cache: &Arc<dyn Cache>| cached_run(&**cache, &spec, test, 1, !plan.schedule.verdict_only).is_some();
        if self.cache.as_ref().is_some_and(is_cached) { Ok(CanRunTest::Ready) } else { self.build(plan, test) }
    }

    fn build(&self, plan: &Plan, test: &Test) -> Result<CanRunTest, CommandError> {
        let built = match &self.program {
            BaseProgram::Go(solution) => solution.build(test).map(|()| CanRunTest::Ready),
            BaseProgram::Rust { old, .. } => {
                old.tests(&self.revision.name, &self.checkout, plan).map(|tests| match tests {
                    [] => CanRunTest::Unknown,
                    tests if tests.contains(&test.path()) => CanRunTest::Ready,
                    _ => CanRunTest::NotStarted,
                })
            }
        };
        match built {
            Err(CommandError { exit: Exit::Usage, message }) => Ok(CanRunTest::NotCompiled(message)),
            other => other,
        }
    }

    /// Plays these `iterations` of the only test, or else the planned runs of all `tests`. The base must be able to run them.
    pub(super) fn run(
        &self,
        plan: &Plan,
        tests: Vec<PlannedTest>,
        iterations: Option<RangeInclusive<u64>>,
        interrupted: &Arc<AtomicBool>,
        listener: &mut CampaignListener<'_>,
    ) -> Result<RunsEnding, CommandError> {
        let mut runs = RunBatch { spec: self.spec(plan, tests), iterations };
        let cached_work = self.take_cached(plan, &mut runs, listener);
        if runs.spec.tests.is_empty() {
            return Ok(RunsEnding::Complete(cached_work));
        }
        for planned in &runs.spec.tests {
            if self.build(plan, &planned.test)? != CanRunTest::Ready {
                return Ok(RunsEnding::Crashed);
            }
        }
        match &self.program {
            BaseProgram::Go(_) => play_here(plan, runs, self.cache.clone(), interrupted, listener),
            BaseProgram::Rust { old, .. } => old.run(&self.checkout, plan, &runs, interrupted, listener),
        }
    }

    /// Reports the tests whose runs are all in the cache, and removes them from `runs`. Returns the work of these runs.
    fn take_cached(&self, plan: &Plan, runs: &mut RunBatch, listener: &mut CampaignListener<'_>) -> WorkUnits {
        let Some(cache) = &self.cache else { return 0 };
        let (mut summary, mut total) = (CampaignProgress::new(&runs.spec).summary, 0);
        for planned in std::mem::take(&mut runs.spec.tests) {
            let iterations = match runs.iterations.clone() {
                Some(range) => Vec::from_iter(range),
                None => Vec::from_iter(plan.schedule.slice.iterations(planned.iterations)),
            };
            let read =
                |iteration| cached_run(&**cache, &runs.spec, &planned.test, iteration, !plan.schedule.verdict_only);
            let Some(cached) = iterations.into_iter().map(read).collect::<Option<Vec<_>>>() else {
                runs.spec.tests.push(planned);
                continue;
            };
            for (result, work) in cached {
                total = work.saturating_add(total);
                summary.add(&result);
                listener(CampaignEvent::RunFinished(&result, &summary));
            }
        }
        total
    }

    fn spec(&self, plan: &Plan, tests: Vec<PlannedTest>) -> CampaignSpec {
        CampaignSpec { tests, config: plan.config_of(self.in_go().unwrap_or(&*plan.solution)), ..plan.campaign() }
    }

    /// Returns the paths of the tests that are known to have the same code in both versions, apart from comments, and the same data.
    pub(super) fn unchanged_tests(&self, plan: &Plan) -> BTreeSet<String> {
        let Some(solution) = self.in_go() else { return BTreeSet::new() };
        let [old, new] = [solution, &*plan.solution].map(|side| side.code(&plan.selection.tests).programs);
        let mut unchanged = BTreeSet::new();
        for PlannedTest { test, .. } in &plan.selection.tests {
            let has_same_code = solution.has_code_for(test) && old.get(&test.path()) == new.get(&test.path());
            if has_same_code && self.has_same_data(plan, test) {
                unchanged.insert(test.path());
            }
        }
        unchanged
    }

    /// Returns whether the Go servers of a test can read the same files in both versions.
    pub(super) fn has_same_data(&self, plan: &Plan, test: &Test) -> bool {
        self.in_go().is_some_and(|solution| solution.data_digest(test) == plan.solution.data_digest(test))
    }

    /// Returns whether a Go solution has the same sources outside of the package of its Raft.
    pub(super) fn only_differs_in_raft(&self, plan: &Plan) -> bool {
        let Some(solution) = self.in_go() else { return false };
        let raft = plan.solution.sources().and_then(|folder| dunce::canonicalize(folder).ok()).unwrap_or_default();
        let [old, new] = [solution, &*plan.solution].map(|side| {
            let listing = side.listing_for(&plan.selection.tests);
            let others = listing
                .lines()
                .filter(|line| Path::new(line.file).parent().is_none_or(|folder| !raft.ends_with(folder)));
            Vec::from_iter(others.map(|line| line.text.to_owned()))
        });
        old == new
    }

    /// Returns whether both versions compile the same code, apart from comments. Their data files can still differ.
    pub(super) fn has_same_code(&self, plan: &Plan) -> bool {
        match &self.program {
            BaseProgram::Go(old) => {
                old.code(&plan.selection.tests).programs == plan.solution.code(&plan.selection.tests).programs
            }
            BaseProgram::Rust { has_same_code, .. } => *has_same_code,
        }
    }

    /// Returns whether the packages of a Go solution have the same declarations in both versions.
    pub(super) fn has_same_declarations(&self, plan: &Plan) -> bool {
        self.in_go().is_some_and(|old| old.code(&[]).has_functions_of(&plan.solution.code(&[])))
    }

    /// Returns whether the work tree is this commit again, as after `git stash` or `git revert`.
    pub(super) fn has_files_of(&self, version: &CurrentVersion, plan: &Plan) -> bool {
        self.edited_files(version).is_empty() && self.has_same_code(plan)
    }

    /// Returns the paths of the files that the current version has edited or removed. A move alone is no edit.
    pub(super) fn edited_files(&self, version: &CurrentVersion) -> Vec<String> {
        let options = ["-z", "--name-only", "--find-renames=100%", "--diff-filter=DM"];
        let names = version.repository.diff(&[&options[..], &[&self.revision.hash, &version.snapshot.tree]].concat());
        names.unwrap_or_default().split_terminator('\0').map(str::to_owned).collect()
    }

    /// Returns how the tested code, which must be compiled, differs from this base.
    pub(super) fn change(&self, plan: &Plan) -> CodeChange {
        if self.has_same_code(plan) {
            return CodeChange::default();
        }
        let folder = &self.checkout.folder;
        let old = match self.in_go() {
            // This includes the skeletons of labs that the base has not started.
            Some(solution) => solution.listing_for(&plan.selection.tests),
            None => {
                let sources = RustPackage::of_this_program().map(|own| own.at_other(folder).sources());
                Listing::of_rust(folder, sources.unwrap_or_default())
            }
        };
        CodeChange::between(&old, &plan.solution.listing())
    }

    /// Returns the lines that make the course's own command fail in those `labs` that it has started, and that compile.
    pub(super) fn course_errors(&self, plan: &Plan, labs: &BTreeSet<LabKind>) -> Vec<Location> {
        let Some(solution) = self.in_go() else { return Vec::new() };
        let started = plan.selection.tests.iter().filter(|planned| self.has_started(&planned.test));
        let started = BTreeSet::from_iter(started.map(|planned| planned.test.lab()));
        solution.course_errors(&(&started & labs)).unwrap_or_default()
    }

    /// Returns its functions, by which the gate follows a problem into a renamed function.
    pub(super) fn functions(&self) -> FunctionHashes {
        self.in_go().map(|solution| solution.code(&[]).bodies).unwrap_or_default()
    }
}
