//! Lab 2, and the services of 2025 and 2026.

use std::path::PathBuf;

use super::common::diagram::opens_at_the_failure;
use super::common::{self, Bench};
use super::{ONCE, Solution, reference};

fn folder() -> PathBuf {
    reference().with_file_name("go2026")
}

pub(super) fn of_2026() -> Solution {
    let solution = Solution(Bench::new());
    common::copy_all(&folder().join("src"), &solution.0.path("src"));
    solution
}

pub(super) fn with_bug(name: &str) -> Solution {
    of_2026().with_bug(&std::fs::read_to_string(folder().join(format!("bugs/{name}.patch"))).expect("it is there"))
}

/// Writes a part to `short.toml` with a lower time limit. A run that hangs is expensive until it reaches that limit.
fn write_short_lab(solution: &Solution, part: &str, seconds: u32) {
    let text = std::fs::read_to_string(reference().join(format!("../2025/{part}.toml"))).expect("it is there");
    solution.0.write("short.toml", &text.replace("time_limit_s = 120", &format!("time_limit_s = {seconds}")));
}

/// Returns the reference with the signatures of 2025, in which Raft closes its channel when it is killed.
fn of_2025() -> Solution {
    let mut solution = of_2026().with("kvsrv1/server.go", "_ *tester.TesterClnt, ", "");
    for file in ["kvsrv1/server.go", "kvraft1/server.go", "shardkv1/shardgrp/server.go"] {
        solution = solution
            .with(file, ") []any {", ") []tester.IService {")
            .with(file, "return []any{", "return []tester.IService{")
            .with(file, "// Get handles", "func (kv *KVServer) Kill() {}\n\n// Get handles");
    }
    solution.with("raftapi/raftapi.go", "\tPersistBytes() int\n", "\tPersistBytes() int\n\tKill()\n")
}

fn passes(solution: &Solution, tests: &[&str], says: &[&str]) {
    solution.run(&[&["test"], tests, &ONCE[..], &["--verdict-only"]].concat()).says(0, says);
}

#[test]
fn raft_goes_on_while_a_burst_of_calls_queues_at_the_services_lock() {
    let replay = of_2025().run(&["replay", "4A/rsm-restart-submit", "--seed", "1"]);
    replay.says(0, &[]);
    let (_, burst) = replay.text().split_once("calls Submit Null").expect("the test has a burst");
    let (burst, _) = burst.split_once("TEST crash").expect("the test ends it");
    // The service takes the first entry, and then waits behind all calls.
    assert!(burst.contains(" applied index=") && !burst.contains("done Submit"), "{burst}");
}

#[test]
fn tester_of_2025_counts_a_late_command_for_the_restarted_server() {
    let late = "\t\trf.mu.Lock()\n\t}\n\ttime.Sleep(time.Millisecond)\n\trf.lastApplied = max(rf.lastApplied-1, 0)\n\
                \trf.applyCh <- rf.nextToApply()\n}";
    let solution = of_2025().with("raft1/raft.go", "\t\trf.mu.Lock()\n\t}\n}", late);
    let ended = solution.run(&[&["test", "3C/persist1", "--verdict-only"], &ONCE[..]].concat());
    ended.says(1, &["ms after Kill; this edition's tester counts that for the restarted server"]);
}

#[test]
fn call_that_outlasts_a_shutdown_has_its_line() {
    let solution = of_2025().with("raft1/raft.go", "\tdefer close(rf.applyCh)\n", "");
    let ended = solution.run(&[&["test", "4A/rsm-restart-submit"], &ONCE[..]].concat());
    let line = "--> src/kvraft1/rsm/rsm.go:75, in Submit";
    ended.says(1, &[line, "a call of Submit has not returned since", "submit-outlasts-kill"]);
}

/// Of the tests whose clients work without a pause for long, these have the most kinds of faults.
#[test]
fn reference_passes() {
    let lab_2 = ["server-put", "server-concurrent", "server-unreliable", "lock1"];
    let lab_4 = ["rsm1", "kv-one-partition", "kv-restarts-partitions-unreliable", "kv-snapshot-rpc", "4X"];
    let lab_5 = ["shards-init-query", "shards-one-group", "shards-delete", "shards-join-leave", "5B"];
    let more = ["shards-competition-unreliable", "shards-cut-off-join", "shards-busy-restarts"];
    passes(&of_2026(), &[&lab_2[..], &lab_4, &lab_5, &more].concat(), &["(2026 edition", "37 runs passed"]);
}

#[test]
fn signatures_and_tests_of_2025_work() {
    let tests = ["TestReliablePut", "TestRestartSubmit4A", "TestOnePartition4B", "TestStaticOneShardGroup5A"];
    passes(&of_2025(), &tests, &["(2025 edition", "4 runs passed"]);
}

#[test]
fn single_server_of_2024_passes_and_may_keep_no_reads() {
    let solution = Solution::new();
    common::copy_all(&reference().join("src/kvsrv"), &solution.0.path("src/kvsrv"));
    passes(&solution, &["TestUnreliable2", "TestUnreliableOneKey2", "TestMemGet2"], &["3 runs passed"]);
    let (reads, keeps) =
        ("\treply.Value = kv.values[args.Key]\n", "\tkv.last[args.Client] = answered{0, reply.Value}\n");
    let solution = solution.with("kvsrv/server.go", reads, &format!("{reads}{keeps}"));
    solution.run(&[&["test", "TestMemGet2"], &ONCE[..]].concat()).says(1, &["memory", "the live heap grew by"]);
}

