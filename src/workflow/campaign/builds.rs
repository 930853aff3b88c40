//! Compiles the labs of a solution in Go, each when a test first needs it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use indicatif::ProgressBar;

use crate::cluster::LabKind;
use crate::golang::{Loaded, Loader, Prepared, Programs, Solution, Trouble};
use crate::lab::Test;
use crate::runner::Builder;
use crate::workflow::error::Failed;
use crate::workflow::output;

/// The programs that a campaign needs.
pub(super) struct Builds {
    programs: Programs,
    parts: BTreeMap<LabKind, Part>,
    /// The notes that the user has seen. Most are about the Raft, which every part contains.
    notes: Mutex<BTreeSet<String>>,
    /// The first error of a build during the campaign.
    failure: OnceLock<Failed>,
    /// The campaign's progress, above which notes appear.
    pub(crate) progress: OnceLock<ProgressBar>,
}

struct Part {
    /// The line that announces its build.
    title: String,
    prepared: Mutex<Prepared>,
    /// The hash of its compiled code, once it is loaded.
    loaded: OnceLock<String>,
}

impl Builds {
    /// Reads these parts, so that edits during the campaign do not change them.
    pub(crate) fn read(loader: &Loader<'_>, programs: &Programs, parts: &BTreeSet<LabKind>) -> Result<Builds, Trouble> {
        let solution = loader.solution;
        let mut builds = Builds {
            programs: programs.clone(),
            parts: BTreeMap::new(),
            notes: Mutex::default(),
            failure: OnceLock::new(),
            progress: OnceLock::new(),
        };
        for part in parts {
            let prepared = Mutex::new(loader.read(*part, &mut |note| builds.tell(note))?);
            let title = format!("Go {} ({})", name_of(solution, *part), origin_of(solution));
            builds.parts.insert(*part, Part { title, prepared, loaded: OnceLock::new() });
        }
        Ok(builds)
    }

    /// Returns a text that changes with the programs. Compiles those for which their sources do not tell.
    pub(crate) fn digest(&self) -> Result<String, Trouble> {
        let mut digests = Vec::new();
        for (target, part) in &self.parts {
            let of_sources = open(&part.prepared).digest();
            digests.push(of_sources.map_or_else(|| self.load(*target), Ok)?);
        }
        Ok(digests.join(" "))
    }

    /// Compiles and loads what a test needs, unless that has happened.
    pub(super) fn load_for(&self, test: &Test) -> Result<(), Trouble> {
        test.lab().programs().into_iter().try_for_each(|target| self.load(target).map(drop))
    }

    /// Returns the error that has ended the campaign, if a build has.
    pub(crate) fn failure(&self) -> Option<Failed> {
        self.failure.get().cloned()
    }

    /// Returns what `go vet` finds in the loaded parts. That is an addition, so only `raftlab doctor` reports its errors.
    pub(crate) fn vet(&self) -> Vec<(String, String)> {
        let mut done = BTreeSet::new();
        let loaded = self.parts.values().filter(|part| part.loaded.get().is_some());
        loaded.flat_map(|part| open(&part.prepared).vet(&mut done).unwrap_or_default()).collect()
    }

    /// Loads a part, and returns the hash of its code. Other threads that need it wait meanwhile.
    fn load(&self, target: LabKind) -> Result<String, Trouble> {
        let part = &self.parts[&target];
        let mut prepared = open(&part.prepared);
        if let Some(digest) = part.loaded.get() {
            return Ok(digest.clone());
        }
        if open(&self.notes).insert(part.title.clone()) {
            self.above_progress(|| output::say(&part.title));
        }
        let Loaded { digest, missing, names, .. } = prepared.load(&self.programs, &mut |note| self.tell(note))?;
        for origin in prepared.origins() {
            self.above_progress(|| output::say(&format!("with the library {origin}")));
        }
        self.programs.learn_names(target, &names);
        if !missing.is_empty() {
            let advice = "rules that need these do not watch, and `raftlab doctor` says why";
            self.tell(format!("not recognised: {}; {advice}", missing.join(", ")));
        }
        Ok(part.loaded.get_or_init(|| digest).clone())
    }

    fn tell(&self, note: String) {
        if open(&self.notes).insert(note.clone()) {
            self.above_progress(|| output::warning(&note));
        }
    }

    fn above_progress(&self, print: impl FnOnce()) {
        match self.progress.get() {
            Some(progress) => progress.suspend(print),
            None => print(),
        }
    }
}

impl Builder for Builds {
    fn is_built(&self, test: &Test) -> bool {
        let is_loaded = |target: &LabKind| self.parts.get(target).is_none_or(|part| part.loaded.get().is_some());
        self.failure.get().is_none() && test.lab().programs().iter().all(is_loaded)
    }

    fn build(&self, test: &Test) -> bool {
        if self.failure.get().is_none()
            && let Err(trouble) = self.load_for(test)
        {
            let _ = self.failure.set(trouble.into());
        }
        self.failure.get().is_none()
    }
}

/// Returns what a part is, and where.
pub(super) fn name_of(solution: &Solution, part: LabKind) -> String {
    format!("{} in {}", part.title(), solution.folder(part).display())
}

/// Returns the edition, and whose Raft runs if it is not the student's.
pub(super) fn origin_of(solution: &Solution) -> String {
    solution.origin() + if solution.has_reference_raft { ", on the reference Raft" } else { "" }
}

fn open<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
