//! The beginning of `raftlab check`: are the problems of the last one still there?

use crate::diagnosis::{Change, Changed, Recheck};
use crate::report::{Human, count, settled_line, terminal_width, wrap};
use crate::runner::internal::{Opening, Summary, Work};
use crate::workflow::campaign::plan::Plan;
use crate::workflow::campaign::revisit::{Revisit, SECONDS, Step};

pub(super) fn announcement(revisit: &Revisit, plan: &Plan) -> String {
    let problems = count(revisit.waiting() as u64, "earlier problem");
    let text = if plan.schedule.going_back.is_some_and(|how| how.only_confirms) {
        format!("Going back to {problems}; Ctrl-C keeps the runs so far")
    } else {
        format!("Going back to {problems} first, for up to about {SECONDS} s of CPU time")
    };
    wrap(&text, terminal_width(), 2)
}

/// Returns the next runs, and shows each problem as soon as it is settled. `summary` has the diagnoses of the runs so far.
pub(super) fn next_runs(
    revisit: &mut Revisit,
    recheck: &mut Recheck,
    summary: &Summary,
    spent: Work,
    human: &Human,
) -> Opening {
    loop {
        match revisit.next(recheck, summary, spent) {
            Step::Play(test, iterations) => return Opening::Play(test, iterations),
            Step::Settled(place, Some(change)) => {
                recheck.called_fixed.extend(matches!(change, Change::Gone { .. }).then_some(place));
                let (finding, diagnosis) = recheck.problems[place].lead();
                let line = settled_line(&Changed { change, finding, diagnosis }, &summary.terms);
                human.begin(&wrap(&line, terminal_width(), 2));
            }
            Step::Settled(_, None) => {}
            Step::GoOn => return Opening::GoOn,
            Step::End => return Opening::End,
        }
    }
}
