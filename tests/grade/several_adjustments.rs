//! A student with several adjustments.

use crate::go_class::{columns, graded_school};
use crate::school::School;

fn score(school: &School) -> String {
    columns(school, "grades/grades.csv", &["submission", "score"])
        .into_iter()
        .find(|row| row.starts_with("doejane"))
        .unwrap()
}

/// The exit code is 3, because the class has hand-ins that cannot be graded.
fn adjust(school: &School, options: &str) -> crate::common::Ended {
    school.graded(&format!("--student doejane --out grades {options}"))
}

fn offered(said: &str) -> &str {
    said.lines().find(|line| line.starts_with("    ")).unwrap()
}

#[test]
fn penalty_never_raises_a_score_that_is_set() {
    let school = graded_school();
    adjust(&school, "--set-score 2 --reason oral").says(3, &[]);
    let refused = adjust(&school, "--adjust -10% --reason late");
    refused.says(2, &["would raise the score from 2 to 13.5", "set to 2: oral"]);
    assert_eq!(score(&school), "doejane|2");
    school.shell(offered(&refused.stderr)).says(3, &["was 2, now 1.8"]);
    let feedback = school.text("grades/doejane/feedback.md");
    assert!(feedback.contains("oral") && feedback.contains("late"), "{feedback}");
    let json = school.submission("grades", "doejane");
    assert_eq!((json["adjustments"].as_array().unwrap().len(), &json["adjustment"]["change"]), (2, &"=1.8".into()));
}

#[test]
fn replaced_adjustment_is_named_with_the_command_that_keeps_both() {
    let school = graded_school();
    adjust(&school, "--adjust -10% --reason Jane's").says(3, &[]);
    let ended = adjust(&school, "--adjust -1 --reason style --canvas-points 100 --change-decisions");
    ended.says(
        3,
        &["replaces an earlier adjustment (adjusted by -10 %: Jane's)", "in canvas.csv, that is 93.33 of 100"],
    );
    school.shell(offered(&ended.stderr)).says(3, &["was 14, now 12.6"]);
    adjust(&school, "--adjust none --keep-adjustments").says(2, &["removes all adjustments"]);
    adjust(&school, "--adjust none").says(3, &["was 12.6, now 15"]);
}

#[test]
fn gradescopes_times_order_the_uploads_and_a_team_is_named() {
    let school = School::for_go();
    for (folder, time) in [("new", "10:00:00.5 -07:00"), ("old", "12:00:00.000000000 Z")] {
        std::fs::create_dir_all(school.bench.path(format!("{folder}/team/raft"))).unwrap();
        school.bench.write(&format!("{folder}/team/raft/raft.go"), &format!("package raft // {folder}"));
        let metadata =
            format!("team:\n  :submitters:\n  - :name: Ann\n  - :name: Ben\n  :created_at: 2026-04-26 {time}\n");
        school.bench.write(&format!("{folder}/submission_metadata.yml"), &metadata);
    }
    let grade =
        |folder| school.graded(&format!("{folder} --edition 2024 --test 3A --out grades --resume --time-budget 0s"));
    grade("new").says(3, &[]);
    grade("old").says(3, &["team: this hand-in is skipped, because a later one has replaced it"]);
    school.graded("--student Ann --set-score 3 --reason oral --out grades").says(0, &["the whole team: Ann; Ben"]);
}
