//! Remembers which code has passed the gate, so that a push that only edits a README runs no test.
//!
//! The cache has one folder for each program and each choice of tests and settings. It contains one file for each commit
//! against which that program has passed, with the verdict of the gate's last line.

use std::fs;
use std::path::PathBuf;

use super::against::OldCode;
use super::plan::Plan;
use crate::gate::Thresholds;
use crate::owned;
use crate::runner::this_program;
use crate::sources::UsedFiles;
use crate::workflow::folders::cache::{self, Lease};
use crate::workflow::folders::hash_of;
use crate::workflow::folders::revision::git;

/// The file that says that the program has passed against any commit.
const ANY_COMMIT: &str = "passed";

/// The place in the cache for the result of one gate.
pub(crate) struct PassRecord {
    folder: PathBuf,
    /// The file name for the commit that this gate compares with.
    commit: String,
    /// The verdict without any runs, if that commit has the same code.
    verdict_of_same_code: Option<String>,
}

impl PassRecord {
    /// Returns none if the program cannot be identified.
    pub(super) fn of(plan: &Plan, old: &OldCode, thresholds: &Thresholds) -> Option<PassRecord> {
        let tests = plan.selection.tests.iter().map(|planned| (planned.test.path(), planned.test.digest()));
        let settings = format!(
            "{:?} {} {} {:?} {} {:?} {thresholds:?}",
            Vec::from_iter(tests),
            plan.schedule.seed,
            plan.config().settings(),
            plan.selection.options,
            plan.output.gate.chooses_parts,
            plan.output.gate.search_budget,
        );
        // In Rust, this program also contains the solution.
        let key = format!("gate {} {} {settings}", this_program()?, solution_key(plan)?);
        Some(PassRecord {
            folder: cache::folder().join(hash_of(key.as_bytes())),
            commit: hash_of(format!("{:?} {}", old.files(), old.revision).as_bytes()),
            verdict_of_same_code: old.has_same_code(plan).then(|| format!("the same as {}", old.revision)),
        })
    }

    /// Returns the verdict for the last line, if the result of this gate is already known to be a pass.
    pub(super) fn earlier_verdict(&self) -> Option<String> {
        let read = |name: &str| fs::read_to_string(Some(self.folder.join(name)).filter(|file| file.is_file())?).ok();
        read(&self.commit).or_else(|| read(ANY_COMMIT).and(self.verdict_of_same_code.clone()))
    }

    /// If the cache cannot be written, the next gate only has to run the tests again.
    pub(crate) fn save(&self, plan: &Plan, verdict: &str) {
        // The key leaves out the files that a server in Go reads while it runs.
        if plan.subject.used_files() == UsedFiles::default()
            && let Ok(_lease) = Lease::take(&self.folder)
        {
            for name in [&self.commit, ANY_COMMIT] {
                let _ = owned::replace(&self.folder.join(name), verdict.as_bytes());
            }
        }
    }
}

fn solution_key(plan: &Plan) -> Option<String> {
    if plan.subject.is_in_go() {
        let programs = plan.subject.code(&plan.selection.tests).programs;
        let is_complete = programs.len() == plan.selection.tests.len();
        return is_complete.then(|| format!("{programs:?}"));
    }
    // A crate can read its files while it runs, and raftlab does not see that.
    let folder = plan.subject.sources()?;
    let ask = |command: [&str; 2]| git(&folder, &[&command[..], &["--", ".", ":(exclude)*.md"]].concat(), None).ok();
    Some(ask(["ls-files", "--stage"])? + &ask(["diff-files", "--patch"])?)
}
