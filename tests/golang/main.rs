//! Solutions in Go, played without changes to their files. The tests need `go`, and raftlab with the feature `go`.
#![cfg(feature = "go")]

mod accounts;
mod adapters;
mod cached_results;
mod change_coverage;
#[path = "../common/mod.rs"]
mod common;
mod concurrency;
mod course_verdicts;
mod coverage;
mod design_matrix;
mod designs;
mod diagram;
mod duties;
mod earlier_problems;
mod early_verdicts;
mod find_solution;
mod first_wrong_step;
mod gate_bases;
mod gate_unfinished;
mod grep;
mod habits;
mod hangs;
mod isolation;
mod manual;
mod multiple_bugs;
mod mutants;
mod other_courses;
mod pass_evidence;
mod prints;
mod problem_history;
mod queries;
mod rare_bugs;
mod refactoring;
mod reference_raft;
#[path = "../common/seed.rs"]
#[allow(dead_code, reason = "each program needs a part of it")]
mod seed;
mod service_reports;
mod services;
mod skeletons;
mod source_lines;
mod summary;
mod three_uses;
mod toolchains;
mod uncertain_findings;
mod unfinished;
mod watch;
mod working_directory;

use std::path::{Path, PathBuf};

use common::{Bench, Ended};
use serde_json::Value;

const ONCE: [&str; 4] = ["-n", "1", "--traces", "none"];

/// Returns the folder of the reference in Go.
fn reference() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("labs/go")
}

/// A copy of the reference that a test can change.
struct Solution(Bench);

impl Solution {
    fn new() -> Solution {
        let solution = Solution(Bench::new());
        let from = reference().join("src");
        for package in ["", "raft"] {
            copy(&from.join(package), &solution.0.path("src").join(package));
        }
        solution
    }

    /// Adds the services above Raft.
    fn with_services(self) -> Solution {
        for package in ["replica", "kvraft", "shardctrler", "shardkv"] {
            copy(&reference().join("src").join(package), &self.0.path("src").join(package));
        }
        self
    }

    /// Replaces a text in a file.
    fn with(self, file: &str, from: &str, to: &str) -> Solution {
        let path = self.0.path("src").join(file);
        let text = std::fs::read_to_string(&path).expect("it is text");
        assert!(text.contains(from), "{file} does not say {from}");
        std::fs::write(path, text.replace(from, to)).expect("it can be written");
        self
    }

    /// Replaces a name in all files of Raft.
    fn renamed(self, from: &str, to: &str) -> Solution {
        self.renamed_in(&["raft"], from, to)
    }

    fn renamed_in(self, packages: &[&str], from: &str, to: &str) -> Solution {
        let entries = packages
            .iter()
            .flat_map(|package| std::fs::read_dir(self.0.path("src").join(package)).expect("it is there"));
        let mut is_found = false;
        for entry in entries.flatten().filter(|entry| entry.path().is_file()) {
            let text = std::fs::read_to_string(entry.path()).expect("it is text");
            is_found |= text.contains(from);
            std::fs::write(entry.path(), text.replace(from, to)).expect("it can be written");
        }
        assert!(is_found, "no file says {from}");
        self
    }

    /// Adds a `raftlab.toml` with this text.
    fn with_settings(self, text: &str) -> Solution {
        std::fs::write(self.0.path("src/raftlab.toml"), text).expect("it can be written");
        self
    }

    /// Adds one of the bugs in `labs/go/bugs`.
    fn with_bug(self, patch: &str) -> Solution {
        common::patch(&self.0.path(""), patch);
        self
    }

    /// Runs raftlab in the solution's folder, where it finds the solution by itself.
    fn run(&self, arguments: &[&str]) -> Ended {
        run(&self.0, arguments)
    }

    /// The same with arguments that are separated by spaces.
    fn line(&self, arguments: &str) -> Ended {
        self.run(&Vec::from_iter(arguments.split_whitespace()))
    }

    fn run_in(&self, folder: &str, arguments: &[&str]) -> Ended {
        let mut process = process(&self.0, arguments);
        process.current_dir(self.0.path(folder));
        common::run(process)
    }
}

/// Copies the files of a folder.
fn copy(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).expect("it can be created");
    for entry in std::fs::read_dir(from).expect("it is there").flatten().filter(|entry| entry.path().is_file()) {
        std::fs::copy(entry.path(), to.join(entry.file_name())).expect("it can be copied");
    }
}

fn process(bench: &Bench, arguments: &[&str]) -> std::process::Command {
    let mut process = bench.process(arguments);
    process.env("XDG_CACHE_HOME", common::go_cache()).envs(common::QUICK_COMPILER);
    process
}

