//! Reports point at the student's lines.

use super::{ONCE, Solution};

fn winner_clears_vote() -> Solution {
    Solution::new().with("raft/replication.go", "rf.role = Leader", "rf.role, rf.votedFor = Leader, -1")
}

#[test]
fn cause_begins_with_the_wrong_statement_in_every_report() {
    let solution = winner_clears_vote();
    std::fs::create_dir(solution.0.path(".git")).expect("it can be created");
    let ended = solution.run(&[
        "test",
        "3A",
        "-n",
        "20",
        "--fail-fast",
        "-j",
        "1",
        "--out",
        "runs",
        "--verbose",
        "--message-format",
        "json",
    ]);
    ended.says(
        1,
        &[
            "--> src/raft/replication.go:",
            ", in lead, at ",
            "rf.role, rf.votedFor = Leader, -1",
            "and the term stayed",
            ", in campaign, at ",
        ],
    );
    let block = ended
        .stderr
        .split("\n\n")
        .find(|block| block.contains("\n  rule    vote uniqueness at "))
        .expect("there is such a block");
    let (block, question) = block.split_once("\n  debug ").expect("it ends with a question");
    assert!(question.contains("--code"), "{question}");
    assert!(block.contains("also    role transitions"), "{block}");
    assert!(block.contains("\n  paper ") && block.contains("\n  trace "), "no row is cut:\n{block}");
    assert!(!ended.stderr.contains(".rs:"), "{}", ended.stderr);
    let short = solution.line("test 3A -n 20 --fail-fast -j 1 --out short").stderr;
    let report = short.lines().skip_while(|row| !row.starts_with("error: ")).take_while(|row| !row.is_empty());
    assert!((5..=17).contains(&report.count()), "{short}");

    let cause = ended.json_of("cause").remove(0);
    let first = &cause["locations"][0];
    assert_eq!((&first["path"], &first["function"]), (&"src/raft/replication.go".into(), &"lead".into()), "{cause}");
    let annotations = solution.run(&["report", "runs", "--github"]).text().to_owned();
    assert!(annotations.contains(&format!(",file=src/raft/replication.go,line={}::", first["line"])), "{annotations}");

    let [test, seed] = ["test", "seed"].map(|field| cause["shortest"][field].as_str().expect("it is text"));
    solution.run(&["replay", test, "--seed", seed]).says(1, &["--> src/raft/replication.go:", "servers at "]);
}

#[test]
fn mistakes_of_go_have_their_own_findings() {
    let solution = Solution::new().renamed("Base", "base").with(
        "raft/raft.go",
        "func (rf *Raft) killed()",
        "func show(rf Raft) {}\n\nfunc (rf *Raft) killed()",
    );
    let ended = solution.run(&["test", "3D/snapshot-install-crash", "-n", "3", "--fail-fast", "--traces", "none"]);
    ended.says(
        1,
        &["--> src/raft/log.go:", "gob leaves out Log.base", "warning: `go vet` finds", "show passes lock by value"],
    );
}

/// In part B, students do not save yet.
#[test]
fn entry_that_is_replaced_without_a_save_is_seen() {
    let solution = Solution::new().with("raft/persist.go", "persist() {", "persist() {\n\treturn");
    let solution = solution.with("raft/log.go", "Base:index-log.Base]", "Base]");
    solution.run(&["test", "3B/rejoin", "-n", "3", "--traces", "none"]).says(0, &["3 runs passed"]);
}

