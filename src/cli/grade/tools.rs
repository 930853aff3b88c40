//! The tools that compile submissions: prebuilt libraries for Rust, and a Go installation.

use std::path::PathBuf;

use super::super::args::GradeArgs;
use super::super::error::Failed;
use super::super::output;
use super::place;
use crate::golang::{go_root, prepare_compiler};
use crate::grade::{GoTools, Library, library as compiled};
use crate::lab::Conditions;

/// Returns raftlab and the libraries that Rust submissions may use. The first call compiles them.
pub(super) fn library(args: &GradeArgs, conditions: &Conditions) -> Result<Library, Failed> {
    let (raftlab, cache) = (place::raftlab(args)?, place::cache(args)?);
    let patience = if cache.join("target").is_dir() { "" } else { "; the first time, this takes some minutes" };
    output::say(&format!("raftlab and its libraries, compiled once: {}{patience}", cache.display()));
    compiled(&raftlab, &conditions.dependencies, &cache).map_err(Failed::trouble)
}

/// Returns the Go installation that compiles the Go submissions.
pub(super) fn go(args: &GradeArgs) -> Result<GoTools, Failed> {
    let cache = place::cache(args)?;
    std::fs::create_dir_all(&cache).map_err(|error| Failed::trouble(format!("{}: {error}", cache.display())))?;
    // Not in a submission's folder, where a file could select another Go version.
    let root = go_root(&cache)?;
    prepare_compiler(&cache, &cache.join("go"), output::setting_up_go)?;
    let named = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    let home = || Some(named("GOPATH").or_else(|| named("HOME").map(|home| home.join("go")))?.join("pkg/mod"));
    let modules = named("GOMODCACHE").or_else(home).filter(|folder| folder.is_dir());
    Ok(GoTools { root, cache: cache.join("go"), modules })
}
