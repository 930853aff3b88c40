//! A student's way from an empty folder to a passing 4B. The tests run `raftlab new`, compile the new crate with
//! cargo, and check the commands in its README.
//!
//! The patches in `tests/fixtures/student` write a Raft and a service into the skeleton, part by part. They may have to change
//! when the skeleton changes.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use diffy::patch_set::{FileOperation, ParseOptions, PatchSet};

use crate::common::{self, Bench};
use crate::crates::Crate;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// The parts of the labs, each with the patch that implements it.
const PARTS: [(&str, &str); 8] = [
    ("2A", include_str!("../fixtures/student/2A.patch")),
    ("2B", include_str!("../fixtures/student/2B.patch")),
    ("2C", include_str!("../fixtures/student/2C.patch")),
    ("2D", include_str!("../fixtures/student/2D.patch")),
    ("3A", include_str!("../fixtures/student/3A.patch")),
    ("3B", include_str!("../fixtures/student/3B.patch")),
    ("4A", include_str!("../fixtures/student/4A.patch")),
    ("4B", include_str!("../fixtures/student/4B.patch")),
];

impl Crate {
    /// Asserts that the code is formatted, and that clippy has no warnings.
    fn is_tidy(&self) {
        if common::installed("rustfmt", "rustfmt") {
            self.types("cargo fmt --check").says(0, &[]);
        }
        if common::installed("cargo-clippy", "clippy") {
            self.types("cargo clippy --quiet --release --all-targets -- -D warnings").says(0, &[]);
        }
    }

    fn apply(&self, patch: &str) {
        for change in PatchSet::parse(patch, ParseOptions::unidiff()) {
            let change = change.expect("it is a unified diff");
            let FileOperation::Modify { original, .. } = change.operation() else { panic!("a file is changed") };
            let file = self.path(original.strip_prefix("a/").expect("paths begin so"));
            let text = fs::read_to_string(&file).expect("it is in the skeleton");
            let changed = diffy::apply(&text, change.patch().as_text().expect("it is text"))
                .unwrap_or_else(|error| panic!("{original} has changed, so tests/fixtures/student must: {error}"));
            fs::write(&file, changed).expect("it can be written");
        }
    }
}

#[test]
#[ignore = "builds a crate"]
fn new_crate_says_what_to_write_first() {
    let student = Crate::new("my-raft", &[]);
    student.is_tidy();
    locks_what_raftlab_locks(&student);
    let tests = student.types("cargo test --quiet --release");
    tests.says(0, &[]);
    assert!(tests.text().contains("2 passed; 0 failed; 15 ignored"), "{}", tests.text());
    let ended = student.raftlab("test 2A");
    ended.says(1, &["\nnot written yet: ", "2A: draw a random duration", "300 runs: 0 passed, 300 failed"]);
    let place = ended.stderr.lines().find_map(|line| line.trim().strip_prefix("--> src/raft/state.rs:"));
    let line: usize = place.and_then(|place| place.split(',').next()?.parse().ok()).expect("the place is named");
    let source = fs::read_to_string(student.path("src/raft/state.rs")).expect("it is there");
    assert_eq!(source.lines().nth(line - 1).map(str::trim), Some("todo!("));
    let (reports, summary) = ended.stderr.split_once("Found 1 problem.").expect("the summary counts it");
    let mentions = [reports, summary].map(|text| text.matches("not written yet").count());
    assert_eq!(mentions, [1, 0], "it has one report:\n{}", ended.stderr);
    for readme in [student.path("README.md"), Path::new(ROOT).join("docs/reference/rust.md")] {
        shows_what_is_printed(&fs::read_to_string(readme).expect("it is there"), &ended.stderr);
    }
    let again = student.raftlab("replay 2A/initial-election --iteration 1");
    again.says(1, &["not written yet", "src/raft/state.rs:"]);
}

/// Asserts that the crate locks the same versions of all packages as raftlab itself.
#[track_caller]
fn locks_what_raftlab_locks(student: &Crate) {
    let packages = |path: &Path| {
        let lock: toml::Table = fs::read_to_string(path).expect("it is there").parse().expect("it is TOML");
        let packages = lock["package"].as_array().expect("there are packages").clone();
        let named = |package: &toml::Value| format!("{} {}", package["name"], package["version"]);
        packages.iter().map(named).collect::<BTreeSet<String>>()
    };
    let own = packages(&Path::new(ROOT).join("Cargo.lock"));
    let others: Vec<String> = packages(&student.path("Cargo.lock")).difference(&own).cloned().collect();
    assert_eq!(others, [format!("\"{}\" \"0.1.0\"", student.name)]);
}

