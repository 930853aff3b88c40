//! Scenarios that users write as text, as they play them.

use crate::common::{Bench, Ended};

/// Returns a lab file with one test of five servers.
fn file(name: &str, steps: &str) -> String {
    format!("[[test]]\nname = \"{name}\"\nservers = 5\nsteps = \"\"\"\n{steps}\n\"\"\"\n")
}

/// Plays one test with these steps a few times.
fn play(steps: &str, more: &[&str]) -> Ended {
    let bench = Bench::new();
    bench.write("mine.toml", &file("own", steps));
    bench.run(&[&["test", "mine.toml", "--traces", "none", "--message-format", "json"], more].concat())
}

/// Returns the digest of each run, by iteration.
fn digests(ended: &Ended) -> Vec<String> {
    let mut runs = ended.json_of("run");
    runs.sort_by_key(|run| run["iteration"].as_u64());
    runs.iter().map(|run| run["digest"].as_str().expect("every run has one").to_owned()).collect()
}

#[test]
fn example_in_the_guide_works() {
    let bench = Bench::new();
    let guide = bench.run(&["explain", "steps"]);
    let example: Vec<&str> = guide
        .text()
        .lines()
        .skip_while(|line| !line.contains("[[test]]"))
        .take_while(|line| !line.is_empty())
        .collect();
    bench.write("mine.toml", &example.join("\n"));
    let ended = bench.run(&["test", "mine.toml", "-n", "20", "--message-format", "json"]);
    ended.says(0, &["mine/old-leader-comes-back", "20 runs passed", "tests: 20/20 passed"]);
    bench.run(&["list", "mine.toml"]).says(0, &[]);
    assert!(bench.run(&["list", "mine.toml"]).text().contains("mine/old-leader-comes-back"));

    let run = &ended.json_of("run")[0];
    let (seed, digest) = (run["seed"].as_str().expect("it has one"), run["digest"].as_str().expect("it has one"));
    let again = bench.run(&["replay", "mine.toml", "--seed", seed]);
    again.says(0, &[&format!("digest {digest}")]);
    assert!(again.text().contains(" TEST line 8: start \"b\" on old\n"), "{}", again.text());
}

#[test]
fn failure_names_its_step_and_replay_command() {
    let bench = Bench::new();
    bench.write("my tests.toml", &file("own", "one \"a\"\nsleep 0 to 900 ms\nexpect \"b\" at index 1"));
    let ended = bench.run(&["test", "my tests.toml", "-n", "2", "--message-format", "json"]);
    let evidence = ["\"a\" was applied at index 1; expected \"b\"", "`expect \"b\" at index 1` (line 7 of"];
    ended.says(1, &["Seen in my-tests/own", evidence[0], evidence[1]]);
    for run in ended.json_of("run") {
        let failure = &run["failure"];
        let again = bench.shell(failure["replay"].as_str().expect("there is a command"));
        let at = failure["at_us"]
            .as_u64()
            .map_or_else(String::new, |at| format!("{:03}.{:06}", at / 1_000_000, at % 1_000_000));
        again.says(1, &["Seen in my-tests/own", evidence[0], evidence[1], &at]);
    }
    bench.run(&["test", "--failed", "--traces", "none"]).says(1, &["2 runs failed", "Seen in my-tests/own"]);
}

#[test]
fn formatting_of_the_file_does_not_change_runs() {
    let steps = "one\neither { crash leader } or { disconnect leader } or { pause leader }\nsleep 1 to 3 s\nheal\none";
    let ended = play(steps, &["-n", "30", "--check-determinism"]);
    ended.says(0, &["30 runs passed"]);
    let first = digests(&ended);
    assert_eq!(digests(&play(steps, &["-n", "30", "-j", "1"])), first);
    let commented = steps.replace('\n', "  # and\n\n  ").replace("heal", "with chance 1 in 2 { }\n heal");
    assert_eq!(digests(&play(&commented, &["-n", "30"])), first, "choices have their own random stream");
    assert_ne!(digests(&play(&steps.replace("pause", "restart"), &["-n", "30"])), first);
}

