//! Plays one run: one test, one implementation, one seed.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use super::deployed::Groups;
use super::finding_line::finding_line;
use super::member::{Member, Members};
use super::outcome::{Finding, NOT_WRITTEN, Outcome, UNDECIDED, server_of_group};
use super::panics::{self, Panic};
use super::referee::{Referee, Rules};
use super::{blocked, goroutines, verdict};
use crate::api::{MakeController, MakeKv, MakeRaft, MakeShardKv, ServiceKind, Submission};
use crate::base::{Clock, Incarnation, Instant, Seed, ServerId, Streams, Turn};
use crate::cluster::{
    Actions, Circumstances, Concurrency, Deadlocked, Deployment, Figures, KvSetup, MakeAnyClerk, MakeAnyServer, Setup,
    Sharded, Step,
};
use crate::fact::{Fact, sentences};
use crate::lab::Test;
use crate::oracle::{Scope, Shown, Stage, Subject, Watch, properties};
use crate::scenario::{Tester, Variant};
use crate::sim::{Beat, End, Limit, Limits, Place, Pulse, Sim, Simulation, TaskStatus};
use crate::trace::{Digest, Disturbed, Event, Forward, Sink, Trace, Wants};

/// An implementation, and the rules that watch it.
#[derive(Clone, Copy)]
pub struct Player {
    /// The implementation.
    pub submission: Submission,
    /// The rules.
    pub rules: Rules,
}

impl Player {
    /// A Raft that all rules watch.
    pub const fn watched(raft: MakeRaft) -> Player {
        Player::of(Submission::raft(raft))
    }

    /// An implementation that all rules watch.
    pub const fn of(submission: Submission) -> Player {
        Player { submission, rules: Rules::ALL }
    }
}

/// The result of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Run {
    /// How the run ended.
    pub outcome: Outcome,
    /// Whether the test's own checks passed, regardless of the rules. They include linearizability where the course's
    /// tester checks it. None if that is unknown, for example because the run was stopped.
    pub checks_met: Option<bool>,
    /// All other findings, the most serious first: warnings, and errors after which the run continued.
    pub also: Vec<Finding>,
    /// The digest of all events.
    pub digest: Digest,
    /// Number of events.
    pub events: u64,
    /// Virtual time, RPCs, bytes and ops.
    pub figures: Figures,
    /// For each election, the time until a leader served again.
    pub reelections: Vec<Duration>,
    /// Which information the implementation gave to the rules.
    pub shown: Shown,
}

impl Run {
    /// The result of a run that was aborted because one step exceeded `patience`. `beat` is what the run was doing.
    pub fn given_up(patience: Patience, beat: &Beat) -> Run {
        let mut finding = blocked::endless(beat);
        let (time, is_processor_time) = match patience {
            Patience::RealTime(time) => (time, false),
            Patience::ProcessorTime(time) => (time, true),
        };
        finding.evidence.insert(0, Fact::StepTooLong { seconds: time.as_secs(), is_processor_time });
        Run::without_end(Outcome::Stuck(finding))
    }

    /// Returns all findings, that of the outcome first.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.outcome.finding().into_iter().chain(&self.also)
    }

    /// The result of a run that had to be aborted. Only its outcome is known.
    pub fn without_end(outcome: Outcome) -> Run {
        Run {
            outcome,
            checks_met: None,
            also: vec![],
            digest: Digest::EMPTY,
            events: 0,
            figures: Figures::default(),
            reelections: vec![],
            shown: Shown::default(),
        }
    }
}

/// How long one step can take before the run is aborted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Patience {
    /// Limits real time.
    RealTime(Duration),
    /// Limits processor time, so the load of the machine does not matter.
    ProcessorTime(Duration),
}

/// Writes, for example, `30 s of real time`.
impl fmt::Display for Patience {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Patience::RealTime(time) => write!(f, "{} s of real time", time.as_secs()),
            Patience::ProcessorTime(time) => write!(f, "{} s of processor time", time.as_secs()),
        }
    }
}

