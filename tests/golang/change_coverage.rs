//! The gate and the problem history know which runs have executed the changed or the reported code.
#![cfg(unix)]

use super::Solution;
use super::common::Ended;
use super::common::three_uses::COMMIT;
use super::gate_unfinished::committed;

const INSTALLS: &str = "rf.log.compact(args.LastIncludedIndex, args.LastIncludedTerm)";
const DROPS_ENTRIES: &str =
    "rf.log = Log{Base: args.LastIncludedIndex, Entries: []LogEntry{{Term: args.LastIncludedTerm}}}";

/// Like `says`, for sentences that the screen wraps.
#[track_caller]
pub(super) fn assert_sentences(ended: &Ended, code: i32, sentences: &[&str]) {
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
    // The second gate repeats the first one from the cache.
    for _ in 0..2 {
        let ended = solution.line("gate 3A/initial-election");
        let says = ["No run executed it, so this pass says nothing about it.", "neither better nor worse"];
        assert_sentences(&ended, 0, &says);
        assert!(!ended.stderr.contains("no regression so far"), "{}", ended.stderr);
    }

    let branch = "if rf.currentTerm < 0 {\n\t\trf.persist()\n\t\trf.restartTimer()\n\t}";
    let solution = solution.beginning("raft/election.go", "campaign()", branch);
    let ended = solution.line("gate 3A/initial-election -n 2 --against HEAD");
    let says = [
        "2 functions: campaign, InstallSnapshot. 2 of 2 runs executed some of them, but no run reached raft/election.go:",
    ];
    assert_sentences(&ended, 0, &says);
    let places = regex::Regex::new(r"raft/election.go:\d+-\d+,\s+InstallSnapshot\.").unwrap();
    assert!(places.is_match(&ended.stderr), "{}", ended.stderr);
}

#[test]
fn pass_says_when_it_is_unknown_whether_a_removed_line_would_have_run() {
    let branch = "for rf.currentTerm > 1000 {\n\t\trf.persist() // removed\n\t\tbreak\n\t}";
    let solution = committed(Solution::new().beginning("raft/election.go", "campaign()", branch));
    let ended =
        solution.with("raft/election.go", "\t\trf.persist() // removed\n", "").line("gate 3A/initial-election -n 1");
    assert_sentences(&ended, 0, &["It is unknown whether any run reached raft/election.go:"]);
}

#[test]
fn changed_constant_gets_further_runs() {
    let solution = committed(Solution::new()).with("raft/raft.go", "TimeoutMax = 600", "TimeoutMax = 601");
    let ended = solution.line("gate 3A/initial-election --traces none --message-format json");
    assert_sentences(&ended, 0, &["the declaration of electionTimeoutMax, and 1 function: restartTimer."]);
    assert!(ended.json_of("run").len() >= 40, "{}", ended.stderr);
}

#[test]
fn first_commit_of_a_lab_does_not_touch_its_skeleton() {
    let solution = Solution(super::common::Bench::new());
    let labs = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("labs/go2026/src");
    super::common::copy_all(&labs, &solution.0.path("src"));
    let skeleton = "package lock\n\nimport kvtest \"6.5840/kvtest1\"\n\ntype Lock struct{ ck kvtest.IKVClerk }\n\n\
        func MakeLock(ck kvtest.IKVClerk, name string) *Lock {\n\tlk := &Lock{ck: ck}\n\treturn lk\n}\n\n\
        func (lk *Lock) Acquire() {\n\t// todo\n}\n\nfunc (lk *Lock) Release() {\n\t// todo\n}\n";
    solution.0.write("src/kvsrv1/lock/lock.go", skeleton);
    let writes = "_, version, _ := lk.ck.Get(\"l\"); lk.ck.Put(\"l\", \"\", version)";
    let ended = committed(solution).with("kvsrv1/lock/lock.go", "// todo", writes).line("gate 2/lock-one-client -n 1");
    assert_sentences(&ended, 0, &["Your change touches 2 functions: Acquire, Release."]);
    assert!(!ended.stderr.contains("release 0.1.3"), "{}", ended.stderr);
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
fn new_part_does_not_fail_because_the_next_one_is_not_written() {
    const SENDS_NOTHING: &str = "time.Sleep(pause / 5); if kind != \"\" { return \"\" }";
    let old = Solution::new().with_services().with("replica/replica.go", "if r.limit > 0 && ", "if false && ");
    let old = committed(old.with("kvraft/client.go", "ck.sequence++", &format!("{SENDS_NOTHING}; ck.sequence++")));
    // This clerk is slower, so its runs seem to fail before they have got as far as the old ones.
    let solution = old.with("kvraft/client.go", SENDS_NOTHING, "time.Sleep(pause)");
    // A problem in an unchanged package would be excused anyway.
    let solution = solution.with("replica/replica.go", "if false && ", "if 1 > 2 && ");
    let ended = solution.line("gate 4A/kv-basic 4B/kv-snapshot-random-keys -n 3");
    assert_sentences(&ended, 0, &["The gate passes, but", "missing code for the service's snapshots"]);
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
    const SKIPS: &str = "This version has run before, so its results come from the cache.";
    let solution = committed(Solution::new()).with("raft/raft.go", "100 * time.Millisecond", "101 * time.Millisecond");
    solution.0.shell(COMMIT).says(0, &[]);
    let first = solution.line(GATE);
    assert_sentences(&first, 0, &["Your change touches the declaration of heartbeatInterval, and 1 function: beat."]);
    solution.0.shell(&format!("echo more >>README.md && {COMMIT}")).says(0, &[]);
    let again = solution.line(GATE);
    assert_sentences(&again, 0, &[SKIPS, "has already passed", "1 function: beat. 5 of 5 runs executed it."]);
    assert_eq!(again.stderr.lines().last(), first.stderr.lines().last());
    assert_sentences(&solution.line(&format!("{GATE} --against HEAD~1")), 0, &[SKIPS, "the same as HEAD~1"]);
    for option in ["--no-cache", "--seed 2", "3A/re-election"] {
        let ended = solution.line(&format!("{GATE} {option}"));
        assert_sentences(&ended, 0, &["pairs of runs compared"]);
        assert!(!ended.stderr.contains(SKIPS), "{}", ended.stderr);
    }
    let mut with_reports =
        super::process(&solution.0, &Vec::from_iter(GATE.split(' ').chain(["--github", "--junit=r.xml"])));
    with_reports.env("GITHUB_STEP_SUMMARY", solution.0.path("summary.md"));
    assert_sentences(&super::common::run(with_reports), 0, &[SKIPS]);
    solution.0.shell("grep -q passed summary.md && grep -q testsuite r.xml").says(0, &[]);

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
    assert_sentences(
        &ended,
        0,
        &["Not confirmed yet: too many heartbeats, in beat (these tests no longer reach line "],
    );
    assert!(!ended.stderr.contains("Fixed"), "{}", ended.stderr);
    assert!(solution.line("problems").text().contains(" -  error    too many heartbeats"));

    let solution = solution.with("raft/replication.go", sleeps, "time.Sleep(heartbeatInterval)");
    solution.line("check 3A/initial-election --confirm").says(0, &["Fixed: too many heartbeats"]);
}
