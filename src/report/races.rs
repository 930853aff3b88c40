//! Describes the data races of a campaign for people. Each pair of lines appears once.

use std::fmt::Write as _;

use colored::Colorize as _;

use super::ReplayCommand;
use super::failure::{repeat, usual_mistakes};
use super::likely::likely;
use super::units::count;
use crate::fact::{Fact, race_in};
use crate::runner::{BrokenRule, Summary};

/// Number of races that are shown in full. One missing lock often causes dozens.
const FULL: usize = 5;

/// Returns none if there are no races.
pub(super) fn races_text(summary: &Summary, replay: &ReplayCommand) -> Option<String> {
    let (races, mut text) = (summary.races(), String::new());
    for (place, BrokenRule { runs, first, finding, .. }) in races.iter().enumerate() {
        let ([Fact::DataRace { variable }, facts @ ..], Some([one, other])) =
            (&finding.evidence[..], race_in(&finding.evidence))
        else {
            continue;
        };
        let test = first.test.path();
        if place >= FULL {
            let _ = writeln!(text, "data race on {variable}: {one} and {other}; {test} iteration {}", first.iteration);
            continue;
        }
        let who = finding.servers.first().map_or_else(|| "the clerks".to_owned(), ToString::to_string);
        let _ =
            writeln!(text, "{}  {} on {variable}, {who}", format!("VIOLATED {test}").red().bold(), finding.rule.bold());
        for fact in facts {
            let _ = writeln!(text, "  {fact}");
        }
        let seen = format!("seen in {runs} of {}", count(summary.played(), "run"));
        let mistakes = if place == 0 { usual_mistakes(&likely(finding, &first.test)) } else { String::new() };
        let _ = writeln!(text, "  {}\n{mistakes}{}", seen.dimmed(), repeat(first, replay));
    }
    (!races.is_empty()).then(|| format!("{}\n", text.trim_end()))
}
