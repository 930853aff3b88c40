//! Checks of single calls, and of how long they take.

use std::time::Duration;

use crate::sim::evidence::{CompletedCall, Fact};
use crate::sim::executor::JoinHandle;
use crate::sim::trace::InvocationResult;
use crate::tester::cluster::{Check, Client, Step};
use crate::tester::scenario::Tester;

pub(super) const SECOND: Duration = Duration::from_secs(1);

impl Tester {
    /// Fails unless the result of a call `is_right`. `expected` describes the right one.
    pub(super) fn expect_answer(&self, call: &CompletedCall, is_right: bool, expected: impl ToString) -> Step {
        if is_right {
            return Ok(());
        }
        self.fail_check(
            Check::Answer,
            vec![],
            vec![call.fact(), Fact::ResultExpected { expected: expected.to_string() }],
        )
    }

    pub(in crate::tester::scenario) fn expect_error(&self, call: &CompletedCall, errors: &[&str]) -> Step {
        let is_right = errors.contains(&call.answer.error.as_str());
        self.expect_answer(call, is_right, format_args!("{}", errors.join(" or ")))
    }

    /// Reads a key, which must have this value and version.
    pub(in crate::tester::scenario) async fn expect_key(
        &self,
        clerk: &Client,
        key: &str,
        value: &str,
        version: u64,
    ) -> Step {
        let read = clerk.get_versioned(key).await;
        let expected = InvocationResult {
            error: InvocationResult::OK.to_owned(),
            value: value.to_owned(),
            number: version,
            ..InvocationResult::default()
        };
        self.expect_answer(&read, read.answer == expected, read.invocation.result(&expected))
    }

    /// Writes a value, and tries higher and higher versions until one succeeds. Returns the new version.
    pub(super) async fn force(&self, clerk: &Client, key: &str, value: &str, mut version: u64) -> Step<u64> {
        loop {
            let put = clerk.put_versioned(key, value, version).await;
            match put.answer.error.as_str() {
                InvocationResult::OK => return Ok(version + 1),
                InvocationResult::MAYBE | InvocationResult::VERSION => version += 1,
                _ if version == 0 => {}
                _ => self
                    .expect_error(&put, &[InvocationResult::OK, InvocationResult::VERSION, InvocationResult::MAYBE])?,
            }
        }
    }

    /// Waits for `future`, which has to end within `time`. Reports call it `what`.
    pub(super) async fn in_time<T>(&self, time: Duration, what: &str, future: impl Future<Output = T>) -> Step<T> {
        match self.within(time, future).await {
            Some(result) => Ok(result),
            None => {
                let late = Fact::NotEndedInTime { what: what.to_owned(), time };
                self.fail_check(Check::Completion, vec![], [vec![late], self.unfinished_operations()].concat())
            }
        }
    }

    /// Checks that a task still waits.
    pub(super) fn expect_waiting<T>(&self, task: &JoinHandle<T>, what: &str) -> Step {
        self.require(!task.is_finished(), Check::NoProgress, &[], || Fact::EndedTooEarly { what: what.to_owned() })
    }

    /// Starts a task beside the scenario. If one of its checks fails, the run ends at once.
    pub(super) fn beside<T: 'static>(&self, task: impl AsyncFnOnce(Tester) -> Step<T> + 'static) -> JoinHandle<T> {
        let t = self.clone();
        self.spawn(async move {
            match task(t.clone()).await {
                Ok(result) => result,
                Err(failure) => {
                    t.abort(failure);
                    std::future::pending().await
                }
            }
        })
    }

    /// Returns random letters.
    pub(super) fn letters(&self, count: usize) -> String {
        self.random(|random| (0..count).map(|_| char::from(b'a' + random.below(26) as u8)).collect())
    }

    /// Returns the live heap of the single server, and that of its clerks.
    pub(super) async fn heap(&self) -> [u64; 2] {
        self.deployment().heaps().await
    }

    /// The limit applies to both heaps together, because the course's tester has them in one process.
    pub(super) fn expect_growth(&self, [before, after]: [[u64; 2]; 2], allowed: u64) -> Step {
        let bytes = after.iter().sum::<u64>().saturating_sub(before.iter().sum());
        if bytes <= allowed {
            return Ok(());
        }
        let [server, clerks] = [0, 1].map(|side| after[side].saturating_sub(before[side]));
        self.fail_check(
            Check::Memory,
            vec![],
            vec![Fact::HeapGrew { bytes, allowed }, Fact::HeapsGrew { server, clerks }],
        )
    }

    pub(super) async fn clerks(&self, count: usize) -> Vec<Client> {
        let (deployment, mut clerks) = (self.deployment(), Vec::new());
        for _ in 0..count {
            clerks.push(deployment.clerk().await);
        }
        clerks
    }
}
