//! Compiles the labs of a solution in Go, each when a test first needs it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use super::cached::CacheInputs;
use crate::analysis::history::CodeVersion;
use crate::lang::go::debugger::{GoProbes, LineProbe};
use crate::lang::go::files::SolutionFiles;
use crate::lang::go::{GoError, GoSolution, LoadedLab, Loader, PreparedLab, Programs};
use crate::lang::source::UsedFiles;
use crate::project::dirs::hash_of;
use crate::project::error::CommandError;
use crate::report::console;
use crate::runner::{OnDemandBuilder, PlannedTest, WorkUnits, this_program};
use crate::tester::cluster::LabKind;
use crate::tester::lab::Test;

/// The programs that a campaign needs.
pub(super) struct LazyGoBuilder {
    programs: Programs,
    parts: BTreeMap<LabKind, LabBuild>,
    /// The notes that the user has seen. Most are about the Raft, which every part contains.
    notes: Mutex<BTreeSet<String>>,
    /// Whether this is the base of a gate. Its copy is in raftlab's cache, so its path would only confuse.
    is_base: bool,
}

struct LabBuild {
    /// The line that announces its build.
    title: String,
    /// Its sources, or why they cannot be read.
    prepared: Result<Mutex<PreparedLab>, CommandError>,
    /// The files that its servers can read. `prepared` has them too, but a build locks that.
    files: Arc<SolutionFiles>,
    /// A digest of those files.
    data: String,
    /// A digest of its program, unless only the compiled code can tell.
    digest: Option<String>,
    /// A digest of the text of its sources, which findings can quote, and of how its edition runs it.
    fingerprint: String,
    /// The hash of its compiled code or the compiler's error, once a test has needed it.
    loaded: OnceLock<Result<String, CommandError>>,
    /// The place and the sentence of each error that only the course's own command has.
    course_errors: OnceLock<Result<Vec<(String, String)>, CommandError>>,
}

impl LazyGoBuilder {
    /// Reads these parts, so that edits during the campaign do not change them.
    pub(crate) fn read(
        loader: &Loader<'_>,
        programs: &Programs,
        parts: &BTreeSet<LabKind>,
        is_base: bool,
    ) -> LazyGoBuilder {
        let solution = loader.solution;
        let mut builds =
            LazyGoBuilder { programs: programs.clone(), parts: BTreeMap::new(), notes: Mutex::default(), is_base };
        for part in parts {
            let prepared = loader.read(*part, &mut |note| builds.tell(note));
            let files = prepared.as_ref().map(PreparedLab::files).unwrap_or_default();
            let data = files.data_digest();
            let digest = prepared.as_ref().ok().and_then(PreparedLab::digest);
            let fingerprint = prepared.as_ref().map(PreparedLab::fingerprint).unwrap_or_default();
            let prepared = prepared.map(Mutex::new).map_err(CommandError::from);
            let title = format!("Go {} ({})", name_of(solution, *part), origin_of(solution));
            let (loaded, course_errors) = (OnceLock::new(), OnceLock::new());
            builds
                .parts
                .insert(*part, LabBuild { title, prepared, files, data, digest, fingerprint, loaded, course_errors });
        }
        builds
    }

    /// Returns a text that changes with the programs. Compiles those for which their sources do not tell.
    pub(crate) fn digest(&self) -> String {
        let digests: Vec<String> =
            self.parts.keys().filter_map(|target| self.digest_of(*target, PreparedLab::digest)).collect();
        digests.join(" ")
    }

    fn digest_of(&self, target: LabKind, of_sources: fn(&PreparedLab) -> Option<String>) -> Option<String> {
        let digest = of_sources(&open(self.parts.get(&target)?.prepared.as_ref().ok()?));
        digest.or_else(|| self.load(target).ok())
    }

    /// Identifies the student's code for these tests, and the settings of its `tester`.
    pub(super) fn code(&self, tests: &[PlannedTest], tester: &str) -> CodeVersion {
        let mut code = CodeVersion::default();
        let mut digests = BTreeMap::new();
        let mut done = BTreeSet::new();
        for (target, part) in &self.parts {
            digests.insert(*target, self.digest_of(*target, PreparedLab::code_digest).unwrap_or_default());
            if let Ok(prepared) = &part.prepared {
                open(prepared).declarations(&mut done, &mut |file, name, text| code.add_function(file, name, text));
            }
        }
        for PlannedTest { test, .. } in tests {
            let program: String =
                test.lab().programs().iter().filter_map(|target| digests.get(target).cloned()).collect();
            code.programs.insert(test.path(), program + tester);
        }
        code
    }