/// Plays one run from start to end on this thread.
///
/// `listener` receives every event after the rules. `pulse` advances with every step, so that another thread can
/// watch the run.
pub fn play(
    test: &Test,
    player: Player,
    seed: Seed,
    listener: Option<Rc<RefCell<dyn Sink>>>,
    pulse: Option<Arc<Pulse>>,
) -> Run {
    perform(test, player, seed, listener, pulse, Variation::default()).run
}

/// Like [`play`], but with other random decisions from `turn` on, if there is one. `listener` decides when it comes.
/// Also returns how many WebAssembly instructions a solution in Go has executed.
pub(super) fn play_measured(
    test: &Test,
    player: Player,
    seed: Seed,
    turn: Option<Arc<Turn>>,
    listener: Rc<RefCell<dyn Sink>>,
) -> (Run, u64) {
    let played = perform(test, player, seed, Some(listener), None, Variation { turn, ..Variation::default() });
    (played.run, played.instructions)
}

/// Like [`play`], but stops the run after the instant `until`.
pub(super) fn play_until(
    test: &Test,
    player: Player,
    seed: Seed,
    until: Instant,
    listener: Rc<RefCell<dyn Sink>>,
    pulse: Arc<Pulse>,
) -> Run {
    perform(test, player, seed, Some(listener), Some(pulse), Variation { until: Some(until), ..Variation::default() })
        .run
}

/// Like [`play`], but also returns what the scenario has done.
pub(super) fn play_recorded(test: &Test, player: Player, seed: Seed) -> (Run, Actions) {
    let played = perform(test, player, seed, None, None, Variation { records: true, ..Variation::default() });
    (played.run, played.actions)
}

/// A run, and what only some callers need.
struct Played {
    run: Run,
    /// What the scenario has done.
    actions: Actions,
    /// Number of WebAssembly instructions of a solution in Go.
    instructions: u64,
}

/// What differs from an ordinary run.
#[derive(Default)]
struct Variation {
    /// Whether to record what the scenario does.
    records: bool,
    /// Where the random decisions change.
    turn: Option<Arc<Turn>>,
    /// The last instant that is of interest.
    until: Option<Instant>,
}

/// Passes events on, and stops the run at the first one after `until`. A timer would change the run.
struct Deadline {
    until: Instant,
    sim: Sim,
    listener: Rc<RefCell<dyn Sink>>,
}

impl Sink for Deadline {
    fn wants_acts(&self) -> bool {
        self.listener.borrow().wants_acts()
    }

    fn event(&mut self, at: Instant, event: &Event<'_>) {
        if at > self.until {
            self.sim.stop();
        }
        self.listener.borrow_mut().event(at, event);
    }
}

fn perform(
    test: &Test,
    player: Player,
    seed: Seed,
    listener: Option<Rc<RefCell<dyn Sink>>>,
    pulse: Option<Arc<Pulse>>,
    variation: Variation,
) -> Played {
    let clock = Rc::new(Clock::default());
    let streams = Streams::turning(seed, variation.turn);
    // The course's tester checks the time limit when a test ends. A run that never ends is stopped at that limit.
    let limits = Limits { virtual_time: test.time_limit, ..Limits::default() };
    let simulation = Simulation::new(clock.clone(), streams.stream("scheduler"), limits, pulse.clone());
    let listener = match (listener, variation.until) {
        (Some(listener), Some(until)) => {
            Some(Rc::new(RefCell::new(Deadline { until, sim: simulation.handle(), listener })) as Rc<RefCell<dyn Sink>>)
        }
        (listener, _) => listener,
    };
    let parts = RunParts::set(simulation.handle(), clock, listener, test, player, streams.clone());
    goroutines::begin(&parts.sim.shared(), test, player.rules, &parts.members(), streams.stream("stalls"));
    let ended = panics::catch(|| simulation.run(parts.sim.group("scenario"), parts.perform(test, variation.records)));
    let run = parts.conclude(test, ended, pulse.as_deref());
    let stalls = if variation.records { goroutines::recorded(&parts.sim.shared(), test) } else { vec![] };
    let (actions, instructions) =
        ([stalls, parts.members()[0].cluster.recorded_actions()].concat(), parts.sim.instructions());
    // The implementation's destructors run here, and can panic, too.
    let _ = panics::catch(|| drop(simulation));
    let _ = panics::catch(|| drop(parts));
    Played { run, actions, instructions }
}

