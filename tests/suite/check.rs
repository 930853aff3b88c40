//! `raftlab check`.

use crate::common::{Bench, Ended};

/// Returns the test and the iteration of each run, in the order in which they have ended.
fn runs(ended: &Ended) -> Vec<String> {
    let name = |run: &serde_json::Value| format!("{} {}", run["test"].as_str().expect("it is text"), run["iteration"]);
    ended.json_of("run").iter().map(name).collect()
}

#[test]
fn course_comes_first_and_the_answers_last() {
    let tests = ["2A/re-election", "2B/basic-agree", "2X/vote-after-restart"];
    let ended = Bench::new().run(&[&["check", "-j", "1", "--message-format", "json"], &tests[..]].concat());
    ended.says(
        0,
        &["passed  TestBasicAgree2B (2B/basic-agree)\npassed  TestReElection2A", "2 of 2 course tests passed"],
    );
    let runs = runs(&ended);
    assert_eq!(runs[..2], ["basic-agree 1", "re-election 1"]);
    assert_eq!(runs.len(), 300);
    let end = format!(
        "course tests: 200/200 passed · other tests: 100/100 passed · rules: no findings\n\
         failure rate (95 % confidence): each test at most 3.0 %\n\
         to search longer: {} test {} --until-failure --seed random\n",
        env!("CARGO_BIN_EXE_raftlab"),
        tests.join(" ")
    );
    assert!(ended.stderr.ends_with(&end), "{}", ended.stderr);
}

#[test]
fn expensive_test_gets_fewer_runs_which_workers_do_not_change() {
    let bench = Bench::new();
    let check = |jobs: &str| {
        let tests = ["2B/basic-agree", "3B/kv-snapshot-recover-many"];
        let ended =
            bench.run(&[&["check", "-j", jobs, "--out", jobs, "--message-format", "json"], &tests[..]].concat());
        ended.says(0, &["and half of them at most 3.0 %"]);
        let mut runs = runs(&ended);
        runs.sort();
        runs
    };
    let runs = check("1");
    assert!((102..150).contains(&runs.len()), "{runs:?}");
    assert_eq!(check("3"), runs);
    // The stored campaign is complete with these runs.
    let merged = bench.run(&["merge", "1", "--out", "merged"]);
    merged.says(0, &[&format!("{} runs passed", runs.len())]);
    assert!(!merged.stderr.contains("incomplete"), "{}", merged.stderr);
}

#[test]
fn failure_is_shown_under_the_name_of_the_course() {
    let ended =
        Bench::impostor("wrong-command").run(&["check", "2B/basic-agree", "2X/swarm-3", "--fail-fast", "-j", "1"]);
    ended.says(1, &["FAILED  TestBasicAgree2B (2B/basic-agree): ", "failing: TestBasicAgree2B (1 of 1)", "incomplete"]);
}
