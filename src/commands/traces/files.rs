//! Finds stored traces, and gives them the short names that `raftlab grep` prints and `raftlab show` opens.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::commands::open_problems::campaigns_here;
use crate::project::dirs::history::campaigns_in;
use crate::project::dirs::runs::RUNS;
use crate::project::error::CommandError;
use crate::project::solution::BuiltIn;
use crate::runner::{Run, RunOutcome, StoredCampaign};
use crate::sim::base::OrderBy as _;

/// The endings of a plain trace and of a compressed one.
const ENDINGS: [&str; 2] = [".log", ".log.zst"];

/// A stored trace.
pub(in crate::commands) struct TraceFile {
    pub(in crate::commands) path: PathBuf,
    pub(in crate::commands) name: String,
    /// None if no stored result names this trace.
    pub(in crate::commands) outcome: Option<TraceOutcome>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::commands) enum TraceOutcome {
    Passed,
    /// The run has an error, such as a data race, but the test's own checks have not failed.
    BrokeRule,
    FailedTest,
}

impl TraceOutcome {
    pub(in crate::commands) fn of(run: &Run) -> TraceOutcome {
        match (&run.outcome, run.checks_met) {
            (outcome, _) if outcome.passed() => TraceOutcome::Passed,
            (_, Some(true)) | (RunOutcome::Violated(_), None) => TraceOutcome::BrokeRule,
            _ => TraceOutcome::FailedTest,
        }
    }
}

impl TraceFile {
    /// Without a result, the file's name has to tell, because only the traces of passed runs are compressed.
    pub(in crate::commands) fn has_failed(&self) -> bool {
        self.path.extension().is_none_or(|ending| ending != "zst") && self.outcome != Some(TraceOutcome::Passed)
    }
}

/// Returns the same path for all the ways to name a file.
pub(in crate::commands) fn real_path(path: &Path) -> PathBuf {
    fs::canonicalize(path).unwrap_or_else(|_| path.to_owned())
}

/// Returns all traces in a folder and its subfolders, or the file itself. Those of a merged campaign are in the folders of
/// its slices. With `is_one_of_several`, the names begin with the folder.
pub(in crate::commands) fn traces_of(root: &Path, is_one_of_several: bool) -> Result<Vec<TraceFile>, CommandError> {
    let (mut paths, mut outcomes) = (BTreeSet::new(), BTreeMap::new());
    if fs::metadata(root).map_err(|error| unreadable(root, &error))?.is_file() {
        paths.insert(root.to_owned());
    } else {
        collect(root, &mut paths)?;
    }
    let own: BTreeSet<PathBuf> = paths.iter().map(|path| real_path(path)).collect();
    // A trace is two levels below its campaign. The results say how its run has ended.
    let mut folders: BTreeSet<PathBuf> =
        own.iter().filter_map(|path| Some(path.parent()?.parent()?.to_owned())).collect();
    folders.insert(real_path(root));
    for campaign in folders.iter().filter_map(|folder| StoredCampaign::open(folder).ok()) {
        let is_searched = campaign.folder == real_path(root);
        // The traces can be searched even if the results are damaged.
        let _ = campaign.read_runs(|result| {
            let Some(trace) = result.trace.as_deref().map(real_path) else { return };
            if is_searched && !own.contains(&trace) && trace.is_file() {
                paths.insert(trace.clone());
            }
            outcomes.insert(trace, TraceOutcome::of(&result.run));
        });
    }
    let file = |path: PathBuf| TraceFile {
        name: if is_one_of_several { without_ending(&path) } else { short_name(&path, root) },
        outcome: outcomes.get(&real_path(&path)).copied(),
        path,
    };
    let mut traces: Vec<TraceFile> = paths.into_iter().map(file).collect();
    traces.order_by(|one, other| one.name.cmp(&other.name));
    Ok(traces)
}

/// Returns the trace that a user has named: a file, or a name from the output of `raftlab grep`, with or without the line.
/// A short name means the newest campaign that has this run.
pub(in crate::commands) fn find(typed: &Path, own: BuiltIn<'_>) -> PathBuf {
    if typed.exists() {
        return typed.to_owned();
    }
    let text = typed.to_string_lossy();
    let name = run_name_in(&text);
    let newest_first = |folder: &str| campaigns_in(Path::new(folder)).into_iter().rev();
    let campaigns = Vec::from_iter(newest_first(RUNS).chain(newest_first(".")).chain(campaigns_here(own)));
    let folders = [PathBuf::new(), PathBuf::from(RUNS)].into_iter().chain(campaigns.clone());
    let mut files = folders.flat_map(|folder| ENDINGS.map(|ending| folder.join(format!("{name}{ending}"))));
    let in_merged = || {
        let stored = campaigns.iter().filter(|folder| StoredCampaign::open(folder).is_ok());
        let mut traces = stored.filter_map(|folder| traces_of(folder, false).ok()).flatten();
        traces.find(|trace| trace.name == name).map(|trace| trace.path)
    };
    files.find(|file| file.is_file()).or_else(in_merged).unwrap_or_else(|| typed.to_owned())
}

/// Removes the line number from a name such as `backup/000001-0x12:40:`.
pub(in crate::commands) fn run_name_in(text: &str) -> &str {
    let text = text.trim_end_matches(':');
    text.trim_end_matches(|sign: char| sign.is_ascii_digit()).strip_suffix(':').unwrap_or(text)
}

fn collect(folder: &Path, traces: &mut BTreeSet<PathBuf>) -> Result<(), CommandError> {
    let mut folders = vec![folder.to_owned()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(&folder).map_err(|error| unreadable(&folder, &error))? {
            let path = entry.map_err(|error| unreadable(&folder, &error))?.path();
            if path.is_dir() {
                folders.push(path);
            } else if ENDINGS.iter().any(|ending| path.to_string_lossy().ends_with(ending)) {
                traces.insert(path);
            }
        }
    }
    Ok(())
}

/// Returns `test/iteration-seed`, whichever folder the search started in. If that folder contains several campaigns,
/// more of the path precedes it.
fn short_name(trace: &Path, root: &Path) -> String {
    let below = trace.strip_prefix(root).map_or(0, |rest| rest.components().count());
    // `.` has no name.
    let whole = real_path(trace);
    let components: Vec<_> = whole.components().collect();
    let start = components.len().saturating_sub(below.max(2));
    without_ending(&components[start..].iter().collect::<PathBuf>())
}

fn without_ending(trace: &Path) -> String {
    let name = trace.display().to_string();
    ENDINGS.iter().find_map(|ending| name.strip_suffix(ending)).unwrap_or(&name).to_owned()
}

fn unreadable(path: &Path, error: &io::Error) -> CommandError {
    CommandError::usage(format!("cannot read {}: {error}", path.display()))
}