fn run(bench: &Bench, arguments: &[&str]) -> Ended {
    common::run(process(bench, arguments))
}

/// Returns the baseline with the runs that seeds must give. A new version keeps that of the last release, until it has its own.
/// `ci/releases/version.sh` checks that the changelog names the recorded release, and that nobody has replaced its baseline.
fn pinned_baseline() -> PathBuf {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/stored/go-baselines");
    let own = folder.join(concat!(env!("CARGO_PKG_VERSION"), ".json.zst"));
    if own.exists() {
        return own;
    }
    let changelog = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("CHANGELOG.md"));
    let changelog = changelog.expect("it is text");
    let mut headings = changelog.lines().filter_map(|line| line.strip_prefix("## "));
    let released = headings.find(|heading| *heading != "Unreleased").expect("there is a release");
    folder.join(format!("{released}.json.zst"))
}

/// Asserts that the baseline has each run of a campaign, with the same digest. Only another Go excuses a difference.
fn assert_same_runs(ended: &Ended, baseline: &Path) {
    let comparison = ended.json_of("comparison").pop().unwrap_or_else(|| panic!("no comparison:\n{}", ended.stderr));
    let text = zstd::decode_all(std::fs::File::open(baseline).expect("it is there")).expect("it is compressed");
    let stored: Value = serde_json::from_slice(&text).expect("it is JSON");
    let options = stored["campaign"]["options"].as_array().expect("it is a list");
    let go = options.iter().skip_while(|option| *option != "--go-version").nth(1).and_then(Value::as_str);
    let go = go.expect("the baseline names its Go");
    let installed = std::process::Command::new("go").args(["env", "GOVERSION"]).output().expect("Go is installed");
    if String::from_utf8_lossy(&installed.stdout).trim() != go {
        return common::skip(&format!("the runs of {} only hold for {go}", baseline.display()));
    }
    let runs = ended.json_of("run").len();
    assert!(
        runs > 0 && comparison["identical"] == runs,
        "only {} of {runs} runs are those of {}. If that is intended, see \"Changing runs\" in CONTRIBUTING.md.\n{}",
        comparison["identical"],
        baseline.display(),
        ended.stderr
    );
}

#[test]
fn go_reference_passes() {
    assert_reference_passes("3A 3B 3C 3D 3X", "3A 3B 3C 3D 3X", "quick").says(0, &["Go Raft in "]);
    // Runs whose clients work without a pause take the longest. Of those, these are the ones with the most kinds of faults.
    let kv = "4A/kv-basic 4A/kv-speed 4A/kv-one-key 4A/kv-one-partition 4A/kv-restarts-partitions-unreliable \
              4A/kv-random-keys 4B/kv-snapshot-rpc 4B/kv-snapshot-size 4B/kv-snapshot-random-keys 4X";
    // This campaign is long enough to change its compiler on the way, as those of users do.
    assert_reference_passes(kv, "4A 4B 4X", "");
    assert_reference_passes("5A 5B/shards-snapshot 5B/shards-partial 5B/shards-rejection 5X", "5A 5B 5X", "quick");
}

/// `CONTRIBUTING.md` says under "Changing runs" how to save this baseline again.
fn assert_runs_of_2026_are_pinned(tests: &[&str]) {
    let baseline = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/go2026-baseline.json.zst");
    let options = ["-n", "1", "--traces", "none", "--verdict-only", "--message-format", "json", "--baseline"];
    let ended = services::of_2026().run(&[&["test"], tests, &options, &[baseline.to_str().unwrap()]].concat());
    assert_same_runs(&ended, &baseline);
    ended.says(0, &[" runs passed, 0 failed"]);
}

#[test]
fn go_reference_passes_the_labs_of_2026_with_the_pinned_runs() {
    assert_runs_of_2026_are_pinned(&["2", "4A"]);
}

#[test]
#[ignore = "a sweep"]
fn sweep_all_tests_of_2026_have_the_pinned_runs() {
    assert_runs_of_2026_are_pinned(&["all"]);
}

fn assert_reference_passes(tests: &str, parts: &str, compiler: &str) -> Ended {
    let (bench, baseline) = (Bench::new(), pinned_baseline());
    let line = format!("test {tests} -n 1 --traces none --verdict-only --message-format json");
    let mut process = process(&bench, &Vec::from_iter(line.split(' ')));
    process.arg("--go").arg(reference()).arg("--baseline").arg(&baseline).env("RAFTLAB_COMPILER", compiler);
    let ended = common::run(process);
    assert_same_runs(&ended, &baseline);
    ended.says(0, &["(2024 edition)", "2024 edition, go1.", &format!("{parts}: "), " runs passed, 0 failed"]);
    ended
}

