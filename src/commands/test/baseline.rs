//! `raftlab test` with a baseline: plays the tests, and compares them with saved results, or saves their results.

use std::path::Path;

use super::run_iterations;
use crate::analysis::compare::{
    Baseline, BaselineBuilder, BaselineError, CampaignComparison, ExampleRuns, check, compare,
};
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::recorder::{AttemptedExtent, CampaignRecorder, CommandOutcome};
use crate::commands::campaign::steps::PreparedCampaign;
use crate::commands::campaign::thresholds;
use crate::lang::source::{FunctionHashes, UsedFiles};
use crate::project::error::CommandError;
use crate::project::options::BaselineArgs;
use crate::report::console;
use crate::runner::{CampaignManifest, RuleSettings, RunResult, StoredCampaign};
use crate::tester::rules::RuleSet;

/// The name of the current campaign in messages.
pub(crate) const HERE: &str = "this campaign";

pub(crate) fn run(plan: Plan, args: &BaselineArgs) -> Result<CommandOutcome, CommandError> {
    let prepared = PreparedCampaign::new(plan)?;
    // A wrong baseline must not leave an empty folder behind.
    let thresholds = thresholds::read(args.gate.as_deref(), prepared.plan.solution.sources().as_deref())?;
    let baseline = args.baseline.as_deref().map(|path| open_for(&prepared.plan, path)).transpose()?;
    if let Some(path) = &args.save_baseline {
        make_room_for(path)?;
    }

    let (mut played, mut examples) = (BaselineBuilder::new(prepared.plan.manifest()), ExampleRuns::default());
    let mut collect = |result: &RunResult| {
        played.add_run(result);
        if args.allow_known {
            examples.add(result);
        }
    };
    let (campaign, start) = prepared.open(&mut collect)?;
    let (mut recorder, progress) = CampaignRecorder::begin(&campaign.plan, start);
    let (mut finished, lines) = run_iterations(&campaign, progress, &mut recorder, &mut collect)?;
    recorder.reporter.bar().finish_and_clear();
    let played = with_program(&played, &campaign.plan);

    let (mut comparison, mut has_same_code) = (None, false);
    if let Some((baseline, name)) = &baseline {
        if finished.summary.is_incomplete() {
            // The missing runs could be those that have become worse.
            console::warning(&format!("not compared with {name}: the campaign is incomplete"));
        } else {
            let compared = compare([baseline, &played], [name, HERE], &thresholds, args.allow_known);
            comparison = recorder.unless_failed(compared.map_err(CommandError::usage));
            has_same_code = baseline.program.has_code_of(&played.program);
        }
    }
    // The comparison decides which runs show the problems, so it comes before the search for their lines.
    if let Some(comparison) = &comparison {
        examples.mark_regressions(comparison, &mut finished.summary);
    }
    recorder.store(|results| results.set_regressions(&finished.summary));
    recorder.locate(&campaign, &mut finished.summary, lines);

    let mut outcome = recorder.conclude(campaign, finished, AttemptedExtent::Whole);
    if let Some(path) = &args.save_baseline {
        let saved = save_if_complete(played, &outcome, path);
        outcome.recorder.unless_failed(saved);
    }
    Ok(CommandOutcome { comparison, has_same_code, ..outcome })
}

/// Opens a baseline, and checks that the planned campaign can be compared with it. Also returns its name in messages.
fn open_for(plan: &Plan, path: &Path) -> Result<(Baseline, String), CommandError> {
    let (mut baseline, name) = (open(path)?, path.display().to_string());
    if has_sampled_steps(path) {
        baseline.forget_wrong_steps();
    }
    check(&baseline.manifest, &plan.manifest(), [&name, HERE]).map_err(CommandError::usage)?;
    Ok((baseline, name))
}

fn make_room_for(path: &Path) -> Result<(), CommandError> {
    if path.is_dir() {
        return Err(CommandError::usage(format!(
            "--save-baseline needs a file, but {} is a directory",
            path.display()
        )));
    }
    let folder = path.parent().unwrap_or(Path::new(""));
    std::fs::create_dir_all(folder).map_err(|error| {
        CommandError::usage(format!("--save-baseline cannot create the directory {}: {error}", folder.display()))
    })
}

