//! `--goroutines`. In Go, it needs no probes.

use std::cell::RefCell;
use std::rc::Rc;

use super::query_run::{exit_of, original_digest, problems_of, run_with_sink};
use crate::analysis::diagnosis::run_with_statements;
use crate::commands::replay::args::ReplayArgs;
use crate::commands::single_run::SingleRun;
use crate::project::error::{CommandError, Exit};
use crate::report::debugger::QueryScreen;
use crate::sim::base::Instant;
use crate::sim::trace::{Sink, TraceEvent};

/// Servers only note the stacks of their waits if a sink wants their acts.
struct WithStacks;

impl Sink for WithStacks {
    fn wants_statements(&self) -> bool {
        true
    }

    fn event(&mut self, _: Instant, _: &TraceEvent<'_>) {}
}

pub(super) fn answer(
    args: &ReplayArgs,
    single: &SingleRun,
    screen: QueryScreen<'_>,
) -> Result<(Exit, String), CommandError> {
    if !single.solution.can_have_probes() {
        return Err(single.solution.without_probes());
    }
    let run = run_with_sink(single, &single.config, None);
    single.warn_if_changed(&run);
    if original_digest(&run) != run.digest {
        crate::report::console::warning(
            "recording the statements has changed the run, so the answer may not fit the report",
        );
    }
    let (mut servers, mut at) = (args.view.server.clone(), args.view.to.or(args.until));
    if (at.is_none() || servers.is_empty())
        && let Some((finding, diagnosis)) = problems_of(single, &run).into_iter().next()
    {
        at = at.or(finding.at);
        if servers.is_empty() {
            servers = diagnosis.server.map_or(finding.servers, |server| vec![server]);
        }
    }
    let at =
        at.ok_or_else(|| CommandError::usage("this run has no problem; name a time of its trace, such as `--to 1.5`"))?;
    let sink = Rc::new(RefCell::new(WithStacks));
    let (stopped, mut state) =
        run_with_statements(&single.test, &single.config, &single.listing, single.seed, at, sink, Default::default());
    state.goroutines.retain(|one| servers.is_empty() || one.server.is_some_and(|life| servers.contains(&life.server)));
    let text = screen.goroutines(&state.goroutines, Instant::START + stopped.figures.virtual_time);
    Ok((exit_of(single, run), text))
}
