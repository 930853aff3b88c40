//! Builds the program of a base in Rust, and lets it play runs for the gate.
//!
//! The gate starts it as `raftlab test`, with a [`BaseRequest`] that makes it [`serve`].

use std::ffi::OsString;
use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use serde::{Deserialize, Serialize};

use super::inputs::CrateInputs;
use super::local;
use super::local::{RunBatch, RunsEnding};
use crate::commands::campaign::plan::{CachePolicy, Plan};
use crate::project::cargo::files::CrateFiles;
use crate::project::cargo::program::CrateProgram;
use crate::project::cargo::revision;
use crate::project::cargo::revision::BuiltRevision;
use crate::project::child::{ChildOutput, ChildProcess, request_of_parent, send_to_parent};
use crate::project::dirs::revision::Checkout;
use crate::project::error::{CommandError, Exit};
use crate::project::output;
use crate::report::Notice;
use crate::runner::{
    CampaignEvent, CampaignListener, CampaignMode, CampaignProgress, CampaignSpec, PlannedTest, RunRecord, WorkUnits,
};

const VARIABLE: &str = "RAFTLAB_OLD_PROGRAM";

#[derive(Serialize, Deserialize)]
pub(crate) enum BaseRequest {
    /// Name the tests of the command line that this program can run.
    Tests,
    Runs(BaseRuns),
}

/// What a command line cannot say.
#[derive(Serialize, Deserialize)]
pub(crate) struct BaseRuns {
    /// The path of each test, and its number of runs.
    tests: Vec<(String, Option<u64>)>,
    mode: CampaignMode,
    iterations: Option<RangeInclusive<u64>>,
    /// How the program finds its results in the cache, and what it does with them.
    inputs: Option<CrateInputs>,
    caching: CachePolicy,
}

/// What the old program says.
#[derive(Serialize, Deserialize)]
enum BaseMessage {
    Tests(Vec<String>),
    /// With the index of its test.
    Run(usize, Box<RunRecord>),
    Done(WorkUnits),
}

fn start(
    program: &CrateProgram,
    checkout: &Checkout,
    plan: &Plan,
    request: &BaseRequest,
) -> Result<ChildProcess<BaseMessage>, CommandError> {
    let Plan { selection, schedule, .. } = plan;
    let mut command = program.command();
    command.args(["test", "--traces=none"]).args(with_absolute_labs(&selection.options));
    // A program that reads a data file must get the file of its own version.
    let here = dunce::canonicalize(".").ok().and_then(|here| checkout.counterpart(&here));
    if let Some(here) = here {
        command.current_dir(if here.is_dir() { &here } else { &checkout.folder });
    }
    command.args(selection.tests.iter().map(|planned| planned.test.path()));
    command.arg(format!("--seed={}", schedule.seed));
    command.arg(format!("--jobs={}", schedule.jobs));
    command.arg(format!("--partition={}", schedule.slice));
    command.arg(format!("--stuck-after={}", humantime::format_duration(schedule.step_timeout)));
    command.args(schedule.check_determinism.then_some("--check-determinism"));
    let started = ChildProcess::start(&mut command, VARIABLE, request, ChildOutput::Messages);
    started.map_err(|error| CommandError::environment(format!("cannot start the old program: {error}")))
}

/// The program runs in another folder, where a relative path would lead to other tests.
fn with_absolute_labs(options: &[String]) -> Vec<OsString> {
    let mut words = Vec::from_iter(options.iter().map(OsString::from));
    for place in 1..words.len() {
        if options[place - 1] == "--lab"
            && let Ok(file) = std::path::absolute(&options[place])
        {
            words[place] = file.into();
        }
    }
    words
}

/// A base in Rust. It is compiled when it is first needed.
pub(crate) struct OldCrate {
    files: Arc<CrateFiles>,
    inputs: Option<CrateInputs>,
    /// Its program, and the paths of the planned tests that it can run.
    built: OnceLock<Result<(BuiltRevision, Vec<String>), CommandError>>,
}

impl OldCrate {
    pub(crate) fn new(files: Arc<CrateFiles>, inputs: Option<CrateInputs>) -> OldCrate {
        OldCrate { files, inputs, built: OnceLock::new() }
    }

