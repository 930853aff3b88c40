//! Finds the lines behind a finding. If its evidence names none, this plays the run once more, and records what each
//! statement does. The run and its digest stay the same.

use std::sync::Arc;
use std::time::Duration;

use super::cause::causes;
use super::chain::Chain;
use super::named::is_race_in_encoder;
use super::panic::Panic;
use super::reading::Reading;
use super::replay::{History, Replayed};
use super::services::ServiceRecord;
use super::unwritten::lacks_timer;
use crate::base::Seed;
use crate::fact::Terms;
use crate::fact::internal::Fact;
use crate::lab::Test;
use crate::oracle::{Subject, properties};
use crate::runner::results::location::{Found, Location, MOST};
use crate::runner::results::piece::Piece;
use crate::runner::run::config::RunConfig;
use crate::runner::run::data::Datum;
use crate::runner::run::determinism::Pulse;
use crate::runner::run::outcome::{Finding, Outcome};
use crate::runner::run::run_result::Run;
use crate::sources::Listing;

/// Finds lines of one implementation.
#[derive(Clone, Copy)]
pub(crate) struct LineFinder<'a> {
    /// The implementation and the rules, as in the run.
    pub(crate) config: &'a RunConfig,
    /// Its files.
    pub(crate) listing: &'a Listing,
    /// Real time that one step of a play can take before the play is given up.
    pub(crate) patience: Duration,
    /// Advances with every step of a play, if another thread watches it.
    pub(crate) pulse: Option<&'a Pulse>,
}

/// Returns the warning about a value that gob has lost before a finding that can follow from this.
pub(crate) fn loss_behind<'a>(run: &'a Run, own: &Finding) -> Option<&'a Finding> {
    let is_unrelated = own.is_only_traffic() || properties(&own.rule).is_some_and(|rule| rule.is_of_go());
    // What a clerk loses cannot make Raft break a rule.
    let is_of_raft = properties(&own.rule).is_some_and(|rule| !rule.is_about(Subject::Service));
    let mut earlier = run.also.iter().filter(|loss| !(is_of_raft && loss.servers.is_empty()));
    earlier.find(|loss| !is_unrelated && loss.at <= own.at && loss.is_about(Subject::Gob))
}

/// A replay does not show the steps of a killed server, so it would find the line of another one.
fn is_after_kill(finding: &Finding) -> bool {
    finding.evidence.iter().any(|fact| matches!(fact, Fact::AppliedAfterKill { .. }))
}

