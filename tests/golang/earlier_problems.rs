//! `raftlab check` begins with the problems that earlier campaigns have found.

use super::Solution;
use super::common::Ended;
use super::services::of_2026;

const CHECK: [&str; 5] = ["check", "3A/initial-election", "3B/basic-agree", "--message-format", "json"];

pub(super) fn with_interval(solution: Solution, from: u32, to: u32) -> Solution {
    solution.with("raft/raft.go", &format!("heartbeatInterval = {from} "), &format!("heartbeatInterval = {to} "))
}

/// Returns the test, the iteration and the digest of each run, sorted.
fn runs(ended: &Ended) -> Vec<String> {
    let name = |run: &serde_json::Value| format!("{} {} {}", run["test"], run["iteration"], run["digest"]);
    let mut runs: Vec<String> = ended.json_of("run").iter().map(name).collect();
    runs.sort();
    runs
}

#[test]
fn check_ends_at_a_problem_that_is_still_there_and_confirms_its_fix_after_the_verdict() {
    let solution = with_interval(Solution::new(), 100, 40);
    let first = solution.run(&CHECK);
    first.says(1, &["too many heartbeats"]);
    assert!(!first.stderr.contains("First rerunning"), "{}", first.stderr);

    // Without an edit, the student knows that, and wants the whole report.
    let again = solution.run(&CHECK);
    again.says(1, &["Still there: too many heartbeats, in beat\n", "1 of 1 test passes"]);
    assert_eq!(runs(&again), runs(&first));

    let solution = with_interval(solution, 40, 50);
    for _ in 0..2 {
        let ended = solution.run(&CHECK);
        ended.says(
            1,
            &[
                "First rerunning what showed 1 earlier problem",
                "Still there: too many heartbeats, in beat\n",
                "add --no-fail-fast",
            ],
        );
        assert_eq!(runs(&ended).len(), 1, "{}", ended.stderr);
    }
    solution.run(&["replay", "--out", "trace.log"]).says(1, &["problem 1 of 1"]);

    let without_rule = solution.run(&["check", CHECK[1], "-n", "2", "--rules", "all,-heartbeat-rate"]);
    without_rule.says(0, &["Still there: too many heartbeats, in beat (not seen in these runs"]);

    // A campaign of other tests does not forget it.
    let solution = with_interval(solution, 50, 100);
    solution.run(&["check", "3C/persist3", "-n", "1"]).says(0, &[]);
    let fixed = solution.run(&[&CHECK[..], &["-j", "1"]].concat());
    fixed.says(0, &["Fixed: too many heartbeats", "No errors"]);
    assert_eq!(fixed.stderr.matches("Fixed").count(), 1, "{}", fixed.stderr);
    let position = |text: &str| fixed.stderr.find(text).unwrap_or_else(|| panic!("no `{text}` in {}", fixed.stderr));
    assert!(position("Fixed: too many heartbeats, in beat (not in 30 new runs)") > position("course tests passed"));
    assert!(position("Not confirmed yet: too many heartbeats, in beat") < position("passed  TestBasicAgree3B"));
    solution.run(&["check", "--confirm", "3A"]).says(2, &["no earlier problem"]);
}

#[test]
fn search_stops_at_an_open_problem_that_has_been_away() {
    let solution = with_interval(Solution::new(), 100, 40);
    solution.line("test initial-election -n 1").says(1, &[]);
    let solution = with_interval(solution, 40, 100);
    solution.line("test initial-election -n 2").says(0, &[]);
    let solution = with_interval(solution, 100, 50);
    solution.line("test initial-election -n 3 --until-new").says(1, &["An earlier problem is back"]);
}

/// One of 30 servers panics, so a tenth of the runs fail.
pub(super) fn with_rare_panic() -> Solution {
    let panics = "\tif rand.Intn(30) == 0 {\n\t\tpanic(\"rare\")\n\t}\n\tgo rf.apply()";
    Solution::new().with("raft/raft.go", "\tgo rf.apply()", panics)
}

