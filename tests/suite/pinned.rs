//! The reference must pass the runs that once revealed an error.

use std::collections::BTreeSet;
use std::path::Path;

use raftlab::api::Submission;
use raftlab::base::Seed;
use raftlab::lab::{Edition, Lab};
use raftlab::runner::{Player, play};
use serde::Deserialize;

use crate::controller;
use crate::reference_kv as kv;
use crate::reference_raft as raft;
use crate::reference_shardkv as shardkv;

/// The content of `tests/fixtures/pinned.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Pinned {
    run: Vec<Run>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Run {
    /// The test's path.
    test: String,
    seed: String,
    /// The error that the run revealed.
    what: String,
}

fn pinned() -> Vec<Run> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/pinned.toml");
    let text = std::fs::read_to_string(path).expect("it can be read");
    toml::from_str::<Pinned>(&text).expect("it has the expected form").run
}

#[test]
fn reference_passes_all_pinned_runs() {
    let lab = Lab::course(Edition::To2023);
    for Run { test: path, seed, what } in pinned() {
        let test = lab.tests().find(|test| test.path() == path).unwrap_or_else(|| panic!("{path} is no test"));
        let seed: Seed = seed.parse().unwrap_or_else(|error| panic!("{path}: {seed} is no seed: {error}"));
        let submission = Submission::raft(raft::make)
            .with_kv(kv::make_server, kv::make_clerk)
            .with_controller(controller::make_server, controller::make_clerk)
            .with_shards(shardkv::make_server, shardkv::make_clerk);
        let run = play(test, Player::of(submission), seed, None, None);
        assert!(run.outcome.passed(), "{path} {seed}, {what}: {:?}", run.outcome);
    }
}

#[test]
fn pinned_runs_are_unique_and_described() {
    let mut seen = BTreeSet::new();
    for Run { test, seed, what } in pinned() {
        assert!(!what.trim().is_empty(), "{test} {seed} does not say what it was");
        assert!(seen.insert((test.clone(), seed.clone())), "{test} {seed} appears twice");
    }
    assert!(seen.len() >= 4, "seeds are only added, and never removed");
}
