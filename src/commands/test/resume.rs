//! The command that continues an interrupted `raftlab test`.

use std::ffi::OsString;

use super::args::TestArgs;
use crate::commands::campaign::plan::Plan;
use crate::report::{quoted, typed_program};

/// The user's own arguments, because all options that change a run must be the same again.
pub(super) struct ResumeCommand {
    arguments: Vec<String>,
    has_folder: bool,
}

impl ResumeCommand {
    /// Returns none if `--resume` conflicts with one of the options.
    pub(super) fn of(args: &TestArgs, arguments: &[OsString]) -> Option<ResumeCommand> {
        let arguments = arguments.iter().map(|word| word.to_str().map(str::to_owned)).collect::<Option<_>>()?;
        (args.failed.is_none() && args.campaign.coverage.is_none())
            .then_some(ResumeCommand { arguments, has_folder: args.campaign.out.is_some() })
    }

    pub(super) fn command(&self, plan: &Plan) -> String {
        let mut words = self.arguments.clone();
        let end = words.iter().position(|word| word == "--").unwrap_or(words.len());
        for place in 0..end {
            // Another random seed would be another campaign.
            if words[place] == "--seed=random" {
                words[place] = format!("--seed={}", plan.schedule.seed);
            } else if words[place] == "random" && place > 0 && words[place - 1] == "--seed" {
                words[place] = plan.schedule.seed.to_string();
            }
        }
        let mut added = Vec::new();
        if !self.has_folder {
            added.extend(["--out".to_owned(), plan.storage.traces.folder.display().to_string()]);
        }
        if !plan.storage.resume {
            added.push("--resume".to_owned());
        }
        words.splice(end..end, added);
        format!("{} {}", typed_program(), Vec::from_iter(words.iter().map(|word| quoted(word))).join(" "))
    }
}
