//! One step of a server: what it got, what it did, and its state before and after that.

use std::sync::Arc;

use crate::analysis::diagnosis::location::LineExecution;
use crate::runner::DataRef;
use crate::sim::base::{ClientId, Incarnation, Index, Instant, ServerId, SourceLocation, Term};
use crate::sim::evidence::RpcId;
use crate::sim::trace::{
    AccessKind, Description, MemoryAccess, MessageArgument, Progress, ReplyDescription, Role, RpcCall, RpcKind,
    SavedState, ServerVariable, StatementEffect, VisibleEffect,
};
use crate::tester::rules::TermRuns;
use crate::tester::rules::allowed::AppendPosition;

/// The variables of a server. Those that raftlab cannot read are none.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(in crate::analysis::diagnosis) struct RaftVariables {
    pub(in crate::analysis::diagnosis) term: Term,
    pub(in crate::analysis::diagnosis) role: Role,
    pub(in crate::analysis::diagnosis) vote: Option<Option<ServerId>>,
    pub(in crate::analysis::diagnosis) log: Option<TermRuns>,
    pub(in crate::analysis::diagnosis) commit: Option<Index>,
    pub(in crate::analysis::diagnosis) applied: Option<Index>,
    /// For each server of its group, if it leads.
    pub(in crate::analysis::diagnosis) progress: Vec<Progress>,
    pub(in crate::analysis::diagnosis) deadline: Option<Instant>,
    /// Whether `deadline` is when the timer ends. If the code only stores when it last heard from a leader, `deadline` just
    /// shows that the timer has restarted.
    pub(in crate::analysis::diagnosis) knows_timeout: bool,
}

impl RaftVariables {
    pub(in crate::analysis::diagnosis) fn leads(&self) -> bool {
        self.role == Role::Leader
    }

    pub(in crate::analysis::diagnosis) fn base(&self) -> Option<Index> {
        self.log.as_ref().map(TermRuns::base_index)
    }

    pub(in crate::analysis::diagnosis) fn last_index(&self) -> Option<Index> {
        self.log.as_ref().map(TermRuns::last_index)
    }

    /// Returns the term and the index of its last entry.
    pub(in crate::analysis::diagnosis) fn last_entry(&self) -> Option<(Term, Index)> {
        self.log.as_ref().map(|log| (log.last_term(), log.last_index()))
    }

    pub(in crate::analysis::diagnosis) fn term_at(&self, index: Index) -> Option<Term> {
        self.log.as_ref()?.term(index)
    }

    pub(in crate::analysis::diagnosis) fn next_index(&self, follower: ServerId) -> Option<Index> {
        // Without this variable, all values are 0.
        let is_known = self.progress.iter().any(|progress| progress.next_index > 0);
        self.progress_of(follower).filter(|_| is_known).map(|progress| progress.next_index)
    }

    pub(in crate::analysis::diagnosis) fn match_index(&self, follower: ServerId) -> Option<Index> {
        self.progress_of(follower).map(|progress| progress.match_index)
    }

    fn progress_of(&self, follower: ServerId) -> Option<Progress> {
        self.progress.get(follower.number().checked_rem(self.progress.len())?).copied()
    }
}

/// A request, and its reply if it has one yet.
#[derive(Clone, Copy, Debug)]
pub(in crate::analysis::diagnosis) struct RecordedRpc {
    pub(in crate::analysis::diagnosis) call: RpcCall,
    pub(in crate::analysis::diagnosis) request: Description,
    pub(in crate::analysis::diagnosis) reply: ReplyDescription,
}

impl RecordedRpc {
    pub(in crate::analysis::diagnosis) fn name(&self) -> RpcId {
        self.call.into()
    }

    pub(in crate::analysis::diagnosis) fn is_for_votes(&self) -> bool {
        self.call.kind == RpcKind::RequestVote
    }

    /// Returns whether the reply says yes, if that is known.
    pub(in crate::analysis::diagnosis) fn approves(&self) -> Option<bool> {
        match self.reply {
            ReplyDescription::RequestVote { vote_granted, .. } => Some(vote_granted),
            ReplyDescription::AppendEntries { success, .. } => Some(success),
            ReplyDescription::InstallSnapshot { term } => Some(term <= self.request.term()?),
            ReplyDescription::Other => None,
        }
    }

    /// Returns the index through which a follower that approves has the leader's log.
    pub(in crate::analysis::diagnosis) fn last_index(&self) -> Option<Index> {
        match self.request {
            Description::InstallSnapshot { last_included_index, .. } => Some(last_included_index),
            _ => AppendPosition::of(&self.request).map(|append| append.last_index),
        }
    }
}

/// What begins a step. One without an input follows a timer or a call of `Start`.
#[derive(Clone, Copy, Debug)]
pub(in crate::analysis::diagnosis) enum StepInput {
    Boot,
    Request(RecordedRpc),
    Reply(RecordedRpc),
    Snapshot { index: Index, size: usize },
}

