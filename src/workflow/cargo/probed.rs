//! Builds a copy of the running program's crate with probes. Like another commit, it uses the libraries that cargo has already compiled.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use toml::{Table, Value};

use super::build::Outcome;
use super::find::MANIFEST;
use super::metadata::Crate;
use super::revision::{mark_version, read_manifest};
use crate::owned;
use crate::probes::{self, Omitted};
use crate::runner::{this_program, wait};
use crate::sources::{Package, Source, cargo};
use crate::workflow::folders::cache::{self, Lease};
use crate::workflow::folders::hash_of;
use crate::workflow::folders::runs::RUNS;

const TABLE: &str = "probes.json";

/// Number of builds after which no probe reports values. The compiler only checks borrows once all types are right.
const ATTEMPTS: usize = 3;

/// Larger files are not copied, because they are hardly part of a build.
const LARGEST_FILE: u64 = 10 << 20;

pub(crate) struct ProbedProgram {
    pub(crate) program: PathBuf,
    pub(crate) table: PathBuf,
    _lease: Lease,
}

/// Waits for a command in a process group of its own, so that Ctrl-C does not look like its failure.
pub(crate) fn run_until(command: &mut Command, gives_up: &dyn Fn() -> bool) -> io::Result<std::process::ExitStatus> {
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(command, 0);
    match wait(command.stdin(Stdio::null()).spawn()?, |_| gives_up().then_some(()))? {
        (status, None) => Ok(status),
        (_, Some(())) => Err(io::ErrorKind::Interrupted.into()),
    }
}

/// Returns the copy of an earlier command, unless the program has changed since. Calls `announce` before a build.
pub(crate) fn build(package: &Package, announce: &dyn Fn(), gives_up: &dyn Fn() -> bool) -> io::Result<ProbedProgram> {
    let own = dunce::canonicalize(std::env::current_exe()?)?;
    let entry = cache::folder().join(hash_of(own.as_os_str().as_encoded_bytes()));
    let lease = Lease::take(&entry).map_err(|failed| io::Error::other(failed.message))?;
    let _lock = owned::lock(&entry.join("lock"))?;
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

    let original = Crate::open(&package.folder).map_err(|failed| io::Error::other(failed.message))?;
    let copy = CrateCopy { profile: profile_of(&own, &original)?, top: entry.join("sources"), original };
    announce();
    for folder in [&copy.top, &programs] {
        owned::remove_marked(folder)?;
        owned::take_marked(folder)?;
    }
    copy.copy_folder(Path::new(""))?;
    // The copy must not replace the program in the user's `target`.
    let target = tempfile::tempdir_in(&programs)?;
    let (program, table) = copy.build(&sources, target.path(), gives_up)?;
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
        None => {
            Err(io::Error::other("this program is not in cargo's folder `target`; run `raftlab` in the crate's folder"))
        }
    }
}

struct CrateCopy {
    original: Crate,
    profile: String,
    /// The copy of its workspace.
    top: PathBuf,
}

impl CrateCopy {
    /// Other members of the workspace keep their paths and their times, so cargo does not compile them again.
    fn copy_folder(&self, below: &Path) -> io::Result<()> {
        let folder = self.original.workspace.join(below);
        fs::create_dir_all(self.top.join(below))?;
        for entry in fs::read_dir(&folder)?.flatten() {
            let (from, name) = (entry.path(), entry.file_name());
            let to = self.top.join(below).join(&name);
            let is_hidden = name.as_encoded_bytes().starts_with(b".");
            let is_output = name == RUNS
                || from.join("CACHEDIR.TAG").exists()
                || [&self.top, &self.original.build_folder].iter().any(|own| own.starts_with(&from));
            let Some(metadata) = fs::metadata(&from).ok().filter(|_| !is_hidden && !is_output) else { continue };
            if entry.file_type()?.is_dir() {
                self.copy_folder(&below.join(&name))?;
            } else if metadata.is_dir() {
                // raftlab writes probes into `src`, which must never lead to the user's files.
                #[cfg(unix)]
                if name != "src" && !self.original.folder.starts_with(&from) {
                    std::os::unix::fs::symlink(from, to)?;
                }
            } else if name == MANIFEST
                && let Ok(mut manifest) = read_manifest(&from)
            {
                self.anchor_paths(&mut manifest, &folder);
                if folder == self.original.folder {
                    // The version can come from the workspace.
                    if let Some(Value::Table(package)) = manifest.get_mut("package") {
                        package.insert("version".to_owned(), self.original.version.as_str().into());
                    }
                    mark_version(&mut manifest, "+probes");
                    manifest.remove("lints");
                }
                fs::write(to, manifest.to_string())?;
            } else if metadata.is_file() && metadata.len() <= LARGEST_FILE {
                let mut file = File::create(to)?;
                io::copy(&mut File::open(from)?, &mut file)?;
                file.set_modified(metadata.modified()?)?;
            }
        }
        Ok(())
    }

    /// Makes the paths in a manifest absolute, as far as they leave the workspace.
    fn anchor_paths(&self, table: &mut Table, folder: &Path) {
        for (key, value) in table {
            match value {
                Value::Table(inner) => self.anchor_paths(inner, folder),
                Value::String(path) if key == "path" => {
                    let whole = folder.join(&*path);
                    if dunce::canonicalize(&whole).is_ok_and(|real| !real.starts_with(&self.original.workspace)) {
                        *path = whole.display().to_string();
                    }
                }
                _ => {}
            }
        }
    }

    fn folder(&self) -> io::Result<PathBuf> {
        let below = self.original.folder.strip_prefix(&self.original.workspace);
        Ok(self.top.join(below.map_err(|_| io::Error::other("the crate is outside of its workspace's folder"))?))
    }

    /// Each further attempt leaves the values out where the compiler has refused them.
    fn build(
        &self,
        sources: &[Source],
        target: &Path,
        gives_up: &dyn Fn() -> bool,
    ) -> io::Result<(PathBuf, probes::Table)> {
        let mut refused: Vec<[usize; 2]> = Vec::new();
        let mut attempt = 0;
        loop {
            let omitted = if attempt < ATTEMPTS { Omitted::Around(refused.clone()) } else { Omitted::Everywhere };
            let (files, table) = probes::rewrite(sources, &omitted);
            for Source { path, text } in files {
                let file = self.folder()?.join(path);
                fs::create_dir_all(file.parent().expect("a file is in a folder"))?;
                fs::write(file, text)?;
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

    fn compile(&self, target: &Path, gives_up: &dyn Fn() -> bool) -> io::Result<Outcome> {
        let CrateCopy { original, profile, .. } = self;
        let mut cargo = cargo();
        cargo.env("CARGO_BUILD_BUILD_DIR", &original.build_folder).env("CARGO_TARGET_DIR", target);
        cargo
            .args(["build", "--offline", "--quiet", "--color=never", "--message-format=json", "--profile", profile])
            .args(&original.program_options);
        cargo.arg("--manifest-path").arg(self.folder()?.join(MANIFEST));
        // The copy only plays a few runs.
        for setting in ["opt-level=0", "debug=false", "incremental=true"] {
            cargo.arg(format!("--config=profile.{profile}.package.{}.{setting}", original.name));
        }
        let [messages, errors] = ["stdout", "stderr"].map(|name| target.join(name));
        let status = run_until(cargo.stdout(File::create(&messages)?).stderr(File::create(&errors)?), gives_up)?;
        Ok(Outcome::of(&std::process::Output { status, stdout: fs::read(messages)?, stderr: fs::read(errors)? }))
    }
}
