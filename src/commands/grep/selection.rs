//! Finds the traces that the arguments of `raftlab grep` name.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::analysis::diagnosis::{DiagnosedResults, Problem};
use crate::commands::grep::args::GrepArgs;
use crate::commands::open_problems::campaigns_here;
use crate::commands::traces::files;
use crate::commands::traces::files::{TraceFile, TraceOutcome, real_path, run_name_in, traces_of};
use crate::project::dirs::history::newest_campaign;
use crate::project::dirs::runs::RUNS;
use crate::project::error::CommandError;
use crate::project::options::split_lists;
use crate::project::solution::BuiltIn;
use crate::report::console;
use crate::report::count;
use crate::runner::{CampaignResults, RunResult, StoredCampaign};
use crate::tester::lab::{SelectError, TestInfo, select_stored};

pub(super) struct SelectedTraces {
    pub(super) traces: Vec<TraceFile>,
    /// If the user has named one problem: its number, and the other runs of its tests. These are only counted.
    pub(super) without_problem: Option<(usize, Vec<TraceFile>)>,
}

/// The real paths of the traces that a name selects.
struct NamedTraces {
    paths: Vec<PathBuf>,
    /// The number of the problem that the name stands for.
    problem: Option<usize>,
}

/// Returns the traces to search, and fails if there are none.
pub(super) fn traces(args: &GrepArgs, own: BuiltIn<'_>) -> Result<SelectedTraces, CommandError> {
    let first = args.pattern.iter().filter(|_| args.has_pattern_option()).map(PathBuf::from);
    let (mut roots, names): (Vec<_>, Vec<_>) = first.chain(args.paths.clone()).partition(|path| path.exists());
    let names = split_lists(&Vec::from_iter(names.iter().map(|name| name.to_string_lossy().into_owned())));
    if roots.is_empty() {
        roots = match trace_files_named(&names, own) {
            Some(files) => {
                let traces = keep_outcomes(args, traces_in(&files, false)?, &names.join(", "))?;
                return Ok(SelectedTraces { traces, without_problem: None });
            }
            None => vec![default_campaign(&names, own)?],
        };
    }
    let mut traces = traces_in(&roots, roots.len() > 1)?;
    let mut places = roots.iter().map(|root| root.display().to_string()).collect::<Vec<_>>().join(", ");
    let campaigns = campaigns_with(&roots, &traces);
    let is_searched =
        |campaign: &&StoredCampaign| roots.iter().any(|root| real_path(&campaign.folder).starts_with(real_path(root)));
    warn_of_runs_without_traces(args, &Vec::from_iter(campaigns.iter().filter(is_searched)), &names);
    let mut without_problem = None;
    if !names.is_empty() {
        let (mut named, mut problem) = (BTreeSet::new(), None);
        for name in &names {
            let found = traces_named(name, &campaigns, &traces, &places).map_err(CommandError::usage)?;
            named.extend(found.paths);
            problem = found.problem.filter(|_| names.len() == 1);
        }
        let mut others: Vec<TraceFile>;
        (traces, others) = traces.into_iter().partition(|trace| named.contains(&real_path(&trace.path)));
        // Another test has other events, so its runs would differ in any pattern.
        let test_folders = BTreeSet::from_iter(traces.iter().map(|trace| trace.path.parent()));
        others.retain(|trace| test_folders.contains(&trace.path.parent()));
        without_problem = problem.map(|number| (number, others));
        places = format!("{places} for {}", names.join(", "));
    }
    Ok(SelectedTraces { traces: keep_outcomes(args, traces, &places)?, without_problem })
}