#[test]
fn problem_of_a_search_is_repeated_and_stays_open_until_it_is_confirmed() {
    const TEST: &str = "3B/basic-agree";
    let solution = with_rare_panic();
    solution.run(&["test", TEST, "-n", "40", "--seed", "7"]).says(1, &["rare"]);
    let repeated = solution.run(&["check", TEST, "--fail-fast", "-j", "1"]);
    repeated.says(1, &["with the seed of an earlier campaign", "fails 1 of 1 run"]);
    solution.run(&["test", "--failed"]).says(2, &["one of its failed runs has the seed of another campaign"]);

    let solution = solution.with("raft/raft.go", "panic(\"rare\")", "");
    let command = format!("check {TEST} --confirm");
    let check = ["check", TEST, "-n", "3"];
    solution.run(&check).says(0, &["Not confirmed yet: the code panicked in Make (4 of the ", &command]);
    // The student has been told, so later checks only count the problem.
    let again = solution.run(&check);
    again.says(0, &["Not confirmed yet: 1 older problem", &command]);
    assert!(!again.stderr.contains("panicked"), "{}", again.stderr);
    solution
        .run(&["check", TEST, "--confirm"])
        .says(0, &["Fixed: the code panicked in Make", "only reran the tests of earlier"]);
}

#[test]
fn problem_in_a_lab_that_no_longer_compiles_stays_open() {
    let check = ["check", "2/server-put", "2/lock-basic", "-n", "3"];
    let solution = of_2026().with("kvsrv1/lock/lock.go", "Acquire() {", "Acquire() {\n\tpanic(\"wrong\")");
    solution.run(&check).says(1, &["wrong"]);
    let solution = solution.with("kvsrv1/lock/lock.go", "panic(\"wrong\")", "panic(wrong)");
    solution.run(&check[..3]).says(2, &["First rerunning", "passed  TestReliablePut", "undefined: wrong"]);
    let solution = solution.with("kvsrv1/lock/lock.go", "panic(wrong)", "");
    solution.run(&check).says(0, &["Fixed: "]);
}

#[test]
fn fix_of_a_later_problem_is_named_although_the_check_ends_early() {
    let check = ["check", "3A/initial-election"];
    let solution = with_interval(Solution::new(), 100, 40).with_gallery_bug("getstate-without-lock");
    solution.run(&check).says(1, &["Found 2 problems", " 2  error    too many heartbeats"]);
    let ended = with_interval(solution, 40, 100).run(&check);
    ended.says(1, &["Still there: a data race", "Fixed: too many heartbeats", "add --no-fail-fast"]);
}

#[test]
fn two_mistakes_with_one_rule_have_their_own_answers() {
    let check = "check 3C/persist1 -n 5 -j 1";
    let solution = Solution::new().with("raft/election.go", "\trf.persist()\n\targs :=", "\targs :=").with(
        "raft/election.go",
        "if changed {",
        "if changed && false {",
    );
    solution.line(check).says(1, &[", in campaign"]);
    let solution = solution.with("raft/election.go", "\targs :=", "\trf.persist()\n\targs :=");
    let ended = solution.line(check);
    ended.says(1, &["Not confirmed yet: state that is not saved before a message, in campaign", ", in RequestVote"]);
    assert!(!ended.stderr.to_lowercase().contains("still there"), "{}", ended.stderr);

    let ended = solution.with("raft/log.go", "package raft", "// A comment.\npackage raft").line(check);
    ended.says(1, &["Still there: state that is not saved before a message, in RequestVote"]);
    assert!(!ended.stderr.contains("Fixed"), "{}", ended.stderr);
}