#[test]
fn renamed_fields_pass_the_gate() {
    let test = ["test", "3B/basic-agree", "-n", "20", "--traces", "failed"];
    let solution = Solution::new();
    solution.run(&[&test[..], &["--out", "src/raftlab-runs/before"]].concat()).says(0, &[]);
    let solution = solution.renamed("PrevLog", "TheEntryBeforeTheNewOnesInTheLog");
    let gate = ["--baseline", "raftlab-runs/before", "--message-format", "json"];
    let ended = solution.run_in("src", &[&test[..], &gate].concat());
    ended.says(0, &["src/raftlab-runs contains results"]);
    let bytes =
        ended.json_of("figure").into_iter().find(|row| row["figure"] == "bytes_per_op").expect("it is compared");
    assert!(bytes["change"].as_f64().is_some_and(|change| change.abs() < 0.02), "{bytes}");
}

#[test]
fn same_seed_gives_the_same_run_and_trace() {
    let solution = Solution::new();
    let digest = |more: &[&str]| {
        let ended =
            solution.run(&[&["test", "3C/unreliable-agree", "3D/snapshot-install-crash", "-n", "2"], more].concat());
        ended.says(0, &[]);
        ended.stderr.split("digest ").nth(1).expect("it has one")[..16].to_owned()
    };
    let first = digest(&["-j", "1", "--traces", "none"]);
    assert_eq!(digest(&["-j", "2", "--out", "a"]), first);
    assert_eq!(digest(&["-j", "1", "--out", "b"]), first);
    assert_eq!(solution.0.traces("a"), solution.0.traces("b"));
    for trace in solution.0.traces("a") {
        let read = |folder: &str| std::fs::read(solution.0.path(folder).join(&trace)).expect("it is there");
        assert!(read("a") == read("b"), "{trace}");
    }
}

/// The loop makes steps so long that they are interrupted, some of them while memory is copied.
#[test]
fn both_compilers_play_the_same_runs() {
    let copies = "\tgo func() {\n\t\tfor range 3 {\n\t\t\ttime.Sleep(time.Second)\n\t\t\tdata := make([]byte, 200)\n\t\t\tfor i := range 500_000 {\n\t\t\t\tcopy(data, data[1+i%9:])\n\t\t\t}\n\t\t}\n\t}()\n\tgo rf.apply()";
    let solution = Solution::new().with("raft/raft.go", "\tgo rf.apply()", copies);
    let digest = |compiler: &str| {
        let mut process = process(
            &solution.0,
            &[
                "test",
                "rejoin",
                "unreliable-agree",
                "snapshot-install",
                "--verdict-only",
                "-n",
                "1",
                "--traces",
                "none",
            ],
        );
        process.env("RAFTLAB_COMPILER", compiler);
        let ended = common::run(process);
        ended.says(0, &[]);
        ended.stderr.split("digest ").nth(1).expect("it has one")[..16].to_owned()
    };
    assert_eq!(digest("winch"), digest("cranelift"));
}

#[test]
fn reference_leads_a_cluster_of_one_server() {
    let solution = Solution::new();
    solution.0.write("mine.toml", "[[test]]\nname = 'alone'\nservers = 1\nsteps = 'one'\n");
    solution.run(&["test", "mine.toml", "-n", "1", "--traces", "none"]).says(0, &["1 run passed"]);
}

#[test]
fn own_tests_can_be_played_and_replayed() {
    let solution = Solution::new();
    let steps = "let old = leader
        disconnect old
        start \"b\" on old
        one \"c\" on 2 servers
        connect old
        expect 1 at index 1";
    solution.0.write("mine.toml", &format!("[[test]]\nname = \"own\"\nservers = 3\nsteps = '''\n{steps}\n'''\n"));
    let ended = solution.run(&["test", "mine.toml", "-n", "2", "--message-format", "json"]);
    ended.says(1, &["0 passed, 2 failed", "\"c\" was applied at index 1; expected 1"]);
    let seed = ended.json_of("run")[0]["seed"].as_str().expect("it has one").to_owned();
    solution.run(&["replay", "mine.toml", "--seed", &seed]).says(1, &["\"c\" was applied at index 1; expected 1"]);
}

const SKELETON: &str = "package kvraft

import \"6.5840/labrpc\"

type GetArgs struct{ Key string }
type GetReply struct{ Value string }
type KVServer struct{ ends []*labrpc.ClientEnd }

func (kv *KVServer) Get(args *GetArgs, reply *GetReply) {
	// Your code here.
}
";

