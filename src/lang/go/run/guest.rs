//! The state that raftlab shares with one server: frames for the server, its actions, and its clock.
//!
//! The server's code runs on a fiber. Wasmtime requires that a fiber can move to another thread, but a run stays on its
//! own. Only one of the two sides runs at a time.

use std::cell::RefMut;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use wasmtime::{Caller, Error, Memory, Result};

use super::clock::{CALLING, GuestClock, RECEIVING, SENDING};
use super::frame;
use super::frame::{FrameKind, GuestAction, InputFrame};
use super::output::PrintedOutput;
use super::shared::SharedStateHandle;
use super::state_polling::StatePolling;
use super::system::files::FileSystem;
use super::system::refusals::RefusedCalls;
use super::thread_cell::ThreadCell;
use crate::api::ServerState;
use crate::lang::go::inspect::calibration_run::FieldSampler;
use crate::lang::go::inspect::{
    AmbiguousField, InspectedState, MessageFacts, RaftFieldLayout, ServerRoot, StateLayout,
};
use crate::lang::go::monitor::hooks::MonitorOwner;
use crate::lang::go::monitor::symbols::ProgramSymbols;
use crate::lang::go::monitor::{GoroutineMonitor, Stack};
use crate::sim::base::{Index, Instant, Random, Seed, ServerId, Term};
use crate::sim::trace::Role;

/// The state of a server whose goroutines all wait.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::lang::go) struct IdleState {
    /// When the first timer ends, if there is one.
    pub(in crate::lang::go) until: Option<Instant>,
    /// Whether it can receive frames. It cannot before it has started.
    pub(super) listens: bool,
}

/// Number of waiting frames from which a server saves at full speed.
const BACKLOG: usize = 16;

/// Delay with which a goroutine wakes up, as on real machines; in microseconds.
const OVERSHOOT: std::ops::RangeInclusive<u64> = 60..=260;

/// The state that raftlab and one server share.
pub(in crate::lang::go) struct Mailbox {
    pub(super) shared: SharedStateHandle,
    pub(in crate::lang::go) monitor: GoroutineMonitor,
    /// Frames that the server has not received yet.
    pub(in crate::lang::go) frames: VecDeque<InputFrame>,
    /// The last frame that the server was told about, until it fetches the data.
    pub(super) told: Option<InputFrame>,
    /// Number of frames that the server may receive before it waits again.
    allowance: usize,
    /// How to read the server's state and messages.
    pub(super) glass: Arc<StateLayout>,
    pub(in crate::lang::go) whereabouts: ServerRoot,
    /// The server's state when all of its goroutines last waited.
    pub(super) state: InspectedState,
    /// Whether it has saved something since then, or has got entries. Its log may then have changed anywhere.
    pub(super) may_have_new_entries: bool,
    /// The state when a goroutine last took Raft's lock, and whether that was after `state` was read.
    pub(super) at_lock: InspectedState,
    pub(super) has_taken_lock: bool,
    /// Whether it has saved a snapshot, in this life or an earlier one.
    pub(super) has_snapshot: bool,
    /// Those that the rules have not heard of yet.
    pub(super) doubts: Vec<AmbiguousField>,
    /// The last snapshot that a leader has sent, answered or not.
    pub(super) offered_snapshot: MessageFacts,
    pub(super) questions: StatePolling,
    /// Only in the calibration run.
    pub(super) recorder: Option<FieldSampler>,
    /// The stacks of all goroutines, if the server was asked for them.
    pub(super) stacks: String,
    /// Actions of the server that have not taken effect yet, in order.
    pub(super) deeds: Vec<GuestAction>,
    /// None while the server is working.
    pub(in crate::lang::go) wait: Option<IdleState>,
    pub(super) clock: GuestClock,
    /// Whether this step ends while goroutines can still run, and whether the last one did.
    is_overloaded: bool,
    was_overloaded: bool,
    /// Whether the server has needed more memory than it can get.
    pub(super) lacks_memory: bool,
    /// A negative index with which `Start` has claimed to lead.
    pub(super) negative_index: Option<i64>,
    /// Whether the server's sleep ends at once, so that only its own clock advances.
    pub(super) hurries: bool,
    /// The server's date at the beginning of the run, in nanoseconds since 1970.
    pub(super) date: u64,
    /// The source of the server's random numbers.
    pub(super) entropy: Random,
    overshoot: Random,
    /// Decides how long its goroutines wait for a processor, and how long it takes to read the clock.
    delays: Random,
    pub(super) readings: Random,
    /// The server's unfinished line, and the end of its output.
    pub(super) output: PrintedOutput,
    pub(super) files: FileSystem,
    pub(super) refusals: RefusedCalls,
    /// The exit code, if the program has exited.
    pub(super) exit: Option<i32>,
}