/// Returns the runs of a finished campaign, with what a comparison needs to know about its program.
pub(in crate::commands) fn with_program(runs: &BaselineBuilder, plan: &Plan) -> Baseline {
    let mut played = runs.baseline().ended();
    // Otherwise, the code alone does not decide the runs.
    if plan.solution.inputs().is_some() {
        let code = plan.solution.code(&plan.selection.tests);
        played.program.functions = code.bodies;
        if plan.solution.used_files() == UsedFiles::default() {
            played.program.code = code.programs.into_values().collect();
        }
    }
    played
}

fn save_if_complete(mut played: Baseline, outcome: &CommandOutcome, path: &Path) -> Result<(), CommandError> {
    if outcome.finished.summary.is_incomplete() {
        console::warning(&format!("{} is not written: the campaign is incomplete", path.display()));
        return Ok(());
    }
    played.program.known_problems = outcome.recorder.history.known_findings();
    if played.named_functions().next().is_none() {
        played.program.functions = FunctionHashes::default();
    }
    save(&played, path)
}

fn save(played: &Baseline, path: &Path) -> Result<(), CommandError> {
    played.write(path).map_err(|error| CommandError::environment(format!("cannot save the baseline: {error}")))?;
    let known = Vec::from_iter(played.program.known_problems.iter().map(String::as_str));
    if !known.is_empty() {
        console::note(&format!(
            "the baseline also records the known problems from your problem history: {}",
            known.join(", ")
        ));
    }
    let failed = played.failed();
    if failed > 0 {
        console::warning(&format!(
            "{failed} runs of the baseline failed: with --allow-known, these failures will not count as regressions"
        ));
    }
    Ok(())
}

/// Compares two finished campaigns. `names` are their names in messages. Also returns the second campaign's manifest.
pub(crate) fn compare_stored(
    paths: [&Path; 2],
    names: [&str; 2],
    thresholds: Option<&Path>,
    allows_known: bool,
) -> Result<(CampaignComparison, CampaignManifest), CommandError> {
    let thresholds = thresholds::read(thresholds, None)?;
    let (mut baseline, mut campaign) = (open(paths[0])?, open(paths[1])?);
    let samples_differ = has_sampled_steps(paths[0]) != has_sampled_steps(paths[1]);
    if samples_differ {
        baseline.forget_wrong_steps();
        campaign.forget_wrong_steps();
    }
    let mut comparison =
        compare([&baseline, &campaign], names, &thresholds, allows_known).map_err(CommandError::usage)?;
    if samples_differ {
        comparison
            .remarks
            .push("the warning `wrong step` is not compared, because only one of the two campaigns is known to have checked for it".to_owned());
    }
    Ok((comparison, campaign.manifest))
}

/// Returns whether this is a campaign that has compared steps with Raft's duties because of its mode. A baseline never has.
fn has_sampled_steps(path: &Path) -> bool {
    let Ok(stored) = StoredCampaign::open(path) else { return false };
    let watching = stored.manifest.rule_set().unwrap_or(RuleSet::ALL);
    let strict = stored.manifest.options.iter().any(|option| option == "--strict");
    let compares_all = RuleSettings { watching, strict, ..RuleSettings::ALL }.compare_all_steps();
    !compares_all && stored.manifest.mode.unwrap_or_default().looks_for_problems()
}

/// Opens a campaign's folder or a baseline file.
fn open(path: &Path) -> Result<Baseline, CommandError> {
    Baseline::open(path).map_err(|error| match error {
        BaselineError::Io { error, .. } if error.kind() == std::io::ErrorKind::NotFound => {
            CommandError::usage(format!("there is no {}; `raftlab test --save-baseline {0}` writes it", path.display()))
        }
        BaselineError::Io { .. } => CommandError::environment(error),
        _ => CommandError::usage(error),
    })
}
