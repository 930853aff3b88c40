//! Lab 2: one server with versions (`lab-spec/services.md` §4).

use super::calls::SECOND;
use super::clients::{expect_count, writers};
use crate::sim::evidence::Fact;
use crate::sim::trace::InvocationResult;
use crate::tester::cluster::{Check, Step};
use crate::tester::scenario::{TestVariant, Tester};

/// `TestReliablePut`: each kind of answer once.
pub(in crate::tester::scenario) async fn put(t: Tester) -> Step {
    let clerk = t.deployment().clerk().await;
    t.expect_error(&clerk.put_versioned("k", "6.5840", 0).await, &[InvocationResult::OK])?;
    t.expect_key(&clerk, "k", "6.5840", 1).await?;
    t.expect_error(&clerk.put_versioned("k", "6.5840", 0).await, &[InvocationResult::VERSION])?;
    t.expect_error(&clerk.put_versioned("y", "6.5840", 1).await, &[InvocationResult::NO_KEY])?;
    t.expect_error(&clerk.get_versioned("y").await, &[InvocationResult::NO_KEY])
}

/// `TestPutConcurrentReliable`: clients compete for one key.
pub(in crate::tester::scenario) async fn concurrent(t: Tester) -> Step {
    let tallies = writers(&t, t.count("clients"), vec!["k".to_owned()]).stop_after(&t, SECOND).await;
    expect_count(&t, &t.deployment().clerk().await, &tallies, !t.is_unreliable()).await
}

/// `TestMemPutManyClientsReliable`: the server keeps nothing for each client.
pub(in crate::tester::scenario) async fn memory(t: Tester) -> Step {
    let is_shared = t.has(TestVariant::OneProcess);
    let (count, bytes_each) = if is_shared { (100_000, 200) } else { (20_000, 10) };
    let heap = async || if is_shared { t.heap().await } else { [t.heap().await[0], 0] };
    let (clerks, value) = (t.clerks(count).await, t.letters(1_000));
    for clerk in &clerks {
        t.expect_error(&clerk.put_versioned("k", "", 1).await, &[InvocationResult::NO_KEY])?;
    }
    t.sleep(SECOND).await;
    let before = heap().await;
    for (clerk, version) in clerks.iter().zip(0..) {
        t.expect_error(&clerk.put_versioned("k", &value, version).await, &[InvocationResult::OK])?;
    }
    t.sleep(SECOND).await;
    t.expect_growth([before, heap().await], count as u64 * bytes_each)
}

/// `TestUnreliableNet`: a Put that returns `ErrMaybe` has taken effect, because there is no other client.
pub(in crate::tester::scenario) async fn unreliable(t: Tester) -> Step {
    let (clerk, mut has_had_maybe) = (t.deployment().clerk().await, false);
    for version in 0..t.parameter("operations") {
        for attempt in 0_u64.. {
            let put = clerk.put_versioned("k", &attempt.to_string(), version).await;
            if put.answer.error != InvocationResult::MAYBE {
                t.expect_answer(
                    &put,
                    attempt == 0 || put.answer.error == InvocationResult::VERSION,
                    InvocationResult::VERSION,
                )?;
                break;
            }
            has_had_maybe = true;
        }
        t.expect_key(&clerk, "k", "0", version + 1).await?;
    }
    t.require(has_had_maybe, Check::Answer, &[], || Fact::NeverMaybe {})
}
