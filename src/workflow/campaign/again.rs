//! Finds a problem of an earlier campaign again, after the code has changed.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use crate::base::Seed;
use crate::fact::internal::Fact;
use crate::lab::Test;
use crate::runner::internal::{
    CampaignSpec, Controls, Finding, Keep, Listener, Options, Planned, Progress, RunConfig, RunResult, Slice, Summary,
    TraceFolder, TraceOptions, run_with,
};

/// A search ends after this many runs, and starts none after this real time.
pub(crate) const RUNS: u64 = 200;
pub(crate) const TIME: Duration = Duration::from_secs(30);

/// Returns whether two findings are the same, except for their lines and numbers, which an edit can change.
pub(crate) fn is_alike(one: &Finding, other: &Finding) -> bool {
    let words = |message: &str| message.lines().next().unwrap_or_default().replace(char::is_numeric, "");
    one.rule == other.rule
        && match (one.evidence.first(), other.evidence.first()) {
            (Some(Fact::DataRace { variable: one }), Some(Fact::DataRace { variable: other })) => one == other,
            (Some(Fact::Panicked { message: one, .. }), Some(Fact::Panicked { message: other, .. })) => {
                words(one) == words(other)
            }
            _ => true,
        }
}

/// Runs a test until it has a finding like `wanted`. Returns the earliest such run, and the number of all runs.
pub(crate) fn search(
    test: &Arc<Test>,
    config: &RunConfig,
    seed: Seed,
    patience: Duration,
    wanted: &Finding,
) -> io::Result<(Option<RunResult>, u64)> {
    let spec = CampaignSpec {
        tests: vec![Planned { test: test.clone(), iterations: Some(RUNS) }],
        config: config.clone(),
        seed,
        slice: Slice::WHOLE,
        jobs: rayon::current_num_threads(),
        check_determinism: false,
        max_failures: None,
        time_budget: Some(TIME),
        patience,
    };
    let mut progress = Progress::new(&spec);
    progress.repeats_first = false;
    let traces = TraceFolder::create(TraceOptions { keep: Keep::Nothing, folder: Default::default(), budget: 0 })?;
    let controls = Controls { interrupted: Arc::default(), traces: Arc::new(traces) };
    let mut search = Search { wanted, found: None };
    let runs = run_with(spec, progress, controls, Options::default(), &mut search)?.played();
    Ok((search.found, runs))
}

struct Search<'a> {
    wanted: &'a Finding,
    found: Option<RunResult>,
}

impl Listener for Search<'_> {
    fn run_finished(&mut self, result: &RunResult, _: &Summary) {
        let is_earlier = self.found.as_ref().is_none_or(|found| result.iteration < found.iteration);
        if is_earlier && result.run.findings().any(|finding| is_alike(finding, self.wanted)) {
            self.found = Some(result.clone());
        }
    }

    fn trace_failed(&mut self, _: &io::Error) {}

    fn has_found_failure(&self) -> bool {
        self.found.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_and_numbers_do_not_tell_findings_apart() {
        let panic = |message: &str| {
            let (who, place, message) = ("S0.1".to_owned(), message.len().to_string(), message.to_owned());
            Finding::new("panic", vec![Fact::Panicked { who, restarted: false, place, message }])
        };
        let race = |variable: &str| Finding::new("data race", vec![Fact::DataRace { variable: variable.to_owned() }]);
        assert!(is_alike(&panic("index [3]\nraft.go:1 a"), &panic("index [12]\nraft.go:2 b")));
        assert!(!is_alike(&panic("index [3]"), &panic("closed channel")));
        assert!(is_alike(&race("Raft.log"), &race("Raft.log")) && !is_alike(&race("Raft.log"), &race("Raft.term")));
    }
}
