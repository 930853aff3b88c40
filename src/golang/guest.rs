//! The state that raftlab shares with one server: frames for the server, its actions, and its clock.
//!
//! The server's code runs on a fiber. Wasmtime requires that a fiber can move to another thread, so a lock guards
//! this state. Only one of the two sides runs at a time.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use wasmtime::Memory;

use super::facts::Facts;
use super::glass::{Layout, State, Whereabouts};
use super::output::Output;
use super::part::Part;
use super::registry::Registry;
use super::words::Writer;
use crate::api::{ApplyMsg, Started};
use crate::base::{Command, Index, Instant, Random, ServerId, Term};

/// The kind of a frame. The order must be the same as in `guest/host.go`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(u32)]
pub(super) enum Kind {
    /// The first frame: the server's number, the size of the cluster, and the saved state.
    Boot,
    /// A request from another server.
    Request,
    /// The outcome of a call.
    Reply,
    /// A command.
    Start,
    /// A question for the server's term and role.
    State,
    /// A snapshot from the service.
    Snapshot,
    /// The service has taken the last applied message.
    Applied,
    /// The server is about to crash.
    Kill,
    /// A question for the stacks of all goroutines, because the server is stuck.
    Stacks,
    /// How many numbers of `math/rand` to skip, so that the run continues differently.
    Skip,
    /// The first frame of a clerk.
    Clerk,
    /// An operation for a clerk.
    Operate,
}

/// One message from raftlab to the server.
#[derive(Debug)]
pub(super) struct Frame {
    pub(super) kind: Kind,
    /// Three numbers, whose meaning depends on the kind.
    pub(super) numbers: [u32; 3],
    /// Two parts, which the server receives as one.
    pub(super) data: [Bytes; 2],
}

impl Frame {
    pub(super) fn new(kind: Kind) -> Frame {
        Frame { kind, numbers: [0; 3], data: [Bytes::new(), Bytes::new()] }
    }

    /// Creates the first frame of a server in a cluster of `servers` servers. `limit` is the size that the saved state
    /// may reach before the service takes a snapshot. `outside` describes the servers that a service knows in addition to
    /// its cluster. `saved` contains the saved state and the snapshot.
    pub(super) fn boot(
        part: Part,
        me: ServerId,
        servers: usize,
        limit: Option<usize>,
        outside: &[u8],
        saved: [Bytes; 2],
    ) -> Frame {
        let [state, snapshot] = saved;
        let (size, me) = (state.len() as u32, me.number());
        if part == Part::Raft {
            let numbers = [size, me as u32, servers as u32];
            return Frame { numbers, data: [state, snapshot], ..Frame::new(Kind::Boot) };
        }
        let limit = limit.map_or(-1, |limit| limit as i64);
        let settings = Writer::default().number(me as i64).number(servers as i64).number(limit).bytes();
        let numbers = [size, (settings.len() + outside.len()) as u32, 0];
        let state = [&settings, outside, &state].concat().into();
        Frame { numbers, data: [state, snapshot], ..Frame::new(Kind::Boot) }
    }

    /// Returns the total size of the data.
    pub(super) fn len(&self) -> usize {
        self.data.iter().map(Bytes::len).sum()
    }
}

/// One action of the server.
#[derive(Debug)]
pub(super) enum Deed {
    /// It handles requests with this name.
    Handles(String),
    /// It sends a request to another server.
    Called(Call),
    /// It answers a request.
    Answered { id: u32, reply: Vec<u8>, facts: Facts },
    /// It saves its state. Without a new snapshot, the old one stays. `base` is where its log begins at this moment, as
    /// the solution stores it. It is none if the server does not show its log yet.
    Saved { state: Vec<u8>, snapshot: Option<Bytes>, base: Option<i64> },
    /// It applies a command or a snapshot.
    Applied(ApplyMsg),
    /// It answers a command: with the index and term if it is the leader, or else with none.
    Started { call: u32, answer: Option<Started> },
    /// It reports its term, and whether it is the leader.
    Reported { term: Term, is_leader: bool },
    /// It has processed a snapshot from the service.
    Snapshotted,
    /// The student's service has submitted a command, which the Raft in the same instance has accepted.
    Accepted { index: Index, term: Term, command: Command },
    /// The student's service gives a snapshot to the Raft in the same instance, which is still in this state.
    Compacted { index: Index, snapshot: Bytes, state: State },
    /// Its sharded service has started.
    Ready,
    /// An operation of a clerk has returned.
    Returned(Vec<u8>),
    /// It has printed a line.
    Printed(String),
}

