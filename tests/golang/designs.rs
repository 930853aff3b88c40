//! A correct Raft passes, whatever its design and its style. `designs/choices.go` lists the choices. So do the services
//! on top of it, whose choices are in `service_habits.toml`.
//!
//! `DESIGNS=0..200` chooses other seeds than those of CI. `DESIGNS_OUT=FOLDER` also keeps each solution, for the course's own tester.

use std::ops::Range;
use std::path::Path;
use std::process::Command;

use crate::seed::Seed;

use super::habits::drawn_for_services;
use super::services::of_2026;
use super::{Solution, common, copy};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
const SEEDS: &str = "0..4";

/// Every design gets these tests, and one of each further list.
const TESTS: &str = "re-election backup persist1 snapshot-all-crash";
const DRAWN_TESTS: [&str; 3] = [
    "initial-election many-elections fail-agree concurrent-starts rejoin persist2 persist3 unreliable-agree",
    "snapshot-basic snapshot-init snapshot-install snapshot-install-crash",
    "figure8-steps vote-after-restart late-messages stale-replies late-snapshot replaced-tail swarm-3",
];

/// Each design of the services gets one of these pairs of tests, so that only one lab is compiled.
const SERVICE_TESTS: [&str; 4] = [
    "kv-chained-snapshots kv-snapshot-rpc",
    "rsm-snapshot rsm-own-replies",
    "kv-chained-snapshots kv-one-partition",
    "shards-chained shards-one-group",
];

fn pick<'a>(seed: Seed, name: &str, values: impl Iterator<Item = &'a str>) -> &'a str {
    let values: Vec<&str> = values.collect();
    values[seed.stream(name).below(values.len() as u64) as usize]
}

/// Returns `choices.go` with the values of a seed.
pub(super) fn choices(seed: Seed) -> String {
    let drawn = |line: &str| match line.split_once(" = ").zip(line.split_once(" // ")) {
        Some(((name, _), (_, values))) => {
            format!("{} = {}\n", name.trim_end(), pick(seed, name.trim(), values.split(" | ")))
        }
        None => format!("{line}\n"),
    };
    include_str!("designs/choices.go").lines().map(drawn).collect()
}

impl Solution {
    pub(super) fn with_design(choices: &str) -> Solution {
        let solution = Solution::new();
        let package = solution.0.path("src/raft");
        std::fs::remove_dir_all(&package).expect("it is there");
        copy(&Path::new(ROOT).join("tests/golang/designs"), &package);
        solution.0.write("src/raft/choices.go", choices);
        let (_, rest) = choices.split_once("termName = \"").expect("it is a choice");
        let (name, _) = rest.split_once('"').expect("it is a string");
        solution
            .with("raft/follower.go", "Term         int\n\t\tPrevLogIndex", &format!("{name} int\nPrevLogIndex"))
            .with(
                "raft/follower.go",
                "isCurrent := rf.follow(args.Term)",
                &format!("isCurrent := rf.follow(args.{name})"),
            )
    }

    pub(super) fn keep(&self, name: &str) {
        if let Some(folder) = std::env::var_os("DESIGNS_OUT") {
            common::copy_all(&self.0.path("src"), &Path::new(&folder).join(name));
        }
    }

    /// Returns drawn services of 2026 on a drawn Raft.
    fn with_drawn_services(seed: Seed) -> Solution {
        // The services' tests demand that a command does not wait for the next heartbeat.
        let choices = choices(seed).replace("sender = \"nothing\"", "sender = \"Start\"");
        // A service may call `Start` with its own lock, which it also needs to take a command from the applier.
        let raft = Solution::with_design(&choices.replace("appliesLocked = true", "appliesLocked = false"))
            .renamed(
                "ApplyMsg is the course's.\ntype ApplyMsg struct",
                "\ntype ApplyMsg = raftapi.ApplyMsg\ntype Persister = tester.Persister\ntype _ struct",
            )
            .with(
                "raft/raft.go",
                "\t\"6.5840/labrpc\"",
                "\"6.5840/labrpc\"\n\"6.5840/raftapi\"\ntester \"6.5840/tester1\"",
            )
            .with("raft/raft.go", "chan ApplyMsg) *Raft", "chan ApplyMsg) raftapi.Raft");
        raft.0.write(
            "src/raft/size.go",
            "package raft\n\nfunc (rf *Raft) PersistBytes() int { return rf.persister.RaftStateSize() }\n",
        );
        let solution =
            of_2026().with_habits_in(&["kvraft1", "kvraft1/rsm", "shardkv1/shardgrp"], &drawn_for_services(seed));
        std::fs::remove_dir_all(solution.0.path("src/raft1")).expect("it is there");
        copy(&raft.0.path("src/raft"), &solution.0.path("src/raft1"));
        solution
    }

