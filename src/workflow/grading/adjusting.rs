//! `--adjust` and `--set-score`.

use super::super::error::Failed;
use super::super::grade_options::GradeArgs;
use super::super::output;
use super::choice::{CHANGE, unclear};
use crate::grade::{Adjustment, Change, ClassFile, shown};
use crate::lab::Points;

/// What a command does with the adjustment of `--student`. None removes it.
pub(super) type Request = Option<Adjustment>;

/// Returns what the options ask for, if they concern an adjustment.
pub(super) fn request(args: &GradeArgs) -> Result<Option<Request>, Failed> {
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
    Ok(Some(Some(Adjustment { change, reason: shown(&reason), original: None })))
}

/// Refuses a score that the tests cannot give. It is probably meant for another lab, or a percentage.
fn check_range(request: &Request, max: Points) -> Result<(), Failed> {
    match request.as_ref().map(|adjustment| adjustment.change) {
        Some(Change::Set(score)) if score > max => {
            Err(Failed::usage(format!("the score {score} is above the maximum of {max} points; name a lower one")))
        }
        _ => Ok(()),
    }
}

/// The grade that a command adjusts.
pub(super) struct Adjusted<'a> {
    pub(super) name: &'a str,
    pub(super) current: Option<Adjustment>,
    pub(super) max: Points,
    /// Whether the command names a hand-in that this student has had before.
    pub(super) repeats_hand_in: bool,
}

/// Returns the adjustment that a grade has after the command.
pub(super) fn decide(
    args: &GradeArgs,
    class: &mut ClassFile,
    grade: Adjusted<'_>,
) -> Result<Option<Adjustment>, Failed> {
    let Adjusted { name, current, max, repeats_hand_in } = grade;
    let Some(request) = request(args)? else { return Ok(current) };
    // This adjustment comes from an earlier release or from a merge.
    if current.is_some() && class.history.adjustments_of(name).is_empty() {
        class.history.record_adjustment(name, current.clone());
    }
    let history = class.history.adjustments_of(name);
    let typed = request.as_ref().map(Adjustment::typed);
    let repeated = history.iter().rposition(|earlier| earlier.as_ref().map(Adjustment::typed) == typed);
    if let Some(index) = repeated
        && !args.change_decisions
    {
        let scaled = history[index].clone().map(|earlier| earlier.for_maximum(max));
        let is_scaled = scaled.as_ref().is_some_and(|scaled| scaled.change != scaled.typed().0);
        if index + 1 == history.len() {
            if is_scaled {
                output::say(&format!(
                    "{name} keeps this adjustment as a share of its earlier maximum. Add {CHANGE} if you mean points of {max}."
                ));
            }
            return Ok(scaled);
        }
        if repeats_hand_in || is_scaled && args.keep_decisions {
            output::say(&format!("{name} keeps your later decision about the adjustment. Add {CHANGE} to undo it."));
            return Ok(current);
        }
        if is_scaled {
            check_range(&request, max)?;
            let problem = format!("{name} has had this adjustment before, when the maximum was not {max} points.");
            return Err(unclear(
                &problem,
                "To keep the current score",
                &format!("To use it as points of {max}"),
                CHANGE,
            ));
        }
    }
    check_range(&request, max)?;
    let adjustment = request.map(|adjustment| adjustment.for_maximum(max));
    class.history.record_adjustment(name, adjustment.clone());
    Ok(adjustment)
}
