//! Stalls, data races, deadlocks and waste. `labs/go/bugs` has more cases.

use std::collections::BTreeSet;

use regex::Regex;

use super::{Ended, Solution, reference};

const STARTS: &str = "\tgo rf.apply()\n";

fn with_bug(name: &str) -> Solution {
    let patch = std::fs::read_to_string(reference().join(format!("bugs/{name}.patch"))).expect("it is there");
    Solution::new().with_bug(&patch)
}

fn digest(ended: &Ended) -> &str {
    &ended.stderr.split("digest ").nth(1).expect("it has one")[..16]
}

#[test]
fn detector_follows_the_memory_model() {
    let code = include_str!("accesses.go");
    let calls = format!("{STARTS}\tgo synchronised()\n\tgo unsynchronised(persister)\n");
    let ended = Solution::new()
        .with_file("raft/accesses.go", code)
        .with("raft/raft.go", STARTS, &calls)
        .test("3A/initial-election --verbose");
    let place = Regex::new(r"accesses\.go:(\d+)").expect("it is sound");
    let found: BTreeSet<usize> =
        place.captures_iter(&ended.stderr).map(|found| found[1].parse().expect("a number")).collect();
    let marked = (1..).zip(code.lines()).filter(|(_, line)| line.ends_with("// races")).map(|(number, _)| number);
    assert_eq!(found, marked.collect(), "{}", ended.stderr);
}

#[test]
fn race_is_reported_once_and_changes_neither_the_run_nor_the_course_verdict() {
    let solution = with_bug("getstate-without-lock");
    let (watched, plain) = (solution.test("3A --verbose"), solution.test("3A --rules none"));
    watched.says(1, &["data race on Raft.currentTerm", "in GetState, holding no lock", "course tests: 3/3 passed"]);
    solution.test("3A").says(1, &["--> src/raft/", "read it, holding no lock", "data race on Raft.currentTerm"]);
    let (_, report) = watched.stderr.split_once("\nerror: ").expect("the report follows the single runs");
    let writes: Vec<&str> = report.lines().filter(|line| line.trim_start().starts_with("written at")).collect();
    assert!(writes.iter().any(|line| line.ends_with("in campaign, holding rf.mu")), "{writes:?}");
    assert_eq!(writes.len(), BTreeSet::from_iter(&writes).len(), "{writes:?}");
    plain.says(0, &[]);
    assert_eq!(digest(&watched), digest(&plain));
}

#[test]
fn shrinking_names_the_stall_that_matters() {
    let solution = with_bug("wake-up-lost");
    let runs = solution
        .run(&["test", "concurrent-starts", "-n", "1", "--verdict-only", "--message-format", "json"])
        .json_of("run");
    // Not every failure needs a stall, but the first one here does.
    let failed = runs.iter().find(|run| run["failure"].is_object()).expect("one fails");
    assert_eq!(failed["checks_met"], true, "the normal machine gives the course's verdict");
    let seed = failed["seed"].as_str().expect("it has one");
    let trace = solution.run(&["replay", "concurrent-starts", "--seed", seed]);
    trace.says(1, &["a rerun with scheduling delays"]);
    assert!(trace.text().contains("stalls at raft/raft.go:"), "{}", trace.text());
    solution
        .run(&["shrink", "concurrent-starts", "--seed", seed, "--out", "small.toml", "--time-budget", "10m"])
        .says(0, &[]);
    solution.test("small.toml").says(1, &[" waited ", " ms between raft/raft.go:13"]);
}

#[test]
fn stalls_do_not_move_the_limit_of_heartbeats() {
    let play = |millis: u32| {
        let ticker = format!("ticker := time.NewTicker({millis} * time.Millisecond)");
        let solution = Solution::new().beginning("raft/replication.go", "beat(term int)", &ticker).with(
            "raft/replication.go",
            "time.Sleep(heartbeatInterval)",
            "<-ticker.C",
        );
        let steps = "stalls harsh\nslow clock on all by 50 ms\nsleep 1 s\nheal\nsleep 5 s";
        solution.0.write("mine.toml", &format!("[[test]]\nname = 'idle'\nservers = 3\nsteps = {steps:?}\n"));
        solution.run(&["test", "mine.toml", "-n", "40", "--traces", "none"])
    };
    play(100).says(0, &["40 runs passed"]);
    play(90).says(1, &["too many heartbeats", "40 passed their test, but broke a rule"]);
}

const WASTE: &str = "package raft

import (
	\"sync\"
	\"time\"
)

func (rf *Raft) waste() {
	var a, b sync.Mutex
	go func() {
		a.Lock()
		b.Lock()
		b.Unlock()
		a.Unlock()
	}()
	time.Sleep(time.Second)
	b.Lock()
	a.Lock()
	a.Unlock()
	b.Unlock()
	for never := make(chan int); !rf.killed(); time.Sleep(50 * time.Millisecond) {
		go func() { never <- 1 }()
	}
}
";

#[test]
fn lock_orders_and_leaks_are_warnings_with_lines() {
    let solution = Solution::new().with_file("raft/waste.go", WASTE).with(
        "raft/raft.go",
        STARTS,
        &format!("{STARTS}\tgo rf.waste()\n"),
    );
    solution.0.write("mine.toml", "[[test]]\nname = 'idle'\nservers = 3\nsteps = 'sleep 20 s'\n");
    let lines = [
        "takes a at raft/waste.go:18, holding b",
        "takes b at raft/waste.go:12, holding a",
        "wait at raft/waste.go:22",
    ];
    solution.test("mine.toml --verbose").says(0, &[&["lock order", "goroutine leak"], &lines[..]].concat());
}

#[test]
fn command_that_changes_in_the_log_is_reported() {
    let patch = include_str!("../../labs/go/bugs/state-shares-maps-with-log.patch");
    Solution::new()
        .with_services()
        .with_bug(patch)
        .test("5B/shards-join-leave")
        .says(1, &["the code changed a command", "and is now"]);
}

#[cfg(feature = "grade")]
#[test]
fn race_only_costs_points_if_the_lab_says_so() {
    let (solution, cache) = (with_bug("getstate-without-lock"), super::common::cache());
    for (name, section, points) in [("free", "", "15 of 15"), ("strict", "[grading]\nraces = 'fail'\n", "0 of 15")] {
        solution.0.write(
            "lab.toml",
            &include_str!("../../labs/2A.toml").replacen("[[test]]", &format!("{section}[[test]]"), 1),
        );
        let options = ["--lab", "lab.toml", "--out", name, "--cache", cache.to_str().expect("it is text")];
        solution
            .run(&[&["grade", "src", "-n", "1", "--no-progress", "--no-self-check"], &options[..]].concat())
            .says(0, &[points]);
        let told = std::fs::read_to_string(solution.0.path(name).join("src/grade.md")).expect("it is there");
        assert!(told.contains("in GetState") && told.contains("holding no lock"), "{told}");
    }
}

#[test]
fn slowdowns_take_their_time() {
    let solution = Solution::new().with_services();
    super::common::slowdowns::take_their_time(&solution.0, |arguments| solution.run(arguments));
}
