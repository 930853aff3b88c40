//! Performs steps one after another, or beside each other.
//!
//! [`Player`] has its methods where the state is that they use, so `clients` and `faults` refer to this file, too.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::time::Duration;

use super::clients::Clients;
use super::faults::Faults;
use crate::base::{Random, ServerId, Term};
use crate::cluster::{Failure, Step as Outcome};
use crate::fact::Fact;
use crate::scenario::steering::until;
use crate::scenario::steps::block::{Block, Line};
use crate::scenario::steps::table::Step;
use crate::scenario::steps::words::Name;
use crate::scenario::tester::{Play, Tester};
use crate::sim::JoinHandle;

/// Performs the steps of a test.
pub(in crate::scenario::steps) fn play(steps: Block, t: Tester) -> Play {
    Box::pin(async move {
        let clients = Clients::of(&t, &steps);
        let player = Player::new(t, Rc::new(Shared { clients, ..Shared::default() }));
        player.block(&steps).await?;
        player.await_background(FOREVER).await
    })
}

/// Longer than any test.
pub(super) const FOREVER: Duration = Duration::from_secs(u32::MAX as u64);

/// What all steps of a run share, including those in the background.
#[derive(Default)]
pub(super) struct Shared {
    pub(in crate::scenario::steps) faults: Faults,
    pub(in crate::scenario::steps) clients: Clients,
    background: RefCell<Vec<JoinHandle<()>>>,
    /// The first failure of a step in the background.
    failure: RefCell<Option<Failure>>,
}

/// Performs steps one after another.
pub(super) struct Player {
    pub(super) t: Tester,
    pub(super) shared: Rc<Shared>,
    pub(in crate::scenario::steps) names: RefCell<BTreeMap<Name, ServerId>>,
    /// The random choices of these steps. Steps in the background have a stream of their own.
    random: RefCell<Random>,
    /// The leader that the current step has found. All parts of a step refer to the same one.
    pub(in crate::scenario::steps) leader: Cell<Option<ServerId>>,
    /// The highest term of all leaders that these steps have found.
    pub(in crate::scenario::steps) term: Cell<Term>,
}

impl Player {
    fn new(t: Tester, shared: Rc<Shared>) -> Player {
        let random = RefCell::new(t.stream("steps", shared.background.borrow().len() as u64));
        Player { t, shared, names: RefCell::default(), random, leader: Cell::default(), term: Cell::default() }
    }

    /// Draws from the stream for choices.
    pub(in crate::scenario::steps) fn draw<T>(&self, draw: impl FnOnce(&mut Random) -> T) -> T {
        draw(&mut self.random.borrow_mut())
    }

    /// Performs the steps of a block.
    fn block<'a>(&'a self, steps: &'a Block) -> Pin<Box<dyn Future<Output = Outcome> + 'a>> {
        Box::pin(async move {
            for line in steps.iter() {
                self.line(line).await?;
                self.check_background()?;
            }
            Ok(())
        })
    }

    async fn line(&self, line: &Line) -> Outcome {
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
            Step::Background { steps } => self.begin_background(steps.clone()),
            step => {
                let line = line.at.line;
                self.t.announce_step(line, format_args!("{step}"));
                self.leader.set(None);
                self.act(step).await.map_err(|mut failure| {
                    failure.evidence.push(Fact::InStep { line, step: step.to_string() });
                    failure
                })?;
            }
        }
        Ok(())
    }

    /// Performs steps in a task of their own.
    fn begin_background(&self, steps: Block) {
        let player = Player::new(self.t.clone(), self.shared.clone());
        player.names.replace(self.names.borrow().clone());
        player.term.set(self.term.get());
        let task = self.t.spawn(async move {
            if let Err(failure) = player.block(&steps).await {
                player.shared.failure.borrow_mut().get_or_insert(failure);
            }
        });
        self.shared.background.borrow_mut().push(task);
    }

    /// Returns the failure of a step in the background, if there was one.
    fn check_background(&self) -> Outcome {
        self.shared.failure.take().map_or(Ok(()), Err)
    }

    /// Waits until all steps in the background have ended, or one has failed.
    pub(super) async fn await_background(&self, limit: Duration) -> Outcome {
        let Shared { background, failure, .. } = &*self.shared;
        let have_ended = || background.borrow().iter().all(JoinHandle::is_finished);
        until(&self.t, limit, || have_ended() || failure.borrow().is_some()).await;
        self.check_background()?;
        self.t.expect(have_ended(), "completion", &[], || Fact::BackgroundNotEnded { time: limit })
    }
}
