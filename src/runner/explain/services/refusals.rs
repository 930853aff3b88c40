//! Finds a write that a clerk has ended after a refusal.
//!
//! Solutions name their errors as they like, so this only compares replies. A refusal is the answer of a server that does not
//! lead, to a write that no Raft has accepted.

use std::collections::{BTreeMap, BTreeSet};

use super::calls::SHOWN;
use crate::base::{ClientId, ControllerRequest, Incarnation, Instant, shortened};
use crate::trace::internal::{ClientMessage, Event, Sink};

pub(super) struct Reply {
    pub(super) server: Incarnation,
    pub(super) text: String,
    is_of_leader: bool,
}

pub(super) struct IgnoredRefusal {
    pub(super) at: Instant,
    pub(super) client: ClientId,
    pub(super) operation: &'static str,
    pub(super) reply: Reply,
}

/// An operation that has not returned.
#[derive(Default)]
struct Open {
    is_write: bool,
    may_be_accepted: bool,
    /// The replies that are under way, by their calls.
    replies: BTreeMap<u64, Reply>,
    last_reply: Option<Reply>,
}

#[derive(Default)]
pub(super) struct Refusals {
    open: BTreeMap<ClientId, Open>,
    /// The servers that have reported that they do not lead.
    followers: BTreeSet<Incarnation>,
    /// The client of the command that is about to be accepted, if it is known.
    origin: Option<ClientId>,
    /// The replies with which leaders have ended writes.
    successes: BTreeSet<String>,
    /// The replies after which a clerk has tried again.
    retried: BTreeSet<String>,
    first: Option<IgnoredRefusal>,
}

impl Refusals {
    /// Returns the first one, if the run shows that its reply means no success. Otherwise, the follower may have claimed one.
    pub(super) fn ignored(&self) -> Option<&IgnoredRefusal> {
        let first = self.first.as_ref()?;
        let reply = &first.reply.text;
        let is_refusal =
            if self.successes.is_empty() { self.retried.contains(reply) } else { !self.successes.contains(reply) };
        is_refusal.then_some(first)
    }

    fn returned(&mut self, at: Instant, client: ClientId, operation: &'static str) {
        let Some(Open { is_write: true, may_be_accepted, last_reply: Some(reply), .. }) = self.open.remove(&client)
        else {
            return;
        };
        if reply.is_of_leader {
            self.successes.insert(reply.text);
        } else if !may_be_accepted {
            self.first.get_or_insert(IgnoredRefusal { at, client, operation, reply });
        }
    }
}

impl Sink for Refusals {
    fn event(&mut self, at: Instant, event: &Event<'_>) {
        match *event {
            Event::OperationBegan { client, operation } => {
                self.open.insert(client, Open { is_write: operation.value().is_some(), ..Open::default() });
            }
            Event::ControllerCalled { client, request } => {
                let is_write = !matches!(request, ControllerRequest::Query(_));
                self.open.insert(client, Open { is_write, ..Open::default() });
            }
            Event::StateChanged { server, is_leader: true, .. } => _ = self.followers.remove(&server),
            Event::StateChanged { server, .. } => _ = self.followers.insert(server),
            Event::RequestSubmitted { origin, .. } => self.origin = Some(origin.client),
            Event::CommandAccepted { .. } => {
                let origin = self.origin.take();
                for (client, open) in &mut self.open {
                    open.may_be_accepted |= origin.is_none_or(|origin| origin == *client);
                }
            }
            Event::Client { call, message } => {
                let Some(open) = self.open.get_mut(&call.from) else { return };
                match message {
                    ClientMessage::Answered { server, reply, .. } => {
                        let text = shortened(&format!("{reply:?}"), SHOWN).into_owned();
                        let is_of_leader = !self.followers.contains(&server);
                        open.replies.insert(call.number, Reply { server, text, is_of_leader });
                    }
                    ClientMessage::ReplyDelivered => open.last_reply = open.replies.remove(&call.number),
                    ClientMessage::Sent { .. } => self.retried.extend(open.last_reply.take().map(|reply| reply.text)),
                    ClientMessage::Lost(_) => open.last_reply = None,
                    _ => {}
                }
            }
            Event::OperationEnded { client, operation, .. } => self.returned(at, client, operation.name()),
            Event::ControllerReturned { client, request, .. } => self.returned(at, client, request.name()),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::{Command, ServerId};
    use crate::trace::{ClientCall, Operation};

    /// Each write has: whether its server leads, whether a Raft accepts a command meanwhile, and its replies.
    fn blames_clerk(writes: &[(bool, bool, &str)]) -> bool {
        let server = Incarnation { server: ServerId::new(0), life: 1 };
        let client = ClientId::new(1);
        let call = ClientCall { number: 1, name: "Put", from: client, to: server.server };
        let operation = Operation::Put { key: "k", value: "v" };
        let mut refusals = Refusals::default();
        let mut tell = |event: Event<'_>| refusals.event(Instant::START, &event);
        for (is_leader, is_accepted, replies) in writes {
            tell(Event::StateChanged { server, term: 1, is_leader: *is_leader });
            tell(Event::OperationBegan { client, operation });
            if *is_accepted {
                tell(Event::CommandAccepted { server, index: 1, term: 1, command: &Command::integer(1) });
            }
            for reply in replies.split(' ') {
                tell(Event::Client { call, message: ClientMessage::Sent { args: &(), bytes: &[] } });
                tell(Event::Client { call, message: ClientMessage::Answered { server, reply: &reply, bytes: &[] } });
                tell(Event::Client { call, message: ClientMessage::ReplyDelivered });
            }
            tell(Event::OperationEnded { client, operation, value: None });
        }
        refusals.ignored().is_some()
    }

    #[test]
    fn clerk_is_only_blamed_for_what_it_could_know() {
        assert!(blames_clerk(&[(false, false, "ErrRetry"), (true, true, "OK")]));
        assert!(!blames_clerk(&[(false, false, "OK"), (true, true, "OK")]), "the follower has claimed success");
        assert!(blames_clerk(&[(false, false, "ErrRetry ErrRetry")]), "it has tried again after the same reply");
        assert!(!blames_clerk(&[(false, false, "OK")]), "nothing shows what the reply means");
        assert!(!blames_clerk(&[(true, false, "OK")]), "the leader has taken it for a duplicate");
        assert!(!blames_clerk(&[(false, true, "ErrRetry"), (true, true, "OK")]), "it may have been executed");
    }
}
