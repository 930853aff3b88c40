//! Each patch in the folders beside this file is a test: it changes a reference in Go, and says what raftlab must report.
//! `README.md` describes its header.

mod case;
#[path = "../common/mod.rs"]
mod common;
mod expectation;
mod outline;
mod runner_tests;
mod snapshot;
mod solution;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;

use case::{Case, Snapshot};
use common::Ended;
use common::agreement::Reports;
use expectation::{Expectation, first_line};
use libtest_mimic::{Arguments, Failed, Trial};
use solution::{Solution, has_go};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// The seed of the rewrites. It also chooses the cases that are rewritten for each change: one in so many.
const SEED: &str = "1";
const SAMPLE_ONE_IN: u32 = 24;

const OTHER_SEEDS: [u64; 3] = [1, 2, 3];

fn main() -> ExitCode {
    let arguments = Arguments::from_args();
    let only_test = arguments.filter.as_ref().filter(|_| arguments.exact);
    let mut trials = runner_tests::all();
    let folders = entries(&Path::new(ROOT).join("tests/cases"));
    for folder in folders.iter().filter(|path| path.is_dir()) {
        for file in entries(folder) {
            let name = format!("{}/{}", stem(folder), stem(&file));
            // nextest starts this program for each test, and compiling the patterns of all cases would slow each one down.
            if only_test.is_none_or(|test| test.ends_with(&name)) {
                trials.extend(trials_of(name, &file));
            }
        }
    }
    libtest_mimic::run(&arguments, trials).exit_code()
}

fn stem(path: &Path) -> String {
    path.file_stem().expect("it has a name").to_string_lossy().into_owned()
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).expect("the folder can be read");
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("the folder can be read").path()).collect();
    paths.sort();
    paths
}

/// Every file counts as a case, so that a misspelt extension cannot hide one.
fn trials_of(name: String, file: &Path) -> Vec<Trial> {
    let text = std::fs::read_to_string(file).map_err(|error| error.to_string());
    match text.and_then(|text| Case::parse(&text)) {
        Ok(case) => {
            let is_sampled = SEED.bytes().chain(name.bytes()).map(u32::from).sum::<u32>() % SAMPLE_ONE_IN == 0;
            let (case, mut trials) = (Arc::new(case), Vec::new());
            if case.first_line().is_some() {
                let prefix = if is_sampled { "rewritten" } else { "sweep_rewritten" };
                let (name, case) = (format!("{prefix}/{name}"), case.clone());
                let trial = Trial::test(name.clone(), move || check_rewritten(&name, &case));
                trials.push(trial.with_ignored_flag(!is_sampled));
            }
            if case.expectations.iter().any(|expectation| matches!(expectation, Expectation::PointsAt { .. })) {
                let (name, case) = (format!("sweep_seeds/{name}"), case.clone());
                trials.push(Trial::test(name.clone(), move || check_other_seeds(&name, &case)).with_ignored_flag(true));
            }
            trials.push(Trial::test(name.clone(), move || check(&name, &case)));
            trials
        }
        Err(error) => {
            let message = format!("{}: {error}; see tests/cases/README.md", file.display());
            vec![Trial::test(name, move || Err(message.into()))]
        }
    }
}

/// Returns none if a tool is missing, which it reports.
fn solution_of(name: &str, case: &Case) -> Result<Option<Solution>, Failed> {
    if !common::installed("git", "git") {
        return Ok(None);
    }
    let solution = Solution::of(case)?;
    if !has_go(&case.go) {
        common::skip(&format!("{name} needs Go {} or later", case.go));
        return Ok(None);
    }
    Ok(Some(solution))
}

fn run(case: &Case, solution: &Solution, options: &str) -> Result<Ended, Failed> {
    if let Some(before) = &case.before {
        let ended = solution.run(before);
        if !matches!(ended.code, Some(0 | 1)) {
            return Err(format!("$ raftlab {before}\nexit code {:?}\n\n{}", ended.code, ended.stderr).into());
        }
    }
    Ok(solution.run(&format!("{} {options}", case.command)))
}

