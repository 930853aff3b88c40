//! `raftlab check` answers first, and confirms later.

use super::Solution;
use super::common::{self, Ended};
use super::earlier_problems::with_interval;

/// Asserts that the output has these texts in this order. Lines can be broken anywhere.
#[track_caller]
fn assert_order(ended: &Ended, texts: &[&str]) {
    let output = Vec::from_iter(ended.stderr.split_whitespace()).join(" ");
    let mut rest = &*output;
    for text in texts {
        rest = rest.split_once(text).unwrap_or_else(|| panic!("no `{text}` in its place:\n{}", ended.stderr)).1;
    }
}

#[test]
fn repair_in_a_function_that_no_report_has_named_gets_an_answer() {
    let check = "check 3A/many-elections 3C/unreliable-churn -j 1";
    let repeats = "\t\trf.applyCh <- message\n\t\tif repeats(message) {\n\t\t\trf.applyCh <- message\n\t\t}\n";
    let helper = "func repeats(message ApplyMsg) bool { return message.CommandIndex == 2 && rand.Intn(40) == 0 }\n\n";
    let solution = Solution::new()
        .with("raft/replication.go", "rf.role = Leader", "rf.role, rf.votedFor = Leader, -1")
        .with("raft/raft.go", "\t\trf.applyCh <- message\n", repeats)
        .with("raft/raft.go", "// Make starts", &format!("{helper}// Make starts"));
    solution.line(&format!("{check} -n 12")).says(1, &["out of order"]);

    let solution = solution.with("raft/raft.go", "rand.Intn(40) == 0", "rand.Intn(40) < 0");
    let ended = solution.line(check);
    ended.says(1, &["Still there: a second vote", "commands applied out of order", "the check ends here"]);
    assert_order(&ended, &["commands applied out of order", "Still there: a second vote"]);

    // This campaign lacks the test of the second problem.
    solution.line("check 3A/many-elections").says(1, &[]);
    let listed = solution.line("problems");
    listed.says(0, &[" replay NUMBER"]);
    let rows = Vec::from_iter(listed.text().split_whitespace()).join(" ");
    assert!(
        rows.starts_with("1 error a second vote in one term, in lead (seen in 3A/many-elections) - error commands"),
        "{rows}"
    );
    let (_, run) = rows.strip_suffix(')').and_then(|rows| rows.rsplit_once("seen in ")).expect("it names its run");
    assert!(run.starts_with("3C/unreliable-churn --seed "), "{rows}");
    let solution = solution.with("raft/raft.go", "rand.Intn(40) < 0", "rand.Intn(40) == 0");
    solution.line(&format!("replay {run} --out trace.log")).says(1, &["\nerror: "]);
    solution.line("replay 2").says(2, &["there is no problem 2"]);
}

#[test]
fn new_failure_is_shown_before_old_problems_are_settled() {
    let check = "check 3A/initial-election 3C/persist1 -n 8 -j 1";
    let (right, wrong) = ("rf.currentTerm, rf.votedFor, rf.log} {", "rf.currentTerm, -1, rf.log} {");
    let solution = with_interval(Solution::new(), 100, 50).with("raft/persist.go", right, wrong);
    solution.line(check).says(1, &["\nerror: "]);
    let solution = with_interval(solution, 50, 100).with("raft/persist.go", wrong, right).with(
        "raft/persist.go",
        "\trf.snapshot = rf.persister.ReadSnapshot()",
        "\trf.snapshot = rf.persister.ReadSnapshot()[:1]",
    );
    let ended = solution.line(check);
    ended.says(1, &["Not confirmed yet: too many heartbeats"]);
    assert_order(
        &ended,
        &["FAILED TestPersist13C", "the code panicked in restore", "course tests passed", "Fixed: too many heartbeats"],
    );
    ended.says(1, &["Not confirmed yet: state that is not saved"]);
}

