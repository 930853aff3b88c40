//! `raftlab grade` without hand-ins: changes the terms or an adjustment, and computes the grades again from the stored runs.

use super::super::error::{Exit, Failed};
use super::super::grade_options::GradeArgs;
use super::super::output;
use super::adjusting::{self, Adjusted};
use super::earlier::Earlier;
use super::files::{Files, write_all};
use super::terms::{self, Scope};
use super::{dry_run, student};
use crate::grade::internal::{ClassFolder, Delivery, Details, Grade};

/// Writes all reports again.
pub(crate) fn run(args: &GradeArgs) -> Result<Exit, Failed> {
    if !ClassFolder::is_one(&args.out) {
        let out = args.out.display();
        return Err(Failed::usage(format!(
            "{out} contains no grades; name the submissions, or their grades with --out"
        )));
    }
    if adjusting::request(args)?.is_none() && args.student.is_some() {
        return Err(Failed::usage("--student needs the student's submission, --adjust or --set-score"));
    }
    let mut folder = super::folder::open_for(args)?;
    let mut earlier = Earlier::read_whole(&mut folder)?;
    let before = folder.class.clone();
    terms::update_early(args, &mut folder.class)?;
    let scope = if args.student.is_some() { Scope::Students } else { Scope::Regrade };
    terms::update(args, &mut folder.class, scope, &[], &[])?;
    earlier.check_runs(&folder, &before, args.change_decisions)?;
    earlier.rescore(&folder)?;
    let adjusted =
        args.student.as_ref().map(|typed| adjust(args, typed.trim(), &mut folder, &mut earlier)).transpose()?;
    earlier.rewrite_all();
    let mut files = Files::of_stored(folder, earlier);
    files.add_scores(args, files.earlier.len())?;
    files.check_room()?;
    if args.dry_run {
        return Ok(dry_run::show(&before, &files, &[]));
    }
    let class = &files.folder.class;
    if !args.quiet {
        output::say(&format!("policy: {}", class.terms.policy));
    }
    let left_out = before.terms.counted_tests().filter(|test| !class.terms.counted.contains(&test.info.name));
    let left_out: Vec<String> = left_out.map(|test| test.info.path()).collect();
    if !left_out.is_empty() {
        output::say(&format!("no longer counted: {}; --test or --lab can bring them back", left_out.join(", ")));
    }
    write_all(files, adjusted.as_deref())
}

/// Adjusts the grade of a student. One without a hand-in gets a grade without runs. Returns the name of the grade.
fn adjust(args: &GradeArgs, typed: &str, folder: &mut ClassFolder, earlier: &mut Earlier) -> Result<String, Failed> {
    let name = student::to_adjust(folder, typed)?;
    if earlier.find(&name).is_none() {
        if adjusting::request(args)?.flatten().is_none() {
            return Ok(name);
        }
        let grade = Grade::without_hand_in(&name, &folder.class.terms);
        earlier.changes.remember(&grade, &folder.path.join(&name));
        earlier.grades.push((grade, Details { delivery: Delivery::Absent, ..Details::default() }));
        folder.class.add([name.clone()]);
    }
    for (grade, details) in earlier.grades.iter_mut().filter(|(grade, _)| grade.name == name) {
        let (current, computed) = (grade.adjustments.clone(), Some(grade.computed_score()));
        let adjusted = Adjusted { name: &name, current, computed, max: grade.max(), repeats_hand_in: false };
        grade.adjust(adjusting::decide(args, &mut folder.class, adjusted)?);
        if details.delivery == Delivery::Absent && !grade.adjustments.is_empty() && !grade.has_set_score() {
            return Err(Failed::usage(format!(
                "{typed} has no submission, and so no score to adjust; use --set-score"
            )));
        }
    }
    Ok(name)
}
