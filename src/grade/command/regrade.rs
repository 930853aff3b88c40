//! `raftlab grade` without submissions: changes the terms or an adjustment, and computes the grades again from the stored runs.

use super::super::args::GradeArgs;
use super::adjusting;
use super::adjusting::{AdjustedGrade, AdjustmentRequest};
use super::earlier::EarlierGrades;
use super::files::{GradeFileWriter, write_all};
use super::settings;
use super::settings::CommandScope;
use super::{dry_run, student};
use crate::grade::{ClassDir, Grade, GradeDetails, SubmissionDelivery, Team};
use crate::project::error::{CommandError, Exit};
use crate::report::console;

/// Writes all reports again.
pub(crate) fn run(args: &GradeArgs) -> Result<Exit, CommandError> {
    if !ClassDir::is_one(&args.out) {
        let out = args.out.display();
        return Err(CommandError::usage(format!(
            "{out} contains no grades; name the submissions, or their grades with --out"
        )));
    }
    if adjusting::request(args)?.is_none() && args.student.is_some() {
        return Err(CommandError::usage("--student needs the student's submission, --adjust or --set-score"));
    }
    let mut folder = super::out_dir::open_for(args)?;
    let mut earlier = EarlierGrades::read_whole(&mut folder)?;
    let before = folder.class.clone();
    settings::update_early(args, &mut folder.class)?;
    let scope = if args.student.is_some() { CommandScope::Students } else { CommandScope::Regrade };
    settings::update(args, &mut folder.class, scope, &[], &[])?;
    earlier.check_runs(&folder, &before, args.change_decisions)?;
    earlier.rescore(&folder)?;
    let adjusted = args.student.as_ref().map(|typed| student::to_adjust(&folder, typed.trim())).transpose()?;
    adjust(args, adjusted.as_deref(), &mut folder, &mut earlier)?;
    earlier.rewrite_all();
    let mut files = GradeFileWriter::of_stored(folder, earlier);
    files.add_scores(args, files.earlier.len())?;
    files.check_room()?;
    if args.dry_run {
        return Ok(dry_run::show(&before, &files, &[]));
    }
    let class = &files.folder.class;
    if !args.quiet {
        console::say(&format!("policy: {}", class.terms.policy));
    }
    let left_out = before.terms.counted_tests().filter(|test| !class.terms.counted.contains(&test.info.name));
    let left_out: Vec<String> = left_out.map(|test| test.info.path()).collect();
    if !left_out.is_empty() {
        console::say(&format!("no longer counted: {}; --test or --lab can bring them back", left_out.join(", ")));
    }
    write_all(files, adjusted.as_deref())
}

/// Gives all grades the adjustments of their students, after the command's change to the grade with this `name`. A student
/// without a submission gets a grade without runs.
fn adjust(
    args: &GradeArgs,
    name: Option<&str>,
    folder: &mut ClassDir,
    earlier: &mut EarlierGrades,
) -> Result<(), CommandError> {
    if let Some(name) = name.filter(|name| earlier.find(name).is_none())
        && matches!(adjusting::request(args)?, Some(AdjustmentRequest::Add(_)))
    {
        let grade = Grade::without_submission(name, &folder.class.terms);
        earlier.changes.remember(&grade, &folder.path.join(name));
        earlier.grades.push((grade, GradeDetails { delivery: SubmissionDelivery::Absent, ..GradeDetails::default() }));
        folder.class.add([name.to_owned()]);
    }
    let (roster, accounts) = (folder.class.roster_index(), &mut folder.class.accounts);
    let teams = earlier.teams(&roster);
    accounts.follow(&teams, &roster);
    if let Some(name) = name {
        // A student who has left a team can have adjustments, but no grade.
        let without_grade = Team::new(name, &[], &roster);
        let team = teams.iter().find(|team| team.submission == name).unwrap_or(&without_grade);
        let max = earlier.find(name).map_or(folder.class.terms.max(), |(grade, _)| grade.max());
        adjusting::apply(args, accounts, &roster, &AdjustedGrade { team, max, repeats_hand_in: false })?;
    }
    earlier.assign(accounts, &roster);
    if let Some((grade, details)) = name.and_then(|name| earlier.find(name))
        && details.delivery == SubmissionDelivery::Absent
        && !grade.has_set_score()
        && matches!(adjusting::request(args)?, Some(AdjustmentRequest::Add(_)))
    {
        return Err(CommandError::usage(format!(
            "{} has no submission, and so no score to adjust; use --set-score",
            grade.name
        )));
    }
    Ok(())
}
