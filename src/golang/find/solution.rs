//! The packages of a Go solution.

use std::path::{Path, PathBuf};

use super::edition::Edition;
use super::interface::Interface;
use super::labs::{folders, labs_in, revised};
use super::part::{Part, Target};
use super::search::{Found, search};
use super::source::{Source, pattern, sources};
use crate::api::ServiceKind;
use crate::cluster::GoLab;
use crate::lab::Services;

/// A solution of the course's labs in Go.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Solution {
    /// The folder with the course's packages. In the course's repository, this is `src`.
    pub(in crate::golang) root: PathBuf,
    /// The name of the Raft package's folder.
    pub(in crate::golang) package: String,
    /// The edition of the tester that it was written for.
    pub edition: Edition,
    pub(in crate::golang) interface: &'static Interface,
    /// Whether the student has started Raft.
    pub is_started: bool,
    /// The services above Raft whose packages it contains.
    pub services: Vec<Service>,
    /// Its labs that only exist in Go, each with whether the student has started it.
    pub(crate) labs: Vec<(GoLab, bool)>,
}

/// A package with a service above Raft.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Service {
    /// The kind of service.
    pub kind: ServiceKind,
    /// The name of the package's folder.
    pub folder: &'static str,
    /// Whether the student has started this lab.
    pub is_started: bool,
}

/// The course's names of the Raft package, the newer one first.
const PACKAGES: [&str; 2] = ["raft1", "raft"];

/// The folders of services. The shard controller was called shardmaster until 2020.
const SERVICES: [(ServiceKind, &str); 4] = [
    (ServiceKind::KeyValue, "kvraft"),
    (ServiceKind::Controller, "shardctrler"),
    (ServiceKind::Controller, "shardmaster"),
    (ServiceKind::Sharded, "shardkv"),
];

/// Number of folders that are searched for a solution: the given one and its ancestors.
pub(super) const ABOVE: usize = 4;

impl Solution {
    /// Finds the solution in `folder`, in its subfolder `src`, or in a folder around it. If there is none, returns the
    /// only one in a folder inside.
    pub fn find(folder: &Path) -> Option<Solution> {
        match search(folder) {
            Found::One(solution) => Some(solution),
            // One copy of the labs with the packages of two editions. The newer one comes first.
            Found::Choice(all) if all.iter().all(|one| one.root == all[0].root) => all.into_iter().next(),
            _ => None,
        }
    }

    /// Returns whether a folder, or its subfolder `src`, contains Go code or a Go module.
    pub fn is_go(folder: &Path) -> bool {
        let is_go = |entry: std::fs::DirEntry| {
            let path = entry.path();
            path.extension().is_some_and(|extension| extension == "go") || path.ends_with("go.mod")
        };
        let folders = [folder.to_owned(), folder.join("src")];
        folders.iter().filter_map(|folder| std::fs::read_dir(folder).ok()).flatten().flatten().any(is_go)
    }

    /// Returns the solutions in `root` whose packages have the course's names. A skeleton only counts if it is alone.
    pub(super) fn all_in(root: &Path) -> Vec<Solution> {
        let mut all: Vec<Solution> =
            PACKAGES.iter().filter_map(|name| Solution::of_package(&root.join(name))).collect();
        if all.iter().any(|solution| solution.is_started) {
            all.retain(|solution| solution.is_started);
        }
        all
    }

    /// Returns the solution whose Raft is in this folder, if there is one.
    pub(super) fn of_package(folder: &Path) -> Option<Solution> {
        let (root, package) = (folder.parent()?.to_owned(), folder.file_name()?.to_str()?.to_owned());
        let is_usual = PACKAGES.contains(&package.as_str());
        // Do not read all Go code in a home folder.
        if !is_usual && !folder.join("raft.go").is_file() {
            return None;
        }
        let files = sources(folder);
        let code = code(&files)?;
        if !is_usual && !files.iter().any(|(_, source)| source.names().any(|name| ["Make", "NewPeer"].contains(&name)))
        {
            return None;
        }
        let (edition, interface) = (revised(Edition::of(&files), &root), Interface::of(&files));
        let is_started = has_started_raft(&code);
        // The services do not import a copy of the package.
        let services = if is_usual && interface.has_persister && !edition.has_tester_package() {
            Service::all_in(&root)
        } else {
            vec![]
        };
        let labs = if is_usual { labs_in(&root, edition) } else { vec![] };
        Some(Solution { root, package, edition, interface, is_started, services, labs })
    }

    /// Says which tester the solution was written for, such as `2024 edition`.
    pub fn origin(&self) -> String {
        if self.interface.title.is_empty() { self.edition.to_string() } else { self.interface.title.to_owned() }
    }

    /// Returns the service of this kind, if there is one.
    pub fn service(&self, kind: ServiceKind) -> Option<&Service> {
        self.services.iter().find(|service| service.kind == kind)
    }

    /// Returns whether the student has started this service, and the one that it needs.
    pub fn has_started(&self, kind: ServiceKind) -> bool {
        let is_started = |kind| self.service(kind).is_some_and(|service| service.is_started);
        is_started(kind) && (kind != ServiceKind::Sharded || is_started(ServiceKind::Controller))
    }

    /// Returns the parts that the student has started.
    pub fn parts(&self) -> Vec<Part> {
        let services = ServiceKind::ALL.into_iter().filter(|kind| self.has_started(*kind));
        std::iter::once(Part::Raft).chain(services.map(Part::Service)).collect()
    }

