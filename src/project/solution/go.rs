//! A Go solution, whose labs are compiled on demand.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rayon::prelude::*;

use super::skeleton::NO_MAPREDUCE;
use super::under_test::{ExecutionQuery, Solution, no_probes_in};
use crate::analysis::diagnosis::Location;
use crate::analysis::history::CodeVersion;
use crate::lang::go::debugger::LineProbe;
use crate::lang::go::{CoverageMode, GoError, GoSolution, Loader, Programs, Toolchain};
use crate::lang::source::{ExecutedLines, Listing, UsedFiles};
use crate::project::builds::{LazyGoBuilder, name_of, origin_of};
use crate::project::cached::CacheInputs;
use crate::project::dirs::cache;
use crate::project::dirs::cache::CacheLease;
use crate::project::error::CommandError;
use crate::project::go_version::choose;
use crate::project::options::SolutionArgs;
use crate::project::probed::ProbedSolution;
use crate::project::probed_go::ProbedGo;
use crate::project::workers::WorkerKind;
use crate::runner::{OnDemandBuilder, PlannedTest, StoredCampaign, run_once};
use crate::tester::cluster::{Implementation, LabKind};
use crate::tester::lab::Test;

pub(super) struct GoLabs {
    solution: GoSolution,
    programs: Programs,
    implementation: Implementation,
    /// The version of Go, once it is chosen.
    toolchain: Option<Toolchain>,
    is_base: bool,
    // `prepare` sets the remaining fields.
    name: String,
    digest: Option<String>,
    builds: Option<Arc<LazyGoBuilder>>,
    /// Keeps the files of the programs in the cache.
    lease: Option<CacheLease>,
}

impl GoLabs {
    pub(super) fn open(solution: GoSolution, toolchain: Option<Toolchain>) -> GoLabs {
        let programs = Programs::new(&solution);
        let implementation = programs.clone().into();
        let name = String::new();
        GoLabs {
            is_base: false,
            solution,
            programs,
            implementation,
            toolchain,
            name,
            digest: None,
            builds: None,
            lease: None,
        }
    }

    fn builds(&self) -> Option<&Arc<LazyGoBuilder>> {
        self.builds.as_ref()
    }

    /// Compiles what a test needs with a probe at one `line`, or else at every statement.
    fn build_with_probes(&self, test: &Test, line: Option<&LineProbe>) -> Result<ProbedGo, CommandError> {
        match self.builds() {
            Some(builds) if self.can_have_probes() => ProbedGo::build(builds, &self.programs, test, line),
            _ => Err(self.without_probes()),
        }
    }
}

impl Solution for GoLabs {
    fn name(&self) -> &str {
        &self.name
    }

    fn implementation(&self) -> &Implementation {
        &self.implementation
    }

    fn sources(&self) -> Option<PathBuf> {
        Some(self.solution.location())
    }

    fn course_repository(&self) -> Option<&GoSolution> {
        Some(&self.solution)
    }

    fn on_reference_raft(&self) -> Option<Box<dyn Solution>> {
        if self.solution.has_reference_raft {
            return None;
        }
        Some(Box::new(GoLabs::open(self.solution.clone().on_reference_raft().ok()?, self.toolchain.clone())))
    }

    fn version_in(&self, package: &Path) -> Option<Box<dyn Solution>> {
        let mut solution = GoSolution::find(package)?;
        // The search also looks around the folder.
        if dunce::canonicalize(solution.location()).ok() != dunce::canonicalize(package).ok() {
            return None;
        }
        if self.solution.has_reference_raft {
            solution = solution.on_reference_raft().ok()?;
        }
        Some(Box::new(GoLabs { is_base: true, ..GoLabs::open(solution, self.toolchain.clone()) }))
    }

    fn worker_for(&self, tests: &[Arc<Test>]) -> WorkerKind {
        if tests.iter().all(|test| test.lab() == LabKind::Raft) { WorkerKind::Light } else { WorkerKind::Heavy }
    }

    fn program(&self) -> Option<&str> {
        self.digest.as_deref()
    }

    fn differs_from(&self, earlier: &StoredCampaign) -> bool {
        // Each program has a hash, and the campaign can have had more programs. The tester's settings follow a `+`.
        let mut hashes = self.digest.iter().filter_map(|all| all.split('+').next()).flat_map(|all| all.split(' '));
        if hashes.any(|hash| !earlier.manifest.program.contains(hash)) {
            return true;
        }
        earlier.used_files().map_or(true, |used| self.changed_file(&used).is_some())
    }