impl Mailbox {
    pub(in crate::lang::go) fn new(
        shared: SharedStateHandle,
        seeds: [u64; 2],
        date: u64,
        glass: Arc<StateLayout>,
        whereabouts: ServerRoot,
    ) -> Mailbox {
        Mailbox {
            shared,
            monitor: GoroutineMonitor::default(),
            frames: VecDeque::new(),
            told: None,
            allowance: 0,
            doubts: glass.guesses.clone(),
            glass,
            whereabouts,
            state: InspectedState::default(),
            may_have_new_entries: false,
            at_lock: InspectedState::default(),
            has_taken_lock: false,
            has_snapshot: false,
            questions: StatePolling::default(),
            offered_snapshot: MessageFacts::default(),
            recorder: None,
            stacks: String::new(),
            deeds: Vec::new(),
            wait: None,
            clock: GuestClock::default(),
            is_overloaded: false,
            was_overloaded: false,
            lacks_memory: false,
            negative_index: None,
            hurries: false,
            date,
            entropy: Random::new(seeds[0]),
            overshoot: Random::new(seeds[1]),
            delays: Seed(seeds[1]).stream("processor delays"),
            readings: Seed(seeds[1]).stream("clock readings"),
            output: PrintedOutput::default(),
            files: FileSystem::new(date),
            refusals: RefusedCalls::default(),
            exit: None,
        }
    }

    /// Lets the server work from `now` on, and receive one frame. An overloaded server receives all of them.
    pub(in crate::lang::go) fn begin(&mut self, now: Instant) {
        if self.wait.take().is_some() || self.clock.time == 0 {
            self.clock.wake(nanos(now));
            self.monitor.now = now;
            self.monitor.tell_watcher(|watcher| watcher.goroutines.begin_step(now));
        }
        self.allowance = if self.was_overloaded { self.frames.len().max(1) } else { 1 };
    }

    /// Returns whether the step has to end now, because the server's goroutines never all wait.
    pub(super) fn interrupts(&mut self, fuel: u64) -> bool {
        self.is_overloaded = !self.hurries && self.clock.is_overdue(fuel, self.was_overloaded);
        self.is_overloaded
    }

    /// Returns the next frame, if the server may receive one now. The server fetches the data later, when it has
    /// allocated memory for it.
    pub(super) fn next(&mut self) -> Option<&InputFrame> {
        self.allowance = self.allowance.checked_sub(1)?;
        self.told = self.frames.pop_front();
        let frame = self.told.as_ref()?;
        self.clock.spend(if matches!(frame.kind, FrameKind::Request | FrameKind::Reply) { RECEIVING } else { CALLING });
        Some(frame)
    }

    /// Records that all goroutines wait, and that the first timer ends after `timeout` nanoseconds. `listens` tells
    /// whether the server can receive frames.
    pub(super) fn rest(&mut self, fuel: u64, timeout: Option<u64>, listens: bool) -> IdleState {
        self.clock.rest(fuel);
        // The state at the end of such a step does not belong to any one of its messages.
        self.monitor.journal.iter_mut().for_each(|journal| journal.end_step());
        self.state.is_torn |= self.is_overloaded || self.was_overloaded;
        self.was_overloaded = std::mem::take(&mut self.is_overloaded);
        let until = self.monitor.polling.rest(timeout).map(|timeout| {
            let late = self.overshoot.between(OVERSHOOT) * 1_000;
            Instant::from_micros(
                self.clock.time.saturating_add(self.clock.drift.stretch(timeout)).saturating_add(late) / 1_000,
            )
        });
        IdleState { until, listens }
    }

    /// Records what the server saves.
    pub(super) fn saves(&mut self, memory: &[u8], state: Vec<u8>, snapshot: Option<Bytes>) {
        self.may_have_new_entries = true;
        self.clock.saves();
        self.clock.copies(state.len() + snapshot.as_ref().map_or(0, Bytes::len));
        self.clock.uses_entries(self.frames.len() < BACKLOG);
        if let Some(recorder) = &mut self.recorder {
            recorder.saves.push((state.clone(), recorder.sample(memory, 0, self.whereabouts.root)));
        }
        if let Some((journal, goroutine)) = self.monitor.journal_of(memory) {
            journal.does(goroutine, crate::sim::trace::VisibleEffect::Saves);
        }
        self.pass_acts();
        let base = self.glass.layout.as_ref().and_then(|layout| layout.base(memory, &self.whereabouts));
        self.has_snapshot |= snapshot.as_ref().is_some_and(|snapshot| !snapshot.is_empty());
        self.deeds.push(GuestAction::Saved { state, snapshot, base });
    }

