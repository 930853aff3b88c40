//! A student in the middle of a lab learns the next step, and soon.

use super::{Solution, services};

#[test]
fn missing_pieces_are_named_instead_of_correct_lines() {
    let raft = Solution::new;
    let without_transfer = raft().beginning("raft/snapshot.go", "sendSnapshot(peer int)", "return").with(
        "raft/raft.go",
        "SnapshotValid: true, ",
        "",
    );
    for (solution, test, piece) in [
        (raft().with("raft/raft.go", "go rf.watchTimer()", ""), "initial-election", "elections;"),
        (raft().beginning("raft/raft.go", "isLeader bool)", "return -1, -1, true"), "count", "Start;"),
        (raft().beginning("raft/snapshot.go", "snapshot []byte)", "return"), "snapshot-basic", "Snapshot;"),
        (without_transfer, "snapshot-install", "InstallSnapshot;"),
        (
            raft().with_services().with("replica/replica.go", "r.limit > 0", "false"),
            "kv-snapshot-size",
            "the service's",
        ),
        (
            raft().with_services().beginning("kvraft/client.go", "value string) string", "return \"\""),
            "kv-one-key",
            "the clerk;",
        ),
    ] {
        solution.test(test).says(1, &[&format!("not written yet: {piece}")]);
    }
}

#[test]
fn part_without_heartbeats_is_not_finished_although_its_test_passes() {
    let solution = Solution::new()
        .renamed("!rf.peers[peer].Call(\"Raft.AppendEntries\", &args, &reply)", "true")
        .renamed("!rf.peers[peer].Call(\"Raft.InstallSnapshot\", &args, &reply)", "true");
    let ended = solution.run(&["check", "initial-election", "-n", "1"]);
    ended.says(0, &["passes; some code is not written yet", "not written yet: heartbeats;"]);
}

#[test]
fn check_stops_at_the_part_that_is_not_written() {
    let solution = Solution::new().beginning("raft/persist.go", "persist()", "println(\"to do\"); return");
    let mut check = super::process(&solution.0, &["check", "-count=1", "--rules", "all,-data-race"]);
    check.current_dir(solution.0.path("src/raft")).env("COLUMNS", "80");
    let ended = super::common::run(check);
    ended.says(1, &["10 of 10 tests pass", "not run, because 3C must work first", "--> persist.go:10, in persist"]);
    let screen: Vec<&str> = ended.stderr.lines().skip_while(|row| !row.starts_with("3A  Leader election")).collect();
    assert!(screen[2].starts_with("3C") && screen[2].ends_with("not written yet"), "{screen:#?}");
    // Commands are never wrapped, so that they can be copied.
    let fits = |row: &&str| row.chars().count() <= 80 || row.contains(env!("CARGO_BIN_EXE_raftlab"));
    assert!(screen.iter().all(fits), "{screen:#?}");
    ended.says(1, &["\nnot written yet: persistence"]);
    super::common::summary::assert_four_answers(&ended, r"above, at persist.go:10", "raftlab check");

    let replayed = solution.run(&["replay", "--prints=2"]);
    replayed.says(1, &["not written yet: persistence", "--> src/raft/persist.go:10"]);
    assert_eq!(replayed.text().matches(" to do\n").count(), 2, "{}", replayed.text());
}

#[test]
fn election_that_waits_for_every_reply_is_named() {
    let solution = Solution::new()
        .with("raft/election.go", "\t\tgo func() {", "\t\trf.mu.Unlock()\n\t\tfunc() {")
        .with("raft/election.go", "\t\t}()", "\t\t}()\n\t\trf.mu.Lock()");
    let ended = solution.run(&["test", "re-election", "-n", "10", "--traces", "none"]);
    ended.says(1, &["stayed in one election for", ", in campaign"]);
}

#[test]
fn raft_that_is_no_valid_go_leaves_lab_2_its_verdict() {
    let solution = services::of_2026().with("raft1/raft.go", "rf.restore()", "rf.restore(");
    let ended = solution.run(&["check", "server-put", "initial-election", "-n", "1"]);
    ended.says(2, &["1 of 1 test passes", "the code does not compile", "raft1/raft.go:"]);
}

#[test]
fn storms_end_early_and_never_pass() {
    let solution = Solution::new()
        .with(
            "raft/replication.go",
            "time.Sleep(heartbeatInterval)",
            "if len(rf.peers) == 3 { time.Sleep(heartbeatInterval) }",
        )
        .with("raft/replication.go", " && rf.nextIndex[peer] <= rf.log.lastIndex()", "");
    solution.test("many-elections").says(1, &["start faster than they end", ", in beat", "0/1 passed, 1 unknown"]);
    solution
        .test("initial-election --verbose")
        .says(1, &["limit messages", "without a pause", "0/1 passed, 1 unknown"]);

    // raftlab has ended this run, so nobody knows how the test would end.
    let replay = ["replay", "initial-election", "--iteration", "1", "--only", "lead"];
    let ended = solution.run(&replay);
    ended.says(1, &["raftlab ended the run early"]);
    assert!(!ended.text().contains("if the run goes on"), "{}", ended.text());
    let stopped = solution.run(&[&replay[..], &["--stop-at-error"]].concat());
    stopped.says(1, &["if the run goes on, the test still has no verdict", "another 101 times"]);
}
