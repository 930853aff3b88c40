//! Builds another commit of a solution, and finds out which tests it can run.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::local::{self, End};
use super::remote;
use crate::runner::internal::{CampaignSpec, Listener, Planned};
use crate::workflow::campaign::plan::Plan;
use crate::workflow::campaign::subject::Subject;
use crate::workflow::cargo::find::uses_raftlab;
use crate::workflow::cargo::metadata::Crate;
use crate::workflow::cargo::revision::{self, BuiltRevision};
use crate::workflow::error::{Exit, Failed};
use crate::workflow::folders::revision::Checkout;
use crate::workflow::options::SubjectArgs;
use crate::workflow::output;

const NO_SOLUTION: &str = "has no solution in this folder";
const NOT_STARTED: &str = "has not started these labs";
const NOT_COMPILED: &str = "does not compile";

pub(crate) enum OldProgram {
    Go(Box<Subject>),
    Rust(BuiltRevision),
}

pub(crate) enum Built {
    /// With the tests of the campaign that it can run.
    Ready(OldProgram, Vec<Planned>),
    /// It can run none, for this reason.
    Useless(&'static str),
}

impl OldProgram {
    pub(crate) fn build(revision: &str, checkout: &Checkout, plan: &Plan) -> Result<Built, Failed> {
        if plan.subject.is_in_go() { build_go(revision, checkout, plan) } else { build_rust(revision, checkout, plan) }
    }

    pub(crate) fn in_go(&self) -> Option<&Subject> {
        match self {
            OldProgram::Go(subject) => Some(subject),
            OldProgram::Rust(_) => None,
        }
    }

    /// Plays the runs of `spec`. In a search, the listener chooses them.
    pub(crate) fn play(
        &self,
        plan: &Plan,
        spec: CampaignSpec,
        is_search: bool,
        interrupted: &Arc<AtomicBool>,
        listener: &mut dyn Listener,
    ) -> Result<End, Failed> {
        match self {
            OldProgram::Go(subject) => local::play(subject, plan, spec, is_search, interrupted, listener),
            OldProgram::Rust(built) => remote::play(&built.program, plan, &spec, is_search, interrupted, listener),
        }
    }
}

fn build_go(revision: &str, checkout: &Checkout, plan: &Plan) -> Result<Built, Failed> {
    let Some(mut subject) = plan.subject.version_in(&checkout.folder) else { return Ok(Built::Useless(NO_SOLUTION)) };
    let mut tests = plan.selection.tests.clone();
    tests.retain(|Planned { test, .. }| {
        subject.has_service_of(test) && !subject.has_not_started(test) && !subject.lacks_snapshots_for(test)
    });
    if tests.is_empty() {
        return Ok(Built::Useless(NOT_STARTED));
    }
    announce(revision, plan);
    let all: Vec<_> = tests.iter().map(|planned| planned.test.clone()).collect();
    subject.prepare(&all, &mut SubjectArgs::default(), plan.schedule.jobs)?;
    tests.retain(|planned| subject.build(&planned.test).is_ok());
    if let Some(failed) = subject.failed_build() {
        excuse(revision, failed)?;
    }
    if tests.is_empty() {
        return Ok(Built::Useless(NOT_COMPILED));
    }
    Ok(Built::Ready(OldProgram::Go(Box::new(subject)), tests))
}

fn build_rust(revision: &str, checkout: &Checkout, plan: &Plan) -> Result<Built, Failed> {
    if !uses_raftlab(&checkout.folder) {
        return Ok(Built::Useless(NO_SOLUTION));
    }
    announce(revision, plan);
    let current = Crate::open(&plan.subject.sources().expect("the gate has checked that there are sources"))?;
    let built = match revision::build(&current, checkout) {
        Ok(built) => built,
        Err(failed) => {
            excuse(revision, failed)?;
            return Ok(Built::Useless(NOT_COMPILED));
        }
    };
    let tests = remote::tests_of(&built.program, plan)?;
    if tests.is_empty() {
        return Ok(Built::Useless("cannot run these tests"));
    }
    Ok(Built::Ready(OldProgram::Rust(built), tests))
}

fn announce(revision: &str, plan: &Plan) {
    if !plan.output.quiet {
        output::say(&format!("building {revision}"));
    }
}

/// Turns a compile error into a warning, because the push that repairs a build must be able to pass.
fn excuse(revision: &str, failed: Failed) -> Result<(), Failed> {
    if failed.exit != Exit::Usage {
        return Err(failed);
    }
    output::warning(&format!("in {revision}, {}", failed.message));
    Ok(())
}
