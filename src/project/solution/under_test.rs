//! What a command needs from the implementation under test, whatever its language.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::analysis::diagnosis::Location;
use crate::analysis::history::CodeVersion;
use crate::lang::go::GoSolution;
use crate::lang::source::{ExecutedLines, Listing, UsedFiles};
use crate::project::cached::CacheInputs;
use crate::project::error::CommandError;
use crate::project::options::SolutionArgs;
use crate::project::probed::ProbedSolution;
use crate::project::probed_crate::ProbedCrate;
use crate::project::workers::WorkerKind;
use crate::runner::{OnDemandBuilder, PlannedTest, RunConfig, StoredCampaign, this_program};
use crate::sim::base::{Seed, SourceLocation};
use crate::tester::cluster::{Implementation, LabKind};
use crate::tester::lab::Test;

/// Finished runs of one test, and the lines of which a command wants to know whether these runs executed them.
pub(crate) struct ExecutionQuery<'a> {
    pub(crate) test: &'a Test,
    pub(crate) config: &'a RunConfig,
    pub(crate) seeds: &'a [Seed],
    pub(crate) lines: &'a BTreeSet<SourceLocation>,
    /// The options that select the same labs and rules in another program.
    pub(crate) options: &'a [String],
    pub(crate) gives_up: &'a dyn Fn() -> bool,
}

