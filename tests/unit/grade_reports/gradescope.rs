//! Gradescope's `results.json`.

use crate::grade::Grade;
use crate::grade::report::gradescope;
use crate::tester::lab::Visibility;
use serde_json::{Value, json};

use super::sample::{HIDDEN_TEST, HOSTILE, LATER_TEST, SECRET, SEED, Tested, everything, grade, not_built, partial};
use super::{NOT_FOR_STUDENTS, is_plain, replay};
use crate::unit::schema::{refuses, valid};

const SCHEMA: &str = include_str!("../../fixtures/schemas/gradescope.json");

fn results(grade: &Grade) -> Value {
    valid(SCHEMA, &gradescope(grade, &replay()))
}

fn test<'a>(results: &'a Value, path: &str) -> &'a Value {
    let tests = results["tests"].as_array().expect("there are tests");
    let named = |test: &&Value| test["name"].as_str().is_some_and(|name| name.starts_with(&format!("{path}:")));
    tests.iter().find(named).expect("the test is there")
}

#[test]
fn schema_rejects_what_gradescope_rejects() {
    let right = results(&partial());
    let changes = [
        ("/tests", Value::Null),
        ("/tests", json!([])),
        ("/unheard_of", json!(1)),
        ("/visibility", json!("never")),
        ("/output", json!(["a"])),
        ("/extra_data", json!([])),
        ("/tests/0/score", Value::Null),
        ("/tests/0/score", json!("5")),
        ("/tests/0/status", json!("open")),
        ("/tests/0/number", json!(1.1)),
        ("/tests/0/name", json!("two\nlines")),
        ("/tests/0/output_format", json!("rtf")),
        ("/tests/0/seed", json!("0x1")),
        ("/tests/0/tags", json!("2A")),
    ];
    refuses(SCHEMA, &right, &changes);
}

#[test]
fn tests_have_numbers_scores_and_states() {
    let results = results(&partial());
    let told = |key: &str| -> Vec<&Value> {
        results["tests"].as_array().into_iter().flatten().map(|test| &test[key]).collect()
    };
    assert_eq!(told("number"), [&json!("1.1"), &json!("1.2"), &json!("2.1")]);
    assert_eq!(told("score"), [&json!(5), &json!(3.75), &json!(4)]);
    assert_eq!(told("max_score"), [&json!(5), &json!(5), &json!(4)]);
    assert_eq!(told("status"), [&json!("passed"), &json!("failed"), &json!("passed")]);
    assert_eq!(told("tags"), [&json!(["2A"]), &json!(["2A"]), &json!(["2B"])]);
    assert_eq!(results["tests"][1]["name"], "2A/re-election: election after network failure");
    assert!(results.get("score").is_none(), "it would replace the sum");
    assert_eq!(results["stdout_visibility"], "hidden");
    assert_eq!(results["extra_data"]["seed"], SEED);
}

/// What a student reads about a test. Edit it by hand if the text changes on purpose.
const GOLDEN: &str = "\
19 of 20 runs passed. It earns 4 of 4 points: all points if at least 19 of 20 runs pass, otherwise none.

VIOLATED 2B/basic-agree  iteration 1, seed SEED
  election safety, as described for 2A/re-election
  repeat  cargo run --release -- replay 2B/basic-agree --seed SEED
";

#[test]
fn failure_has_evidence_likely_mistakes_and_replay_command() {
    let results = results(&partial());
    let output = test(&results, "2B/basic-agree")["output"].as_str().expect("it is a text");
    let seed = output.split("seed ").nth(1).and_then(|rest| rest.get(..18)).expect("it has a seed");
    assert_eq!(output, GOLDEN.replace("SEED", seed));
    let output = test(&results, "2A/re-election")["output"].as_str().expect("it is a text");
    assert!(
        output.contains("\nerror: S0.1 and S1.1 both lead in term 7\n")
            && output.contains("election safety at 014.203611"),
        "{output}"
    );
    assert_eq!(output.matches("VIOLATED").count(), 1, "{output}");
    assert_eq!(output.matches("usually this is").count(), 1, "{output}");
}