    /// Returns whether the student has started a lab that only exists in Go.
    pub fn has_started_lab(&self, lab: GoLab) -> bool {
        self.labs.contains(&(lab, true))
    }

    /// Returns all programs that the student has started, in the order of the labs.
    pub fn targets(&self) -> Vec<Target> {
        let labs = self.labs.iter().filter(|(_, is_started)| *is_started).map(|(lab, _)| Target::Lab(*lab));
        let (later, first): (Vec<Target>, Vec<Target>) = labs.partition(|lab| lab.has_raft());
        first.into_iter().chain(self.parts().into_iter().map(Target::Part)).chain(later).collect()
    }

    /// Returns which labs surround its Raft.
    pub(crate) fn surroundings(&self) -> Services {
        // Other courses use the tester of 2024 without its lab 2.
        if self.labs.is_empty() && !self.edition.has_tester_package() {
            return Services::Of2023;
        }
        Services::of_year(self.edition.year())
    }

    /// Returns the name of the folder with the service of this part, if the part has one.
    pub(in crate::golang) fn folder_of(&self, part: Part) -> Option<&'static str> {
        let Part::Service(kind) = part else { return None };
        self.service(kind).map(|service| service.folder)
    }

    /// Returns the folders of the student's packages in this part.
    pub(in crate::golang) fn packages(&self, target: Target) -> Vec<PathBuf> {
        let own = match target {
            Target::Part(part) => self.service_folders(part),
            Target::Lab(lab) => folders(lab).to_vec(),
        };
        let folders = own.into_iter().chain(target.has_raft().then_some(self.package.as_str()));
        folders.map(|folder| self.root.join(folder)).collect()
    }

    /// Returns the names of the folders with services in this part. The sharded service contains clerks of the shard
    /// controller.
    pub(in crate::golang) fn service_folders(&self, part: Part) -> Vec<&'static str> {
        let controller = Some(Part::Service(ServiceKind::Controller));
        let other = controller.filter(|_| part == Part::Service(ServiceKind::Sharded));
        [Some(part), other].into_iter().flatten().filter_map(|part| self.folder_of(part)).collect()
    }

    /// Returns the folder of the Raft package. The path is relative if the package is below the current folder.
    pub fn place(&self) -> PathBuf {
        self.shown(&self.package)
    }

    /// Returns the folder of the package that this part is about, like [`place`](Solution::place).
    pub fn place_of(&self, part: impl Into<Target>) -> PathBuf {
        self.shown(match part.into() {
            Target::Part(part) => self.folder_of(part).unwrap_or(&self.package),
            Target::Lab(lab) => folders(lab)[0],
        })
    }

    fn shown(&self, package: &str) -> PathBuf {
        let package = self.root.join(package);
        let here = std::env::current_dir().and_then(dunce::canonicalize);
        let below = here.ok().and_then(|here| package.strip_prefix(here).ok().map(Path::to_owned));
        below.filter(|below| !below.as_os_str().is_empty()).unwrap_or(package)
    }
}

impl Service {
    /// Returns the services in the folder `root`, one of each kind.
    fn all_in(root: &Path) -> Vec<Service> {
        let found = SERVICES.into_iter().filter_map(|(kind, folder)| {
            let code = code(&sources(&root.join(folder)))?;
            let is_skeleton = has_empty(&code, handler(kind)) && !code.contains(".Start(");
            Some(Service { kind, folder, is_started: !is_skeleton })
        });
        let mut services: Vec<Service> = found.collect();
        services.dedup_by_key(|service| service.kind);
        services
    }
}

/// A handler that is empty in the course's skeleton of Raft, without spaces.
const RAFT_HANDLER: &str = ")RequestVote(args*RequestVoteArgs,reply*RequestVoteReply){}";

pub(super) fn has_started_raft(code: &str) -> bool {
    // The skeleton only calls this handler.
    // In 2016, it takes its arguments as a value.
    !has_empty(code, RAFT_HANDLER) && !has_empty(code, &RAFT_HANDLER.replace("args*", "args"))
        || code.matches(".Call(\"").count() > 1
}

/// A handler that is empty in the course's skeleton of this service, without spaces.
fn handler(kind: ServiceKind) -> &'static str {
    match kind {
        ServiceKind::KeyValue | ServiceKind::Sharded => ")Get(args*GetArgs,reply*GetReply){}",
        ServiceKind::Controller => ")Join(args*JoinArgs,reply*JoinReply){}",
    }
}

/// Returns whether the code contains this empty handler.
fn has_empty(code: &str, handler: &str) -> bool {
    pattern!(r"\s+").replace_all(code, "").contains(handler)
}

/// Returns all code of a package, or none if it does not belong to the course's labs, which import `labrpc`.
pub(super) fn code(files: &[(PathBuf, Source)]) -> Option<String> {
    let sources = || files.iter().map(|(_, source)| source);
    let network = format!("/{}", Interface::of(files).network);
    let is_network = |path: &str| path.ends_with("labrpc") || path.ends_with(&network) && path != "net/rpc";
    let is_lab = sources().flat_map(|source| &source.imports).any(|import| is_network(&import.path));
    is_lab.then(|| sources().map(|source| source.code.as_str()).collect())
}
