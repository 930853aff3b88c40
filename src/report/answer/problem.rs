//! Shows one problem as a compiler does: a sentence, the line, and then as much evidence as there is room for.

use colored::Colorize as _;

use super::parts::name_of;
use crate::oracle::{Rank, rule_named};
use crate::report::ReplayCommand;
use crate::report::description::{Description, Detail};
use crate::report::headline::{headline, short_name};
use crate::report::lines::{LABEL_WIDTH, Lines, Need};
use crate::report::plain::{clipped, line};
use crate::report::problems::{MOST_LINES, describe};
use crate::report::snippet::{narrow_snippet, other_location};
use crate::report::wrap::wrap;
use crate::runner::internal::{Location, Problem, Summary, Symptom};
use crate::sources::Listing;

/// Maximum number of characters in a headline, which can quote the solution.
const LONGEST_HEADLINE: usize = 300;

/// Where a problem is shown.
pub(crate) struct Page {
    pub(super) width: usize,
    listing: Listing,
}

impl Page {
    pub(crate) fn new(width: usize, listing: &Listing) -> Page {
        Page { width, listing: listing.clone() }
    }

    /// Describes the most urgent problem of a single run, with the command that repeats it.
    pub(crate) fn first_problem(&self, summary: &Summary, replay: &ReplayCommand) -> String {
        let problems = summary.problems();
        let Some(first) = problems.first() else { return String::new() };
        self.problem(&problems, 0, summary, MOST_LINES) + &replay.of_run(&first.lead().result) + "\n"
    }

    /// Describes the problem at `place` in about so many rows.
    pub(crate) fn problem(&self, problems: &[Problem<'_>], place: usize, summary: &Summary, rows: usize) -> String {
        let (problem, description) = (&problems[place], describe(problems, place, summary));
        let kind = match problem.rank {
            _ if problem.is_unwritten() => "not written yet:".yellow(),
            Rank::Warning => "warning:".yellow(),
            _ => "error:".red(),
        };
        let headline = line(&clipped(&headline(problem, summary), LONGEST_HEADLINE));
        let mut lines = Lines::default();
        lines.add(Need::Always, &wrap(&format!("{} {}", kind.bold(), headline.bold()), self.width, 2));
        let locations: Vec<Location> =
            problem.locations().iter().map(|location| self.seen_from_here(location)).collect();
        if let Some(first) = locations.first() {
            lines.add(Need::Always, &narrow_snippet(first, self.width));
        }
        if let Some(piece) = problem.unwritten {
            lines.add(Need::Always, &wrap(&format!("Next: {}.", piece.task()), self.width, 0));
        }
        if !problem.is_unwritten() {
            lines.add_wrapped(evidence(&description, &locations), self.width, LABEL_WIDTH);
            lines.add_wrapped(meaning(problem, summary), self.width, 2);
        }
        lines.text_within(rows)
    }

    fn seen_from_here(&self, location: &Location) -> Location {
        Location {
            file: self.listing.path_from_here(&location.file).display().to_string(),
            at: None,
            ..location.clone()
        }
    }
}

fn evidence(description: &Description<'_>, locations: &[Location]) -> Lines {
    let mut lines = Lines::default();
    if let Some(found) = description.found {
        // The first note on a wrong step is the headline.
        for (place, note) in found.notes.iter().skip(usize::from(found.duty.is_some())).enumerate() {
            lines.labelled(Need::First, if place == 0 { "why" } else { "" }, Some(note.trim_start().to_owned()));
        }
    }
    for (other, need) in locations.iter().skip(1).zip([Need::First, Need::Second, Need::Third]) {
        lines.add(need, &other_location(other, &locations[0]));
    }
    description.add_evidence(&mut lines, Detail::Lines(MOST_LINES));
    lines.labelled(Need::First, "note", description.not_demanded_yet());
    lines.labelled(Need::Second, "hint", description.hint(Detail::Lines(MOST_LINES)));
    lines
}

/// Says what a problem does to the tests, and which rule it breaks.
fn meaning(problem: &Problem<'_>, summary: &Summary) -> Lines {
    let Symptom { result, finding, .. } = problem.lead();
    let (own, failed) = (summary.place_of(result), problem.failed_tests());
    let mut effect = match failed.get(&own).or(failed.first()) {
        Some(test) => format!("This fails {}", name_of(&summary.tests[*test].test)),
        None => format!("Seen in {}", name_of(&result.test)),
    };
    if short_name(problem) != headline(problem, summary) {
        effect += &format!(": {}", short_name(problem));
    }
    let tests = if failed.is_empty() { problem.runs().len() } else { failed.len() };
    if tests > 1 {
        effect += &format!(". {tests} tests have this symptom");
    }
    let mut lines = Lines::default();
    lines.add(Need::Always, &(effect + "."));
    if let Some(rule) = rule_named(&finding.rule) {
        lines.add(Need::Always, &format!("Rule: {} ({})", rule.name, result.wording.cite(rule.source)));
        lines.add(Need::Second, &format!("  {}", rule.says));
    }
    if let Some(server) = finding.servers.first().filter(|_| finding.place.is_none()) {
        let legend = format!(
            "{server}.1 is server {} until it restarts, and {server}.2 after that. Times are in seconds.",
            server.number()
        );
        lines.add(Need::Third, &legend.dimmed().to_string());
    }
    lines
}
