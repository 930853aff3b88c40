//! Finds a base among the commits: the revision of `--against`, or else the most recent commit with different code.
//!
//! "Different code" is a guess that ignores comments and notes. It errs towards older commits, because a commit with the same
//! bugs as the current version would excuse them.

use std::collections::BTreeSet;
use std::path::Path;

use super::base::{Base, CanRunTest};
use super::request::GateRequest;
use super::version::CurrentVersion;
use crate::commands::campaign::plan::Plan;
use crate::project::dirs::revision::Revision;
use crate::project::error::CommandError;
use crate::report::Notice;
use crate::runner::PlannedTest;

/// Maximum number of commits that are examined.
const CANDIDATES: usize = 30;

/// Besides its sources, these files belong to the code of a Go solution.
const GO_SETTINGS: [&str; 2] = ["*go.mod", "*.toml"];

pub(super) struct FoundBase {
    pub(super) base: Option<Base>,
    /// Names the base and the reason for it, or says why there is none.
    pub(super) explanation: String,
}

impl FoundBase {
    pub(super) fn nothing(reason: &str) -> FoundBase {
        FoundBase {
            base: None,
            explanation: format!("{reason}, so nothing is compared, and every error fails the gate"),
        }
    }
}

/// Without `--against`, the search goes back from the commit `latest`.
pub(super) fn find(
    plan: &Plan,
    request: &GateRequest,
    version: &CurrentVersion,
    latest: &str,
) -> Result<FoundBase, CommandError> {
    let repository = &version.repository;
    let start = match &request.against {
        Some(revision) => repository.named_commit(revision)?,
        None => latest.to_owned(),
    };
    let code = CodeFiles::of(plan, version);
    for commit in code.candidates(&start, version)? {
        let (hash, title) = repository.describe(&commit);
        let (name, reason) = match &request.against {
            Some(revision) if commit == start => (revision.clone(), "as --against asks".to_owned()),
            Some(revision) => (hash, format!("the most recent commit before {revision} that compiles")),
            None => (hash, "the most recent commit that has different code and compiles".to_owned()),
        };
        let folder = folder_in(&commit, version);
        let revision = Revision { name: name.clone(), hash: commit, is_snapshot: false, folder };
        let Some(base) = Base::open(revision, None, version, plan)? else {
            return Ok(FoundBase::nothing(&format!("{name} has no solution in this directory")));
        };
        if request.against.is_none() && code.is_same_in(&base, plan, version) {
            continue;
        }

        let (mut abilities, unchanged) = (Vec::new(), base.unchanged_tests(plan));
        for PlannedTest { test, .. } in &plan.selection.tests {
            // The same code compiles in both versions, and the gate may not even run it.
            abilities.push(if unchanged.contains(&test.path()) {
                CanRunTest::Ready
            } else {
                base.ability(plan, test)?
            });
        }
        let error = abilities.iter().find_map(CanRunTest::compile_error);
        let can_run_any = abilities.contains(&CanRunTest::Ready);
        if let Some(error) = error {
            let first = error.lines().find(|line| line.starts_with("error"));
            plan.reporter.notice(Notice::SkippedCommit { name: name.to_string(), error: first.map(str::to_owned) });
            continue;
        }
        return Ok(if error.is_some() && !can_run_any {
            FoundBase::nothing(&format!("{name} does not compile"))
        } else if abilities.iter().all(|ability| *ability == CanRunTest::Unknown) {
            FoundBase::nothing(&format!("{name} cannot run these tests"))
        } else {
            FoundBase { base: Some(base), explanation: format!("comparing with {name} {title:?}, {reason}") }
        });
    }
    repository.check_whole_history()?;
    Ok(FoundBase::nothing(&match &request.against {
        Some(revision) => format!("neither {revision} nor a commit before it compiles"),
        None => "no earlier commit has different code and compiles".to_owned(),
    }))
}

