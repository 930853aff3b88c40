//! Creates the folders of campaigns.
//!
//! The course's Makefile packs all of `src`, and deletes the archive at 20 MB. So a folder for results below `src` is a
//! link, whose target lies beside `src`. Each link has a target of its own: a script that removes `raftlab-runs` expects
//! an empty one afterwards.
//!
//! Scripts rely on paths such as `raftlab-runs/*/results.jsonl`, so the link has to stay, although some tools follow it.

use std::collections::BTreeSet;
#[cfg(unix)]
use std::os::unix::fs::symlink;
#[cfg(windows)]
use std::os::windows::fs::symlink_dir as symlink;
use std::path::{Path, PathBuf};
use std::{fs, io};

use walkdir::WalkDir;

use super::{git, is_real_folder, is_regular, name_of, size_of, subdirs};
use crate::lang::go::GoSolution;
use crate::report::console;
use crate::runner::{MANIFEST, StoredCampaign, campaign_files};
use crate::support::managed_files;

/// The default folder for campaigns.
pub(crate) const RUNS: &str = "raftlab-runs";

/// The folder beside `src` with the targets of the links.
pub(super) const TARGETS: &str = ".raftlab-runs";

/// The `.gitignore` of a folder with results.
pub(super) const IGNORE_ALL: &str = "*\n";

/// ripgrep obeys Git's ignore rules, such as that pattern or a user's `*.log`. Its own file overrides them, and Git does not
/// read that file.
pub(super) const SEARCH_FILE: &str = ".ignore";
pub(super) const SEARCH_ALL: &str = "!*\n.*\n";

/// The file of a campaign with the name under which raftlab has created its folder.
pub(super) const NAME: &str = ".raftlab-name";

/// The default file of `--coverage`.
pub(crate) const COVERAGE: &str = "cover.out";

/// The course's deepest packages, such as `kvraft1/rsm`, lie this far below `src`.
const PACKAGE_DEPTH: usize = 2;

/// Creates [`RUNS`] in the current folder, unless it exists.
pub(crate) fn prepare() -> io::Result<()> {
    let runs = Path::new(RUNS);
    create_default(runs)?;
    if is_real_folder(runs) {
        // The user can create the repository later. Results depend neither on Git nor on ripgrep.
        let _ = ignore_all(runs);
    }
    Ok(())
}

fn create_default(runs: &Path) -> io::Result<()> {
    // Results do not depend on Git, which need not even be installed.
    let _ = git::ignore(RUNS);
    // An unpacked submission has the link without its target.
    if is_own_link(runs) && !runs.exists() {
        let _ = remove_link(runs);
    }
    if runs.is_dir() {
        // An earlier release left the `.gitignore` empty if the disk was full.
        if is_own_link(runs)
            && let Some(targets) = fs::read_link(runs)?.parent()
        {
            let _ = ignore_all(targets);
        }
        return Ok(());
    }
    match create(runs) {
        // Another command has just created it, or the name is taken. This tells which.
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => managed_files::create_dir(runs),
        Ok(()) if runs.is_symlink() => {
            console::note(&format!(
                "{RUNS} is a link to a directory outside of src. The course's Makefile leaves the results out, but `zip -r` \
                 packs them: use `zip -ry`"
            ));
            Ok(())
        }
        created => created,
    }
}

/// Keeps the default cover profile out of a submission, behind a link. Call this before it is written.
pub(crate) fn prepare_coverage(file: &Path) -> io::Result<()> {
    let is_new = file == Path::new(COVERAGE) && fs::symlink_metadata(file).is_err();
    if is_coverage_link(file) || is_new && cfg!(unix) && hand_in_around(Path::new(".")).is_some() {
        prepare()?;
        let target = Path::new(RUNS).join(COVERAGE);
        super::outputs::check_file(&target)?;
        managed_files::replace(&target, b"")?;
        if is_new {
            let _ = git::ignore(COVERAGE);
            // If links do not work here, the profile is a plain file.
            let _ = symlink(target, file);
        }
    }
    Ok(())
}

pub(super) fn is_coverage_link(file: &Path) -> bool {
    file == Path::new(COVERAGE) && fs::read_link(file).is_ok_and(|target| target == Path::new(RUNS).join(COVERAGE))
}

