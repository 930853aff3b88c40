//! What raftlab must report about a wrong implementation.

use std::path::Path;

use serde_json::Value;

use super::Bench;

/// The expected failure of an impostor in the first run of a test.
pub(crate) struct Expected {
    pub(crate) impostor: &'static str,
    pub(crate) test: &'static str,
    pub(crate) outcome: &'static str,
    pub(crate) rule: &'static str,
    pub(crate) servers: &'static [&'static str],
    pub(crate) evidence: &'static str,
}

/// Plays one run of a test. Asserts that it fails as expected, and that the printed command repeats it. Returns the
/// failure.
#[track_caller]
pub(crate) fn expect(expected: Expected) -> Value {
    let bench = Bench::impostor(expected.impostor);
    // Most impostors break more rules later.
    let test = ["test", expected.test, "-n", "1", "--strict", "--stop-at-error"];
    let ended = bench.run(&[&test[..], &["--out", "out", "--message-format", "json"]].concat());
    ended.says(1, &["\n1 run: "]);
    let [run] = &ended.json_of("run")[..] else { panic!("there was one run: {ended:?}") };
    let failure = &run["failure"];
    assert_eq!(run["outcome"], expected.outcome, "{failure}");
    assert_eq!(failure["rule"], expected.rule, "{failure}");
    assert_eq!(failure["servers"], Value::from(expected.servers), "{failure}");
    assert!(failure["at_us"].is_u64(), "{failure}");
    assert!(failure["evidence"].to_string().contains(expected.evidence), "{failure}");

    let command = failure["replay"].as_str().expect("there is a command");
    assert!(ended.stderr.contains(&format!("repeat  {command}\n")), "{}", ended.stderr);
    let again = bench.shell(command);
    again.says(1, &[]);
    let verbose = bench.run(&[&test[..], &["--traces", "none", "--verbose"]].concat());
    verbose.says(1, &[expected.rule, expected.evidence]);
    assert_eq!(evidence(&again.stderr), evidence(&verbose.stderr));
    let report = ended.stderr.lines().skip_while(|line| !line.starts_with("error: "));
    let rows = Vec::from_iter(report.take_while(|line| !line.is_empty()));
    let before_effect = rows.iter().take_while(|line| !line.starts_with("  effect ")).count();
    assert!((1..=12).contains(&before_effect) && rows.len() <= 16, "{}", ended.stderr);
    assert!(!ended.stderr.contains(" at src/"), "{}", ended.stderr);
    let trace = std::fs::read(bench.path(run["trace"].as_str().expect("it left a trace"))).expect("it is there");
    assert!(again.stdout == trace, "the trace on stdout is not that of the campaign");
    failure.clone()
}

/// Returns the file and line that an impostor marks with the comment `place: <what>`. The path starts with `folder`.
pub(crate) fn place(folder: &str, what: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/impostors");
    for entry in std::fs::read_dir(root).expect("there are impostors").flatten() {
        let text = std::fs::read_to_string(entry.path()).expect("it is a source");
        // The comment is at the end of the line, or on its own line above the code.
        let marked = text.lines().position(|line| line.contains(&format!(" place: {what}")));
        if let Some(number) = marked {
            let line = text.lines().nth(number).unwrap_or_default().trim_start();
            let number = number + if line.starts_with("//") { 2 } else { 1 };
            return format!("{folder}/{}:{number}:", entry.file_name().display());
        }
    }
    panic!("no impostor says {what}");
}

/// Asserts that a failure is reported at the line that an impostor marks with `place: <what>`.
#[track_caller]
pub(crate) fn stands_at(failure: &Value, what: &str) {
    let place = place("tests/fixtures/impostors", what);
    assert!(failure["place"].as_str().is_some_and(|told| told.starts_with(&place)), "{place} {failure}");
    assert!(failure["evidence"].to_string().contains(&place), "{place} {failure}");
}

/// Returns the rows of the first description that say what raftlab has seen. Only `--verbose` names the check that noticed it.
fn evidence(stderr: &str) -> Vec<&str> {
    let mut lines = stderr.lines().skip_while(|line| !line.starts_with("  seen "));
    let first = lines.next().unwrap_or_else(|| panic!("there is no evidence in:\n{stderr}"));
    let rest = lines.take_while(|line| line.starts_with("    ")).filter(|line| !line.contains("noticed by"));
    std::iter::once(first).chain(rest).collect()
}
