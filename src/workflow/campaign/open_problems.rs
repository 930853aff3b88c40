//! The open problems of a solution, with the numbers that `raftlab problems` shows and `raftlab replay` takes.
//!
//! The problems of the last campaign keep their numbers. The other ones of the record follow.

use std::path::{Path, PathBuf};

use super::memory::record_file;
use super::subject::Subject;
use crate::memory::{Code, Entry, Name, Record};
use crate::runner::internal::{StoredCampaign, Summary};
use crate::workflow::cargo::metadata::Crate;
use crate::workflow::error::Failed;
use crate::workflow::folders::history::campaigns_of;
use crate::workflow::folders::runs::RUNS;
use crate::workflow::output;

pub(crate) struct OpenProblems {
    pub(crate) last: Option<(StoredCampaign, Summary)>,
    record: Record,
    /// Whether these are the problems on the reference Raft, only because the last campaign has used that.
    pub(crate) follows_reference_raft: bool,
}

pub(crate) struct Numbered {
    pub(crate) number: usize,
    pub(crate) name: Name,
    pub(crate) is_error: bool,
    /// The path of the test with its reported run.
    pub(crate) test: String,
    pub(crate) is_in_last_results: bool,
}

impl OpenProblems {
    pub(crate) fn of(solution: &Subject) -> Result<OpenProblems, Failed> {
        OpenProblems::read(solution.sources(), &solution.name, solution.has_reference_raft())
    }

    /// The crate need not compile for this.
    pub(crate) fn of_crate(own: Crate) -> Result<OpenProblems, Failed> {
        OpenProblems::read(Some(own.folder), &own.name, false)
    }

    fn read(sources: Option<PathBuf>, name: &str, has_reference_raft: bool) -> Result<OpenProblems, Failed> {
        let with_summary = |campaign: StoredCampaign| campaign.read_summary().map(|summary| (campaign, summary));
        let last = campaigns_of(Path::new(RUNS), sources.as_deref(), name).next();
        let last = last.map(with_summary).transpose().map_err(Failed::usage)?;
        let had_reference_raft = last.as_ref().is_some_and(|(campaign, _)| campaign.manifest.has_reference_raft());
        let read = record_file(sources, name, has_reference_raft || had_reference_raft).read(&Code::default());
        // The last campaign can still be shown.
        let record = read.inspect_err(|error| output::warning(&format!("earlier problems are unknown: {error}")));
        let follows_reference_raft = had_reference_raft && !has_reference_raft;
        let problems = OpenProblems { last, record: record.ok().flatten().unwrap_or_default(), follows_reference_raft };
        if problems.last.is_none() && problems.record.problems.is_empty() {
            return Err(Failed::usage(
                "this solution has no results yet: run `raftlab check` first. To repeat a run without them, name a test and its --seed",
            ));
        }
        Ok(problems)
    }

    /// Returns those that the last campaign has not shown.
    pub(crate) fn earlier(&self) -> Vec<&Entry> {
        let shown = self.last.as_ref().map(|(_, summary)| summary.problems()).unwrap_or_default();
        let open = self.record.problems.iter().filter(|entry| entry.is_open());
        open.filter(|entry| !shown.iter().any(|problem| entry.is_shown_by(problem))).collect()
    }

    pub(crate) fn all(&self) -> Vec<Numbered> {
        let shown = self.last.as_ref().map(|(_, summary)| summary.problems()).unwrap_or_default();
        let mut all = Vec::new();
        for (problem, number) in shown.iter().zip(1..) {
            // The open entries come first.
            let entry = self.record.problems.iter().find(|entry| entry.is_shown_by(problem));
            // `watch` confirms fixes, but stores no campaign.
            if entry.is_some_and(|entry| !entry.is_open()) {
                continue;
            }
            let name = entry.map_or_else(|| Name::of(problem), |entry| entry.name.clone());
            let test = problem.lead().result.test.path();
            all.push(Numbered { number, name, is_error: problem.is_error, test, is_in_last_results: true });
        }
        for (entry, number) in self.earlier().into_iter().zip(shown.len() + 1..) {
            let (name, test) = (entry.name.clone(), entry.reported().test.clone());
            all.push(Numbered { number, name, is_error: entry.is_error, test, is_in_last_results: false });
        }
        all
    }
}
