//! Draws the mistakes of a page about a campaign, in a folder beside the page.

use std::cell::RefCell;
use std::fs;
use std::path::Path;
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};

use rayon::prelude::*;

use crate::analysis::diagnosis::Problem;
use crate::commands::campaign::steps::Campaign;
use crate::commands::view::stored;
use crate::lang::source::Listing;
use crate::project::dirs::outputs;
use crate::project::error::CommandError;
use crate::report::console;
use crate::report::{Diagram, DiagramData, DiagramSink, ReportInput, link, shown_problems};
use crate::runner::{FindingGroup, PlannedTest, RunConfig, run_once, write_whole};
use crate::support::managed_files;

/// Draws every problem that `page` shows. Returns the links to the diagrams, in the order of the problems.
///
/// Only a rerun shows the states of the servers. Without a `campaign` that can repeat the run, a diagram only has the
/// messages in its stored trace.
///
/// # Errors
/// If a diagram cannot be written.
pub(super) fn draw(
    page: &Path,
    account: &ReportInput<'_>,
    campaign: Option<&Campaign>,
) -> Result<Vec<Option<String>>, String> {
    let name = format!("{}-diagrams", page.file_stem().unwrap_or_default().to_string_lossy());
    let folder = page.with_file_name(&name);
    let problems = shown_problems(account);
    // Nothing can be beside a pipe.
    if problems.is_empty() || fs::metadata(page).is_ok_and(|there| !there.is_file()) {
        return Ok(vec![None; problems.len()]);
    }
    // With --verdict-only, the user has asked for no reruns.
    let reruns = campaign.filter(|campaign| !campaign.plan.schedule.verdict_only).map(Reruns::of);
    let draw_problem = |(place, (problem, block)): (usize, &(&Problem<'_>, String))| {
        let observed = reruns.as_ref().and_then(|reruns| reruns.observe(problem.lead()));
        let Some(data) = observed.or_else(|| stored_trace(problem.lead())) else { return Ok(None) };
        let diagram = Diagram::of_problem(problem, block, account.replay, data);
        // One run can show several problems.
        let file = format!("{}-{}.html", diagram.name(), place + 1);
        let written = write(&folder, &file, &diagram.html());
        written.map_err(|error| format!("cannot write the diagram {}: {error}", folder.join(&file).display()))?;
        Ok(Some(link(&format!("{name}/{file}"))))
    };
    problems.par_iter().enumerate().map(draw_problem).collect()
}

/// Repeats runs of a campaign that has just ended.
struct Reruns<'a> {
    tests: &'a [PlannedTest],
    config: RunConfig,
    listing: Listing,
    interrupted: &'a AtomicBool,
}

impl Reruns<'_> {
    fn of(Campaign { plan, interrupted, .. }: &Campaign) -> Reruns<'_> {
        Reruns { tests: &plan.selection.tests, config: plan.config(), listing: plan.solution.listing(), interrupted }
    }

    /// Returns none unless the rerun is exactly the run in the report.
    fn observe(&self, FindingGroup { result, finding, .. }: &FindingGroup) -> Option<DiagramData> {
        // A run without events got stuck, and would do so again.
        if result.run.events == 0 || self.interrupted.load(Ordering::Relaxed) {
            return None;
        }
        let planned = self.tests.iter().find(|planned| planned.test.info == result.test)?;
        // Recording the statements of a storm can take a minute.
        let sink = if finding.is_request_storm() { DiagramSink::without_statements() } else { DiagramSink::default() };
        let sink = Rc::new(RefCell::new(sink));
        let run = run_once(&planned.test, &self.config, result.seed, Some(sink.clone()), None);
        (run.digest == result.run.digest).then(|| sink.take().finish(&self.listing))
    }
}

fn stored_trace(example: &FindingGroup) -> Option<DiagramData> {
    // A stored campaign may have lost its traces.
    let trace = example.result.trace.as_ref().filter(|trace| trace.exists())?;
    // The page is useful without this diagram.
    let warn = |failed: CommandError| console::warning(&format!("no diagram of a failure: {}", failed.message));
    stored(&trace.to_string_lossy()).map_err(warn).ok()
}

fn write(folder: &Path, name: &str, page: &str) -> std::io::Result<()> {
    let file = folder.join(name);
    managed_files::check_dir(folder)?;
    outputs::check_file(&file)?;
    fs::create_dir_all(folder)?;
    write_whole(&file, page.as_bytes())
}
