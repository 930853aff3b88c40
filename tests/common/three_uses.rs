//! The three main uses on a user's own Raft: many runs, the gate, and a search of the traces. Both languages must behave alike.

use std::fs;
use std::path::PathBuf;

use regex::Regex;

use super::Ended;
use super::summary::assert_four_answers;

pub(crate) const COMMIT: &str = "git add -A && git -c user.name=a -c user.email=a@example.com commit -qm a";

/// A file, a text in it, and its replacement.
pub(crate) type Edit = [&'static str; 3];

/// A correct Raft, and the ways to change it.
pub(crate) struct OwnRaft<'a> {
    pub(crate) folder: PathBuf,
    /// Runs a line in that folder. `raftlab` is in its PATH.
    pub(crate) shell: &'a dyn Fn(&str) -> Ended,
    pub(crate) fast_heartbeats: Edit,
    /// After the first election, the next one takes more than five seconds.
    pub(crate) slow_reelection: Edit,
    /// Each new leader prints `I have won`.
    pub(crate) print: Edit,
    /// A line that leaves nothing written, with the exit code and a message of raftlab after that.
    pub(crate) erase: (&'a str, i32, &'a str),
}

/// Returns the PATH of a user who has installed raftlab.
pub(crate) fn path_with_raftlab() -> String {
    let program = PathBuf::from(env!("CARGO_BIN_EXE_raftlab"));
    format!("{}:{}", program.parent().unwrap().display(), std::env::var("PATH").unwrap())
}

impl OwnRaft<'_> {
    pub(crate) fn check(&self) {
        let shell = self.shell;
        shell(&format!("git init -qb main && {COMMIT}")).says(0, &[]);
        let job = "raftlab test persist1 re-election --iterations 2";
        let gate = "raftlab gate persist1 re-election --iterations 2 --search-budget 0s";
        let passed = shell(job);
        passed.says(0, &["4 runs passed, 0 failed", "limit 10\n", "limit 5000 ms\n"]);
        assert_four_answers(&passed, "No errors", "tests lack: raftlab check ");
        assert!(!passed.stderr.contains("reference"), "{}", passed.stderr);
        let verbose = shell(&format!("{job} --verbose"));
        let worst = Regex::new(r"(?m)^  (\d+ ms): (raftlab replay .*)").unwrap().captures(&verbose.stderr).unwrap();
        let moment = shell(&worst[2]);
        assert!(moment.text().contains(" elected after "), "{}: {}", &worst[0], moment.text());

        self.edit(self.print);
        let compared = shell(&format!("{gate} --message-format json"));
        compared.says(
            0,
            &["the most recent commit that has different code", "The gate passes.", "Your change touches 1 function"],
        );
        assert!(
            Regex::new(r"4\s+of\s+4\s+runs\s+executed\s+it\.").unwrap().is_match(&compared.stderr),
            "{}",
            compared.stderr
        );
        assert_eq!(compared.json_of("comparison")[0]["pairs"], 4);
        let found = shell("raftlab grep 'I have won'");
        let line = Regex::new(r"\d{3}\.\d{6} INFO S\d\.\d T\d+ I have won").unwrap();
        assert!(line.is_match(found.text()), "{found:?}");

        self.edit(self.fast_heartbeats);
        let [tested, gated] = [job, gate].map(shell);
        tested.says(1, &["limit 10: broken"]);
        gated.says(1, &["too many heartbeats", "worse than "]);
        for ended in [tested, gated] {
            assert_four_answers(&ended, r"Found 1 problem.* at \S+:\d+", "raftlab replay ");
        }

        self.edit(self.slow_reelection);
        shell(job).says(1, &["limit 5000 ms: broken"]);
        shell(gate).says(1, &["The gate fails for ", "worse than "]);

        let (erase, code, message) = self.erase;
        // An empty solution must not even pass against itself.
        shell(&format!("{erase} && {COMMIT}")).says(0, &[]);
        for command in [job, &format!("{gate} --against main"), "raftlab check re-election"] {
            shell(command).says(code, &[message]);
        }
    }

    /// Takes back all earlier edits, and makes this one.
    fn edit(&self, [file, old, new]: Edit) {
        (self.shell)("git checkout -q .").says(0, &[]);
        let file = self.folder.join(file);
        let text = fs::read_to_string(&file).unwrap();
        assert!(text.contains(old), "{} lacks {old}", file.display());
        fs::write(file, text.replace(old, new)).unwrap();
    }
}
