//! The grades that earlier commands have left in the folder. They stay in the reports of the class.

use std::path::Path;
use std::sync::Arc;

use super::super::error::wrong;
use super::super::error::{Exit, Failed};
use super::super::grade_options::{GradeArgs, Iterations};
use super::super::options::SeedChoice;
use super::super::output;
use super::files::Files;
use super::intake::Intake;
use super::labs::{self, Labs, Precedent};
use super::policy;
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
        Ok(Earlier { grades, is_rescored: false, precedent: Precedent { services, policy } })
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
        if others.is_empty() {
            // Damaged grades are reported when they are continued.
            let stored = again.iter().find_map(|name| policy_of(&Grade::open(&folder.path.join(name)).ok()?.0));
            earlier.precedent.policy = stored.unwrap_or_default();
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
        for (grade, _) in &mut self.grades {
            let rescored = rescore(grade, &class.out, &tests, &labs.policy)?;
            let points = (rescored && !args.resume)
                .then(|| "the points or the policy differ, which --resume would change for everybody".to_owned());
            if let Some(difference) = own.difference(&Terms::of(&grade.manifest, args.is_auto())).or(points) {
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
fn check_raft(folder: &ClassFolder, args: &GradeArgs) -> Result<(), Failed> {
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

/// Returns the policy of a grade, unless that is the default. A grading that was killed early seems to have this one.
fn policy_of(grade: &Grade) -> Option<Policy> {
    grade.policy().filter(|policy| **policy != Policy::default()).cloned()
}

/// Computes a grade in the folder `out` again. Returns whether it has changed.
fn rescore(grade: &mut Grade, out: &Path, tests: &[Arc<Test>], policy: &Policy) -> Result<bool, Failed> {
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
        let remedy = "so a deduction can be missing; name its hand-in, too, to play its runs again";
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

/// Writes all reports again from the stored runs, with the points of the lab files if there are any.
pub(crate) fn recompute(args: &GradeArgs) -> Result<Exit, Failed> {
    let out = args.out.display();
    if !ClassFolder::is_one(&args.out) {
        return Err(Failed::usage(format!(
            "{out} contains no grades; name the submissions, or their grades with --out"
        )));
    }
    let mut folder = super::folder::open(&args.out)?;
    if args.reference_raft {
        check_raft(&folder, args)?;
    }
    describe_class(args, &mut folder)?;
    let mut earlier = Earlier::all(&folder)?;
    let labs = (!args.lab.labs.is_empty()).then(|| labs::select(args, &[], &earlier.precedent)).transpose()?;
    let policy = match &labs {
        Some(labs) => labs.policy.clone(),
        None => policy::stated(args, &earlier.precedent.policy, None)?,
    };
    let tests: Vec<Arc<Test>> = labs.iter().flat_map(|labs| labs.lab.tests().cloned()).collect();
    if let Some(wanted) = earlier.grades.first().and_then(|(grade, _)| other_runs(args, &tests, grade)) {
        output::warning(&format!("{wanted}. The stored runs count; for others, grade the hand-ins into another --out"));
    }
    for (grade, _) in &mut earlier.grades {
        let is_played = |test: &&Arc<Test>| grade.manifest.tests.iter().any(|plan| plan.info.name == test.info.name);
        if let Some(test) = tests.iter().find(|test| !is_played(test)) {
            let (name, test) = (&grade.name, test.path());
            return Err(Failed::usage(format!(
                "{out}/{name} has no runs of {test}; grade the hand-ins into another --out"
            )));
        }
        rescore(grade, &args.out, &tests, &policy)?;
    }
    if !args.quiet {
        output::say(&format!("policy: {policy}"));
    }
    super::files::write_all(Files::of_stored(folder, earlier.grades))
}

/// Says which other runs than the stored ones the arguments or the lab files ask for.
fn other_runs(args: &GradeArgs, tests: &[Arc<Test>], grade: &Grade) -> Option<String> {
    let played = &grade.manifest;
    if args.seed.is_some_and(|seed| !matches!(seed, SeedChoice::Given(seed) if seed == played.seed())) {
        return Some(format!("the runs have the seed {}, and not that of --seed", played.seed));
    }
    let typed = match args.iterations {
        Some(Iterations::Auto) if !grade.is_auto() => return Some("the runs are not those of `-n auto`".to_owned()),
        Some(Iterations::Auto) => return None,
        Some(Iterations::Fixed(runs)) => Some(runs),
        None => None,
    };
    played.tests.iter().find_map(|plan| {
        let stated =
            tests.iter().find(|test| test.info.name == plan.info.name).and_then(|test| test.grading.iterations);
        let (wanted, stored) = (typed.or(stated)?, plan.iterations?);
        (wanted != stored).then(|| format!("{} has {}, and not {wanted}", plan.info.path(), count(stored, "iteration")))
    })
}
