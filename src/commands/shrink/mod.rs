//! `raftlab shrink`: finds the smallest scenario that fails like a run, and writes it as a test.
#![expect(clippy::disallowed_types, reason = "the search has a budget of real time, which no run sees")]

pub(crate) mod args;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use indicatif::ProgressBar;

use super::single_run::SingleRun;
use crate::analysis::shrink::{FailedSteps, ShrinkObstacle, ShrinkResult, ShrinkSettings, fails_alike, shrink, story};
use crate::api::install_logger;
use crate::commands::campaign::plan::SEED;
use crate::project::dirs::outputs;
use crate::project::error::{CommandError, Exit};
use crate::project::interrupt::stop_on_ctrl_c;
use crate::project::solution::BuiltIn;
use crate::project::workers::{WorkerKind, workers};
use crate::report::console;
use crate::report::headline::title;
use crate::report::{ShrinkOrigin, count, fewer_faults_file, quoted, scenario_file, scenario_name};
use crate::runner::{Finding, FindingGroup, RuleSettings, Run, RunConfig, run_once, write_whole};
use crate::sim::base::Seed;
use crate::support::managed_files;
use crate::tester::lab::{Edition, LabTexts, Test};
use args::ShrinkArgs;

/// A failed run.
pub(super) struct RunToShrink {
    pub(super) test: Arc<Test>,
    pub(super) config: RunConfig,
    pub(super) seed: Seed,
}