    fn measure_coverage(&mut self) -> Result<(), CommandError> {
        self.programs.measures.coverage = true;
        Ok(())
    }

    fn measure_each_run(&mut self) {
        self.programs.measures.each_run = true;
    }

    fn measures_each_run(&self) -> bool {
        self.programs.measures.each_run
    }

    fn executions(&self, query: &ExecutionQuery<'_>) -> Option<Vec<ExecutedLines>> {
        let ExecutionQuery { test, config, seeds, lines, .. } = *query;
        let builds = self.builds()?;
        if self.programs.measures.each_run {
            // A run from the cache has not been measured, so it is played again on the same machines.
            let known = seeds.iter().zip(self.programs.executions(seeds, lines));
            let missing = Vec::from_iter(known.filter(|(_, execution)| !execution.is_measured).map(|(seed, _)| *seed));
            missing.par_iter().for_each(|seed| {
                if let Some(slow) = run_once(test, config, *seed, None, None).slow_seed(test, *seed) {
                    run_once(test, config, slow, None, None);
                }
            });
            return Some(self.programs.executions(seeds, lines));
        }
        let mut measured = self.programs.detached(None);
        measured.measures = CoverageMode { coverage: false, each_run: true };
        test.lab().programs().into_iter().try_for_each(|part| builds.load_into(part, &measured)).ok()?;
        let config = config.with_factory(Arc::new(measured.clone()));
        seeds.par_iter().for_each(|seed| drop(run_once(test, &config, *seed, None, None)));
        Some(measured.executions(seeds, lines))
    }

    fn full_name(&self) -> String {
        match self.builds().map(|builds| builds.origins()).filter(|origins| !origins.is_empty()) {
            Some(origins) => format!("{} with the library {}", self.name, origins.join(", ")),
            None => self.name.clone(),
        }
    }

    fn code(&self, tests: &[PlannedTest]) -> CodeVersion {
        match self.builds() {
            Some(builds) => builds.code(tests, &self.implementation.0.tester().mark()),
            None => CodeVersion::default(),
        }
    }

    fn listing(&self) -> Listing {
        self.programs.listing()
    }

    fn listing_for(&self, tests: &[PlannedTest]) -> Listing {
        let Some(toolchain) = self.toolchain.clone() else { return self.listing() };
        let cache = cache::dir();
        let loader = Loader::with(&self.solution, toolchain, &cache, 1);
        let parts: BTreeSet<LabKind> = tests.iter().flat_map(|planned| planned.test.lab().programs()).collect();
        // A lab that is missing, or that has a syntax error, has no lines.
        let listings = parts.into_iter().filter_map(|part| loader.read(part, &mut drop).ok()?.listing().ok());
        // Only a build finds the files of an adapter's library.
        listings.fold(self.listing(), |all, listing| all.and(&listing))
    }

    fn costly_poll(&self) -> Option<String> {
        self.programs.costly_poll()
    }

    fn probed(&self, test: &Test) -> Result<Box<dyn ProbedSolution>, CommandError> {
        Ok(Box::new(self.build_with_probes(test, None)?))
    }

    fn prepare(&mut self, tests: &[Arc<Test>], args: &mut SolutionArgs, jobs: usize) -> Result<(), CommandError> {
        let (solution, programs) = (&self.solution, &self.programs);
        let parts: BTreeSet<LabKind> = tests.iter().flat_map(|test| test.lab().programs()).collect();
        let has_raft = parts.iter().any(|part| part.has_raft());
        if !solution.is_started && has_raft {
            let folder = solution.location().display().to_string();
            return Err(CommandError::usage(if solution.has_adapter() {
                format!("Raft is not started: `NewRawNode` in {folder} is still empty")
            } else {
                let mut task = format!("Next: {}.", crate::analysis::diagnosis::LabPiece::Elections.task());
                if solution.root().join("mr").is_dir() {
                    task += &format!(" {NO_MAPREDUCE}.");
                }
                let task = crate::report::wrap(&task, crate::report::terminal_width(), 0);
                format!("Raft is not started: the handler `RequestVote` in {folder} is still empty\n{task}")
            }));
        }
        let cache = cache::dir();
        self.lease = Some(CacheLease::take(&solution.build_dir(&cache))?);
        let go = self.toolchain.take().map_or_else(|| choose(solution.root(), args.go_version.as_deref()), Ok)?;
        // The explanation of a failure uses all cores.
        let loader =
            Loader::with(solution, self.toolchain.insert(go).clone(), &cache, jobs.max(rayon::current_num_threads()));
        let go = args.go_version.insert(loader.version().to_owned());
        loader.prepare(crate::report::console::setting_up_go)?;
        let builds = LazyGoBuilder::read(&loader, programs, &parts, self.is_base);
        let names: Vec<String> = parts.iter().map(|part| name_of(solution, *part)).collect();
        self.name = format!("the Go {} ({}, {go})", names.join(", "), origin_of(solution));
        self.digest = Some(builds.digest() + &self.implementation.0.tester().mark());
        self.builds = Some(Arc::new(builds));
        Ok(())
    }

