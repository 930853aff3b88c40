//! Solutions with several mistakes, and with habits that only look like mistakes.

use serde_json::Value;

use super::{Ended, Solution, reference};

impl Solution {
    pub(super) fn with_gallery_bug(self, name: &str) -> Solution {
        self.with_bug(&std::fs::read_to_string(reference().join(format!("bugs/{name}.patch"))).expect("it is there"))
    }
}

/// Returns the numbers of runs of each test that the course's tester passes and fails.
fn course_verdict(ended: &Ended) -> Vec<[Value; 4]> {
    let fields = ["test", "checks_met", "checks_failed", "cut_short"];
    ended.json_of("test").iter().map(|test| fields.map(|field| test[field].clone())).collect()
}

/// Returns the rule and the rank of each mistake.
fn problems(ended: &Ended) -> Vec<String> {
    let summary = ended.json_of("summary").remove(0);
    let name = |problem: &Value| ["rule", "rank"].map(|field| problem[field].as_str().unwrap_or_default()).join(": ");
    summary["problems"].as_array().expect("it is a list").iter().map(name).collect()
}

#[test]
fn three_bugs_are_reported_once_each_and_followed_through_a_fix() {
    let solution = Solution::new()
        .with_services()
        .with_gallery_bug("beats-too-often")
        .with_gallery_bug("vote-not-saved")
        .with_gallery_bug("repeats-writes");
    let play = |more: &str| {
        let arguments = format!("test 3A 3C/persist1 4A/kv-one-key -n 4 --seed 53 --message-format json {more}");
        solution.run(&arguments.split_whitespace().collect::<Vec<_>>())
    };
    let ended = play("");
    ended.says(1, &["course tests: 16/20 passed", "failing: TestUnreliableOneKey4A (4 of 4)", "limit 10: broken"]);
    let expected = ["exactly once: course-failure", "durable before visible: safety", "heartbeat rate: limit"];
    assert_eq!(problems(&ended), expected, "{}", ended.stderr);
    ended.says(1, &["was executed twice", " 2  error    state that is not saved", " 3  error    too many heartbeats"]);
    assert!(ended.stderr.lines().count() <= 80, "{}", ended.stderr);
    assert_eq!(course_verdict(&ended), course_verdict(&play("--rules none --traces none")));

    let without_rule = play("--rules all,-heartbeat-rate --traces none");
    without_rule.says(1, &["--rules has turned off 1 rule"]);
    assert_eq!(problems(&without_rule), expected[..2]);
    play("--stop-at-error --traces none").says(1, &["course tests: 0/20 passed, 20 unknown"]);

    // One bug is fixed, one is added, and the line of the heartbeats moves.
    let solution = solution
        .with("raft/persist.go", "rf.currentTerm, -1,", "rf.currentTerm, rf.votedFor,")
        .with("raft/replication.go", "// lead makes", "\n\n// lead makes")
        .with_gallery_bug("getstate-without-lock");
    let ended = solution.run(&["test", "3A", "3C/persist1", "4A/kv-one-key", "-n", "4", "--seed", "53"]);
    ended.says(1, &["Fixed: state that is not saved before a message, in persist", "New: a data race on "]);
    assert_eq!(ended.stderr.matches("New: ").count(), 1, "{}", ended.stderr);
}

#[test]
fn problem_behind_an_earlier_panic_is_not_fixed() {
    let check = ["check", "3A/initial-election", "-n", "10", "-j", "1"];
    let solution = Solution::new().with("raft/raft.go", "heartbeatInterval = 100", "heartbeatInterval = 40");
    solution.run(&check).says(1, &["too many heartbeats"]);

    let panics = "\trf.role, rf.matchIndex[rf.me] = Follower, 0\n";
    let solution = solution.with("raft/replication.go", "\trf.role = Follower\n", panics);
    let ended = solution.run(&check);
    ended.says(1, &["Not confirmed yet: too many heartbeats, in beat (its runs ended too early)", "New: "]);
    assert!(!ended.stderr.contains("Fixed"), "{}", ended.stderr);
}

