//! Puts the files of a commit into the cache. Neither the work tree nor the repository changes.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

use super::cache::{self, Lease};
use crate::owned;
use crate::workflow::error::Failed;

/// Maximum number of commits among which a gate chooses.
const CANDIDATES: usize = 30;

/// Maximum number of characters that are shown of the title of a commit.
const TITLE: usize = 72;

/// Besides its sources, these files make a commit a candidate in Go.
const GO_SETTINGS: [&str; 2] = ["*go.mod", "*.toml"];

const DEEPEN: &str = "Run `git fetch --unshallow`, or give GitHub's checkout step `fetch-depth: 0`";

pub(crate) struct Checkout {
    /// The folder that corresponds to the one in the work tree. The commit need not have it.
    pub(crate) folder: PathBuf,
    /// The folder with all files of the commit.
    pub(crate) top: PathBuf,
    /// The folder that corresponds to `top`.
    pub(crate) work_tree: PathBuf,
    /// The files and folders of the work tree that Git ignores. They are listed when they are first needed.
    ignored: OnceLock<Vec<PathBuf>>,
    _lease: Lease,
}

impl Checkout {
    /// Returns where the commit would have a path of the work tree. Returns none for a path outside of the repository.
    pub(crate) fn counterpart(&self, path: &Path) -> Option<PathBuf> {
        Some(self.top.join(path.strip_prefix(&self.work_tree).ok()?))
    }

    /// Returns whether Git ignores a path of the work tree.
    pub(crate) fn is_ignored(&self, path: &Path) -> bool {
        let list = || {
            let arguments = ["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"];
            let names = git(&self.work_tree, &arguments, None).unwrap_or_default();
            names.split_terminator('\0').map(|name| self.work_tree.join(name)).collect()
        };
        self.ignored.get_or_init(list).iter().any(|ignored| path.starts_with(ignored))
    }
}

/// Returns a `folder` of a work tree as a revision has it.
pub(crate) fn check_out(revision: &str, folder: &Path) -> Result<Checkout, Failed> {
    let top = &top_of(folder)?;
    let commit = named_commit(revision, top)?;
    let entry = cache::folder().join(super::hash_of(commit.as_bytes()));
    let lease = Lease::take(&entry)?;
    let cannot =
        |error| Failed::trouble(format!("cannot copy the files of {revision} to {}: {error}", entry.display()));
    let files = match export(&commit, top, &entry) {
        Err(_) if lacks_files(&commit, top) => {
            return Err(Failed::usage(format!(
                "this is a partial clone, and it lacks files of {revision}. Run `git fetch --refetch --no-filter`, or clone without a filter"
            )));
        }
        files => files.map_err(cannot)?,
    };
    let below = git(folder, &["rev-parse", "--show-prefix"], None).map_err(cannot)?;
    Ok(Checkout {
        folder: files.join(below),
        top: files,
        work_tree: top.to_owned(),
        ignored: OnceLock::new(),
        _lease: lease,
    })
}

/// The files whose changes make a commit worth a look. That look needs a copy of the whole commit in the cache.
pub(crate) enum CodeFiles {
    OfCrate(Vec<PathBuf>),
    /// The sources of the tested packages.
    InGo(Vec<PathBuf>),
    /// An adapter can import a library from any folder.
    AllInGo,
}

impl CodeFiles {
    fn patterns(&self, top: &Path) -> BTreeSet<String> {
        let mut patterns = match self {
            CodeFiles::OfCrate(files) => return patterns_for(files, top),
            CodeFiles::InGo(files) => patterns_for(files, top),
            CodeFiles::AllInGo => BTreeSet::new(),
        };
        if patterns.is_empty() {
            patterns.insert("*.go".to_owned());
        }
        patterns.extend(GO_SETTINGS.map(str::to_owned));
        patterns
    }
}

/// Returns `start` or `HEAD`, and then the commits before it that have changed the `code`. Each has a name and a title.
pub(crate) fn commits_from(
    start: Option<&str>,
    folder: &Path,
    code: &CodeFiles,
) -> Result<Vec<(String, String)>, Failed> {
    let top = top_of(folder)?;
    let newest = match start {
        Some(revision) => named_commit(revision, &top)?,
        None => commit_of("HEAD", &top)
            .ok_or_else(|| Failed::usage("there is no commit to compare with; commit your code first"))?,
    };
    let patterns = code.patterns(&top);
    let sources = Vec::from_iter(patterns.iter().map(String::as_str));
    let mut commits = Vec::new();
    for (most, files) in [(1, &[][..]), (CANDIDATES, &sources)] {
        let most = format!("--max-count={most}");
        let arguments = [&["rev-list", "--oneline", "--first-parent", &most, &newest, "--"], files].concat();
        let list = git(&top, &arguments, None)
            .map_err(|error| Failed::trouble(format!("cannot list the commits: {error}")))?;
        for (hash, title) in list.lines().map(|line| line.split_once(' ').unwrap_or((line, ""))) {
            commits.push((hash.to_owned(), title.chars().take(TITLE).collect()));
        }
    }
    commits.dedup();
    if let Some((first, start)) = commits.first_mut().zip(start) {
        start.clone_into(&mut first.0);
    }
    Ok(commits)
}