    /// Makes the changes of `tests/cases/styles.go`.
    fn in_style(self, seed: u64) -> Solution {
        let mut go = Command::new("go");
        go.args(["run", "rewrite.go", "styles.go", &seed.to_string()]).arg(self.0.path("")).arg("styles");
        go.current_dir(Path::new(ROOT).join("tests/cases"));
        common::run(go).says(0, &[]);
        self
    }
}

#[test]
fn drawn_designs_get_no_error_and_blind_no_rule() {
    assert_designs_pass(&std::env::var("DESIGNS").unwrap_or_else(|_| SEEDS.to_owned()));
}

#[test]
#[ignore = "sweep"]
fn sweep_more_designs() {
    assert_designs_pass("4..200");
}

pub(super) fn range(seeds: &str) -> Range<u64> {
    let (first, end) = seeds.split_once("..").expect("DESIGNS is a range");
    let numbers = first.parse().expect("it is a number")..end.parse().expect("it is a number");
    assert!(!Range::is_empty(&numbers));
    numbers
}

fn assert_designs_pass(seeds: &str) {
    let mut failures = Vec::new();
    for number in range(seeds) {
        let (seed, choices) = (Seed(number), choices(Seed(number)));
        let solution = Solution::with_design(&choices);
        let solution = if number % 2 == 1 { solution.in_style(number) } else { solution };
        solution.keep(&number.to_string());
        let drawn = DRAWN_TESTS.map(|names| pick(seed, names, names.split(' '))).join(" ");
        let ended =
            solution.test(&format!("{TESTS} {drawn} --seed {number} -j 1 --verdict-only --message-format json"));
        // raftlab does not recognise these timers.
        let hides_timer = ["= \"flag\"", "= \"ticks\""].iter().any(|value| choices.contains(value));
        let blind = serde_json::json!(Vec::from_iter(hides_timer.then_some("timer rule")));
        if ended.code != Some(0) || ended.json_of("summary")[0]["rules_not_watched"] != blind {
            failures.push(format!("DESIGNS={number}..{}\n{}", number + 1, ended.stderr));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn another_style_hides_no_mistake() {
    let solution = Solution::new().with_bug(include_str!("../../labs/go/bugs/votes-twice.patch")).in_style(1);
    let source = std::fs::read_to_string(solution.0.path("src/raft/raft.go")).expect("it is text");
    assert!(["votedForSeen int", "assign_", " struct{ "].iter().all(|change| source.contains(change)), "{source}");
    solution
        .run(&["test", "many-elections", "-n", "3"])
        .says(1, &["a second vote in one term", "--> src/raft/election.go:75"]);
}

#[test]
fn drawn_services_get_no_error() {
    assert_services_pass(&std::env::var("DESIGNS").unwrap_or_else(|_| "0..4".to_owned()));
}

#[test]
#[ignore = "sweep"]
fn sweep_more_services() {
    assert_services_pass("4..60");
}

fn assert_services_pass(seeds: &str) {
    let mut failures = Vec::new();
    for number in range(seeds) {
        let solution = Solution::with_drawn_services(Seed(number));
        solution.keep(&number.to_string());
        let tests = SERVICE_TESTS[number as usize % SERVICE_TESTS.len()];
        let ended = solution.test(&format!("{tests} --seed {number} -j 1 --verdict-only"));
        if ended.code != Some(0) {
            failures.push(format!("DESIGNS={number}..{}\n{}", number + 1, ended.stderr));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
