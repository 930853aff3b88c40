//! Compares the steps of a run while it is played, so that a mistake is found before it has a symptom.

use std::cell::RefCell;
use std::rc::Rc;

use super::cause::causes;
use super::compare::Comparison;
use super::record::Recorder;
use super::wrong_step::WrongStep;
use crate::base::{Instant, ServerId};
use crate::fact::internal::Fact;
use crate::lab::Test;
use crate::oracle::{RuleSet, Stage, WRONG_STEP};
use crate::runner::internal::{Finding, RunConfig, StepWatch};
use crate::trace::internal::{Event, Sink};

struct Watch {
    recorder: Recorder,
    comparison: Comparison,
    stage: Stage,
    turned_off: RuleSet,
}

pub(crate) fn step_watch(test: &Test, config: &RunConfig) -> Rc<RefCell<dyn StepWatch>> {
    let servers: Vec<ServerId> = (0..test.servers).map(ServerId::new).collect();
    Rc::new(RefCell::new(Watch {
        recorder: Recorder::new(Instant::from_micros(u64::MAX)),
        comparison: Comparison::new(&servers, config.factory.terms(), false),
        stage: test.info.stage(),
        turned_off: config.rules.watching.turned_off(),
    }))
}

impl Sink for Watch {
    fn wants_acts(&self) -> bool {
        true
    }

    fn event(&mut self, at: Instant, event: &Event<'_>) {
        self.recorder.event(at, event);
        for step in self.recorder.ended.drain(..) {
            self.comparison.add(&step);
        }
    }
}

impl StepWatch for Watch {
    fn finish(&mut self, reported: &[&Finding]) -> Option<Finding> {
        let wrong = self.comparison.finish();
        let first = first_unreported(&wrong, reported, self.stage, self.turned_off)?;
        let row = first.duty.row();
        let evidence = vec![
            Fact::MissedDuty { duty: first.duty.name().to_owned(), step: first.sentence.clone() },
            Fact::DutyDemands { demand: row.demand.to_owned(), source: row.source.to_owned() },
        ];
        let servers = vec![first.step.server.server];
        Some(Finding { at: Some(first.step.end), servers, ..Finding::new(WRONG_STEP, evidence) })
    }

    fn occasions(&self) -> Vec<String> {
        self.comparison.occasions.lines(self.stage)
    }
}

/// Returns the first step that deserves a warning of its own in a test of this part.
pub(super) fn first_unreported<'a>(
    wrong: &'a [WrongStep],
    reported: &[&Finding],
    stage: Stage,
    turned_off: RuleSet,
) -> Option<&'a WrongStep> {
    for (place, step) in wrong.iter().enumerate() {
        let row = step.duty.row();
        if !step.is_certain || row.warns_from.is_none_or(|first_part| stage < first_part) {
            continue;
        }
        // The user does not want to hear of this, or already does.
        let has_rule = |rule: &&str| turned_off.has(rule) || reported.iter().any(|finding| finding.rule == *rule);
        let is_seen = reported
            .iter()
            .flat_map(|finding| finding.data())
            .any(|datum| !datum.is_local() && step.spoils.iter().any(|spoiled| spoiled.overlaps(datum)));
        // Correct code takes wrong steps with wrong data.
        let is_consequence = causes(&wrong[..place], &step.uses, step.step.at).iter().any(|cause| cause.is_certain);
        if !row.rules.iter().any(has_rule) && !is_seen && !is_consequence {
            return Some(step);
        }
    }
    None
}