/// Asserts that the failure in a README matches what raftlab prints. `…` stands for the omitted end of a line.
#[track_caller]
fn shows_what_is_printed(readme: &str, printed: &str) {
    let sample = readme.lines().skip_while(|line| !line.starts_with("    not written yet: "));
    let sample: Vec<&str> = sample.map_while(|line| line.strip_prefix("    ")).collect();
    assert_eq!(sample.len(), 5, "it shows a failure: {sample:?}");
    let first = printed.lines().position(|line| line.starts_with("not written yet: ")).expect("it is printed");
    for (shown, line) in sample.iter().zip(printed.lines().skip(first)) {
        let is_so = shown.strip_suffix('…').map_or(line == *shown, |begin| line.starts_with(begin));
        assert!(is_so, "the README has {shown:?}, and this is printed: {line:?}");
    }
}

#[test]
#[ignore = "builds a crate"]
fn each_part_passes_once_it_is_written() {
    let student = Crate::new("step-by-step", &[]).optimised();
    for (number, (part, patch)) in PARTS.iter().enumerate() {
        student.apply(patch);
        // This Raft always saves its whole log, so the tests of 3A with many clients take long.
        let tests =
            if *part == "3A" { "kv-speed kv-one-key kv-one-partition kv-restarts-partitions-unreliable" } else { part };
        student.raftlab(&format!("test {tests} -n 1 --verdict-only --traces none")).says(0, &["0 failed"]);
        if let Some((next, _)) = PARTS.get(number + 1) {
            let folder = match *next {
                "4A" => "controller",
                "4B" => "shardkv",
                part if part.starts_with('3') => "kv",
                _ => "raft",
            };
            let ended = student.raftlab(&format!("test {next} -n 1 --traces none"));
            ended.says(1, &["not written yet", &format!(" {next}: "), &format!("--> src/{folder}/")]);
        }
    }
    student.is_tidy();
    let ended = student.raftlab("test 2A 2B 2C 2D 2X kv-snapshot-rpc -n 1 --verdict-only --traces none");
    ended.says(0, &["0 failed"]);
    assert!(!ended.stderr.contains("could not check"), "all rules watch:\n{}", ended.stderr);
    every_command_works(&student);
}

/// Runs the commands in the crate's README, except for long campaigns.
#[track_caller]
fn every_command_works(student: &Crate) {
    let readme = fs::read_to_string(student.path("README.md")).expect("there is one");
    let commands: Vec<&str> = readme
        .lines()
        .filter(|line| line.starts_with("    "))
        .map(str::trim)
        .filter(|line| line.starts_with("cargo ") || line.starts_with("raftlab "))
        .collect();
    assert!(commands.len() > 2, "{commands:?}");
    for command in commands {
        if command.starts_with("cargo clippy") || command.starts_with("cargo doc") {
            // `is_tidy` runs clippy, and the lints of CI make raftlab's documentation.
            continue;
        }
        let command = match command.split_once(" -n ") {
            // Long campaigns mostly repeat other tests, so this only checks that their parts exist.
            Some((campaign, _)) => campaign.replace(" test ", " list "),
            None => command.to_owned(),
        };
        let shortened = match command.split(' ').collect::<Vec<_>>()[..] {
            ["raftlab", "test" | "check", ..] => " -n 1 --verdict-only",
            // Its tests of the parts only differ in the name that they pass to raftlab.
            ["cargo", "test", ..] => " -- --skip part_2c --skip part_2d --skip part_3 --skip part_4",
            _ => "",
        };
        student.types(&format!("{command}{shortened}")).says(0, &[]);
    }
}

#[test]
#[ignore = "builds a crate"]
fn solution_passes_and_its_readme_commands_work() {
    let solution = Crate::new("solution", &["--solution"]);
    solution.is_tidy();
    solution.raftlab("test 2A 2B kv-one-key 4A shards-static -n 1 --verdict-only --traces none").says(0, &["0 failed"]);
    every_command_works(&solution);
    debug_assertions_are_checked(&solution);
}

