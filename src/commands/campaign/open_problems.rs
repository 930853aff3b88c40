//! The open problems of a solution, with the numbers that `raftlab problems` shows and `raftlab replay` takes.
//!
//! The problems of the last campaign keep their numbers. The other ones of the record follow.

use std::path::{Path, PathBuf};

use super::history::record_file;
use crate::analysis::diagnosis::DiagnosedResults;
use crate::analysis::history::{CodeVersion, HistoryEntry, ProblemHistory, ProblemName};
use crate::project::cargo::find::crate_here;
use crate::project::cargo::metadata::Crate;
use crate::project::dirs::history::campaigns_of;
use crate::project::dirs::runs::RUNS;
use crate::project::error::CommandError;
use crate::project::options::SolutionArgs;
use crate::project::solution::{BuiltIn, Solution, find_solution};
use crate::report::console;
use crate::runner::StoredCampaign;
use crate::sim::base::OrderBy as _;

pub(crate) struct OpenProblems {
    pub(crate) last: Option<(StoredCampaign, DiagnosedResults)>,
    record: ProblemHistory,
    /// Whether these are the problems on the reference Raft, only because the last campaign has used that.
    pub(crate) follows_reference_raft: bool,
}

pub(crate) struct NumberedProblem {
    pub(crate) number: usize,
    pub(crate) name: ProblemName,
    pub(crate) is_error: bool,
    /// The path of the test with its reported run.
    pub(crate) test: String,
    pub(crate) seen: LastSeen,
}

/// When a problem has last occurred.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LastSeen {
    InLastResults,
    /// In an earlier campaign, and nothing suggests that it is gone.
    Earlier,
    /// Before an edit. Its tests have run without it since then, but not often enough to confirm a fix.
    BeforeEdit {
        has_passed_again: bool,
    },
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

    /// Returns the open problems that the last campaign has not shown. Those that may be fixed come last.
    pub(crate) fn earlier(&self) -> Vec<&HistoryEntry> {
        let mut open = Vec::from_iter(self.record.problems.iter().filter(|entry| entry.is_open()));
        if let Some((_, summary)) = &self.last {
            let shown = summary.problems();
            let repeated = self.record.entries_behind_undiagnosed(&shown, summary);
            open.retain(|entry| {
                !repeated.contains(&entry.id) && !shown.iter().any(|problem| entry.is_shown_by(problem))
            });
        }
        open.order_by_key(|entry| self.record.has_retested(entry));
        open
    }

    pub(crate) fn all(&self) -> Vec<NumberedProblem> {
        let shown = self.last.as_ref().map(|(_, summary)| summary.problems()).unwrap_or_default();
        let mut all = Vec::new();
        for (problem, number) in shown.iter().zip(1..) {
            // The open entries come first.
            let entry = self.record.problems.iter().find(|entry| entry.is_shown_by(problem));
            // `watch` confirms fixes, but stores no campaign.
            if entry.is_some_and(|entry| !entry.is_open()) {
                continue;
            }
            let name = entry.map_or_else(|| ProblemName::of(problem), |entry| entry.name.clone());
            let test = problem.lead().result.test.path();
            all.push(NumberedProblem { number, name, is_error: problem.is_error, test, seen: LastSeen::InLastResults });
        }
        for (entry, number) in self.earlier().into_iter().zip(shown.len() + 1..) {
            let (name, test) = (entry.name.clone(), entry.reported().test.clone());
            let seen = if self.record.has_retested(entry) {
                LastSeen::BeforeEdit { has_passed_again: entry.has_passed_again() }
            } else {
                LastSeen::Earlier
            };
            all.push(NumberedProblem { number, name, is_error: entry.is_error, test, seen });
        }
        all
    }
}