/// Without this warning, a pattern that matches nothing would seem to be in no run.
fn warn_of_runs_without_traces(args: &GrepArgs, campaigns: &[&StoredCampaign], names: &[String]) {
    let (mut runs, mut missing) = (0, 0);
    for campaign in campaigns {
        let tests = Vec::from_iter(campaign.manifest.tests.iter().map(|test| &*test.info));
        let named = Vec::from_iter(names.iter().flat_map(|name| select_stored(name, &tests).unwrap_or_default()));
        // The traces can be searched even if the results are damaged.
        let _ = campaign.read_runs(|result| {
            let is_named = names.is_empty() || named.iter().any(|test| test.name == result.test.name);
            let has_outcome = match TraceOutcome::of(&result.run) {
                TraceOutcome::Passed => !args.failed && !args.failed_test,
                TraceOutcome::BrokeRule => !args.failed_test,
                TraceOutcome::FailedTest => true,
            };
            if is_named && has_outcome {
                runs += 1;
                missing += u64::from(!result.trace.as_deref().is_some_and(Path::is_file));
            }
        });
    }
    if missing > 0 && !args.no_messages {
        console::warning(&format!(
            "cannot search {missing} of {}, because they have no trace. `raftlab replay TEST --seed SEED` prints any run",
            count(runs, "run")
        ));
    }
}

/// Returns the files for names that `grep` has printed, unless there is another kind of name. They can be in older campaigns.
fn trace_files_named(names: &[String], own: BuiltIn<'_>) -> Option<Vec<PathBuf>> {
    // Looking for a name that is none would read the results of all campaigns.
    let can_be_trace =
        |name: &String| Path::new(name).file_name().is_some_and(|last| last.to_string_lossy().contains("-0x"));
    if names.is_empty() || !names.iter().all(can_be_trace) {
        return None;
    }
    let file_of = |name: &String| Some(files::find(Path::new(name), own)).filter(|file| file.is_file());
    names.iter().map(file_of).collect()
}

fn traces_in(roots: &[PathBuf], has_long_names: bool) -> Result<Vec<TraceFile>, CommandError> {
    let mut traces = Vec::new();
    for root in roots {
        traces.extend(traces_of(root, has_long_names)?);
    }
    Ok(traces)
}

/// Returns the newest campaign in the current folder's [`RUNS`], or else the last campaign of the solution.
fn default_campaign(names: &[String], own: BuiltIn<'_>) -> Result<PathBuf, CommandError> {
    let (local, of_solution) = (newest_campaign(Path::new(RUNS)), campaigns_here(own).into_iter().next());
    // The numbers that `raftlab problems` shows are those of the solution's last campaign.
    let has_number = names.iter().any(|name| name.parse::<usize>().is_ok());
    match (local, of_solution) {
        (Some(local), Some(last)) if !has_number => {
            if real_path(&local) != real_path(&last) {
                let (local, last) = (local.display(), last.display());
                console::note(&format!("searching {local}. The last campaign of this solution is {last}"));
            }
            Ok(local)
        }
        (local, last) => last.or(local).ok_or_else(|| {
            let missing = names.first().map(|name| format!("cannot read {name}: it is not a file, and "));
            CommandError::usage(format!(
                "{}there is no campaign in {RUNS}; run `raftlab test` first, or name the directory to search",
                missing.unwrap_or_default()
            ))
        }),
    }
}

/// Returns the campaigns that the user has named, or else those that contain the traces.
fn campaigns_with(roots: &[PathBuf], traces: &[TraceFile]) -> Vec<StoredCampaign> {
    let named = Vec::from_iter(roots.iter().filter_map(|root| StoredCampaign::open(root).ok()));
    if named.len() == roots.len() {
        return named;
    }
    let folders = traces.iter().filter_map(|trace| Some(real_path(&trace.path).parent()?.parent()?.to_owned()));
    BTreeSet::from_iter(folders).iter().filter_map(|folder| StoredCampaign::open(folder).ok()).collect()
}