#[test]
fn state_is_recognised_under_any_names() {
    let names = [
        ("commitIndex", "q1"),
        ("currentTerm", "q2"),
        ("votedFor", "q3"),
        ("matchIndex", "q4"),
        ("nextIndex", "q5"),
        ("Success", "Q6"),
        ("VoteGranted", "Q7"),
    ];
    let solution = names.iter().fold(Solution::new(), |solution, (from, to)| solution.renamed(from, to));
    let solution = solution
        .with("raft/replication.go", "rf.q4 = make([]int, len(rf.peers))", "rf.q4 = map[int]int{rf.me: 0}")
        .with("raft/raft.go", "q4 []int", "q4 map[int]int");
    let solution = solution.with(
        "raft/replication.go",
        "append([]int{}, rf.q4...)",
        "make([]int, len(rf.peers))\n\tfor peer := range sorted {\n\t\tsorted[peer] = rf.q4[peer]\n\t}",
    );
    let doctor = solution.run(&["doctor"]);
    doctor.says(0, &[]);
    let rows: Vec<Vec<&str>> = std::str::from_utf8(&doctor.stdout)
        .expect("it is text")
        .lines()
        .map(|line| line.split_whitespace().skip(1).collect())
        .collect();
    for row in [
        ["commitIndex", "q1"],
        ["currentTerm", "q2"],
        ["votedFor", "q3"],
        ["matchIndex", "q4"],
        ["nextIndex", "q5"],
        ["success", "Q6"],
        ["voteGranted", "Q7"],
    ] {
        assert!(rows.contains(&row.to_vec()), "{row:?} is not in {}", doctor.text());
    }
}

#[test]
fn entries_behind_the_end_of_a_log_do_not_count() {
    let solution = Solution::new()
        .with("raft/log.go", "\tBase    int\n", "\tBase, Free int\n")
        .with("raft/log.go", "Log{Entries:", "Log{Free: 1, Entries:")
        .with("raft/log.go", "log.Base + len(log.Entries) - 1", "log.Free - 1")
        .with("raft/log.go", "log.Entries[len(log.Entries)-1].Term", "log.term(log.Free - 1)")
        .with("raft/log.go", "log.Entries = append(log.Entries, entry)", "log.put(log.Free, []LogEntry{entry})")
        .with("raft/log.go", "log.Entries[index-log.Base:]...", "log.Entries[index-log.Base:log.Free-log.Base]...")
        .with(
            "raft/log.go",
            "log.Entries = append(log.Entries[:index-log.Base:index-log.Base], entries[i:]...)",
            "log.put(index, entries[i:])",
        )
        .with("raft/log.go", "log.Entries[index-log.Base+1:]...", "log.from(index+1)...")
        .with(
            "raft/log.go",
            "log.Base, log.Entries = index, kept",
            "log.Base, log.Entries, log.Free = index, kept, index+len(kept)",
        )
        .with(
            "raft/log.go",
            "// firstOf",
            "func (log *Log) put(index int, entries []LogEntry) {
                log.Entries = append(log.Entries, entries[copy(log.Entries[index-log.Base:], entries):]...)
                log.Free = index + len(entries)
            }
            // firstOf",
        );
    solution.test("rejoin backup figure8 snapshot-install-crash").says(0, &["4 runs passed"]);
}

#[test]
fn leader_is_known_before_get_state_answers() {
    // The calibration run has three servers.
    let late = "if len(rf.peers) == 5 {\ntime.Sleep(80 * time.Millisecond)\n}";
    let solution = Solution::new()
        .beginning("raft/raft.go", "GetState() (int, bool)", late)
        .beginning("raft/replication.go", "beat(term int)", late)
        .with("raft/raft.go", "rf.replicate(peer)", "_ = peer");
    solution.test_with(5).says(0, &["1 run passed"]);
}

#[test]
fn voter_that_never_campaigns_is_shown_where_it_restarts_its_timer() {
    let restarts = "rf.currentTerm, rf.votedFor, rf.role = term, -1, Follower\n\trf.restartTimer()";
    let solution = Solution::new()
        .with("raft/raft.go", "rf.currentTerm, rf.votedFor, rf.role = term, -1, Follower", restarts)
        .beginning("raft/raft.go", "restartTimer()", "if rf.me == 0 && rf.currentTerm > 0 {\ndefer func() { rf.electionDeadline = rf.electionDeadline.Add(time.Second) }()\n}");
    let steps = "disconnect S1\none on 2 servers\ncrash S0, S2\nrestart S0\nconnect S0, S1\nexpect a leader";
    solution.0.write("mine.toml", &format!("[[test]]\nname = 'own'\nservers = 3\nsteps = '''\n{steps}\n'''\n"));
    solution
        .test("mine.toml")
        .says(1, &[", in seeTerm\n", "terms in a row, and did not campaign", "restarted its election timer"]);
}

