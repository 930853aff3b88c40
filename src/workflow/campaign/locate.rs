//! Finds the source lines of those findings of a campaign that its reports describe.
#![expect(clippy::disallowed_types, reason = "a user who interrupts waits in real time, which no run sees")]

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use rayon::prelude::*;

use super::plan::Plan;
use crate::lab::Test;
use crate::report::first_text;
use crate::runner::internal::{Finding, LineFinder, Locations, RunResult, Summary};

/// Maximum number of findings whose lines need another play of their run.
const REPLAYED: usize = 16;

/// How long the search goes on after Ctrl-C.
const GRACE: Duration = Duration::from_secs(1);

/// Returns the lines of the symptoms that are no consequence of others.
pub(crate) fn locate(plan: &Plan, summary: &Summary, interrupted: &AtomicBool) -> Locations {
    let noticed = OnceLock::new();
    let gives_up = || interrupted.load(Ordering::Relaxed) && noticed.get_or_init(Instant::now).elapsed() >= GRACE;
    lines_in_plan(plan, summary, REPLAYED, &gives_up)
}

/// Describes the most urgent mistake of a failed run, with its source lines.
pub(crate) fn first_cause(plan: &Plan, result: &RunResult) -> String {
    let mut summary = summary_of(result);
    summary.locations = lines_in_plan(plan, &summary, 1, &|| false);
    first_text(&summary, &plan.replay)
}

/// Returns the summary of a single run.
pub(crate) fn summary_of(result: &RunResult) -> Summary {
    let mut summary = Summary::new(result.seed, std::iter::once((result.test.clone(), Some(1))));
    summary.add(result);
    summary
}

fn lines_in_plan(plan: &Plan, summary: &Summary, most: usize, gives_up: &(dyn Fn() -> bool + Sync)) -> Locations {
    // Reading the sources of a package in Rust takes a moment.
    if summary.origins().is_empty() {
        return Locations::default();
    }
    let config = &plan.config();
    let locator = LineFinder { config, listing: &plan.subject.listing(), patience: plan.patience, pulse: None };
    let tests: Vec<Arc<Test>> = plan.tests.iter().map(|planned| planned.test.clone()).collect();
    lines_of(locator, &tests, summary, most, gives_up)
}

/// Plays each run once that shows one of the `most` urgent symptoms. Those that name their own lines need no replay.
pub(crate) fn lines_of(
    locator: LineFinder<'_>,
    tests: &[Arc<Test>],
    summary: &Summary,
    most: usize,
    gives_up: &(dyn Fn() -> bool + Sync),
) -> Locations {
    let origins = summary.origins();
    let (named, unnamed): (Vec<_>, Vec<_>) =
        origins.iter().map(|origin| origin.lead()).partition(|symptom| symptom.finding.place.is_some());
    let mut runs: Vec<(&RunResult, Vec<&Finding>)> = Vec::new();
    for symptom in unnamed.into_iter().take(most).chain(named) {
        let result = &symptom.result;
        match runs.iter_mut().find(|(known, _)| known.seed == result.seed && known.test == result.test) {
            Some((_, findings)) => findings.push(&symptom.finding),
            None => runs.push((result, vec![&symptom.finding])),
        }
    }
    let search = |(result, findings): &(&RunResult, Vec<&Finding>)| {
        let Some(test) = tests.iter().find(|test| test.info == result.test) else { return vec![] };
        locator.findings(test, result.seed, &result.run, findings, gives_up)
    };
    let mut all = Locations::default();
    for ((result, findings), found) in runs.iter().zip(runs.par_iter().map(search).collect::<Vec<_>>()) {
        for (finding, found) in findings.iter().zip(found) {
            all.insert_found(result.seed, finding, found);
        }
    }
    all
}
