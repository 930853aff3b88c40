//! Tests of `n_committed`, `wait` and `one` (`lab-spec` §2.11 to §2.13).

use super::puppet::{S0, S1, S2, accept, apply, deliver, follow, lead, millis, now, play, seen, setup};
use crate::api::ApplyMsg;
use crate::sim::base::{Command, ServerId};
use crate::sim::evidence::sentences;
use crate::tester::cluster::Retry;

fn number(value: u64) -> Command {
    Command::integer(value)
}

fn everybody_applies(index: u64, command: Command) {
    for server in [S0, S1, S2] {
        deliver(server, ApplyMsg::Command { index, command: command.clone() });
    }
}

/// Returns the servers that `one` has asked, and the time of each call in ms.
fn asked() -> Vec<(u64, ServerId)> {
    seen().asked.into_iter().map(|(at, server, _)| (at.as_micros() / 1_000, server)).collect()
}

#[test]
fn n_committed_counts_disconnected_and_crashed_servers() {
    play(setup(), |t| async move {
        assert_eq!(t.n_committed(1), Ok((0, None)));
        apply(S0, 1, 17);
        apply(S2, 1, 17);
        t.sleep(millis(1)).await;
        t.disconnect(S0);
        t.crash(S2);
        assert_eq!(t.n_committed(1), Ok((2, Some(number(17)))));
        t.start(S2).expect("there is nothing to restore");
        assert_eq!(t.n_committed(1), Ok((2, Some(number(17)))), "the record outlives a restart");
        assert_eq!(t.n_committed(2), Ok((0, None)));
    });
}

#[test]
fn one_returns_when_enough_servers_have_applied() {
    play(setup(), |t| async move {
        lead(S1, 1);
        accept(everybody_applies);
        assert_eq!(t.one(number(7), 3, Retry::Forbidden).await, Ok(1));
        assert_eq!(t.one(number(8), 3, Retry::Forbidden).await, Ok(2));
        assert_eq!(now(&t), 2 * 20, "each call checks immediately, and again after 20 ms");
    });
}

#[test]
fn one_asks_server_0_last() {
    play(setup(), |t| async move {
        lead(S0, 1);
        accept(everybody_applies);
        assert_eq!(t.one(number(7), 3, Retry::Forbidden).await, Ok(1));
        assert_eq!(asked(), [(0, S1), (0, S2), (0, S0)]);
    });
}

#[test]
fn one_skips_disconnected_and_crashed_servers() {
    play(setup(), |t| async move {
        lead(S0, 1);
        lead(S1, 9);
        accept(everybody_applies);
        t.disconnect(S1);
        t.crash(S2);
        t.connect(S2);
        assert_eq!(t.one(number(7), 1, Retry::Forbidden).await, Ok(1));
        assert_eq!(asked(), [(0, S0)]);
    });
}

#[test]
fn one_fails_after_10_s_without_a_leader() {
    play(setup(), |t| async move {
        let failure = t.one(number(7), 3, Retry::Forbidden).await.expect_err("nobody leads");
        assert_eq!((failure.check, now(&t)), ("one", 10_000));
        assert!(sentences(&failure.facts())[2].contains("ever claimed to lead"), "{:?}", sentences(&failure.facts()));
        let asked = asked();
        assert_eq!(asked.len(), 3 * 200, "three servers, twenty rounds per second");
        assert_eq!(asked[..4], [(0, S1), (0, S2), (0, S0), (50, S1)]);
    });
}

#[test]
fn one_finds_a_late_leader_without_retry() {
    play(setup(), |t| async move {
        let there = t.clone();
        t.spawn(async move {
            there.sleep(millis(9_920)).await;
            lead(S2, 1);
            accept(everybody_applies);
        });
        assert_eq!(t.one(number(7), 3, Retry::Forbidden).await, Ok(1));
        assert_eq!(now(&t), 9_950 + 20);
    });
}

#[test]
fn one_without_retry_fails_after_two_seconds() {
    play(setup(), |t| async move {
        lead(S1, 4);
        let failure = t.one(number(7), 3, Retry::Forbidden).await.expect_err("nobody applies anything");
        assert_eq!((failure.check, now(&t), failure.servers.clone()), ("one", 2_000, vec![S1]));
        assert_eq!(asked(), [(0, S1)]);
        let attempt =
            "at 000.000000 S1 accepted it at index 1 in term 4; in the end, it was applied there by no server";
        let limits = "the tester waited for 2.0 s, and allows 2 s for each attempt";
        assert_eq!(sentences(&failure.facts())[1..3], [limits, attempt]);
    });
}