#[test]
fn lab_that_is_not_started_does_not_fail() {
    let solution = Solution::new();
    std::fs::create_dir(solution.0.path("src/kvraft")).expect("there is none");
    solution.0.write("src/kvraft/server.go", SKELETON);
    solution.run(&["test", "4A"]).says(2, &["4A is not started: `kvraft` is still the course's skeleton"]);
    let ended = solution.run(&["test", "3A", "4A", "-n", "1", "--traces", "none"]);
    ended.says(2, &["not started: 4A", "3 runs passed", "error: not tested"]);
    solution.line("test --filter initial-election|kv-basic -n 1 --traces none").says(0, &["not started: 4A"]);
    solution.run(&["test", "5A"]).says(2, &["tests a shard controller, and there is none beside src/raft"]);
    std::fs::create_dir(solution.0.path("src/shardkv")).expect("there is none");
    solution.0.write("src/shardkv/server.go", &SKELETON.replace("package kvraft", "package shardkv"));
    solution.run(&["test", "5B"]).says(2, &["5B is not started: `shardkv` is still the course's skeleton"]);
    let solution = Solution::new();
    solution.0.write("src/raft/election.go", "package raft\n\nfunc (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {\n\t// Your code here (3A, 3B).\n}\n");
    solution.0.write("src/raft/replication.go", "package raft\n");
    solution
        .run(&["test", "3A"])
        .says(2, &["Raft is not started: the handler `RequestVote` in src/raft is still empty"]);
    let solution = Solution::new().with_services();
    std::fs::remove_dir_all(solution.0.path("src/shardctrler")).expect("it is there");
    solution.run(&["test", "5B"]).says(2, &["needs a shard controller, and there is none beside src/raft"]);
}

#[test]
fn raft_is_tested_despite_a_broken_service() {
    let solution = Solution::new().with_services().with("kvraft/server.go", "kv.Submit(*op)", "kv.Submits(*op)");
    solution.run(&["test", "3A", "-n", "1", "--traces", "none"]).says(0, &["3 runs passed"]);
    solution.run(&["test", "4A"]).says(2, &["does not compile", "server.go:", "kv.Submits undefined"]);
}

#[test]
fn same_seed_gives_the_same_run_of_a_service() {
    let solution = Solution::new().with_services();
    let digest = |jobs: &str| {
        let tests = ["4B/kv-snapshot-rpc", "5A", "5B/shards-join-leave", "--verdict-only"];
        let ended = solution.run(&[&["test"], &tests[..], &["-n", "2", "-j", jobs, "--traces", "none"]].concat());
        ended.says(0, &["10 runs passed"]);
        ended.stderr.split("digest ").nth(1).expect("it has one")[..16].to_owned()
    };
    assert_eq!(digest("1"), digest("2"));
}

#[test]
fn a_server_may_wait_for_the_controller_before_it_starts() {
    // The tester only goes on when all servers have started. So nothing has joined yet when they ask for the first time.
    let solution = Solution::new()
        .with_services()
        .with("shardkv/server.go", "\tgroup := newGroup(gid)", "\tisFirst := persister.RaftStateSize() == 0\n\tif !isFirst {\n\t\ttime.Sleep(150 * time.Millisecond)\n\t}\n\tgroup := newGroup(gid)")
        .with(
            "shardkv/server.go",
            "\tgo kv.lead()",
            "\tif config := kv.controller.Query(-1); isFirst && config.Num > 0 {\n\t\tpanic(config)\n\t}\n\tgo kv.lead()",
        );
    solution
        .run(&["test", "5B/shards-miss-change", "--verdict-only", "-n", "1", "--traces", "none"])
        .says(0, &["1 run passed"]);
}

/// The tester asks for the term before the server has read it.
#[test]
fn a_server_may_pause_before_it_restores_its_state() {
    let (restores, pauses) =
        ("\trf.restore()\n", "\ttime.Sleep(time.Duration(me) * time.Millisecond)\n\trf.restore()\n");
    let solution = Solution::new().with_services().with("raft/raft.go", restores, pauses);
    let tests =
        ["3C/persist1", "3X/term-after-restart", "4A/kv-restarts-one-client", "5B/shards-static", "--verdict-only"];
    solution.run(&[&["test"], &tests[..], &["-n", "1", "--traces", "none"]].concat()).says(0, &["4 runs passed"]);
}