#[test]
fn slow_machine_comes_after_the_verdict_and_finds_the_same() {
    let handler = "reply *AppendEntriesReply) {\n\trf.mu.Lock()\n";
    let late = "reply *AppendEntriesReply) {
	began := time.Now()
	rf.mu.Lock()
	if time.Since(began) > 200*time.Microsecond {
		notes := 0
		go func() { notes++ }()
		go func() { notes++ }()
	}
";
    let solution = Solution::new().with("raft/replication.go", handler, late);
    let tests = "3A/initial-election 3B/basic-agree 3B/concurrent-starts 3B/fail-agree -n 2 --message-format json";
    let runs = |ended: &Ended| {
        let name =
            |run: &serde_json::Value| format!("{} {} {} {}", run["test"], run["iteration"], run["seed"], run["digest"]);
        std::collections::BTreeSet::from_iter(ended.json_of("run").iter().map(name))
    };
    let expected = runs(&solution.line(&format!("test {tests} --traces none")));
    for jobs in [1, 3] {
        let ended = solution.line(&format!("check {tests} -j {jobs} --no-cache --no-fail-fast"));
        assert_eq!(runs(&ended), expected);
        if jobs == 1 {
            assert_order(&ended, &["4 of 4 course tests passed", "in a rerun with scheduling delays a data race"]);
        }
        solution.0.shell("rm -r raftlab-runs").says(0, &[]);
    }
}

#[test]
fn progress_says_how_far_the_check_is() {
    if !common::installed("script", "util-linux") {
        return;
    }
    let solution = Solution::new();
    let raftlab = super::process(&solution.0, &[]);
    let check = "check 3C/figure8 3C/unreliable-churn -n 2 -j 1 --no-cache";
    let mut script = std::process::Command::new("script");
    let line = format!("stty rows 40 cols 140; exec '{}' {check}", raftlab.get_program().display());
    script.args(["-qec", &line, "/dev/null"]).current_dir(solution.0.path("src"));
    script.envs([("TERM", "xterm"), ("SHELL", "/bin/sh"), ("NO_COLOR", "1")]).envs(common::QUICK_COMPILER);
    script.env("XDG_CACHE_HOME", common::go_cache());
    let ended = common::run(script);
    solution.line("problems").says(0, &["No problem is open."]);
    let progress =
        regex::Regex::new(r"\d of 2 course tests passed, (verdict in )?about \d+ (s|min)( left)?; running Test\w+3C");
    assert!(progress.expect("it is a pattern").is_match(ended.text()), "{}", ended.text());
    assert!(ended.text().contains(" compiling") && !ended.text().contains("runs/s"), "{}", ended.text());
}

/// The first loop counts its wake-ups. The second one changes a list that gob's cache has, first with and then without an order.
const HABITS: &str = r#"package raft

import (
	"bytes"
	"encoding/gob"
	"time"
)

func (rf *Raft) poll() {
	for began, wakeUps := time.Now(), 0; !rf.killed(); wakeUps++ {
		if wakeUps > 2000 && time.Since(began) < time.Duration(wakeUps)*time.Second/2000 {
			panic("too many wake-ups")
		}
		time.Sleep(30 * time.Microsecond)
	}
}

type item struct{ Value *int }

func sent(items []item) (decoded []item) {
	var buffer bytes.Buffer
	gob.NewEncoder(&buffer).Encode(items)
	gob.NewDecoder(&buffer).Decode(&decoded)
	return decoded
}

func change() {
	var items []item
	for i := range 8 {
		value := i + 1
		items = append(items, item{&value})
	}
	sent(items)
	if *items[3].Value = 100; *sent(items)[3].Value != 100 {
		panic("gob has missed a change")
	}
	go func() { *items[6].Value = 7 }()
	time.Sleep(5 * time.Millisecond)
	sent(items)
}
"#;

#[test]
fn short_sleeps_and_cached_pointers_behave_as_under_go_test() {
    let solution =
        Solution::new().with("raft/raft.go", "\tgo rf.apply()", "\tgo rf.apply()\n\tgo rf.poll()\n\tgo change()");
    solution.0.write("src/raft/habits.go", HABITS);
    let ended = solution.line("test 3A/initial-election -n 20 --traces none");
    ended.says(1, &["course tests: 20/20 passed", "data race", "habits.go:22", "habits.go:37"]);
    ended.says(1, &["note: the loop at raft/habits.go:14 wakes up"]);
}