    /// Records a snapshot that the service gives to its Raft.
    pub(super) fn compacts(&mut self, memory: &[u8], index: Index, snapshot: Bytes) {
        self.look(memory);
        self.monitor.takes_snapshot(memory, index);
        self.look_at_service(memory);
        self.deeds.push(GuestAction::Compacted { index, snapshot, state: self.state.clone() });
    }

    /// Asks the server for its term and role if they may have changed, and if no earlier question is still open.
    /// Returns whether it asked.
    pub(super) fn ask(&mut self) -> bool {
        let layout = self.glass.layout.as_ref();
        let is_certain =
            layout.is_some_and(RaftFieldLayout::shows_leader) && self.ahead_of(self.questions.answer()).is_none();
        let asks = self.questions.ask(self.clock.time, layout.map(|_| self.state.turn()), is_certain);
        if asks {
            self.frames.push_front(InputFrame::new(FrameKind::State));
        }
        asks
    }

    /// Returns whether all goroutines wait, and none of them for the end of a stall.
    pub(super) fn is_at_rest(&self) -> bool {
        self.wait.is_some() && self.monitor.stalls.since.is_none()
    }

    /// Returns the term and the role that the memory shows, if they are further than an answer of `GetState`.
    pub(super) fn ahead_of(&self, answer: ServerState) -> Option<ServerState> {
        let leading = self.glass.layout.as_ref()?.leading.filter(|_| self.whereabouts.root != 0)?;
        let shown = ServerState { term: self.state.inspection.current_term, is_leader: self.state.has_role(leading) };
        ((shown.term, shown.is_leader) > (answer.term, answer.is_leader)).then_some(shown)
    }

    /// Returns whether the memory shows a follower of this term that has not voted for itself.
    pub(super) fn follows_in(&self, term: Term, me: ServerId) -> bool {
        let leading = self.glass.layout.as_ref().and_then(|layout| layout.leading);
        let shown = self.state.inspection;
        let has_other_role =
            leading.is_some_and(|leading| !self.state.has_role(leading)) && shown.role == Role::Follower;
        self.whereabouts.root != 0 && has_other_role && shown.current_term == term && shown.voted_for != Some(me)
    }

    /// Records an action.
    pub(super) fn does(&mut self, deed: GuestAction) {
        if let GuestAction::Called(frame::IncomingCall { args: bytes, .. })
        | GuestAction::Answered { reply: bytes, .. } = &deed
        {
            self.clock.spend(SENDING);
            self.clock.copies(bytes.len());
        }
        match &deed {
            GuestAction::Called(call) => {
                self.clock.uses_entries(false);
                // Only the methods of Raft have no service in their names.
                if !call.method.contains('.') {
                    self.questions.sent(&call.facts);
                }
            }
            GuestAction::Answered { facts, .. } => {
                self.questions.handled();
                if facts.term().is_some() {
                    self.questions.sent(facts);
                }
            }
            GuestAction::Started { answer, .. } => {
                self.monitor.stalls.start_returned(self.monitor.now);
                self.questions.started(answer.map(|started| started.term));
            }
            GuestAction::Accepted { term, .. } => self.questions.started(Some(*term)),
            GuestAction::Reported { term, is_leader } => {
                self.questions.answered(*term, *is_leader);
                if *is_leader {
                    self.ends_campaign();
                }
            }
            _ => {}
        }
        self.pass_acts();
        self.deeds.push(deed);
    }

    /// Returns when the server's last step ends.
    pub(super) fn ends(&self) -> Instant {
        Instant::from_micros(self.clock.time.div_ceil(1_000))
    }

    /// Returns whether the server waits and can receive a frame.
    pub(super) fn has_news(&self) -> bool {
        !self.frames.is_empty() && self.wait.is_some_and(|wait| wait.listens)
    }

    /// Returns whether a waiting server continues: `Some(true)` if it can receive a frame, `Some(false)` if its timer
    /// has ended, and none if it still waits.
    pub(super) fn wakes(&mut self, wait: IdleState) -> Option<bool> {
        if wait.listens && !self.frames.is_empty() && self.allowance > 0 {
            return Some(true);
        }
        let until = nanos(wait.until?);
        if self.hurries {
            self.clock.time = self.clock.time.max(until);
        }
        (until <= self.clock.time).then_some(false)
    }
}

fn nanos(instant: Instant) -> u64 {
    instant.as_micros() * 1_000
}

/// A handle to one server's mailbox. Raftlab and the server each have one.
#[derive(Clone)]
pub(in crate::lang::go) struct Guest {
    mailbox: Arc<ThreadCell<Mailbox>>,
    /// The server's memory, once it has been created.
    pub(in crate::lang::go) memory: Option<Memory>,
    /// Where the bytes of that memory are. None until they are needed, and after the memory has grown.
    pub(super) bytes: Option<MemoryExtent>,
    /// Its command line and its environment variables.
    pub(super) arguments: Arc<[String]>,
    pub(super) environment: Arc<[String]>,
    pub(in crate::lang::go) code: Arc<ProgramSymbols>,
}

