//! Plays a run again, and records the steps before each of its findings.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use super::compare::DutyChecker;
use super::diagnoser::Diagnoser;
use super::services::ServiceReplay;
use super::standstill::{PeriodRecord, Standstill, Wait};
use super::tracer::{LONGEST_STEP, ServerStep, StepTracer};
use super::unwritten::ActivitySeen;
use super::wrong_step::WrongStep;
use crate::analysis::diagnosis::stored::SearchEnd;
use crate::lang::rust::probes;
use crate::lang::rust::probes::ProbeJournal;
use crate::lang::source::Listing;
use crate::runner::{
    FinalState, Finding, Run, RunConfig, RunProgress, StepTimeout, StepWatchdog, run_until, with_backtraces,
};
use crate::sim::base::{Instant, Seed, SourceLocation};
use crate::sim::evidence::Vocabulary;
use crate::sim::trace::{Sink, StatementEffect, TraceEvent, VisibleEffect};
use crate::tester::cluster::ParkedGoroutine;
use crate::tester::lab::Test;
use crate::tester::rules::RuleTopic;

/// How often the waiting thread looks at the replay.
const INTERVAL: Duration = Duration::from_millis(50);

/// Number of values of its service that each server may read. This takes a few seconds.
const FIELD_BUDGET: u64 = 20_000_000;

/// A replay is given up after this many events, which include the statements of a solution in Go.
const EVENT_BUDGET: u64 = 200_000_000;

/// A recorded statement in Rust counts as so many events.
const PROBE_COST: u64 = 5;

/// What a replay has shown.
#[derive(Default)]
pub(super) struct ReplayResult {
    /// One for each finding.
    pub(super) histories: Vec<StepsBeforeFinding>,
    pub(super) service: Option<ServiceReplay>,
    /// That of the run, as far as it was played.
    pub(super) digest: u64,
}

/// What has happened up to a finding.
#[derive(Default)]
pub(super) struct StepsBeforeFinding {
    pub(super) steps: Vec<Arc<ServerStep>>,
    /// None for a library. Most of its variables are unknown, and it has steps that Figure 2 lacks.
    pub(super) wrong: Option<Vec<WrongStep>>,
    pub(super) activity: ActivitySeen,
    /// For a panic, the calls that have led to it.
    pub(super) callers: Vec<SourceLocation>,
    /// Where the tasks wait at the end of the replay.
    pub(super) parked: Vec<ParkedGoroutine>,
    /// None unless the test waited in vain.
    pub(super) standstill: Option<Standstill>,
}

struct FindingRecorder {
    recorder: StepTracer,
    comparison: Option<DutyChecker>,
    activity: ActivitySeen,
    period: Option<PeriodRecord>,
    /// The instant of the finding.
    until: Instant,
}

impl FindingRecorder {
    fn compare(&mut self) {
        for step in self.recorder.ended.drain(..) {
            self.comparison.iter_mut().for_each(|comparison| comparison.add(&step));
        }
    }

    fn finish(mut self, finding: &Finding, end: &FinalState) -> StepsBeforeFinding {
        let dead = if finding.is_panic() { &finding.servers[..] } else { &[] };
        let steps = self.recorder.finish(dead);
        self.compare();
        StepsBeforeFinding {
            steps,
            wrong: self.comparison.as_mut().map(DutyChecker::finish),
            activity: self.activity,
            callers: end.callers.to_vec(),
            parked: end.goroutines.clone(),
            standstill: self.period.map(|period| Standstill::of(&period.finish())),
        }
    }
}

#[derive(Default)]
struct ReplaySink {
    /// One for each finding.
    steps: Vec<FindingRecorder>,
    service: Option<ServiceReplay>,
    events: u64,
    /// Stops the run once the budget is spent.
    pulse: RunProgress,
}

impl Sink for ReplaySink {
    fn wants_statements(&self) -> bool {
        true
    }

    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        self.events += match event {
            TraceEvent::Executed { act: StatementEffect { effect: VisibleEffect::Runs(path), .. }, .. }
                if probes::table().is_some() =>
            {
                1 + PROBE_COST * path.len() as u64
            }
            _ => 1,
        };
        if self.events > EVENT_BUDGET {
            self.pulse.cancel();
            return;
        }
        for recording in &mut self.steps {
            recording.recorder.event(at, event);
            recording.compare();
            if at <= recording.until {
                recording.activity.observe(at, event);
                recording.period.iter_mut().for_each(|period| period.event(at, event));
            }
        }
        self.service.iter_mut().for_each(|service| service.event(at, event));
    }
}

