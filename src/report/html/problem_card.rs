//! One mistake on the page about a campaign.

use crate::analysis::diagnosis::Location;
use crate::report::ReportInput;
use crate::report::headline::headline;
use crate::report::plain::{clipped, line};
use crate::report::problems::describe;
use crate::report::units::count;

/// Maximum number of facts above the full description, and of characters in a sentence.
const FACTS: usize = 8;
const SENTENCE_MAX: usize = 400;

pub(super) struct ProblemCard {
    /// The sentence with which the report in the terminal begins.
    pub(super) heading: String,
    pub(super) is_warning: bool,
    /// What it does to the tests, as in the terminal.
    pub(super) effect: String,
    /// Such as `3 of 20 runs of 2B/backup`.
    pub(super) frequency: String,
    pub(super) location: Option<Location>,
    /// The values of the wrong step, and the first of the evidence.
    pub(super) sentences: Vec<String>,
    /// The full description.
    pub(super) block: String,
    /// The link to its diagram. A run without a trace has none.
    pub(super) diagram: Option<String>,
    /// The command that draws its run.
    pub(super) view: String,
}

impl ProblemCard {
    pub(super) fn of(account: &ReportInput<'_>, place: usize, block: String, diagram: Option<String>) -> ProblemCard {
        let description = describe(&account.verdict.problems, place, account.summary);
        let (result, finding, diagnosis) = (description.result, description.finding, description.diagnosis);
        let next = diagnosis.unwritten.map(|piece| format!("Next: {}", piece.task()));
        let why = next.into_iter().chain(diagnosis.details().map(|text| text.trim().to_owned()));
        let frequency = description
            .frequency
            .map(|seen| format!("{} of {} of {}", seen.runs, count(seen.played, "run"), seen.tests));
        // A note says how far to trust the finding, so it is never left out.
        let (notes, facts): (Vec<_>, Vec<_>) = diagnosis.shown_facts(finding).partition(|fact| fact.is_note());
        let seen = facts.into_iter().take(FACTS).chain(notes).map(|fact| fact.text(&result.wording.terms));
        ProblemCard {
            heading: shortened(&headline(finding, diagnosis, &result.wording.terms)),
            is_warning: !description.is_error,
            effect: shortened(&description.effect.unwrap_or_default()),
            frequency: shortened(&frequency.unwrap_or_default()),
            location: description.locations.into_iter().next(),
            sentences: why.chain(seen).map(|text| shortened(&text)).collect(),
            block,
            diagram,
            view: account.replay.view_of_run(result),
        }
    }
}

fn shortened(text: &str) -> String {
    line(&clipped(text, SENTENCE_MAX))
}
