//! The gate for unfinished solutions in Go, and for those with old problems.
#![cfg(unix)]

use super::Solution;
use super::common::Ended;
use super::common::agreement::Reports;
use super::common::three_uses::COMMIT;
use super::earlier_problems::with_rare_panic;

/// The first two runs lack the panic.
const TEST: &str = "3B/basic-agree -n 2";

pub(super) fn committed(solution: Solution) -> Solution {
    solution.0.shell(&format!("git init -qb main && {COMMIT}")).says(0, &[]);
    solution
}

/// Runs the gate, and checks that all formats agree.
#[track_caller]
fn gate(solution: &Solution, options: &str, code: i32, says: &[&str]) -> Ended {
    let reports = Reports::new();
    let command = if options.contains("--baseline") { "test" } else { "gate" };
    let ended = solution.line(&format!("{command} {TEST} {options} --traces failed --github {}", reports.options()));
    ended.says(code, says);
    assert_eq!(reports.check(&ended, None), Ok(()), "{}", ended.stderr);
    ended
}

/// The last screen must have the gate's headline, and a problem at this `place`.
#[track_caller]
fn assert_one_screen(ended: &Ended, place: &str) {
    let screen = super::common::summary::last_screen(&ended.stderr);
    let line = ended.stderr.lines().find_map(|row| row.strip_prefix("  --> ")).expect(&ended.stderr);
    let (source, _) = line.split_once(", ").expect(line);
    assert!(line.contains(place) && screen.contains(&format!("above, at {source}.")), "{}", ended.stderr);
    assert!(screen.contains("The gate fails"), "{}", ended.stderr);
}

#[test]
fn old_problem_passes_and_a_new_one_fails() {
    let solution = committed(with_rare_panic());
    gate(
        &solution,
        "--against main",
        0,
        &["main has the same code", "The gate passes. Both sides are the same program"],
    );
    solution.line(&format!("test {TEST} --save-baseline short.json")).says(0, &[]);
    let longer = solution.line("test 3B/basic-agree -n 40 --baseline short.json --allow-known");
    longer.says(0, &["1 error remains", "both campaigns tested the same program"]);
    solution
        .line(&format!("test {TEST} --save-baseline known.json"))
        .says(0, &["known problems from your problem history: panic in Make"]);

    // The panic is as rare as before, but in other runs.
    let solution = solution.with("raft/raft.go", "Intn(30) == 0", "Intn(30) == 29");
    gate(&solution, "--baseline short.json --allow-known", 1, &["worse than short.json"]);
    gate(&solution, "--baseline known.json --allow-known", 0, &["The gate passes, but 1 error remains"]);
    gate(
        &solution,
        "--against main",
        0,
        &["“panic in Make” is not new: main has it in iteration", "1 old problem remains"],
    );
    // The budget does not limit the runs that show whether a problem is new.
    gate(&solution, "--against main --search-budget 0s", 0, &["“panic in Make” is not new"]);

    let solution = solution.with_gallery_bug("getstate-without-lock");
    let failed = gate(
        &solution,
        "3A/initial-election --against main --search-budget 2s",
        1,
        &["main does not show “data race in GetState” in ", "worse than main"],
    );
    // Without the gate, the old panic would come first.
    let errors: Vec<&str> = failed.text().lines().filter(|line| line.starts_with("::error")).collect();
    assert!(errors[0].contains("data race") && errors.iter().all(|error| !error.contains("panic")), "{errors:?}");
    assert_one_screen(&failed, "in GetState");
    solution.line("replay").says(1, &["problem 1 of 2", "in GetState"]);
    assert_eq!(solution.0.shell("git status --porcelain -uno").text(), " M src/raft/raft.go\n");
}

#[test]
fn old_problem_that_has_become_frequent_is_not_just_called_new() {
    const RACES: &str = "\tif rand.Intn(20) == 0 {\n\t\tgo func() { rf.commitIndex += 0 }()\n\t}\n\tgo rf.apply()";
    let solution = committed(Solution::new().with("raft/raft.go", "\tgo rf.apply()", RACES));
    let solution =
        solution.with("raft/raft.go", "Intn(20) == 0", "Intn(20) < 20").with_gallery_bug("getstate-without-lock");
    let ended = solution.line("gate 3A/initial-election -n 30 --against main --search-budget 0s");
    ended.says(1, &["Also new or more frequent:"]);
}

#[test]
fn revision_that_cannot_be_used_is_named() {
    let solution = Solution::new();
    gate(&solution, "--against main", 2, &["cannot open a Git repository"]);
    gate(&solution, "--against main --reference --edition 2024", 2, &["no solution found in this directory"]);
    let solution = committed(solution.with("raft/raft.go", "go rf.apply()", "go rf.missing()"));
    let solution = solution.with("raft/raft.go", "go rf.missing()", "go rf.apply()");
    gate(&solution, "--against mian", 2, &["--against mian: the repository has no such revision"]);
    solution.0.shell(&format!("{COMMIT} && git clone -q --depth 1 file://$PWD shallow")).says(0, &[]);
    gate(&solution, "--against HEAD~ --go shallow", 2, &["shallow clone", "fetch-depth: 0"]);

    solution.line("gate 3B/basic-agree --go shallow").says(2, &["shallow clone"]);

    let clone = "git config uploadpack.allowFilter true && git clone -q --filter=blob:none file://$PWD partial";
    solution.0.shell(clone).says(0, &[]);
    gate(&solution, "--against HEAD~ --go partial", 2, &["partial clone", "git fetch --refetch --no-filter"]);

    let filter =
        "git config filter.own.smudge \"touch $PWD/started; cat\" && echo '* filter=own' >.git/info/attributes";
    solution.0.shell(filter).says(0, &[]);
    gate(&solution, "--against HEAD~", 0, &["skipping HEAD~, which does not compile"]);
    assert!(!solution.0.path("started").exists());
}