/// What the service has got. Commands are known by their hashes.
#[derive(Clone, Copy, Debug)]
pub(in crate::analysis::diagnosis) enum AppliedMessage {
    Command {
        index: Index,
        hash: u64,
    },
    Snapshot {
        index: Index,
        size: usize,
    },
    /// The service has read the saved snapshot itself.
    Restored {
        index: Index,
    },
}

impl AppliedMessage {
    pub(in crate::analysis::diagnosis) fn index(self) -> Index {
        let (AppliedMessage::Command { index, .. }
        | AppliedMessage::Snapshot { index, .. }
        | AppliedMessage::Restored { index }) = self;
        index
    }
}

/// A command that `Start` has accepted.
#[derive(Clone, Copy, Debug)]
pub(in crate::analysis::diagnosis) struct AcceptedStart {
    pub(in crate::analysis::diagnosis) index: Index,
    pub(in crate::analysis::diagnosis) term: Term,
    pub(in crate::analysis::diagnosis) hash: u64,
}

/// A statement that has had an effect.
#[derive(Clone, Debug)]
pub(in crate::analysis::diagnosis) struct EffectiveStatement {
    pub(in crate::analysis::diagnosis) at: Instant,
    pub(in crate::analysis::diagnosis) server: Incarnation,
    pub(in crate::analysis::diagnosis) act: StatementEffect,
    pub(in crate::analysis::diagnosis) shown: ObservableEffect,
}

/// What others could see of a statement.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::analysis::diagnosis) enum ObservableEffect {
    Nothing,
    Request(RpcCall),
    Reply(RpcCall),
    /// A reply to a client.
    Result(ClientId),
}

impl EffectiveStatement {
    /// Returns the values before and after the statement, if it changes this variable.
    pub(in crate::analysis::diagnosis) fn changed(&self, wanted: ServerVariable) -> Option<[Option<u64>; 2]> {
        match self.act.effect {
            VisibleEffect::Writes { variable, values } if variable == wanted => Some(values),
            _ => None,
        }
    }

    pub(in crate::analysis::diagnosis) fn is_at(&self, place: &SourceLocation) -> bool {
        self.act.stack.first().is_some_and(|own| own == place)
    }

    pub(in crate::analysis::diagnosis) fn actor(&self) -> LineExecution {
        LineExecution { server: self.server, goroutine: self.act.history.goroutine, step: [self.at; 2] }
    }

    pub(in crate::analysis::diagnosis) fn saves(&self) -> bool {
        matches!(self.act.effect, VisibleEffect::Saves)
    }
}

/// What a server has done in a step.
#[derive(Debug, Default)]
pub(in crate::analysis::diagnosis) struct StepOutputs {
    pub(in crate::analysis::diagnosis) requests: Vec<RecordedRpc>,
    pub(in crate::analysis::diagnosis) replies: Vec<RecordedRpc>,
    pub(in crate::analysis::diagnosis) accepted: Vec<AcceptedStart>,
    pub(in crate::analysis::diagnosis) deliveries: Vec<AppliedMessage>,
    pub(in crate::analysis::diagnosis) has_saved: bool,
    /// What it has saved last, with the last index of that log, as far as raftlab has read it.
    pub(in crate::analysis::diagnosis) saved: Option<(SavedState, Option<Index>)>,
    pub(in crate::analysis::diagnosis) saved_snapshot: Option<usize>,
}

/// All that a server does until its goroutines wait again.
#[derive(Debug)]
pub(in crate::analysis::diagnosis) struct ServerStep {
    /// Steps are numbered in the order in which they end.
    pub(in crate::analysis::diagnosis) number: u64,
    pub(in crate::analysis::diagnosis) at: Instant,
    pub(in crate::analysis::diagnosis) end: Instant,
    pub(in crate::analysis::diagnosis) server: Incarnation,
    pub(in crate::analysis::diagnosis) inputs: Vec<StepInput>,
    pub(in crate::analysis::diagnosis) before: Arc<RaftVariables>,
    pub(in crate::analysis::diagnosis) after: Arc<RaftVariables>,
    pub(in crate::analysis::diagnosis) outputs: StepOutputs,
    pub(in crate::analysis::diagnosis) statements: Vec<EffectiveStatement>,
    pub(in crate::analysis::diagnosis) accesses: Vec<MemoryAccess>,
    /// The calls of `Decode` during `Make`, and its later writes to the persistent variables.
    pub(in crate::analysis::diagnosis) restore: Vec<MemoryAccess>,
    /// In Rust, the `.await` at which its first task has gone on, or where that was spawned.
    pub(in crate::analysis::diagnosis) began: Option<SourceLocation>,
    /// Whether it has ended by itself, and not through a crash, the end of the run or a long wait.
    pub(in crate::analysis::diagnosis) is_whole: bool,
}

impl ServerStep {
    /// Returns one of the server's variables.
    pub(in crate::analysis::diagnosis) fn memory(&self, variable: ServerVariable) -> DataRef {
        DataRef::Memory(self.server.server, variable)
    }

