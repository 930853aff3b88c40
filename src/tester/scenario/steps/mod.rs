//! Scenarios as text: one step per line, with the verbs of the course's tester.
//!
//! `table` lists all steps. The parser, the printer and `raftlab explain steps` are made from this list, so they cannot
//! contradict each other. [`Steps`] is a typed syntax tree. Tools can create or change one, and print it as text.
//!
//! | File | Content |
//! |---|---|
//! | `interpreter/` | Performs steps |
//! | `shrinking/` | Turns a recording into steps, and makes them smaller |
//! | `table` | All steps, with their clauses and explanations |
//! | `define` | The macro that creates `Step` and the entries of the guide from this table |
//! | `part` | What the parts of a step have in common, and how optional ones are marked |
//! | `token` | Splits a text into words |
//! | `words` | Reads words, and remembers what else could have followed |
//! | `names` | Names that a scenario gives to servers and faults |
//! | `controller` | Groups and shards |
//! | `value` | Numbers, times, texts and commands |
//! | `servers` | Servers: by number, by name or by role |
//! | `messages` | Which messages a fault affects |
//! | `library` | Reads and changes of membership |
//! | `stalls` | Goroutines that lose the processor |
//! | `block` | Steps that belong together, and choices between them |
//! | `check` | Mistakes that concern several steps, and limits |
//! | `services` | Which steps belong to which service |
//! | `guide` | The explanation of the language |

mod interpreter;
#[macro_use]
mod define;
mod block;
mod check;
mod controller;

mod guide;
mod library;
mod messages;
mod names;

mod part;

mod servers;
mod services;
mod shrinking;
mod stalls;
mod table;
#[cfg(test)]
mod tests;
mod token;
mod value;
mod words;

use std::fmt;
use std::time::Duration;

use block::StepBlock;
pub(super) use interpreter::step_runner::run_pair;
use part::StepPrinter;
use table::Step;
use value::Unwritten;
use words::Words;

use super::tester::{Play, Tester};
use crate::api::ServiceKind;
use crate::tester::cluster::LabKind;
use crate::tester::rules::RaftStage;
pub(crate) use guide::guide;
pub(crate) use shrinking::ending::FinalCheck;

/// A position in a file. Lines and columns are counted from 1.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct FilePosition {
    /// The line.
    pub line: usize,
    /// The column, in characters.
    pub column: usize,
}

/// A mistake in a text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct SyntaxError {
    /// Where it is.
    pub at: FilePosition,
    /// What is wrong, and what is possible instead.
    pub text: String,
}

/// What the steps of a test must fit.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StepLimits {
    /// Number of servers.
    pub servers: usize,
    /// Limit of virtual time.
    pub time_limit: Duration,
}

/// The steps of a test.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Steps {
    block: StepBlock,
}

impl Steps {
    /// Parses the text of a test that may name its lab. Each character comes with its position in the file.
    pub(crate) fn parse_for(
        lab: Option<LabKind>,
        text: impl IntoIterator<Item = (FilePosition, char)>,
        frame: StepLimits,
    ) -> Result<Steps, SyntaxError> {
        let mut words = Words::new(token::tokens(text)?, frame.servers, guide::form);
        words.has_groups = lab.is_some_and(LabKind::has_groups);
        let block = StepBlock::read_lines(&mut words, None)?;
        check::check(&block, frame, lab)?;
        Ok(Steps { block })
    }

    /// Parses a text that is not part of a file.
    ///
    /// # Errors
    /// If the text contains a mistake.
    pub(crate) fn parse_text(text: &str, frame: StepLimits) -> Result<Steps, SyntaxError> {
        Steps::parse_text_for(None, text, frame)
    }

    pub(crate) fn parse_text_for(lab: Option<LabKind>, text: &str, frame: StepLimits) -> Result<Steps, SyntaxError> {
        let characters = text.split_inclusive('\n').zip(1..).flat_map(|(text, line)| {
            text.chars().zip(1..).map(move |(letter, column)| (FilePosition { line, column }, letter))
        });
        Steps::parse_for(lab, characters, frame)
    }

    /// Returns whether there are no steps.
    pub(crate) fn is_empty(&self) -> bool {
        self.block.is_empty()
    }

    /// Returns the service that the steps need above Raft, if they need one.
    pub(crate) fn service(&self) -> Option<ServiceKind> {
        services::implied(&self.block)
    }

    /// Returns how far a Raft must be for these steps, apart from snapshots.
    pub(super) fn stage(&self) -> RaftStage {
        let needed = |step: &Step| match step {
            Step::AimFaults { without: Some(Unwritten::Commands), .. } => RaftStage::Elections,
            Step::AimFaults { without: Some(Unwritten::Crashes), .. } | Step::KeepSubmitting { .. } => RaftStage::Log,
            Step::AimFaults { .. } | Step::ChainFaults { .. } | Step::Crash { .. } | Step::Restart { .. } => {
                RaftStage::Persistence
            }
            _ if step.is_command() => RaftStage::Log,
            _ => RaftStage::Elections,
        };
        self.block.flattened().iter().map(|line| needed(&line.step)).max().unwrap_or(RaftStage::Elections)
    }

    /// Returns whether the steps only aim or chain faults.
    pub(super) fn are_only_rounds(&self) -> bool {
        self.block.iter().all(|line| line.step.has_rounds())
    }

    pub(crate) fn chains_faults(&self) -> bool {
        self.block.iter().any(|line| matches!(line.step, Step::ChainFaults { .. }))
    }

    /// Performs the steps.
    pub(crate) fn run(&self, tester: Tester) -> Play {
        interpreter::step_runner::run_steps(self.block.clone(), tester)
    }
}

/// Writes the steps in their usual form. Parsing this text gives the same steps.
impl fmt::Display for Steps {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut page = StepPrinter::default();
        self.block.write_lines(&mut page);
        f.write_str(page.text())
    }
}