    /// Compiles the base with this `name`, and returns the paths of the planned tests that it can run.
    pub(crate) fn tests(&self, name: &str, checkout: &Checkout, plan: &Plan) -> Result<&[String], CommandError> {
        let built = self.built.get_or_init(|| {
            plan.reporter.notice(Notice::BuildingBase(name.to_owned()));
            let built = revision::build(&self.files, checkout)?;
            let process = start(&built.program, checkout, plan, &BaseRequest::Tests)?;
            // A program that can run none of the tests refuses its command line.
            let tests =
                if let Some(BaseMessage::Tests(paths)) = process.receive(&mut || false) { paths } else { Vec::new() };
            Ok((built, tests))
        });
        Ok(&built.as_ref().map_err(CommandError::clone)?.1)
    }

    /// Like [`local::run_here`], but in a process of the compiled base.
    pub(crate) fn run(
        &self,
        checkout: &Checkout,
        plan: &Plan,
        RunBatch { spec, iterations }: &RunBatch,
        interrupted: &AtomicBool,
        listener: &mut CampaignListener<'_>,
    ) -> Result<RunsEnding, CommandError> {
        let Some(Ok((built, _))) = self.built.get() else { unreachable!("the gate has asked for its tests") };
        let runs = BaseRuns {
            tests: spec.tests.iter().map(|planned| (planned.test.path(), planned.iterations)).collect(),
            mode: plan.schedule.mode,
            iterations: iterations.clone(),
            inputs: self.inputs.clone(),
            caching: plan.storage.caching,
        };
        let process = start(&built.program, checkout, plan, &BaseRequest::Runs(runs))?;
        Ok(receive_runs(&process, spec, interrupted, listener))
    }
}

fn receive_runs(
    process: &ChildProcess<BaseMessage>,
    spec: &CampaignSpec,
    interrupted: &AtomicBool,
    listener: &mut CampaignListener<'_>,
) -> RunsEnding {
    let mut summary = CampaignProgress::new(spec).summary;
    loop {
        let message = process.receive(&mut || {
            listener(CampaignEvent::Tick);
            interrupted.load(Ordering::Relaxed)
        });
        match message {
            Some(BaseMessage::Run(test, record)) => {
                let result = record.result(spec.tests[test].test.info.clone(), Path::new(""), spec.config.wording());
                let result = result.expect("the same raftlab has written the record");
                summary.add(&result);
                listener(CampaignEvent::RunFinished(&result, &summary));
            }
            Some(BaseMessage::Done(work)) => return RunsEnding::Complete(work),
            _ if interrupted.load(Ordering::Relaxed) => return RunsEnding::Interrupted,
            Some(BaseMessage::Tests(_)) | None => return RunsEnding::Crashed,
        }
    }
}

/// Returns none unless a gate has started this process.
pub(crate) fn request_of_gate() -> Result<Option<BaseRequest>, CommandError> {
    request_of_parent(VARIABLE)
}

/// Does what the gate asks for. `plan` is that of the command line.
pub(crate) fn serve(mut plan: Plan, request: BaseRequest) -> Result<Exit, CommandError> {
    let BaseRequest::Runs(BaseRuns { tests, mode, iterations, inputs, caching }) = request else {
        send_to_parent(&BaseMessage::Tests(plan.selection.tests.iter().map(|planned| planned.test.path()).collect()));
        return Ok(Exit::Passed);
    };
    // From here on, the prints of the solution cannot get between the messages.
    output::reserved_stdout();
    plan.schedule.mode = mode;
    plan.storage.caching = caching;
    let cache = inputs.and_then(|inputs| plan.cache_with(Arc::new(inputs), &plan.config()));
    let planned = |(path, iterations): (String, Option<u64>)| {
        let place = plan.selection.index_of(&path).expect("the gate only asks for tests that this program has named");
        PlannedTest { test: plan.selection.tests[place].test.clone(), iterations }
    };
    let spec = CampaignSpec { tests: tests.into_iter().map(planned).collect(), ..plan.campaign() };
    let end = local::run_here(&plan, RunBatch { spec, iterations }, cache, &Arc::default(), &mut |event| {
        if let CampaignEvent::RunFinished(result, summary) = event {
            send_to_parent(&BaseMessage::Run(summary.index_of(result), Box::new(RunRecord::of(result))));
        }
    })?;
    let RunsEnding::Complete(work) = end else { unreachable!("nothing interrupts this process") };
    send_to_parent(&BaseMessage::Done(work));
    Ok(Exit::Passed)
}
