//! A class in Go that is graded in slices.

use std::fs;
use std::process::Stdio;
use std::time::Duration;

use crate::common::installed;
use crate::go_class::{HOW, class, download};
use crate::school::assert_same_files;

#[test]
fn three_slices_give_the_files_of_one_machine_despite_a_kill() {
    let school = download();
    let slice = |number| {
        format!("submissions.zip {HOW} --roster roster.csv --partition slice:{number}/3 --out {number} --resume")
    };
    let mut killed = school.grade(&slice(2)).stderr(Stdio::null()).spawn().expect("it can be started");
    while school.played("2", "roerick") == 0 {
        assert!(killed.try_wait().expect("it is a child").is_none(), "it ended before its first run");
        std::thread::sleep(Duration::from_millis(1));
    }
    killed.kill().and_then(|()| killed.wait()).expect("it can be killed");
    school.graded(&slice(1)).says(3, &["doejane  15 of 15"]);
    let merge = ["merge", "1", "2", "3", "--out", "grades"];
    school.bench.run(&merge).says(3, &["moekim is not graded: its slice is missing"]);
    for number in [2, 3] {
        school.graded(&slice(number)).says(3, &["not graded"]);
    }
    school.bench.run(&merge).says(3, &["loesam is not graded"]);
    assert_same_files(&class().0.kept("grades"), &school.kept("grades"));
}

#[test]
fn gnu_parallel_grades_a_class() {
    if !installed("parallel", "GNU parallel") {
        return;
    }
    let school = download();
    fs::rename(school.bench.path("submissions.zip"), school.bench.path("the class.zip")).expect("it is there");
    let grade = format!("grade 'the class.zip' {HOW} --roster roster.csv --no-self-check --cache \"$CACHE\"");
    let ended =
        school.shell(&format!("script=$RAFTLAB/ci/engines/parallel.sh; RAFTLAB=$PROGRAM $script lab3 2 {grade}"));
    ended.says(3, &["loesam is not graded"]);
    assert_eq!(school.text("lab3/grades/students.csv"), class().0.text("grades/students.csv"));
}