    /// Returns a text that changes with the programs of a test, and with their sources. If the sources do not identify a
    /// program, this is none until the program is loaded.
    fn programs_of(&self, test: &Test) -> Option<String> {
        let mut text = String::new();
        for target in test.lab().programs() {
            let part = self.parts.get(&target)?;
            let code = part.digest.as_ref().or_else(|| part.loaded.get()?.as_ref().ok())?;
            text += &format!("{code} {} ", part.fingerprint);
        }
        Some(text)
    }

    /// Returns a text that changes with the files that the servers of a test can read.
    pub(super) fn data_digest(&self, test: &Test) -> String {
        let parts = test.lab().programs().into_iter().filter_map(|target| self.parts.get(&target));
        parts.map(|part| part.data.as_str()).collect()
    }

    /// Returns a digest of all that the build and the runs of a test can read.
    pub(super) fn version_digest(&self, test: &Test) -> Option<String> {
        Some(hash_of((self.programs_of(test)? + &self.data_digest(test)).as_bytes()))
    }

    pub(super) fn used_files(&self) -> UsedFiles {
        self.files_used_by(&Vec::from_iter(self.parts.keys().copied()))
    }

    fn files_used_by(&self, targets: &[LabKind]) -> UsedFiles {
        let mut all = UsedFiles::default();
        for (target, part) in self.parts.iter().filter(|(target, _)| targets.contains(target)) {
            for (used, answer) in part.files.uses() {
                all.add(target.name(), &used, &answer);
            }
        }
        all
    }

    pub(super) fn changed_file(&self, earlier: &UsedFiles) -> Option<String> {
        earlier.difference(|program, used| {
            let (_, part) = self.parts.iter().find(|(target, _)| target.name() == program)?;
            Some(part.files.answer(used))
        })
    }

    /// Compiles and loads what a test needs, unless that has happened.
    pub(super) fn load_for(&self, test: &Test) -> Result<(), CommandError> {
        test.lab().programs().into_iter().try_for_each(|target| self.load(target).map(drop))
    }

    /// Compiles a part with probes, and puts it into other `programs`.
    pub(super) fn load_with_probes(
        &self,
        part: LabKind,
        programs: &Programs,
        line: Option<&LineProbe>,
    ) -> Result<GoProbes, CommandError> {
        let mut prepared = open(self.parts[&part].prepared.as_ref().map_err(CommandError::clone)?);
        let has_expressions = line.is_some_and(|line| !line.expressions.is_empty() || !line.condition.is_empty());
        prepared.load_with_probes(programs, line).map_err(|trouble| match trouble {
            GoError::Compile(errors) if has_expressions => {
                // Their places are in raftlab's own text.
                let reasons: Vec<&str> = errors.lines().map(|error| error.split_once(": ").map_or(error, |(_, why)| why)).collect();
                CommandError::usage(format!("Go does not accept an expression of --eval or --if: {}", reasons.join("\n")))
            }
            GoError::Compile(errors) => CommandError::environment(format!(
                "raftlab cannot record this code, which is a bug of raftlab. Your own prints do not change the run, either.\n{errors}"
            )),
            other => other.into(),
        })
    }

    /// Loads a part once more, into other `programs`. These decide what its runs measure.
    pub(super) fn load_into(&self, part: LabKind, programs: &Programs) -> Result<(), CommandError> {
        open(self.parts[&part].prepared.as_ref().map_err(CommandError::clone)?).load(programs, &mut drop)?;
        Ok(())
    }

    /// Returns the error of the first lab that has not compiled.
    pub(crate) fn failure(&self) -> Option<CommandError> {
        self.parts.values().find_map(|part| part.loaded.get()?.clone().err())
    }

    /// Returns the libraries of the loaded parts, each with its version or folder.
    pub(super) fn origins(&self) -> Vec<String> {
        let loaded = self.parts.values().filter(|part| part.is_loaded()).flat_map(|part| &part.prepared);
        loaded.flat_map(|prepared| open(prepared).origins().clone()).collect()
    }

    /// Returns what `go vet` finds in the loaded parts. That is an addition, so only `raftlab doctor` reports its errors.
    pub(crate) fn vet(&self) -> Vec<(String, String)> {
        let mut done = BTreeSet::new();
        let loaded = self.parts.values().filter(|part| part.is_loaded()).flat_map(|part| &part.prepared);
        loaded.flat_map(|prepared| open(prepared).vet(&mut done).unwrap_or_default()).collect()
    }

