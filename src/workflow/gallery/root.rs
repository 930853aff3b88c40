//! Finds raftlab's repository. The gallery is built from its sources.

use std::path::{Path, PathBuf};

use super::super::error::Failed;

/// The gallery's folder, relative to the repository's root.
pub(super) const GALLERY: &str = "labs/bugs";
/// The crate that the gallery's patches change.
pub(crate) const REFERENCE: &str = "labs/reference";

/// Returns `given` if it is the repository's root. Without `given`, searches the current folder and those above it.
pub(crate) fn find(given: Option<&Path>) -> Result<PathBuf, Failed> {
    if let Some(root) = given {
        return if is_root(root) { Ok(absolute(root)) } else { Err(not_a_root(root)) };
    }
    let here =
        std::env::current_dir().map_err(|error| Failed::trouble(format!("there is no current directory: {error}")))?;
    here.ancestors().find(|folder| is_root(folder)).map(absolute).ok_or_else(|| {
        Failed::usage(format!(
            "neither {} nor a directory above it has `{GALLERY}`; run this command in a clone of raftlab's repository, or \
             name the clone with --root",
            here.display()
        ))
    })
}

fn is_root(folder: &Path) -> bool {
    folder.join(GALLERY).is_dir() && folder.join(REFERENCE).is_dir()
}

fn not_a_root(folder: &Path) -> Failed {
    Failed::usage(format!(
        "{} is not a clone of raftlab's repository: it has no `{GALLERY}` beside a `{REFERENCE}`",
        folder.display()
    ))
}

/// cargo runs in another folder, where a relative path would be wrong.
fn absolute(path: &Path) -> PathBuf {
    std::path::absolute(path).unwrap_or_else(|_| path.to_owned())
}
