//! A run has two verdicts: that of the course's tester, and that of raftlab's own rules.

use serde_json::Value;

use crate::common;
use crate::common::Bench;

const TEST: &str = "2A/initial-election";

/// Plays one run of `TEST` with an impostor. Returns the result of the command, and the record of the run.
fn play(impostor: &'static str, more: &[&str]) -> (common::Ended, Value) {
    let mut arguments = vec!["test", TEST, "-n", "1", "--traces", "none", "--message-format", "json"];
    arguments.extend(more);
    let ended = Bench::impostor(impostor).run(&arguments);
    let run = ended.json_of("run").remove(0);
    (ended, run)
}

fn rules(findings: &Value) -> Vec<&str> {
    findings.as_array().into_iter().flatten().filter_map(|finding| finding["rule"].as_str()).collect()
}

#[test]
fn broken_rules_are_listed_by_severity() {
    let (ended, run) = play("beats-beside-another", &["-v"]);
    ended.says(1, &["election safety", "heartbeat rate"]);
    assert_eq!(run["failure"]["rule"], "election safety", "{run}");
    assert!(rules(&run["also"]).contains(&"heartbeat rate"), "{run}");
}

#[test]
fn only_a_rule_of_safety_is_said_to_lose_data() {
    let first_problem = |impostor, test| {
        let bench = Bench::impostor(impostor);
        bench.run(&["test", test, "-n", "1", "--markdown", "report.md"]).says(1, &[]);
        let report = std::fs::read_to_string(bench.path("report.md")).expect("it is text");
        report.lines().find(|line| line.starts_with("1. ")).expect("it lists problems").to_owned()
    };
    let slow = first_problem("shelves-commands", "2X/swarm-log");
    assert!(slow.starts_with("1. catch-up (fails a test)"), "{slow}");
    let wrong = first_problem("beats-beside-another", "2X/quiet-minute");
    assert!(wrong.starts_with("1. election safety (can lose data)"), "{wrong}");
}

#[test]
fn replay_of_a_stopped_run_says_how_it_would_end() {
    let ended = Bench::impostor("beats-too-often").run(&["replay", TEST, "--iteration", "1", "--stop-at-error"]);
    ended.says(1, &["if the run goes on, the test's own checks pass"]);
}

#[test]
fn warnings_only_fail_runs_in_strict_mode() {
    let (ended, run) = play("repeats-snapshot", &["-v"]);
    ended.says(0, &["WARNING", "snapshot traffic", "course tests: 1/1 passed"]);
    assert_eq!((&run["outcome"], &run["checks_met"]), (&"passed".into(), &true.into()), "{run}");
    let (ended, run) = play("repeats-snapshot", &["--strict", "-v"]);
    ended.says(1, &["VIOLATED", "snapshot traffic"]);
    assert_eq!(run["outcome"], "violated", "{run}");
}

#[test]
fn rules_can_be_selected_by_name() {
    let (ended, run) = play("repeats-snapshot", &["--rules", "course", "--strict"]);
    ended.says(0, &["course tests: 1/1 passed"]);
    assert_eq!(run["outcome"], "passed", "{run}");
    play("beats-too-often", &["--rules", "heartbeat rate"]).0.says(1, &["too many heartbeats"]);
    play("beats-too-often", &["--rules", "all,-heartbeat-rate,-idle-traffic"]).0.says(0, &[]);
    let ended = Bench::impostor("beats-too-often").run(&["test", TEST, "--rules", "heartbeat-rat"]);
    ended.says(2, &["there is `heartbeat-rate`"]);
}

#[test]
fn broken_rule_leaves_the_course_verdict_complete() {
    let (ended, run) = play("beats-too-often", &[]);
    ended.says(1, &["1 passed", "but broke a rule", "course tests: 1/1 passed", "limit 10: broken"]);
    assert_eq!((&run["outcome"], &run["checks_met"]), (&"violated".into(), &true.into()), "{run}");
    play("beats-too-often", &["--stop-at-error"]).0.says(1, &["course tests: 0/1 passed, 1 unknown"]);
}

#[test]
fn rule_that_is_off_is_named_and_does_not_return_as_another() {
    let (ended, _) = play("beats-too-often", &["--rules", "all,-heartbeat-rate", "-v"]);
    ended.says(0, &["turned off 1 rule: heartbeat rate", "broken, but its rule is off"]);
}

#[test]
fn rule_is_a_warning_before_its_part() {
    play("erases-itself", &["-v"]).0.says(0, &["WARNING", "durable before visible", "this is an error from part C on"]);
}

#[test]
fn summary_shows_both_limits() {
    let ended = Bench::new().run(&["test", "2A", "2C/figure8-unreliable", "-n", "10", "--traces", "none"]);
    ended.says(0, &["heartbeats per second: at worst ", "ms, limit 5000 ms", "where the limit does not apply"]);
}
