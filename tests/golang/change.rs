//! The gate and the problem history know which runs have executed the changed or the reported code.
#![cfg(unix)]

use super::Solution;
use super::against::committed;
use super::common::Ended;
use super::common::three_uses::COMMIT;

const INSTALLS: &str = "rf.log.compact(args.LastIncludedIndex, args.LastIncludedTerm)";
const DROPS_ENTRIES: &str =
    "rf.log = Log{Base: args.LastIncludedIndex, Entries: []LogEntry{{Term: args.LastIncludedTerm}}}";

/// Like `says`, for sentences that the screen wraps.
#[track_caller]
fn assert_sentences(ended: &Ended, code: i32, sentences: &[&str]) {
    ended.says(code, &[]);
    let words = Vec::from_iter(ended.stderr.split_whitespace()).join(" ");
    for sentence in sentences {
        assert!(words.contains(sentence), "{sentence:?} is not in:\n{}", ended.stderr);
    }
}

#[test]
fn further_runs_go_to_the_tests_that_execute_the_change() {
    let solution = committed(Solution::new()).with("raft/snapshot.go", INSTALLS, DROPS_ENTRIES);
    let line = "gate 3A/initial-election 3X/seven-snapshots --search-budget 4s --out runs --message-format json";
    let ended = solution.line(line);
    let says = ["no regression so far", "possible regression: ", "Your change touches 1 function: InstallSnapshot."];
    assert_sentences(&ended, 1, &says);
    let runs_of = |test: &str| ended.json_of("run").iter().filter(|run| run["test"] == test).count();
    assert_eq!(runs_of("initial-election"), 5, "these are its first runs");
    assert!(runs_of("seven-snapshots") > 1, "{}", ended.stderr);
    // The further runs are a part of the stored campaign.
    solution.line("replay --out trace.log").says(1, &["raft/snapshot.go:"]);
    solution.line("compare runs runs").says(0, &["the same as"]);
    let all = ended.json_of("run").len();
    assert_sentences(
        &solution.line(&format!("{line} --resume")),
        1,
        &[&format!("{all} of {all} runs were done before")],
    );
    solution.line(&format!("{line} --resume -n 5")).says(2, &["contains another campaign"]);
}

#[test]
fn pass_says_which_changed_code_no_run_has_reached() {
    let solution = committed(Solution::new()).with("raft/snapshot.go", INSTALLS, DROPS_ENTRIES);
    let ended = solution.line("gate 3A/initial-election");
    assert_sentences(
        &ended,
        0,
        &["No run executed it, so this pass says nothing about it.", "neither better nor worse"],
    );
    assert!(!ended.stderr.contains("no regression so far"), "{}", ended.stderr);

    let branch = "if rf.currentTerm < 0 {\n\t\trf.persist()\n\t\trf.restartTimer()\n\t}";
    let solution = solution.beginning("raft/election.go", "campaign()", branch);
    let ended = solution.line("gate 3A/initial-election -n 2");
    let says =
        ["2 functions: campaign, InstallSnapshot. 2 of 2 runs executed them, but no run reached raft/election.go:"];
    assert_sentences(&ended, 0, &says);
    let places = regex::Regex::new(r"raft/election.go:\d+-\d+,\s+InstallSnapshot\.").unwrap();
    assert!(places.is_match(&ended.stderr), "{}", ended.stderr);
}

#[test]
fn failure_in_unchanged_code_names_the_changed_code_of_its_run() {
    let solution = committed(Solution::new()).with(
        "raft/log.go",
        "log.Entries[len(log.Entries)-1].Term }",
        "log.Entries[0].Term }",
    );
    let ended = solution.line("gate 3B/rejoin -n 5 --search-budget 0s");
    let says = ["a function that you have not changed", "the failing run executed lastTerm (raft/log.go:"];
    assert_sentences(&ended, 1, &says);
}

