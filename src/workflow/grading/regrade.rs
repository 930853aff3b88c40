//! `raftlab grade --resume` without hand-ins: computes the grades again from the stored runs.
//!
//! It applies or refuses each difference between what the command asks for and how the class was graded.
//!
//! | Applied | Refused, because it needs other runs or builds |
//! |---|---|
//! | Points, titles, visibility and credit | A test without stored runs, or with other steps |
//! | The policy and its deductions | Other seeds, another secret, or other numbers of runs |
//! | Leaving out a test, and taking it back | Another edition, tester or Raft, and other conditions for the sources |

use std::path::Path;
use std::sync::Arc;

use super::super::error::{Exit, Failed, wrong};
use super::super::grade_options::{GradeArgs, Iterations};
use super::super::options::SeedChoice;
use super::super::output;
use super::earlier::{Earlier, check_raft, describe_class, rescore};
use super::files::{Files, write_all};
use super::labs::{self, Labs};
use super::{policy, secret, student};
use crate::cluster::TesterSettings;
use crate::golang::Solution;
use crate::grade::internal::{ClassFolder, Details, Grade, secret_mark, secret_of, tester_of};
use crate::lab::{Seeds, Test};
use crate::report::count;
use crate::runner::{StoredCampaign, TestPlan};

/// Writes all reports again.
pub(crate) fn run(args: &GradeArgs) -> Result<Exit, Failed> {
    if !ClassFolder::is_one(&args.out) {
        let out = args.out.display();
        return Err(Failed::usage(format!(
            "{out} contains no grades; name the submissions, or their grades with --out"
        )));
    }
    let request = student::adjustment(args)?;
    if request.is_none() && args.student.is_some() {
        return Err(Failed::usage("--student needs the student's hand-in, --adjust or --set-score"));
    }
    let mut folder = super::folder::open(&args.out)?;
    if args.reference_raft {
        check_raft(&folder, args)?;
    }
    describe_class(args, &mut folder)?;
    let adjusted = args.student.as_deref().map(|typed| student::graded_submission_of(&folder, typed)).transpose()?;
    let mut earlier = Earlier::all(&folder)?;
    let has_files = !args.lab.labs.is_empty();
    let labs =
        (has_files || !args.tests.is_empty()).then(|| labs::select(args, &[], &earlier.precedent)).transpose()?;
    let policy = match &labs {
        Some(labs) => labs.policy.clone(),
        None => policy::stated(args, &earlier.precedent.policy, None)?,
    };
    let selected: Vec<Arc<Test>> = labs.iter().flat_map(|labs| labs.lab.tests().cloned()).collect();
    // Without lab files, the selected tests keep their stored points.
    let described = if has_files { &selected[..] } else { &[] };
    let mut left_out = Vec::new();
    for (grade, details) in &mut earlier.grades {
        let path = args.out.join(&grade.name);
        if labs.is_some() {
            left_out.extend(choose_tests(grade, &path, &selected)?);
        }
        let of_files = labs.as_ref().filter(|_| has_files).and_then(|labs| other_lab(labs, grade, details));
        if let Some(difference) = other_options(args, described, grade)?.or(of_files) {
            return Err(refusal(&path, &difference));
        }
        rescore(grade, &args.out, described, &policy)?;
        if let Some(request) = request.as_ref().filter(|_| adjusted.as_ref() == Some(&grade.name)) {
            student::check_range(request, grade.max())?;
            grade.adjustment.clone_from(request);
        }
    }
    let mut files = Files::of_stored(folder, earlier);
    files.add_scores(args, files.earlier.len())?;
    files.check_room()?;
    if !args.quiet {
        output::say(&format!("policy: {policy}"));
    }
    left_out.sort();
    left_out.dedup();
    if !left_out.is_empty() {
        output::say(&format!("no longer counted: {}; --test or --lab can bring them back", left_out.join(", ")));
    }
    write_all(files)
}

fn refusal(folder: &Path, difference: &str) -> Failed {
    Failed::usage(format!(
        "{} has been graded in another way: {difference}. No grade has changed. Use the same options as then, or grade the \
         hand-ins into another --out",
        folder.display()
    ))
}

