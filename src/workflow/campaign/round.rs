//! Runs that a gate plays beside its campaign. They have no traces, and are not stored.

use std::io;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::old_program::{End, play_here};
use super::plan::Plan;
use crate::report::Human;
use crate::runner::internal::{CampaignSpec, Listener, Phase, Planned, Request, RunResult, Summary, Work};
use crate::workflow::error::Failed;

/// Some runs of one test.
pub(super) struct Round<'a> {
    pub(super) plan: &'a Plan,
    pub(super) test: &'a Planned,
    pub(super) interrupted: &'a Arc<AtomicBool>,
}

impl Round<'_> {
    pub(super) fn play_new_code(&self, runs: &mut Runs<'_>) -> Result<End, Failed> {
        let spec = CampaignSpec { tests: vec![self.test.clone()], ..self.plan.campaign() };
        play_here(&self.plan.subject, self.plan, spec, true, self.interrupted, runs)
    }
}

pub(super) fn display(plan: &Plan, runs: Option<u64>) -> Human {
    let human = Human::new(runs, plan.output.progress, plan.output.quiet, false, plan.output.replay.clone());
    if plan.output.progress_lines { human.with_progress_lines() } else { human }
}

/// Shows the progress of runs, and passes their results on.
pub(super) struct Runs<'a> {
    human: &'a mut Human,
    each: &'a mut dyn FnMut(&RunResult),
    /// The iterations of a round that has not begun.
    iterations: Option<RangeInclusive<u64>>,
    /// What that round has cost.
    pub(super) work: Work,
}

impl<'a> Runs<'a> {
    /// For the runs of a whole campaign.
    pub(super) fn all(human: &'a mut Human, each: &'a mut dyn FnMut(&RunResult)) -> Runs<'a> {
        Runs { human, each, iterations: None, work: 0 }
    }

    pub(super) fn of_round(
        iterations: RangeInclusive<u64>,
        human: &'a mut Human,
        each: &'a mut dyn FnMut(&RunResult),
    ) -> Runs<'a> {
        Runs { iterations: Some(iterations), ..Runs::all(human, each) }
    }
}

impl Listener for Runs<'_> {
    fn begins(&mut self, phase: Phase, _: &Summary) -> bool {
        phase == Phase::OF_GATE
    }

    fn request(&mut self, _: &Summary, spent: Work) -> Option<Request> {
        self.work = spent;
        Some(Request::Play(self.iterations.take()?.map(|iteration| (0, iteration)).collect()))
    }

    fn run_finished(&mut self, result: &RunResult, _: &Summary) {
        (self.each)(result);
        self.human.count_run(result);
    }

    fn trace_failed(&mut self, _: &io::Error) {}

    fn tick(&mut self) {
        self.human.tick();
    }
}
