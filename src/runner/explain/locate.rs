//! Finds the lines behind a finding. If its evidence names none, this plays the run once more, and records what each
//! statement does. The run and its digest stay the same.

use std::sync::Arc;
use std::time::Duration;

use super::reading::Reading;
use super::replay::Replayed;
use super::services::ServiceRecord;
use super::steps::Step;
use crate::base::{Instant, Seed};
use crate::fact::internal::{Fact, Value};
use crate::lab::Test;
use crate::oracle::{Subject, TIMER_RULE, properties};
use crate::runner::results::location::{Found, Location, MOST};
use crate::runner::run::config::RunConfig;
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
        let needs_steps = |finding: &Finding| {
            can_be_repeated && has_sources && finding.at.is_some() && self.read(finding, &[], None).locations.is_empty()
        };
        let wanted: Vec<&Finding> = findings.iter().copied().filter(|finding| needs_steps(finding)).collect();
        let replayed =
            if wanted.is_empty() { Ok(Replayed::default()) } else { self.replay(test, seed, run, &wanted, gives_up) };
        let find = |finding: &&Finding| {
            let mut found = match (wanted.iter().position(|other| other == finding), &replayed) {
                (None, _) => self.read(finding, &[], None),
                (Some(place), Ok(Replayed { steps, service })) => self.read(finding, &steps[place], service.as_ref()),
                (Some(_), Err(search)) => Found { search: *search, ..Found::default() },
            };
            if let Some(loss) = loss_behind(run, finding).filter(|_| finding.severity_in(&test.info).is_error()) {
                found.locations.splice(..0, self.read(loss, &[], None).locations);
            }
            found.locations.truncate(MOST);
            found
        };
        findings.iter().map(find).collect()
    }

    /// Returns the lines that the evidence names, or else those that it selects among the steps.
    fn read(&self, finding: &Finding, steps: &[Step], service: Option<&ServiceRecord>) -> Found {
        let evidence = finding.evidence.iter().filter(|fact| !fact.is_note()).cloned().collect();
        let finding = &Finding { evidence, ..finding.clone() };
        let terms = &self.config.factory.terms();
        let mut reading = Reading { steps, terms, listing: self.listing, service, found: vec![], notes: vec![] };
        named(&mut reading, finding);
        if let Some(at) = finding.at.filter(|_| reading.found.is_empty()) {
            if self.config.factory.profile().declares_steps {
                // The other searches conclude from writes that are missing, and most of a library's variables are unknown.
                reading.safety(&finding.evidence, at);
            } else {
                choose(&mut reading, finding, at);
            }
        }
        if !reading.found.is_empty() {
            return Found { locations: reading.found, notes: reading.notes, ..Found::default() };
        }
        reading.last_steps(&finding.servers);
        Found { last_steps: reading.found, notes: reading.notes, ..Found::default() }
    }
}

/// Adds the lines that a replay shows for a finding at `at`.
fn choose(reading: &mut Reading<'_>, finding: &Finding, at: Instant) {
    // No replay follows the writes to a timer, so any line would be a guess.
    if finding.rule == TIMER_RULE {
        return;
    }
    reading.hang(&finding.evidence, at);
    if !reading.found.is_empty() || reading.steps.is_empty() || reading.duty(finding) {
        return;
    }
    let is_of_service = finding.is_result_of_service();
    if (is_of_service || finding.is_about(Subject::Applying)) && reading.wrong_state(finding, at).is_some() {
        // Raft has only passed on a command that the service has changed. A wrong result still has the line that returned it.
        if is_of_service {
            finding.evidence.iter().find_map(|fact| reading.of_services(fact));
        }
        if !reading.found.is_empty() {
            return;
        }
    }
    if reading.safety(&finding.evidence, at).is_none() && reading.found.is_empty() {
        reading.progress(&finding.evidence, &finding.servers);
    }
}

/// Adds the places that the evidence names.
fn named(reading: &mut Reading<'_>, finding: &Finding) {
    // A stall is a circumstance, and not a mistake.
    let mut facts: Vec<&Fact> = finding.evidence.iter().filter(|fact| !matches!(fact, Fact::Stalled { .. })).collect();
    // In a race, the side without a lock has to change.
    facts.sort_by_key(|fact| matches!(fact, Fact::Accessed { locks, .. } if !locks.is_empty()));
    for fact in facts {
        let Some(Value::Text(place)) = fact.value("place") else { continue };
        let says = match fact {
            Fact::Panicked { message, .. } => message.lines().next().unwrap_or_default().to_owned(),
            Fact::WriteThis { .. } => "write this here".to_owned(),
            Fact::Accessed { writes, locks, .. } => {
                let holding = if locks.is_empty() { "no lock".to_owned() } else { locks.join(" and ") };
                format!("{}, holding {holding}", if *writes { "wrote it" } else { "read it" })
            }
            _ => fact.text(reading.terms),
        };
        reading.add_place(&place, finding.at, &says);
    }
    finding.place.iter().for_each(|place| _ = reading.add_place(place, finding.at, ""));
}
