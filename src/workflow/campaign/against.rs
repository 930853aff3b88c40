//! `--against`: plays the campaign with another revision of the solution, and searches that for the problems that seem new.
//!
//! An edit gives the seeds other runs, so it can uncover a rare problem that has always been there.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::old_program::{Built, End, OldProgram};
use super::plan::Plan;
use crate::gate::{Collector, Detailed};
use crate::report::{Human, count};
use crate::runner::internal::{
    CampaignSpec, Listener, Manifest, Opening, Planned, ProblemId, Progress, RunResult, Summary, Work, usual_work,
};
use crate::workflow::error::Failed;
use crate::workflow::folders::revision::{Checkout, check_out};
use crate::workflow::output;

/// The default of `--search-budget`. It is counted as work, so every machine plays the same runs.
const BUDGET: Duration = Duration::from_secs(60);

/// The old code is known to have a problem, but not in a test that now always has it. That test gets so many runs.
const RUNS_IN_TEST: u64 = 16;

/// The search for a problem ends if it has had this multiple of the runs that the new code has needed for all its sightings
/// but one. Any of many tests can have a single one by chance.
const ENOUGH: u64 = 50;

/// A round has about this much work, and this many runs.
const ROUND_WORK: Work = 1_000_000_000;
const ROUND_RUNS: [u64; 2] = [2, 16];

pub(super) struct OldCode {
    pub(super) revision: String,
    program: OldProgram,
    /// The tests of the campaign that it can run.
    tests: Vec<Planned>,
    _checkout: Checkout,
}

impl OldCode {
    /// Builds the revision. Returns none if it can run no test, so that all errors of the campaign count.
    pub(super) fn open(revision: &str, plan: &Plan) -> Result<Option<OldCode>, Failed> {
        let checkout = check_out(revision, &plan.subject.sources().unwrap_or_default())?;
        match OldProgram::build(revision, &checkout, plan)? {
            Built::Ready(program, tests) => {
                Ok(Some(OldCode { revision: revision.to_owned(), program, tests, _checkout: checkout }))
            }
            Built::Useless(reason) => {
                warn_of_no_comparison(revision, reason);
                Ok(None)
            }
        }
    }

    /// Returns whether its labs are known to have these digests.
    pub(super) fn has_code(&self, code: &BTreeSet<String>) -> bool {
        self.program.in_go().is_some_and(|subject| *code == subject.code(&self.tests).programs.into_values().collect())
    }

    /// Plays the seeds of the campaign. Returns none after Ctrl-C, and if its program crashes.
    pub(super) fn run(&self, plan: &Plan, interrupted: &Arc<AtomicBool>) -> Result<Option<Detailed>, Failed> {
        let spec = self.spec(plan);
        let subject = self.program.in_go().unwrap_or(&plan.subject);
        let mut manifest = Manifest::new(&spec, &subject.name, &plan.selection.options);
        manifest.program += subject.program.as_deref().unwrap_or(&self.revision);
        let human = display(plan, Progress::new(&spec).summary.planned());
        human.begin(&format!("running the same seeds with {}", self.revision));
        let mut runs = OldRuns { collector: Collector::new(manifest), human };
        let end = self.program.play(plan, spec, false, interrupted, &mut runs)?;
        runs.human.bar().finish_and_clear();
        if end == End::Crashed {
            warn_of_no_comparison(&self.revision, "crashes");
        }
        Ok((end == End::Complete).then(|| runs.collector.detailed()))
    }

    /// Looks for the `new` problems of the `campaign`, and adds those that it finds to the `baseline`. Returns a remark about
    /// each, or none after Ctrl-C.
    pub(super) fn search(
        &self,
        plan: &Plan,
        new: Vec<(String, Option<String>)>,
        campaign: &Detailed,
        baseline: &mut Detailed,
        interrupted: &Arc<AtomicBool>,
    ) -> Result<Option<Vec<String>>, Failed> {
        let wanted: Vec<Wanted> =
            new.into_iter().filter_map(|(problem, test)| self.wanted(problem, test, campaign)).collect();
        if wanted.is_empty() {
            return Ok(Some(vec![]));
        }
        let budget = plan.output.gate.search_budget.unwrap_or(BUDGET);
        let human = display(plan, None);
        human.begin(&format!(
            "searching {} for {} that its runs lack, for up to about {} s of CPU time",
            self.revision,
            count(wanted.len() as u64, "problem"),
            budget.as_secs()
        ));
        let budget = Work::try_from(budget.as_nanos()).unwrap_or(Work::MAX);
        let mut search =
            Search { tests: &self.tests, wanted, budget, spent: vec![0; self.tests.len()], current: 0, human };
        let end = self.program.play(plan, self.spec(plan), true, interrupted, &mut search)?;
        search.human.bar().finish_and_clear();

        let mut remarks = Vec::new();
        for Wanted { problem, tests, runs, found, .. } in search.wanted {
            let Some((test, iteration)) = found else {
                let runs = count(runs, "further run");
                let of = if let [only] = tests[..] { self.tests[only].test.path() } else { "its tests".to_owned() };
                remarks.push(format!("{} does not show `{problem}` in {runs} of {of}", self.revision));
                continue;
            };
            let path = self.tests[test].test.path();
            remarks
                .push(format!("`{problem}` is not new: {} has it in iteration {iteration} of {path}", self.revision));
            baseline.program.known_in_test.push((problem.clone(), path));
            baseline.program.known_problems.insert(problem);
        }
        Ok((end != End::Interrupted).then_some(remarks))
    }

