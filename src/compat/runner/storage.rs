//! Reads and writes released results in the folders of campaigns.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::outcome::{Finding, RunResult};
use super::summary::Summary;
use crate::base::Seed;
use crate::compat::view::View;
use crate::gate::Collector;
use crate::runner::{
    Contradiction, Diagnosis, Location, Locations, Manifest, Store, StoreError, StoredCampaign, TestPlan,
    internal as own,
};

/// The progress of a campaign, which can be played in several sessions.
#[derive(Debug)]
pub struct Progress {
    /// The summary of all runs so far.
    pub summary: Summary,
    /// Everything but the summary.
    rest: own::Progress,
}

impl Progress {
    /// Adds a run. Returns false if the run was added before.
    pub fn add(&mut self, result: &RunResult) -> bool {
        let is_new = self.rest.done[self.summary.place_of(result)].insert(result.iteration);
        if is_new {
            self.summary.add(result);
        }
        is_new
    }

    /// Plays this iteration of the campaign's `test`-th test before all others. If a run that comes first fails, the
    /// other runs are not played.
    pub fn put_first(&mut self, test: usize, iteration: u64) {
        self.rest.put_first(test, iteration);
    }

    /// Lets a search begin with this iteration of the campaign's `test`-th test, and prefer that test. Unlike
    /// [`Progress::put_first`], this only changes the order.
    pub fn suspect(&mut self, test: usize, iteration: u64) {
        self.rest.suspect(test, iteration);
    }

    /// Returns the number of runs that were played.
    pub fn played(&self) -> u64 {
        self.summary.played()
    }

    pub(in crate::compat) fn of(own: own::Progress) -> Progress {
        Progress { summary: Summary::of(&own.summary), rest: own }
    }

    pub(in crate::compat) fn into_own(mut self) -> own::Progress {
        self.rest.summary = self.summary.own();
        self.rest
    }
}

/// The merged slices of one campaign.
#[derive(Debug)]
pub struct Merged {
    /// The manifest of the whole campaign.
    pub manifest: Manifest,
    /// The summary of all runs.
    pub summary: Summary,
    /// Number of runs that are in more than one slice, with equal digests.
    pub doubled: u64,
    /// Runs that differ between two slices.
    pub contradictions: Vec<Contradiction>,
    /// What is missing, in words: slices that are in no folder, and slices that were not played completely.
    pub missing: Vec<String>,
    slices: Arc<[StoredCampaign]>,
}

impl Merged {
    /// Merges the campaigns in these folders.
    ///
    /// # Errors
    /// If a folder cannot be read, or its campaign differs from the first one.
    pub fn of(folders: &[PathBuf]) -> Result<Merged, StoreError> {
        let own::Merged { manifest, summary, doubled, contradictions, missing, slices } = own::Merged::of(folders)?;
        Ok(Merged { manifest, summary: Summary::of(&summary), doubled, contradictions, missing, slices })
    }

    /// Writes all runs to `folder`, ordered by test and iteration, as if they had been played there.
    ///
    /// # Errors
    /// If the folder already contains a campaign, or those of the file system.
    pub fn write(&self, folder: &Path) -> Result<(), StoreError> {
        let own = own::Merged {
            manifest: self.manifest.clone(),
            summary: self.summary.own(),
            doubled: self.doubled,
            contradictions: vec![],
            missing: vec![],
            slices: self.slices.clone(),
        };
        own.write(folder)
    }
}

impl Store {
    /// Continues the campaign in `folder`, or creates it. Calls `each` for every run that is already there.
    ///
    /// # Errors
    /// If the folder contains another campaign or cannot be read, or those of the file system.
    pub fn resume(folder: &Path, manifest: &Manifest, mut each: impl FnMut(RunResult)) -> Result<Store, StoreError> {
        Store::reopen(folder, manifest, |result| each(View::of(&result)))
    }

    /// Appends a run.
    ///
    /// # Errors
    /// Those of the file system. Part of the line may have been written, so do not append anything after an error.
    pub fn append(&mut self, result: &RunResult) -> io::Result<()> {
        self.add_run(&result.own())
    }

    /// Removes the runs for which `keep` returns false.
    ///
    /// # Errors
    /// If the results cannot be read, or those of the file system.
    pub fn retain(&mut self, mut keep: impl FnMut(RunResult) -> bool) -> Result<(), StoreError> {
        self.retain_runs(|result| keep(View::of(&result)))
    }
}

impl StoredCampaign {
    /// Takes the points and titles of those tests in `tests` that play the same runs as the stored ones, and stores them.
    ///
    /// # Errors
    /// Those of the file system.
    pub fn set_points(&mut self, tests: &[TestPlan]) -> Result<(), StoreError> {
        let mut manifest = self.manifest.clone();
        for stored in &mut manifest.tests {
            let is_same = |test: &&TestPlan| (test.info.path(), &test.digest) == (stored.info.path(), &stored.digest);
            if let Some(test) = tests.iter().find(is_same) {
                stored.info = test.info.clone();
            }
        }
        self.set_manifest(manifest)
    }

    /// Calls `each` for every run, in the order in which the runs ended. Returns the length of all complete lines in
    /// bytes.
    ///
    /// # Errors
    /// If the file cannot be read, or a complete line is not a valid result.
    pub fn read(&self, mut each: impl FnMut(RunResult)) -> Result<u64, StoreError> {
        self.read_runs(|result| each(View::of(&result)))
    }

    /// Returns the progress of the campaign.
    ///
    /// # Errors
    /// If the results cannot be read, or a complete line is not a valid result.
    pub fn progress(&self) -> Result<Progress, StoreError> {
        self.read_progress().map(Progress::of)
    }
}

impl Locations {
    /// Returns the locations of a finding of the run with this seed. They are empty if nobody has looked for them.
    pub fn of(&self, seed: Seed, finding: &Finding) -> &[Location] {
        self.of_finding(seed, &finding.own())
    }

    /// Keeps the locations of a finding of the run with this seed.
    pub fn insert(&mut self, seed: Seed, finding: &Finding, locations: Vec<Location>) {
        if !locations.is_empty() {
            self.add_diagnosis(seed, &finding.own(), Diagnosis::at(&locations));
        }
    }
}

impl Collector {
    /// Adds a run. Ignores a run that was added before.
    pub fn add(&mut self, result: &RunResult) {
        self.add_run(&result.own());
    }
}
