//! Functions for baselines that several commands share.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::against::OldCode;
use super::aim::plan_stored_runs;
use super::executions::Uncounted;
use super::passes::PassRecord;
use super::plan::Plan;
use super::search::Search;
use super::started::keep_started_parts;
use crate::gate::{
    BaselineError, Collector, Comparison, Detailed, Examples, Reach, Thresholds, check, compare_detailed,
};
use crate::oracle::RuleSet;
use crate::runner::internal::{Locations, Manifest, NOT_WRITTEN, Rules, RunResult, StoredCampaign, Summary, Work};
use crate::sources::{Functions, UsedFiles};
use crate::workflow::error::Failed;
use crate::workflow::output;

/// Default file for thresholds.
const THRESHOLDS: &str = "ci/gate.toml";

/// The name of the current campaign in messages.
pub(crate) const HERE: &str = "this campaign";

/// What to compare and save after all runs have finished.
pub(crate) struct Gate {
    baseline: Option<(Detailed, String)>,
    /// The revision of `--against`, until its runs have become the baseline.
    old_code: Option<OldCode>,
    /// From then on, the search for a regression since that revision.
    search: Option<Search>,
    uncounted: Uncounted,
    /// The campaign with its further runs, once it is complete.
    new_side: Option<Detailed>,
    /// Whether both sides are known to have the same code.
    pub(crate) has_same_code: bool,
    examples: Examples,
    allows_known: bool,
    thresholds: Thresholds,
    save: Option<PathBuf>,
    played: Collector,
    /// Whether each run so far has ended at a `todo!`. None without runs, as in an empty slice.
    is_unwritten: Option<bool>,
    pub(crate) pass_record: Option<PassRecord>,
}

pub(crate) enum Opened {
    Gate(Box<Gate>),
    /// The same code has already passed, with this verdict in the last line.
    AlreadyPassed(String),
}

impl Gate {
    /// Reads the baseline and the thresholds, so that errors are reported before any run is played.
    pub(crate) fn open(plan: &mut Plan) -> Result<Opened, Failed> {
        let args = plan.output.gate.clone();
        if args.has_commit() && plan.subject.sources().is_none() {
            return Err(Failed::usage(
                "no solution found in this directory. Run `raftlab gate` inside your Rust crate or Go lab repository, or compare with saved results using `raftlab test --baseline FILE`",
            ));
        }
        let thresholds = thresholds(args.gate.as_deref())?;
        let mut baseline = None;
        if let Some(path) = &args.baseline {
            let (mut read, name) = (open(path)?, path.display().to_string());
            if has_sampled_steps(path) {
                read.forget_wrong_steps();
            }
            check(&read.baseline.manifest, &plan.manifest(), [&name, HERE]).map_err(Failed::usage)?;
            baseline = Some((read, name));
        }
        if let Some(path) = &args.save_baseline {
            if path.is_dir() {
                return Err(Failed::usage(format!(
                    "--save-baseline needs a file, but {} is a directory",
                    path.display()
                )));
            }
            let folder = path.parent().unwrap_or(Path::new(""));
            std::fs::create_dir_all(folder).map_err(|error| {
                Failed::usage(format!("--save-baseline cannot create the directory {}: {error}", folder.display()))
            })?;
        }
        let old_code = if args.has_commit() { OldCode::open(plan)? } else { None };
        let trusted = old_code.as_ref().filter(|_| plan.schedule.trusts_earlier_pass);
        let pass_record = trusted.and_then(|old| PassRecord::of(plan, old, &thresholds));
        if let Some(verdict) = pass_record.as_ref().and_then(PassRecord::earlier_verdict) {
            return Ok(Opened::AlreadyPassed(verdict));
        }
        if args.chooses_parts {
            keep_started_parts(plan, old_code.as_ref())?;
        }
        if plan.schedule.continues_aimed_runs {
            plan_stored_runs(plan);
        }
        Ok(Opened::Gate(Box::new(Gate {
            baseline,
            old_code,
            search: None,
            uncounted: Uncounted::default(),
            new_side: None,
            has_same_code: false,
            examples: Examples::default(),
            allows_known: args.allows_known(),
            thresholds,
            save: args.save_baseline.clone(),
            played: Collector::new(plan.manifest()),
            is_unwritten: None,
            pass_record,
        })))
    }

