//! Finds the grade that belongs to a student, so that nobody gets two.

use std::collections::BTreeSet;
use std::path::Path;

use super::super::error::Failed;
use crate::grade::internal::{ClassFolder, Delivery, Details, Student, earlier_grades, find_students, folder_name};

/// Returns what downloads have said about the students of the grade in a folder.
pub(super) fn authors(folder: &Path) -> Vec<Student> {
    let students = Details::read(folder).origin.students;
    match earlier_grades::newest(folder) {
        // A command can be killed between removing a grade and writing the new one.
        Some(earlier) if students.is_empty() => Details::read(&earlier).origin.students,
        _ => students,
    }
}

/// Returns the submission in the folder that a user means. They can type its name, or what identifies its student.
pub(super) fn submission_of(folder: &ClassFolder, typed: &str) -> Result<Option<String>, Failed> {
    let graded = folder.graded();
    if graded.iter().any(|name| name == typed) {
        return Ok(Some(typed.to_owned()));
    }
    let (roster, nobody) = (&folder.class.roster, Student::default());
    let meant = find_students(roster, typed, &nobody);
    let is_theirs = |name: &String| {
        let authors = authors(&folder.path.join(name));
        let in_roster = |known: &Student| find_students(roster, name, known).iter().any(|place| meant.contains(place));
        name.to_lowercase() == typed.to_lowercase()
            || !find_students(&authors, typed, &nobody).is_empty()
            || if authors.is_empty() { in_roster(&nobody) } else { authors.iter().any(in_roster) }
    };
    let mut found: Vec<String> = graded.into_iter().filter(is_theirs).collect();
    if found.len() > 1 {
        return Err(Failed::usage(format!(
            "--student {typed} fits several submissions; name one of {}",
            found.join(", ")
        )));
    }
    Ok(found.pop())
}

/// Like [`submission_of`], for an adjustment without a hand-in. A student of the roster without a grade gets a new name.
pub(super) fn to_adjust(folder: &ClassFolder, typed: &str) -> Result<String, Failed> {
    if let Some(name) = submission_of(folder, typed)? {
        return Ok(name);
    }
    let roster = &folder.class.roster;
    let meant = find_students(roster, typed, &Student::default());
    if meant.is_empty() {
        let closest = folder.graded().into_iter().min_by_key(|name| strsim::levenshtein(name, typed));
        let example = closest.map(|name| format!(", such as {name}")).unwrap_or_default();
        return Err(Failed::usage(format!(
            "{} has no grade of `{typed}`; give --student a name from the column `submission` of students.csv{example}, or \
             one student of the roster",
            folder.path.display()
        )));
    }
    Ok(folder_name(typed))
}

/// Whose a hand-in or a grade is.
struct Owner {
    name: String,
    students: Vec<Student>,
    /// The indices of these students in the roster.
    in_roster: BTreeSet<usize>,
}

impl Owner {
    fn new(name: &str, students: &[Student], roster: &[Student]) -> Owner {
        let nobody = [Student::default()];
        let known = if students.is_empty() { &nobody } else { students };
        let in_roster = known.iter().flat_map(|student| find_students(roster, name, student)).collect();
        Owner { name: name.to_owned(), students: students.to_vec(), in_roster }
    }

    fn has_written(&self, grade: &Owner) -> bool {
        if !self.in_roster.is_empty() && !grade.in_roster.is_empty() {
            return self.in_roster == grade.in_roster;
        }
        if !grade.students.is_empty() {
            let has_id =
                |student: &Student| [&student.canvas_id, &student.id, &student.email].iter().any(|id| !id.is_empty());
            return self.students == grade.students && self.students.iter().all(has_id);
        }
        self.name.to_lowercase() == grade.name.to_lowercase()
            || !find_students(&self.students, &grade.name, &Student::default()).is_empty()
    }
}

/// Returns the names that some hand-ins get in a class. One takes the name of a grade if both clearly are of the same
/// student. Each comes with its own name, and with what its download says about its students.
pub(super) fn names_in(folder: &ClassFolder, hand_ins: &[(&str, &[Student])]) -> Vec<String> {
    let roster = &folder.class.roster;
    let graded = folder.graded();
    let mut names: Vec<String> = hand_ins.iter().map(|(name, _)| (*name).to_owned()).collect();
    let mut others = Vec::new();
    for name in graded.iter().filter(|name| !names.contains(name)) {
        let path = folder.path.join(name);
        others.push((Owner::new(name, &authors(&path), roster), Details::read(&path).delivery));
    }
    let mut pairs = Vec::new();
    for (index, (name, students)) in hand_ins.iter().enumerate() {
        if others.is_empty() || graded.iter().any(|own| own == name) {
            continue;
        }
        let owner = Owner::new(name, students, roster);
        for (grade, delivery) in &others {
            // Students can choose the names of their files, so two such names are no proof.
            let has_only_names = *delivery == Delivery::Uploaded && students.is_empty();
            if !has_only_names && owner.has_written(grade) {
                pairs.push((index, &grade.name));
            }
        }
    }
    for (index, name) in &pairs {
        if pairs.iter().filter(|(other_index, other_name)| other_index == index || other_name == name).count() == 1 {
            names[*index].clone_from(name);
        }
    }
    names
}
