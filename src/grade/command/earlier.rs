//! The grades that earlier commands have left in the folder. They stay in the reports of the class, and follow its terms.

use std::collections::BTreeSet;
use std::path::Path;

use super::changes::GradesBefore;
use super::choice::CHANGE;
use super::owner::authors;
use crate::grade::{
    ClassAdjustments, ClassDir, ClassFile, ClassSettings, Grade, GradeDetails, OtherRuns, RosterIndex,
    SubmissionDelivery, Team, has_same_runs, read_adjustment,
};
use crate::project::error::{CommandError, wrong};
use crate::report::console;
use crate::runner::{StoreError, StoredCampaign};
use crate::tester::lab::Policy;

#[derive(Default)]
pub(super) struct EarlierGrades {
    pub(super) grades: Vec<(Grade, GradeDetails)>,
    /// The names of those whose reports have to be written again.
    pub(super) outdated: BTreeSet<String>,
    /// The scores as they are stored.
    pub(super) changes: GradesBefore,
    /// The names of the grades that cannot be read, and why.
    damaged: Vec<(String, StoreError)>,
}

impl EarlierGrades {
    /// Reads all grades of a folder. The class of an earlier release gets its terms from them.
    pub(super) fn read(folder: &mut ClassDir) -> Result<EarlierGrades, CommandError> {
        let mut earlier = EarlierGrades::default();
        for name in folder.graded() {
            let path = folder.path.join(&name);
            match Grade::open(&path) {
                Ok((grade, details)) => {
                    earlier.changes.remember(&grade, &path);
                    // Release 0.1.7 limited the score after each adjustment.
                    if grade.adjustments.len() > 1
                        && let Some(reported) = Grade::reported_score(&path)
                        && grade.final_score().is_some_and(|score| score != reported)
                    {
                        earlier.changes.set_reported(&name, reported);
                        earlier.outdated.insert(name);
                    }
                    earlier.grades.push((grade, details));
                }
                Err(error) => earlier.damaged.push((name, error)),
            }
        }
        let class = &mut folder.class;
        if earlier.grades.is_empty() && earlier.damaged.is_empty() {
            // Without a grade, no terms are worth keeping.
            class.terms = ClassSettings::default();
            class.history = Default::default();
            class.accounts = Default::default();
        } else if class.terms.tests.is_empty() {
            class.terms = ClassSettings::of_grades(&folder.path, &earlier.grades).map_err(wrong)?;
            class.history.is_incomplete = true;
        }
        earlier.open_accounts(folder);
        Ok(earlier)
    }

    /// Takes over the adjustments that only the folders of grades have. Earlier releases stored them there, for whole teams.
    fn open_accounts(&self, folder: &mut ClassDir) {
        let (roster, class) = (folder.class.roster_index(), &mut folder.class);
        for name in &class.submissions {
            if class.accounts.cover(name) {
                continue;
            }
            let (path, grade) = (folder.path.join(name), self.find(name).map(|(grade, _)| grade));
            // An adjustment outlasts a grade that is damaged, or that a killed command has removed.
            let of_folder = || read_adjustment(&path).unwrap_or_default().for_maximum(class.terms.max());
            let of_all = grade.map_or_else(of_folder, |grade| grade.adjustments.clone());
            let history = class.history.take_adjustments(name, of_all);
            let members = grade.map_or(&[][..], |grade| &grade.members);
            if history.is_empty() && members.is_empty() {
                continue;
            }
            let team = Team::new(name, &authors(&path), &roster);
            for student in &team.students {
                let own = members.iter().find(|member| member.student.is(student));
                let history = own.map_or_else(|| history.clone(), |member| vec![member.adjustments.clone()]);
                class.accounts.open(student, &team, &roster, history);
            }
        }
    }

    /// Returns the students of each grade.
    pub(super) fn teams(&self, roster: &RosterIndex) -> Vec<Team> {
        self.grades.iter().map(|(grade, details)| Team::new(&grade.name, &details.origin.students, roster)).collect()
    }

    /// Gives each grade the adjustments of its students.
    pub(super) fn assign(&mut self, accounts: &ClassAdjustments, roster: &RosterIndex) {
        let teams = self.teams(roster);
        for ((grade, _), team) in self.grades.iter_mut().zip(teams) {
            if grade.assign(accounts.members(&team, roster)) {
                self.outdated.insert(team.submission);
            }
        }
    }

    /// Like [`EarlierGrades::read`], for a command that cannot repair a grade.
    pub(super) fn read_whole(folder: &mut ClassDir) -> Result<EarlierGrades, CommandError> {
        let mut earlier = EarlierGrades::read(folder)?;
        earlier.check_damage(|_| false)?;
        Ok(earlier)
    }

    /// Reports a grade that cannot be read, unless the command has its submission, and may repair it.
    pub(super) fn check_damage(&mut self, has_hand_in: impl Fn(&str) -> bool) -> Result<(), CommandError> {
        match self.damaged.drain(..).find(|(name, _)| !has_hand_in(name)) {
            Some((_, error)) => Err(wrong(error)),
            None => Ok(()),
        }
    }

    pub(super) fn find(&self, name: &str) -> Option<&(Grade, GradeDetails)> {
        self.grades.iter().find(|(grade, _)| grade.name == name)
    }

