//! Builds another commit of a crate, with the libraries that cargo has compiled for the work tree.
//!
//! A copy of the commit gets the work tree's raftlab and profiles. So both sides have the same tests, and raftlab is not
//! compiled again.
//!
//! In a shared build folder, cargo tells packages apart by their versions and their paths within their workspaces. It would
//! take the old code for the new one, or the reverse. So each package of the copy gets another version.

use std::{fs, io};

use tempfile::TempDir;
use toml::{Table, Value};

use super::build::BuildMessages;
use super::copy::{CrateCopy, ModificationTimes};
use super::files::{CrateFiles, real};
use super::manifest::{
    LOCK_FILE, MANIFEST, RAFTLAB, edit_dependencies, is_inherited, mark_version, package_name, raftlab_in, read_table,
};
use super::metadata::Crate;
use super::program::CrateProgram;
use crate::project::dirs::cache::CacheLease;
use crate::project::dirs::revision::Checkout;
use crate::project::dirs::{cache, hash_of};
use crate::project::error::CommandError;
use crate::report::console;
use crate::support::managed_files;

/// The ending that each package of the commit gets in its version, so that cargo tells it from the current package.
const VERSION_MARK: &str = "+against";

/// The program of another commit. Dropping it removes its file.
pub(crate) struct BuiltRevision {
    pub(crate) program: CrateProgram,
    _target: TempDir,
    _lease: CacheLease,
}

/// Builds the commit of a crate in `checkout`. The error is one of usage if that commit is to blame.
pub(crate) fn build(files: &CrateFiles, checkout: &Checkout) -> Result<BuiltRevision, CommandError> {
    let current = &files.current;
    // All commits use one path, so that they replace each other in the build folder instead of filling it.
    let entry = cache::dir().join(hash_of(current.build_folder.as_os_str().as_encoded_bytes()));
    let lease = CacheLease::take(&entry).map_err(|failed| CommandError::environment(failed.message))?;
    let cannot =
        |error: io::Error| CommandError::environment(format!("cannot prepare a build in {}: {error}", entry.display()));
    let _lock = managed_files::lock(&entry.join("lock")).map_err(cannot)?;
    let settings = WorkTreeSettings::of(current).map_err(cannot)?;
    let adapt = |_: &_, manifest: &mut Table| settings.adapt(manifest);
    let copy = CrateCopy::make(&entry.join("sources"), &files.to_copy_commit(checkout), ModificationTimes::New, &adapt);
    let copy = copy.map_err(cannot)?;

    let old = Crate::open(&copy.path_of(&checkout.earlier_dir()))?;
    for library in old.libraries.iter().filter(|old| current.libraries.iter().any(|new| real(new) == real(old))) {
        console::warning(&format!(
            "both sides use the library in {} as it is now, so its changes are not compared. For those, use --baseline",
            library.display()
        ));
    }
    let lock_file = old.workspace.join(LOCK_FILE);
    let is_in_copy = old.workspace.starts_with(copy.path_of(&checkout.work_tree));
    if !lock_file.exists()
        && is_in_copy
        && let Ok(versions) = fs::read(current.workspace.join(LOCK_FILE))
    {
        fs::write(lock_file, versions).map_err(cannot)?;
    }

    // The old program must not replace the one in the user's `target`.
    let target = tempfile::tempdir_in(&entry).map_err(cannot)?;
    let cargo = CrateCopy::cargo(current, &old.workspace, target.path());
    // A commit can also name a library that does not exist.
    let path =
        old.build_with(cargo, BuildMessages::Errors).map_err(|failed| CommandError::usage(failed.message))?.program;
    Ok(BuiltRevision { program: CrateProgram::open(path, &old)?, _target: target, _lease: lease })
}

/// What the copy takes from the work tree.
struct WorkTreeSettings {
    /// The dependency on raftlab, with an absolute path.
    raftlab: Table,
    profiles: Value,
}

impl WorkTreeSettings {
    fn of(current: &Crate) -> io::Result<WorkTreeSettings> {
        let package = read_table(&current.folder.join(MANIFEST))?;
        let workspace = read_table(&current.workspace.join(MANIFEST))?;
        let (raftlab, folder) = match raftlab_in(&package).filter(|entry| !is_inherited(entry)) {
            Some(entry) => (Some(entry), &current.folder),
            None => (workspace.get("workspace").and_then(Value::as_table).and_then(raftlab_in), &current.workspace),
        };
        let mut raftlab = match raftlab.ok_or_else(|| io::Error::other("the crate does not depend on raftlab"))? {
            Value::Table(entry) => entry.clone(),
            version => Table::from_iter([("version".to_owned(), version.clone())]),
        };
        if let Some(Value::String(path)) = raftlab.get_mut("path") {
            *path = folder.join(&*path).display().to_string();
        }
        Ok(WorkTreeSettings {
            raftlab,
            profiles: workspace.get("profile").cloned().unwrap_or_else(|| Table::new().into()),
        })
    }

    fn adapt(&self, manifest: &mut Table) {
        // Cargo only reads those of the workspace's manifest.
        manifest.insert("profile".to_owned(), self.profiles.clone());
        mark_version(manifest, VERSION_MARK);
        if let Some(Value::Table(workspace)) = manifest.get_mut("workspace") {
            mark_version(workspace, VERSION_MARK);
        }
        edit_dependencies(manifest, &mut |name, entry| {
            if package_name(name, entry) == RAFTLAB && !is_inherited(entry) {
                *entry = self.raftlab_instead_of(entry).into();
            }
        });
    }

    /// The commit's code and features still rely on how its own manifest named the dependency.
    fn raftlab_instead_of(&self, old: &Value) -> Table {
        let mut entry = self.raftlab.clone();
        for key in ["package", "optional"] {
            entry.remove(key);
            entry.extend(old.get(key).map(|value| (key.to_owned(), value.clone())));
        }
        entry
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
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
            (
                "dependencies.lab = { package = 'raftlab', version = '0.1', optional = true }",
                "dependencies.lab = { package = 'raftlab', path = '/my/../lab', optional = true }",
            ),
        ] {
            let settings = WorkTreeSettings {
                raftlab: table("path = '/my/../lab'"),
                profiles: table("release.opt-level = 2").into(),
            };
            let mut manifest = table(old);
            settings.adapt(&mut manifest);
            assert_eq!(manifest, table(&format!("profile.release.opt-level = 2\n{adapted}")));
        }
    }
}
