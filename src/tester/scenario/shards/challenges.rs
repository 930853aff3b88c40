//! Lab 4B: the two challenge exercises (`lab-spec/shardkv.md` §6).

use std::time::Duration;

use super::keys::Keys;
use crate::sim::evidence::Fact;
use crate::tester::cluster::{Check, Step};
use crate::tester::scenario::{TestVariant, Tester};

const SECOND: Duration = Duration::from_secs(1);

/// How long a client may wait for a shard that no change affects. The course waits until the time limit of the test.
const COMPLETION: Duration = Duration::from_secs(30);

/// `TestChallenge1Delete`: after shards have moved often, the groups have not saved more than the keys need.
pub(in crate::tester::scenario) async fn delete(t: Tester) -> Step {
    let service = t.sharded();
    service.join(&[0]).await;
    let keys = Keys::write(&t, 30, 1_000).await;
    check_some(&keys).await?;
    for _ in 0..2 {
        service.join(&[1]).await;
        service.leave(&[0]).await;
        service.join(&[2]).await;
        t.sleep(3 * SECOND).await;
        check_some(&keys).await?;
        service.leave(&[1]).await;
        service.join(&[0]).await;
        service.leave(&[2]).await;
        t.sleep(3 * SECOND).await;
        check_some(&keys).await?;
    }
    service.join(&[1]).await;
    service.join(&[2]).await;
    for _ in 0..3 {
        t.sleep(SECOND).await;
        check_some(&keys).await?;
    }
    let (bytes, allowed) = (service.saved_size(), t.count("saved_max"));
    t.require(bytes <= allowed, Check::DeletedShards, &[], || Fact::ShardsNotDeleted { bytes, allowed })?;
    keys.check_all().await
}

async fn check_some(keys: &Keys) -> Step {
    for key in 0..3 {
        keys.check(key).await?;
    }
    Ok(())
}

/// `TestChallenge2Unaffected`: a group serves its shards while others cannot move to it.
pub(in crate::tester::scenario) async fn unaffected(t: Tester) -> Step {
    let service = t.sharded();
    service.join(&[0]).await;
    let mut keys = Keys::write(&t, 10, 3).await;
    service.join(&[1]).await;
    let owned = service.configuration().await.shards;
    t.sleep(SECOND).await;
    let own = keys.of_shards(|shard| owned[shard] == service.gid(1));
    for key in &own {
        keys.put(*key, "101".to_owned()).await;
    }
    service.crash(0);
    service.leave(&[0]).await;
    t.sleep(SECOND).await;
    still_served(&t, &mut keys, &own).await
}

/// `TestChallenge2Partial`: a group serves shards that have arrived, although others cannot arrive.
pub(in crate::tester::scenario) async fn partial(t: Tester) -> Step {
    let service = t.sharded();
    service.join(&[0, 1, 2]).await;
    t.sleep(SECOND).await;
    let mut keys = Keys::write(&t, 10, 3).await;
    let owned = service.configuration().await.shards;
    let arriving = keys.of_shards(|shard| owned[shard] == service.gid(2));
    service.crash(0);
    service.leave(&[0, 2]).await;
    t.sleep(SECOND).await;
    still_served(&t, &mut keys, &arriving).await
}

/// Reads and writes these keys.
pub(super) async fn still_served(t: &Tester, keys: &mut Keys, wanted: &[usize]) -> Step {
    for key in wanted {
        let serve = async {
            keys.check(*key).await?;
            let value = format!("{}-1", keys.value(*key));
            keys.put(*key, value).await;
            keys.check(*key).await
        };
        if t.has(TestVariant::OnlyCourseChecks) {
            // Without a timer of the tester, a check notices that the run hangs, and ends it.
            serve.await?;
            continue;
        }
        match t.within(COMPLETION, serve).await {
            Some(served) => served?,
            None => {
                return t.fail_check(
                    Check::Completion,
                    vec![],
                    vec![Fact::ShardNotServed { key: *key, time: COMPLETION }],
                );
            }
        }
    }
    Ok(())
}
