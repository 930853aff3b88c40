//! A class in Go, from Canvas's download to the gradebook.

use std::fs::{self, File};
use std::io::Write as _;

use crate::common::browser::{browser, drive, load};
use crate::common::{self, Ended, fixture};
use crate::school::School;

pub(crate) const HOW: &str = "--edition 2024 --test 3A -n 2";

/// As a spreadsheet saves it in much of Europe.
const ROSTER: &str = "\u{feff}Class of 2026;;\r\n;;\r\nNAME;Canvas ID;Email\r\nJane Doe;11;jane@example.edu\r\n\
    =1+1 <b>Roe</b>;12;rick@example.edu\r\nPat Poe;13;\r\n;;\r\nSam Loe;14;\r\nKim Moe;15;\r\nAbsent Noe;16;\r\n";

/// Writes `submissions.zip` and `roster.csv`. Jane's solution is correct, and Rick's sends too many heartbeats.
pub(crate) fn download() -> School {
    let school = School::for_go();
    school.hand_in_go("jane", None);
    school.hand_in_go("rick", Some("beats-too-often"));
    school.hand_in_go("sam", None);
    let pack = "mkdir canvas && cd canvas && sed -i 's/^go .*/go 1.99/' ../sam/src/go.mod
        echo 'var _ = builtinOfGo99' >>../sam/src/raft/raft.go
        tar -czf doejane_11_901_lab3a-handin.tar.gz -C ../jane src
        tar -czf roerick_12_902_lab3a-handin.tar.gz -C ../jane src
        tar -czf roerick_LATE_12_912_lab3a-handin-1.tar.gz -C .. rick
        echo 'I forgot my code' >poepat_13_903_notes.txt
        tar -czf loesam_14_904_lab3a-handin.tar.gz -C ../sam src
        head -c 300 doejane_11_901_lab3a-handin.tar.gz >moekim_15_905_lab3a-handin.tar.gz";
    school.shell(pack).says(0, &[]);
    let mut archive = zip::ZipWriter::new(File::create(school.bench.path("submissions.zip")).expect("it is new"));
    for file in fs::read_dir(school.bench.path("canvas")).expect("it is there").flatten() {
        let stored = zip::write::SimpleFileOptions::default().compression_method(zip::CompressionMethod::Stored);
        archive.start_file(file.file_name().to_string_lossy(), stored).expect("it can be written");
        archive.write_all(&fs::read(file.path()).expect("it is there")).expect("it can be written");
    }
    archive.finish().expect("it can be written");
    school.bench.write("roster.csv", ROSTER);
    school
}

/// Grades the class once, into `grades`, with the self-check and without Rust in the `PATH`.
pub(crate) fn class() -> (School, Ended) {
    let (bench, ended) = fixture::shared("class-in-go", || {
        let school = download();
        let grade = format!("$PROGRAM grade submissions.zip {HOW} --roster roster.csv --out grades --cache \"$CACHE\"");
        let ended = school.shell(&format!("PATH=$(go env GOROOT)/bin NO_COLOR=1 {grade}"));
        (school.bench, ended)
    });
    (School { bench }, ended)
}

/// Returns a new school with a copy of the grades.
pub(crate) fn graded_school() -> School {
    let school = School::for_go();
    common::copy_all(&class().0.bench.path("grades"), &school.bench.path("grades"));
    school
}

/// Returns these columns of a CSV file, with a line for each row.
pub(crate) fn columns(school: &School, file: &str, names: &[&str]) -> Vec<String> {
    let mut reader = csv::Reader::from_path(school.bench.path(file)).expect("it is there");
    let head = reader.headers().expect("it has a head").clone();
    let places: Vec<usize> =
        names.iter().map(|name| head.iter().position(|column| column == *name).expect("it has the column")).collect();
    let rows = reader.records().map(|row| row.expect("it is a table"));
    rows.map(|row| places.iter().map(|place| &row[*place]).collect::<Vec<_>>().join("|")).collect()
}