/// Like [`run_until`]. A server in Go reports its acts and its waits itself. For Rust, this adds them.
pub(crate) fn run_with_statements(
    test: &Test,
    config: &RunConfig,
    listing: &Listing,
    seed: Seed,
    until: Instant,
    sink: Rc<RefCell<dyn Sink>>,
    pulse: RunProgress,
) -> (Run, FinalState) {
    let play = |sink| run_until(test, config, seed, until, sink, pulse);
    if config.factory.terms() != Vocabulary::Rust {
        return play(sink);
    }
    let journal = ProbeJournal::new(sink);
    let (run, mut end) = with_backtraces(probes::table().is_none(), || probes::follow(journal.clone(), play));
    let journal = journal.borrow();
    end.callers = if journal.panic.is_empty() {
        end.callers.iter().filter_map(|place| listing.own_location(place)).collect()
    } else {
        journal.panic[..].into()
    };
    // The first of these is the panic itself, unless that is in a library.
    let panic =
        run.findings().find(|finding| finding.is_panic()).and_then(|finding| listing.line(finding.place.as_ref()?));
    let first = end.callers.first().and_then(|place| listing.line_at(place));
    if panic.zip(first).is_some_and(|(panic, first)| panic.is_in_function_of(&first)) {
        end.callers = end.callers[1..].into();
    }
    (run, FinalState { waits: journal.waits(), goroutines: journal.parked(), ..end })
}

impl Diagnoser<'_> {
    /// Returns the steps before each finding, which must have an instant. The replay ends after the last one. Work limits it,
    /// so the load of the machine changes no diagnosis.
    pub(super) fn replay(
        &self,
        test: &Arc<Test>,
        seed: Seed,
        run: &Run,
        findings: &[&Finding],
        gives_up: &dyn Fn() -> bool,
    ) -> Result<ReplayResult, SearchEnd> {
        let pulse = self.pulse.cloned().unwrap_or_default();
        let (sender, receiver) = mpsc::channel();
        let has_wrong_state =
            |finding: &&Finding| finding.is_result_of_service() || finding.is_about(RuleTopic::Applying);
        // The status of a shard also explains a call that is refused for ever.
        let always_needs_fields = test.lab().has_contracts() || test.lab().has_groups();
        let needs_fields = always_needs_fields || test.service().is_some() && findings.iter().any(has_wrong_state);
        let config = self.config.with_fields(if needs_fields { FIELD_BUDGET } else { 0 }).with_step_checker(None);
        let (test, beat, digest) = (test.clone(), pulse.clone(), run.digest);
        let end = Instant::START + run.figures.virtual_time;
        let findings: Vec<Finding> = findings.iter().copied().cloned().collect();
        let listing = self.listing.clone();
        // A run can block when it is played again. So another thread plays it, and this one can stop waiting.
        let work = move || {
            let at = |finding: &Finding| finding.at.unwrap_or_default();
            let is_library = config.factory.profile().declares_steps;
            let steps = findings.iter().map(|finding| FindingRecorder {
                recorder: StepTracer::new(at(finding)),
                activity: ActivitySeen::default(),
                period: Wait::of(finding, test.servers).map(PeriodRecord::new),
                until: at(finding),
                comparison: (!is_library).then(|| {
                    DutyChecker::new(&finding.group(test.servers), config.factory.terms(), test.service().is_some())
                }),
            });
            let recordings = Rc::new(RefCell::new(ReplaySink {
                steps: steps.collect(),
                service: ServiceReplay::of(&test, &config.factory, &listing),
                events: 0,
                pulse: beat.clone(),
            }));
            let until = findings.iter().map(at).max().unwrap_or_default() + LONGEST_STEP;
            let (again, final_state) =
                run_with_statements(&test, &config, &listing, seed, until, recordings.clone(), beat);
            // Only a whole run has a digest to compare.
            let is_same =
                if until < end { Instant::START + again.figures.virtual_time >= until } else { again.digest == digest };
            let ReplaySink { steps, mut service, events, .. } = recordings.take();
            if events > EVENT_BUDGET {
                let _ = sender.send(Err(SearchEnd::GivenUp));
                return;
            }
            let finish = |(recording, finding): (FindingRecorder, _)| recording.finish(finding, &final_state);
            let histories = steps.into_iter().zip(&findings).map(finish).collect();
            if let Some(service) = &mut service {
                service.final_state = final_state;
            }
            let replayed = ReplayResult { histories, service, digest: again.digest.bits() };
            // Sending fails if the caller has stopped waiting. That is fine.
            let _ = sender.send(if is_same { Ok(replayed) } else { Err(SearchEnd::OtherRun) });
        };
        thread::Builder::new().spawn(work).map_err(|_| SearchEnd::GivenUp)?;
        let mut watch = StepWatchdog::new(pulse.clone());
        loop {
            match receiver.recv_timeout(INTERVAL) {
                Ok(replayed) => return replayed,
                Err(RecvTimeoutError::Disconnected) => return Err(SearchEnd::GivenUp),
                Err(RecvTimeoutError::Timeout) => {}
            }
            // Each step in Go has a limit of instructions. Native code can block, which only a clock shows.
            let is_blocked = !self.is_go() && watch.check(&[StepTimeout::RealTime(self.step_timeout)]).is_some();
            if gives_up() || is_blocked {
                pulse.cancel();
                return Err(SearchEnd::GivenUp);
            }
        }
    }
}
