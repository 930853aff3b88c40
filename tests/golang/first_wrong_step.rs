//! Reports begin at the first wrong step. All mistakes are in one module, because each module costs a compilation.

use serde_json::Value;

use super::{ONCE, Solution};

const LAST: &str = "rf.log.Entries[len(rf.log.Entries)-1].Command";

/// The number of servers or the last command chooses the mistake. The calibration has three servers.
fn solution() -> Solution {
    let replication = "raft/replication.go";
    Solution::new()
        .with(replication, "rf.log.merge(args.PrevLogIndex, args.Entries)", "rf.store(args)")
        .with(
            replication,
            "func (rf *Raft) lead() {",
            "func (rf *Raft) store(args *AppendEntriesArgs) bool {
                if len(rf.peers) == 2 && args.PrevLogIndex == 1 && len(args.Entries) > 0 {
                    rf.log.Entries = append(rf.log.Entries[:args.PrevLogIndex], args.Entries...)
                    return true
                }
                return rf.log.merge(args.PrevLogIndex, args.Entries)
            }\n\nfunc (rf *Raft) lead() {",
        )
        .with(replication, "majority > rf.commitIndex &&", "majority > rf.commitIndex && len(rf.peers) != 4 &&")
        .with(replication, "commit > rf.commitIndex {", "commit > rf.commitIndex && len(rf.peers) != 5 {")
        .with("raft/election.go", "votes == len(rf.peers)/2+1", "votes == len(rf.peers)/2+1 && len(rf.peers) != 6")
        .with(replication, "rf.log.lastIndex() + 1\n", "rf.log.lastIndex() + 1 + len(rf.peers)/7\n")
        .with("raft/election.go", ">= rf.log.lastIndex()", &format!(">= rf.log.lastIndex() && {LAST} != \"refuse\""))
        .with(
            "raft/persist.go",
            "\trf.persister.Save(",
            &format!("if {LAST} == \"lose\" {{ return }}; rf.persister.Save("),
        )
}

/// Returns the only error with this many servers.
fn problem(solution: &Solution, servers: usize, steps: &str) -> Value {
    solution.0.write("mine.toml", &format!("[[test]]\nname = 'own'\nservers = {servers}\nsteps = {steps:?}\n"));
    let summary = solution
        .run(&[&["test", "mine.toml", "--message-format", "json"], &ONCE[..]].concat())
        .json_of("summary")
        .remove(0);
    let problems = summary["problems"].as_array().expect("it is a list");
    let errors: Vec<&Value> = problems.iter().filter(|problem| problem["rank"] != "warning").collect();
    assert_eq!(errors.len(), 1, "{errors:#?}");
    errors[0].clone()
}

#[test]
fn report_names_the_first_wrong_step_or_the_missing_link() {
    let solution = solution();
    for (servers, function, is_wrong, words) in [
        (2, "store", true, "before: 1    expected: 1 1    after: 1"),
        (4, "matches", false, "but does not commit it"),
        (5, "AppendEntries", false, "is committed, but did not commit it"),
        (6, "campaign", false, "got 4 of 6 votes"),
        (7, "lead", false, "nextIndex["),
    ] {
        let problem = problem(&solution, servers, &format!("one on {servers} servers\n").repeat(2));
        let first = &problem["locations"][0];
        assert_eq!((&first["function"], &first["wrong"]), (&function.into(), &is_wrong.into()), "{problem:#}");
        assert!(problem.to_string().contains(words), "{problem:#}");
    }
    for (command, function, words) in
        [("refuse", "mayVote", "and had no newer log"), ("lose", "persist", "did not give it to the persister")]
    {
        let problem = problem(&solution, 3, &format!("one \"{command}\" on 3 servers\nrestart all\none"));
        assert_eq!(problem["locations"][0]["function"], function, "{problem:#}");
        assert!(problem.to_string().contains(words), "{problem:#}");
    }
}

#[test]
fn election_that_was_decided_before_a_heartbeat_is_not_blamed_on_its_handler() {
    let solution = super::pass_evidence::only_raft(include_str!("late_election.go.txt"));
    let ended = solution.line("test 3A/re-election -n 10 -j 1 --traces none --message-format json");
    ended.says(1, &["a leader that is replaced without a fault"]);
    assert_eq!(ended.json_of("summary")[0]["problems"][0]["locations"][0]["function"], "tick", "{}", ended.stderr);
}