/// Scenarios with faults of every kind. Correct implementations pass them.
const FAULTS: [&str; 13] = [
    "repeat 4 times {
       delay the next RequestVote request by 1 to 9 s
       delay the reply to the 2nd AppendEntries request by 1 to 9 s
       duplicate the 3rd request after 0 to 3 s
       lose the 4th request
       lose the reply to the 5th request
       restart leader
       one
     }
     sleep 12 s
     one",
    "slow services to 1 s
     start 30 commands on leader
     sleep 35 s
     slow services to 0 ms
     one",
    "repeat 20 times {
       either { crash a server } or { disconnect a server } or { pause a server } or { resume all } or { restart a server }
       start 0 to 4 commands on all
       sleep 0 to 700 ms
     }
     heal
     one",
    "repeat 4 times {
       lose next 3 replies as some
       hold AppendEntries requests to a follower as held
       start 3 commands on leader
       sleep 10 to 900 ms
       release first of held
       sleep 50 ms
     }
     heal
     one",
    "copy requests as copies
     repeat 4 times {
       one
       restart leader
       release copies
     }
     end copies
     one",
    "duplicate 300 of 1000 requests
     delay 100 of 1000 requests as slow
     network unreliable
     repeat 5 times { one }
     end slow
     heal
     one",
    "repeat 3 times {
       crash 2 followers after its next AppendEntries reply
       one on 3 servers
       sleep 1 s
       heal
       one
     }",
    "repeat 3 times {
       crash 2 followers before its 2nd save
       one on 3 servers
       heal
     }
     one",
    "repeat 3 times {
       let old = leader
       partition old, old + 1 from all but old, old + 1 as halves
       start \"x\" on old
       one \"y\" on 3 servers
       end halves
       expect a leader
     }
     one",
    "let old = leader
     cut requests from old as silent
     let second = new leader
     crash second
     end silent
     restart second
     one",
    "repeat 3 times {
       elect leader + 1
       one
     }
     network reordering
     repeat 5 times { one }
     network reliable
     one",
    "background {
       repeat 20 times { one on 1 server }
     }
     repeat 3 times {
       disconnect a follower
       sleep 300 ms
       connect all
     }
     wait for background within 60 s
     one",
    // These steps make little sense, but do no harm.
    "resume all
     connect all
     restart all
     crash S1, S1
     disconnect S1
     pause S1
     resume S1
     start 7 on all but leader
     restart S1
     one",
];

#[test]
fn correct_implementation_passes_despite_faults() {
    for steps in FAULTS {
        let ended = play(steps, &["-n", "20"]);
        assert_eq!(ended.code, Some(0), "{steps}\n{}", ended.stderr);
    }
}

#[test]
fn clients_use_the_key_value_service() {
    let steps = r#"
        put "k" "a"
        let old = leader
        client C1 reaches old
        get "k" expecting "a" by C1
        partition old from all but old as cut
        background { append "k" "c" by C1 }
        append "k" "b" within 10 s
        get "k" expecting "ab" by C2
        end cut
        client C1 reaches all
        wait for background within 20 s
        get "k" expecting "abc"
    "#;
    play(steps, &["-n", "20"]).says(0, &["20 runs passed"]);
    // `reaches` also applies to a client that has used other servers before.
    let ended = play("put \"k\" \"a\"\nclient C0 reaches S0\ncrash S0\nput \"k\" \"b\" within 3 s", &["-n", "1"]);
    ended.says(1, &["did not end in time", "C0's Put(\"k\")", "has not returned"]);
    let ended = play("put \"k\" \"a\"\nget \"k\" expecting \"b\"", &["-n", "1"]);
    ended.says(1, &["C0 read \"a\" of key \"k\"; it must be \"b\""]);
    let ended = play("crash all\nput \"k\" \"a\" within 2 s", &["-n", "1"]);
    ended.says(1, &["did not end in time", "C0's Put(\"k\"), called at 000.000000, has not returned"]);
}

