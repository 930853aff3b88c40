//! The summary of `raftlab test`, `check` and `gate` on a solution with several bugs, and the answers about their fixes.

use super::Solution;
use super::common::summary::assert_four_answers;
use super::common::three_uses::COMMIT;
use super::common::{self, Ended};
use super::earlier_problems::with_interval;

const SAVED: [&str; 2] = ["rf.currentTerm, rf.votedFor, rf.log} {", "rf.currentTerm, -1, rf.log} {"];
const MATCHED: [&str; 2] = ["rf.matches(peer, prev+len(entries))", "rf.matches(peer, rf.log.lastIndex())"];

/// Returns the output with single spaces between its words.
fn words(ended: &Ended) -> String {
    Vec::from_iter(ended.stderr.split_whitespace()).join(" ")
}

fn with_four_bugs() -> Solution {
    with_interval(Solution::new(), 100, 40)
        .with_gallery_bug("getstate-without-lock")
        .with("raft/persist.go", SAVED[0], SAVED[1])
        .with("raft/replication.go", MATCHED[0], MATCHED[1])
}

#[test]
fn all_commands_count_the_same_problems_and_list_each_once() {
    let solution = with_four_bugs();
    let tests = "3A/initial-election 3B/concurrent-starts 3C/persist1 -n 2";
    let reports = regex::Regex::new(r"(?m)^error: .*\n  --> \S+\.go:\d+, in ").unwrap();
    for command in ["test", "check --no-fail-fast"] {
        let ended = solution.line(&format!("{command} {tests} --message-format json"));
        ended.says(1, &[" 4  error    too many heartbeats, in beat (src/raft/replication.go:"]);
        assert_four_answers(
            &ended,
            r"Found 4 problems\. Start with the report above, at \S+\.go:\d+",
            "After your fix, run: raftlab check 3A/",
        );
        assert_eq!(reports.find_iter(&ended.stderr).count(), 1, "{}", ended.stderr);
        assert!(!ended.stderr.contains("match truth"), "only --verbose names rules:\n{}", ended.stderr);
        assert_eq!(ended.json_of("summary")[0]["problems"].as_array().unwrap().len(), 4);
        assert_eq!(solution.line("problems").text().matches("  error  ").count(), 4);
    }
    solution.line("replay 4 --out trace.log").says(1, &["problem 4 of 4", "heartbeats"]);
}

#[test]
fn fix_is_answered_although_its_run_has_other_known_errors() {
    let check = "check 3C/persist1 -n 1 --no-fail-fast";
    let solution = with_interval(Solution::new(), 100, 40).with_gallery_bug("getstate-without-lock");
    let solution = solution.with("raft/persist.go", SAVED[0], SAVED[1]);
    solution.line(check).says(1, &["Found 3 problems."]);

    let solution = solution.with("raft/persist.go", SAVED[1], SAVED[0]);
    let ended = solution.line(check);
    ended.says(1, &["Not confirmed yet: state that is not saved", "Found 2 problems."]);
    assert!(!words(&ended).contains("Still there: state that is not saved"), "{}", ended.stderr);

    // One run cannot confirm the fix, but the problem is no longer among the numbered ones.
    let listed = solution.line("problems");
    listed.says(0, &["a fix is not confirmed yet"]);
    assert!(listed.text().contains(" 2  error  ") && !listed.text().contains(" 3  "), "{}", listed.text());
    assert!(listed.text().contains(" -  error    state that is not saved"), "{}", listed.text());

    let solution = solution.with("raft/persist.go", SAVED[0], SAVED[1]);
    solution.line("test 3A/initial-election -n 1").says(1, &[]);
    assert!(!solution.line("problems").text().contains(" -  error    state that"), "the bug is back");
}

#[test]
fn problem_can_be_shrunk_although_its_run_later_panics() {
    let assertion = "rf.matches(peer, rf.log.lastIndex()+1)\n_ = rf.log.Entries[rf.matchIndex[peer]]";
    let solution = Solution::new().with("raft/replication.go", MATCHED[0], assertion);
    solution.line("test 3B/basic-agree -n 1").says(1, &["Found 1 problem."]);
    solution.line("shrink --time-budget 5s -o small.toml").says(0, &["written to small.toml"]);
    solution.line("test small.toml -n 1").says(1, &[]);
}

#[test]
fn annotations_name_the_failure_as_the_summary_does() {
    let solution = Solution::new();
    solution.0.shell(&format!("git init -qb main && {COMMIT}")).says(0, &[]);
    let solution = solution.with("raft/replication.go", MATCHED[0], "rf.nextIndex[peer] = prev + len(entries) + 1");
    let ended = solution.line("gate 3B/basic-agree --github --search-budget 1s");
    ended.says(1, &["TestBasicAgree3B fails "]);
    assert_four_answers(
        &ended,
        r"The gate fails(?s:.*)\nfailing: TestBasicAgree3B(?s:.*)Found \d problem",
        "raftlab replay",
    );
    let title = regex::Regex::new(r"(?m)^::error title=[a-z ]{20,} \(\d+ runs\)").unwrap();
    assert!(title.is_match(ended.text()) && ended.text().contains("::TestBasicAgree3B fails "), "{}", ended.text());
}

#[cfg(unix)]
#[test]
fn terminal_keeps_the_first_report_until_ctrl_c() {
    use std::io::{Read as _, Write as _};
    use std::process::Stdio;

    if !common::installed("script", "util-linux") {
        return;
    }
    let solution = Solution::new().with("raft/persist.go", SAVED[0], SAVED[1]);
    let raftlab = super::process(&solution.0, &[]);
    let line = format!("stty rows 24 cols 80; exec '{}' check 3C 3D -j 1 --no-cache", raftlab.get_program().display());
    let mut script = std::process::Command::new("script");
    script.args(["-qec", &line, "/dev/null"]).current_dir(solution.0.path("src"));
    script.envs([("TERM", "xterm"), ("SHELL", "/bin/sh"), ("NO_COLOR", "1")]).envs(common::QUICK_COMPILER);
    script.env("XDG_CACHE_HOME", common::go_cache());
    let mut child = script.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();

    let reminder =
        regex::bytes::Regex::new(r"(?s)stop now and fix raft/persist.go:\d+.* \d\d of \d+ course tests passed");
    let (reminder, mut terminal, mut output) = (reminder.unwrap(), child.stdout.take().unwrap(), Vec::new());
    while !reminder.is_match(&output) {
        let mut piece = [0; 4096];
        let length = terminal.read(&mut piece).unwrap();
        assert!(length > 0, "{}", String::from_utf8_lossy(&output));
        output.extend(&piece[..length]);
    }
    child.stdin.as_mut().unwrap().write_all(b"\x03").unwrap();
    terminal.read_to_end(&mut output).unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(130));

    let output = String::from_utf8_lossy(&output);
    let (_, after_report) = output.split_once("error: ").unwrap();
    assert!(!after_report.contains("passed  Test"), "lines about tests would push the report away:\n{output}");
    assert_eq!(output.matches("error: ").count(), 1, "{output}");
    assert!(after_report.contains("Found 1 problem."), "{output}");
}
