//! `raftlab merge` for grades: joins the slices of a class, or the classes of several graders.

use std::path::{Path, PathBuf};

use super::super::error::wrong;
use super::super::error::{Exit, Failed};
use super::super::output;
use super::changes::Changes;
use super::earlier::{Earlier, Terms};
use super::files::{Files, write_all};
use crate::grade::internal::{
    ClassFile, ClassFolder, Details, Grade, check_copy, check_room_for_reports, copy_grade, have_other_adjustments,
    secret_of,
};
use crate::lab::Seeds;

pub(crate) fn merge(folders: &[PathBuf], out: &Path) -> Result<Exit, Failed> {
    if let Some(both) = folders
        .iter()
        .find(|folder| folder.canonicalize().is_ok_and(|whole| out.canonicalize().is_ok_and(|out| out == whole)))
    {
        return Err(Failed::usage(format!("{} cannot be a part and the whole; choose another --out", both.display())));
    }
    // A slice that never started has no folder. The other slices know its submissions.
    let (present, absent): (Vec<_>, Vec<_>) = folders.iter().partition(|folder| ClassFolder::is_one(folder));
    absent.iter().for_each(|folder| output::warning(&format!("{} contains no grades", folder.display())));
    let parts = present.iter().map(|folder| ClassFolder::open(folder)).collect::<Result<Vec<_>, _>>().map_err(wrong)?;
    let class = joined(&parts)?;
    let mut folder = super::folder::open(out)?;
    if !folder.class.submissions.is_empty() && !folder.class.submissions.starts_with(&class.submissions) {
        return Err(Failed::usage(format!(
            "{} contains the grades of another class; choose another --out",
            out.display()
        )));
    }
    let copies = parts
        .iter()
        .flat_map(|part| part.graded().into_iter().map(|name| (part.path.join(&name), folder.path.join(name))));
    let copies: Vec<(PathBuf, PathBuf)> = copies.collect();
    copies.iter().try_for_each(|(from, to)| check_copy(from, to)).map_err(wrong)?;
    folder.graded().iter().try_for_each(|name| check_room_for_reports(&folder.path.join(name))).map_err(wrong)?;
    let changes = Changes::before_merge(&folder);
    for (from, to) in &copies {
        if have_other_adjustments(from, to) {
            let (from, to) = (from.display(), to.display());
            output::warning(&format!(
                "{to} keeps its adjustment, although {from} has another one; --adjust changes it"
            ));
        }
        copy_grade(from, to).map_err(|error| Failed::trouble(format!("cannot copy to {}: {error}", to.display())))?;
    }
    let before = std::mem::replace(&mut folder.class, class);
    folder.class.add(before.submissions);
    let mut earlier = Earlier::all(&folder)?;
    let graded = folder.graded();
    let missing = parts.iter().filter(|part| part.class.slice.is_some()).flat_map(|part| &part.class.submissions);
    for name in missing.filter(|name| !graded.contains(name)).collect::<std::collections::BTreeSet<_>>() {
        let manifest = earlier
            .grades
            .first()
            .ok_or_else(|| Failed::trouble("no slice has graded a submission"))?
            .0
            .manifest
            .clone();
        let grade = Grade::unplayed(name.clone(), manifest, Some("its slice is missing".to_owned()));
        earlier.grades.push((grade, Details::default()));
    }
    write_all(Files::of_stored(folder, Earlier { changes, ..earlier }))
}

/// Returns the whole class, if the parts belong together.
fn joined(parts: &[ClassFolder]) -> Result<ClassFile, Failed> {
    let (mut class, mut seen) = (ClassFile::default(), Vec::<(&ClassFolder, Grade)>::new());
    for part in parts {
        class.add(part.class.submissions.clone());
        class.assignment = class.assignment.or(part.class.assignment.clone());
        if class.roster.is_empty() {
            class.roster.clone_from(&part.class.roster);
        }
        for (grade, _) in Earlier::all(part)?.grades {
            class.is_auto = part.class.is_auto;
            let twice = seen
                .iter()
                .find(|(_, other)| other.name == grade.name)
                .map(|(other, _)| (*other, format!("both have {}", grade.name)));
            let differs = || {
                seen.iter()
                    .rev()
                    .take(1)
                    .find_map(|(other, first)| Some((*other, difference(&grade, first, [part, other])?)))
            };
            let secret = || {
                let mut others = seen.iter().filter_map(|(other, first)| Some((*other, secret(first)?)));
                others
                    .find(|(_, other)| secret(&grade).is_some_and(|own| own != *other))
                    .map(|(other, _)| (other, "their secrets differ".to_owned()))
            };
            if let Some((other, text)) = twice.or_else(differs).or_else(secret) {
                return Err(Failed::usage(format!(
                    "{} and {} do not belong together: {text}",
                    part.path.display(),
                    other.path.display()
                )));
            }
            seen.push((part, grade));
        }
    }
    Ok(class)
}

fn difference(grade: &Grade, other: &Grade, folders: [&ClassFolder; 2]) -> Option<String> {
    // A killed grader may not have written any marks.
    let is_marked = |grade: &Grade| grade.final_score().is_some();
    let terms = |grade: &Grade| grade.marks.iter().map(|mark| (mark.max, mark.grading.credit)).collect::<Vec<_>>();
    let points = is_marked(grade) && is_marked(other) && terms(grade) != terms(other);
    let policies = grade.policy().zip(other.policy()).filter(|_| is_marked(grade) && is_marked(other));
    let policies = policies.filter(|(own, theirs)| !own.charges_like(theirs));
    Terms::of(&grade.manifest, folders[0].class.is_auto)
        .difference(&Terms::of(&other.manifest, folders[1].class.is_auto))
        .or(policies.map(|(own, theirs)| format!("the policy is `{own}` here and `{theirs}` there")))
        .or(points.then(|| "their points differ".to_owned()))
}

/// Returns the digest of the secret with which a submission was played, if there is one.
fn secret(grade: &Grade) -> Option<&str> {
    let has_one = grade.final_score().is_some() && grade.marks.iter().any(|mark| mark.grading.seeds == Seeds::Secret);
    secret_of(&grade.manifest).filter(|_| has_one)
}
