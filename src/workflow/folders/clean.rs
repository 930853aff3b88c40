//! Removes campaigns from their default folders. It goes file by file, because users keep notes and shrunk tests there.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::history::SOLUTION;
use super::runs::{RUNS, TARGETS, all_below, hand_in_around, is_own_link, remove_link};
use super::{Cleaned, entries, is_locked, is_real_folder, size_of, subfolders};
use crate::runner::{LOCK, StoredCampaign};

/// Removes the campaigns of the folder `here`. In a repository of the course, it removes those of all its folders.
pub(crate) fn campaigns(here: &Path, is_dry_run: bool) -> Vec<Cleaned> {
    let parents = parents(here);
    let folders = parents.iter().flat_map(|parent| subfolders(parent));
    let folders: BTreeSet<PathBuf> = folders.filter_map(|folder| dunce::canonicalize(folder).ok()).collect();
    let cleaned = folders.iter().filter_map(|folder| remove_campaign(folder, is_dry_run)).collect();
    if !is_dry_run {
        for parent in &parents {
            remove_if_empty(parent);
        }
    }
    cleaned
}

/// Returns the folders that can contain campaigns. The targets of links come before the links.
fn parents(here: &Path) -> Vec<PathBuf> {
    let mut parents = Vec::new();
    if let Some(src) = hand_in_around(here).or_else(|| hand_in_around(&here.join("src"))) {
        let targets = src.with_file_name(TARGETS);
        if is_real_folder(&targets) {
            parents.extend(subfolders(&targets));
            parents.push(targets);
        }
        parents.extend(all_below(&src));
        parents.push(src.with_file_name(RUNS));
    }
    parents.push(here.join(RUNS));
    // Somebody else's link can lead to the campaigns of another project.
    parents.retain(|parent| !parent.is_symlink() || is_own_link(parent));
    parents
}

/// Returns none if the folder contains no campaign.
fn remove_campaign(folder: &Path, is_dry_run: bool) -> Option<Cleaned> {
    let campaign = StoredCampaign::open(folder).ok()?;
    // A grade has the files of a campaign, too.
    if folder.join("feedback.md").exists() {
        return None;
    }
    let mut cleaned = Cleaned::new(folder);
    if is_locked(&folder.join(LOCK)) {
        cleaned.is_in_use = true;
        return Some(cleaned);
    }
    for file in [folder.join(SOLUTION)].into_iter().chain(campaign.files()).filter(|file| file.is_file()) {
        let size = size_of(&file);
        if !is_dry_run {
            if let Err(error) = fs::remove_file(&file) {
                cleaned.error = Some(error);
                break;
            }
            // This only succeeds after the last file of the folder.
            let _ = fs::remove_dir(file.parent().unwrap_or(folder));
        }
        cleaned.bytes += size;
    }
    Some(cleaned)
}

/// Removes links whose campaigns are gone, and then the folder itself if that was all. Whatever stays takes no space.
fn remove_if_empty(parent: &Path) {
    let inside = entries(parent);
    for link in inside.iter().map(PathBuf::as_path).chain([parent]) {
        if is_own_link(link) && !link.exists() {
            let _ = remove_link(link);
        }
    }
    if parent.ends_with(TARGETS) && inside == [parent.join(".gitignore")] {
        let _ = fs::remove_file(&inside[0]);
    }
    if is_real_folder(parent) {
        let _ = fs::remove_dir(parent);
    }
}