#[test]
fn delivered_part_passes_and_its_loss_fails() {
    const STARTS: &str = "\n\tif rf.role != Leader {";
    const REFUSES: &str = "\n\tif true {";
    let elects =
        Solution::new().beginning("raft/persist.go", "persist()", "return").with("raft/raft.go", STARTS, REFUSES);
    let solution = committed(elects).with("raft/raft.go", REFUSES, "\n\tif missing {");
    solution.0.shell(&format!("git branch -m master && git tag elects && {COMMIT}")).says(0, &[]);
    let solution = solution.with("raft/raft.go", "\n\tif missing {", STARTS);
    solution.0.shell(&format!("{COMMIT} && echo text >README && {COMMIT}")).says(0, &[]);
    gate(&solution, "--against main", 2, &["use `--against master`"]);

    let says = [", which does not compile", "passes 1 more test: TestBasicAgree3B", "missing code for persistence"];
    solution.line("gate 3B/basic-agree 3C/persist1 -n 3").says(0, &says);

    // A part counts as started if either side has it.
    solution.0.shell("git checkout -q elects src").says(0, &[]);
    let backwards = solution.line("gate -n 1 --search-budget 0s");
    backwards.says(1, &["running 3A 3B 3X\n", "leaving out 3C 3D:", "The gate fails for "]);
    assert_one_screen(&backwards, "in Start");
}

#[test]
fn failure_of_another_test_excuses_nothing() {
    const FILE: &str = "raft/replication.go";
    let no_snapshots =
        Solution::new().with(FILE, "\t\trf.sendSnapshot(peer)", "\t\trf.sendEntries(peer, rf.log.baseIndex()+1, nil)");
    let backs_up = "max(rf.backUp(&reply, prev), rf.matchIndex[peer]+1)";
    let solution = committed(no_snapshots).with(FILE, backs_up, "max(prev, rf.matchIndex[peer]+1); return");
    // This level needs three runs on each side, instead of seven.
    solution.0.write("gate.toml", "false_alarms = 0.06");
    let ended = solution.line("gate 3C/figure8-unreliable 3D/snapshot-install --against main --gate gate.toml --search-budget 0s --verdict-only --junit r.xml");
    ended.says(
        1,
        &["fails for 1 test", "TestFigure8Unreliable3C fails ", "(main: 0 of ", "3C/figure8-unreliable --seed 0x"],
    );
    assert_eq!(solution.0.shell("grep -c 'known problem' r.xml").text(), "1\n");
}

#[test]
fn new_lab_passes_with_its_errors_and_a_lost_one_fails() {
    let solution = committed(Solution::new()).with_services().beginning(
        "kvraft/server.go",
        "maxraftstate int) *KVServer",
        "panic(\"to do\")",
    );
    let line = "gate 3A/initial-election 4A/kv-basic -n 1 --junit r.xml";
    solution.line(line).says(0, &["1 error remains", "Not seen in its test before, but no regression"]);
    assert_eq!(solution.0.shell("grep -c 'no regression;' r.xml").text(), "1\n");
    solution.0.shell(&format!("{COMMIT} && rm -r src/kvraft")).says(0, &[]);
    solution.line(line).says(1, &["has code for 4A, but your version does not"]);
}

#[test]
fn unchanged_lab_is_left_out() {
    let solution = Solution::new();
    super::copy(&super::reference().join("src/kvsrv"), &solution.0.path("src/kvsrv"));
    // The tests of lab 2 are long, so both sides fail them at once.
    let solution = solution.beginning("kvsrv/server.go", "*KVServer", "panic(1)");
    let solution = committed(solution).with("kvsrv/server.go", "panic(1)", "panic(2)");
    let says = ["leaving out 3A 3B 3C 3D 3X: the code has not changed", "The gate passes"];
    solution.line("gate -n 1 --search-budget 0s").says(0, &says);
}

#[test]
fn gate_says_which_version_has_a_blind_rule() {
    // This name speaks against the commit index, so raftlab does not rely on the field.
    let solution = committed(Solution::new().renamed("commitIndex", "counted")).renamed("counted", "commitIndex");
    let ended = solution.line("gate 3A/initial-election -n 1 --against main --search-budget 0s");
    ended.says(0, &["in the earlier version: not recognised: Raft.commitIndex"]);
    assert_eq!(ended.stderr.matches("not recognised").count(), 1, "{}", ended.stderr);
}

#[test]
fn interrupted_gate_has_no_verdict() {
    let solution = committed(Solution::new()).with("raft/raft.go", "rf.restore()", "rf.restore(); rf.killed()");
    let gate = super::process(&solution.0, &["gate", "3A/initial-election", "-n", "100000000", "--traces", "none"]);
    let ended = super::common::summary::interrupted_at(gate, "At the pace");
    ended.says(130, &["Interrupted.", "The gate has no verdict."]);
}