#[test]
fn failures_in_the_background_end_the_test() {
    let ended = play("background {\n one 1\n expect 2 at index 1\n}\nrepeat 50 times { sleep 1 s }", &["-n", "1"]);
    ended.says(1, &["1 was applied at index 1; expected 2", "`expect 2 at index 1` (line 7 of"]);
    assert!(ended.json_of("run")[0]["virtual_time_us"].as_u64().expect("it has one") < 3_000_000);
    let ended = play("background { sleep 30 s }\nwait for background within 2 s", &["-n", "1"]);
    ended.says(1, &["did not end in time", "have not ended 2s later"]);
}

#[test]
fn mistakes_are_shown_with_file_line_and_column() {
    let bench = Bench::new();
    let good = file("own", "one");
    for (text, said) in [
        (
            file("own", "one\n  disconect S1"),
            "mine.toml:6:3: `disconect` is not possible here; did you mean `disconnect`?",
        ),
        (file("own", "one on 6 servers"), "mine.toml:5:8: this test has only 5 servers"),
        (file("own", "# nothing"), "mine.toml:4: key `steps`: there are no test steps"),
        (good.replace("steps =", "stesp ="), "mine.toml:4: in `stesp = \"\"\"`: unknown field `stesp`"),
        (good.replace("steps = \"\"\"\none\n\"\"\"\n", ""), "a test has either `steps` or the name of a `scenario`"),
        (format!("{good}scenario = \"backup\"\n"), "a test has either `steps` or the name of a `scenario`"),
        (format!("{good}{good}"), "mine.toml:8: key `name`: there is already a test called `own`"),
        (format!("{good}parameters = {{ x = 1 }}\n"), "there is no parameter `x`; `own` takes none"),
        (
            good.replace("steps = \"\"\"\none\n\"\"\"", "steps = \"one \\\"a\\\" x\""),
            "mine.toml:4:20: `x` is not possible",
        ),
        (good.replace("one", "one \\u0000"), "mine.toml:5:5: `\\0` is not allowed here"),
        ("#".repeat(300_000), "mine.toml is larger than 256 KiB"),
    ] {
        bench.write("mine.toml", &text);
        bench.run(&["test", "mine.toml"]).says(2, &[said]);
    }
    bench.run(&["test", "no.toml"]).says(2, &["cannot read the lab file no.toml"]);
    bench.write("mine.toml", &good);
    bench.run(&["test", "mine.toml", "owm"]).says(2, &["there is no part or test `owm`; did you mean `own`"]);
    bench.run(&["test", "mine.toml", "own", "-n", "1"]).says(0, &["1 run passed"]);
}

#[test]
fn programs_can_add_scenarios_in_rust() {
    let bench = Bench::variant("plain");
    let play = |scenario: &str| {
        let test = format!("[[test]]\nname = \"own\"\nservers = 3\nscenario = \"{scenario}\"\n");
        bench.write("own.toml", &(test + "parameters = { rounds = 5 }\n"));
        bench.run(&["test", "own.toml", "-n", "1", "--traces", "none", "--message-format", "json"])
    };
    let passed = play("mine");
    passed.says(0, &[]);
    assert_eq!(passed.json_of("run")[0]["ops"], 5);

    let failed = play("impatient");
    failed.says(1, &["quick election", "no leader after 5 ms"]);
    assert_eq!(failed.json_of("run")[0]["failure"]["evidence"][0], "no leader after 5 ms");
}

#[test]
fn steps_can_use_the_shard_controller_and_check_indices() {
    let steps =
        "join 1, 2\nclient C1 reaches all\nleave 1 by C1\nmove shard 3 to 2\ncrash leader\nquery\nquery 1 by C1";
    play(steps, &["-n", "20"]).says(0, &["20 runs passed"]);
    play("one 7\none 8 at index 2", &["-n", "20"]).says(0, &["20 runs passed"]);
    play("one 7\none 8 at index 3", &["-n", "1"]).says(1, &["got the wrong index", "expected 3"]);
}

/// Plays steps with three servers and a latency of 50 µs. Returns the trace.
fn trace(steps: &str, more: &[&str]) -> String {
    let bench = Bench::new();
    let settings = "servers = 3\nlatency_us = [50, 50]\nsnapshots = true";
    bench.write("mine.toml", &file("own", steps).replace("servers = 5", settings));
    let ended = bench.run(&[&["replay", "mine.toml", "--seed", "1"], more].concat());
    ended.says(0, &[]);
    ended.text().to_owned()
}

