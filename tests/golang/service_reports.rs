//! What raftlab shows of a service: its messages, its fields, and why a call hangs.

use super::common::diagram::used;
use super::services::{of_2026, with_bug};
use super::{ONCE, Solution, reference};

fn of_2024_with(bug: &str) -> Solution {
    let patch = std::fs::read_to_string(reference().join(format!("bugs/{bug}.patch"))).expect("it is there");
    Solution::new().with_services().with_bug(&patch)
}

fn write_test(solution: &Solution, service: &str, servers: usize, steps: &str) {
    let text =
        format!("[[test]]\nname = 'own'\nservice = '{service}'\nservers = {servers}\nsteps = '''\n{steps}\n'''\n");
    solution.0.write("mine.toml", &text);
}

/// Returns the first source location of a report, such as `kvraft/server.go:12, in apply`.
fn first_location(report: &str) -> &str {
    report.lines().find_map(|line| line.trim().strip_prefix("--> ")).unwrap_or(report)
}

#[test]
fn operation_is_followed_with_the_names_of_its_fields() {
    let replayed = of_2026().run(&["replay", "kv-one-partition", "--iteration", "1", "--client", "0"]);
    assert_eq!(replayed.code, Some(0), "{}", replayed.stderr);
    let mut lines = replayed.text().lines();
    let stages = [
        "C0 calls Put",
        r#"{Key:"1" Value:"13"} bytes="#,
        "submits KVServer.Put#",
        "accepted index=",
        "applied index=",
    ];
    for stage in stages.into_iter().chain([r#"answered {Err:"OK"}"#, "C0 done Put"]) {
        assert!(lines.any(|line| line.contains(stage)), "no {stage} in {}", replayed.text());
    }
    let applied = replayed.text().lines().find(|line| line.contains("applied index=")).unwrap_or_default();
    assert!(applied.contains(" Op{") && applied.contains(r#"{Key:"1" Value:"13"}"#), "{applied}");
    assert!(!replayed.text().contains("AppendEntries") && !replayed.text().contains("C1 "), "{}", replayed.text());
}

#[test]
fn fields_are_shown_with_their_lines_and_do_not_change_the_run() {
    let solution = of_2026();
    let replay =
        |options: &[&str]| solution.run(&[&["replay", "kv-one-partition", "--iteration", "1"], options].concat());
    let changes = replay(&["--writes", r#"kv.keys["1"].Value"#, "--server", "2", "--all"]);
    for part in [r#"-> "13""#, "store.go:33", " from the apply channel"] {
        assert!(changes.text().contains(part), "{}", changes.text());
    }
    assert!(!changes.text().contains("Version"), "{}", changes.text());
    changes.says(0, &[]);
    assert_eq!(replay(&["--until", "100"]).stderr, replay(&[]).stderr);

    let at_end = replay(&["--until", "100"]).text().to_owned();
    assert!(at_end.contains("the service of S4\n") && at_end.contains(r#"KVServer.keys["1"].Version = "#), "{at_end}");
    replay(&["--writes", "kv.kyes"]).says(2, &["kyes", "keys"]);
}

/// The key selects the mistake, so that one compilation serves all.
#[test]
fn wrong_result_leads_to_the_first_missing_link() {
    let (clerk, server) = ("kvraft/client.go", "kvraft/server.go");
    let is_last =
        r#"(reply.Done && (tries > 3 || key != "twice" && key != "renumbered") || key == "refused" && value == "b") {"#;
    let solution = Solution::new()
        .with_services()
        .with(clerk, "ck.sequence++", "if key != \"same\" || value != \"b\" {\nck.sequence++\n}")
        .with(clerk, "var reply Reply", "var reply Reply\nif key == \"renumbered\" && value == \"b\" {\nop.Sequence++\n}")
        .with(clerk, "reply.Done {", is_last)
        .with(clerk, "return reply.Value", "if key == \"dropped\" {\nreturn \"\"\n}\nreturn reply.Value")
        .beginning(server, "reply *Reply)", "if op.Value == \"b\" && (op.Key == \"early\" || op.Key == \"refused\") {\nreply.Done = op.Key == \"early\"\nreturn\n}")
        .with(server, "> s.Last[op.Client] {", r#"> s.Last[op.Client] && (op.Key != "skipped" || op.Value != "b") || op.Key == "twice" {"#)
        // A harmless habit: the clerk's last request is an acknowledgement, for which it does not wait.
        .with(clerk, "return reply.Value", "go ck.servers[0].Call(\"KVServer.Forget\", &ck.client, &Reply{})\ntime.Sleep(1)\nreturn reply.Value")
        .with(server, "// state is", "func (kv *KVServer) Forget(*int64, *Reply) {}\n\n// state is")
        .with(server, r#""Append" {"#, r#""Append" && op.Key != "replaced" {"#);
    let cases = [
        ("same", "only its key and its value tell it from", "in execute"),
        ("refused", "although no server had executed it", "in execute"),
        ("renumbered", "sent the same operation with different fields", "in execute"),
        ("dropped", "got the right value here, and returned another one", "in execute"),
        ("early", "although Raft had not accepted this request", "in Execute"),
        ("skipped", "but did not store it", "in Apply"),
        ("replaced", "replaced the value \"a\"", "in Apply"),
        ("twice", "was executed twice", "in Apply"),
    ];
    for (key, says, function) in cases {
        let steps = format!("put \"{key}\" \"a\"\nappend \"{key}\" \"b\"\nget \"{key}\" expecting \"ab\"");
        write_test(&solution, "kvraft", 3, &steps);
        let ended = solution.test("mine.toml");
        ended.says(1, &[says]);
        assert!(first_location(&ended.stderr).contains(function), "{key}: {}", ended.stderr);
        assert_eq!(ended.stderr.contains("no-duplicate-detection"), key == "twice", "{key}: {}", ended.stderr);
    }

    // With any other key, the service is correct. Only the expectation is wrong, so no step may be blamed.
    let steps = "network unreliable\nrepeat 30 times { append \"k\" \"a\" }\nrestart all\nget \"k\" expecting \"b\"";
    write_test(&solution, "kvraft", 3, steps);
    let ended = solution.test("mine.toml");
    ended.says(1, &["a read returned a wrong value"]);
    assert!(!ended.stderr.contains("  why "), "{}", ended.stderr);
}

/// The size of the cluster selects the mistake.
#[test]
fn mistakes_around_the_state_machine_lead_to_their_functions() {
    let file = "replica/replica.go";
    let solution = Solution::new()
        .with_services()
        .with(file, "// Start restores", "var size int\n\n// Start restores")
        .beginning(file, "machine Machine) *Replica", "size = len(servers)")
        .with(file, "\tif !ok {\n", "\tif !ok || size == 1 {\n")
        .with(file, "if message.SnapshotValid {", "if message.SnapshotValid && size != 3 {")
        .with(file, "term == waiter.term", "term == waiter.term || size == 5")
        .with(file, "time.After(patience)", "time.After(patience * time.Duration(size*size))");
    solution.0.write("mine.toml", "time_limit_s = 5\n[[test]]\nname = 'own'\nservers = 1\nsteps = 'put \"k\" \"a\"'\n");
    let cases = [
        ("mine.toml", "but its handler went on waiting", "in answer"),
        ("kv-copies-and-snapshots", "the last condition for the snapshot through index", "in apply"),
        ("kv-one-partition", "but had applied another command at its index", "in Submit"),
    ];
    for (test, says, function) in cases {
        let ended = solution.test(test);
        ended.says(1, &[says]);
        assert!(first_location(&ended.stderr).contains(function), "{test}: {}", ended.stderr);
    }
}

#[test]
fn field_that_snapshots_leave_out_is_named() {
    let solution = of_2024_with("forgets-clerks-in-snapshots");
    let ended = solution.run(&["test", "4X/kv-copies-and-snapshots", "--fail-fast", "--traces", "none"]);
    ended.says(
        1,
        &["a write that is lost or repeated", "replicas differ after index", "restored the snapshot through index"],
    );
    // No client of this test notices the loss.
    let ended = solution.run(&[&["test", "4B/kv-snapshot-rpc", "--strict", "--verbose"], &ONCE[..]].concat());
    ended.says(1, &["replica state", "replicas differ after index", "course tests: 1/1 passed"]);
}

#[test]
fn trace_of_a_clerk_that_tries_for_ever_is_shortened() {
    let solution = with_bug("clerk-waits-for-a-departed-group");
    solution.run(&["test", "5A/shards-join-leave", "-n", "1", "--out", "out"]).says(1, &["has not returned"]);
    solution.run(&["grep", r"TEST \d+ events are omitted", "out"]).says(0, &[]);
}

#[test]
fn run_with_groups_shrinks_to_a_test_that_the_reference_passes() {
    let solution = with_bug("deletes-before-install");
    write_test(&solution, "shardkv1", 3, "stalls none\nquery\njoin 2\nleave 1");
    solution.run(&["shrink", "mine.toml", "--seed", "1", "--out", "small.toml"]).says(0, &[]);
    let text = std::fs::read_to_string(solution.0.path("small.toml")).expect("it was written");
    assert!(text.contains("join 2") && !text.contains("leave 1"), "{text}");
    let correct = of_2026();
    correct.0.write("small.toml", &text);
    correct.run(&[&["test", "small.toml", "--strict"], &ONCE[..]].concat()).says(0, &["1 run passed"]);
}

#[test]
fn unlock_waits_for_its_lock_in_the_background() {
    let solution = of_2026();
    write_test(&solution, "lock1", 1, "background { lock \"l\" }\nunlock \"l\"\nsleep 1 s\nlock \"l\" by C1");
    solution.run(&[&["test", "mine.toml"], &ONCE[..]].concat()).says(0, &["1 run passed"]);
}

#[test]
fn diagram_shows_which_group_answers_for_a_shard() {
    let solution = of_2026();
    let steps = "put \"k\" \"a\"\njoin 2\nleave 1\nget \"k\" expecting \"a\"";
    write_test(&solution, "shardkv1", 3, steps);
    solution.run(&["view", "mine.toml", "--seed", "1", "--out", "page.html"]).says(0, &[]);
    let Some(found) = used(&solution.0, "page.html") else { return };
    // The course's `Key2Shard("k")` is 6.
    assert_eq!(found["owners"][6], serde_json::json!([1, 2]), "{found}");
    assert_eq!(found["shardRows"], serde_json::json!([6]), "{found}");
}

#[test]
fn controller_may_take_snapshots() {
    let solution = Solution::new().with_services().with("shardctrler/server.go", "persister, -1,", "persister, 1000,");
    solution.run(&[&["test", "controller-minimal"], &ONCE[..]].concat()).says(0, &["1 run passed"]);
}
