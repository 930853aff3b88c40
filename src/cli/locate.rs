//! Finds the source lines of those findings of a campaign that its reports describe.

use std::sync::atomic::{AtomicBool, Ordering};

use rayon::prelude::*;

use super::plan::Plan;
use crate::oracle::goroutines::DATA_RACE;
use crate::report::cause_text;
use crate::runner::{Finding, Locations, Locator, Player, RunResult, Summary};

/// Maximum numbers of causes and of races. Each cause takes one more play of its shortest run.
const CAUSES: usize = 12;
const RACES: usize = 20;

/// Another Ctrl-C ends the process, so an interrupted campaign only locates its most serious causes.
pub(super) fn locate(plan: &Plan, summary: &Summary, interrupted: &AtomicBool) -> Locations {
    let (main, others) = summary.main_groups();
    let most = if interrupted.load(Ordering::Relaxed) { main.len() } else { CAUSES };
    let causes = main.into_iter().chain(others).filter(|group| group.cause.rule != DATA_RACE).take(most);
    let mut wanted: Vec<(&RunResult, &Finding)> =
        causes.filter_map(|group| Some((&group.shortest, group.shortest.run.outcome.finding()?))).collect();
    let warnings = summary.broken_rules().filter(|broken| broken.failed == 0);
    wanted
        .extend(warnings.chain(summary.races().into_iter().take(RACES)).map(|broken| (&broken.first, &broken.finding)));
    let mut all = lines_of(plan, &wanted);
    if summary.failed() > 0 && !wanted.is_empty() && !interrupted.load(Ordering::Relaxed) {
        all.set_vet(plan.subject.vet());
    }
    all
}

/// Describes the first failed run of a campaign, with its source lines.
pub(super) fn first_cause(plan: &Plan, summary: &Summary, result: &RunResult) -> String {
    let Some(finding) = result.run.outcome.finding() else { return String::new() };
    cause_text(result, lines_of(plan, &[(result, finding)]).of(result.seed, finding), summary, &plan.replay)
}

fn lines_of(plan: &Plan, wanted: &[(&RunResult, &Finding)]) -> Locations {
    let mut all = Locations::default();
    if wanted.is_empty() {
        return all;
    }
    let listing = plan.subject.listing();
    let locator = Locator {
        player: Player { submission: plan.subject.submission, rules: plan.rules },
        listing: &listing,
        patience: plan.patience,
        pulse: None,
    };
    let tests = &plan.tests;
    let of = |(RunResult { test, seed, run, .. }, finding): &(&RunResult, &Finding)| {
        let Some(planned) = tests.iter().find(|planned| planned.test.info == *test) else { return vec![] };
        match run.outcome.finding() == Some(finding) {
            true => locator.failure(&planned.test, *seed, run),
            false => locator.finding(&planned.test, *seed, run, finding),
        }
    };
    for ((result, finding), locations) in wanted.iter().zip(wanted.par_iter().map(of).collect::<Vec<_>>()) {
        all.insert(result.seed, finding, locations);
    }
    all
}
