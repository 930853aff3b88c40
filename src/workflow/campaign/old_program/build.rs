//! Builds another commit of a solution, and finds out which tests it can run.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::local::{self, End};
use super::remote;
use crate::runner::internal::{CampaignSpec, Listener};
use crate::workflow::campaign::plan::Plan;
use crate::workflow::campaign::subject::Subject;
use crate::workflow::cargo::changes::has_same_code;
use crate::workflow::cargo::files::CrateFiles;
use crate::workflow::cargo::find::uses_raftlab;
use crate::workflow::cargo::revision::{self, BuiltRevision};
use crate::workflow::error::{Exit, Failed};
use crate::workflow::folders::revision::Checkout;
use crate::workflow::options::SubjectArgs;
use crate::workflow::output;

const NO_SOLUTION: &str = "has no solution in this directory";

pub(crate) enum OldProgram {
    Go(Box<Subject>),
    Rust { built: BuiltRevision, has_same_code: bool },
}

/// The paths of the campaign's tests. The commit has not started the labs of those that neither list has.
#[derive(Default)]
pub(crate) struct OldTests {
    pub(crate) ready: Vec<String>,
    pub(crate) not_compiled: Vec<String>,
}

/// What a commit must have, because another one can be taken instead.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Wanted {
    Any,
    /// All its labs compile.
    Compiling,
    /// They also differ from the work tree.
    OtherCode,
}

pub(crate) enum Built {
    Ready(OldProgram, OldTests),
    SameCode,
    /// In Rust, this has the first line of the first error.
    NotCompiled(Option<String>),
    /// It can run no test, for this reason.
    Useless(&'static str),
}

impl OldProgram {
    /// A solution in Go has no `crate_files`.
    pub(crate) fn build(
        revision: &str,
        checkout: &Checkout,
        crate_files: Option<&CrateFiles>,
        plan: &Plan,
        wanted: Wanted,
    ) -> Result<Built, Failed> {
        match crate_files {
            Some(files) => build_rust(revision, checkout, files, plan, wanted),
            None => build_go(revision, checkout, plan, wanted),
        }
    }

    pub(crate) fn in_go(&self) -> Option<&Subject> {
        match self {
            OldProgram::Go(subject) => Some(subject),
            OldProgram::Rust { .. } => None,
        }
    }

    /// Plays the runs of `spec`. In a search, the listener chooses them.
    pub(crate) fn play(
        &self,
        plan: &Plan,
        spec: CampaignSpec,
        iterations: Option<RangeInclusive<u64>>,
        interrupted: &Arc<AtomicBool>,
        listener: &mut Listener<'_>,
    ) -> Result<End, Failed> {
        match self {
            OldProgram::Go(subject) => local::play(subject, plan, spec, iterations, interrupted, listener),
            OldProgram::Rust { built, .. } => {
                remote::play(&built.program, plan, &spec, iterations, interrupted, listener)
            }
        }
    }
}

fn build_go(revision: &str, checkout: &Checkout, plan: &Plan, wanted: Wanted) -> Result<Built, Failed> {
    let Some(mut subject) = plan.subject.version_in(&checkout.folder) else { return Ok(Built::Useless(NO_SOLUTION)) };
    if let Some(test) = plan.selection.not_started.iter().find(|test| subject.has_code_for(test)) {
        let part = &test.info.part;
        let message = format!(
            "{revision} has code for {part}, but your version does not. Restore that code, or pass only the other parts to `raftlab gate`"
        );
        return Err(Failed { exit: Exit::Failed, message });
    }
    let mut started = Vec::from_iter(plan.selection.tests.iter().map(|planned| planned.test.clone()));
    started.retain(|test| subject.has_code_for(test));
    if started.is_empty() {
        return Ok(Built::Ready(OldProgram::Go(Box::new(subject)), OldTests::default()));
    }
    subject.prepare(&started, &mut SubjectArgs::default(), plan.schedule.jobs)?;
    let programs = |side: &Subject| side.code(&plan.selection.tests).programs;
    if wanted == Wanted::OtherCode && programs(&subject) == programs(&plan.subject) {
        return Ok(Built::SameCode);
    }
    plan.output.say(&format!("building {revision}"));
    let mut tests = OldTests::default();
    for test in started {
        let list = if subject.build(&test).is_ok() { &mut tests.ready } else { &mut tests.not_compiled };
        list.push(test.path());
    }
    if let Some(failed) = subject.failed_build() {
        excuse(revision, failed, wanted)?;
        if tests.ready.is_empty() || wanted != Wanted::Any {
            return Ok(Built::NotCompiled(None));
        }
    }
    Ok(Built::Ready(OldProgram::Go(Box::new(subject)), tests))
}

fn build_rust(
    revision: &str,
    checkout: &Checkout,
    files: &CrateFiles,
    plan: &Plan,
    wanted: Wanted,
) -> Result<Built, Failed> {
    if !uses_raftlab(&checkout.folder) {
        return Ok(Built::Useless(NO_SOLUTION));
    }
    let has_same_code = has_same_code(files, checkout);
    if wanted == Wanted::OtherCode && has_same_code {
        return Ok(Built::SameCode);
    }
    plan.output.say(&format!("building {revision}"));
    let built = match revision::build(files, checkout) {
        Ok(built) => built,
        Err(failed) => {
            let error = failed.message.lines().find(|line| line.starts_with("error")).map(str::to_owned);
            excuse(revision, failed, wanted)?;
            return Ok(Built::NotCompiled(error));
        }
    };
    let ready = remote::tests_of(&built.program, plan)?;
    if ready.is_empty() {
        return Ok(Built::Useless("cannot run these tests"));
    }
    Ok(Built::Ready(OldProgram::Rust { built, has_same_code }, OldTests { ready, not_compiled: Vec::new() }))
}

/// Turns a compile error into a warning, because the push that repairs a build must be able to pass.
fn excuse(revision: &str, failed: Failed, wanted: Wanted) -> Result<(), Failed> {
    if failed.exit != Exit::Usage {
        return Err(failed);
    }
    if wanted == Wanted::Any {
        output::warning(&format!("in {revision}, {}", failed.message));
    }
    Ok(())
}
