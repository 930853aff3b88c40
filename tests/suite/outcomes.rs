//! How the runs of wrong implementations end. Those that break a rule are in `rules.rs`.
//!
//! The implementations are in `tests/fixtures/impostors`. To run these tests alone, run `cargo build --example impostors`
//! first.

use serde_json::Value;

use crate::common::Bench;
use crate::common::expected::{Expected, expect, place, stands_at};

#[test]
fn leader_without_followers_fails_the_term_check() {
    expect(Expected {
        impostor: "idle-leader",
        test: "2A/initial-election",
        outcome: "failed",
        rule: "same term",
        servers: &["S0", "S1", "S2"],
        evidence: "the servers are in different terms",
    });
}

#[test]
fn idle_leader_reaches_no_agreement_without_rules() {
    let bench = Bench::impostor("idle-leader");
    let ended = bench.run(&["test", "2C/persist1", "-n", "1", "--traces", "none", "--rules", "none"]);
    ended.says(1, &["failed to reach agreement", "no rule was checked", "--rules none"]);
}

#[test]
fn panic_in_a_task_is_reported_with_its_location() {
    expect(Expected {
        impostor: "panics",
        test: "2A/initial-election",
        outcome: "panicked",
        rule: "panic",
        servers: &["S1"],
        evidence: "panics.rs:15:13: this server has had enough",
    });
}

/// This impostor has no `inspect`, and `state` only says that it is not the leader.
#[test]
fn role_that_a_server_does_not_show_is_not_guessed() {
    let ended =
        Bench::impostor("panics").run(&["test", "2A/initial-election", "-n", "1", "-v", "--message-format", "json"]);
    ended.says(1, &["; follower or candidate, before the first leader"]);
    assert_eq!(ended.json_of("cause")[0]["roles"], Value::from(["follower or candidate"]));
}

#[test]
fn panic_in_start_is_attributed_to_its_server() {
    expect(Expected {
        impostor: "panics-in-start",
        test: "2B/basic-agree",
        outcome: "panicked",
        rule: "panic",
        servers: &["S0"],
        evidence: "no place for 100",
    });
}

#[test]
fn panic_in_a_destructor_is_attributed_to_its_server() {
    expect(Expected {
        impostor: "drops-badly",
        test: "2C/persist1",
        outcome: "panicked",
        rule: "panic",
        servers: &["S0"],
        evidence: "the guard was dropped",
    });
}

/// Without a crash, destructors only run after the end of the run. A panic does no harm then.
#[test]
fn panics_in_destructors_after_the_run_are_ignored() {
    Bench::impostor("drops-badly").run(&["test", "2A", "-n", "3"]).says(0, &["9 runs passed, 0 failed"]);
}

#[test]
fn borrow_held_across_await_is_reported() {
    let failure = expect(Expected {
        impostor: "holds-across-await",
        test: "2A/initial-election",
        outcome: "panicked",
        rule: "borrowed across await",
        servers: &["S2"],
        evidence: "is held by a task that waits",
    });
    let holder = place("tests/fixtures/impostors", "holds across await");
    let evidence = failure["evidence"].to_string();
    assert!(evidence.contains(&format!("waits for the `sleep` at {holder}")), "{holder} {evidence}");
}

/// The tester cannot inspect this `RefCell`, so it lists the waiting tasks that may hold it.
#[test]
fn unknown_borrow_is_reported_with_possible_holders() {
    let failure = expect(Expected {
        impostor: "holds-out-of-sight",
        test: "2A/initial-election",
        outcome: "panicked",
        rule: "borrowed twice",
        servers: &["S2"],
        evidence: "a borrow that lives across an `.await`",
    });
    stands_at(&failure, "needs out of sight");
    let holder = place("tests/fixtures/impostors", "holds out of sight");
    assert!(failure["evidence"].to_string().contains(&format!("waits for the `sleep` at {holder}")), "{failure}");
}

#[test]
fn callback_into_a_borrowed_server_is_recognised() {
    let failure = expect(Expected {
        impostor: "calls-back",
        test: "2A/initial-election",
        outcome: "panicked",
        rule: "borrowed twice",
        servers: &["S2"],
        evidence: "no other task of the server waits, so it is a call back into the server",
    });
    stands_at(&failure, "calls back");
}