#[test]
fn incomplete_tests_are_explained() {
    let results = results(&everything());
    for (path, status, text) in [
        ("2A/initial-election", "passed", "20 of 20 runs passed. It earns 5 of 5 points: all points if every run"),
        ("2B/basic-agree", "passed", "120 of 120 runs passed. The time budget ended before the other 80"),
        ("2B/rpc-bytes", "failed", "The time budget ended before its first run. It earns 0 of 4 points"),
        ("2B/rejoin", "failed", "0 of 12 runs passed. So many runs did not end that the other 88"),
        ("2B/backup", "failed", "9 of 10 runs passed. It is worth no points."),
        ("2B/count", "failed", "40 of 40 runs passed so far; 60 of 100 have not been run yet. It is worth 4 points"),
    ] {
        let test = test(&results, path);
        assert_eq!(test["status"], status, "{path}");
        assert!(test["output"].as_str().is_some_and(|output| output.starts_with(text)), "{test:#}");
    }
    let output = results["output"].as_str().expect("it is a text");
    let start = "The submission builds. Some runs are still missing.\ncourse tests: 347/412 passed · rules: election safety\n\n";
    assert!(output.starts_with(&format!("{start}2B/basic-agree: 120 of")), "{output}");
    assert_eq!(output.lines().count(), 7, "{output}");
}

#[test]
fn hidden_results_only_appear_in_hidden_tests() {
    let results = results(&everything());
    for (path, visibility) in [(HIDDEN_TEST, "hidden"), (LATER_TEST, "after_due_date")] {
        assert_eq!(test(&results, path)["visibility"], visibility);
    }
    let mut shown = results.clone();
    shown["tests"].as_array_mut().expect("there are tests").retain(|test| test["visibility"] == "visible");
    let text = shown.to_string();
    assert_eq!(NOT_FOR_STUDENTS.into_iter().filter(|words| text.contains(words)).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn secret_seeds_are_not_shown() {
    let results = results(&everything());
    for path in ["2C/unreliable-agree", HIDDEN_TEST] {
        let output = test(&results, path)["output"].as_str().expect("it is a text");
        assert!(output.contains(&format!("\nVIOLATED {path}\n  election safety")), "{output}");
        assert!(["seed", "iteration", "replay", "trace "].iter().all(|word| !output.contains(word)), "{output}");
    }
    assert!(!results.to_string().contains(SECRET) && !results.to_string().contains(SEED));
    assert!(results["extra_data"].get("seed").is_none());
}

#[test]
fn build_failure_earns_nothing_and_shows_compiler_output() {
    let results = results(&not_built());
    let scores: Vec<&Value> = results["tests"].as_array().into_iter().flatten().map(|test| &test["score"]).collect();
    assert_eq!(scores, [&json!(0); 3]);
    let output = results["output"].as_str().expect("it is a text");
    assert!(output.starts_with("The submission does not build, so no test could run.\n\nwarning: odd\nerror[E0425]"));
    assert!(output.contains("]]> <script>alert(1)</script> & | a\n::error::b % ```` `c` d \"e\""), "{output}");
    assert!(is_plain(output) && output.len() < 10_000 && output.ends_with("more characters)\n"), "{output}");
    assert_eq!(test(&results, "2A/re-election")["status"], "failed");
}

#[test]
fn evidence_is_plain_text() {
    let results = results(&grade(HOSTILE, &[Tested::new("2A/re-election", 5, 5).evidence(HOSTILE)]));
    let output = test(&results, "2A/re-election")["output"].as_str().expect("it is a text");
    assert!(is_plain(output) && output.contains("`c` d \"e\""), "{output}");
}

#[test]
fn long_evidence_does_not_hide_the_replay_command() {
    let long: &str = Box::leak("a panic's message ".repeat(10_000).into_boxed_str());
    let results = results(&grade("erin", &[Tested::new("2A/re-election", 1, 1).evidence(long)]));
    let output = test(&results, "2A/re-election")["output"].as_str().expect("it is a text");
    assert!(output.len() < 10_000 && output.contains(" more characters)\n"), "{output}");
    assert!(output.contains("\n  repeat  cargo run --release -- replay 2A/re-election --seed 0x"), "{output}");
}

#[test]
fn score_without_tests_is_zero() {
    assert_eq!(results(&grade("carol", &[]))["score"], json!(0));
}

#[test]
fn results_are_reproducible() {
    let written = || gradescope(&everything(), &replay());
    assert_eq!(written(), written());
    let hidden = grade("dave", &[Tested::new("2A/re-election", 5, 0).visibility(Visibility::AfterPublished)]);
    assert_eq!(test(&results(&hidden), "2A/re-election")["visibility"], "after_published");
}