/// Returns Git's patterns for those files that are in the repository. One pattern stands for all source files of a folder,
/// which keeps the command line short, and also covers their earlier names.
fn patterns_for(files: &[PathBuf], top: &Path) -> BTreeSet<String> {
    let mut patterns = BTreeSet::new();
    for file in files.iter().filter_map(|file| file.strip_prefix(top).ok()) {
        // `?` matches any single character, including one that has a meaning in patterns.
        let pattern = |name: &std::ffi::OsStr| name.to_string_lossy().replace(['*', '[', '\\'], "?");
        let mut names = Vec::from_iter(file.iter().map(pattern));
        if let Some(name) = names.last_mut()
            && let Some(ending) = [".rs", ".go"].into_iter().find(|ending| name.ends_with(ending))
        {
            *name = format!("*{ending}");
        }
        patterns.insert(format!(":(glob){}", names.join("/")));
    }
    patterns
}

/// Fails in a shallow clone. Otherwise, CI would compare each commit with itself there.
pub(crate) fn check_whole_history(folder: &Path) -> Result<(), Failed> {
    if is_shallow(folder) {
        return Err(Failed::usage(format!("this is a shallow clone, and it lacks a commit to compare with. {DEEPEN}")));
    }
    Ok(())
}

fn is_shallow(folder: &Path) -> bool {
    git(folder, &["rev-parse", "--is-shallow-repository"], None).is_ok_and(|answer| answer == "true")
}

fn lacks_files(commit: &str, top: &Path) -> bool {
    let objects = git(top, &["rev-list", "--objects", "--no-walk", "--missing=print", commit], None);
    objects.is_ok_and(|objects| objects.lines().any(|object| object.starts_with('?')))
}

fn top_of(folder: &Path) -> Result<PathBuf, Failed> {
    git(folder, &["rev-parse", "--show-toplevel"], None).map(PathBuf::from).map_err(|error| {
        let folder = folder.display();
        Failed::usage(format!(
            "cannot open a Git repository around {folder}: {error}. Without Git, use `raftlab test --baseline`"
        ))
    })
}

fn named_commit(revision: &str, top: &Path) -> Result<String, Failed> {
    commit_of(revision, top)
        .ok_or_else(|| Failed::usage(format!("--against {revision}: {}", why_missing(revision, top))))
}

fn commit_of(revision: &str, top: &Path) -> Option<String> {
    git(top, &["rev-parse", "--verify", "--end-of-options", &format!("{revision}^{{commit}}")], None).ok()
}

fn why_missing(revision: &str, top: &Path) -> String {
    if commit_of(&format!("origin/{revision}"), top).is_some() {
        return format!("this clone has no local branch of that name; use `--against origin/{revision}`");
    }
    if revision == "main" && commit_of("master", top).is_some() {
        return "the repository has no such revision; use `--against master`, or let `raftlab gate` choose a commit"
            .to_owned();
    }
    if is_shallow(top) {
        return format!("this is a shallow clone, and it lacks that revision. {DEEPEN}");
    }
    "the repository has no such revision. `git log --oneline --all` lists them, and `raftlab gate` chooses a commit by itself"
        .to_owned()
}

/// Returns the folder in `entry` with all files of a commit. It only gets its name once it is complete.
fn export(commit: &str, top: &Path, entry: &Path) -> io::Result<PathBuf> {
    let _lock = owned::lock(&entry.join("lock"))?;
    let files = entry.join("files");
    if files.is_dir() {
        return Ok(files);
    }
    let scratch = tempfile::tempdir_in(entry)?;
    let unfinished = scratch.path().join("files");
    fs::create_dir(&unfinished)?;
    // The filters and hooks of a hand-in's repository can start any program. So a new one only borrows its objects.
    let objects = top.join(git(top, &["rev-parse", "--git-path", "objects"], None)?);
    let format = format!("--object-format={}", git(top, &["rev-parse", "--show-object-format"], None)?);
    git(&unfinished, &["init", "--template=", &format], None)?;
    git(&unfinished, &["read-tree", "--reset", "-u", commit], Some(&objects))?;
    fs::remove_dir_all(unfinished.join(".git"))?;
    fs::rename(unfinished, &files)?;
    Ok(files)
}

/// Runs Git, which can also read the `objects` of another repository.
pub(crate) fn git(folder: &Path, arguments: &[&str], objects: Option<&Path>) -> io::Result<String> {
    let mut command = Command::new("git");
    command.args(arguments).current_dir(folder).env("GIT_NO_LAZY_FETCH", "1");
    // In a hook, these would lead to the user's own files.
    for variable in ["GIT_DIR", "GIT_COMMON_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"] {
        command.env_remove(variable);
    }
    if let Some(objects) = objects {
        command.env("GIT_OBJECT_DIRECTORY", objects);
    }
    let output = command.output().map_err(|error| io::Error::other(format!("cannot start git: {error}")))?;
    if !output.status.success() {
        return Err(io::Error::other(String::from_utf8_lossy(&output.stderr).trim().to_owned()));
    }
    Ok(String::from_utf8_lossy(&output.stdout).trim_end_matches(['\r', '\n']).to_owned())
}
