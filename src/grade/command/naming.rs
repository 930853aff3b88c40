//! Decides into which folder of a class each submission goes, so that no student gets two grades, or the grade of a namesake.

use std::collections::{BTreeMap, BTreeSet};

use super::choice::ConflictChoice;
use super::owner::{SameStudent, SubmissionOwner, authors};
use crate::grade::{ClassDir, GradeDetails, RosterIndex, Student, SubmissionDelivery, dir_name, earlier_grades, shown};
use crate::report::console;

/// The stored grades of a class, and how submissions may be matched with them.
pub(super) struct SubmissionMatcher<'a> {
    folder: &'a ClassDir,
    roster: RosterIndex,
    grades: BTreeMap<String, SubmissionOwner>,
    hand_ins: Vec<SubmissionOwner>,
}

/// What a submission has to do with the stored grade of the same name.
#[derive(Clone, PartialEq, Eq)]
enum NameClash {
    NoSuchGrade,
    Owns,
    IsNamesake,
    /// The evidence does not tell. The text says why.
    Doubtful(String),
}

impl<'a> SubmissionMatcher<'a> {
    /// Each submission comes with its own name, and with what its download says about its students.
    pub(super) fn new(folder: &'a ClassDir, hand_ins: &[(&str, &[Student])]) -> SubmissionMatcher<'a> {
        let stored = folder.class.submissions.iter().map(String::as_str);
        let names: BTreeSet<&str> = stored.chain(hand_ins.iter().map(|(name, _)| *name)).collect();
        let roster = RosterIndex::new(&folder.class.roster, names);
        let owner =
            |name: String| (name.clone(), SubmissionOwner::new(&name, &authors(&folder.path.join(&name)), &roster));
        let grades = folder.graded().into_iter().map(owner).collect();
        let hand_ins = hand_ins.iter().map(|(name, students)| SubmissionOwner::new(name, students, &roster)).collect();
        SubmissionMatcher { folder, roster, grades, hand_ins }
    }

    /// Returns the name of each submission in the class. With `may_take_other_grades`, a submission takes the name of a grade that
    /// clearly is of the same student. The error describes the submissions that need an `answer`, if there is none.
    pub(super) fn names(
        &self,
        may_take_other_grades: bool,
        answer: Option<ConflictChoice>,
    ) -> Result<Vec<String>, Vec<String>> {
        let claims = Vec::from_iter(self.hand_ins.iter().map(|hand_in| self.claim(hand_in)));
        let pairs = self.pairs(&claims, may_take_other_grades);
        let mut taken: BTreeSet<String> = pairs.values().map(|grade| (*grade).to_owned()).collect();
        let (mut names, mut doubts) = (Vec::new(), Vec::new());
        for (index, (hand_in, claim)) in self.hand_ins.iter().zip(claims).enumerate() {
            let keeps_name = match (pairs.get(&index), claim, answer) {
                (Some(grade), ..) => {
                    names.push((*grade).to_owned());
                    continue;
                }
                (None, NameClash::NoSuchGrade | NameClash::Owns, _)
                | (None, NameClash::Doubtful(_), Some(ConflictChoice::Change)) => true,
                (None, NameClash::IsNamesake, _) | (None, NameClash::Doubtful(_), Some(ConflictChoice::Keep)) => false,
                (None, NameClash::Doubtful(doubt), None) => {
                    doubts.push(doubt);
                    continue;
                }
            };
            // The parts of a merge can each have a submission with this name.
            let is_free = keeps_name && taken.insert(hand_in.name.clone());
            names.push(if is_free { hand_in.name.clone() } else { self.name_for_namesake(hand_in, &mut taken) });
        }
        if doubts.is_empty() { Ok(names) } else { Err(doubts) }
    }

    fn claim(&self, hand_in: &SubmissionOwner) -> NameClash {
        let Some(grade) = self.grades.get(&hand_in.name) else { return NameClash::NoSuchGrade };
        let name = &hand_in.name;
        let [new, old] =
            [hand_in, grade].map(|owner| owner.id().map_or("no ID".to_owned(), |id| format!("the ID {}", shown(id))));
        let facts = format!("{name}: the new submission has {new}, and the stored one has {old}");
        match hand_in.compare(grade) {
            SameStudent::Same | SameStudent::Overlapping => NameClash::Owns,
            SameStudent::Different if !self.can_be_group(hand_in, grade) => NameClash::IsNamesake,
            SameStudent::Different if self.has_uploaded_before(hand_in) => NameClash::Owns,
            SameStudent::Different => {
                NameClash::Doubtful(format!("{facts}. This can be a group whose uploader has changed"))
            }
            SameStudent::Unknown if hand_in.has_ids() != grade.has_ids() && self.has_namesakes(name) => {
                NameClash::Doubtful(format!("{facts}. Several students have this name"))
            }
            SameStudent::Unknown => NameClash::Owns,
        }
    }

    /// Canvas names the upload of a group after the group, but gives it the ID of the member who uploaded it.
    fn can_be_group(&self, hand_in: &SubmissionOwner, grade: &SubmissionOwner) -> bool {
        let is_of_canvas = |owner: &SubmissionOwner| owner.students.iter().any(|student| !student.canvas_id.is_empty());
        if !is_of_canvas(hand_in) || !is_of_canvas(grade) {
            return false;
        }
        let name = &hand_in.name;
        let has_name = |place: &&usize| !self.roster.students[**place].name.is_empty();
        if hand_in.in_roster.union(&grade.in_roster).any(|place| has_name(&place)) {
            return self.roster.called(name).is_empty();
        }
        name.contains(|letter: char| letter.is_ascii_digit()) || name.contains("group") || name.contains("team")
    }

    /// Returns whether a replaced submission of the grade with this name came from the same uploader.
    fn has_uploaded_before(&self, hand_in: &SubmissionOwner) -> bool {
        let kept = earlier_grades::all(&self.folder.path.join(&hand_in.name));
        kept.iter().any(|kept| GradeDetails::read(kept).origin.students == hand_in.students)
    }

    fn has_namesakes(&self, name: &str) -> bool {
        let is_namesake = |grade: &SubmissionOwner| grade.has_ids() && grade.name == longer_name(name, grade);
        self.roster.called(name).len() > 1 || self.grades.values().any(is_namesake)
    }

    /// Returns the grades that submissions take although their names differ, by the index of the submission.
    fn pairs(&self, claims: &[NameClash], may_take_other_grades: bool) -> BTreeMap<usize, &str> {
        let hand_ins = || self.hand_ins.iter().zip(claims).enumerate();
        let owned: BTreeSet<&str> =
            hand_ins().filter(|(_, (_, claim))| **claim == NameClash::Owns).map(|(_, (one, _))| &*one.name).collect();
        let others = Vec::from_iter(self.grades.values().filter(|grade| !owned.contains(&*grade.name)));
        let mut pairs = Vec::new();
        for (index, (hand_in, _)) in hand_ins().filter(|(_, (_, claim))| **claim != NameClash::Owns) {
            let is_allowed =
                |grade: &SubmissionOwner| may_take_other_grades || grade.name == longer_name(&hand_in.name, hand_in);
            let fitting = others.iter().filter(|grade| is_allowed(grade) && self.has_written(hand_in, grade));
            pairs.extend(fitting.map(|grade| (index, grade.name.as_str())));
        }
        let is_clear = |(index, name): &&(usize, &str)| {
            pairs.iter().filter(|(other_index, other_name)| other_index == index || other_name == name).count() == 1
        };
        pairs.iter().filter(is_clear).copied().collect()
    }

    fn has_written(&self, hand_in: &SubmissionOwner, grade: &SubmissionOwner) -> bool {
        let fits = match hand_in.compare(grade) {
            SameStudent::Same => true,
            SameStudent::Overlapping | SameStudent::Different => false,
            // The teacher has typed the grade's name for mailed work.
            SameStudent::Unknown => {
                grade.students.is_empty() && hand_in.answers_to(&grade.name) && !self.has_namesakes(&grade.name)
            }
        };
        // Students can choose the names of their files, so two such names are no proof.
        let has_only_names = || {
            hand_in.students.is_empty()
                && GradeDetails::read(&self.folder.path.join(&grade.name)).delivery == SubmissionDelivery::Uploaded
        };
        fits && !has_only_names()
    }

    fn name_for_namesake(&self, hand_in: &SubmissionOwner, taken: &mut BTreeSet<String>) -> String {
        let is_of_another = |name: &str| {
            self.grades.get(name).is_some_and(|grade| hand_in.compare(grade) == SameStudent::Different)
                || self.hand_ins.iter().any(|other| other.name == name)
        };
        let mut name = longer_name(&hand_in.name, hand_in);
        while is_of_another(&name) || !taken.insert(name.clone()) {
            name.push('_');
        }
        if !self.grades.contains_key(&name) {
            console::note(&format!(
                "{name} gets a grade of its own, because the grade {} is of another student",
                hand_in.name
            ));
        }
        name
    }
}

/// Returns the name that a submission gets if a namesake has its usual one, such as `doejane-12`.
fn longer_name(name: &str, owner: &SubmissionOwner) -> String {
    dir_name(&format!("{name}-{}", owner.id().unwrap_or("other")))
}
