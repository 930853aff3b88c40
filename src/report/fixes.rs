//! Says whether a fix has worked. A problem is new, still there, fixed, or not confirmed yet.

use colored::Colorize as _;

use super::headline::full_name;
use super::plain::line;
use super::replay::program;
use super::units::count;
use crate::analysis::history::{ChangedProblem, ProblemChange, RerunOutcome};
use crate::analysis::verdict::Verdict;
use crate::sim::base::OrderBy as _;
use crate::sim::evidence::Vocabulary;

/// Maximum number of problems that a summary names for each answer.
const NAMED: usize = 3;

/// The best news comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum FixAnswer {
    Fixed,
    NotConfirmed,
    StillThere,
    New,
}

impl FixAnswer {
    fn line(self, name: &str, reason: &str) -> String {
        let label = match self {
            FixAnswer::Fixed => "Fixed:".green(),
            FixAnswer::NotConfirmed => "Not confirmed yet:".yellow(),
            FixAnswer::StillThere => "Still there:".red(),
            FixAnswer::New => "New:".red(),
        };
        let reason = if reason.is_empty() { String::new() } else { format!(" ({reason})") };
        format!("{} {name}{reason}", label.bold())
    }
}

/// Also returns what the answer rests on, or why there is no better one.
fn answer(change: ProblemChange, test: &str) -> (FixAnswer, String) {
    use FixAnswer::{Fixed, New, NotConfirmed, StillThere};

    let (answer, reason) = match change {
        ProblemChange::Fixed { runs } => (Fixed, &*format!("not in {}", count(runs, "new run"))),
        ProblemChange::Unconfirmed { runs, needed } => {
            (NotConfirmed, &*format!("{runs} of the {needed} new runs that confirm a fix"))
        }
        ProblemChange::NotRepeated => {
            (NotConfirmed, &*format!("the run that showed it must pass, too; `check {}` reruns it", line(test)))
        }
        ProblemChange::NotReached => (NotConfirmed, "its runs ended too early"),
        ProblemChange::TestChanged => (NotConfirmed, "its test has changed"),
        ProblemChange::Unchecked => (NotConfirmed, "its rule could check none of these runs"),
        ProblemChange::Hidden => (NotConfirmed, "runs still fail in this way, perhaps for another reason"),
        ProblemChange::NotExecuted { line, runs: 0 } => {
            (NotConfirmed, &*format!("these tests no longer reach line {line}"))
        }
        ProblemChange::NotExecuted { line, .. } => {
            (NotConfirmed, &*format!("these tests now rarely reach line {line}"))
        }
        ProblemChange::LineReported { line } => (NotConfirmed, &*format!("another report begins at line {line}")),
        ProblemChange::StepRemains { line } => {
            (StillThere, &*format!("no run fails for it now, but line {line} is still wrong"))
        }
        ProblemChange::Unchanged => (StillThere, "not seen in these runs, but the code has not changed"),
        ProblemChange::Back => (StillThere, "it had seemed fixed"),
        ProblemChange::StillThere => (StillThere, ""),
        ProblemChange::New => (New, ""),
    };
    (answer, reason.to_owned())
}

pub(super) fn answer_line(changed: &ChangedProblem, terms: &Vocabulary) -> Option<String> {
    let (answer, reason) = answer(changed.change?, &changed.test);
    Some(answer.line(&full_name(&changed.name, terms), &reason))
}

/// Gives a first answer, for which a check has only repeated the run that showed the problem.
pub(super) fn first_answer_line(changed: &ChangedProblem, rerun: RerunOutcome, terms: &Vocabulary) -> String {
    let reason = match rerun {
        RerunOutcome::FailsAlike => return FixAnswer::StillThere.line(&full_name(&changed.name, terms), ""),
        RerunOutcome::Passes => "gone from the run that showed it; more runs follow",
        RerunOutcome::HasOtherError => "gone from the run that showed it, but that run has another error",
        RerunOutcome::HasOtherCause => "its run fails in the same way, but perhaps in other code",
        RerunOutcome::EndsEarly => "another error ends its run too early",
    };
    FixAnswer::NotConfirmed.line(&full_name(&changed.name, terms), reason)
}

/// Returns the answers of a summary. Unless it `names_all`, it leaves out what the user has been told before.
pub(super) fn answer_lines(verdict: &Verdict<'_>, names_all: bool) -> Vec<String> {
    let mut changes = one_for_each_bug(verdict);
    // The student is waiting for the answers about what was just edited.
    changes.order_by_key(|changed| !changed.is_edited);
    let mut lines = Vec::new();
    for wanted in [FixAnswer::Fixed, FixAnswer::NotConfirmed, FixAnswer::StillThere, FixAnswer::New] {
        let (mut named, mut others) = (0, 0);
        for changed in &changes {
            let Some(change) = changed.change.filter(|change| answer(*change, "").0 == wanted) else { continue };
            // The summary lists this problem anyway, and the student has not tried to fix it.
            let is_first = verdict.changes.current.first().is_some_and(|first| std::ptr::eq(first, *changed));
            if change == ProblemChange::StillThere && !changed.is_edited && !is_first && !names_all {
                continue;
            }
            let is_old_news = wanted == FixAnswer::NotConfirmed && changed.is_announced;
            if !names_all && (is_old_news || named == NAMED) {
                others += 1;
                continue;
            }
            named += 1;
            lines.extend(answer_line(changed, &verdict.summary.terms));
        }
        if others > 0 {
            let name = count(others, if named > 0 { "other problem" } else { "older problem" });
            let list = format!("`{} problems` lists the open ones", program());
            lines.push(wanted.line(&name, if wanted == FixAnswer::NotConfirmed { &list } else { "" }));
        }
    }
    lines
}

