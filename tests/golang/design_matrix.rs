//! The tests find a bug, and their situations arise, whatever the design of the Raft. `designs.rs` looks for false alarms in the
//! same designs. `DESIGNS=0..10` chooses other seeds, and `--no-capture` shows a line for each solution.
#![expect(clippy::print_stdout, reason = "the sweeps are measurements, and show their results")]

use std::collections::BTreeMap;

use serde::Deserialize;

use super::Solution;
use super::designs::{choices, range};
use crate::seed::Seed;

/// The tests of Raft that note whether their situations arose. The others only repeat situations of these.
const TARGETED_TESTS: &str =
    "figure8-steps tails-and-heartbeats stale-replies slow-snapshots late-snapshot aimed-snapshots chained";

/// This part brings all X tests of Raft. A warning counts as a find, because some bugs cannot break a test. So a correct design
/// must not get a warning, except that it sends its snapshot with every command.
const CHECK: &str =
    "check 3D --strict --rules all,-snapshot-traffic -j 1 --fail-fast --verdict-only --message-format json";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Bug {
    file: String,
    from: String,
    to: String,
    harmless_with: Option<String>,
}

fn bugs() -> BTreeMap<String, Bug> {
    toml::from_str(include_str!("design_bugs.toml")).expect("it lists bugs")
}

fn designs(default: &str) -> impl Iterator<Item = (u64, String)> {
    let seeds = std::env::var("DESIGNS").unwrap_or_else(|_| default.to_owned());
    range(&seeds).map(|number| (number, choices(Seed(number))))
}

fn planted(choices: &str, bug: &Bug) -> Solution {
    Solution::with_design(choices).with(&format!("raft/{}", bug.file), &bug.from, &bug.to)
}

#[test]
fn each_bug_fits_the_generator() {
    let original = include_str!("designs/choices.go");
    for (name, bug) in bugs() {
        let solution = planted(original, &bug);
        let source = std::fs::read_to_string(solution.0.path("src/raft").join(&bug.file)).expect("it is text");
        assert!(source.contains(&bug.to), "{name}");
        let is_a_choice = |line: &String| designs("0..20").any(|(_, choices)| choices.contains(line));
        assert!(bug.harmless_with.as_ref().is_none_or(is_a_choice), "{name}");
    }
}

#[test]
#[ignore = "sweep"]
fn sweep_check_finds_known_bugs_in_each_design() {
    let (mut combinations, mut missed) = (0, Vec::new());
    for (number, choices) in designs("1000..1010") {
        let correct = Solution::with_design(&choices).line(CHECK);
        assert_eq!(correct.code, Some(0), "design {number} has no bug: {}", correct.stderr);
        for (name, bug) in bugs() {
            if bug.harmless_with.as_ref().is_some_and(|line| choices.contains(line)) {
                continue;
            }
            let solution = planted(&choices, &bug);
            solution.keep(&format!("{number}-{name}"));
            let ended = solution.line(CHECK);
            assert!(matches!(ended.code, Some(0 | 1)), "design {number}, {name}: {}", ended.stderr);
            let summary = ended.json_of("summary").remove(0);
            println!(
                "design {number}, {name}: exit {:?} after {} runs, {}",
                ended.code, summary["runs"], summary["problems"][0]["name"]
            );
            combinations += 1;
            if ended.code == Some(0) {
                missed.push(format!("design {number}, {name}"));
            }
        }
    }
    println!("found {} of {combinations}", combinations - missed.len());
    assert!(10 * missed.len() <= combinations, "check must find 90 % of {combinations}, but missed {missed:#?}");
}

#[test]
#[ignore = "sweep"]
fn sweep_situations_arise_in_each_design() {
    let (mut all, mut false_alarms) = (0, Vec::new());
    let mut missed: BTreeMap<String, Vec<u64>> = BTreeMap::new();
    for (number, choices) in designs("2000..2100") {
        let arguments =
            format!("test {TARGETED_TESTS} -n 2 -j 1 --seed {number} --verbose --verdict-only --traces none");
        let solution = Solution::with_design(&choices);
        solution.keep(&number.to_string());
        let ended = solution.line(&arguments);
        assert!(ended.stderr.contains("targeted situations: "), "design {number}: {}", ended.stderr);
        if ended.code != Some(0) {
            false_alarms.push(format!("design {number}: {}", ended.stderr));
        }
        let never = Vec::from_iter(ended.stderr.lines().filter_map(|line| line.strip_prefix("  never arose: ")));
        println!("design {number}: {never:?}");
        all += 1;
        for situation in never {
            missed.entry(situation.to_owned()).or_default().push(number);
        }
    }
    assert!(false_alarms.is_empty(), "{}", false_alarms.join("\n"));
    assert!(missed.values().all(|designs| 20 * designs.len() <= all), "each must arise in 95 % of {all}: {missed:#?}");
}
