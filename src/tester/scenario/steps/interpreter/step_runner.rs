//! Performs steps one after another, or beside each other.
//!
//! [`StepRunner`] has its methods where the state is that they use, so `clients` and `faults` refer to this file, too.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::time::Duration;

use super::clients::{OperationQueue, TestClients, last_client};
use super::faults::StepFaults;
use super::load::{BackgroundLoad, LOAD_CLIENTS};
use crate::sim::base::{Gid, Random, ServerId, Term};
use crate::sim::evidence::Fact;
use crate::sim::executor::JoinHandle;
use crate::sim::trace::pairs::DisturbedSituation;
use crate::tester::cluster::{Check, Evidence, Failure, LabKind, Step as Outcome};
use crate::tester::scenario::steering::until;
use crate::tester::scenario::steps::block::{StepBlock, StepLine};
use crate::tester::scenario::steps::table::Step;
use crate::tester::scenario::steps::words::UserName;
use crate::tester::scenario::tester::{Play, Tester};

/// Performs the steps of a test.
pub(in crate::tester::scenario::steps) fn run_steps(steps: StepBlock, t: Tester) -> Play {
    Box::pin(async move {
        let clients = TestClients::of(&t, last_client(&steps));
        let player = StepRunner::new(t, Rc::new(SharedStepState { clients, ..SharedStepState::default() }));
        if player.t.lab() == LabKind::MovingShards {
            player.store_first_configuration().await?;
        }
        player.block(&steps).await?;
        player.await_background(FOREVER).await?;
        player.shared.is_ending.set(true);
        player.shared.background.borrow_mut().extend(player.shared.writers.take());
        player.await_background(FOREVER).await
    })
}

/// Plays one pair of the targeted faults in several rounds, for a scenario that is only about this pair.
pub(in crate::tester::scenario) async fn run_pair(t: Tester, pair: DisturbedSituation, rounds: u64) -> Outcome {
    let clients = TestClients::of(&t, LOAD_CLIENTS);
    let player = StepRunner::new(t, Rc::new(SharedStepState { clients, ..SharedStepState::default() }));
    player.repeat_pair(pair, rounds).await
}

/// Longer than any test.
pub(super) const FOREVER: Duration = Duration::from_secs(u32::MAX as u64);

/// What all steps of a run share, including those in the background.
#[derive(Default)]
pub(super) struct SharedStepState {
    pub(in crate::tester::scenario::steps) faults: StepFaults,
    pub(super) clients: TestClients,
    /// The requests to the controller of a sharded service until 2024.
    pub(super) administrator: OperationQueue,
    /// The groups that have shards once all changes so far are complete.
    pub(super) members: RefCell<BTreeSet<Gid>>,
    /// The groups that are down because they have left.
    pub(super) departed: RefCell<BTreeSet<Gid>>,
    /// The clients that keep writing, and whether they have to stop.
    pub(super) writers: RefCell<Vec<JoinHandle<()>>>,
    pub(super) is_ending: Cell<bool>,
    pub(super) load: BackgroundLoad,
    background: RefCell<Vec<JoinHandle<()>>>,
    /// The first failure of a step in the background.
    failure: RefCell<Option<Failure>>,
}

/// Performs steps one after another.
#[derive(Clone)]
pub(super) struct StepRunner {
    pub(super) t: Tester,
    pub(super) shared: Rc<SharedStepState>,
    pub(in crate::tester::scenario::steps) names: Rc<RefCell<BTreeMap<UserName, ServerId>>>,
    /// The random choices of these steps. Steps in the background have a stream of their own.
    random: Rc<RefCell<Random>>,
    /// The leader that the current step has found. All parts of a step refer to the same one.
    pub(in crate::tester::scenario::steps) leader: Cell<Option<ServerId>>,
    /// By group, the highest term of all leaders that these steps have found.
    pub(super) terms: Rc<RefCell<BTreeMap<Gid, Term>>>,
}

