//! The beginning of `raftlab check`: are the problems of the last one still there?

use crate::report::{count, terminal_width, wrap};
use crate::workflow::campaign::plan::Plan;
use crate::workflow::campaign::revisit::{Revisit, SECONDS};

pub(super) fn announcement(revisit: &Revisit, plan: &Plan) -> String {
    let problems = count(revisit.waiting() as u64, "earlier problem");
    let text = if plan.schedule.going_back.is_some_and(|how| how.only_confirms) {
        format!("Going back to {problems}; Ctrl-C keeps the runs so far")
    } else {
        format!("Going back to {problems} first, for up to about {SECONDS} s of CPU time")
    };
    wrap(&text, terminal_width(), 2)
}
