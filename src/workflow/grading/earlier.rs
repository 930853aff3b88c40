//! The grades that earlier commands have left in the folder. They stay in the reports of the class.

use std::path::Path;
use std::sync::Arc;

use super::super::error::Failed;
use super::super::error::wrong;
use super::super::grade_options::GradeArgs;
use super::super::output;
use super::changes::Changes;
use super::intake::Intake;
use super::labs::{Labs, Precedent};
use crate::grade::internal::{Class, ClassFolder, Details, Grade, read_roster};
use crate::lab::{Policy, Test};
use crate::report::count;
use crate::runner::{Manifest, StoredCampaign};

#[derive(Default)]
pub(crate) struct Earlier {
    /// Those that this command does not grade.
    pub(crate) grades: Vec<(Grade, Details)>,
    /// Whether their points have changed, so that their files have to be written again.
    pub(crate) is_rescored: bool,
    pub(crate) precedent: Precedent,
    /// The scores of all stored grades.
    pub(super) changes: Changes,
}

impl Earlier {
    pub(crate) fn all(folder: &ClassFolder) -> Result<Earlier, Failed> {
        Earlier::named(folder, &folder.graded())
    }

    fn named(folder: &ClassFolder, names: &[String]) -> Result<Earlier, Failed> {
        let grades = names
            .iter()
            .map(|name| Grade::open(&folder.path.join(name)))
            .collect::<Result<Vec<_>, _>>()
            .map_err(wrong)?;
        let services = grades.first().map(|(grade, _)| grade.manifest.services());
        let policy = grades.iter().find_map(|(grade, _)| policy_of(grade)).unwrap_or_default();
        let mut changes = Changes::default();
        grades.iter().for_each(|(grade, _)| changes.remember(grade, &folder.path.join(&grade.name)));
        Ok(Earlier { grades, is_rescored: false, precedent: Precedent { services, policy }, changes })
    }

    /// Reads the grades of the other submissions than those of this command.
    pub(crate) fn read(folder: &ClassFolder, intake: &Intake, args: &GradeArgs) -> Result<Earlier, Failed> {
        let is_again = |name: &String| intake.hand_ins.iter().any(|(upload, _)| upload.name == *name);
        let (again, others): (Vec<String>, Vec<String>) = folder.graded().into_iter().partition(is_again);
        if let Some(name) = again.first().filter(|_| !args.resume) {
            return Err(super::folder::taken(&folder.path.join(name)));
        }
        if folder.class.is_auto != args.is_auto() && !folder.graded().is_empty() {
            return Err(Failed::usage(format!(
                "{} has been graded {} `-n auto`. Use the same options as then, or another --out",
                folder.path.display(),
                if folder.class.is_auto { "with" } else { "without" }
            )));
        }
        check_raft(folder, args)?;
        let mut earlier = Earlier::named(folder, &others)?;
        let mut policy = None;
        for path in again.iter().map(|name| folder.path.join(name)) {
            // Damaged grades are reported when they are continued.
            let Ok((grade, _)) = Grade::open(&path) else { continue };
            earlier.changes.remember(&grade, &path);
            policy = policy.or(policy_of(&grade));
        }
        if others.is_empty() {
            earlier.precedent.policy = policy.unwrap_or_default();
        }
        Ok(earlier)
    }

    /// Checks that the class is graded like the earlier submissions. With `--resume`, these get its points and its policy.
    pub(crate) fn join(&mut self, class: &Class, labs: &Labs, args: &GradeArgs) -> Result<(), Failed> {
        let tests: Vec<Arc<Test>> = labs.lab.tests().cloned().collect();
        let own = Terms {
            seed: class.seed.to_string(),
            has_reference_raft: args.reference_raft,
            tests: class
                .tests
                .iter()
                .map(|(test, iterations)| (test.path(), (!args.is_auto()).then_some(*iterations)))
                .collect(),
        };
        for (grade, details) in &mut self.grades {
            let rescored = rescore(grade, &class.out, &tests, &labs.policy)?;
            let points = (rescored && !args.resume)
                .then(|| "the points or the policy differ, which --resume would change for everybody".to_owned());
            let difference = own.difference(&Terms::of(&grade.manifest, args.is_auto()));
            if let Some(difference) = difference.or(details.other_conditions(&labs.conditions)).or(points) {
                return Err(Failed::usage(format!(
                    "{} has been graded in another way: {difference}. Use the same options as then, or another --out",
                    class.out.join(&grade.name).display()
                )));
            }
            self.is_rescored |= rescored;
        }
        Ok(())
    }
}

