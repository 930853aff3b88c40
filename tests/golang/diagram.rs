//! The diagrams of runs in Go, in a browser.

use serde_json::json;

use super::common::browser::drive;
use super::common::diagram::{opens_at_the_failure, report_has_the_states_of_replay};
use super::{Solution, reference};

/// The leader counts its whole log for a follower, although the request only had a part of it.
fn counts_too_much() -> Solution {
    Solution::new().with(
        "raft/replication.go",
        "rf.matches(peer, prev+len(entries))",
        "rf.matches(peer, rf.log.lastIndex())",
    )
}

#[test]
fn diagram_opens_at_the_failure() {
    let patch = std::fs::read_to_string(reference().join("bugs/vote-not-saved.patch")).expect("it is there");
    let solution = Solution::new().with_bug(&patch);
    let granted = "reply.VoteGranted = true";
    let solution = solution.with("raft/election.go", granted, &format!("{granted}\nmark := `<i` + `>`\n_ = mark"));
    let drawn = solution.run(&["view", "3C/persist1", "--iteration", "1", "--out", "page.html"]);
    let found = opens_at_the_failure(&solution.0, &drawn, "durable before visible", "a crash would lose the rest");
    let Some(found) = found else { return };
    assert!(["location", "statement"].iter().all(|part| found[part].to_string().contains(".go:")), "{found}");
    let has = |part: &str, text: &str| found[part].as_str().is_some_and(|own| own.contains(text));
    assert!(has("code", "if rf.mayVote(args) {") && has("code", "mark = \"<i>\""), "{found}");
    assert!(has("writes", "0 -> 1  raft/") && has("writes", "after RequestVote, sent in term 1"), "{found}");
}

#[test]
fn wrong_reply_is_marked_and_shows_the_values_around_it() {
    let solution = counts_too_much();
    solution.line("test 3B/concurrent-starts -n 3 --rules match-truth").says(1, &[]);
    solution.line("view 1 --out page.html").says(0, &[]);
    let Some(found) = drive("reply.js", &solution.0.path("page.html")) else { return };
    let has = |part: &str, pattern: &str| regex::Regex::new(pattern).unwrap().is_match(found[part].as_str().unwrap());
    assert!(has("sentence", "receives S.'s reply") && has("statement", "replication.go"), "{found}");
    assert!(has("leader", r"match\[S.\] \d+ → \d+"), "{found}");
    assert_eq!([&found["isMarked"], &found["keepsColours"]], [true, true], "{found}");
    assert_eq!(found["fadedCommands"], 0, "{found}");
    assert_eq!(found["alone"], json!({ "rows": 1, "drawsTheReply": true }), "{found}");
}

#[test]
fn diagram_of_a_report_has_the_states_of_replay() {
    let with = |bug| Solution::new().with_gallery_bug(bug);
    for (solution, test) in [
        (counts_too_much(), "3B/concurrent-starts"),
        (counts_too_much(), "3B/backup"),
        (with("vote-not-saved"), "3C/persist1"),
        (with("vote-not-saved"), "3D/snapshot-all-crash"),
        (with("commits-one-behind"), "3B/basic-agree"),
    ] {
        report_has_the_states_of_replay(&solution.0, &|arguments| solution.run(arguments), test);
    }
}