/// Notes the name of a new campaign in a folder that `raftlab clean` empties, which must not remove a user's copy.
pub(crate) fn note_name(folder: &Path) -> io::Result<()> {
    let whole = dunce::canonicalize(folder)?;
    let parent = whole.parent().unwrap_or(&whole);
    let is_cleaned = parent.ends_with(RUNS) || parent.ancestors().take(2).any(|above| above.ends_with(TARGETS));
    if is_cleaned { campaign_files(folder).write(NAME, name_of(&whole).as_bytes()) } else { Ok(()) }
}

/// Returns whether raftlab has created a campaign's folder under its present name.
pub(super) fn has_own_name(campaign: &StoredCampaign) -> bool {
    let name = name_of(&campaign.folder);
    if let Ok(noted) = fs::read_to_string(campaign.folder.join(NAME)) {
        return noted == name;
    }
    // Earlier releases left no note. Their default names have the date, the time, the parts, and sometimes numbers.
    let mut parts: Vec<&str> = campaign.manifest.tests.iter().map(|test| &*test.info.part).collect();
    parts.dedup();
    let default = format!(r"^\d{{8}}-\d{{6}}-{}(\.\d+)*$", regex::escape(&parts.join("-")));
    regex::Regex::new(&default).is_ok_and(|default| default.is_match(name))
}

/// Creates a folder that no other command gets. Its name has a number at the end if `wanted` exists.
pub(crate) fn reserve(wanted: &Path) -> io::Result<PathBuf> {
    first_free(wanted, create)
}

fn first_free(wanted: &Path, create: fn(&Path) -> io::Result<()>) -> io::Result<PathBuf> {
    let mut path = wanted.to_owned();
    let mut number = 1;
    // Only the creation can tell: after a look, another command could still take the name.
    while let Err(error) = create(&path) {
        if error.kind() != io::ErrorKind::AlreadyExists {
            return Err(error);
        }
        number += 1;
        path = wanted.with_added_extension(number.to_string());
    }
    Ok(path)
}

/// Creates a folder, or a link to one if it would be in a submission. Fails if the path exists.
fn create(path: &Path) -> io::Result<()> {
    let whole = std::path::absolute(path)?;
    let parent = dunce::canonicalize(whole.parent().unwrap_or(&whole))?;
    if let Some(src) = hand_in_around(&parent)
        && link_out_of(&src, &parent, path).is_ok()
    {
        return Ok(());
    }
    // If links do not work here, `in_submission` finds this folder, and the user gets a warning.
    fs::create_dir(path)
}

/// Makes `link`, which is in `parent`, lead to a new folder beside `src`.
fn link_out_of(src: &Path, parent: &Path, link: &Path) -> io::Result<()> {
    // A container may have only `src` mounted, and would lose everything beside it.
    if is_mount_point(src) {
        return Err(io::ErrorKind::CrossesDevices.into());
    }
    let targets = src.with_file_name(TARGETS);
    fs::create_dir_all(&targets)?;
    if !is_real_folder(&targets) {
        return Err(io::ErrorKind::NotADirectory.into());
    }
    ignore_all(&targets)?;
    let target = first_free(&targets.join(link.file_name().unwrap_or_default()), |path| fs::create_dir(path))?;
    // A relative link still works after the repository has been moved or copied.
    let up: PathBuf = parent.ancestors().take_while(|folder| folder.starts_with(src)).map(|_| "..").collect();
    let linked = symlink(up.join(TARGETS).join(target.file_name().unwrap_or_default()), link);
    if linked.is_err() {
        let _ = fs::remove_dir(target);
    }
    linked
}

/// Keeps a folder out of Git, but lets ripgrep search it.
fn ignore_all(folder: &Path) -> io::Result<()> {
    write_if_missing(&folder.join(".gitignore"), IGNORE_ALL)?;
    write_if_missing(&folder.join(SEARCH_FILE), SEARCH_ALL)
}

fn write_if_missing(file: &Path, text: &str) -> io::Result<()> {
    let is_missing = fs::symlink_metadata(file).is_err() || is_regular(file) && size_of(file) == 0;
    if is_missing { managed_files::replace(file, text.as_bytes()) } else { Ok(()) }
}

#[cfg(unix)]
fn is_mount_point(folder: &Path) -> bool {
    use std::os::unix::fs::MetadataExt as _;
    let device = |path: &Path| fs::metadata(path).map(|found| found.dev()).ok();
    device(folder) != device(&folder.join(".."))
}

