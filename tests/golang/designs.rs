//! A correct Raft passes, whatever its design and its style. `designs/choices.go` lists the choices.
//!
//! `DESIGNS=0..200` chooses other seeds than those of CI. `DESIGNS_OUT=FOLDER` also keeps each solution, for the course's own tester.

use std::path::Path;
use std::process::Command;

use raftlab::base::Seed;

use super::{Solution, common, copy};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
const SEEDS: &str = "0..4";

/// Every design gets these tests, and one of each further list.
const TESTS: &str = "re-election backup persist1 snapshot-all-crash";
const DRAWN_TESTS: [&str; 3] = [
    "initial-election many-elections fail-agree concurrent-starts rejoin persist2 persist3 unreliable-agree",
    "snapshot-basic snapshot-init snapshot-install snapshot-install-crash",
    "figure8-steps vote-after-restart late-messages stale-replies late-snapshot replaced-tail swarm-3",
];

fn pick<'a>(seed: Seed, name: &str, values: impl Iterator<Item = &'a str>) -> &'a str {
    let values: Vec<&str> = values.collect();
    values[seed.stream(name).below(values.len() as u64) as usize]
}

/// Returns `choices.go` with the values of a seed.
fn choices(seed: Seed) -> String {
    let drawn = |line: &str| match line.split_once(" = ").zip(line.split_once(" // ")) {
        Some(((name, _), (_, values))) => format!("{name} = {}\n", pick(seed, name.trim(), values.split(" | "))),
        None => format!("{line}\n"),
    };
    include_str!("designs/choices.go").lines().map(drawn).collect()
}

impl Solution {
    pub(super) fn with_design(choices: &str) -> Solution {
        let solution = Solution::new();
        let package = solution.0.path("src/raft");
        std::fs::remove_dir_all(&package).expect("it is there");
        copy(&Path::new(ROOT).join("tests/golang/designs"), &package);
        solution.0.write("src/raft/choices.go", choices);
        solution
    }

    /// Makes the changes of `tests/cases/styles.go`.
    fn in_style(self, seed: u64) -> Solution {
        let mut go = Command::new("go");
        go.args(["run", "rewrite.go", "styles.go", &seed.to_string()]).arg(self.0.path("")).arg("styles");
        go.current_dir(Path::new(ROOT).join("tests/cases"));
        common::run(go).says(0, &[]);
        self
    }
}

#[test]
fn drawn_designs_get_no_error_and_blind_no_rule() {
    assert_designs_pass(&std::env::var("DESIGNS").unwrap_or_else(|_| SEEDS.to_owned()));
}

#[test]
#[ignore = "sweep"]
fn sweep_more_designs() {
    assert_designs_pass("4..200");
}

fn assert_designs_pass(seeds: &str) {
    let (first, end) = seeds.split_once("..").expect("DESIGNS is a range");
    let numbers = first.parse::<u64>().expect("it is a number")..end.parse().expect("it is a number");
    assert!(!numbers.is_empty());
    let mut failures = Vec::new();
    for number in numbers {
        let (seed, choices) = (Seed(number), choices(Seed(number)));
        let solution = Solution::with_design(&choices);
        let solution = if number % 2 == 1 { solution.in_style(number) } else { solution };
        if let Some(folder) = std::env::var_os("DESIGNS_OUT") {
            common::copy_all(&solution.0.path("src"), &Path::new(&folder).join(number.to_string()));
        }
        let drawn = DRAWN_TESTS.map(|names| pick(seed, names, names.split(' '))).join(" ");
        let ended =
            solution.test(&format!("{TESTS} {drawn} --seed {number} -j 1 --verdict-only --message-format json"));
        // raftlab does not recognise these timers.
        let hides_timer = ["= \"flag\"", "= \"ticks\""].iter().any(|value| choices.contains(value));
        let blind = serde_json::json!(Vec::from_iter(hides_timer.then_some("timer rule")));
        if ended.code != Some(0) || ended.json_of("summary")[0]["rules_not_watched"] != blind {
            failures.push(format!("DESIGNS={number}..{}\n{}", number + 1, ended.stderr));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn another_style_hides_no_mistake() {
    let solution = Solution::new().with_bug(include_str!("../../labs/go/bugs/votes-twice.patch")).in_style(1);
    let source = std::fs::read_to_string(solution.0.path("src/raft/raft.go")).expect("it is text");
    assert!(["votedForSeen int", "assign_", " struct{ "].iter().all(|change| source.contains(change)), "{source}");
    solution.run(&["test", "many-elections", "-n", "3"]).says(1, &["vote uniqueness", "--> raft/election.go:75"]);
}