/// In the course, all servers and clerks of a test are in one process.
#[test]
fn servers_share_their_registered_types() {
    let (registers, starts) = ("\tlabgob.Register(Op{})\n", "\treturn &KVServer{");
    let late = Solution::new()
        .with_services()
        .with("kvraft/server.go", registers, "")
        .with("kvraft/server.go", starts, &format!("{registers}{starts}"))
        .with("shardkv/server.go", "shardctrler.Config{}, ", "")
        .with("shardctrler/server.go", registers, &format!("{registers}\tlabgob.Register(Config{{}})\n"));
    let tests = ["4A/kv-restarts-unreliable", "5B/shards-static", "--verdict-only"];
    late.run(&[&["test"], &tests[..], &["-n", "1", "--traces", "none"]].concat()).says(0, &["2 runs passed"]);
    // The servers need a type that only clerks register, and the other way round.
    let (imports, makes) = ("import (\n", "\tclient, err := ");
    let uses = "\tif err := labgob.NewEncoder(new(bytes.Buffer)).Encode([]interface{}{Reply{}}); err != nil {\n\t\tpanic(err)\n\t}\n";
    let elsewhere = Solution::new()
        .with_services()
        .with("kvraft/server.go", registers, "\tlabgob.Register(Reply{})\n")
        .with("kvraft/client.go", imports, &format!("{imports}\t\"6.5840/labgob\"\n\t\"bytes\"\n"))
        .with("kvraft/client.go", makes, &format!("{registers}{uses}{makes}"));
    elsewhere.run(&["test", "4A/kv-one-key", "-n", "1", "--traces", "none"]).says(0, &["1 run passed"]);
    let never = Solution::new().with_services().with("kvraft/server.go", registers, "");
    never.run(&["test", "4A/kv-basic", "-n", "1"]).says(1, &["type not registered for interface: kvraft.Op"]);
}

#[test]
fn compile_errors_name_the_students_file_and_line() {
    let solution = Solution::new().with("raft/log.go", "log.Base, log.Entries = index, kept", "log.Basis = index");
    solution.run(&["test", "3A"]).says(2, &["does not compile", "log.go:", "log.Basis undefined"]);
}

/// Plays the first run of a test, and returns its failure.
fn failure(solution: &Solution, test: &str) -> Value {
    let ended = solution.run(&["test", test, "-n", "1", "--traces", "none", "--message-format", "json"]);
    ended.says(1, &[]);
    ended.json_of("run").remove(0)["failure"].clone()
}

const RESTART: &str = "func (rf *Raft) restartTimer() {";

#[test]
fn panic_is_reported_with_message_and_location() {
    let index = format!("{RESTART}\n\tif rf.currentTerm > 0 {{\n\t\t_ = rf.peers[len(rf.peers)+rf.me]\n\t}}");
    let failure = failure(&Solution::new().with("raft/raft.go", RESTART, &index), "3A/initial-election");
    let evidence = failure["evidence"].to_string();
    assert!(evidence.contains("raft/raft.go:") && evidence.contains("index out of range"), "{failure}");
    assert!(evidence.contains("raft/election.go:"), "the caller is reported, too: {failure}");
}

#[test]
fn exit_is_reported_with_the_last_output_and_its_location() {
    let exits = format!("{RESTART}\n\tif rf.currentTerm > 0 {{\n\t\tlog.Fatal(\"no more\")\n\t}}");
    let solution = Solution::new().with("raft/raft.go", RESTART, &exits);
    let solution = solution.with("raft/raft.go", "\t\"math/rand\"", "\t\"log\"\n\t\"math/rand\"");
    let failure = failure(&solution, "3A/initial-election");
    let evidence = failure["evidence"].to_string();
    assert!(evidence.contains("no more") && evidence.contains("at raft/raft.go:"), "{failure}");
}

#[test]
fn junit_is_xml_whatever_a_panic_says() {
    let solution =
        Solution::new().with("raft/raft.go", RESTART, &format!("{RESTART}\n\tpanic(\"a\\uffff\\ufffe\\x00]]>\")"));
    solution.run(&["test", "initial-election", "-n", "1", "--junit", "r.xml"]).says(1, &[]);
    let text = std::fs::read_to_string(solution.0.path("r.xml")).expect("it is there");
    common::junit::checked(&text);
    assert!(text.contains("a\u{fffd}\u{fffd}"), "{text}");
}

/// Many solutions do this. While a server waits for its service, it cannot be asked for its term.
#[test]
fn solution_may_apply_while_it_holds_its_lock() {
    let solution = Solution::new()
        .with(
            "raft/raft.go",
            "\t\trf.mu.Unlock()\n\t\trf.applyCh <- message\n\t\trf.mu.Lock()",
            "\t\trf.applyCh <- message",
        )
        .with(
            "raft/replication.go",
            "\tchanged := rf.seeTerm(args.Term)\n\treply.Term = rf.currentTerm\n\tif args.Term",
            "\treply.Term = rf.currentTerm\n\tchanged := rf.seeTerm(args.Term)\n\tif args.Term",
        );
    solution.run(&["test", "3B", "3C", "-n", "1", "--verdict-only", "--traces", "none"]).says(0, &[]);
}