/// Refuses a folder whose runs have another Raft, before any of them is replaced.
pub(super) fn check_raft(folder: &ClassFolder, args: &GradeArgs) -> Result<(), Failed> {
    let stored = folder.graded().iter().find_map(|name| StoredCampaign::open(&folder.path.join(name)).ok());
    if stored.is_some_and(|stored| stored.manifest.has_reference_raft() != args.reference_raft) {
        return Err(Failed::usage(format!(
            "{} has been graded {} --reference-raft. Use the same options as then, or another --out",
            folder.path.display(),
            if args.reference_raft { "without" } else { "with" }
        )));
    }
    Ok(())
}

/// Returns the version of Go with which this release has graded in the folder. With another one, late students would get other runs.
pub(crate) fn go_version(folder: &ClassFolder) -> Option<String> {
    let mut stored = folder.graded().into_iter().filter_map(|name| StoredCampaign::open(&folder.path.join(name)).ok());
    stored.find_map(|StoredCampaign { manifest, .. }| {
        manifest.go_version().filter(|_| manifest.raftlab == env!("CARGO_PKG_VERSION")).map(str::to_owned)
    })
}

/// Returns the policy of a grade, unless that is the default. A grading that was killed early seems to have this one.
fn policy_of(grade: &Grade) -> Option<Policy> {
    grade.policy().filter(|policy| **policy != Policy::default()).cloned()
}

/// Computes a grade in the folder `out` again. Returns whether it has changed.
pub(super) fn rescore(grade: &mut Grade, out: &Path, tests: &[Arc<Test>], policy: &Policy) -> Result<bool, Failed> {
    let folder = out.join(&grade.name);
    let earlier = "has been graded by an earlier release, which ended a run at its first error";
    if !grade.can_be_scored_by(policy) {
        let remedy = "so its runs do not tell the score under this policy; name its hand-in, too";
        return Err(Failed::usage(format!("{} {earlier}, {remedy}", folder.display())));
    }
    if grade.has_short_runs()
        && grade.summary.symptoms.broken_rules().next().is_some()
        && !policy.deductions().is_empty()
    {
        let remedy = "so a deduction can be missing; name its hand-in, too, to repeat its runs";
        output::warning(&format!("{} {earlier}, {remedy}", folder.display()));
    }
    grade.rescore(&folder, tests, policy).map_err(wrong)
}

/// What has to be equal for all submissions of a class.
pub(super) struct Terms {
    seed: String,
    has_reference_raft: bool,
    /// The number of runs is none with `-n auto`.
    tests: Vec<(String, Option<u64>)>,
}

impl Terms {
    pub(crate) fn of(manifest: &Manifest, is_auto: bool) -> Terms {
        let tests =
            manifest.tests.iter().map(|test| (test.info.path(), test.iterations.filter(|_| !is_auto))).collect();
        Terms { seed: manifest.seed.clone(), has_reference_raft: manifest.has_reference_raft(), tests }
    }

    pub(super) fn difference(&self, other: &Terms) -> Option<String> {
        let differs = |what: &str, own: &str, theirs: &str| {
            (own != theirs).then(|| format!("{what} is {own} here and {theirs} there"))
        };
        let test = |terms: &Terms, place: usize| match terms.tests.get(place) {
            Some((path, Some(iterations))) => format!("{path} with {}", count(*iterations, "run")),
            Some((path, None)) => format!("{path} with `-n auto`"),
            None => "missing".to_owned(),
        };
        let tests = || {
            (0..self.tests.len().max(other.tests.len()))
                .find_map(|place| differs(&format!("test {}", place + 1), &test(self, place), &test(other, place)))
        };
        let raft = |terms: &Terms| if terms.has_reference_raft { "on" } else { "off" };
        differs("the seed", &self.seed, &other.seed)
            .or_else(|| differs(Manifest::REFERENCE_RAFT, raft(self), raft(other)))
            .or_else(tests)
    }
}

/// Takes the roster and the name of the assignment from the arguments. The folder remembers both.
pub(crate) fn describe_class(args: &GradeArgs, folder: &mut ClassFolder) -> Result<(), Failed> {
    if let Some(file) = &args.roster {
        folder.class.roster =
            read_roster(file).map_err(|error| Failed::usage(format!("--roster {}: {error}", file.display())))?;
    }
    folder.class.assignment = args.assignment.clone().or(folder.class.assignment.take());
    Ok(())
}
