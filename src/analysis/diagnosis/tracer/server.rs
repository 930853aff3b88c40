//! Collects the events of one life of a server, until its step ends.

use std::hash::BuildHasher as _;
use std::sync::Arc;

use rustc_hash::FxBuildHasher;

use super::step::{
    AcceptedStart, AppliedMessage, EffectiveStatement, ObservableEffect, RaftVariables, RecordedRpc, ServerStep,
    StepInput, StepOutputs,
};
use crate::sim::base::{Command, Incarnation, Index, Instant};
use crate::sim::trace::{
    AccessKind, ClientMessage, Inspection, LogChange, Progress, Role, ServerVariable, StatementEffect, TraceEvent,
    Variables, VisibleEffect,
};
use crate::tester::rules::TermRuns;

/// Maximum number of statements, and of accesses, of one step.
const CAPACITY: usize = 10_000;

pub(super) struct ServerTracer {
    pub(super) life: Incarnation,
    pub(super) open: Option<ServerStep>,
    /// The state at the end of the last step, and now.
    last: Arc<RaftVariables>,
    now: RaftVariables,
    unknown: Variables,
    is_hidden: bool,
    stalls: usize,
    /// Whether it reports the statements that it runs, and has not run any since its last input.
    shows_accesses: bool,
    is_behind: bool,
    unanswered: usize,
}

fn hash(command: &Command) -> u64 {
    FxBuildHasher.hash_one(command.as_bytes())
}

impl ServerTracer {
    pub(super) fn new(life: Incarnation) -> ServerTracer {
        ServerTracer {
            life,
            open: None,
            last: Arc::default(),
            now: RaftVariables::default(),
            unknown: Variables::NONE,
            is_hidden: false,
            stalls: 0,
            shows_accesses: false,
            is_behind: false,
            unanswered: 0,
        }
    }

    /// Returns whether it has done all that its inputs have caused.
    pub(super) fn is_at_rest(&self) -> bool {
        self.stalls == 0 && self.unanswered == 0 && !self.is_hidden && !self.is_behind
    }

    fn step(&mut self, at: Instant) -> &mut ServerStep {
        let step = self.open.get_or_insert_with(|| ServerStep {
            number: 0,
            at,
            end: at,
            server: self.life,
            inputs: vec![],
            before: self.last.clone(),
            after: self.last.clone(),
            outputs: StepOutputs::default(),
            statements: vec![],
            accesses: vec![],
            restore: vec![],
            began: None,
            is_whole: false,
        });
        step.end = at;
        step
    }

    pub(super) fn end_step(&mut self) -> Option<ServerStep> {
        let step = self.open.take()?;
        // A save can be among the statements that were not recorded.
        let is_whole = self.is_at_rest() && step.statements.len() < CAPACITY;
        let state = self.readable_state();
        if *self.last != state {
            self.last = Arc::new(state);
        }
        self.unanswered = 0;
        Some(ServerStep { after: self.last.clone(), is_whole, ..step })
    }

    fn readable_state(&self) -> RaftVariables {
        let shows = |variables| !self.is_hidden && !self.unknown.has(variables);
        let state = self.now.clone();
        RaftVariables {
            vote: state.vote.filter(|_| shows(Variables::VOTE)),
            log: state.log.filter(|_| shows(Variables::LOG)),
            commit: state.commit.filter(|_| shows(Variables::COMMIT)),
            applied: state.applied.filter(|_| shows(Variables::COMMIT)),
            progress: if shows(Variables::PROGRESS) { state.progress } else { vec![] },
            knows_timeout: shows(Variables::TIMEOUT),
            ..state
        }
    }

    pub(super) fn receive(&mut self, at: Instant, input: StepInput) {
        self.unanswered += usize::from(matches!(input, StepInput::Request(_)));
        self.is_behind = self.shows_accesses;
        self.step(at).inputs.push(input);
    }

    pub(super) fn send(&mut self, at: Instant, rpc: RecordedRpc) {
        self.show(at, ObservableEffect::Request(rpc.call));
        self.step(at).outputs.requests.push(rpc);
    }

    pub(super) fn answer(&mut self, at: Instant, rpc: RecordedRpc) {
        self.unanswered = self.unanswered.saturating_sub(1);
        self.show(at, ObservableEffect::Reply(rpc.call));
        self.step(at).outputs.replies.push(rpc);
    }

