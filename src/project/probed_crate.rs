//! Lets the copy of a crate with probes explain a run.
//!
//! That copy is a program of its own. It is started as `raftlab replay`, with a [`ProbedRequest`].

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::Command;
use std::sync::{Arc, OnceLock};
use std::{fs, io};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::analysis::diagnosis::{Diagnosis, ProbedCopy, ReplayDiagnoses};
use crate::lang::rust::probes::ProbeTable;
use crate::lang::source::{ExecutedLines, RustPackage};
use crate::project::cargo::probed::{ProbedProgram, build};
use crate::project::child::{ChildOutput, ChildProcess, request_of_parent, send_to_parent};
use crate::project::error::{CommandError, Exit};
use crate::project::solution::ExecutionQuery;
use crate::report::console;
use crate::report::{TYPED_PROGRAM, typed_program};
use crate::runner::{Finding, Run, RunConfig, RunRecord, RunResult};
use crate::sim::base::Seed;
use crate::sim::trace::Digest;
use crate::tester::lab::Test;

const VARIABLE: &str = "RAFTLAB_PROBED";

#[derive(Serialize, Deserialize)]
pub(crate) enum ProbedTask {
    /// Diagnose these findings of a run.
    Diagnose(Box<RunRecord>, Vec<Finding>),
    /// Return the code near a failure, for a diagram.
    Draw(Box<(Finding, Diagnosis)>),
    /// Play the test with these seeds, and return which of these lines each run executes.
    Execute { seeds: Vec<u64>, lines: Vec<(String, u32)> },
    /// Answer the query of the command line.
    Answer,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct ProbedRequest {
    pub(crate) task: ProbedTask,
    /// That of the run without probes.
    pub(crate) digest: u64,
    table: PathBuf,
    folder: PathBuf,
}

/// The name of the field keeps a print such as `[]` from counting as the answer.
#[derive(Serialize, Deserialize)]
struct ProbedAnswer<T> {
    answer: T,
}

pub(crate) fn reply(answer: &impl Serialize) {
    send_to_parent(&ProbedAnswer { answer });
}

static ORDER: OnceLock<ProbedRequest> = OnceLock::new();

/// Returns the order of this process, if it is a copy with probes.
pub(crate) fn order() -> Option<&'static ProbedRequest> {
    ORDER.get()
}

/// Reads the order and the table of probes, if there are any. This must precede all runs.
pub(crate) fn take_order() -> Result<(), CommandError> {
    let Some(order) = request_of_parent::<ProbedRequest>(VARIABLE)? else { return Ok(()) };
    let table: io::Result<ProbeTable> = fs::read(&order.table).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
    table
        .map_err(|error| CommandError::environment(format!("cannot read the table of probes: {error}")))?
        .install(&order.folder);
    ORDER.get_or_init(|| order);
    Ok(())
}

/// The copy of the running program's crate. It is built when it is first needed.
#[derive(Clone)]
pub(crate) struct ProbedCrate {
    package: RustPackage,
    /// The options that select the same labs and rules.
    options: Vec<String>,
}

/// A process has one crate, so it tries to build that once.
static BUILT: OnceLock<Result<ProbedProgram, String>> = OnceLock::new();

impl ProbedCrate {
    pub(super) fn new(package: RustPackage, options: &[String]) -> ProbedCrate {
        ProbedCrate { package, options: options.to_vec() }
    }

    fn command(
        &self,
        task: ProbedTask,
        digest: Digest,
        gives_up: &dyn Fn() -> bool,
    ) -> io::Result<(Command, ProbedRequest)> {
        let announce = || console::info("compiling a copy of your crate that records each statement");
        let built = BUILT.get_or_init(|| build(&self.package, &announce, gives_up).map_err(|error| error.to_string()));
        let built = built.as_ref().map_err(|reason| io::Error::other(reason.clone()))?;
        let order = ProbedRequest {
            task,
            digest: digest.bits(),
            table: built.table.clone(),
            folder: self.package.folder.clone(),
        };
        let mut command = Command::new(&built.program);
        command.env("CARGO_MANIFEST_DIR", &self.package.folder).env(TYPED_PROGRAM, typed_program());
        Ok((command, order))
    }

