//! The old code of a gate: another commit of the solution, and its runs.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::old_program::{Built, End, OldProgram, OldTests, Wanted};
use super::plan::Plan;
use super::round::{Round, display, showing};
use crate::gate::{Collector, Detailed};
use crate::runner::internal::{
    CampaignSpec, Finding, Listener, Manifest, NOT_WRITTEN, Outcome, Planned, Progress, Run, RunResult,
};
use crate::sources::{CodeChange, Listing, Package, UsedFiles};
use crate::workflow::cargo::files::CrateFiles;
use crate::workflow::error::Failed;
use crate::workflow::folders::revision::{Checkout, CodeFiles, check_out, check_whole_history, commits_from};
use crate::workflow::output;

pub(super) struct OldCode {
    pub(super) revision: String,
    program: OldProgram,
    tests: OldTests,
    /// Keeps the files of the commit in the cache.
    checkout: Checkout,
}

impl OldCode {
    /// Builds the commit that the plan asks for. Returns none if it cannot be used, so that all errors of the campaign count.
    pub(super) fn open(plan: &Plan) -> Result<Option<OldCode>, Failed> {
        let args = &plan.output.gate;
        let folder = plan.subject.sources().expect("the gate has checked that there are sources");
        let crate_files = if plan.subject.is_in_go() { None } else { Some(CrateFiles::of_this_program(&folder)?) };
        let crate_files = crate_files.as_ref();
        if args.chooses_commit
            && let Some(old) = OldCode::choose(args.against.as_deref(), &folder, crate_files, plan)?
        {
            return Ok(Some(old));
        }
        let revision = args.against.as_deref().unwrap_or("HEAD");
        let checkout = check_out(revision, &folder)?;
        let reason = match OldProgram::build(revision, &checkout, crate_files, plan, Wanted::Any)? {
            Built::Ready(program, tests) => {
                return Ok(Some(OldCode { revision: revision.to_owned(), program, tests, checkout }));
            }
            Built::NotCompiled(_) => "does not compile",
            Built::Useless(reason) => reason,
            Built::SameCode => unreachable!("any code was wanted"),
        };
        warn_of_no_comparison(revision, reason);
        Ok(None)
    }

    /// Goes back from `start` to the first commit that compiles. Without a `start`, it must also have other code.
    fn choose(
        start: Option<&str>,
        folder: &Path,
        crate_files: Option<&CrateFiles>,
        plan: &Plan,
    ) -> Result<Option<OldCode>, Failed> {
        let code = crate_files.map_or_else(|| go_files(plan), |files| CodeFiles::OfCrate(files.inputs_and_manifests()));
        let wanted = if start.is_some() { Wanted::Compiling } else { Wanted::OtherCode };
        for (revision, title) in commits_from(start, folder, &code)? {
            let checkout = check_out(&revision, folder)?;
            match OldProgram::build(&revision, &checkout, crate_files, plan, wanted)? {
                Built::Ready(program, tests) => {
                    let reason = if start.is_some() {
                        ""
                    } else {
                        ", the most recent commit that has different code and compiles"
                    };
                    plan.output.say(&format!("comparing with {revision} {title:?}{reason}"));
                    return Ok(Some(OldCode { revision, program, tests, checkout }));
                }
                Built::SameCode => {}
                Built::NotCompiled(error) => {
                    let error = error.map(|error| format!("\n  {error}")).unwrap_or_default();
                    plan.output.say(&format!("skipping {revision}, which does not compile{error}"));
                }
                Built::Useless(_) => return Ok(None),
            }
        }
        check_whole_history(folder)?;
        Ok(None)
    }

    /// Returns the paths of the tests of the campaign for which it is known to have the same program.
    pub(super) fn unchanged_tests(&self, plan: &Plan) -> Vec<String> {
        // Their digests leave out the files that servers read.
        let Some(subject) = self.program.in_go().filter(|_| plan.subject.used_files() == UsedFiles::default()) else {
            return Vec::new();
        };
        let [old, new] = [subject, &plan.subject].map(|side| side.code(&plan.selection.tests).programs);
        let is_same = |path: &&String| new.contains_key(*path) && old.get(*path) == new.get(*path);
        self.tests.ready.iter().filter(is_same).cloned().collect()
    }

    /// Returns whether a solution in Go has the same sources outside of the package of its Raft.
    pub(super) fn only_differs_in_raft(&self, plan: &Plan) -> bool {
        let Some(subject) = self.program.in_go() else { return false };
        let raft = plan.subject.sources().and_then(|folder| dunce::canonicalize(folder).ok()).unwrap_or_default();
        let [old, new] = [subject, &plan.subject].map(|side| {
            let listing = side.listing();
            let others = listing
                .lines()
                .filter(|line| Path::new(line.file).parent().is_none_or(|folder| !raft.ends_with(folder)));
            Vec::from_iter(others.map(|line| line.text.to_owned()))
        });
        old == new
    }

