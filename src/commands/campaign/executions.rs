//! Finds out which lines some runs have executed, in either language.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};

use super::plan::Plan;
use crate::lang::source::ExecutedLines;
use crate::project::solution::ExecutionQuery;
use crate::sim::base::{Seed, SourceLocation};
use crate::tester::lab::Test;

/// Returns one execution for each seed.
///
/// A gate in Go has measured its runs while it played them. Otherwise, this plays them again in a program with probes.
pub(crate) fn executions(
    plan: &Plan,
    test: &Test,
    seeds: &[Seed],
    lines: &BTreeSet<SourceLocation>,
    interrupted: &AtomicBool,
) -> Vec<ExecutedLines> {
    let (config, gives_up) = (&plan.config(), &|| interrupted.load(Ordering::Relaxed));
    let query = ExecutionQuery { test, config, seeds, lines, options: &plan.selection.options, gives_up };
    if !lines.is_empty()
        && !seeds.is_empty()
        && !gives_up()
        && let Some(measured) = plan.solution.executions(&query)
        && measured.len() == seeds.len()
    {
        return measured;
    }
    vec![ExecutedLines::default(); seeds.len()]
}
