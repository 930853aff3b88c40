//! Compiles the program of a user's crate, as `cargo build --release` does.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::Value;

use super::find::MANIFEST;
use super::metadata::{Crate, cannot_start};
use crate::sources::cargo;
use crate::workflow::error::Failed;
use crate::workflow::folders::subfolders;
use crate::workflow::output;

/// What the user sees of a build.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Messages {
    /// Cargo prints its progress, warnings and errors itself.
    All,
    /// Nothing is printed. The error of a failed build contains those of the compiler.
    Errors,
}

impl Crate {
    /// Returns the path of the program.
    pub(crate) fn build(&self, messages: Messages) -> Result<PathBuf, Failed> {
        self.build_with(cargo(), messages)
    }

    /// Tells the user which crate a command is about, and if its build will take long.
    pub(crate) fn announce_build(&self) {
        output::note(&format!("building the crate {} in {}", self.name, self.folder.display()));
        if !self.has_compiled_raftlab() {
            output::note("the first build takes some minutes, because it compiles raftlab; later ones take seconds");
        }
    }

    fn has_compiled_raftlab(&self) -> bool {
        let is_raftlab = |name: &str| name.starts_with("libraftlab-") && name.ends_with(".rlib");
        let has_it = |folder: &Path| {
            let mut files = fs::read_dir(folder.join("release/deps")).into_iter().flatten().flatten();
            files.any(|file| is_raftlab(&file.file_name().to_string_lossy()))
        };
        // If the user's settings name a platform, it has a folder of its own.
        has_it(&self.build_folder) || subfolders(&self.build_folder).iter().any(|platform| has_it(platform))
    }

    pub(super) fn build_with(&self, mut cargo: Command, messages: Messages) -> Result<PathBuf, Failed> {
        cargo.args(["build", "--release", "--manifest-path"]).arg(self.folder.join(MANIFEST));
        cargo.args(&self.program_options);
        match messages {
            Messages::All => cargo.arg("--message-format=json-render-diagnostics").stderr(Stdio::inherit()),
            Messages::Errors => cargo.args(["--message-format=json", "--quiet"]),
        };
        if !colored::control::SHOULD_COLORIZE.should_colorize() {
            cargo.arg("--color=never");
        }
        let output = cargo.output().map_err(|error| cannot_start(&self.folder, &error))?;

        let mut program = None;
        let mut errors = String::new();
        let mut has_run_compiler = false;
        for line in String::from_utf8_lossy(&output.stdout).lines() {
            // Macros of libraries can print anything.
            let Ok(message) = serde_json::from_str::<Value>(line) else { continue };
            has_run_compiler |= message["reason"] == "build-finished";
            if let Some(path) = message["executable"].as_str() {
                program = Some(PathBuf::from(path));
            }
            if message["message"]["level"] == "error" {
                errors += message["message"]["rendered"].as_str().unwrap_or_default();
            }
        }
        if let Some(program) = program.filter(|_| output.status.success()) {
            return Ok(program);
        }
        errors += &String::from_utf8_lossy(&output.stderr);
        let details = match messages {
            Messages::All => ", so no test has run. Cargo says why, above".to_owned(),
            Messages::Errors => format!(":\n{}", errors.trim_end()),
        };
        Err(if has_run_compiler {
            Failed::usage(format!("the crate {} does not compile{details}", self.name))
        } else {
            Failed::trouble(format!("cargo cannot build the crate {}{details}", self.name))
        })
    }
}
