//! `raftlab` builds and tests a crate with the Raft of `tests/fixtures/ticker`.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use crossbeam::channel::{self, Receiver};
use regex::Regex;
use saphyr::{LoadableYamlNode as _, Yaml};

use crate::common::Ended;
use crate::common::three_uses::{COMMIT, Edit, OwnRaft};
use crate::crates::Crate;

pub(super) const RAFT: &str = "src/raft.rs";
const WINS: &str = "st.role = Role::Leader;";
pub(super) const FAST_HEARTBEATS: Edit = [RAFT, "HEARTBEAT_MS: u64 = 110", "HEARTBEAT_MS: u64 = 40"];
const DOES_NOT_COMPILE: Edit = [RAFT, WINS, "st.role = Role::King;"];

/// Followers refuse all requests after the first commit, and the leader repeats them at once.
const STORM: [Edit; 2] = [
    [
        RAFT,
        "if args.prev_log_index > st.last_index()",
        "if args.leader_commit > 0 || args.prev_log_index > st.last_index()",
    ],
    [RAFT, " || args.prev_log_index <= st.match_index[p]", ""],
];

pub(super) fn ticker(name: &'static str) -> Crate {
    with_ticker(Crate::new(name, &[]))
}

pub(super) fn with_ticker(own: Crate) -> Crate {
    own.types("mv src ../skeleton && mkdir src && cp ../skeleton/prints.rs src").says(0, &[]);
    fs::write(own.path(RAFT), include_str!("../../fixtures/ticker/raft.rs")).unwrap();
    fs::write(own.path("src/main.rs"), include_str!("../../fixtures/ticker/ticker.rs")).unwrap();
    edit(&own, ["src/main.rs", "mod raft;", "#[macro_use] mod prints; mod raft;"]);
    own
}

pub(super) fn edit(own: &Crate, [file, old, new]: [&str; 3]) {
    let text = fs::read_to_string(own.path(file)).unwrap();
    assert!(text.contains(old), "{file} lacks {old}");
    fs::write(own.path(file), text.replace(old, new)).unwrap();
}

pub(super) fn undo(own: &Crate, [file, old, new]: Edit) {
    edit(own, [file, new, old]);
}

/// A command that runs until Ctrl-C.
struct Running {
    child: Child,
    stderr: Receiver<String>,
}

impl Running {
    fn start(own: &Crate, arguments: &str) -> Running {
        let mut child = own.shell(&format!("exec raftlab {arguments}")).stderr(Stdio::piped()).spawn().unwrap();
        let lines = BufReader::new(child.stderr.take().unwrap()).lines();
        let (sender, stderr) = channel::unbounded();
        std::thread::spawn(move || lines.map_while(Result::ok).try_for_each(|line| sender.send(line)));
        Running { child, stderr }
    }

    fn wait_for(&self, text: &str) {
        let mut seen = String::new();
        while !seen.contains(text) {
            let line = self.stderr.recv_timeout(Duration::from_secs(600));
            seen += &(line.unwrap_or_else(|_| panic!("{text:?} is not in:\n{seen}")) + "\n");
        }
    }

    fn interrupt(mut self) -> Ended {
        assert!(Command::new("kill").args(["-INT", &self.child.id().to_string()]).status().unwrap().success());
        let stderr = Vec::from_iter(&self.stderr).join("\n");
        Ended { code: self.child.wait().unwrap().code(), stdout: vec![], stderr }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
    }
}

#[test]
#[ignore = "builds a crate"]
fn three_main_uses_work() {
    let own = ticker("three-uses");
    let raft = OwnRaft {
        folder: own.path(""),
        shell: &|line| own.types(line),
        fast_heartbeats: FAST_HEARTBEATS,
        slow_reelection: [RAFT, "random(ELECTION_TIMEOUT_MS)", "random(ELECTION_TIMEOUT_MS) + 6_000 * st.current_term"],
        print: [RAFT, WINS, "st.role = Role::Leader; println!(\"I have won\");"],
        erase: ("rm -r src && cp -r ../skeleton src", 1, "not written yet"),
    };
    raft.check();
    let unwritten = "not compared with main: each run ends at code that is not written yet";
    let gate = "gate re-election -n 1 --against main";
    own.raftlab(gate).says(1, &[unwritten]);
    let empty_slice = own.raftlab(&format!("{gate} --partition slice:2/2"));
    assert!(!empty_slice.stderr.contains(unwritten), "{}", empty_slice.stderr);
}

