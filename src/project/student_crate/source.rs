//! A folder with raftlab's sources, which a new crate can depend on.

use std::fs;
use std::path::Path;

use toml::Table;

use super::super::error::CommandError;
use crate::lang::source::RaftlabDependency;
use crate::report::console;

/// Checks that `folder` contains raftlab.
pub(crate) fn in_source_dir(folder: &Path) -> Result<RaftlabDependency, CommandError> {
    let manifest = folder.join("Cargo.toml");
    let wrong = |why: String| {
        CommandError::usage(format!(
            "--raftlab {}: {why}; name the directory of raftlab's own Cargo.toml",
            folder.display()
        ))
    };
    let text = fs::read_to_string(&manifest)
        .map_err(|error| wrong(format!("there is no raftlab here: {}: {error}", manifest.display())))?;
    let table: Table = text
        .parse()
        .map_err(|_| wrong(format!("there is no raftlab here: {} is not valid TOML", manifest.display())))?;
    let package = |key: &str| table.get("package")?.get(key)?.as_str();
    match package("name") {
        Some("raftlab") => {}
        Some(other) => return Err(wrong(format!("this is `{other}`, not raftlab"))),
        None => return Err(wrong(format!("there is no raftlab here: {} is not a package", manifest.display()))),
    }
    let (own, version) = (env!("CARGO_PKG_VERSION"), package("version").unwrap_or("another"));
    if version != own {
        console::warning(&format!("this is raftlab {own}, but {} holds version {version}", folder.display()));
    }
    let whole = dunce::canonicalize(folder).map_err(|error| wrong(error.to_string()))?;
    Ok(RaftlabDependency::Folder(whole))
}
