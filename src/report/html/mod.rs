//! A page about a campaign. It is a single file that needs no network and no scripts. It can link to diagrams of the
//! mistakes.
//!
//! | file | content |
//! |---|---|
//! | `page.html` | the page |
//! | `problem_card`, `mistake.html` | one mistake |
//! | `comparison.html` | the comparison with a baseline |
//! | `ridges.html`, `shares.html`, `changes.html` | the plots |
//! | `plot`, `changes` | positions in the plots |
//!
//! askama inserts the values and escapes all of them. No template disables this. The page also forbids browsers to
//! load anything, so evidence cannot make them do it.

mod changes;
mod plot;
mod problem_card;

use askama::Template;

use self::changes::ChangePlot;
use self::plot::{HistogramPlot, PassRatePlot};
use self::problem_card::ProblemCard;
use super::ReportInput;
use super::row::TestRow;
use super::side_by_side::SideBySide;
use super::totals::{note, rates, verdict, verdicts};
use crate::analysis::compare::ComparisonVerdict;
use crate::analysis::diagnosis::Problem;
use crate::sim::base::in_order;

/// The content of the page.
#[derive(Template)]
#[template(path = "page.html", config = "src/report/html/askama.toml")]
struct Page {
    name: String,
    state: &'static str,
    verdict: String,
    note: Option<String>,
    /// Separate verdicts of the tests and the rules.
    verdicts: Option<String>,
    remarks: Vec<String>,
    rates: Option<String>,
    origin: String,
    rows: Vec<TestRow>,
    comparison: Option<ComparisonSection>,
    shares: PassRatePlot,
    ridges: Vec<HistogramPlot>,
    mistakes: Vec<ProblemCard>,
    /// The number of mistakes that are not shown.
    omitted: usize,
}

/// The comparison with a baseline.
struct ComparisonSection {
    sides: SideBySide,
    plots: Vec<ChangePlot>,
}

/// Returns the mistakes that the page shows, each with its full description.
pub(crate) fn shown_problems<'a>(account: &'a ReportInput<'_>) -> Vec<(&'a Problem<'a>, String)> {
    account.problems(|_| true)
}

/// Returns the page about a campaign. `diagrams` contains links, in the order of [`shown_problems`].
///
/// # Errors
/// If the page cannot be rendered. No input is known to cause this.
pub(crate) fn html(account: &ReportInput<'_>, diagrams: &[Option<String>]) -> Result<String, askama::Error> {
    let summary = account.summary;
    let mut links = diagrams.iter().cloned();
    let shown = shown_problems(account).into_iter().enumerate();
    let mistakes: Vec<ProblemCard> =
        shown.map(|(place, (_, block))| ProblemCard::of(account, place, block, links.next().flatten())).collect();
    let page = Page {
        name: account.name(),
        state: account.state(),
        verdict: verdict(&account.verdict),
        note: note(summary),
        verdicts: verdicts(&account.verdict),
        remarks: account.remarks(),
        rates: rates(summary),
        origin: account.origin(),
        rows: summary.tests.iter().map(TestRow::of).collect(),
        comparison: compared(account),
        shares: PassRatePlot::of(&summary.tests),
        ridges: ridges(account),
        omitted: account.verdict.problems.len() - mistakes.len(),
        mistakes,
    };
    Ok(in_order(&page.render()?).into_owned())
}

fn compared(account: &ReportInput<'_>) -> Option<ComparisonSection> {
    let comparison = account.comparison?;
    Some(ComparisonSection { sides: account.side_by_side()?, plots: ChangePlot::of(comparison) })
}

/// Returns a plot for each value whose distribution is shown.
fn ridges(account: &ReportInput<'_>) -> Vec<HistogramPlot> {
    let tests = &account.summary.tests;
    let elections = tests.iter().map(|test| (test.test.path(), test.reelections.counts().collect()));
    let rpcs = tests.iter().map(|test| (test.test.path(), test.rpcs_per_run.counts().collect()));
    let bytes = tests.iter().map(|test| (test.test.path(), test.bytes_per_run.counts().collect()));
    let all = [
        HistogramPlot::of("Time without a serving leader", "ms", elections.collect()),
        HistogramPlot::of("RPCs per run", "RPCs", rpcs.collect()),
        HistogramPlot::of("Bytes per run", "bytes", bytes.collect()),
    ];
    all.into_iter().flatten().collect()
}
