//! Turns the arguments of `test`, `check` or `gate` into a plan. Reports every mistake that a user can make.
#![expect(clippy::disallowed_types, reason = "folder names depend on the wall clock, which no run sees")]

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;

use regex::Regex;

use super::args::{CampaignArgs, KeptTraces, SplitArgs, StopArgs};
use crate::commands::campaign::plan::{
    CachePolicy, OutputPlan, Plan, RunBudget, SEED, SchedulePlan, StoragePlan, SummaryLayout, TestSelection, fresh_seed,
};
use crate::project::dirs::outputs;
use crate::project::dirs::runs::RUNS;
use crate::project::error::CommandError;
use crate::project::options::{BaselineArgs, MessageFormat, PartitionOption, SeedChoice, SolutionArgs, split_lists};
use crate::project::partition;
use crate::project::solution::{BuiltIn, Solution, find_solution};
use crate::project::workers::workers;
use crate::report::{Notice, PartsOutline, ReplayCommand, TerminalReporter, Verbosity, count};
use crate::runner::{
    CampaignMode, CampaignStore, KeepTraces, PlannedTest, RuleSettings, Slice, StoreError, StoredCampaign, TraceOptions,
};
use crate::sim::base::Seed;
use crate::tester::lab::{SkeletonDifferences, Test};

/// Default number of iterations of each test.
const ITERATIONS: u64 = 100;

/// The command whose steps will play the plan.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum CampaignCommand {
    Test,
    Check,
    Gate,
}

/// What a command asks for. Each one sets the options that it has, and leaves the others at their defaults.
pub(crate) struct CampaignRequest {
    pub(crate) command: CampaignCommand,
    pub(crate) campaign: CampaignArgs,
    pub(crate) split: SplitArgs,
    pub(crate) stop: StopArgs,
    pub(crate) baseline: BaselineArgs,
    pub(crate) until_failure: bool,
    pub(crate) until_new: bool,
}

impl CampaignRequest {
    pub(crate) fn new(command: CampaignCommand, campaign: CampaignArgs) -> CampaignRequest {
        let (split, stop, baseline) = Default::default();
        CampaignRequest { command, campaign, split, stop, baseline, until_failure: false, until_new: false }
    }
}

