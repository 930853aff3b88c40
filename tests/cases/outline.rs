//! Reduces the JSON of a report to its claims, without their wording.
//!
//! An outline has one line for each claim: a rule, a location, a fact, a note or a hint. Of a sentence, it only keeps the
//! servers and the numbers. So a report that gains a claim, or blames another server, differs from its outline. A reworded
//! report does not.

use std::fmt::Write as _;

use regex::Regex;
use serde_json::Value;

/// A server such as `S1.2`, or a number. A number with a fraction is a time.
const VALUE: &str = r"\bS\d+(\.\d+)?\b|\b\d+(\.\d+)?\b";

/// Real time decides how far a search goes on. Its outline only has the problem at which it has stopped.
pub(crate) fn of_search(summary: &Value) -> String {
    let is_known = |problem: &&Value| problem["change"] == "still-there";
    list(&summary["problems"]).iter().find(|problem| !is_known(problem)).map(of_problem).unwrap_or_default()
}

pub(crate) fn of_summary(summary: &Value) -> String {
    let mut outline = String::new();
    for key in ["status", "runs", "failed", "most_heartbeats_per_second", "rules_not_watched"] {
        add(&mut outline, key, &summary[key]);
    }
    for key in ["course_errors", "skeleton"] {
        if !summary[key].is_null() {
            add(&mut outline, key, &values(&summary[key].to_string()).into());
        }
    }
    for remark in list(&summary["vet"]) {
        writeln!(outline, "vet: {}", place(remark)).unwrap();
    }
    for problem in list(&summary["problems"]) {
        outline += &of_problem(problem);
        for key in ["fails", "also", "causes"] {
            add(&mut outline, &format!("  {key}"), &problem[key]);
        }
    }
    outline
}

fn of_problem(problem: &Value) -> String {
    let mut outline = String::new();
    add(&mut outline, text(&problem["severity"]), &problem["rule"]);
    for key in ["duty", "certainty", "hint"] {
        add(&mut outline, &format!("  {key}"), &problem[key]);
    }
    for location in list(&problem["locations"]) {
        let role = if location["wrong"] == true { "wrong" } else { "at" };
        writeln!(outline, "  {role}: {} ({})", place(location), values(text(&location["says"]))).unwrap();
    }
    for note in list(&problem["notes"]) {
        writeln!(outline, "  note ({})", values(text(note))).unwrap();
    }
    for (fact, sentence) in list(&problem["facts"]).iter().zip(list(&problem["evidence"])) {
        writeln!(outline, "  fact: {} ({})", text(&fact["kind"]), values(text(sentence))).unwrap();
    }
    for (fact, sentence) in list(&problem["account"]).iter().zip(list(&problem["account_sentences"])) {
        writeln!(outline, "  account: {} ({})", text(&fact["kind"]), values(text(sentence))).unwrap();
    }
    outline
}

/// Returns the sentences of all problems, with `#` in place of each server and number.
pub(crate) fn sentences(summary: &Value) -> Vec<String> {
    let mut all = Vec::new();
    for problem in list(&summary["problems"]) {
        all.push(&problem["headline"]);
        all.extend(list(&problem["locations"]).iter().map(|location| &location["says"]));
        all.extend(list(&problem["notes"]));
        all.extend(list(&problem["evidence"]));
        all.extend(list(&problem["account_sentences"]));
    }
    // A list of values has another length in each run.
    let values = Regex::new(&format!(r"({VALUE})(,? ({VALUE}))*")).unwrap();
    let masked =
        |sentence: &Value| Vec::from_iter(values.replace_all(text(sentence), "#").split_whitespace()).join(" ");
    all.into_iter().map(masked).filter(|sentence| !sentence.is_empty()).collect()
}

/// Leaves out the times, which any change of the simulation moves.
fn values(sentence: &str) -> String {
    let is_time = |value: &&str| !value.starts_with('S') && value.contains('.');
    let pattern = Regex::new(VALUE).unwrap();
    Vec::from_iter(pattern.find_iter(sentence).map(|found| found.as_str()).filter(|value| !is_time(value))).join(" ")
}

fn add(outline: &mut String, key: &str, value: &Value) {
    let shown = match value {
        Value::Null => return,
        Value::Array(items) if items.is_empty() => return,
        Value::Array(items) => Vec::from_iter(items.iter().map(text)).join(", "),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    writeln!(outline, "{key}: {shown}").unwrap();
}

fn place(location: &Value) -> String {
    format!("{}:{}", text(&location["file"]), location["line"])
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn text(value: &Value) -> &str {
    value.as_str().expect("this field is a text")
}
