//! `--reference-raft`, and the experiment of `raftlab check`.

use super::{ONCE, Solution, reference, services};

const FLAG: &str = "--reference-raft";
const TEST: &str = "4A/kv-one-key";

fn with_mistake_in_service() -> Solution {
    let patch = std::fs::read_to_string(reference().join("bugs/repeats-writes.patch")).expect("it is there");
    Solution::new().with_services().with_bug(&patch)
}

#[test]
fn mistake_in_service_stays_and_results_are_kept_apart() {
    let solution = with_mistake_in_service();
    let checked = solution.run(&["check", TEST, "--fail-fast", "--out", "own"]);
    checked.says(1, &["was executed twice"]);
    assert!(!checked.stderr.contains("correct Raft"), "a known step needs no experiment: {}", checked.stderr);

    let tested = solution.run(&["test", "3A", TEST, FLAG, "-n", "1", "--out", "other"]);
    tested.says(1, &["leaves out the tests of Raft alone", "on the reference Raft", "kvraft/server.go"]);
    for text in ["raftlab_", " raft/", "data race", "not recognised", "since "] {
        assert!(!tested.stderr.contains(text), "{text} in {}", tested.stderr);
    }
    solution.run(&["compare", "own", "other"]).says(2, &["--reference-raft is off in own and on in other"]);
    solution.run(&["test", "--failed=own", FLAG]).says(2, &["that campaign ran without --reference-raft"]);
    solution.run(&["test", "3A", FLAG]).says(2, &["tests Raft alone"]);
}

#[test]
fn failure_without_a_known_step_is_tried_with_the_reference() {
    let solution = Solution::new().with_services().with("kvraft/server.go", "value.(string)", "value.(error).Error()");
    let checked = solution.run(&["check", TEST, "--fail-fast"]);
    checked.says(1, &["also fails with a correct Raft (3 of 3)", "--reference-raft 4A/kv-one-key --seed"]);
}

#[test]
fn service_of_2026_passes_although_its_raft_does_not_compile() {
    let solution = services::of_2026().with("raft1/raft.go", "rf.restore()", "rf.unwritten()");
    solution.run(&[&["test", "kv-snapshot-rpc", FLAG], &ONCE[..]].concat()).says(0, &["rules: no findings"]);
}

#[test]
fn additions_to_raft_are_named_and_cost_no_points() {
    let solution = Solution::new()
        .with_services()
        .with("raft/raft.go", "// Kill tells", "func (rf *Raft) Size() int { return 0 }\n\n// Kill tells")
        .with("replica/replica.go", "r.persister.RaftStateSize()", "r.rf.Size()");
    solution.run(&["test", TEST, FLAG]).says(3, &["is not possible", "additions to Raft: `Size`."]);
    if cfg!(all(unix, feature = "grade")) {
        solution.run(&["grade", "src", FLAG]).says(2, &["tests Raft alone"]);
        let grade = ["grade", "src", "--test", TEST, "--no-self-check", "--cache"];
        let cache = super::common::cache();
        let grade = [&grade[..], &[cache.to_str().expect("it is text")]].concat();
        solution.run(&[&grade[..], &[FLAG]].concat()).says(3, &["not graded", "`Size`"]);
        // The class remembers the option.
        solution.run(&[&grade[..], &["--resume"]].concat()).says(3, &["run on the reference Raft", "`Size`"]);
    }
}