    fn build(&self, test: &Test) -> Result<(), CommandError> {
        self.builds().map_or(Ok(()), |builds| builds.load_for(test))
    }

    fn probed_at(&self, test: &Test, line: &LineProbe) -> Result<ProbedGo, CommandError> {
        self.build_with_probes(test, Some(line))
    }

    fn can_have_probes(&self) -> bool {
        !self.solution.has_adapter()
    }

    fn without_probes(&self) -> CommandError {
        no_probes_in("a library in Go")
    }

    fn builder(&self) -> Option<Arc<dyn OnDemandBuilder>> {
        Some(self.builds()?.clone())
    }

    fn inputs(&self) -> Option<Arc<dyn CacheInputs>> {
        Some(self.builds()?.clone())
    }

    fn version_digest(&self, test: &Test) -> Option<String> {
        Some(self.builds()?.version_digest(test)? + &self.implementation.0.tester().mark())
    }

    fn data_digest(&self, test: &Test) -> Option<String> {
        Some(self.builds()?.data_digest(test))
    }

    fn failed_build(&self) -> Option<CommandError> {
        self.builds()?.failure()
    }

    fn used_files(&self) -> UsedFiles {
        self.builds().map(|builds| builds.used_files()).unwrap_or_default()
    }

    fn changed_file(&self, earlier: &UsedFiles) -> Option<String> {
        self.builds()?.changed_file(earlier)
    }

    fn coverage(&self, verbose: bool) -> Option<(String, String)> {
        use crate::report::coverage::{profile, summary};
        if !self.programs.measures.coverage {
            return None;
        }
        let coverage = self.programs.coverage();
        Some((profile(&coverage), summary(&coverage, &self.listing(), verbose)))
    }

    fn begin_course_checks(&self, tests: &[PlannedTest]) {
        let Some(builds) = self.builds().cloned() else { return };
        let built = tests.iter().filter(|planned| planned.test.info.is_of_course() && builds.is_built(&planned.test));
        let labs = BTreeSet::from_iter(built.map(|planned| planned.test.lab()));
        std::thread::spawn(move || labs.into_iter().for_each(|lab| drop(builds.course_errors(lab))));
    }

    fn course_errors(&self, labs: &BTreeSet<LabKind>) -> Result<Vec<Location>, CommandError> {
        let Some(builds) = self.builds() else { return Ok(vec![]) };
        let mut errors = BTreeSet::new();
        for lab in labs {
            errors.extend(builds.course_errors(*lab)?);
        }
        Ok(if errors.is_empty() { vec![] } else { located(&self.programs, &Vec::from_iter(errors)) })
    }

    fn vet(&self) -> Vec<Location> {
        let Some(builds) = self.builds() else { return vec![] };
        located(&self.programs, &builds.vet())
    }
}

/// Adds their lines to the remarks of `go vet`. Leaves out those about files that are not the student's.
pub(crate) fn located(programs: &Programs, remarks: &[(String, String)]) -> Vec<Location> {
    let listing = programs.listing();
    remarks.iter().filter_map(|(place, message)| Location::of(&listing, place, None, message)).collect()
}

impl From<GoError> for CommandError {
    fn from(trouble: GoError) -> CommandError {
        if trouble.is_of_solution() || matches!(trouble, GoError::NoGo) {
            CommandError::usage(trouble)
        } else {
            CommandError::environment(trouble)
        }
    }
}
