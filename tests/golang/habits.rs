//! A harmless habit causes no error, and hides no bug. `habits.toml` lists the habits.
//!
//! Each solution costs a compilation, so it gets as many habits as go together. In sweeps,
//! each habit also runs alone, and meets each bug.

use std::collections::{BTreeMap, BTreeSet};

use crate::seed::Seed;
use serde::Deserialize;

use super::Solution;

#[derive(Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Habit {
    edits: Vec<[String; 2]>,
    file: Option<String>,
    changes: Vec<String>,
    not_with: Vec<String>,
}

pub(super) type Habits = BTreeMap<String, Habit>;

fn all() -> Habits {
    toml::from_str(include_str!("habits.toml")).expect("it lists habits")
}

fn only(names: &[&str]) -> Habits {
    let all = all();
    names.iter().map(|name| (name.to_string(), all[*name].clone())).collect()
}

/// Deals all habits that go with a bug into three groups. The name of the bug is the seed.
pub(super) fn groups_for(bug: &str) -> Vec<Habits> {
    let mut habits: Vec<_> =
        all().into_iter().filter(|(_, habit)| !habit.not_with.iter().any(|other| other == bug)).collect();
    Seed(1).stream(bug).shuffle(&mut habits);
    let mut groups = vec![Habits::new(); 3];
    // The habits that exclude the most others need the most choice.
    habits.sort_by_key(|(_, habit)| std::cmp::Reverse(habit.changes.len()));
    for (name, habit) in habits {
        let fits = |group: &&mut Habits| {
            group.values().flat_map(|other| &other.changes).all(|thing| !habit.changes.contains(thing))
        };
        let smallest = groups.iter_mut().filter(fits).min_by_key(|group| group.len());
        smallest.expect("at most three habits change the same thing").insert(name, habit);
    }
    Seed(2).stream(bug).shuffle(&mut groups);
    groups
}

/// Draws each habit of `service_habits.toml` with a chance of one half, as far as they go together.
pub(super) fn drawn_for_services(seed: Seed) -> Habits {
    let all: Habits = toml::from_str(include_str!("service_habits.toml")).expect("it lists habits");
    let mut drawn = Vec::from_iter(all.into_iter().filter(|(name, _)| seed.stream(name).chance(1, 2)));
    seed.stream("order").shuffle(&mut drawn);
    let mut changed = BTreeSet::new();
    drawn.into_iter().filter(|(_, habit)| habit.changes.iter().all(|thing| changed.insert(thing.clone()))).collect()
}

impl Solution {
    pub(super) fn with_habits(self, habits: &Habits) -> Solution {
        self.with_habits_in(&["raft"], habits)
    }

    pub(super) fn with_habits_in(mut self, packages: &[&str], habits: &Habits) -> Solution {
        for (name, habit) in habits {
            for [from, to] in &habit.edits {
                self = self.renamed_in(packages, from, &to.replace("$0", from));
            }
            if let Some(file) = &habit.file {
                self.0.write(&format!("src/raft/{name}.go"), &format!("package raft\n\n{file}"));
            }
        }
        self
    }
}

#[test]
fn habits_cause_no_error_and_blind_no_rule() {
    assert_harmless(groups_for("none"));
}

#[test]
#[ignore = "sweep"]
fn sweep_each_habit_alone() {
    assert_harmless(all().into_iter().map(|habit| Habits::from([habit])).collect());
}

