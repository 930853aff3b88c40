//! Builds a copy of the running program's crate with probes. Like another commit, it uses the libraries that cargo has already compiled.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use toml::{Table, Value};

use super::build::CargoMessages;
use super::copy::{CrateCopy, ModificationTimes};
use super::files::{CrateFiles, real};
use super::manifest::{DEV, MANIFEST, NORMAL, edit_sections, mark_version};
use super::metadata::{Crate, name_in_code};
use crate::lang::rust::probes;
use crate::lang::rust::probes::OmittedValues;
use crate::lang::source::{RustPackage, SourceFile};
use crate::project::dirs::cache::CacheLease;
use crate::project::dirs::{cache, hash_of};
use crate::runner::{this_program, wait};
use crate::support::managed_files;

const TABLE: &str = "probes.json";

/// Number of builds after which no probe reports values. The compiler only checks borrows once all types are right.
const ATTEMPTS: usize = 3;

pub(crate) struct ProbedProgram {
    pub(crate) program: PathBuf,
    pub(crate) table: PathBuf,
    _lease: CacheLease,
}

/// Waits for a command in a process group of its own, so that Ctrl-C does not look like its failure.
fn run_until(command: &mut Command, gives_up: &dyn Fn() -> bool) -> io::Result<std::process::ExitStatus> {
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(command, 0);
    match wait(command.stdin(Stdio::null()).spawn()?, |_| gives_up().then_some(()))? {
        (status, None) => Ok(status),
        (_, Some(())) => Err(io::ErrorKind::Interrupted.into()),
    }
}

/// Returns the copy of an earlier command, unless the program has changed since. Calls `announce` before a build.
pub(crate) fn build(
    package: &RustPackage,
    announce: &dyn Fn(),
    gives_up: &dyn Fn() -> bool,
) -> io::Result<ProbedProgram> {
    let own = dunce::canonicalize(std::env::current_exe()?)?;
    let entry = cache::dir().join(hash_of(own.as_os_str().as_encoded_bytes()));
    let lease = CacheLease::take(&entry).map_err(|failed| io::Error::other(failed.message))?;
    let _lock = managed_files::lock(&entry.join("lock"))?;
    let sources = package.sources();
    let programs = entry.join("programs");
    let folder = programs.join(hash_of(format!("{:?} {sources:?}", this_program()).as_bytes()));
    let built = ProbedProgram {
        program: folder.join(own.file_name().unwrap_or_default()),
        table: folder.join(TABLE),
        _lease: lease,
    };
    if built.program.is_file() {
        return Ok(built);
    }

    let files = CrateFiles::of_this_program(&package.folder).map_err(|failed| io::Error::other(failed.message))?;
    let original = &files.current;
    let profile = profile_of(&own, original)?;
    announce();
    managed_files::remove_marked(&programs)?;
    managed_files::take_marked(&programs)?;
    let adapt = |folder: &Path, manifest: &mut Table| {
        if folder == real(&original.folder) {
            adapt_manifest(manifest, original);
        }
    };
    // Other members of the workspace keep their paths and their times, so cargo does not compile them again.
    let copy = CrateCopy::make(&entry.join("sources"), &files.to_copy_work_tree(), ModificationTimes::Kept, &adapt)?;
    let probed = ProbedBuild { original, profile, copy };
    // The copy must not replace the program in the user's `target`.
    let target = tempfile::tempdir_in(&programs)?;
    let (program, table) = probed.build(&sources, target.path(), gives_up)?;
    fs::create_dir(&folder)?;
    fs::write(&built.table, serde_json::to_vec(&table)?)?;
    fs::rename(program, &built.program)?;
    Ok(built)
}

/// With another profile than that of the running program, cargo would compile all libraries again.
fn profile_of(program: &Path, original: &Crate) -> io::Result<String> {
    let below = dunce::canonicalize(&original.target_folder).ok().and_then(|target| program.strip_prefix(target).ok());
    match below.and_then(|path| path.parent()?.iter().rfind(|name| *name != "examples")?.to_str()) {
        Some("debug") => Ok("dev".to_owned()),
        Some(profile) => Ok(profile.to_owned()),
        None => Err(io::Error::other(
            "this program is not in cargo's directory `target`; run `raftlab` in the crate's directory",
        )),
    }
}