/// Returns how to create the service above each Raft, or none if the test does not need one.
///
/// # Panics
/// If the test needs a service and the implementation has none. Callers must not select such tests.
fn kv_setup(test: &Test, service: Option<ServiceKind>, submission: Submission) -> Option<KvSetup> {
    let (server, clerk) = match service? {
        ServiceKind::KeyValue => {
            submission.kv.map(|MakeKv { server, clerk }| (MakeAnyServer::Single(server), MakeAnyClerk::KeyValue(clerk)))
        }
        ServiceKind::Controller => submission
            .controller
            .map(|MakeController { server, clerk }| (MakeAnyServer::Single(server), MakeAnyClerk::Controller(clerk))),
        ServiceKind::Sharded => submission
            .shards
            .map(|MakeShardKv { server, clerk }| (MakeAnyServer::Sharded(server), MakeAnyClerk::Sharded(clerk))),
    }
    .expect("only submissions with this service play its tests");
    // In lab files, 0 means that there is no limit. The shard controller never has one.
    let limit = test.parameters.get("max_raft_state").copied().filter(|limit| *limit > 0);
    let limit = limit.filter(|_| service != Some(ServiceKind::Controller));
    Some(KvSetup { server, clerk, max_raft_state: limit.map(|limit| limit as usize) })
}

/// Number of groups of a sharded service (`lab-spec/shardkv.md` §5).
const GROUPS: usize = 3;

/// The parts of a run that are needed after its simulation has ended.
struct RunParts {
    sim: Sim,
    trace: Rc<Trace>,
    /// The cluster, or the shard controller and the groups.
    members: Members,
    deployment: Option<Rc<Deployment>>,
    sharded: Option<Rc<Sharded>>,
    /// The rules about several groups. They see the events of all groups.
    across: Option<Rc<RefCell<Watch>>>,
    /// The result of the test's function.
    verdict: Rc<OnceCell<Step>>,
    /// The rules that the user has chosen.
    rules: Rules,
}

