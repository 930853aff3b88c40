//! What raftlab cannot know is no error, and the report says what would settle it.

use super::Solution;

#[test]
fn finding_that_depends_on_the_choice_of_a_field_is_a_warning_until_the_user_decides() {
    // A leader's copy of the commit index runs ahead with five servers, which the calibration does not have.
    let solution = Solution::new()
        .renamed("commitIndex", "horizon")
        .with("raft/raft.go", "\tlastApplied ", "\tcommitIndex int\n\tlastApplied ")
        .with("raft/raft.go", "\tindex = rf.log.append(", "\tif len(rf.peers) == 5 && rf.commitIndex >= 0 {\nrf.commitIndex = rf.log.lastIndex()\nrf.canApply.Signal()\n}\n\tindex = rf.log.append(")
        .with("raft/replication.go", "rf.canApply.Broadcast()", "rf.commitIndex = rf.horizon\nrf.canApply.Broadcast()")
        .with("raft/snapshot.go", "rf.canApply.Broadcast()", "rf.commitIndex = rf.horizon\nrf.canApply.Broadcast()");
    let setting = "\"Raft.commitIndex\" = \"commitIndex\"";
    solution
        .test("backup")
        .says(0, &["Found 1 warning", "`commitIndex` and `horizon` both behave like commitIndex", setting]);
    let solution = solution.with_settings(&format!("[names]\n{setting}"));
    solution.test("backup").says(1, &["error: S1 committed index 2"]);
    let solution = solution.with_settings("[names]\n\"Raft.horizon\" = \"commitIndex\"");
    solution.test("backup").says(0, &["rules: no findings"]);
}

#[test]
fn candidate_that_fails_halfway_through_a_change_is_not_called_a_follower() {
    const CAMPAIGNS: &str = "rf.votedFor, rf.role = rf.me, Candidate\n";
    // The short runs that find the fields end before this term.
    let panics = format!("{CAMPAIGNS}if rf.currentTerm > 3 {{\ntime.Sleep(time.Millisecond)\npanic(\"halfway\")\n}}\n");
    let solution = Solution::new().with("raft/election.go", CAMPAIGNS, &panics);
    solution.line("test 3A/many-elections -n 4 --verbose").says(1, &["halfway", "; follower or candidate, "]);
}

#[test]
fn run_replaces_a_field_that_it_contradicts() {
    // Only the first entry has the index of a snapshot that comes later than all of the calibration's.
    let choices = include_str!("designs/choices.go").replacen("= \"fields\"", "= \"both\"", 1);
    let solution = Solution::with_design(&choices);
    assert!(solution.run(&["doctor"]).text().contains("`lastIncludedIndex` fits, too, but a restart loses it"));
    let solution = solution
        .with(
            "raft/log.go",
            "rf.commitIndex, rf.lastApplied =",
            "rf.lastIncludedIndex = rf.baseIndex()\nrf.commitIndex, rf.lastApplied =",
        )
        .with("raft/log.go", "base != \"entry\"", "index < 25");
    solution.test("snapshot-basic").says(0, &["rules: no findings"]);
}

#[test]
fn each_package_can_have_its_own_module_and_commands_their_own_type() {
    let solution = Solution::new().with("raft/raft.go", "\t\"sync\"\n", "\t\"sync\"\n\t_ \"example.com/tools\"\n");
    let solution = solution.with(
        "raft/raft.go",
        "func (rf *Raft) Start(command interface{})",
        "type Order interface{}\nfunc (rf *Raft) Start(command Order)",
    );
    std::fs::remove_file(solution.0.path("src/go.mod")).expect("it is there");
    let mut of_raft = "module 6.5840/raft\ngo 1.22\n".to_owned();
    for (folder, name) in [("labrpc", "6.5840/labrpc"), ("labgob", "6.5840/labgob"), ("tools", "example.com/tools")] {
        std::fs::create_dir(solution.0.path("src").join(folder)).expect("it can be made");
        solution.0.write(&format!("src/{folder}/go.mod"), &format!("module {name}\ngo 1.22\n"));
        of_raft += &format!("require {name} v0.0.0\nreplace {name} => ../{folder}\n");
    }
    solution.0.write("src/tools/tools.go", "package tools\n");
    solution.0.write("src/raft/go.mod", &of_raft);
    let ended = solution.test("initial-election");
    ended.says(0, &[]);
    assert!(!ended.stderr.contains("no go.mod"), "{}", ended.stderr);
}

#[test]
fn edited_network_is_named_beside_a_pass_and_a_failure() {
    let solution = Solution::new().with("raft/raft.go", "go rf.apply()", "");
    std::fs::create_dir(solution.0.path("src/labrpc")).expect("it can be made");
    let network =
        "package labrpc\ntype ClientEnd struct{}\nfunc (e *ClientEnd) Call(string, any, any) bool { return false }\n";
    solution.0.write("src/labrpc/labrpc.go", network);
    solution.test("initial-election").says(0, &["ClientEnd.Call"]);
    solution.test("basic-agree").says(1, &["your tester differs from MIT's: ClientEnd.Call in labrpc/labrpc.go"]);
    solution.run(&["check", "basic-agree", "-n", "1"]).says(1, &["ClientEnd.Call"]);
}

#[test]
fn own_entries_own_numbers_in_votes_and_a_list_of_snapshots_blind_no_rule() {
    let solution = Solution::with_design(include_str!("designs/choices.go"))
        .with(
            "raft/leader.go",
            "\tswitch heartbeats",
            "rf.log = append(rf.log, newEntry(0, rf.currentTerm, 0))\nrf.persist()\nswitch heartbeats",
        )
        .with("raft/election.go", "return index, term", "return 10*index - 3, term + 5")
        .with("raft/raft.go", "\trole ", "snapshots [2]struct{ index, term int }\nrole ")
        .renamed("rf.lastIncludedIndex", "rf.snapshots[0].index")
        .renamed("rf.lastIncludedTerm", "rf.snapshots[0].term");
    let ended = solution.test("rejoin snapshot-install --message-format json");
    ended.says(0, &["rules: no findings"]);
    assert_eq!(ended.json_of("summary")[0]["rules_not_watched"], serde_json::json!([]), "{}", ended.stderr);
}

/// This Raft saves where its log begins in a form that raftlab does not recognise. Its saved commit index is often the same.
#[test]
fn saved_commit_index_is_not_taken_for_the_beginning_of_the_log() {
    let saved = "negated := -rf.lastIncludedIndex
        defer func() { rf.lastIncludedIndex = -negated }()
        fields = append(fields, &rf.commitIndex, &negated,";
    let solution = Solution::with_design(include_str!("designs/choices.go")).with(
        "raft/log.go",
        "fields = append(fields, &rf.lastIncludedIndex,",
        saved,
    );
    solution.test("snapshot-install").says(0, &["rules: no findings"]);
}

#[test]
fn variable_that_the_calibration_has_not_seen_stays_unknown() {
    let solution =
        Solution::new().with("raft/replication.go", "rf.commitIndex = majority", "").renamed("commitIndex", "horizon");
    solution.test("basic-agree").says(1, &["servers have entry 1, but does not apply it"]);
    let doctor = solution.run(&["doctor"]).text().to_owned();
    assert!(doctor.contains("not seen: in a short run, no command is applied"), "{doctor}");
    assert!(doctor.contains("raftlab can read the variables that your code used"), "{doctor}");
}
