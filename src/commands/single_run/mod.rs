//! The single run that `raftlab replay` and `raftlab view` play.

pub(crate) mod args;
mod last_problem;

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::campaign::resolve::without_snapshots;
use crate::analysis::diagnosis::{DiagnosedResults, Diagnoser, Diagnosis};
use crate::analysis::explain::{Explanation, explain};
use crate::commands::campaign::again;
use crate::commands::campaign::again::is_alike;
use crate::commands::campaign::locate::{best_examples, lines_of, summary_of};
use crate::lang::source::Listing;
use crate::project::error::{CommandError, Exit};
use crate::project::options::LabArgs;
use crate::project::probed_crate::ProbedCrate;
use crate::project::solution::{BuiltIn, Solution, find_solution};
use crate::report::console;
use crate::report::headline::title;
use crate::report::{ReplayCommand, count};
use crate::runner::{
    Finding, FindingGroup, NondeterminismSuspects, Run, RunConfig, RunProgress, RunResult, confirm, run_with_watchdog,
};
use crate::sim::base::{Seed, shortened};
use crate::sim::trace::Sink;
use crate::tester::lab::Test;
use crate::tester::rules::SAMPLED_RULES;
use args::RunArgs;
use last_problem::LastProblem;

/// A run that is ready to be played.
#[derive(Clone)]
pub(super) struct SingleRun {
    pub(super) test: Arc<Test>,
    pub(super) config: RunConfig,
    pub(super) seed: Seed,
    /// Counted from 1, or 0 if it is unknown, because a seed alone does not determine the iteration.
    iteration: u64,
    pub(super) step_timeout: Duration,
    pub(super) solution: Arc<dyn Solution>,
    pub(super) listing: Listing,
    pub(super) probed: Option<ProbedCrate>,
    /// Creates the command that plays the run again.
    pub(super) replay: ReplayCommand,
    /// The problem that the user has asked for by its number, as its campaign has seen it.
    pub(super) problem: Option<FindingGroup>,
    /// The rules of all findings that belong to that problem.
    pub(super) rules_of_problem: Vec<String>,
    /// Its diagnosis in that campaign, unless the code has changed since.
    pub(super) diagnosis: Option<Diagnosis>,
    /// Whether that campaign has called it an error. A single run does not know the later parts.
    pub(super) is_error: bool,
    /// For a run that the user has named: how it has failed in the last campaign, and what has changed since.
    before_change: Option<(Finding, String)>,
}

/// Says why a seed of a campaign of this `release` can give another run now.
fn change_since(release: &str) -> String {
    if release == env!("CARGO_PKG_VERSION") {
        return "the code has changed since the last results".to_owned();
    }
    format!("the last results are from raftlab {}", shortened(release, 20))
}