    /// Refuses terms that need other runs than the stored ones. `before` is the class without this command. With
    /// `may_lack_runs`, a test can count again although late students have not run it.
    pub(super) fn check_runs(
        &self,
        folder: &ClassDir,
        before: &ClassFile,
        may_lack_runs: bool,
    ) -> Result<(), CommandError> {
        for (grade, details) in self.grades.iter().filter(|(_, details)| details.delivery != SubmissionDelivery::Absent)
        {
            let path = folder.path.join(&grade.name);
            let stored = StoredCampaign::open(&path).map_err(wrong)?.manifest;
            for test in folder.class.terms.counted_tests() {
                let name = &test.info.name;
                let is_of_class = before.terms.tests.contains_key(name);
                if stored.test_named(name).is_some()
                    || before.terms.counted.contains(name)
                    || is_of_class && may_lack_runs
                {
                    continue;
                }
                let remedy = if is_of_class {
                    format!("Add {CHANGE} to count it anyway, and then grade that submission again with --resume")
                } else {
                    "Grade the submissions into another --out".to_owned()
                };
                let (path, test) = (path.display(), test.info.path());
                return Err(CommandError::usage(format!(
                    "{path} has no runs of {test}. No grade has changed. {remedy}"
                )));
            }
            // Earlier releases have accepted some differences, and their classes must still open.
            let accepted = grade.other_runs(details, &stored, before);
            let differences = grade.other_runs(details, &stored, &folder.class);
            if let Some(difference) = differences.iter().find(|difference| !accepted.contains(difference)) {
                return Err(refusal(&path, difference));
            }
        }
        Ok(())
    }

    /// Warns if new runs will stand beside those of a release that judges differently.
    pub(super) fn warn_of_other_release(&self) {
        let this = env!("CARGO_PKG_VERSION");
        let mut played =
            self.grades.iter().filter(|(grade, _)| grade.summary.run_count() > 0).map(|(grade, _)| &grade.manifest);
        if let Some(other) = played.find(|stored| stored.raftlab != this && !has_same_runs(stored, this)) {
            console::warning(&format!(
                "raftlab {} has graded other students of this class, and this is {this}. The same code can get another score. \
                 To treat all alike, use that release, or grade everybody into another --out",
                other.raftlab.escape_debug()
            ));
        }
    }

    /// Computes all grades by the terms of the class. This also finishes the work of a command that was killed.
    pub(super) fn rescore(&mut self, folder: &ClassDir) -> Result<(), CommandError> {
        for (grade, _) in &mut self.grades {
            if rescore(grade, &folder.path.join(&grade.name), &folder.class.terms)? {
                self.outdated.insert(grade.name.clone());
            }
        }
        Ok(())
    }

    pub(super) fn rewrite_all(&mut self) {
        self.outdated.extend(self.grades.iter().map(|(grade, _)| grade.name.clone()));
    }
}

/// Refuses to continue public runs as secret ones, or the reverse. A campaign does not store which they are.
pub(super) fn check_seeds(grade: &Grade, folder: &ClassDir) -> Result<(), CommandError> {
    let differences = grade.other_runs(&GradeDetails::default(), &grade.manifest, &folder.class);
    match differences.iter().find(|difference| matches!(difference, OtherRuns::Seeds { .. })) {
        Some(difference) => Err(refusal(&folder.path.join(&grade.name), difference)),
        None => Ok(()),
    }
}

fn refusal(path: &Path, difference: &OtherRuns) -> CommandError {
    CommandError::usage(format!(
        "{} has been graded in another way: {difference}. No grade has changed. Use the same options as then, or grade \
         the submissions into another --out",
        path.display()
    ))
}

/// Returns the version of Go with which this release has graded in the folder. With another one, late students would get other runs.
pub(super) fn go_version(folder: &ClassDir) -> Option<String> {
    let mut stored = folder.graded().into_iter().filter_map(|name| StoredCampaign::open(&folder.path.join(name)).ok());
    stored.find_map(|StoredCampaign { manifest, .. }| {
        manifest.go_version().filter(|_| manifest.raftlab == env!("CARGO_PKG_VERSION")).map(str::to_owned)
    })
}

/// Computes the grade in `folder` again. Returns whether it has changed.
pub(super) fn rescore(grade: &mut Grade, folder: &Path, terms: &ClassSettings) -> Result<bool, CommandError> {
    let stored = StoredCampaign::open(folder).map_err(wrong)?;
    let has_other_tests = grade.choose_tests(&stored, terms).map_err(wrong)?;
    check_short_runs(grade, folder, &terms.policy)?;
    let has_other_marks = grade.rescore(&stored, terms).map_err(wrong)?;
    Ok(has_other_tests || has_other_marks)
}

fn check_short_runs(grade: &Grade, folder: &Path, policy: &Policy) -> Result<(), CommandError> {
    let earlier = "has been graded by an earlier release, which ended a run at its first error";
    if !grade.can_be_scored_by(policy) {
        let remedy = "so its stored runs cannot give a score under this policy; name its submission, too";
        return Err(CommandError::usage(format!("{} {earlier}, {remedy}", folder.display())));
    }
    if grade.has_short_runs()
        && grade.summary.symptoms.broken_rules().next().is_some()
        && !policy.deductions().is_empty()
    {
        let remedy = "so a deduction can be missing; name its submission, too, to repeat its runs";
        console::warning(&format!("{} {earlier}, {remedy}", folder.display()));
    }
    Ok(())
}