    pub(crate) fn add(&mut self, result: &RunResult) {
        self.played.add_run(result);
        if self.allows_known {
            self.examples.add(result);
        }
        if self.old_code.is_some() || self.search.is_some() {
            self.uncounted.add(result);
        }
        let ends_unwritten = result.run.outcome.finding().is_some_and(|finding| finding.rule == NOT_WRITTEN);
        self.is_unwritten = Some(self.is_unwritten.unwrap_or(true) && ends_unwritten);
    }

    /// Plays the runs of the revision of `--against`, and further ones of both sides where they differ. It does not begin for
    /// an incomplete campaign, because the missing runs could be those that have become worse.
    pub(crate) fn begin(
        &mut self,
        plan: &Plan,
        summary: &Summary,
        lines: &mut Locations,
        interrupted: &Arc<AtomicBool>,
    ) -> Result<(), Failed> {
        if summary.is_incomplete() {
            if let Some((_, name)) = self.baseline.take() {
                output::warning(&format!("not compared with {name}: the campaign is incomplete"));
            }
            return Ok(());
        }
        self.new_side = Some(self.detailed(plan));
        let Some(old) = self.old_code.take() else { return Ok(()) };
        // Go refuses an empty solution before its first run.
        if self.is_unwritten == Some(true) && !plan.subject.is_in_go() {
            output::warning(&format!(
                "not compared with {}: each run ends at code that is not written yet",
                old.revision
            ));
            return Ok(());
        }
        let Some(baseline) = old.run(plan, &self.played, interrupted)? else { return Ok(()) };
        self.has_same_code = old.has_same_code(plan);
        self.baseline = Some((baseline, old.revision.clone()));
        self.search = Some(Search::new(plan, old));
        self.settle(plan, lines, interrupted)
    }

    /// After Ctrl-C or an error, the gate has no verdict.
    fn settle(&mut self, plan: &Plan, lines: &mut Locations, interrupted: &Arc<AtomicBool>) -> Result<(), Failed> {
        let (Some(search), Some(new_side)) = (&mut self.search, &mut self.new_side) else { return Ok(()) };
        let Some((mut baseline, name)) = self.baseline.take() else { return Ok(()) };
        search.settle(plan, [&mut baseline, new_side], (&self.thresholds, &self.examples), lines, interrupted)?;
        self.baseline = Some((baseline, name)).filter(|_| !interrupted.load(Ordering::Relaxed));
        Ok(())
    }

    /// Returns for each test how many more runs the campaign should play, to test the changed code. Returns none once the gate
    /// has found a regression, or has spent its budget.
    pub(crate) fn next_round(&mut self, plan: &Plan, interrupted: &AtomicBool) -> Option<Vec<u64>> {
        if plan.schedule.verdict_only || self.search.is_none() || !self.comparison().ok()??.regressions().is_empty() {
            return None;
        }
        let search = self.search.as_mut()?;
        search.count(plan, std::mem::take(&mut self.uncounted), interrupted);
        search.next_round(plan).filter(|_| plan.schedule.aims_at_change)
    }

    /// Judges the `runs` of that round, which have cost this `work`.
    pub(crate) fn end_round(
        &mut self,
        plan: &Plan,
        (runs, work): (&[u64], &[Work]),
        lines: &mut Locations,
        interrupted: &Arc<AtomicBool>,
    ) -> Result<(), Failed> {
        self.search.as_mut().expect("it has chosen the round").add_round(runs, work);
        self.new_side.as_mut().expect("the campaign is complete").update(&self.played);
        self.settle(plan, lines, interrupted)
    }

    /// Returns what is known about the change and its runs. `reported` is the run of the first report, if the gate fails.
    pub(crate) fn take_reach(
        &mut self,
        plan: &Plan,
        reported: Option<&RunResult>,
        interrupted: &AtomicBool,
    ) -> Option<Reach> {
        let mut search = self.search.take()?;
        if let Some(result) = reported.filter(|_| !plan.schedule.verdict_only) {
            search.measure_reported_run(plan, result, interrupted);
        }
        Some(search.reach)
    }

    fn detailed(&self, plan: &Plan) -> Detailed {
        let mut played = self.played.detailed();
        played.baseline = played.baseline.ended();
        if plan.subject.is_in_go() {
            let code = plan.subject.code(&plan.selection.tests);
            played.program.functions = code.bodies;
            if plan.subject.used_files() == UsedFiles::default() {
                played.program.code = code.programs.into_values().collect();
            }
        }
        played
    }

