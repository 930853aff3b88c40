//! The key/value service of labs 3A, 3B and 3X. The reference passes, and wrong services are caught. An
//! implementation without a service gets a message that says what to do.
//!
//! The wrong services are in `tests/fixtures/impostors`. To run these tests alone, run `cargo build --example impostors`
//! first.

use crate::common;
use crate::common::Bench;
use crate::common::expected::{Expected, expect};

const QUIET: [&str; 3] = ["--traces", "none", "--no-progress"];

fn test(bench: &Bench, names: &[&str]) -> common::Ended {
    bench.run(&[&["test"], names, &QUIET].concat())
}

#[test]
#[ignore = "slow"]
fn the_reference_passes() {
    test(&Bench::new(), &["3A", "3B", "-n", "2"]).says(0, &["46 runs passed, 0 failed"]);
    test(&Bench::new(), &["3X", "-n", "8"]).says(0, &["112 runs passed, 0 failed"]);
}

#[test]
#[ignore = "slow"]
fn another_correct_service_passes() {
    test(&Bench::impostor("kv-honest"), &["3A", "3B", "-n", "1"]).says(0, &["23 runs passed, 0 failed"]);
    test(&Bench::impostor("kv-honest"), &["3X", "-n", "8"]).says(0, &["112 runs passed, 0 failed"]);
}

#[test]
fn same_seed_gives_the_same_run() {
    let ended =
        test(&Bench::new(), &["kv-random-keys", "kv-snapshot-random-keys", "3X", "-n", "2", "--check-determinism"]);
    ended.says(0, &["32 runs passed, 0 failed"]);
}

#[test]
fn later_editions_call_the_parts_4a_and_4b() {
    let ended = test(&Bench::new(), &["TestBasic4A", "4B/kv-snapshot-size", "-n", "1", "--edition", "2024"]);
    ended.says(0, &["4A/kv-basic", "4B/kv-snapshot-size", "2 runs passed"]);
}

#[test]
fn missing_service_is_reported_with_instructions() {
    let bench = Bench::impostor("reference");
    let told = ["3A/kv-basic tests a key/value service, but this implementation has none", "with_kv("];
    test(&bench, &["3A", "-n", "1"]).says(2, &told);
    bench.run(&["replay", "3A/kv-basic", "--seed", "7"]).says(2, &told);
}

#[test]
fn service_tests_are_skipped_without_a_service() {
    for (names, code, note) in [(&["all"][..], 0, "has no code for 3A"), (&["2A", "3A"], 2, "error: not tested")] {
        let ended = test(&Bench::impostor("reference"), &[names, &["-n", "1"]].concat());
        ended.says(code, &["0 failed", note]);
        assert!(!ended.text().contains("kv-"), "{}", ended.text());
    }
}

/// A wrong service, and the finding that it must cause in a test.
struct Wrong {
    service: &'static str,
    test: &'static str,
    rule: &'static str,
    evidence: &'static str,
}

/// Asserts that the service breaks a rule.
#[track_caller]
fn breaks(Wrong { service, test, rule, evidence }: Wrong) {
    expect(Expected { impostor: service, test, outcome: "violated", rule, servers: &[], evidence });
}

/// Asserts that the service breaks a rule for one key, and fails the course's check for another. Neither explains the other.
#[track_caller]
fn breaks_beside_own_value(Wrong { service, test, rule, evidence }: Wrong) {
    let ended = Bench::impostor(service).run(&["test", test, "-n", "1", "--traces", "none", "--verbose"]);
    ended.says(1, &[&format!(" {rule} at "), evidence, " own value at "]);
}

/// Asserts that the service breaks a rule, and that this server is blamed.
#[track_caller]
fn is_broken_by(server: &'static [&'static str], Wrong { service, test, rule, evidence }: Wrong) {
    expect(Expected { impostor: service, test, outcome: "violated", rule, servers: server, evidence });
}

/// Asserts that the service fails a check of the course when no rules are active.
#[track_caller]
fn fails(Wrong { service, test, rule, evidence }: Wrong) {
    let bench = Bench::impostor(service);
    // Where the course checks linearizability, the check is only a detail of that finding.
    let options = ["--rules", "none", "--traces", "none", "--message-format", "json"];
    let ended = bench.run(&[&["test", test, "-n", "1"], &options[..]].concat());
    ended.says(1, &["tests: 0/1 passed"]);
    let run = ended.json_of("run").remove(0);
    let mut findings = run["also"].as_array().into_iter().flatten().chain([&run["failure"]]);
    assert!(
        findings.any(|finding| finding["rule"] == rule && finding["evidence"].to_string().contains(evidence)),
        "{run}"
    );
}

