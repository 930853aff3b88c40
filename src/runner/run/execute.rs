//! Runs one test once: one implementation, one seed.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use super::conclusion::conclude;
use super::config::RunConfig;
use super::delayed_schedule::{ScheduleMode, with_schedule};
use super::panics::CaughtPanic;
use super::parts::RunParts;
use super::run_result::Run;
use super::unsupported::excuse;
use super::{goroutines, panics};
use crate::api::RunScope;
use crate::sim::base::{Gid, Instant, Seed, SourceLocation, Streams, VirtualClock};
use crate::sim::evidence::Fact;
use crate::sim::executor::{ProgressCounter, ResourceLimits, Sim, Simulation};
use crate::sim::trace::{Sink, TraceEvent};
use crate::tester::cluster::library::{LibraryOffer, LibraryOptions};
use crate::tester::cluster::{Concurrency, GoroutineWait, ParkedGoroutine, RecordedAction};
use crate::tester::lab::Test;
use crate::tester::scenario::TestVariant;

/// Plays one run from start to end on this thread.
///
/// `listener` receives every event after the rules. `pulse` advances with every step, so that another thread can
/// watch the run.
pub(crate) fn run_once(
    test: &Test,
    config: impl Into<RunConfig>,
    seed: Seed,
    listener: Option<Rc<RefCell<dyn Sink>>>,
    pulse: Option<Arc<ProgressCounter>>,
) -> Run {
    perform(test, &config.into(), seed, listener, pulse, RunVariation::default()).run
}

/// Like [`run_once`], but stops the run after the instant `until`.
pub(crate) fn run_until(
    test: &Test,
    config: &RunConfig,
    seed: Seed,
    until: Instant,
    listener: Rc<RefCell<dyn Sink>>,
    pulse: Arc<ProgressCounter>,
) -> (Run, FinalState) {
    let variation = RunVariation { until: Some(until), ..RunVariation::default() };
    let played = perform(test, config, seed, Some(listener), Some(pulse), variation);
    (played.run, played.final_state)
}

/// What no event shows about the end of a run.
#[derive(Default)]
pub(crate) struct FinalState {
    /// Where the goroutines of clerks and handlers wait.
    pub(crate) waits: Vec<GoroutineWait>,
    pub(crate) goroutines: Vec<ParkedGoroutine>,
    /// The identities of the groups, in the order of their servers' numbers.
    pub(crate) gids: Vec<Gid>,
    /// If a server has panicked, the calls that have led there, the innermost first.
    pub(crate) callers: Box<[SourceLocation]>,
}

/// Like [`run_once`], but also returns what the scenario has done.
pub(crate) fn run_recorded(test: &Test, config: &RunConfig, seed: Seed) -> (Run, Vec<RecordedAction>) {
    let played = perform(test, config, seed, None, None, RunVariation { records: true, ..RunVariation::default() });
    (played.run, played.actions)
}

/// A run, and what only some callers need.
struct ExecutedRun {
    run: Run,
    /// What the scenario has done.
    actions: Vec<RecordedAction>,
    final_state: FinalState,
}

/// What differs from an ordinary run.
#[derive(Default)]
struct RunVariation {
    /// Whether to record what the scenario does.
    records: bool,
    /// The last instant that is of interest.
    until: Option<Instant>,
}

/// Passes events on, and stops the run at the first one after `until`. A timer would change the run.
struct StopAtInstant {
    until: Instant,
    sim: Sim,
    listener: Rc<RefCell<dyn Sink>>,
}

impl Sink for StopAtInstant {
    fn wants_statements(&self) -> bool {
        self.listener.borrow().wants_statements()
    }

    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        if at > self.until {
            self.sim.stop();
        }
        self.listener.borrow_mut().event(at, event);
    }
}

