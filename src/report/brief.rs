//! Describes the causes of a campaign briefly: each in a few lines, which begin with the statement that has done wrong.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use colored::Colorize as _;

use super::ReplayCommand;
use super::failure::{circumstances, names, title};
use super::finding::rule_line;
use super::likely::{likely, supported};
use super::snippet::{locations_text, position};
use super::units::count;
use crate::fact::{Fact, race_in, sentences};
use crate::oracle::goroutines::DATA_RACE;
use crate::oracle::rules;
use crate::runner::{BrokenRule, Finding, Location, RunResult, Summary, finding_behind};

/// Maximum number of lines of a cause.
const LINES: usize = 15;

/// Maximum numbers of causes, races and warnings that are described, and of those of each kind that get one line.
const CAUSES: usize = 5;
const RACES: usize = 2;
const WARNINGS: usize = 4;
const LISTED: usize = 8;

/// A finding, and the others that begin at the same line.
struct Entry<'a> {
    /// Such as `VIOLATED 2C/persist1`.
    title: String,
    finding: &'a Finding,
    /// The run that shows it.
    result: &'a RunResult,
    locations: &'a [Location],
    runs: u64,
    tests: BTreeSet<usize>,
    /// The other rules, each with its number of runs.
    folded: Vec<(&'a str, u64)>,
}

impl<'a> Entry<'a> {
    fn of_rule(broken: &'a BrokenRule, title: String, summary: &'a Summary) -> Entry<'a> {
        let BrokenRule { runs, tests, first, finding, .. } = broken;
        let locations = summary.locations.of(first.seed, finding);
        Entry { title, finding, result: first, locations, runs: *runs, tests: tests.clone(), folded: vec![] }
    }

    /// Returns whether one change probably repairs both.
    fn includes(&self, other: &Entry<'_>) -> bool {
        match (self.locations.first(), other.locations.first()) {
            (Some(own), Some(other)) => own.place() == other.place(),
            (_, None) => (&self.finding.rule, &self.finding.place) == (&other.finding.rule, &other.finding.place),
            _ => false,
        }
    }

    fn fold(&mut self, other: Entry<'a>) {
        if self.finding.rule == other.finding.rule {
            self.runs += other.runs;
            self.tests.extend(other.tests);
        } else if let Some((_, runs)) = self.folded.iter_mut().find(|(rule, _)| *rule == other.finding.rule) {
            *runs += other.runs;
        } else {
            self.folded.push((&other.finding.rule, other.runs));
        }
    }

    fn share(&self, summary: &Summary) -> String {
        let (played, tests) = (count(summary.played_of(&self.tests), "run"), names(&self.tests, summary));
        format!("{} of {played} of {tests}{}", self.runs, circumstances(self.finding.circumstances.as_ref()))
    }

    fn line(&self) -> String {
        let what = match (&self.finding.evidence[..], race_in(&self.finding.evidence)) {
            ([Fact::DataRace { variable }, ..], Some([one, other])) => {
                format!("data race on {variable}: {one} and {other}")
            }
            _ => {
                self.finding.rule.clone()
                    + &self.locations.first().map(|first| format!(": {}", first.place())).unwrap_or_default()
            }
        };
        format!(
            "  {what}; {}; {} iteration {}\n",
            count(self.runs, "run"),
            self.result.test.path(),
            self.result.iteration
        )
    }

    fn block(&self, summary: &Summary, replay: &ReplayCommand) -> String {
        let Entry { title, finding, result, locations, .. } = self;
        let head = format!(
            "{title}  iteration {}, seed {}\n  {}    {}\n{}",
            result.iteration,
            result.seed,
            rule_line(finding),
            self.share(summary).dimmed(),
            locations_text(&locations[..locations.len().min(3)])
        );
        let mut tail = String::new();
        let mut add = |label: &str, text: Option<String>| {
            text.iter().for_each(|text| _ = writeln!(tail, "  {}{text}", format!("{label:8}").cyan()))
        };
        let folded: Vec<String> =
            self.folded.iter().map(|(rule, runs)| format!("{rule} in {}", count(*runs, "run"))).collect();
        add("also", (!folded.is_empty()).then(|| folded.join(", ")));
        let behind =
            finding_behind(&result.run).filter(|_| result.run.outcome.finding() == Some(finding)).unwrap_or(finding);
        // A line of the student says more than a guess among several mistakes.
        let is_needed = locations.is_empty() || likely(behind, &result.test).len() == 1;
        add(
            "hint",
            supported(behind, &result.test)
                .filter(|_| is_needed)
                .map(|mistake| format!("{} ({}); look {}", mistake.title, mistake.id, mistake.look)),
        );
        add(
            "paper",
            rules().find(|rule| rule.name == finding.rule).map(|rule| format!("{}: {}", rule.source, rule.says)),
        );
        add("trace", result.trace.as_ref().map(|trace| trace.display().to_string()));
        add("repeat", Some(replay.of(result)));
        let room = LINES.saturating_sub(head.lines().count() + tail.lines().count());
        head + &evidence(finding, locations, room) + &tail
    }
}

