//! The open problems of a solution: those of its last results, and the earlier ones whose fix is not confirmed.

use std::path::{Path, PathBuf};

use super::campaign::history::record_file;
use crate::analysis::diagnosis::DiagnosedResults;
use crate::analysis::history::{CodeVersion, HistoryEntry, ProblemHistory};
use crate::project::cargo::find::crate_here;
use crate::project::cargo::metadata::Crate;
use crate::project::dirs::history::campaigns_of;
use crate::project::dirs::runs::RUNS;
use crate::project::error::CommandError;
use crate::project::options::SolutionArgs;
use crate::project::solution::{BuiltIn, Solution, find_solution};
use crate::report::console;
use crate::runner::StoredCampaign;

pub(crate) struct OpenProblems {
    pub(crate) last: Option<(StoredCampaign, DiagnosedResults)>,
    pub(crate) record: ProblemHistory,
    /// Whether these are the problems on the reference Raft, only because the last campaign has used that.
    pub(crate) follows_reference_raft: bool,
}

/// Returns the folders of the recent campaigns of the solution around the current folder, the newest first.
pub(crate) fn campaigns_here(own: BuiltIn<'_>) -> Vec<PathBuf> {
    let solution = match crate_here().unwrap_or(None).filter(|_| own.is_reference()) {
        Some(folder) => Crate::open(&folder).map(|found| (Some(found.folder), found.name)),
        None => find_solution(&SolutionArgs::default(), own).map(|found| (found.sources(), found.name().to_owned())),
    };
    let Ok((Some(sources), name)) = solution else { return Vec::new() };
    campaigns_of(Path::new(RUNS), Some(&sources), &name).map(|campaign| campaign.folder).collect()
}

impl OpenProblems {
    pub(crate) fn of(solution: &dyn Solution) -> Result<OpenProblems, CommandError> {
        OpenProblems::read(solution.sources(), solution.name(), solution.has_reference_raft())
    }

    /// The crate need not compile for this.
    pub(crate) fn of_crate(own: Crate) -> Result<OpenProblems, CommandError> {
        OpenProblems::read(Some(own.folder), &own.name, false)
    }

    fn read(sources: Option<PathBuf>, name: &str, has_reference_raft: bool) -> Result<OpenProblems, CommandError> {
        let with_summary =
            |campaign: StoredCampaign| DiagnosedResults::read(&campaign).map(|summary| (campaign, summary));
        let last = campaigns_of(Path::new(RUNS), sources.as_deref(), name).next();
        let last = last.map(with_summary).transpose().map_err(CommandError::usage)?;
        let had_reference_raft = last.as_ref().is_some_and(|(campaign, _)| campaign.manifest.has_reference_raft());
        let read = record_file(sources, name, has_reference_raft || had_reference_raft).read(&CodeVersion::default());
        // The last campaign can still be shown.
        let record = read.inspect_err(|error| console::warning(&format!("earlier problems are unknown: {error}")));
        let follows_reference_raft = had_reference_raft && !has_reference_raft;
        let problems = OpenProblems { last, record: record.ok().flatten().unwrap_or_default(), follows_reference_raft };
        if problems.last.is_none() && problems.record.problems.is_empty() {
            return Err(CommandError::usage(
                "this solution has no results yet: run `raftlab check` first. To repeat a run without them, name a test and its --seed",
            ));
        }
        Ok(problems)
    }

    /// Returns the open problems that the last campaign has not shown.
    pub(crate) fn earlier(&self) -> Vec<&HistoryEntry> {
        let mut open = Vec::from_iter(self.record.problems.iter().filter(|entry| entry.is_open()));
        if let Some((_, summary)) = &self.last {
            let shown = summary.problems();
            let repeated = self.record.entries_behind_undiagnosed(&shown, summary);
            open.retain(|entry| {
                !repeated.contains(&entry.id) && !shown.iter().any(|problem| entry.is_shown_by(problem))
            });
        }
        open
    }
}
