//! A step that differs from what Raft allows, and the ways to find its lines.

use std::fmt::Display;
use std::sync::Arc;

use super::tracer::{AppliedMessage, RaftVariables, ServerStep};
use crate::analysis::diagnosis::duty::Duty;
use crate::analysis::diagnosis::stored::{Certainty, MissedDuty, StepValues};
use crate::runner::{DataRef, TaintedData};
use crate::sim::base::{Index, Instant};
use crate::sim::trace::{MessageArgument, RpcCall, RpcKind, ServerVariable};

/// Selects a statement of a step.
#[derive(Clone, Copy, Debug)]
pub(super) enum StatementSelector {
    /// The one that has changed this variable.
    Changed(ServerVariable),
    /// The same, if that change is right and another one is missing beside it.
    Beside(ServerVariable),
    /// The innermost call that has led to this change, and that a condition guards.
    Decided(ServerVariable),
    /// The one that has restarted the election timer, or has called a function that only does that.
    Restarted,
    /// The change that no save has followed.
    Unsaved(ServerVariable),
    /// The last one that has used this variable. A comparison is preferred.
    Used(ServerVariable),
    /// The one that has counted the copies of an entry, in this step or after a later timer.
    Counted,
    /// The one that has set this field of the step's request or reply.
    Field(RpcCall, MessageArgument),
    /// The one that has sent the request, or has returned the reply.
    Sent(RpcCall),
    /// The one that has computed the field of this refusal which tells the leader where to go on.
    Hint(RpcCall),
    /// The `go` statement of the goroutine that has sent it.
    Started(RpcCall),
    /// The last wait before it was sent.
    Woke(RpcCall),
    /// The one at which this goroutine has begun to wait.
    Waits(u32),
    /// The last one of this goroutine, which has ended.
    Ends(u32),
    /// The one that has put this entry into the log, in this step or an earlier one.
    Stored(Index),
    /// The one that has made this message, if it has then passed through a queue.
    Queued(AppliedMessage),
    /// The one outside of the applier that has moved `lastApplied` over this index.
    Skipped(Index),
    /// The one that has set this variable after the saved state was read.
    SetAtStart(ServerVariable),
    /// The one that has replaced this value of a variable during `Make`. For the log, the value is the number of lost entries.
    Overwritten(ServerVariable, u64),
    /// The first `Decode` of the function that should restore this variable.
    Decoded(ServerVariable),
    Saved,
    /// The same, or its caller if that has chosen what to save.
    CalledSave,
    /// The last one that has encoded a value for that.
    Encoded,
    Restored,
    Delivered,
    /// The last condition that the step has tested.
    LastBranch,
    /// The last one that has run.
    Last,
    /// The last one since this step that has looked for entries to apply.
    Applier,
    /// The first line of one of Raft's functions.
    Function(&'static str),
}

type IsRepairingStep = Box<dyn Fn(&ServerStep) -> bool + Send>;

pub(super) struct WrongStep {
    pub(super) step: Arc<ServerStep>,
    pub(super) duty: Duty,
    /// Says what it has done, and with which values.
    pub(super) sentence: String,
    pub(super) values: Vec<StepValues>,
    pub(super) note: Option<&'static str>,
    /// Its lines, the most telling first.
    pub(super) selectors: Vec<(Arc<ServerStep>, StatementSelector)>,
    /// Whether no correct Raft does this. Otherwise, it may do the work later, or may not need it.
    pub(super) is_certain: bool,
    /// Whether it has only passed on what an earlier step has tainted, so that it is never the mistake.
    pub(super) is_carrier: bool,
    /// The data on which it has relied. If an earlier step has tainted these, the mistake is there.
    pub(super) uses: Vec<DataRef>,
    pub(super) taints: Vec<DataRef>,
    pub(super) repair: Option<IsRepairingStep>,
    /// When the data of its own server were right again.
    pub(super) repaired: Option<Instant>,
}

impl WrongStep {
    /// `what` continues a sentence that begins with the server.
    pub(super) fn doubtful(step: &Arc<ServerStep>, duty: Duty, what: impl Display) -> WrongStep {
        WrongStep {
            step: step.clone(),
            duty,
            sentence: format!("{} {what}", step.server.server),
            values: vec![],
            note: None,
            selectors: vec![],
            is_certain: false,
            is_carrier: false,
            uses: vec![],
            taints: vec![],
            repair: None,
            repaired: None,
        }
    }

    pub(super) fn certain(step: &Arc<ServerStep>, duty: Duty, what: impl Display) -> WrongStep {
        WrongStep { is_certain: true, ..WrongStep::doubtful(step, duty, what) }
    }

    pub(super) fn row(mut self, name: &str, text: impl Display) -> WrongStep {
        self.values.push(StepValues::Seen { name: name.to_owned(), value: text.to_string() });
        self
    }