impl Guest {
    pub(in crate::lang::go) fn new(mailbox: Mailbox) -> Guest {
        Guest {
            mailbox: Arc::new(ThreadCell::new(mailbox)),
            memory: None,
            bytes: None,
            arguments: Arc::default(),
            environment: Arc::default(),
            code: Arc::default(),
        }
    }

    #[inline]
    pub(in crate::lang::go) fn open(&self) -> RefMut<'_, Mailbox> {
        self.mailbox.borrow_mut()
    }
}

impl MonitorOwner for Guest {
    #[inline]
    fn enter<'a>(call: &'a mut HostCallContext<'_>) -> Result<(&'a mut [u8], &'a Guest)> {
        open(call)
    }

    #[inline]
    fn monitor(&self) -> RefMut<'_, GoroutineMonitor> {
        RefMut::map(self.open(), |mailbox| &mut mailbox.monitor)
    }

    fn code(&self) -> &ProgramSymbols {
        &self.code
    }

    fn takes_raft_lock(&self, memory: &[u8]) {
        self.open().takes_lock(memory);
    }

    fn stall(&self, stack: Stack<'_>) -> Option<Duration> {
        let mailbox = &mut *self.open();
        if mailbox.hurries || mailbox.questions.is_open || mailbox.clock.stopped.is_some() {
            return None;
        }
        let (layout, at, state) = (mailbox.glass.layout.as_ref(), mailbox.whereabouts, &mailbox.state);
        // Without a mutex, any change can be a part of a larger one.
        let has_changed = move |layout: &RaftFieldLayout| {
            let mut now = state.clone();
            layout.read(stack.memory, &at, false, &mut now);
            (now.inspection, now.turn(), &now.progress) != (state.inspection, state.turn(), &state.progress)
        };
        let is_locked = move || {
            layout.is_some_and(|layout| layout.is_locked(stack.memory, at.root).unwrap_or_else(|| has_changed(layout)))
        };
        mailbox.monitor.stall(stack, is_locked, &mut mailbox.delays)
    }

    #[inline]
    fn lap(&self, fuel: u64) -> Duration {
        Duration::from_nanos(self.open().clock.lap(fuel))
    }

    fn queueing_time(&self, goroutine: u32) -> Option<Duration> {
        let mailbox = &mut *self.open();
        let calls = mailbox.frames.iter().take_while(|frame| frame.kind == FrameKind::Operate).count();
        (!mailbox.hurries && mailbox.clock.stopped.is_none())
            .then(|| mailbox.monitor.queueing_time(goroutine, calls))?
    }

    fn wake_up_time(&self, goroutine: u32) -> Option<Duration> {
        let mailbox = &mut *self.open();
        (!mailbox.hurries && mailbox.clock.stopped.is_none()).then(|| mailbox.monitor.wake_up_time(goroutine))?
    }
}

/// The caller's context in a function that raftlab provides.
pub(super) type HostCallContext<'a> = Caller<'a, Guest>;

/// Returns the server's memory.
pub(super) fn memory(call: &HostCallContext<'_>) -> Result<Memory> {
    call.data().memory.ok_or_else(|| Error::msg("the program has no memory"))
}

/// The address and the size of a server's memory.
#[derive(Clone, Copy)]
pub(super) struct MemoryExtent {
    address: usize,
    size: usize,
}

/// Returns the bytes of the server's memory, and the state that it shares with raftlab.
#[inline]
#[expect(unsafe_code, reason = "looking up the memory is a large part of each call from WebAssembly")]
pub(super) fn open<'a>(call: &'a mut HostCallContext<'_>) -> Result<(&'a mut [u8], &'a Guest)> {
    let MemoryExtent { address, size } = match call.data().bytes {
        Some(extent) => extent,
        None => locate(call)?,
    };
    // SAFETY: A memory only moves or changes its size when it grows. The store's limiter is asked before that, and forgets
    // the extent. While `call` is borrowed, the program does not run, and nothing else can reach its memory.
    let bytes = unsafe { std::slice::from_raw_parts_mut(std::ptr::with_exposed_provenance_mut(address), size) };
    Ok((bytes, call.data()))
}

#[cold]
fn locate(call: &mut HostCallContext<'_>) -> Result<MemoryExtent> {
    let memory = memory(call)?;
    let extent = MemoryExtent { address: memory.data_ptr(&*call).expose_provenance(), size: memory.data_size(&*call) };
    call.data_mut().bytes = Some(extent);
    Ok(extent)
}
