//! What a line of a trace says. The patterns here mirror the printer in `text`.
//!
//! An implementation chooses the topic and the text of its log lines. So a line only counts as one of raftlab's if both
//! fit. An exact imitation still does: do not assume that records agree with each other.

use serde::{Serialize, Serializer};

use super::line::{TraceLine, client, first_word, instant};
use crate::sim::base::{CallerId, ClientId, Gid, Incarnation, Index, Instant, ServerId, Term};
use crate::sim::trace::{Description, FINDING, ReplyDescription, TraceTopic};

/// What a line says. The diagram's scripts read this as JSON, so they depend on the names.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(tag = "kind", rename_all = "SCREAMING_SNAKE_CASE")]
#[rustfmt::skip]
pub(crate) enum LineRecord<'l> {
    Began { servers: u16 },
    /// The shard controller has the gid 0.
    Group { gid: Gid, first: ServerId, last: ServerId },
    NoRaft,
    Lifecycle { server: ServerId, change: Lifecycle },
    CheckFailed { text: &'l str },
    Finding { json: &'l str },
    Leads,
    Follows,
    /// Each is a list such as `S0,S2`, or `none`.
    Members { voters: &'l str, outgoing: &'l str, learners: &'l str },
    Submitted { number: u64, client: Option<ClientId> },
    Accepted { index: Index, term: Term, command: TrailingText<'l> },
    Applied { index: Index, command: TrailingText<'l> },
    Saved { state: u64, snapshot: Option<u64> },
    Snapshot { action: SnapshotAction, index: Index, bytes: u64, term: Option<Term> },
    Operation { is_done: bool, name: &'l str, key: Option<&'l str>, text: TrailingText<'l> },
    /// The diagram converts this itself, because a `CallerId` has no JSON.
    #[serde(skip)]
    Message { number: u64, name: &'l str, from: CallerId, to: ServerId, stage: CallStage<'l> },
    /// A log line, or a line of raftlab that only people read.
    Other,
}

/// What happens to a server.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "UPPERCASE")]
pub(crate) enum Lifecycle {
    Started,
    Crashed,
    Paused,
    Resumed,
    Connected,
    Cut,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub(crate) enum SnapshotAction {
    Taken,
    Applied,
    Restored,
}

/// What happens to a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(tag = "kind", rename_all = "UPPERCASE")]
pub(crate) enum CallStage<'l> {
    Sent { request: Description },
    Arrived,
    Answered { reply: ReplyDescription, text: TrailingText<'l> },
    Held { until_us: u64 },
    Returned,
    Lost { loss: LossKind },
    Failed,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub(crate) enum LossKind {
    Request,
    Reply,
    TargetGone,
    Unreachable,
}

/// Free text at the end of a line. JSON only has its length in UTF-16, because the diagram already contains the line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct TrailingText<'l>(pub(crate) &'l str);

impl Serialize for TrailingText<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.encode_utf16().count().serialize(serializer)
    }
}

/// Returns the records of all `TEST` lines. It skips the others unparsed, because `raftlab grep` reads millions of them.
pub(crate) fn tester_records(trace: &str) -> impl DoubleEndedIterator<Item = (Instant, LineRecord<'_>)> {
    let lines = trace.lines().filter(|line| first_word(line).1.starts_with(TraceTopic::Test.name()));
    lines.filter_map(TraceLine::parse).map(|line| (line.at, line.record()))
}

impl<'l> TraceLine<'l> {
    /// Parses the body. This is a step of its own, because most views only need the head.
    pub(crate) fn record(&self) -> LineRecord<'l> {
        let record = match (self.server, self.client) {
            (Some(server), _) => of_server(server, self.topic, self.body),
            _ if self.topic != TraceTopic::Test => None,
            (None, Some(client)) => operation(self.body).or_else(|| message(client.into(), self.body)),
            (None, None) => of_tester(self.body),
        };
        record.unwrap_or(LineRecord::Other)
    }
}

fn of_tester(text: &str) -> Option<LineRecord<'_>> {
    if let Some(json) = text.strip_prefix(FINDING) {
        return Some(LineRecord::Finding { json });
    }
    let (word, rest) = text.split_once(' ')?;
    let of_life = |change| Some(LineRecord::Lifecycle { server: rest.parse::<Incarnation>().ok()?.server, change });
    let group = |gid, servers| {
        let [first, last] = fields(servers, "is * to *")?;
        Some(LineRecord::Group { gid, first: first.parse().ok()?, last: last.parse().ok()? })
    };
    match word {
        "begin," => Some(LineRecord::Began { servers: rest.strip_prefix("servers: ")?.parse().ok()? }),
        "start" => of_life(Lifecycle::Started),
        "crash" => of_life(Lifecycle::Crashed),
        "pause" => of_life(Lifecycle::Paused),
        "resume" => of_life(Lifecycle::Resumed),
        "connect" => Some(LineRecord::Lifecycle { server: rest.parse().ok()?, change: Lifecycle::Connected }),
        "disconnect" => Some(LineRecord::Lifecycle { server: rest.parse().ok()?, change: Lifecycle::Cut }),
        "controller" => group(0, rest),
        "group" => rest.split_once(' ').and_then(|(gid, servers)| group(gid.parse().ok()?, servers)),
        "check" => Some(LineRecord::CheckFailed { text: rest.strip_prefix("failed: ")? }),
        _ if text == "no Raft on S0" => Some(LineRecord::NoRaft),
        // A server that calls another group is traced like a client.
        _ => message(CallerId::Server(word.parse().ok()?), rest),
    }
}

fn of_server(server: ServerId, topic: TraceTopic, text: &str) -> Option<LineRecord<'_>> {
    let message = || message(server.into(), text);
    match topic {
        TraceTopic::Lead if text == "leads" => Some(LineRecord::Leads),
        TraceTopic::Term if text == "does not lead" => Some(LineRecord::Follows),
        TraceTopic::Term => {
            let [voters, outgoing, learners] = fields(text, "members voters=* outgoing=* learners=*")?;
            Some(LineRecord::Members { voters, outgoing, learners })
        }
        TraceTopic::Cmit => {
            let [index, command] = fields(text, "applied index=* *")?;
            Some(LineRecord::Applied { index: index.parse().ok()?, command: TrailingText(command) })
        }
        TraceTopic::Pers => match numbers(text, "saved state=* snapshot=*") {
            Some([state, snapshot]) => Some(LineRecord::Saved { state, snapshot: Some(snapshot) }),
            None => numbers(text, "saved state=*").map(|[state]| LineRecord::Saved { state, snapshot: None }),
        },
        TraceTopic::Clnt => command(text).or_else(message),
        TraceTopic::Snap => snapshot(text).or_else(message),
        TraceTopic::Vote | TraceTopic::Log1 | TraceTopic::Log2 | TraceTopic::Drop | TraceTopic::Trce => message(),
        _ => None,
    }
}

fn command(text: &str) -> Option<LineRecord<'_>> {
    if let Some([_name, number, caller, _index]) = fields(text, "submits *#* of * at *") {
        return Some(LineRecord::Submitted { number: number.parse().ok()?, client: client(caller) });
    }
    let [index, term, command] = fields(text, "accepted index=* term=* *")?;
    Some(LineRecord::Accepted { index: index.parse().ok()?, term: term.parse().ok()?, command: TrailingText(command) })
}

fn snapshot(text: &str) -> Option<LineRecord<'_>> {
    if let Some([index, bytes, term]) = numbers(text, "applied snapshot through * bytes=* term=*") {
        return Some(LineRecord::Snapshot { action: SnapshotAction::Applied, index, bytes, term: Some(term) });
    }
    if let Some([index, bytes]) = numbers(text, "service took snapshot through * bytes=*") {
        return Some(LineRecord::Snapshot { action: SnapshotAction::Taken, index, bytes, term: None });
    }
    let [index, bytes] = numbers(text, "service restored snapshot through * bytes=*")?;
    Some(LineRecord::Snapshot { action: SnapshotAction::Restored, index, bytes, term: None })
}