#[test]
fn write_answered_before_its_commit_is_caught() {
    let (service, test) = ("kv-answers-at-once", "3A/kv-restarts-partitions");
    breaks_beside_own_value(Wrong { service, test, rule: "stale read", evidence: "missed a completed write" });
    fails(Wrong { service, test, rule: "own value", evidence: "which nobody else writes" });
}

#[test]
fn duplicate_write_is_caught() {
    for service in ["kv-repeats-writes", "kv-renumbers-tries"] {
        let (test, evidence) = ("3A/kv-one-key", "was appended once, but the value that was read contains it 2 times");
        breaks(Wrong { service, test, rule: "exactly once", evidence: "2 times, but was written once" });
        fails(Wrong { service, test, rule: "appends", evidence });
    }
}

#[test]
fn read_without_a_majority_is_caught() {
    let (service, test) = ("kv-reads-its-own-state", "3A/kv-one-partition");
    breaks(Wrong { service, test, rule: "stale read", evidence: "returned a stale value" });
    fails(Wrong {
        service,
        test,
        rule: "no progress",
        evidence: "a Get returned although its client could only reach the minority",
    });
    let test = "3A/kv-unreliable";
    breaks_beside_own_value(Wrong { service, test, rule: "stale read", evidence: "without C3's Append(4, " });
    fails(Wrong { service, test, rule: "own value", evidence: "it read nothing and had written" });
}

#[test]
fn snapshot_without_client_sessions_is_caught() {
    let (service, test) = ("kv-forgets-sessions", "3B/kv-snapshot-unreliable-recover");
    breaks(Wrong { service, test, rule: "exactly once", evidence: "2 times, but was written once" });
    fails(Wrong {
        service,
        test,
        rule: "appends",
        evidence: "was appended once, but the value that was read contains it 2 times",
    });
}

#[test]
fn service_without_snapshots_is_caught() {
    let service = "kv-never-snapshots";
    for (test, server) in [("3B/kv-snapshot-size", &["S0"]), ("3B/kv-snapshot-recover", &["S0"])] {
        let evidence = "the limit is 8000 bytes";
        is_broken_by(server, Wrong { service, test, rule: "size limit", evidence });
        fails(Wrong { service, test, rule: "log trimmed", evidence: "8000 is the maximum" });
    }
}

#[test]
fn large_and_unrequested_snapshots_are_caught() {
    let (service, test) = ("kv-pads-snapshots", "3B/kv-snapshot-size");
    fails(Wrong { service, test, rule: "snapshot size", evidence: "and allows 500" });
    let (service, test) = ("kv-always-snapshots", "3A/kv-basic");
    is_broken_by(&["S2"], Wrong { service, test, rule: "size limit", evidence: "there must be none" });
    fails(Wrong { service, test, rule: "no snapshot", evidence: "but there must be none" });
}

#[test]
fn endless_wait_after_a_partition_is_caught() {
    let service = "kv-waits-for-ever";
    let evidence = "a Put that waited for the end of the partition has not returned 4s after it";
    fails(Wrong { service, test: "3A/kv-one-partition", rule: "completion", evidence });
    let evidence = "called at 002.032813, has not returned";
    fails(Wrong { service, test: "3A/kv-partitions", rule: "time limit", evidence });
}

#[test]
fn part_3x_has_a_test_for_each_mistake() {
    for (service, test, rule, evidence) in [
        (
            "kv-repeats-writes",
            "3X/kv-late-copies",
            "appends",
            "was appended once, but the value that was read contains it 2 times",
        ),
        ("kv-forgets-sessions", "3X/kv-copies-and-snapshots", "appends", "the value that was read contains it 2 times"),
        ("kv-reads-its-own-state", "3X/kv-deposed-reads", "value read", "was written before it asked"),
        ("kv-waits-for-ever", "3X/kv-no-more-commands", "completion", "has not returned after 10s without faults"),
    ] {
        fails(Wrong { service, test, rule, evidence });
    }
}

#[test]
fn clerk_that_gives_up_is_caught() {
    let (service, test) = ("kv-gives-up", "3B/kv-snapshot-size");
    breaks(Wrong { service, test, rule: "stale read", evidence: "nothing wrote " });
    fails(Wrong { service, test, rule: "value read", evidence: "; it must be " });
}

#[test]
fn server_without_raft_is_caught() {
    expect(Expected {
        impostor: "kv-starts-no-raft",
        test: "3A/kv-basic",
        outcome: "failed",
        rule: "no raft",
        servers: &["S0"],
        evidence: "nobody called `boot.raft.start()`",
    });
}
