//! Lab 2 of 2024: one server without versions (`lab-spec/services.md` §10).
//!
//! The course's limits for the heap include the memory of its tester. Here, only the growth during the test counts.

use super::calls::SECOND;
use super::clients::{ClientContext, RunningClients};
use crate::sim::trace::{Invocation, InvocationResult};
use crate::tester::cluster::{Client, Step};
use crate::tester::scenario::Tester;
use crate::tester::scenario::kv::checks::{check_appends, element};

const MIB: usize = 1 << 20;

async fn write(clerk: &Client, key: &str, value: &str) {
    clerk.invoke(Invocation::Write(key.to_owned(), value.to_owned())).await;
}

/// Performs a call that must return this value.
async fn expect(t: &Tester, clerk: &Client, invocation: Invocation, value: &str) -> Step {
    let call = clerk.invoke(invocation).await;
    let expected = InvocationResult { value: value.to_owned(), ..InvocationResult::default() };
    t.expect_answer(&call, call.answer == expected, call.invocation.result(&expected))
}

/// `GenericTest`: each client appends to its own key, so it knows every answer.
pub(in crate::tester::scenario) async fn generic(t: Tester) -> Step {
    let checker = t.deployment().clerk().await;
    for _ in 0..3 {
        let values = RunningClients::start(&t, t.count("clients"), append_and_read).stop_after(&t, SECOND).await;
        for (number, value) in values.iter().enumerate() {
            expect(&t, &checker, Invocation::Read(number.to_string()), value).await?;
        }
    }
    Ok(())
}

async fn append_and_read(client: ClientContext) -> Step<String> {
    let ClientContext { t, clerk, number, .. } = &client;
    let (key, mut random) = (number.to_string(), t.client_random(clerk.id.number().into()));
    let (mut value, mut elements) = (String::new(), 0);
    write(clerk, &key, "").await;
    while client.goes_on() {
        if random.chance(1, 2) {
            let next = element(*number, elements);
            expect(t, clerk, Invocation::Append(key.clone(), next.clone()), &value).await?;
            (value, elements) = (value + &next, elements + 1);
        } else {
            expect(t, clerk, Invocation::Read(key.clone()), &value).await?;
        }
    }
    Ok(value)
}

/// `TestUnreliableOneKey2`: several clients append to one key.
pub(in crate::tester::scenario) async fn one_key(t: Tester) -> Step {
    let (checker, operations) = (t.deployment().clerk().await, t.count("operations"));
    write(&checker, "k", "").await;
    let append = async move |client: ClientContext| {
        let mut calls = Vec::new();
        for next in (0..operations).map(|operation| element(client.number, operation)) {
            calls.push((client.clerk.invoke(Invocation::Append("k".to_owned(), next.clone())).await, next));
        }
        Ok(calls)
    };
    let clients = RunningClients::start(&t, t.count("clients"), append).stop().await;
    let value = checker.invoke(Invocation::Read("k".to_owned())).await.answer.value;
    for (client, calls) in clients.iter().enumerate() {
        check_appends(&t, &value, client, operations)?;
        for (call, element) in calls {
            t.expect_answer(call, !call.answer.value.contains(element), "the value before this Append")?;
        }
    }
    Ok(())
}

/// Returns two clerks, the heap so far, and a value of 10 MiB.
async fn large(t: &Tester) -> ([Client; 2], [u64; 2], String) {
    let clerks = [t.deployment().clerk().await, t.deployment().clerk().await];
    (clerks, t.heap().await, t.letters(1 << 10).repeat(10 << 10))
}

/// `TestMemGet2`: the server keeps no reply to a Get.
pub(in crate::tester::scenario) async fn memory_get(t: Tester) -> Step {
    let (clerks, before, value) = large(&t).await;
    write(&clerks[0], "k", &value).await;
    for clerk in &clerks {
        expect(&t, clerk, Invocation::Read("k".to_owned()), &value).await?;
    }
    write(&clerks[0], "k", "0").await;
    // One copy of the value must not fit.
    t.expect_growth([before, t.heap().await], (9 * MIB) as u64)
}

/// `TestMemPut2`: the server keeps no value that a Put has replaced.
pub(in crate::tester::scenario) async fn memory_put(t: Tester) -> Step {
    let ([one, other], before, value) = large(&t).await;
    write(&one, "k", &value).await;
    write(&other, "k", "").await;
    t.expect_growth([before, t.heap().await], (9 * MIB) as u64)
}

/// `TestMemAppend2`: the server keeps the value and one earlier reply.
pub(in crate::tester::scenario) async fn memory_append(t: Tester) -> Step {
    let (clerks, before, value) = large(&t).await;
    for clerk in &clerks {
        clerk.invoke(Invocation::Append("k".to_owned(), value.clone())).await;
    }
    t.expect_growth([before, t.heap().await], (31 * MIB) as u64)
}

/// `TestMemPutManyClients`: the server keeps little for each client.
pub(in crate::tester::scenario) async fn memory_many_puts(t: Tester) -> Step {
    let (clerks, value) = (t.clerks(t.count("clerks")).await, t.letters(1_000));
    let before = t.heap().await;
    for clerk in &clerks {
        write(clerk, "k", &value).await;
    }
    t.sleep(SECOND).await;
    t.expect_growth([before, t.heap().await], 200 * t.parameter("clerks"))
}

/// `TestMemGetManyClients`: the server keeps nothing for a client that only reads.
pub(in crate::tester::scenario) async fn memory_many_gets(t: Tester) -> Step {
    write(&t.deployment().clerk().await, "0", "").await;
    let clerks = t.clerks(t.count("clerks")).await;
    let before = t.heap().await;
    for clerk in &clerks {
        clerk.invoke(Invocation::Read("0".to_owned())).await;
    }
    t.sleep(SECOND).await;
    t.expect_growth([before, t.heap().await], 10 * t.parameter("clerks"))
}

/// `TestMemManyAppends`: the server only keeps a client's last reply.
pub(in crate::tester::scenario) async fn memory_many_appends(t: Tester) -> Step {
    let (clerk, value) = (t.deployment().clerk().await, t.letters(1_000));
    let before = t.heap().await;
    for _ in 0..t.parameter("operations") {
        clerk.invoke(Invocation::Append("k".to_owned(), value.clone())).await;
    }
    t.expect_growth([before, t.heap().await], 3_000 * t.parameter("operations"))
}