/// Each round continues after the server that was last asked, not from the beginning.
#[test]
fn one_with_retry_submits_every_two_seconds() {
    play(setup(), |t| async move {
        lead(S1, 1);
        lead(S2, 2);
        t.one(number(7), 3, Retry::Allowed).await.expect_err("nobody applies anything");
        assert_eq!(now(&t), 10_000);
        assert_eq!(asked(), [(0, S1), (2_000, S2), (4_000, S0), (4_000, S1), (6_000, S2), (8_000, S0), (8_000, S1)]);
    });
}

#[test]
fn one_may_take_almost_twelve_seconds() {
    play(setup(), |t| async move {
        let there = t.clone();
        t.spawn(async move {
            there.sleep(millis(9_920)).await;
            lead(S1, 1);
        });
        t.one(number(7), 3, Retry::Allowed).await.expect_err("nobody applies anything");
        assert_eq!(now(&t), 9_950 + 2_000);
    });
}

#[test]
fn one_keeps_waiting_if_another_command_is_applied() {
    play(setup(), |t| async move {
        lead(S1, 1);
        accept(|index, _| everybody_applies(index, number(666)));
        t.one(number(7), 3, Retry::Forbidden).await.expect_err("666 was applied instead");
        assert_eq!(now(&t), 2_000);
    });
}

#[test]
fn one_requires_the_expected_number_of_servers() {
    play(setup(), |t| async move {
        lead(S1, 1);
        accept(|index, command| deliver(S1, ApplyMsg::Command { index, command }));
        assert_eq!(t.one(number(7), 1, Retry::Forbidden).await, Ok(1));
        let failure = t.one(number(8), 2, Retry::Forbidden).await.expect_err("only S1 applies it");
        assert!(sentences(&failure.facts())[2].ends_with("applied there by [S1]"), "{:?}", sentences(&failure.facts()));
    });
}

#[test]
fn one_may_be_called_concurrently() {
    play(setup(), |t| async move {
        lead(S1, 1);
        accept(everybody_applies);
        let ones: Vec<_> = (0..5)
            .map(|value| {
                let there = t.clone();
                t.spawn(async move { there.one(number(value), 3, Retry::Forbidden).await })
            })
            .collect();
        let mut indices = Vec::new();
        for one in ones {
            indices.push(one.await.expect("everybody applies everything"));
        }
        indices.sort_unstable();
        assert_eq!(indices, [1, 2, 3, 4, 5]);
    });
}

#[test]
fn wait_returns_the_command_at_its_next_check() {
    play(setup(), |t| async move {
        apply(S0, 1, 17);
        let there = t.clone();
        t.spawn(async move {
            there.sleep(millis(1_000)).await;
            apply(S1, 1, 17);
        });
        assert_eq!(t.wait(1, 2, None).await, Ok(Some(number(17))));
        assert_eq!(now(&t), 10 + 20 + 40 + 80 + 160 + 320 + 640);
    });
}

#[test]
fn wait_fails_after_thirty_pauses() {
    play(setup(), |t| async move {
        apply(S0, 1, 17);
        let failure = t.wait(1, 2, None).await.expect_err("only S0 applies it");
        assert_eq!((failure.check, now(&t)), ("wait", 30_710));
        assert_eq!(
            sentences(&failure.facts()),
            ["only 1 servers have applied index 1; 2 should have applied it", "the tester waited for 30.8 s"]
        );
    });
}

#[test]
fn wait_returns_none_if_a_term_rises() {
    play(setup(), |t| async move {
        follow(S0, 3);
        t.disconnect(S2);
        let there = t.clone();
        t.spawn(async move {
            there.sleep(millis(100)).await;
            follow(S2, 4);
        });
        assert_eq!(t.wait(1, 2, Some(3)).await, Ok(None));
        assert_eq!(now(&t), 10 + 20 + 40 + 80, "terms are checked after each pause");
    });
}

#[test]
fn wait_checks_terms_only_after_a_pause() {
    play(setup(), |t| async move {
        follow(S2, 9);
        apply(S0, 1, 17);
        t.sleep(millis(1)).await;
        assert_eq!(t.wait(1, 1, Some(3)).await, Ok(Some(number(17))));
        assert_eq!(now(&t), 1);
    });
}
