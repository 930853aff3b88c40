//! `raftlab merge` for grades: joins the slices of a class, or the classes of several graders.
//!
//! A repeated merge undoes nothing that the teacher has decided in the whole class: no term, adjustment or later submission.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::choice::indented;
use super::earlier;
use super::earlier::EarlierGrades;
use super::files::{GradeFileWriter, write_all};
use super::naming::SubmissionMatcher;
use super::parts;
use super::parts::ClassSlice;
use super::replaced;
use super::replaced::UploadRelation;
use crate::grade::{
    ClassDecision, ClassDir, ClassFile, CommandEffect, Grade, GradeDetails, SubmissionDelivery, check_copy,
    check_room_for_reports, copy_grade, earlier_grades, shown, sources_of,
};
use crate::project::error::{CommandError, Exit, wrong};
use crate::report::console;
use crate::runner::{StoredCampaign, TestPlan};

/// A grade of a part on its way into the whole class.
struct GradeToMerge {
    from: PathBuf,
    /// Its name in the whole class.
    name: String,
    action: MergeAction,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum MergeAction {
    Replace,
    /// The whole class has the same runs, but can lack diagrams or a grader's notes.
    Update,
    /// The whole class has a later submission, or more runs.
    Skip,
}

pub(crate) fn merge(folders: &[PathBuf], out: &Path) -> Result<Exit, CommandError> {
    if let Some(both) = folders
        .iter()
        .find(|folder| folder.canonicalize().is_ok_and(|whole| out.canonicalize().is_ok_and(|out| out == whole)))
    {
        return Err(CommandError::usage(format!(
            "{} cannot be both an input and the output of merge; choose another --out",
            both.display()
        )));
    }
    // A slice that never started has no folder. The other slices know its submissions.
    let (present, absent): (Vec<_>, Vec<_>) = folders.iter().partition(|folder| ClassDir::is_one(folder));
    absent.iter().for_each(|folder| console::warning(&format!("{} contains no grades", folder.display())));
    let mut parts =
        present.iter().map(|path| ClassSlice::open(path)).collect::<Result<Vec<ClassSlice>, CommandError>>()?;
    let joined = parts::joined(&parts)?;
    let mut folder = super::out_dir::open(out)?;
    let mut stored = EarlierGrades::read(&mut folder)?;
    let transfers = transfers(&parts, &folder, &stored)?;
    let own_name = |name: &String| {
        let transfer = transfers.iter().find(|transfer| transfer.from.ends_with(name));
        transfer.map_or(name, |transfer| &transfer.name).clone()
    };
    let names: Vec<String> = joined.submissions.iter().map(own_name).collect();
    // Late work can add students on both sides.
    let known = names.iter().filter(|name| folder.class.submissions.contains(name)).count();
    if !folder.class.submissions.is_empty() && 2 * known <= names.len() {
        return Err(CommandError::usage(format!(
            "{} contains the grades of another class; choose another --out",
            out.display()
        )));
    }
    let counted = &folder.class.terms.counted;
    let has_no_test_in_common = counted.iter().all(|test| !joined.terms.tests.contains_key(test));
    if has_no_test_in_common && !counted.is_empty() && !joined.terms.counted.is_empty() {
        return Err(CommandError::usage(format!(
            "{} contains the grades of another lab; choose another --out",
            out.display()
        )));
    }
    let before = folder.class.clone();
    check_same_runs(&before, &joined, out)?;
    folder.class = with_decisions_of(&before, joined, out);
    folder.class.submissions.clone_from(&before.submissions);
    // A namesake from another section gets a new name, which no part lists.
    folder.class.add(names.into_iter().chain(transfers.iter().map(|transfer| transfer.name.clone())));
    folder.class.accounts.clone_from(&before.accounts);
    add_accounts(&mut folder.class, &parts, &transfers);

    let is_replaced = |name: &str| transfers.iter().any(|one| one.name == name && one.action == MergeAction::Replace);
    stored.check_damage(is_replaced)?;
    stored.grades.retain(|(grade, _)| !is_replaced(&grade.name));
    stored.check_runs(&folder, &before, true)?;
    // The runs of an earlier release may not tell the score under the policy of the whole class.
    for ClassSlice { folder: part, grades } in &mut parts {
        for (grade, _) in grades.iter_mut().filter(|(grade, _)| !grade.can_be_scored_by(&folder.class.terms.policy)) {
            earlier::rescore(grade, &part.path.join(&grade.name), &folder.class.terms)?;
        }
    }
    copy_all(&transfers, &mut folder)?;

    let mut merged = EarlierGrades::read_whole(&mut folder)?;
    merged.changes = stored.changes;
    for transfer in transfers.iter().filter(|transfer| transfer.action == MergeAction::Replace) {
        merged.changes.set_kept(&transfer.name);
    }
    merged.rescore(&folder)?;
    let roster = folder.class.roster_index();
    folder.class.accounts.follow(&merged.teams(&roster), &roster);
    merged.assign(&folder.class.accounts, &roster);
    merged.rewrite_all();
    add_missing(&mut merged, &parts, &folder.class)?;
    write_all(GradeFileWriter::of_stored(folder, merged), None)
}

/// Adds the adjustments of the parts to the whole class, unless the teacher has decided otherwise there.
fn add_accounts(whole: &mut ClassFile, parts: &[ClassSlice], transfers: &[GradeToMerge]) {
    let roster = whole.roster_index();
    for ClassSlice { folder: part, grades } in parts {
        let new_name = |(grade, _): &(Grade, GradeDetails)| {
            let transfer = transfers.iter().find(|transfer| transfer.from == part.path.join(&grade.name))?;
            Some((grade.name.clone(), transfer.name.clone()))
        };
        let names = grades.iter().filter_map(new_name).collect();
        for (student, adjustment) in whole.accounts.merge(&part.class.accounts, &names, &roster) {
            console::warning(&format!(
                "{} keeps the adjustments of the whole class, although {} has another one ({adjustment}); --adjust changes them",
                shown(&student),
                part.path.display()
            ));
        }
    }
}

/// Refuses parts whose runs would replace those that the teacher has since made in the whole class.
fn check_same_runs(whole: &ClassFile, joined: &ClassFile, out: &Path) -> Result<(), CommandError> {
    for (own, theirs) in whole.differences(joined) {
        let is_changed = whole.history.origin(&own).is_some_and(|entry| entry.effect != CommandEffect::Began);
        if is_changed && matches!(own, ClassDecision::Runs(_)) {
            return Err(CommandError::usage(format!(
                "{} has been graded again, and now differs from the parts in {}. Grade the parts in the same way, or merge \
                 them into another --out",
                out.display(),
                own.instead_of(&theirs)
            )));
        }
    }
    Ok(())
}

/// Decides what happens to each grade of the parts. `stored` are the grades of the whole class.
fn transfers(
    parts: &[ClassSlice],
    whole: &ClassDir,
    stored: &EarlierGrades,
) -> Result<Vec<GradeToMerge>, CommandError> {
    let grades = || parts.iter().flat_map(|part| part.grades.iter().map(|grade| (&part.folder.path, grade)));
    let owners: Vec<_> = grades().map(|(_, (grade, details))| (&*grade.name, &details.origin.students[..])).collect();
    let names =
        SubmissionMatcher::new(whole, &owners).names(true, None).map_err(|doubts| cannot_tell(whole, &doubts))?;
    let mut transfers = Vec::new();
    for ((part, (grade, details)), name) in grades().zip(names) {
        let (from, to) = (part.join(&grade.name), whole.path.join(&name));
        let mut transfer = GradeToMerge { from, name, action: MergeAction::Replace };
        if let Some(current @ (own, own_details)) = stored.find(&transfer.name) {
            // Mailed work can reach the whole class before the slice with the student's upload does.
            let is_later_here = details.delivery == SubmissionDelivery::Absent
                || (details.delivery, own_details.delivery)
                    == (SubmissionDelivery::Uploaded, SubmissionDelivery::Named);
            let sources = sources_of(&grade.manifest.program);
            transfer.action = match replaced::relation(sources, &details.origin, current, &to) {
                UploadRelation::Same => action_for_same_hand_in(grade, &transfer.from, own, &to)?,
                UploadRelation::Newer if !is_later_here => MergeAction::Replace,
                UploadRelation::Unclear if !is_later_here && earlier_grades::of_submission(&to, sources).is_empty() => {
                    let doubt = format!("{}: either upload can be the active one", transfer.name);
                    return Err(cannot_tell(whole, &[doubt]));
                }
                UploadRelation::Newer | UploadRelation::Older | UploadRelation::Unclear => {
                    console::say(&format!("{} keeps its later submission", to.display()));
                    MergeAction::Skip
                }
            };
        }
        transfers.push(transfer);
    }
    Ok(transfers)
}

fn cannot_tell(whole: &ClassDir, doubts: &[String]) -> CommandError {
    CommandError::usage(format!(
        "raftlab cannot tell whether these grades replace those in {}:{}\nNothing has changed. Merge into another --out, or \
         grade the download into that directory with --resume, which lets you choose",
        whole.path.display(),
        indented(doubts)
    ))
}

fn action_for_same_hand_in(
    of_part: &Grade,
    from: &Path,
    of_whole: &Grade,
    to: &Path,
) -> Result<MergeAction, CommandError> {
    let part = StoredCampaign::open(from).map_err(wrong)?.manifest;
    let whole = StoredCampaign::open(to).map_err(wrong)?.manifest;
    let is_same_campaign = (&part.program, &part.seed, &part.raftlab, part.go_version())
        == (&whole.program, &whole.seed, &whole.raftlab, whole.go_version());
    let has_runs_of = |plan: &TestPlan| {
        let name = &plan.info.name;
        let is_same =
            whole.test_named(name).is_some_and(|own| own.digest == plan.digest && own.iterations == plan.iterations);
        let is_final = of_whole.mark_of(name).is_some_and(|mark| mark.is_final());
        let has_no_runs = of_part.summary.run_count() == 0 && !of_part.is_final();
        is_same && (is_final || has_no_runs)
    };
    if !is_same_campaign || !part.tests.iter().all(has_runs_of) {
        return Ok(MergeAction::Replace);
    }
    // A part that was killed at its start can know by now why the submission is not graded.
    if !of_whole.is_final() && of_whole.summary.run_count() == 0 && of_whole.not_graded() != of_part.not_graded() {
        return Ok(MergeAction::Replace);
    }
    let has_more = whole.tests.len() > part.tests.len() || !of_part.is_final() && of_whole.summary.run_count() > 0;
    Ok(if has_more { MergeAction::Skip } else { MergeAction::Update })
}

/// Returns the class of the parts, with the decisions that the teacher has made in the whole class.
fn with_decisions_of(whole: &ClassFile, mut joined: ClassFile, out: &Path) -> ClassFile {
    if whole.terms.counted.is_empty() {
        return joined;
    }
    // The parts were killed before their first grade.
    if joined.terms.counted.is_empty() {
        return whole.clone();
    }
    let is_same_lab = whole.terms.counted.iter().all(|test| joined.terms.tests.contains_key(test));
    let mut kept = Vec::new();
    for (own, theirs) in
        whole.differences(&joined).into_iter().filter(|(own, _)| !matches!(own, ClassDecision::Runs(_)))
    {
        let is_decided_here = match whole.history.origin(&own) {
            Some(entry) => entry.effect != CommandEffect::Began,
            None => whole.history.is_incomplete,
        };
        if is_decided_here && (is_same_lab || !own.affects_grades()) {
            kept.push(own.instead_of(&theirs));
            joined.apply(own);
        }
    }
    if !kept.is_empty() {
        console::say(&format!("{} keeps your decisions, although its parts differ:{}", out.display(), indented(&kept)));
    }
    joined.terms.policy.ignores_idle_traffic = whole.terms.policy.ignores_idle_traffic;
    let of_parts = std::mem::replace(&mut joined.history, whole.history.clone());
    joined.history.add_part(&of_parts);
    // The paths of the parts can be those of other machines.
    let (runs, own) = (&mut joined.terms.runs, &whole.terms.runs);
    if runs.secret == own.secret && own.secret_file.is_some() {
        runs.secret_file.clone_from(&own.secret_file);
    }
    if runs.tester == own.tester && own.skeleton.is_some() {
        runs.skeleton.clone_from(&own.skeleton);
    }
    joined
}

fn copy_all(transfers: &[GradeToMerge], whole: &mut ClassDir) -> Result<(), CommandError> {
    let copied = || transfers.iter().filter(|transfer| transfer.action != MergeAction::Skip);
    copied().try_for_each(|transfer| check_copy(&transfer.from, &whole.path.join(&transfer.name))).map_err(wrong)?;
    whole.graded().iter().try_for_each(|name| check_room_for_reports(&whole.path.join(name))).map_err(wrong)?;
    whole.save().map_err(wrong)?;
    for GradeToMerge { from, name, action, .. } in copied() {
        let to = whole.path.join(name);
        copy_grade(from, &to, *action == MergeAction::Update)
            .map_err(|error| CommandError::environment(format!("cannot copy to {}: {error}", to.display())))?;
    }
    Ok(())
}

/// Adds a row for each submission whose slice is missing.
fn add_missing(merged: &mut EarlierGrades, parts: &[ClassSlice], class: &ClassFile) -> Result<(), CommandError> {
    let slices = parts.iter().map(|part| &part.folder.class).filter(|part| part.slice.is_some());
    let mut missing: BTreeSet<&String> = slices.flat_map(|slice| &slice.submissions).collect();
    missing.retain(|name| class.submissions.contains(name) && merged.find(name).is_none());
    for name in missing {
        let (example, _) =
            merged.grades.first().ok_or_else(|| CommandError::environment("no slice has graded a submission"))?;
        let grade = Grade::unplayed_under(name, example.manifest.clone(), &class.terms, "its slice is missing");
        merged.grades.push((grade, GradeDetails::default()));
    }
    Ok(())
}