#[test]
fn labs_that_are_not_started_are_listed() {
    let solution = of_2026();
    std::fs::remove_dir_all(solution.0.path("src/shardkv1/shardgrp")).expect("it is there");
    let skeleton = "package shardctrler\n\nfunc (sck *ShardCtrler) InitConfig(cfg *shardcfg.ShardConfig) {\n}\n";
    solution.0.write("src/shardkv1/shardctrler/shardctrler.go", skeleton);
    solution.line("test server-put 5B -n 1 --traces none").says(2, &["not started: 5B", "1 run passed"]);
    solution.run(&["test", "5A"]).says(2, &["is not started: `src/shardkv1` is still the course's skeleton"]);
}

#[test]
fn same_seed_gives_the_same_run() {
    let digest = |jobs: &str| {
        let ended = of_2026().run(&[
            "test",
            "shards-join",
            "lock1",
            "--verdict-only",
            "-n",
            "2",
            "-j",
            jobs,
            "--traces",
            "none",
        ]);
        ended.says(0, &["14 runs passed"]);
        ended.stderr.split("digest ").nth(1).expect("it has one")[..16].to_owned()
    };
    assert_eq!(digest("1"), digest("2"));
}

#[test]
fn steps_use_the_service_with_versions() {
    let solution = of_2026();
    let steps = r#"put "k" "a"
        crash leader
        append "k" "b"
        get "k" expecting "ab""#;
    solution.0.write("mine.toml", &format!("[[test]]\nname = 'own'\nservers = 3\nsteps = '''\n{steps}\n'''\n"));
    solution.run(&["test", "mine.toml", "-n", "1", "--out", "out"]).says(0, &["1 run passed"]);
    solution.run(&["grep", r#"done Get "k" = "ab" at version 2"#, "out"]).says(0, &[]);
}

#[test]
fn diagram_opens_at_the_failure() {
    let solution = with_bug("deletes-before-install");
    write_short_lab(&solution, "5A", 1);
    let drawn = solution.line("view --lab short.toml 5A/shards-join --iteration 1 --stop-at-error --out page.html");
    let page = std::fs::read_to_string(solution.0.path("page.html")).expect("it is written");
    assert!(page.contains(r#""story":["shard 0, configuration 2: from group 1 to group 2""#));
    let found =
        opens_at_the_failure(&solution.0, &drawn, "transfer order", "before any group had answered its Install");
    let Some(found) = found else { return };
    assert_ne!(found["folded"], 0, "{found}");
}

#[test]
fn broken_version_order_has_the_courses_verdict() {
    let ended = with_bug("put-ignores-version").run(&[&["test", "server-concurrent"], &ONCE[..]].concat());
    ended.says(1, &["version that contradicts its Puts", "course tests: 0/1 passed"]);
    assert!(!ended.stderr.contains("1 unknown"), "{}", ended.stderr);
}

#[test]
fn race_in_the_single_server_has_its_line() {
    let solution = of_2026().with("kvsrv1/server.go", "\tkv.mu.Lock()\n\tdefer kv.mu.Unlock()\n", "");
    let ended = solution.run(&[&["test", "server-concurrent"], &ONCE[..]].concat());
    ended.says(1, &["data race", "--> src/kvsrv1/store/store.go:"]);
}

#[test]
fn single_server_has_no_role() {
    let locks = "\tkv.mu.Lock()\n";
    let solution = of_2026().with("kvsrv1/server.go", locks, &format!("{locks}\tpanic(\"not yet\")\n"));
    let ended = solution.run(&[&["test", "server-put", "--verbose"], &ONCE[..]].concat());
    ended.says(1, &["not yet", "2/server-put; before any fault"]);
}

/// The servers of this group are S3 to S5, but each of them counts from 0.
#[test]
fn mistake_in_the_raft_of_a_group_has_its_line() {
    let solution = of_2026().with("raft1/replication.go", "peer, prev+len(entries)", "peer, rf.log.lastIndex()");
    let ended = solution.run(&["test", "shards-writers", "-n", "1", "--stop-at-error", "--traces", "none"]);
    ended.says(1, &["a matchIndex beyond", "--> src/raft1/replication.go:", "matchIndex[S", "] of S"]);
}

#[cfg(feature = "grade")]
#[test]
fn class_is_graded() {
    let school = Bench::new();
    for (name, solution) in [("right", of_2026()), ("wrong", with_bug("put-ignores-version"))] {
        std::fs::rename(solution.0.path("src"), school.path(name)).expect("it can be handed in");
    }
    let mut grade = super::process(&school, &["grade", "right", "wrong", "--test", "server-put,lock-basic,rsm-basic"]);
    grade.args(["-n", "1", "--no-progress", "--no-self-check", "--cache"]).arg(common::cache());
    common::run(grade).says(0, &["right  15 of 15", "wrong  10 of 15"]);
}
