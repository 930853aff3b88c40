//! With `--allow-known`, only a new or more frequent problem fails the gate.

use std::fs;
use std::ops::RangeInclusive;

use serde_json::{Value, json};

use crate::common::{Bench, Ended};

#[test]
fn known_failures_pass_and_others_do_not() {
    let mut bench = Bench::impostor("forgets-votes");
    let test = |bench: &Bench, more: &str| {
        bench.shell(&format!("$PROGRAM test initial-election -n 3 --traces none --verdict-only {more}"))
    };
    test(&bench, "--save-baseline base.json").says(1, &[]);
    test(&bench, "--baseline base.json").says(1, &["--allow-known"]);
    let gate = "--baseline base.json --allow-known";
    test(&bench, gate).says(0, &["the same as base.json"]);
    test(&bench, "--allow-known").says(2, &["--baseline"]);
    bench.becomes("silent");
    test(&bench, gate).says(1, &["The gate fails for 1 test", "worse than base.json"]);
    test(&bench, "--save-baseline base.json").says(1, &[]);
    let same_program = test(&bench, &format!("{gate} re-election"));
    same_program.says(1, &["does not allow a failure of the new test 2A/re-election", "the same as base.json"]);
    let baseline = std::fs::read_to_string(bench.path("base.json")).expect("it is there");
    bench.write("base.json", &baseline.replace("\"silent\"", "\"another program\""));
    // The new test fails, but the problems that the baseline has stay known.
    let ended = test(&bench, &format!("{gate} re-election --message-format json"));
    ended.says(1, &["worse than base.json"]);
    let worse = ended.json_of("figure").into_iter().filter(|row| row["verdict"] == "worse");
    let worse: Vec<Value> = worse.map(|row| row["problem"].clone()).collect();
    assert_eq!(worse, ["a failure of the new test 2A/re-election"]);
}

