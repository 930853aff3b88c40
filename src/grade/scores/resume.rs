//! Decides which stored runs of a submission `--resume` can keep.
#![cfg(unix)]

use std::collections::BTreeSet;
use std::path::Path;

use super::auto::MOST_RUNS;
use crate::grade::program::sources_of;
use crate::grade::{earlier_grades, grade_dir};
use crate::runner::{CampaignManifest, CampaignStore, RunResult, StoreError, StoredCampaign, TestPlan};
use crate::tester::cluster::RunLimit;

/// Pairs of an earlier and a later release in which a seed gives the same run of a course's test in Rust, if the manifests name the same rules.
const SAME_RUNS: [(&str, &str); 9] = [
    ("0.1.1", "0.2.1"),
    ("0.1.2", "0.2.1"),
    ("0.1.3", "0.2.1"),
    ("0.1.4", "0.2.1"),
    ("0.1.5", "0.2.1"),
    ("0.1.6", "0.2.1"),
    ("0.1.7", "0.2.1"),
    ("0.1.8", "0.2.1"),
    ("0.2.0", "0.2.1"),
];

/// Release 0.1.1 stored a failure of this rule instead of a run, once the submission had used up its quota.
const QUOTA_SPENT: &str = RunLimit::SubmissionTime.name();

/// Returns whether a `later` release gives the runs that an earlier one has `stored`.
pub(crate) fn has_same_runs(stored: &CampaignManifest, later: &str) -> bool {
    // The X tests change between releases, and a teacher's own tests can use their targeted faults.
    let has_only_course_tests = stored.tests.iter().all(|test| test.info.is_of_course());
    stored.go_version().is_none() && has_only_course_tests && SAME_RUNS.contains(&(&stored.raftlab, later))
}

/// What to do with the folder of a submission.
enum ResumeAction {
    New,
    /// Its runs are those of another program.
    Replace,
    /// Its runs stay, and the campaign gets this manifest.
    Continue(Box<CampaignManifest>),
}

/// Checks that [`open`] will accept the folder, and returns whether its runs will stay. This changes nothing.
///
/// A stored grade can only gain tests that are among the `played` ones of its class. A late student lacks those that were left
/// out at the time. Any other test suggests that the folder is that of another lab.
pub(in crate::grade) fn check(
    folder: &Path,
    manifest: &CampaignManifest,
    played: &BTreeSet<String>,
    is_auto: bool,
    goes_on: bool,
) -> Result<bool, StoreError> {
    grade_dir::check_room(folder, manifest.tests.iter().map(|test| &*test.info.name))?;
    let start = decide(folder, &mut manifest.clone(), is_auto, goes_on)?;
    match manifest.tests.iter().find(|test| !played.contains(&test.info.name)) {
        Some(new) if matches!(start, ResumeAction::Continue(_)) => {
            let differences = vec![format!("they have other tests, and no student has runs of {}", new.info.path())];
            Err(StoreError::Another { folder: folder.to_owned(), differences })
        }
        _ => Ok(matches!(start, ResumeAction::Continue(_))),
    }
}

/// Opens the store in `folder`. Only with `goes_on` may it have runs already. If they are those of another program, their grade
/// becomes an earlier one. With `is_auto`, `manifest` gets the numbers of runs that were decided before.
pub(super) fn open(
    folder: &Path,
    manifest: &mut CampaignManifest,
    is_auto: bool,
    goes_on: bool,
) -> Result<CampaignStore, StoreError> {
    let at = |error| StoreError::at(folder, error);
    let start = decide(folder, manifest, is_auto, goes_on)?;
    grade_dir::adopt(folder).map_err(at)?;
    let whole = match start {
        ResumeAction::Continue(whole) => whole,
        ResumeAction::New | ResumeAction::Replace => {
            if matches!(start, ResumeAction::Replace) {
                earlier_grades::keep_whole(folder).map_err(at)?;
            }
            // Even a new folder can have files, if the last command was killed right here.
            grade_dir::empty(folder).map_err(at)?;
            return CampaignStore::create(folder, manifest);
        }
    };
    StoredCampaign::open(folder)?.set_manifest(CampaignManifest::clone(&whole))?;
    let has_run = |result: RunResult| result.run.outcome.finding().is_none_or(|finding| finding.rule != QUOTA_SPENT);
    let mut have_all_run = true;
    let mut store = CampaignStore::reopen(folder, &whole, |result| have_all_run &= has_run(result))?;
    if !have_all_run {
        store.retain_runs(has_run)?;
    }
    Ok(store)
}

