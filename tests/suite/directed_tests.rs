//! The directed tests of parts 2X and 3X reach the situations that they are for. They cannot force a Raft into a
//! situation. Without this check, a test that never reaches its situation would always pass, and the error would go
//! unnoticed.

use regex::Regex;

use crate::common::Bench;

const RUNS: u64 = 40;

/// Each row has a test, a pattern for its [`story`], and the minimum number of runs that must match. `crash` is a
/// crash at a save or a message. `crashed` is a crash by the scenario itself, which only acts at whole milliseconds.
const SITUATIONS: [(&str, &str, u64); 25] = [
    (
        "vote-after-restart",
        r"lets go S\d -> S\d RequestVote#\d+; (keeps[^;]*; )*crash; (keeps[^;]*; )*start; lets go S\d -> S\d RequestVote",
        RUNS,
    ),
    (
        "term-after-restart",
        r"AppendEntries replies from S\d; (keeps[^;]*; )*crash; (keeps[^;]*; )*start; lets go S\d -> S\d Append",
        20,
    ),
    (
        "term-after-restart",
        r"replies from S\d to S\d; (keeps[^;]*; )*crash; (keeps[^;]*; )*start; lets go S\d -> S\d Append",
        30,
    ),
    ("crash-at-saves", r"will crash Before its save.*crash", RUNS),
    ("crash-at-saves", r"will crash After its save.*crash", RUNS),
    ("crash-at-saves", r"Tripwire at \d of requests from S\d; crash", 35),
    ("crash-at-saves-snapshots", r"Tripwire at \d of replies from S\d; crash", 35),
    ("deposed-one-way", r"lets go S\d -> S\d AppendEntries.*lets go S\d -> S\d reply to AppendEntries", RUNS),
    ("pauses", r"pause; resume", RUNS),
    ("tails-and-heartbeats", r"keeps S\d -> S\d AppendEntries.*resume", 25),
    ("late-messages", r"lets go S\d -> S\d AppendEntries", RUNS),
    ("late-messages", r"lets go S\d -> S\d InstallSnapshot", 25),
    ("late-messages", r"lets go S\d -> S\d RequestVote", RUNS),
    ("late-messages", r"lets go S\d -> S\d reply", 20),
    ("stale-replies", r"keeps S\d -> S\d reply to AppendEntries.*resume.*lets go S\d -> S\d reply", 12),
    ("slow-snapshots", r"keeps S\d -> S\d InstallSnapshot.*lets go S\d -> S\d InstallSnapshot", 35),
    ("late-snapshot", r"lets go S\d -> S\d InstallSnapshot#\d+; crashed; start", 30),
    ("swarm-5", r"pause.*resume", 10),
    ("swarm-5", r"will crash.*crash", 10),
    ("kv-late-copies", r"lets go C\d -> S\d ClientRequest", RUNS),
    ("kv-copies-and-snapshots", r"pause; pause; resume; resume; (lets go[^;]*; )*lets go C\d+ -> S\d", 30),
    ("kv-copies-and-snapshots", r"(crash(ed)?; ){3}start; .*lets go C\d+ -> S\d", RUNS),
    ("kv-deposed-reads", r"pause; resume", RUNS),
    ("kv-new-leader-reads", r"crash(ed)?; start; aims at S\d: last commit unknown, then cut off", RUNS),
    ("kv-swarm", r"lets go C\d -> S\d ClientRequest", 30),
];

/// Returns what a scenario reports and does to servers, from the lines of the tester in a trace.
fn story(trace: &str) -> String {
    let of_server = Regex::new(r"^(crash|start|pause|resume) S\d+(\.\d+)?$").unwrap();
    let of_others = Regex::new(r"^(C\d+ |connect [SC]|disconnect [SC]|network |fault on |line \d+: )").unwrap();
    let mut story = String::new();
    for (time, text) in trace.lines().filter_map(|line| line.split_once(" TEST ")) {
        match of_server.captures(text) {
            Some(found) if &found[1] == "crash" && time.ends_with("000") => story += "crashed",
            Some(found) => story += &found[1],
            None if of_others.is_match(text) => continue,
            None => story += text,
        }
        story += "; ";
    }
    story
}

fn stories(test: &str) -> Vec<String> {
    let bench = Bench::reference();
    bench.run(&["test", test, "-n", &RUNS.to_string(), "-j", "1", "--traces", "all", "--out", "out"]).says(0, &[]);
    let read = |name: &String| {
        let trace = zstd::decode_all(std::fs::File::open(bench.path("out").join(name)).unwrap()).unwrap();
        story(&String::from_utf8(trace).unwrap())
    };
    bench.traces("out").iter().map(read).collect()
}

#[test]
#[ignore = "slow"]
fn directed_tests_reach_their_situations() {
    let mut missed = Vec::new();
    for rows in SITUATIONS.chunk_by(|one, next| one.0 == next.0) {
        let stories = stories(rows[0].0);
        for (name, situation, wanted) in rows {
            let situation = Regex::new(situation).expect("a valid pattern");
            let met = stories.iter().filter(|story| situation.is_match(story)).count() as u64;
            if met < *wanted {
                missed.push(format!("{name}: {situation} in {met} of {RUNS} runs, {wanted} were expected"));
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}