impl SingleRun {
    /// Finds the test and the implementation. `own` is the implementation that this program was built with. Without
    /// `--seed` and `--iteration`, `test` is the number of a problem. `jobs` workers can play variants of it.
    pub(super) fn find(
        test: Option<&str>,
        args: &mut RunArgs,
        own: BuiltIn<'_>,
        jobs: usize,
    ) -> Result<SingleRun, CommandError> {
        let (name, earlier) = match test {
            Some(name) if args.names_run() => (name.to_owned(), None),
            None if args.names_run() => return Err(CommandError::usage("name the test to which this run belongs")),
            _ => {
                let name = test.unwrap_or("1");
                let lacks_seed = |_| {
                    CommandError::usage(format!(
                        "which run of {name}? Add --seed or --iteration, or give the number of a problem instead"
                    ))
                };
                let last = last_problem::find(name.parse().map_err(lacks_seed)?, args, own)?;
                (last.example.result.test.path(), Some(last))
            }
        };
        let mut names = vec![name];
        args.lab.take_files(&mut names);
        let mut solution = find_solution(&args.solution, own)?;
        let test = find_test(&args.lab, names.first().map_or("all", String::as_str), &*solution)?;
        solution.prepare(std::slice::from_ref(&test), &mut args.solution, jobs)?;
        solution.build(&test)?;
        let iteration = args.iteration.unwrap_or(0);
        let seed = args.seed.unwrap_or_else(|| test.info.seed_of_run(args.campaign_seed, iteration));
        let go = args.solution.go_version.as_deref().filter(|_| earlier.is_none());
        let before_change =
            go.and_then(|go| last_problem::failure_before_change(&*solution, &test, seed, go, args.rules.into()));
        let mut single = SingleRun {
            config: RunConfig::new(solution.implementation().clone(), args.rules.into())
                .in_year(solution.labs(&args.lab))
                .ending_hangs(args.end_hangs)
                .with_step_checker(Some(crate::analysis::diagnosis::step_checker)),
            seed,
            iteration,
            listing: solution.listing(),
            probed: solution.probed_crate(&args.options()),
            step_timeout: args.stuck_after,
            replay: ReplayCommand::of_this_program(&args.options()),
            test,
            problem: None,
            rules_of_problem: Vec::new(),
            is_error: earlier.as_ref().is_some_and(|last| last.is_error),
            before_change: before_change.map(|(finding, campaign)| (finding, change_since(&campaign.raftlab))),
            diagnosis: None,
            solution: solution.into(),
        };
        let Some(LastProblem { example, diagnosis, rules, campaign, .. }) = earlier else { return Ok(single) };
        single.rules_of_problem = rules;
        if SAMPLED_RULES.contains(&&*example.finding.rule) && !single.config.has_in_sample(&single.test, seed) {
            single.config = single.config.with_compared_seeds(vec![seed]);
        }
        if single.solution.differs_from(&campaign) {
            let change = change_since(&campaign.manifest.raftlab);
            single.problem = single.find_again(&example.finding, &change, campaign.manifest.seed())?;
        } else {
            single.diagnosis = Some(diagnosis).filter(|known| !known.locations.is_empty());
            single.problem = Some(example);
        }
        Ok(single)
    }

    /// Returns a problem as the code has it after a `change`. If its seed no longer shows it, this searches for one that does
    /// among those of a `campaign`.
    fn find_again(
        &mut self,
        wanted: &Finding,
        change: &str,
        campaign: Seed,
    ) -> Result<Option<FindingGroup>, CommandError> {
        let SingleRun { test, config, seed, step_timeout, .. } = &*self;
        let (path, title) = (test.path(), title(&wanted.rule));
        let stuck = format!("{change}, and this run no longer ends. To see why, name it: `{path} --seed {seed}`");
        let mut result = self.result(run_with_watchdog(test, config, *seed, None, *step_timeout, move |_| {
            console::error(&stuck);
            std::process::exit(Exit::Failed as i32);
        }));
        let finding_in = |result: &RunResult| result.run.findings().find(|own| is_alike(own, wanted)).cloned();
        if finding_in(&result).is_none() {
            console::note(&format!(
                "{change}, and this seed no longer shows that problem ({title}); searching up to {} runs of {path} for it, for {:?} at most",
                again::RUNS,
                again::TIME
            ));
            let searched = again::search(test, config, campaign, *step_timeout, wanted);
            let (found, runs) = searched.map_err(CommandError::environment)?;
            let Some(found) = found else {
                let runs = count(runs, "run");
                console::warning(&format!(
                    "that problem has not appeared in {runs}; `raftlab check` can confirm a fix"
                ));
                return Ok(None);
            };
            console::note(&format!("found it again: `{path} --seed {}`", found.seed));
            (self.seed, self.iteration, result) = (found.seed, found.iteration, found);
        }
        let finding = finding_in(&result).expect("the run has it");
        let mut again = summary_of(&result).symptoms.of(&finding, &result).expect("each finding has a symptom").clone();
        again.finding = finding;
        Ok(Some(again))
    }

