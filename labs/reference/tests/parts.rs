//! The course's parts, a few times each: `cargo test --release`. `raftlab test 2A` plays
//! them more often, and shows more.

use std::process::Command;

/// This crate's program: raftlab's command line on the Raft in it.
const PROGRAM: &str = env!(concat!("CARGO_BIN_EXE_", env!("CARGO_PKG_NAME")));

const ITERATIONS: &str = "10";

#[test]
fn part_2a_passes() {
    passes("2A");
}

#[test]
fn part_2b_passes() {
    passes("2B");
}

#[test]
fn part_2c_passes() {
    passes("2C");
}

#[test]
fn part_2d_passes() {
    passes("2D");
}

#[test]
fn part_3a_passes() {
    passes("3A");
}

#[test]
fn part_3b_passes() {
    passes("3B");
}

#[test]
fn part_4a_passes() {
    passes("4A");
}

#[test]
fn part_4b_passes() {
    passes("4B");
}

/// Plays a part. Runs that fail leave their traces in raftlab-runs.
fn passes(part: &str) {
    let options = ["--iterations", ITERATIONS, "--traces", "failed", "--no-progress"];
    let ended = Command::new(PROGRAM).args(["test", part]).args(options).output().expect("it can be started");
    assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
}