/// The lab demands that `Start` returns immediately, but the tester waits for it.
#[test]
fn start_may_take_time() {
    let start = "func (rf *Raft) Start(command interface{}) (index int, term int, isLeader bool) {";
    let slow = format!("{start}\n\ttime.Sleep(20 * time.Millisecond)");
    let solution = Solution::new().with("raft/raft.go", start, &slow);
    solution.run(&["test", "3B", "-n", "1", "--traces", "none"]).says(0, &[]);
}

/// Until 2024, the tester accepts a no-op at index 0, except in tests with snapshots. In 2021, it also does there.
#[test]
fn log_may_begin_at_index_0() {
    let apply = "\tgo rf.apply()";
    let no_op = "\tgo func() {\n\t\trf.applyCh <- ApplyMsg{CommandValid: true, Command: 0}\n\t\trf.apply()\n\t}()";
    let solution = Solution::new().with("raft/raft.go", apply, no_op);
    solution.run(&["test", "3B/basic-agree", "3C/persist1", "-n", "1", "--traces", "none"]).says(0, &[]);
    solution.run(&["test", "3D/snapshot-basic", "-n", "1", "--traces", "none"]).says(1, &["applied index 0"]);
    std::fs::write(solution.0.path("src/raft/test_test.go"), "package raft\n\nfunc TestSnapshotBasic2D() {}\n")
        .expect("it can be written");
    solution.run(&["test", "2D/snapshot-basic", "-n", "1", "--traces", "none"]).says(0, &["2021 edition"]);
}

/// On a real machine, even the shortest sleep lets other goroutines run.
#[test]
fn goroutine_may_poll_all_the_time() {
    let polls = "\tgo func() {\n\t\tfor !rf.killed() {\n\t\t\ttime.Sleep(50)\n\t\t}\n\t}()\n\tgo rf.apply()";
    let solution = Solution::new().with("raft/raft.go", "\tgo rf.apply()", polls);
    solution.run(&["test", "3A/initial-election", "-n", "1", "--traces", "none"]).says(0, &[]);
}

/// In many services, each request looks for its result once per millisecond.
#[test]
fn hundreds_of_goroutines_may_poll() {
    let polls = "\
\tfor range 400 {
		go func() {
			for me == 0 && !rf.killed() {
				time.Sleep(time.Millisecond)
				rf.GetState()
			}
		}()
	}
	go rf.apply()";
    let solution = Solution::new().with("raft/raft.go", "\tgo rf.apply()", polls);
    solution.run(&["test", "3A/initial-election", "-n", "1", "--traces", "none"]).says(0, &[]);
}

#[test]
fn solution_is_found_in_a_folder_inside() {
    let solution = Solution::new();
    std::fs::create_dir(solution.0.path("labs")).expect("it is new");
    std::fs::rename(solution.0.path("src"), solution.0.path("labs/src")).expect("it can be moved");
    solution
        .run(&["test", "3A/initial-election", "-n", "1", "--traces", "none"])
        .says(0, &["Go Raft in labs/src/raft"]);
}

/// Real servers collect garbage in another thread.
#[test]
fn garbage_collection_takes_no_virtual_time() {
    const WATCH: &str = "
func watch() {
	numbers := make([]*int, 200_000)
	for i := range numbers {
		numbers[i] = new(int)
	}
	for {
		before := time.Now()
		garbage := make([]*int, 100_000)
		time.Sleep(10 * time.Millisecond)
		if took := time.Since(before); took > 30*time.Millisecond {
			panic(took.String())
		}
		garbage[0] = numbers[0]
	}
}

";
    let watch = format!("{WATCH}{RESTART}");
    let solution = Solution::new().with("raft/raft.go", RESTART, &watch);
    let solution = solution.with("raft/raft.go", "\tgo rf.apply()", "\tif me == 0 { go watch() }\n\tgo rf.apply()");
    solution.run(&["test", "3A/initial-election", "-n", "1", "--traces", "none"]).says(0, &[]);
}

