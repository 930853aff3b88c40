//! `raftlab watch`, the order of a search, and when labs are compiled.

use super::Solution;

const WINS: &str = "rf.role = Leader";
const FORGETS_VOTE: &str = "rf.role, rf.votedFor = Leader, -1";

#[test]
fn search_begins_with_the_last_failure_and_explains_at_once() {
    let solution = Solution::new().with("raft/replication.go", WINS, FORGETS_VOTE);
    let search = ["test", "3A", "--strict", "--until-failure", "-j", "1", "--message-format", "json"];
    let order = |ended: &super::Ended| -> Vec<String> {
        ended.json_of("run").iter().map(|run| format!("{} {}", run["test"], run["iteration"])).collect()
    };
    let first = solution.run(&[&search[..], &["--max-fail", "2"]].concat());
    first.says(1, &[]);
    assert_eq!(first.stderr.matches("--> src/raft/replication.go:").count(), 1, "{}", first.stderr);
    let second = solution.run(&search);
    second.says(1, &["the failed runs of the last campaign come first"]);
    assert!(order(&second).len() == 1 && order(&first).contains(&order(&second)[0]), "{}", second.stderr);
}

#[test]
fn lab_is_compiled_when_its_first_test_is_due() {
    let solution =
        Solution::new().with_services().with("kvraft/server.go", "package kvraft", "package kvraft\nimport \"os\"");
    let ended = solution.run(&["check", "3A/initial-election", "4A/kv-one-key", "-n", "2", "--junit", "r.xml"]);
    let junit = std::fs::read_to_string(solution.0.path("r.xml")).expect("it is written");
    assert_eq!([junit.matches("<error ").count(), junit.matches("<skipped ").count()], [1, 1], "{junit}");
    ended.says(2, &["passed  TestInitialElection3A", "does not compile", "kvraft/server.go:"]);
    ended.says(2, &["1 of 1 test passes", "not run, because the code does not compile"]);
    assert!(!ended.stderr.contains("course tests passed so far"), "{}", ended.stderr);

    let solution = solution.with("raft/replication.go", WINS, FORGETS_VOTE);
    let ended =
        solution.run(&["test", "3X/vote-after-restart", "4A/kv-one-key", "--until-failure", "--strict", "-j", "1"]);
    ended.says(1, &["--> src/raft/replication.go:"]);
    assert!(!ended.stderr.contains("Go key/value service"), "{}", ended.stderr);
}

#[test]
fn watch_refuses_what_no_save_repairs() {
    Solution::new().run(&["watch", "3Z"]).says(2, &["there is no part or test `3Z`"]);
    super::Bench::new().run(&["watch"]).says(2, &["needs a solution"]);
}

#[cfg(target_os = "linux")]
mod terminal {
    use std::io::{Read as _, Write as _};
    use std::process::{Child, Stdio};
    use std::time::Duration;

    use crossbeam::channel::{self, Receiver};

    use super::super::common;
    use super::{FORGETS_VOTE, Solution, WINS};

    /// A program in the terminal of `script`.
    struct Terminal {
        script: Child,
        output: Receiver<u8>,
    }

    impl Terminal {
        fn start(solution: &Solution, arguments: &str) -> Terminal {
            let raftlab = super::super::process(&solution.0, &[]);
            let line = format!("stty rows 50 cols 200; exec '{}' {arguments}", raftlab.get_program().display());
            let mut script = std::process::Command::new("script");
            script.args(["-qec", &line, "/dev/null"]).current_dir(solution.0.path("src"));
            script
                .envs([("TERM", "xterm"), ("SHELL", "/bin/sh"), ("NO_COLOR", "1")])
                .env("XDG_CACHE_HOME", crate::common::go_cache())
                .envs(crate::common::QUICK_COMPILER)
                .env("TMPDIR", solution.0.path("tmp"));
            let mut script = script.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("it is installed");
            let (stdout, (sender, output)) = (script.stdout.take().expect("it is a pipe"), channel::unbounded());
            let mut bytes = std::io::BufReader::new(stdout).bytes().map_while(Result::ok);
            std::thread::spawn(move || bytes.try_for_each(|byte| sender.send(byte)));
            Terminal { script, output }
        }

