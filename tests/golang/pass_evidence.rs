//! A pass means that the user's code was tested, and that the course's own command would pass, too.

use super::Solution;
use super::common::agreement::Reports;
use super::gate_unfinished::committed;
use super::services::of_2026;

const ONE_RUN: &str = "3A/initial-election -n 1 --traces none";
const VET: &str = "`go test` runs no test, because its vet step fails";

const LOGGER: &str =
    "import \"log\"\n\nfunc Say(format string, a ...any) {\n\tif false {\n\t\tlog.Printf(format, a...)\n\t}\n}\n";

/// The logger has its own package, so `go vet` needs the facts of an import.
fn with_wrong_format(solution: Solution) -> Solution {
    std::fs::create_dir(solution.0.path("src/talk")).unwrap();
    solution.0.write("src/talk/talk.go", &format!("package talk\n\n{LOGGER}"));
    let code =
        "package raft\n\nimport \"6.5840/talk\"\n\nfunc (rf *Raft) greet() { talk.Say(\"S%d in term %d\", rf.me) }\n";
    solution.0.write("src/raft/greet.go", code);
    solution
}

fn assert_all_formats_agree(solution: &Solution, command: &str, code: i32) {
    let reports = Reports::new();
    let ended = solution.line(&format!("{command} {} --github", reports.options()));
    ended.says(code, &[]);
    reports.check(&ended, None).unwrap();
}

#[test]
fn named_part_without_code_does_not_pass() {
    let solution = Solution::new();
    for command in ["test", "check", "test --quiet"] {
        solution
            .line(&format!("{command} 4A {ONE_RUN}"))
            .says(2, &["error: not tested, because your solution lacks", "4A."]);
    }
    assert_all_formats_agree(&solution, &format!("test 4A {ONE_RUN} --out out"), 2);
    solution.line("merge out").says(2, &["error: not tested"]);
    solution.line("test --filter initial-election|kv-basic -n 1 --traces none").says(0, &["has no code for 4A"]);
}

#[test]
fn vet_step_fails_as_in_the_course_unless_the_course_turns_it_off() {
    let solution = with_wrong_format(Solution::new());
    let says = ["raft/greet.go:5", VET, "reads arg #2"];
    solution.line(&format!("test {ONE_RUN} --out out --verdict-only")).says(1, &says);
    solution.line(&format!("check {ONE_RUN}")).says(1, &says);
    solution.line("merge out").says(1, &says);
    assert_all_formats_agree(&solution, &format!("test {ONE_RUN}"), 1);
    solution.with_settings("[skeleton]\nvet = false\n").line(&format!("test {ONE_RUN}")).says(0, &["No errors found"]);
}

#[test]
fn gate_only_fails_for_a_new_error_of_vet() {
    const GATE: &str = "gate 3A/initial-election --search-budget 0s";
    let solution = with_wrong_format(committed(Solution::new()));
    solution.line(GATE).says(1, &["The gate fails, because the course's own command", VET]);
    solution.line(&format!("{GATE} --accept")).says(0, &[]);
    let moved = solution.with("raft/greet.go", "func (rf", "var greeting = 1\n\nfunc (rf");
    moved.line(GATE).says(0, &["1 error remains", "raft/greet.go:7"]);
}

#[test]
fn servers_of_one_process_must_not_share_their_role() {
    let solution =
        Solution::new().with("raft/raft.go", "func (rf *Raft) apply()", "var role Role\n\nfunc (rf *Raft) apply()");
    let solution = solution.renamed("rf.role", "role");
    solution.line(&format!("test {ONE_RUN}")).says(1, &["raft/raft.go:", "share the package variable `role`"]);

    let in_processes =
        of_2026().with("raft1/raft.go", "func (rf *Raft) apply()", "var role Role\n\nfunc (rf *Raft) apply()");
    in_processes.renamed_in(&["raft1"], "rf.role", "role").line(&format!("test {ONE_RUN}")).says(0, &[]);
}

#[test]
fn unknown_test_of_2026_needs_make() {
    let solution = of_2026();
    let tests = ["InitialElection3A", "ReElection3A", "ManyElections3A", "MyOwn3A"];
    let tests = tests.map(|name| format!("func Test{name}(t *testing.T) {{}}\n")).concat();
    solution.0.write("src/raft1/raft_test.go", &format!("package raft\n\nimport \"testing\"\n\n{tests}"));
    solution.line("test 3A -n 1 --traces none").says(0, &["run them with `make raft1`: TestMyOwn3A"]);
}

#[test]
fn waiting_with_the_lock_hides_no_wrong_commit() {
    let figure8 = || Solution::new().with("raft/replication.go", " && rf.log.term(majority) == rf.currentTerm", "");
    let sleeps = figure8().with(
        "raft/raft.go",
        "rf.mu.Unlock()\n\t\trf.applyCh <- message\n\t\trf.mu.Lock()",
        "rf.applyCh <- message\ntime.Sleep(time.Millisecond)",
    );
    // Here the goroutine that commits also delivers, so the server is hidden at each commit.
    let delivers = "for rf.lastApplied < rf.commitIndex {\nrf.applyCh <- rf.nextToApply()\n}";
    let in_handlers = figure8().with("raft/replication.go", "rf.canApply.Broadcast()", delivers);
    for solution in [sleeps, in_handlers] {
        let ended = solution.line("test 3C/figure8 -n 10 -j 1 --fail-fast --traces none --verdict-only");
        ended.says(1, &["a leader that commits too early"]);
    }
}

/// Returns a solution of 2026 whose only code is this Raft.
pub(super) fn only_raft(source: &str) -> Solution {
    let solution = of_2026();
    for package in ["kvraft1", "shardkv1", "raft1"] {
        std::fs::remove_dir_all(solution.0.path("src").join(package)).unwrap();
    }
    std::fs::create_dir(solution.0.path("src/raft1")).unwrap();
    solution.0.write("src/raft1/raft.go", source);
    solution
}

#[test]
fn heartbeats_of_part_a_are_counted_whatever_their_request_looks_like() {
    let shapes = [
        ("", ""),
        ("Entries []LogEntry", ""),
        ("Entries []LogEntry", "Entries: []LogEntry{},"),
        ("Entries []string\nPrevLogIndex int", ""),
    ];
    for (fields, values) in shapes {
        let solution = only_raft(include_str!("part_a.go.txt")).with("raft1/raft.go", "Entries  []LogEntry", fields);
        let solution = solution.with("raft1/raft.go", "AppendEntriesArgs{", &format!("AppendEntriesArgs{{{values}"));
        solution.line(&format!("test {ONE_RUN} --verdict-only")).says(1, &["heartbeats per second: at worst 14"]);
    }
}

#[test]
fn conclusion_says_if_no_rule_guarded_against_data_loss() {
    // raftlab does not look for a commit index in a map.
    let solution = Solution::new()
        .with("raft/raft.go", "\tcommitIndex      int\n", "\tmarks map[string]int\n")
        .with("raft/raft.go", "&Raft{", "&Raft{marks: map[string]int{}, ")
        .renamed("rf.commitIndex", "rf.marks[\"commit\"]");
    let ended = solution.line("test 3B/basic-agree -n 1 --traces none");
    ended.says(0, &["the rules that guard against data loss could not check"]);
    assert!(!ended.stderr.contains("No errors found"), "{}", ended.stderr);
}
