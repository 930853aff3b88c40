//! The released acts. Their places are text.

use std::sync::Arc;

use crate::base::{Incarnation, SourcePlace};
use crate::compat::view::{View, view};
use crate::trace::{Access, Argument, FieldChange, Heard, Trace, Variable, internal as own};

/// Places in the implementation's source, such as `raft/raft.go:88`: a statement, and then its callers.
pub type Stack = Arc<[Arc<str>]>;

/// What a statement does.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Act {
    /// What it changes, sends or saves.
    pub effect: Effect,
    /// The statement. Empty if it is unknown.
    pub stack: Stack,
    /// How its goroutine came there.
    pub history: History,
}

impl Act {
    /// Creates an act of which only the place is known.
    pub fn at(effect: Effect, place: impl ToString) -> Act {
        Act { effect, stack: Arc::new([place.to_string().into()]), history: History::default() }
    }
}

/// The effect of a statement. An act that sends, answers, saves or applies precedes the event about this.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Effect {
    /// It changes a variable.
    Writes {
        /// The variable.
        variable: Variable,
        /// Its value before and after that. Of the log, this is the number of elements.
        values: [Option<u64>; 2],
    },
    /// It sends a request, whose fields these statements have set.
    Sends(Vec<(Argument, Stack)>),
    /// It returns from a handler, whose results these statements have set.
    Answers(Vec<(Argument, Stack)>),
    /// It saves the state.
    Saves,
    /// It gives a message to the service, which takes it with this statement if it is the implementation's own.
    Applies(Stack),
    /// It decodes the saved state.
    Restores,
    /// It changes a field of the service.
    Sets(Arc<FieldChange>),
    /// The service has processed all that it has taken from Raft, and waits for more. The statement is the one that has
    /// last decoded a snapshot.
    Settles,
    /// The server has run these statements since its last act of this kind.
    Runs(Arc<[Access]>),
}

/// What a goroutine has done before an act. Unknown stacks are empty.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct History {
    /// The `go` statement that has started it, with its callers, and so on.
    pub started: Stack,
    /// Where it has last waited by itself, or else the goroutine that has started it.
    pub woke: Stack,
    /// The number of the goroutine that has waited there. It tells apart several loops at the same lines.
    pub waiter: u32,
    /// The message that it reacts to.
    pub heard: Option<Heard>,
    /// Where it has last compared the term or the role since then.
    pub read_turn: Stack,
    /// Where it has last read the log since then.
    pub read_log: Stack,
    /// A statement that has stored an approving reply of an earlier term in a variable that this goroutine has read since.
    pub stale_source: Option<(Stack, Heard)>,
}

impl Trace {
    /// Reports the statement that causes the next event of a server, if a sink wants it and `place` returns it.
    pub fn act<P: ToString>(
        &self,
        server: Incarnation,
        effect: impl FnOnce() -> Effect,
        place: impl FnOnce() -> Option<P>,
    ) {
        self.report_act(server, || effect().own(), place);
    }
}

impl View for Stack {
    type Own = own::Stack;

    fn of(own: &own::Stack) -> Stack {
        own.iter().map(|place| place.to_string().into()).collect()
    }

    fn own(&self) -> own::Stack {
        self.iter().map(|place| SourcePlace::parse(place)).collect()
    }
}

impl View for (Argument, Stack) {
    type Own = (Argument, own::Stack);

    fn of((field, stack): &Self::Own) -> Self {
        (*field, View::of(stack))
    }

    fn own(&self) -> Self::Own {
        (self.0, self.1.own())
    }
}

impl View for (Stack, Heard) {
    type Own = (own::Stack, Heard);

    fn of((stack, heard): &Self::Own) -> Self {
        (View::of(stack), *heard)
    }

    fn own(&self) -> Self::Own {
        (self.0.own(), self.1)
    }
}

view!(Act same: ; viewed: effect, stack, history;);
view!(History same: waiter, heard; viewed: started, woke, read_turn, read_log, stale_source; others: goroutine = None, is_unconfirmed = false;);

/// Converts an effect from one of the two enums to the other, and its stacks with `$convert`.
macro_rules! convert {
    ($effect:expr, $from:path, $to:path, $convert:path) => {{
        use {$from as From, $to as To};
        match $effect {
            From::Writes { variable, values } => To::Writes { variable: *variable, values: *values },
            From::Sends(fields) => To::Sends($convert(fields)),
            From::Answers(fields) => To::Answers($convert(fields)),
            From::Saves => To::Saves,
            From::Applies(taker) => To::Applies($convert(taker)),
            From::Restores => To::Restores,
            From::Sets(change) => To::Sets(change.clone()),
            From::Settles => To::Settles,
            From::Runs(accesses) => To::Runs(accesses.clone()),
        }
    }};
}

impl View for Effect {
    type Own = own::Effect;

    fn of(own: &own::Effect) -> Effect {
        convert!(own, own::Effect, Effect, View::of)
    }

    fn own(&self) -> own::Effect {
        convert!(self, Effect, own::Effect, View::own)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn places_are_text_in_both_directions() {
        let mut act = Act::at(Effect::Sends(vec![(Argument::Term, ["src/a.rs:3:9".into()].into())]), "raft/raft.go:88");
        act.history.woke = ["somewhere".into()].into();
        assert_eq!(act.own().stack[0].line, 88);
        assert_eq!(format!("{:?}", Act::of(&act.own())), format!("{act:?}"));
    }
}