#[test]
fn tasks_that_wait_for_each_other_are_a_deadlock() {
    let failure = expect(Expected {
        impostor: "deadlocks",
        test: "2A/initial-election",
        outcome: "stuck",
        rule: "deadlock",
        servers: &["S0", "S1", "S2"],
        evidence: "every task of S0.1, S1.1, S2.1 is blocked",
    });
    stands_at(&failure, "deadlock");
    let evidence = failure["evidence"].to_string();
    assert!(evidence.contains("noticed by: "), "the evidence says how it was noticed: {evidence}");
}

#[test]
fn spinning_task_is_reported() {
    let failure = expect(Expected {
        impostor: "spins",
        test: "2A/initial-election",
        outcome: "over-limit",
        rule: "limit polls_per_instant",
        servers: &["S1"],
        evidence: "a task spins",
    });
    stands_at(&failure, "spins");
}

#[test]
fn growing_number_of_tasks_is_reported() {
    let failure = expect(Expected {
        impostor: "leaks-tasks",
        test: "2A/initial-election",
        outcome: "over-limit",
        rule: "limit tasks",
        servers: &["S1"],
        evidence: "tasks pile up",
    });
    stands_at(&failure, "leaks tasks");
}

#[test]
fn growing_number_of_requests_is_reported() {
    let failure = expect(Expected {
        impostor: "floods",
        test: "2A/initial-election",
        outcome: "over-limit",
        rule: "limit messages",
        servers: &["S1"],
        evidence: "RPCs pile up",
    });
    stands_at(&failure, "floods");
}

#[test]
fn request_without_a_handler_is_reported() {
    expect(Expected {
        impostor: "no-handler",
        test: "2A/initial-election",
        outcome: "panicked",
        rule: "panic",
        servers: &["S2"],
        evidence: "S2.1 has no handler for Ping",
    });
}