    /// The act of a message comes just before its event.
    fn show(&mut self, at: Instant, shown: ObservableEffect) {
        if let Some(last) = self.step(at).statements.last_mut()
            && last.shown == ObservableEffect::Nothing
            && matches!(last.act.effect, VisibleEffect::Sends(_) | VisibleEffect::Answers(_))
        {
            last.shown = shown;
        }
    }

    /// Records any event other than an input or a message of Raft.
    pub(super) fn observe(&mut self, at: Instant, event: &TraceEvent<'_>) {
        let outputs = &mut self.step(at).outputs;
        match *event {
            TraceEvent::CommandAccepted { index, term, command, .. } => {
                outputs.accepted.push(AcceptedStart { index, term, hash: hash(command) });
            }
            TraceEvent::Applied { index, command, .. } => {
                outputs.deliveries.push(AppliedMessage::Command { index, hash: hash(command) });
            }
            TraceEvent::SnapshotApplied { index, snapshot, .. } => {
                outputs.deliveries.push(AppliedMessage::Snapshot { index, size: snapshot.len() });
            }
            TraceEvent::SnapshotRestored { index, .. } => outputs.deliveries.push(AppliedMessage::Restored { index }),
            TraceEvent::Saved { snapshot_len, .. } => {
                outputs.has_saved = true;
                outputs.saved = None;
                outputs.saved_snapshot = snapshot_len.or(outputs.saved_snapshot);
            }
            TraceEvent::SavedInspected { saved, terms, .. } => {
                outputs.saved =
                    Some((*saved, terms.map(|terms| saved.base_index.saturating_add(terms.len() as Index))));
            }
            TraceEvent::Executed { act, .. } => self.executed(at, act),
            TraceEvent::Client { call, message: ClientMessage::Answered { .. } } => {
                self.show(at, ObservableEffect::Result(call.from))
            }
            TraceEvent::StateChanged { term, is_leader, .. } => {
                self.now.term = term;
                if is_leader != self.now.leads() {
                    self.now.role = if is_leader { Role::Leader } else { Role::Follower };
                }
            }
            TraceEvent::Inspected { inspection, log, progress, .. } => self.inspected(inspection, log, progress),
            TraceEvent::Obscured { .. } => self.is_hidden = true,
            TraceEvent::Unread { variables, .. } => self.unknown = variables,
            TraceEvent::Stalled { .. } => self.stalls += 1,
            TraceEvent::StallEnded { .. } => self.stalls = self.stalls.saturating_sub(1),
            _ => {}
        }
    }

    fn executed(&mut self, at: Instant, act: &StatementEffect) {
        match act.effect {
            VisibleEffect::Runs(_) => {
                self.shows_accesses = true;
                self.is_behind = false;
            }
            // No inspection reports a change of this variable alone.
            VisibleEffect::Writes { variable: ServerVariable::Applied, values: [before, after] }
                if !act.history.is_unconfirmed || before == self.now.applied =>
            {
                self.now.applied = after
            }
            _ => {}
        }
        let ServerStep { server, statements, accesses, restore, began, .. } = self.step(at);
        match &act.effect {
            VisibleEffect::Runs(path) if accesses.len() < CAPACITY => {
                if began.is_none() {
                    *began = act.stack.first().cloned();
                }
                for access in path.iter() {
                    match access.usage {
                        AccessKind::Returns => {}
                        AccessKind::Decodes | AccessKind::Replaces(_) => restore.push(access.clone()),
                        _ => accesses.push(access.clone()),
                    }
                }
            }
            VisibleEffect::Runs(_) | VisibleEffect::Sets(_) | VisibleEffect::Settles => {}
            _ if statements.len() < CAPACITY => {
                statements.push(EffectiveStatement {
                    at,
                    server: *server,
                    act: act.clone(),
                    shown: ObservableEffect::Nothing,
                });
            }
            _ => {}
        }
    }

    fn inspected(&mut self, inspection: &Inspection, change: LogChange<'_>, progress: &[Progress]) {
        let mut log: TermRuns = self.now.log.take().unwrap_or_default();
        if log.base() != (inspection.base_index, change.base_term) {
            log.rebase(inspection.base_index, change.base_term);
        }
        log.truncate(change.kept);
        change.terms.iter().for_each(|term| log.push(*term));
        self.is_hidden = false;
        self.now = RaftVariables {
            term: inspection.current_term,
            role: inspection.role,
            vote: Some(inspection.voted_for),
            log: Some(log),
            commit: Some(inspection.commit_index),
            applied: Some(inspection.last_applied),
            progress: progress.to_vec(),
            deadline: inspection.election_deadline,
            knows_timeout: true,
        };
    }
}