fn operation(text: &str) -> Option<LineRecord<'_>> {
    let (verb @ ("calls" | "done"), text) = text.split_once(' ')? else { return None };
    let (name, arguments) = text.split_once([' ', '(']).unwrap_or((text, ""));
    let key = match fields(arguments, "\"*\"*") {
        // An escaped or shortened key is not the real one, and can belong to another shard.
        Some([key, rest]) if !key.contains(['\\', '…']) && !rest.starts_with('…') => Some(key),
        _ => None,
    };
    Some(LineRecord::Operation { is_done: verb == "done", name, key, text: TrailingText(text) })
}

/// Parses a line about a call. `owner` is the party that the line belongs to.
fn message(owner: CallerId, text: &str) -> Option<LineRecord<'_>> {
    let [arrow, other, name, number, rest] = fields(text, "* * *#* *")?;
    let stage = stage(arrow, rest)?;
    let (from, to) = match stage {
        CallStage::Arrived | CallStage::Answered { .. } => (party(other)?, owner),
        _ => (owner, party(other)?),
    };
    let CallerId::Server(to) = to else { return None };
    Some(LineRecord::Message { number: number.parse().ok()?, name, from, to, stage })
}

fn stage<'l>(arrow: &str, text: &'l str) -> Option<CallStage<'l>> {
    Some(match (arrow, text) {
        ("->", "request lost") => CallStage::Lost { loss: LossKind::Request },
        ("->", "reply lost") => CallStage::Lost { loss: LossKind::Reply },
        ("->", "call failed") => CallStage::Failed,
        // This comes before the prefixes, because a payload can begin with any words.
        ("->", _) if text.contains(" bytes=") => CallStage::Sent { request: request(text).unwrap_or_default() },
        ("->", _) if text.starts_with("no reply: ") => CallStage::Lost { loss: LossKind::TargetGone },
        ("->", _) if text.starts_with("unreachable, ") => CallStage::Lost { loss: LossKind::Unreachable },
        ("<-", "delivered") => CallStage::Arrived,
        ("<-", "reply delivered") => CallStage::Returned,
        ("<-", _) => match text.strip_prefix("answered ") {
            Some(text) => CallStage::Answered { reply: reply(text).unwrap_or_default(), text: TrailingText(text) },
            None => CallStage::Held { until_us: instant(text.strip_prefix("reply held until ")?)?.as_micros() },
        },
        _ => return None,
    })
}