fn assert_harmless(groups: Vec<Habits>) {
    for habits in groups {
        let tests =
            "3A fail-agree persist2 unreliable-agree snapshot-install-crash --verdict-only --message-format json";
        let solution = Solution::new().with_habits(&habits);
        let steps = solution.run(&[
            "test",
            "3A",
            "rejoin",
            "swarm-3",
            "late-messages",
            "-n",
            "2",
            "--rules",
            "wrong-step",
            "--traces",
            "none",
        ]);
        assert!(steps.stderr.contains("rules: no findings"), "{:?}\n{}", habits.keys(), steps.stderr);
        let ended = solution.test(&format!("{tests} --verbose"));
        let context = format!("{:?}\n{}", habits.keys(), ended.stderr);
        assert_eq!(ended.code, Some(0), "{context}");
        let summary = ended.json_of("summary").remove(0);
        assert_eq!(summary["rules_not_watched"], serde_json::json!([]), "{context}");
        for rule in ["vote uniqueness", "durable before visible", "reply truth", "snapshot pair", "timer rule"] {
            assert!(summary["rules_judged"][rule][0].as_u64() > Some(5), "{rule}: {context}");
        }
        assert!(!ended.stderr.contains("timer rule"), "{context}");
        let is_hidden_at_times = habits.contains_key("waits-with-its-lock-for-a-snapshot");
        assert_eq!(ended.stderr.contains("in the middle of a change"), is_hidden_at_times, "{context}");
    }
}

#[test]
fn count_of_votes_is_no_other_vote_after_a_restart() {
    let play = ["test", "swarm-3", "late-messages", "-n", "2", "--rules", "wrong-step", "--traces", "none"];
    let solution = Solution::new().with_habits(&only(&["counts-votes-in-its-vote"]));
    solution.run(&play).says(0, &["rules: no findings"]);
    let forgets = solution.with("raft/persist.go", "&rf.votedFor", "new(int)");
    forgets.run(&play).says(0, &["votedFor did not come back"]);
}

/// Followers keep their votes, so that they cannot show the mistake.
#[test]
fn lost_count_of_votes_is_no_restored_vote() {
    let forgets = "rf.restore(); if rf.role != Follower { rf.role, rf.votedFor = Follower, 0 }";
    let solution = Solution::new()
        .with_habits(&only(&["counts-votes-in-its-vote"]))
        .with("raft/persist.go", ", rf.log}", ", rf.log, rf.role}")
        .with("raft/persist.go", "&rf.log}", "&rf.log, &rf.role}")
        .with("raft/raft.go", "rf.restore()", forgets);
    let play = ["test", "persist1", "-n", "2", "--rules", "wrong-step", "--traces", "none"];
    solution.run(&play).says(0, &["votedFor did not come back"]);
}

/// In the first run, a leader appends and is elected again during one stall. In the second, a follower answers old requests after a pause.
#[test]
fn work_in_several_terms_is_no_wrong_step() {
    let solution = Solution::new().with_habits(&only(&["polls-its-timer"]));
    for (test, runs) in [("swarm-3", "1"), ("swarm-log", "33")] {
        let last = format!("{runs}/{runs}");
        let play = ["test", test, "-n", runs, "--partition", &last, "--rules", "wrong-step", "--traces", "none"];
        solution.run(&play).says(0, &["rules: no findings"]);
    }
}

#[test]
fn refused_vote_must_not_restart_a_timer() {
    let solution = Solution::new()
        .with("raft/election.go", "\tif changed {", "\trf.restartTimer()\n\tif changed {")
        .with_habits(&only(&["remembers-when-it-last-heard"]));
    let play = ["test", "many-elections", "rejoin", "-n", "5", "--traces", "none"];
    solution.run(&play).says(0, &["Found 1 warning", "restarted its election timer although it refused"]);
}

/// With three servers, this Raft fails before it has shown anything.
#[test]
fn names_alone_only_cause_warnings() {
    let solution = Solution::new()
        .beginning("raft/election.go", "campaign()", "if len(rf.peers) == 3 {\npanic(\"three\")\n}")
        .with("raft/election.go", "\t\trf.votedFor = args.CandidateId\n", "");
    solution.test_with(2).says(0, &["warning: S1 voted for S0, but votedFor is none", "could not confirm that"]);
    let doctor = solution.run(&["doctor"]).text().to_owned();
    assert!(doctor.contains("votedFor (by its name; unconfirmed"), "{doctor}");
}