/// Returns the folder in which a commit has the solution. If the solution has moved, Git recognises its files by their content.
fn folder_in(commit: &str, version: &CurrentVersion) -> String {
    let (repository, current) = (&version.repository, &version.folder_name);
    let arguments = ["-z", "--name-status", "--find-renames", "--diff-filter=R", commit, &version.snapshot.tree];
    let has_folder = repository.ask(&["cat-file", "-e", &format!("{commit}:{current}")]).is_ok();
    let has_manifest = || repository.ask(&["cat-file", "-e", &format!("{commit}:Cargo.toml")]).is_ok();
    // The top of the repository always exists, but a crate may have moved there.
    if has_folder && (!current.is_empty() || version.crate_files.is_none() || has_manifest()) {
        return current.clone();
    }
    let renames = repository.diff(&arguments).unwrap_or_default();
    for [_, old, new] in Vec::from_iter(renames.split_terminator('\0')).as_chunks().0 {
        let Ok(below) = Path::new(new).strip_prefix(current) else { continue };
        if let Some(folder) = old.strip_suffix(&*below.to_string_lossy().replace('\\', "/"))
            && (folder.is_empty() || folder.ends_with('/'))
        {
            return folder.trim_end_matches('/').to_owned();
        }
    }
    current.clone()
}

/// The files whose changes make a commit worth a look. Their paths are from the top of the repository.
struct CodeFiles {
    /// The files that are compiled. It is empty for a Go adapter, which can import its library from any folder.
    sources: BTreeSet<String>,
    /// Other files that the sources name, such as `timing.json`.
    data: BTreeSet<String>,
}

impl CodeFiles {
    fn of(plan: &Plan, version: &CurrentVersion) -> CodeFiles {
        let listing = plan.solution.listing_for(&plan.selection.tests);
        let mut sources = BTreeSet::new();
        if let Some(files) = &version.crate_files {
            sources.extend(files.inputs_and_manifests().iter().filter_map(|file| version.repository.name_of(file)));
        } else if plan.solution.course_repository().is_some_and(|repository| !repository.has_adapter()) {
            sources.extend(listing.names().map(|name| listing.path_in_repository(name)));
        }
        // Libraries often include their README as documentation.
        let can_name_data =
            |text: &&str| !text.contains("doc =") && (text.contains(['"', '`']) || text.contains("//go:embed"));
        let texts = String::from_iter(listing.lines().map(|line| line.text).filter(can_name_data));
        let mut data = BTreeSet::from_iter(version.snapshot.files.iter().cloned());
        data.retain(|file| {
            let name = file.rsplit('/').next().unwrap_or(file);
            name.contains('.') && !is_source(name) && !name.starts_with("Cargo.") && texts.contains(name)
        });
        CodeFiles { sources, data }
    }

    /// Returns `start`, and then the parent of each commit that changed these files. The commits between two candidates have
    /// the same code as the more recent candidate.
    fn candidates(&self, start: &str, version: &CurrentVersion) -> Result<Vec<String>, CommandError> {
        let mut patterns = BTreeSet::from_iter(self.sources.iter().chain(&self.data).map(|file| pattern_for(file)));
        if version.crate_files.is_none() {
            patterns.extend(GO_SETTINGS.map(str::to_owned));
            if self.sources.is_empty() {
                patterns.insert("*.go".to_owned());
            }
        }
        let most = format!("--max-count={CANDIDATES}");
        let mut arguments = vec!["--first-parent", &most, start, "--"];
        arguments.extend(patterns.iter().map(String::as_str));
        let mut candidates = vec![start.to_owned()];
        for commit in version.repository.commits(&arguments)? {
            candidates.extend(version.repository.ask(&["rev-parse", "--verify", &format!("{commit}~")]));
        }
        Ok(candidates)
    }

    fn is_same_in(&self, base: &Base, plan: &Plan, version: &CurrentVersion) -> bool {
        let edited = base.edited_files(version);
        if edited.iter().any(|file| self.data.contains(file)) {
            return false;
        }
        // With a library or an embedded file, only the compiled program identifies Go code, and even a comment changes that.
        let is_other_input = |file: &String| {
            !self.sources.contains(file) && [".go", "go.mod", "go.work", ".toml"].iter().any(|end| file.ends_with(end))
        };
        base.has_same_code(plan) || !edited.iter().any(is_other_input) && base.has_same_declarations(plan)
    }
}

fn is_source(name: &str) -> bool {
    name.ends_with(".go") || name.ends_with(".rs")
}

/// Returns Git's pattern for a file. One pattern stands for all source files of a folder, which keeps the command line short,
/// and also covers their earlier names.
fn pattern_for(file: &str) -> String {
    // `?` matches any single character, including one that has a meaning in patterns.
    let file = file.replace(['*', '[', '\\'], "?");
    if !is_source(&file) {
        return format!(":(glob){file}");
    }
    let folder = &file[..file.rfind('/').map_or(0, |slash| slash + 1)];
    format!(":(glob){folder}*{}", &file[file.len() - ".go".len()..])
}