/// One bug can have several entries in the history. It gets the worst of their answers, so it is only fixed once all of them are.
fn one_for_each_bug<'a>(verdict: &'a Verdict<'_>) -> Vec<&'a ChangedProblem> {
    let news = |changed: &ChangedProblem| changed.change.map(|change| answer(change, "").0);
    let mut bugs = Vec::from_iter(&verdict.changes.current);
    for changed in &verdict.changes.earlier {
        match bugs.iter().position(|bug| bug.name.is_same_bug(&changed.name)) {
            None => bugs.push(changed),
            Some(place) if place >= verdict.changes.current.len() && news(changed) > news(bugs[place]) => {
                bugs[place] = changed;
            }
            Some(_) => {}
        }
    }
    bugs
}

/// Names so many problems in one line.
pub(super) fn first_names(mut names: Vec<String>, named: usize) -> String {
    if names.len() > named {
        names.splice(named.., ["…".to_owned()]);
    }
    names.join("; ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::analysis::diagnosis::{DiagnosedResults, Diagnosis};
    use crate::analysis::history::ProblemName;
    use crate::runner::{CampaignResults, Finding};
    use crate::sim::base::Seed;
    use crate::sim::evidence::Fact;

    /// Each problem is the name of a rule, its change, and whether an earlier check has announced it.
    fn answers(problems: &[(&str, ProblemChange, bool)], names_all: bool) -> Vec<String> {
        let with_finding = |&(rule, change, is_announced)| (Finding::new(rule, vec![]), change, is_announced);
        answers_for(problems.iter().map(with_finding).collect(), names_all)
    }

    fn answers_for(problems: Vec<(Finding, ProblemChange, bool)>, names_all: bool) -> Vec<String> {
        let summary = DiagnosedResults::from(CampaignResults::new(Seed(1), std::iter::empty()));
        let mut verdict = Verdict::of_runs(&summary);
        for (finding, change, is_announced) in problems {
            let name = ProblemName::new(finding, Diagnosis::UNKNOWN);
            let (change, test) = (Some(change), String::new());
            verdict.changes.earlier.push(ChangedProblem { name, change, is_edited: false, is_announced, test });
        }
        answer_lines(&verdict, names_all).iter().map(strip_ansi_escapes::strip_str).collect()
    }

    #[test]
    fn unconfirmed_problem_is_only_named_once() {
        let race = ("data race", ProblemChange::NotReached, true);
        let lines = answers(&[race, ("heartbeat rate", ProblemChange::Fixed { runs: 7 }, true)], false);
        assert_eq!(lines[0], "Fixed: too many heartbeats (not in 7 new runs)");
        assert!(lines.len() == 2 && lines[1].starts_with("Not confirmed yet: 1 older problem ("), "{lines:?}");
        assert_eq!(answers(&[race], true), ["Not confirmed yet: a data race (its runs ended too early)"]);
    }

    #[test]
    fn one_bug_gets_one_answer() {
        let entries = [ProblemChange::Back, ProblemChange::Hidden].map(|change| ("heartbeat rate", change, false));
        assert_eq!(answers(&entries, false), ["Still there: too many heartbeats (it had seemed fixed)"]);
    }

    #[test]
    fn bug_is_only_fixed_once_all_its_entries_are() {
        let changes = [ProblemChange::Fixed { runs: 7 }, ProblemChange::NotReached];
        let lines = answers(&changes.map(|change| ("heartbeat rate", change, false)), false);
        assert_eq!(lines, ["Not confirmed yet: too many heartbeats (its runs ended too early)"]);
    }

    #[test]
    fn two_bugs_with_one_name_get_two_answers() {
        let panic = |place: &str| {
            let (who, message) = (String::new(), String::new());
            Finding::new("panic", vec![Fact::Panicked { who, restarted: false, place: place.to_owned(), message }])
        };
        let fixed = (panic("a.rs:1:1"), ProblemChange::Fixed { runs: 7 }, false);
        let lines = answers_for(vec![fixed, (panic("b.rs:9:1"), ProblemChange::Unchanged, false)], false);
        assert!(
            lines.len() == 2 && lines[0].starts_with("Fixed: ") && lines[1].starts_with("Still there: "),
            "{lines:?}"
        );
    }
}
