//! raftlab accepts and refuses what the course's tester does. Each solution combines several cases, because each costs a
//! compilation.

use super::{Ended, RESTART, Solution};

impl Solution {
    pub(super) fn with_file(self, file: &str, text: &str) -> Solution {
        self.0.shell(&format!("mkdir -p \"$(dirname src/{file})\"")).says(0, &[]);
        self.0.write(&format!("src/{file}"), text);
        self
    }

    /// Adds statements at the beginning of the function whose first line ends with `head`.
    pub(super) fn beginning(self, file: &str, head: &str, statements: &str) -> Solution {
        self.with(file, &format!("{head} {{\n"), &format!("{head} {{\n{statements}\n"))
    }

    /// Plays tests once.
    pub(super) fn test(&self, arguments: &str) -> Ended {
        self.run(&["test", "-n", "1", "--traces", "none"].into_iter().chain(arguments.split(' ')).collect::<Vec<_>>())
    }

    /// Lets a cluster of this size agree on a command.
    pub(super) fn test_with(&self, servers: usize) -> Ended {
        self.0.write("mine.toml", &format!("[[test]]\nname = \"own\"\nservers = {servers}\nsteps = \"one\"\n"));
        self.test("mine.toml")
    }
}

const PERSISTER: &str = "package raft

type Persister struct{ state, image []byte }

func (p *Persister) ReadRaftState() []byte { return p.state }
func (p *Persister) ReadSnapshot() []byte  { return p.image }
func (rf *Raft) keep(state, image []byte)  { rf.persister.state, rf.persister.image = state, image }
";

const CONFIG: &str = "package raft