fn debug_assertions_are_checked(solution: &Crate) {
    let edit = |file: &str, from: &str, to: &str| {
        let text = fs::read_to_string(solution.path(file)).unwrap();
        assert!(text.contains(from), "{file} lacks {from}");
        fs::write(solution.path(file), text.replace(from, to)).unwrap();
    };
    let test = "test initial-election -n 1 --verdict-only --traces none";
    let campaign = "state.current_term += 1;";
    edit("src/raft/election.rs", campaign, &format!("{campaign} debug_assert!(false, \"my invariant\");"));
    solution.raftlab(test).says(1, &["my invariant"]);
    edit("Cargo.toml", "debug-assertions = true\n", "");
    solution.raftlab(test).says(0, &["this build skips every `debug_assert!`"]);
}

#[test]
#[ignore = "builds a crate"]
fn submission_for_an_earlier_release_passes() {
    let student = Crate::new("earlier", &[]);
    fs::remove_dir_all(student.path("src")).expect("it is there");
    common::copy_all(&Path::new(ROOT).join("tests/fixtures/stored/submission"), &student.path(""));
    student.raftlab("test 2D kv-one-key 4A shards-static -n 1 --traces none").says(0, &["12 runs passed"]);
}

mod bad_input {
    use super::*;

    #[test]
    fn existing_files_are_not_overwritten() {
        let bench = Bench::new();
        bench.write("notes.txt", "mine");
        bench.run(&["new", "."]).says(2, &[". is not empty", "name a new directory"]);
        bench.run(&["new", "notes.txt"]).says(2, &["notes.txt is not a directory"]);
        bench.run(&["new", "notes.txt/my-raft"]).says(2, &["notes.txt/my-raft is not a directory"]);
        assert_eq!(fs::read_to_string(bench.path("notes.txt")).expect("it is still there"), "mine");
    }

    #[test]
    fn crate_can_be_created_in_an_empty_folder() {
        let bench = Bench::new();
        fs::create_dir(bench.path("empty")).expect("it can be made");
        bench
            .shell(&format!("cd empty && $PROGRAM new . --raftlab '{ROOT}'"))
            .says(0, &["created .: crate `empty`", &format!("It depends on the raftlab in {ROOT}"), "git = \"URL\""]);
        assert!(bench.path("empty/src/raft/mod.rs").is_file());
        let manifest = fs::read_to_string(bench.path("empty/Cargo.toml")).expect("it is there");
        assert!(manifest.contains(&format!("raftlab = {{ path = \"{ROOT}\" }}")), "{manifest}");
    }

    #[test]
    fn crate_name_is_made_valid_or_rejected() {
        let bench = Bench::new();
        bench.run(&["new", "6.824"]).says(0, &["created 6.824: crate `raft-6-824`"]);
        bench.run(&["new", "some where/My Raft"]).says(0, &["crate `my-raft`", "cd 'some where/My Raft'", "test 2A"]);
        bench
            .run(&["new", "筏"])
            .says(2, &["a crate cannot have the name of the directory 筏", "use only letters from a to z"]);
        assert!(!bench.path("筏").exists());
        bench.run(&["new"]).says(2, &["<DIR>"]);
    }

    #[test]
    fn folder_without_raftlab_is_reported() {
        let bench = Bench::new();
        bench.run(&["new", "x", "--raftlab", "nowhere"]).says(2, &["--raftlab nowhere: there is no raftlab here"]);
        bench.write("Cargo.toml", "[package]\nname = \"other\"\n");
        bench.run(&["new", "x", "--raftlab", "."]).says(2, &["--raftlab .: this is `other`, not raftlab"]);
        bench.write("Cargo.toml", "[package]\nname = \"raftlab\"\nversion = \"99.0.0\"\n");
        bench.run(&["new", "y", "--raftlab", "."]).says(0, &["warning: this is raftlab", "holds version 99.0.0"]);
        bench.write("Cargo.toml", "[package");
        bench.run(&["new", "x", "--raftlab", "."]).says(2, &["is not valid TOML"]);
        assert!(!bench.path("x").exists());
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn unwritable_folder_is_reported() {
        let bench = Bench::new();
        // Not even root can create a folder here.
        let ended = bench.run(&["new", "/proc/my-raft"]);
        ended.says(3, &["cannot create /proc/my-raft"]);
    }
}