fn request(text: &str) -> Option<Description> {
    if let Some(numbers) = numbers(text, "term=* prev=*/* entries=* commit=* bytes=*") {
        let [term, prev_log_index, prev_log_term, entries, leader_commit, _] = numbers;
        let entries = entries.try_into().ok()?;
        return Some(Description::AppendEntries { term, prev_log_index, prev_log_term, entries, leader_commit });
    }
    if let Some(numbers) = numbers(text, "term=* candidate=S* last=*/* bytes=*") {
        let [term, candidate, last_log_index, last_log_term, _] = numbers;
        let candidate = ServerId::new_const(candidate.try_into().ok()?);
        return Some(Description::RequestVote { term, candidate, last_log_index, last_log_term });
    }
    let [term, last_included_index, last_included_term, size, _] = numbers(text, "term=* last=*/* size=* bytes=*")?;
    Some(Description::InstallSnapshot { term, last_included_index, last_included_term, size: size.try_into().ok()? })
}

fn reply(text: &str) -> Option<ReplyDescription> {
    let (term, verdict) = first_word(text.strip_prefix("term=")?);
    let term = term.parse().ok()?;
    match verdict {
        "granted" => Some(ReplyDescription::RequestVote { term, vote_granted: true }),
        "not granted" => Some(ReplyDescription::RequestVote { term, vote_granted: false }),
        "ok" => Some(ReplyDescription::AppendEntries { term, success: true }),
        "" => Some(ReplyDescription::InstallSnapshot { term }),
        _ if verdict.starts_with("refused ") => Some(ReplyDescription::AppendEntries { term, success: false }),
        _ => None,
    }
}

fn party(word: &str) -> Option<CallerId> {
    client(word).map(CallerId::Client).or_else(|| word.parse().ok().map(CallerId::Server))
}

/// Returns what each `*` of a pattern stands for. It ends where the pattern's next words first occur, or with the text.
fn fields<'t, const N: usize>(text: &'t str, pattern: &str) -> Option<[&'t str; N]> {
    let mut literals = pattern.split('*');
    let mut rest = text.strip_prefix(literals.next()?)?;
    let mut fields = [""; N];
    for (field, literal) in fields.iter_mut().zip(literals) {
        (*field, rest) = if literal.is_empty() { (rest, "") } else { rest.split_once(literal)? };
    }
    Some(fields)
}

/// Like [`fields`], if all of them are numbers.
fn numbers<const N: usize>(text: &str, pattern: &str) -> Option<[u64; N]> {
    let mut numbers = [0; N];
    for (number, field) in numbers.iter_mut().zip(fields::<N>(text, pattern)?) {
        *number = field.parse().ok()?;
    }
    Some(numbers)
}
