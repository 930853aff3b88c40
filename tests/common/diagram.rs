//! Uses the pages of `raftlab view` in a browser.

use std::fs;

use serde_json::{Value, json};

use super::browser::drive;
use super::{Bench, Ended};

/// Uses a page as `tests/browser/use.js` does. The name of the page can end with a link to an instant, such as `#t=0.350050`.
/// Returns what the script found, or none if there is no browser.
#[track_caller]
pub(crate) fn used(bench: &Bench, page: &str) -> Option<Value> {
    drive("use.js", &bench.path(page))
}

/// Asserts that `raftlab view … --out page.html` has drawn this failure, that the page opens there, and that keys,
/// clicks, filters, the search, links and the history work. Returns what [`used`] has found.
#[track_caller]
pub(crate) fn opens_at_the_failure(bench: &Bench, drawn: &Ended, rule: &str, evidence: &str) -> Option<Value> {
    drawn.says(0, &["error: "]);
    assert_eq!(drawn.text(), "page.html\n");
    let found = used(bench, "page.html")?;
    assert_eq!(found["rule"], rule, "{found}");
    drawn.says(0, &[&format!("error: {}\n", text(&found["headline"]))]);
    assert!(found["evidence"].as_str().is_some_and(|text| text.contains(evidence)), "{found}");
    assert!(found["points"].as_u64().is_some_and(|points| points > 0), "no event is marked: {found}");
    assert_eq!(found["broken"], json!([]), "{found}");
    Some(found)
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("{value} is no text"))
}

/// Runs a failing test with an HTML report. Asserts that the first diagram has the terminal's headline, and the states that
/// `replay --until` prints for three instants. `run` runs raftlab in the directory of `bench`.
#[track_caller]
pub(crate) fn report_has_the_states_of_replay(bench: &Bench, run: &dyn Fn(&[&str]) -> Ended, test: &str) {
    let tested = run(&["test", test, "-n", "1", "--html", "report.html"]);
    tested.says(1, &[]);
    let report = fs::read_to_string(bench.path("report.html")).expect("the report was written");
    let link = report.split("<a href=\"").nth(1).and_then(|rest| rest.split('"').next()).expect("it has a link");
    let Some(found) = drive("states.js", &bench.path(link)) else { return };
    tested.says(1, &[&format!("error: {}\n", text(&found["headline"]))]);
    for (time, servers) in found["states"].as_object().expect("there are instants") {
        let replayed = run(&["replay", test, "--iteration", "1", "--until", time]);
        let rows = Vec::from_iter(replayed.text().lines().filter(|row| row.starts_with('S')));
        assert_eq!(Some(rows.len()), servers.as_array().map(Vec::len), "{servers}");
        for (row, server) in rows.into_iter().zip(servers.as_array().into_iter().flatten()) {
            assert_same_state(row, server);
        }
    }
}

/// `row` is a line such as `S1.2  follower   T3  voted S0  log 1-4:T1 5-6:T3  commit 5  applied 5`.
#[track_caller]
fn assert_same_state(row: &str, server: &Value) {
    let words = format!("{} ", Vec::from_iter(row.split_whitespace()).join(" "));
    let field = |name: &str| text(&server[name]);
    let list = |name: &str| Vec::from_iter(server[name].as_array().into_iter().flatten().map(text));
    let role = match field("role") {
        "crashed" => "down",
        "follower or candidate" => "no leader",
        role => role,
    };
    if field("commit") == "unknown" {
        let expected = format!(" {role} T{} applied {} ", field("term"), field("applied"));
        assert!(words.ends_with(&expected), "`{words}` should only have `{expected}`; the page shows {server}");
        return;
    }
    let mut log = Vec::new();
    if server["base"][0] != 0 {
        log.push(format!("snapshot through {}/T{}", server["base"][0], server["base"][1]));
    }
    // `replay` only prints the last four terms of a log.
    let runs = list("runs");
    log.extend((runs.len() > 4).then(|| "…".to_owned()));
    log.extend(runs[runs.len().saturating_sub(4)..].iter().map(|run| (*run).to_owned()));
    let log = if log.is_empty() { "empty".to_owned() } else { log.join(" ") };
    let vote = if field("vote") == "–" { String::new() } else { format!("voted {} ", field("vote")) };
    let indices = format!(" {vote}log {log} commit {} applied {} ", field("commit"), field("applied"));
    for part in [format!(" {role} T{} ", field("term")), indices, list("progress").join(" ")] {
        assert!(words.contains(&part), "`{part}` is not in `{words}`; the page shows {server}");
    }
    assert_eq!(words.contains(" voted "), !vote.is_empty(), "{words}; the page shows {server}");
    assert_eq!(words.matches(" match ").count(), list("progress").len(), "{words}; the page shows {server}");
}