impl LineFinder<'_> {
    /// Returns the locations of a run's failure, the wrong statement first.
    pub(crate) fn failure(&self, test: &Arc<Test>, seed: Seed, run: &Run) -> Vec<Location> {
        let Some(own) = run.outcome.finding() else { return vec![] };
        self.findings(test, seed, run, &[own], &|| false).remove(0).locations
    }

    /// Searches the lines of several findings of a run, with at most one replay. It ends as soon as `gives_up` returns true.
    pub(crate) fn findings(
        &self,
        test: &Arc<Test>,
        seed: Seed,
        run: &Run,
        findings: &[&Finding],
        gives_up: &dyn Fn() -> bool,
    ) -> Vec<Found> {
        let can_be_repeated = run.events > 0 && !matches!(run.outcome, Outcome::Nondeterministic(_));
        let has_sources = self.listing.names().next().is_some();
        let without_replay = |finding: &Finding| self.read(finding, test, &History::default(), None);
        // Only Go shows where the values of a panic or of a request come from.
        let is_go = self.config.factory.terms().choose(false, true);
        let needs_steps = |finding: &Finding| {
            let has_value = Panic::of(finding, &[]).is_some() || is_race_in_encoder(finding);
            let is_open = (is_go && has_value) || without_replay(finding).locations.is_empty();
            let is_open = is_open && !is_after_kill(finding);
            can_be_repeated && has_sources && finding.at.is_some() && is_open
        };
        let wanted: Vec<&Finding> = findings.iter().copied().filter(|finding| needs_steps(finding)).collect();
        let replayed =
            if wanted.is_empty() { Ok(Replayed::default()) } else { self.replay(test, seed, run, &wanted, gives_up) };
        let find = |finding: &&Finding| {
            let mut found = match (wanted.iter().position(|other| other == finding), &replayed) {
                (None, _) if is_after_kill(finding) => Found::default(),
                (None, _) if is_go && lacks_timer(finding, run) => self.unwritten(Piece::Elections, Found::default()),
                (None, _) => without_replay(finding),
                (Some(place), Ok(Replayed { histories, service })) => {
                    let found = self.read(finding, test, &histories[place], service.as_ref());
                    match self.missing_piece(finding, test, run, &histories[place]) {
                        Some(piece) => self.unwritten(piece, found),
                        None => found,
                    }
                }
                (Some(_), Err(search)) => Found { search: *search, ..without_replay(finding) },
            };
            let is_mistake = found.unwritten.is_none() && finding.severity_in(&test.info).is_error();
            if let Some(loss) = loss_behind(run, finding).filter(|_| is_mistake) {
                found.locations.splice(..0, without_replay(loss).locations);
            }
            found.locations.truncate(MOST);
            found
        };
        findings.iter().map(find).collect()
    }

    /// Returns the lines that the evidence names, or else those of the first wrong step.
    fn read(&self, finding: &Finding, test: &Test, history: &History, service: Option<&ServiceRecord>) -> Found {
        let evidence = finding.evidence.iter().filter(|fact| !fact.is_note()).cloned().collect();
        let finding = &Finding { evidence, ..finding.clone() };
        let (steps, terms) = (&history.steps, &self.config.factory.terms());
        let mut reading = Reading {
            steps,
            terms,
            listing: self.listing,
            lines: Default::default(),
            encodes_state: self.config.factory.profile().has_course_interface,
            service,
            found: vec![],
            notes: vec![],
            duty: None,
        };
        let at = finding.at.unwrap_or_default();
        if Panic::of(finding, steps).is_none() {
            reading.show_named(finding);
        }
        if reading.found.is_empty() {
            reading.of_service(finding, at);
        }
        let is_open = reading.found.is_empty() && reading.duty.is_none();
        let is_certain = is_open && of_raft(&mut reading, finding, test, history);
        Found {
            locations: reading.found,
            notes: reading.notes,
            duty: reading.duty.map(str::to_owned),
            is_certain,
            ..Found::default()
        }
    }

    /// Returns what the student has not written yet, if that explains a finding.
    fn missing_piece(&self, finding: &Finding, test: &Test, run: &Run, history: &History) -> Option<Piece> {
        // The skeleton in Rust marks what is missing with `todo!`.
        let has_skeleton = self.config.factory.terms() != Terms::Rust && run.profile.has_course_interface;
        history.activity.missing_piece(finding, run, test, self.listing).filter(|_| has_skeleton)
    }

    /// Replaces what the steps have shown. They would blame correct code for the absence of other code.
    fn unwritten(&self, piece: Piece, found: Found) -> Found {
        let locations = match piece.function() {
            Some(function) => {
                let place = self.listing.declaration("raft", function);
                let mut line = place.and_then(|place| Location::of(self.listing, &place, None, "begin here"));
                line.iter_mut().for_each(|line| line.underline(self.listing));
                line.into_iter().collect()
            }
            // A wrong step can keep finished code from running.
            None if found.is_certain && matches!(piece, Piece::Elections | Piece::Heartbeats) => return found,
            // These lines would be those of the election that has replaced the leader.
            None if piece == Piece::Heartbeats => vec![],
            None => found.locations.into_iter().map(|line| Location { is_wrong: false, ..line }).collect(),
        };
        Found { locations, unwritten: Some(piece), ..Found::default() }
    }
}

/// Adds the lines of the first wrong step, and then those at which it has become visible. Returns whether that step is
/// certainly wrong.
fn of_raft(reading: &mut Reading<'_>, finding: &Finding, test: &Test, history: &History) -> bool {
    let chain = Chain::new(&history.steps, finding, test.servers, reading.terms);
    let link = history.wrong.as_ref().and_then(|_| chain.missing_link(finding));
    let panic = Panic::of(finding, &history.steps);
    let wrong = history.wrong.as_deref().unwrap_or_default();
    let at = finding.at.unwrap_or_default();
    let mut steps = match (&link, &panic) {
        (Some(link), _) => {
            let earlier = wrong.partition_point(|other| other.step.number <= link.step.number);
            causes(&wrong[..earlier], &link.uses, link.step.at)
        }
        (None, Some(panic)) => {
            let mut steps = causes(wrong, &panic.data(&chain.servers), at);
            steps.retain(|wrong| wrong.is_certain || !panic.has_ended(&wrong.step));
            steps
        }
        (None, None) => {
            let is_of_entries = [Subject::Log, Subject::Commits, Subject::Applying]
                .into_iter()
                .any(|subject| finding.is_about(subject));
            let data: Vec<Datum> =
                finding.data().into_iter().chain(is_of_entries.then_some(Datum::LeaderLogs)).collect();
            causes(wrong, &data, at)
        }
    };
    steps.extend(&link);
    if let [first, ..] = steps[..] {
        reading.notes.extend_from_slice(&first.notes);
        reading.duty = Some(first.duty);
        reading.show(first);
    }
    // The reader also needs to see where it has shown.
    if steps.len() > 1 || panic.is_some() {
        reading.found.truncate(2);
    }
    if let [first, .., last] = steps[..] {
        if first.duty != last.duty {
            reading.notes.push(format!("then, at {}, {}", last.step.end, last.notes[0]));
        }
        reading.show(last);
    }
    if let Some(panic) = &panic {
        reading.show_panic(panic, finding);
    }
    let mut data = finding.data();
    // A save is right more often than the value that it gets.
    data.sort_by_key(|datum| matches!(datum, Datum::Saved(..)));
    for datum in data {
        reading.show_origin(datum);
    }
    if steps.first().is_none_or(|first| !first.is_certain) {
        reading.show_unchecked(&finding.servers);
    }
    steps.first().is_some_and(|first| first.is_certain)
}
