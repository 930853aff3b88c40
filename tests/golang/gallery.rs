//! raftlab finds the bugs in `labs/go/bugs` and `labs/go2026/bugs`, with the rules that their patches name.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::Solution;
use crate::habits::{Habits, groups_for};
use crate::services::of_2026;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

fn entries(folder: &str) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(Path::new(ROOT).join(folder)).expect("it is there");
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("it can be read").path()).collect();
    paths.sort();
    paths
}

struct Bug {
    name: String,
    patch: String,
}

impl Bug {
    fn all_of(reference: &str) -> Vec<Bug> {
        let read = |file: PathBuf| Bug {
            name: file.file_stem().expect("it has a name").to_string_lossy().into_owned(),
            patch: std::fs::read_to_string(file).expect("it is text"),
        };
        entries(&format!("labs/{reference}/bugs")).into_iter().map(read).collect()
    }

    fn header(&self, key: &str) -> &str {
        self.patch.lines().find_map(|line| line.strip_prefix(key)).expect("it has this header")
    }

    fn rules(&self) -> Vec<&str> {
        self.header("found by: ").split(", ").collect()
    }

    /// Returns whether a case with its name expects one of its rules.
    fn is_a_case(&self) -> bool {
        entries("tests/snapshots").iter().any(|folder| {
            let report = std::fs::read_to_string(folder.join(format!("{}.txt", self.name))).unwrap_or_default();
            self.rules().iter().any(|rule| report.contains(rule))
        })
    }

    /// Panics if an edit does not apply.
    fn with_habits(&self, habits: &Habits) -> Solution {
        Solution::new().with_services().with_bug(&self.patch).with_habits(habits)
    }

    fn assert_caught_with(&self, habits: &Habits) {
        self.assert_caught(&self.with_habits(habits), &format!("with {:?}", habits.keys()));
    }

    fn assert_caught_in_2026(&self) {
        self.assert_caught(&of_2026().with_bug(&self.patch), "in 2026");
    }

    fn assert_caught(&self, solution: &Solution, context: &str) {
        let places = self.header("where: ");
        let is_one_test = places.contains('/') && !places.contains(' ');
        let iterations = if is_one_test { 200 } else { 20 };
        // A second worker would play a further run while the first one fails.
        let options = "-j 1 --fail-fast --verdict-only --traces none --stuck-after 10s --message-format json";
        let ended = solution.line(&format!("test {places} -n {iterations} {options}"));
        let mut found = Vec::new();
        for run in ended.json_of("run").iter().filter(|run| run["failure"].is_object()) {
            // With `--strict`, the warning about a habit can come first.
            let also = run["also"].as_array().into_iter().flatten().filter(|_| places.contains("--strict"));
            found.extend(also.chain([&run["failure"]]).map(|finding| finding["rule"].clone()));
        }
        let has_rule = self.rules().into_iter().any(|rule| found.contains(&rule.into()));
        assert!(ended.code == Some(1) && has_rule, "{} {context} gives {found:?}:\n{}", self.name, ended.stderr);
    }
}

/// Returns the first bug for each list of rules.
fn one_for_each_rule(reference: &str) -> Vec<Bug> {
    let mut covered = BTreeSet::new();
    let mut bugs = Bug::all_of(reference);
    bugs.retain(|bug| covered.insert(bug.header("found by: ").to_owned()));
    assert!(bugs.len() > 5, "only {} bugs are left", bugs.len());
    bugs
}

#[test]
fn each_rule_catches_a_bug_despite_habits() {
    for bug in one_for_each_rule("go") {
        bug.assert_caught_with(&groups_for(&bug.name)[0]);
    }
}

#[test]
fn each_rule_catches_a_bug_of_2026() {
    // These bugs get no habits, so a case with the same bug checks the same.
    for bug in one_for_each_rule("go2026").iter().filter(|bug| !bug.is_a_case()) {
        bug.assert_caught_in_2026();
    }
}

/// A change of a reference should show at once which patches it breaks, and not only in a sweep.
#[test]
fn all_bugs_apply_with_all_habits() {
    for bug in Bug::all_of("go") {
        for habits in groups_for(&bug.name) {
            bug.with_habits(&habits);
        }
    }
    for bug in Bug::all_of("go2026") {
        of_2026().with_bug(&bug.patch);
    }
}

#[test]
#[ignore = "sweep"]
fn sweep_all_bugs_with_all_habits() {
    for bug in Bug::all_of("go") {
        for habits in groups_for(&bug.name) {
            bug.assert_caught_with(&habits);
        }
    }
}

#[test]
#[ignore = "sweep"]
fn sweep_all_bugs_of_2026() {
    for bug in Bug::all_of("go2026") {
        bug.assert_caught_in_2026();
    }
}