    /// Adds a row with the values of a variable.
    pub(super) fn values(
        mut self,
        name: &str,
        before: impl Display,
        expected: impl Display,
        after: impl Display,
    ) -> WrongStep {
        let [name, before, expected, after] =
            [name.to_owned(), before.to_string(), expected.to_string(), after.to_string()];
        self.values.push(StepValues::Compared { name, before, expected, after });
        self
    }

    pub(super) fn missed_duty(&self) -> MissedDuty {
        let certainty = if self.is_certain { Certainty::Proven } else { Certainty::Observed };
        MissedDuty { duty: self.duty, certainty, sentence: self.sentence.clone(), values: self.values.clone() }
    }

    pub(super) fn at(self, selectors: impl IntoIterator<Item = StatementSelector>) -> WrongStep {
        let step = self.step.clone();
        self.also_at(Some(&step), selectors)
    }

    /// Adds lines of another step, if there is one.
    pub(super) fn also_at(
        mut self,
        step: Option<&Arc<ServerStep>>,
        selectors: impl IntoIterator<Item = StatementSelector>,
    ) -> WrongStep {
        self.selectors.extend(selectors.into_iter().filter_map(|selector| Some((step?.clone(), selector))));
        self
    }

    /// Adds the line at which a goroutine has begun to wait in a step.
    pub(super) fn at_wait(mut self, wait: Option<(&Arc<ServerStep>, u32)>) -> WrongStep {
        self.selectors.extend(wait.map(|(step, goroutine)| (step.clone(), StatementSelector::Waits(goroutine))));
        self
    }

    pub(super) fn using(mut self, data: impl IntoIterator<Item = DataRef>) -> WrongStep {
        self.uses.extend(data);
        self
    }

    pub(super) fn tainting(mut self, data: impl IntoIterator<Item = DataRef>) -> WrongStep {
        self.taints.extend(data);
        self
    }

    /// Says which later step of the server repairs its data. By default, any change of a tainted variable does.
    pub(super) fn until(self, repair: impl Fn(&ServerStep) -> bool + Send + 'static) -> WrongStep {
        WrongStep { repair: Some(Box::new(repair)), ..self }
    }

    /// Returns whether a later step of the same server repairs its data.
    pub(super) fn is_repaired_by(&self, later: &ServerStep) -> bool {
        let is_on_disk = |datum: &DataRef| matches!(datum, DataRef::Saved(..) | DataRef::Snapshot(_));
        let is_changed = |datum: &DataRef| matches!(*datum, DataRef::Memory(_, variable) if differ(&later.before, &later.after, variable));
        match &self.repair {
            _ if later.boots() => !self.taints.iter().any(is_on_disk),
            Some(repairs) => repairs(later),
            None => self.taints.iter().any(is_changed),
        }
    }

    /// Returns the variable whose value the first line has only passed on. Its writes say more than the code around that line.
    pub(super) fn variable_that_was_read(&self) -> Option<ServerVariable> {
        match self.selectors.first()? {
            (step, StatementSelector::Field(call, MessageArgument::EntryTerm))
                if step.base_named_by(*call).is_some() =>
            {
                Some(ServerVariable::Log)
            }
            (_, StatementSelector::Field(call, MessageArgument::Index)) if call.kind == RpcKind::AppendEntries => {
                Some(ServerVariable::Next(call.to))
            }
            (_, StatementSelector::Field(_, MessageArgument::Commit)) => Some(ServerVariable::Commit),
            (_, StatementSelector::Delivered | StatementSelector::Skipped(_))
                if self.uses.first() == Some(&self.step.memory(ServerVariable::Applied)) =>
            {
                Some(ServerVariable::Applied)
            }
            _ => None,
        }
    }

    pub(super) fn damage(&self) -> TaintedData<'_> {
        // Steps overlap if goroutines stall. So their order decides which one is earlier, and not their times.
        TaintedData { data: &self.taints, since: Instant::START, repaired: self.repaired }
    }
}

/// Returns whether a variable has different values in two states.
pub(super) fn differ(one: &RaftVariables, other: &RaftVariables, variable: ServerVariable) -> bool {
    match variable {
        ServerVariable::Term => one.term != other.term,
        ServerVariable::Vote => one.vote != other.vote,
        ServerVariable::Role => one.role != other.role,
        ServerVariable::Log => one.last_entry() != other.last_entry(),
        ServerVariable::Base => one.base() != other.base(),
        ServerVariable::Commit => one.commit != other.commit,
        ServerVariable::Applied => one.applied != other.applied,
        ServerVariable::Next(peer) => one.next_index(peer) != other.next_index(peer),
        ServerVariable::Match(peer) => one.match_index(peer) != other.match_index(peer),
        ServerVariable::Timer => one.deadline != other.deadline,
    }
}
