//! Finds the source lines of those findings of a campaign that its reports describe.
#![expect(clippy::disallowed_types, reason = "a user who interrupts waits in real time, which no run sees")]

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use rayon::prelude::*;

use super::plan::Plan;
use crate::analysis::diagnosis::{DiagnosedResults, Diagnoser, Diagnoses, Problem};
use crate::runner::{CampaignResults, Finding, FindingKind, RunResult};
use crate::tester::lab::Test;

/// Maximum number of findings whose lines need another play of their run.
const REPLAYED: usize = 16;

/// How long the search goes on after Ctrl-C.
const GRACE: Duration = Duration::from_secs(1);

/// A finding, and its run.
type FindingInRun<'a> = (&'a RunResult, &'a Finding);

/// Adds the lines of the symptoms that are no consequence of others to the `known` ones.
pub(crate) fn locate(
    plan: &Plan,
    summary: &DiagnosedResults,
    mut known: Diagnoses,
    interrupted: &AtomicBool,
) -> Diagnoses {
    let mut examples = best_examples(summary, REPLAYED);
    // Recording a storm can take a minute, so it waits until the problems before it are fixed.
    let later = examples.split_off(examples.len().min(1));
    examples.extend(later.into_iter().filter(|(_, finding)| !finding.is_request_storm()));
    examples.retain(|(result, finding)| !known.has_searched(result.seed, finding));
    known.extend(lines_in_plan(plan, &examples, interrupted));
    known
}

/// The lines that are found while a campaign runs, so that Ctrl-C loses none.
#[derive(Default)]
pub(crate) struct EarlyLines {
    pub(crate) found: Diagnoses,
    /// The symptoms that have had their turn.
    known: BTreeSet<FindingKind>,
    /// Number of runs that were played again for them.
    replays: usize,
}

impl EarlyLines {
    /// Locates each symptom that is new since the last call in its earliest run. Returns whether there are any.
    pub(crate) fn add(&mut self, plan: &Plan, summary: &CampaignResults, interrupted: &AtomicBool) -> bool {
        let mut new: Vec<FindingInRun<'_>> = Vec::new();
        for (kind, symptom) in &summary.symptoms.0 {
            if let Some((result, finding)) = symptom.earliest.as_ref().filter(|_| !self.known.contains(kind)) {
                self.known.insert(kind.clone());
                new.push((result, finding));
            }
        }
        let has_new = !new.is_empty();
        new.retain(|(result, finding)| !finding.is_request_storm() && !self.found.has_searched(result.seed, finding));
        let mut replayed = Vec::new();
        new.retain(|(result, finding)| {
            let needs_replay = finding.place.is_none() && !replayed.contains(&result.seed);
            if needs_replay && self.replays + replayed.len() == REPLAYED {
                return false;
            }
            replayed.extend(needs_replay.then_some(result.seed));
            true
        });
        self.replays += replayed.len();
        self.found.extend(lines_in_plan(plan, &new, interrupted));
        has_new
    }
}

/// Returns the summary of a failed run, with the source lines of its mistakes and the `known` ones.
pub(crate) fn diagnose(
    plan: &Plan,
    result: &RunResult,
    known: Diagnoses,
    interrupted: &AtomicBool,
) -> DiagnosedResults {
    let mut summary = summary_of(result);
    summary.mode = plan.schedule.mode;
    summary.diagnoses = if plan.schedule.verdict_only { known } else { locate(plan, &summary, known, interrupted) };
    summary
}

/// Returns the summary of a single run.
pub(crate) fn summary_of(result: &RunResult) -> DiagnosedResults {
    let mut summary = CampaignResults::new(result.seed, std::iter::once((result.test.clone(), Some(1))));
    summary.add(result);
    summary.into()
}

/// Returns the examples of the `most` urgent symptoms, and of all that name their own lines and so need no replay.
pub(crate) fn best_examples(summary: &DiagnosedResults, most: usize) -> Vec<FindingInRun<'_>> {
    let (named, unnamed): (Vec<_>, Vec<_>) =
        summary.origins().iter().map(Problem::lead).partition(|symptom| symptom.finding.place.is_some());
    unnamed.into_iter().take(most).chain(named).map(|symptom| (&symptom.result, &symptom.finding)).collect()
}

fn lines_in_plan(plan: &Plan, examples: &[FindingInRun<'_>], interrupted: &AtomicBool) -> Diagnoses {
    // Reading the sources of a package in Rust takes a moment.
    if examples.is_empty() {
        return Diagnoses::default();
    }
    let noticed = OnceLock::new();
    let gives_up = || interrupted.load(Ordering::Relaxed) && noticed.get_or_init(Instant::now).elapsed() >= GRACE;
    let config = &plan.config();
    let listing = &plan.solution.listing();
    let probed = plan.solution.probed_crate(&plan.selection.options);
    let locator = Diagnoser {
        config,
        listing,
        step_timeout: plan.schedule.step_timeout,
        pulse: None,
        probed: probed.as_ref().map(|copy| copy as _),
    };
    let tests: Vec<Arc<Test>> = plan.selection.tests.iter().map(|planned| planned.test.clone()).collect();
    let Some(cache) = &plan.cache else { return lines_of(locator, &tests, examples, &gives_up) };

    // A diagnosis can quote the sources of any lab.
    let sources = listing.digest();
    let entry = |&(result, finding): &FindingInRun<'_>| {
        let test = tests.iter().find(|test| test.info == result.test)?;
        Some((test, format!("diagnosis {sources} {} {finding:?}", result.seed)))
    };
    let (mut found, mut missing) = (Diagnoses::default(), Vec::new());
    for example @ (result, finding) in examples {
        let bytes = entry(example).and_then(|(test, name)| cache.read(test, &name));
        match bytes.and_then(|bytes| serde_json::from_slice(&bytes).ok()) {
            Some(diagnosis) => found.add_diagnosis(result.seed, finding, diagnosis),
            None => missing.push(*example),
        }
    }
    found.extend(lines_of(locator, &tests, &missing, &gives_up));
    for example @ (result, finding) in
        missing.iter().filter(|(result, finding)| found.has_searched(result.seed, finding))
    {
        if let (Some((test, name)), Ok(bytes)) =
            (entry(example), serde_json::to_vec(&found.diagnosis(result.seed, finding)))
        {
            cache.write(test, &name, &bytes);
        }
    }
    found
}

/// Plays the run of each example at most once.
pub(crate) fn lines_of(
    locator: Diagnoser<'_>,
    tests: &[Arc<Test>],
    examples: &[FindingInRun<'_>],
    gives_up: &(dyn Fn() -> bool + Sync),
) -> Diagnoses {
    let mut runs: Vec<(&RunResult, Vec<&Finding>)> = Vec::new();
    for &(result, finding) in examples {
        match runs.iter_mut().find(|(known, _)| known.seed == result.seed && known.test == result.test) {
            Some((_, findings)) => findings.push(finding),
            None => runs.push((result, vec![finding])),
        }
    }
    let search = |(result, findings): &(&RunResult, Vec<&Finding>)| {
        let Some(test) = tests.iter().find(|test| test.info == result.test) else { return vec![] };
        locator.findings(test, result.seed, &result.run, findings, gives_up)
    };
    let mut all = Diagnoses::default();
    for ((result, findings), found) in runs.iter().zip(runs.par_iter().map(search).collect::<Vec<_>>()) {
        for (finding, found) in findings.iter().zip(found) {
            all.add_diagnosis(result.seed, finding, found);
        }
    }
    all
}