impl RunParts {
    fn set(
        sim: Sim,
        clock: Rc<Clock>,
        listener: Option<Rc<RefCell<dyn Sink>>>,
        test: &Test,
        player: Player,
        streams: Streams,
    ) -> RunParts {
        let (rules, verdict) = (player.rules, Rc::new(OnceCell::new()));
        let checked = verdict::rules_of(test, rules);
        let wants = Wants { log_lines: listener.is_some(), inspections: !rules.watching.is_empty() };
        let setup = |service, number: usize| Setup {
            servers: test.servers,
            unreliable: test.unreliable,
            snapshots: test.snapshots,
            latency: test.latency.clone(),
            streams: if number == 0 { streams.clone() } else { streams.of_part("group", number as u64) },
            make: player.submission.raft,
            kv: kv_setup(test, service, player.submission),
            first: number * test.servers,
        };
        if test.service() != Some(ServiceKind::Sharded) && test.go_lab().is_none() {
            let member =
                Member::new(&sim, clock, (checked, test.info.stage()), listener, wants, setup(test.service(), 0));
            return RunParts {
                sim,
                trace: member.trace.clone(),
                members: Rc::new(RefCell::new(vec![Rc::new(member)])),
                deployment: None,
                sharded: None,
                across: None,
                verdict,
                rules,
            };
        }
        let scope = if test.go_lab().is_some() { Scope::Invocations } else { Scope::Shards };
        let across = Rc::new(RefCell::new(Watch::new(checked.watching.filter(|rule| rule.scope == scope))));
        let referee = Referee::new(rules, across.clone(), sim.clone(), Rc::default());
        let mut sinks: Vec<Rc<RefCell<dyn Sink>>> = vec![across.clone(), Rc::new(RefCell::new(referee))];
        sinks.extend(listener);
        let trace = Trace::new(clock.clone(), sinks, wants);
        let disturbed = Rc::<Disturbed>::default();
        // A group does not know whether the others are up.
        let own_rules = Rules { watching: checked.watching.filter(|rule| rule.scope != Scope::Shards), ..rules };
        if let Some(lab) = test.go_lab() {
            // The functions of the key/value service make the servers of all these labs.
            let (setup, members) = (setup(Some(ServiceKind::KeyValue), 0), Members::default());
            let groups = Groups { sim: sim.clone(), clock, trace: trace.clone(), wants, rules: own_rules, setup };
            let deployment = Some(groups.deploy(lab, &members));
            return RunParts { sim, trace, members, deployment, sharded: None, across: Some(across), verdict, rules };
        }
        let member = |number: usize| {
            let service = if (1..=GROUPS).contains(&number) { ServiceKind::Sharded } else { ServiceKind::Controller };
            let setup = setup(Some(service), number);
            let forward = Rc::new(RefCell::new(Forward::new(trace.clone(), setup.first, disturbed.clone())));
            Member::new(&sim, clock.clone(), (own_rules, Stage::default()), Some(forward), wants, setup)
        };
        let last = GROUPS + usize::from(Variant::SecondController.is_in(&test.parameters));
        let members: Vec<Rc<Member>> = (0..=last).map(member).map(Rc::new).collect();
        let groups = members[1..=GROUPS].iter().map(|member| member.cluster.clone()).collect();
        let second = members.get(GROUPS + 1).map(|member| member.cluster.clone());
        let sharded = Rc::new(Sharded::new(trace.clone(), members[0].cluster.clone(), groups).with_second(second));
        let members = Rc::new(RefCell::new(members));
        RunParts { sim, trace, members, deployment: None, sharded: Some(sharded), across: Some(across), verdict, rules }
    }

    fn members(&self) -> Vec<Rc<Member>> {
        self.members.borrow().clone()
    }

    /// Returns the rules that have something to do at the end of the run.
    fn watches(&self) -> Vec<Rc<RefCell<Watch>>> {
        let of_clients = self.across.clone().filter(|_| self.deployment.is_some());
        self.members().iter().map(|member| member.watch.clone()).chain(of_clients).collect()
    }

