//! Each patch in the folders beside this file is a test: it changes a reference in Go, and says what raftlab must report.
//! `README.md` describes its header.

mod case;
#[path = "../common/mod.rs"]
mod common;
mod expectation;
mod runner_tests;
mod solution;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use case::Case;
use libtest_mimic::{Arguments, Failed, Trial};
use solution::{Solution, has_go};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

fn main() -> ExitCode {
    let mut trials = runner_tests::all();
    let folders = entries(&Path::new(ROOT).join("tests/cases"));
    for folder in folders.iter().filter(|path| path.is_dir()) {
        trials.extend(entries(folder).iter().map(|file| trial(folder, file)));
    }
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).expect("the folder can be read");
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("the folder can be read").path()).collect();
    paths.sort();
    paths
}

/// Every file counts as a case, so that a misspelt extension cannot hide one.
fn trial(folder: &Path, file: &Path) -> Trial {
    let stem = |path: &Path| path.file_stem().expect("it has a name").to_string_lossy().into_owned();
    let name = format!("{}/{}", stem(folder), stem(file));
    let text = std::fs::read_to_string(file).map_err(|error| error.to_string());
    match text.and_then(|text| Case::parse(&text)) {
        Ok(case) => {
            let is_ignored = case.is_for_night;
            Trial::test(name.clone(), move || check(&name, &case)).with_ignored_flag(is_ignored)
        }
        Err(error) => {
            let message = format!("{}: {error}; see tests/cases/README.md", file.display());
            Trial::test(name, move || Err(message.into()))
        }
    }
}

fn check(name: &str, case: &Case) -> Result<(), Failed> {
    if !common::installed("git", "git") {
        return Ok(());
    }
    let solution = Solution::of(case)?;
    if !has_go(&case.go) {
        common::skip(&format!("{name} needs Go {} or later", case.go));
        return Ok(());
    }
    if let Some(before) = &case.before {
        let ended = solution.run(before);
        if !matches!(ended.code, Some(0 | 1)) {
            return Err(format!("$ raftlab {before}\nexit code {:?}\n\n{}", ended.code, ended.stderr).into());
        }
    }
    let ended = solution.run(&case.command);
    let results = case.expectations.iter().map(|expectation| expectation.check(&ended, &solution.sources()));
    let unmet: Vec<String> = results.filter_map(Result::err).collect();
    if unmet.is_empty() {
        return Ok(());
    }
    Err(format!("{}\n$ raftlab {}\n{}\n\n{}", case.what, case.command, unmet.join("\n"), ended.stderr).into())
}
