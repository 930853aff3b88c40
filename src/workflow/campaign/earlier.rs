//! The problems of a solution that do not count as fixed yet.
//!
//! A campaign stores those with which it has begun. The next one adds that campaign's runs, so a killed command loses nothing.

use std::io;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::plan::Plan;
use crate::diagnosis::{OpenProblem, Recheck};
use crate::oracle::RuleSet;
use crate::runner::internal::{Manifest, StoredCampaign, Summary, campaign_files};
use crate::workflow::folders::history::earlier_campaigns;

/// Only a campaign that begins with open problems has this file.
const FILE: &str = "open-problems.json";

#[derive(Default, Serialize, Deserialize)]
struct Stored {
    problems: Vec<OpenProblem>,
    /// Whether the campaign has spent its budget for going back to them, and whether it has done nothing else.
    has_gone_back: bool,
    ends_there: bool,
}

/// What earlier campaigns of the solution have left. This is only a help, so a damaged one is no error.
pub(crate) struct Earlier {
    /// The campaign that a report names.
    pub(crate) folder: PathBuf,
    /// The last campaign that has run one of the same tests.
    pub(crate) previous: Option<Summary>,
    pub(crate) problems: Vec<OpenProblem>,
}

impl Earlier {
    pub(super) fn read(plan: &Plan, manifest: &Manifest) -> Option<Earlier> {
        let sources = plan.subject.sources();
        // Other slices are parts of the same campaign.
        let mut campaigns = earlier_campaigns(&plan.storage.traces.folder, sources.as_deref(), manifest)
            .filter(|other| other.manifest.slice == manifest.slice);
        let shares_test = |other: &StoredCampaign| {
            other.manifest.tests.iter().any(|test| manifest.tests.iter().any(|own| own.info.path() == test.info.path()))
        };
        let (newest, (summary, problems)) =
            campaigns.find_map(|campaign| open_after(&campaign).map(|after| (campaign, after)))?;
        if shares_test(&newest) {
            return Some(Earlier { folder: newest.folder, previous: Some(summary), problems });
        }
        let previous = campaigns.find(shares_test);
        let summary = previous.as_ref().and_then(|previous| previous.read_progress().ok());
        let folder = previous.map_or(newest.folder, |previous| previous.folder);
        Some(Earlier { folder, previous: summary.map(|progress| progress.summary), problems })
    }
}

/// Returns the summary of a campaign, and the problems that are open after it.
fn open_after(campaign: &StoredCampaign) -> Option<(Summary, Vec<OpenProblem>)> {
    let manifest = &campaign.manifest;
    let text = crate::lab::read_text(&campaign.folder.join(FILE)).unwrap_or_default();
    let stored: Stored = serde_json::from_str(&text).unwrap_or_default();
    let mut recheck = Recheck::new(stored.problems, manifest.seed(), manifest.rule_set().unwrap_or(RuleSet::NONE));
    let summary = campaign.read_progress_with(|test, result| recheck.add(test, result)).ok()?.summary;
    let program = (!stored.ends_there).then_some(manifest.program.as_str());
    let problems = recheck.still_open(&summary, program, stored.has_gone_back);
    Some((summary, problems))
}

/// Stores the problems with which the campaign in `folder` has begun.
pub(super) fn store(folder: &Path, problems: &[OpenProblem], has_gone_back: bool, ends_there: bool) -> io::Result<()> {
    if problems.is_empty() {
        return campaign_files(folder).remove(FILE);
    }
    let stored = Stored { problems: problems.to_vec(), has_gone_back, ends_there };
    campaign_files(folder).write(FILE, &serde_json::to_vec(&stored)?)
}