/// A request to a server.
#[derive(Debug)]
pub(super) struct Call {
    pub(super) id: u32,
    /// The number of the receiver, as the sender counts its connections.
    pub(super) to: u32,
    pub(super) method: String,
    pub(super) args: Vec<u8>,
    pub(super) facts: Facts,
}

impl Deed {
    /// Returns the known facts of a message.
    pub(super) fn facts(&self) -> Option<&Facts> {
        match self {
            Deed::Called(Call { facts, .. }) | Deed::Answered { facts, .. } => Some(facts),
            _ => None,
        }
    }
}

/// The state of a server whose goroutines all wait.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Wait {
    /// When the first timer ends, if there is one.
    pub(super) until: Option<Instant>,
    /// Whether it can receive frames. It cannot before it has started.
    pub(super) listens: bool,
}

/// Number of instructions that a server executes per microsecond. Real machines are faster, but there the servers
/// share the processor.
const INSTRUCTIONS_PER_MICROSECOND: u64 = 1_000;

/// Number of instructions of a step that run at this speed, which are 50 ms of work. The rest is faster by the factor
/// [`PROCESSORS`], because a real machine has several processors for the goroutines of a busy server. Otherwise, a few
/// hundred goroutines that look for news every millisecond would keep a server busy for ever.
const SERIAL: u64 = 50_000_000;

/// Number of processors that a busy server uses.
pub(super) const PROCESSORS: u32 = 8;

/// A busy server that waits for this time, in nanoseconds, no longer counts as busy.
const BREAK: u64 = 10_000_000;

/// Time that the course's `labgob` needs to encode one element of a long list, on a machine whose servers share two
/// cores. With this value, the reference commits 1,341 commands in `TestReliableChurn`. With the course's tester, it
/// commits 1,399.
const NANOS_PER_ELEMENT: u64 = 3_000;

/// Maximum number of instructions in one step, which are 3 s of work without any wait. More instructions mean an
/// endless loop, unless the server saves its state in the meantime.
pub(super) const FUEL: u64 = 3_000_000_000;

/// Maximum number of instructions in a step in which the server saves its state. A service can take a snapshot after
/// each of a thousand commands, and each time, Raft encodes its whole log.
const MOST_FUEL: u64 = 5 * FUEL;

/// Delay with which a goroutine wakes up, as on real machines; in microseconds.
const OVERSHOOT: std::ops::RangeInclusive<u64> = 60..=260;

/// What a server reports about its solution.
#[derive(Clone, Debug, Default)]
pub(super) struct Lesson {
    /// The fields of its `Raft` struct and of its messages, as `guest/glass.go` lists them.
    pub(super) fields: String,
    /// The types that the last encoder has written, and their total size in bytes.
    pub(super) encoded: (String, usize),
    /// The types and the bytes of the last saved state.
    pub(super) saved: Option<(String, Vec<u8>)>,
}

/// The state that raftlab and one server share.
pub(super) struct Mailbox {
    /// The types that any server or clerk of the run has registered.
    pub(super) registry: Registry,
    /// Frames that the server has not received yet.
    pub(super) frames: VecDeque<Frame>,
    /// The last frame that the server was told about, until it fetches the data.
    pub(super) told: Option<Frame>,
    /// Number of frames that the server may receive before it waits again.
    allowance: usize,
    /// How to read the server's state from its memory; none if that is not known.
    layout: Option<&'static Layout>,
    pub(super) whereabouts: Whereabouts,
    /// The server's state when all of its goroutines last waited.
    pub(super) state: State,
    /// Whether it has saved something since then.
    has_saved: bool,
    /// Its term and role when it was last asked for them, as read from its memory.
    asked_at: Option<(Term, i64)>,
    /// Whether the server has been asked for its term and role, and has not answered yet. If this lasts, a goroutine
    /// holds its lock.
    pub(super) is_asked: bool,
    /// What the server reports about its solution; none if raftlab does not want to know.
    pub(super) lesson: Option<Lesson>,
    /// The stacks of all goroutines, if the server was asked for them.
    pub(super) stacks: String,
    /// Actions of the server that have not taken effect yet, in order.
    pub(super) deeds: Vec<Deed>,
    /// None while the server is working.
    pub(super) wait: Option<Wait>,
    /// The server's clock when it last began to work or to wait, in nanoseconds since the run began.
    clock: u64,
    /// Whether the server's sleep ends at once, so that only its own clock advances.
    pub(super) hurries: bool,
    /// The fuel that was left at that moment, and what the server has got since.
    fuel: u64,
    /// Number of instructions since the last call of [`Mailbox::take_instructions`].
    instructions: u64,
    /// Whether a recent step took so long that the server uses several processors from its first instruction.
    pub(super) is_parallel: bool,
    /// The remaining fuel when the server's clock was stopped; none while the clock runs.
    pub(super) stopped: Option<u64>,
    /// The server's date at the beginning of the run, in nanoseconds since 1970.
    pub(super) date: u64,
    /// The source of the server's random numbers.
    pub(super) entropy: Random,
    overshoot: Random,
    /// The server's unfinished line, and the end of its output.
    pub(super) output: Output,
    /// The exit code, if the program has exited.
    pub(super) exit: Option<i32>,
}

