//! Ends `raftlab check` with its last screen.

use crate::report::{Answer, Page, count, terminal_width};
use crate::workflow::campaign::steps::{Campaign, Finished};
use crate::workflow::output;

pub(super) fn show(campaign: &Campaign, Finished { summary, failed_build, .. }: &Finished) {
    let plan = &campaign.plan;
    // Ctrl-C during the experiment leaves the campaign complete.
    let is_interrupted = campaign.is_interrupted();
    let mut notes = Vec::new();
    if failed_build.is_none() {
        notes.extend(super::experiment::run(campaign, summary).into_iter().next());
    }
    if let remarks @ [_, ..] = summary.locations.vet() {
        notes.push(format!("`go vet` has {}, above.", count(remarks.len() as u64, "warning")));
    }
    // The comparison is only a help, so a damaged campaign is no error.
    let previous = campaign.previous.as_ref().and_then(|previous| previous.read_progress().ok());
    let can_be_found = plan.keeps_results && (plan.has_default_folder || plan.subject.sources().is_some());
    let answer = Answer {
        page: Page::new(terminal_width(), &plan.subject.listing()),
        outline: &plan.outline,
        summary,
        previous: previous.as_ref().map(|progress| &progress.summary),
        rules: plan.rules.watching,
        is_interrupted,
        notes,
        selection: &plan.selection,
        solution_options: can_be_found.then_some(&plan.solution_options),
        replay: &plan.replay,
    };
    output::say(&format!("\n{}", answer.text()));
}
