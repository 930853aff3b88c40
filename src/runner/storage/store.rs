//! A campaign's folder, with its manifest and results.
//!
//! `campaign.json` describes the campaign. `results.jsonl` has one line per run, in the order in which the runs
//! ended. Each result is appended at once, so a crash only loses the runs in progress. If a crash cuts off a line,
//! the line is removed when the campaign continues.

use std::fs::{File, OpenOptions, TryLockError};
use std::io::{self, BufRead as _, BufReader, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::manifest::{CampaignManifest, FormatHeader};
use super::progress::CampaignProgress;
use super::record::RunRecord;
use crate::lang::source::UsedFiles;
use crate::runner::campaign::RunResult;
use crate::runner::ending::CampaignEnding;
use crate::runner::results::campaign_results::CampaignResults;
use crate::runner::run::migrate;
use crate::runner::run::traces::{traces_in, traces_of_test};
use crate::support::managed_files;
use crate::support::managed_files::{InTheWay, ManagedFiles, remove_unfinished};
use crate::tester::lab::{TestInfo, Wording, decoded_lossily, read_text};

/// The file that describes the campaign.
pub(crate) const MANIFEST: &str = "campaign.json";
/// The file with one line per run.
pub(crate) const RESULTS: &str = "results.jsonl";

/// The file that the writing process locks. On Windows, nobody else could read the results while they are locked.
pub(crate) const LOCK: &str = ".lock";

/// The file with the source lines of some findings. Only a campaign that has some has it.
pub(crate) const LOCATIONS: &str = "locations.json";

/// The file with the solution's files that its servers have used. Only a campaign that has some has it.
const USED_FILES: &str = "used-files.json";

/// The file with the runs that Ctrl-C has stopped after an error. They are not among the results, because they depend on more
/// than their seeds: no gate may compare them, and `--resume` has to repeat them.
const INTERRUPTED: &str = "interrupted.jsonl";

const FILES: [&str; 3] = [MANIFEST, RESULTS, LOCATIONS];

/// Why a campaign's folder cannot be used.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StoreError {
    /// The file system returned an error.
    #[error("{}: {error}", .path.display())]
    Io {
        /// The file or folder.
        path: PathBuf,
        /// The error.
        error: io::Error,
    },
    /// A file does not have the content that raftlab writes.
    #[error("{}{}: {text}", .path.display(), .line.map_or_else(String::new, |line| format!(":{line}")))]
    Unreadable {
        /// The file.
        path: PathBuf,
        /// The line, counted from 1.
        line: Option<usize>,
        /// What is wrong with it.
        text: String,
    },
    /// The folder contains another campaign.
    #[error("{} contains another campaign: {}", .folder.display(), .differences.join("; "))]
    Another {
        /// The folder.
        folder: PathBuf,
        /// The differences between both campaigns.
        differences: Vec<String>,
    },
    /// The folder contains a campaign of a later version of raftlab.
    #[error(
        "{} contains a campaign of another version of raftlab ({raftlab}, format {format}; this one reads up to format {}): \
         use that version, or run the campaign again in another directory",
        .folder.display(),
        CampaignManifest::FORMAT
    )]
    Format {
        /// The folder.
        folder: PathBuf,
        /// The version of the files.
        format: u32,
        /// The version of raftlab that wrote them.
        raftlab: String,
    },
    /// The folder does not contain a campaign.
    #[error("{} contains no campaign: {MANIFEST} is missing", .folder.display())]
    Missing {
        /// The folder.
        folder: PathBuf,
    },
    /// The folder already contains a campaign, and the user did not ask to continue it.
    #[error("{} already contains a campaign; continue it with --resume, or start a new one with another --out", .folder.display())]
    Taken {
        /// The folder.
        folder: PathBuf,
    },
}

impl StoreError {
    /// Returns the error for something that went wrong at a path. What is in the way has a path of its own.
    pub(crate) fn at(path: &Path, error: io::Error) -> StoreError {
        match InTheWay::of(&error) {
            Some(InTheWay(path)) => unreadable(path, None, InTheWay::REASON.to_owned()),
            None => StoreError::Io { path: path.to_owned(), error },
        }
    }
}

/// Returns raftlab's files in the folder of a campaign. Traces are not listed, because their names identify them.
pub(crate) fn campaign_files(folder: &Path) -> ManagedFiles {
    ManagedFiles::new(folder, files_by_manifest)
}