/// `Submit` waits on a mutex that another goroutine unlocks.
const SIGNAL: &str = "	var value interface{}
	var ok bool
	var gate sync.Mutex
	gate.Lock()
	go func() {
		defer gate.Unlock()
		select {
		case value, ok = <-result:
		case <-time.After(patience):
		}
	}()
	gate.Lock()
	return value, ok
";

const SELECT: &str = "	select {
	case value, ok := <-result:
		return value, ok
	case <-time.After(patience):
		return nil, false
	}
";

const LAZY: &str = "package kvraft

var kinds map[string]bool

func isKind(name string) bool {
	if kinds == nil {
		kinds = map[string]bool{}
		kinds[\"Get\"] = true
	}
	return kinds[name]
}

var calls int
";

#[test]
fn habits_that_resemble_mistakes_pass() {
    let solution = Solution::new()
        .with_services()
        .with("replica/replica.go", SELECT, SIGNAL)
        // A follower stores the leader as its vote.
        .with(
            "raft/replication.go",
            "\treply.Success = args",
            "\tchanged = changed || rf.votedFor != args.LeaderId\n\trf.votedFor = args.LeaderId\n\treply.Success = args",
        )
        // GetState only reports a leader that has got an answer.
        .with("raft/raft.go", "\tnextIndex  []int", "\tconfirmed bool\n\tnextIndex  []int")
        .with("raft/raft.go", "rf.currentTerm, rf.role == Leader", "rf.currentTerm, rf.role == Leader && rf.confirmed")
        .with("raft/replication.go", "\trf.role = Leader", "\trf.role, rf.confirmed = Leader, false")
        .with("raft/replication.go", "\tif landed {", "\trf.confirmed = true\n\tif landed {")
        // The real lock is behind a pointer.
        .renamed("rf.mu", "rf.core.guard")
        .with("raft/raft.go", "\tmu        sync.Mutex", "\tmu sync.Mutex\n\tcore *struct{ guard sync.Mutex }")
        .with("raft/raft.go", "\trf.canApply = ", "\trf.core = new(struct{ guard sync.Mutex })\n\trf.canApply = ")
        // The servers initialise a package variable before a clerk uses it.
        .with_file("kvraft/lazy.go", LAZY)
        .with("kvraft/server.go", "\tlabgob.Register(Op{})", "\tisKind(\"\")\n\tlabgob.Register(Op{})")
        .with("kvraft/client.go", "\tck.sequence++", "\tisKind(kind)\n\tck.sequence++");
    solution.test("3A 3C/unreliable-agree 4A/kv-one-key 4A/kv-one-partition").says(0, &["rules: no findings"]);

    let racy = solution.with("kvraft/client.go", "\tck.sequence++", "\tcalls++\n\tck.sequence++");
    let ended = racy.test("4A/kv-one-key 4A/kv-one-partition");
    ended.says(1, &["data race on calls", "course tests: 2/2 passed"]);
    assert!(!ended.stderr.contains("kinds") && !ended.stderr.contains("deadlock"), "{}", ended.stderr);
}

/// A small sample of `benches/mutants/pairs.py`.
#[cfg(unix)]
#[test]
fn planted_mistakes_keep_their_functions_in_pairs() {
    let (root, cache) = (env!("CARGO_MANIFEST_DIR"), super::common::go_cache());
    let bench = super::common::Bench::new();
    let python = |script: &str, arguments: &str| {
        let settings = format!("RAFTLAB_COMPILER=quick XDG_CACHE_HOME='{}'", cache.display());
        bench.shell(&format!("{settings} python3 -B '{root}/benches/mutants/{script}.py' \"$PROGRAM\" '{root}/labs/go2026/src' {arguments} --timeout 200"))
    };
    python("plant", "kvraft1,kvraft1/rsm,kvsrv1/store -n 3 --seed 112 --tests kv-snapshot-unreliable-recover >singles")
        .says(0, &[]);
    python("pairs", &format!("singles -n 3 --habits '{root}/tests/golang/service_habits.toml'")).says(0, &["kept: 3"]);
}
