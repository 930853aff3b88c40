//! The sharded key/value service of labs 4B and 4X. `tests/suite/rules.rs` shows which implementations break its rules, and
//! `tests/suite/variants.rs` plays other correct ones.

use crate::common;
use crate::common::Bench;

const QUIET: [&str; 3] = ["--traces", "none", "--no-progress"];

fn test(bench: &Bench, arguments: &[&str]) -> common::Ended {
    bench.run(&[&["test"], arguments, &QUIET].concat())
}

#[test]
#[ignore = "slow"]
fn reference_passes_with_reproducible_runs() {
    let ended = test(&Bench::new(), &["4B", "4X", "-k", "shards", "-n", "2", "--check-determinism"]);
    ended.says(0, &["38 runs passed, 0 failed", "rules: no findings"]);
}

#[test]
fn later_editions_call_the_part_5b() {
    let ended = test(&Bench::new(), &["TestStaticShards5B", "-n", "1", "--edition", "2024"]);
    ended.says(0, &["5B/shards-static", "1 run passed"]);
}

#[test]
fn missing_sharded_service_is_reported_with_instructions() {
    let told = ["4B/shards-static tests a sharded key/value service, but this implementation has none", "with_shards("];
    test(&Bench::impostor("controller-honest"), &["4B", "-n", "1"]).says(2, &told);
}
