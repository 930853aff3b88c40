//! What `test`, `check` and `gate` tell the reporter. The commands say what has happened, and never how to show it.

use std::time::Duration;

use super::notice::Notice;
use super::problems::EarlyProblem;
use super::summary::screen::Summary;
use crate::analysis::history::{ChangedProblem, RerunOutcome};
use crate::runner::{CampaignEvent, CampaignResults, RunResult, TimeEstimate};
use crate::sim::evidence::Vocabulary;

pub(crate) enum ReportEvent<'a> {
    Notice(Notice),
    /// The solution is being compiled for the first runs.
    BuildBegins,
    /// So many runs follow, if their number is known.
    RunsBegin(Option<u64>),
    /// The runs of a check follow. Their results appear as they come.
    CheckBegins(&'a CampaignResults),
    /// The build or the runs have ended.
    WorkEnds,
    Runner(&'a CampaignEvent<'a>),
    /// A gate has finished a run beside its campaign, such as one of its base.
    ExtraRun(&'a RunResult),
    TimeLeft(Duration),
    /// A check has the verdict of a run. The results have all runs with a verdict, including this one.
    RunJudged(&'a RunResult, &'a CampaignResults),
    /// A check turns to the course's tests.
    CourseTestsBegin(&'a CampaignResults),
    CheckEstimate(TimeEstimate),
    /// What a check is doing itself, while its workers may be idle.
    OwnWork(Option<&'static str>),
    /// A check has repeated the run that showed an earlier problem.
    FirstAnswer(&'a ChangedProblem, RerunOutcome, &'a Vocabulary),
    /// The report of a problem is ready, although runs are left.
    EarlyProblem(EarlyProblem),
    Finished(&'a Summary<'a>),
}
