//! Reports on a Rust service begin in the function with its bug, however the service spells its writes.

use std::collections::BTreeMap;
use std::fs;

use serde::Deserialize;

use super::probes::first_function;
use crate::common::Ended;
use crate::crates::Crate;

const SERVICE: &str = include_str!("store.rs.txt");
const MAIN: &str = "mod raft;\nmod store;\nfn main() -> std::process::ExitCode {\n\
    let submission = raftlab::api::Submission::raft(raft::make).with_kv(store::start_store, store::new_client);\n\
    raftlab::cli::main_of(\"store\", submission)\n}\n";

#[derive(Deserialize)]
struct Plants {
    appends: Vec<String>,
    bugs: BTreeMap<String, Bug>,
}

#[derive(Deserialize)]
struct Bug {
    parts: String,
    functions: Vec<String>,
    edits: Vec<[String; 2]>,
}

fn plants() -> Plants {
    toml::from_str(include_str!("store.toml")).expect("it lists bugs")
}

fn store(name: &'static str) -> Crate {
    let own = Crate::new(name, &["--solution"]);
    own.types("rm -r src/kv src/controller src/shardkv").says(0, &[]);
    fs::write(own.path("src/main.rs"), MAIN).unwrap();
    own
}

/// Runs a command on the service with a bug, and with one of the ways to append.
fn run(own: &Crate, plants: &Plants, (bug, append): (&str, usize), command: &str) -> Ended {
    let mut text = SERVICE.replace(&plants.appends[0], &plants.appends[append]);
    for [from, to] in &plants.bugs[bug].edits {
        assert_eq!(text.matches(from).count(), 1, "{bug}: {from}");
        text = text.replace(from, to);
    }
    fs::write(own.path("src/store.rs"), text).unwrap();
    own.raftlab(command)
}

fn begins_right(ended: &Ended, bug: &Bug) -> bool {
    ended.code == Some(1) && first_function(ended).is_some_and(|first| bug.functions.iter().any(|own| own == first))
}

#[test]
#[ignore = "builds a crate"]
fn bugs_of_a_service_lead_to_their_lines() {
    let (own, plants) = (store("store"), plants());
    for (append, (bug, test)) in [
        ("numbers-each-retry", "kv-one-key"),
        ("starts-without-its-snapshot", "kv-snapshot-recover"),
        ("repeats-the-last-write", "kv-one-key"),
        ("clerks-share-an-id", "kv-one-key"),
    ]
    .into_iter()
    .enumerate()
    {
        let ended = run(&own, &plants, (bug, append), &format!("test {test} -n 2 --fail-fast --stop-at-error"));
        assert!(begins_right(&ended, &plants.bugs[bug]), "{bug}:\n{}", ended.stderr);
    }
}

/// `BUGS=NAME,NAME` chooses some bugs.
#[test]
#[ignore = "sweep"]
fn sweep_bugs_of_a_service_in_each_spelling() {
    let (own, plants) = (store("stores").optimised(), plants());
    let chosen = std::env::var("BUGS").unwrap_or_default();
    let mut misses = String::new();
    for (name, bug) in plants.bugs.iter().filter(|(name, _)| chosen.is_empty() || chosen.contains(*name)) {
        for append in 0..plants.appends.len() {
            let ended = run(&own, &plants, (name, append), &format!("check {} --fail-fast", bug.parts));
            if !begins_right(&ended, bug) {
                misses += &format!("{name} with spelling {append}:\n{}\n", ended.stderr);
            }
        }
    }
    assert!(misses.is_empty(), "{misses}");
}
