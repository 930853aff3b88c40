//! A check ends a run in which a call does not return.

use super::Solution;
use super::services::of_2026;

fn never_serves() -> Solution {
    of_2026().with("shardkv1/shardgrp/shards.go", "Shard{Serving, args.Num, store", "Shard{Frozen, args.Num, store")
}

#[test]
fn check_ends_a_hang_without_a_verdict_and_replay_repeats_that() {
    let solution = never_serves();
    let ended = solution.run(&["check", "5A/shards-join", "-n", "1", "--message-format", "json"]);
    ended.says(1, &["has no verdict in 1 of 1", "--> src/shardkv1/shardgrp/shards.go:48"]);
    let run = ended.json_of("run").remove(0);
    assert_eq!((&run["failure"]["rule"], &run["checks_met"]), (&"limit hang".into(), &serde_json::Value::Null));
    assert!(run["virtual_time_us"].as_u64().is_some_and(|time| time < 24_000_000), "{run}");
    assert!(ended.text().contains(" --end-hangs"), "{}", ended.text());
    let replay = solution.run(&["replay", "--only", "test"]);
    replay.says(1, &["shards.go:48", " --end-hangs"]);
}

#[test]
fn test_goes_on_to_the_time_limit() {
    let solution = of_2026().with(
        "kvsrv1/lock/lock.go",
        "lk.ck.Put(lk.name, \"\", version)",
        "lk.ck.Put(lk.name, \"\", version+1)",
    );
    // The waiting clients ask less often, which makes two minutes of that cheaper.
    let solution = solution.with("kvsrv1/lock/lock.go", "pause = 10 *", "pause = 100 *");
    let run = |arguments: &[&str]| {
        let ended =
            solution.run(&[arguments, &["2/lock-many-clients", "-n", "1", "--message-format", "json"]].concat());
        let run = ended.json_of("run").remove(0);
        (run["failure"]["rule"].clone(), run["checks_met"].as_bool(), ended.stderr)
    };
    let (rule, verdict, _) = run(&["test"]);
    assert_eq!((rule, verdict), ("time limit".into(), Some(false)));
    let (rule, verdict, screen) = run(&["check"]);
    assert_eq!((rule, verdict), ("limit hang".into(), None));
    assert!(screen.contains("Still there: "), "{screen}");
}

/// The controller waits once in the middle of a move, while the clerks are refused.
#[test]
fn correct_solution_with_a_long_timeout_is_not_ended() {
    let waits = "\tfor began := time.Now(); !hasWaited && time.Since(began) < 12*time.Second; time.Sleep(pause) {\n\
                 \t\twait()\n\t}\n\thasWaited = true\n\tinstall := func";
    let file = "shardkv1/shardctrler/shardctrler.go";
    let solution = of_2026()
        .with(file, "\tinstall := func", waits)
        .with(file, "// move returns", "var hasWaited bool\nvar wait func()\n\n// move returns")
        .with(file, "\tclerks := map", "\twait = func() { sck.read(current) }\n\tclerks := map");
    let ended = solution.run(&["check", "5A/shards-join", "-n", "1", "--rules", "course", "--message-format", "json"]);
    ended.says(0, &["1 of 1 test passes"]);
    assert!(ended.json_of("run")[0]["virtual_time_us"].as_u64().is_some_and(|time| time > 12_000_000));
}

#[test]
#[cfg(unix)]
fn ctrl_c_names_the_unfinished_run() {
    use std::io::{BufRead as _, BufReader, Read as _};
    use std::process::{Command, Stdio};

    // One worker ends the first test, and the other one is in the hang until then and long after.
    let solution = never_serves();
    let arguments = ["test", "5A/shards-join", "5A/shards-one-group", "-n", "1", "-j", "2", "-v", "--verdict-only"];
    let mut child = super::process(&solution.0, &arguments).stderr(Stdio::piped()).spawn().expect("it can be started");
    let (mut stderr, mut text) = (BufReader::new(child.stderr.take().expect("it is a pipe")), String::new());
    while !text.contains("passed 5A/shards-one-group") {
        assert!(stderr.read_line(&mut text).expect("it is text") > 0, "{text}");
    }
    let killed = Command::new("kill").args(["-INT", &child.id().to_string()]).status();
    assert!(killed.expect("there is `kill`").success());
    stderr.read_to_string(&mut text).expect("it is text");
    assert_eq!(child.wait().expect("it ends").code(), Some(130));
    assert!(text.contains("s of virtual time: 5A/shards-join --seed 0x"), "{text}");
}

#[test]
fn run_that_takes_far_longer_than_usual_is_put_off_and_still_gets_its_verdict() {
    let computes = "go func() {
        sum := 0
        for i := 0; i < 60_000_000 && len(peers) == 7; i++ { sum += i ^ me }
        println(sum)
    }()
    go rf.apply()";
    let solution = Solution::new().with("raft/raft.go", "go rf.apply()", computes);
    let ended = solution.run(&["check", "3A/initial-election", "3A/many-elections", "-n", "1", "--rules", "none"]);
    ended.says(0, &["postponed 3A/many-elections, because a run takes far longer than usual", "2 of 2 tests pass"]);
    assert!(!ended.stderr.contains("postponed 3A/initial-election"), "{}", ended.stderr);
}
