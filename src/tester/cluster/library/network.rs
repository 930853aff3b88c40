//! A library's messages and calls.
//!
//! The network and the rules know requests with replies. So each message stays open as a request for a while, and a one-way
//! message that answers it travels as its reply. If it is unclear which request that is, the rules get no description.
//!
//! This never changes who gets a message. Each one says whether it is for `Node::receive`, or the result of a call. If a
//! one-way message answers a call, the call's result travels as a request of its own.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;

use super::env::{id_of, server_of};
use super::meaning::NAMES;
use super::{ELECTION_TIMEOUT, Env, Id, Meaning};
use crate::sim::base::{CallerId, Instant};
use crate::sim::executor::{CallSite, Sender, channel};
use crate::sim::net::{EncodedRequest, OutgoingReply, OutgoingRequest, PendingReply, Responder};
use crate::sim::trace::{ComputeTime, ReplyDescription, VisibleEffect};

/// How long a message stays open. This is longer than the stalls of all built-in tests.
const OPEN: Duration = Duration::from_secs(5);

/// Precedes a [`MessagePurpose`] other than the usual one. No encoded [`Meaning`] begins with this byte.
const HAS_PURPOSE: u8 = 0xff;

/// The life of the caller, and the number of its call.
type CallId = (u32, u64);

#[derive(Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
enum MessagePurpose {
    OneWay,
    Call(CallId),
    ResultOf(CallId),
}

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

/// The requests that a server has received or sent, and that still lack an answer.
#[derive(Default)]
pub(super) struct OpenRequests {
    /// The received ones, the oldest first.
    open: VecDeque<OpenRequest>,
    /// The received calls that the adapter has not replied to, by the numbers of their messages.
    unreplied: BTreeMap<u64, CallId>,
    /// Its own calls, with where their results go.
    calling: BTreeMap<CallId, Sender<Bytes>>,
    calls: u64,
    delivered: u64,
    /// The number of the last message that the library has seen, if its adapter has a queue.
    seen: Option<u64>,
}

struct OpenRequest {
    number: u64,
    from: Id,
    meaning: Meaning,
    is_call: bool,
    since: Instant,
    responder: Responder,
}

impl OpenRequests {
    fn is_seen(&self, open: &OpenRequest) -> bool {
        self.seen.is_none_or(|seen| open.number <= seen)
    }

    /// Removes the request that a message answers. Also returns whether that is certain.
    fn take_answered(&mut self, to: Id, reply: Meaning) -> Option<(OpenRequest, bool)> {
        let fits = |open: &OpenRequest| open.from == to && self.is_seen(open) && reply.can_answer(open.meaning);
        let identified = self.open.iter().position(|open| fits(open) && reply.identifies(open.meaning));
        if let Some(later) = identified.filter(|_| matches!(reply, Meaning::VoteReply { granted: false, .. })) {
            // If both requests wait in the adapter's queue, this can be the refusal of the one from an older term. The rules
            // must not miss the vote that then follows for the later request.
            let is_queued_before = |open: &OpenRequest| fits(open) && open.since == self.open[later].since;
            if let Some(earlier) = self.open.iter().take(later).position(is_queued_before) {
                return Some((self.open.remove(earlier)?, false));
            }
        }
        let position = identified.or_else(|| self.open.iter().rposition(fits))?;
        let is_certain = identified.is_some() || self.open.iter().position(fits) == Some(position);
        Some((self.open.remove(position)?, is_certain))
    }

    /// Removes the request with this number, if it is `wanted`.
    fn take_numbered(&mut self, number: u64, wanted: impl Fn(&OpenRequest) -> bool) -> Option<OpenRequest> {
        let position = self.open.iter().rposition(|open| open.number == number && wanted(open))?;
        self.open.remove(position)
    }

    fn take_expired(&mut self, now: Instant) -> Option<OpenRequest> {
        self.open.front().filter(|open| self.is_seen(open) && now.since(open.since) > OPEN)?;
        self.open.pop_front()
    }
}

