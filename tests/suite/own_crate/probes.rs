//! A copy of the crate with probes finds the line of a mistake, and answers questions.

use std::fs;
use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use flate2::read::GzDecoder;

use super::built::{RAFT, edit, ticker, undo};
use crate::common::three_uses::Edit;
use crate::common::{Ended, guide};
use crate::crates::Crate;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
const KEPT: &str = "recording has not changed the run";
const WITHOUT_PROBES: &str = "could not record the statements";

/// Returns the report of one run with a patch.
fn planted(own: &Crate, patch: &str, test: &str) -> Ended {
    let strip = if patch.starts_with("labs") { 3 } else { 1 };
    own.types(&format!("git apply -p{strip} '{ROOT}/{patch}.patch'")).says(0, &[]);
    let ended = own.raftlab(&format!("test {test} -n 1 --stop-at-error"));
    own.types(&format!("git apply -R -p{strip} '{ROOT}/{patch}.patch'")).says(0, &[]);
    ended
}

/// Returns the function in which a report begins. The compiler's warnings have arrows, too.
pub(super) fn first_function(ended: &Ended) -> Option<&str> {
    let mut arrows = ended.stderr.lines().filter(|line| line.trim_start().starts_with("-->"));
    arrows.find_map(|line| line.split_once(", in ")?.1.split(',').next())
}

fn code_in_page(page: &Path) -> String {
    let page = fs::read_to_string(page).unwrap();
    let packed = page.split_once("id=\"steps\">").unwrap().1.split_once('<').unwrap().0;
    std::io::read_to_string(GzDecoder::new(&BASE64_STANDARD.decode(packed).unwrap()[..])).unwrap()
}

#[track_caller]
pub(super) fn assert_begins_in(ended: &Ended, function: &str) {
    assert_eq!((ended.code, first_function(ended)), (Some(1), Some(function)), "{}", ended.stderr);
}

#[track_caller]
fn assert_answers(own: &Crate, question: &str, texts: &[&str]) {
    let ended = own.raftlab(&format!("replay {question}"));
    assert!(ended.stderr.contains(KEPT) || question.contains("--tasks"), "{}", ended.stderr);
    for text in texts {
        assert!(ended.text().contains(text), "{question} lacks {text}:\n{}{}", ended.text(), ended.stderr);
    }
}

#[test]
#[ignore = "builds a crate"]
fn guide_and_bugs_of_the_reference_lead_to_their_lines() {
    let own = Crate::new("practice", &["--solution"]);
    let page = fs::read_to_string(Path::new(ROOT).join("docs/reference/rust.md")).unwrap();
    let shell = |line: &str| own.shell(line).env("PROGRAM", env!("CARGO_BIN_EXE_raftlab")).output().unwrap().into();
    assert_eq!(guide::follow(&page, &own.path(""), shell), [1, 1, 1, 0]);

    assert_begins_in(&planted(&own, "labs/bugs/011-vote-not-persisted", "persist1"), "request_vote");
    assert_begins_in(&planted(&own, "labs/bugs/049-match-from-log-end", "unreliable-agree"), "append_answered");
    assert_begins_in(&planted(&own, "labs/bugs/002-vote-without-uptodate-check", "2B/rejoin"), "may_vote");
    let warned = planted(&own, "labs/bugs/018-timer-reset-by-any-vote-request", "2A/many-elections");
    assert_eq!((warned.code, first_function(&warned)), (Some(0), Some("request_vote")), "{}", warned.stderr);

    edit(&own, ["src/kv/state.rs", "sequence > *done", "sequence >= *done"]);
    assert_begins_in(&own.raftlab("test kv-one-key -n 1"), "is_new");
    assert_answers(&own, "--code", &["from the apply channel", "is_new = true"]);
    assert_answers(&own, "--writes 'values[\"k\"]'", &["\"x ", " in write"]);
    assert_answers(&own, "--tasks", &["in run_applier: waits", "in run_timer: waits for `sleep`"]);
    own.raftlab("replay --writes valeus").says(2, &["the nearest are values"]);
    own.raftlab("replay --line state.rs:30").says(2, &["only for Go", "println!"]);
    own.raftlab("view --no-open -o run.html").says(0, &[]);
    assert!(code_in_page(&own.path("run.html")).contains("is_new = true"));
}

#[test]
#[ignore = "builds a crate"]
fn porting_example_of_the_guide_runs() {
    let page = fs::read_to_string(Path::new(ROOT).join("docs/reference/rust.md")).unwrap();
    let main = page.split("```rust\n").nth(1).and_then(|rest| rest.split("```").next()).expect("the page has Rust");
    let own = Crate::new("ported", &[]);
    own.types("rm -r src/*").says(0, &[]);
    fs::write(own.path("src/main.rs"), main).unwrap();
    fs::write(own.path("src/raft.rs"), include_str!("ported.rs.txt")).unwrap();
    own.raftlab("test initial-election -n 1 --verdict-only").says(1, &["1 run: 0 passed"]);
    own.raftlab("grep 'vote for term 1: true'").says(0, &[]);
    own.raftlab("grep 'applied index=1'").says(0, &[]);
}

