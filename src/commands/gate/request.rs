//! What the user asked of a gate, besides the plan of its campaign.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use super::args::GateArgs;
use crate::analysis::verdict::CampaignStatus;
use crate::commands::campaign::steps::Campaign;
use crate::report::{NextGate, quoted, typed_program};

/// The default of `--search-budget`.
const SEARCH_BUDGET: Duration = Duration::from_secs(20);

/// How much CPU time a gate may spend beyond its search budget, to find out whether a problem is new.
const DECIDING_TIME: Duration = Duration::from_secs(300);

pub(crate) struct GateRequest {
    /// The revision of `--against`.
    pub(crate) against: Option<String>,
    pub(crate) accepts: bool,
    pub(crate) search_budget: Option<Duration>,
    pub(crate) thresholds: Option<PathBuf>,
    /// Whether the user named no tests, so that the gate leaves out unchanged labs and unwritten parts.
    pub(crate) chooses_parts: bool,
    /// Whether the user left the number of runs to the gate.
    pub(crate) chooses_iterations: bool,
    /// The command line as the user typed it, without the name of the program.
    pub(crate) arguments: Vec<OsString>,
}

impl GateRequest {
    pub(super) fn of(args: &GateArgs, arguments: &[OsString]) -> GateRequest {
        GateRequest {
            against: args.against.clone(),
            accepts: args.accept,
            search_budget: args.search_budget,
            thresholds: args.gate.clone(),
            chooses_parts: args.campaign.names_no_tests(),
            chooses_iterations: args.campaign.iterations.is_none(),
            arguments: arguments.to_vec(),
        }
    }

    pub(super) fn search_budget(&self) -> Duration {
        self.search_budget.unwrap_or(SEARCH_BUDGET)
    }

    /// Returns the CPU time after which a gate stops repeating tests, and says that it could not decide.
    pub(super) fn deciding_time(&self) -> Duration {
        self.search_budget().saturating_add(DECIDING_TIME)
    }

    /// Returns whether a pass becomes the base of later gates. A pass against a revision of the user's choice does not,
    /// because that revision can contain a regression that the gate reported.
    pub(super) fn needs_history(&self) -> bool {
        self.against.is_none() || self.accepts
    }

    /// Returns the command that the summary suggests after this outcome.
    pub(super) fn next_command(&self, campaign: &Campaign, status: CampaignStatus) -> Option<NextGate> {
        match status {
            _ if campaign.is_interrupted() => None,
            CampaignStatus::Undecided => {
                let minutes = self.deciding_time().as_secs().div_ceil(30);
                Some(NextGate::Continue(format!("{} --search-budget {minutes}m", self.command())))
            }
            CampaignStatus::Failed | CampaignStatus::Worse => {
                Some(NextGate::Accept(format!("{} --accept", self.command())))
            }
            _ => None,
        }
    }

    /// Returns the user's command without the budget, and without its folder, which now contains a campaign.
    fn command(&self) -> String {
        let mut words = vec![typed_program().to_string()];
        let mut arguments = self.arguments.iter().map(|word| word.to_string_lossy());
        while let Some(word) = arguments.next() {
            let option = word.split_once('=').map_or(&*word, |(option, _)| option);
            if ["--search-budget", "--out"].contains(&option) {
                if option == word {
                    arguments.next();
                }
            } else if !["--resume", "--no-cache", "--"].contains(&option) {
                words.push(quoted(&word));
            }
        }
        words.join(" ")
    }
}
