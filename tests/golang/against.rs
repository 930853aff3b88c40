//! The gate for a solution in Go with a rare problem.
#![cfg(unix)]

use super::Solution;
use super::common::agreement::Reports;
use super::common::three_uses::COMMIT;
use super::going_back::with_rare_panic;

/// The first two runs lack the panic.
const TEST: &str = "test 3B/basic-agree -n 2";

fn committed(solution: Solution) -> Solution {
    solution.0.shell(&format!("git init -qb main && {COMMIT}")).says(0, &[]);
    solution
}

/// Runs the gate, and checks that all formats agree.
#[track_caller]
fn gate(solution: &Solution, options: &str, code: i32, says: &[&str]) {
    let reports = Reports::new();
    let ended = solution.line(&format!("{TEST} {options} --traces none --github {}", reports.options()));
    ended.says(code, says);
    assert_eq!(reports.check(&ended, None), Ok(()), "{}", ended.stderr);
}

#[test]
fn old_problem_passes_and_a_new_one_fails() {
    let solution = committed(with_rare_panic());
    gate(&solution, "--against main", 0, &["main has the same code", "2 runs passed"]);
    solution.line(&format!("{TEST} --save-baseline short.json")).says(0, &[]);
    let longer = solution.line("test 3B/basic-agree -n 40 --baseline short.json --allow-known");
    longer.says(0, &["PANICKED", "both sides have the same program"]);
    solution
        .line(&format!("{TEST} --save-baseline known.json"))
        .says(0, &["known problems of this program: panic in Make"]);

    // The panic is as rare as before, but in other runs.
    let solution = solution.with("raft/raft.go", "Intn(30) == 0", "Intn(30) == 29");
    gate(&solution, "--baseline short.json --allow-known", 1, &["worse than short.json"]);
    gate(&solution, "--baseline known.json --allow-known", 0, &["lets them pass"]);
    gate(
        &solution,
        "--against main",
        0,
        &["`panic in Make` is not new: main has it in iteration", "main has these problems"],
    );
    gate(&solution, "--against main --search-budget 0s", 1, &["worse than main"]);

    let solution = solution.with_gallery_bug("getstate-without-lock");
    gate(
        &solution,
        "3A/initial-election --against main --search-budget 2s",
        1,
        &["main does not show `data race in GetState` in ", "worse than main"],
    );
    assert_eq!(solution.0.shell("git status --porcelain -uno").text(), " M src/raft/raft.go\n");
}

#[test]
fn revision_that_cannot_be_used_is_named() {
    let solution = Solution::new();
    gate(&solution, "--against main", 2, &["cannot open a Git repository"]);
    gate(&solution, "--against main --reference --edition 2024", 2, &["needs the sources of a solution"]);
    let solution = committed(solution.with("raft/raft.go", "go rf.apply()", "go rf.missing()"));
    let solution = solution.with("raft/raft.go", "go rf.missing()", "go rf.apply()");
    gate(&solution, "--against mian", 2, &["--against mian: the repository has no such revision"]);
    solution.0.shell(&format!("{COMMIT} && git clone -q --depth 1 file://$PWD shallow")).says(0, &[]);
    gate(&solution, "--against HEAD~ --go shallow", 2, &["shallow clone", "fetch-depth: 0"]);

    let filter =
        "git config filter.own.smudge \"touch $PWD/started; cat\" && echo '* filter=own' >.git/info/attributes";
    solution.0.shell(filter).says(0, &[]);
    gate(&solution, "--against HEAD~", 0, &["HEAD~ does not compile, so nothing is compared"]);
    assert!(!solution.0.path("started").exists());
}
