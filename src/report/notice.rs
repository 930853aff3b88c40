//! The single messages of `test`, `check` and `gate`, and their words.

use std::path::PathBuf;
use std::time::Duration;

use indicatif::HumanBytes;

use super::fixes::first_names;
use super::replay::quoted;
use super::units::{count, rough_time};

/// Maximum number of known problems that are named.
const NAMED: usize = 3;

#[derive(Clone)]
pub(crate) enum Notice {
    /// A text that another part of `report` has made, or that names the solution.
    Text(String),
    /// The same, for a text that the user has asked for. So `--quiet` keeps it.
    Requested(String),
    Warning(String),
    /// An error of raftlab that does not end the command.
    Error(String),

    // Before and during the runs
    NotStarted(Vec<String>),
    NoEarlierCampaign,
    /// `first` of the failed runs of an earlier campaign come before all others.
    EarlierFailures {
        folder: PathBuf,
        failed: u64,
        first: u64,
    },
    SuspectedRunsFirst,
    Resumed {
        before: u64,
        planned: Option<u64>,
    },
    /// The names of the errors that `--until-new` goes past.
    KnownErrors(Vec<String>),
    GoingBack {
        problems: u64,
        only_confirms: bool,
    },
    CostlyPoll {
        place: String,
    },
    /// What the remaining runs need. `fewer_traces` is the value of `--traces` that would save much space.
    Forecast {
        time: Duration,
        bytes: u64,
        budget: u64,
        fewer_traces: Option<&'static str>,
    },
    UnknownHistory {
        error: String,
    },
    UnknownCampaign {
        folder: PathBuf,
        error: String,
    },
    HistoryNotStored {
        error: String,
    },

    // Baselines
    IncompleteComparison {
        baseline: String,
    },
    IncompleteBaseline(PathBuf),
    BaselineHasKnownProblems(Vec<String>),
    BaselineHasFailures(u64),

    // Gates. Most have the name of the base.
    ChosenParts {
        running: Vec<String>,
        unchanged: Vec<String>,
        unstarted: Vec<String>,
    },
    BuildingBase(String),
    SkippedCommit {
        name: String,
        error: Option<String>,
    },
    CachedVersion,
    RunningBase(String),
    NothingWritten(String),
    BaseNotCompiled(String),
    BaseCrashed(String),
    Retesting,
    SearchingChange,
    TooFewRunsForBase {
        test: String,
        needed: u64,
    },
    EditedAfterBuild(PathBuf),

    // After the runs
    TryingReferenceRaft,
    NotTriedWithReferenceRaft(u64),
    Shrinking {
        test: String,
        seed: String,
    },
    /// The command that shows the prints of a run that does not end.
    EndlessPrints {
        command: String,
    },
    CoverProfile(PathBuf),
    ResultsWithoutTraces(PathBuf),
    PartsWithoutCode(Vec<String>),
    NoNewProblem {
        runs: u64,
    },
    JsonNotWritten {
        error: String,
    },
}

#[derive(Clone, Copy)]
pub(super) enum NoticeLevel {
    /// `--quiet` leaves it out.
    Info,
    Requested,
    Warning,
    Error,
}