#[test]
fn printed_lines_appear_in_the_trace() {
    let prints = format!("{RESTART}\n\tlog.Printf(\"TIMR S%d restarts\", rf.me)");
    let solution = Solution::new().with("raft/raft.go", RESTART, &prints);
    let solution = solution.with("raft/raft.go", "\t\"math/rand\"", "\t\"log\"\n\t\"math/rand\"");
    solution.run(&["test", "3A/initial-election", "-n", "1", "--out", "out"]).says(0, &[]);
    let found = solution.run(&["grep", "TIMR S1.1 T0 S1 restarts", "out"]);
    found.says(0, &[]);
}

/// Until 2020, solutions had no module, and import paths were relative to the importing folder.
#[test]
fn a_solution_without_a_module_is_played_without_snapshots() {
    let solution = Solution::new();
    std::fs::remove_file(solution.0.path("src/go.mod")).expect("it is there");
    std::fs::create_dir(solution.0.path("src/labrpc")).expect("it is new");
    std::fs::create_dir(solution.0.path("src/labgob")).expect("it is new");
    std::fs::write(solution.0.path("src/raft/test_test.go"), "package raft\n\nfunc TestRPCBytes2B() {}\n")
        .expect("it can be");
    let solution = solution.with("raft/persist.go", "\"6.5840/labgob\"", "\"../labgob\"");
    let solution = solution.with("raft/raft.go", "\"6.5840/labrpc\"", "\"../labrpc\"");
    // The tester of that year already listens.
    let solution = solution.with("raft/raft.go", "\tgo rf.apply()", "\tapplyCh <- ApplyMsg{}\n\tgo rf.apply()");
    // Without a module, all iterations of a loop share the loop's variables.
    let solution = solution.with("raft/election.go", "\t\tgo func() {", "\t\tpeer := peer\n\t\tgo func() {");
    solution
        .run(&["test", "2A", "2B", "2D", "-n", "1", "--traces", "none"])
        .says(2, &["(2020 edition)", "2A 2B: 10 tests", "assumes `go 1.21`", "10 runs passed", "feature: 2D."]);
    solution.run(&["test", "2D"]).says(2, &["Snapshot"]);
}

/// The `go` line of a module sets the language version, also for the files that raftlab adds. Until 2020, a snapshot could
/// have any form, even that of a command.
#[test]
fn service_of_2020_for_go_1_15_is_played_with_its_own_snapshots() {
    let solution = Solution::new().with_services().with("go.mod", "go 1.22", "go 1.15");
    let solution = solution.with("raft/election.go", "\t\tgo func() {", "\t\tpeer := peer\n\t\tgo func() {");
    // The reference uses functions that were added to the language later.
    let added = "func min(a, b int) int {\n\tif a < b {\n\t\treturn a\n\t}\n\treturn b\n}\n\nfunc max(a, b int) int { return a + b - min(a, b) }\n\n";
    let solution = solution.with("raft/raft.go", RESTART, &format!("{added}{RESTART}"));
    solution.0.write("src/raft/test_test.go", "package raft\n\nfunc TestRPCBytes2B() {}\n");
    let disguised = "{CommandValid: true, Command: 0, CommandIndex: base, SnapshotValid: true,";
    let solution = solution.with("raft/raft.go", "{SnapshotValid: true,", disguised);
    solution.run(&[&["test", "3B/kv-snapshot-rpc"], &ONCE[..]].concat()).says(0, &["(2020 edition)", "1 run passed"]);
}

/// The rules that look inside servers see the saved state.
#[test]
fn unsaved_vote_is_found_below_a_service() {
    let patch = std::fs::read_to_string(reference().join("bugs/vote-not-saved.patch")).expect("it is there");
    let solution = Solution::new().with_services().with_bug(&patch);
    let failure = failure(&solution, "4A/kv-basic");
    assert_eq!(failure["rule"], "durable before visible", "{failure}");
}

#[test]
fn settings_name_fields() {
    let play = ["test", "3B/basic-agree", "-n", "1", "--traces", "none"];
    // This name speaks against the commit index, so raftlab does not rely on the field.
    let solution = Solution::new().renamed("commitIndex", "counted");
    solution.run(&play).says(0, &["not recognised: Raft.commitIndex", "1 run passed"]);
    let solution = solution.with_settings("\u{feff}[names]\nRaft.counted = \"commitIndex\"\n");
    let ended = solution.run(&play);
    ended.says(0, &["1 run passed"]);
    assert!(!ended.stderr.contains("not recognised"), "{}", ended.stderr);
    let solution = solution.with_settings("[names]\n\"Raft.arrived\" = \"commitIndex\"\n");
    solution.run(&play).says(2, &["raftlab.toml: the solution has no field Raft.arrived"]);
    let solution = solution.with_settings("[names]\n\"Raft.counted\" = \"commit\"\n");
    solution.run(&play).says(2, &["raftlab.toml: the paper has no \"commit\"; it has", "commitIndex"]);
}