/// Prepares the manifest of the package that gets probes.
fn adapt_manifest(manifest: &mut Table, original: &Crate) {
    // The version can come from the workspace.
    if let Some(Value::Table(package)) = manifest.get_mut("package") {
        package.insert("version".to_owned(), original.version.as_str().into());
    }
    // With its own version, the copy does not replace the original in the build folder.
    mark_version(manifest, "+probes");
    manifest.remove("lints");
    // Probes call raftlab, but a library cannot use its dev-dependencies.
    let name = &original.raftlab_name;
    edit_sections(manifest, &mut |section| {
        let Some(entry) = section.get(DEV).and_then(|entries| entries.get(name)).cloned() else { return };
        if let Value::Table(entries) = section.entry(NORMAL).or_insert(Table::new().into()) {
            entries.insert(name.clone(), entry);
        }
    });
}

struct ProbedBuild<'a> {
    original: &'a Crate,
    profile: String,
    copy: CrateCopy,
}

impl ProbedBuild<'_> {
    /// Each further attempt leaves the values out where the compiler has refused them.
    fn build(
        &self,
        sources: &[SourceFile],
        target: &Path,
        gives_up: &dyn Fn() -> bool,
    ) -> io::Result<(PathBuf, probes::ProbeTable)> {
        let mut refused: Vec<[usize; 2]> = Vec::new();
        let mut attempt = 0;
        loop {
            let omitted =
                if attempt < ATTEMPTS { OmittedValues::Around(refused.clone()) } else { OmittedValues::Everywhere };
            let (files, table) = probes::rewrite(sources, &omitted, &name_in_code(&self.original.raftlab_name));
            for SourceFile { path, text } in files {
                self.copy.write(&real(&self.original.folder).join(path), text.as_bytes())?;
            }
            let outcome = self.compile(target, gives_up)?;
            if let Some(program) = outcome.program {
                return Ok((program, table));
            }
            let known = refused.len();
            for place in &outcome.places {
                let file = sources.iter().position(|source| Path::new(&*place.file).ends_with(&source.path));
                refused.extend(file.map(|file| [file, place.line as usize]).filter(|line| !refused.contains(line)));
            }
            if attempt == ATTEMPTS || refused.is_empty() {
                let place = outcome.places.first().map(|place| format!(" at {place}")).unwrap_or_default();
                return Err(io::Error::other(format!(
                    "the copy does not compile{place} ({})",
                    outcome.errors.lines().next().unwrap_or_default()
                )));
            }
            attempt = if refused.len() > known { attempt + 1 } else { ATTEMPTS };
        }
    }

    fn compile(&self, target: &Path, gives_up: &dyn Fn() -> bool) -> io::Result<CargoMessages> {
        let ProbedBuild { original, profile, copy } = self;
        let mut cargo = CrateCopy::cargo(original, &copy.path_of(&real(&original.workspace)), target);
        cargo
            .args(["build", "--offline", "--quiet", "--color=never", "--message-format=json", "--profile", profile])
            .args(original.program.options());
        cargo.arg("--manifest-path").arg(copy.path_of(&real(&original.folder)).join(MANIFEST));
        // The copy only plays a few runs.
        for setting in ["opt-level=0", "debug=false", "incremental=true"] {
            cargo.arg(format!("--config=profile.{profile}.package.{}.{setting}", original.name));
        }
        let [messages, errors] = ["stdout", "stderr"].map(|name| target.join(name));
        let status = run_until(cargo.stdout(File::create(&messages)?).stderr(File::create(&errors)?), gives_up)?;
        Ok(CargoMessages::of(&std::process::Output { status, stdout: fs::read(messages)?, stderr: fs::read(errors)? }))
    }
}