#[test]
#[ignore = "builds a crate"]
fn only_a_solution_that_has_passed_gives_exit_code_0() {
    let own = ticker("exit-codes");
    let test = "cd src && raftlab test initial-election -n 1 --junit report.xml";
    let passed = own.types(test);
    passed.says(0, &["building the crate exit-codes", "tested ticker"]);
    assert!(own.path("src/report.xml").is_file() && passed.stdout.is_empty());

    edit(&own, DOES_NOT_COMPILE);
    for options in ["", "--quiet"] {
        own.types(&format!("{test} {options}")).says(2, &["does not compile", "Role::King"]);
    }
    undo(&own, DOES_NOT_COMPILE);
    edit(&own, FAST_HEARTBEATS);
    fs::write(own.path("src/main.rs"), "mod raft; fn main() { let _ = raftlab::cli::main(\"x\", raft::make); }")
        .unwrap();
    own.types(test).says(1, &["too many heartbeats", " raftlab replay 2A/initial-election"]);
    fs::write(own.path("src/main.rs"), "fn main() {}").unwrap();
    own.types(test).says(2, &["lacks raftlab's commands"]);
}

#[test]
#[ignore = "builds a crate"]
fn prints_reach_the_trace_and_change_neither_the_run_nor_json() {
    let own = ticker("prints");
    let test = |options: &str| own.raftlab(&format!("test initial-election -n 2 --message-format json {options}"));
    let digest = |ended: &Ended| ended.json_of("summary")[0]["digest"].clone();
    let original = digest(&test(""));
    let has_prints = || {
        for options in ["--traces none", ""] {
            let ended = test(options);
            assert!(digest(&ended) == original && !ended.stderr.contains("MINE"), "{}", ended.stderr);
        }
        let found = own.raftlab("replay initial-election --iteration 1 --only info");
        let texts = Regex::new(r"(?m)^\d{3}\.\d{6} INFO S\d\.1 T1 |:\d+").unwrap().replace_all(found.text(), "");
        assert_eq!(texts, "[./src/raft.rs] Role::Leader = Leader\nMINE ()\nMINE 2\nMINE 3\nMINE 4\n");
    };
    // Without the effect of the argument, nobody would lead.
    let prints =
        r#"println!("MINE {:?}", { st.role = dbg!(Role::Leader) }); eprintln!("MINE 2\nMINE 3"); print!("MINE 4");"#;
    edit(&own, [RAFT, WINS, prints]);
    has_prints();

    edit(&own, ["src/main.rs", "#[macro_use] mod prints; ", ""]);
    edit(&own, ["src/main.rs", "raftlab::cli::", "println!(\"before the runs\"); raftlab::cli::"]);
    let older = test("");
    older.says(0, &["MINE 4", "traces lack your prints, such as that at src/raft.rs:", "add this line to src/main.rs"]);
    assert_eq!(digest(&older), original);
    let line = older.stderr.lines().find(|line| line.contains("macro_rules!")).unwrap();
    edit(&own, ["src/main.rs", "mod raft;", &format!("{line}\nmod raft;")]);
    has_prints();
}

#[test]
#[ignore = "builds a crate"]
fn check_ends_a_storm_and_ctrl_c_keeps_its_findings() {
    let own = ticker("storm");
    for mistake in STORM {
        edit(&own, mistake);
    }
    let checked = own.raftlab("check persist1 -n 1 --verdict-only --traces none --message-format json");
    checked.says(1, &[]);
    let run = &checked.json_of("run")[0];
    assert!(run["rpcs"].as_u64().unwrap() < 2_000 && run["checks_met"].is_null(), "{run}");
    own.types(&format!("{} --only lead", run["failure"]["replay"].as_str().unwrap())).says(1, &[]);

    let rule = run["failure"]["rule"].as_str().unwrap();
    let signal = "if self.ctx.now().as_micros() > 1_200_000 { std::eprintln!(\"STORMING\"); } st.heartbeat_deadline =";
    edit(&own, [RAFT, "st.heartbeat_deadline =", signal]);
    for _ in 0..2 {
        let running =
            Running::start(&own, "test persist1 -n 1 --out runs --resume --verbose --save-baseline base.json");
        running.wait_for("STORMING");
        running.interrupt().says(130, &[rule, "Unfinished after", "base.json is not written"]);
        assert_eq!(fs::read(own.path("runs/results.jsonl")).unwrap(), b"");
    }
    own.raftlab("report runs --markdown page.md").says(0, &[]);
    assert!(fs::read_to_string(own.path("page.md")).unwrap().contains(rule));
}