#[test]
fn every_student_has_a_row_and_a_zero_is_the_students() {
    let (school, ended) = &class();
    ended.says(3, &["checking this machine", "grading 3A (Leader election) for 15 points", "loesam  not graded: "]);
    let rows = columns(school, "grades/students.csv", &["student", "score", "state", "broken rules", "late"]);
    let expected = [
        "Jane Doe|15|graded||",
        "Sam Loe||not graded||",
        "Kim Moe||not graded||",
        "Pat Poe||not graded||",
        "'=1+1 <b>Roe</b>|14.25|graded|heartbeat rate, idle traffic|late",
        "Absent Noe||no hand-in||",
    ];
    assert_eq!(rows, expected);
    let reasons = columns(school, "grades/students.csv", &["reason"]);
    assert!(reasons[1].contains("1.99") && reasons[2].contains("cannot be unpacked"), "{reasons:?}");
    assert_eq!(columns(school, "grades/grades.csv", &["score"]), ["15", "", "", "", "14.25", ""]);
}

#[test]
fn canvas_only_gets_final_scores() {
    let rows = columns(&class().0, "grades/canvas.csv", &["Student", "ID", "Lab 3A"]);
    assert_eq!(rows, ["Points Possible||15", "Jane Doe|11|15", "'=1+1 <b>Roe</b>|12|14.25"]);
}

#[test]
fn feedback_states_a_cause_once_and_its_commands_work() {
    let school = &class().0;
    for (file, folder) in [("feedback.md", "rick"), ("grade.md", ".")] {
        let page = school.text(&format!("grades/roerick/{file}"));
        assert!(page.contains("course tests: 6/6 passed · rules: heartbeat rate"), "{page}");
        assert!(!["2A/", "cargo", "::"].iter().any(|word| page.contains(word)), "{page}");
        assert!(file == "grade.md" || page.matches("VIOLATED").count() == 1 && page.contains(", in beat"), "{page}");
        let command = page.lines().find_map(|line| line.trim().strip_prefix("repeat  ")).expect("there is one");
        let at_home = "export PATH=$(dirname \"$PROGRAM\"):$PATH";
        school.shell(&format!("{at_home}; cd {folder} && {command}")).says(1, &["error: ", "heartbeat rate"]);
        let question = page.lines().find_map(|line| line.trim().strip_prefix("debug   ")).expect("there is one");
        school.shell(&format!("{at_home}; cd {folder} && {question}")).says(1, &["has not changed the run"]);
    }
}

#[test]
fn page_shows_the_class_and_its_links_work() {
    let Some(browser) = browser() else { return };
    let school = &class().0;
    let (page, console) = load(&browser, &school.bench.path("grades/grades.html"), &[]);
    assert_eq!(console, [""; 0]);
    for text in ["Not graded", "Distribution", "heartbeat rate", "3A/re-election", "=1+1 &lt;b&gt;Roe", "Absent Noe"] {
        assert!(page.contains(text), "{text} is not in:\n{page}");
    }
    assert!(page.contains("<td class=\"cell full\" title=\"15 of 15 points\">15</td>"), "the sum of 3A: {page}");
    let links = page.split("href=\"").skip(1).filter_map(|rest| rest.split('"').next());
    let files: Vec<&str> = links.filter(|link| !link.starts_with('#')).collect();
    assert!(files.iter().all(|file| school.bench.path("grades").join(file).is_file()), "{files:?}");
    let (feedback, console) = load(&browser, &school.bench.path("grades/roerick/feedback.html"), &[]);
    let place = |text| feedback.find(text).unwrap_or_else(|| panic!("{text} is not in:\n{feedback}"));
    let order = [
        "<h1>=1+1 &lt;b&gt;Roe",
        "14.25 of 15 points",
        "Less 5 % for heartbeat rate",
        "What to fix first",
        "in beat",
        "<iframe",
        "runs passed<",
    ];
    assert!(order.map(place).is_sorted() && console.is_empty(), "{console:?}");
    let Some(found) = drive("feedback.js", &school.bench.path("grades/roerick/feedback.html")) else { return };
    assert_eq!([&found["hasMoved"], &found["hasReturned"], &found["hasStates"]], [true; 3], "{found}");
    assert!(page.contains("<td>mean</td><td class=\"number\">") && !page.contains(".md\""), "{page}");
    let diagram = files
        .iter()
        .find(|file| file.ends_with(".html") && !file.ends_with("feedback.html"))
        .expect("there is a diagram");
    let (diagram, console) = load(&browser, &school.bench.path("grades").join(diagram), &[]);
    assert!(
        diagram.contains("heartbeat rate") && diagram.contains("replication.go:") && console.is_empty(),
        "{console:?}"
    );
}