        /// Waits for a screen that shows all these texts.
        #[track_caller]
        fn shows(&self, texts: &[&str]) {
            let mut screen = Vec::new();
            let deadline = channel::after(Duration::from_secs(600));
            while let Ok(byte) = self.output.recv_timeout(Duration::from_secs(600)) {
                if screen.ends_with(b"\x1b[H") {
                    screen.clear();
                }
                screen.push(byte);
                let is_shown = |text: &&str| String::from_utf8_lossy(&screen).contains(text);
                if screen.ends_with(b"\x1b[J") && texts.iter().all(is_shown) {
                    return;
                }
                if !deadline.is_empty() {
                    break;
                }
            }
            panic!("{texts:?} have not appeared; the last screen is:\n{}", String::from_utf8_lossy(&screen));
        }
    }

    impl Drop for Terminal {
        fn drop(&mut self) {
            let _ = self.script.kill().and_then(|()| self.script.wait());
        }
    }

    #[test]
    fn problem_of_a_check_is_not_fixed_by_a_blind_rule() {
        if !common::installed("script", "util-linux") {
            return;
        }
        let solution = Solution::new().with_gallery_bug("vote-not-saved");
        std::fs::create_dir(solution.0.path("tmp")).expect("it is new");
        solution.line("check 3C/persist1 -n 3").says(1, &[]);
        let solution = solution
            .with("raft/persist.go", "\"bytes\"", "\"bytes\"\n\t\"encoding/hex\"")
            .with("raft/persist.go", "Save(buffer.Bytes(),", "Save([]byte(hex.EncodeToString(buffer.Bytes())),")
            .with(
                "raft/persist.go",
                "state := rf.persister.ReadRaftState()",
                "state, _ := hex.DecodeString(string(rf.persister.ReadRaftState()))",
            );
        Terminal::start(&solution, "watch 3C/persist1").shows(&[
            "Not confirmed yet: state that is not saved",
            "its rule could check none",
            " passed",
        ]);
    }

    #[test]
    fn bug_is_shown_and_its_repair_confirmed() {
        if !common::installed("script", "util-linux") {
            return;
        }
        let solution = Solution::new();
        let (file, temporary) = (solution.0.path("src/raft/replication.go"), solution.0.path("tmp"));
        std::fs::create_dir(&temporary).expect("it is new");
        let correct = std::fs::read_to_string(&file).expect("it is text");
        let save = |text: &str| {
            std::fs::write(file.with_extension("new"), text).expect("it can be written");
            std::fs::rename(file.with_extension("new"), &file).expect("it can be renamed");
        };
        let mut terminal = Terminal::start(&solution, "watch 3A/many-elections");
        terminal.shows(&["runs passed", "no test fails more often than"]);
        save(&correct.replace(WINS, FORGETS_VOTE));
        terminal.shows(&["gave up its vote", "--> raft/replication.go:", FORGETS_VOTE, "a fix must pass"]);
        save(&correct.replace(WINS, "rf.role = Boss"));
        terminal.shows(&["does not compile", "raft/replication.go:", "Boss", "waiting for the next save"]);
        // This changes the timing, and repairs nothing.
        save(&correct.replace(WINS, &format!("{FORGETS_VOTE}; for range 9000 {{\n}}")));
        terminal.shows(&["--> raft/replication.go:", "a fix must pass"]);
        solution.line("check 3A/many-elections --confirm").says(1, &["Still there: a second vote in one term"]);
        std::fs::write(&file, &correct).expect("it can be written");
        terminal.shows(&["Fixed: a second vote in one term", "runs passed"]);
        terminal.script.stdin.as_mut().expect("it is a pipe").write_all(b"\x03").expect("it reads");
        assert_eq!(terminal.script.wait().expect("it ends").code(), Some(130));
        assert_eq!(std::fs::read_dir(temporary).expect("it is there").count(), 0, "files are left");
    }
}
