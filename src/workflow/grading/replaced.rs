//! Decides whether a hand-in takes the place of its student's current one. A replaced hand-in only comes back on request.

use std::cmp::Ordering;
use std::path::Path;

use super::super::error::Failed;
use super::super::grade_options::GradeArgs;
use super::choice::{RESTORE, unclear};
use crate::grade::internal::{Delivery, Details, Grade, Origin, earlier_grades, sources_of};

/// How a hand-in relates to the stored grade of its student.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Relation {
    Same,
    Newer,
    /// A later one has replaced it.
    Older,
}

/// Compares a hand-in with the grade in `folder`. `sources` is its fingerprint, which is empty if raftlab cannot read it.
pub(super) fn relation(sources: &str, origin: &Origin, (grade, details): &(Grade, Details), folder: &Path) -> Relation {
    if sources == sources_of(&grade.manifest.program) {
        return Relation::Same;
    }
    // A student who has mailed the code often uploads a note instead.
    let is_note = sources.is_empty() && matches!(details.delivery, Delivery::Named | Delivery::Absent);
    let replaced = earlier_grades::of_hand_in(folder, sources);
    let is_older = match origin.compare_uploads(&details.origin) {
        Some(Ordering::Less) => true,
        // A student can go back to earlier code. But if this very upload was replaced, the teacher has restored an older one.
        Some(Ordering::Greater) => replaced.iter().any(|kept| Details::read(kept).origin.uploaded == origin.uploaded),
        Some(Ordering::Equal) | None => !replaced.is_empty(),
    };
    if is_note || is_older { Relation::Older } else { Relation::Newer }
}

/// Returns whether the command asks for an older hand-in of the grade in `folder`.
pub(super) fn is_requested(args: &GradeArgs, name: &str, sources: &str, folder: &Path) -> Result<bool, Failed> {
    if args.restore || args.is_for_autograder() {
        return Ok(true);
    }
    if args.student.is_none() || args.keep_decisions {
        return Ok(false);
    }
    // If no command has named this hand-in with --student, this one repeats none.
    let kept = earlier_grades::of_hand_in(folder, sources);
    if kept.iter().all(|kept| Details::read(kept).delivery == Delivery::Uploaded) {
        return Ok(true);
    }
    let problem = format!("a later hand-in of {name} has replaced this one.");
    Err(unclear(&problem, "To keep the later hand-in", "To bring this one back", RESTORE))
}