fn encode(purpose: MessagePurpose, meaning: Meaning, data: &[u8]) -> Vec<u8> {
    let empty = Vec::with_capacity(data.len() + 32);
    let head = match purpose {
        MessagePurpose::OneWay => postcard::to_extend(&meaning, empty),
        _ => postcard::to_extend(&(HAS_PURPOSE, purpose, meaning), empty),
    };
    let mut bytes = head.expect("it only has numbers");
    bytes.extend_from_slice(data);
    bytes
}

/// Returns none for the empty reply that closes a message.
fn decode(bytes: &Bytes) -> Option<(MessagePurpose, Meaning, Bytes)> {
    let (purpose, rest) = match &bytes[..] {
        [HAS_PURPOSE, rest @ ..] => postcard::take_from_bytes(rest).ok()?,
        all => (MessagePurpose::OneWay, all),
    };
    let (meaning, data) = postcard::take_from_bytes(rest).ok()?;
    Some((purpose, meaning, bytes.slice(bytes.len() - data.len()..)))
}

/// Ends a request without a message to its sender.
fn close(responder: Responder) {
    let (description, reply) = (ReplyDescription::Other, &format_args!("(not answered)"));
    responder.answer(OutgoingReply { description, reply, bytes: &[] });
}

impl Env {
    /// Sends a one-way message, which [`Node::receive`](super::Node::receive) gets. It can get lost, arrive late, or arrive
    /// twice. One to an unknown server is lost.
    #[track_caller]
    pub fn send(&self, to: Id, meaning: Meaning, data: &[u8]) {
        let answered = self.0.requests.borrow_mut().take_answered(to, meaning);
        match answered {
            Some((request, is_certain)) => self.answer(request, MessagePurpose::OneWay, meaning, data, is_certain),
            None => self.request(to, MessagePurpose::OneWay, meaning, data),
        }
    }

    /// Sends a request at once, for a library that uses RPCs. The result is the [reply](Env::reply), or none if the call has
    /// failed. That can take many election timeouts, so use a timeout of your own.
    #[track_caller]
    pub fn call(&self, to: Id, meaning: Meaning, data: &[u8]) -> impl Future<Output = Option<Bytes>> + use<> {
        let (sender, mut result) = channel();
        let mut requests = self.0.requests.borrow_mut();
        requests.calls += 1;
        let call = (self.0.life.incarnation.life, requests.calls);
        requests.calling.insert(call, sender);
        drop(requests);
        self.request(to, MessagePurpose::Call(call), meaning, data);
        async move { result.recv().await }
    }

    /// Answers the message of a [call](Env::call).
    #[track_caller]
    pub fn reply(&self, request: &Message, meaning: Meaning, data: &[u8]) {
        let mut requests = self.0.requests.borrow_mut();
        let call = requests.unreplied.remove(&request.number);
        // A mere receipt leaves the request open, so that the rules can pair it with the message that answers it.
        let is_receipt = |open: &OpenRequest| meaning == Meaning::Other && open.meaning.expects_answer();
        let open = match call {
            Some(_) => requests.take_numbered(request.number, |open| !is_receipt(open)),
            None => requests.take_numbered(request.number, |open| !open.is_call),
        };
        drop(requests);
        match (open, call) {
            (Some(open), _) => {
                self.answer(open, call.map_or(MessagePurpose::OneWay, MessagePurpose::ResultOf), meaning, data, true)
            }
            (None, Some(call)) => self.request(request.from, MessagePurpose::ResultOf(call), Meaning::Other, data),
            (None, None) => {}
        }
    }

    /// Notes that the library has only seen the messages through this number.
    #[cfg(feature = "go")]
    pub(crate) fn has_seen(&self, number: u64) {
        self.0.requests.borrow_mut().seen = Some(number);
    }

