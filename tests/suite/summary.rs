//! The summary of `raftlab test`, and its estimates.
#![cfg(unix)]

use crate::common::Bench;
use crate::common::summary::{assert_four_answers, interrupted_at, last_screen};

#[test]
fn passing_campaign_fits_a_small_terminal() {
    let ended = Bench::new().run(&["test", "2C", "-n", "1"]);
    let screen = last_screen(&ended.stderr);
    assert_eq!(screen.lines().count(), ended.stderr.lines().count(), "{}", ended.stderr);
    for text in ["2C/figure8-unreliable", "8 runs passed, 0 failed", "limit 10", "limit 5000", "digest ", "traces in "]
    {
        assert!(screen.contains(text), "no `{text}` in:\n{screen}");
    }
}

#[test]
fn long_campaign_estimates_time_and_space_from_its_first_runs() {
    let bench = Bench::new();
    let long = bench.process(&["test", "2A", "-n", "1000000000", "-j", "1", "--trace-budget", "1GiB"]);
    let text = interrupted_at(long, "To save space").stderr.replace("\n  ", " ");
    let estimate =
        regex::Regex::new(r"the rest takes about \d+ hours. Its traces would need about [\d.]+ TiB").unwrap();
    assert!(estimate.is_match(&text) && text.contains("--trace-budget of 1.00 GiB"), "{text}");
    assert!(!bench.run(&["test", "2A", "-n", "3"]).stderr.contains("At the pace"));
}

#[test]
fn interrupted_campaign_names_the_command_that_continues_it() {
    let bench = Bench::new();
    let arguments = ["test", "2A/re-election", "-n", "1000000000", "--seed", "random", "--traces", "failed"];
    let ended = interrupted_at(bench.process(&arguments), "At the pace");
    ended.says(130, &["Interrupted."]);
    assert_four_answers(&ended, "no errors|No errors", "To continue: raftlab test ");

    let command = ended.stderr.lines().find_map(|line| line.strip_prefix("To continue: ")).unwrap();
    let words: Vec<&str> = command.split(' ').skip(1).collect();
    let resumed = interrupted_at(bench.process(&words), "At the pace");
    resumed.says(130, &["runs were done before", &format!("To continue: {command}\n")]);
}
