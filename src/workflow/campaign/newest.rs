//! Finds the newest campaign.

use std::fs;
use std::path::{Path, PathBuf};

use crate::runner::{Manifest, StoredCampaign, TestPlan};

/// The default folder for campaigns.
pub(crate) const RUNS: &str = "raftlab-runs";

/// Number of recent campaigns among which the previous one is searched.
const RECENT: usize = 20;

/// Returns the campaign in `folder` that was started or finished last. Returns none if there is none.
pub(crate) fn newest_campaign(folder: &Path) -> Option<PathBuf> {
    campaigns_in(folder).pop()
}

/// Returns the newest campaign beside `folder` that has played one of the same tests with the same implementation.
pub(crate) fn previous_campaign(folder: &Path, manifest: &Manifest) -> Option<StoredCampaign> {
    let is_comparable = |other: &StoredCampaign| {
        let is_planned = |test: &TestPlan| manifest.tests.iter().any(|own| own.info.path() == test.info.path());
        // Other slices are parts of the same campaign.
        (&other.manifest.implementation, &other.manifest.slice) == (&manifest.implementation, &manifest.slice)
            && other.manifest.tests.iter().any(is_planned)
    };
    let parent = folder.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let recent = campaigns_in(parent).into_iter().rev().take(RECENT);
    recent.filter_map(|other| StoredCampaign::open(&other).ok()).find(is_comparable)
}

/// Returns the folders in `folder`, the newest campaign last.
pub(crate) fn campaigns_in(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut folders: Vec<PathBuf> = entries.map(|entry| entry.path()).filter(|path| path.is_dir()).collect();
    // Use the manifest's modification time, because folders that users have named need not start with a time. Copied
    // files can have equal times. Then the name decides.
    folders.sort_by_cached_key(|folder| {
        let written = fs::metadata(folder.join("campaign.json")).and_then(|file| file.modified());
        (written.ok(), folder.clone())
    });
    folders
}
