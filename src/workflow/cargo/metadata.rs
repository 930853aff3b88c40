//! What cargo knows about a crate before it builds it.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::find::{MANIFEST, RAFTLAB};
use crate::sources::cargo;
use crate::workflow::error::Failed;

/// A user's crate that depends on raftlab.
pub(crate) struct Crate {
    pub(crate) name: String,
    pub(super) version: String,
    pub(crate) folder: PathBuf,
    /// The folder of its workspace, which is usually its own.
    pub(super) workspace: PathBuf,
    /// Where cargo keeps compiled libraries. This is usually `target`.
    pub(crate) build_folder: PathBuf,
    /// Where it puts programs, which is usually the same.
    pub(super) target_folder: PathBuf,
    /// The folders of its local libraries, except raftlab.
    pub(crate) libraries: Vec<PathBuf>,
    /// The options with which cargo builds the program that has raftlab's command line.
    pub(super) program_options: Vec<String>,
}

impl Crate {
    /// Asks cargo about the crate or the workspace in a folder. This downloads nothing.
    pub(crate) fn open(folder: &Path) -> Result<Crate, Failed> {
        let manifest = folder.join(MANIFEST);
        let mut command = cargo();
        command.args(["metadata", "--no-deps", "--format-version=1", "--manifest-path"]).arg(&manifest);
        let output = command.output().map_err(|error| cannot_start(folder, &error))?;
        let Ok(metadata) = serde_json::from_slice::<Value>(&output.stdout) else {
            let reason = String::from_utf8_lossy(&output.stderr);
            let reason = reason.trim().trim_start_matches("error: ");
            return Err(Failed::usage(format!(
                "cargo cannot use {} ({}):\n{reason}",
                manifest.display(),
                output.status
            )));
        };
        let package = choose_package(list(&metadata["packages"]), folder)?;
        let folder = folder_of(package);
        let name = text(&package["name"]).to_owned();
        let program = choose_program(package).map_err(|reason| {
            Failed::usage(format!("the crate {name} in {} {reason}. {OR_REFERENCE}", folder.display()))
        })?;
        let libraries = list(&package["dependencies"]).iter().filter(|library| library["name"] != RAFTLAB);
        Ok(Crate {
            name,
            version: text(&package["version"]).to_owned(),
            folder: folder.to_owned(),
            workspace: text(&metadata["workspace_root"]).into(),
            build_folder: text(&metadata["build_directory"]).into(),
            target_folder: text(&metadata["target_directory"]).into(),
            libraries: libraries.filter_map(|library| Some(library["path"].as_str()?.into())).collect(),
            program_options: options_for(program),
        })
    }
}

pub(super) const OR_REFERENCE: &str = "To test raftlab's own Raft instead, add --reference";

pub(super) fn cannot_start(folder: &Path, error: &io::Error) -> Failed {
    Failed::usage(format!(
        "cannot start cargo, which builds the crate in {}: {error}. Install Rust from https://rustup.rs, and put cargo in your \
         PATH. {OR_REFERENCE}",
        folder.display()
    ))
}

/// Returns the package in a folder if that depends on raftlab, or else the only one of its workspace that does.
fn choose_package<'a>(all: &'a [Value], folder: &Path) -> Result<&'a Value, Failed> {
    let uses_raftlab = |package: &&Value| list(&package["dependencies"]).iter().any(|one| one["name"] == RAFTLAB);
    let users: Vec<&Value> = all.iter().filter(uses_raftlab).collect();
    let whole = dunce::canonicalize(folder).ok();
    if let Some(own) = users.iter().find(|package| dunce::canonicalize(folder_of(package)).ok() == whole) {
        return Ok(own);
    }
    match users[..] {
        [only] => Ok(only),
        [] => Err(Failed::usage(format!(
            "{} does not depend on raftlab: add it under [dependencies]. {OR_REFERENCE}",
            folder.join(MANIFEST).display()
        ))),
        _ => {
            let folders: Vec<String> = users.iter().map(|package| folder_of(package).display().to_string()).collect();
            Err(Failed::usage(format!(
                "several crates of this workspace use raftlab. Go to the folder of one:\n  {}",
                folders.join("\n  ")
            )))
        }
    }
}

fn folder_of(package: &Value) -> &Path {
    Path::new(text(&package["manifest_path"])).parent().expect("a manifest is in a folder")
}

/// Prefers the programs whose main file names raftlab. A library can have its adapter among its examples.
fn choose_program(package: &Value) -> Result<&Value, String> {
    let of_kind = |kind: &str| Vec::from_iter(list(&package["targets"]).iter().filter(|one| one["kind"][0] == kind));
    let naming_raftlab = |kind: &str| {
        let mut programs = of_kind(kind);
        programs.retain(|one| fs::read_to_string(text(&one["src_path"])).is_ok_and(|code| code.contains("raftlab::")));
        programs
    };
    let choices = [naming_raftlab("bin"), naming_raftlab("example"), of_kind("bin")];
    let Some(programs) = choices.into_iter().find(|programs| !programs.is_empty()) else {
        return Err("has no program: add a src/main.rs that calls `raftlab::cli::main`".to_owned());
    };
    if let [only] = programs[..] {
        return Ok(only);
    }
    programs.iter().copied().find(|one| one["name"] == package["default_run"]).ok_or_else(|| {
        let names: Vec<&str> = programs.iter().map(|one| text(&one["name"])).collect();
        format!("has several programs ({}): choose one with `default-run` in its Cargo.toml", names.join(", "))
    })
}

fn options_for(program: &Value) -> Vec<String> {
    let mut options = vec![format!("--{}={}", text(&program["kind"][0]), text(&program["name"]))];
    options.extend(list(&program["required-features"]).iter().map(|feature| format!("--features={}", text(feature))));
    options
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
