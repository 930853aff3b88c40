//! The version under test.
//!
//! A version is the bytes that its build and its runs can read. Go servers only see a copy of the solution's files, and only
//! if their code opens files. A Rust program can open any file, so all files of its snapshot count.
#![expect(clippy::disallowed_types, reason = "files have real times, which no run sees")]

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;

use super::history::{BaseEntry, BaseStatus};
use super::old_program::CrateInputs;
use crate::commands::campaign::plan::Plan;
use crate::project::cargo::files::CrateFiles;
use crate::project::dirs::repository::Repository;
use crate::project::dirs::snapshot::WorkTreeSnapshot;
use crate::project::error::CommandError;
use crate::runner::Cache;

pub(super) struct CurrentVersion {
    pub(super) repository: Repository,
    pub(super) head: String,
    pub(super) snapshot: WorkTreeSnapshot,
    /// The folder of the Raft package or of the crate.
    pub(super) folder: PathBuf,
    /// The same folder from the top of the repository.
    pub(super) folder_name: String,
    /// None for a Go solution.
    pub(super) crate_files: Option<Arc<CrateFiles>>,
    /// A digest of what each test can read, by its path. It is empty for the tests of labs that are not started.
    pub(super) digests: BTreeMap<String, String>,
    rules: String,
    /// When the snapshot was complete.
    taken: SystemTime,
}

impl CurrentVersion {
    /// Saves the work tree to `objects`. The solution is in `folder`.
    pub(super) fn take(
        plan: &Plan,
        repository: Repository,
        objects: &Path,
        folder: &Path,
    ) -> Result<CurrentVersion, CommandError> {
        let head = repository.head()?;
        let cannot = |error| CommandError::environment(format!("cannot save a snapshot of your files: {error}"));
        let folder = dunce::canonicalize(folder).map_err(cannot)?;
        let folder_name = repository.name_of(&folder).ok_or_else(|| {
            CommandError::usage(format!("the gate needs a directory whose name is valid UTF-8: {}", folder.display()))
        })?;
        let (root, inputs, crate_files) = match plan.solution.go_root() {
            Some(root) => (dunce::canonicalize(Path::new(".").join(root)).map_err(cannot)?, BTreeSet::new(), None),
            None => {
                let files = CrateFiles::of_this_program(&folder)?;
                (files.workspace(), files.inputs_and_manifests(), Some(Arc::new(files)))
            }
        };
        // A repository can contain only the package of Raft.
        let root = if root.starts_with(&repository.top) { root } else { repository.top.clone() };
        let snapshot = WorkTreeSnapshot::take(&repository, objects, &root, &inputs).map_err(cannot)?;

        let mut digests =
            BTreeMap::from_iter(plan.selection.not_started.iter().map(|test| (test.path(), String::new())));
        for planned in &plan.selection.tests {
            let digest = plan.solution.version_digest(&planned.test).unwrap_or_else(|| snapshot.digest.clone());
            digests.insert(planned.test.path(), digest);
        }
        let rules =
            format!("{}{}", plan.selection.rules, if plan.solution.has_reference_raft() { " reference" } else { "" });
        Ok(CurrentVersion {
            repository,
            head,
            snapshot,
            folder,
            folder_name,
            crate_files,
            digests,
            rules,
            taken: SystemTime::now(),
        })
    }

    /// Returns the cache for the results of this version.
    pub(super) fn results(&self, plan: &Plan) -> Option<Arc<dyn Cache>> {
        if self.crate_files.is_none() {
            return plan.cache.clone();
        }
        let inputs = CrateInputs::of_work_tree(&self.snapshot.digest, plan, &self.repository)?;
        plan.cache_with(Arc::new(inputs), &plan.config())
    }

    /// Returns an entry for this solution. It has neither a snapshot nor tests yet.
    pub(super) fn entry(&self, standing: BaseStatus) -> BaseEntry {
        BaseEntry {
            standing,
            commit: self.head.clone(),
            tree: None,
            folder: self.folder_name.clone(),
            is_in_go: self.crate_files.is_none(),
            rules: self.rules.clone(),
            tests: BTreeMap::new(),
            regressions: BTreeMap::new(),
        }
    }

    /// Returns whether an entry is about this solution and these rules. A repository can contain several solutions.
    pub(super) fn shares_solution_with(&self, entry: &BaseEntry) -> bool {
        if entry.is_in_go != self.crate_files.is_none() || entry.rules != self.rules {
            return false;
        }
        let is_source = |name: &str| if entry.is_in_go { name.ends_with(".go") } else { name == "Cargo.toml" };
        let is_still_there = self.snapshot.files.iter().any(|file| {
            let (folder, name) = file.rsplit_once('/').unwrap_or(("", file));
            folder == entry.folder && is_source(name)
        });
        entry.folder == self.folder_name || !is_still_there
    }

    /// Returns whether an entry with a snapshot is this very version, for the tests that both have.
    pub(super) fn is_same_as(&self, entry: &BaseEntry) -> bool {
        let is_same = |(test, digest): (&String, &String)| entry.tests.get(test).is_none_or(|other| other == digest);
        // Digests also change with raftlab and Go, but the tree does not.
        entry.tree.as_ref().is_some_and(|tree| *tree == self.snapshot.tree || self.digests.iter().all(is_same))
    }

    /// Returns a file in which the snapshot lacks the code that ran. Cargo built a Rust program before the snapshot was taken.
    pub(super) fn file_edited_after_build(&self) -> Option<PathBuf> {
        let files = self.crate_files.as_ref()?;
        let modified = |file: &Path| fs::metadata(file).and_then(|found| found.modified()).ok();
        let built = std::env::current_exe().ok().and_then(|program| modified(&program));
        // An edit after the snapshot does no harm, because the snapshot still has the code that ran.
        let is_in_between = |file: &&PathBuf| modified(file) > built && modified(file) <= Some(self.taken);
        files.inputs().iter().find(is_in_between).cloned()
    }
}