    /// Creates the servers, runs the test's function, and stores its verdict. Records what it does if `records` is set.
    fn perform(&self, test: &Test, records: bool) -> impl Future<Output = ()> + 'static {
        let (cluster, sharded, verdict) =
            (self.members()[0].cluster.clone(), self.sharded.clone(), self.verdict.clone());
        let tester = Tester::new(cluster.clone(), sharded.clone(), test.parameters.clone());
        let (script, deployment) = (test.script.clone(), self.deployment.clone());
        if Variant::FreshRecord.is_in(&test.parameters) {
            cluster.forget_applied_at_restarts();
        }
        async move {
            let constructed = match (&sharded, deployment) {
                (Some(sharded), _) => sharded.construct(),
                (_, Some(deployment)) => deployment.construct(),
                _ => cluster.construct(),
            };
            let played = match constructed {
                Ok(()) => {
                    if let Some(sharded) = &sharded {
                        sharded.ready().await;
                    }
                    if records {
                        cluster.record_actions();
                    }
                    script.play(tester).await
                }
                Err(failure) => Err(failure),
            };
            let _ = verdict.set(played);
        }
    }

    /// Determines the result of the run.
    fn conclude(&self, test: &Test, ended: Result<End, Panic>, pulse: Option<&Pulse>) -> Run {
        let now = self.trace_end();
        let is_watched = !self.rules.watching.is_empty();
        if is_watched || test.checks_history() {
            // Switch off the watch for stuck runs only while the rules finish. The implementation's destructors run
            // later, and might never end.
            pulse.inspect(|pulse| pulse.set_judged(true));
            self.watches().iter().for_each(|watch| watch.borrow_mut().finish(now));
            pulse.inspect(|pulse| pulse.set_judged(false));
        }
        let own = self.own_outcome(test, ended);
        let violations = self.violations();
        let checks_met = verdict::checks_met(test, own.as_ref(), &violations);
        let (outcome, mut also) = verdict::judge(test, self.rules, own, violations);
        let mut outcome = match outcome {
            Outcome::Violated(finding) => self.violated(finding),
            other => other,
        };
        let undecided: Vec<Fact> =
            self.watches().iter().flat_map(|watch| watch.borrow().undecided().to_vec()).collect();
        if is_watched && !undecided.is_empty() {
            outcome = unless_undecided(outcome, self.undecided(undecided));
        }
        // The rules about goroutines change neither the run nor its digest.
        let tell = if outcome.passed() { Trace::show } else { Trace::emit };
        for finding in outcome.finding_mut().into_iter().chain(&mut also) {
            if finding.rule != NOT_WRITTEN && finding.circumstances.is_none() {
                finding.circumstances = Some(self.circumstances(&finding.servers));
            }
        }
        goroutines::conclude(&self.sim.shared(), test, self.rules, &mut outcome, &mut also);
        if let Some(finding) = outcome.finding() {
            let text = format!("{}: {}", finding.rule, sentences(&finding.evidence).join("; "));
            tell(&self.trace, &Event::RunFailed { text: &text, finding: &finding_line(finding, self.sim.now()) });
        }
        let is_deployed = self.deployment.is_some() && is_watched;
        let (members, of_clients) =
            (self.members(), if is_deployed { Shown::without_raft() } else { Shown::default() });
        let watches = || members.iter().filter(|_| is_watched).map(|member| member.watch.borrow());
        Run {
            outcome,
            checks_met,
            also,
            digest: self.trace.digest(),
            events: self.trace.events(),
            figures: self.figures(),
            reelections: watches().flat_map(|watch| watch.reelections().to_vec()).collect(),
            shown: watches().fold(of_clients, |shown, watch| shown.or(watch.shown())).in_groups(self.sharded.is_some()),
        }
    }

    /// Returns how the run ended, regardless of the rules. Returns none if a broken rule ended it.
    fn own_outcome(&self, test: &Test, ended: Result<End, Panic>) -> Option<Outcome> {
        match ended {
            Err(panic) => Some(self.panicked(&panic)),
            Ok(end) => self.ended(test, end),
        }
    }

    /// Returns the first violation of each rule. Each group of a sharded service has its own rules.
    fn violations(&self) -> Vec<Finding> {
        let mut findings: Vec<Finding> = self.members().iter().flat_map(|member| member.findings()).collect();
        let across = self.across.iter().flat_map(|watch| watch.borrow().violations());
        findings.extend(across.map(|violation| Finding::from(&violation)));
        findings.sort_by_key(|finding| finding.at);
        let mut rules = BTreeSet::new();
        findings.retain(|finding| rules.insert(finding.rule.clone()));
        findings
    }

    /// Returns the situation of these servers.
    fn circumstances(&self, servers: &[ServerId]) -> Circumstances {
        let concerned = |member: &&Rc<Member>| servers.iter().any(|server| member.own(*server).is_some());
        let members = self.members();
        let member = members.iter().find(concerned).unwrap_or(&members[0]);
        let own: Vec<ServerId> = servers.iter().filter_map(|server| member.own(*server)).collect();
        member.cluster.circumstances(&own)
    }

    /// Returns what all clusters have used together.
    fn figures(&self) -> Figures {
        let mut all = self.members()[0].cluster.figures();
        for member in &self.members()[1..] {
            let Figures { rpcs, bytes, .. } = member.cluster.figures();
            (all.rpcs, all.bytes) = (all.rpcs + rpcs, all.bytes + bytes);
        }
        all
    }

    fn waiting_for_each_other(&self) -> Vec<Deadlocked> {
        self.members().iter().flat_map(|member| member.deadlocked()).collect()
    }

    fn calls_by_place(&self) -> BTreeMap<Place, usize> {
        let mut places = BTreeMap::new();
        for (place, calls) in self.members().iter().flat_map(|member| member.cluster.calls_by_place()) {
            *places.entry(place).or_default() += calls;
        }
        places
    }

    fn look(&self, server: ServerId) {
        for member in &self.members() {
            member.own(server).inspect(|server| member.cluster.look(*server));
        }
    }

    fn trace_end(&self) -> Instant {
        self.sim.now()
    }

    /// Returns none if the run was stopped before the test's function returned.
    fn ended(&self, test: &Test, end: End) -> Option<Outcome> {
        let aborted = |member: &Rc<Member>| member.cluster.aborted().map(|failure| member.in_run((&*failure).into()));
        if let Some(failure) = self.members().iter().find_map(aborted) {
            return Some(Outcome::Failed(failure));
        }
        Some(match end {
            End::Finished | End::Stopped => match self.verdict.get()? {
                Ok(()) => Outcome::Passed,
                Err(failure) => self.or_deadlock(Outcome::Failed, failure.into()),
            },
            End::OverLimit(Limit::VirtualTime, _) => {
                let failure = self.members()[0].cluster.out_of_time(test.time_limit);
                self.or_deadlock(Outcome::Failed, (&failure).into())
            }
            End::Deadlocked => {
                let finding = self.deadlocked(test);
                Outcome::Stuck(goroutines::deadlock(&self.sim.shared(), &finding).unwrap_or(finding))
            }
            End::OverLimit(limit, culprit) => Outcome::OverLimit(self.over(limit, &culprit)),
        })
    }

    /// Returns the outcome for a broken rule. If the rule demands progress and servers are deadlocked, the deadlock is
    /// the outcome.
    fn violated(&self, finding: Finding) -> Outcome {
        if properties(&finding.rule).is_some_and(|rule| rule.is_liveness) {
            return self.or_deadlock(Outcome::Violated, finding);
        }
        let deadlock =
            goroutines::deadlock(&self.sim.shared(), &finding).filter(|_| finding.is_about(Subject::Progress));
        deadlock.map_or(Outcome::Violated(finding), Outcome::Stuck)
    }

    /// Returns the deadlock that caused a finding. If there is none, returns the finding as an `outcome`.
    fn or_deadlock(&self, outcome: fn(Finding) -> Outcome, finding: Finding) -> Outcome {
        if let Some(deadlock) = goroutines::deadlock(&self.sim.shared(), &finding) {
            return Outcome::Stuck(deadlock);
        }
        let dead = self.waiting_for_each_other();
        if dead.is_empty() { outcome(finding) } else { Outcome::Stuck(blocked::deadlock(&dead, &finding)) }
    }

    /// Describes a deadlock of the whole run.
    fn deadlocked(&self, test: &Test) -> Finding {
        let tasks = self.sim.tasks();
        let mut evidence = vec![Fact::NothingCanHappen { scenario: test.scenario_name().to_owned() }];
        evidence.extend(blocked::facts(&tasks));
        let first = tasks.iter().find(|task| server_of_group(&task.group).is_some());
        Finding {
            place: first.and_then(|task| task.place().of_submission()).map(|place| place.to_string()),
            ..self.finding("deadlock", None, evidence)
        }
    }

    /// Describes a run whose correctness could not be decided.
    fn undecided(&self, keys: Vec<Fact>) -> Finding {
        let evidence = std::iter::once(Fact::LinearizabilityUndecided { keys: keys.len() }).chain(keys).collect();
        self.finding(UNDECIDED, None, evidence)
    }

    fn over(&self, limit: Limit, culprit: &str) -> Finding {
        let mut evidence = vec![Fact::LimitReached { limit: limit.to_string(), who: culprit.to_owned() }];
        let mut place = None;
        let most: Option<(Place, Fact)> = match limit {
            Limit::PollsPerInstant => {
                let task = self.sim.spinning();
                evidence.extend(task.as_ref().map(blocked::spinning));
                place = task.map(|task| task.place());
                None
            }
            Limit::Tasks => blocked::most(blocked::spawned(&self.tasks_of(culprit)))
                .map(|(place, count)| (place, Fact::TasksSpawned { count, place: place.to_string() })),
            Limit::Messages => blocked::most(self.calls_by_place())
                .map(|(place, count)| (place, Fact::CallsInFlight { count, place: place.to_string() })),
            Limit::VirtualTime | Limit::Steps => None,
        };
        if let Some((most, fact)) = most {
            evidence.push(fact);
            place = Some(most);
        }
        let place = place.and_then(Place::of_submission).map(|place| place.to_string());
        Finding { place, ..self.finding(&format!("limit {limit}"), Some(culprit), evidence) }
    }

    fn tasks_of(&self, group: &str) -> Vec<TaskStatus> {
        self.sim.tasks().into_iter().filter(|task| *task.group == *group).collect()
    }

    fn panicked(&self, panic: &Panic) -> Outcome {
        let culprit = self.sim.at_work();
        let who = culprit.as_deref().unwrap_or("the harness");
        if panic.is_out_of_memory {
            let evidence = vec![Fact::LimitReached { limit: "memory".to_owned(), who: who.to_owned() }];
            return Outcome::OverLimit(self.finding("limit memory", culprit.as_deref(), evidence));
        }
        let mut evidence = evidence(who, panic);
        let mut rule = if panic.not_written().is_some() { NOT_WRITTEN } else { "panic" };
        // The tasks of a server in Go are raftlab's own.
        if rule != NOT_WRITTEN
            && !self.sim.shared::<Concurrency>().is_used()
            && let Some(spawned) = self.sim.task_at_work()
        {
            evidence.push(Fact::TaskAtWork { spawned: spawned.to_string() });
        }
        if panic.is_double_borrow() {
            let (name, more) = self.borrowed(panic, who);
            rule = name;
            evidence.extend(more);
        }
        let place = Some(panic.place.clone());
        Outcome::Panicked(Finding { place, ..self.finding(rule, culprit.as_deref(), evidence) })
    }

    /// Explains a double borrow in the code of the group `who`.
    fn borrowed(&self, panic: &Panic, who: &str) -> (&'static str, Vec<Fact>) {
        let waiting: Vec<TaskStatus> = self.tasks_of(who).into_iter().filter(|task| !task.is_ready).collect();
        // The panic has released all borrows of the code that panicked. If the `RefCell` is still borrowed, a waiting
        // task holds it.
        let again = server_of_group(who).map(|server| panics::catch(|| self.look(server)));
        let is_held = matches!(again, Some(Err(panic)) if panic.is_double_borrow());
        blocked::borrowed(panic, &waiting, is_held)
    }

    /// Creates a finding at the end of the run. `culprit` is the group whose code was running.
    fn finding(&self, rule: &str, culprit: Option<&str>, evidence: Vec<Fact>) -> Finding {
        let servers = culprit.and_then(server_of_group).into_iter().collect();
        Finding { at: Some(self.sim.now()), servers, ..Finding::new(rule, evidence) }
    }
}

/// A run does not pass if something could not be decided. Other outcomes stay as they are.
fn unless_undecided(outcome: Outcome, undecided: Finding) -> Outcome {
    if outcome.passed() { Outcome::OverLimit(undecided) } else { outcome }
}

/// Returns the evidence for a panic.
fn evidence(who: &str, panic: &Panic) -> Vec<Fact> {
    let Panic { message, place, .. } = panic.clone();
    if let Some(text) = panic.not_written() {
        return vec![Fact::NotWritten { text: text.to_owned() }, Fact::WriteThis { place }];
    }
    let restarted = who.parse::<Incarnation>().is_ok_and(|server| server.life > 1);
    vec![Fact::Panicked { who: who.to_owned(), restarted, place, message }]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn undecided_run_does_not_pass_or_hide_failures() {
        let undecided = || Finding::new("limit linearizability_search", vec![]);
        assert_eq!(unless_undecided(Outcome::Passed, undecided()).name(), "over-limit");
        let failed = Outcome::Failed(Finding::new("appends", vec![]));
        assert_eq!(unless_undecided(failed.clone(), undecided()), failed);
    }
}
