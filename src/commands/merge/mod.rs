//! `raftlab merge`: merges the slices of a campaign.

pub(crate) mod args;

use crate::analysis::diagnosis::{DiagnosedResults, Diagnoses};
use crate::analysis::verdict::{CampaignStatus, Verdict};
use crate::lang::source::Listing;
use crate::project::dirs::runs;
use crate::project::error::{CommandError, Exit, wrong};
use crate::project::options::MessageFormat;
use crate::report::console;
use crate::report::{
    JsonLinesWriter, ProblemPage, ReplayCommand, ReportEvent, Summary, SummaryResults, TerminalReporter, Verbosity,
};
use crate::runner::{MergedCampaign, StoreError};
use crate::tester::rules::RuleSet;
use args::MergeArgs;

pub(crate) fn run(args: &MergeArgs) -> Result<Exit, CommandError> {
    let merged = MergedCampaign::of(&args.folders).map_err(wrong)?;
    let mut summary = DiagnosedResults::from(merged.summary.clone());
    for slice in merged.slices.iter() {
        summary.diagnoses.extend(Diagnoses::read(&slice.folder));
    }
    if let Some(folder) = &args.out {
        merged.write(folder).map_err(wrong)?;
        summary.diagnoses.add_to(folder).map_err(|error| wrong(StoreError::at(folder, error)))?;
        // Without the note, `raftlab clean` only keeps this campaign.
        let _ = runs::note_name(folder);
    }
    let replay = ReplayCommand::of_this_program(&merged.manifest.options);
    let verdict = Verdict::of_runs(&summary);
    if args.message_format == MessageFormat::Json {
        JsonLinesWriter::new(Box::new(std::io::stdout()), replay.clone()).write_summary(&summary, &verdict);
    }
    let verbosity = Verbosity { is_quiet: args.quiet, is_verbose: args.verbose, shows_progress: false };
    let rules = merged.manifest.rule_set().unwrap_or(RuleSet::ALL);
    let results = SummaryResults { verdict: &verdict, rules, replay: &replay, time: None, traces: None, verbosity };
    // The slices can come from other machines, so `raftlab show` would not find their traces by name.
    let page = ProblemPage::new(&Listing::default()).with_trace_paths();
    TerminalReporter::new(verbosity).report(ReportEvent::Finished(&Summary::of(results, page)));
    Ok(say_what_is_wrong(&merged, verdict.status))
}

/// Reports problems with the slices. A failed run determines the exit code even if other runs are missing.
fn say_what_is_wrong(merged: &MergedCampaign, status: CampaignStatus) -> Exit {
    for contradiction in &merged.contradictions {
        let [one, other] = &contradiction.folders;
        console::error(&format!(
            "iteration {} of {} differs between {} and {}: something other than the seed influences it",
            contradiction.iteration,
            contradiction.test,
            one.display(),
            other.display()
        ));
    }
    if merged.doubled > 0 {
        console::warning(&format!("{} runs were done twice, with the same result", merged.doubled));
    }
    merged.missing.iter().for_each(|text| console::error(text));
    let whole = merged.missing.is_empty() && merged.contradictions.is_empty();
    match Exit::of(status) {
        Exit::Passed if !whole => Exit::Environment,
        exit => exit,
    }
}
