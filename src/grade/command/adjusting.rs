//! `--adjust` and `--set-score`.

use std::collections::BTreeSet;

use super::super::args::GradeArgs;
use super::choice::{CHANGE, unclear};
use super::student;
use crate::grade::{Adjustment, Adjustments, ClassAdjustments, RosterIndex, ScoreChange, Team, shown};
use crate::project::error::CommandError;
use crate::report::console;
use crate::report::quoted;
use crate::tester::lab::Points;

/// What a command does with the adjustments of `--student`.
pub(super) enum AdjustmentRequest {
    Add(Adjustment),
    /// It removes the adjustment with this reason.
    Remove(String),
    RemoveAll,
}

impl AdjustmentRequest {
    /// Returns whether these adjustments can be its result.
    fn is_met_by(&self, adjustments: &Adjustments) -> bool {
        match self {
            AdjustmentRequest::Add(new) => adjustments.like(new).is_some(),
            AdjustmentRequest::Remove(reason) => !adjustments.iter().any(|one| one.has_reason(reason)),
            AdjustmentRequest::RemoveAll => adjustments.is_empty(),
        }
    }
}

/// Returns what the options ask for, if they concern an adjustment.
pub(super) fn request(args: &GradeArgs) -> Result<Option<AdjustmentRequest>, CommandError> {
    let reason = shown(&args.reason.as_deref().unwrap_or_default().split_whitespace().collect::<Vec<_>>().join(" "));
    let change = match (args.adjust.as_deref().map(str::trim), args.set_score.as_deref()) {
        (None, None) => return Ok(None),
        (Some("none" | "0"), _) if reason.is_empty() => return Ok(Some(AdjustmentRequest::RemoveAll)),
        (Some("none" | "0"), _) => return Ok(Some(AdjustmentRequest::Remove(reason))),
        (Some(text), _) => text.parse().map_err(|error| {
            CommandError::usage(format!(
                "--adjust {text}: {error}. To remove all adjustments, use `--adjust none`. To set the score directly, use --set-score"
            ))
        })?,
        (None, Some(text)) => ScoreChange::Set(
            serde_json::from_str::<Points>(text)
                .map_err(|_| CommandError::usage(format!("--set-score {text}: expected points such as 5 or 2.5")))?,
        ),
    };
    if reason.is_empty() {
        return Err(CommandError::usage("an adjustment needs a --reason, which the student will read in the feedback"));
    }
    Ok(Some(AdjustmentRequest::Add(Adjustment { change, reason, original: None })))
}

/// The grade that a command adjusts.
pub(super) struct AdjustedGrade<'a> {
    pub(super) team: &'a Team,
    pub(super) max: Points,
    /// Whether the command names a submission that this student has had before.
    pub(super) repeats_hand_in: bool,
}

/// Applies the command's adjustment, if it has one, to the students that `--student` means.
pub(super) fn apply(
    args: &GradeArgs,
    accounts: &mut ClassAdjustments,
    roster: &RosterIndex,
    grade: &AdjustedGrade<'_>,
) -> Result<(), CommandError> {
    let (Some(request), Some(typed)) = (request(args)?, &args.student) else { return Ok(()) };
    let team = grade.team;
    let students = student::members_meant(team, typed.trim())?;
    // The members of a team often get the same notes.
    let mut notes = BTreeSet::new();
    let mut name = team.submission.clone();
    if let [student] = students[..]
        && team.students.len() > 1
    {
        name = shown(student.label());
        let option = format!("--student {}", quoted(&team.submission));
        notes.insert(format!("this only adjusts {name}. To adjust the whole team, use {option}"));
    }
    if let AdjustmentRequest::Remove(reason) = &request {
        let mut histories = students.iter().flat_map(|student| accounts.history_of(student, team, roster));
        if histories.all(|earlier| request.is_met_by(earlier)) {
            return Err(CommandError::usage(format!(
                "{name} has no adjustment with the reason {reason:?}; students.csv lists the reasons. To remove all \
                 adjustments, leave out --reason"
            )));
        }
    }
    for student in students {
        let history = accounts.history_of(student, team, roster);
        let mut case = StudentRequest { args, request: &request, grade, name: &name, history, notes: &mut notes };
        if let Some(decided) = case.decide()? {
            accounts.record(student, team, roster, decided);
        }
    }
    notes.iter().for_each(|note| console::say(note));
    Ok(())
}