/// A problem in some iterations of the test with this index.
type Planted = (&'static str, usize, RangeInclusive<usize>);

/// Compares two copies of `clean.json` in which runs have these problems. `edit` changes the second one further.
fn compare(bench: &Bench, before: &[Planted], now: &[Planted], edit: fn(&mut Value)) -> Ended {
    for (name, problems) in [("before.json", before), ("now.json", now)] {
        let text = fs::read(bench.path("clean.json")).expect("it is saved");
        let mut file: Value = serde_json::from_slice(&text).expect("it is JSON");
        for (problem, test, iterations) in problems.iter().cloned() {
            let test = &mut file["tests"][test];
            for iteration in iterations {
                test["runs"][iteration - 1][2] = json!(format!("violated: {problem}"));
                let detail = &mut test["details"][iteration.to_string()];
                let mut all = detail["problems"].as_array().cloned().unwrap_or_default();
                all.push(json!(problem));
                *detail = json!({"problems": all, "only_breaks_rules": true});
            }
        }
        if name == "now.json" {
            edit(&mut file);
        }
        bench.write(name, &file.to_string());
    }
    bench.run(&["compare", "before.json", "now.json", "--allow-known"])
}

#[test]
fn each_problem_is_counted_separately() {
    const ALWAYS: Planted = ("heartbeat rate", 0, 1..=20);
    const RARE: Planted = ("vote uniqueness", 0, 3..=3);
    let bench = Bench::new();
    let save = |runs| {
        bench.shell(&format!(
            "$PROGRAM test initial-election re-election -n {runs} --traces none --save-baseline clean.json"
        ))
    };
    save(20).says(0, &[]);
    let same = |_: &mut Value| ();
    compare(&bench, &[ALWAYS], &[RARE, ALWAYS], same).says(5, &["runs without \"vote uniqueness\" of all tests"]);
    compare(&bench, &[RARE, ALWAYS], &[(RARE.0, 0, 1..=18), ALWAYS], same).says(5, &["vote uniqueness"]);
    compare(&bench, &[RARE], &[(RARE.0, 1, 5..=6)], same).says(0, &["neither better nor worse"]);
    let ended = compare(&bench, &[], &[RARE], same);
    ended.says(5, &["worse in 1 problem"]);
    assert!(!ended.stderr.contains("could be chance"), "{}", ended.stderr);
    compare(&bench, &[ALWAYS], &[], same).says(0, &["better than"]);

    let more_rpcs = |file: &mut Value| {
        for run in file["tests"][0]["runs"].as_array_mut().expect("it has runs") {
            run[1] = json!("0");
            run[4] = json!(1000);
        }
    };
    compare(&bench, &[ALWAYS], &[ALWAYS], more_rpcs).says(5, &["RPCs per op of 2A/initial-election"]);

    let of_earlier_release = |file: &mut Value| file["tests"][0]["details"] = Value::Null;
    compare(&bench, &[ALWAYS], &[ALWAYS], of_earlier_release).says(0, &["only names one finding"]);
    compare(&bench, &[ALWAYS], &[ALWAYS, RARE], of_earlier_release).says(5, &["vote uniqueness"]);

    save(3).says(0, &[]);
    compare(&bench, &[RARE], &[(RARE.0, 1, 1..=3)], same).says(5, &["of 2A/re-election"]);
}

/// Makes the first runs of a test in a baseline fail a check.
fn fail_runs(test: &mut Value, runs: usize, check: &str) {
    for place in 0..runs {
        test["runs"][place][2] = json!(format!("failed: {check}"));
        test["details"][(place + 1).to_string()] = json!({"problems": [check], "identities": [check]});
    }
}

/// Runs the gate against an edited baseline of the same runs, which seems to be from another program.
fn gate_with_edited(bench: &Bench, tests: &str, edit: impl Fn(&mut Value)) -> Ended {
    let command = format!("$PROGRAM test {tests} -n 5 --traces none --verdict-only");
    bench.shell(&format!("{command} --save-baseline base.json"));
    let mut file: Value = serde_json::from_slice(&fs::read(bench.path("base.json")).unwrap()).unwrap();
    *file.pointer_mut("/campaign/implementation").unwrap() = json!("another program");
    for test in file["tests"].as_array_mut().unwrap() {
        test["runs"].as_array_mut().unwrap().iter_mut().for_each(|run| run[1] = json!("0"));
    }
    edit(&mut file);
    bench.write("edited.json", &file.to_string());
    bench.shell(&format!("{command} --baseline edited.json --allow-known"))
}

#[test]
fn flaky_test_fails_the_gate_if_it_never_passes_now() {
    let bench = Bench::impostor("silent");
    let after_passes = |passes: usize| {
        gate_with_edited(&bench, "initial-election", |file| {
            (0..passes).for_each(|place| file["tests"][0]["runs"][place][2] = Value::Null);
        })
    };
    after_passes(4).says(1, &["fails 5 of 5 runs (edited.json: 1 of 5)"]);
    after_passes(1).says(0, &["More failures, which can be chance:"]);
}

#[test]
fn cost_of_a_new_part_is_shown() {
    let ended = gate_with_edited(&Bench::new(), "initial-election basic-agree", |file| {
        file["tests"][0]["runs"].as_array_mut().unwrap().iter_mut().for_each(|run| run[4] = json!(10));
        fail_runs(&mut file["tests"][1], 5, "one");
    });
    ended.says(0, &["passes 1 more test", "The new part costs more:"]);
}

#[test]
fn known_error_that_ends_a_run_excuses_no_other() {
    let ended = gate_with_edited(&Bench::impostor("forgets-votes"), "initial-election --stop-at-error", |file| {
        fail_runs(&mut file["tests"][0], 5, "heartbeat rate");
        for run in file["tests"][0]["runs"].as_array_mut().unwrap() {
            run[2] = json!("violated: heartbeat rate");
        }
    });
    ended.says(1, &["because a problem is new"]);
}