/// Returns the files that raftlab has written to the folder of a campaign, if this is one.
pub(crate) fn files_by_manifest(folder: &Path) -> Vec<PathBuf> {
    let Ok(stored) = StoredCampaign::open(folder) else { return vec![] };
    // Beside the campaign of an earlier release, a file with this name is the user's.
    let has_used_files = stored.used_files().is_ok_and(|used| used != UsedFiles::default());
    FILES.into_iter().chain(has_used_files.then_some(USED_FILES)).map(PathBuf::from).collect()
}

/// An open campaign folder to which results are appended.
#[derive(Debug)]
pub(crate) struct CampaignStore {
    folder: PathBuf,
    manifest: CampaignManifest,
    results: File,
    used_files: UsedFiles,
    _lock: File,
}

impl CampaignStore {
    /// Checks that a campaign can be created in `folder`.
    ///
    /// # Errors
    /// If the folder already contains one.
    pub(crate) fn check_free(folder: &Path) -> Result<(), StoreError> {
        if folder.join(MANIFEST).exists() { Err(StoreError::Taken { folder: folder.to_owned() }) } else { Ok(()) }
    }

    /// Checks that nothing is in the way of a campaign with these tests in `folder`, whether it is new or continued.
    pub(crate) fn check_room<'a>(folder: &Path, tests: impl IntoIterator<Item = &'a str>) -> Result<(), StoreError> {
        let own = campaign_files(folder);
        own.check(FILES.into_iter().chain([USED_FILES])).map_err(at(folder))?;
        let listed = own.all().map_err(at(folder))?;
        let has_runs = listed.contains(Path::new(RESULTS)) || listed.contains(Path::new(MANIFEST));
        let is_listed = |trace: &Path| trace.strip_prefix(folder).is_ok_and(|name| listed.contains(name));
        let is_own = |trace: &Path| has_runs && trace.is_file() && !trace.is_symlink() || is_listed(trace);
        for test in tests.into_iter().map(|name| folder.join(name)) {
            managed_files::check_dir(&test).map_err(at(&test))?;
            if let Some(trace) = traces_of_test(&test).iter().find(|trace| !is_own(trace)) {
                return Err(at(trace)(InTheWay::error(trace)));
            }
        }
        let lock = folder.join(LOCK);
        if lock.is_symlink() || lock.is_dir() {
            return Err(at(&lock)(InTheWay::error(&lock)));
        }
        Ok(())
    }

    /// Creates a campaign in `folder`. Creates the folder if it does not exist.
    ///
    /// # Errors
    /// If the folder already contains a campaign, if other files have the names that it needs, or those of the file system.
    pub(crate) fn create(folder: &Path, manifest: &CampaignManifest) -> Result<CampaignStore, StoreError> {
        CampaignStore::check_free(folder)?;
        CampaignStore::check_room(folder, manifest.tests.iter().map(|test| &*test.info.name))?;
        managed_files::create_dir(folder).map_err(at(folder))?;
        let lock = lock(folder)?;
        // Another command may have created and finished its campaign since the first check.
        CampaignStore::check_free(folder)?;
        remove_unfinished(folder);
        // What is known of an earlier implementation must not appear with the new results. Usually there is nothing.
        for name in [LOCATIONS, USED_FILES, INTERRUPTED] {
            campaign_files(folder).remove(name).map_err(at(folder))?;
        }
        let results = open_results(folder, Some(0))?;
        // Write the manifest last. If it exists, the results file exists, too.
        write_manifest(folder, manifest)?;
        let used_files = UsedFiles::default();
        Ok(CampaignStore { folder: folder.to_owned(), manifest: manifest.clone(), results, used_files, _lock: lock })
    }

    /// Continues the campaign in `folder`, or creates it. Calls `each` for every run that is already there.
    ///
    /// # Errors
    /// If the folder contains another campaign or cannot be read, or those of the file system.
    pub(crate) fn reopen(
        folder: &Path,
        manifest: &CampaignManifest,
        mut each: impl FnMut(RunResult),
    ) -> Result<CampaignStore, StoreError> {
        if !folder.join(MANIFEST).exists() {
            return CampaignStore::create(folder, manifest);
        }
        // A folder that is refused gets no lock file.
        CampaignStore::check_continues(&StoredCampaign::open(folder)?, manifest)?;
        CampaignStore::check_room(folder, manifest.tests.iter().map(|test| &*test.info.name))?;
        let lock = lock(folder)?;
        remove_unfinished(folder);
        let stored = StoredCampaign::open(folder)?;
        campaign_files(folder).remove(INTERRUPTED).map_err(at(folder))?;
        let is_missing = !folder.join(RESULTS).exists();
        let results = open_results(folder, Some(if is_missing { 0 } else { stored.read_runs(&mut each)? }))?;
        let used_files = stored.used_files()?;
        let mut store =
            CampaignStore { folder: folder.to_owned(), manifest: stored.manifest, results, used_files, _lock: lock };
        store.set_ending(manifest.ending)?;
        Ok(store)
    }

    /// Checks that the runs of a stored campaign are those that `manifest` describes.
    pub(crate) fn check_continues(stored: &StoredCampaign, manifest: &CampaignManifest) -> Result<(), StoreError> {
        let folder = &stored.folder;
        if !manifest.is_of_same_release(&stored.manifest) {
            let reason = format!(
                "raftlab {} began it, and {} can produce different runs from the same seeds, so it cannot continue it. Use that \
                 version, or another --out. `report`, `compare` and `grep` still open this directory",
                stored.manifest.raftlab, manifest.raftlab
            );
            return Err(StoreError::Another { folder: folder.to_owned(), differences: vec![reason] });
        }
        let mut differences = manifest.differences(&stored.manifest);
        if manifest.slice != stored.manifest.slice {
            differences.push(format!("it is {} here and {} there", manifest.slice, stored.manifest.slice));
        }
        if differences.is_empty() {
            Ok(())
        } else {
            Err(StoreError::Another { folder: folder.to_owned(), differences })
        }
    }

    /// Stores why the campaign ended, or that it continues.
    ///
    /// # Errors
    /// Those of the file system.
    pub(crate) fn set_ending(&mut self, ending: Option<CampaignEnding>) -> Result<(), StoreError> {
        if self.manifest.ending != ending {
            self.manifest.ending = ending;
            write_manifest(&self.folder, &self.manifest)?;
        }
        Ok(())
    }

    /// Stores what the verdict needs of a summary, and what its runs do not show.
    pub(crate) fn describe(&mut self, summary: &CampaignResults) -> Result<(), StoreError> {
        let described = CampaignManifest {
            mode: Some(summary.mode),
            has_failed_build: summary.has_failed_build,
            regressions: summary.regressions.clone(),
            skeleton: summary.differences.clone(),
            ..self.manifest.clone()
        };
        if described != self.manifest {
            self.manifest = described;
            write_manifest(&self.folder, &self.manifest)?;
        }
        Ok(())
    }

    /// Stores how many runs of each test are planned now.
    pub(crate) fn set_iterations(&mut self, summary: &CampaignResults) -> Result<(), StoreError> {
        self.manifest.set_iterations(summary);
        write_manifest(&self.folder, &self.manifest)
    }

    /// Appends a run.
    ///
    /// # Errors
    /// Those of the file system. Part of the line may have been written, so do not append anything after an error.
    pub(crate) fn add_run(&mut self, result: &RunResult) -> io::Result<()> {
        let line = self.line_of(result)?;
        self.results.write_all(&line)
    }

    /// Stores the runs that Ctrl-C has stopped after an error.
    pub(crate) fn set_interrupted(&self, results: &[RunResult]) -> io::Result<()> {
        let mut lines = Vec::new();
        for result in results {
            lines.extend(self.line_of(result)?);
        }
        campaign_files(&self.folder).write(INTERRUPTED, &lines)
    }

    fn line_of(&self, result: &RunResult) -> io::Result<Vec<u8>> {
        let mut line = serde_json::to_vec(&RunRecord::within(&self.folder, result)).map_err(io::Error::other)?;
        line.push(b'\n');
        Ok(line)
    }

    /// Adds files that servers have used. Call this before their runs are added, because raftlab can be killed at any time.
    pub(crate) fn add_used_files(&mut self, used: &UsedFiles) -> io::Result<()> {
        if !self.used_files.add_all(used) {
            return Ok(());
        }
        let text = serde_json::to_vec(&self.used_files).map_err(io::Error::other)?;
        campaign_files(&self.folder).write(USED_FILES, &text)
    }

    /// Removes the runs for which `keep` returns false.
    ///
    /// # Errors
    /// If the results cannot be read, or those of the file system.
    pub(crate) fn retain_runs(&mut self, mut keep: impl FnMut(RunResult) -> bool) -> Result<(), StoreError> {
        let stored = StoredCampaign { folder: self.folder.clone(), manifest: self.manifest.clone() };
        let path = self.folder.join(RESULTS);
        // The results can be larger than the memory, and are replaced as a whole.
        let mut kept = io::BufWriter::new(managed_files::unfinished_in(&self.folder).map_err(at(&path))?);
        let mut written = Ok(());
        stored.read_lines(RESULTS, |line, result| {
            if keep(result) && written.is_ok() {
                written = kept.write_all(line);
            }
        })?;
        let file = written.and_then(|()| Ok(kept.into_inner()?)).map_err(at(&path))?;
        file.persist(&path).map_err(|failed| at(&path)(failed.error))?;
        self.results = open_results(&self.folder, None)?;
        Ok(())
    }

    /// Returns the folder.
    pub(crate) fn dir(&self) -> &Path {
        &self.folder
    }
}