/// `own` is the implementation that this program was built with.
pub(crate) fn resolve(mut args: CampaignRequest, own: BuiltIn<'_>) -> Result<Plan, CommandError> {
    check_stdout(&args)?;
    let shown = &args.campaign.output;
    let verbosity = Verbosity {
        is_quiet: shown.quiet,
        is_verbose: shown.verbose,
        shows_progress: !shown.no_progress && !shown.quiet,
    };
    let reporter = TerminalReporter::new(verbosity);
    args.campaign.lab.take_files(&mut args.campaign.names);
    args.campaign.names = split_lists(&args.campaign.names);
    let mut solution = find_solution(&args.campaign.solution, own)?;
    let added = added_tests(&args, &*solution)?;
    let SelectedTests { tests, not_started, differences, screen } = select(&args, &added, &*solution, &reporter)?;
    check_outputs(&args, &tests)?;
    let slice = match args.split.partition {
        None => Slice::WHOLE,
        Some(PartitionOption::Given(slice)) => slice,
        Some(PartitionOption::Auto) => partition::of_engine(|name| std::env::var(name).ok())?,
    };
    let seed = match args.campaign.seed {
        None => SEED,
        Some(SeedChoice::Given(seed)) => seed,
        Some(SeedChoice::Random) => fresh_seed(),
    };
    if slice.of() > 1 && matches!(args.campaign.seed, Some(SeedChoice::Random)) {
        return Err(CommandError::usage(
            "--seed random with --partition: every slice would draw its own seed; give all slices the same number",
        ));
    }
    let iterations = iterations(&args);
    // More workers than runs would only waste threads.
    let runs = slice.count(iterations).unwrap_or(u64::MAX).saturating_mul(tests.len() as u64).max(1);
    let jobs =
        workers(args.campaign.jobs, solution.worker_for(&tests)).min(usize::try_from(runs).unwrap_or(usize::MAX));
    let arguments = selection(&args);
    let adds_x_tests = !added.is_empty() && !args.campaign.with_x_tests;
    let wider_check =
        if args.command == CampaignCommand::Test { wider_check(&args, &tests, &*solution)? } else { None };
    let solution_options =
        SolutionArgs { go_version: None, reference_raft: false, ..args.campaign.solution.clone() }.options();
    if let Some(file) = &args.campaign.coverage {
        solution.measure_coverage()?;
        file.parent().map_or(Ok(()), std::fs::create_dir_all).map_err(|error| {
            CommandError::usage(format!(
                "cannot create the directory of {}: {error}; choose another file with --coverage=FILE",
                file.display()
            ))
        })?;
    }
    if args.command == CampaignCommand::Gate && !args.campaign.verdict_only {
        solution.measure_each_run();
    }
    solution.prepare(&tests, &mut args.campaign.solution, jobs)?;
    let title = title(&tests, &args, solution.name(), (seed, slice), jobs);
    let keep = match args.campaign.traces {
        KeptTraces::All => KeepTraces::All,
        KeptTraces::Failed => KeepTraces::Failed,
        KeptTraces::None => KeepTraces::Nothing,
    };
    let rules = RuleSettings::from(args.campaign.rules);
    let options =
        [args.campaign.solution.options(), args.campaign.lab.options(), args.campaign.rules.options()].concat();
    let folder = args.campaign.out.clone().unwrap_or_else(|| new_folder(&tests));
    let tests: Vec<PlannedTest> = tests.into_iter().map(|test| PlannedTest { test, iterations }).collect();
    let skips_later_parts = args.campaign.names_no_tests();
    let schedule = SchedulePlan {
        mode: mode(&args),
        seed,
        budget: if args.command == CampaignCommand::Check {
            RunBudget::EqualWork { skips_later_parts }
        } else {
            RunBudget::Iterations
        },
        first: Vec::new(),
        suspected: Vec::new(),
        going_back: None,
        until_new: args.until_new,
        slice,
        jobs,
        check_determinism: args.campaign.check_determinism,
        verdict_only: args.campaign.verdict_only,
        max_failures: args.stop.max_fail.or((args.stop.fail_fast || args.until_failure).then_some(1)),
        time_budget: args.stop.time_budget,
        step_timeout: args.campaign.stuck_after,
        compared_seeds: Vec::new(),
    };
    let storage = StoragePlan {
        traces: TraceOptions { keep, folder, budget: args.campaign.trace_budget },
        plain_traces: args.campaign.plain_traces,
        // `--traces none` without `--out` writes nothing to disk.
        keeps_results: keep != KeepTraces::Nothing || args.campaign.out.is_some(),
        has_default_folder: args.campaign.out.is_none(),
        resume: args.split.resume,
        caching: caching(&args),
    };
    let output = OutputPlan {
        title,
        opening: None,
        screen,
        prints: args.campaign.output.prints,
        shrinks: args.campaign.shrink,
        coverage: args.campaign.coverage.clone(),
        json: args.campaign.output.message_format == MessageFormat::Json,
        verbosity,
        reports: args.campaign.reports.clone(),
        replay: ReplayCommand::of_this_program(&options),
    };
    let labs = solution.labs(&args.campaign.lab);
    let selection = TestSelection {
        labs,
        rules,
        tests,
        not_started,
        differences,
        added,
        adds_x_tests,
        arguments,
        wider_check,
        solution_options,
        options,
    };
    Ok(Plan { solution, selection, schedule, storage, output, reporter, cache: None })
}

fn mode(args: &CampaignRequest) -> CampaignMode {
    // All runs of a campaign must be judged alike.
    if args.split.resume
        && let Some(stored) =
            args.campaign.out.as_ref().and_then(|folder| StoredCampaign::open(folder).ok()?.manifest.mode)
    {
        return stored;
    }
    // A baseline has the course's verdict of each run.
    let has_baseline = args.baseline.is_used();
    let is_search = args.until_failure || args.until_new || args.command == CampaignCommand::Gate;
    if args.command == CampaignCommand::Check {
        CampaignMode::Check
    } else if is_search && !has_baseline {
        CampaignMode::Search
    } else {
        CampaignMode::Test
    }
}

fn caching(args: &CampaignRequest) -> CachePolicy {
    // Coverage and the check of determinism need the runs themselves, and nobody asks for a random seed again.
    let needs_runs = args.campaign.coverage.is_some() || args.campaign.check_determinism;
    let has_use = args.command == CampaignCommand::Check || args.command == CampaignCommand::Gate;
    if !has_use || needs_runs || matches!(args.campaign.seed, Some(SeedChoice::Random)) {
        CachePolicy::Off
    } else if args.campaign.no_cache {
        CachePolicy::Replaces
    } else {
        CachePolicy::Reuses
    }
}

/// Refuses whatever is in the way of the campaign's files. A solution in Go takes seconds to compile, so this comes before.
fn check_outputs(args: &CampaignRequest, tests: &[Arc<Test>]) -> Result<(), CommandError> {
    if let Some(folder) = &args.campaign.out {
        // The campaign reports a folder that it cannot read.
        match CampaignStore::check_room(folder, tests.iter().map(|test| &*test.info.name)) {
            Ok(()) | Err(StoreError::Io { .. }) => {}
            Err(error) => return Err(CommandError::usage(error)),
        }
        if !args.split.resume {
            CampaignStore::check_free(folder).map_err(CommandError::usage)?;
        }
    }
    outputs::check(
        args.campaign
            .reports
            .files()
            .chain(args.campaign.coverage.as_deref())
            .chain(args.baseline.save_baseline.as_deref()),
    )
}