    pub(crate) fn perform<T: DeserializeOwned + Send + 'static>(
        &self,
        task: ProbedTask,
        result: &RunResult,
        config: &RunConfig,
        gives_up: &dyn Fn() -> bool,
    ) -> io::Result<T> {
        let started = self.command(task, result.run.digest, gives_up)?;
        self.replay(started, (&result.test.path(), result.seed), config, gives_up)
    }

    pub(super) fn executions(&self, query: &ExecutionQuery<'_>) -> io::Result<Vec<ExecutedLines>> {
        let ExecutionQuery { test, config, seeds, lines, gives_up, .. } = *query;
        let lines = lines.iter().map(|place| (place.file.to_string(), place.line)).collect();
        let task = ProbedTask::Execute { seeds: seeds.iter().map(|seed| seed.0).collect(), lines };
        // The copy ignores the seed on its command line.
        self.replay(self.command(task, Digest::EMPTY, gives_up)?, (&test.path(), Seed(0)), config, gives_up)
    }

    fn replay<T: DeserializeOwned + Send + 'static>(
        &self,
        (mut command, order): (Command, ProbedRequest),
        (test, seed): (&str, Seed),
        config: &RunConfig,
        gives_up: &dyn Fn() -> bool,
    ) -> io::Result<T> {
        command.args(["replay", test, &format!("--seed={seed}")]).args(&self.options);
        command.args(config.ends_hangs.then_some("--end-hangs"));
        let mut copy = ChildProcess::start(&mut command, VARIABLE, &order, ChildOutput::Messages)?;
        match copy.receive(&mut || gives_up()) {
            Some(ProbedAnswer { answer }) => Ok(answer),
            None if gives_up() => Err(io::ErrorKind::Interrupted.into()),
            None => Err(io::Error::other(format!("the copy has ended without an answer ({})", copy.wait()?))),
        }
    }

    /// Lets the copy answer the query about a run that these arguments ask.
    pub(crate) fn answer(&self, run: &Run, arguments: &[OsString]) -> Result<Exit, CommandError> {
        let cannot = |error| {
            CommandError::environment(format!(
                "cannot show your statements, because a copy of your crate with probes did not work: {error}. `replay --states` shows each change of Raft's variables, and the trace has your prints"
            ))
        };
        let (mut command, order) = self.command(ProbedTask::Answer, run.digest, &|| false).map_err(cannot)?;
        let copy = ChildProcess::<()>::start(command.args(arguments), VARIABLE, &order, ChildOutput::Inherited);
        let status = copy.and_then(|mut copy| copy.wait()).map_err(cannot)?;
        let exit = [Exit::Passed, Exit::Failed, Exit::Usage, Exit::Environment]
            .into_iter()
            .find(|exit| status.code() == Some(*exit as i32));
        exit.ok_or_else(|| cannot(io::Error::other(format!("it has ended without an answer ({status})"))))
    }
}

impl ProbedCopy for ProbedCrate {
    fn explain(
        &self,
        test: &Arc<Test>,
        config: &RunConfig,
        seed: Seed,
        run: &Run,
        findings: &[&Finding],
        gives_up: &dyn Fn() -> bool,
    ) -> io::Result<ReplayDiagnoses> {
        let result = RunResult {
            test: test.info.clone(),
            iteration: 0,
            seed,
            run: run.clone(),
            cpu: Default::default(),
            trace: None,
            wording: config.wording(),
        };
        let task = ProbedTask::Diagnose(Box::new(RunRecord::of(&result)), findings.iter().copied().cloned().collect());
        self.perform(task, &result, config, gives_up)
    }
}