#[test]
fn late_student_adds_a_row() {
    let school = graded_school();
    school.hand_in_go("repository", None);
    school.shell("mkdir 'Absent Noe' && cp repository/src/raft/*.go 'Absent Noe'").says(0, &[]);
    let late = |options: &str| {
        common::run({
            let mut command = school.grade(&format!("{options} --out grades"));
            command.arg("Absent Noe");
            command
        })
    };
    late("--test 3B -n 2").says(2, &["has been graded in another way", "3B/basic-agree"]);
    late("--test 3A -n 2 --policy strict").says(2, &["the points or the policy differ"]);
    late("--test 3A -n 2").says(0, &["Absent Noe  15 of 15"]);
    assert_eq!(columns(&school, "grades/students.csv", &["score"]), ["15", "", "", "", "14.25", "15"]);
}

#[test]
fn class_keeps_its_version_of_go_unless_another_is_named() {
    let school = School::for_go();
    school.hand_in_go("jane", None);
    let grade = |options: &str| {
        let mut command = school.grade(&format!("jane --edition 2024 --test 3A/initial-election -n 1{options}"));
        command.env("GOPROXY", "off");
        common::run(command)
    };
    grade("").says(0, &[]);
    let file = "raftlab-grades/jane/campaign.json";
    let text = school.text(file);
    let own = text.split('"').find(|word| word.starts_with("go1.")).expect("it names its Go");
    school.bench.write(file, &text.replace(own, "go1.22.99"));
    grade(" --resume").says(3, &["Go cannot switch to go1.22.99", &format!("use `--go-version {own}`")]);
    grade(&format!(" --resume --go-version {own}")).says(0, &["jane  5 of 5"]);
    assert!(school.text(file).contains(own), "the runs of the other version must not stay");
}

#[test]
fn points_change_without_the_hand_ins() {
    let school = graded_school();
    school.graded("--write-lab points.toml --edition 2024 --test 3A -n 2").says(0, &["3A (Leader election)"]);
    school.graded("--write-lab points.toml").says(2, &["already exists"]);
    school.bench.write("points.toml", &school.text("points.toml").replacen("points = 5", "points = 2.5", 1));
    school.graded("--resume --lab points.toml --out grades").says(3, &["loesam is not graded"]);
    assert_eq!(columns(&school, "grades/grades.csv", &["score", "max"])[0], "12.5|12.5");
    assert!(school.text("grades/doejane/feedback.md").contains("12.5 of 12.5 points"));
    school.bench.write("points.toml", &school.text("points.toml").replace("iterations = 2", "iterations = 200"));
    school.graded("--resume --lab points.toml --out grades").says(2, &["has 2 iterations, and not 200"]);
    school.bench.write("points.toml", "[[test]]\nname = \"\"\npoints = 5\n");
    school.graded("--resume --lab points.toml --out grades").says(2, &["points.toml:2", "it is empty"]);
}

#[test]
fn any_policy_is_computed_without_the_hand_ins() {
    let school = graded_school();
    let tests =
        ["initial-election", "re-election", "many-elections"].map(|name| format!("[[test]]\nname = \"{name}\"\n"));
    school.bench.write("own.toml", &format!("[grading]\ndeductions = {{ heartbeat-rate = 20 }}\n{}", tests.concat()));
    for (options, score) in [
        ("--rules none", 15.0),
        ("--policy strict", 0.0),
        // The folder keeps its policy.
        ("--quiet", 0.0),
        ("--policy tests", 15.0),
        ("--policy standard --deduct heartbeat-rate=50,safety=10", 7.5),
        ("--max-deduction 10", 13.5),
        ("--policy standard --lab own.toml", 12.0),
        ("--policy standard", 14.25),
    ] {
        school.graded(&format!("--resume {options} --out grades")).says(3, &["loesam is not graded"]);
        let [correct, beats] = ["doejane", "roerick"].map(|name| school.submission("grades", name));
        assert_eq!((correct["score"].as_f64(), beats["score"].as_f64()), (Some(15.0), Some(score)), "{options}");
        assert_eq!(beats["score_under"], serde_json::json!({ "standard": 14.25, "tests": 15, "strict": 0 }));
        let results: serde_json::Value =
            serde_json::from_str(&school.text("grades/roerick/results.json")).expect("it is JSON");
        let sum: f64 =
            results["tests"].as_array().into_iter().flatten().filter_map(|test| test["score"].as_f64()).sum();
        assert!((sum - score).abs() < 0.001, "{options}: Gradescope adds up to {sum}");
    }
    assert_eq!(school.text("grades/roerick/feedback.html"), class().0.text("grades/roerick/feedback.html"));
}