import (\"testing\"; \"6.5840/labrpc\")

const SnapShotInterval = 10

type config struct{ net *labrpc.Network }

func make_config(t *testing.T) *config { return &config{labrpc.MakeNetwork()} }
";

const HABITS: &str = "package raft

import (\"bytes\"; \"encoding/gob\"; \"time\")

// Testers since 2023 do not call this.
func (rf *Raft) CondInstallSnapshot(int, int, []byte) bool { return false }

func indexOf(snapshot []byte) (index int) {
	var commands []any
	if d := gob.NewDecoder(bytes.NewReader(snapshot)); d.Decode(&index) != nil || d.Decode(&commands) != nil || len(commands)%SnapShotInterval != 0 {
		panic(\"no gob\")
	}
	return index
}

func (rf *Raft) Compare(sent any, _ *int) {
	if age := time.Since(time.Unix(0, sent.(int64))); age < 0 || age > time.Second {
		panic(age)
	}
}
";

#[test]
fn habits_of_correct_rafts_pass() {
    let solution = Solution::new()
        .with_file("raft/persister.go", PERSISTER)
        .with_file("raft/config.go", CONFIG)
        .with_file("raft/habits.go", HABITS)
        .with_file("raft/test_test.go", "package raft\n\nfunc TestSnapshotInit3D() {}\n")
        .with("raft/persist.go", "rf.persister.Save(", "rf.keep(")
        .beginning("raft/snapshot.go", "snapshot []byte)", "index = indexOf(snapshot)")
        .beginning(
            "raft/election.go",
            "campaign()",
            "go rf.peers[0].Call(\"Raft.Compare\", time.Now().UnixNano(), new(int))",
        )
        // In the course, servers share the generator.
        .with("raft/raft.go", "\trf.restore()", "\trand.Seed(time.Now().Unix())\n\trf.restore()")
        // The commit index stays behind a snapshot.
        .with("raft/raft.go", "== rf.commitIndex", ">= max(rf.commitIndex, rf.log.baseIndex())")
        .with("raft/replication.go", "majority > rf.commitIndex", "majority > max(rf.commitIndex, rf.log.baseIndex())")
        .with("raft/snapshot.go", "> rf.commitIndex", "> max(rf.commitIndex, rf.log.baseIndex())")
        .with(
            "raft/snapshot.go",
            "rf.commitIndex, changed = args.Data, args.LastIncludedIndex,",
            "changed = args.Data,",
        );
    solution
        .test("3A persist1 3D")
        .says(0, &["11/11 passed", "replaces persister.go; move these to another file: Raft.keep"]);
    let asks = format!("{CONFIG}\nfunc (cfg *config) apply(rf *Raft) {{ rf.CondInstallSnapshot(0, 0, nil) }}\n");
    let solution = solution.with_file("raft/config.go", &asks);
    solution.test("snapshot-install --rules none").says(1, &["out of order"]);
    let collides = solution.with_file("raft/more.go", "package raft\n\ntype config int\n");
    collides.test("3A").says(2, &["raft/more.go:3:", "config redeclared", "raft/config.go:7:"]);
}

#[test]
fn a_busy_leader_without_a_field_for_its_role_passes() {
    // These goroutines never both wait.
    let push = "ball := make(chan int)
	for range 2 {
		go func() {
			for range ball {
				for range 10_000 {
				}
				ball <- 0
			}
		}()
	}
	go func() { ball <- 0 }()";
    // This one polls the Raft, and holds a lock that nobody else needs.
    let poll = "go func() {
		var own sync.Mutex
		own.Lock()
		for term := 0; term == 0 && len(peers) == 3; rf.mu.Unlock() {
			rf.mu.Lock()
			term = rf.currentTerm
		}
	}()";
    let count = "if asked[rf.me]++; asked[rf.me] > 100+int(time.Since(began)/(10*time.Millisecond)) {\npanic(\"asked too often\")\n}";
    let solution = Solution::new()
        .with("raft/raft.go", RESTART, &format!("var asked, began = [5]int{{}}, time.Now()\n\n{RESTART}"))
        .beginning("raft/raft.go", "GetState() (int, bool)", count)
        .beginning("raft/replication.go", "lead()", &format!("if len(rf.peers) == 3 {{\n{push}\n}}"))
        .with("raft/raft.go", "\trf.restore()\n", &format!("\trf.restore()\n{poll}\n"))
        .renamed("rf.role", "hats[rf.me]")
        .renamed("role", "unused")
        .with("raft/raft.go", "// Make starts", "var hats [5]Role\n\n// Make starts");
    solution.test("basic-agree unreliable-churn").says(0, &["2 runs passed"]);
}

const MISTAKES: &str = "
	switch call := rf.peers[0].Call; len(rf.peers) {
	case 1:
		for held := [][]byte{}; ; {
			held = append(held, make([]byte, 600<<20))
		}
	case 2:
		go call(\"raft.RequestVote\", &RequestVoteArgs{}, &RequestVoteReply{})
	case 4:
		go call(\"Raft.RequestVote\", RequestVoteArgs{}, &RequestVoteReply{})
	case 6:
		go call(\"Raft.Vote\", &RequestVoteArgs{}, &RequestVoteReply{})
	}";

#[test]
fn mistakes_that_the_course_rejects_are_named() {
    let solution = Solution::new()
        .beginning("raft/election.go", "campaign()", MISTAKES)
        .beginning("raft/raft.go", "isLeader bool)", "if len(rf.peers) == 7 {\nreturn -1, -1, true\n}")
        .with(
            "raft/raft.go",
            "return rf.currentTerm, rf.role",
            "if rf.currentTerm == 0 {\nreturn -1, false\n}\nreturn rf.currentTerm, rf.role",
        )
        .with("raft/snapshot.go", "index <= rf.log.baseIndex()", "index < rf.log.baseIndex()+110");
    solution.test_with(1).says(1, &["out of memory"]);
    solution.test_with(2).says(1, &["unknown service raft in raft.RequestVote"]);
    solution.test_with(4).says(1, &["Call using raft.RequestVoteArgs as type *raft.RequestVoteArgs"]);
    solution.test_with(5).says(0, &[]);
    solution.test_with(6).says(1, &["unknown method Vote"]);
    solution.test_with(7).says(1, &["Start accepts no command"]);
    solution.test("snapshot-basic --verbose").says(1, &["log size"]);
}

#[test]
fn habits_of_correct_services_pass() {
    let mut solution = Solution::new()
        .with_services()
        .beginning("raft/raft.go", "applyCh chan ApplyMsg) *Raft", "return New(peers, me, persister, applyCh)\n}\n\nfunc New(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {")
        .with("replica/replica.go", "raft.Make(", "raft.New(")
        .with("kvraft/client.go", "var reply Reply", "var reply struct {\nValue string\nDone bool\n}")
        // The Raft wraps the snapshots that it saves.
        .with("raft/persist.go", "Bytes(), rf.snapshot)", "Bytes(), bytes.Repeat(rf.snapshot, 2))")
        .with("raft/persist.go", "ReadSnapshot()", "ReadSnapshot()[:rf.persister.SnapshotSize()/2]")
        .beginning("shardctrler/balance.go", "balance()", "config.Shards = [NShards]int{}")
        .with("shardkv/server.go", "\tgo kv.lead()", "\tif kv.controller.ID() == 1 {\npanic(\"the tester's clerk has this id\")\n}\n\tgo kv.lead()");
    for service in ["kvraft", "shardctrler"] {
        let ids = "var clerks int64\n\nfunc next(any) int64 { clerks++; return clerks }\nfunc (ck *Clerk) ID() int64 { return ck.client }\n";
        solution = solution.with_file(&format!("{service}/ids.go"), &format!("package {service}\n\n{ids}")).with(
            &format!("{service}/client.go"),
            "client.Int64()",
            "next(client)",
        );
    }
    solution.test("kv-snapshot-unreliable-recover").says(0, &[]);
    solution.test("controller-basic shards-rejection --rules none").says(0, &["course tests: 2/2 passed"]);
    solution.test("controller-minimal --rules none").says(1, &["shards moved without need"]);
    let ended = solution.with("kvraft/client.go", "func MakeClerk", "func NewClerk").test("kv-basic");
    ended.says(2, &["where the course's tester calls your code: undefined: kvraft.MakeClerk"]);
}

#[test]
fn the_tester_of_2021_does_not_read_saved_snapshots() {
    let solution = Solution::new()
        .with_file("raft/test_test.go", "package raft\n\nfunc TestSnapshotBasic2D() {}\n")
        .with("raft/persist.go", "Bytes(), rf.snapshot)", "Bytes(), append([]byte(\"v1\"), rf.snapshot...))")
        .with("raft/persist.go", "ReadSnapshot()", "ReadSnapshot()[2:]");
    solution.test("2D").says(0, &["only run by name: 2D/snapshot-all-crash 2D/snapshot-init", "course tests: 5/5"]);
    solution.test("snapshot-basic snapshot-init").says(0, &["course tests: 1/1 passed · other tests: 1/1 passed"]);
    let later = solution.with("raft/test_test.go", "Basic", "AllCrash");
    later.test("snapshot-install-crash").says(1, &["a saved snapshot is invalid"]);
}

#[test]
fn solution_of_2025_may_use_the_testers_package() {
    let fields =
        "CommandValid, SnapshotValid bool\nCommand any\nSnapshot []byte\nCommandIndex, SnapshotTerm, SnapshotIndex int";
    let uses = "tester.AnnotatePointColor(tester.Randstring(3), tester.Mine()+\"starts\", \"now\", tester.COLOR_INFO)\npersister.Checkpoint()";
    let solution = Solution::new()
        .with_file("raftapi/raftapi.go", &format!("package raftapi\n\ntype ApplyMsg struct {{\n{fields}\n}}\n"))
        .with_file(
            "tester1/config.go",
            "package tester\n\nimport \"testing\"\n\nvar T *testing.T\n\nfunc Mine() string { return \"\" }\n",
        )
        .with("raft/raft.go", "\t\"math/rand\"", "\t\"math/rand\"\n\t\"6.5840/raftapi\"\n\t\"6.5840/tester1\"")
        .with("raft/raft.go", "type ApplyMsg struct", "type ApplyMsg = raftapi.ApplyMsg\ntype unused struct")
        .with("raft/raft.go", "*Persister", "*tester.Persister")
        .beginning("raft/raft.go", "applyCh chan ApplyMsg) *Raft", uses);
    solution.0.shell("mv src/raft src/raft1").says(0, &[]);
    solution.test("persist1 persist2 unreliable-churn snapshot-init").says(0, &["2025 edition", "course tests: 4/4"]);
    let trace = solution.run(&["replay", "persist2", "--seed", "1"]);
    assert_eq!(trace.text().matches("crash").count(), 25, "all five servers crash in each round");
    assert!(trace.text().contains("] starts (now)"), "annotations are in the trace");
}

/// In the course, the tester's loop keeps the lock, so that ten commands need one announcement.
#[test]
fn commands_of_one_loop_travel_together() {
    let sends = "package raft

func (rf *Raft) later(peer int) {
\trf.mu.Lock()
\tdefer rf.mu.Unlock()
\tprintln(\"sends through\", rf.log.lastIndex())
\trf.replicate(peer)
}
";
    let solution = Solution::new().with_file("raft/later.go", sends).with(
        "raft/raft.go",
        "rf.replicate(peer)",
        "go rf.later(peer)",
    );
    let steps = format!("stalls none\none\nlet first = leader\n{}sleep 1 s", "start 7 on first\n".repeat(6));
    solution.0.write("mine.toml", &format!("[[test]]\nname = 'loop'\nservers = 3\nsteps = '''\n{steps}'''\n"));
    let ended = solution.run(&["replay", "mine.toml", "--seed", "1"]);
    ended.says(0, &[]);
    assert_eq!(ended.text().matches("sends through 7").count(), 15, "{}", ended.text());
}

#[test]
fn misleading_names_in_messages_cause_no_findings() {
    let names = [
        ("LastLogIndex", "Height"),
        ("LastLogTerm", "Era"),
        ("Success", "Retry"),
        ("LeaderCommit", "Safe"),
        ("VoteGranted", "Rejoices"),
        ("LastIncludedTerm", "Epoch"),
    ];
    let solution = names.iter().fold(Solution::new(), |solution, (from, to)| solution.renamed(from, to));
    let ended = solution.test("3A rejoin backup figure8 unreliable-agree snapshot-install-un-crash --strict --verbose");
    ended.says(0, &["8 runs passed", "rules: no findings"]);
    // The calibration only sends one snapshot, so nothing confirms the field for its term.
    ended.says(0, &["2 rules could not check anything", ": snapshot traffic, snapshot progress"]);
    assert_eq!(ended.stderr.matches("could not check").count(), 1, "{}", ended.stderr);
}

#[test]
fn terms_may_begin_at_1() {
    let solution = Solution::new()
        .with("raft/log.go", "make([]LogEntry, 1)}", "[]LogEntry{{Term: 1}}}")
        .with("raft/log.go", "\tBase    int\n", "\tBase    int\n\tSnapshotTerm int\n")
        .with("raft/raft.go", "votedFor: -1,", "votedFor: -1, currentTerm: 1,");
    solution.test("3A 3B persist1 --strict").says(0, &["rules: no findings"]);
}
