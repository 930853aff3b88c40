//! Which lines explain a wrong result of a service.

use super::refusals::{IgnoredRefusal, Reply};
use crate::base::{Instant, ServerId};
use crate::cluster::LabKind;
use crate::fact::internal::{ClientOperation, Fact};
use crate::oracle::{EXACTLY_ONCE, Subject};
use crate::runner::explain::reading::Reading;
use crate::runner::explain::record::{Shown, Statement};
use crate::runner::replicas::difference::Difference;
use crate::runner::replicas::state::Change;
use crate::runner::run::outcome::Finding;
use crate::trace::{Effect, Writer};

impl<'a> Reading<'a> {
    /// Adds the lines of a call that does not return, or of a wrong result.
    pub(in crate::runner::explain) fn of_service(&mut self, finding: &Finding, at: Instant) -> Option<()> {
        self.service?;
        self.hang(&finding.evidence, at);
        if !self.found.is_empty() {
            return Some(());
        }
        if finding.is_result_of_service() || finding.is_about(Subject::Applying) {
            self.wrong_state(finding, at);
        }
        finding.evidence.iter().find_map(|fact| self.of_services(fact))
    }

    /// Adds the lines at which the state of a service has gone wrong before a finding.
    fn wrong_state(&mut self, finding: &Finding, at: Instant) -> Option<()> {
        self.altered_command(at).or_else(|| {
            let states = &self.service.filter(|_| finding.is_result_of_service())?.states;
            // Since 2025, the groups do not store the configurations.
            let is_query = |fact: &Fact| matches!(fact, Fact::CallReturned { call, .. } if call.name == "Query");
            match states.first_difference(at).filter(|_| !finding.evidence.iter().any(is_query)) {
                Some(difference) => self.different_replicas(&difference),
                None if finding.rule == EXACTLY_ONCE => {
                    self.stored(finding.evidence.iter().find_map(Fact::read_operation)?)
                }
                None => self.ignored_refusal(at).or_else(|| self.stored_configuration(&finding.evidence)),
            }
        })
    }

    /// Adds the function of a clerk that has taken a refusal for a result.
    fn ignored_refusal(&mut self, until: Instant) -> Option<()> {
        let record = self.service?;
        let IgnoredRefusal { at, client, operation, reply: Reply { server, text, .. } } =
            record.refusals.ignored().filter(|refusal| refusal.at <= until)?;
        self.notes.push(format!("{client}'s {operation} returned at {at}, although no Raft had accepted it"));
        self.notes.push(format!("its last reply was {text}, from {server}, which did not lead"));
        let is_of_keys = matches!(*operation, "Put" | "Append");
        let file = format!("{}/client", if is_of_keys { record.lab } else { LabKind::Controller }.name());
        let says = "returned after the reply of a server that did not lead, and did not try again";
        // In the course's skeleton, `Put` and `Append` only call `PutAppend`.
        self.declared(&file, "PutAppend", says).or_else(|| self.declared(&file, operation, says))
    }

    /// Adds the statement with which a shard controller has stored a badly balanced configuration.
    fn stored_configuration(&mut self, evidence: &[Fact]) -> Option<()> {
        let (Fact::ShardWithoutGroup { number, .. }
        | Fact::ShardsUneven { number, .. }
        | Fact::ShardLeftGroup { number, .. }) = evidence.first()?
        else {
            return None;
        };
        let path = format!("[{number}].Shards[");
        let change = self.service?.states.changes.iter().find(|change| change.field.path.contains(&path))?;
        self.add(&change.statement, change.at, &format!("stored the shards of configuration {number}"))
    }

    /// If a command has changed in the log, the service has kept a part of it.
    fn altered_command(&mut self, at: Instant) -> Option<()> {
        let states = &self.service?.states;
        let altered = states.altered.as_ref().filter(|altered| altered.at == at && !states.changes.is_empty())?;
        let index = altered.index;
        self.notes.push(format!("the command at index {index} has changed since `Start` accepted it"));
        self.notes.push("a map, a slice or a pointer in it shares memory with the service; copy it".to_owned());
        let is_stored = |change: &&Change| {
            let is_applied = change.index == index && change.field.writer == Writer::Applier;
            is_applied && states.group(change.server) == altered.group && change.field.value.is_some()
        };
        // An empty map has no values, so its statement may have changed nothing that is recorded.
        let in_collection = |change: &&Change| change.field.pattern.contains('[');
        if let Some(change) = states.changes.iter().filter(is_stored).find(in_collection) {
            self.add(&change.statement, change.at, &format!("stored {} from this command", change.field.path));
        }
        self.taker(None).or(Some(()))
    }

