//! A library's messages and calls.
//!
//! The network and the rules know requests with replies. So each message stays open as a request for a while, and a one-way
//! message that answers it travels as its reply. If it is unclear which request that is, the rules get no description.

use std::collections::VecDeque;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;

use super::env::{id_of, server_of};
use super::meaning::NAMES;
use super::{Env, Id, Meaning};
use crate::base::{Instant, Party};
use crate::net::{Answer, Outgoing, OutgoingReply, Request, Responder};
use crate::sim::Place;
use crate::trace::{Computed, Effect, ReplyDescription};

/// How long a message stays open. This is longer than the stalls of all built-in tests.
const OPEN: Duration = Duration::from_secs(5);

/// A message from another server.
#[derive(Clone, Debug)]
pub struct Message {
    /// Its sender.
    pub from: Id,
    /// The bytes that it has sent.
    pub data: Bytes,
    /// Counts the messages of the receiver.
    pub(crate) number: u64,
}

/// The messages that a server has not answered, the oldest first.
#[derive(Default)]
pub(super) struct Requests {
    open: VecDeque<Open>,
    delivered: u64,
    /// The number of the last message that the library has seen, if its adapter has a queue.
    seen: Option<u64>,
}

struct Open {
    number: u64,
    from: Id,
    meaning: Meaning,
    since: Instant,
    responder: Responder,
}

impl Requests {
    fn is_seen(&self, open: &Open) -> bool {
        self.seen.is_none_or(|seen| open.number <= seen)
    }

    /// Removes the request that a message answers. Also returns whether that is certain.
    fn take_answered(&mut self, to: Id, reply: Meaning) -> Option<(Open, bool)> {
        let fits = |open: &Open| open.from == to && self.is_seen(open) && reply.can_answer(open.meaning);
        let identified = self.open.iter().position(|open| fits(open) && reply.identifies(open.meaning));
        let position = identified.or_else(|| self.open.iter().rposition(fits))?;
        let is_certain = identified.is_some() || self.open.iter().position(fits) == Some(position);
        Some((self.open.remove(position)?, is_certain))
    }

    fn take_expired(&mut self, now: Instant) -> Option<Open> {
        self.open.front().filter(|open| self.is_seen(open) && now.since(open.since) > OPEN)?;
        self.open.pop_front()
    }
}

fn encode(meaning: Meaning, data: &[u8]) -> Vec<u8> {
    let mut bytes = postcard::to_extend(&meaning, Vec::with_capacity(data.len() + 32)).expect("it only has numbers");
    bytes.extend_from_slice(data);
    bytes
}

/// Returns none for the empty reply that closes a message.
fn decode(bytes: &Bytes) -> Option<(Meaning, Bytes)> {
    let (meaning, data) = postcard::take_from_bytes(bytes).ok()?;
    Some((meaning, bytes.slice(bytes.len() - data.len()..)))
}

impl Env {
    /// Sends a one-way message. It can get lost, arrive late, or arrive twice. One to an unknown server is lost.
    #[track_caller]
    pub fn send(&self, to: Id, meaning: Meaning, data: &[u8]) {
        let answered = self.0.requests.borrow_mut().take_answered(to, meaning);
        if let Some((request, is_certain)) = answered {
            return self.answer(request, meaning, data, is_certain);
        }
        let (env, call) = (self.clone(), self.call(to, meaning, data));
        self.ctx().spawn(async move {
            if let Some(data) = call.await {
                env.deliver(to, data, None);
            }
        });
    }

    /// Sends a request at once, for a library that uses RPCs. The result is the [reply](Env::reply), or none if the call has
    /// failed. That can take 28 election timeouts, so use a timeout of your own.
    #[track_caller]
    pub fn call(&self, to: Id, meaning: Meaning, data: &[u8]) -> impl Future<Output = Option<Bytes>> + use<> {
        let answer = self.request(Place::caller(), to, meaning, data);
        async move { decode(&answer?.await?).map(|(_, data)| data) }
    }

    /// Answers the message of a [call](Env::call).
    #[track_caller]
    pub fn reply(&self, request: &Message, meaning: Meaning, data: &[u8]) {
        let mut requests = self.0.requests.borrow_mut();
        let position = requests.open.iter().rposition(|open| open.number == request.number);
        let request = position.and_then(|position| requests.open.remove(position));
        drop(requests);
        if let Some(request) = request {
            self.answer(request, meaning, data, true);
        }
    }

    /// Notes that the library has only seen the messages through this number.
    #[cfg(feature = "go")]
    pub(crate) fn has_seen(&self, number: u64) {
        self.0.requests.borrow_mut().seen = Some(number);
    }

    fn request(&self, place: Place, to: Id, meaning: Meaning, data: &[u8]) -> Option<Answer> {
        let to = server_of(to).filter(|_| self.ids().contains(&to))?;
        self.read_store();
        let request = Outgoing {
            name: meaning.name(),
            description: &meaning.as_request(self.0.boot.me, data.len()),
            args: &meaning,
            bytes: &encode(meaning, data),
            computed: Computed::default(),
            place,
        };
        Some(self.0.boot.peers.sender().send_encoded(to, request))
    }

    #[track_caller]
    fn answer(&self, request: Open, meaning: Meaning, data: &[u8], is_certain: bool) {
        self.read_store();
        self.act(|| Effect::Answers(vec![]));
        let description = if is_certain { meaning.as_reply(request.meaning) } else { ReplyDescription::Other };
        request.responder.answer(OutgoingReply { description, reply: &meaning, bytes: &encode(meaning, data) });
    }

    fn read_store(&self) {
        if let Some(cluster) = self.0.cluster.upgrade().filter(|_| self.is_alive()) {
            self.0.store.report(&cluster.trace, self.0.life.incarnation);
        }
    }

    /// Registers the handlers of all messages.
    pub(super) fn listen(&self) {
        let env = self.clone();
        let handler = Rc::new(move |request: Request, responder| {
            let env = env.clone();
            Box::pin(async move {
                if let (Party::Server(from), Some((meaning, data))) = (request.from, decode(&request.args)) {
                    env.deliver(id_of(from), data, Some((meaning, responder)));
                }
            }) as _
        });
        for name in NAMES {
            self.0.life.service.handle(name, Place::caller(), handler.clone());
        }
    }

    fn deliver(&self, from: Id, data: Bytes, request: Option<(Meaning, Responder)>) {
        let since = self.0.sim.now();
        let mut requests = self.0.requests.borrow_mut();
        while let Some(expired) = requests.take_expired(since) {
            let (description, reply) = (ReplyDescription::Other, &format_args!("(not answered)"));
            expired.responder.answer(OutgoingReply { description, reply, bytes: &[] });
        }
        requests.delivered += 1;
        let number = requests.delivered;
        if let Some((meaning, responder)) = request {
            requests.open.push_back(Open { number, from, meaning, since, responder });
        }
        drop(requests);
        self.with_node(|node| node.receive(Message { from, data, number }));
    }
}