    /// Compares the runs so far, if there is anything to compare them with.
    fn comparison(&self) -> Result<Option<Comparison>, Failed> {
        let (Some((baseline, name)), Some(played)) = (&self.baseline, &self.new_side) else { return Ok(None) };
        let compared = compare_detailed([baseline, played], [name, HERE], &self.thresholds, self.allows_known);
        compared.map(Some).map_err(Failed::usage)
    }

    /// Compares the campaign, and marks its regressions in the summary.
    pub(crate) fn compare(&mut self, summary: &mut Summary) -> Result<Option<Comparison>, Failed> {
        let (Some((baseline, name)), Some(played)) = (&self.baseline, &self.new_side) else { return Ok(None) };
        let Some(mut comparison) = self.comparison()? else { return Ok(None) };
        // A crate can also depend on other files.
        self.has_same_code &= comparison.identical() == comparison.pairs();
        if self.has_same_code {
            comparison.remarks.push(format!("{name} has the same code as yours, so both versions give the same runs"));
        }
        self.has_same_code |= baseline.program.has_code_of(&played.program);
        self.examples.mark_regressions(&comparison, summary);
        Ok(Some(comparison))
    }

    /// Saves a complete campaign if the user has asked for that. Its program has the `known` findings.
    pub(crate) fn save(&self, plan: &Plan, summary: &Summary, known: BTreeSet<String>) -> Result<(), Failed> {
        let Some(path) = &self.save else { return Ok(()) };
        if summary.is_incomplete() {
            output::warning(&format!("{} is not written: the campaign is incomplete", path.display()));
            return Ok(());
        }
        let mut played = self.detailed(plan);
        played.program.known_problems = known;
        if played.named_functions().next().is_none() {
            played.program.functions = Functions::default();
        }
        save(&played, path)
    }
}

fn save(played: &Detailed, path: &Path) -> Result<(), Failed> {
    played.write(path).map_err(|error| Failed::trouble(format!("cannot save the baseline: {error}")))?;
    let known = Vec::from_iter(played.program.known_problems.iter().map(String::as_str));
    if !known.is_empty() {
        output::note(&format!(
            "the baseline also records the known problems from your problem history: {}",
            known.join(", ")
        ));
    }
    let failed = played.baseline.failed();
    if failed > 0 {
        output::warning(&format!(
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
) -> Result<(Comparison, Manifest), Failed> {
    let thresholds = self::thresholds(thresholds)?;
    let (mut baseline, mut campaign) = (open(paths[0])?, open(paths[1])?);
    let samples_differ = has_sampled_steps(paths[0]) != has_sampled_steps(paths[1]);
    if samples_differ {
        baseline.forget_wrong_steps();
        campaign.forget_wrong_steps();
    }
    let mut comparison =
        compare_detailed([&baseline, &campaign], names, &thresholds, allows_known).map_err(Failed::usage)?;
    if samples_differ {
        comparison
            .remarks
            .push("the warning `wrong step` is not compared, because only one of the two campaigns is known to have checked for it".to_owned());
    }
    Ok((comparison, campaign.baseline.manifest))
}

/// Returns whether this is a campaign that has compared steps with Raft's duties because of its mode. A baseline never has.
fn has_sampled_steps(path: &Path) -> bool {
    let Ok(stored) = StoredCampaign::open(path) else { return false };
    let watching = stored.manifest.rule_set().unwrap_or(RuleSet::ALL);
    let strict = stored.manifest.options.iter().any(|option| option == "--strict");
    let compares_all = Rules { watching, strict, ..Rules::ALL }.compare_all_steps();
    !compares_all && stored.mode().unwrap_or_default().looks_for_problems()
}

/// Opens a campaign's folder or a baseline file.
fn open(path: &Path) -> Result<Detailed, Failed> {
    Detailed::open(path).map_err(|error| match error {
        BaselineError::Io { error, .. } if error.kind() == std::io::ErrorKind::NotFound => {
            Failed::usage(format!("there is no {}; `raftlab test --save-baseline {0}` writes it", path.display()))
        }
        BaselineError::Io { .. } => Failed::trouble(error),
        _ => Failed::usage(error),
    })
}

/// Reads the thresholds from `path`, or else from `ci/gate.toml` if it exists. Otherwise, returns the defaults.
fn thresholds(path: Option<&Path>) -> Result<Thresholds, Failed> {
    let usual = Path::new(THRESHOLDS);
    match path.or_else(|| usual.exists().then_some(usual)) {
        Some(path) => Thresholds::read(path).map_err(Failed::usage),
        None => Ok(Thresholds::default()),
    }
}
