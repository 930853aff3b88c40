//! Builds another commit of a crate, with the libraries that cargo has compiled for the work tree.
//!
//! A copy of the commit gets the work tree's raftlab and profiles. So both sides have the same tests, and raftlab is not
//! compiled again.
//!
//! In a shared build folder, cargo tells packages apart by their versions and their paths within their workspaces. It would
//! take the old code for the new one, or the reverse. So each package of the copy gets another version.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use tempfile::TempDir;
use toml::{Table, Value};

use super::build::Messages;
use super::find::{DEPENDENCIES, MANIFEST, is_raftlab, raftlab_in};
use super::metadata::Crate;
use super::program::Program;
use crate::owned;
use crate::sources::cargo;
use crate::workflow::error::Failed;
use crate::workflow::folders::cache::{self, Lease};
use crate::workflow::folders::hash_of;
use crate::workflow::folders::revision::Checkout;
use crate::workflow::output;

/// The ending of those versions. Cargo ignores such an ending when it looks for a version that fits.
const VERSION_MARK: &str = "+against";

const LOCK_FILE: &str = "Cargo.lock";

/// The program of another commit. Dropping it removes its file.
pub(crate) struct BuiltRevision {
    pub(crate) program: Program,
    _target: TempDir,
    _lease: Lease,
}

/// Builds the commit of a crate in `checkout`. The error is one of usage if that commit is to blame.
pub(crate) fn build(current: &Crate, checkout: &Checkout) -> Result<BuiltRevision, Failed> {
    // All commits use one path, so that they replace each other in the build folder instead of filling it.
    let entry = cache::folder().join(hash_of(current.build_folder.as_os_str().as_encoded_bytes()));
    let lease = Lease::take(&entry).map_err(|failed| Failed::trouble(failed.message))?;
    let cannot = |error: io::Error| Failed::trouble(format!("cannot prepare a build in {}: {error}", entry.display()));
    let _lock = owned::lock(&entry.join("lock")).map_err(cannot)?;
    let top = entry.join("sources");
    let settings = Settings::of(current).map_err(cannot)?;
    copy(&checkout.top, &top, &settings).map_err(cannot)?;

    let below = checkout.folder.strip_prefix(&checkout.top).expect("the folder is a part of the checkout");
    let old = Crate::open(&top.join(below))?;
    for library in old.libraries.iter().filter(|library| current.libraries.contains(library)) {
        output::warning(&format!(
            "both sides use the library in {} as it is now, so its changes are not compared. For those, use --baseline",
            library.display()
        ));
    }
    let lock_file = old.workspace.join(LOCK_FILE);
    let is_in_copy = old.workspace.starts_with(&top);
    if !lock_file.exists()
        && is_in_copy
        && let Ok(versions) = fs::read(current.workspace.join(LOCK_FILE))
    {
        fs::write(lock_file, versions).map_err(cannot)?;
    }

    // The old program must not replace the one in the user's `target`.
    let target = tempfile::tempdir_in(&entry).map_err(cannot)?;
    let mut cargo = cargo();
    cargo.env("CARGO_BUILD_BUILD_DIR", &current.build_folder).env("CARGO_TARGET_DIR", target.path());
    // A commit can also name a library that does not exist.
    let path = old.build_with(cargo, Messages::Errors).map_err(|failed| Failed::usage(failed.message))?;
    Ok(BuiltRevision { program: Program::open(path, &old)?, _target: target, _lease: lease })
}

/// Replaces the folder `to` by a copy with adapted manifests. Its files are new, so cargo compiles them.
fn copy(from: &Path, to: &Path, settings: &Settings) -> io::Result<()> {
    owned::remove_marked(to)?;
    owned::take_marked(to)?;
    for name in owned::files_below(from, Path::new("")) {
        let original = from.join(&name);
        let copy = to.join(&name);
        fs::create_dir_all(copy.parent().expect("a file is in a folder"))?;
        if name.ends_with(MANIFEST)
            && let Ok(mut manifest) = read_manifest(&original)
        {
            settings.adapt(&mut manifest);
            fs::write(copy, manifest.to_string())?;
        } else if original.is_file() {
            // On some systems, `fs::copy` keeps the time of a file.
            io::copy(&mut fs::File::open(&original)?, &mut fs::File::create(&copy)?)?;
            fs::set_permissions(copy, original.metadata()?.permissions())?;
        } else if original.is_dir() {
            #[cfg(unix)]
            std::os::unix::fs::symlink(fs::read_link(original)?, copy)?;
        }
    }
    Ok(())
}