#[test]
#[ignore = "builds a crate"]
fn names_of_fields_do_not_matter() {
    let own = ticker("renamed");
    for (patch, function) in
        [("follower-takes-leader-commit", "append_entries"), ("next-begins-beyond-the-log", "become_leader")]
    {
        assert_begins_in(&planted(&own, &format!("benches/mutants/ticker/{patch}"), "basic-agree"), function);
    }
    // Both fields begin with the same value, so they can swap their names.
    let swapped = fs::read_to_string(own.path(RAFT)).unwrap().replace("st.commit_index", "st.#");
    fs::write(own.path(RAFT), swapped.replace("st.last_applied", "st.commit_index").replace("st.#", "st.last_applied"))
        .unwrap();
    edit(&own, [RAFT, "matches.len() - self.peers.majority()", "matches.len() - 1"]);
    let ended = own.raftlab("test basic-agree -n 1 --stop-at-error");
    assert_begins_in(&ended, "record_match");
    ended.says(1, &["changed from 0 to 1"]);
    assert!(!ended.stderr.contains("^^^"), "{}", ended.stderr);
}

#[test]
#[ignore = "builds a crate"]
fn probes_keep_the_meaning_of_odd_code() {
    let own = ticker("odd");
    let code = format!("\u{feff}{}", include_str!("odd_code.rs.txt").replace('\n', "\r\n"));
    fs::write(own.path("src/odd.rs"), &code).unwrap();
    fs::write(own.path("src/unused.rs"), "fn (").unwrap();
    edit(&own, ["src/main.rs", "mod raft;", "mod odd; mod raft;"]);
    edit(&own, [RAFT, "    Rc::new(rf)", "crate::odd::run(&rf.ctx); Rc::new(rf)"]);
    let passed = own.raftlab("test initial-election -n 1");
    passed.says(0, &[]);
    assert!(!passed.stderr.contains("compiling a copy"), "{}", passed.stderr);
    let question = "initial-election --iteration 1 --code 0.0 --all";
    assert_answers(&own, question, &["len 9 -> 10", "late = 5", "shape = Line(1)", "fn refuses_values"]);
    assert_eq!(fs::read_to_string(own.path("src/odd.rs")).unwrap(), code);
}

#[test]
#[ignore = "builds a crate"]
fn variants_keep_their_digests() {
    let own = Crate::new("variants", &[]);
    own.types(&format!("rm -r src && cp -r '{ROOT}/tests/fixtures/variants' src && mv src/variants.rs src/main.rs"))
        .says(0, &[]);
    for (variant, test) in [("pre-vote", "snapshot-basic"), ("pushes-shards", "shards-join-leave")] {
        own.types(&format!("VARIANT={variant} raftlab replay {test} --iteration 1 --code 1.0")).says(0, &[KEPT]);
    }
}

#[test]
#[ignore = "builds a crate"]
fn without_probes_a_report_only_says_what_is_known() {
    const DEPENDS_ON_COLUMN: Edit =
        [RAFT, "random(ELECTION_TIMEOUT_MS)", "random(ELECTION_TIMEOUT_MS) + u64::from(column!())"];
    let own = ticker("plain");
    edit(&own, DEPENDS_ON_COLUMN);
    let ended = planted(&own, "benches/mutants/ticker/vote-saved-before-it-is-set", "persist1");
    ended.says(1, &[WITHOUT_PROBES, "the copy behaved differently", "in the handler of RequestVote"]);
    assert_eq!(first_function(&ended), None, "{}", ended.stderr);
    undo(&own, DEPENDS_ON_COLUMN);

    // The copy has another version.
    edit(
        &own,
        ["src/main.rs", "mod raft;", "mod raft; const _: () = assert!(env!(\"CARGO_PKG_VERSION\").len() == 5);"],
    );
    own.types(&format!("git apply '{ROOT}/benches/mutants/ticker/next-begins-beyond-the-log.patch'")).says(0, &[]);
    // A backtrace needs the line tables of a new crate, which other tests leave out.
    let ended = own.types("CARGO_PROFILE_RELEASE_DEBUG=line-tables-only raftlab test basic-agree -n 1");
    ended.says(1, &[WITHOUT_PROBES, "does not compile", "in term_at", "this line called replicate"]);

    let sleep = "self.ctx.sleep(Duration::from_millis(TICK_MS)).await;";
    edit(&own, [RAFT, sleep, &format!("let held = self.state.borrow();\n{sleep}\ndrop(held);")]);
    let ended = own.raftlab("test initial-election -n 1");
    assert_begins_in(&ended, "ticker");
    ended.says(1, &["still holds the borrow"]);
    own.raftlab("replay --code").says(3, &["does not compile", "--states"]);

    edit(&own, [RAFT, "held = self.state.borrow()", "held = RefCell::borrow(&self.state)"]);
    own.raftlab("test initial-election -n 1")
        .says(1, &["the holder of the borrow is unknown", "tasks that wait at src/raft.rs:"]);
}