#[test]
fn new_part_does_not_fail_for_an_old_bug_in_another_package() {
    let old = Solution::new().with_services().with("raft/snapshot.go", INSTALLS, DROPS_ENTRIES);
    let old = committed(old.with("replica/replica.go", "if r.limit > 0 && ", "if false && "));
    let solution = old.with("replica/replica.go", "if false && ", "if r.limit > 0 && ");
    let ended = solution.line("gate 4B/kv-snapshot-size 4X/kv-swarm-snapshots -n 3 --search-budget 0s");
    assert_sentences(&ended, 0, &["The gate passes, but", "but no regression:", "raft/snapshot.go:"]);
}

#[test]
fn commits_that_only_change_other_packages_are_not_copied() {
    let solution = committed(Solution::new().beginning("raft/election.go", "campaign()", "println(1)"));
    let solution = solution.with("raft/election.go", "println(1)", "println(2)");
    let other = format!("mkdir src/mr; for n in 1 2 3 4; do echo \"package mr // $n\" >src/mr/a.go; {COMMIT}; done");
    solution.0.shell(&format!("{COMMIT} && {other}")).says(0, &[]);
    // The files of a commit that the gate copies must be in the repository.
    let forget = "for n in 1 2 3; do rm -f .git/objects/$(git rev-parse HEAD~$n:src/mr/a.go | sed 's|..|&/|'); done";
    solution.0.shell(forget).says(0, &[]);
    assert_sentences(&solution.line("gate 3A/initial-election -n 1"), 0, &["1 function: campaign."]);
}

#[test]
fn code_that_has_passed_is_not_tested_again() {
    const GATE: &str = "gate 3A/initial-election --search-budget 0s";
    const SKIPS: &str = "The same code has already passed it, so no test ran.";
    let solution = committed(Solution::new()).with("raft/raft.go", "100 * time.Millisecond", "101 * time.Millisecond");
    solution.0.shell(COMMIT).says(0, &[]);
    let first = solution.line(GATE);
    assert_sentences(&first, 0, &["Your change touches no function, only the declaration of heartbeatInterval."]);
    solution.0.shell(&format!("echo more >>README.md && {COMMIT}")).says(0, &[]);
    let again = solution.line(GATE);
    assert_sentences(&again, 0, &[SKIPS]);
    assert_eq!(again.stderr.lines().last(), first.stderr.lines().last());
    assert_sentences(&solution.line(&format!("{GATE} --against HEAD~1")), 0, &[SKIPS, "the same as HEAD~1"]);
    for option in ["--no-cache", "--seed 2", "--junit report.xml", "3A/re-election"] {
        assert_sentences(&solution.line(&format!("{GATE} {option}")), 0, &["pairs of runs compared"]);
    }

    // Neither a failure nor other code is remembered as a pass.
    let solution = solution.with("raft/raft.go", "101 * time.Millisecond", "40 * time.Millisecond");
    for _ in 0..2 {
        assert_sentences(&solution.line(GATE), 1, &["too many heartbeats"]);
    }
}

#[test]
fn bug_that_the_tests_no_longer_reach_is_not_fixed() {
    let sleeps = "if hurries {\ntime.Sleep(40 * time.Millisecond)\n} else {\ntime.Sleep(heartbeatInterval)\n}";
    let solution = Solution::new().with("raft/replication.go", "time.Sleep(heartbeatInterval)", sleeps);
    solution.0.write("src/raft/flag.go", "package raft\n\nvar hurries = true\n");
    solution.line("check 3A/initial-election -n 10").says(1, &["too many heartbeats", "time.Sleep(40 *"]);

    let solution = solution.with("raft/flag.go", "true", "false");
    let ended = solution.line("check 3A/initial-election --confirm");
    assert_sentences(&ended, 0, &["Not checked: too many heartbeats, in beat (these tests no longer reach line "]);
    assert!(!ended.stderr.contains("Fixed"), "{}", ended.stderr);
    assert!(solution.line("problems").text().contains(" 1  unclear "));

    let solution = solution.with("raft/replication.go", sleeps, "time.Sleep(heartbeatInterval)");
    solution.line("check 3A/initial-election --confirm").says(0, &["Fixed: too many heartbeats"]);
}
