//! Identifies a version of a Rust crate in the cache of results.
//!
//! The program's own bytes cannot do that, because a version compiles to other bytes once it is built as a base.

use std::fs;

use serde::{Deserialize, Serialize};

use crate::commands::campaign::plan::Plan;
use crate::lang::source::{FileUse, UsedFiles, inputs_of_this_program};
use crate::project::cached::CacheInputs;
use crate::project::dirs::repository::Repository;
use crate::runner::this_program;
use crate::sim::trace::Digest;
use crate::tester::lab::Test;

/// The name under which a result notes the program that produced it.
const PROGRAM: &str = "crate";

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct CrateInputs {
    /// A digest of the version's files, and of all that both versions share.
    files: String,
    /// The digest of the running program, or none for a base. The same files can also be built with other features, so the
    /// current version only reuses the results of this very program.
    program: Option<String>,
}

impl CrateInputs {
    /// `snapshot` is the digest of the work tree's files. Returns none if this program cannot be identified.
    pub(crate) fn of_work_tree(snapshot: &str, plan: &Plan, repository: &Repository) -> Option<CrateInputs> {
        Some(CrateInputs {
            program: Some(this_program()?.to_string()),
            ..CrateInputs::of_snapshot(snapshot, plan, repository)
        })
    }

    /// Identifies a base that passed earlier with these files.
    pub(crate) fn of_snapshot(snapshot: &str, plan: &Plan, repository: &Repository) -> CrateInputs {
        let mut digest = Digest::EMPTY;
        // For a dependency from Git or from a registry, raftlab's folder contains its revision.
        let raftlab = (env!("CARGO_PKG_VERSION"), env!("CARGO_MANIFEST_DIR"));
        digest.bytes(format!("{snapshot} {raftlab:?} {}", plan.solution.name()).as_bytes());
        for shared in inputs_of_this_program().iter().filter(|input| !input.starts_with(&repository.top)) {
            digest.word(Digest::of_many(&fs::read(shared).unwrap_or_default()).bits());
        }
        CrateInputs { files: digest.to_string(), program: None }
    }

    /// A commit is built with the ignored files of the work tree, so its results only hold while this program stays the same.
    pub(crate) fn of_commit(commit: &str) -> Option<CrateInputs> {
        Some(CrateInputs { files: format!("{commit} {}", this_program()?), program: None })
    }
}

impl CacheInputs for CrateInputs {
    fn fingerprint(&self, _: &Test) -> Option<String> {
        Some(self.files.clone())
    }

    fn used_by(&self, _: &Test) -> UsedFiles {
        let mut used = UsedFiles::default();
        used.add(PROGRAM, &FileUse::Everything, self.program.as_deref().unwrap_or_default());
        used
    }

    fn reuse(&self, used: &UsedFiles) -> bool {
        self.program.is_none() || self.program == used.answer(PROGRAM, &FileUse::Everything)
    }
}