impl Mailbox {
    pub(super) fn new(
        registry: Registry,
        seeds: [u64; 2],
        date: u64,
        layout: Option<&'static Layout>,
        whereabouts: Whereabouts,
    ) -> Mailbox {
        Mailbox {
            registry,
            frames: VecDeque::new(),
            told: None,
            allowance: 0,
            layout,
            whereabouts,
            state: State::default(),
            has_saved: false,
            asked_at: None,
            is_asked: false,
            lesson: None,
            stacks: String::new(),
            deeds: Vec::new(),
            wait: None,
            clock: 0,
            hurries: false,
            fuel: FUEL,
            instructions: 0,
            is_parallel: false,
            stopped: None,
            date,
            entropy: Random::new(seeds[0]),
            overshoot: Random::new(seeds[1]),
            output: Output::default(),
            exit: None,
        }
    }

    /// Gives the server other random numbers from now on. Generators that it has created itself do not change.
    pub(super) fn reseed(&mut self, seeds: [u64; 2]) {
        [self.entropy, self.overshoot] = seeds.map(Random::new);
        let count = self.entropy.between(1..=256) as u32;
        self.frames.push_back(Frame { numbers: [count, 0, 0], ..Frame::new(Kind::Skip) });
    }

    /// Lets the server work from `now` on, and receive one frame.
    pub(super) fn begin(&mut self, now: Instant) {
        let has_waited = self.wait.is_some() && nanos(now) >= self.clock + BREAK;
        self.is_parallel &= !has_waited;
        // The server may still be in a step, so its clock may be ahead of `now`. It must not go back.
        self.clock = self.clock.max(nanos(now));
        (self.allowance, self.wait) = (1, None);
    }

    /// Returns the next frame, if the server may receive one now. The server fetches the data later, when it has
    /// allocated memory for it.
    pub(super) fn next(&mut self) -> Option<&Frame> {
        self.allowance = self.allowance.checked_sub(1)?;
        self.told = self.frames.pop_front();
        self.told.as_ref()
    }

    /// Returns the server's time in nanoseconds since the run began, when `fuel` is left.
    pub(super) fn time(&self, fuel: u64) -> u64 {
        let instructions = self.executed(fuel);
        let serial = if self.is_parallel { 0 } else { instructions.min(SERIAL) };
        let shared = (instructions - serial) / u64::from(PROCESSORS);
        self.clock + (serial + shared) * 1_000 / INSTRUCTIONS_PER_MICROSECOND
    }

    /// Returns the number of instructions in this step, when `fuel` is left.
    pub(super) fn executed(&self, fuel: u64) -> u64 {
        self.fuel.saturating_sub(self.stopped.unwrap_or(fuel))
    }

    /// Returns how much fuel a server gets that has just saved its state, when `fuel` is left. This is rare, because it
    /// delays the next interruption.
    pub(super) fn refuel(&mut self, fuel: u64) -> Option<u64> {
        let more = (FUEL - fuel).min(MOST_FUEL - self.fuel);
        if fuel > FUEL / 2 || more == 0 || self.stopped.is_some() {
            return None;
        }
        self.fuel += more;
        Some(fuel + more)
    }

