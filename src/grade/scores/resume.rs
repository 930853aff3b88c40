//! Decides which stored runs of a submission `--resume` can keep.
#![cfg(unix)]

use std::fs;
use std::io;
use std::path::Path;
use std::sync::Arc;

use super::auto::MOST_RUNS;
use crate::lab::Test;
use crate::runner::internal::{Manifest, RunResult, Store, StoreError, StoredCampaign};

/// The file with the marks, which are only valid for the runs beside it.
pub(in crate::grade) const GRADE_FILE: &str = "grade.json";

/// Pairs of an earlier and a later release in which a seed gives the same run in Rust, if the manifests name the same rules.
const SAME_RUNS: [(&str, &str); 2] = [("0.1.1", "0.1.3"), ("0.1.2", "0.1.3")];

/// Release 0.1.1 stored a failure of this rule instead of a run, once the submission had used up its quota.
const QUOTA_SPENT: &str = "limit submission_time";

/// Opens the store in `folder`, and empties it if its runs are those of another program. With `is_auto`, `manifest` gets the
/// numbers of runs that were decided before.
pub(super) fn open(
    folder: &Path,
    manifest: &mut Manifest,
    tests: &[Arc<Test>],
    is_auto: bool,
) -> Result<Store, StoreError> {
    let mut stored = match StoredCampaign::open(folder) {
        Err(StoreError::Missing { .. }) => return Store::create(folder, manifest),
        stored => stored?,
    };
    let has_same_runs =
        stored.manifest.go_version().is_none() && SAME_RUNS.contains(&(&stored.manifest.raftlab, &manifest.raftlab));
    // The results of any other release must stay. `Store::reopen` explains why it cannot continue them.
    if has_same_runs || manifest.is_of_same_release(&stored.manifest) {
        if stored.manifest.program != manifest.program || stored.manifest.rules != manifest.rules {
            begin_anew(folder, tests)?;
            return Store::create(folder, manifest);
        }
        stored.set_points(&manifest.tests)?;
        manifest.raftlab.clone_from(&stored.manifest.raftlab);
    }
    for (plan, earlier) in manifest.tests.iter_mut().zip(&stored.manifest.tests) {
        if is_auto && earlier.iterations == Some(MOST_RUNS) {
            plan.iterations = earlier.iterations;
        }
    }
    let has_run = |result: RunResult| result.run.outcome.finding().is_none_or(|finding| finding.rule != QUOTA_SPENT);
    let mut have_all_run = true;
    let mut store = Store::reopen(folder, manifest, |result| have_all_run &= has_run(result))?;
    if !have_all_run {
        store.retain_runs(has_run)?;
    }
    Ok(store)
}

/// Removes the results of another program.
fn begin_anew(folder: &Path, tests: &[Arc<Test>]) -> Result<(), StoreError> {
    let io = |error| StoreError::Io { path: folder.to_owned(), error };
    let is_gone = |removed: io::Result<()>| match removed {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(io(error)),
        _ => Ok(()),
    };
    is_gone(fs::remove_file(folder.join(GRADE_FILE)))?;
    is_gone(fs::remove_file(folder.join("campaign.json")))?;
    tests.iter().try_for_each(|test| is_gone(fs::remove_dir_all(folder.join(&test.info.name))))
}