fn perform(
    test: &Test,
    config: &RunConfig,
    seed: Seed,
    listener: Option<Rc<RefCell<dyn Sink>>>,
    pulse: Option<Arc<ProgressCounter>>,
    variation: RunVariation,
) -> ExecutedRun {
    // Destructors can still print after the last line of the trace.
    let _discards_prints = RunScope::enter(None);
    let machine = ScheduleMode::of(test, config, seed);
    let test = &*with_schedule(test, config, seed);
    let stalling = goroutines::stalling(test, machine);
    let clock = Rc::new(VirtualClock::default());
    let streams = Streams::from(seed);
    // The course's tester checks the time limit when a test ends. A run that never ends is stopped at that limit.
    let limits = ResourceLimits { virtual_time: test.time_limit, ..ResourceLimits::default() };
    let simulation = Simulation::new(clock.clone(), streams.stream("scheduler"), limits, pulse.clone());
    #[cfg(feature = "go")]
    simulation.handle().shared::<crate::sim::base::RunSeed>().0.set(Some(seed));
    let listener = match (listener, variation.until) {
        (Some(listener), Some(until)) => {
            Some(Rc::new(RefCell::new(StopAtInstant { until, sim: simulation.handle(), listener }))
                as Rc<RefCell<dyn Sink>>)
        }
        (listener, _) => listener,
    };
    let parts = RunParts::new(simulation.handle(), clock, listener, test, config, streams.clone(), seed);
    let sim = &parts.sim;
    goroutines::begin(&sim.shared(), stalling, config.rules, seed, streams.stream("stalls"));
    if test.has(TestVariant::NormalMachine) {
        sim.shared::<Concurrency>().stalls.stall_after_start();
    }

    let script_group = *parts.script_group.get_or_init(|| sim.group("scenario"));
    let ended = panics::catch(|| {
        let _traces_prints = RunScope::enter(Some(parts.deployment.trace()));
        simulation.run(script_group, parts.scenario(test, variation.records))
    });
    let CaughtPanic { lacks, callers, .. } = ended.as_ref().err().cloned().unwrap_or_default();
    let mut run = conclude(&parts, test, ended, pulse.as_deref());
    if let Some(lacks) = lacks {
        excuse(&mut run, lacks);
    }
    if let Some(machine) = machine {
        machine.mark(&mut run, test, &sim.shared());
    }
    if test.servers.is_multiple_of(2) && !test.info.is_of_course() {
        note_even_size(&mut run, test.servers);
    }
    note_options(&mut run, config.factory.offer(), parts.deployment.first().options());
    let mut actions = if variation.records {
        goroutines::recorded(&sim.shared(), test, stalling, &parts.deployment.gids())
    } else {
        vec![]
    };
    actions.extend(parts.deployment.first().recorded());
    let (waits, goroutines) = (sim.shared::<Concurrency>().waits(), sim.shared::<Concurrency>().goroutines());
    let final_state = FinalState { waits, goroutines, gids: parts.deployment.gids(), callers };

    // The implementation's destructors run here, and can panic, too.
    let _ = panics::catch(|| drop(simulation));
    let _ = panics::catch(|| drop(parts));
    ExecutedRun { run, actions, final_state }
}

/// Tells a student why the course's tests may never show a finding. Races, panics and traffic do not depend on the size.
fn note_even_size(run: &mut Run, servers: usize) {
    if run.profile.has_course_interface {
        for finding in run
            .outcome
            .finding_mut()
            .into_iter()
            .chain(&mut run.also)
            .filter(|finding| finding.place.is_none() && !finding.is_only_traffic())
        {
            finding.evidence.push(Fact::EvenCluster { servers });
        }
    }
}

/// Adds the options of a library to each finding, except those that can only have this value.
fn note_options(run: &mut Run, offer: &LibraryOffer, options: &LibraryOptions) {
    let varying = options.iter().filter(|(name, value)| offer.choices[*name].iter().any(|other| other != *value));
    let options: Vec<String> = varying.map(|(name, value)| format!("{name} = {value}")).collect();
    if !options.is_empty() {
        for finding in run.outcome.finding_mut().into_iter().chain(&mut run.also) {
            finding.evidence.push(Fact::DrawnOptions { options: options.clone() });
        }
    }
}
