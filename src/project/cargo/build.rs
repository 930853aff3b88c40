//! Compiles the program of a user's crate, as `cargo build --release` does.

use std::io::{self, BufRead as _, BufReader};
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

use serde_json::Value;

use super::manifest::{MANIFEST, RAFTLAB};
use super::metadata::{Crate, cannot_start};
use crate::lang::source::{RustPackage, cargo};
use crate::project::error::CommandError;
use crate::report::console;
use crate::sim::base::SourceLocation;

/// What the user sees of a build.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum BuildMessages {
    /// Cargo prints its progress, warnings and errors itself.
    All,
    /// Nothing is printed. The error of a failed build contains those of the compiler.
    Errors,
}

pub(super) struct BuiltProgram {
    pub(super) program: PathBuf,
    skips_assertions: bool,
}

impl Crate {
    /// Returns the path of the program.
    pub(crate) fn build(&self, messages: BuildMessages) -> Result<PathBuf, CommandError> {
        let BuiltProgram { program, skips_assertions } = self.build_with(cargo(), messages)?;
        if skips_assertions && self.may_have_debug_assertions() {
            console::warning(&format!(
                "this build skips every `debug_assert!`. To check them, add `debug-assertions = true` below \
                     `[profile.release]` in {}, and `raftlab = {{ debug-assertions = false }}` below `[profile.release.package]`",
                self.workspace.join(MANIFEST).display()
            ));
        }
        Ok(program)
    }

    /// An adapter's library can come from a registry, whose sources raftlab does not read.
    fn may_have_debug_assertions(&self) -> bool {
        let folders = [&self.folder].into_iter().chain(&self.libraries);
        let mut sources = folders.flat_map(|folder| RustPackage::in_dir(folder).sources());
        sources.any(|source| source.text.contains("debug_assert") || source.text.contains("main_of_library"))
    }

    /// Tells the user which crate a command is about.
    pub(crate) fn announce_build(&self) {
        console::note(&format!("building the crate {} in {}", self.name, self.folder.display()));
    }

    pub(super) fn build_with(&self, mut cargo: Command, messages: BuildMessages) -> Result<BuiltProgram, CommandError> {
        cargo.args(["build", "--release", "--manifest-path"]).arg(self.folder.join(MANIFEST));
        cargo.args(self.program.options());
        if !colored::control::SHOULD_COLORIZE.should_colorize() {
            cargo.arg("--color=never");
        }
        let output = match messages {
            BuildMessages::All => run_visibly(cargo.arg("--message-format=json-render-diagnostics")),
            BuildMessages::Errors => cargo.args(["--message-format=json", "--quiet"]).output(),
        };
        let output = output.map_err(|error| cannot_start(&self.folder, &error))?;

        let CargoMessages { program, errors, has_run_compiler, skips_assertions, .. } = CargoMessages::of(&output);
        if let Some(program) = program {
            return Ok(BuiltProgram { program, skips_assertions });
        }
        let details = match messages {
            BuildMessages::All => ", so no test has run. Cargo says why, above".to_owned(),
            BuildMessages::Errors => format!(":\n{}", errors.trim_end()),
        };
        Err(if has_run_compiler {
            CommandError::usage(format!("the crate {} does not compile{details}", self.name))
        } else {
            CommandError::environment(format!("cargo cannot build the crate {}{details}", self.name))
        })
    }
}

/// Runs cargo with the user's stderr. Prints a note as soon as cargo's messages show that this is the long first build.
fn run_visibly(cargo: &mut Command) -> io::Result<Output> {
    let mut child = cargo.stdin(Stdio::null()).stdout(Stdio::piped()).spawn()?;
    let mut stdout = Vec::new();
    let mut is_first_build = None;
    for line in BufReader::new(child.stdout.take().expect("it is piped")).split(b'\n') {
        let line = line?;
        if is_first_build.is_none() {
            is_first_build = serde_json::from_slice(&line).ok().as_ref().and_then(shows_first_build);
            if is_first_build == Some(true) {
                console::clear_line();
                console::note(
                    "the first build takes some minutes, because it compiles raftlab; later ones take seconds",
                );
            }
        }
        stdout.extend(line);
        stdout.push(b'\n');
    }
    Ok(Output { status: child.wait()?, stdout, stderr: Vec::new() })
}

/// Returns none if a message of cargo does not tell. Cargo reports a library once it is ready. In a later build, raftlab
/// is reported at once, as `fresh`. In a first build, newly compiled libraries from the registry precede it.
fn shows_first_build(message: &Value) -> Option<bool> {
    let is_compiled = !message["fresh"].as_bool()?;
    if message["target"]["name"] == RAFTLAB {
        return Some(is_compiled);
    }
    let is_local = message["package_id"].as_str()?.starts_with("path+");
    (is_compiled && !is_local).then_some(true)
}

/// What cargo has said about a build, in JSON.
#[derive(Default)]
pub(super) struct CargoMessages {
    /// None if the build has failed.
    pub(super) program: Option<PathBuf>,
    pub(super) errors: String,
    /// The lines of these errors.
    pub(super) places: Vec<SourceLocation>,
    has_run_compiler: bool,
    /// Whether the program was built without debug assertions.
    skips_assertions: bool,
}

impl CargoMessages {
    pub(super) fn of(output: &Output) -> CargoMessages {
        let mut outcome = CargoMessages::default();
        for line in String::from_utf8_lossy(&output.stdout).lines() {
            // Macros of libraries can print anything.
            let Ok(message) = serde_json::from_slice::<Value>(line.as_bytes()) else { continue };
            outcome.has_run_compiler |= message["reason"] == "build-finished";
            if let Some(path) = message["executable"].as_str().filter(|_| output.status.success()) {
                outcome.program = Some(PathBuf::from(path));
                outcome.skips_assertions = message["profile"]["debug_assertions"] == false;
            }
            if message["message"]["level"] == "error" {
                outcome.errors += message["message"]["rendered"].as_str().unwrap_or_default();
                outcome
                    .places
                    .extend(message["message"]["spans"].as_array().into_iter().flatten().filter_map(place_of));
            }
        }
        outcome.errors += &String::from_utf8_lossy(&output.stderr);
        outcome
    }
}

/// For code of a macro, returns the line of its call.
fn place_of(span: &Value) -> Option<SourceLocation> {
    let own = SourceLocation::new(span["file_name"].as_str()?, span["line_start"].as_u64()? as u32);
    place_of(&span["expansion"]["span"]).or(Some(own))
}