/// Returns the arguments that select the tests, the solution and the rules.
fn selection(args: &CampaignRequest) -> Vec<String> {
    let mut names = args.campaign.names.clone();
    names.extend(args.campaign.with_x_tests.then(|| "--with-x-tests".to_owned()));
    let filter = args.campaign.filter.iter().map(|filter| format!("--filter={filter}")).collect();
    [names, filter, args.campaign.solution.options(), args.campaign.lab.options(), args.campaign.rules.options()]
        .concat()
}

/// Returns the arguments of a check that adds X tests to the parts of these tests, if it would add any that they lack.
fn wider_check(
    args: &CampaignRequest,
    tests: &[Arc<Test>],
    solution: &dyn Solution,
) -> Result<Option<Vec<String>>, CommandError> {
    if tests.iter().any(|test| !test.info.is_of_course()) {
        return Ok(None);
    }
    let parts = Vec::from_iter(parts(tests).into_iter().map(str::to_owned));
    let adds_tests = solution.x_tests(&args.campaign.lab, &parts)?.iter().any(|test| test.cost().suits_check());
    Ok(adds_tests.then(|| {
        [parts, args.campaign.solution.options(), args.campaign.lab.options(), args.campaign.rules.options()].concat()
    }))
}

/// Rejects two formats on stdout, which no program could parse.
fn check_stdout(args: &CampaignRequest) -> Result<(), CommandError> {
    if args.campaign.reports.github && args.campaign.output.message_format == MessageFormat::Json {
        return Err(CommandError::usage(
            "--github with --message-format json: both write to stdout; use `raftlab report DIR --github` after the \
             campaign instead",
        ));
    }
    Ok(())
}

/// Returns the number of iterations of each test, or none if the campaign continues until a run fails.
fn iterations(args: &CampaignRequest) -> Option<u64> {
    args.campaign.iterations.or((!args.until_failure && !args.until_new).then_some(ITERATIONS))
}

/// Returns the paths of the X tests that come with the named parts.
fn added_tests(args: &CampaignRequest, solution: &dyn Solution) -> Result<Vec<String>, CommandError> {
    if args.command == CampaignCommand::Test && !args.campaign.with_x_tests {
        return Ok(vec![]);
    }
    let tests = solution.x_tests(&args.campaign.lab, &args.campaign.names)?;
    Ok(tests
        .iter()
        .filter(|test| args.campaign.with_x_tests || test.cost().suits_check())
        .map(|test| test.path())
        .collect())
}

struct SelectedTests {
    tests: Vec<Arc<Test>>,
    not_started: Vec<Arc<Test>>,
    differences: SkeletonDifferences,
    screen: SummaryLayout,
}

fn select(
    args: &CampaignRequest,
    added: &[String],
    solution: &dyn Solution,
    reporter: &TerminalReporter,
) -> Result<SelectedTests, CommandError> {
    let filter = args.campaign.filter.as_deref().map(pattern).transpose()?;
    let mut tests = solution.select(&args.campaign.lab, &[&args.campaign.names, added].concat(), filter.as_ref())?;
    if args.command == CampaignCommand::Gate && args.campaign.names_no_tests() && !args.campaign.with_x_tests {
        tests.retain(|test| !test.info.is_x_test() || test.cost().suits_check());
    }
    let all = tests.clone();
    // Lab 2 comes before Raft.
    let is_playable = |test: &Test| solution.has_service_of(test) && !solution.has_not_started(test);
    let goes_on_without_raft = all.iter().any(|test| is_playable(test));
    if let Some(error) = (!goes_on_without_raft).then(|| solution.untouched(&all)).flatten() {
        return Err(error);
    }
    leave_out(&mut tests, |test| !solution.has_service_of(test), |test| solution.without_service(test))?;
    tests.retain(|test| is_playable(test) || !goes_on_without_raft);
    let not_started = not_started(&all, &tests, solution);
    leave_out(&mut tests, |test| solution.lacks_snapshots_for(test), without_snapshots)?;
    if args.campaign.lab.labs.is_empty() {
        solution.keep_edition(&mut tests, &args.campaign.names);
    }
    if !not_started.is_empty() {
        reporter.notice(Notice::NotStarted(not_started));
    }
    if tests.is_empty() {
        let filter = args.campaign.filter.as_deref().unwrap_or_default();
        return Err(CommandError::nothing(format!("no test matches `{filter}`; `raftlab list` shows all tests")));
    }
    let without_code =
        solution.named_but_left_out(&args.campaign.lab, &args.campaign.names, filter.as_ref(), &tests)?;
    let differences =
        SkeletonDifferences { without_code, ..solution.compare_skeleton(&mut tests, &args.campaign.names)? };
    let not_started = all.iter().filter(|test| !solution.has_code_for(test)).cloned().collect();
    if args.command != CampaignCommand::Check {
        let screen = if args.baseline.allow_known || args.command == CampaignCommand::Gate {
            SummaryLayout::Gate
        } else {
            SummaryLayout::Summary
        };
        return Ok(SelectedTests { tests, not_started, differences, screen });
    }
    let mut outline = PartsOutline { titles: solution.part_titles(&args.campaign.lab)?, ..PartsOutline::default() };
    for test in all.iter().filter(|test| test.info.is_of_course() && solution.has_not_started(test)) {
        *outline.not_started.entry(test.info.part.clone()).or_default() += 1;
    }
    Ok(SelectedTests { tests, not_started, differences, screen: SummaryLayout::Answer(outline) })
}