    pub(super) fn has_same_code(&self, plan: &Plan) -> bool {
        match self.program {
            OldProgram::Go(_) => self.unchanged_tests(plan).len() == plan.selection.tests.len(),
            OldProgram::Rust { has_same_code, .. } => has_same_code,
        }
    }

    /// Returns how the tested code differs from this commit.
    pub(super) fn change(&self, plan: &Plan) -> CodeChange {
        if self.has_same_code(plan) {
            return CodeChange::default();
        }
        let (folder, new) = (&self.checkout.folder, plan.subject.listing());
        let old = match self.program.in_go() {
            Some(subject) => subject.listing(),
            None => Listing::of_rust(
                folder,
                Package::of_this_program().map(|own| own.at_other(folder).sources()).unwrap_or_default(),
            ),
        };
        CodeChange::between(&old, &new)
    }

    /// Returns the folder with the files of the commit. Its name identifies the commit.
    pub(super) fn files(&self) -> &Path {
        &self.checkout.top
    }

    pub(super) fn can_run(&self, planned: &Planned) -> bool {
        self.tests.ready.contains(&planned.test.path())
    }

    /// Plays the seeds of the `campaign`. Returns none after Ctrl-C, and if its program crashes.
    pub(super) fn run(
        &self,
        plan: &Plan,
        campaign: &Collector,
        interrupted: &Arc<AtomicBool>,
    ) -> Result<Option<Detailed>, Failed> {
        let mut spec = self.spec(plan, plan.selection.tests.clone());
        spec.tests.retain(|planned| !self.tests.not_compiled.contains(&planned.test.path()));
        let subject = self.program.in_go().unwrap_or(&plan.subject);
        let mut manifest = Manifest::new(&spec, &subject.name, &plan.selection.options);
        manifest.program += subject.program.as_deref().unwrap_or(&self.revision);
        let mut collector = Collector::new(manifest);

        let unchanged = self.unchanged_tests(plan);
        for planned in std::mem::take(&mut spec.tests) {
            if unchanged.contains(&planned.test.path()) {
                collector.copy_runs(&planned.test.info, campaign);
            } else if self.can_run(&planned) {
                spec.tests.push(planned);
            } else {
                add_unwritten_runs(&mut collector, &planned, plan);
            }
        }
        if !spec.tests.is_empty() {
            let mut human = display(plan, Progress::new(&spec).summary.planned());
            human.begin(&format!("running the same seeds with {}", self.revision));
            let collect = |result: &RunResult| collector.add_run(result);
            let end = self.program.play(plan, spec, None, interrupted, &mut showing(&mut human, collect))?;
            human.bar().finish_and_clear();
            if end == End::Crashed {
                warn_of_no_comparison(&self.revision, "crashes");
            }
            if !matches!(end, End::Complete(_)) {
                return Ok(None);
            }
        }
        let mut baseline = collector.detailed();
        baseline.program.functions = subject.code(&[]).bodies;
        Ok(Some(baseline))
    }

    pub(super) fn play(&self, round: &Round<'_>, listener: &mut Listener<'_>) -> Result<End, Failed> {
        let spec = self.spec(round.plan, vec![round.test.clone()]);
        self.program.play(round.plan, spec, Some(round.iterations.clone()), round.interrupted, listener)
    }

    fn spec(&self, plan: &Plan, tests: Vec<Planned>) -> CampaignSpec {
        let config = plan.config_of(self.program.in_go().unwrap_or(&plan.subject));
        CampaignSpec { tests, config, ..plan.campaign() }
    }
}

fn go_files(plan: &Plan) -> CodeFiles {
    let root = plan.subject.go_root().and_then(|root| dunce::canonicalize(Path::new(".").join(root)).ok());
    match root.filter(|_| !plan.subject.has_go_adapter()) {
        Some(root) => CodeFiles::InGo(plan.subject.code(&[]).bodies.files().map(|file| root.join(file)).collect()),
        None => CodeFiles::AllInGo,
    }
}

/// A commit that has not started a lab fails all its runs, as one with a `todo!` does.
fn add_unwritten_runs(collector: &mut Collector, planned: &Planned, plan: &Plan) {
    let test = &planned.test.info;
    assert!(planned.iterations.is_some(), "a gate plans its runs");
    for iteration in plan.schedule.slice.iterations(planned.iterations) {
        collector.add_run(&RunResult {
            test: test.clone(),
            iteration,
            seed: test.seed_of_run(plan.schedule.seed, iteration),
            run: Run::without_end(Outcome::Failed(Finding::new(NOT_WRITTEN, vec![]))),
            cpu: Duration::ZERO,
            trace: None,
            wording: plan.config().wording(),
        });
    }
}

fn warn_of_no_comparison(revision: &str, reason: &str) {
    output::warning(&format!("{revision} {reason}, so nothing is compared, and every error counts"));
}
