//! Gives the student a first answer about each fix, as soon as `raftlab check` has repeated the run that showed its problem.
//! The summary has the final answers.

use crate::analysis::history::{ProblemTracker, RerunOutcome};
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::revisit::{FindingsSoFar, ProblemRerunPlan};
use crate::report::{Notice, ReportEvent};
use crate::runner::RunResult;

pub(super) struct FixAnnouncer<'a> {
    plan: &'a Plan,
    pub(super) revisit: ProblemRerunPlan,
    /// The places of the edited problems whose runs still break their rule. Another bug can be the reason.
    undiagnosed: Vec<usize>,
}

impl<'a> FixAnnouncer<'a> {
    pub(super) fn announce(plan: &'a Plan, revisit: ProblemRerunPlan) -> FixAnnouncer<'a> {
        let only_confirms = plan.schedule.going_back.is_some_and(|how| how.only_confirms);
        plan.reporter.notice(Notice::GoingBack { problems: revisit.waiting() as u64, only_confirms });
        FixAnnouncer { plan, revisit, undiagnosed: Vec::new() }
    }

    /// Says what has become of a run, if a problem was reported with it.
    pub(super) fn add_run(&mut self, tracker: &ProblemTracker, result: &RunResult) {
        for (place, rerun) in self.revisit.answers(self.plan, tracker, result) {
            let changed = tracker.changed(place);
            if rerun == RerunOutcome::FailsAlike {
                // A line for each problem that nobody has worked on would bury the answer about a fix.
                if changed.is_edited {
                    self.undiagnosed.push(place);
                }
            } else if !changed.is_announced {
                self.plan.reporter.report(ReportEvent::FirstAnswer(&changed, rerun, &result.wording.terms));
            }
        }
    }

    pub(super) fn end_reported_runs(&mut self, tracker: &mut ProblemTracker, findings: &mut FindingsSoFar<'_>) {
        let plan = self.plan;
        for place in std::mem::take(&mut self.undiagnosed) {
            let is_still_there =
                plan.reporter.explaining(|| self.revisit.is_still_there(place, plan, tracker, findings));
            let rerun = if is_still_there { RerunOutcome::FailsAlike } else { RerunOutcome::HasOtherCause };
            plan.reporter.report(ReportEvent::FirstAnswer(&tracker.changed(place), rerun, &findings.summary.terms));
        }
    }
}
