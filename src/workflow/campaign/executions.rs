//! Finds out which lines some runs have executed, in either language.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};

use super::locate::probed_crate;
use super::plan::Plan;
use crate::base::{Seed, SourcePlace};
use crate::lab::Test;
use crate::runner::internal::RunResult;
use crate::sources::Execution;
use crate::trace::Digest;

/// The runs whose lines are not counted yet, by the path of their test.
#[derive(Default)]
pub(super) struct Uncounted(pub(super) BTreeMap<String, Vec<Option<Seed>>>);

impl Uncounted {
    pub(super) fn add(&mut self, result: &RunResult) {
        // A run without a digest has never ended, so it cannot be measured.
        let seed = (result.run.digest != Digest::EMPTY).then_some(result.seed);
        self.0.entry(result.test.path()).or_default().push(seed);
    }
}

/// Returns one execution for each seed.
///
/// A gate in Go has measured its runs while it played them. Otherwise, this plays them again in a program with probes.
pub(super) fn executions(
    plan: &Plan,
    test: &Test,
    seeds: &[Seed],
    lines: &BTreeSet<SourcePlace>,
    interrupted: &AtomicBool,
) -> Vec<Execution> {
    let (config, gives_up) = (plan.config(), || interrupted.load(Ordering::Relaxed));
    let in_rust = || probed_crate(plan)?.executions(test, &config, seeds, lines, &gives_up).ok();
    let measured = if lines.is_empty() || gives_up() {
        None
    } else {
        plan.subject.executions_in_go(test, &config, seeds, lines).or_else(in_rust)
    };
    measured.filter(|all| all.len() == seeds.len()).unwrap_or_else(|| vec![Execution::default(); seeds.len()])
}
