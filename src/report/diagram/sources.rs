//! Collects the statement behind each event of a run.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::lang::source::Listing;
use crate::sim::base::Instant;
use crate::sim::trace::{CallStack, ClientMessage, ServerVariable, StatementEffect, TraceEvent, VisibleEffect};

/// Maximum number of statements. A page with more would not open.
const MOST: usize = 500_000;

/// The statements that have had an effect.
#[derive(Default)]
pub(super) struct StatementCollector {
    /// The instant, the server, the kind of effect, the number of the call or 0, and the number of the stack.
    acts: Vec<(u64, usize, &'static str, u64, usize)>,
    stacks: BTreeMap<CallStack, usize>,
    writes: Vec<DiagramWrite>,
}

/// The place of an act, the page's name for its variable, the follower if it has one, the two values, and the message.
type DiagramWrite = (usize, &'static str, Option<usize>, [Option<u64>; 2], String);

fn write_of(place: usize, act: &StatementEffect) -> Option<DiagramWrite> {
    let VisibleEffect::Writes { variable, values } = act.effect else { return None };
    let (name, follower) = match variable {
        ServerVariable::Term => ("term", None),
        ServerVariable::Vote => ("vote", None),
        ServerVariable::Log => ("log", None),
        ServerVariable::Commit => ("commit", None),
        ServerVariable::Applied => ("applied", None),
        ServerVariable::Next(follower) => ("next", Some(follower.number())),
        ServerVariable::Match(follower) => ("match", Some(follower.number())),
        ServerVariable::Role | ServerVariable::Base | ServerVariable::Timer => return None,
    };
    let message = act.history.heard.and_then(|heard| {
        Some(format!(
            "after {}{:?}, sent in term {}",
            if heard.is_reply { "a reply to " } else { "" },
            heard.kind,
            heard.term?
        ))
    });
    Some((place, name, follower, values, message.unwrap_or_default()))
}

impl StatementCollector {
    pub(super) fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        let (wanted, number) = match *event {
            TraceEvent::Executed { server, act } if self.acts.len() < MOST => {
                let kind = match act.effect {
                    VisibleEffect::Sends(_) => "sends",
                    VisibleEffect::Answers(_) => "answers",
                    VisibleEffect::Saves => "saves",
                    VisibleEffect::Applies(_) => "applies",
                    VisibleEffect::Restores => "restores",
                    VisibleEffect::Writes { variable: ServerVariable::Term | ServerVariable::Role, .. } => "turns",
                    VisibleEffect::Writes { .. } => "writes",
                    VisibleEffect::Sets(_) | VisibleEffect::Settles | VisibleEffect::Runs(_) => return,
                };
                self.writes.extend(write_of(self.acts.len(), act));
                let next = self.stacks.len();
                let stack = *self.stacks.entry(act.stack.clone()).or_insert(next);
                return self.acts.push((at.as_micros(), server.server.number(), kind, 0, stack));
            }
            TraceEvent::RequestSent { call, .. } => ("sends", call.number),
            TraceEvent::ReplySent { call, .. } => ("answers", call.number),
            TraceEvent::Client { call, message: ClientMessage::Answered { .. } } => ("answers", call.number),
            _ => return,
        };
        if let Some((time, _, kind, call @ 0, _)) = self.acts.last_mut()
            && (*time, *kind) == (at.as_micros(), wanted)
        {
            *call = number;
        }
    }

    /// Returns the statements as JSON. A stack has the place, the function and the text of its first lines.
    pub(super) fn finish(&self, listing: &Listing) -> String {
        let mut stacks = vec![Value::Null; self.stacks.len()];
        for (stack, number) in &self.stacks {
            let lines = stack.iter().filter_map(|place| listing.line_at(place)).take(3);
            stacks[*number] =
                lines.map(|line| json!([line.location().to_string(), line.function, line.text.trim()])).collect();
        }
        json!({ "acts": self.acts, "stacks": stacks, "writes": self.writes }).to_string()
    }
}
