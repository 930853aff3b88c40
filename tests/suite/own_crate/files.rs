//! The gate and the probes agree with cargo on which files make up a crate.

use std::fs;

use super::built::{FAST_HEARTBEATS, RAFT, edit, ticker, with_ticker};
use super::probes::assert_begins_in;
use crate::common::three_uses::COMMIT;
use crate::common::{CARGO_LAYOUTS, Ended};
use crate::crates::Crate;

const GATE: &str = "gate initial-election -n 2 --search-budget 0s --verdict-only";

fn write(own: &Crate, file: &str, text: &str) {
    let file = own.path(file);
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(file, text).unwrap();
}

/// Commits all files, and returns the words with which the gate chooses this commit.
fn commit(own: &Crate) -> String {
    let ended = own.types(&format!("git init -qb main && {COMMIT} && git rev-parse --short HEAD"));
    ended.says(0, &[]);
    format!("comparing with {}", ended.text().trim())
}

/// Adds a local library with one constant. `Crate::new` has moved the other dependencies to another table.
fn add_library(own: &Crate, name: &str, folder: &str, heartbeat_ms: u64) {
    write(own, &format!("{folder}/Cargo.toml"), &format!("package = {{ name = '{name}', edition = '2024' }}"));
    write(own, &format!("{folder}/src/lib.rs"), &format!("pub const MS: u64 = {heartbeat_ms};"));
    edit(own, ["Cargo.toml", "[workspace]", &format!("[dependencies.{name}]\npath = '{folder}'\n[workspace]")]);
}

#[test]
#[ignore = "builds a crate"]
fn gate_looks_past_differences_that_are_not_code() {
    let own = ticker("unchanged");
    write(&own, "tools/plot.rs", "fn main() {}");
    let correct = commit(&own);
    edit(&own, FAST_HEARTBEATS);
    commit(&own);
    // These are more commits than the gate examines.
    own.types(&format!("for n in $(seq 31); do echo \"const N$n: u8 = 0;\" >>tools/plot.rs; {COMMIT}; done"))
        .says(0, &[]);
    edit(&own, [RAFT, "const HEARTBEAT_MS", "/// A doc comment.\n// A comment.\nconst HEARTBEAT_MS"]);
    edit(&own, ["Cargo.toml", "publish = false", "publish = false # A comment.\ndescription = 'My Raft'"]);
    commit(&own);

    edit(&own, ["src/main.rs", "mod raft;", "mod raft;\n#[cfg(test)]\nmod tests {}"]);
    write(&own, "tests/parts.rs", "#[test] fn other() {}");
    write(&own, "src/unused.rs", "fn unused() {}");
    own.types("sed -i 's/$/\\r/' src/*.rs Cargo.toml").says(0, &[]);
    own.raftlab(GATE).says(1, &[&correct, "too many heartbeats"]);
    // The build has pruned the lock file.
    own.types("git diff --quiet Cargo.lock").says(1, &[]);
}

#[test]
#[ignore = "builds a crate"]
fn gate_shares_the_files_that_no_commit_contains() {
    let own = ticker("shared");
    add_library(&own, "beside", "../beside", 10);
    add_library(&own, "ignored", "vendor/ignored", 10);
    add_library(&own, "submodule", "submodule", 10);
    own.types(&format!("cd submodule && git init -q && {COMMIT}")).says(0, &[]);
    write(&own, "../outside.txt", "5");
    write(&own, "src/secret.txt", "5");
    write(&own, ".gitignore", "/raftlab-runs\n/vendor\nsecret.txt\n");
    let sum = "beside::MS + ignored::MS + submodule::MS + include!(\"../../outside.txt\") + include!(\"secret.txt\")";
    edit(&own, [RAFT, "HEARTBEAT_MS: u64 = 110", &format!("HEARTBEAT_MS: u64 = {sum}")]);
    commit(&own);

    let ended = own.raftlab(&format!("{GATE} --against HEAD"));
    ended.says(0, &["Both sides are the same program", "/beside as it is now", "/submodule as it is now"]);
    assert!(!ended.stderr.contains("does not compile"), "{}", ended.stderr);
}

#[test]
#[ignore = "builds a crate"]
fn gate_sees_changes_of_libraries_data_and_features() {
    let own = ticker("changed");
    add_library(&own, "inside", "libs/inside", 110);
    write(&own, "less.txt", "0");
    edit(&own, ["Cargo.toml", "[workspace]", "[features]\ndefault = []\nfast = []\n[workspace]"]);
    let interval = "if cfg!(feature = \"fast\") { 40 } else { inside::MS - include!(\"../less.txt\") }";
    edit(&own, [RAFT, "HEARTBEAT_MS: u64 = 110", &format!("HEARTBEAT_MS: u64 = {interval}")]);
    let correct = commit(&own);
    for regression in [
        ["libs/inside/src/lib.rs", "110", "40"],
        ["less.txt", "0", "70"],
        ["Cargo.toml", "= []\nfast", "= ['fast']\nfast"],
    ] {
        edit(&own, regression);
        own.raftlab(GATE).says(1, &[&correct, "too many heartbeats"]);
        own.types("git checkout -q .").says(0, &[]);
    }
}

/// Returns the report on a planted bug.
fn report_of_bug(own: &Crate, variables: &str) -> Ended {
    let patch = concat!(env!("CARGO_MANIFEST_DIR"), "/benches/mutants/ticker/follower-takes-leader-commit.patch");
    let raft = "$(find . -name raft.rs)";
    let test = "raftlab test basic-agree -n 1 --stop-at-error";
    own.types(&format!("patch --silent {raft} '{patch}' && {variables} {test}"))
}

#[test]
#[ignore = "builds a crate"]
fn probes_work_in_a_library_whose_adapter_is_an_example() {
    let own = with_ticker(Crate::with_dependency("library", "dev-dependencies", "raftlab"));
    own.types("mkdir examples && mv src examples/adapter").says(0, &[]);
    write(&own, "src/lib.rs", "pub fn interval() -> u64 {\n    let ms = 110;\n    ms\n}\n");
    edit(&own, ["examples/adapter/raft.rs", "from_millis(HEARTBEAT_MS)", "from_millis(library::interval())"]);
    assert_begins_in(&report_of_bug(&own, ""), "append_entries");
}

#[test]
#[ignore = "builds a crate"]
fn renamed_raftlab_works_with_each_layout_of_cargo() {
    const FIRST_BUILD: &str = "the first build takes some minutes";
    for layout in CARGO_LAYOUTS {
        let own = with_ticker(Crate::with_dependency("renamed", "dependencies", "the-lab"));
        own.types("sed -i 's/raftlab::/the_lab::/g' src/*.rs").says(0, &[]);
        let correct = commit(&own);
        let first = report_of_bug(&own, layout);
        first.says(1, &[FIRST_BUILD]);
        assert_begins_in(&first, "append_entries");

        let gate = own.types(&format!("{layout} raftlab gate basic-agree -n 1 --search-budget 0s --verdict-only"));
        gate.says(1, &[&correct, "The gate fails"]);
        assert!(!gate.stderr.contains(FIRST_BUILD), "{}", gate.stderr);
    }
}

#[test]
#[ignore = "builds a crate"]
fn new_crates_use_all_their_dependencies() {
    for options in [&[][..], &["--solution"], &["--adapter=rust"]] {
        let own = Crate::new("used", options);
        // Cargo's warning about unused dependencies is based on this lint.
        own.types("cargo rustc --quiet --profile check --bin used -- -D unused-crate-dependencies").says(0, &[]);
    }
}
