//! Prints, comments and the order of functions change no run. After other edits, `replay` finds a problem again.

use std::collections::BTreeMap;

use crate::Solution;

/// A logger as students write them. It has a lock, reads the clock, iterates over a map, and makes much garbage.
const LOGGER: &str = r#"package raft

import (
	"fmt"
	"log"
	"sync"
	"time"
)

const Debug = false

var (
	began   = time.Now()
	logging sync.Mutex
)

func note(format string, values ...interface{}) (n int, err error) {
	if Debug {
		logging.Lock()
		defer logging.Unlock()
		log.Printf(fmt.Sprintf("%d %v ", time.Now().Sub(began), map[int]int{1: 2, 3: 4})+format, values...)
	}
	return
}

// is tells runs apart by their dates.
func is(date int64) int {
	if began.Unix()/1000 == date {
		return 1
	}
	return 0
}

func (rf *Raft) show() {
	rf.mu.Lock()
	text := ""
	for peer, next := range rf.nextIndex {
		text += fmt.Sprint(peer, next, len(make([]byte, 50_000+next)))
	}
	rf.mu.Unlock()
	note("%s date %d", text, began.Unix()/1000)
}
"#;

const KILLED: &str = "func (rf *Raft) killed() bool { return atomic.LoadInt32(&rf.dead) == 1 }\n";
const REPLY: &str = "\t\tif reply.Success {\n\t\t\trf.matches";

/// Returns a Raft whose timeouts depend on the last digits of the clock, and whose leaders panic from index 30 on.
fn with_panic() -> Solution {
    let solution = Solution::new();
    solution.0.write("src/raft/note.go", LOGGER);
    solution
        .with(
            "raft/raft.go",
            "\ttimeout := ",
            "\trand := rand.New(rand.NewSource(time.Now().UnixNano()))\n\ttimeout := ",
        )
        .with("raft/replication.go", REPLY, &format!("\t\tnote(\"%+v\", rf.log)\n{REPLY}"))
        .with(
            "raft/replication.go",
            "\t\trf.commitIndex = majority",
            "\t\trf.commitIndex = majority + make([]int, 30)[majority]",
        )
}

fn with_prints(solution: Solution) -> Solution {
    solution
        .with("raft/note.go", "Debug = false", "Debug = true")
        .with("raft/election.go", "\t\ttime.Sleep(left)", "\t\trf.show()\n\t\ttime.Sleep(left)")
        .with(
            "raft/raft.go",
            "\t\trf.applyCh <-",
            "\t\tif len(rf.peers) > 0 {\n\t\t\tprintln(time.Now().String())\n\t\t}\n\t\trf.applyCh <-",
        )
        .with("raft/replication.go", "package raft", "// A comment.\npackage raft")
        .with("raft/raft.go", KILLED, "")
        .with("raft/raft.go", "// Raft is one server.", &format!("{KILLED}\n// Raft is one server."))
}

/// Returns the outcome and the digest of each run, by its test and its seed.
fn runs(solution: &Solution) -> BTreeMap<String, String> {
    let tests = ["3A/many-elections", "3B/backup", "3C/unreliable-agree", "3D/snapshot-init", "3X/swarm-3"];
    let ended = solution.run(&[&["test", "-n", "3", "--message-format", "json"], &tests[..]].concat());
    ended.says(1, &["panicked"]);
    let runs = ended.json_of("run").into_iter();
    runs.map(|run| (format!("{} {}", run["test"], run["seed"]), format!("{} {}", run["outcome"], run["digest"])))
        .collect()
}

#[test]
fn failure_is_replayed_with_prints_and_searched_after_other_edits() {
    let solution = with_panic();
    let before = runs(&solution);
    assert_eq!(before.len(), 15, "{before:?}");

    let solution = with_prints(solution);
    let replay = solution.run(&["replay"]);
    replay.says(1, &["panicked"]);
    assert!(replay.text().contains("map[1:2 3:4]") && !replay.stderr.contains("has changed"), "{}", replay.stderr);
    assert_eq!(runs(&solution), before);

    // Only the seed of the first problem passes after this edit.
    let replay = solution.run(&["replay"]);
    let named = replay.stderr.split('`').nth(1).expect("it names the run").split(' ');
    let named: Vec<&str> = std::iter::once("replay").chain(named).collect();
    let date = replay.text().split_once(" date ").expect("a server prints it").1.lines().next().expect("it has a line");
    let solution = solution.with("raft/replication.go", "make([]int, 30)", &format!("make([]int, 30+1000*is({date}))"));
    let changed = "the code has changed since the last results, and this seed no longer shows";
    solution.run(&named).says(0, &[changed, "Without a seed"]);
    solution.run(&["replay"]).says(1, &[changed, "found it again", "panicked"]);
}

#[test]
fn replay_says_when_a_problem_is_gone() {
    let mistake = "\trf.role = Leader\n\t_ = rf.peers[9]\n";
    let solution = Solution::new().with("raft/replication.go", "\trf.role = Leader\n", mistake);
    solution.run(&["test", "3A/initial-election", "-n", "1"]).says(1, &[]);
    // A server starts in one step, however long that takes.
    let endless = "\trf.mu.Lock()\n\tfor me >= 0 {\n\t}\n";
    let solution = solution.with("raft/raft.go", "\trf.restore()", &format!("{endless}\trf.restore()"));
    solution.run(&["replay", "--stuck-after", "10ms"]).says(1, &["the code has changed", "this run no longer ends"]);
    let solution =
        solution.with("raft/raft.go", endless, "").with("raft/replication.go", mistake, "\trf.role = Leader\n");
    solution
        .run(&["replay"])
        .says(0, &["the code has changed", "that problem has not appeared in ", "passed 3A/initial-election"]);
}
