//! Compiles submissions in Rust to WebAssembly. It runs only rustc, and links precompiled libraries.
#![cfg(unix)]

use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::compiler::{Compiled, MEMORY, Needs, Terms, Workshop};
use super::library::{Library, TARGET};
use super::submission::RustSources;
use crate::grade::processes::task::Language;
use crate::guest::messages::EXPORTS;
use crate::lab::UnsafeCode;

/// The compiled submission, in its `build` folder.
pub const MODULE: &str = "submission.wasm";

/// Compiles the files that [`RustSources::write`] wrote to `folder`.
///
/// # Errors
/// If the compiler cannot be started, or the disk is full.
pub(in crate::grade) fn compile(
    submission: &RustSources,
    folder: &Path,
    library: &Library,
    terms: &Terms<'_>,
) -> io::Result<Compiled> {
    let mut workshop = Workshop::open(folder, terms)?;
    let module = workshop.out.join(MODULE);
    let mut own = None;
    if submission.has_library() {
        let name = submission.crate_name();
        let file = workshop.out.join(format!("lib{name}.rlib"));
        let target = Target { file: "lib.rs", kind: "lib", name: &name, output: &file };
        let compiler = target.compiler(&mut workshop, submission, library, None)?;
        if let Some(error) = workshop.run(compiler)? {
            return workshop.conclude(Some(error));
        }
        own = Some(file);
    }
    let target = Target { file: "main.rs", kind: "bin", name: "submission", output: &module };
    let compiler = target.compiler(&mut workshop, submission, library, own)?;
    let error = match workshop.run(compiler)? {
        None => workshop.prepare(Language::Rust)?,
        error => error,
    };
    workshop.conclude(error)
}

/// A crate to compile.
struct Target<'a> {
    /// Name of the crate's root file in `src`.
    file: &'a str,
    kind: &'a str,
    name: &'a str,
    output: &'a Path,
}

impl Target<'_> {
    fn compiler(
        &self,
        workshop: &mut Workshop<'_>,
        submission: &RustSources,
        library: &Library,
        own: Option<PathBuf>,
    ) -> io::Result<Command> {
        let reads = [&library.compiler, &library.sysroot, &library.folder, &library.macros].map(Clone::clone).to_vec();
        let needs = Needs { reads, memory: Some(MEMORY), ..Needs::default() };
        let mut compiler = workshop.compiler(&library.compiler, needs)?;
        compiler.arg(Path::new("src").join(self.file)).args(["--crate-type", self.kind, "--crate-name", self.name]);
        compiler.args(["--target", TARGET]).arg("-o").arg(self.output).args([
            "--edition",
            submission.edition(),
            "-Coverflow-checks=on",
        ]);
        compiler.arg(format!("-Copt-level={}", library.opt_level));
        compiler.args(["-Cstrip=symbols", "-Ccodegen-units=1", "--diagnostic-width=110", "--color=never"]);
        match workshop.terms.unsafe_code {
            // Warnings that are new in this compiler must not become errors, even if the sources deny warnings.
            UnsafeCode::Report => compiler.args(["--cap-lints", "warn"]),
            UnsafeCode::Forbid => compiler.args(["-F", "unsafe_code"]),
        };
        // Macros are compiled for this machine, all other libraries for WebAssembly.
        for folder in [&library.folder, &library.macros] {
            compiler.arg("-L").arg(format!("dependency={}", folder.display()));
        }
        if self.kind == "bin" {
            compiler.args(EXPORTS.map(|name| format!("-Clink-arg=--export={name}")));
        }
        let own = own.map(|file| (submission.crate_name(), file));
        for (name, file) in library.names.iter().chain(&own) {
            compiler.arg("--extern").arg(format!("{name}={}", file.display()));
        }
        // Cargo would set these variables.
        compiler.env("CARGO_MANIFEST_DIR", workshop.folder).env("CARGO_PKG_NAME", submission.package());
        compiler.env("CARGO_CRATE_NAME", submission.crate_name()).env("CARGO_BIN_NAME", submission.package());
        compiler.env("CARGO_PKG_VERSION", "0.1.0");
        Ok(compiler)
    }
}