/// Names the parts that are left out because the student has not started them. Lab 2 and part 4C have two packages.
fn not_started(all: &[Arc<Test>], left: &[Arc<Test>], solution: &dyn Solution) -> Vec<String> {
    let is_left = |part: &str| left.iter().any(|test| test.info.part == part);
    let name = |test: &Arc<Test>| {
        if !is_left(&test.info.part) {
            return Some(test.info.part.clone());
        }
        test.lab().is_go_only().then(|| test.lab().name().to_owned())
    };
    let mut names: Vec<String> = Vec::new();
    for name in all.iter().filter(|test| solution.has_not_started(test)).filter_map(name) {
        names.extend((!names.contains(&name)).then_some(name));
    }
    names
}

/// Removes the tests that need a feature which the implementation lacks. Fails if no other test is left.
fn leave_out(
    tests: &mut Vec<Arc<Test>>,
    asks_for_it: impl Fn(&Test) -> bool,
    refusal: impl Fn(&Test) -> CommandError,
) -> Result<(), CommandError> {
    let wanted = tests.iter().find(|test| asks_for_it(test)).cloned();
    tests.retain(|test| !asks_for_it(test));
    match wanted {
        Some(test) if tests.is_empty() => Err(refusal(&test)),
        _ => Ok(()),
    }
}

/// The error for a test with snapshots, if the implementation does not support them.
pub(in crate::commands) fn without_snapshots(test: &Test) -> CommandError {
    CommandError::usage(format!(
        "{} needs Raft's method `Snapshot`, which the course introduced in 2021, but this solution is older",
        test.path()
    ))
}

/// Parses a regular expression.
pub(in crate::commands) fn pattern(text: &str) -> Result<Regex, CommandError> {
    Regex::new(text).map_err(|error| CommandError::usage(format!("`{text}` is not a regular expression: {error}")))
}

fn title(tests: &[Arc<Test>], args: &CampaignRequest, name: &str, (seed, slice): (Seed, Slice), jobs: usize) -> String {
    let tests = match tests {
        _ if args.command == CampaignCommand::Gate && args.campaign.names_no_tests() => "the started parts".to_owned(),
        [one] => one.path(),
        many => format!("{}: {} tests", parts(many).join(" "), many.len()),
    };
    let has_last_screen = args.command != CampaignCommand::Test;
    let slice = if slice == Slice::WHOLE { String::new() } else { format!(", {slice}") };
    let often = match iterations(args) {
        _ if has_last_screen => String::new(),
        Some(often) => format!(" x {often} iterations"),
        None if args.until_new => " until a new error,".to_owned(),
        None => " until a run fails,".to_owned(),
    };
    let budget = args.stop.time_budget.map(|budget| format!(", {} at most", humantime::format_duration(budget)));
    let budget = budget.unwrap_or_default();
    // A random seed is needed to repeat the campaign, even if that never ends.
    if !args.campaign.output.verbose && args.campaign.seed.is_none() {
        return format!("{tests}{often} of {name}{slice}{budget}");
    }
    format!("{tests}{often} of {name}, seed {seed}{slice}, {}{budget}", count(jobs as u64, "worker"))
}

fn parts(tests: &[Arc<Test>]) -> Vec<&str> {
    let mut parts: Vec<&str> = tests.iter().map(|test| test.info.part.as_str()).collect();
    parts.dedup();
    parts
}

/// Returns a new folder's path, such as `raftlab-runs/20261121-091500-2C`.
fn new_folder(tests: &[Arc<Test>]) -> PathBuf {
    let now = humantime::format_rfc3339_seconds(SystemTime::now()).to_string();
    let digits: String = now.chars().filter(char::is_ascii_digit).collect();
    let (day, time) = digits.split_at(8);
    Path::new(RUNS).join(format!("{day}-{time}-{}", parts(tests).join("-")))
}
