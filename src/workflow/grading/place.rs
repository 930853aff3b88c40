//! Finds raftlab's own sources and the cache for compiled libraries.

use std::path::{Path, PathBuf};

use super::super::error::Failed;
use super::super::grade_options::GradeArgs;
use crate::sources::Raftlab;
use crate::workflow::folders::cache::{Lease, users_folder};
use crate::workflow::student_crate::source::folder as raftlab_in;

/// Returns the raftlab that submissions are built with: the folder given by `--raftlab`, or the clone that contains
/// the current folder, the clone that this program was built from, or the published version.
pub(crate) fn raftlab(args: &GradeArgs) -> Result<Raftlab, Failed> {
    if let Some(folder) = &args.raftlab {
        return raftlab_in(folder);
    }
    let here = std::env::current_dir().unwrap_or_default();
    match here.ancestors().find(|folder| is_clone(folder)) {
        Some(folder) => raftlab_in(folder),
        None => Ok(Raftlab::of_this_program()),
    }
}

fn is_clone(folder: &Path) -> bool {
    folder.join("labs/reference").is_dir() && folder.join("src/grade").is_dir()
}

/// Returns the folder that keeps compiled libraries between invocations.
pub(crate) fn cache(args: &GradeArgs) -> Result<PathBuf, Failed> {
    let cache = args.cache.clone().or_else(|| Some(users_folder()?.join(env!("CARGO_PKG_VERSION"))));
    let cache =
        cache.ok_or_else(|| Failed::usage("HOME is not set; name a directory for compiled libraries with --cache"))?;
    std::path::absolute(&cache).map_err(|error| Failed::usage(format!("--cache {}: {error}", cache.display())))
}

/// Keeps these libraries in raftlab's cache while the result lives. A folder that `--cache` names is never emptied.
pub(crate) fn lease(args: &GradeArgs) -> Result<Option<Lease>, Failed> {
    match cache(args) {
        Ok(folder) if args.cache.is_none() => Lease::take(&folder).map(Some),
        _ => Ok(None),
    }
}
