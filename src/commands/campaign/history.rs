//! Reads a solution's problem history for a command, and stores what its campaigns add.
//!
//! A campaign is added at its end. Until then, its folder has a note, so that the next command can add one that was killed.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use super::fixes::verify_fix;
use super::plan::Plan;
use crate::analysis::diagnosis::DiagnosedResults;
use crate::analysis::history::{CodeVersion, EnabledChecks, HistoryChanges, ProblemHistory, ProblemTracker};
use crate::analysis::verdict::Verdict;
use crate::lang::source::UsedFiles;
use crate::project::dirs::history::earlier_campaigns;
use crate::project::dirs::is_locked;
use crate::project::dirs::problems::ProblemHistoryFile;
use crate::project::solution::Solution;
use crate::report::Notice;
use crate::runner::{CampaignManifest, LOCK, MANIFEST, StoredCampaign, campaign_files};
use crate::tester::lab::read_text;

/// The note of a campaign that is not in the problem history yet. It contains the campaign's [`CodeVersion`].
const PENDING: &str = ".not-in-record";

/// The file in which a campaign of release 0.1.4 has the problems with which it began.
const OLD_FILE: &str = "open-problems.json";

pub(crate) struct HistoryStore {
    /// None if nothing is stored.
    file: Option<ProblemHistoryFile>,
    /// The content of the file when this command has last seen it.
    stored: ProblemHistory,
    record: ProblemHistory,
    code: CodeVersion,
    /// The place of the solution's data files in the problem history.
    data: usize,
    /// The campaigns whose notes can go once the problem history is stored.
    pending: Vec<PathBuf>,
}

impl HistoryStore {
    /// The problem history is only a help, so a damaged one is no error. With `is_stored`, this command may write it.
    pub(crate) fn open(plan: &Plan, manifest: &CampaignManifest, is_stored: bool) -> HistoryStore {
        let solution = &*plan.solution;
        let sources = solution.sources();
        let file = record_file(sources.clone(), solution.name(), solution.has_reference_raft());
        let mut code = solution.code(&plan.selection.tests);
        code.tests = digests_of_tests(manifest);
        let read = file
            .read(&code)
            .inspect_err(|error| plan.reporter.notice(Notice::UnknownHistory { error: error.to_string() }));
        let file = (is_stored && read.is_ok()).then_some(file);
        let stored = read.ok().flatten().unwrap_or_default();
        let mut history = HistoryStore { file, record: stored.clone(), stored, code, data: 0, pending: vec![] };
        history.identify_data_files(solution);

        // Other slices are parts of the same campaign.
        let campaigns = earlier_campaigns(&plan.storage.traces.folder, sources.as_deref(), manifest);
        let campaigns: Vec<StoredCampaign> = campaigns.filter(|other| other.manifest.slice == manifest.slice).collect();
        history.catch_up(&campaigns, plan, manifest);
        if !history.record.problems.is_empty() {
            history.read_functions(solution);
        }
        history.record.reopen(&history.code);
        history
    }

    /// The same code with other data files is another program.
    fn identify_data_files(&mut self, solution: &dyn Solution) {
        let versions = &mut self.record.data_files;
        self.data = versions.iter().position(|used| solution.changed_file(used).is_none()).unwrap_or(versions.len());
        if self.data == versions.len() {
            versions.push(UsedFiles::default());
        }
        if self.data > 0 {
            for program in self.code.programs.values_mut() {
                *program += &format!("+{}", self.data);
            }
        }
    }

    /// Adds the campaigns that were killed. Without a stored record, it begins with the last ones. The newest comes first.
    fn catch_up(&mut self, campaigns: &[StoredCampaign], plan: &Plan, manifest: &CampaignManifest) {
        let shares_test = |other: &StoredCampaign| {
            other.manifest.tests.iter().any(|test| self.code.programs.contains_key(&test.info.path()))
        };
        let previous = campaigns.iter().position(shares_test).unwrap_or(0);
        let last_finished = campaigns.iter().position(|campaign| !campaign.folder.join(PENDING).exists());
        for (age, campaign) in campaigns.iter().enumerate().rev() {
            let note = read_text(&campaign.folder.join(PENDING))
                .ok()
                .and_then(|text| serde_json::from_slice(text.as_bytes()).ok());
            let is_newest = Some(age) == last_finished;
            let begins_record = self.stored.problems.is_empty() && (is_newest || age == previous);
            if note.is_none() && !begins_record || is_locked(&campaign.folder.join(LOCK)) {
                continue;
            }
            if note.is_some() {
                self.pending.push(campaign.folder.clone());
            }
            let mut code: CodeVersion = note.unwrap_or_else(|| {
                if has_same_code(campaign, &*plan.solution, manifest) {
                    self.code.clone()
                } else {
                    CodeVersion::default()
                }
            });
            // Another release can give the same test another digest.
            if campaign.manifest.is_of_same_release(manifest) {
                code.tests = digests_of_tests(&campaign.manifest);
            }
            if let Err(error) = self.add_stored(campaign, &code, is_newest) {
                plan.reporter.notice(Notice::UnknownCampaign { folder: campaign.folder.clone(), error });
            }
        }
    }

    fn add_stored(&mut self, campaign: &StoredCampaign, code: &CodeVersion, is_newest: bool) -> Result<(), String> {
        if is_newest && let Ok(text) = read_text(&campaign.folder.join(OLD_FILE)) {
            let added = self.record.add_old_file(&text, code, &campaign.manifest.program);
            added.map_err(|error| format!("{OLD_FILE}: {error}"))?;
        }
        let summary = DiagnosedResults::read(campaign).map_err(|error| error.to_string())?;
        // Release 0.1.4 has passed the open problems on to its newest campaign.
        if is_newest || campaign.manifest.mode.is_some() || summary.symptoms.all().next().is_none() {
            self.record.add_campaign(
                &summary,
                &summary.problems(),
                code,
                EnabledChecks::of(&campaign.manifest, summary.mode),
            );
        }
        Ok(())
    }

