//! Collects the files of a build. Raftlab's tester replaces the course's, as the course's hand-in check replaces it
//! (`lab-spec/go.md`, §4). All lines of the student's files keep their numbers.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::hooks::{Hooks, takes_ids_from_package};
use super::overlay::Overlay;
use super::paths::{Paths, REPLACED};
use super::tester::{self, Package};
use super::toolchain::OLDEST;
use super::{guest, persister};
use crate::api::ServiceKind;
use crate::cluster::GoLab;
use crate::golang::find::source::{Source, go_files, is_test, sources};
use crate::golang::{Part, Target};

/// The files of a build.
#[derive(Default)]
pub(super) struct Sources {
    pub(super) overlay: Overlay,
    /// The import paths of third-party libraries.
    pub(super) libraries: BTreeSet<String>,
    /// The import paths of the student's packages, and the text of their files by their paths in the module.
    pub(super) packages: BTreeSet<String>,
    pub(super) files: BTreeMap<String, String>,
}

impl Sources {
    /// Collects the files for a part of a solution. `tell` receives notes for the user.
    pub(super) fn of(paths: &Paths<'_>, part: Target, tell: &mut dyn FnMut(String)) -> Sources {
        let (solution, mut all) = (paths.solution, Sources::default());
        let mut packages = packages(paths, part);
        let saved = persister::provide(packages.entry(paths.persister()).or_default(), &paths.persister(), tell);
        let everything = packages.values().flat_map(|package| &package.own);
        let everything: String = everything.map(|(_, source)| source.code.as_str()).collect();
        let controller = solution.folder_of(Part::Service(ServiceKind::Controller));
        for (folder, package) in &packages {
            go_files(folder).into_iter().for_each(|file| all.overlay.hide(file));
            let hooks = Hooks {
                import: paths.import(&solution.root.join("raftlab/observe")),
                saved: (*folder == paths.persister()).then_some(&saved),
                is_below_service: part != Target::RAFT && *folder == solution.root.join(&solution.package),
                has_snapshots: solution.edition.has_snapshots(),
                counts_clerks: controller.is_some_and(|name| folder.ends_with(name))
                    && takes_ids_from_package(&package.own),
            };
            let remains = tester::remains(package, folder, &everything);
            for (file, source) in package.own.iter().chain(&remains) {
                // The hooks import these two.
                let is_low = folder.ends_with("labgob") || folder.ends_with("labrpc");
                let hooked = if is_low { source } else { &hooks.added_to(source) };
                all.overlay.put(file.clone(), paths.of_student(hooked, folder));
                if !is_low
                    && !folder.ends_with("tester1")
                    && !folder.ends_with("kvtest1")
                    && !file.ends_with(format!("raftlab_{}", persister::FILE))
                {
                    all.packages.insert(paths.import(folder));
                    all.files.insert(paths.import(file)[paths.module.len() + 1..].to_owned(), source.text.clone());
                }
                let foreign = source.imports.iter().filter(|import| paths.target(&import.path, folder).is_none());
                all.libraries.extend(foreign.map(|import| import.path.clone()).filter(|path| paths.is_library(path)));
            }
            package.added.iter().for_each(|(file, source)| all.add_guest(paths, file.clone(), source));
        }
        for (name, text) in guest::files("raftlab/") {
            all.add_guest(paths, solution.root.join("raftlab").join(name), &Source::new(text.to_owned()));
        }
        all
    }

    fn add_guest(&mut self, paths: &Paths<'_>, file: PathBuf, source: &Source) {
        let mut text = paths.of_guest(source);
        if paths.solution.edition.has_processes() && file.ends_with("main.go") {
            text = text.replace("kvraft.StartKVServer, boot", "kvraft.NewServer, boot");
            text = text.replace("shardgrp.StartServerShardGrp", "shardgrp.NewServer");
        }
        // The student's module may use an older version of the language.
        self.overlay.put(file, format!("//go:build go1.{OLDEST}\n\n{text}"));
    }
}

/// Reads all packages of the solution that a part needs.
fn packages(paths: &Paths<'_>, part: Target) -> BTreeMap<PathBuf, Package> {
    let (root, mut packages) = (&paths.solution.root, BTreeMap::new());
    let mut open = paths.solution.packages(part);
    let tested = open[0].clone();
    open.extend([root.join("labgob"), root.join("labrpc"), paths.persister()]);
    if matches!(part, Target::Lab(_)) && paths.solution.edition.has_tester_package() {
        open.extend([root.join("kvtest1"), root.join("kvsrv1/rpc")]);
    }
    while let Some(folder) = open.pop() {
        if let Entry::Vacant(unread) = packages.entry(folder.clone()) {
            let mut package = package(&folder, folder == tested);
            if part == Target::Lab(GoLab::Machine) && folder == tested {
                let counter = guest::files("solution/kvraft1/rsm/counter.go").map(|(_, text)| text).collect();
                package.added.push((folder.join("raftlab_counter.go"), Source::new(counter)));
            }
            let imports = package.own.iter().flat_map(|(_, source)| &source.imports);
            open.extend(imports.filter_map(|import| paths.target(&import.path, &folder)));
            unread.insert(package);
        }
    }
    packages
}

/// Reads a package. `go test` only compiles the tests of the one that it tests.
fn package(folder: &Path, is_tested: bool) -> Package {
    let mut files = sources(folder);
    files.retain(|(file, source)| !is_test(file) || is_tested && !source.code[source.package()].ends_with("_test"));
    // Until 2024, `labgob` is the student's. If its checks have been removed, raftlab's must not fail.
    let has_checks = || files.iter().any(|(_, source)| source.code.contains("checkDefault(e)"));
    let is_own = folder.ends_with("labgob") && !files.is_empty() && !has_checks();
    let Some(name) = REPLACED.iter().find(|name| folder.ends_with(name) && !is_own) else {
        let (tester, own) = files.into_iter().partition(|(file, source)| tester::contains(file, source));
        return Package { own, tester, added: vec![] };
    };
    let (own, tester) = files.into_iter().partition(|(file, _)| file.ends_with(persister::FILE));
    let prefix = format!("{name}/");
    let added = guest::files(&prefix).filter(|(name, _)| *name != persister::FILE);
    let added = added.map(|(name, text)| (folder.join(format!("raftlab_{name}")), Source::new(text.to_owned())));
    Package { own, tester, added: added.collect() }
}