    /// Checks a lab as the course's own command would. Other threads that need the result wait meanwhile.
    pub(super) fn course_errors(&self, lab: LabKind) -> Result<Vec<(String, String)>, CommandError> {
        let part = &self.parts[&lab];
        let check = || {
            let sources = part.prepared.as_ref().map_err(CommandError::clone)?;
            // If all its runs come from the cache, nothing else compiles this lab.
            if open(sources).has_passed_course_checks() {
                return Ok(Vec::new());
            }
            self.load(lab)?;
            // With a copy, the campaign can go on using the sources.
            let mut prepared = open(sources).clone();
            let errors = prepared.course_errors().map_err(|trouble| {
                CommandError::environment(format!(
                    "cannot run the vet step of `go test`: {trouble}\nTo go without it, set `vet = false` below `[skeleton]` in raftlab.toml"
                ))
            });
            Ok(errors?.sentences())
        };
        part.course_errors.get_or_init(check).clone()
    }

    /// Loads a part, and returns the hash of its code. Other threads that need it wait meanwhile.
    fn load(&self, target: LabKind) -> Result<String, CommandError> {
        self.parts[&target].loaded.get_or_init(|| self.compile(target)).clone()
    }

    fn compile(&self, target: LabKind) -> Result<String, CommandError> {
        let part = &self.parts[&target];
        let mut prepared = open(part.prepared.as_ref().map_err(CommandError::clone)?);
        if !self.is_base && open(&self.notes).insert(part.title.clone()) {
            console::say(&part.title);
        }
        let LoadedLab { digest, missing, names, .. } = prepared.load(&self.programs, &mut |note| self.tell(note))?;
        self.programs.learn_names(target, &names);
        if !missing.is_empty() {
            let advice = "raftlab cannot tell where your code keeps this, so the rules that need it are disabled, and `raftlab doctor` says why";
            self.tell(format!("not recognised: {}; {advice}", missing.join(", ")));
        }
        Ok(digest)
    }

    fn tell(&self, note: String) {
        if open(&self.notes).insert(note.clone()) {
            // A rule that is blind in the base can make an old problem look new.
            let side = if self.is_base { "in the earlier version: " } else { "" };
            console::warning(&format!("{side}{note}"));
        }
    }
}

impl LabBuild {
    fn is_loaded(&self) -> bool {
        matches!(self.loaded.get(), Some(Ok(_)))
    }
}

impl CacheInputs for LazyGoBuilder {
    fn fingerprint(&self, test: &Test) -> Option<String> {
        Some(format!("{} {}", this_program()?, self.programs_of(test)?))
    }

    fn used_by(&self, test: &Test) -> UsedFiles {
        self.files_used_by(&test.lab().programs())
    }

    fn reuse(&self, files: &UsedFiles) -> bool {
        if self.changed_file(files).is_some() {
            return false;
        }
        for (program, used, _) in files.iter() {
            let parts = self.parts.iter().filter(|(target, _)| target.name() == program);
            parts.for_each(|(_, part)| part.files.note(used.clone()));
        }
        true
    }
}

impl OnDemandBuilder for LazyGoBuilder {
    fn is_built(&self, test: &Test) -> bool {
        test.lab().programs().iter().all(|target| self.parts.get(target).is_none_or(LabBuild::is_loaded))
    }

    fn build(&self, test: &Test) -> bool {
        self.load_for(test).is_ok()
    }

    fn is_broken(&self, test: &Test) -> bool {
        test.lab().programs().iter().filter_map(|target| self.parts.get(target)?.loaded.get()).any(Result::is_err)
    }

    fn expect(&self, work: &[(&Test, WorkUnits)]) {
        let mut sums: BTreeMap<LabKind, WorkUnits> = BTreeMap::new();
        for (test, work) in work.iter().filter(|(test, _)| self.is_built(test)) {
            let sum = sums.entry(test.lab()).or_default();
            *sum = sum.saturating_add(*work);
        }
        sums.into_iter().for_each(|(lab, work)| self.programs.expect(lab, work));
    }

    fn optimise(&self, test: &Test) -> bool {
        self.programs.optimise(test.lab())
    }
}

/// Returns what a part is, and where.
pub(super) fn name_of(solution: &GoSolution, part: LabKind) -> String {
    format!("{} in {}", part.title(), solution.dir(part).display())
}

/// Returns the edition, and whose Raft runs if it is not the student's.
pub(super) fn origin_of(solution: &GoSolution) -> String {
    solution.origin() + if solution.has_reference_raft { ", on the reference Raft" } else { "" }
}

fn open<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