/// Also returns whether the exit code, the screen and all formats agree.
fn run_with_reports(case: &Case, solution: &Solution) -> Result<(Ended, Result<(), String>), Failed> {
    if !case.command.starts_with("test ") && !case.command.starts_with("check ") {
        return Ok((run(case, solution, "")?, Ok(())));
    }
    let reports = Reports::new();
    // Diagrams can double the time of a case, and no expectation reads them. So only the few cases with a screen check that
    // drawing does not crash. For the other cases, `raftlab report` writes the page without reruns.
    let (of_campaign, of_report) = if case.snapshot == Snapshot::OutlineAndScreen {
        (reports.options(), String::new())
    } else {
        (reports.text_options(), reports.html_option())
    };
    let options = format!(" {of_campaign} --out raftlab-runs/case");
    let mut ended = run(case, solution, &options)?;
    let annotations = solution.run(&format!("report raftlab-runs/case --github {of_report}"));
    let agreement = reports.check(&ended, Some(annotations.text()));
    // The expectations are about the screen of the case's own command.
    ended.stderr = ended.stderr.replace("results in raftlab-runs/case\n", "").replace(&options, "");
    Ok((ended, agreement))
}

fn check(name: &str, case: &Case) -> Result<(), Failed> {
    let Some(solution) = solution_of(name, case)? else { return Ok(()) };
    let (ended, agreement) = run_with_reports(case, &solution)?;
    let meets = |expectation: &Expectation| expectation.check(&ended, &solution.sources());
    let mut results: Vec<Result<(), String>> = case.expectations.iter().map(meets).collect();
    results.push(agreement);
    // A long search ends at the failure that it reaches first, and its order depends on real time.
    if case.snapshot == Snapshot::None {
        return verdict(case, &ended, results);
    }
    if let (Some(place), None) = (first_line(&ended.stderr), case.first_line()) {
        results.push(Err(format!("the report begins at {place}; if that is right, name it with `at`")));
    }
    if common::has_pinned_go() {
        results.extend(check_snapshots(name, case, &ended, &solution));
    }
    verdict(case, &ended, results)
}

fn check_snapshots(name: &str, case: &Case, ended: &Ended, solution: &Solution) -> Vec<Result<(), String>> {
    let mut results = Vec::new();
    match ended.json_of("summary").pop() {
        Some(summary) if case.command.contains("--until-new") => {
            results.push(snapshot::check_outline(name, &outline::of_search(&summary)));
        }
        Some(summary) => {
            results.push(snapshot::check_outline(name, &outline::of_summary(&summary)));
            results.push(snapshot::check_sentences(&outline::sentences(&summary)));
        }
        // A command that ends before its campaign only prints its error.
        None => results.push(snapshot::check_outline(name, "no campaign\n")),
    }
    if case.snapshot == Snapshot::OutlineAndScreen {
        results.push(snapshot::check_screen(name, &ended.stderr, &solution.folder()));
    }
    results
}

/// How the code is written must not move the blame.
fn check_rewritten(name: &str, case: &Case) -> Result<(), Failed> {
    let Some(solution) = solution_of(name, case)? else { return Ok(()) };
    solution.rewrite(SEED)?;
    let ended = run(case, &solution, "")?;
    let expected = case.moved_line.as_ref().or(case.first_line());
    let results = expected.iter().map(|line| line.check(&ended, &solution.sources())).collect();
    verdict(case, &ended, results)
}

/// Another seed may miss the bug, but must not blame another function or say something false.
fn check_other_seeds(name: &str, case: &Case) -> Result<(), Failed> {
    let Some(solution) = solution_of(name, case)? else { return Ok(()) };
    let expects_error =
        case.expectations.iter().any(|one| matches!(one, Expectation::Exit(codes) if !codes.contains(&0)));
    let mut failures = String::new();
    for seed in OTHER_SEEDS {
        let reseeded = case.with_seed(seed);
        let ended = run(&reseeded, &solution, "")?;
        let has_missed_bug =
            expects_error && ended.code == Some(0) || first_line(&ended.stderr).is_none() && !expects_error;
        let applies = |expectation: &&Expectation| match expectation {
            Expectation::Never(_) => true,
            Expectation::PointsAt { .. } => !has_missed_bug,
            _ => false,
        };
        let results = case.expectations.iter().filter(applies).map(|one| one.check(&ended, &solution.sources()));
        if let Err(failure) = verdict(&reseeded, &ended, results.collect()) {
            failures += failure.message().unwrap_or_default();
        }
    }
    if failures.is_empty() { Ok(()) } else { Err(failures.into()) }
}

fn verdict(case: &Case, ended: &Ended, results: Vec<Result<(), String>>) -> Result<(), Failed> {
    let unmet: Vec<String> = results.into_iter().filter_map(Result::err).collect();
    if unmet.is_empty() {
        return Ok(());
    }
    Err(format!("{}\n$ raftlab {}\n{}\n\n{}", case.what, case.command, unmet.join("\n"), ended.stderr).into())
}
