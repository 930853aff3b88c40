//! Commands and calls for which the test does not wait, in any lab with a Raft. The rules check their results.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::time::Duration;

use super::step_runner::StepRunner;
use crate::sim::base::{ClientId, ControllerRequest};
use crate::sim::evidence::Fact;
use crate::sim::trace::{CounterRequest, KvOp};
use crate::tester::cluster::{Check, LabKind, Step as Outcome};
use crate::tester::scenario::kv::checks::element;
use crate::tester::scenario::kv::swarm::COMPLETION;
use crate::tester::scenario::steering::until;
use crate::tester::scenario::steps::value::Time;

/// C1 and the following clients make the calls.
pub(super) const LOAD_CLIENTS: u32 = 8;

/// Distinguishes these values and groups from those of other steps.
const OFFSET: u64 = 1_000;

/// What the clients do from a targeted fault until the end of its round. Writes repair many bugs before anybody sees them.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum ClientActivity {
    #[default]
    Busy,
    Reading,
    Silent,
}

#[derive(Default)]
pub(super) struct BackgroundLoad {
    /// Number of calls so far, and of those that have not returned.
    calls: Cell<u64>,
    open: Cell<usize>,
    busy: RefCell<BTreeSet<ClientId>>,
    /// Set while the rounds are for a Raft that only has elections.
    pub(super) is_off: Cell<bool>,
    pub(super) activity: Cell<ClientActivity>,
    /// Whether calls have used the keys, and the key that does not exist at first.
    pub(super) has_keys: Cell<bool>,
    pub(super) has_missing_key: Cell<bool>,
}

impl StepRunner {
    pub(super) fn keep_submitting(&self, pause: Time, time: Duration) {
        let end = self.t.now() + time;
        self.begin_call(async move |player| {
            while player.t.now() < end {
                player.submit(1);
                player.t.sleep(player.draw(|random| pause.draw(random))).await;
            }
            Ok(())
        });
    }

    /// Submits commands to all servers, or begins as many calls as there are free clients.
    pub(super) fn submit(&self, count: usize) {
        if self.shared.load.is_off.get() || self.shared.load.activity.get() == ClientActivity::Silent {
            return;
        }
        if self.t.lab() == LabKind::Raft {
            for server in self.t.servers() {
                self.begin_call(async move |player| {
                    for _ in 0..count {
                        if player.t.submit(server, player.t.random_command()).await.is_none() {
                            break;
                        }
                    }
                    Ok(())
                });
            }
            return;
        }
        let load = &self.shared.load;
        for client in
            (1..=LOAD_CLIENTS).map(ClientId::new).filter(|client| load.busy.borrow_mut().insert(*client)).take(count)
        {
            let number = load.calls.replace(load.calls.get() + 1);
            self.begin_call(async move |player| {
                player.call(client, number).await?;
                player.shared.load.busy.borrow_mut().remove(&client);
                Ok(())
            });
        }
    }

    /// Gives each key a value of its own, so that a lost shard or the answer for another key shows.
    pub(super) async fn write_all_keys(&self) -> Outcome {
        for key in self.keys() {
            self.begin_write(key, ClientId::new(1));
        }
        self.help_first_calls().await;
        self.await_calls().await
    }

    /// Returns the value that it writes.
    pub(super) fn begin_write(&self, key: &'static str, client: ClientId) -> String {
        let calls = &self.shared.load.calls;
        let value = element(OFFSET as usize, calls.replace(calls.get() + 1) as usize);
        let written = value.clone();
        self.begin_call(async move |player| {
            player.operate(KvOp::Put { key, value: &written }, None, client, None).await.map(drop)
        });
        value
    }

    /// Returns the keys that the calls use. With groups, they are in different shards.
    pub(super) fn keys(&self) -> &'static [&'static str] {
        match self.t.lab() {
            LabKind::Raft | LabKind::Machine | LabKind::Controller => &[],
            lab if lab.has_groups() => &["0", "1", "2", "3", "4", "5", "6", "7", "8", "9"],
            _ => &["0", "1", "2"],
        }
    }

    async fn call(&self, client: ClientId, number: u64) -> Outcome {
        match self.t.lab() {
            LabKind::Machine => {
                self.shared.clients.get(client).submit(&self.t, CounterRequest::Echo(number), None).await
            }
            // Many concurrent changes have too many orders to check.
            LabKind::Controller if client.number() <= 2 => {
                self.configure(self.joining(&[OFFSET + number]), client).await?;
                self.configure(ControllerRequest::Query(None), client).await?;
                // The first group stays, because the course never uses a controller that has lost all groups.
                if number > 0 {
                    self.configure(ControllerRequest::Leave(vec![OFFSET + number]), client).await?;
                }
            }
            LabKind::Controller => self.configure(ControllerRequest::Query(None), client).await?,
            lab => {
                let key = self.pick(self.keys());
                let value = &element(OFFSET as usize, number as usize);
                let operation = match self.draw(|random| random.below(8)) {
                    _ if self.shared.load.activity.get() == ClientActivity::Reading => KvOp::Get { key },
                    0..3 => KvOp::Get { key },
                    3..7 if !lab.has_versions() => KvOp::Append { key, value },
                    _ => KvOp::Put { key, value },
                };
                self.operate(operation, None, client, None).await?;
            }
        }
        Ok(())
    }

    pub(super) fn pick<T: Copy>(&self, choices: &[T]) -> T {
        choices[self.draw(|random| random.below(choices.len() as u64)) as usize]
    }

    /// Begins work for which [`StepRunner::await_calls`] waits.
    pub(super) fn begin_call(&self, work: impl AsyncFnOnce(&StepRunner) -> Outcome + 'static) {
        self.shared.load.open.update(|open| open + 1);
        self.begin_background(async move |player| {
            let outcome = work(player).await;
            player.shared.load.open.update(|open| open - 1);
            outcome
        });
    }

    pub(super) fn has_open_calls(&self) -> bool {
        self.shared.load.open.get() > 0
    }

    /// Checks that all calls return. There must be no faults.
    pub(super) async fn await_calls(&self) -> Outcome {
        until(&self.t, COMPLETION, || !self.has_open_calls()).await;
        self.check_calls_returned(Fact::UnfinishedAfterFaults { time: COMPLETION })
    }

    /// Fails if a call is still open. `wait` says how long the test has waited, and under which faults.
    pub(super) fn check_calls_returned(&self, wait: Fact) -> Outcome {
        self.check_background()?;
        if !self.has_open_calls() {
            return Ok(());
        }
        let mut evidence = vec![wait];
        evidence.extend(self.t.unfinished_operations());
        self.t.fail_check(Check::Completion, vec![], evidence)
    }
}