#[test]
fn deadlock_is_reported_with_the_waiting_goroutines() {
    let locks = format!("{RESTART}\n\tif rf.currentTerm > 0 {{\n\t\trf.mu.Lock()\n\t}}");
    let failure = failure(&Solution::new().with("raft/raft.go", RESTART, &locks), "3A/initial-election");
    assert_eq!(failure["rule"], "deadlock", "{failure}");
    let evidence = failure["evidence"].to_string();
    assert!(evidence.contains("restartTimer waits for rf.mu at raft/raft.go:"), "{failure}");
}

/// A common mistake: `Make` calls the ticker without `go`.
#[test]
fn make_that_does_not_return_is_reported_with_its_location() {
    let solution = Solution::new().with("raft/raft.go", "\tgo rf.watchTimer()", "\trf.watchTimer()");
    let ended = solution.run(&["test", "3A/initial-election", "-n", "1", "--traces", "none"]);
    ended.says(1, &["panicked at raft/election.go:", "this call does not return"]);
}

#[test]
fn endless_loop_is_reported_with_its_location() {
    let spins = format!("{RESTART}\n\tfor term := rf.currentTerm; term > 0; {{\n\t}}");
    let failure = failure(&Solution::new().with("raft/raft.go", RESTART, &spins), "3A/initial-election");
    let evidence = failure["evidence"].to_string();
    assert!(evidence.contains("an endless loop") && evidence.contains("raft/raft.go:"), "{failure}");
}

/// A service may take a snapshot after each command. If it has fallen behind, Raft encodes its log many times in a row.
#[test]
fn server_may_work_for_seconds_while_it_saves() {
    let works = "\trf.restore()\n\tfor i := 0; me == 0 && i < 20; i++ {\n\t\tfor j := 0; j < 20_000_000; j++ {\n\t\t}\n\t\trf.persist()\n\t}\n";
    let solution = Solution::new().with("raft/raft.go", "\trf.restore()\n", works);
    solution.run(&["test", "3B/basic-agree", "-n", "1", "--traces", "none"]).says(0, &["1 run passed"]);
}

#[test]
fn missing_go_is_reported_with_a_download_link() {
    let solution = Solution::new();
    let mut process = solution.0.process(&["test", "3A"]);
    process.env("PATH", solution.0.path("nowhere"));
    common::run(process).says(2, &["`go` is not in your PATH", "https://go.dev/dl"]);
}

#[test]
fn explanations_use_the_names_of_go() {
    let explained = Solution::new().run(&["explain", "commit-not-capped"]);
    explained.says(0, &[]);
    let text = explained.text();
    assert!(text.contains("commitIndex") && !text.contains("commit_index"), "{text}");
    for topic in ["3A", "3D", "4A", "5A", "5B", "panicked", "stuck", "nondeterministic", "own-exit", "state truth"] {
        let explained = Solution::new().run(&["explain", topic]);
        explained.says(0, &[]);
        for word in ["::", "await", "cargo", "RefCell", "ctx", "Rust"] {
            assert!(!explained.text().contains(word), "{}", explained.text());
        }
    }
    assert!(Solution::new().run(&["explain", "3A"]).text().contains("Leader election"));
}

/// A student must not get points for a wrong solution by giving a field a name that raftlab does not know.
#[cfg(feature = "grade")]
#[test]
fn lab_may_require_servers_to_show_their_state() {
    let school = Bench::new();
    let hides = Solution::new().renamed("rf.votedFor", "vote").renamed("votedFor", "unused");
    let hides = hides.with("raft/raft.go", "// Make starts", "var vote = -1\n\n// Make starts");
    for (name, solution) in [("shows", Solution::new()), ("hides", hides)] {
        std::fs::rename(solution.0.path("src"), school.path(name)).expect("it can be handed in");
    }
    let part = std::fs::read_to_string(reference().join("../2A.toml")).expect("it is there");
    let asks = part.replacen("[[test]]", "[grading]\ninspect = \"required\"\n\n[[test]]", 1);
    std::fs::write(school.path("lab.toml"), asks).expect("it can be written");
    let mut grade = process(&school, &["grade", "shows", "hides", "-n", "1", "--no-progress", "--lab", "lab.toml"]);
    grade.args(["--no-self-check", "--cache"]).arg(common::cache());
    let ended = common::run(grade);
    ended.says(0, &["shows  15 of 15", "hides  0 of 15"]);
    let told = std::fs::read_to_string(school.path("raftlab-grades/hides/grade.md")).expect("it is there");
    assert!(told.contains("state not shown"), "{told}");
}
