//! `raftlab shrink`: small scenarios that fail like a run. The impostors have the same mistakes as bugs of the gallery.

use crate::common::Bench;

/// Runs with faults: the impostor, the test, the seed, and the name of the rule.
const RUNS: [(&str, &str, &str, &str); 4] = [
    ("forgets-log", "2C/persist3", "0x26803dddf2b7c90a", "leader-completeness"),
    ("restamps-log", "2D/snapshot-install-crash", "0x318d296b83c26397", "log-matching"),
    ("loses-snapshots", "2X/seven-snapshots", "0xab8ba1f3157456e6", "snapshot-pair"),
    ("idle-leader", "2A/re-election", "0xfcaeb6439fdcab2a", "one-leader"),
];

/// Maximum number of steps of a result. Most have fewer.
const STEPS: usize = 12;

#[test]
fn result_is_small_and_only_catches_the_mistake() {
    for (name, test, seed, rule) in RUNS {
        let mut bench = Bench::impostor(name);
        let ended = bench.run(&["shrink", test, "--seed", seed]);
        let file = format!("{rule}.toml");
        ended.says(0, &["3 servers", &format!("written to {file}")]);
        let text = std::fs::read_to_string(bench.path(&file)).expect("the file is there");
        let (_, steps) = text.split_once("steps = \"\"\"\n").expect("it has steps");
        assert!(text.starts_with("# This fails: ") && steps.lines().count() <= STEPS + 1, "{text}");
        assert_eq!(steps.matches("FAILS").count(), 1, "{text}");
        assert_eq!(steps.contains(" leads term "), rule != "one-leader", "{text}");

        let arguments = ["test", &file, "-n", "3", "--traces", "none", "--message-format", "json"];
        let runs = bench.run(&arguments).json_of("run");
        let broken = runs.iter().filter(|run| run["failure"]["rule"] == rule.replace('-', " "));
        assert_eq!(broken.count(), 3, "{text}");

        bench.becomes("reference");
        bench.run(&arguments).says(0, &["3 runs passed"]);
        bench.write(&file, &text.lines().filter(|line| !line.starts_with("seed")).collect::<Vec<&str>>().join("\n"));
        bench.run(&["test", &file, "-n", "50", "--traces", "none"]).says(0, &["50 runs passed"]);
    }
}

#[test]
fn a_campaign_writes_a_small_test_for_each_cause() {
    let bench = Bench::impostor("forgets-log");
    let ended = bench.run(&["test", "2C/persist3", "-n", "20", "--shrink", "--verbose", "--out", "runs"]);
    ended.says(1, &["shrinking 2C/persist3 --seed 0x", "written to runs/"]);
    let tests = std::fs::read_dir(bench.path("runs")).expect("there are results").flatten();
    let tests = tests.filter(|file| file.path().extension().is_some_and(|ending| ending == "toml"));
    assert!(tests.count() >= 1, "{}", ended.text());
}

#[test]
fn runs_that_cannot_be_shrunk_are_reported() {
    let bench = Bench::new();
    bench.run(&["shrink", "2A/initial-election", "--seed", "1"]).says(2, &["this run passes"]);
    bench.run(&["shrink", "2A", "--seed", "1"]).says(2, &["`2A` is not one test"]);
    bench.run(&["shrink", "2A/initial-election"]).says(2, &["--seed"]);

    let shrink = |steps: &str, reason: &str| {
        bench.write("mine.toml", &format!("[[test]]\nname = \"own\"\nservers = 3\nsteps = '''\n{steps}\n'''\n"));
        bench.run(&["shrink", "mine.toml", "--seed", "1"]).says(0, &["the test keeps its scenario", reason]);
    };
    shrink("disconnect S1, S2\none 7", "correct code might also fail the test step `one 7`");
    shrink("one 7\nexpect 8 at index 1", "no test step can express the assertion that failed");
}

#[test]
fn random_losses_become_steps() {
    let bench = Bench::impostor("kv-repeats-writes");
    bench.run(&["shrink", "3A/kv-one-key", "--iteration", "1", "--out", "small.toml"]).says(0, &[]);
    let text = std::fs::read_to_string(bench.path("small.toml")).expect("the file is there");
    assert!(text.contains("\n  lose the reply to the ") && !text.contains("\"unreliable\""), "{text}");
    assert!(text.lines().any(|line| line.starts_with("  get ") && line.ends_with("FAILS")), "{text}");
    let arguments = ["test", "small.toml", "-n", "1", "--traces", "none"];
    bench.run(&arguments).says(1, &["a write to key"]);
    let reference = Bench::new();
    reference.write("small.toml", &text);
    reference.run(&arguments).says(0, &[]);
}

/// A test that sleeps until the time limit would fail in the same way, but with any implementation.
#[test]
fn steps_stay_if_only_the_test_keeps_a_client_waiting() {
    let bench = Bench::new();
    bench.write("mine.toml", "[[test]]\nname = \"own\"\nservers = 3\nsteps = '''\ncrash all\nget \"k\"\n'''\n");
    bench.run(&["shrink", "mine.toml", "--seed", "1", "--out", "small.toml"]).says(0, &["no fault was removed"]);
    let text = std::fs::read_to_string(bench.path("small.toml")).expect("it was written");
    assert!(text.contains("  crash all\n  get \"k\"\n"), "{text}");
}

/// No step checks the size of the log.
#[test]
fn run_that_steps_cannot_repeat_keeps_its_scenario_with_fewer_faults() {
    let bench = Bench::new();
    let test = "[[test]]\nname = 'own'\nservers = 3\nnetwork = 'unreliable'\nsnapshots = true\nscenario = 'snapshot-install'\n";
    bench.write("mine.toml", &format!("{test}parameters = {{ rounds = 30, log_size_max = 1 }}\n"));
    bench.run(&["shrink", "mine.toml", "--seed", "1", "--out", "small.toml"]).says(0, &["rounds = 1, without losses"]);
    let ended = bench.run(&["replay", "small.toml", "--iteration", "1"]);
    ended.says(1, &["the log grew too large"]);
    assert!(!ended.text().contains(" lost"), "{}", ended.text());
}

#[test]
fn omitted_faults_do_not_happen() {
    let bench = Bench::new();
    let replay = |table: &str| {
        let test = "[[test]]\nname = 'own'\nservers = 3\nscenario = 'figure8'\nparameters = { steps = 100 }";
        bench.write("mine.toml", &format!("{test}\n[test.shrunk]\n{table}"));
        bench.run(&["replay", "mine.toml", "--seed", "1"])
    };
    for (table, crashes) in
        [("faults_ms = [0, 60000]", true), ("faults_ms = [0, 1]", false), ("without = ['crashes']", false)]
    {
        let ended = replay(table);
        ended.says(0, &[]);
        assert_eq!(ended.text().contains("TEST crash S"), crashes, "{table}");
    }
    replay("faults_ms = [2, 1]").says(2, &["the earlier time comes first"]);
}
