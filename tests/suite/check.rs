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
        &["passed  TestReElection2A (2A/re-election)\npassed  TestBasicAgree2B", "2 of 2 course tests passed"],
    );
    let runs = runs(&ended);
    assert_eq!(runs[..2], ["re-election 1", "basic-agree 1"]);
    assert_eq!(runs.len(), 300);
    let end = format!(
        "2X  Beyond the course  1 of 1 test passes\n\n\
         course tests: 2 of 2 passed · other tests: 1 of 1 passed\n\
         heartbeats per second: at worst 10, limit 10\n\
         re-election: at worst MS ms, limit 5000 ms\n\
         No errors found. Each test had 100 runs, which cannot rule out a rare bug.\n\
         To search longer: {} test {} --until-new --seed random\n\
         raftlab tested the reference, which is its built-in solution, and not your code.\n",
        env!("CARGO_BIN_EXE_raftlab"),
        tests.join(" ")
    );
    let output = regex::Regex::new(r"worst \d+ ms").unwrap().replace(&ended.stderr, "worst MS ms");
    assert!(output.ends_with(&end), "{}", ended.stderr);
}

#[test]
#[ignore = "slow"]
fn expensive_test_gets_fewer_runs_which_workers_do_not_change() {
    let bench = Bench::new();
    let check = |jobs: &str| {
        let tests = ["2B/basic-agree", "3B/kv-snapshot-recover-many"];
        let ended =
            bench.run(&[&["check", "-v", "-j", jobs, "--out", jobs, "--message-format", "json"], &tests[..]].concat());
        ended.says(0, &["at most 3.0 %"]);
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
    ended.says(
        1,
        &["FAILED  TestBasicAgree2B (2B/basic-agree)\n", "TestBasicAgree2B fails 1 of 1 run", "course  not run\n"],
    );
}

#[test]
fn certain_failure_gets_three_runs_and_later_parts_none() {
    let bench = Bench::impostor("wrong-command");
    bench.run(&["replay"]).says(2, &["has no results yet"]);
    let ended = bench.run(&["check", "-count=5", "-json", "--stuck-after", "1m"]);
    ended.says(1, &["0 of 3 tests pass", "not run, because 2A must work first"]);
    assert_eq!(runs(&ended).len(), 3 * 3);

    bench.run(&["replay"]).says(1, &["problem 1 of", "\nerror: "]);
    bench.run(&["view", "1", "--out", "run.html"]).says(0, &["problem 1 of"]);
    bench.run(&["shrink", "--time-budget", "1s"]).says(0, &["written to"]);
    bench.run(&["replay", "99"]).says(2, &["there is no problem 99"]);
    bench.run(&["check", "--until-failure"]).says(2, &["unexpected argument '--until-failure'"]);
}

#[test]
fn check_ends_a_hang_in_rust_and_test_goes_on() {
    let bench = Bench::impostor("kv-refuses-all");
    let failure = |command: &str| {
        let ended = bench.shell(&format!("$PROGRAM {command} kv-basic -n 1 --verdict-only --message-format json"));
        ended.json_of("run")[0]["failure"].clone()
    };
    let checked = failure("check");
    assert_eq!([&checked["rule"], &failure("test")["rule"]], ["limit hang", "time limit"]);
    bench
        .shell(&format!("{} --only lead", checked["replay"].as_str().unwrap()))
        .says(1, &["ended the run here as a hang"]);
}
