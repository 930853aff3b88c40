//! Traces of a Go solution can be searched from anywhere in its repository, with `raftlab grep` and with ordinary tools.
#![cfg(unix)]

use serde_json::Value;

use super::Solution;
use super::common::installed;
use super::gate_unfinished::committed;

#[test]
fn campaign_is_found_from_any_folder_and_by_other_tools() {
    let solution = Solution::new().with_gallery_bug("beats-too-often");
    solution.0.write(".gitignore", "*.log\n");
    let solution = committed(solution);
    solution.0.shell("mkdir notes").says(0, &[]);
    let campaign = ["test", "3A/initial-election", "3A/re-election", "-n", "2"];
    solution.run_in("src", &campaign).says(1, &["heartbeat"]);
    for folder in ["", "src", "src/raft", "notes"] {
        let found = solution.run_in(folder, &["grep", "-c", "leads", "3A/re-election"]);
        let names = Vec::from_iter(found.text().lines().filter_map(|line| line.split_once(':')));
        assert!(names.len() == 2 && names[0].0.starts_with("re-election/000001-"), "in {folder}: {}", found.stderr);
        assert!(solution.run_in(folder, &["show", names[0].0]).text().contains(" leads"), "in {folder}");
    }
    solution.line("grep leads --failed-test").says(4, &["only broke a rule"]);

    // Outside of `src`, the results are in a real folder instead of behind a link.
    solution.run(&[&campaign[..], &["--rules", "none"]].concat()).says(0, &[]);
    solution.run(&campaign).says(1, &[]);
    solution.run_in("src", &["grep", "leads"]).says(0, &["The last campaign of this solution is "]);
    assert_eq!(solution.0.shell("git status --porcelain").text(), "");
    if !installed("rg", "ripgrep") || !installed("zstd", "Zstandard") {
        return;
    }
    for (line, traces) in [
        ("rg -l leads src/raftlab-runs", 4),
        ("cd src && rg -l leads raftlab-runs/*/re-election", 2),
        ("grep -rl 'LEAD.*leads' src/raftlab-runs", 4),
        ("rg -l leads raftlab-runs", 4),
        ("rg -zl leads raftlab-runs", 8),
        ("zstdgrep -m1 leads raftlab-runs/*/*/*.zst", 4),
    ] {
        let found = solution.0.shell(line);
        assert_eq!(found.text().lines().count(), traces, "{line}\n{}{}", found.text(), found.stderr);
    }
}

#[test]
fn runs_that_failed_the_test_are_told_from_those_that_broke_a_rule() {
    let panics = "if rand.Intn(8) == 0 {\nprintln(\"bad luck\")\npanic(\"rare\")\n}\ngo rf.apply()";
    let solution = Solution::new().with_gallery_bug("beats-too-often").with("raft/raft.go", "go rf.apply()", panics);
    let ended = solution.line("test 3A/initial-election -n 12 --message-format json");
    let count = |field: &str, value: Value| ended.json_of("run").iter().filter(|run| run[field] == value).count();
    // A run can also panic only when it is repeated with scheduling delays.
    let (panicked, failed) = (count("outcome", "panicked".into()), count("checks_met", false.into()));
    assert!((1..12).contains(&failed), "{}", ended.stderr);
    let sentence =
        format!("matched in {panicked} of 12 failed runs ({failed} of the {failed} that failed the test itself)");
    solution.run(&["grep", "bad luck"]).says(0, &[&sentence]);
    let others = 12 - panicked;
    let sentence =
        format!("matched in {panicked} of {panicked} runs with problem 1 and 0 of {others} runs of the same");
    solution.run(&["grep", "bad luck", "1"]).says(0, &[&sentence]);
    for (runs, traces) in [("--failed", 12), ("--failed-test", failed), ("1", panicked)] {
        assert_eq!(solution.run(&["grep", "-l", "TEST", runs]).text().lines().count(), traces, "{runs}");
    }
    let checked = solution.line("check 3A/initial-election -n 12");
    let name = checked
        .stderr
        .lines()
        .find_map(|line| line.strip_prefix("  trace   ")?.split(' ').next())
        .expect("the report names its trace");
    solution.run(&["grep", "bad luck", name]).says(0, &[]);
}