/// Lets only these tests count. Returns the paths of those that have counted so far, and no longer do.
fn choose_tests(grade: &mut Grade, folder: &Path, tests: &[Arc<Test>]) -> Result<Vec<String>, Failed> {
    let stored = StoredCampaign::open(folder).map_err(wrong)?;
    if let Some(test) = tests.iter().find(|test| stored.manifest.test_named(&test.info.name).is_none()) {
        return Err(Failed::usage(format!(
            "{} has no runs of {}. No grade has changed. If other students have some, name all hand-ins, too. \
             Otherwise, grade the hand-ins into another --out",
            folder.display(),
            test.path()
        )));
    }
    let names: Vec<&str> = tests.iter().map(|test| &*test.info.name).collect();
    let dropped = grade.manifest.tests.iter().filter(|plan| !names.contains(&&*plan.info.name));
    let dropped = dropped.map(|plan| plan.info.path()).collect();
    grade.choose_tests(&stored, &names).map_err(wrong)?;
    Ok(dropped)
}

/// Says which other runs than the stored ones the options ask for. `tests` are those of the lab files.
fn other_options(args: &GradeArgs, tests: &[Arc<Test>], grade: &Grade) -> Result<Option<String>, Failed> {
    let played = &grade.manifest;
    if args.seed.is_some_and(|seed| !matches!(seed, SeedChoice::Given(seed) if seed == played.seed())) {
        return Ok(Some(format!("its runs have the seed {}, and not that of --seed", played.seed)));
    }
    if args.lab.edition.is_some_and(|year| year.services() != played.services()) {
        return Ok(Some(format!("its tests are those of {}, and not those of --edition", played.services().year())));
    }
    if let Some(skeleton) = &args.skeleton {
        let tester = Solution::find(skeleton).as_ref().map(Solution::written_settings);
        if tester_of(played) != tester.map(TesterSettings::mark).unwrap_or_default() {
            return Ok(Some("its tester has other limits than that of --skeleton".to_owned()));
        }
    }
    if let (Some(file), Some(stored)) = (&args.secret, secret_of(played))
        && secret_mark(secret::seed(Some(file), &args.out)?) != stored
    {
        return Ok(Some("its secret runs come from another secret than --secret".to_owned()));
    }
    Ok(other_iterations(args, tests, grade))
}

fn other_iterations(args: &GradeArgs, tests: &[Arc<Test>], grade: &Grade) -> Option<String> {
    let typed = match args.iterations {
        Some(Iterations::Auto) => return (!grade.is_auto()).then(|| "its runs are not those of `-n auto`".to_owned()),
        Some(Iterations::Fixed(runs)) => Some(runs),
        None => None,
    };
    grade.manifest.tests.iter().find_map(|plan| {
        let stated = test_of(plan, tests).and_then(|test| test.grading.iterations);
        let (wanted, stored) = (typed.or(stated)?, plan.iterations?);
        let remedy = if grade.is_auto() { ", because it was graded with `-n auto`" } else { "" };
        let text = || format!("{} has {}, and not {wanted}{remedy}", plan.info.path(), count(stored, "iteration"));
        (wanted != stored).then(text)
    })
}

/// Says which other runs or builds than the stored ones the lab files ask for.
fn other_lab(labs: &Labs, grade: &Grade, details: &Details) -> Option<String> {
    let tests: Vec<Arc<Test>> = labs.lab.tests().cloned().collect();
    for (plan, mark) in grade.manifest.tests.iter().zip(&grade.marks) {
        let Some(test) = test_of(plan, &tests) else { continue };
        let path = plan.info.path();
        // The marks of a killed grading do not know their seeds.
        if mark.is_final() && test.grading.seeds != mark.grading.seeds {
            let seeds = if mark.grading.seeds == Seeds::Secret { "secret" } else { "public" };
            return Some(format!("the runs of {path} have {seeds} seeds"));
        }
        if test.digest().to_string() == plan.digest {
            continue;
        }
        // Another release can give a built-in test another digest, and its runs still count.
        if grade.manifest.raftlab == env!("CARGO_PKG_VERSION") || test.built_in_numbering().is_none() {
            return Some(format!("{path} had another part, other test steps or other settings"));
        }
    }
    details.other_conditions(&labs.conditions)
}

fn test_of<'a>(plan: &TestPlan, tests: &'a [Arc<Test>]) -> Option<&'a Arc<Test>> {
    tests.iter().find(|test| test.info.name == plan.info.name)
}