/// Rick's one mistake breaks two rules, and is named after the first.
#[test]
fn deduction_names_its_rule_if_the_title_has_another() {
    let school = graded_school();
    assert!(school.text("grades/roerick/feedback.md").contains("rate\u{201d}.** This has a deduction of 5 %."));
    school.graded("--resume --deduct heartbeat-rate=0,idle-traffic=10 --out grades").says(3, &[]);
    for file in ["grades/roerick/feedback.md", "grades/grades.html"] {
        assert!(school.text(file).contains("This was seen with idle traffic, which has a deduction of 10 %"), "{file}");
    }
}

/// Without `--edition`, the hand-in decides what 3A means.
#[test]
fn course_tests_alone_can_decide() {
    let school = School::for_go();
    school.hand_in_go("rick", Some("beats-too-often"));
    let ended = school.graded("rick --test 3A -n 1 --rules none");
    ended.says(0, &["3A (Leader election)", "rick  15 of 15  course tests: 3/3 passed · rules: heartbeat rate"]);
    assert!(school.text("raftlab-grades/rick/feedback.md").contains("This costs no points"));
}

#[test]
fn missing_service_is_stated_once_and_for_go() {
    let school = School::for_go();
    school.hand_in_go("jane", None);
    school.graded("jane --edition 2024 --test 4A").says(0, &["jane  0 of 80"]);
    let page = school.text("raftlab-grades/jane/feedback.md");
    assert_eq!(page.matches("its package is missing").count(), 1, "{page}");
    assert!(!page.contains("::") && !page.contains("did not end"), "{page}");
}

#[test]
fn ambiguous_part_needs_an_edition() {
    let school = School::for_go();
    for (name, test) in [("earlier", "TestSnapshotInit2D"), ("later", "TestSnapshotInit3D")] {
        school.hand_in_go(name, None);
        school.bench.write(&format!("{name}/src/raft/test_test.go"), &format!("package raft\n\nfunc {test}() {{}}\n"));
    }
    school
        .graded("earlier later --test 3A")
        .says(2, &["--test 3A is ambiguous", "--edition 2024 for 3A (Leader election)"]);
}

#[test]
fn time_budget_for_builds_gives_no_zero() {
    let school = School::for_go();
    school.hand_in_go("jane", None);
    school.graded(&format!("jane {HOW} --time-budget 1ms")).says(3, &["jane  not graded: the time budget"]);
    assert!(school.submission("raftlab-grades", "jane")["score"].is_null());
}

#[test]
fn hand_in_cannot_pose_as_a_library() {
    let school = School::for_go();
    school.hand_in_go("rick", None);
    let node = "package raft\n\nimport _ \"6.5840/proto/pkg/eraftpb\"\n\nfunc NewRawNode() {}\n";
    school.bench.write("rick/src/raft/rawnode.go", node);
    school.graded(&format!("rick {HOW}")).says(3, &["rick  not graded", "which raftlab does not grade"]);
    assert!(school.submission("raftlab-grades", "rick")["score"].is_null());
}

#[test]
fn failing_reference_stops_the_grading() {
    let school = School::for_go();
    school.hand_in_go("jane", None);
    // The reference needs twice this memory. A fast machine would meet even the lowest limit on time.
    let ended = school.shell(&format!("$PROGRAM grade jane {HOW} --memory 64MiB --cache \"$CACHE\""));
    ended.says(3, &["raftlab's own reference in Go fails here", "more memory than the limit of 64 MiB"]);
    assert!(!school.bench.path("raftlab-grades/jane").exists());
}