fn decide(
    folder: &Path,
    manifest: &mut CampaignManifest,
    is_auto: bool,
    goes_on: bool,
) -> Result<ResumeAction, StoreError> {
    if !goes_on {
        return CampaignStore::check_free(folder).map(|()| ResumeAction::New);
    }
    let mut stored = match StoredCampaign::open(folder) {
        Err(StoreError::Missing { .. }) => return Ok(ResumeAction::New),
        stored => stored?,
    };
    if sources_of(&stored.manifest.program) != sources_of(&manifest.program) {
        return Ok(ResumeAction::Replace);
    }
    // A submission that another release could not grade has no runs that would be mixed with new ones.
    let is_of_other_release =
        !has_same_runs(&stored.manifest, &manifest.raftlab) && !manifest.is_of_same_release(&stored.manifest);
    if is_of_other_release && stored.read_runs(drop)? == 0 {
        return Ok(ResumeAction::Replace);
    }
    // The results of any other release must stay. `CampaignStore::check_continues` explains why it cannot continue them.
    if !is_of_other_release {
        // A grade names one version of Go, which must repeat all of its runs.
        let has_other_go = stored.manifest.go_version().zip(manifest.go_version()).is_some_and(|(old, new)| old != new);
        if has_other_go || stored.manifest.program != manifest.program || stored.manifest.rules != manifest.rules {
            return Ok(ResumeAction::Replace);
        }
        manifest.raftlab.clone_from(&stored.manifest.raftlab);
    }
    // A merge can have put the grade into a folder with another name.
    stored.manifest.implementation.clone_from(&manifest.implementation);
    let before = stored.manifest.tests.len();
    for plan in &mut manifest.tests {
        add_test(&mut stored.manifest.tests, plan, is_auto);
    }
    // The campaign keeps the runs of the tests that are left out, so that they can count again.
    let as_wanted = |stored: &TestPlan| manifest.test_named(&stored.info.name).unwrap_or(stored).clone();
    let wanted = CampaignManifest { tests: stored.manifest.tests.iter().map(as_wanted).collect(), ..manifest.clone() };
    CampaignStore::check_continues(&stored, &wanted)?;
    // New tests can come from another lab file, which the commands in reports must name.
    let options = if wanted.tests.len() > before { wanted.options } else { stored.manifest.options };
    manifest.options.clone_from(&options);
    Ok(ResumeAction::Continue(Box::new(CampaignManifest { options, ending: None, ..stored.manifest })))
}

/// Adds a test to the stored ones, or updates its points and its title there.
fn add_test(stored: &mut Vec<TestPlan>, plan: &mut TestPlan, is_auto: bool) {
    let Some(earlier) = stored.iter_mut().find(|earlier| earlier.info.name == plan.info.name) else {
        return stored.push(plan.clone());
    };
    if earlier.digest == plan.digest {
        earlier.info = plan.info.clone();
    }
    if is_auto && earlier.iterations == Some(MOST_RUNS) {
        plan.iterations = earlier.iterations;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_tests_of_the_course_keep_their_runs() {
        let text = std::fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/ci/baseline.json")).expect("it is there");
        let baseline: serde_json::Value = serde_json::from_slice(&text).expect("it is JSON");
        let mut stored: CampaignManifest = serde_json::from_value(baseline["campaign"].clone()).expect("it fits");
        let (earlier, later) = SAME_RUNS[0];
        stored.raftlab = earlier.to_owned();
        assert!(!has_same_runs(&stored, later));
        stored.tests.retain(|test| !test.info.is_x_test());
        assert!(has_same_runs(&stored, later));
    }
}
