//! `--student`: whose hand-in a command grades, or whose score it adjusts.

use super::super::error::Failed;
use super::super::grade_options::GradeArgs;
use crate::grade::internal::{Adjustment, Change, ClassFolder, Details, Student, find_students, shown};
use crate::lab::Points;

/// Returns the submission in the folder that a user means. They can type its name, or what identifies its student.
pub(super) fn submission_of(folder: &ClassFolder, typed: &str) -> Result<Option<String>, Failed> {
    let graded = folder.graded();
    if graded.iter().any(|name| name == typed) {
        return Ok(Some(typed.to_owned()));
    }
    let (roster, nobody) = (&folder.class.roster, Student::default());
    let meant = find_students(roster, typed, &nobody);
    let is_theirs = |name: &String| {
        let authors = Details::read(&folder.path.join(name)).origin.students;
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

/// Like [`submission_of`], for a submission that must be there.
pub(super) fn graded_submission_of(folder: &ClassFolder, typed: &str) -> Result<String, Failed> {
    submission_of(folder, typed)?.ok_or_else(|| {
        let closest = folder.graded().into_iter().min_by_key(|name| strsim::levenshtein(name, typed));
        let example = closest.map(|name| format!(", such as {name}")).unwrap_or_default();
        Failed::usage(format!(
            "{} has no grade of `{typed}`; give --student a name from the column `submission` of students.csv{example}",
            folder.path.display()
        ))
    })
}

/// What a command does with the adjustment of `--student`. None removes it.
pub(super) type Request = Option<Adjustment>;

/// Returns what the options ask for, if they concern an adjustment.
pub(super) fn adjustment(args: &GradeArgs) -> Result<Option<Request>, Failed> {
    let change = match (args.adjust.as_deref().map(str::trim), args.set_score.as_deref()) {
        (None, None) => return Ok(None),
        (Some("none" | "0"), _) => return Ok(Some(None)),
        (Some(text), _) => text.parse().map_err(|error| {
            Failed::usage(format!(
                "--adjust {text}: {error}. `--adjust none` removes it, and --set-score names the score"
            ))
        })?,
        (None, Some(text)) => Change::Set(
            serde_json::from_str::<Points>(text)
                .map_err(|_| Failed::usage(format!("--set-score {text}: expected points such as 5 or 2.5")))?,
        ),
    };
    let reason = args.reason.as_deref().unwrap_or_default().split_whitespace().collect::<Vec<_>>().join(" ");
    if reason.is_empty() {
        return Err(Failed::usage("an adjustment needs a --reason, which the student will read in the feedback"));
    }
    Ok(Some(Some(Adjustment { change, reason: shown(&reason) })))
}

/// Refuses a score that the tests cannot give. It is probably meant for another lab, or a percentage.
pub(super) fn check_range(request: &Request, max: Points) -> Result<(), Failed> {
    match request.as_ref().map(|adjustment| adjustment.change) {
        Some(Change::Set(score)) if score > max => {
            Err(Failed::usage(format!("the score {score} is above the maximum of {max} points; name a lower one")))
        }
        _ => Ok(()),
    }
}
