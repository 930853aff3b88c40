//! The README and the walkthrough show what raftlab prints.

use regex::Regex;

use super::{Solution, reference};

/// Runs the command of a page's `number`-th sample that begins with it, and asserts that it prints the sample's words in
/// their order. `…` stands for anything. Servers, terms and times depend on the version of Go, so numbers can differ.
#[track_caller]
fn prints_sample(solution: &Solution, page: &str, command: &str, number: usize) {
    let after = page.split(&format!("    $ raftlab {command}\n")).nth(number).expect("the page has this sample");
    let sample: Vec<&str> = after.lines().take_while(|row| row.is_empty() || row.starts_with("    ")).collect();
    let ended = solution.run_in("src", &command.split(' ').collect::<Vec<_>>());
    let printed = format!("{}{}", ended.text(), ended.stderr).replace(env!("CARGO_BIN_EXE_raftlab"), "raftlab");
    let numbers = Regex::new(r"\d+").expect("it is a pattern");
    let words = |text: &str| numbers.replace_all(text, "0").split_whitespace().collect::<Vec<_>>().join(" ");
    let mut rest = &*words(&printed);
    for piece in sample.join("\n").split('…').map(words) {
        let found = rest.split_once(&piece);
        (_, rest) = found.unwrap_or_else(|| panic!("the page has\n{piece}\nbut `{command}` prints\n{printed}"));
    }
}

#[test]
fn readme_shows_the_last_screen() {
    let solution = Solution::new()
        .with("raft/replication.go", "rf.role = Leader", "rf.role, rf.votedFor = Leader, -1")
        .beginning("raft/persist.go", "persist()", "return");
    prints_sample(&solution, include_str!("../../README.md"), "check 3A 3C/persist1 -n 20 --seed 2", 1);
}

#[test]
fn walkthrough_leads_from_a_failure_to_its_fix() {
    let page = include_str!("../../docs/walkthrough.md");
    let patch = std::fs::read_to_string(reference().join("bugs/vote-not-saved.patch")).expect("it is there");
    let solution = Solution::new().with_bug(&patch);
    prints_sample(&solution, page, "check 3C/persist1 -n 10", 1);
    prints_sample(&solution, page, "replay", 1);
    let solution = solution.with("raft/persist.go", "-1", "rf.votedFor");
    prints_sample(&solution, page, "check 3C/persist1 -n 10", 2);
}
