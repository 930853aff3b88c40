//! `--adjust` and `--set-score`.

use std::mem::discriminant;

use super::super::error::Failed;
use super::super::grade_options::GradeArgs;
use super::super::output;
use super::choice::{CHANGE, either, unclear};
use crate::grade::{Adjustment, Adjustments, Change, ClassFile, shown};
use crate::lab::Points;
use crate::report::{quoted, typed_program};

const KEEP: &str = "--keep-adjustments";

/// What a command does with the adjustments of `--student`. None removes them.
pub(super) type Request = Option<Adjustment>;

/// Returns what the options ask for, if they concern an adjustment.
pub(super) fn request(args: &GradeArgs) -> Result<Option<Request>, Failed> {
    let change = match (args.adjust.as_deref().map(str::trim), args.set_score.as_deref()) {
        (None, None) => return Ok(None),
        (Some("none" | "0"), _) if args.keep_adjustments => {
            return Err(Failed::usage(format!("`--adjust none` removes all adjustments, so leave out {KEEP}")));
        }
        (Some("none" | "0"), _) => return Ok(Some(None)),
        (Some(text), _) => text.parse().map_err(|error| {
            Failed::usage(format!(
                "--adjust {text}: {error}. To remove all adjustments, use `--adjust none`. To set the score directly, use --set-score"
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
    pub(super) current: Adjustments,
    /// Its score without them. That of a new hand-in is not known yet.
    pub(super) computed: Option<Points>,
    pub(super) max: Points,
    /// Whether the command names a hand-in that this student has had before.
    pub(super) repeats_hand_in: bool,
}

/// Returns the adjustments that a grade has after the command.
pub(super) fn decide(args: &GradeArgs, class: &mut ClassFile, grade: Adjusted<'_>) -> Result<Adjustments, Failed> {
    let Some(request) = request(args)? else { return Ok(grade.current) };
    // These adjustments come from an earlier release or from a merge.
    if !grade.current.is_empty() && class.history.adjustments_of(grade.name).is_empty() {
        class.history.record_adjustment(grade.name, grade.current.clone());
    }
    if !args.change_decisions
        && let Some(kept) = repeated(args, &request, class.history.adjustments_of(grade.name), &grade)?
    {
        return Ok(kept);
    }
    check_range(&request, grade.max)?;
    let decided = match request {
        Some(new) => with_new(args, new.for_maximum(grade.max), &grade)?,
        None => Adjustments::default(),
    };
    class.history.record_adjustment(grade.name, decided.clone());
    Ok(decided)
}

/// Returns the adjustments that stay if the command only repeats an earlier one, perhaps from the history of a shell.
fn repeated(
    args: &GradeArgs,
    request: &Request,
    history: &[Adjustments],
    grade: &Adjusted<'_>,
) -> Result<Option<Adjustments>, Failed> {
    let Adjusted { name, max, .. } = *grade;
    let has_it = |earlier: &Adjustments| request.as_ref().map_or(earlier.is_empty(), |new| earlier.like(new).is_some());
    let Some(index) = history.iter().rposition(has_it) else { return Ok(None) };
    let scaled = history[index].clone().for_maximum(max);
    let is_scaled = request.as_ref().and_then(|new| scaled.like(new)).is_some_and(|one| one.change != one.typed().0);
    if index + 1 == history.len() {
        if is_scaled {
            output::say(&format!(
                "{name} keeps this adjustment as a share of its earlier maximum. Add {CHANGE} if you mean points of {max}."
            ));
        } else if scaled.len() > 1 && !args.keep_adjustments {
            output::say(&format!(
                "{name} has this adjustment already, and keeps the others. Add {CHANGE} to drop those."
            ));
        }
        return Ok(Some(scaled));
    }
    if grade.repeats_hand_in || is_scaled && args.keep_decisions {
        output::say(&format!(
            "the adjustment of {name} stays as you last set it. Add {CHANGE} to apply this command anyway."
        ));
        return Ok(Some(grade.current.clone()));
    }
    if is_scaled {
        check_range(request, max)?;
        let problem = format!("{name} has had this adjustment before, when the maximum was not {max} points.");
        return Err(unclear(&problem, "To keep the current score", &format!("To use it as points of {max}"), CHANGE));
    }
    Ok(None)
}

/// Adds an adjustment, or lets it replace the current ones.
fn with_new(args: &GradeArgs, new: Adjustment, grade: &Adjusted<'_>) -> Result<Adjustments, Failed> {
    let Adjusted { name, max, .. } = *grade;
    let current = grade.current.clone().for_maximum(max);
    let others = current.iter().filter(|one| one.typed() != new.typed());
    // Only one score can be set.
    let can_stay = |one: &Adjustment| !(one.change.is_set() && new.change.is_set());
    let (kept, dropped): (Vec<&Adjustment>, _) = others.partition(|one| args.keep_adjustments && can_stay(one));
    let decided: Adjustments = kept.into_iter().chain([&new]).cloned().collect();

    if !args.change_decisions
        && let Some(problem) = surprise(&new, &dropped, [&current, &decided], grade)
    {
        return Err(either(&problem, ("To apply both", KEEP), ("To replace it", CHANGE)));
    }
    for one in dropped {
        output::say(&format!("{name}: this replaces an earlier adjustment ({one})"));
        if can_stay(one) {
            output::say(&format!("To keep both:\n    {}", command_to_add(args, name, one)));
        }
    }
    Ok(decided)
}

/// Returns the problem if the teacher probably does not expect that `new` replaces the `dropped` adjustments.
fn surprise(
    new: &Adjustment,
    dropped: &[&Adjustment],
    [current, decided]: [&Adjustments; 2],
    grade: &Adjusted<'_>,
) -> Option<String> {
    let Adjusted { name, max, computed, .. } = *grade;
    let is_penalty = matches!(new.change, Change::Subtract(_) | Change::SubtractShare(_));
    let drops_other_kind = dropped.iter().any(|one| discriminant(&one.change) != discriminant(&new.change));
    let [old_score, new_score] = [current, decided].map(|all| all.applied_to(computed.unwrap_or(max), max));
    if is_penalty && drops_other_kind && new_score > old_score {
        let rise = match computed {
            Some(_) => format!("would raise the score from {old_score} to {new_score}"),
            None => "can raise the score".to_owned(),
        };
        return Some(format!("this penalty {rise}, because it replaces the adjustment of {name} ({current})."));
    }
    let drops_set_score = !new.change.is_set() && dropped.iter().any(|one| one.change.is_set());
    drops_set_score.then(|| format!("this would erase the score of {name} that you have set by hand ({current})."))
}

fn command_to_add(args: &GradeArgs, name: &str, adjustment: &Adjustment) -> String {
    let change = match adjustment.change {
        Change::Set(score) => format!("--set-score {score}"),
        change => format!("--adjust {}", String::from(change)),
    };
    let [out, name, reason] = [&args.out.to_string_lossy(), name, &adjustment.reason].map(quoted);
    format!("{} grade --out={out} --student={name} {change} --reason={reason} {KEEP}", typed_program())
}