/// Where to write the test.
pub(super) enum ShrunkTestPath<'a> {
    File(&'a Path),
    /// A new file in this folder, with the name of the rule.
    Folder(&'a Path),
}

pub(crate) fn run(args: &mut ShrinkArgs, own: BuiltIn<'_>) -> Result<Exit, CommandError> {
    outputs::check(args.out.as_deref())?;
    let jobs = workers(args.jobs, WorkerKind::Heavy);
    let SingleRun { test, mut config, seed, problem, rules_of_problem, solution, .. } =
        SingleRun::find(args.test.as_deref(), &mut args.run, own, jobs)?;
    if let Some(problem) = problem.filter(|problem| problem.result.run.outcome.finding() != Some(&problem.finding)) {
        config = config.with_rules(rules_for(&problem, config.rules));
        let run = run_once(&test, &config, seed, None, None);
        // Some findings, such as a race, never end a run. A panic that this problem has caused shows it just as well.
        if let Some(other) = run.outcome.finding().filter(|other| !rules_of_problem.contains(&other.rule)) {
            return Err(CommandError::usage(format!(
                "cannot shrink this problem, because its run ends with another problem ({}); fix that first",
                title(&other.rule)
            )));
        }
    }
    solution.say_if_reference();
    install_logger();
    let interrupted = stop_on_ctrl_c()?;
    let effort = ShrinkSettings { jobs, time_budget: args.time_budget, interrupted: interrupted.clone() };
    let destination = args.out.as_deref().map_or(ShrunkTestPath::Folder(Path::new("")), ShrunkTestPath::File);
    shrink_to(&destination, &RunToShrink { test, config, seed }, &effort, args.run.solution.reference_raft)?;
    let was_interrupted = interrupted.load(Ordering::Relaxed);
    Ok(if was_interrupted { Exit::Interrupted } else { Exit::Passed })
}

/// Returns the rules with which a run ends at a problem that is not its outcome.
fn rules_for(FindingGroup { result, finding, .. }: &FindingGroup, rules: RuleSettings) -> RuleSettings {
    let others: Vec<&str> =
        result.run.findings().map(|other| other.rule.as_str()).filter(|rule| *rule != finding.rule).collect();
    RuleSettings {
        watching: rules.watching.without(&others),
        strict: !finding.severity_in(&result.test).is_error(),
        keep_going: false,
    }
}

/// Writes the smallest scenario that fails like this run.
pub(super) fn shrink_to(
    destination: &ShrunkTestPath<'_>,
    failed: &RunToShrink,
    effort: &ShrinkSettings,
    has_reference_raft: bool,
) -> Result<(), CommandError> {
    let RunToShrink { test, config, seed } = failed;
    // Without a terminal, this shows nothing.
    let progress = ProgressBar::new_spinner();
    let began = Instant::now();
    let shrunk = shrink(test.clone(), config, *seed, effort, |found, played| {
        progress.set_message(format!("{} after {}", size(found), count(played, "run")));
        progress.tick();
    });
    progress.finish_and_clear();
    let is_out_of_time = began.elapsed() >= effort.time_budget;
    let origin = |run| ShrinkOrigin { test: &test.info, seed: *seed, run, wording: config.wording() };
    let (text, summary, original, run) = match &shrunk {
        ShrinkResult::Found(found, original) => {
            (scenario_file(found, &story(found, config), &origin(original)), size(found), original, &found.run)
        }
        ShrinkResult::WithoutSteps(found, original, obstacle) => {
            console::say(&format!("the test keeps its scenario, because {}", reason(obstacle.as_ref())));
            (fewer_faults_file(found, &origin(original)), savings(test, &found.test), original, &found.run)
        }
        ShrinkResult::Passes => return Err(CommandError::usage("this run passes, so there is nothing to shrink")),
        ShrinkResult::Unfinished => {
            return Err(CommandError::environment(
                "there was not enough time to repeat the run; --time-budget can give more",
            ));
        }
    };
    let path = write(destination, run, &text)?;
    check(&path, config, run)?;
    let shown = quoted(&path.display().to_string());
    console::say(&format!("{summary}: {} events before, {} now", original.events, run.events));
    if is_out_of_time {
        let budget = effort.time_budget;
        console::say(&format!(
            "the time budget of {budget:?} ran out, so a smaller test may exist; `raftlab shrink --time-budget` gives more"
        ));
    }
    let strict = if config.rules.strict { " --strict" } else { "" };
    let raft = if has_reference_raft { " --reference-raft" } else { "" };
    console::say(&format!("written to {shown}; run it with `raftlab test {shown}{strict}{raft}`"));
    Ok(())
}

/// Describes the size of a scenario, such as `4 test steps, 3 servers, 0.8 s`.
fn size(found: &FailedSteps) -> String {
    let steps = count(found.steps.len() as u64, "test step");
    let servers = count(found.test.servers as u64, "server");
    format!("{steps}, {servers}, {:.1} s", found.run.figures.virtual_time.as_secs_f64())
}

/// Describes what a test with the original scenario leaves out, such as `rounds = 2, without crashes`.
fn savings(original: &Test, test: &Test) -> String {
    let is_smaller = |(name, value): &(&String, &u64)| original.parameters.get(*name).is_some_and(|own| own > value);
    let mut parts: Vec<String> =
        test.parameters.iter().filter(is_smaller).map(|(name, value)| format!("{name} = {value}")).collect();
    let omissions = test.omissions.clone();
    parts.extend(omissions.kinds.iter().map(|kind| format!("without {}", kind.name())));
    parts.extend(omissions.window.map(|[from, to]| format!("faults only begin from {from} to {to} ms")));
    if parts.is_empty() { "no fault was removed".to_owned() } else { parts.join(", ") }
}

/// Explains why steps have not repeated a failure.
fn reason(obstacle: Option<&ShrinkObstacle>) -> String {
    match obstacle {
        Some(ShrinkObstacle::Sharded) => "test steps cannot use its second shard controller".to_owned(),
        Some(ShrinkObstacle::Check) => "no test step can express the assertion that failed".to_owned(),
        Some(ShrinkObstacle::Unfair(step)) => {
            format!("in a smaller test, correct code might also fail the test step `{step}`")
        }
        Some(ShrinkObstacle::Other) => "no smaller test has shown the same bug".to_owned(),
        None => "there was not enough time to repeat it with test steps".to_owned(),
    }
}

/// Writes the scenario to a file.
fn write(destination: &ShrunkTestPath<'_>, run: &Run, text: &str) -> Result<PathBuf, CommandError> {
    let name = run.outcome.finding().map_or_else(String::new, |finding: &Finding| scenario_name(finding));
    let (path, written) = match destination {
        ShrunkTestPath::File(path) => (path.to_path_buf(), write_whole(path, text.as_bytes())),
        ShrunkTestPath::Folder(folder) => {
            let numbered = (2..).map(|number| folder.join(format!("{name}-{number}.toml")));
            let mut free = std::iter::once(folder.join(format!("{name}.toml"))).chain(numbered);
            let path = free.find(|path| path.symlink_metadata().is_err()).expect("numbers do not end");
            let written = managed_files::write_new(&path, text.as_bytes());
            (path, written)
        }
    };
    written.map_err(|error| CommandError::environment(format!("cannot write {}: {error}", path.display())))?;
    Ok(path)
}

/// Reads the file again, and checks that its test fails in the same way.
fn check(path: &Path, config: &RunConfig, found: &Run) -> Result<(), CommandError> {
    let lab =
        LabTexts::read(&[path], Edition::To2023).and_then(|texts| texts.lab()).map_err(CommandError::environment)?;
    let fails = lab.tests().all(|test| {
        let seed = test.info.seed_of_run(SEED, 1);
        let run = run_once(test, config, seed, None, None);
        // A run that continues can end with a more serious finding.
        let is_wanted = |other: &Finding| found.outcome.finding().is_some_and(|own| own.rule == other.rule);
        fails_alike(&run, found) || run.also.iter().any(is_wanted)
    });
    let wrong =
        || CommandError::environment(format!("{} does not fail in the same way, a bug in raftlab", path.display()));
    if fails { Ok(()) } else { Err(wrong()) }
}
