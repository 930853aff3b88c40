//! A problem stays the same if its code moves, and an edited test says nothing about it.
#![cfg(unix)]

use super::Solution;
use super::gate_unfinished::committed;

fn with_race() -> Solution {
    let reply = "\t\t\tvar reply RequestVoteReply";
    Solution::new().with("raft/election.go", reply, &format!("if Leader == rf.role {{ return }}\n{reply}"))
}

/// `gates` are the commands that compare with the old code.
#[track_caller]
fn assert_race_is_old(solution: &Solution, function: &str, gates: &[&str]) {
    let name = format!("a data race on Raft.role in {function}");
    solution.line("check 3A/many-elections -n 3").says(1, &[&format!("Still there: {name}")]);
    for gate in gates {
        let ended = solution.line(&format!("{gate} 3A/many-elections -n 3"));
        ended.says(0, &[&format!("1 old problem remains:\n 1  error    {name}")]);
    }
}

#[test]
fn race_follows_a_renamed_and_an_extracted_function() {
    let solution = committed(with_race());
    solution.line("test 3A/many-elections -n 3 --save-baseline base.json").says(1, &["data race in campaign"]);
    let solution = solution.renamed("campaign", "startElection");
    assert_race_is_old(&solution, "startElection", &["gate --against main"]);

    // Another timeout gives other runs, so only the code can show that it is the same race.
    let solution = solution.renamed("Leader == rf.role", "rf.leads()").with(
        "raft/raft.go",
        "timeout := ",
        "timeout := time.Millisecond + ",
    );
    solution.0.write("src/raft/role.go", "package raft\nfunc (rf *Raft) leads() bool { return Leader == rf.role }\n");
    assert_race_is_old(
        &solution,
        "leads",
        &["gate --against main --search-budget 0s", "test --allow-known --baseline base.json"],
    );
}

#[test]
fn record_and_baseline_of_an_earlier_release_follow_a_renamed_function() {
    let solution = with_race().renamed("campaign", "startElection").with(
        "raft/raft.go",
        "timeout := ",
        "timeout := time.Millisecond + ",
    );
    super::common::archives::unpack("known-race", &solution.0.path("raftlab-runs"));
    assert_race_is_old(&solution, "startElection", &["test --allow-known --baseline raftlab-runs/baseline.json"]);
}

#[test]
fn edited_test_confirms_no_fix_and_keeps_no_problem_open() {
    const CHANGED: &str = "(its test has changed)";
    let check = |solution: &Solution, steps: &str| {
        solution
            .0
            .write("mine.toml", &format!("[[test]]\nname = 'own'\nservers = 3\nsteps = '''one \"a\"\n{steps}'''"));
        let ended = solution.line("check mine.toml -n 20 --stop-at-error");
        assert!(!ended.stderr.contains("Fixed") && !ended.stderr.contains("Still"), "{}", ended.stderr);
        ended
    };
    let loses_log = Solution::new().with("raft/persist.go", "&rf.votedFor, &rf.log}", "&rf.votedFor}");
    check(&loses_log, "one \"b\"\nexpect \"b\" at index 1 on all servers within 1 s").says(1, &[]);
    check(&loses_log, "crash S0\nrestart S0\nsleep 1 s\none \"b\"").says(1, &["the log did not come back", CHANGED]);
    let prints = loses_log.beginning("raft/persist.go", "restore()", "println(\"restoring\")");
    check(&prints, "sleep 1 s\none \"b\"").says(0, &[&format!("entry that is lost, in restore {CHANGED}")]);
}