/// Returns the traces that a name selects, or else why it selects nothing.
fn traces_named(
    name: &str,
    campaigns: &[StoredCampaign],
    traces: &[TraceFile],
    places: &str,
) -> Result<NamedTraces, String> {
    let run = Path::new(run_name_in(name));
    let of_run = traces.iter().filter(|trace| run.components().count() > 1 && Path::new(&trace.name).ends_with(run));
    let of_run = Vec::from_iter(of_run.map(|trace| real_path(&trace.path)));
    if !of_run.is_empty() {
        return Ok(NamedTraces { paths: of_run, problem: None });
    }
    let tests = Vec::from_iter(campaigns.iter().flat_map(|campaign| &campaign.manifest.tests).map(|test| &*test.info));
    let selected = select_stored(name, &tests);
    // Since 2024, there is also a lab part with the name `2`.
    if let Ok(number) = name.parse() {
        match traces_of_problem(number, campaigns) {
            Err(_) if selected.is_ok() => {}
            of_problem => return Ok(NamedTraces { paths: of_problem?, problem: Some(number) }),
        }
    }
    let selected = selected.map_err(|error| unknown_test(&error, &tests, places))?;
    let is_of_selected_test =
        |path: &PathBuf| path.parent().is_some_and(|folder| selected.iter().any(|test| folder.ends_with(&test.name)));
    let paths = traces.iter().map(|trace| real_path(&trace.path)).filter(is_of_selected_test).collect();
    Ok(NamedTraces { paths, problem: None })
}

fn unknown_test(SelectError::Unknown { name, nearest }: &SelectError, tests: &[&TestInfo], places: &str) -> String {
    let parts = Vec::from_iter(BTreeSet::from_iter(tests.iter().map(|test| test.part.as_str())));
    let mut reason = format!("cannot read {name}: it is not a file, and no part, test or trace in {places}");
    if !parts.is_empty() {
        reason += &format!(", which has tests of {}", parts.join(" "));
    }
    reason + &nearest.first().map(|nearest| format!("; did you mean `{nearest}`?")).unwrap_or_default()
}

/// Returns the traces of all runs that show the problem with this number, counted from 1.
fn traces_of_problem(number: usize, campaigns: &[StoredCampaign]) -> Result<Vec<PathBuf>, String> {
    let [campaign] = campaigns else {
        return Err(format!("problem {number} needs exactly one campaign; name its directory"));
    };
    let summary = DiagnosedResults::read(campaign).map_err(|error| error.to_string())?;
    let problems = summary.problems();
    let Some(problem) = number.checked_sub(1).and_then(|place| problems.get(place)) else {
        let (folder, all) = (campaign.folder.display(), count(problems.len() as u64, "problem"));
        return Err(format!("there is no problem {number} in {folder}, which has {all}"));
    };
    let (mut traces, mut runs) = (Vec::new(), 0);
    let read = campaign.read_runs(|result| {
        if shows(&result, problem, &summary) {
            runs += 1;
            traces.extend(result.trace.as_deref().map(real_path));
        }
    });
    read.map_err(|error| error.to_string())?;
    let missing = runs - traces.iter().filter(|trace| trace.is_file()).count() as u64;
    let unsearched =
        if missing > 0 { format!(", of which {missing} cannot be searched without a trace") } else { String::new() };
    console::note(&format!("problem {number} is in {}{unsearched}", count(runs, "run")));
    Ok(traces)
}

fn shows(result: &RunResult, problem: &Problem<'_>, summary: &CampaignResults) -> bool {
    let mut symptoms = result.run.findings().filter_map(|finding| summary.symptoms.of(finding, result));
    symptoms.any(|symptom| problem.symptoms.iter().any(|(own, _)| std::ptr::eq(*own, symptom)))
}

/// Applies `--failed` and `--failed-test`. `places` says where the traces are from.
fn keep_outcomes(args: &GrepArgs, mut traces: Vec<TraceFile>, places: &str) -> Result<Vec<TraceFile>, CommandError> {
    if traces.is_empty() {
        return Err(CommandError::nothing(format!("there are no traces in {places}")));
    }
    let message = if args.failed_test {
        traces.retain(|trace| trace.outcome == Some(TraceOutcome::FailedTest));
        format!(
            "no run with a trace failed its test in {places}; --failed also selects the runs that only broke a rule"
        )
    } else {
        traces.retain(|trace| trace.has_failed() || !args.failed);
        format!("no run with a trace failed in {places}; omit --failed to search all traces")
    };
    if traces.is_empty() { Err(CommandError::nothing(message)) } else { Ok(traces) }
}