    fn different_replicas(&mut self, difference: &Difference<'_>) -> Option<()> {
        self.notes.push(difference.fact().text(self.terms));
        for (statement, at, effect) in difference.statements() {
            self.add(statement, at, &effect.text(self.terms));
        }
        Some(())
    }

    /// Adds the statement that has last stored the key of a read, on the server that has answered it.
    fn stored(&mut self, read: &ClientOperation) -> Option<()> {
        let answer = self.answer_to(read)?;
        let key = format!("[{:?}]", read.key);
        let is_write = |change: &&Change| {
            change.server == answer.server && change.at <= answer.at && change.field.path.contains(&key)
        };
        let change = self.service?.states.changes.iter().rfind(is_write)?;
        self.add(&change.statement, change.at, &change.fact().text(self.terms))
    }

    fn of_services(&mut self, fact: &Fact) -> Option<()> {
        match fact {
            Fact::ReadWithoutPut { read, .. }
            | Fact::ReadWithoutAppend { read, .. }
            | Fact::ReadLeadsBack { read, .. } => self.answered(read, "returned the value of this read"),
            Fact::ClientStillAsks { client, .. } => {
                let answer = self.statements().find(|statement| statement.shown == Shown::Result(*client));
                self.statement(answer, "answered without submitting a command")
            }
            Fact::LockHeldTwice { .. } => {
                self.declared("lock", "Acquire", "returned while another client held the lock")
            }
            Fact::ReplyToOtherRequest {} => self.declared("rsm", "Submit", "returned this reply"),
            Fact::CountsDiffer { counts, expected, .. } if counts.iter().min() > Some(expected) => self.declared(
                "rsm",
                "Submit",
                "may have returned an error for an executed request, which the tester then repeats",
            ),
            Fact::RefusedPutTookEffect { .. } => self.refused_put(),
            Fact::StageTooEarly { .. } | Fact::ChangeWithoutEffect { .. } => {
                self.declared("shardctrler", "ChangeConfigTo", "moves the shards")
            }
            Fact::CallReturned { call, .. } if call.name == "Submit" => self.declared("rsm", "Submit", "returned this"),
            Fact::CallReturned { call, .. } if call.name == "Query" => {
                // A query only shows what the controller has done before.
                if let Some(function) = self.service.and_then(|record| record.calls.last_change.get(&call.client)) {
                    self.declared("shardctrler", function, "returned before this query, and left this configuration");
                }
                self.declared("shardctrler", "Query", "returned this")
            }
            Fact::CallReturned { call, .. } => self.answered(call, &format!("answered this {}", call.name)),
            _ => None,
        }
    }

    /// Adds the clerks through which a Put of this lab passes. Other labs have files and functions with the same names.
    fn refused_put(&mut self) -> Option<()> {
        let files: &[&str] = match self.service?.lab {
            LabKind::MovingShards => &["shardkv1/client", "shardkv1/shardgrp/client"],
            LabKind::Replicated => &["kvraft1/client"],
            _ => &["kvsrv1/client"],
        };
        for file in files {
            self.declared(file, "Put", "returned ErrVersion");
        }
        (!self.found.is_empty()).then_some(())
    }

    /// Adds the statements that have answered an operation and stored its key.
    fn answered(&mut self, operation: &ClientOperation, says: &str) -> Option<()> {
        let answer = self.answer_to(operation)?;
        self.statement(Some(answer), says)?;
        self.stored(operation).or_else(|| self.taker(Some(answer.server.server)));
        Some(())
    }

    /// Adds the statement with which a service takes what Raft applies. Its loop executes the commands.
    fn taker(&mut self, server: Option<ServerId>) -> Option<()> {
        let mut steps = self.statements().filter(|step| server.is_none_or(|server| server == step.server.server));
        steps.find_map(|step| match &step.act.effect {
            Effect::Applies(taken) => self.add(taken, step.at, "takes the commands that the service executes"),
            _ => None,
        })
    }

    fn answer_to(&self, operation: &ClientOperation) -> Option<&'a Statement> {
        self.statements().find(|step| {
            Some(step.at) <= operation.returned
                && matches!(step.shown, Shown::Result(client) if client == operation.client)
        })
    }
}
