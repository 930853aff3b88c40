//! Runs failed tests of services with the reference Raft, to tell a mistake in Raft from one in the service.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use super::plan::Plan;
use super::steps::Campaign;
use crate::analysis::verdict::Verdict;
use crate::project::error::CommandError;
use crate::project::options::SolutionArgs;
use crate::project::solution::Solution;
use crate::runner::{
    CampaignControls, CampaignProgress, CampaignRunner, CampaignSpec, PlannedTest, SessionOptions, TestResults,
};
use crate::sim::base::OrderBy as _;
use crate::tester::cluster::LabKind;
use crate::tester::lab::Test;

/// Maximum number of tests for each service.
const TESTS: usize = 2;

/// A test gets as many runs as the student's Raft needs for this many failures, up to [`MOST_RUNS`].
const FAILURES: u64 = 3;
const MOST_RUNS: u64 = 20;

/// Real time after which no further run of a test starts.
const TIME: Duration = Duration::from_secs(15);

/// A test, and its runs with the student's Raft.
type FailedTest<'a> = (Arc<Test>, &'a TestResults);

/// One service on the reference Raft. Its runs are not stored, so they cannot be taken for the campaign's.
pub(crate) struct ReferenceRaftTrial<'a> {
    solution: Box<dyn Solution>,
    pub(crate) tests: Vec<FailedTest<'a>>,
    /// Number of further tests that have failed.
    pub(crate) left_out: usize,
}

impl<'a> ReferenceRaftTrial<'a> {
    /// Returns one for each service that has failed tests for an unknown reason.
    pub(crate) fn all(plan: &Plan, Verdict { summary, problems, .. }: &Verdict<'a>) -> Vec<ReferenceRaftTrial<'a>> {
        let mut failed: BTreeMap<LabKind, Vec<FailedTest<'a>>> = BTreeMap::new();
        // A broken contract names its layer, which other runs with another timing can only suggest.
        let known = problems.iter().filter(|problem| problem.diagnosis().step.is_some());
        let explained: BTreeSet<usize> =
            known.flat_map(|problem| problem.all_groups()).flat_map(|symptom| symptom.runs.keys().copied()).collect();
        for (number, (PlannedTest { test, .. }, own)) in plan.selection.tests.iter().zip(&summary.tests).enumerate() {
            let is_open = own.checks_met < own.played && !explained.contains(&number);
            if test.lab() != LabKind::Raft && test.lab().has_raft() && is_open {
                failed.entry(test.lab()).or_default().push((test.clone(), own));
            }
        }
        let of_service = |mut tests: Vec<FailedTest<'a>>| {
            // A run without a verdict has often reached a limit, which takes long.
            tests.order_by_key(|(test, own)| (own.checks_failed() == 0, test.cost().events * runs_for(own)));
            let left_out = tests.len().saturating_sub(TESTS);
            tests.truncate(TESTS);
            Some(ReferenceRaftTrial { solution: plan.solution.on_reference_raft()?, tests, left_out })
        };
        failed.into_values().filter_map(of_service).collect()
    }

    /// Compiles the service.
    pub(crate) fn build(&mut self, plan: &Plan) -> Result<(), CommandError> {
        let (test, _) = &self.tests[0];
        self.solution.prepare(std::slice::from_ref(test), &mut SolutionArgs::default(), plan.schedule.jobs)?;
        self.solution.build(test)?;
        // A repair in the meantime would look like a mistake in Raft.
        let (before, now) = (plan.solution.listing(), self.solution.listing());
        match now.names().find(|name| before.code(name) != now.code(name)) {
            Some(name) => Err(CommandError::usage(format!("{name} has changed during the check; run it again"))),
            None => Ok(()),
        }
    }

    /// Runs one of its tests. After Ctrl-C, it returns the runs so far.
    pub(crate) fn run(&self, campaign: &Campaign, (test, own): &FailedTest<'_>) -> io::Result<TestResults> {
        let plan = &campaign.plan;
        let spec = CampaignSpec {
            tests: vec![PlannedTest { test: test.clone(), iterations: Some(runs_for(own)) }],
            config: plan.config_of(&*self.solution),
            max_failures: None,
            time_budget: Some(TIME),
            ..plan.campaign()
        };
        let mut progress = CampaignProgress::new(&spec);
        progress.repeats_first = false;
        let controls = CampaignControls::without_traces(campaign.interrupted.clone());
        let options = SessionOptions { cache: plan.cache_of(&*self.solution), ..SessionOptions::default() };
        Ok(CampaignRunner::new(spec, progress, controls, options).run_iterations(&mut |_| {})?.tests.swap_remove(0))
    }
}

fn runs_for(own: &TestResults) -> u64 {
    (FAILURES * own.played).div_ceil(own.played - own.checks_met).min(MOST_RUNS)
}