/// A campaign that is stored in a folder.
#[derive(Clone, Debug)]
pub(crate) struct StoredCampaign {
    /// The folder.
    pub folder: PathBuf,
    /// The description of the campaign.
    pub manifest: CampaignManifest,
}

impl StoredCampaign {
    /// Opens the campaign in this folder.
    ///
    /// # Errors
    /// If the folder does not contain a campaign, or it cannot be read.
    pub(crate) fn open(folder: &Path) -> Result<StoredCampaign, StoreError> {
        let path = folder.join(MANIFEST);
        let text = read_text(&path).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => StoreError::Missing { folder: folder.to_owned() },
            _ => at(&path)(error),
        })?;
        let no_campaign = |error| unreadable(&path, None, format!("this is not a campaign: {error}"));
        let FormatHeader { format, raftlab } = serde_json::from_slice(text.as_bytes()).map_err(no_campaign)?;
        if format > CampaignManifest::FORMAT {
            return Err(StoreError::Format { folder: folder.to_owned(), format, raftlab });
        }
        let manifest = serde_json::from_slice(text.as_bytes()).map_err(no_campaign)?;
        Ok(StoredCampaign { folder: folder.to_owned(), manifest })
    }

    /// Returns the files of the solution that its servers have used.
    pub(crate) fn used_files(&self) -> Result<UsedFiles, StoreError> {
        let path = self.folder.join(USED_FILES);
        match read_text(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(UsedFiles::default()),
            Err(error) => Err(at(&path)(error)),
            Ok(text) => serde_json::from_slice(text.as_bytes())
                .map_err(|error| unreadable(&path, None, format!("this is not a list of used files: {error}"))),
        }
    }

    /// Returns the traces in its folder.
    pub(crate) fn traces(&self) -> Vec<PathBuf> {
        traces_in(&self.folder)
    }

    /// Replaces the manifest, whose runs must still be those of the folder.
    pub(crate) fn set_manifest(&mut self, manifest: CampaignManifest) -> Result<(), StoreError> {
        if self.manifest != manifest {
            write_manifest(&self.folder, &manifest)?;
            self.manifest = manifest;
        }
        Ok(())
    }

    /// Calls `each` for every run, in the order in which the runs ended. Returns the length of all complete lines in
    /// bytes.
    ///
    /// # Errors
    /// If the file cannot be read, or a complete line is not a valid result.
    pub(crate) fn read_runs(&self, mut each: impl FnMut(RunResult)) -> Result<u64, StoreError> {
        self.read_lines(RESULTS, |_, result| each(result))
    }

    /// Like [`StoredCampaign::read_runs`], but reads the file with this name, and also passes the line of each run.
    fn read_lines(&self, name: &str, mut each: impl FnMut(&[u8], RunResult)) -> Result<u64, StoreError> {
        let path = self.folder.join(name);
        let mut reader = BufReader::new(File::open(&path).map_err(at(&path))?);
        let wording = self.manifest.wording();
        let (mut whole, mut line, mut number) = (0, Vec::new(), 0);
        while reader.read_until(b'\n', &mut line).map_err(at(&path))? > 0 {
            number += 1;
            // The last line is incomplete. Its run counts as not played.
            let Some(text) = line.strip_suffix(b"\n") else { break };
            if !text.trim_ascii().is_empty() {
                each(&line, self.result(text, wording.clone()).map_err(|text| unreadable(&path, Some(number), text))?);
            }
            whole += line.len() as u64;
            line.clear();
        }
        Ok(whole)
    }

    /// Returns the progress of the campaign.
    ///
    /// # Errors
    /// If the results cannot be read, or a complete line is not a valid result.
    pub(crate) fn read_progress(&self) -> Result<CampaignProgress, StoreError> {
        let mut progress = CampaignProgress::planned(&self.manifest);
        progress.summary.differences = self.manifest.skeleton.clone();
        progress.summary.regressions = self.manifest.regressions.clone();
        progress.summary.mode = self.manifest.mode.unwrap_or_default();
        progress.summary.has_failed_build = self.manifest.has_failed_build;
        self.read_runs(|result| {
            progress.add(&result);
        })?;
        Ok(progress)
    }

    /// Returns the summary that the campaign has shown at its end, which includes the findings of interrupted runs.
    pub(crate) fn read_summary(&self) -> Result<CampaignResults, StoreError> {
        let mut summary = self.read_progress()?.summary;
        let is_own = campaign_files(&self.folder).all().is_ok_and(|own| own.contains(Path::new(INTERRUPTED)));
        if is_own && self.folder.join(INTERRUPTED).is_file() {
            self.read_lines(INTERRUPTED, |_, result| {
                if !result.run.outcome.passed() {
                    summary.add_interrupted(&result);
                }
            })?;
        }
        Ok(summary)
    }

    fn result(&self, line: &[u8], wording: Wording) -> Result<RunResult, String> {
        let line = decoded_lossily(line);
        let record = match self.manifest.format {
            CampaignManifest::FORMAT => serde_json::from_slice(line.as_bytes()),
            _ => serde_json::from_slice(line.as_bytes())
                .and_then(|old| serde_json::from_slice(migrate::record(old).to_string().as_bytes())),
        };
        let record: RunRecord = record.map_err(|error| format!("this is not a result: {error}"))?;
        let (test, iteration) = (self.test(&record)?, record.iteration);
        let path = test.path();
        record
            .result(test, &self.folder, wording)
            .ok_or_else(|| format!("iteration {iteration} of {path} makes no sense"))
    }

    fn test(&self, record: &RunRecord) -> Result<Arc<TestInfo>, String> {
        let mut tests = self.manifest.tests.iter().map(|test| &test.info);
        let test = tests.find(|test| (&test.part, &test.name) == (&record.part, &record.test));
        test.cloned().ok_or_else(|| format!("the campaign has no test {}/{}", record.part, record.test))
    }
}