/// Returns the microseconds from the first request of a trace to each line that contains `text`.
fn times(trace: &str, text: &str) -> Vec<u64> {
    let all = |text: &str| -> Vec<u64> {
        let lines = trace.lines().filter(|line| line.contains(text));
        lines.map(|line| line[..10].replace('.', "").parse().expect("it is an instant")).collect()
    };
    all(text).iter().map(|at| at - all("#1 ")[0]).collect()
}

#[test]
fn mishaps_affect_only_their_message() {
    for (step, line, expected) in [
        ("lose the 2nd request", "#2 request lost", &[50][..]),
        ("lose the reply to the 2nd request", "#2 reply lost", &[50]),
        ("delay the 2nd request by 7 ms", "#2 delivered", &[7_050]),
        ("delay the reply to the 2nd request by 7 ms", "#2 reply delivered", &[7_100]),
        ("duplicate the 2nd request after 7 ms", "#2 delivered", &[50, 7_050]),
    ] {
        let trace = trace(&format!("{step}\nsleep 1 s"), &[]);
        assert_eq!(times(&trace, line), expected, "{trace}");
        assert_eq!([times(&trace, "#1 reply delivered"), times(&trace, "#3 reply delivered")], [[100], [200]]);
        let last = trace.lines().rfind(|line| line.contains("TEST network"));
        assert!(last.is_some_and(|line| line.ends_with("network reliable") && line < "001"), "the fault ends: {trace}");
    }
}

#[test]
fn kept_messages_can_be_released_in_any_order() {
    let trace = trace("hold requests as held\nsleep 1 s\nclose held\nrelease 2nd of held\none", &[]);
    assert!(trace.contains("#2 delivered") && !trace.contains("#1 delivered"), "{trace}");
}

#[test]
fn services_can_be_slow_and_keep_their_log() {
    let trace = trace("stop snapshots on S1\nslow services to 5 ms\nstart 12 commands on leader\nsleep 1 s", &[]);
    assert!(trace.contains("S0.1 T1 service took") && !trace.contains("S1.1 T1 service took"), "{trace}");
    let applied = times(&trace, "S1.1 T1 applied index");
    assert!(applied[11] - applied[0] > 5_000, "{applied:?}");
}

#[test]
fn states_only_add_lines_to_a_trace() {
    let (plain, full) = (trace("one", &[]), trace("one", &["--states"]));
    assert!(full.contains("next 2 match 1") && full.contains("on disk: term=1 vote=S"), "{full}");
    let others = full.lines().filter(|line| !line.contains(" state of S") && !line.contains(" on disk: "));
    assert!(others.eq(plain.lines()), "{full}");
}

#[test]
fn operations_of_a_busy_client_keep_their_order() {
    let appends =
        ["a", "b", "c", "d"].map(|value| format!("background {{ append \"k\" \"{value}\" }}\nsleep 100 us\n"));
    play(&format!("{}get \"k\" expecting \"abcd\"", appends.concat()), &["-n", "20"]).says(0, &["20 runs passed"]);
}

#[test]
fn operation_that_times_out_while_it_waits_does_not_block_others() {
    let steps = "background { get \"k\" }\nsleep 1 ms\nbackground { get \"k\" within 5 ms }\nsleep 1 ms\nget \"k\"";
    play(steps, &["-n", "1", "-v"]).says(1, &["completion at 000.006000"]);
}

#[test]
fn trace_tells_faults_of_servers_from_those_of_the_network() {
    let trace = trace("slow clock on S1 by 1 ms\nlose the 2nd request\nsleep 1 s", &[]);
    let lines = trace.lines().skip_while(|line| !line.ends_with("scenario begins"));
    let texts = lines.filter_map(|line| Some(line.split_once(" TEST ")?.1));
    let faults: Vec<&str> = texts.filter(|text| text.starts_with("fault on") || text.starts_with("network")).collect();
    assert_eq!(
        faults,
        ["fault on S1 begins: slow clock", "network unreliable", "network reliable", "fault on S1 ends: slow clock"]
    );
}