    /// Returns none if it has none of the tests that have shown the problem.
    fn wanted(&self, problem: String, only_in: Option<String>, campaign: &Detailed) -> Option<Wanted> {
        let mut tests = Vec::new();
        let mut sightings = 0;
        let mut played = 0;
        for (place, planned) in self.tests.iter().enumerate() {
            let path = planned.test.path();
            let (with_problem, all) = campaign.runs_with(&problem, &path);
            if with_problem > 0 && only_in.as_ref().is_none_or(|only| *only == path) {
                tests.push(place);
                sightings += with_problem;
                played += all;
            }
        }
        let limit = match (only_in, sightings) {
            (_, 0) => return None,
            (Some(_), _) => RUNS_IN_TEST,
            (None, 1) => u64::MAX,
            (None, _) => ENOUGH * played / (sightings - 1),
        };
        Some(Wanted { problem, tests, limit, runs: 0, found: None })
    }

    fn spec(&self, plan: &Plan) -> CampaignSpec {
        let config = plan.config_of(self.program.in_go().unwrap_or(&plan.subject));
        CampaignSpec { tests: self.tests.clone(), config, ..plan.campaign() }
    }
}

fn warn_of_no_comparison(revision: &str, reason: &str) {
    output::warning(&format!("{revision} {reason}, so nothing is compared, and every error counts"));
}

fn display(plan: &Plan, runs: Option<u64>) -> Human {
    let human = Human::new(runs, plan.output.progress, plan.output.quiet, false, plan.output.replay.clone());
    if plan.output.progress_lines { human.with_progress_lines() } else { human }
}

struct OldRuns {
    collector: Collector,
    human: Human,
}

impl Listener for OldRuns {
    fn run_finished(&mut self, result: &RunResult, summary: &Summary) {
        self.collector.add_run(result);
        self.human.show_run(result, summary);
    }

    fn trace_failed(&mut self, _: &io::Error) {}

    fn tick(&mut self) {
        self.human.tick();
    }
}

/// A problem that the old code is searched for.
struct Wanted {
    problem: String,
    /// The indices of the tests that have shown it in the new code.
    tests: Vec<usize>,
    /// The number of their runs after which it counts as new, and the number so far.
    limit: u64,
    runs: u64,
    /// The test and the iteration that have shown it.
    found: Option<(usize, u64)>,
}

struct Search<'a> {
    tests: &'a [Planned],
    wanted: Vec<Wanted>,
    budget: Work,
    /// The work of each test, and the test of the last round.
    spent: Vec<Work>,
    current: usize,
    human: Human,
}

impl Listener for Search<'_> {
    /// The test that has had the least work gets the next round.
    fn opening(&mut self, summary: &Summary, spent: Work) -> Opening {
        self.spent[self.current] += spent - self.spent.iter().sum::<Work>();
        let open = self.wanted.iter().filter(|wanted| wanted.found.is_none() && wanted.runs < wanted.limit);
        let next = open.flat_map(|wanted| wanted.tests.iter().copied()).min_by_key(|test| self.spent[*test]);
        let Some(test) = next else { return Opening::End };
        if spent >= self.budget {
            return Opening::End;
        }
        self.current = test;
        let planned = &self.tests[test];
        let runs = (ROUND_WORK / usual_work(&planned.test).max(1)).clamp(ROUND_RUNS[0], ROUND_RUNS[1]);
        let last = summary.tests[test].highest_iteration.max(planned.iterations.unwrap_or_default());
        Opening::Play(test, (last + 1..=last + runs).collect())
    }

    fn run_finished(&mut self, result: &RunResult, summary: &Summary) {
        self.human.show_run(result, summary);
        let names: Vec<String> = result.run.findings().flat_map(|finding| ProblemId::of(finding).names()).collect();
        let run = (self.current, result.iteration);
        for wanted in self.wanted.iter_mut().filter(|wanted| wanted.tests.contains(&self.current)) {
            wanted.runs += 1;
            // The runs of a round end in any order.
            if names.contains(&wanted.problem) && wanted.found.is_none_or(|found| run < found) {
                wanted.found = Some(run);
            }
        }
    }

    fn trace_failed(&mut self, _: &io::Error) {}

    fn tick(&mut self) {
        self.human.tick();
    }
}
