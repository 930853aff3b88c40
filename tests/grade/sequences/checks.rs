//! What must hold after each command.

use std::fs;

use serde_json::Value;

use super::classroom::Classroom;
use super::model::{LOGINS, Model, TESTS};
use crate::go_class::columns;
use crate::school::Files;

fn points(hundredths: u64) -> f64 {
    hundredths as f64 / 100.0
}

/// Returns a score such as `4.75 of 5`.
fn total(model: &Model, student: usize) -> Option<String> {
    Some(format!("{} of {}", points(model.score(student)?), points(model.max())))
}

pub(super) fn same_files(before: &Files, after: &Files, what: &str) {
    if let Some(name) = before.keys().chain(after.keys()).find(|name| before.get(*name) != after.get(*name)) {
        let [old, new] =
            [before, after].map(|files| String::from_utf8_lossy(files.get(name).map_or(&[], Vec::as_slice)));
        panic!("{what} has changed {name}:\n{}", diffy::create_patch(&old, &new));
    }
}

pub(super) fn others_are_unchanged(room: &Classroom, student: usize, before: &Files) {
    let own = format!("{}/", room.name(student));
    let [before, after] = [before.clone(), room.files()].map(|mut files| {
        files.retain(|name, _| name.contains('/') && !name.starts_with(&own));
        files
    });
    same_files(&before, &after, "a command about another student");
}

pub(super) fn replaced_scores_are_kept(room: &Classroom, before: &Model, after: &Model, said: &str) {
    for student in (0..LOGINS.len()).filter(|student| total(before, *student) != total(after, *student)) {
        let Some((score, total)) = before.score(student).zip(total(before, student)) else { continue };
        let start = format!("{}: was {}", room.name(student), points(score));
        let line =
            said.lines().find(|line| line.starts_with(&start)).unwrap_or_else(|| panic!("no line says `{start}`"));
        let (_, folder) = line.split_once("the earlier grade is in ").expect("it names the folder");
        let kept = fs::read_to_string(format!("{folder}/grade.md")).expect("the grade is there");
        assert!(kept.contains(&format!(": {total} points")), "{folder} does not have {total}:\n{kept}");
    }
}

pub(super) fn preview_was_right(room: &Classroom, before: &Model, after: &Model, said: &str) {
    for student in 0..LOGINS.len() {
        let name = room.name(student);
        let [old, new] = [before, after].map(|model| total(model, student).unwrap_or("no score".to_owned()));
        let start = format!("would change {name} from ");
        match said.lines().find_map(|line| line.strip_prefix(&start)) {
            Some(change) => assert_eq!(change, format!("{old} to {new}")),
            None => assert!(old == new || said.contains(&format!("would grade {name}:")), "the dry run omits {name}"),
        }
    }
}

pub(super) fn files_agree(room: &Classroom, model: &Model) {
    let school = &room.school;
    let canvas = columns(school, "grades/canvas.csv", &["SIS Login ID", "Lab 3A"]);
    let students = columns(school, "grades/students.csv", &["login", "score", "max"]);
    let grades = columns(school, "grades/grades.csv", &["submission", "score", "max"]);
    let max = points(model.max());
    assert_eq!(students.len(), LOGINS.len(), "each student has one row: {students:?}");
    assert_eq!(canvas[0], format!("|{max}"));
    for (student, login) in LOGINS.iter().enumerate() {
        let name = room.name(student);
        let score = model.score(student).map(points);
        let in_canvas = canvas.iter().find_map(|row| row.strip_prefix(&format!("{login}|")));
        assert_eq!(in_canvas, score.map(|score| score.to_string()).as_deref(), "the score of {login} in {model:?}");
        if school.bench.path(format!("grades/{name}/campaign.json")).exists() {
            hidden_tests_are_hidden(room, name, model);
        }
        let Some(score) = score else { continue };
        assert!(students.contains(&format!("{login}|{score}|{max}")), "{students:?}");
        assert!(grades.contains(&format!("{name}|{score}|{max}")), "{grades:?}");
        assert_eq!(school.submission("grades", name)["score"].as_f64(), Some(score));
        let has_row = |file: &str, cell: String| {
            let page = school.text(&format!("grades/{file}")).replace("</th>\n", "");
            page.lines().any(|row| row.to_lowercase().contains(login) && row.contains(&cell))
        };
        assert!(
            has_row("grades.html", format!("<b>{score}</b>")) && has_row("grades.md", format!("| {score} | {max} |"))
        );
        let has_hidden = model.terms.is_hidden[..model.terms.counted].contains(&true);
        for (file, has_total) in [("grade.md", true), ("feedback.md", !has_hidden), ("feedback.html", !has_hidden)] {
            let text = school.text(&format!("grades/{name}/{file}"));
            assert!(!has_total || text.contains(&format!("{score} of {max} points")), "{name}/{file}:\n{text}");
        }
        let results = gradescope(room, name);
        let tests = results["tests"].as_array().into_iter().flatten();
        let sum = results["score"].as_f64().unwrap_or_else(|| tests.filter_map(|test| test["score"].as_f64()).sum());
        assert!((sum - score).abs() < 0.001, "Gradescope gives {name} {sum}");
    }
}

fn gradescope(room: &Classroom, name: &str) -> Value {
    serde_json::from_str(&room.school.text(&format!("grades/{name}/results.json"))).expect("it is JSON")
}

fn hidden_tests_are_hidden(room: &Classroom, name: &str, model: &Model) {
    let mut results = gradescope(room, name);
    results["tests"].as_array_mut().expect("it has tests").retain(|test| test["visibility"] == "visible");
    let [markdown, page] = ["md", "html"].map(|kind| room.school.text(&format!("grades/{name}/feedback.{kind}")));
    let readable = format!("{markdown}{page}{results}").replace('\\', "");
    for (index, test) in TESTS.iter().enumerate() {
        let is_shown = index < model.terms.counted && !model.terms.is_hidden[index];
        assert_eq!(readable.contains(&format!("3A/{test}")), is_shown, "whether {name} can read about {test}");
    }
}
