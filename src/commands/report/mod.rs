//! `raftlab report`: writes reports about a finished campaign, for people and for other programs.

pub(crate) mod args;
mod drawings;

use std::fs::OpenOptions;
use std::io::Write as _;
use std::path::Path;

use crate::analysis::compare::CampaignComparison;
use crate::analysis::diagnosis::DiagnosedResults;
use crate::analysis::verdict::{Verdict, VerdictContext};
use crate::commands::campaign::steps::Campaign;
use crate::commands::test::baseline;
use crate::project::dirs::outputs;
use crate::project::error::{CommandError, Exit};
use crate::project::options::ReportOptions;
use crate::project::output;
use crate::project::output::write_one;
use crate::report::console;
use crate::report::{ReplayCommand, ReportInput, annotations, html, junit, markdown};
use crate::runner::StoredCampaign;
use args::ReportArgs;

/// The variable with the path of the step's summary on GitHub.
const STEP_SUMMARY: &str = "GITHUB_STEP_SUMMARY";

/// The exit code does not depend on the campaign's outcome, which `raftlab test` has already returned.
pub(crate) fn run(args: &ReportArgs) -> Result<Exit, CommandError> {
    outputs::check(args.reports.files())?;
    let stored = StoredCampaign::open(&args.folder).map_err(crate::project::error::wrong)?;
    let summary = DiagnosedResults::read(&stored).map_err(crate::project::error::wrong)?;
    let mut baseline = args.baseline.as_deref();
    if let Some(baseline) = baseline.take_if(|_| summary.is_incomplete()) {
        console::warning(&format!("not compared with {}: the campaign is incomplete", baseline.display()));
    }
    let comparison = baseline.map(|baseline| compare(args, baseline)).transpose()?;
    let replay = ReplayCommand::of_this_program(&stored.manifest.options);
    let (manifest, comparison) = (&stored.manifest, comparison.as_ref());
    let verdict = Verdict::new(
        &summary,
        VerdictContext { comparison, allows_known: args.allow_known, ..VerdictContext::default() },
    );
    let account = ReportInput { manifest, summary: &summary, replay: &replay, comparison, verdict };
    // This command never runs a solution, which can be a stranger's.
    Ok(if write(&args.reports, &account, None) { Exit::Passed } else { Exit::Environment })
}

fn compare(args: &ReportArgs, baseline: &Path) -> Result<CampaignComparison, CommandError> {
    let names = [&*baseline.display().to_string(), baseline::HERE];
    let (comparison, _) =
        baseline::compare_stored([baseline, &args.folder], names, args.gate.as_deref(), args.allow_known)?;
    Ok(comparison)
}

/// Writes the requested reports. Returns whether all were written. A report that cannot be written causes an error
/// message, and the others are still written. A `campaign` that has just ended repeats runs for the diagrams.
pub(super) fn write(reports: &ReportOptions, account: &ReportInput<'_>, campaign: Option<&Campaign>) -> bool {
    let junit = reports.junit.as_deref().map(|path| (path, junit(account).map_err(|error| error.to_string())));
    let markdown = reports.markdown.as_deref().map(|path| (path, Ok(markdown(account))));
    let html = reports.html.as_deref().map(|path| (path, page(path, account, campaign)));
    let files = [junit, markdown, html].into_iter().flatten().map(|(path, text)| write_one(path, text));
    let github = reports.github.then(|| [annotate(account), sum_up(account)]).into_iter().flatten();
    let failed = files.chain(github).filter_map(Result::err);
    failed.map(|message| console::error(&message)).count() == 0
}

/// Draws the mistakes, and returns the page that shows them.
fn page(path: &Path, account: &ReportInput<'_>, campaign: Option<&Campaign>) -> Result<String, String> {
    let diagrams = drawings::draw(path, account, campaign)?;
    html(account, &diagrams).map_err(|error| error.to_string())
}

/// Prints annotations to stdout.
fn annotate(account: &ReportInput<'_>) -> Result<(), String> {
    output::print(annotations(account).as_bytes()).map(drop).map_err(|failed| failed.message)
}

/// Appends the report to the step's summary, if there is one.
fn sum_up(account: &ReportInput<'_>) -> Result<(), String> {
    let Some(path) = std::env::var_os(STEP_SUMMARY).filter(|path| !path.is_empty()) else { return Ok(()) };
    let opened = OpenOptions::new().append(true).create(true).open(&path);
    let appended = opened.and_then(|mut file| file.write_all(markdown(account).as_bytes()));
    appended.map_err(|error| format!("cannot append to {STEP_SUMMARY}, {}: {error}", Path::new(&path).display()))
}
