//! Submits commands to Raft, and checks what servers apply.

use std::time::Duration;

use super::step_runner::StepRunner;
use crate::sim::base::{Command, Index, Quorum};
use crate::sim::evidence::Fact;
use crate::tester::cluster::{Check, Retry, Step as Outcome};
use crate::tester::scenario::raft::log::{check_index, check_not_committed, check_started};
use crate::tester::scenario::steering::until;
use crate::tester::scenario::steps::servers::{Count, ServerSelector};
use crate::tester::scenario::steps::value;
use crate::tester::scenario::steps::value::{Commands, Content, Range, Time, Value};

/// About as long as the course's `wait`, which needs an index that is known beforehand.
const WAIT: Duration = Duration::from_secs(30);

impl StepRunner {
    /// Submits a command, and waits until servers have applied it. With `index`, they must apply it there.
    pub(in crate::tester::scenario::steps) async fn one(
        &self,
        command: Option<&Value>,
        count: Option<Count>,
        index: Option<value::IndexValue>,
        retries: bool,
    ) -> Outcome {
        let command = command.map_or_else(|| self.t.random_command(), Value::command);
        let retry = if retries { Retry::Allowed } else { Retry::Forbidden };
        let reached = self.t.one(command, self.count(count), retry).await?;
        index.map_or(Ok(()), |index| check_index(&self.t, reached, index.0))
    }

    /// Submits commands to each of the servers. With `index`, they must accept each command at one of these indices.
    pub(in crate::tester::scenario::steps) async fn start(
        &self,
        commands: &Commands,
        servers: &ServerSelector,
        index: Option<Range>,
    ) -> Outcome {
        let t = &self.t;
        for server in self.servers(servers).await? {
            let mut refuses = false;
            for command in self.commands(commands) {
                let started = t.submit(server, command).await;
                refuses |= started.is_none();
                if let Some(Range { least, most }) = index {
                    check_started(t, server, started, least..=most)?;
                }
            }
            if refuses {
                t.announce(format_args!("{server} does not lead, and refuses commands"));
            }
        }
        Ok(())
    }

    fn commands(&self, commands: &Commands) -> Vec<Command> {
        match commands {
            Commands::This(value) => vec![value.command()],
            Commands::Random(count) => {
                let count = self.draw(|random| count.draw(random));
                (0..count).map(|_| self.t.random_command()).collect()
            }
        }
    }

    pub(super) fn expect_nothing(&self, index: Index) -> Outcome {
        let t = &self.t;
        let reachable = t.servers().filter(|server| t.is_running(*server) && t.is_connected(*server));
        let has_majority = Quorum::Of(t.members()).is_met_by(reachable);
        check_not_committed(t, index, (!has_majority).then_some(Fact::NoMajority {}))
    }

    pub(in crate::tester::scenario::steps) async fn expect(
        &self,
        content: &Content,
        number: Index,
        count: Option<Count>,
        limit: Option<Time>,
    ) -> Outcome {
        let (t, expected) = (&self.t, self.count(count));
        let mut index = t.index_of_command(number);
        let applied = if limit.is_some() || t.profile().adds_own_entries {
            // If servers have applied different commands, this ends the wait, and the next line fails.
            let is_applied = || t.n_committed(t.index_of_command(number)).map_or(true, |(count, _)| count >= expected);
            let began = t.now();
            until(t, self.time(limit, WAIT), is_applied).await;
            index = t.index_of_command(number);
            t.applied_by_now(index, expected, began)?
        } else {
            t.wait(index, expected, None).await?
        };
        let (Content::This(value), Some(applied)) = (content, applied) else { return Ok(()) };
        let wanted = value.command();
        let other = || Fact::OtherCommandApplied { command: applied.to_string(), index, expected: wanted.to_string() };
        t.require(applied == wanted, Check::Value, &[], other)
    }
}
