//! The problems that `--until-new` goes past.

use super::plan::Plan;
use crate::diagnosis::Problem;
use crate::oracle::Rank;
use crate::runner::internal::{Manifest, Summary};
use crate::workflow::folders::history::earlier_campaigns;
use crate::workflow::output;

pub(crate) struct KnownProblems {
    campaigns: Vec<Summary>,
    /// Whether warnings fail a run.
    is_strict: bool,
}

impl KnownProblems {
    /// Reads the solution's last campaign, and the recent ones of the code as it is now. A search can end before it meets
    /// all known problems, so the next one would otherwise take them for new.
    pub(super) fn read(plan: &Plan, manifest: &Manifest) -> KnownProblems {
        let sources = plan.subject.sources();
        let mut campaigns = Vec::new();
        for (age, stored) in earlier_campaigns(&plan.storage.traces.folder, sources.as_deref(), manifest).enumerate() {
            if age > 0 && (stored.manifest.program != manifest.program || plan.subject.has_other_files(&stored)) {
                continue;
            }
            match stored.read_progress() {
                Ok(progress) => campaigns.push(progress.summary),
                Err(error) => output::warning(&format!("{error}; the problems of that campaign count as new")),
            }
        }
        KnownProblems { campaigns, is_strict: plan.selection.rules.strict }
    }

    /// Returns each known problem that fails runs once.
    pub(crate) fn errors(&self) -> Vec<Problem<'_>> {
        let mut errors: Vec<Problem<'_>> = Vec::new();
        for problem in self.all() {
            if !problem.is_among(&errors) {
                errors.push(problem);
            }
        }
        errors
    }

    /// Returns the place of the first new error among the problems of the search.
    pub(crate) fn first_new(&self, problems: &[Problem<'_>]) -> Option<usize> {
        let known = self.all();
        problems.iter().position(|problem| self.is_error(problem) && !problem.is_among(&known))
    }

    fn all(&self) -> Vec<Problem<'_>> {
        self.campaigns.iter().flat_map(Summary::problems).filter(|problem| self.is_error(problem)).collect()
    }

    fn is_error(&self, problem: &Problem<'_>) -> bool {
        self.is_strict || problem.rank != Rank::Warning
    }
}