    /// Records that all goroutines wait, and that the first timer ends after `timeout` nanoseconds. `listens` tells
    /// whether the server can receive frames. The next step begins with [`FUEL`].
    pub(super) fn rest(&mut self, fuel: u64, timeout: Option<u64>, listens: bool) -> Wait {
        let instructions = self.executed(fuel);
        self.instructions += instructions;
        let is_parallel = self.is_parallel || instructions > SERIAL;
        (self.clock, self.fuel, self.is_parallel) = (self.time(fuel), FUEL, is_parallel);
        self.stopped = self.stopped.and(Some(FUEL));
        let until = timeout.map(|timeout| {
            let late = self.overshoot.between(OVERSHOOT) * 1_000;
            Instant::from_micros(self.clock.saturating_add(timeout).saturating_add(late) / 1_000)
        });
        Wait { until, listens }
    }

    /// Returns the number of instructions in the steps that have ended since the last call.
    pub(super) fn take_instructions(&mut self) -> u64 {
        std::mem::take(&mut self.instructions)
    }

    /// Reads the server's state from its memory.
    pub(super) fn look(&mut self, memory: &[u8]) {
        if let Some(layout) = self.layout {
            layout.read(memory, &self.whereabouts, std::mem::take(&mut self.has_saved), &mut self.state);
        }
    }

    /// Records what the server saves.
    pub(super) fn saves(&mut self, memory: &[u8], state: Vec<u8>, snapshot: Option<Bytes>) {
        self.has_saved = true;
        if let Some(Lesson { encoded: (types, size), saved, .. }) = &mut self.lesson
            && *size == state.len()
        {
            *saved = Some((types.clone(), state.clone()));
        }
        let base = self.layout.and_then(|layout| layout.base(memory, &self.whereabouts));
        self.deeds.push(Deed::Saved { state, snapshot, base });
    }

    /// Records a snapshot that the service gives to its Raft.
    pub(super) fn compacts(&mut self, memory: &[u8], index: Index, snapshot: Bytes) {
        self.look(memory);
        self.deeds.push(Deed::Compacted { index, snapshot, state: self.state.clone() });
    }

    /// Asks the server for its term and role if they may have changed, and if no earlier question is still open.
    /// Returns whether it asked.
    pub(super) fn ask(&mut self) -> bool {
        let turn = self.layout.map(|_| self.state.turn());
        let has_changed = turn.is_none() || self.asked_at != turn;
        let asks = has_changed && !self.is_asked;
        if asks {
            self.asked_at = turn;
            self.is_asked = true;
            self.frames.push_front(Frame::new(Kind::State));
        }
        asks
    }

    /// Advances the clock by the time that the course's `labgob` needs to encode a list with this many elements.
    pub(super) fn encodes(&mut self, elements: u32) {
        self.clock += u64::from(elements) * NANOS_PER_ELEMENT;
    }

    /// Returns when the server's last step ends.
    pub(super) fn ends(&self) -> Instant {
        Instant::from_micros(self.clock.div_ceil(1_000))
    }

    /// Returns whether the server waits and can receive a frame.
    pub(super) fn has_news(&self) -> bool {
        !self.frames.is_empty() && self.wait.is_some_and(|wait| wait.listens)
    }

    /// Returns whether a waiting server continues: `Some(true)` if it can receive a frame, `Some(false)` if its timer
    /// has ended, and none if it still waits.
    pub(super) fn wakes(&mut self, wait: Wait) -> Option<bool> {
        if wait.listens && !self.frames.is_empty() && self.allowance > 0 {
            return Some(true);
        }
        let until = nanos(wait.until?);
        if self.hurries {
            self.clock = self.clock.max(until);
        }
        (until <= self.clock).then_some(false)
    }
}

fn nanos(instant: Instant) -> u64 {
    instant.as_micros() * 1_000
}

/// A handle to one server's mailbox. Raftlab and the server each have one.
#[derive(Clone)]
pub(super) struct Guest {
    mailbox: Arc<Mutex<Mailbox>>,
    /// The server's memory, once it has been created.
    pub(super) memory: Option<Memory>,
}

impl Guest {
    pub(super) fn new(mailbox: Mailbox) -> Guest {
        Guest { mailbox: Arc::new(Mutex::new(mailbox)), memory: None }
    }

    /// Locks the mailbox.
    pub(super) fn open(&self) -> MutexGuard<'_, Mailbox> {
        self.mailbox.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
