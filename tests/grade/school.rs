//! What the tests of `raftlab grade` share: a folder for submissions and grades, and the compiled libraries.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::time::Duration;

use serde_json::Value;

use crate::common::{self, Bench, Ended, fixture};

/// The folder of raftlab's own sources.
pub(crate) const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// Part of the message that raftlab prints if the system does not support all restrictions of the sandbox.
pub(crate) const NOT_ENFORCED: &str = "could not be enforced";

/// The contents of files, by path.
pub(crate) type Files = BTreeMap<String, Vec<u8>>;

/// A folder with submissions and their grades.
pub(crate) struct School {
    pub(crate) bench: Bench,
}

impl School {
    /// Returns an empty school. The first call compiles the libraries.
    pub(crate) fn new() -> School {
        fixture::shared("libraries", prepare);
        School { bench: Bench::new() }
    }

    /// Returns an empty school for submissions in Go, which need no libraries.
    pub(crate) fn for_go() -> School {
        School { bench: Bench::new() }
    }

    /// Hands in the Raft of the reference in Go as a repository, with one of the bugs in `labs/go/bugs` or without.
    pub(crate) fn hand_in_go(&self, name: &str, bug: Option<&str>) {
        let reference = Path::new(ROOT).join("labs/go");
        let folder = self.bench.path(name);
        common::copy_all(&reference.join("src/raft"), &folder.join("src/raft"));
        fs::copy(reference.join("src/go.mod"), folder.join("src/go.mod")).expect("it can be copied");
        if let Some(bug) = bug {
            common::patch(
                &folder,
                &fs::read_to_string(reference.join(format!("bugs/{bug}.patch"))).expect("it is there"),
            );
        }
    }

    /// Hands in the reference under this name. Only its Raft is compiled, which takes less time. Returns its folder.
    pub(crate) fn hand_in(&self, name: &str) -> PathBuf {
        let folder = self.hand_in_all_labs(name);
        let main = "mod raft;\n\nfn main() -> std::process::ExitCode {\n    raftlab::cli::main(env!(\"CARGO_BIN_NAME\"), raft::make)\n}\n";
        fs::write(folder.join("src/main.rs"), main).expect("it can be written");
        folder
    }

    /// Hands in the reference with its services.
    pub(crate) fn hand_in_all_labs(&self, name: &str) -> PathBuf {
        let folder = self.bench.path(name);
        common::copy_all(&Path::new(ROOT).join("labs/reference/src"), &folder.join("src"));
        folder
    }

    /// Hands in a Raft that only passes the scenario `initial-election`, and compiles faster still.
    pub(crate) fn hand_in_small(&self, name: &str) -> PathBuf {
        let folder = self.hand_in(name);
        fs::copy(hostile("raft/mod.rs"), folder.join("src/raft/mod.rs")).expect("it can be copied");
        folder
    }

    /// Hands in that Raft with a hostile server. `text` is the content of `src/hostile.rs`. Returns the
    /// submission's folder.
    pub(crate) fn hand_in_hostile(&self, name: &str, text: &str) -> PathBuf {
        let folder = self.hand_in_small(name);
        fs::copy(hostile("mains/honest.rs"), folder.join("src/main.rs")).expect("it can be copied");
        fs::write(folder.join("src/hostile.rs"), text).expect("it can be written");
        folder
    }

    /// Returns a process that runs `raftlab grade` with these arguments, which are separated by spaces. It is not
    /// started yet. It skips the self-check, which would compile one more submission each time.
    pub(crate) fn grade(&self, arguments: &str) -> std::process::Command {
        let arguments: Vec<&str> = ["grade"].into_iter().chain(arguments.split(' ')).collect();
        let mut command = self.bench.process(&arguments);
        command
            .args(["--no-progress", "--no-self-check", "--raftlab", ROOT, "--cache"])
            .arg(common::cache())
            .envs(common::QUICKLY)
            .envs(common::compiler());
        command.env("NO_COLOR", "1").env("XDG_CACHE_HOME", common::go_cache()).stdin(Stdio::null());
        command
    }

