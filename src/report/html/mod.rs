//! A page about a campaign. It is a single file that needs no network and no scripts. It can link to diagrams of the
//! failures.
//!
//! | file | content |
//! |---|---|
//! | `page.html` | the page |
//! | `comparison.html` | the comparison with a baseline |
//! | `ridges.html`, `shares.html`, `changes.html` | the plots |
//! | `plot`, `changes` | positions in the plots |
//!
//! askama inserts the values and escapes all of them. No template disables this. The page also forbids browsers to
//! load anything, so evidence cannot make them do it.

mod changes;
mod plot;

use std::collections::BTreeMap;

use askama::Template;

use self::changes::Changes;
use self::plot::{Ridges, Shares};
use super::internal::Account;
use super::plain::line;
use super::row::Row;
use super::side_by_side::SideBySide;
use super::verdict::{note, rates, share_of_failures, verdict, verdicts};
use crate::base::Seed;
use crate::gate::Verdict;
use crate::runner::internal::RunResult;

/// Maximum number of failures that are shown in full.
const SHOWN: usize = 20;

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
    order_of_fixes: Vec<String>,
    rates: Option<String>,
    origin: String,
    rows: Vec<Row>,
    comparison: Option<Compared>,
    shares: Shares,
    ridges: Vec<Ridges>,
    failures: Vec<Shown>,
    /// Descriptions of rules that were broken but made no run fail.
    warnings: Vec<String>,
    /// How many of the failures are shown, if not all.
    share: Option<String>,
}

/// The comparison with a baseline.
struct Compared {
    sides: SideBySide,
    plots: Vec<Changes>,
}

/// One failure.
struct Shown {
    title: String,
    block: String,
    /// The link to its diagram, if there is one.
    diagram: Option<String>,
}

/// Returns the failures that the page shows.
pub(crate) fn shown_failures<'a>(account: &'a Account<'_>) -> Vec<&'a RunResult> {
    account.first_failures(SHOWN)
}

/// Returns the page about a campaign. `diagrams` contains links to diagrams of failed runs, by seed.
///
/// # Errors
/// If the page cannot be rendered. No input is known to cause this.
pub(crate) fn html(account: &Account<'_>, diagrams: &BTreeMap<Seed, String>) -> Result<String, askama::Error> {
    let summary = account.summary;
    let shown = shown_failures(account);
    let page = Page {
        name: account.name(),
        state: account.state(),
        verdict: verdict(summary),
        note: note(summary),
        verdicts: verdicts(summary),
        remarks: account.remarks(),
        order_of_fixes: account.order_of_fixes(),
        rates: rates(summary),
        warnings: account.warnings().collect(),
        origin: account.origin(),
        rows: summary.tests.iter().map(Row::of).collect(),
        comparison: compared(account),
        shares: Shares::of(&summary.tests),
        ridges: ridges(account),
        share: share_of_failures(shown.len(), summary.failed()),
        failures: shown.into_iter().map(|result| Shown::of(account, result, diagrams)).collect(),
    };
    page.render()
}

fn compared(account: &Account<'_>) -> Option<Compared> {
    let comparison = account.comparison?;
    Some(Compared { sides: account.side_by_side()?, plots: Changes::of(comparison) })
}

/// Returns a plot for each value whose distribution is shown.
fn ridges(account: &Account<'_>) -> Vec<Ridges> {
    let tests = &account.summary.tests;
    let elections = tests.iter().map(|test| (test.test.path(), test.reelections.counts().collect()));
    let rpcs = tests.iter().map(|test| (test.test.path(), test.rpcs_per_run.counts().collect()));
    let bytes = tests.iter().map(|test| (test.test.path(), test.bytes_per_run.counts().collect()));
    let all = [
        Ridges::of("Time without a serving leader", "ms", elections.collect()),
        Ridges::of("RPCs per run", "RPCs", rpcs.collect()),
        Ridges::of("Bytes per run", "bytes", bytes.collect()),
    ];
    all.into_iter().flatten().collect()
}

impl Shown {
    fn of(account: &Account<'_>, result: &RunResult, diagrams: &BTreeMap<Seed, String>) -> Shown {
        let rule = result.run.outcome.finding().map_or("", |finding| &finding.rule);
        Shown {
            title: format!("{}, iteration {}: {}", result.test.path(), result.iteration, line(rule)),
            block: format!("{}  view    {}\n", account.block(result), account.replay.view_of_run(result)),
            diagram: diagrams.get(&result.seed).cloned(),
        }
    }
}
