//! Ends `raftlab check` with its last screen.

use crate::report::{Answer, Outline, Page, count, terminal_width};
use crate::workflow::campaign::steps::{Campaign, Finished};
use crate::workflow::output;

pub(super) fn show(campaign: &Campaign, outline: &Outline, Finished { summary, failed_build, .. }: &Finished) {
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
    let can_be_found =
        plan.storage.keeps_results && (plan.storage.has_default_folder || plan.subject.sources().is_some());
    let answer = Answer {
        page: Page::new(terminal_width(), &plan.subject.listing()),
        outline,
        summary,
        previous: previous.as_ref().map(|progress| &progress.summary),
        rules: plan.selection.rules.watching,
        is_interrupted,
        notes,
        selection: &plan.selection.arguments,
        solution_options: can_be_found.then_some(&plan.selection.solution_options),
        replay: &plan.output.replay,
    };
    output::say(&format!("\n{}", answer.text()));
}
