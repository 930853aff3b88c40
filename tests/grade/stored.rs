//! Grades of an earlier release open whole.

use std::path::Path;

use crate::common;
use crate::school::{ROOT, School};

fn school() -> School {
    let school = School::for_go();
    common::archives::unpack("grades", &school.bench.path("grades"));
    school
}

fn unpack_grades(release: &str, school: &School) {
    let samples = school.bench.path("samples");
    common::archives::unpack(&format!("releases/{release}"), &samples);
    std::fs::rename(samples.join("grades"), school.bench.path("grades")).expect("the release has grades");
}

#[test]
fn reports_are_written_again_with_the_same_grades() {
    let school = school();
    let (table, before) = (school.text("grades/grades.csv"), school.class("grades"));
    school.graded("--resume --out grades").says(0, &["grades in "]);
    assert_eq!(school.text("grades/grades.csv"), table);
    for (old, new) in
        [0, 1, 2].map(|place| (&before["submissions"][place], school.class("grades")["submissions"][place].take()))
    {
        for key in ["name", "score", "max", "state", "played", "remarks", "build_error"] {
            assert_eq!(new[key], old[key], "{key}");
        }
    }
    assert!(school.text("grades/beats/feedback.md").contains("heartbeat rate"));
    assert!(school.text("grades/grades.html").contains("heartbeat rate"));
    school.bench.run(&["grep", "heartbeat rate", "grades/beats"]).says(0, &[]);
}

#[test]
fn points_can_be_changed() {
    let school = school();
    school.bench.write("points.toml", "[[test]]\nname = \"initial-election\"\npoints = 7.5\n");
    school.graded("--resume --lab points.toml --out grades").says(0, &[]);
    assert_eq!(school.submission("grades", "alice")["score"], 7.5);
}

#[test]
fn other_policy_needs_runs_that_tell_the_score() {
    let school = school();
    let table = school.text("grades/grades.csv");
    school.graded("--resume --policy standard --out grades").says(2, &["beats has been graded by an earlier release"]);
    assert_eq!(school.text("grades/grades.csv"), table);
}

#[test]
fn grades_of_format_1_keep_their_policy_until_another_is_named() {
    let school = School::for_go();
    common::archives::unpack("grades-format-1", &school.bench.path("grades"));
    let (table, before) = (school.text("grades/grades.csv"), school.submission("grades", "forgets-vote"));
    school.graded("--resume --out grades").says(0, &["policy: strict"]);
    assert_eq!(school.text("grades/grades.csv"), table);
    school.graded("--resume --policy standard --out grades").says(0, &["a deduction can be missing"]);
    assert_eq!(school.submission("grades", "forgets-vote")["score"], before["max"]);
    school.graded("--resume --policy strict --out grades").says(0, &[]);
    assert_eq!(school.text("grades/grades.csv"), table);
}

#[test]
fn grades_of_recorded_releases_keep_their_scores_and_feedback() {
    for release in common::archives::recorded_releases() {
        let school = School::for_go();
        unpack_grades(&release, &school);
        let (table, before) = (school.text("grades/grades.csv"), school.submission("grades", "forgets-vote"));
        school.graded("--resume --out grades").says(0, &["policy: standard"]);
        assert_eq!(school.text("grades/grades.csv"), table, "{release:?}");
        assert!(before["score"].as_f64() < before["max"].as_f64(), "the sample has no deduction: {before}");
        let feedback = school.text("grades/forgets-vote/feedback.md");
        assert!(feedback.contains("durable before visible") && feedback.contains("persist.go"), "{feedback}");
    }
}

#[test]
fn late_work_in_the_class_of_another_release_gets_a_warning() {
    let school = School::for_go();
    unpack_grades("0.1.4", &school);
    common::copy_all(&Path::new(ROOT).join("labs/go/src"), &school.bench.path("late/src"));
    school.graded("late --resume --dry-run --out grades").says(0, &["raftlab 0.1.4 has graded other students"]);
}

#[test]
fn several_adjustments_of_0_1_7_keep_their_score() {
    let school = School::for_go();
    common::archives::unpack("grades-format-4", &school.bench.path("grades"));
    let tables = || ["grades.csv", "canvas.csv"].map(|name| school.text(&format!("grades/{name}")));
    let before = tables();
    let ended = school.graded("--resume --out grades");
    ended.says(0, &[]);
    assert!(tables() == before && !ended.stderr.contains(": was "), "{}", ended.stderr);
    assert!(before[0].contains(",4.05,5,"), "{}", before[0]);
}
