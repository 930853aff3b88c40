//! Raft leaves many decisions open, and raftlab's rules must not depend on those of the reference. Several correct
//! variants must therefore pass every test. None of them is derived from the reference.
//!
//! Each variant plays a few iterations here. `variants/variants.rs` describes how to play many.

use std::ops::RangeInclusive;

use raftlab::api::{ServiceKind, Submission};
use raftlab::base::Seed;
use raftlab::lab::{Edition, Lab, Test};
use raftlab::runner::{Player, play};

use crate::variant as student;

/// The tests that a variant need not pass, and why.
const EXCLUDED: [(&str, &str, &str); 2] = [
    (
        "one-entry",
        "2C/figure8-unreliable",
        "some hundred entries must be found and replaced within ten seconds, while two thirds of the replies come \
         late: this test is why the course asks for more than one step per round trip",
    ),
    ("sends-twice", "2B/rpc-bytes", "the course asks that no command is sent twice"),
];

/// Runs that once revealed an error, each with a description of the error.
const PINNED: [(&str, &str, u64, &str); 4] = [
    (
        "hesitant",
        "2X/timer-ties",
        0x3811_f649_785c_99b7,
        "an election timer ended while the leader's first message waited for its handler: the rule about stable \
         leaders took it for heard",
    ),
    (
        "answers",
        "2X/tails-and-heartbeats",
        0xcb5d_22d7_ce78_6306,
        "two replies arrived at one instant, and each of them was answered: the rule about heartbeats excused one",
    ),
    ("hesitant", "2A/many-elections", 0x2a83_0ea2_ae3d_789d, "the same"),
    (
        "pre-vote",
        "2A/re-election",
        0x684b_7a26_f131_6e24,
        "the variant counted a pre-vote of an earlier term, and campaigned against the leader it had just elected",
    ),
];

fn submission(variant: &str) -> Submission {
    student::VARIANTS.into_iter().find(|(name, _)| *name == variant).expect("there is such a variant").1
}

/// Returns whether a variant plays this test. Most variants have no service. Those with a service only play its tests.
fn plays(submission: &Submission, test: &Test) -> bool {
    match test.service() {
        Some(service) => submission.has(service),
        None => !ServiceKind::ALL.into_iter().any(|service| submission.has(service)),
    }
}

#[track_caller]
fn passes(variant: &str) {
    passes_iterations(variant, 1..=2);
}

#[track_caller]
fn passes_iterations(variant: &str, iterations: RangeInclusive<u64>) {
    let lab = Lab::course(Edition::To2023);
    let submission = submission(variant);
    for test in lab.tests().filter(|test| plays(&submission, test)) {
        if EXCLUDED.iter().any(|(name, path, _)| *name == variant && *path == test.path()) {
            continue;
        }
        for iteration in iterations.clone() {
            let seed = Seed(0x5eed).of_run(&test.info.name, iteration);
            let run = play(test, Player::of(submission), seed, None, None);
            assert!(run.outcome.passed(), "{variant}, {}, {seed}: {:?}", test.path(), run.outcome);
            assert_eq!(run.also, [], "{variant}, {}, {seed}: warnings are false alarms, too", test.path());
        }
    }
}

#[test]
#[ignore = "slow"]
fn plain() {
    passes("plain");
}

#[test]
#[ignore = "slow"]
fn pre_vote() {
    passes("pre-vote");
}

#[test]
#[ignore = "slow"]
fn one_entry() {
    passes("one-entry");
}

#[test]
#[ignore = "slow"]
fn slow() {
    passes("slow");
}

#[test]
#[ignore = "slow"]
fn pipelined() {
    passes("pipelined");
}

#[test]
#[ignore = "slow"]
fn hesitant() {
    passes("hesitant");
}

#[test]
#[ignore = "slow"]
fn check_quorum() {
    passes("check-quorum");
}

#[test]
#[ignore = "slow"]
fn sends_first() {
    passes("sends-first");
}

#[test]
#[ignore = "slow"]
fn slow_elections() {
    passes("slow-elections");
}

#[test]
#[ignore = "slow"]
fn sends_twice() {
    passes("sends-twice");
}

#[test]
#[ignore = "slow"]
fn clockwork() {
    passes("clockwork");
}

#[test]
#[ignore = "slow"]
fn answers() {
    passes("answers");
}

#[test]
#[ignore = "slow"]
fn asks_again() {
    passes("asks-again");
}

#[test]
#[ignore = "slow"]
fn reinstalls() {
    passes("reinstalls");
}

#[test]
#[ignore = "slow"]
fn pieces() {
    passes("pieces");
}

#[test]
#[ignore = "slow"]
fn patient_clerk() {
    passes("patient-clerk");
}

#[test]
#[ignore = "slow"]
fn thrifty_controller() {
    passes("thrifty-controller");
}

#[test]
#[ignore = "slow"]
fn pulls_shards() {
    passes("pulls-shards");
}

#[test]
#[ignore = "slow"]
fn pushes_shards() {
    passes("pushes-shards");
}

#[test]
#[ignore = "slow"]
fn stops_shards_early() {
    passes("stops-shards-early");
}

#[test]
#[ignore = "slow"]
fn waits_for_controller() {
    passes("waits-for-controller");
}

#[test]
#[ignore = "slow"]
fn saves_commit() {
    passes("saves-commit");
}

#[test]
#[ignore = "sweep"]
fn sweep_more_seeds() {
    for (variant, _) in student::VARIANTS {
        passes_iterations(variant, 3..=6);
    }
}

#[test]
#[ignore = "slow"]
fn variants_pass_all_pinned_runs() {
    let lab = Lab::course(Edition::To2023);
    for (variant, path, seed, what) in PINNED {
        let test = lab.tests().find(|test| test.path() == path).expect("the test is there");
        let run = play(test, Player::of(submission(variant)), Seed(seed), None, None);
        assert!(run.outcome.passed(), "{variant}, {path}, {seed:#x}, {what}: {:?}", run.outcome);
    }
}

#[test]
fn excluded_tests_exist() {
    let lab = Lab::course(Edition::To2023);
    for (variant, path, _) in EXCLUDED {
        assert!(student::VARIANTS.iter().any(|(name, _)| *name == variant), "{variant}");
        assert!(lab.tests().any(|test| test.path() == path), "{path}");
    }
}