#[cfg(not(unix))]
fn is_mount_point(_: &Path) -> bool {
    false
}

/// Returns whether this is one of the links that raftlab creates.
pub(super) fn is_own_link(path: &Path) -> bool {
    fs::read_link(path).is_ok_and(|target| target.parent().is_some_and(|parent| parent.ends_with(TARGETS)))
}

pub(super) fn remove_link(link: &Path) -> io::Result<()> {
    if cfg!(windows) { fs::remove_dir(link) } else { fs::remove_file(link) }
}

/// Returns the course's `src` if a folder really lies in it, and not only behind a link.
pub(super) fn hand_in_around(folder: &Path) -> Option<PathBuf> {
    let is_of_course = |src: &Path| GoSolution::is_go(src) || GoSolution::is_go(&src.join("labrpc"));
    let folder = dunce::canonicalize(folder).ok()?;
    folder.ancestors().find(|src| src.ends_with("src") && is_of_course(src)).map(Path::to_owned)
}

/// Returns where the commands that are started within a solution can have a [`RUNS`].
pub(super) fn all_around(sources: &Path) -> Vec<PathBuf> {
    /// A package, `src`, and the repository.
    const LEVELS: usize = 3;
    let Ok(sources) = dunce::canonicalize(sources) else { return vec![] };
    let mut folders: Vec<PathBuf> = sources.ancestors().take(LEVELS).map(|folder| folder.join(RUNS)).collect();
    folders.extend(hand_in_around(&sources).iter().flat_map(|src| all_below(src)));
    folders
}

/// Returns each [`RUNS`] in `src` and its packages, including links.
pub(super) fn all_below(src: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut open = vec![(src.to_owned(), 0)];
    while let Some((folder, depth)) = open.pop() {
        let runs = folder.join(RUNS);
        if depth < PACKAGE_DEPTH {
            open.extend(subdirs(&folder).into_iter().filter(|inner| *inner != runs).map(|inner| (inner, depth + 1)));
        }
        if fs::symlink_metadata(&runs).is_ok() {
            found.push(runs);
        }
    }
    found
}

/// Returns a note if the campaigns in [`RUNS`] take much space.
pub(crate) fn size_note() -> Option<&'static str> {
    const MUCH: u64 = 1_000_000_000;
    const NOTE: &str = "the results in raftlab-runs take more than 1 GB. `raftlab clean --results` removes them, and keeps your problem history";
    let mut total: u64 = 0;
    let mut counted = BTreeSet::new();
    // A campaign's folder can be a link.
    let campaigns = super::entries(Path::new(RUNS));
    for entry in campaigns.iter().flat_map(|campaign| WalkDir::new(campaign).min_depth(1)).flatten() {
        let Ok(found) = entry.metadata() else { continue };
        if !found.is_dir() && shared_inode(&found).is_none_or(|inode| counted.insert(inode)) {
            total = total.saturating_add(found.len());
        }
        if total > MUCH {
            return Some(NOTE);
        }
    }
    None
}

/// Identifies a file that has several hard links.
#[cfg(unix)]
fn shared_inode(file: &fs::Metadata) -> Option<u64> {
    use std::os::unix::fs::MetadataExt as _;
    (file.nlink() > 1).then(|| file.ino())
}

#[cfg(not(unix))]
fn shared_inode(_: &fs::Metadata) -> Option<u64> {
    None
}

/// Returns warnings about results that the course's Makefile would pack with a solution. `campaign` is the current one.
pub(crate) fn in_submission(solution: &Path, campaign: &Path) -> Vec<String> {
    const HARM: &str = "The course's Makefile packs them, and deletes a submission of 20 MB";
    let Some(src) = hand_in_around(solution) else { return vec![] };
    let mut warnings = Vec::new();
    for runs in all_below(&src).iter().filter(|runs| is_real_folder(runs)) {
        if subdirs(runs).iter().any(|folder| folder.join(MANIFEST).is_file()) {
            let runs = runs.display();
            warnings.push(format!(
                "{runs} contains results. {HARM}. Move them out of src, or run `raftlab clean --results`"
            ));
        }
    }
    if !campaign.starts_with(RUNS) && hand_in_around(campaign) == Some(src) {
        warnings.push(format!("--out puts the results into src. {HARM}. Choose a directory outside of src"));
    }
    warnings
}
