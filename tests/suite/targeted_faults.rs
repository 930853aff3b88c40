//! Aimed faults, and the steps that slow a server down.

use crate::common::{Bench, slowdowns};

#[test]
fn campaign_reaches_all_pairs() {
    let ended =
        Bench::new().run(&["test", "2X/aimed-snapshots", "-n", "10", "--strict", "--verbose", "--traces", "none"]);
    ended.says(0, &["targeted faults: 55 of 55 pairs reached"]);
}

#[test]
fn rules_do_not_change_the_runs() {
    let digest = |rules| {
        let ended = Bench::new().run(&["test", "-k", "aimed", "-n", "1", "--traces", "none", "--rules", rules]);
        ended.says(0, &["8 runs passed"]);
        ended.stderr.split("digest ").nth(1).expect("it has one")[..16].to_owned()
    };
    assert_eq!(digest("all"), digest("none"));
}

#[test]
fn slowdowns_take_their_time() {
    let bench = Bench::new();
    slowdowns::take_their_time(&bench, |arguments| bench.run(arguments));
}

#[test]
fn aimed_run_shrinks_to_plain_steps() {
    let mut bench = Bench::impostor("forgets-log");
    bench.run(&["shrink", "2X/aimed", "--iteration", "1", "--out", "small.toml"]).says(0, &[]);
    let text = std::fs::read_to_string(bench.path("small.toml")).expect("it was written");
    assert!(text.contains("restart ") && !text.contains("aim faults"), "{text}");
    bench.becomes("reference");
    bench.run(&["test", "small.toml", "-n", "1", "--traces", "none"]).says(0, &["1 run passed"]);
}

#[test]
fn situations_that_never_arose_are_named() {
    let bench = Bench::new();
    bench.write("short.toml", "[[test]]\nname = 'short'\nservers = 3\nsteps = 'aim faults for 1 s'\n");
    bench
        .run(&["test", "short.toml", "-n", "1", "-v"])
        .says(0, &["targeted situations: 3 of 8 arose", "never arose: "]);
}

#[test]
fn check_says_if_a_situation_never_arose() {
    let bench = Bench::new();
    bench.write("short.toml", "[[test]]\nname = 'short'\nservers = 3\nsteps = 'aim faults for 0 s'\n");
    let line = "5 of 6 targeted situations never arose, so a pass covers less (see --verbose).";
    bench.run(&["check", "short.toml", "-n", "1"]).says(0, &[line]);
    let whole = bench.run(&["check", "2X/aimed-snapshots", "-n", "3"]);
    whole.says(0, &["No errors found"]);
    assert!(!whole.stderr.contains("never arose"), "{}", whole.stderr);
}

/// The paused follower gets a request of the old leader, and then one of a later term. It handles both at the same instant.
#[test]
fn burst_has_the_requests_of_two_terms() {
    let bench = Bench::new();
    bench.run(&["test", "2X/aimed", "-n", "5", "--traces", "all", "--plain-traces", "--out", "out"]).says(0, &[]);
    let delivered =
        regex::Regex::new(r"^(\S+) LOG. (S\d)\S+ T(\d+) <- S\d AppendEntries#\d+ answered term=(\d+) ok").unwrap();
    let mut bursts = 0;
    for name in bench.traces("out") {
        let trace = std::fs::read_to_string(bench.path("out").join(name)).expect("it is text");
        let accepted = Vec::from_iter(trace.lines().filter_map(|line| delivered.captures(line)));
        let is_burst =
            |two: &&[regex::Captures<'_>]| two[0][1] == two[1][1] && two[0][2] == two[1][2] && two[0][4] != two[1][4];
        bursts += accepted.windows(2).filter(is_burst).count();
    }
    assert!(bursts > 0, "no follower accepted the entries of two terms at once");
}

#[test]
fn directed_tests_record_their_aims() {
    let tests = [
        "figure8-steps",
        "tails-and-heartbeats",
        "controller-deposed-queries",
        "kv-new-leader-reads",
        "kv-copies-and-snapshots",
    ];
    for test in tests {
        let ended = Bench::new().run(&["test", test, "-n", "2", "-v", "--traces", "none"]);
        ended.says(0, &["targeted situations: 1 of 1 arose"]);
    }
}