/// Locks the folder, so that no other raftlab writes to it.
fn lock(folder: &Path) -> Result<File, StoreError> {
    let file = managed_files::open_lock(&folder.join(LOCK)).map_err(at(&folder.join(LOCK)))?;
    let path = folder.join(RESULTS);
    match file.try_lock() {
        // Some file systems do not support locks. There, the user must make sure that only one raftlab uses the
        // folder.
        Ok(()) | Err(TryLockError::Error(_)) => Ok(file),
        Err(TryLockError::WouldBlock) => {
            let error = io::Error::new(io::ErrorKind::ResourceBusy, "another raftlab process is using it");
            Err(at(&path)(error))
        }
    }
}

/// Opens the results to write at their end, after cutting them to a `length`. Windows cannot cut a file that is open for appending.
fn open_results(folder: &Path, length: Option<u64>) -> Result<File, StoreError> {
    let path = folder.join(RESULTS);
    campaign_files(folder).claim([RESULTS]).map_err(at(&path))?;
    let mut file = OpenOptions::new().create(true).truncate(false).write(true).open(&path).map_err(at(&path))?;
    length
        .map_or(Ok(()), |length| file.set_len(length))
        .and_then(|()| file.seek(SeekFrom::End(0)))
        .map_err(at(&path))?;
    Ok(file)
}

fn write_manifest(folder: &Path, manifest: &CampaignManifest) -> Result<(), StoreError> {
    let path = folder.join(MANIFEST);
    let text = serde_json::to_string_pretty(manifest).map_err(|error| at(&path)(error.into()))?;
    campaign_files(folder).write(MANIFEST, (text + "\n").as_bytes()).map_err(at(&path))
}

fn at(path: &Path) -> impl Fn(io::Error) -> StoreError {
    move |error| StoreError::at(path, error)
}

fn unreadable(path: &Path, line: Option<usize>, text: String) -> StoreError {
    StoreError::Unreadable { path: path.to_owned(), line, text }
}
