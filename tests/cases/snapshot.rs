//! Compares the report of a case with what `tests/fixtures/cases` has of it: its outline, its sentences, and its screen.

use std::fs::File;
use std::path::{Path, PathBuf};

use regex::Regex;

use crate::ROOT;

/// With this variable, a report replaces its snapshot.
const UPDATE: &str = "UPDATE_SNAPSHOTS";

/// What depends on the machine, on real time, or on details of the simulation, and what stands in its place.
const VARIABLE: [(&str, &str); 12] = [
    // Before the title, a cold cache reports its builds.
    (r"(?s)\A.*?, 1\s+worker\n", ""),
    (r"(?s)\A.*?\n(error: the solution does not compile)", "$1"),
    // A slow machine explains a failure early, and a search plays on while it explains one.
    (r"(?s)\A.*\n\n(\d[A-Z]? (to \w+)? )", "$1"),
    (r"(?s)\A.*\nA new problem after \d+ runs?(.*?raftlab replay [^\n]*\n).*", "A new problem$1"),
    // A slow machine has time for fewer runs with the reference Raft.
    (r"correct Raft \((1 of 1|2 of 2|3 of 3)\)", "correct Raft (ALL RUNS)"),
    // These commands consist of seeds and times. `tests/suite/worst_runs.rs` runs them.
    (r"(?m)^  \d+ (in a second|ms): .* replay .*\n", ""),
    (r"\S*/raftlab ", "raftlab "),
    (r"go1\.\d+\.\d+", "GO"),
    (r"0x[0-9a-f]+|digest [0-9a-f]+", "HEX"),
    (r"\b\d{3}\.\d{6}\b", "TIME"),
    (r" in [\d.]+ s\b", " in SECONDS"),
    (r"raftlab-runs/[\w-]+", "CAMPAIGN"),
];

/// `folder` is that of the solution.
pub(crate) fn check_screen(name: &str, screen: &str, folder: &Path) -> Result<(), String> {
    let mut screen = screen.replace(&*folder.to_string_lossy(), "FOLDER");
    for (pattern, replacement) in VARIABLE {
        screen = Regex::new(pattern).expect("it is a pattern").replace_all(&screen, replacement).into_owned();
    }
    check_file(&fixture(&format!("screens/{name}.txt")), &screen)
}

pub(crate) fn check_outline(name: &str, outline: &str) -> Result<(), String> {
    check_file(&fixture(&format!("outlines/{name}.txt")), outline)
}

/// All cases share one list, so that rewording a sentence changes one file.
pub(crate) fn check_sentences(sentences: &[String]) -> Result<(), String> {
    let file = fixture("sentences.txt");
    // Each case has its own process.
    let lock = File::open(fixture("")).map_err(|error| error.to_string())?;
    lock.lock().map_err(|error| error.to_string())?;
    let text = std::fs::read_to_string(&file).unwrap_or_default();
    let mut known = Vec::from_iter(text.lines());
    let Some(unknown) = sentences.iter().find(|sentence| !known.contains(&sentence.as_str())) else { return Ok(()) };
    if std::env::var_os(UPDATE).is_none() {
        return Err(format!("{} lacks this sentence:\n{unknown}\nif it is right, set {UPDATE}=1", file.display()));
    }
    known.extend(sentences.iter().map(String::as_str));
    known.sort_unstable();
    known.dedup();
    std::fs::write(&file, known.join("\n") + "\n").map_err(|error| error.to_string())
}

fn fixture(name: &str) -> PathBuf {
    Path::new(ROOT).join("tests/fixtures/cases").join(name)
}

fn check_file(file: &Path, report: &str) -> Result<(), String> {
    if std::env::var_os(UPDATE).is_some() {
        std::fs::create_dir_all(file.parent().expect("it is in a folder")).map_err(|error| error.to_string())?;
        return std::fs::write(file, report).map_err(|error| error.to_string());
    }
    let snapshot =
        std::fs::read_to_string(file).map_err(|error| format!("{}: {error}; set {UPDATE}=1", file.display()))?;
    compare(&snapshot, report)
        .map_err(|change| format!("{}: {change}\nif that is right, set {UPDATE}=1", file.display()))
}

/// Lines break at other words if the program has another path, so only the words count.
pub(crate) fn compare(snapshot: &str, report: &str) -> Result<(), String> {
    if snapshot.split_whitespace().eq(report.split_whitespace()) {
        return Ok(());
    }
    let same = snapshot.lines().zip(report.lines()).take_while(|(old, new)| old == new).count();
    let [old, new] = [snapshot, report].map(|text| text.lines().nth(same).unwrap_or_default());
    Err(format!("the report differs from its snapshot:\n- {old}\n+ {new}"))
}