/// The implementation under test. The defaults describe one that is compiled already, and whose sources are unknown.
pub(crate) trait Solution: Send + Sync + 'static {
    /// Returns its name in messages.
    fn name(&self) -> &str;

    fn implementation(&self) -> &Implementation;

    /// Returns its name, and the version or directory of a library once that is compiled.
    fn full_name(&self) -> String {
        self.name().to_owned()
    }

    /// Returns a sentence that keeps users from taking the results for those of their own code.
    fn reference_note(&self) -> Option<&'static str> {
        None
    }

    /// Returns the directory of its Raft package, or of its crate.
    fn sources(&self) -> Option<PathBuf> {
        None
    }

    /// Returns its copy of the course's repository, which decides the edition and the started labs.
    fn course_repository(&self) -> Option<&GoSolution> {
        None
    }

    /// Returns the same solution on the reference Raft, unless it has that already or cannot have it.
    fn on_reference_raft(&self) -> Option<Box<dyn Solution>> {
        None
    }

    /// Returns another version of the solution, whose Raft is in this directory, if this program can run that version.
    fn version_in(&self, _package: &Path) -> Option<Box<dyn Solution>> {
        None
    }

    // Building

    /// Reads what these tests need, for this many workers. Adds the version of the compiler to `args`.
    fn prepare(&mut self, _tests: &[Arc<Test>], _args: &mut SolutionArgs, _jobs: usize) -> Result<(), CommandError> {
        Ok(())
    }

    /// Compiles what one of the prepared tests needs.
    fn build(&self, _test: &Test) -> Result<(), CommandError> {
        Ok(())
    }

    /// Returns what compiles the other labs during a campaign.
    fn builder(&self) -> Option<Arc<dyn OnDemandBuilder>> {
        None
    }

    /// Returns the error of the first lab that has not compiled.
    fn failed_build(&self) -> Option<CommandError> {
        None
    }

    /// Returns how much memory a worker needs for these tests.
    fn worker_for(&self, _tests: &[Arc<Test>]) -> WorkerKind {
        WorkerKind::Light
    }

    // Versions

    /// Returns a digest of its code, if that is not part of this program.
    fn program(&self) -> Option<&str> {
        None
    }

    /// Identifies the code of the prepared tests.
    fn code(&self, tests: &[PlannedTest]) -> CodeVersion {
        let mut code = CodeVersion::default();
        let program = match (self.program(), this_program()) {
            (Some(program), _) => program.to_owned(),
            // One program can contain several implementations.
            (None, Some(own)) => format!("{own} {}", self.name()),
            (None, None) => return code,
        };
        code.programs.extend(tests.iter().map(|planned| (planned.test.path(), program.clone())));
        code
    }

    /// Returns what identifies its results in the cache. Native code has no such thing, because it can read anything.
    fn inputs(&self) -> Option<Arc<dyn CacheInputs>> {
        None
    }

    /// Returns a digest of all that the build and the runs of a test can read, if raftlab can see that.
    fn version_digest(&self, _test: &Test) -> Option<String> {
        None
    }

    /// The same for only the files that its servers can read.
    fn data_digest(&self, _test: &Test) -> Option<String> {
        None
    }

    /// Returns the files of the solution that its servers have used so far.
    fn used_files(&self) -> UsedFiles {
        UsedFiles::default()
    }

    /// Describes the first of the files of an earlier campaign that is different now.
    fn changed_file(&self, _earlier: &UsedFiles) -> Option<String> {
        None
    }

    /// Returns whether the prepared programs, or the files that they use, are known to differ from those of a campaign.
    fn differs_from(&self, _earlier: &StoredCampaign) -> bool {
        false
    }

    // Source lines

    /// Returns the source files, as far as they are known.
    fn listing(&self) -> Listing {
        Listing::default()
    }

    /// Returns the source files of these tests without compiling them, even if their labs are still the course's skeleton.
    fn listing_for(&self, _tests: &[PlannedTest]) -> Listing {
        self.listing()
    }

    /// Returns whether this process can record its statements.
    fn can_have_probes(&self) -> bool {
        false
    }

    /// Returns the error for a query if it cannot.
    fn without_probes(&self) -> CommandError {
        no_probes_in("a program without its crate")
    }

    /// Returns what a test needs, with a probe at every statement.
    fn probed(&self, _test: &Test) -> Result<Box<dyn ProbedSolution>, CommandError> {
        Err(self.without_probes())
    }

    /// The same with a probe at only one line.
    #[cfg(feature = "go")]
    fn probed_at(
        &self,
        _test: &Test,
        _line: &crate::lang::go::debugger::LineProbe,
    ) -> Result<crate::project::probed_go::ProbedGo, CommandError> {
        Err(self.without_probes())
    }

    /// Returns another program that records its statements. The `options` select the labs and rules of that program.
    fn probed_crate(&self, _options: &[String]) -> Option<ProbedCrate> {
        None
    }

    /// Returns which lines each of some runs has executed.
    fn executions(&self, _query: &ExecutionQuery<'_>) -> Option<Vec<ExecutedLines>> {
        None
    }

    /// Lets each run note its own lines if it can, so that no run is repeated for that. This must precede `prepare`.
    fn measure_each_run(&mut self) {}

    fn measures_each_run(&self) -> bool {
        false
    }

    /// Lets the runs note which statements they execute. This must precede `prepare`.
    fn measure_coverage(&mut self) -> Result<(), CommandError> {
        Err(CommandError::usage(
            "--coverage is for a Go solution, and there is none here; for Rust, use `cargo llvm-cov run`",
        ))
    }

    /// Returns the cover profile of the runs so far, and its summary.
    fn coverage(&self, _verbose: bool) -> Option<(String, String)> {
        None
    }

    // Findings without a run

    /// Lets another thread look for the [`Solution::course_errors`] of the compiled labs among these tests.
    fn begin_course_checks(&self, _tests: &[PlannedTest]) {}

    /// Returns the lines that make the course's own command fail in these labs, whatever the runs do.
    fn course_errors(&self, _labs: &BTreeSet<LabKind>) -> Result<Vec<Location>, CommandError> {
        Ok(Vec::new())
    }

    /// Returns what `go vet` finds in the compiled labs.
    fn vet(&self) -> Vec<Location> {
        Vec::new()
    }

    /// Returns the line of a loop whose short sleeps have made the runs so far slow.
    fn costly_poll(&self) -> Option<String> {
        None
    }

    /// Warns if it prints to the terminal, or logs in a way that does not reach its traces.
    fn warn_of_untraced_prints(&self) {}
}

impl dyn Solution {
    pub(crate) fn has_reference_raft(&self) -> bool {
        self.course_repository().is_some_and(|solution| solution.has_reference_raft)
    }

    pub(crate) fn say_if_reference(&self) {
        if let Some(note) = self.reference_note() {
            crate::report::console::note(note);
        }
    }

    pub(crate) fn is_in_go(&self) -> bool {
        self.course_repository().is_some()
    }

    /// Returns the directory with the packages of a solution in Go.
    pub(crate) fn go_root(&self) -> Option<&Path> {
        self.course_repository().map(GoSolution::root)
    }
}

pub(super) fn no_probes_in(what: &str) -> CommandError {
    CommandError::usage(format!(
        "--writes, --code, --line and --goroutines are not available for {what}. --states shows each change \
         of Raft's variables, and the trace has your own log lines"
    ))
}