    /// Plays the run on this thread. If one of its steps takes too long, another thread calls `given_up` with the
    /// result, and this function may never return.
    pub(super) fn run(&self, sink: Rc<RefCell<dyn Sink>>, given_up: impl FnOnce(Run) + Send + 'static) -> Run {
        let SingleRun { test, config, seed, step_timeout, .. } = self;
        run_with_watchdog(test, config, *seed, Some(sink), *step_timeout, given_up)
    }

    /// Plays the run again to check that it only depends on the seed.
    pub(super) fn confirm(&self, run: Run) -> Run {
        confirm(&self.test, &self.config, self.seed, run, &RunProgress::default(), &NondeterminismSuspects::default())
    }

    /// Returns the finding of a run that the user has asked for, if any.
    pub(super) fn wanted<'a>(&self, run: &'a Run) -> Option<&'a Finding> {
        let finding = &self.problem.as_ref()?.finding;
        let alike = run.findings().filter(|own| own.rule == finding.rule);
        alike.min_by_key(|own| own.place != finding.place)
    }

    /// Warns if a run has lost the problem that it had in its campaign.
    pub(super) fn warn_if_changed(&self, run: &Run) {
        if let Some((before, change)) = &self.before_change
            && !run.findings().any(|own| is_alike(own, before))
        {
            console::warning(&format!(
                "{change}, and this seed no longer shows its problem ({}). Without a seed, `raftlab replay` searches for the first problem",
                title(&before.rule)
            ));
        }
        let has_changed = self.problem.as_ref().is_some_and(|problem| run.digest != problem.result.run.digest);
        if has_changed && self.wanted(run).is_none() {
            console::warning(
                "this run no longer has that problem. After an edit, a seed gives another run, so only `raftlab check` can confirm a fix",
            );
        }
    }

    /// Explains a failure.
    pub(super) fn explain(&self, run: &Run) -> Option<Explanation> {
        explain(&self.test, &self.config, self.seed, run, self.step_timeout, &AtomicBool::new(false))
    }

    pub(super) fn diagnoser(&self) -> Diagnoser<'_> {
        Diagnoser {
            config: &self.config,
            listing: &self.listing,
            step_timeout: self.step_timeout,
            pulse: None,
            probed: self.probed.as_ref().map(|copy| copy as _),
        }
    }

    /// Searches the cause of a failure.
    pub(super) fn locate(&self, run: &Run) -> Diagnosis {
        self.diagnoser().failure(&self.test, self.seed, run)
    }

    /// Returns the summary of this one run, with the source lines of all its mistakes.
    pub(super) fn diagnose(&self, result: &RunResult) -> DiagnosedResults {
        let locator = self.diagnoser();
        let mut summary = summary_of(result);
        summary.diagnoses =
            lines_of(locator, std::slice::from_ref(&self.test), &best_examples(&summary, usize::MAX), &|| false);
        summary
    }

    /// Adds to a result which run it belongs to.
    pub(super) fn result(&self, run: Run) -> RunResult {
        let (test, iteration, seed) = (self.test.info.clone(), self.iteration, self.seed);
        RunResult { test, iteration, seed, run, cpu: Duration::ZERO, trace: None, wording: self.config.wording() }
    }
}

/// Returns the test with this name, if the implementation has everything that the test needs.
fn find_test(lab: &LabArgs, name: &str, solution: &dyn Solution) -> Result<Arc<Test>, CommandError> {
    let tests = solution.select(lab, &[name.to_owned()], None)?;
    let [test] = tests.as_slice() else {
        let names: Vec<String> = tests.iter().map(|test| test.path()).collect();
        return Err(CommandError::usage(format!("`{name}` is not one test; it means {}", names.join(", "))));
    };
    if !solution.has_service_of(test) {
        return Err(solution.without_service(test));
    }
    if solution.lacks_snapshots_for(test) {
        return Err(without_snapshots(test));
    }
    Ok(test.clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_release_is_not_called_a_change_of_the_code() {
        assert_eq!(change_since("0.1.3"), "the last results are from raftlab 0.1.3");
    }
}
