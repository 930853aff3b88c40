//! The commands with which a summary ends.

use crate::analysis::history::{ChangedProblem, ProblemChange};
use crate::analysis::verdict::Verdict;
use crate::report::replay::{program, quoted};
use crate::report::{ReplayCommand, SuggestedQuery};

pub(crate) struct NextSteps<'a> {
    /// The arguments that select the same tests.
    pub(crate) selection: &'a [String],
    /// Whether the command has added X tests that `raftlab test` would leave out with these arguments.
    pub(crate) has_added_x_tests: bool,
    /// The options with which a command finds this campaign, or none if it needs the seed of a run.
    pub(crate) solution_options: Option<&'a [String]>,
    /// The arguments with which `raftlab check` adds raftlab's own tests to these. None if it would add nothing.
    pub(crate) wider_check: Option<&'a [String]>,
    /// The command that continues an interrupted campaign.
    pub(crate) resume: Option<String>,
    pub(crate) gate: Option<&'a NextGate>,
}

/// The command that follows a gate that has not passed.
pub(crate) enum NextGate {
    Accept(String),
    Continue(String),
}

impl NextGate {
    pub(crate) fn line(&self) -> String {
        match self {
            NextGate::Accept(command) => format!("If you want this change, make it the base of later gates: {command}"),
            NextGate::Continue(command) => format!("To continue: {command}"),
        }
    }
}

impl NextSteps<'_> {
    /// Returns the one command that tells most about the problem at `place`.
    pub(super) fn about_problem(&self, verdict: &Verdict<'_>, place: usize, replay: &ReplayCommand) -> Option<String> {
        let problem = verdict.problems.get(place).filter(|problem| !problem.is_unwritten())?;
        let result = &problem.lead().result;
        let query = SuggestedQuery::about(result, &problem.lead().finding, problem.diagnosis());
        let Some(options) = self.solution_options else {
            // The report has the command for the run alone.
            let SuggestedQuery { options, position, effect } = query?;
            return Some(format!("To {effect}: {} {options} {position}", replay.of_run(result)));
        };
        let number = if place == 0 { String::new() } else { format!(" {}", place + 1) };
        Some(match query {
            Some(query) => {
                format!("To {}: {} {}", query.effect, command(&format!("replay{number}"), options), query.options)
            }
            None => format!("To see a diagram of its run: {}", command(&format!("view{number}"), options)),
        })
    }

    /// Returns whether more runs could confirm the fix of an earlier problem.
    pub(super) fn can_confirm(&self, verdict: &Verdict<'_>) -> bool {
        let is_unconfirmed = |one: &ChangedProblem| matches!(one.change, Some(ProblemChange::Unconfirmed { .. }));
        self.solution_options.is_some() && verdict.all_changes().any(is_unconfirmed)
    }

    /// Returns `raftlab check` with the same tests, after its `purpose`.
    pub(super) fn check(&self, purpose: &str) -> String {
        format!("{purpose}: {}", command("check", self.selection))
    }

    pub(super) fn check_part(&self, purpose: &str, part: &str) -> String {
        let arguments = [&[part.to_owned()], self.solution_options.unwrap_or_default()].concat();
        format!("{purpose}: {}", command("check", &arguments))
    }

    /// Returns the command that is most likely to find what these runs have missed.
    pub(super) fn look_further(&self) -> String {
        match self.wider_check {
            Some(arguments) => format!("To try faults that the course's tests lack: {}", command("check", arguments)),
            None => {
                let x_tests = if self.has_added_x_tests { " --with-x-tests" } else { "" };
                format!("To search longer: {}{x_tests} --until-new --seed random", command("test", self.selection))
            }
        }
    }
}

fn command(name: &str, arguments: &[String]) -> String {
    let arguments: String = arguments.iter().map(|argument| format!(" {}", quoted(argument))).collect();
    format!("{} {name}{arguments}", program())
}
