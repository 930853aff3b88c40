//! The output of `raftlab explain`.

use crate::common::Bench;

fn explain(arguments: &[&str]) -> String {
    let ended = Bench::new().run(&[&["explain"], arguments].concat());
    assert_eq!((ended.code, ended.stderr.as_str()), (Some(0), ""), "{arguments:?}");
    String::from_utf8(ended.stdout).expect("it is text")
}

fn assert_says(text: &str, wanted: &[&str]) {
    for wanted in wanted {
        assert!(text.contains(wanted), "{wanted:?} is not in:\n{text}");
    }
}

#[test]
fn test_is_explained_under_each_of_its_names() {
    let text = explain(&["2C/figure8-unreliable"]);
    assert_says(&text, &["2C/figure8-unreliable\n", "\nPurpose. ", "\nTimeline. ", "\nChecks. ", "From step 200 on"]);
    for name in ["figure8-unreliable", "TestFigure8Unreliable2C"] {
        assert_eq!(explain(&[name]), text);
    }
    let later = explain(&["TestFigure8Unreliable3C", "--edition", "2024"]);
    assert_eq!(later, text.replace("2C", "3C"));
}

#[test]
fn every_kind_of_topic_is_explained() {
    assert_says(&explain(&["2C"]), &["2C Persistence\n", "`2C/unreliable-churn`"]);
    assert_says(&explain(&["3A"]), &["3A Key/value service without snapshots\n", "`3A/kv-random-keys`"]);
    assert_says(&explain(&["TestBasic4A", "--edition", "2024"]), &["4A/kv-basic\n", "\nPurpose. "]);
    assert_says(&explain(&["no progress"]), &["check: no progress\n", "ends in a minority"]);
    assert_says(&explain(&["election", "safety"]), &["rule: election safety\n", "Figure 3"]);
    assert_eq!(explain(&["election-safety"]), explain(&["election safety"]));
    assert_says(&explain(&["failed to reach agreement"]), &["check: one\n"]);
    assert_says(&explain(&["nondeterministic"]), &["outcome: nondeterministic\n", "ctx.random"]);
    let mistake = explain(&["vote-not-persisted"]);
    assert_says(&mistake, &["bug: vote-not-persisted\n", "What to read. Figure 2", "Where to look. "]);
}

#[test]
fn steps_are_explained_and_shown_with_their_tests() {
    let guide = explain(&["steps"]);
    assert_says(&guide, &["    [[test]]\n    name = ", "\n  - `sleep TIME`: Waits.\n", "\n  - `SERVERS`: one or more"]);
    assert_says(&explain(&["rejoin"]), &["\nTest steps. ", "\n    let first = leader\n    disconnect first\n"]);
    assert!(!explain(&["backup"]).contains("Test steps."));
}

#[test]
fn all_topics_are_listed_without_a_name() {
    let text = explain(&[]);
    assert_says(
        &text,
        &["2X Beyond the course\n", "swarm-7", "kv-late-copies", "timer rule", "nondeterministic", "thread-or-static"],
    );
}

#[test]
fn unknown_topic_suggests_the_nearest() {
    let ended = Bench::new().run(&["explain", "electoin-safety"]);
    ended.says(2, &["there is no topic `electoin-safety`; did you mean `election safety`"]);
}

#[test]
fn lines_are_wrapped_and_styles_are_optional() {
    let plain = explain(&["2C/persist2"]);
    assert!(!plain.contains('\u{1b}') && !plain.contains("**"), "{plain}");
    assert!(plain.lines().all(|line| line.chars().count() <= 80), "{plain}");
    let styled = explain(&["2C/persist2", "--color", "always"]);
    assert_says(&styled, &["\u{1b}[1mPurpose.\u{1b}[0m", "\u{1b}[36m"]);
    // A style that continues past the end of a line would also colour the text next to it.
    for line in styled.lines() {
        assert_eq!(line.matches("\u{1b}[0m").count() * 2, line.matches('\u{1b}').count(), "{line:?}");
    }
    let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(words(&strip_ansi_escapes::strip_str(&styled)), words(&plain.replace('`', "")));
}