/// Asserts that raftlab finds the implementation nondeterministic. raftlab always plays the first run of a test
/// twice. It reports the first difference, and the suspicious place in the sources.
#[track_caller]
fn is_nondeterministic(impostor: &'static str, what: &str, does: &str) {
    let bench = Bench::impostor(impostor);
    bench.holds_impostors();
    let ended = bench.run(&["test", "2A/initial-election", "-n", "2", "--message-format", "json"]);
    ended.says(
        1,
        &[
            "error: the same seed gave two different runs",
            "2 runs: all 2 passed their test, but 1 of them had an error",
        ],
    );
    let runs = ended.json_of("run");
    let [run] = &runs.iter().filter(|run| run["iteration"] == 1).collect::<Vec<_>>()[..] else { panic!("{runs:?}") };
    let failure = &run["failure"];
    assert_eq!((&run["outcome"], &failure["rule"]), (&"nondeterministic".into(), &"determinism".into()));
    let evidence: Vec<&str> = failure["evidence"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    assert!(evidence[0].contains("something other than `ctx` affects them"), "{evidence:?}");
    assert!(evidence[1].starts_with("both:  "), "{evidence:?}");
    assert!(evidence[2].starts_with("once:  ") && evidence[3].starts_with("again: "), "{evidence:?}");
    assert!(evidence[2].contains("Ping") || evidence[3].contains("Ping"), "{evidence:?}");
    let (at, servers) = (failure["at_us"].as_u64().expect("it is known"), &failure["servers"]);
    let instant = format!("{:03}.{:06}", at / 1_000_000, at % 1_000_000);
    assert!(evidence[2].contains(&instant) || evidence[3].contains(&instant), "{failure}");
    assert!(servers.as_array().is_some_and(|servers| servers.contains(&"S0".into())), "{failure}");
    // All impostors are in one package, so the places of the others are suspicious, too.
    let place = place("src", what);
    let suspect = |sentence: &&str| sentence.starts_with(&format!("suspect: {place}"));
    let suspect = evidence.iter().copied().find(suspect).unwrap_or_else(|| panic!("{place} {evidence:?}"));
    assert!(suspect.contains(does), "{suspect}");
}

#[test]
fn iterating_a_hash_map_is_found() {
    is_nondeterministic("iterates-a-map", "hash map", "iterates a map or set");
    let bench = Bench::impostor("iterates-a-map");
    bench.holds_impostors();
    let ended = bench.run(&["test", "2A/initial-election", "-n", "1", "--message-format", "json"]);
    let place = place("src", "hash map");
    let told = ended.json_of("run")[0]["failure"]["place"].clone();
    assert!(told.as_str().is_some_and(|told| told.starts_with(&place)), "it is the first suspect: {told}");
}

#[test]
fn use_of_a_thread_is_found() {
    is_nondeterministic("spawns-a-thread", "thread", "uses threads");
}

#[test]
fn use_of_the_wall_clock_is_found() {
    is_nondeterministic("reads-the-clock", "wall clock", "reads the wall clock");
}

#[test]
fn use_of_system_randomness_is_found() {
    is_nondeterministic("asks-the-system", "os randomness", "draws random numbers");
}

#[test]
fn state_in_a_static_is_found() {
    is_nondeterministic("counts-its-lives", "static", "keeps state in a static");
}

#[test]
fn lookups_in_a_hash_map_are_legal() {
    let bench = Bench::impostor("looks-up-in-a-map");
    bench.run(&["test", "2A", "-n", "3", "--check-determinism"]).says(0, &["9 runs passed, 0 failed"]);
}

#[test]
fn check_determinism_plays_every_run_twice() {
    let bench = Bench::impostor("asks-the-system");
    let ended = bench.run(&["test", "2A/initial-election", "-n", "2", "--check-determinism"]);
    // The sources are not in this folder, so raftlab suggests no place.
    ended.says(1, &["2 runs: all 2 passed their test, but had an error", "look for iteration over a HashMap"]);
    // The run would pass if it was played once, so the printed command plays it twice.
    let replayed = bench.run(&["replay", "2A/initial-election", "--iteration", "1", "--check-determinism"]);
    replayed.says(1, &["error: the same seed gave two different runs", "--check-determinism"]);
}

/// The two stuck runs of one test do not prevent the other tests from being played.
#[test]
fn run_that_never_yields_is_abandoned_and_reported() {
    let bench = Bench::impostor("never-yields");
    let campaign = ["test", "2A", "-n", "2", "-j", "2", "--stuck-after", "1s", "--message-format", "json"];
    let ended = bench.run(&campaign);
    ended.says(1, &["error: the code runs or blocks without end", "a loop without `.await`", "4/6 passed, 2 unknown"]);
    let at_work = place("tests/fixtures/impostors", "never yields");
    for stuck in ended.json_of("run").iter().filter(|run| run["outcome"] == "stuck") {
        let failure = &stuck["failure"];
        assert!(failure["place"].as_str().is_some_and(|told| told.starts_with(&at_work)), "{at_work} {failure}");
        assert_eq!((&failure["servers"], failure["at_us"].as_u64()), (&["S0"].into(), Some(1_000_000)), "{failure}");
        assert!(failure["evidence"].to_string().contains("S0.1 was running, in the task spawned at"), "{failure}");
    }
    let outcomes: Vec<(Value, Value)> =
        ended.json_of("run").iter().map(|run| (run["test"].clone(), run["outcome"].clone())).collect();
    for (test, outcome) in outcomes {
        assert_eq!(outcome == "stuck", test == "many-elections", "{test} {outcome}");
    }
}

/// The trace contains everything up to the endless step.
#[test]
fn replay_that_never_yields_keeps_its_trace() {
    let bench = Bench::impostor("never-yields");
    let arguments = ["replay", "2A/many-elections", "--iteration", "1", "--stuck-after", "1s"];
    let ended = bench.run(&arguments);
    ended.says(1, &["error: the code runs or blocks without end"]);
    ended.says(1, &["the code ran for more than 1 s of ", " time without waiting, so the run was aborted"]);
    assert!(ended.text().contains("TEST scenario begins\n"), "{}", ended.text());
}

#[test]
fn reference_passes() {
    let tests = crate::common::built_in_tests().iter().filter(|path| path.starts_with('2')).count();
    let ended = Bench::impostor("reference").run(&["test", "-n", "1", "--check-determinism"]);
    ended.says(0, &[&format!("{tests} runs passed, 0 failed")]);
}