impl StepRunner {
    fn new(t: Tester, shared: Rc<SharedStepState>) -> StepRunner {
        let random = RefCell::new(t.stream("steps", shared.background.borrow().len() as u64));
        StepRunner {
            t,
            shared,
            names: Rc::default(),
            random: Rc::new(random),
            leader: Cell::default(),
            terms: Rc::default(),
        }
    }

    /// Draws from the stream for choices.
    pub(in crate::tester::scenario::steps) fn draw<T>(&self, draw: impl FnOnce(&mut Random) -> T) -> T {
        draw(&mut self.random.borrow_mut())
    }

    /// Performs the steps of a block.
    fn block<'a>(&'a self, steps: &'a StepBlock) -> Pin<Box<dyn Future<Output = Outcome> + 'a>> {
        Box::pin(async move {
            for line in steps.iter() {
                self.line(line).await?;
                self.check_background()?;
            }
            Ok(())
        })
    }

    async fn line(&self, line: &StepLine) -> Outcome {
        match &line.step {
            Step::Repeat { times, steps } => {
                for _ in 0..self.draw(|random| times.0.draw(random)) {
                    self.block(steps).await?;
                }
            }
            Step::Either { choices } => {
                let choice = self.draw(|random| random.below(choices.0.len() as u64));
                self.block(&choices.0[choice as usize]).await?;
            }
            Step::WithChance { chance, steps } => {
                if self.draw(|random| random.chance(chance.hits, chance.of)) {
                    self.block(steps).await?;
                }
            }
            Step::Background { steps } => {
                let steps = steps.clone();
                self.begin_background(async move |player| player.block(&steps).await);
            }
            _ => {
                self.t.announce_step(line.at.line, format_args!("{line}"));
                self.leader.set(None);
                self.act_in_group(line).await.map_err(|mut failure| {
                    failure.evidence.push(Evidence(Fact::InStep { line: line.at.line, step: line.to_string() }));
                    failure
                })?;
            }
        }
        Ok(())
    }

    /// Performs a single step. A failure names the servers by their numbers in the run.
    async fn act_in_group(&self, line: &StepLine) -> Outcome {
        if line.gid == 0 {
            return self.act(&line.step).await;
        }
        let player = StepRunner { t: self.tester_of(line.gid)?, ..self.clone() };
        player.act(&line.step).await.map_err(|failure| {
            let first = player.t.number_in_run(ServerId::new(0)).number();
            let servers = failure.servers.iter().map(|server| player.t.number_in_run(*server)).collect();
            let mut evidence = failure.facts();
            for fact in &mut evidence {
                fact.renumber(first);
            }
            Failure { at: failure.at, ..self.t.failure(failure.check, servers, evidence) }
        })
    }

    /// Does something in a task of its own.
    pub(super) fn begin_background(&self, work: impl AsyncFnOnce(&StepRunner) -> Outcome + 'static) {
        let player = StepRunner::new(self.t.clone(), self.shared.clone());
        player.names.replace(self.names.borrow().clone());
        player.terms.replace(self.terms.borrow().clone());
        let task = self.t.spawn(async move {
            if let Err(failure) = work(&player).await {
                player.shared.failure.borrow_mut().get_or_insert(failure);
            }
        });
        self.shared.background.borrow_mut().push(task);
    }

    /// Returns the failure of a step in the background, if there was one.
    pub(super) fn check_background(&self) -> Outcome {
        self.shared.failure.take().map_or(Ok(()), Err)
    }

    /// Waits until all steps in the background have ended, or one has failed.
    pub(super) async fn await_background(&self, limit: Duration) -> Outcome {
        let SharedStepState { background, failure, clients, .. } = &*self.shared;
        let have_ended =
            || background.borrow().iter().filter(|task| !task.is_finished()).nth(clients.abandoned()).is_none();
        until(&self.t, limit, || have_ended() || failure.borrow().is_some()).await;
        self.check_background()?;
        if have_ended() {
            return Ok(());
        }
        let mut evidence = vec![Fact::BackgroundNotEnded { time: limit }];
        evidence.extend(self.t.unfinished_operations());
        self.t.fail_check(Check::Completion, vec![], evidence)
    }
}