    /// Runs `raftlab grade`, and waits until it ends. There is no timeout, because other tests compile at the same
    /// time.
    pub(crate) fn graded(&self, arguments: &str) -> Ended {
        self.grade(arguments).output().expect("it can be started").into()
    }

    /// Runs a shell command. `$PROGRAM` is raftlab, `$RAFTLAB` is the folder of its sources, and `$CACHE` is the
    /// folder of the compiled libraries.
    pub(crate) fn shell(&self, line: &str) -> Ended {
        let mut shell = std::process::Command::new("sh");
        shell
            .args(["-c", line])
            .current_dir(self.bench.path(""))
            .env("XDG_CACHE_HOME", common::go_cache())
            .envs(common::QUICKLY)
            .envs(common::compiler())
            .stdin(Stdio::null());
        // With these, raftlab would print commands that begin with `cargo run`.
        shell.env_remove("CARGO_MANIFEST_DIR").env_remove("CARGO_PKG_NAME");
        shell.env("PROGRAM", env!("CARGO_BIN_EXE_raftlab")).env("RAFTLAB", ROOT).env("CACHE", common::cache());
        shell.output().expect("there is a shell").into()
    }

    /// Starts `raftlab grade`, and waits until it has played at least `runs` runs of the submission `name`.
    pub(crate) fn start(&self, arguments: &str, name: &str, runs: usize) -> Child {
        let mut command = self.grade(arguments);
        let mut child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("it can be started");
        while self.played("raftlab-grades", name) < runs {
            if let Some(status) = child.try_wait().expect("it is a child") {
                let said = Ended::from(child.wait_with_output().expect("it has ended")).stderr;
                panic!("it ended with {status} before {runs} runs of {name} were played:\n{said}");
            }
            std::thread::sleep(Duration::from_millis(5));
        }
        child
    }

    /// Returns the number of a submission's runs whose results are on disk.
    pub(crate) fn played(&self, grades: &str, name: &str) -> usize {
        let results = fs::read(self.bench.path(grades).join(name).join("results.jsonl")).unwrap_or_default();
        results.iter().filter(|byte| **byte == b'\n').count()
    }

    /// Returns the JSON report on a class.
    pub(crate) fn class(&self, grades: &str) -> Value {
        serde_json::from_str(&self.text(&format!("{grades}/grades.json"))).expect("it is JSON")
    }

    /// Returns the part of the JSON report that is about one submission.
    pub(crate) fn submission(&self, grades: &str, name: &str) -> Value {
        let class = self.class(grades);
        let mut all = class["submissions"].as_array().into_iter().flatten();
        all.find(|submission| submission["name"] == name).expect("it was graded").clone()
    }