    /// Sends a request, and passes on what comes back as its reply.
    #[track_caller]
    fn request(&self, to: Id, purpose: MessagePurpose, meaning: Meaning, data: &[u8]) {
        let (env, answer) = (self.clone(), self.hand_over(to, meaning, &encode(purpose, meaning, data), data.len()));
        self.ctx().spawn(async move {
            let reply = async { decode(&answer?.await?) }.await;
            let is_one_way = matches!(reply, Some((MessagePurpose::OneWay, ..)));
            match reply {
                Some((MessagePurpose::ResultOf(call), _, data)) => env.end_call(call, Some(data)),
                Some((_, _, data)) => env.deliver(to, data, None),
                None => {}
            }
            if let MessagePurpose::Call(call) = purpose {
                if is_one_way && env.0.requests.borrow().calling.contains_key(&call) {
                    // The result can still arrive on its own.
                    env.ctx().sleep(env.election_timeout().mul_f64(OPEN.div_duration_f64(ELECTION_TIMEOUT))).await;
                }
                env.end_call(call, None);
            }
        });
    }

    #[track_caller]
    fn hand_over(&self, to: Id, meaning: Meaning, bytes: &[u8], size: usize) -> Option<PendingReply> {
        let to = server_of(to).filter(|_| self.ids().contains(&to))?;
        self.read_store();
        let request = OutgoingRequest {
            name: meaning.name(),
            description: &meaning.as_request(self.0.boot.me, size),
            args: &meaning,
            bytes,
            computed: ComputeTime::default(),
            place: CallSite::caller(),
        };
        Some(self.0.boot.peers.sender().send_encoded(to, request))
    }

    /// Gives a call its result, unless it has ended before.
    fn end_call(&self, call: CallId, result: Option<Bytes>) {
        let caller = self.0.requests.borrow_mut().calling.remove(&call);
        if let Some((caller, result)) = caller.zip(result) {
            caller.send(result);
        }
    }

    #[track_caller]
    fn answer(&self, request: OpenRequest, purpose: MessagePurpose, meaning: Meaning, data: &[u8], is_certain: bool) {
        self.read_store();
        self.act(|| VisibleEffect::Answers(vec![]));
        let description = if is_certain { meaning.as_reply(request.meaning) } else { ReplyDescription::Other };
        let bytes = &encode(purpose, meaning, data);
        request.responder.answer(OutgoingReply { description, reply: &meaning, bytes });
    }

    fn read_store(&self) {
        if let Some(cluster) = self.0.cluster.upgrade().filter(|_| self.is_alive()) {
            self.0.store.report(&cluster.trace, self.0.life.incarnation);
        }
    }

    /// Registers the handlers of all messages.
    pub(super) fn listen(&self) {
        let env = self.clone();
        let handler = Rc::new(move |request: EncodedRequest, responder| {
            let env = env.clone();
            Box::pin(async move {
                let (CallerId::Server(from), Some((purpose, meaning, data))) = (request.from, decode(&request.args))
                else {
                    return;
                };
                if let MessagePurpose::ResultOf(call) = purpose {
                    env.end_call(call, Some(data));
                    close(responder);
                } else {
                    env.deliver(id_of(from), data, Some((purpose, meaning, responder)));
                }
            }) as _
        });
        for name in NAMES {
            self.0.life.service.handle(name, CallSite::caller(), handler.clone());
        }
    }

    fn deliver(&self, from: Id, data: Bytes, request: Option<(MessagePurpose, Meaning, Responder)>) {
        let since = self.0.sim.now();
        let mut requests = self.0.requests.borrow_mut();
        while let Some(expired) = requests.take_expired(since) {
            requests.unreplied.remove(&expired.number);
            close(expired.responder);
        }
        requests.delivered += 1;
        let number = requests.delivered;
        if let Some((purpose, meaning, responder)) = request {
            if let MessagePurpose::Call(call) = purpose {
                requests.unreplied.insert(number, call);
            }
            let is_call = purpose != MessagePurpose::OneWay;
            requests.open.push_back(OpenRequest { number, from, meaning, is_call, since, responder });
        }
        drop(requests);
        self.with_node(|node| node.receive(Message { from, data, number }));
    }
}