/// Adds a mark to the version of the package in a manifest, or to that of its workspace.
pub(super) fn mark_version(section: &mut Table, mark: &str) {
    if let Some(Value::Table(package)) = section.get_mut("package")
        && let Value::String(version) = package.entry("version").or_insert("0.0.0".into())
    {
        version.truncate(version.find('+').unwrap_or(version.len()));
        version.push_str(mark);
    }
}

pub(super) fn read_manifest(file: &Path) -> io::Result<Table> {
    fs::read_to_string(file)?.parse().map_err(io::Error::other)
}

/// What the copy takes from the work tree.
struct Settings {
    /// The dependency on raftlab, and the folder of its manifest.
    raftlab: Value,
    folder: PathBuf,
    profiles: Value,
}

impl Settings {
    fn of(current: &Crate) -> io::Result<Settings> {
        let package = read_manifest(&current.folder.join(MANIFEST))?;
        let workspace = read_manifest(&current.workspace.join(MANIFEST))?;
        let (raftlab, folder) = match raftlab_in(&package).filter(|entry| !is_inherited(entry)) {
            Some(entry) => (Some(entry), &current.folder),
            None => (workspace.get("workspace").and_then(Value::as_table).and_then(raftlab_in), &current.workspace),
        };
        Ok(Settings {
            raftlab: raftlab.cloned().ok_or_else(|| io::Error::other("the crate does not depend on raftlab"))?,
            folder: folder.clone(),
            profiles: workspace.get("profile").cloned().unwrap_or_else(|| Table::new().into()),
        })
    }

    fn adapt(&self, manifest: &mut Table) {
        // Cargo only reads those of the workspace's manifest.
        manifest.insert("profile".to_owned(), self.profiles.clone());
        self.adapt_section(manifest);
        if let Some(Value::Table(workspace)) = manifest.get_mut("workspace") {
            self.adapt_section(workspace);
        }
        if let Some(Value::Table(platforms)) = manifest.get_mut("target") {
            for platform in platforms.iter_mut().filter_map(|(_, platform)| platform.as_table_mut()) {
                self.adapt_section(platform);
            }
        }
    }

    fn adapt_section(&self, section: &mut Table) {
        mark_version(section, VERSION_MARK);
        for kind in DEPENDENCIES {
            let Some(Value::Table(entries)) = section.get_mut(kind) else { continue };
            for (_, entry) in entries.iter_mut().filter(|(name, entry)| is_raftlab(name, entry) && !is_inherited(entry))
            {
                *entry = self.raftlab.clone();
                if let Some(Value::String(path)) = entry.get_mut("path") {
                    *path = self.folder.join(&*path).display().to_string();
                }
            }
        }
    }
}

fn is_inherited(entry: &Value) -> bool {
    entry.get("workspace").is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg(unix)]
    fn copy_gets_other_versions_and_the_raftlab_of_the_work_tree() {
        let table = |text: &str| text.parse::<Table>().expect("valid TOML");
        for (old, adapted) in [
            (
                "package.version = '1.2.3+a'\ndependencies = { raftlab = '0.1', raft.path = '..' }\nprofile.dev.debug = 1",
                "package.version = '1.2.3+against'\ndependencies = { raftlab.path = '/my/../lab', raft.path = '..' }",
            ),
            (
                "package.name = 'a'\ntarget.unix.dev-dependencies.raftlab.git = 'x'",
                "package = { name = 'a', version = '0.0.0+against' }\ntarget.unix.dev-dependencies.raftlab.path = '/my/../lab'",
            ),
            (
                "package.version.workspace = true\ndependencies.raftlab.workspace = true\n\
                 [workspace]\npackage.version = '1.0.0'\ndependencies.raftlab = '0.1'",
                "package.version.workspace = true\ndependencies.raftlab.workspace = true\n\
                 [workspace]\npackage.version = '1.0.0+against'\ndependencies.raftlab.path = '/my/../lab'",
            ),
        ] {
            let settings = Settings {
                raftlab: table("path = '../lab'").into(),
                folder: "/my".into(),
                profiles: table("release.opt-level = 2").into(),
            };
            let mut manifest = table(old);
            settings.adapt(&mut manifest);
            assert_eq!(manifest, table(&format!("profile.release.opt-level = 2\n{adapted}")));
        }
    }
}
