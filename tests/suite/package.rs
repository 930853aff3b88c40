//! The published package must contain everything from which raftlab is built.
//!
//! Cargo leaves a folder with its own manifest out of a package, even if the compiler needs sources from there.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

#[test]
fn package_contains_all_required_files() {
    let listed = listed();
    let mut needed = BTreeSet::from(["Cargo.toml".to_owned(), "README.md".to_owned()]);
    for folder in [
        "src",
        "labs/reference",
        "labs/skeleton",
        "tests/fixtures/impostors",
        "tests/fixtures/ticker",
        "tests/fixtures/variants",
    ] {
        collect(folder, &mut needed);
    }
    needed.extend(
        ["2A", "2B", "2C", "2D", "2X", "3A", "3B", "3X", "4A", "4B", "4X"].map(|part| format!("labs/{part}.toml")),
    );
    let missing: Vec<&String> = needed.difference(&listed).collect();
    assert!(missing.is_empty(), "not in the package: {missing:?}");
    assert!(needed.len() > 200, "only {} files are needed", needed.len());
}

/// Returns the files that cargo would pack.
fn listed() -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["package", "--list", "--allow-dirty", "--offline"]).current_dir(ROOT);
    let output = cargo.output().expect("cargo can be started");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("names are text").lines().map(|line| line.replace('\\', "/")).collect()
}

/// Adds all files below a folder to `files`.
fn collect(folder: &str, files: &mut BTreeSet<String>) {
    for entry in fs::read_dir(Path::new(ROOT).join(folder)).expect("the folder can be read") {
        let entry = entry.expect("the folder can be read");
        let path = format!("{folder}/{}", entry.file_name().to_string_lossy());
        if entry.path().is_dir() {
            collect(&path, files);
        } else {
            files.insert(path);
        }
    }
}

/// Links would not survive a copy of the folder, or a checkout on Windows.
#[test]
fn both_references_in_go_have_the_same_raft() {
    for name in ["election.go", "log.go", "persist.go", "replication.go", "snapshot.go"] {
        let [original, copy] =
            ["go/src/raft", "go2026/src/raft1"].map(|folder| Path::new(ROOT).join("labs").join(folder).join(name));
        assert!(
            !copy.is_symlink() && fs::read(&copy).ok() == fs::read(original).ok(),
            "{} must be a copy",
            copy.display()
        );
    }
}
