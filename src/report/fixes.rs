//! Says whether a fix has worked.

use std::path::Path;

use colored::{ColoredString, Colorize as _};

use super::failure::some_of;
use super::headline::full_name;
use super::plain::line;
use super::problems::name_with_function;
use super::units::count;
use crate::fact::Terms;
use crate::memory::{Change, Changed, Repetition};
use crate::verdict::Verdict;

/// Maximum number of mistakes that a line names.
const NAMED: usize = 6;

/// The same for a line that stands for several answers of a check.
const FOLDED: usize = 3;

/// Says in brackets what an answer rests on, or why there is none.
fn reason(change: Change, test: &str) -> String {
    let text = match change {
        Change::Fixed { runs } => &format!("not in {}", count(runs, "new run")),
        Change::Unconfirmed { runs, needed } => &format!("{runs} of the {needed} new runs that confirm a fix"),
        Change::NotRepeated => &format!("a fix also needs its reported run, which `check {}` repeats", line(test)),
        Change::NotReached => "its runs ended too early",
        Change::TestChanged => "its test has changed",
        Change::Unchecked => "its rule was off, or could not read your state",
        Change::Hidden => "runs still fail in this way, perhaps for another reason",
        Change::StepRemains { line } => &format!("no run fails for it now, but line {line} still makes the mistake"),
        Change::Unchanged => "not in these runs, but the code is the same",
        Change::StillThere | Change::Back | Change::New => return String::new(),
    };
    format!(" ({text})")
}

fn label(change: Change) -> ColoredString {
    let label = match change {
        Change::Fixed { .. } => "Fixed:".green(),
        Change::Unconfirmed { .. } | Change::NotRepeated => "Not seen:".yellow(),
        Change::NotReached | Change::Unchecked | Change::TestChanged | Change::Hidden => "Not checked:".yellow(),
        Change::Unchanged | Change::StepRemains { .. } => "Still open:".yellow(),
        Change::StillThere | Change::Back | Change::New => "Still there:".red(),
    };
    label.bold()
}

/// Says what has become of an earlier problem, as soon as a check knows it.
pub(crate) fn settled_line(changed: &Changed, terms: &Terms) -> Option<String> {
    let change = changed.change?;
    Some(format!("{} {}{}", label(change), full_name(&changed.name, terms), reason(change, &changed.test)))
}

/// The same for several problems. Those with the same answer share a line, which has no room for reasons.
pub(crate) fn folded_lines(all: &[Changed], terms: &Terms) -> Vec<String> {
    let mut groups: Vec<(ColoredString, Vec<&Changed>)> = Vec::new();
    for changed in all {
        let Some(own) = changed.change.map(label) else { continue };
        match groups.iter_mut().find(|(label, _)| *label == own) {
            Some((_, group)) => group.push(changed),
            None => groups.push((own, vec![changed])),
        }
    }
    let line = |(label, group): (ColoredString, Vec<&Changed>)| match group[..] {
        [single] => settled_line(single, terms),
        _ => Some(format!("{label} {}", names(&group, terms))),
    };
    groups.into_iter().filter_map(line).collect()
}

/// Says what has become of a run that has shown a problem. That is not the reported one if the check lacks its test.
pub(crate) fn repetition_line(changed: &Changed, repetition: Repetition, terms: &Terms) -> String {
    let (label, reason) = match repetition {
        Repetition::Passes => ("Passes now:".green(), "a run that had it; more runs must confirm a fix"),
        Repetition::FailsAlike => ("Fails again:".red(), "a run that had it"),
        Repetition::FailsOtherwise => ("Fails differently:".yellow(), "a run that had it now has another error"),
        Repetition::EndsEarly => ("Unclear:".yellow(), "a run that had it now fails, perhaps before that point"),
    };
    format!("{} {} ({reason})", label.bold(), full_name(&changed.name, terms))
}

/// Names the problems whose reported runs lack them, as they did in an earlier check.
pub(crate) fn still_passing_line(all: &[Changed], terms: &Terms) -> Option<String> {
    let names = names(&Vec::from_iter(all), terms);
    (!all.is_empty()).then(|| format!("{} {names}", "Not back:".green().bold()))
}

fn names(problems: &[&Changed], terms: &Terms) -> String {
    let mut names: Vec<String> = problems.iter().take(FOLDED).map(|one| full_name(&one.name, terms)).collect();
    if problems.len() > FOLDED {
        names.push(format!("and {} more", problems.len() - FOLDED));
    }
    names.join("; ")
}

/// Lists the changes since the campaign in `folder`, if that still exists. Returns an empty text if there are none.
pub(crate) fn fixes_text(folder: Option<&Path>, verdict: &Verdict<'_>) -> String {
    let mut rows = [
        ("gone".green(), vec![]),
        ("not seen".normal(), vec![]),
        ("not checked".normal(), vec![]),
        ("still open".yellow(), vec![]),
        ("still there".yellow(), vec![]),
        ("new".red(), vec![]),
    ];
    for Changed { name, change, test, .. } in verdict.all_changes() {
        let Some(change) = *change else { continue };
        let (row, reason) = match change {
            Change::Fixed { runs } => (0, format!(" (95 % confidence after {})", count(runs, "run"))),
            Change::Unconfirmed { .. } | Change::NotRepeated => (1, reason(change, test)),
            Change::NotReached | Change::Unchecked | Change::TestChanged | Change::Hidden => (2, reason(change, test)),
            Change::Unchanged | Change::StepRemains { .. } => (3, reason(change, test)),
            Change::StillThere | Change::Back => (4, String::new()),
            Change::New => (5, String::new()),
        };
        rows[row].1.push(line(&name_with_function(&name.finding, &name.diagnosis)) + &reason);
    }
    let filled = rows.into_iter().filter(|(_, names)| !names.is_empty());
    let lines: String = filled.map(|(label, names)| format!("  {label}: {}\n", some_of(names, NAMED))).collect();
    let since = folder.map_or_else(|| "the last command".to_owned(), |folder| folder.display().to_string());
    if lines.is_empty() { lines } else { format!("since {since}:\n{lines}") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::memory::Name;
    use crate::runner::internal::{Diagnosis, Finding};

    fn changed(change: Change) -> Changed {
        let name = Name::new(Finding::new("heartbeat rate", vec![]), Diagnosis::UNKNOWN);
        Changed { name, change: Some(change), is_edited: false, has_passed_before: true, test: "3A/a".to_owned() }
    }

    #[test]
    fn equal_answers_share_a_line_and_a_single_one_keeps_its_reason() {
        let mut all = vec![changed(Change::Unconfirmed { runs: 1, needed: 9 }); FOLDED + 2];
        all.insert(1, changed(Change::Fixed { runs: 7 }));
        let lines = Vec::from_iter(folded_lines(&all, &Terms::Rust).iter().map(strip_ansi_escapes::strip_str));
        let names = ["too many heartbeats"; FOLDED].join("; ");
        let fixed = "Fixed: too many heartbeats (not in 7 new runs)";
        assert_eq!(lines, [&format!("Not seen: {names}; and 2 more"), fixed]);
        let still_passing = still_passing_line(&all[..FOLDED], &Terms::Rust).map(strip_ansi_escapes::strip_str);
        assert_eq!(still_passing, Some(format!("Not back: {names}")));
        assert_eq!(still_passing_line(&[], &Terms::Rust), None);
    }
}