    pub(crate) fn text(&self, file: &str) -> String {
        fs::read_to_string(self.bench.path(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
    }

    /// Returns the files in a folder of grades, without those that the compiler made. Removes all differences that
    /// depend on chance: the order of the runs, the times that they took, and the path of this school.
    pub(crate) fn kept(&self, folder: &str) -> Files {
        let folder = self.bench.path(folder);
        let relative = |path: &Path| path.strip_prefix(&folder).expect("it is below").display().to_string();
        let files = files(&folder).into_iter().map(|path| (relative(&path), path));
        let kept = files.filter(|(name, _)| !name.split('/').any(|part| part == "build"));
        let here = self.bench.path("").display().to_string();
        let bytes = |(name, path): (String, PathBuf)| {
            let bytes = fs::read(path).expect("it can be read");
            let is_text = std::str::from_utf8(&bytes).map(|text| text.replace(&here, "HERE/").into_bytes());
            let bytes = is_text.unwrap_or(bytes);
            let is_order_chance = name.ends_with("results.jsonl");
            (name, if is_order_chance { sorted(&bytes) } else { bytes })
        };
        kept.map(bytes).collect()
    }

    /// Returns the commands of the running processes that were started from a folder.
    pub(crate) fn running_processes(&self, folder: &str) -> Vec<String> {
        let folder = self.bench.path(folder).display().to_string();
        let numbers = fs::read_dir("/proc").into_iter().flatten().flatten().map(|entry| entry.path());
        let described = |number: PathBuf| {
            let command = String::from_utf8_lossy(&fs::read(number.join("cmdline")).ok()?).replace('\0', " ");
            Some(format!("{command} in {}", fs::read_link(number.join("cwd")).unwrap_or_default().display()))
        };
        numbers.filter_map(described).filter(|command| command.contains(&folder)).collect()
    }

    /// Asserts that all processes that were started from a folder end within five seconds.
    #[track_caller]
    pub(crate) fn assert_all_processes_end(&self, folder: &str) {
        for _ in 0..100 {
            if self.running_processes(folder).is_empty() {
                return;
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        panic!("these processes are still running: {:#?}", self.running_processes(folder));
    }
}

/// Compiles raftlab and its libraries for all tests. This may download libraries that only WebAssembly needs.
fn prepare() -> (Bench, ()) {
    let bench = Bench::new();
    let mut command = bench.process(&["grade", "--prepare", "--no-self-check", "--raftlab", ROOT, "--cache"]);
    command.arg(common::cache()).envs(common::QUICKLY).env_remove("CARGO_NET_OFFLINE").envs(common::compiler());
    let output = command.env("XDG_CACHE_HOME", common::go_cache()).current_dir(ROOT).output();
    Ended::from(output.expect("it can be started")).says(0, &["compiled once: "]);
    (bench, ())
}

/// Returns the path of a file in `tests/fixtures/hostile`.
pub(crate) fn hostile(name: &str) -> PathBuf {
    Path::new(ROOT).join("tests/fixtures/hostile").join(name)
}

/// Asserts that two sets of files are equal. If not, shows the first file that differs.
#[track_caller]
pub(crate) fn assert_same_files(one: &Files, other: &Files) {
    let names: Vec<&String> = one.keys().chain(other.keys()).collect();
    assert!(one.len() > 5, "there are files: {names:?}");
    for name in names {
        let lines = |files: &Files| -> Vec<String> {
            let text = files.get(name).map(|bytes| String::from_utf8_lossy(bytes).into_owned());
            text.unwrap_or_else(|| "it is not there".to_owned()).lines().map(str::to_owned).collect()
        };
        let (own, others) = (lines(one), lines(other));
        let differing: Vec<_> = own.iter().zip(&others).filter(|(line, other)| line != other).take(3).collect();
        assert!(differing.is_empty() && own.len() == others.len(), "{name} differs: {differing:#?}");
    }
}

/// Returns all files below a folder. Does not follow links.
pub(crate) fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("it can be read").flatten();
    let below = |entry: fs::DirEntry| {
        let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
        if is_folder { files(&entry.path()) } else { vec![entry.path()] }
    };
    entries.flat_map(below).collect()
}

/// Sorts the records of runs. Removes the fields that depend on chance: the processor time, and the trace. Only
/// failures that are seen early leave a trace.
fn sorted(records: &[u8]) -> Vec<u8> {
    let text = std::str::from_utf8(records).expect("it is text");
    let mut lines: Vec<String> = text.lines().map(timeless).collect();
    lines.sort();
    lines.dedup();
    lines.join("\n").into_bytes()
}

fn timeless(line: &str) -> String {
    let mut record: Value = serde_json::from_str(line).expect("it is JSON");
    let fields = record.as_object_mut().expect("it is an object");
    for chance in ["cpu_us", "trace"] {
        fields.remove(chance).expect("it tells this");
    }
    record.to_string()
}
