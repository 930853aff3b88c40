//! A case can fail: the runner refuses faulty cases, and notices each unmet expectation.

use libtest_mimic::{Failed, Trial};

use crate::case::Case;
use crate::common::{self, Bench, Ended};
use crate::expectation::Expectation;
use crate::outline;
use crate::solution::Solution;

const CASE: &str = "what: a bug\nbug: votes-twice\nrun: 3A\nexit: 1\n";

pub(crate) fn all() -> Vec<Trial> {
    vec![
        Trial::test("runner::faulty_headers_are_refused", faulty_headers_are_refused),
        Trial::test("runner::patch_must_apply", patch_must_apply),
        Trial::test("runner::each_expectation_can_fail", each_expectation_can_fail),
        Trial::test("runner::outline_has_the_claims_but_not_the_words", outline_has_the_claims_but_not_the_words),
    ]
}

fn faulty_headers_are_refused() -> Result<(), Failed> {
    assert!(Case::parse(CASE)?.command.contains(" --seed 0x5eed "));
    for (from, to, says) in [
        ("exit: 1", "exit: 1\nsay: race", "`say: race` is unknown"),
        ("exit: 1", "exit: 1\nrun: 3B", "`run: 3B` is unknown or repeated"),
        ("exit: 1", "exit: 1\nrules: some", "`rules: some` is unknown"),
        ("exit: 1", "exit: 1\nsnapshot: no", "can only be `none`"),
        ("exit: 1", "exit: 1\nsays: (", "unclosed group"),
        ("exit: 1", "exit: 1\nline: raft.go", "is not a place"),
        ("exit: 1", "exit 1", "is not `key: value`"),
        ("exit: 1\n", "", "`exit` is missing"),
        ("bug: votes-twice\n", "", "neither a diff nor a `bug`"),
        ("3A", "3A --seed random", "must be a number"),
    ] {
        let error = Case::parse(&CASE.replace(from, to)).err().unwrap_or_default();
        assert!(error.contains(says), "{to:?} gives {error:?}");
    }
    Ok(())
}

fn patch_must_apply() -> Result<(), Failed> {
    if !common::installed("git", "git") {
        return Ok(());
    }
    for diff in ["--- a/src/go.mod\n+++ b/src/go.mod\n@@ -1 +1 @@\n-no such line\n+another\n", "says: race\n"] {
        let error = Solution::of(&Case::parse(&format!("{CASE}\n{diff}"))?).err().unwrap_or_default();
        assert!(error.contains("does not apply"), "{diff:?} gives {error:?}");
    }
    Ok(())
}

fn each_expectation_can_fail() -> Result<(), Failed> {
    let sources = Bench::new();
    sources.write("a.go", "package a\nfunc f() {\n}\nfunc g() {\n}\nfunc h() {\n}\ntype t int\n");
    let ended = Ended {
        code: Some(1),
        stdout: br#"{"type": "summary", "rules_not_watched": ["timer rule"], "problems": [{"rule": "one", "also": ["count"]}]}"#.to_vec(),
        stderr: "Data race --> src/a.go:3, a.go:3, b.go:8, a.go:5 and a.go:7".into(),
    };
    for (key, value, is_met) in [
        ("exit", "0 1", true),
        ("exit", "0 2", false),
        ("says", "data race", true),
        ("says", "deadlock", false),
        ("never", "deadlock", true),
        ("never", "data race", false),
        ("never", "count", false),
        ("rule", "one", true),
        ("rule", "data race", false),
        ("first", "a.go:2", true),
        ("first", "a.go:4", false),
        ("line", "a.go:8 a.go:4", true),
        ("line", "a.go:6", false),
        ("line", "a.go:8", false),
        ("line", "a.go:99", false),
        ("at", "a.go:3", true),
        ("at", "a.go:2", false),
        ("rules", "all", false),
    ] {
        let result = Expectation::parse(key, value)?.check(&ended, &sources.path(""));
        assert_eq!(result.is_ok(), is_met, "{key}: {value} gives {result:?}");
    }
    assert!(crate::snapshot::compare("a b\nc", "a\nb  c").is_ok());
    assert!(crate::snapshot::compare("a b\nc", "a b\nd").is_err_and(|change| change.ends_with("- c\n+ d")));
    Ok(())
}

fn outline_has_the_claims_but_not_the_words() -> Result<(), Failed> {
    let summary = |sentence: &str, notes: &[&str], hint: Option<&str>| {
        let problem = serde_json::json!({
            "severity": "error", "rule": "vote uniqueness", "headline": "a server voted twice", "notes": notes, "hint": hint,
            "facts": [{"kind": "voted"}], "evidence": [sentence],
        });
        serde_json::json!({"problems": [problem]})
    };
    let original = summary("S1 voted in term 3 at 000.250000", &[], None);
    let reworded = summary("at 000.250001, S1 gave its vote of term 3", &[], None);
    assert_eq!(outline::of_summary(&original), outline::of_summary(&reworded));
    assert_eq!(outline::sentences(&original), ["a server voted twice", "# voted in term # at #"]);
    for changed in [
        summary("S2 voted in term 3 at 000.250000", &[], None),
        summary("S1 voted in term 4 at 000.250000", &[], None),
        summary("S1 voted in term 3 at 000.250000", &["it had crashed"], None),
        summary("S1 voted in term 3 at 000.250000", &[], Some("vote-not-saved")),
    ] {
        assert_ne!(outline::of_summary(&original), outline::of_summary(&changed), "{changed}");
    }
    Ok(())
}