#[test]
fn wrong_step_is_only_judged_by_runs_whose_steps_are_compared() {
    let (right, wrong) = ("\n\trf.role = Follower\n", "\n\trf.role, rf.votedFor = Follower, -1\n");
    let solution = Solution::new().with("raft/replication.go", right, wrong);
    let test = "test 3A/initial-election -n 16";
    solution.line(&format!("{test} --out plain")).says(0, &["no findings"]);
    solution.line(&format!("{test} --time-budget 1h")).says(0, &["no findings"]);
    solution.line(&format!("{test} --until-failure --out search")).says(0, &["Found 1 warning"]);
    solution.line("compare plain search").says(0, &["16 are identical", "`wrong step` is not compared"]);
    solution.line(&format!("{test} --strict")).says(1, &["Still there: a step that the paper forbids"]);
    solution.line(test).says(0, &["in AppendEntries (not seen in these runs, but the code has not changed)"]);

    let solution = solution.with("raft/replication.go", wrong, right);
    solution.line(test).says(0, &["Not confirmed yet: a step that the paper forbids"]);
    solution.line(&format!("{test} --strict --seed 2")).says(0, &["the run that showed it must pass, too"]);
    solution.line("check 3A/initial-election --confirm").says(0, &["Fixed: "]);

    let solution = with_rare_panic().with("raft/replication.go", right, wrong);
    solution.line("test 3A/initial-election -n 40 --strict --verbose").says(1, &["2 of 2: fails with --strict"]);
}

#[test]
fn error_of_a_later_part_stays_one_in_every_command() {
    let solution = Solution::new().with("raft/election.go", "if changed {", "if changed && reply.VoteGranted {");
    let ended = solution.line("check 3B/rejoin 3C/unreliable-agree -n 3 -q");
    ended.says(1, &["Seen in TestRejoin3B", "6 runs: 1 error that a later part forbids"]);
    solution.line("replay").says(1, &["\nerror: "]);
    solution.line("check 3B/rejoin 3C/unreliable-agree --confirm").says(1, &["\nerror: "]);
    // The repeated run alone does not fail, so the check must go on.
    let solution = solution.with("raft/raft.go", "\n// GetState", "\nconst unused = 1\n\n// GetState");
    solution.line("check 3B/rejoin 3C/unreliable-agree -n 3").says(1, &["Still there: ", "3C  Persistence"]);
}

#[cfg(unix)]
#[test]
fn open_problems_of_an_earlier_release_move_into_the_record() {
    let solution = with_rare_panic();
    super::common::archives::unpack("open-problems", &solution.0.path("raftlab-runs/old"));
    // Without its note about the solution's folder, a campaign is recognised by the name with the version of Go.
    let rename = "cd raftlab-runs/old; text=$(sed \"s/go1[.][0-9.]*/$(go env GOVERSION)/\" campaign.json); echo \"$text\" >campaign.json";
    solution.0.shell(rename).says(0, &[]);
    solution.line("test 3B/basic-agree -n 1").says(0, &["Still there: the code panicked in Make (not seen"]);
    solution.line("clean --results").says(0, &[]);
    solution.0.shell("rm -r raftlab-runs/old").says(0, &[]);
    let solution = solution.with("raft/raft.go", "panic(\"rare\")", "");
    solution.line("check 3B/basic-agree --confirm").says(0, &["Fixed: the code panicked in Make"]);
}

#[test]
fn mistake_is_not_fixed_if_only_its_symptom_is_gone() {
    let check = "check 3A/many-elections -n 30";
    let solution = Solution::new().with("raft/replication.go", "rf.role = Leader", "rf.role, rf.votedFor = Leader, -1");
    solution.line(check).says(1, &["a second vote in one term"]);
    // The leader still forgets its vote, but never uses it again.
    let solution = solution.with("raft/election.go", "if rf.mayVote(args)", "if rf.role != Leader && rf.mayVote(args)");
    solution
        .line("check 3A/many-elections --confirm --rules all,-role-transitions,-wrong-step")
        .says(0, &["Still there: a second vote in one term, in lead"]);
}
