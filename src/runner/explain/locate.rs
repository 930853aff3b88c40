//! Finds the lines behind a finding. If its evidence names none, this plays the run once more, and records what each
//! statement does. The run and its digest stay the same.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use super::location::{Location, MOST};
use super::reading::Reading;
use super::steps::{Step, Steps};
use super::within;
use crate::base::Seed;
use crate::fact::{Fact, Value};
use crate::lab::Test;
use crate::oracle::OF_GOB;
use crate::runner::determinism::Pulse;
use crate::runner::outcome::{Finding, Outcome};
use crate::runner::play::{Player, Run, play};
use crate::sources::Listing;

/// Finds lines of one implementation.
#[derive(Clone, Copy)]
pub struct Locator<'a> {
    /// The implementation and the rules, as in the run.
    pub player: Player,
    /// Its files.
    pub listing: &'a Listing,
    /// Real time after which a play is given up.
    pub patience: Duration,
    /// Advances with every step of a play, if another thread watches it.
    pub pulse: Option<&'a Pulse>,
}

/// Returns the finding that leads to the line of a run's failure. A value that gob loses comes before any rule about Raft.
pub fn finding_behind(run: &Run) -> Option<&Finding> {
    let own = run.outcome.finding()?;
    let is_earlier_loss =
        |finding: &&Finding| finding.at <= own.at && OF_GOB.iter().any(|rule| rule.name == finding.rule);
    run.also.iter().find(is_earlier_loss).filter(|_| !own.is_race()).or(Some(own))
}

impl Locator<'_> {
    /// Returns the locations of a run's failure, the wrong statement first.
    pub fn failure(&self, test: &Arc<Test>, seed: Seed, run: &Run) -> Vec<Location> {
        let (Some(own), Some(behind)) = (run.outcome.finding(), finding_behind(run)) else { return vec![] };
        let mut found = if behind == own { vec![] } else { self.finding(test, seed, run, behind) };
        found.extend(self.finding(test, seed, run, own));
        found.truncate(MOST);
        found
    }

    /// Returns the locations of any finding of a run, the wrong statement first.
    pub fn finding(&self, test: &Arc<Test>, seed: Seed, run: &Run, finding: &Finding) -> Vec<Location> {
        let mut reading = Reading { steps: &[], listing: self.listing, found: vec![] };
        named(&mut reading, finding);
        let can_be_repeated = run.events > 0 && !matches!(run.outcome, Outcome::Nondeterministic(_));
        let is_needed = reading.found.is_empty() && self.listing.names().next().is_some();
        let steps = (is_needed && can_be_repeated).then(|| self.steps(test, seed, run, finding)).flatten();
        if let (Some(steps), Some(at)) = (&steps, finding.at) {
            reading.steps = steps;
            if reading.safety(&finding.evidence, at).is_none() && reading.found.is_empty() {
                reading.progress(&finding.evidence, &finding.servers);
            }
        }
        reading.found.truncate(MOST);
        reading.found
    }

    fn steps(&self, test: &Arc<Test>, seed: Seed, run: &Run, finding: &Finding) -> Option<Vec<Step>> {
        let (test, player, digest, at) = (test.clone(), self.player, run.digest, finding.at?);
        let (references, pulse) = (finding.references(at), self.pulse.cloned());
        within(self.patience, move |_| {
            let steps = Rc::new(RefCell::new(Steps::until(at, references)));
            let again = play(&test, player, seed, Some(steps.clone()), pulse);
            (again.digest == digest).then(|| steps.take().finish())
        })?
    }
}

/// Adds the places that the evidence names.
fn named(reading: &mut Reading<'_>, finding: &Finding) {
    // A stall is a circumstance, and not a mistake.
    for fact in finding.evidence.iter().filter(|fact| !matches!(fact, Fact::Stalled { .. })) {
        let Some(Value::Text(place)) = fact.value("place") else { continue };
        let says = match fact {
            Fact::Panicked { message, .. } => message.lines().next().unwrap_or_default().to_owned(),
            Fact::WriteThis { .. } => "write this here".to_owned(),
            Fact::Accessed { writes, locks, .. } => {
                let holding = if locks.is_empty() { "no lock".to_owned() } else { locks.join(" and ") };
                format!("{}, holding {holding}", if *writes { "wrote it" } else { "read it" })
            }
            _ => fact.to_string(),
        };
        reading.add_place(&place, finding.at, &says);
    }
    finding.place.iter().for_each(|place| _ = reading.add_place(place, finding.at, ""));
}