impl Notice {
    pub(super) fn text(&self) -> (NoticeLevel, String) {
        use NoticeLevel::{Error, Info, Requested, Warning};

        match self {
            Notice::Text(text) => (Info, text.clone()),
            Notice::Requested(text) => (Requested, text.clone()),
            Notice::Warning(text) => (Warning, text.clone()),
            Notice::Error(message) => (Error, message.clone()),
            Notice::NotStarted(parts) => (Requested, format!("not started: {}", parts.join(" "))),
            Notice::NoEarlierCampaign => (Info, "there is no campaign in raftlab-runs yet".to_owned()),
            Notice::EarlierFailures { folder, failed, first } => {
                let what = format!("{} failed in {}", count(*failed, "run"), folder.display());
                let text = match first {
                    _ if *failed == 0 => format!("nothing failed in {}", folder.display()),
                    0 => format!("{what}, but none of them is selected"),
                    first if first == failed => format!("{what}; repeating them first"),
                    first => format!("{what}; repeating the selected ones first: {first}"),
                };
                (Info, text)
            }
            Notice::SuspectedRunsFirst => (Info, "the failed runs of the last campaign come first".to_owned()),
            Notice::Resumed { before, planned: Some(planned) } => {
                (Info, format!("{before} of {planned} runs were done before"))
            }
            Notice::Resumed { before, planned: None } => (Info, format!("{before} runs were done before")),
            Notice::KnownErrors(names) if names.is_empty() => {
                (Info, "your problem history lists no error, so --until-new stops at the first error".to_owned())
            }
            Notice::KnownErrors(names) => {
                let problems = count(names.len() as u64, "known problem");
                (Info, format!("going past {problems}: {}", first_names(names.clone(), NAMED)))
            }
            Notice::GoingBack { problems, only_confirms } => {
                let advice = if *only_confirms { "; Ctrl-C keeps the runs so far" } else { "" };
                (Info, format!("First rerunning what showed {}{advice}", count(*problems, "earlier problem")))
            }
            Notice::CostlyPoll { place } => (
                Info,
                format!(
                    "note: the loop at {} wakes up about every millisecond. That is no error, but it makes these runs \
                 slow. Sleep for 10 ms there, or wait for a channel or a sync.Cond.",
                    place.escape_debug()
                ),
            ),
            Notice::Forecast { time, bytes, budget, fewer_traces } => {
                (Info, forecast(*time, *bytes, *budget, *fewer_traces))
            }
            Notice::UnknownHistory { error } => (Warning, format!("earlier problems are unknown: {error}")),
            Notice::UnknownCampaign { folder, error } => {
                (Warning, format!("the problems of {} are unknown: {error}", folder.display()))
            }
            Notice::HistoryNotStored { error } => (Warning, format!("cannot store the problem history: {error}")),
            Notice::IncompleteComparison { baseline } => {
                (Warning, format!("not compared with {baseline}: the campaign is incomplete"))
            }
            Notice::IncompleteBaseline(file) => {
                (Warning, format!("{} is not written: the campaign is incomplete", file.display()))
            }
            Notice::BaselineHasKnownProblems(names) => {
                let names = names.join(", ");
                (Requested, format!("the baseline also records the known problems from your problem history: {names}"))
            }
            Notice::BaselineHasFailures(runs) => (
                Warning,
                format!(
                    "{runs} runs of the baseline failed: with --allow-known, these failures will not count as regressions"
                ),
            ),
            Notice::ChosenParts { running, unchanged, unstarted } => {
                (Info, chosen_parts(running, unchanged, unstarted))
            }
            Notice::BuildingBase(name) => (Info, format!("building {name}")),
            Notice::SkippedCommit { name, error } => {
                let error = error.as_ref().map(|line| format!("\n  {line}")).unwrap_or_default();
                (Info, format!("skipping {name}, which does not compile{error}"))
            }
            Notice::CachedVersion => (
                Info,
                "This version has run before, so its results come from the cache. --no-cache runs the tests again."
                    .to_owned(),
            ),
            Notice::RunningBase(name) => (Info, format!("running the same seeds with {name}")),
            Notice::NothingWritten(name) => {
                (Warning, format!("not compared with {name}: each run ends at code that is not written yet"))
            }
            Notice::BaseNotCompiled(name) => (Warning, format!("{name} no longer compiles, {NOT_COMPARED}")),
            Notice::BaseCrashed(name) => (Warning, format!("{name} crashes, {NOT_COMPARED}")),
            Notice::Retesting => {
                (Info, "repeating the tests that differ, until it is clear whether the difference is chance".to_owned())
            }
            Notice::SearchingChange => {
                (Info, "no regression so far; running more seeds of the tests that execute your change".to_owned())
            }
            Notice::TooFewRunsForBase { test, needed } => (
                Warning,
                format!(
                    "the gate does not remember this pass, because it takes {needed} runs of {test} to rule out the \
                 regression that it reported earlier. Leave out --iterations and --resume"
                ),
            ),
            Notice::EditedAfterBuild(file) => (
                Warning,
                format!(
                    "{} changed after this program was built, so the gate does not remember this pass. Run it again",
                    file.display()
                ),
            ),
            Notice::TryingReferenceRaft => {
                (Info, "\nIs it your Raft or your service? Trying the reference Raft; Ctrl-C skips this".to_owned())
            }
            Notice::NotTriedWithReferenceRaft(tests) => {
                (Info, format!("  not tried: {}; add --reference-raft to run all", count(*tests, "other failed test")))
            }
            Notice::Shrinking { test, seed } => (Requested, format!("\nshrinking {test} --seed {seed}")),
            Notice::EndlessPrints { command } => {
                (Requested, format!("This run does not end. Its trace has your prints: {command}"))
            }
            Notice::CoverProfile(file) => {
                let file = quoted(&file.display().to_string());
                (Info, format!("to see it, within your module: go tool cover -html={file}"))
            }
            Notice::ResultsWithoutTraces(folder) => (Info, format!("results in {}", folder.display())),
            Notice::PartsWithoutCode(parts) => {
                (Info, format!("Your solution has no code for {}, so those tests did not run.", parts.join(" ")))
            }
            Notice::NoNewProblem { runs } => (Info, format!("No new problem in {}.", count(*runs, "run"))),
            Notice::JsonNotWritten { error } => {
                (Warning, format!("cannot write JSON to stdout: {error}; the summary above is complete"))
            }
        }
    }
}

const NOT_COMPARED: &str = "so nothing is compared, and every error fails the gate";

fn chosen_parts(running: &[String], unchanged: &[String], unstarted: &[String]) -> String {
    let mut text = String::new();
    if !unchanged.is_empty() {
        text += &format!("leaving out {}: the code has not changed\n", unchanged.join(" "));
    }
    if !unstarted.is_empty() {
        text += &format!("leaving out {}: not written yet, or an earlier part must work first\n", unstarted.join(" "));
    }
    text + "running " + &running.join(" ")
}

fn forecast(time: Duration, bytes: u64, budget: u64, fewer_traces: Option<&str>) -> String {
    let mut text = format!("At the pace of these first runs, the rest takes about {}", rough_time(time));
    if bytes > budget {
        let (needed, budget) = (HumanBytes(bytes), HumanBytes(budget));
        text += &format!(". Its traces would need about {needed}, which is more than the --trace-budget of {budget}");
    } else if bytes > 0 {
        text += &format!(", and writes about {} of traces", HumanBytes(bytes));
    }
    text += ". Ctrl-C keeps the results so far. To finish sooner, lower -n or use `raftlab check`.";
    if let Some(value) = fewer_traces {
        text += &format!(" To save space, add `--traces {value}`.");
    }
    text
}