    /// Returns the messages that it has got.
    pub(in crate::analysis::diagnosis) fn messages(&self) -> impl Iterator<Item = DataRef> {
        let requests =
            self.received_requests().chain(self.received_replies()).map(|rpc| DataRef::Request(rpc.call.number));
        self.received_replies().map(|rpc| DataRef::Reply(rpc.call.number)).chain(requests)
    }

    pub(in crate::analysis::diagnosis) fn boots(&self) -> bool {
        matches!(self.inputs.first(), Some(StepInput::Boot))
    }

    /// Returns the request that the step has handled from its arrival to its reply, if it has done nothing else.
    pub(in crate::analysis::diagnosis) fn handled(&self) -> Option<RecordedRpc> {
        match (&self.inputs[..], &self.outputs.replies[..]) {
            ([StepInput::Request(request)], [reply]) if request.call == reply.call => Some(*reply),
            _ => None,
        }
    }

    pub(in crate::analysis::diagnosis) fn received_requests(&self) -> impl Iterator<Item = &RecordedRpc> {
        self.inputs.iter().filter_map(|input| if let StepInput::Request(rpc) = input { Some(rpc) } else { None })
    }

    pub(in crate::analysis::diagnosis) fn received_replies(&self) -> impl Iterator<Item = &RecordedRpc> {
        self.inputs.iter().filter_map(|input| if let StepInput::Reply(rpc) = input { Some(rpc) } else { None })
    }

    /// Returns the statement that has sent the request or the reply of a call.
    pub(in crate::analysis::diagnosis) fn message(&self, call: RpcCall) -> Option<&EffectiveStatement> {
        self.statements.iter().find(|statement| {
            [ObservableEffect::Request(call), ObservableEffect::Reply(call)].contains(&statement.shown)
        })
    }

    /// Returns the statement that has set a field of that message.
    pub(in crate::analysis::diagnosis) fn writer_of(
        &self,
        call: RpcCall,
        wanted: MessageArgument,
    ) -> Option<&[SourceLocation]> {
        let (VisibleEffect::Sends(fields) | VisibleEffect::Answers(fields)) = &self.message(call)?.act.effect else {
            return None;
        };
        fields.iter().find(|(field, _)| *field == wanted).map(|(_, stack)| &stack[..])
    }

    /// Returns the last index of the server's snapshot, if the request of a call states the term of that entry. A solution can
    /// keep that term in two places, and raftlab only reads one of them.
    pub(in crate::analysis::diagnosis) fn base_named_by(&self, call: RpcCall) -> Option<Index> {
        let index = match self.outputs.requests.iter().find(|rpc| rpc.call == call)?.request {
            Description::RequestVote { last_log_index, .. } => last_log_index,
            Description::AppendEntries { prev_log_index, .. } => prev_log_index,
            _ => return None,
        };
        self.after.base().filter(|base| *base == index && index > 0)
    }

    /// Returns the last statement that changes a variable.
    pub(in crate::analysis::diagnosis) fn change_of(&self, variable: ServerVariable) -> Option<&EffectiveStatement> {
        self.statements.iter().rfind(|statement| statement.changed(variable).is_some())
    }

    /// Returns the first statement that lowers a variable, or shortens the log.
    pub(in crate::analysis::diagnosis) fn lowering(&self, variable: ServerVariable) -> Option<&EffectiveStatement> {
        self.statements
            .iter()
            .find(|statement| statement.changed(variable).is_some_and(|[before, after]| after < before))
    }

    pub(in crate::analysis::diagnosis) fn begins_to_lead(&self) -> bool {
        self.after.leads() && !(self.before.leads() && self.before.term == self.after.term)
    }

    /// While one goroutine stalls, the others can work in one role, and then win a whole election. The states before and after
    /// such a step do not show which role has made a change.
    pub(in crate::analysis::diagnosis) fn joins_election_with_other_work(&self) -> bool {
        let is_new_vote = |rpc: &RecordedRpc| rpc.is_for_votes() && rpc.request.term() == Some(self.after.term);
        let leads_new_term = self.after.leads() && self.after.term > self.before.term;
        leads_new_term
            && self.received_replies().any(is_new_vote)
            && (self.before.leads() || self.received_requests().any(|rpc| !rpc.is_for_votes()))
    }

    /// Returns whether a statement reads or writes a variable.
    pub(in crate::analysis::diagnosis) fn uses(&self, variable: ServerVariable) -> bool {
        self.accesses.iter().any(|access| access.is_to(variable))
    }

    pub(in crate::analysis::diagnosis) fn has_waited(&self) -> bool {
        self.accesses.iter().any(|access| access.usage == AccessKind::Waits)
    }

    /// Returns whether a goroutine has only looked, and waits again.
    pub(super) fn is_idle(&self) -> bool {
        let StepOutputs { requests, replies, accepted, deliveries, .. } = &self.outputs;
        let is_silent = requests.is_empty() && replies.is_empty() && accepted.is_empty() && deliveries.is_empty();
        is_silent && self.inputs.is_empty() && self.statements.is_empty() && self.before == self.after
    }
}
