//! The grades that earlier commands have left in the folder. They stay in the reports of the class.

use std::sync::Arc;

use super::super::args::GradeArgs;
use super::super::error::{Exit, Failed};
use super::super::merge::wrong;
use super::files::Files;
use super::intake::Intake;
use super::labs::{self, Labs};
use crate::grade::{Class, ClassFolder, Details, Grade, read_roster};
use crate::lab::{Services, Test};
use crate::report::count;
use crate::runner::Manifest;

#[derive(Default)]
pub(super) struct Earlier {
    /// Those that this command does not grade.
    pub(super) grades: Vec<(Grade, Details)>,
    /// Whether their points have changed, so that their files have to be written again.
    pub(super) is_rescored: bool,
    pub(super) services: Option<Services>,
}

impl Earlier {
    pub(super) fn all(folder: &ClassFolder) -> Result<Earlier, Failed> {
        Earlier::named(folder, &folder.graded())
    }

    fn named(folder: &ClassFolder, names: &[String]) -> Result<Earlier, Failed> {
        let grades = names
            .iter()
            .map(|name| Grade::open(&folder.path.join(name)))
            .collect::<Result<Vec<_>, _>>()
            .map_err(wrong)?;
        let services = grades.first().map(|(grade, _)| grade.manifest.services());
        Ok(Earlier { grades, is_rescored: false, services })
    }

    /// Reads the grades of the other submissions than those of this command.
    pub(super) fn read(folder: &ClassFolder, intake: &Intake, args: &GradeArgs) -> Result<Earlier, Failed> {
        let is_again = |name: &String| intake.hand_ins.iter().any(|(upload, _)| upload.name == *name);
        let (again, others): (Vec<String>, Vec<String>) = folder.graded().into_iter().partition(is_again);
        match again.first() {
            Some(name) if !args.resume => Err(super::taken(&folder.path.join(name))),
            _ => Earlier::named(folder, &others),
        }
    }

    /// Checks that the class is graded like the earlier submissions. If `may_rescore` is set, these get its points.
    pub(super) fn join(&mut self, class: &Class, labs: &Labs, may_rescore: bool) -> Result<(), Failed> {
        let tests: Vec<Arc<Test>> = labs.lab.tests().cloned().collect();
        let own = Terms {
            seed: class.seed.to_string(),
            rules: labs.rules.to_string(),
            tests: class.tests.iter().map(|(test, iterations)| (test.path(), Some(*iterations))).collect(),
        };
        for (grade, _) in &mut self.grades {
            let rescored = grade.rescore(&tests);
            let points = (rescored && !may_rescore)
                .then(|| "the points or the credit differ, which --resume would change for everybody".to_owned());
            if let Some(difference) = own.difference(&Terms::of(&grade.manifest)).or(points) {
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

/// What has to be equal for all submissions of a class.
pub(super) struct Terms {
    seed: String,
    rules: String,
    tests: Vec<(String, Option<u64>)>,
}

impl Terms {
    pub(super) fn of(manifest: &Manifest) -> Terms {
        let tests = manifest.tests.iter().map(|test| (test.info.path(), test.iterations)).collect();
        Terms { seed: manifest.seed.clone(), rules: manifest.rules.clone(), tests }
    }

    pub(super) fn difference(&self, other: &Terms) -> Option<String> {
        let differs = |what: &str, own: &str, theirs: &str| {
            (own != theirs).then(|| format!("{what} is {own} here and {theirs} there"))
        };
        let test = |terms: &Terms, place: usize| match terms.tests.get(place) {
            Some((path, iterations)) => format!("{path} with {}", count(iterations.unwrap_or(0), "run")),
            None => "missing".to_owned(),
        };
        let tests = || {
            (0..self.tests.len().max(other.tests.len()))
                .find_map(|place| differs(&format!("test {}", place + 1), &test(self, place), &test(other, place)))
        };
        differs("the seed", &self.seed, &other.seed)
            .or_else(|| differs("--rules", &self.rules, &other.rules))
            .or_else(tests)
    }
}

/// Takes the roster and the name of the assignment from the arguments. The folder remembers both.
pub(super) fn describe_class(args: &GradeArgs, folder: &mut ClassFolder) -> Result<(), Failed> {
    if let Some(file) = &args.roster {
        folder.class.roster =
            read_roster(file).map_err(|error| Failed::usage(format!("--roster {}: {error}", file.display())))?;
    }
    folder.class.assignment = args.assignment.clone().or(folder.class.assignment.take());
    Ok(())
}

/// Writes all reports again from the stored runs, with the points of the lab files if there are any.
pub(super) fn recompute(args: &GradeArgs) -> Result<Exit, Failed> {
    let out = args.out.display();
    if !ClassFolder::is_one(&args.out) {
        return Err(Failed::usage(format!(
            "{out} contains no grades; name the submissions, or their grades with --out"
        )));
    }
    let mut folder = super::open(&args.out)?;
    describe_class(args, &mut folder)?;
    let mut earlier = Earlier::all(&folder)?;
    let labs = (!args.lab.labs.is_empty()).then(|| labs::select(args, &[], earlier.services)).transpose()?;
    let rules = args
        .rules
        .or(labs.as_ref().filter(|labs| labs.texts.rules().is_ok_and(|all| !all.is_empty())).map(|labs| labs.rules));
    let tests: Vec<Arc<Test>> = labs.iter().flat_map(|labs| labs.lab.tests().cloned()).collect();
    for (grade, _) in &mut earlier.grades {
        let played = &grade.manifest;
        let is_played = |test: &&Arc<Test>| played.tests.iter().any(|plan| plan.info.name == test.info.name);
        let lacks = tests.iter().find(|test| !is_played(test)).map(|test| format!("no runs of {}", test.path()));
        let other_rules = rules
            .filter(|rules| rules.to_string() != played.rules)
            .map(|_| format!("runs with --rules {}", played.rules));
        if let Some(has) = lacks.or(other_rules) {
            return Err(Failed::usage(format!(
                "{out}/{} has {has}; grade the hand-ins into another --out",
                grade.name
            )));
        }
        grade.rescore(&tests);
    }
    super::merge::write_all(Files::of_stored(folder, earlier))
}
