//! `raftlab check` begins with the problems that earlier campaigns have found.

use super::Solution;
use super::common::Ended;
use super::services::of_2026;

const CHECK: [&str; 5] = ["check", "3A/initial-election", "3B/basic-agree", "--message-format", "json"];

fn with_interval(solution: Solution, from: u32, to: u32) -> Solution {
    solution.with("raft/raft.go", &format!("heartbeatInterval = {from} "), &format!("heartbeatInterval = {to} "))
}

/// Returns the test, the iteration and the digest of each run, sorted.
fn runs(ended: &Ended) -> Vec<String> {
    let name = |run: &serde_json::Value| format!("{} {} {}", run["test"], run["iteration"], run["digest"]);
    let mut runs: Vec<String> = ended.json_of("run").iter().map(name).collect();
    runs.sort();
    runs
}

#[test]
fn check_ends_at_a_problem_that_is_still_there_and_confirms_its_fix_first() {
    let solution = with_interval(Solution::new(), 100, 40);
    let first = solution.run(&CHECK);
    first.says(1, &["too many heartbeats"]);
    assert!(!first.stderr.contains("Going back"), "{}", first.stderr);

    // Without an edit, the student knows that, and wants the whole report.
    let again = solution.run(&CHECK);
    again.says(1, &["Still there: too many heartbeats\n", "1 of 1 test passes"]);
    assert_eq!(runs(&again), runs(&first));

    let solution = with_interval(solution, 40, 50);
    for _ in 0..2 {
        let ended = solution.run(&CHECK);
        ended.says(1, &["Going back to 1 earlier problem", "Still there: too many heartbeats\n", "add --no-fail-fast"]);
        assert_eq!(runs(&ended).len(), 1, "{}", ended.stderr);
    }
    solution.run(&["replay", "--out", "trace.log"]).says(1, &["problem 1 of 1"]);

    let without_rule = solution.run(&["check", CHECK[1], "-n", "2", "--rules", "all,-heartbeat-rate"]);
    without_rule.says(0, &["Not checked: too many heartbeats (its rule was off or blind)"]);

    // A campaign of other tests does not forget it.
    let solution = with_interval(solution, 50, 100);
    solution.run(&["check", "3C/persist3", "-n", "1"]).says(0, &[]);
    let fixed = solution.run(&[&CHECK[..], &["-j", "1"]].concat());
    fixed.says(0, &["Fixed since the last check: too many heartbeats", "No errors"]);
    let position = |text: &str| fixed.stderr.find(text).unwrap_or_else(|| panic!("no `{text}` in {}", fixed.stderr));
    assert!(position("Fixed: too many heartbeats (not in 30 new runs)") < position("course tests passed"));
    solution.run(&["check", "--confirm", "3A"]).says(2, &["no earlier problem"]);
}

/// One of 30 servers panics, so a tenth of the runs fail.
fn with_rare_panic() -> Solution {
    let panics = "\tif rand.Intn(30) == 0 {\n\t\tpanic(\"rare\")\n\t}\n\tgo rf.apply()";
    Solution::new().with("raft/raft.go", "\tgo rf.apply()", panics)
}

#[test]
fn problem_of_a_search_is_repeated_and_stays_open_until_it_is_confirmed() {
    const TEST: &str = "3B/basic-agree";
    let solution = with_rare_panic();
    solution.run(&["test", TEST, "-n", "40", "--seed", "7"]).says(1, &["rare"]);
    let repeated = solution.run(&["check", TEST, "--fail-fast", "-j", "1"]);
    repeated.says(1, &["with the seed of an earlier campaign", "fails 1 of 1 run"]);
    solution.run(&["test", "--failed"]).says(2, &["one of them has the seed of another campaign"]);

    let solution = solution.with("raft/raft.go", "panic(\"rare\")", "");
    let command = format!("check {TEST} --confirm");
    for _ in 0..2 {
        solution
            .run(&["check", TEST, "-n", "3"])
            .says(0, &["Not seen: the code panicked in Make (3 of the ", &command]);
    }
    solution
        .run(&["check", TEST, "--confirm"])
        .says(0, &["Fixed: the code panicked in Make", "only gone back to the earlier"]);
}

#[test]
fn problem_in_a_lab_that_no_longer_compiles_stays_open() {
    let check = ["check", "2/server-put", "2/lock-basic", "-n", "3"];
    let solution = of_2026().with("kvsrv1/lock/lock.go", "Acquire() {", "Acquire() {\n\tpanic(\"wrong\")");
    solution.run(&check).says(1, &["wrong"]);
    let solution = solution.with("kvsrv1/lock/lock.go", "panic(\"wrong\")", "panic(wrong)");
    solution.run(&check[..3]).says(2, &["Going back", "passed  TestReliablePut", "undefined: wrong"]);
    let solution = solution.with("kvsrv1/lock/lock.go", "panic(wrong)", "");
    solution.run(&check).says(0, &["Fixed: "]);
}

#[test]
fn fix_of_a_later_problem_is_named_although_the_check_ends_early() {
    let check = ["check", "3A/initial-election"];
    let solution = with_interval(Solution::new(), 100, 40).with_gallery_bug("getstate-without-lock");
    solution.run(&check).says(1, &["1 more problem: too many heartbeats"]);
    let ended = with_interval(solution, 40, 100).run(&check);
    ended.says(1, &["Still there: a data race", "Fixed: too many heartbeats", "add --no-fail-fast"]);
}