#[test]
#[ignore = "builds a crate"]
fn watch_follows_the_saves() {
    let own = ticker("watched");
    edit(&own, DOES_NOT_COMPILE);
    let watch = Running::start(&own, "watch initial-election -j 1");
    watch.wait_for("waiting for the next save");
    edit(&own, FAST_HEARTBEATS);
    undo(&own, DOES_NOT_COMPILE);
    watch.wait_for("raftlab replay 2A/initial-election");
    undo(&own, FAST_HEARTBEATS);
    watch.wait_for("Fixed: too many heartbeats");
    fs::remove_file(own.path("Cargo.toml")).unwrap();
    watch.wait_for("no longer has a solution");
    watch.interrupt().says(130, &[]);
}

/// Returns the commands of the crate's workflow, with the variables of a push to the default branch.
fn workflow_of(own: &Crate) -> String {
    let text = fs::read_to_string(own.path(".github/workflows/gate.yml")).unwrap();
    let workflow = &Yaml::load_from_str(&text).unwrap()[0];
    let mut script =
        "FOLDER=. PARTS='initial-election -n 2' GITHUB_EVENT_NAME=push; gh() { :; }; rustup() { :; }\n".to_owned();
    script += "RUNNER_TEMP=$(mktemp -d ../run-XXXX); GITHUB_OUTPUT=$RUNNER_TEMP/output GITHUB_ENV=$RUNNER_TEMP/env\n";
    let steps = workflow["jobs"]["gate"]["steps"].as_sequence().unwrap();
    for step in steps.iter().filter_map(|step| step.as_mapping_get("run")?.as_str()) {
        script += &format!("{step}\n. $GITHUB_ENV\n");
    }
    script
}

/// Only this test lets cargo compile raftlab from the manifest of a new crate.
#[test]
#[ignore = "builds a crate"]
fn workflow_only_fails_after_a_regression_and_compiles_raftlab_once() {
    let own = Crate::with_own_libraries("pushed");
    own.raftlab("test initial-election -n 1").says(1, &["not written yet"]);
    let own = with_ticker(own);
    fs::write(own.path("../steps"), workflow_of(&own)).unwrap();
    // Each run of a workflow has a fresh clone, which remembers no earlier gate.
    let push = || own.types(&format!("{COMMIT} && rm -rf .git/raftlab && bash -e ../steps"));
    // The first commit only builds on its author's machine.
    let elsewhere = ["Cargo.toml", env!("CARGO_MANIFEST_DIR"), "/elsewhere"];
    // It also has other code, because the gate compares no version with itself.
    let harmless = [RAFT, WINS, "st.role = Role::Leader; let _has_won = true;"];
    edit(&own, elsewhere);
    edit(&own, harmless);
    own.types(&format!("git init -qb main && {COMMIT}")).says(0, &[]);
    undo(&own, elsewhere);
    undo(&own, harmless);
    push().says(0, &["running the same seeds", "of which 2 are identical"]);

    edit(&own, FAST_HEARTBEATS);
    push().says(1, &["does not show “too many heartbeats” in ", "worse than"]);
    // The old code has neither replaced the new program, nor made cargo take it for that.
    let program = own.target.join("release/pushed");
    for command in [program.to_str().unwrap(), "raftlab"] {
        let ended = own.types(&format!("{command} test initial-election -n 1"));
        ended.says(1, &["too many heartbeats"]);
        assert!(!ended.stderr.contains("first build"), "{}", ended.stderr);
    }

    fs::write(own.path("../rustc"), "#!/bin/sh\necho \"$CARGO_PKG_NAME\" >>\"$0.log\"; exec \"$@\"").unwrap();
    let gate = "chmod +x ../rustc && RUSTC_WRAPPER=$PWD/../rustc raftlab gate initial-election -n 2 --against main";
    own.types(gate).says(0, &["The gate passes, but 1 error remains. Both sides are the same program"]);
    assert_eq!(fs::read_to_string(own.path("../rustc.log")).unwrap().trim(), "pushed");

    undo(&own, FAST_HEARTBEATS);
    for (mistake, reason) in [
        (DOES_NOT_COMPILE, ", which does not compile"),
        ([RAFT, WINS, "std::process::exit(0);"], "crashes, so nothing is compared, and every error fails the gate"),
    ] {
        edit(&own, mistake);
        own.types(COMMIT).says(0, &[]);
        undo(&own, mistake);
        push().says(0, &[reason]);
    }
}