/// Formats as much of the evidence as fits into `room` lines. Leaves out what the locations say.
fn evidence(finding: &Finding, locations: &[Location], room: usize) -> String {
    let is_shown = |fact: &&Fact| matches!(fact, Fact::Accessed { place, encodes: false, .. } if locations.iter().take(3).any(|shown| shown.place() == *place));
    let is_said = |fact: &&Fact| locations.iter().take(3).any(|shown| shown.says == fact.to_string());
    let facts: Vec<Fact> = finding.evidence.iter().filter(|fact| !is_shown(fact) && !is_said(fact)).cloned().collect();
    let mut lines: Vec<String> =
        sentences(&facts).iter().flat_map(|sentence| sentence.lines().map(str::to_owned)).collect();
    if let Some(more) = lines.len().checked_sub(room.max(1)).filter(|more| *more > 0) {
        lines.truncate(room.max(1));
        lines.last_mut().into_iter().for_each(|last| _ = write!(last, " … and {}", count(more as u64, "more line")));
    }
    let labels = std::iter::once("seen").chain(std::iter::repeat(""));
    labels
        .zip(lines)
        .fold(String::new(), |text, (label, line)| format!("{text}  {}{line}\n", format!("{label:8}").cyan()))
}

/// Adds each entry to `all`, or folds it into one that is there.
fn gather<'a>(all: &mut Vec<Entry<'a>>, entries: impl Iterator<Item = Entry<'a>>) {
    for entry in entries {
        match all.iter_mut().find(|known| known.includes(&entry)) {
            Some(known) => known.fold(entry),
            None => all.push(entry),
        }
    }
}

/// Describes one failed run of a campaign.
pub(crate) fn cause_text(
    result: &RunResult,
    locations: &[Location],
    summary: &Summary,
    replay: &ReplayCommand,
) -> String {
    let Some(finding) = result.run.outcome.finding() else { return String::new() };
    let tests = BTreeSet::from([summary.place_of(result)]);
    Entry { title: title(result), finding, result, locations, runs: 1, tests, folded: vec![] }.block(summary, replay)
}

/// Describes the failures, then the races, and then the warnings. Returns an empty text if there are none.
pub(super) fn causes_text(summary: &Summary, replay: &ReplayCommand) -> String {
    let title_of =
        |broken: &BrokenRule, word: &str| format!("{} {}", word.to_uppercase(), broken.first.test.path()).bold();
    let failures = summary.groups().into_iter().filter(|group| group.cause.rule != DATA_RACE).filter_map(|group| {
        let (result, finding) = (&group.shortest, group.shortest.run.outcome.finding()?);
        let (title, locations) = (title(result), summary.locations.of(result.seed, finding));
        Some(Entry { title, finding, result, locations, runs: group.count, tests: group.tests.clone(), folded: vec![] })
    });
    let mut all = vec![];
    gather(&mut all, failures);
    let failed = all.len();
    let warnings = summary.broken_rules().filter(|broken| broken.failed == 0 && broken.rule != DATA_RACE);
    gather(
        &mut all,
        warnings.map(|broken| {
            Entry::of_rule(broken, title_of(broken, broken.severity.name()).yellow().to_string(), summary)
        }),
    );
    // Each pair of lines needs its own lock.
    let races: Vec<Entry<'_>> = summary
        .races()
        .into_iter()
        .map(|race| Entry::of_rule(race, title_of(race, "violated").red().to_string(), summary))
        .collect();
    let mut text = String::new();
    for (entries, described, kind) in
        [(&all[..failed], CAUSES, "cause"), (&races, RACES, "race"), (&all[failed..], WARNINGS, "warning")]
    {
        let (first, others) = entries.split_at(entries.len().min(described));
        first.iter().for_each(|entry| text += &(entry.block(summary, replay) + "\n"));
        if !others.is_empty() {
            let _ = writeln!(text, "{} (--verbose shows more):", count(others.len() as u64, &format!("other {kind}")));
            text.extend(others.iter().take(LISTED).map(Entry::line));
            text += if others.len() > LISTED { "  …\n\n" } else { "\n" };
        }
    }
    text
}

/// Describes what `go vet` has found.
pub fn vet_text(remarks: &[Location]) -> String {
    let Some((first, others)) = remarks.split_first() else { return String::new() };
    let others: String = others
        .iter()
        .flat_map(|other| ["  and     ".to_owned(), position(other), format!(": {}\n", other.says)])
        .collect();
    format!(
        "{} {}\n{}{others}\n",
        "WARNING".yellow().bold(),
        "go vet".bold(),
        locations_text(std::slice::from_ref(first))
    )
}