#[test]
fn panic_sends_no_command_to_github() {
    let panic = "lead() {\n\tpanic(\"first\\n::warning::second\\n  ::error::third ##[error]fourth\")\n";
    let solution = Solution::new().with("raft/replication.go", "lead() {\n", panic);
    let ended = solution.run(&[&["test", "3A/initial-election", "--github", "--verbose"], &ONCE[..]].concat());
    ended.says(1, &[":warning::second"]);
    assert!(
        !ended.stderr.lines().any(|line| line.trim_start().starts_with("::") || line.contains("##[")),
        "{}",
        ended.stderr
    );
    assert_eq!(ended.text().lines().filter(|line| !line.starts_with("::error title=")).count(), 0, "{}", ended.text());
}

/// Replaces the call of `restore` in `Make`, and asserts where the report of a lost variable begins, and what it says there.
fn assert_lost_at(code: &str, variable: &str, line: &str, says: &str) {
    let helpers = "
func (rf *Raft) read(values ...interface{}) {
	decoder := labgob.NewDecoder(bytes.NewBuffer(rf.persister.ReadRaftState()))
	for _, value := range values {
		decoder.Decode(value)
	}
}

func (rf *Raft) readTermAsVote() {
	var vote int
	if labgob.NewDecoder(bytes.NewBuffer(rf.persister.ReadRaftState())).Decode(&vote) == nil {
		rf.votedFor = -vote
	}
}

// persist saves";
    let solution =
        Solution::new().with("raft/raft.go", "rf.restore()", code).with("raft/persist.go", "// persist saves", helpers);
    let ended = solution.line("test persist1 -n 1 --rules wrong-step --traces none");
    let (_, report) = ended.stderr.split_once(&format!("{variable} did not come back")).expect(&ended.stderr);
    let first_place: String = report.split_once("--> ").expect(report).1.lines().take(3).collect();
    assert!(first_place.contains(line) && first_place.contains(says), "{code}\n{}", ended.stderr);
}

#[test]
fn lost_state_points_at_the_line_that_has_overwritten_it() {
    for (variable, line) in [("votedFor", "rf.votedFor, rf.role = -1, Follower"), ("log", "rf.log = newLog()")] {
        assert_lost_at(&format!("rf.restore()\n\t{line}"), variable, line, "here, after it had read its saved state");
    }
}

#[test]
fn state_that_never_came_back_points_at_its_decode() {
    let two_calls = "rf.read(&rf.currentTerm, new(int), &rf.log)\n\trf.readTermAsVote()";
    assert_lost_at(two_calls, "votedFor", "Decode(&vote)", "read its saved state here");
    let assigns_later = "vote := -1\n\trf.read(&rf.currentTerm, new(int), &rf.log)\n\trf.votedFor = vote";
    assert_lost_at(assigns_later, "votedFor", "Decode(value)", "read its saved state here");
    let copies = "rf.read(&rf.currentTerm, &rf.votedFor)\n\trf.log.Entries = append([]LogEntry{}, rf.log.Entries...)";
    assert_lost_at(copies, "log", "Decode(value)", "read its saved state here");
}

#[test]
fn overwritten_vote_has_its_line_if_zero_stands_for_no_vote() {
    let solution = Solution::new()
        .with("raft/election.go", "= rf.me, Candidate", "= rf.me+1, Candidate")
        .with("raft/election.go", "|| rf.votedFor != args.CandidateId", "|| rf.votedFor != args.CandidateId+1")
        .with("raft/election.go", "rf.votedFor = args.CandidateId", "rf.votedFor = args.CandidateId + 1")
        .with(
            "raft/election.go",
            "!= -1 && rf.votedFor != args.CandidateId",
            "!= 0 && rf.votedFor != args.CandidateId+1",
        )
        .with("raft/raft.go", "votedFor: -1, ", "")
        .with("raft/raft.go", "= term, -1, Follower", "= term, 0, Follower")
        .with("raft/raft.go", "rf.restore()", "rf.restore()\n\trf.votedFor = 0");
    let ended = solution.line("test persist1 -n 1 --rules wrong-step --traces none");
    ended.says(0, &["rf.votedFor = 0", "set votedFor here, after it had read its saved state"]);
}