/// A request for one student.
struct StudentRequest<'a> {
    args: &'a GradeArgs,
    request: &'a AdjustmentRequest,
    grade: &'a AdjustedGrade<'a>,
    /// What messages call the student or the team.
    name: &'a str,
    /// What the student has had, with the current adjustments last.
    history: &'a [Adjustments],
    notes: &'a mut BTreeSet<String>,
}

impl StudentRequest<'_> {
    /// Returns the student's adjustments after the command, or none if they stay.
    fn decide(&mut self) -> Result<Option<Adjustments>, CommandError> {
        if !self.args.change_decisions && self.is_repeated()? {
            return Ok(None);
        }
        self.check_range()?;
        let current = self.history.last().cloned().unwrap_or_default().for_maximum(self.grade.max);
        Ok(Some(match self.request {
            AdjustmentRequest::RemoveAll => Adjustments::default(),
            AdjustmentRequest::Remove(reason) => {
                current.iter().filter(|one| !one.has_reason(reason)).cloned().collect()
            }
            AdjustmentRequest::Add(new) => {
                for one in current.iter().filter(|one| new.replaces(one) && one.typed() != new.typed()) {
                    self.notes.insert(format!("{}: this replaces an earlier adjustment ({one})", self.name));
                }
                current.with(new.clone().for_maximum(self.grade.max))
            }
        }))
    }

    /// Refuses a score that the tests cannot give. It is probably meant for another lab, or a percentage.
    fn check_range(&self) -> Result<(), CommandError> {
        let max = self.grade.max;
        match self.request {
            AdjustmentRequest::Add(Adjustment { change: ScoreChange::Set(score), .. }) if *score > max => {
                Err(CommandError::usage(format!(
                    "the score {score} is above the maximum of {max} points; name a lower one"
                )))
            }
            _ => Ok(()),
        }
    }

    /// Returns whether the command only repeats an earlier one, perhaps from the history of a shell.
    fn is_repeated(&mut self) -> Result<bool, CommandError> {
        let (name, max) = (self.name, self.grade.max);
        let Some(index) = self.history.iter().rposition(|earlier| self.request.is_met_by(earlier)) else {
            return Ok(false);
        };
        let scaled = self.history[index].clone().for_maximum(max);
        let is_scaled = match self.request {
            AdjustmentRequest::Add(new) => scaled.like(new).is_some_and(|one| one.change != one.typed().0),
            AdjustmentRequest::Remove(_) | AdjustmentRequest::RemoveAll => false,
        };
        if index + 1 == self.history.len() {
            if is_scaled {
                self.notes.insert(format!(
                    "{name} keeps this adjustment as a share of its earlier maximum. Add {CHANGE} if you mean points of {max}."
                ));
            }
            return Ok(true);
        }
        // Any state before the adjustment meets a request to remove it, so that proves no earlier command.
        let is_of_earlier_command = self.grade.repeats_hand_in && !matches!(self.request, AdjustmentRequest::Remove(_));
        if is_of_earlier_command || is_scaled && self.args.keep_decisions {
            self.notes.insert(format!(
                "the adjustment of {name} stays as you last set it. Add {CHANGE} to apply this command anyway."
            ));
            return Ok(true);
        }
        if is_scaled {
            self.check_range()?;
            let problem = format!("{name} has had this adjustment before, when the maximum was not {max} points.");
            return Err(unclear(
                &problem,
                "To keep the current score",
                &format!("To use it as points of {max}"),
                CHANGE,
            ));
        }
        Ok(false)
    }
}
