//! The shard controller of labs 4A and 4X. The reference passes, and wrong controllers are caught, even without rules.
//!
//! The wrong controllers are in `tests/fixtures/impostors`. To run these tests alone, run `cargo build --example impostors`
//! first. `tests/rules.rs` shows which rules they break.

use crate::common;
use crate::common::Bench;

const QUIET: [&str; 3] = ["--traces", "none", "--no-progress"];

fn test(bench: &Bench, arguments: &[&str]) -> common::Ended {
    bench.run(&[&["test"], arguments, &QUIET].concat())
}

#[test]
fn correct_controllers_pass() {
    for bench in [Bench::new(), Bench::impostor("controller-honest")] {
        test(&bench, &["4A", "4X", "-k", "controller", "-n", "15"]).says(0, &["120 runs passed, 0 failed"]);
    }
}

#[test]
fn same_seed_gives_the_same_run() {
    test(&Bench::new(), &["4A", "4X", "-k", "controller", "-n", "3", "--check-determinism"])
        .says(0, &["24 runs passed, 0 failed"]);
}

#[test]
fn later_editions_call_the_part_5a() {
    let ended = test(&Bench::new(), &["TestMulti5A", "-n", "1", "--edition", "2024"]);
    ended.says(0, &["5A/controller-multi", "1 run passed"]);
}

#[test]
fn missing_controller_is_reported_with_instructions() {
    let told = ["4A/controller-basic tests a shard controller, but this implementation has none", "with_controller("];
    test(&Bench::impostor("kv-honest"), &["4A", "-n", "1"]).says(2, &told);
    test(&Bench::impostor("kv-honest"), &["all", "-k", "4A|3A/kv-basic", "-n", "1"]).says(0, &["1 run passed"]);
}

/// Asserts that the controller fails a check of the course when no rules are active.
#[track_caller]
fn fails(controller: &'static str, name: &str, check: &str, evidence: &str) {
    let ended = test(&Bench::impostor(controller), &[name, "-n", "1", "--rules", "none", "-v"]);
    ended.says(1, &["FAILED", check, evidence]);
}

#[test]
fn course_checks_find_mistakes_without_rules() {
    fails("controller-feeds-the-first", "4A/controller-basic", "balance", "group 1 has 10 shards and group 2 has 0");
    fails("controller-deals-anew", "4A/controller-minimal", "kept shards", "4 are enough");
    fails("controller-draws-groups", "4A/controller-multi", "same configuration", "a Query returned configuration");
    let test = "4X/controller-deposed-queries";
    fails("controller-answers-from-memory", test, "same configuration", "a Query returned configuration 0");
    fails("controller-repeats-changes", "4X/controller-late-copies", "groups", "has the groups [1, 101]; expected [1]");
}

#[test]
fn duplicate_change_is_reported() {
    let ended = test(&Bench::impostor("controller-repeats-changes"), &["controller-late-copies", "-n", "1", "-v"]);
    ended.says(1, &["VIOLATED", "configuration order", "is the result of"]);
}