    /// Parsing a package in Rust takes a moment, so this waits until there is a problem.
    fn read_functions(&mut self, solution: &dyn Solution) {
        if self.code.has_functions() {
            return;
        }
        for line in solution.listing().lines() {
            self.code.add_function(line.file, line.function, line.text.trim());
        }
    }

    /// Turns on the checks without which a check could not confirm the fix of an open problem.
    pub(crate) fn adapt(&self, plan: &mut Plan) {
        let config = plan.config();
        for entry in self.record.problems.iter().filter(|entry| entry.is_open()) {
            let reported = entry.reported();
            let Some(test) = plan.selection.index_of(&reported.test) else { continue };
            plan.schedule.check_determinism |= entry.is_nondeterminism();
            let test = &plan.selection.tests[test].test;
            if reported.has_sampled_rule() && !config.has_in_sample(test, reported.example.seed) {
                plan.schedule.compared_seeds.push(reported.example.seed);
            }
        }
    }

    /// Returns what follows the problems through the campaign of `plan`.
    pub(crate) fn tracker(&self, plan: &Plan) -> ProblemTracker {
        let (rules, schedule) = (plan.selection.rules.watching, &plan.schedule);
        let checks = EnabledChecks { rules, mode: schedule.mode, repeats_all_runs: schedule.check_determinism };
        ProblemTracker::new(self.record.clone(), self.code.clone(), checks, schedule.seed)
    }

    /// Notes that the code has a problem, although none of its own tests has shown that.
    pub(crate) fn note_seen(&mut self, seen: &crate::analysis::history::HistoryEntry) {
        if let Some(entry) = self.record.problems.iter_mut().find(|entry| entry.id == seen.id) {
            entry.note_seen(&self.code, &seen.reported().test);
        }
    }

    /// Leaves the note in the folder of a campaign that begins.
    pub(super) fn begin(&mut self, folder: &Path) {
        let note = serde_json::to_vec(&self.code).unwrap_or_default();
        // The campaign reports a folder that it cannot write.
        if campaign_files(folder).write(PENDING, &note).is_ok() {
            self.pending.push(folder.to_owned());
        }
    }

    /// Adds a campaign to the problem history, and stores that. `is_complete` says that it has done more than go back to earlier problems.
    pub(crate) fn conclude(
        &mut self,
        tracker: &mut ProblemTracker,
        Verdict { summary, problems, .. }: &Verdict<'_>,
        plan: &Plan,
        is_complete: bool,
        is_interrupted: bool,
    ) -> HistoryChanges {
        let solution = &*plan.solution;
        if summary.symptoms.all().next().is_some() {
            self.read_functions(solution);
        }
        let verify =
            |tracker: &mut ProblemTracker, place| verify_fix(plan, tracker, place, &summary.diagnoses, is_interrupted);
        let (record, changes) = tracker.conclude(summary, problems, &self.code, is_complete, &verify);
        self.record = record;
        self.record.data_files[self.data].add_all(&solution.used_files());
        if let Err(error) = self.store() {
            plan.reporter.notice(Notice::HistoryNotStored { error: error.to_string() });
        }
        changes
    }

    fn store(&mut self) -> std::io::Result<()> {
        let Some(file) = &self.file else { return Ok(()) };
        if !self.record.problems.is_empty() {
            file.write(&mut self.record, &self.stored, &self.code)?;
            self.stored = self.record.clone();
        }
        for folder in self.pending.drain(..) {
            // A note that stays only adds its campaign once more.
            let _ = campaign_files(&folder).remove(PENDING);
        }
        Ok(())
    }

    /// Returns the names of all findings that this code is known to have, as the gate names them.
    pub(crate) fn known_findings(&self) -> BTreeSet<String> {
        let own = self.record.problems.iter().filter(|entry| entry.is_in(&self.code));
        own.flat_map(|entry| entry.symptoms.iter().cloned()).collect()
    }
}

/// A solution has another record on the reference Raft.
pub(in crate::commands) fn record_file(
    sources: Option<PathBuf>,
    name: &str,
    has_reference_raft: bool,
) -> ProblemHistoryFile {
    let variant = match sources {
        None => name.to_owned(),
        Some(_) if has_reference_raft => CampaignManifest::REFERENCE_RAFT.to_owned(),
        Some(_) => String::new(),
    };
    ProblemHistoryFile { sources, variant }
}

fn digests_of_tests(manifest: &CampaignManifest) -> BTreeMap<String, String> {
    manifest.tests.iter().map(|test| (test.info.path(), test.digest.clone())).collect()
}

/// Returns whether a campaign without a note has tested the code as it is now.
fn has_same_code(campaign: &StoredCampaign, solution: &dyn Solution, now: &CampaignManifest) -> bool {
    let Some(root) = solution.go_root() else {
        return campaign.manifest.program == now.program && campaign.manifest.implementation == now.implementation;
    };
    if campaign.manifest.mode.is_some() {
        return !solution.differs_from(campaign);
    }
    // The digests of an earlier release include its own packages, so only the times of the files can tell.
    let modified = |file: &Path| fs::metadata(file).and_then(|found| found.modified()).ok();
    let ended = modified(&campaign.folder.join(MANIFEST));
    let files = crate::support::managed_files::files_below(root, Path::new(""));
    let mut sources = files.iter().filter(|name| name.extension().is_some_and(|ending| ending == "go"));
    sources.all(|name| modified(&root.join(name)) <= ended)
}
