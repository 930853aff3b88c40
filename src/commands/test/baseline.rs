//! Compares the runs of `raftlab test` with saved results, or saves their results.

use std::path::Path;

use crate::analysis::compare::{
    Baseline, BaselineBuilder, BaselineError, CampaignComparison, ExampleRuns, Thresholds, check, compare,
};
use crate::commands::campaign::history::HistoryStore;
use crate::commands::campaign::plan::Plan;
use crate::commands::campaign::recorder::CampaignRecorder;
use crate::commands::campaign::thresholds;
use crate::lang::source::{FunctionHashes, UsedFiles};
use crate::project::error::CommandError;
use crate::project::options::BaselineArgs;
use crate::report::Notice;
use crate::runner::{CampaignManifest, CampaignResults, RuleSettings, RunResult, StoredCampaign};
use crate::tester::rules::RuleSet;

/// The name of the current campaign in messages.
pub(crate) const HERE: &str = "this campaign";

/// The runs of a campaign with `--baseline` or `--save-baseline`.
pub(super) struct BaselineRuns {
    args: BaselineArgs,
    thresholds: Thresholds,
    /// With its name in messages.
    baseline: Option<(Baseline, String)>,
    played: BaselineBuilder,
    examples: ExampleRuns,
}

impl BaselineRuns {
    /// Returns none without these options.
    pub(super) fn open(plan: &Plan, args: BaselineArgs) -> Result<Option<BaselineRuns>, CommandError> {
        if !args.is_used() {
            return Ok(None);
        }
        let thresholds = thresholds::read(args.gate.as_deref(), plan.solution.sources().as_deref())?;
        let baseline = args.baseline.as_deref().map(|path| open_for(plan, path)).transpose()?;
        if let Some(path) = &args.save_baseline {
            make_room_for(path)?;
        }
        let played = BaselineBuilder::new(plan.manifest());
        Ok(Some(BaselineRuns { args, thresholds, baseline, played, examples: ExampleRuns::default() }))
    }

    pub(super) fn add(&mut self, result: &RunResult) {
        self.played.add_run(result);
        if self.args.allow_known {
            self.examples.add(result);
        }
    }

    /// Marks the regressions in the results. Also returns whether both sides are known to have the same code.
    pub(super) fn compare(
        &self,
        plan: &Plan,
        results: &mut CampaignResults,
        recorder: &mut CampaignRecorder,
    ) -> Option<(CampaignComparison, bool)> {
        let (baseline, name) = self.baseline.as_ref()?;
        if results.is_incomplete() {
            // The missing runs could be those that have become worse.
            plan.reporter.notice(Notice::IncompleteComparison { baseline: name.clone() });
            return None;
        }
        let played = with_program(&self.played, plan);
        let compared = compare([baseline, &played], [name, HERE], &self.thresholds, self.args.allow_known);
        let comparison = recorder.unless_failed(plan, compared.map_err(CommandError::usage))?;
        self.examples.mark_regressions(&comparison, results);
        recorder.store(plan, |stored| stored.set_regressions(results));
        Some((comparison, baseline.program.has_code_of(&played.program)))
    }

    pub(super) fn save(
        &self,
        plan: &Plan,
        results: &CampaignResults,
        history: &HistoryStore,
    ) -> Result<(), CommandError> {
        let Some(path) = &self.args.save_baseline else { return Ok(()) };
        if results.is_incomplete() {
            plan.reporter.notice(Notice::IncompleteBaseline(path.clone()));
            return Ok(());
        }
        let mut played = with_program(&self.played, plan);
        played.program.known_problems = history.known_findings();
        if played.named_functions().next().is_none() {
            played.program.functions = FunctionHashes::default();
        }
        played.write(path).map_err(|error| CommandError::environment(format!("cannot save the baseline: {error}")))?;
        if !played.program.known_problems.is_empty() {
            plan.reporter
                .notice(Notice::BaselineHasKnownProblems(played.program.known_problems.iter().cloned().collect()));
        }
        if played.failed() > 0 {
            plan.reporter.notice(Notice::BaselineHasFailures(played.failed()));
        }
        Ok(())
    }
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
