//! A class whose skeleton differs from MIT's.

use std::path::Path;

use crate::common;
use crate::go_class::columns;
use crate::school::{ROOT, School};

/// Returns a school with the folders `staff` and `class/ann`, which have the Raft of 2026 in `raft2`.
fn school() -> School {
    let school = School::for_go();
    let reference = Path::new(ROOT).join("labs/go2026/src");
    for (from, to) in [("raft1", "raft2"), ("raftapi", "raftapi")] {
        common::copy_all(&reference.join(from), &school.bench.path("staff/src").join(to));
    }
    let rest = "cd staff/src && mkdir labrpc && echo 'package labrpc' >labrpc/labrpc.go && printf 'module 6.5840\\n\\ngo 1.22\\n' >go.mod
        sed -i 's/applyCh chan ApplyMsg) \\*Raft/applyCh chan ApplyMsg, _ bool) *Raft/' raft2/raft.go
        cd ../.. && mkdir class && cp -r staff class/ann";
    school.shell(rest).says(0, &[]);
    school
}

#[test]
fn only_the_teachers_settings_count_and_all_files_name_a_new_test() {
    let school = school();
    let grade = "class/ann --skeleton staff --test 2A/initial-election -n 1 --out grades";
    school.bench.write("staff/src/raftlab.toml", "[skeleton]\nedition = 2026\nparts = { 2 = '3', 3 = '2' }\n");
    school.graded(grade).says(3, &["`Make` in raft2 has other parameters", "Nothing is graded"]);

    let glue = "package glue\n\nimport \"6.5840/labrpc\"\n\n\
        func raft_Make(a []*labrpc.ClientEnd, b int, c *Persister, d chan ApplyMsg) *Raft { return Make(a, b, c, d, true) }\n";
    school.bench.write("staff/src/glue.go", glue);
    school
        .bench
        .write("staff/src/raftlab.toml", &format!("{}glue = 'glue.go'\n", school.text("staff/src/raftlab.toml")));
    school.bench.write("staff/src/raft2/raft_test.go", "package raft\n\nfunc TestPreVote2A(t *testing.T) {}\n");
    let tests = school.text("staff/src/raft2/raft_test.go") + "\nfunc TestMine2A(t *testing.T) {}\n";
    school.bench.write("class/ann/src/raft2/raft_test.go", &tests);
    school.bench.write("class/ann/src/raftlab.toml", "[skeleton]\nedition = 2018\nglue = 'glue.go'\n");
    school.bench.write("class/ann/src/glue.go", "no Go");
    let ended = school.graded(grade);
    ended.says(0, &["grading 2A (Leader election)"]);
    assert!(ended.stderr.find("TestPreVote2A").is_some_and(|at| Some(at) < ended.stderr.find("grading 2A")));
    assert_eq!(columns(&school, "grades/grades.csv", &["submission", "score"]), ["ann|5"]);
    let remarks = school.submission("grades", "ann")["remarks"].to_string();
    assert!(remarks.contains("TestMine2A") && !remarks.contains("TestPreVote2A"), "{remarks}");

    school.graded("--resume --out grades").says(0, &[]);
    for file in ["md", "html", "json", "xml"] {
        assert!(school.text(&format!("grades/grades.{file}")).contains("TestPreVote2A"), "{file}");
    }
}

#[test]
fn misspelt_table_is_an_error_even_without_a_build() {
    let school = school();
    for table in ["Skeleton", "parts"] {
        school.bench.write("staff/src/raftlab.toml", &format!("[{table}]\n"));
        let error = format!("unknown field `{table}`");
        school.graded("class/ann --skeleton staff --test 3A --dry-run").says(2, &[&error]);
        school.shell("cd staff && $PROGRAM doctor").says(2, &[&error]);
    }
}

#[test]
fn hand_in_of_another_skeleton_is_not_blamed_for_the_teachers_settings() {
    let school = school();
    school.shell("cp -r \"$RAFTLAB\"/labs/go2026/src/raft1/*.go staff/src/raft2 && mv class/ann/src/raft2 class/ann/src/raft1").says(0, &[]);
    school.bench.write("staff/src/raftlab.toml", "[skeleton]\nfolders = { raft1 = 'raft2' }\n");
    let ended = school.graded("class/ann --skeleton staff --test 3A/initial-election -n 1");
    ended.says(3, &["it has no directory `raft2`, in which your skeleton keeps Raft"]);
    assert!(!ended.stderr.contains("raftlab.toml"), "{}", ended.stderr);
}
